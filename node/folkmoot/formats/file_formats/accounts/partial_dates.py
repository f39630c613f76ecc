"""Complete dates that a table does not write in full.

Examples are `03/04` in a statement from 01/04/2027 to 30/04/2027, and 46115, as spreadsheets save a date without a date
format.
"""

import re
from collections.abc import Sequence
from datetime import date, timedelta
from typing import Final

from folkmoot.formats.file_formats.accounts.bank_headings import COLUMN_HEADINGS
from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot_protocol.errors import Malformed

_DATE_WITHOUT_YEAR: Final = re.compile(r"'?(\d{1,2}([./ -])(?:\d{1,2}|[^\W\d_]{3,12}))\.?")
_COMPLETE_DATE: Final = re.compile(r"\d{1,4}[./-]\d{1,2}[./-]\d{2,4}|\d{1,2}[- ][^\W\d_]{3,12}[- ]\d{4}")
_DATE_READERS: Final = (DateReader(["13/1/2026"]), DateReader(["1/13/2026"]))
_MAX_PERIOD: Final = timedelta(365)
"""The longest period of a statement in which a day without a year is clear."""
_DAY_NUMBER: Final = re.compile(r"[34]\d{4}")
_SPREADSHEET_EPOCH: Final = date(1899, 12, 30)
"""The date that spreadsheets store as the number 0."""
_MIN_CELLS: Final = 3
"""The minimum number of cells in a payment: a day, a text and an amount."""


def complete_dates(rows: Sequence[Row]) -> list[Row] | None:
    """Return a table's rows with partial dates, such as `03/04` or the spreadsheet day number `46115`, written in full.

    Return None if the table has no such dates, or if they are ambiguous.
    """
    return _convert_day_numbers(rows) or _add_years(rows)


def _convert_day_numbers(rows: Sequence[Row]) -> list[Row] | None:
    """Convert numbers of 5 digits to dates, if a column has a heading for days and contains nothing else.

    Return None if there is no such column.
    """
    for header_index, (_, header) in enumerate(rows):
        for column in (index for index, cell in enumerate(header) if normalize_words(cell) in COLUMN_HEADINGS["day"]):
            below = [(line, row) for line, row in rows[header_index + 1 :] if column < len(row) and row[column]]
            if below and all(_DAY_NUMBER.fullmatch(row[column]) for _, row in below):
                days = {line: str(_SPREADSHEET_EPOCH + timedelta(int(row[column]))) for line, row in below}
                return [
                    *rows[: header_index + 1],
                    *((line, [*row[:column], days[line], *row[column + 1 :]]) for line, row in below),
                ]
    return None


def _add_years(rows: Sequence[Row]) -> list[Row] | None:
    """Return the rows of a table with the year added to a column of dates such as `03/04`.

    The year is chosen so that each date lies between the complete dates in the other rows, such as the period in the
    title. Return None if there is no such column, or if the dates remain ambiguous.
    """
    for column in range(max(len(row) for _, row in rows)):
        cells = {line: row[column] for line, row in rows if column < len(row) and sum(map(bool, row)) >= _MIN_CELLS}
        partial = {line: match for line, cell in cells.items() if (match := _DATE_WITHOUT_YEAR.fullmatch(cell))}
        if len(partial) < 2 or len(partial) * 2 <= len(cells):
            continue
        full_dates = [
            text for line, row in rows if line not in partial for cell in row for text in _COMPLETE_DATE.findall(cell)
        ]
        known = [
            [day for text in full_dates if (day := _parse_day(reader, text)) is not None] for reader in _DATE_READERS
        ]
        readings = zip(_DATE_READERS, known, strict=True)
        candidates = [
            _complete_days(list(partial.values()), dates, reader)
            for reader, dates in readings
            if len(dates) == max(map(len, known))
        ]
        if full_dates and candidates[0] == candidates[-1] and None not in candidates[0]:
            days = dict(zip(partial, candidates[0], strict=True))
            return [
                (line, [*row[:column], str(days[line]), *row[column + 1 :]] if line in days else row)
                for line, row in rows
            ]
    return None


def _complete_days(partial: Sequence[re.Match[str]], known: Sequence[date], reader: DateReader) -> list[date | None]:
    """Add the year to each date in `partial`, so that it lies between the first and the last date in `known`.

    Returns None in place of a date for which there is no such year.

    reader: reads dates with the day or the month first.
    """
    first = min(known, default=date.min)
    last = max(known, default=date.min)
    years = range(first.year, last.year + 1) if timedelta() < last - first <= _MAX_PERIOD else ()

    def add_year(match: re.Match[str]) -> date | None:
        for year in years:
            day = _parse_day(reader, f"{match[1]}{match[2]}{year}")
            if day and first <= day <= last:
                return day
        return None

    return [add_year(match) for match in partial]


def _parse_day(reader: DateReader, text: str) -> date | None:
    try:
        return reader.read(text, 0)
    except Malformed:
        return None
