"""Compute people's balances from tables of shared expenses that have columns for each person.

These are exports of the apps Splitwise and Tricount, and spreadsheets that people made themselves.
"""

import re
import unicodedata
from collections import defaultdict
from collections.abc import Sequence
from fractions import Fraction
from itertools import chain
from typing import Final

from node.accounting.importers.balances import RunningBalances
from node.accounting.importers.expense_headings import EXPENSE_HEADINGS, INCOME_WORDS, TOTAL_WORDS
from node.spreadsheets.amounts import AmountReader
from node.spreadsheets.text_files import raise_file_error, shorten_text
from node.spreadsheets.text_tables import Row
from node.spreadsheets.word_matching import normalize_words
from protocol.council.accounting.units import is_money

_FIRST_CURRENCY_COLUMN: Final = 2
"""The earliest column in which Splitwise's currency can be.

In every language its columns are day, description, category, cost and currency, then one for each person. Some people
delete columns that they do not need.
"""
_PAID_HEADING: Final = re.compile(
    r"(?:paid by|payé par|gezahlt von|bezahlt von|pagado por|betaald door|pagato da|pago por)\s+(.+)", re.IGNORECASE
)
_SHARE_HEADING: Final = re.compile(
    r"(?:impacted to|impacté à|paid for|payé pour|gezahlt für|bezahlt für|pagado para|betaald voor|pagato per|pago para)\s+(.+)",
    re.IGNORECASE,
)
_Amounts = Sequence[tuple[int, Sequence[str], int, Fraction]]
"""Amounts, each as a tuple of its line, its row, its column, and the amount."""
_ROUNDING_TOLERANCE: Final = Fraction(1, 50)
"""The rounding error that a row may have for each person, since apps round every share separately."""


def read_splitwise_table(rows: Sequence[Row], standing: RunningBalances) -> bool:
    """Import a Splitwise export, which has a balance for each person in each row. Return False if `rows` is not one.

    The totals in the last rows are only checked against the rows above.

    standing: the running balances to which the file's amounts are added.
    """
    first, money = next(
        ((place, one) for place, (_, row) in enumerate(rows) if (one := _find_currency_column(row))), (0, 0)
    )
    people = money + 1
    header = next(
        (row for _, row in rows[:first][::-1] if sum(any(map(str.isalnum, cell)) for cell in row[people:]) > 1), None
    )
    if header is None:
        return False
    if any(normalize_words(cell) in EXPENSE_HEADINGS["payer"] for cell in header[:people]):
        return False  # the columns say for whom it was
    names = [standing.resolve_name(cell) for cell in header[people:] if cell]
    figures = AmountReader(chain.from_iterable(row[money - 1 : money] + row[people:] for _, row in rows[first:]))
    sums: dict[str, list[Fraction]] = {}
    for line, row in rows[first:]:
        if len(row) < people + len(names) or not any(map(str.isdecimal, "".join(row[people:]))):
            continue
        unit = _normalize_currency(row[money])
        if not unit and _is_total(row[:money]):
            continue  # a total that someone added
        if not is_money(unit):
            raise_file_error(
                line,
                "brought.money",
                f"'{shorten_text(row[money])}' is not a currency. Write its three letters, such as EUR.",
                row[money],
            )
        amounts = [_read_balance(figures, cell, line) for cell in row[people : people + len(names)]]
        if abs(sum(amounts, Fraction())) > _ROUNDING_TOLERANCE * len(names):
            raise_file_error(line, "brought.row", "the amounts paid and shared do not match. Export the file again.")
        known = sums.setdefault(unit, [Fraction()] * len(names))
        differs = any(
            abs(one - other) > _ROUNDING_TOLERANCE * len(rows) for one, other in zip(amounts, known, strict=True)
        )
        # Splitwise has more languages than we do. Its last rows have no cost, and are the totals of the rows above.
        if _is_total(row[:money]) or (any(amounts) and not (differs or row[money - 1])):
            if differs:
                raise_file_error(
                    line, "brought.total", "the totals do not match the rows above. Export the file again."
                )
            continue
        sums[unit] = [one + other for one, other in zip(known, amounts, strict=True)]
    for unit, some in sums.items():
        for who, amount in zip(names, some, strict=True):
            standing.add_amount(who, unit, amount)
    return True


def _find_currency_column(row: Sequence[str]) -> int:
    """Return the index of the currency cell in a row of a Splitwise export, or 0 if there is none.

    The cell only counts if amounts follow it, and nothing else.
    """
    for place in range(_FIRST_CURRENCY_COLUMN, len(row) - 1):
        if is_money(_normalize_currency(row[place])):
            after = [cell for cell in row[place + 1 :] if cell]
            return place if after and all(any(map(str.isdecimal, cell)) for cell in after) else 0
    return 0


def _normalize_currency(cell: str) -> str:
    """Return a currency code such as `EUR`, however it was typed."""
    return unicodedata.normalize("NFKC", cell).strip(" .").upper()


def _read_balance(figures: AmountReader, cell: str, line: int) -> Fraction:
    """Parse a cell as a person's balance. A cell that is empty or has only a hyphen means 0.

    figures: parses amounts in the table's number format.
    line: the line number for error messages.
    """
    return _read_amount(figures, cell if any(map(str.isalnum, cell)) else "", line) or Fraction()


def _is_total(leading_cells: Sequence[str]) -> bool:
    """Return whether a row is a total: after the date, its leading cells are empty or have a word such as `total`.

    leading_cells: the row's cells before the currency column.
    """
    return all(not cell or normalize_words(cell) in TOTAL_WORDS for cell in leading_cells[1:])


