"""Find what a treasurer has to be told about a bank's table: its accounts, and rows that are left out."""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final, Literal

from folkmoot.formats.file_formats.accounts.bank_headings import (
    AMBIGUOUS_TOTAL_WORDS,
    BOOKING_DATE_HEADINGS,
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
_VALUE_DATE_HEADINGS: Final = parse_phrases(
    "value date | valuta | valutadatum | wertstellung | date de valeur | date valeur | fecha valor | data valuta"
)
_MAX_ROW_TEXT: Final = 80

Mark = Literal["pending", "unclear"] | None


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


def list_pending_marks(grid: PaymentGrid, rows: Iterable[Row]) -> list[Mark]:
    """Return `pending` for each row that has such a word as its status, or in place of its booking date.

    A row is `unclear` if several columns may hold the booking date, and only some of them have the word.
    """
    headings = [normalize_words(cell) for cell in grid.header]
    statuses = [column for column, heading in enumerate(headings) if heading in COLUMN_HEADINGS["state"]]
    bookings = [column for column, heading in enumerate(headings) if heading in BOOKING_DATE_HEADINGS]
    if not bookings:
        dates = _list_date_columns(grid)
        bookings = [column for column in dates if _get_words(grid.header, column) not in _VALUE_DATE_HEADINGS] or dates

    def find_mark(row: Sequence[str]) -> Mark:
        marked = [_get_words(row, column) in PENDING_WORDS for column in bookings]
        if all(marked) or any(_get_words(row, column) in PENDING_WORDS for column in statuses):
            return "pending"
        return "unclear" if any(marked) else None

    return [find_mark(row) for _, row in rows]


def _list_date_columns(grid: PaymentGrid) -> list[int]:
    """Return the columns of dates, including those that have too many words such as `Pending` for `day_columns`."""
    columns = list(grid.day_columns)
    for column in set(range(len(grid.rows[0][1]))).difference(columns):
        cells = {row[column] for _, row in grid.rows if column < len(row) and row[column]}
        words = {cell for cell in cells if normalize_words(cell) in PENDING_WORDS}
        if words and words != cells and all(map(is_day, cells - words)):
            columns.append(column)
    return columns


def list_undated_rows(grid: PaymentGrid, layout: AmountLayout, payments: Iterable[int]) -> tuple[tuple[int, str], ...]:
    """Return the line and the beginning of each payment that is left out because its date is unreadable or unclear.

    payments: the indexes of the rows that are imported.
    """
    undated = _find_undated_rows(grid, layout)
    named = [row for row, mark in zip(undated, list_pending_marks(grid, undated), strict=True) if mark != "pending"]
    unclear = {index for index, mark in enumerate(list_pending_marks(grid, grid.rows)) if mark == "unclear"}
    named += [grid.rows[index] for index in unclear.difference(payments)]
    return quote_rows(sorted(named))


def count_undated_pending(grid: PaymentGrid, layout: AmountLayout) -> int:
    """Return how many payments have no date because the bank has yet to book them."""
    return list_pending_marks(grid, _find_undated_rows(grid, layout)).count("pending")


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
