"""Read lists of who paid how much for whom: people's own, and those of Cospend, ihatemoney and Settle Up.

Lists of balances are read too.
"""

import re
from collections.abc import Sequence
from fractions import Fraction
from typing import Final

from folkmoot.formats.file_formats.accounts.balances import RunningBalances
from folkmoot.formats.file_formats.accounts.columns import Table, find_table
from folkmoot.formats.file_formats.accounts.expense_headings import (
    EXPENSE_HEADINGS,
    INCOME_WORDS,
    RECIPIENT_HEADINGS,
    TOTAL_WORDS,
)
from folkmoot.formats.file_formats.accounts.share_columns import read_share_columns
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.council.units import MINUTES

_AMOUNT_COLUMNS: Final = {"amount", "hours", "balance", "owes", "gets"}
_HOURS_AND_MINUTES: Final = re.compile(r"(\d{1,4}):([0-5]\d)(?::00)?")
_DURATION: Final = re.compile(r"(?:(\d+)\s*(?:h|std|hrs?))?\s*(?:(\d+)\s*(?:min|m)\.?)?", re.IGNORECASE)


def read_expense_list(rows: Sequence[Row], balances: RunningBalances) -> bool:
    """Import spreadsheet rows that list who paid how much for whom, and update each person's total in `balances`.

    Return False, and change nothing, if no row has headings for a person and an amount. Otherwise return True.
    """
    table = find_table(
        rows,
        EXPENSE_HEADINGS,
        lambda kinds: bool({"payer", "person"} & set(kinds)) and any(kind in kinds for kind in _AMOUNT_COLUMNS),
    )
    if table is None:
        return False
    if "whom" not in table.columns and any(normalize_words(cell) in RECIPIENT_HEADINGS for cell in table.header):
        raise_file_error(
            table.below[0][0] if table.below else 1,
            "brought.to",
            "it does not say whether this was paid or is owed; write 'who', 'owes' and 'gets' above the columns, or 'paid by' and 'for whom'.",
        )
    _ExpenseList(table, balances).read()
    return True