def read_tricount_table(rows: Sequence[Row], standing: RunningBalances) -> bool:
    """Read a Tricount export, which has two columns for each person: what they paid, and their share.

    Return False if the rows are not such an export.

    standing: the balances to which the amounts are added.
    """
    heads = [
        place
        for place, (_, row) in enumerate(rows)
        if sum(_PAID_HEADING.fullmatch(cell) is not None for cell in row) > 1
    ]
    if not heads:
        return False
    if len(heads) > 1:
        raise_file_error(
            rows[heads[1]][0], "brought.groups", "another group starts here. Save each group in a separate file."
        )
    header, below = rows[heads[0]][1], rows[heads[0] + 1 :]
    columns = [
        (place, standing.resolve_name(match[1]), sign)
        for sign, pattern in ((1, _PAID_HEADING), (-1, _SHARE_HEADING))
        for place, cell in enumerate(header)
        if (match := pattern.fullmatch(cell))
    ]
    money = next(
        (place for place, cell in enumerate(header) if normalize_words(cell) in EXPENSE_HEADINGS["money"]), None
    )
    figures = AmountReader(row[place] for _, row in below for place, _, _ in columns if place < len(row))
    for line, row in below:
        if len(row) <= max(place for place, _, _ in columns):
            continue
        if any(normalize_words(cell) in INCOME_WORDS for cell in row[: columns[0][0]]):
            raise_file_error(
                line, "brought.income", "this is income, not an expense. Delete the row, and record it by hand."
            )
        amounts = [(who, sign * (figures.read(row[place], line) or Fraction())) for place, who, sign in columns]
        if abs(sum((amount for _, amount in amounts), Fraction())) > _ROUNDING_TOLERANCE * len(amounts):
            raise_file_error(line, "brought.row", "the amounts paid and shared do not match. Correct them.")
        unit = standing.get_unit(line, row[money] if money is not None else None)
        for who, amount in amounts:
            standing.add_amount(who, unit, amount)
    return True


def read_payer_columns(rows: Sequence[Row], standing: RunningBalances) -> bool:
    """Read a table with a column for each member that lists what they paid for everyone.

    Return False if the rows are not such a table.

    standing: the balances to which the payments are added.
    """
    found = [[column for column, cell in enumerate(row) if standing.is_known(cell)] for _, row in rows]
    place = next((place for place, columns in enumerate(found) if len(columns) > 1), None)
    if place is None:
        return False
    (_, header), columns = rows[place], found[place]
    for column in columns:
        standing.resolve_name(header[column])  # people share the costs even if their column is empty
    below = [
        (line, row) for line, row in rows[place + 1 :] if not any(normalize_words(cell) in TOTAL_WORDS for cell in row)
    ]
    figures = AmountReader(row[column] for _, row in below for column in columns if column < len(row))
    amounts = [
        (line, row, column, amount)
        for line, row in below
        for column in columns
        if column < len(row) and (amount := _read_amount(figures, row[column], line))
    ]
    stands = _adds_up(amounts)
    cost = next((one for one, cell in enumerate(header) if normalize_words(cell) in EXPENSE_HEADINGS["amount"]), None)
    if not stands and cost is not None and cost not in columns:
        _check_costs(amounts, cost)
    for line, row, column, amount in _remove_total_row(amounts, columns):
        who, unit = (standing.resolve_name(header[column]), standing.get_unit(line, row[column], *row, *header))
        if stands:
            standing.add_amount(who, unit, amount)
        else:
            standing.add_expense(who, unit, amount, {"": Fraction(1)})
    return True


def _read_amount(figures: AmountReader, cell: str, line: int) -> Fraction | None:
    amount = figures.read(cell, line)
    if amount is None and cell:
        raise_file_error(line, "brought.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)
    return amount


def _check_costs(amounts: _Amounts, cost: int) -> None:
    """Raise `Malformed` if the amounts in a row do not add up to its cost.

    cost: the column with the costs. Rows without a cost are not checked.
    """
    sums = defaultdict[int, Fraction](Fraction)
    for line, _, _, amount in amounts:
        sums[line] += amount
    for line, row, _, _ in amounts:
        whole = AmountReader([row[cost], "0.5"]).read(row[cost], line) if cost < len(row) else None
        if whole and abs(abs(whole) - abs(sums[line])) > _ROUNDING_TOLERANCE * len(amounts):
            raise_file_error(
                line,
                "brought.row",
                "the amounts that people paid do not add up to the cost. Write who paid in a column 'who'.",
            )


def _adds_up(amounts: _Amounts) -> bool:
    """Return whether each row of a table adds up to 0, which shows that its amounts are balances, not payments."""
    sums = defaultdict[int, Fraction](Fraction)
    for line, _, _, amount in amounts:
        sums[line] += amount
    return bool(sums) and all(abs(one) <= _ROUNDING_TOLERANCE * len(amounts) for one in sums.values())


def _remove_total_row(amounts: _Amounts, columns: Sequence[int]) -> _Amounts:
    """Return a table's amounts without those in its last row, if that row has the sum of each column.

    The row needs no label such as `Total`, but it must have fewer filled cells outside `columns` than the row above.

    columns: the indexes of the columns with amounts.
    """
    last = amounts[-1][0] if amounts else 0
    above = [one for one in amounts if one[0] != last]
    sums = defaultdict[int, Fraction](Fraction)
    for _, _, column, amount in above:
        sums[column] += amount
    ends = {column: amount for line, _, column, amount in amounts if line == last}
    if not above or ends != {column: amount for column, amount in sums.items() if amount}:
        return amounts
    return above if _count_other_cells(amounts[-1][1], columns) < _count_other_cells(above[-1][1], columns) else amounts


def _count_other_cells(row: Sequence[str], columns: Sequence[int]) -> int:
    """Count the filled cells of a row that are not in `columns`."""
    return sum(bool(cell) for column, cell in enumerate(row) if column not in columns)
