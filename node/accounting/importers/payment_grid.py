"""Parse a bank's table whatever its headings say: find the rows with a date, and the columns that may be amounts."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from fractions import Fraction
from itertools import chain, pairwise
from typing import Final

from node.accounting.importers.balances import find_currency
from node.accounting.importers.bank_headings import (
    ACCOUNT_WORDS,
    BALANCE_WORDS,
    CARD_NUMBER_HEADINGS,
    CARD_WORDS,
    COLUMN_HEADINGS,
    CURRENCY_WORDS,
    INCOMING_WORDS,
    NON_PAYMENT_WORDS,
    OUTGOING_WORDS,
    find_side,
    is_amount_heading,
)
from node.accounting.importers.debit_credit import apply_signs
from node.spreadsheets.amounts import AmountReader
from node.spreadsheets.dates import DateReader
from node.spreadsheets.text_files import raise_file_error, shorten_text
from node.spreadsheets.text_tables import Row
from node.spreadsheets.word_matching import normalize_words, split_joined_words
from protocol.errors import Malformed

PARTS_PER_UNIT: Final = 10_000
"""The number of parts of a unit, such as a euro, in which amounts are counted. No currency has more decimals."""
_AMOUNT_LIMIT: Final = 10**10
_MAX_COLUMNS: Final = 60
_MAX_AMOUNT_COLUMNS: Final = 12
_SAMPLE_ROWS: Final = 40
"""The number of a table's rows that is enough to rule out most ways of reading it."""
_MAX_SIGN_LENGTH: Final = 20
"""The longest word that shows a payment's direction, in letters."""
_FIRST_YEAR: Final = 1990
_YEAR_LIMIT: Final = 2100
_THOUSANDS: Final = re.compile(r"[.,]\d{3}(?!\d)", re.ASCII)
_POINT: Final = re.compile(r"\d([.,])\d{1,2}(?!\d|[.,]\d)", re.ASCII)
_CLEAR_DECIMALS: Final = re.compile(
    r"[-+]?(?:0(?=[.,]\d{3})|\d+(?=[.,]\d{5})|\d{1,3}(?:\.\d{3})+(?=,\d\d\b)|\d{1,3}(?:,\d{3})+(?=\.\d\d\b))([.,])\d+(?: ?[€£$]| [A-Z]{3})?",
    re.ASCII,
)
"""Numbers that show which character is the decimal separator.

These are rates such as `0.848` or `1.08750`, and amounts such as `3.600,00`.
"""
_CENTS: Final = re.compile(r"\d[.,]\d{1,2}(?:\D.*)?", re.DOTALL)
_CURRENCY_IN_BRACKETS: Final = re.compile(
    r"(?<=\w) ?\((?:[^\W\d_]{0,3}[^\w\s]|円|元|원|[Kk]r\.?|Kč|zł|Ft|Rp|RM|Rs\.?|lei|din)\)$"
)
"""A currency behind a heading that is not a three-letter code."""
_SPACED_DATE: Final = re.compile(r"^(\d{4})[ :](\d\d)[ :](\d\d)\b", re.ASCII)
_ORDINAL: Final = re.compile(r"^(\d\d?)(?:st|nd|rd|th)\b", re.IGNORECASE)
_AMERICAN_DATE: Final = re.compile(r"\d\d-\d\d-\d{4}", re.ASCII)
_INTENDED_AMOUNT: Final = re.compile(r"\D{0,12}\d[\d.,' ]*[.,]\d\d\D{0,12}|#[A-Z].*")
"""An amount with other letters around it, or an error value of a spreadsheet."""
_CENTS_ALONE: Final = re.compile(r"\D{0,4}\d[\d.,' ]*[.,]\d\d\D{0,4}")
_INVALID_DATE: Final = re.compile(r"#+|(?!0+\D0+\D0+$)\d{1,4}([./-])\d{1,2}\1\d{1,4}")
_MISSING_VALUES: Final = frozenset({"nan", "n a", "inf", "infinity", "null"})
_EMPTY_CELLS: Final = frozenset({"", "-", "–", "—", "--"})


