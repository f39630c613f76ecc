"""Parse a bank's table whatever its headings say: find the rows with a date, and the columns that may be amounts."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from fractions import Fraction
from itertools import chain, pairwise
from typing import Final

from folkmoot.formats.file_formats.accounts.balances import find_currency
from folkmoot.formats.file_formats.accounts.bank_headings import (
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
from folkmoot.formats.file_formats.accounts.debit_credit import apply_signs
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, split_joined_words
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.errors import Malformed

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
"""A currency in brackets after a heading, if it is not a three-letter code."""
_SPACED_DATE: Final = re.compile(r"^(\d{4})[ :](\d\d)[ :](\d\d)\b", re.ASCII)
_ORDINAL: Final = re.compile(r"^(\d\d?)(?:st|nd|rd|th)\b", re.IGNORECASE)
_AMERICAN_DATE: Final = re.compile(r"\d\d-\d\d-\d{4}", re.ASCII)
_AMOUNT_LIKE: Final = re.compile(r"\D{0,12}\d[\d.,' ]*[.,]\d\d\D{0,12}|#[A-Z].*")
"""An amount with other letters around it, or an error value of a spreadsheet."""
_AMOUNT_WITH_CENTS: Final = re.compile(r"\D{0,4}\d[\d.,' ]*[.,]\d\d\D{0,4}")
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
    other_rows: Sequence[Row]
    """The rows up to the headings, and the later ones that have no date."""
    blank_columns: frozenset[int]
    """Columns without any amount, such as those for incoming payments if there were none this month."""
    is_account: bool
    """True if the text above the table names a type of account that is not a card."""
    is_card: bool
    """True if the file may list a card's payments.

    These can show purchases without a minus, and the debt as a balance, so balances do not prove the signs.
    """

    def has_heading(self, column: int | None, kind: str) -> bool:
        """Return whether a column has a heading for a kind of content, such as `amount` or `payer`."""
        if column is None or column >= len(self.header):
            return False
        words = _strip_currency(self.header[column])
        if words in COLUMN_HEADINGS[kind] or (kind == "after" and any(word in words for word in BALANCE_WORDS)):
            return True
        if kind == "amount":
            return is_amount_heading(words) or (not words and find_currency(self.header[column]) is not None)
        return kind in ("who", "payer", "payee") and find_side(split_joined_words(self.header[column])) == kind

    def list_plain_balances(self) -> list[int]:
        """Return the columns of figures that are headed as the balance, without a further word such as `before`."""
        headed = (column for column in self.figures if column < len(self.header))
        return [column for column in headed if _strip_currency(self.header[column]) in COLUMN_HEADINGS["after"]]

    def take_first_rows(self) -> "PaymentGrid":
        """Return a copy with only the first `_SAMPLE_ROWS` payments, enough to rule out most readings of the table."""
        return replace(
            self,
            rows=self.rows[:_SAMPLE_ROWS],
            days=self.days[:_SAMPLE_ROWS],
            figures={column: values[:_SAMPLE_ROWS] for column, values in self.figures.items()},
            signs={column: words[:_SAMPLE_ROWS] for column, words in self.signs.items()},
        )


def check_amount_columns(grid: PaymentGrid) -> None:
    """Raise `Malformed` for the first cell below a heading such as `Amount` that is not an amount of money."""
    parser = _CellParser()
    for column in range(len(grid.header)):
        if any(grid.has_heading(column, kind) for kind in ("amount", "in", "out")):
            for line, row in grid.rows:
                cell = row[column] if column < len(row) else ""
                if parser.amount(cell, ",") is None and parser.amount(cell, ".") is None:
                    raise_file_error(line, "bank.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)


def check_ignored_columns(grid: PaymentGrid) -> None:
    """Raise `Malformed` if a column with an amount heading was skipped because one of its amounts is garbled.

    Without this check, the payment in that row would silently be missing.
    """
    parser = _CellParser()
    for column in range(len(grid.header)):
        if column in grid.figures or column in grid.signs or column in grid.day_columns:
            continue
        if any(grid.has_heading(column, kind) for kind in ("amount", "in", "out")):
            for line, row in grid.rows:
                cell = row[column] if column < len(row) else ""
                is_invalid = parser.amount(cell, ",") is None and parser.amount(cell, ".") is None
                if is_invalid and (_AMOUNT_LIKE.fullmatch(cell) or normalize_words(cell) in _MISSING_VALUES):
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
    parser = _CellParser()
    for (_, header), (line, row) in pairwise(rows):
        for column, cell in enumerate(header):
            if normalize_words(cell) in COLUMN_HEADINGS["day"] and column < len(row) and row[column]:
                if any(parser.day(row[column], month_first) for month_first in (False, True)):
                    return
                raise_file_error(
                    line, "bank.day", f"'{shorten_text(row[column])}' is not a date. Correct it.", row[column]
                )


def check_has_payments(rows: Sequence[Row]) -> None:
    """Raise `Malformed` if a table has the column headings of a bank statement, but no payments below them."""
    for index, (_, header) in enumerate(rows):
        words = {_strip_currency(cell) for cell in header}
        if words & COLUMN_HEADINGS["day"] and words & (
            COLUMN_HEADINGS["amount"] | COLUMN_HEADINGS["in"] | COLUMN_HEADINGS["out"]
        ):
            if not any(any(map(str.isdecimal, cell)) for _, row in rows[index + 1 :] for cell in row):
                raise Malformed(
                    "bank.empty", "There are no payments in this file. Download a longer period from your bank."
                )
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
    seen = set[tuple[object, ...]]()
    parser = _CellParser()
    points = {match[1] for _, row in rows for cell in row if (match := _CLEAR_DECIMALS.fullmatch(cell))}
    for month_first in (False, True):
        for point in points if len(points) == 1 else ",.":
            grid = _GridReader(parser, month_first, point).read_grid(rows)
            if grid is not None:
                key = (tuple(grid.days), tuple(map(tuple, grid.figures.values())))
                if key not in seen:
                    seen.add(key)
                    yield grid


def is_amount(cell: str) -> bool:
    """Return whether a cell can be read as an amount of money other than 0."""
    parser = _CellParser()
    return any(parser.amount(cell, point) for point in ",.")


def is_day(cell: str) -> bool:
    """Return whether a cell can be read as a date, with the day or the month first."""
    parser = _CellParser()
    return any(parser.day(cell, month_first) for month_first in (False, True))


class _CellParser:
    """Parses the cells of a bank's table as dates or as amounts of money.

    Results are cached, since the table is read with each date order and decimal separator.
    """

    def __init__(self) -> None:
        self._date_readers = {order: DateReader(["1/13/2026" if order else "13/1/2026"]) for order in (False, True)}
        self._amount_readers = {point: AmountReader([f"0{point}5"]) for point in ",."}
        self._day_cache: dict[tuple[str, object], date | None] = {}
        self._amount_cache: dict[tuple[str, object], int | None] = {}

    def day(self, cell: str, month_first: bool) -> date | None:
        month_first = month_first and ("/" in cell or "-" in cell)
        if (cell, month_first) not in self._day_cache:
            text = _ORDINAL.sub(r"\1", _SPACED_DATE.sub(r"\1-\2-\3", cell))
            if month_first and _AMERICAN_DATE.match(text):
                text = text.replace("-", "/", 2)
            try:
                parsed = self._date_readers[month_first].read(text, 0)
            except Malformed:
                parsed = None
            self._day_cache[cell, month_first] = (
                parsed if parsed is not None and _FIRST_YEAR <= parsed.year < _YEAR_LIMIT else None
            )
        return self._day_cache[cell, month_first]

    def amount(self, cell: str, point: str) -> int | None:
        """Parse a cell as money, in ten-thousandths of the currency. 0 for an empty cell, None if it is not an amount.

        point: the decimal separator to assume if the cell is ambiguous, such as `1,234`.
        """
        point = point if _THOUSANDS.search(cell) else ","
        if (cell, point) not in self._amount_cache:
            try:
                value = Fraction() if cell in _EMPTY_CELLS else self._amount_readers[point].read(cell, 0)
            except Malformed:
                value = None
            is_valid = value is not None and (value * PARTS_PER_UNIT).denominator == 1 and abs(value) < _AMOUNT_LIMIT
            self._amount_cache[cell, point] = int(value * PARTS_PER_UNIT) if value is not None and is_valid else None
        return self._amount_cache[cell, point]


class _GridReader:
    def __init__(self, parser: _CellParser, month_first: bool, point: str) -> None:
        self._parser = parser
        self._month_first = month_first
        self._point = point

    def read_grid(self, rows: Sequence[Row]) -> PaymentGrid | None:
        day_columns = self._find_day_columns(rows)
        if not day_columns:
            return None
        start, header = self._find_header(rows, day_columns[0])
        day_column = next(
            (
                column
                for column in day_columns
                if column < len(header) and _strip_currency(header[column]) in COLUMN_HEADINGS["day"]
            ),
            day_columns[0],
        )
        body = self._align_rows(_remove_total_rows(self._join_split_rows(rows[start:], day_column)))
        if not body:
            return None
        texts = dict[int, list[str]]()
        for column in range(max(len(row) for _, row in body)):
            if column not in day_columns:
                texts[column] = [row[column] if column < len(row) else "" for _, row in body]
        figures = self._find_amount_columns(header, texts)
        signs = dict[int, list[str]]()
        for column, cells in texts.items():
            if column in figures:
                continue
            words = [normalize_words(cell) or cell for cell in cells]
            if _is_direction_column(words):
                signs[column] = words
        other_rows = [*rows[:start], *(row for row in rows[start:] if not self._parse_day(row[1], day_column))]
        surrounding = [
            (normalize_words(" ".join(row)), amounts[0])
            for _, row in other_rows[:_SAMPLE_ROWS]
            for cell in row
            if (amounts := self._parse_amounts([cell])) is not None
        ]
        empty = [
            column for column, cells in texts.items() if sum(map(bool, cells)) * 2 < len(cells) and column < len(header)
        ]
        # A heading such as `Card holder` does not indicate a card if its column is mostly empty.
        headings = [cell for column, cell in enumerate(header) if column not in empty]
        above = normalize_words(
            " ".join(chain(headings, *(row for _, row in other_rows[:_SAMPLE_ROWS] if row is not header)))
        )
        all_text = f" {above} {normalize_words(' '.join(chain.from_iterable(row for _, row in body[:_SAMPLE_ROWS])))} "
        days = [day for _, row in body if (day := self._parse_day(row, day_column))]
        undated_lines = [
            line
            for line, row in rows[start:]
            if not self._parse_day(row, day_column) and self._has_amount(row, figures)
        ]
        blank_columns = frozenset(
            column
            for column, cells in texts.items()
            if all(self._parser.amount(cell, self._point) == 0 for cell in cells)
        )
        return PaymentGrid(
            header=header,
            rows=body,
            days=days,
            figures=figures,
            signs=signs,
            surrounding_amounts=surrounding,
            undated_lines=undated_lines,
            day_columns=day_columns,
            month_first=self._month_first,
            point=self._point,
            other_rows=other_rows,
            blank_columns=blank_columns,
            is_account=any(f" {word} " in f" {above} " for word in ACCOUNT_WORDS),
            is_card=any(f" {card} " in all_text for card in CARD_WORDS)
            or any(normalize_words(heading) in CARD_NUMBER_HEADINGS for heading in headings),
        )

    def _join_split_rows(self, rows: Sequence[Row], day_column: int) -> list[Row]:
        """Return the rows that have a date in the column `day_column`.

        If most are followed by a second line with more text, such as the payer, it is added to the same cells.
        """
        body = list[Row]()
        continuations = list[tuple[int, Row]]()
        for row in rows:
            if self._parse_day(row[1], day_column):
                body.append(row)
            elif body and any(row[1]) and not any(map(_is_number, row[1])):
                continuations.append((len(body) - 1, row))
        if len({index for index, _ in continuations}) * 2 > len(body):
            for index, (_, words) in continuations:
                line, cells = body[index]
                padded = [*words, *[""] * (len(cells) - len(words))]
                body[index] = (line, [f"{cell} {word}".strip() for cell, word in zip(cells, padded, strict=False)])
        return body

    def _find_day_columns(self, rows: Sequence[Row]) -> list[int]:
        width = min(_MAX_COLUMNS, max(len(row) for _, row in rows))
        counts = [sum(self._parse_day(row, column) is not None for _, row in rows) for column in range(width)]
        return [column for column, count in enumerate(counts) if count and count * 5 >= max(counts) * 4]

    def _find_header(self, rows: Sequence[Row], day_column: int) -> tuple[int, Sequence[str]]:
        """Return the index of the first payment row in a bank's table, and the column headings, if there are any.

        The headings are the last row of words above the first dated row that has about as many filled cells as most.

        day_column: the index of the date column.
        """
        filled_counts = sorted(sum(map(bool, row)) for _, row in rows if self._parse_day(row, day_column))
        dated_rows = [index for index, (_, row) in enumerate(rows) if self._parse_day(row, day_column)]
        first = next(
            index
            for index in dated_rows
            if sum(map(bool, rows[index][1])) * 5 >= filled_counts[len(filled_counts) // 2] * 3
        )
        candidates = [
            index
            for index, (_, row) in enumerate(rows[:first])
            if sum(any(map(str.isalpha, cell)) for cell in row) > 1
            and index not in dated_rows
            and not any(map(_AMOUNT_WITH_CENTS.fullmatch, row))  # This excludes `OPEN BALANCE` beside its amount.
        ]
        return (candidates[-1] + 1, rows[candidates[-1]][1]) if candidates else (dated_rows[0], [])

    def _parse_day(self, row: Sequence[str], column: int) -> date | None:
        return self._parser.day(row[column], self._month_first) if column < len(row) else None

    def _find_amount_columns(self, header: Sequence[str], texts: dict[int, list[str]]) -> Mapping[int, Sequence[int]]:
        """Return the columns of a bank's table that hold amounts of money, as column index -> the amount in each row.

        Numeric columns count if they have cents, or a known heading such as `Amount`. If none does, all of them count.

        texts: column index -> its cells.
        """
        numeric = {
            column: amounts for column, cells in texts.items() if (amounts := self._parse_amounts(cells)) is not None
        }
        kinds = ("amount", "in", "out", "fee", "after")
        named = {
            column
            for column in numeric
            if column < len(header) and any(_strip_currency(header[column]) in COLUMN_HEADINGS[kind] for kind in kinds)
        }
        likely = sorted(named | {column for column in numeric if any(map(_CENTS.search, texts[column]))}) or list(
            numeric
        )
        return {column: numeric[column] for column in likely[:_MAX_AMOUNT_COLUMNS]}

    def _parse_amounts(self, cells: Sequence[str]) -> list[int] | None:
        """Return the amounts of a column, or None if a cell is not an amount, or if all are 0."""
        amounts = list[int]()
        cells = apply_signs(cells)
        for cell in cells:
            amount = self._parser.amount(cell, self._point)
            if amount is None:
                return None
            amounts.append(amount)
        # One character cannot be the decimal separator in one cell and the thousands separator in another.
        points = {match[1] for cell in cells if (match := _POINT.search(cell))}
        if points - {self._point} and any(map(_THOUSANDS.search, cells)) and len(points) == 1:
            return None
        return amounts if any(amounts) else None

    def _has_amount(self, row: Sequence[str], columns: Mapping[int, Sequence[int]]) -> bool:
        return any(column < len(row) and self._parse_amounts([row[column]]) for column in columns)

    def _align_rows(self, body: list[Row]) -> list[Row]:
        """Move the last cells of rows that are longer or shorter than most into the columns where they belong.

        A row is longer if a text contains the delimiter, and shorter if a cell is missing.
        """
        width = Counter(len(row) for _, row in body).most_common(1)[0][0] if body else 0
        regular = [row for _, row in body if len(row) == width]
        first = next((column for column in range(width) if self._parse_amounts([row[column] for row in regular])), None)
        if not first or len(regular) * 2 <= len(body):
            return body
        return [(line, row if len(row) == width else self._align_row(row, first, width - first)) for line, row in body]

    def _align_row(self, row: list[str], first: int, tail: int) -> list[str]:
        """Repair a row with too many or too few cells, so that its amounts are in the same columns as in most rows.

        The text cells before the amounts are joined or padded. The row is returned unchanged if that does not help.

        first: the column where the amounts begin in most rows.
        tail: the number of cells from there on.
        """
        if len(row) <= tail or (first < len(row) and self._parse_amounts([row[first]])):
            return row
        before = row[: len(row) - tail]
        after = row[-tail:]
        texts = [*before[: first - 1], " ".join(before[first - 1 :])]
        return [*texts, *[""] * (first - len(texts)), *after] if self._parse_amounts(after[:1]) else row


def _remove_total_rows(body: list[Row]) -> list[Row]:
    """Return the rows of a bank's table without those that contain totals.

    Such a row has a word like `total` and more amounts than most rows, for example one incoming and one outgoing sum.
    """
    counts = [sum(_AMOUNT_WITH_CENTS.fullmatch(cell) is not None for cell in row) for _, row in body]
    usual = Counter(counts).most_common(1)[0][0] if counts else 0
    return [
        (line, row)
        for (line, row), count in zip(body, counts, strict=True)
        if count <= usual or NON_PAYMENT_WORDS.isdisjoint(map(normalize_words, row))
    ]


def _is_number(cell: str) -> bool:
    """Return whether a cell is a number, or an amount with its currency. `flat 3 April` is not."""
    return any(map(str.isdecimal, cell)) and (
        not any(map(str.isalpha, cell)) or _AMOUNT_LIKE.fullmatch(cell) is not None
    )


def _is_direction_column(words: Sequence[str]) -> bool:
    """Return whether a column with these cells could say whether each payment is incoming or outgoing.

    It could if it has only two different short words, or only one that is known to mean a direction.
    """
    distinct = set(words)
    if "" in distinct or len(distinct) > 2 or max(map(len, distinct)) > _MAX_SIGN_LENGTH:
        return False
    return bool(distinct & (OUTGOING_WORDS | INCOMING_WORDS)) or (
        len(distinct) == 2 and (len(words) > 4 or max(map(len, distinct)) < 4)
    )
