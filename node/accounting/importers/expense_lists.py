"""Read lists of who paid how much for whom: people's own, and those of Cospend, ihatemoney and Settle Up.

Lists of balances are read too.
"""

import re
from collections.abc import Sequence
from fractions import Fraction
from typing import Final

from node.accounting.importers.balances import RunningBalances
from node.accounting.importers.columns import Table, find_table
from node.accounting.importers.expense_headings import EXPENSE_HEADINGS, INCOME_WORDS, RECIPIENT_HEADINGS, TOTAL_WORDS
from node.accounting.importers.share_columns import read_share_columns
from node.spreadsheets.amounts import AmountReader
from node.spreadsheets.text_files import raise_file_error, shorten_text
from node.spreadsheets.text_tables import Row
from node.spreadsheets.word_matching import normalize_words
from protocol.council.accounting.units import MINUTES

_AMOUNT_COLUMNS: Final = {"amount", "hours", "balance", "owes", "gets"}
_HOURS_AND_MINUTES: Final = re.compile(r"(\d{1,4}):([0-5]\d)(?::00)?")
_DURATION: Final = re.compile(r"(?:(\d+)\s*(?:h|std|hrs?))?\s*(?:(\d+)\s*(?:min|m)\.?)?", re.IGNORECASE)


def read_expense_list(rows: Sequence[Row], standing: RunningBalances) -> bool:
    """Read the rows if they are a list of expenses, and add them to the balances in `standing`.

    Return whether they are such a list.
    """
    table = find_table(
        rows,
        EXPENSE_HEADINGS,
        lambda found: bool({"payer", "person"} & set(found)) and any(one in found for one in _AMOUNT_COLUMNS),
    )
    if table is None:
        return False
    if "whom" not in table.columns and any(normalize_words(cell) in RECIPIENT_HEADINGS for cell in table.header):
        raise_file_error(
            table.below[0][0] if table.below else 1,
            "brought.to",
            "it does not say whether this was paid or is owed; write 'who', 'owes' and 'gets' above the columns, or 'paid by' and 'for whom'.",
        )
    _ExpenseList(table, standing).read()
    return True


