"""Parse dates in the cells of a table. The table's other dates show whether `3/4/2026` is in March or in April."""

import re
from collections.abc import Iterable
from datetime import date
from typing import Final

from folkmoot.support.text_files import normalize_digits, raise_file_error, shorten_text
from folkmoot.support.white_space import collapse_spaces

from .month_names import find_month

_YEAR_FIRST: Final = re.compile(r"(\d{4}|1\d\d(?=[-./]))([-./]?)(\d{1,2})\2(\d{1,2})\.?(?:[T ].*)?", re.ASCII)
_YEAR_LAST: Final = re.compile(r"(\d{1,2})([-./])(\d{1,2})\2(\d{4}|\d{2})\.?(?:[T ,-].*)?", re.ASCII)
_DAY_FIRST_NAMED: Final = re.compile(
    r"(?:\w+,? )?(\d{1,2})\.?[- /]?(?:de )?([^\W\d_]+)\.?[- /,]*(?:de )?(\d{4}|\d{2})(?:[ ,].*)?"
)
_MONTH_FIRST_NAMED: Final = re.compile(r"(?:\w+,? )?([^\W\d_]+)\.? (\d{1,2}),? (\d{4})(?:[ ,].*)?")
_YEAR_FIRST_NAMED: Final = re.compile(r"(\d{4})[- /]([^\W\d_]+)\.?[- /](\d{1,2})(?: .*)?")
_EAST_ASIAN_DATE: Final = re.compile(r"(\d+) ?[年년] ?(\d+) ?[月월] ?(\d+) ?[日일]?")
_SPACED_DATE: Final = re.compile(r"^(\d{1,4}[-./]) ?(\d{1,2}[-./]) ?(?=\d)")
_BUDDHIST_OFFSET: Final = 543
"""The number of years by which the Thai calendar is ahead of the Gregorian one."""
_MINGUO_OFFSET: Final = 1911
"""The number of years by which the Taiwanese calendar is behind the Gregorian one."""
_LAST_CENTURY_FROM: Final = 90
_CENTURY_LIMIT: Final = 60


class DateReader:
    """Reads the dates of one table.

    cells: the cells of the table. They show whether the month comes first in `3/4/2026`, as in the United States.
    """

    def __init__(self, cells: Iterable[str]) -> None:
        orders = {bool(order) for cell in cells if (order := _is_month_first(cell)) is not None}
        self._month_first = orders.pop() if len(orders) == 1 else None

    def read(self, cell: str, line: int) -> date | None:
        """Return the date in a cell, or None if the cell is not a date.

        Raises `Malformed` for ``3/4/2026`` if no other cell shows which date it is.

        line: the cell's line, for this error.
        """
        text = _normalize_date(cell)
        if match := _YEAR_FIRST.fullmatch(text):
            return _build_date(match[1], match[3], match[4])
        if match := _DAY_FIRST_NAMED.fullmatch(text):
            return _build_date(match[3], str(find_month(match[2])), match[1])
        if match := _MONTH_FIRST_NAMED.fullmatch(text):
            return _build_date(match[3], str(find_month(match[1])), match[2])
        if match := _YEAR_FIRST_NAMED.fullmatch(text):
            return _build_date(match[1], str(find_month(match[2])), match[3])
        match = _YEAR_LAST.fullmatch(text)
        if match is None:
            return None
        first, separator, second, year = match.groups()
        if separator != "/" or first == second:
            return _build_date(year, second, first)
        if self._month_first is None:
            raise_file_error(
                line,
                "table.day",
                f"'{shorten_text(cell)}' can be read as two different days. Write it as 2026-03-14.",
                cell,
            )
        return _build_date(year, first, second) if self._month_first else _build_date(year, second, first)


def _is_month_first(cell: str) -> bool | None:
    """Return True for a date like `3/25/2026`, False for `25/3/2026`, and None if the cell does not show the order."""
    match = _YEAR_LAST.fullmatch(_normalize_date(cell))
    if match is None or match[2] != "/":
        return None
    first = int(match[1])
    second = int(match[3])
    return second > 12 if max(first, second) > 12 else None


def _normalize_date(cell: str) -> str:
    """Normalize a date for parsing: `1. 4. 2026` becomes `1.4.2026`, and `2026年4月1日` becomes `2026-4-1`."""
    text = collapse_spaces(normalize_digits(cell)).removeprefix("'")
    return _SPACED_DATE.sub(r"\1\2", text if text.isascii() else _EAST_ASIAN_DATE.sub(r"\1-\2-\3", text))


def _build_date(year: str, month: str, day: str) -> date | None:
    try:
        return date(_convert_year(int(year), len(year)), int(month), int(day))
    except ValueError:
        return None


def _convert_year(year: int, digits: int) -> int:
    """Convert a year that may be Taiwanese or Thai (Buddhist), or have only two digits, to a full Gregorian year.

    digits: how many digits the year was written with. Three digits mean a Taiwanese year. Two can mean a Thai one: `70`
        is read as 2570, which is 2027, since no table is from 1970 or 2070. `94` is 1994, and not 2051.
    """
    if digits == 3:
        return year + _MINGUO_OFFSET
    if digits == 2 and year >= _LAST_CENTURY_FROM:
        return 1900 + year
    if digits == 2:
        year += 2000 if year < _CENTURY_LIMIT else 2500
    return year - _BUDDHIST_OFFSET if year > 2000 + _BUDDHIST_OFFSET - 100 else year
