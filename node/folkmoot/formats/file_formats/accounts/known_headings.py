"""Decide whether a bank's table can be imported by its headings alone, without asking the user.

This matters if the table has no balances that would confirm which columns have the amounts.
"""

import re
from collections.abc import Sequence
from typing import Final

from folkmoot.formats.file_formats.accounts.bank_headings import (
    ACCOUNT_WORDS,
    FOREIGN_AMOUNT_WORDS,
    INCOMING_WORDS,
    OUTGOING_WORDS,
    TRANSFER_WORDS,
)
from folkmoot.formats.file_formats.accounts.payment_grid import PaymentGrid
from folkmoot.formats.file_formats.accounts.table_readings import AmountLayout, compute_amounts
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, split_joined_words

_IBAN: Final = re.compile(r"[A-Z]{2}\d\d[A-Z\d]{11,30}|\d\d-\d\d-\d\d\d{8}", re.ASCII)
"""An IBAN or a British account number."""
_NAME_COLUMNS: Final = ("who", "payer", "payee", "called")
_KNOWN_COLUMNS: Final = ("day", "amount", "money", "text", "after", *_NAME_COLUMNS)
_MIN_BALANCE_FIT: Final = 0.5
"""The share of payments that must lead from one balance to the next.

If fewer do, one of the two columns has other numbers.
"""


def has_clear_headings(grid: PaymentGrid, layout: AmountLayout) -> bool:
    """Return whether the headings of a bank's table confirm a guess about where its amounts are.

    That requires that all important headings are known, that the signs are clear, and that no other column could be the
    amount.

    layout: the guess: which columns have the amounts, and what their signs mean.
    """
    if layout.is_in_cents or layout.fee is not None or any(grid.has_heading(column, "fee") for column in grid.figures):
        return False
    if not _fits_balances(grid, layout):
        return False
    if layout.outgoing is not None:
        return _has_in_and_out(grid, layout.amount, layout.outgoing)
    if grid.is_card:
        return False
    if not layout.is_inverted and layout.sign is None and _matches_in_and_out(grid, layout.amount):
        return True
    if _has_empty_side(grid, layout):
        return True
    if not _is_only_amount(grid, layout.amount):
        return False
    is_account = _names_own_account(grid) or _mentions_account(
        grid, [value < 0 for value in grid.figures[layout.amount]]
    )
    if not grid.has_heading(layout.amount, "amount") and not (
        is_account and _is_only_possible_amount(grid, layout.amount)
    ):
        return False
    if layout.sign is not None:
        return _has_known_signs(grid.signs[layout.sign], layout.plus)
    return not layout.is_inverted and _is_bank_account_table(grid, layout.amount)


def _fits_balances(grid: PaymentGrid, layout: AmountLayout) -> bool:
    """Return whether the running balances in a bank's table agree with the amounts as `layout` reads them.

    Most balances have to follow from another one, so a few payments may be missing. True if there are no balances.
    """
    values = compute_amounts(grid, layout)
    for column, balances in grid.figures.items():
        # Some banks state the balance only once a day, in a separate row.
        indices = [index for index, balance in enumerate(balances) if balance and values[index]]
        if grid.has_heading(column, "after") and len({balances[index] for index in indices}) > 1:
            matches = sum(balances[index] - values[index] in balances for index in indices)
            if matches < _MIN_BALANCE_FIT * (len(indices) - 1):
                return False
    return True


def _has_in_and_out(grid: PaymentGrid, in_column: int, out_column: int) -> bool:
    """Return whether one column has the incoming amounts and another the outgoing ones,
    with exactly one in each row.
    """
    if not grid.has_heading(in_column, "in") or not grid.has_heading(out_column, "out"):
        return False
    return (
        _is_only_amount(grid, in_column, out_column)
        and _is_only_amount(grid, out_column, in_column)
        and all(bool(a) != bool(b) for a, b in zip(grid.figures[in_column], grid.figures[out_column], strict=True))
    )


def _matches_in_and_out(grid: PaymentGrid, amount: int) -> bool:
    """Return whether a column of signed amounts agrees with separate columns for incoming and outgoing payments.

    amount: the index of the column of signed amounts.
    """
    in_columns, out_columns = (
        [column for column in grid.figures if column != amount and grid.has_heading(column, kind)]
        for kind in ("in", "out")
    )
    return any(
        compute_amounts(grid, AmountLayout(incoming, outgoing=outgoing)) == grid.figures[amount]
        for incoming in in_columns
        for outgoing in out_columns
        if incoming != outgoing
    )


def _has_empty_side(grid: PaymentGrid, layout: AmountLayout) -> bool:
    """Return whether incoming and outgoing amounts have separate columns, and one of them is completely empty."""
    is_out, is_in = (grid.has_heading(layout.amount, kind) for kind in ("out", "in"))
    values = [value for value in compute_amounts(grid, layout) if value]
    if is_out == is_in:
        return False
    other_side = "in" if is_out else "out"
    if not any(grid.has_heading(column, other_side) for column in grid.blank_columns):
        return False
    if not _is_only_amount(grid, layout.amount):
        return False
    return max(values) < 0 if is_out else min(values) > 0