class _ExpenseList:
    def __init__(self, table: Table, standing: RunningBalances) -> None:
        self._columns, self._header, self._below = (dict(table.columns), table.header, table.below)
        self._columns.setdefault("payer", self._columns.get("person", 0))
        self._standing = standing
        if "parts" not in self._columns and (parts := self._find_split_column()) is not None:
            self._columns["parts"] = parts
        places = [self._columns[one] for one in (*_AMOUNT_COLUMNS, "parts") if one in self._columns]
        self._figures = AmountReader(
            cell for _, row in table.below for place in places if place < len(row) for cell in row[place].split(";")
        )
        self._weights = _read_listed_weights(table.above) or self._read_member_weights()
        payers = {self._cell(row, "payer") for _, row in table.below}
        # Without a column for the payer, a column with a person's name has what they paid.
        payers = payers | standing.known if "payer" in table.columns else set()
        costs = [self._figures.read(self._cell(row, "amount"), line) for line, row in table.below]
        self._shares = read_share_columns(table.header, table.below, set(self._columns.values()), payers, costs)

    def read(self) -> None:
        """Read all rows of a list of expenses except the total below them, and add them to the balances."""
        stands = not {"amount", "hours"} & self._columns.keys() or self._adds_up()
        for line, row in self._below:
            if len(row) <= self._columns["payer"] or self._cell(row, "deleted") not in ("", "0"):
                continue
            payer = self._cell(row, "payer")
            if normalize_words(payer) in TOTAL_WORDS or (
                not payer and any(normalize_words(cell) in TOTAL_WORDS for cell in row)
            ):
                continue
            if stands:
                self._add_balance(line, row, payer)
            else:
                self._add_payment(line, row, payer)

    def _find_split_column(self) -> int | None:
        """Return the index of the column that splits each expense among its participants, or None if there is none.

        The column is recognized by its cells, not its heading: each has one amount per participant, such as `20;10`,
        and these add up to the row's total.
        """
        figures = AmountReader(cell for _, row in self._below for cell in (self._cell(row, "amount"), "0.5"))
        rows = [(row, len(self._cell(row, "whom").split(";"))) for _, row in self._below if self._cell(row, "whom")]

        def is_split(column: int) -> bool:
            for row, people in rows:
                parts = [figures.read(cell, 0) for cell in row[column].split(";")] if column < len(row) else []
                whole = [figures.read(cell, 0) for cell in self._cell(row, "amount").split(";")]
                if (
                    len(parts) != people
                    or None in (*parts, *whole)
                    or sum(filter(None, parts)) != sum(filter(None, whole))
                ):
                    return False
            return any(people > 1 for _, people in rows)

        others = (one for one in range(len(self._header)) if one not in self._columns.values())
        return next(filter(is_split, others), None)

    def _adds_up(self) -> bool:
        """Return whether the amounts are balances, and not payments: some are negative, and they add up to 0."""
        if "whom" in self._columns or "amount" not in self._columns:
            return False
        amounts = [self._figures.read(self._cell(row, "amount"), line) or 0 for line, row in self._below]
        if not sum(amounts) and min(amounts, default=0) < 0:
            self._columns["balance"] = self._columns["amount"]
            return True
        return False

    def _add_balance(self, line: int, row: Sequence[str], payer: str) -> None:
        for sort, sign in (("balance", 1), ("gets", 1), ("owes", -1)):
            amount, unit = self._read_amount(line, row, sort)
            if amount and not payer:
                raise_file_error(
                    line,
                    "brought.payer",
                    f"there is no name beside {shorten_text(self._cell(row, sort))}; write it there.",
                )
            if amount:
                self._standing.add_amount(
                    self._standing.resolve_name(payer), unit, sign * (abs(amount) if sort == "owes" else amount)
                )

    def _add_payment(self, line: int, row: Sequence[str], payer: str) -> None:
        sort = "amount" if "amount" in self._columns else "hours"
        together = self._list_payers(line, row, payer)
        amount, unit = (
            (sum(together.values()), self._get_unit(line, row, sort))
            if together
            else self._read_amount(line, row, sort)
        )
        shares = self._shares.get(line, {})
        if payer and shares and min(shares.values()) < 0 and not sum(shares.values()):  # the row has balances
            for who, part in shares.items():  # Also if it cost nothing, like repayments in Spliit.
                self._standing.add_amount(
                    self._standing.resolve_name(who), unit or self._get_unit(line, row, sort), part
                )
            return
        if not amount:
            return
        if not payer:
            raise_file_error(
                line,
                "brought.payer",
                f"there is no name beside {shorten_text(self._cell(row, sort))}; write it there, or delete the row.",
            )
        whom = list(shares) or self._standing.list_people(self._cell(row, "whom"))
        if unit == MINUTES and whom == [""]:
            raise_file_error(line, "brought.whom", "it does not say who was helped; write that in a column 'whom'.")
        # The person who received this income holds money that belongs to all of them.
        if normalize_words(self._cell(row, "type")) in INCOME_WORDS:
            amount, together = (-abs(amount), {who: -abs(part) for who, part in together.items()})
        for who, part in (together or {payer: amount}).items():
            self._standing.add_expense(self._standing.resolve_name(who), unit, part, self._get_shares(line, row, whom))

    def _list_payers(self, line: int, row: Sequence[str], payer: str) -> dict[str, Fraction]:
        """Return what each person paid if a row names several payers, such as `Ana;Ben` and `20;10`."""
        who, amounts = payer.split(";"), self._cell(row, "amount").split(";")
        read = [self._figures.read(cell, line) for cell in amounts] if len(who) == len(amounts) > 1 else []
        return {one: part for one, part in zip(who, read, strict=False) if part is not None}

    def _get_shares(self, line: int, row: Sequence[str], whom: Sequence[str]) -> dict[str, Fraction]:
        """Return participant -> relative share of the expense in a row, such as `{"Ana": 2, "Ben": 1}`.

        whom: the participants that the row names.
        """
        if shares := self._shares.get(line):
            return {self._standing.resolve_name(who): part for who, part in shares.items()}
        for sort, sign in (("parts", ";"), ("weights", ",")):
            parts = [self._figures.read(cell, line) for cell in self._cell(row, sort).split(sign)]
            if len(parts) == len(whom) and all(part is not None and part >= 0 for part in parts) and any(parts):
                return {who: part or Fraction() for who, part in zip(whom, parts, strict=True)}
        return {who: self._weights.get(who.casefold(), Fraction(1)) for who in whom}

    def _cell(self, row: Sequence[str], sort: str) -> str:
        place = self._columns.get(sort)
        return row[place] if place is not None and place < len(row) else ""

    def _get_unit(self, line: int, row: Sequence[str], sort: str) -> str:
        beside = (self._cell(row, sort), self._cell(row, "money"), self._header[self._columns[sort]])
        return MINUTES if sort == "hours" else self._standing.get_unit(line, *beside)

    def _read_member_weights(self) -> dict[str, Fraction]:
        """Return payer (in lower case) -> weight in shared expenses, such as 2 for a couple, if a column has it."""
        cells = {self._cell(row, "payer").casefold(): self._cell(row, "counts") for _, row in self._below}
        read = {
            who: AmountReader(["0.5"]).read(cell, 0)
            for who, cell in cells.items()
            if cell.replace(".", "", 1).isdecimal()
        }
        return {who: weight for who, weight in read.items() if weight}

    def _read_amount(self, line: int, row: Sequence[str], sort: str) -> tuple[Fraction | None, str]:
        """Return `(amount, unit)` from one cell of a row, or `(None, "")` if the cell is blank.

        line: the row's line number, for error messages.
        sort: which column to read, such as `amount`.
        """
        cell = self._cell(row, sort)
        if not any(map(str.isdecimal, cell)) and not any(map(str.isalnum, cell)):
            return None, ""
        unit = self._get_unit(line, row, sort)
        amount = _parse_hours(cell) if unit == MINUTES else None
        if amount is None:
            amount = self._figures.read(cell, line)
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
    """Return each member's weight from the list of members in a Cospend export, which says who counts for two, or for
    half.

    rows_above: the rows above the expenses.
    """
    found: dict[str, Fraction] = {}
    for _, row in rows_above:
        if len(row) > 1 and (
            weight := AmountReader([]).read(row[1], 0) if row[1].replace(".", "", 1).isdecimal() else None
        ):
            found[row[0].casefold()] = weight
    return found
