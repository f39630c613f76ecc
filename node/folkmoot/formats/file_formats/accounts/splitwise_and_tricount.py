"""Compute people's balances from tables of shared expenses that have columns for each person.

These are exports of the apps Splitwise and Tricount, and spreadsheets that people made themselves.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from fractions import Fraction
from itertools import chain
from typing import Final

from folkmoot.formats.file_formats.accounts.balances import RunningBalances
from folkmoot.formats.file_formats.accounts.expense_headings import EXPENSE_HEADINGS, INCOME_WORDS, TOTAL_WORDS
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot.support.unicode_forms import normalize
from folkmoot_protocol.council.units import is_money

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


def read_splitwise_table(rows: Sequence[Row], balances: RunningBalances) -> bool:
    """Import a Splitwise export, which has a balance for each person in each row. Return False if `rows` is not one.

    The totals in the last rows are only checked against the rows above.

    balances: the running balances to which the file's amounts are added.
    """
    first, currency_column = next(
        ((index, column) for index, (_, row) in enumerate(rows) if (column := _find_currency_column(row))), (0, 0)
    )
    first_person = currency_column + 1
    header = next(
        (row for _, row in rows[:first][::-1] if sum(any(map(str.isalnum, cell)) for cell in row[first_person:]) > 1),
        None,
    )
    if header is None:
        return False
    if any(normalize_words(cell) in EXPENSE_HEADINGS["payer"] for cell in header[:first_person]):
        return False  # With a payer column, the other columns are shares and not balances.
    names = [balances.resolve_name(cell) for cell in header[first_person:] if cell]
    _check_distinct_names(next(line for line, row in rows if row is header), names)
    reader = AmountReader(
        chain.from_iterable(row[currency_column - 1 : currency_column] + row[first_person:] for _, row in rows[first:])
    )
    sums: dict[str, list[Fraction]] = {}
    for line, row in rows[first:]:
        if len(row) < first_person + len(names) or not any(map(str.isdecimal, "".join(row[first_person:]))):
            continue
        unit = _normalize_currency(row[currency_column])
        if not unit and _is_total(row[:currency_column]):
            continue  # This is a total that a user added.
        if not is_money(unit):
            raise_file_error(
                line,
                "brought.money",
                f"'{shorten_text(row[currency_column])}' is not a currency. Write its three letters, such as EUR.",
                row[currency_column],
            )
        amounts = [_read_balance(reader, cell, line) for cell in row[first_person : first_person + len(names)]]
        if abs(sum(amounts, Fraction())) > _ROUNDING_TOLERANCE * len(names):
            raise_file_error(line, "brought.row", "the amounts paid and shared do not match. Export the file again.")
        totals = sums.setdefault(unit, [Fraction()] * len(names))
        differs = any(
            abs(amount - total) > _ROUNDING_TOLERANCE * len(rows) for amount, total in zip(amounts, totals, strict=True)
        )
        # Splitwise may say "total" in an unknown language. Such rows have no cost, and equal the sum of those above.
        if _is_total(row[:currency_column]) or (any(amounts) and not (differs or row[currency_column - 1])):
            if differs:
                raise_file_error(
                    line, "brought.total", "the totals do not match the rows above. Export the file again."
                )
            continue
        sums[unit] = [total + amount for total, amount in zip(totals, amounts, strict=True)]
    for unit, unit_totals in sums.items():
        for name, amount in zip(names, unit_totals, strict=True):
            balances.add_amount(name, unit, amount)
    return True


def _check_distinct_names(line: int, names: Sequence[str]) -> None:
    """Raise `Malformed` if two people's columns have one name, since their balances would be added up."""
    for name, count in Counter(names).items():
        if count > 1:
            raise_file_error(
                line,
                "brought.names",
                f"two people are called '{shorten_text(name)}'. Add a surname to one of them.",
                name,
            )


def _find_currency_column(row: Sequence[str]) -> int:
    """Return the index of the currency cell in a row of a Splitwise export, or 0 if there is none.

    The cell only counts if amounts follow it, and nothing else.
    """
    for column in range(_FIRST_CURRENCY_COLUMN, len(row) - 1):
        if is_money(_normalize_currency(row[column])):
            after = [cell for cell in row[column + 1 :] if cell]
            return column if after and all(any(map(str.isdecimal, cell)) for cell in after) else 0
    return 0


def _normalize_currency(cell: str) -> str:
    """Normalize a currency code to capitals without surrounding spaces or dots: `eur.` becomes `EUR`."""
    return normalize("NFKC", cell).strip(" .").upper()


def _read_balance(reader: AmountReader, cell: str, line: int) -> Fraction:
    """Parse a cell as a person's balance. A cell that is empty or has only a hyphen means 0.

    reader: parses amounts in the table's number format.
    line: the line number for error messages.
    """
    return _read_amount(reader, cell if any(map(str.isalnum, cell)) else "", line) or Fraction()


def _is_total(leading_cells: Sequence[str]) -> bool:
    """Return whether a row is a total: after the date, its leading cells are empty or have a word such as `total`.

    leading_cells: the row's cells before the currency column.
    """
    return all(not cell or normalize_words(cell) in TOTAL_WORDS for cell in leading_cells[1:])