class _ExpenseList:
    def __init__(self, table: Table, balances: RunningBalances) -> None:
        self._columns = dict(table.columns)
        self._header = table.header
        self._rows = table.below
        self._columns.setdefault("payer", self._columns.get("person", 0))
        self._balances = balances
        if "parts" not in self._columns and (parts := self._find_split_column()) is not None:
            self._columns["parts"] = parts
        indices = [self._columns[kind] for kind in (*_AMOUNT_COLUMNS, "parts") if kind in self._columns]
        self._amount_reader = AmountReader(
            cell for _, row in table.below for index in indices if index < len(row) for cell in row[index].split(";")
        )
        self._weights = _read_listed_weights(table.above) or self._read_member_weights()
        payers = {self._get_cell(row, "payer") for _, row in table.below}
        # Without a column for the payer, a column with a person's name has what they paid.
        payers = payers | balances.known if "payer" in table.columns else set()
        costs = [self._amount_reader.read(self._get_cell(row, "amount"), line) for line, row in table.below]
        self._shares = read_share_columns(table.header, table.below, set(self._columns.values()), payers, costs)

    def read(self) -> None:
        """Read all rows of a list of expenses except the total below them, and add them to the balances."""
        lists_balances = not {"amount", "hours"} & self._columns.keys() or self._detect_balances()
        for line, row in self._rows:
            if len(row) <= self._columns["payer"] or self._get_cell(row, "deleted") not in ("", "0"):
                continue
            payer = self._get_cell(row, "payer")
            if normalize_words(payer) in TOTAL_WORDS or (
                not payer and any(normalize_words(cell) in TOTAL_WORDS for cell in row)
            ):
                continue
            if lists_balances:
                self._add_balance(line, row, payer)
            else:
                self._add_payment(line, row, payer)

    def _find_split_column(self) -> int | None:
        """Return the index of the column that splits each expense among its participants, or None if there is none.

        The column is recognized by its cells, not its heading: each has one amount per participant, such as `20;10`,
        and these add up to the row's total.
        """
        reader = AmountReader(cell for _, row in self._rows for cell in (self._get_cell(row, "amount"), "0.5"))
        rows = [
            (row, len(self._get_cell(row, "whom").split(";"))) for _, row in self._rows if self._get_cell(row, "whom")
        ]

        def is_split(column: int) -> bool:
            for row, people in rows:
                parts = [reader.read(cell, 0) for cell in row[column].split(";")] if column < len(row) else []
                totals = [reader.read(cell, 0) for cell in self._get_cell(row, "amount").split(";")]
                if (
                    len(parts) != people
                    or None in (*parts, *totals)
                    or sum(filter(None, parts)) != sum(filter(None, totals))
                ):
                    return False
            return any(people > 1 for _, people in rows)

        others = (column for column in range(len(self._header)) if column not in self._columns.values())
        return next(filter(is_split, others), None)

    def _detect_balances(self) -> bool:
        """Return whether the amounts are balances, and not payments: some are negative, and they add up to 0."""
        if "whom" in self._columns or "amount" not in self._columns:
            return False
        amounts = [self._amount_reader.read(self._get_cell(row, "amount"), line) or 0 for line, row in self._rows]
        if not sum(amounts) and min(amounts, default=0) < 0:
            self._columns["balance"] = self._columns["amount"]
            return True
        return False

    def _add_balance(self, line: int, row: Sequence[str], payer: str) -> None:
        for kind, sign in (("balance", 1), ("gets", 1), ("owes", -1)):
            amount, unit = self._read_amount(line, row, kind)
            if amount and not payer:
                raise_file_error(
                    line,
                    "brought.payer",
                    f"there is no name beside {shorten_text(self._get_cell(row, kind))}; write it there.",
                )
            if amount:
                self._balances.add_amount(
                    self._balances.resolve_name(payer), unit, sign * (abs(amount) if kind == "owes" else amount)
                )

    def _add_payment(self, line: int, row: Sequence[str], payer: str) -> None:
        kind = "amount" if "amount" in self._columns else "hours"
        payers = self._list_payers(line, row, payer)
        amount, unit = (
            (sum(payers.values()), self._get_unit(line, row, kind)) if payers else self._read_amount(line, row, kind)
        )
        shares = self._shares.get(line, {})
        if payer and shares and min(shares.values()) < 0 and not sum(shares.values()):
            # The row lists balances. They apply even if its cost is 0, as for repayments in Spliit.
            for person, part in shares.items():
                self._balances.add_amount(
                    self._balances.resolve_name(person), unit or self._get_unit(line, row, kind), part
                )
            return
        if not amount:
            return
        if not payer:
            raise_file_error(
                line,
                "brought.payer",
                f"there is no name beside {shorten_text(self._get_cell(row, kind))}; write it there, or delete the row.",
            )
        participants = list(shares) or self._balances.list_people(self._get_cell(row, "whom"))
        if unit == MINUTES and participants == [""]:
            raise_file_error(line, "brought.whom", "it does not say who was helped; write that in a column 'whom'.")
        # The person who received this income holds money that belongs to all of them.
        if normalize_words(self._get_cell(row, "type")) in INCOME_WORDS:
            amount = -abs(amount)
            payers = {person: -abs(part) for person, part in payers.items()}
        for person, part in (payers or {payer: amount}).items():
            self._balances.add_expense(
                self._balances.resolve_name(person), unit, part, self._get_shares(line, row, participants)
            )

    def _list_payers(self, line: int, row: Sequence[str], payer: str) -> dict[str, Fraction]:
        """Return payer -> amount paid for a row with several payers: `Ana;Ben` and `20;10` give Ana 20 and Ben 10.

        Empty if there is only one payer, or if the numbers of payers and amounts differ.
        """
        names = payer.split(";")
        amounts = self._get_cell(row, "amount").split(";")
        parts = [self._amount_reader.read(cell, line) for cell in amounts] if len(names) == len(amounts) > 1 else []
        return {name: part for name, part in zip(names, parts, strict=False) if part is not None}

    def _get_shares(self, line: int, row: Sequence[str], participants: Sequence[str]) -> dict[str, Fraction]:
        """Return participant -> relative share of the expense in a row, such as `{"Ana": 2, "Ben": 1}`.

        participants: the participants that the row names.
        """
        if shares := self._shares.get(line):
            return {self._balances.resolve_name(person): part for person, part in shares.items()}
        for kind, separator in (("parts", ";"), ("weights", ",")):
            parts = [self._amount_reader.read(cell, line) for cell in self._get_cell(row, kind).split(separator)]
            if len(parts) == len(participants) and all(part is not None and part >= 0 for part in parts) and any(parts):
                return {person: part or Fraction() for person, part in zip(participants, parts, strict=True)}
        return {person: self._weights.get(person.casefold(), Fraction(1)) for person in participants}

    def _get_cell(self, row: Sequence[str], kind: str) -> str:
        index = self._columns.get(kind)
        return row[index] if index is not None and index < len(row) else ""

    def _get_unit(self, line: int, row: Sequence[str], kind: str) -> str:
        cells = (self._get_cell(row, kind), self._get_cell(row, "money"), self._header[self._columns[kind]])
        return MINUTES if kind == "hours" else self._balances.get_unit(line, *cells)

    def _read_member_weights(self) -> dict[str, Fraction]:
        """Return payer (in lower case) -> weight in shared expenses, such as 2 for a couple, if a column has it."""
        cells = {self._get_cell(row, "payer").casefold(): self._get_cell(row, "counts") for _, row in self._rows}
        weights = {
            payer: AmountReader(["0.5"]).read(cell, 0)
            for payer, cell in cells.items()
            if cell.replace(".", "", 1).isdecimal()
        }
        return {payer: weight for payer, weight in weights.items() if weight}

    def _read_amount(self, line: int, row: Sequence[str], kind: str) -> tuple[Fraction | None, str]:
        """Return `(amount, unit)` from one cell of a row, or `(None, "")` if the cell is blank.

        line: the row's line number, for error messages.
        kind: which column to read, such as `amount`.
        """
        cell = self._get_cell(row, kind)
        if not any(map(str.isdecimal, cell)) and not any(map(str.isalnum, cell)):
            return None, ""
        unit = self._get_unit(line, row, kind)
        amount = _parse_hours(cell) if unit == MINUTES else None
        if amount is None:
            amount = self._amount_reader.read(cell, line)
        if amount is None:
            raise_file_error(line, "brought.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)
        return amount, unit


def _parse_hours(cell: str) -> Fraction | None:
    """Parse `1:30`, `1 h 30 min` or `45 min` as hours. Return None for anything else."""
    match = _HOURS_AND_MINUTES.fullmatch(cell) or _DURATION.fullmatch(cell)
    if match is None or not any(match.groups()):
        return None
    return int(match[1] or 0) + Fraction(int(match[2] or 0), 60)


def _read_listed_weights(rows_above: Sequence[Row]) -> dict[str, Fraction]:
    """Return name (in lower case) -> weight, such as 2 or 0.5, from the list of members in a Cospend export.

    rows_above: the rows above the expenses.
    """
    weights: dict[str, Fraction] = {}
    for _, row in rows_above:
        if len(row) > 1 and (
            weight := AmountReader([]).read(row[1], 0) if row[1].replace(".", "", 1).isdecimal() else None
        ):
            weights[row[0].casefold()] = weight
    return weights