@dataclass(frozen=True, slots=True)
class PaymentGrid:
    """A bank's table, parsed with one date order and decimal separator: the rows that have a date, and their values.

    days: the date of each row.
    figures: column index -> the amount in each row, in `PARTS_PER_UNIT`; 0 for an empty cell.
    signs: column index -> the word in each row, for columns that may give the direction of a payment.
    surrounding_amounts: amounts above and below the rows, each with the words beside it.
    undated_lines: the numbers of the lines between the rows that have an amount and no date.
    month_first: whether the month comes before the day in dates.
    point: the decimal separator.
    """

    header: Sequence[str]
    rows: Sequence[Row]
    days: Sequence[date]
    figures: Mapping[int, Sequence[int]]
    signs: Mapping[int, Sequence[str]]
    surrounding_amounts: Sequence[tuple[str, int]]
    undated_lines: Sequence[int]
    day_columns: Sequence[int]
    month_first: bool
    point: str
    blank_columns: frozenset[int]
    """Columns without any amount, such as those for incoming payments if there were none this month."""
    is_account: bool
    """True if the text above the table names a type of account that is not a card."""
    is_card: bool
    """True if the file may list a card's payments.

    These can show purchases without a minus, and the debt as a balance, so balances do not prove the signs.
    """

    def has_heading(self, column: int | None, sort: str) -> bool:
        """Return whether a column has a heading for a kind of content, such as `amount` or `payer`."""
        if column is None or column >= len(self.header):
            return False
        words = _strip_currency(self.header[column])
        if words in COLUMN_HEADINGS[sort] or (sort == "after" and any(one in words for one in BALANCE_WORDS)):
            return True
        if sort == "amount":
            return is_amount_heading(words) or (not words and find_currency(self.header[column]) is not None)
        return sort in ("who", "payer", "payee") and find_side(split_joined_words(self.header[column])) == sort

    def take_first_rows(self) -> "PaymentGrid":
        """Return the grid with its first `_SAMPLE_ROWS` rows only."""
        return replace(
            self,
            rows=self.rows[:_SAMPLE_ROWS],
            days=self.days[:_SAMPLE_ROWS],
            figures={one: values[:_SAMPLE_ROWS] for one, values in self.figures.items()},
            signs={one: words[:_SAMPLE_ROWS] for one, words in self.signs.items()},
        )