def read_tricount_table(rows: Sequence[Row], balances: RunningBalances) -> bool:
    """Read a Tricount export, which has two columns for each person: what they paid, and their share.

    Return False if the rows are not such an export.

    balances: the balances to which the amounts are added.
    """
    header_rows = [
        index
        for index, (_, row) in enumerate(rows)
        if sum(_PAID_HEADING.fullmatch(cell) is not None for cell in row) > 1
    ]
    if not header_rows:
        return False
    if len(header_rows) > 1:
        raise_file_error(
            rows[header_rows[1]][0], "brought.groups", "another group starts here. Save each group in a separate file."
        )
    header = rows[header_rows[0]][1]
    below = rows[header_rows[0] + 1 :]
    columns = [
        (column, balances.resolve_name(match[1]), sign)
        for sign, pattern in ((1, _PAID_HEADING), (-1, _SHARE_HEADING))
        for column, cell in enumerate(header)
        if (match := pattern.fullmatch(cell))
    ]
    _check_distinct_names(rows[header_rows[0]][0], [name for _, name, sign in columns if sign > 0])
    currency_column = next(
        (column for column, cell in enumerate(header) if normalize_words(cell) in EXPENSE_HEADINGS["money"]), None
    )
    reader = AmountReader(row[column] for _, row in below for column, _, _ in columns if column < len(row))
    for line, row in below:
        if len(row) <= max(column for column, _, _ in columns):
            continue
        if any(normalize_words(cell) in INCOME_WORDS for cell in row[: columns[0][0]]):
            raise_file_error(
                line, "brought.income", "this is income, not an expense. Delete the row, and record it by hand."
            )
        amounts = [(name, sign * (reader.read(row[column], line) or Fraction())) for column, name, sign in columns]
        if abs(sum((amount for _, amount in amounts), Fraction())) > _ROUNDING_TOLERANCE * len(amounts):
            raise_file_error(line, "brought.row", "the amounts paid and shared do not match. Correct them.")
        unit = balances.get_unit(line, row[currency_column] if currency_column is not None else None)
        for name, amount in amounts:
            balances.add_amount(name, unit, amount)
    return True


def read_payer_columns(rows: Sequence[Row], balances: RunningBalances) -> bool:
    """Read a table with a column for each member that lists what they paid for everyone.

    Return False if the rows are not such a table.

    balances: the balances to which the payments are added.
    """
    member_columns = [[column for column, cell in enumerate(row) if balances.is_known(cell)] for _, row in rows]
    header_index = next((index for index, columns in enumerate(member_columns) if len(columns) > 1), None)
    if header_index is None:
        return False
    _, header = rows[header_index]
    columns = member_columns[header_index]
    for column in columns:
        balances.resolve_name(header[column])  # People share the costs even if their column is empty.
    below = [
        (line, row)
        for line, row in rows[header_index + 1 :]
        if not any(normalize_words(cell) in TOTAL_WORDS for cell in row)
    ]
    reader = AmountReader(row[column] for _, row in below for column in columns if column < len(row))
    amounts = []
    for line, cells in below:
        for column in columns:
            if column < len(cells) and (value := _read_amount(reader, cells[column], line)):
                amounts.append((line, cells, column, value))
    lists_balances = _are_balances(amounts)
    cost_column = next(
        (column for column, cell in enumerate(header) if normalize_words(cell) in EXPENSE_HEADINGS["amount"]), None
    )
    if not lists_balances and cost_column is not None and cost_column not in columns:
        _check_costs(amounts, cost_column)
    for line, row, column, amount in _remove_total_row(amounts, columns):
        name = balances.resolve_name(header[column])
        unit = balances.get_unit(line, row[column], *row, *header)
        if lists_balances:
            balances.add_amount(name, unit, amount)
        else:
            balances.add_expense(name, unit, amount, {"": Fraction(1)})
    return True


def _read_amount(reader: AmountReader, cell: str, line: int) -> Fraction | None:
    amount = reader.read(cell, line)
    if amount is None and cell:
        raise_file_error(line, "brought.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)
    return amount


def _check_costs(amounts: _Amounts, cost_column: int) -> None:
    """Raise `Malformed` if the amounts in a row do not add up to its cost.

    cost_column: the column with the costs. Rows without a cost are not checked.
    """
    sums = defaultdict[int, Fraction](Fraction)
    for line, _, _, amount in amounts:
        sums[line] += amount
    for line, row, _, _ in amounts:
        cost = AmountReader([row[cost_column], "0.5"]).read(row[cost_column], line) if cost_column < len(row) else None
        if cost and abs(abs(cost) - abs(sums[line])) > _ROUNDING_TOLERANCE * len(amounts):
            raise_file_error(
                line,
                "brought.row",
                "the amounts that people paid do not add up to the cost. Write who paid in a column 'who'.",
            )


def _are_balances(amounts: _Amounts) -> bool:
    """Return whether each row of a table adds up to 0, which shows that its amounts are balances, not payments."""
    sums = defaultdict[int, Fraction](Fraction)
    for line, _, _, amount in amounts:
        sums[line] += amount
    return bool(sums) and all(abs(total) <= _ROUNDING_TOLERANCE * len(amounts) for total in sums.values())


def _remove_total_row(amounts: _Amounts, columns: Sequence[int]) -> _Amounts:
    """Return a table's amounts without those in its last row, if that row has the sum of each column.

    The row needs no label such as `Total`, but it must have fewer filled cells outside `columns` than the row above.

    columns: the indexes of the columns with amounts.
    """
    last = amounts[-1][0] if amounts else 0
    above = [item for item in amounts if item[0] != last]
    sums = defaultdict[int, Fraction](Fraction)
    for _, _, column, amount in above:
        sums[column] += amount
    last_row = {column: amount for line, _, column, amount in amounts if line == last}
    if not above or last_row != {column: amount for column, amount in sums.items() if amount}:
        return amounts
    return above if _count_other_cells(amounts[-1][1], columns) < _count_other_cells(above[-1][1], columns) else amounts


def _count_other_cells(row: Sequence[str], columns: Sequence[int]) -> int:
    """Count the filled cells of a row that are not in `columns`."""
    return sum(bool(cell) for column, cell in enumerate(row) if column not in columns)
