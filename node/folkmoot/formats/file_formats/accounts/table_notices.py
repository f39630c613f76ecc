"""Find what a treasurer has to be told about a bank's table: its accounts, and rows that are left out."""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final

from folkmoot.formats.file_formats.accounts.bank_headings import (
    AMBIGUOUS_TOTAL_WORDS,
    COLUMN_HEADINGS,
    NON_PAYMENT_WORDS,
    PENDING_WORDS,
    is_balance,
)
from folkmoot.formats.file_formats.accounts.payment_grid import PaymentGrid, is_amount, is_day
from folkmoot.formats.file_formats.accounts.table_readings import AmountLayout, compute_amounts
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot_protocol.council.units import is_money

_OWN_ACCOUNT_HEADINGS: Final = parse_phrases(
    "own account | my account | auftragskonto | iban auftragskonto | auftraggeberkonto | eigenes konto | iban bban"
)
"""Headings of the account that a row is from. Below `Account number` or `IBAN`, some banks name the other side."""
_MAX_ROW_TEXT: Final = 80


def list_own_accounts(grid: PaymentGrid, proven: Sequence[str]) -> tuple[str, ...]:
    """Return the accounts that a table covers, as far as its headings or balances show them.

    proven: the accounts or currencies that have balances of their own. Currencies are kept apart anyway.
    """
    cells = [cell for cell in proven if not is_money(cell)]
    for column, heading in enumerate(grid.header):
        if not cells and normalize_words(heading) in _OWN_ACCOUNT_HEADINGS:
            cells = [row[column] for _, row in grid.rows if column < len(row)]
    return tuple(dict.fromkeys(cells))


def select_account_rows(rows: Sequence[Row], accounts: Sequence[str], account: str) -> list[Row]:
    """Return a table without the rows of its other `accounts`. Empty if it has no row of `account`."""
    named = set(filter(None, accounts))
    # A transfer between the accounts names both, but only one column names an account in every payment.
    counts = Counter(column for _, row in rows for column, cell in enumerate(row) if cell in named)
    headed = {column for _, row in rows for column in counts if _get_words(row, column) in _OWN_ACCOUNT_HEADINGS}
    own = max(sorted(counts), key=lambda column: (counts[column], column in headed), default=0)

    def find_account(row: Sequence[str]) -> str | None:
        cell = row[own] if own < len(row) else ""
        return cell if cell in accounts and (cell or any(map(is_day, row))) else None

    found = [find_account(row) for _, row in rows]
    return [row for row, one in zip(rows, found, strict=True) if one in (None, account)] if account in found else []


def _get_words(row: Sequence[str], column: int) -> str:
    return normalize_words(row[column]) if column < len(row) else ""


def is_marked_pending(grid: PaymentGrid, row: Sequence[str]) -> bool:
    """Return whether a row has a word such as `Pending` as its status, or in place of a date."""
    statuses = [column for column, cell in enumerate(grid.header) if normalize_words(cell) in COLUMN_HEADINGS["state"]]
    return any(_get_words(row, column) in PENDING_WORDS for column in (*statuses, *grid.day_columns))


def list_undated_rows(grid: PaymentGrid, layout: AmountLayout) -> tuple[tuple[int, str], ...]:
    """Return the line and the beginning of each booked payment that has no readable date."""
    return quote_rows(row for row in _find_undated_rows(grid, layout) if not is_marked_pending(grid, row[1]))


def count_undated_pending(grid: PaymentGrid, layout: AmountLayout) -> int:
    """Return how many payments have no date because the bank has yet to book them."""
    return sum(is_marked_pending(grid, row) for _, row in _find_undated_rows(grid, layout))


def _find_undated_rows(grid: PaymentGrid, layout: AmountLayout) -> list[Row]:
    """Return the rows that have an amount but no readable date, except for totals."""
    columns = _list_amount_columns(grid, layout)
    headings_line = next((line for line, row in grid.other_rows if row is grid.header), None)
    undated = []
    for line, row in grid.other_rows:
        if headings_line is None:
            is_in_table = line > grid.rows[0][0] or (
                len(row) == len(grid.rows[0][1]) and _has_digits(row, grid.day_columns)
            )
        else:
            is_in_table = line > headings_line or (line == headings_line and _has_digits(row, grid.day_columns))
        has_amount = any(is_amount(row[column]) for column in columns if column < len(row))
        if is_in_table and has_amount and not _is_total(grid, row):
            undated.append((line, row))
    return undated


def list_rows_without_amount(
    grid: PaymentGrid, layout: AmountLayout, is_pending: Sequence[bool]
) -> tuple[tuple[int, str], ...]:
    """Return the line and the beginning of each booked row whose amount is empty, except for balances and totals.

    An amount of 0 is not empty.

    is_pending: for each row, whether the bank has yet to book it.
    """
    columns = _list_amount_columns(grid, layout)
    found = []
    for (line, row), value, is_waiting in zip(grid.rows, compute_amounts(grid, layout), is_pending, strict=True):
        if value or is_waiting or _has_digits(row, columns):
            continue
        cells = [normalize_words(cell) for cell in row]
        if not any(cell in NON_PAYMENT_WORDS or is_balance(cell) for cell in cells):
            found.append((line, row))
    return quote_rows(found)


def quote_rows(rows: Iterable[Row]) -> tuple[tuple[int, str], ...]:
    """Return the line and the beginning of each row."""
    return tuple((line, " | ".join(filter(None, row))[:_MAX_ROW_TEXT]) for line, row in rows)


def _list_amount_columns(grid: PaymentGrid, layout: AmountLayout) -> list[int]:
    columns = [column for column in (layout.amount, layout.outgoing) if column is not None]
    # The only incoming or outgoing payment may be the one that is left out.
    blank = [column for column in grid.blank_columns if any(grid.has_heading(column, kind) for kind in ("in", "out"))]
    return columns + blank


def _has_digits(row: Sequence[str], columns: Sequence[int]) -> bool:
    return any(any(map(str.isdecimal, row[column])) for column in columns if column < len(row))


def _is_total(grid: PaymentGrid, row: Sequence[str]) -> bool:
    """Return whether a row without a date is labelled as a total or a balance, or holds nothing but amounts."""
    cells = [normalize_words(cell) for cell in row]
    labels = {cell for cell in cells if cell in NON_PAYMENT_WORDS or is_balance(cell)}
    if _has_digits(row, grid.day_columns):  # Beside something like a date, `Total` can be a name.
        return bool(labels - AMBIGUOUS_TOTAL_WORDS)
    has_label = bool(labels) or any(cell.partition(" ")[0] in AMBIGUOUS_TOTAL_WORDS for cell in cells)
    return has_label or not any(cell for column, cell in enumerate(cells) if column not in grid.figures)