def check_amount_columns(grid: PaymentGrid) -> None:
    """Raise `Malformed` for the first cell that prevents a column from being read as amounts."""
    cells = _CellParser()
    for column in range(len(grid.header)):
        if any(grid.has_heading(column, sort) for sort in ("amount", "in", "out")):
            for line, row in grid.rows:
                cell = row[column] if column < len(row) else ""
                if cells.amount(cell, ",") is None and cells.amount(cell, ".") is None:
                    raise_file_error(line, "bank.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)


def check_ignored_columns(grid: PaymentGrid) -> None:
    """Raise `Malformed` if a column with an amount heading was skipped because one of its amounts is garbled.

    Without this check, the payment in that row would silently be missing.
    """
    cells = _CellParser()
    for column in range(len(grid.header)):
        if column in grid.figures or column in grid.signs or column in grid.day_columns:
            continue
        if any(grid.has_heading(column, sort) for sort in ("amount", "in", "out")):
            for line, row in grid.rows:
                cell = row[column] if column < len(row) else ""
                wrong = cells.amount(cell, ",") is None and cells.amount(cell, ".") is None
                if wrong and (_INTENDED_AMOUNT.fullmatch(cell) or normalize_words(cell) in _MISSING_VALUES):
                    raise_file_error(line, "bank.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)


def check_undated_rows(rows: Sequence[Row], grid: PaymentGrid) -> None:
    """Raise `Malformed` for an invalid date beside an amount, since its payment would be missing.

    Examples are the 31st of June, and `########` from a column that was too narrow.
    """
    for line, row in rows:
        for column in grid.day_columns if line in grid.undated_lines else ():
            if column < len(row) and _INVALID_DATE.fullmatch(row[column]):
                raise_file_error(
                    line, "bank.day", f"'{shorten_text(row[column])}' is not a date. Correct it.", row[column]
                )


def check_day_column(rows: Sequence[Row]) -> None:
    """Raise `Malformed` if the first cell below a heading such as `Date` is not a date.

    Call this for a table in which no payments were found, to tell the user which cell to correct.
    """
    cells = _CellParser()
    for (_, header), (line, row) in pairwise(rows):
        for column, cell in enumerate(header):
            if normalize_words(cell) in COLUMN_HEADINGS["day"] and column < len(row) and row[column]:
                if any(cells.day(row[column], month_first) for month_first in (False, True)):
                    return
                raise_file_error(
                    line, "bank.day", f"'{shorten_text(row[column])}' is not a date. Correct it.", row[column]
                )


def check_has_payments(rows: Sequence[Row]) -> None:
    """Raise `Malformed` if a table has the column headings of a bank statement, but no payments below them."""
    for place, (_, header) in enumerate(rows):
        words = {_strip_currency(cell) for cell in header}
        if words & COLUMN_HEADINGS["day"] and words & (
            COLUMN_HEADINGS["amount"] | COLUMN_HEADINGS["in"] | COLUMN_HEADINGS["out"]
        ):
            if not any(any(map(str.isdecimal, cell)) for _, row in rows[place + 1 :] for cell in row):
                raise Malformed("bank.empty", "There are no payments in this file. Choose more days at your bank.")
            return


def _strip_currency(heading: str) -> str:
    """Return a heading without its currency, such as `Belastung in CHF`, `Amount (EUR)` or `Valor (R$)`."""
    heading = _CURRENCY_IN_BRACKETS.sub("", heading)
    unit = find_currency(heading)
    words = [word for word in normalize_words(heading).split() if unit is None or word != unit.casefold()]
    if len(words) > 1 and words[-1] in CURRENCY_WORDS:
        unit = words.pop()
    while unit is not None and len(words) > 1 and words[-1] in ("in", "en", "em"):
        words.pop()
    return " ".join(words)


def list_grids(rows: Sequence[Row]) -> Iterator[PaymentGrid]:
    """Yield each distinct way to parse a bank's table: day or month first, with a decimal comma or point."""
    known, cells = set[tuple[object, ...]](), _CellParser()
    exact = {match[1] for _, row in rows for cell in row if (match := _CLEAR_DECIMALS.fullmatch(cell))}
    for month_first in (False, True):
        for point in exact if len(exact) == 1 else ",.":
            found = _GridReader(cells, month_first, point).grid(rows)
            if found is not None:
                same = (tuple(found.days), tuple(map(tuple, found.figures.values())))
                if same not in known:
                    known.add(same)
                    yield found


class _CellParser:
    """Parses the cells of a table. Results are cached, since the table is read in several ways."""

    def __init__(self) -> None:
        self._days = {order: DateReader(["1/13/2026" if order else "13/1/2026"]) for order in (False, True)}
        self._figures = {point: AmountReader([f"0{point}5"]) for point in ",."}
        self._seen: dict[tuple[str, object], date | None] = {}
        self._read: dict[tuple[str, object], int | None] = {}

    def day(self, cell: str, month_first: bool) -> date | None:
        month_first = month_first and ("/" in cell or "-" in cell)
        if (cell, month_first) not in self._seen:
            text = _ORDINAL.sub(r"\1", _SPACED_DATE.sub(r"\1-\2-\3", cell))
            if month_first and _AMERICAN_DATE.match(text):
                text = text.replace("-", "/", 2)
            try:
                found = self._days[month_first].read(text, 0)
            except Malformed:
                found = None
            self._seen[cell, month_first] = (
                found if found is not None and _FIRST_YEAR <= found.year < _YEAR_LIMIT else None
            )
        return self._seen[cell, month_first]

    def amount(self, cell: str, point: str) -> int | None:
        """Parse a cell as money, in ten-thousandths of the currency. 0 for an empty cell, None if it is not an amount.

        point: the decimal separator to assume if the cell is ambiguous, such as `1,234`.
        """
        point = point if _THOUSANDS.search(cell) else ","
        if (cell, point) not in self._read:
            try:
                value = Fraction() if cell in _EMPTY_CELLS else self._figures[point].read(cell, 0)
            except Malformed:
                value = None
            whole = value is not None and (value * PARTS_PER_UNIT).denominator == 1 and abs(value) < _AMOUNT_LIMIT
            self._read[cell, point] = int(value * PARTS_PER_UNIT) if value is not None and whole else None
        return self._read[cell, point]


class _GridReader:
    def __init__(self, cells: _CellParser, month_first: bool, point: str) -> None:
        self._cells, self._month_first, self._point = cells, month_first, point

    def grid(self, rows: Sequence[Row]) -> PaymentGrid | None:
        dated = self._find_day_columns(rows)
        if not dated:
            return None
        begins, header = self._find_header(rows, dated[0])
        day = next(
            (one for one in dated if one < len(header) and _strip_currency(header[one]) in COLUMN_HEADINGS["day"]),
            dated[0],
        )
        body = self._align_rows(_remove_total_rows(self._join_split_rows(rows[begins:], day)))
        if not body:
            return None
        texts = {
            one: [row[one] if one < len(row) else "" for _, row in body]
            for one in range(max(len(row) for _, row in body))
            if one not in dated
        }
        figures = self._find_amount_columns(header, texts)
        signs = {
            one: words
            for one, cells in texts.items()
            if one not in figures and _is_direction_column(words := [normalize_words(cell) or cell for cell in cells])
        }
        beside = [*rows[:begins], *(row for row in rows[begins:] if not self._parse_day(row[1], day))]
        around = [
            (normalize_words(" ".join(row)), read[0])
            for _, row in beside[:_SAMPLE_ROWS]
            for cell in row
            if (read := self._parse_amounts([cell])) is not None
        ]
        empty = [one for one, cells in texts.items() if sum(map(bool, cells)) * 2 < len(cells) and one < len(header)]
        # `Card holder` above an empty column is not a sign of a card.
        heads = [cell for one, cell in enumerate(header) if one not in empty]
        above = normalize_words(" ".join(chain(heads, *(row for _, row in beside[:_SAMPLE_ROWS] if row is not header))))
        told = f" {above} {normalize_words(' '.join(chain.from_iterable(row for _, row in body[:_SAMPLE_ROWS])))} "
        return PaymentGrid(
            header,
            body,
            [found for _, row in body if (found := self._parse_day(row, day))],
            figures,
            signs,
            around,
            [line for line, cut in rows[begins:] if not self._parse_day(cut, day) and self._has_amount(cut, figures)],
            dated,
            self._month_first,
            self._point,
            frozenset(
                one for one, cells in texts.items() if all(self._cells.amount(cell, self._point) == 0 for cell in cells)
            ),
            any(f" {one} " in f" {above} " for one in ACCOUNT_WORDS),
            any(f" {card} " in told for card in CARD_WORDS)
            or any(normalize_words(one) in CARD_NUMBER_HEADINGS for one in heads),
        )

    def _join_split_rows(self, rows: Sequence[Row], day: int) -> list[Row]:
        """Return the rows that have a date in the column `day`.

        If most are followed by a second line with more text, such as the payer, it is added to the same cells.
        """
        body, more = list[Row](), list[tuple[int, Row]]()
        for row in rows:
            if self._parse_day(row[1], day):
                body.append(row)
            elif body and any(row[1]) and not any(map(_is_figure, row[1])):
                more.append((len(body) - 1, row))
        if len({place for place, _ in more}) * 2 > len(body):
            for place, (_, words) in more:
                line, cells = body[place]
                beside = [*words, *[""] * (len(cells) - len(words))]
                body[place] = (line, [f"{cell} {word}".strip() for cell, word in zip(cells, beside, strict=False)])
        return body

    def _find_day_columns(self, rows: Sequence[Row]) -> list[int]:
        width = min(_MAX_COLUMNS, max(len(row) for _, row in rows))
        many = [sum(self._parse_day(row, one) is not None for _, row in rows) for one in range(width)]
        return [one for one, days in enumerate(many) if days and days * 5 >= max(many) * 4]

    def _find_header(self, rows: Sequence[Row], dated: int) -> tuple[int, Sequence[str]]:
        """Return the index of the first payment row in a bank's table, and the column headings, if there are any.

        The headings are the last row of words above the first dated row that has about as many filled cells as most.

        dated: the index of the date column.
        """
        full = sorted(sum(map(bool, row)) for _, row in rows if self._parse_day(row, dated))
        days = [place for place, (_, row) in enumerate(rows) if self._parse_day(row, dated)]
        first = next(place for place in days if sum(map(bool, rows[place][1])) * 5 >= full[len(full) // 2] * 3)
        heads = [
            place
            for place, (_, row) in enumerate(rows[:first])
            if sum(any(map(str.isalpha, cell)) for cell in row) > 1
            and place not in days
            and not any(map(_CENTS_ALONE.fullmatch, row))  # `OPEN BALANCE` beside its amount
        ]
        return (heads[-1] + 1, rows[heads[-1]][1]) if heads else (days[0], [])

    def _parse_day(self, row: Sequence[str], column: int) -> date | None:
        return self._cells.day(row[column], self._month_first) if column < len(row) else None

    def _find_amount_columns(self, header: Sequence[str], texts: dict[int, list[str]]) -> Mapping[int, Sequence[int]]:
        """Return the columns of a bank's table that hold amounts of money, as column index -> the amount in each row.

        Numeric columns count if they have cents, or a known heading such as `Amount`. If none does, all of them count.

        texts: column index -> its cells.
        """
        found = {one: read for one, cells in texts.items() if (read := self._parse_amounts(cells)) is not None}
        sorts = ("amount", "in", "out", "fee", "after")
        named = {
            one
            for one in found
            if one < len(header) and any(_strip_currency(header[one]) in COLUMN_HEADINGS[sort] for sort in sorts)
        }
        likely = sorted(named | {one for one in found if any(map(_CENTS.search, texts[one]))}) or list(found)
        return {one: found[one] for one in likely[:_MAX_AMOUNT_COLUMNS]}

    def _parse_amounts(self, cells: Sequence[str]) -> list[int] | None:
        """Return the amounts of a column, or None if a cell is not an amount, or if all are 0."""
        found = list[int]()
        cells = apply_signs(cells)
        for cell in cells:
            amount = self._cells.amount(cell, self._point)
            if amount is None:
                return None
            found.append(amount)
        # One character cannot be the decimal separator in one cell and the thousands separator in another.
        cents = {match[1] for cell in cells if (match := _POINT.search(cell))}
        if cents - {self._point} and any(map(_THOUSANDS.search, cells)) and len(cents) == 1:
            return None
        return found if any(found) else None

    def _has_amount(self, row: Sequence[str], columns: Mapping[int, Sequence[int]]) -> bool:
        return any(one < len(row) and self._parse_amounts([row[one]]) for one in columns)

    def _align_rows(self, body: list[Row]) -> list[Row]:
        """Move the last cells of rows that are longer or shorter than most into the columns where they belong.

        A row is longer if a text contains the delimiter, and shorter if a cell is missing.
        """
        width = Counter(len(row) for _, row in body).most_common(1)[0][0] if body else 0
        even = [row for _, row in body if len(row) == width]
        first = next((one for one in range(width) if self._parse_amounts([row[one] for row in even])), None)
        if not first or len(even) * 2 <= len(body):
            return body
        return [(line, row if len(row) == width else self._align_row(row, first, width - first)) for line, row in body]

    def _align_row(self, row: list[str], first: int, tail: int) -> list[str]:
        """Return a row with its amounts in the same columns as in most rows, or unchanged if that is not possible.

        first: the column where the amounts begin.
        tail: the number of cells from there on.
        """
        if len(row) <= tail or (first < len(row) and self._parse_amounts([row[first]])):
            return row
        before, after = row[: len(row) - tail], row[-tail:]
        texts = [*before[: first - 1], " ".join(before[first - 1 :])]
        return [*texts, *[""] * (first - len(texts)), *after] if self._parse_amounts(after[:1]) else row


def _remove_total_rows(body: list[Row]) -> list[Row]:
    """Return the rows of a bank's table without those that contain totals.

    Such a row has a word like `total` and more amounts than most rows, for example one incoming and one outgoing sum.
    """
    many = [sum(_CENTS_ALONE.fullmatch(cell) is not None for cell in row) for _, row in body]
    usual = Counter(many).most_common(1)[0][0] if many else 0
    return [
        (line, row)
        for (line, row), one in zip(body, many, strict=True)
        if one <= usual or NON_PAYMENT_WORDS.isdisjoint(map(normalize_words, row))
    ]


def _is_figure(cell: str) -> bool:
    """Return whether a cell is a number, or an amount with its currency. `flat 3 April` is not."""
    return any(map(str.isdecimal, cell)) and (
        not any(map(str.isalpha, cell)) or _INTENDED_AMOUNT.fullmatch(cell) is not None
    )


def _is_direction_column(words: Sequence[str]) -> bool:
    """Return whether a column with these cells could say whether each payment is incoming or outgoing.

    It could if it has only two different short words, or only one that is known to mean a direction.
    """
    both = set(words)
    if "" in both or len(both) > 2 or max(map(len, both)) > _MAX_SIGN_LENGTH:
        return False
    return bool(both & (OUTGOING_WORDS | INCOMING_WORDS)) or (
        len(both) == 2 and (len(words) > 4 or max(map(len, both)) < 4)
    )