def _is_only_amount(grid: PaymentGrid, column: int, ignored: int | None = None) -> bool:
    """Return whether no other column has amounts that could be meant instead of those in `column`.

    Columns with balances, foreign currencies or the same amounts do not matter, and neither does the column `ignored`.
    """
    sizes = [abs(value) for value in grid.figures[column]]
    kinds = [kind for kind in ("amount", "in", "out") if grid.has_heading(column, kind)]
    for other, values in grid.figures.items():
        if other in (column, ignored) or grid.has_heading(other, "after"):
            continue
        words = normalize_words(split_joined_words(grid.header[other])).split() if other < len(grid.header) else []
        if not FOREIGN_AMOUNT_WORDS.isdisjoint(words):
            continue
        could_be_meant = min(values) < 0 or any(grid.has_heading(other, kind) for kind in kinds)
        if could_be_meant and [abs(value) for value in values] != sizes:
            return False
    return True


def _is_only_possible_amount(grid: PaymentGrid, amount: int) -> bool:
    """Return whether the column with the index `amount` has a negative value, and is a table's only column of amounts.

    Columns of balances and columns with the same values are ignored.
    """
    values = grid.figures[amount]
    others = [column for column in grid.figures if column != amount and not grid.has_heading(column, "after")]
    return min(values) < 0 and all(grid.figures[column] == values for column in others)


def _names_own_account(grid: PaymentGrid) -> bool:
    """Return whether a column of a bank's table has the same IBAN in every row.

    Such an IBAN is the owner's, which shows that the table is from a bank account and not from a credit card.
    """
    columns = zip(*(row for _, row in grid.rows), strict=False)
    return any(len(set(cells)) == 1 and _IBAN.fullmatch(cells[0].replace(" ", "").strip("'")) for cells in columns)


def _has_known_signs(cells: Sequence[str], incoming_word: str) -> bool:
    """Return whether a column marks both incoming and outgoing payments with known words, such as `Cr` and `Dr`.

    incoming_word: the word in `cells` that is supposed to mark incoming payments.
    """
    others = set(cells) - {incoming_word}
    return (
        incoming_word in cells and incoming_word in INCOMING_WORDS | {"k"} and bool(others) and others <= OUTGOING_WORDS
    )


def _is_bank_account_table(grid: PaymentGrid, amount: int) -> bool:
    """Return whether a table seems to be from a bank account, where spending is negative, and not from a credit card.

    A card's file can show spending as positive. Any of these indicates an account: a column of counterparties or
    balances, an IBAN, incoming transfers, words such as debit and credit that agree with the signs, or mostly negative
    amounts (a card has more purchases than repayments). If no amount is negative, the table must name counterparties
    and have no unknown column, since that could hold the direction.

    amount: the index of the column of amounts.
    """
    is_outgoing = [value < 0 for value in grid.figures[amount]]
    columns = range(len(grid.header))
    has_names = any(grid.has_heading(column, kind) for column in columns for kind in _NAME_COLUMNS)
    if not any(is_outgoing):
        return has_names and all(
            any(grid.has_heading(column, kind) for kind in _KNOWN_COLUMNS) for column in columns if grid.header[column]
        )
    if has_names or any(grid.has_heading(column, "after") for column in columns):
        return True
    if grid.is_account or _mentions_account(grid, is_outgoing):
        return True
    if len(is_outgoing) > 2 and sum(is_outgoing) * 2 > len(is_outgoing):
        return True
    if any(_IBAN.fullmatch(cell.replace(" ", "")) for _, row in grid.rows for cell in row):
        return True
    for words in grid.signs.values():
        are_directions = {normalize_words(word) for word in words} <= OUTGOING_WORDS | INCOMING_WORDS
        if are_directions and [word in OUTGOING_WORDS for word in words] == is_outgoing:
            return True
    return False


def _mentions_account(grid: PaymentGrid, is_outgoing: Sequence[bool]) -> bool:
    """Return whether a table seems to be from a bank account and not from a credit card.

    It does if each row names a type of bank account, or if most rows that look like incoming payments mention a
    transfer. In a card's table, rows with that sign would be purchases.

    is_outgoing: one flag for each row.
    """
    if any(
        len(set(cells)) == 1 and normalize_words(cells[0]) in ACCOUNT_WORDS
        for cells in zip(*_list_cells(grid), strict=False)
    ):
        return True
    incoming = [
        f" {normalize_words(' '.join(row))} "
        for row, is_out in zip(_list_cells(grid), is_outgoing, strict=True)
        if not is_out
    ]
    transfers = sum(any(f" {word} " in row for word in TRANSFER_WORDS) for row in incoming)
    return transfers > 1 and transfers * 2 > len(incoming)


def _list_cells(grid: PaymentGrid) -> list[Sequence[str]]:
    return [row for _, row in grid.rows]
