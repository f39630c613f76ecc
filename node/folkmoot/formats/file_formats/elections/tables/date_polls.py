"""Merge the headings of a Doodle poll, which has a row each for the month, the day and the hour.

A month or a day is only written above the first of its columns. A poll of whole days has no row of hours.
"""

from __future__ import annotations

import re
from itertools import pairwise, zip_longest

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row

from .metadata_columns import is_about_the_voter
from .yes_no_words import parse_tick

_MONTH = re.compile(r"[^\W\d_]\D{1,20} 20\d\d")
_DAY = re.compile(r"\D{0,12}\d\d?\D{0,12}")
_MAX_TITLE_ROWS = 20


def merge_date_headings(rows: list[Row]) -> list[Row] | None:
    """Return the table with one row of headings, such as ``Poll [Mon 29 March 2027 18:00]``, and without its title.

    Return None if it is not such a poll.
    """
    wide = [index for index, (_, row) in enumerate(rows[:_MAX_TITLE_ROWS]) if any(row[1:])]
    for start, following in pairwise(wide):
        line, months = rows[start]
        days = rows[following][1]
        below = rows[following + 1 :]
        dated = _list_dated_columns(months, days)
        if not dated or not below:
            continue
        hours = below.pop(0)[1] if _has_hours(below[0][1], dated) else []
        if not any(parse_tick(cell) is not None for _, row in below for cell in row[dated[0] :]):
            return None
        return [(line, _join_headings(_find_title(rows[:start]), months, days, hours)), *below]
    return None


def _list_dated_columns(months: list[str], days: list[str]) -> list[int]:
    """List the columns with a day. The list is empty unless the first one has a month, and the rows name no voter."""
    dated = [column for column, day in enumerate(days) if _DAY.fullmatch(day)]
    if not dated or not (0 < dated[0] < len(months) and _MONTH.fullmatch(months[dated[0]])):
        return []
    return dated if _names_no_voter(months) and _names_no_voter(days) else []


def _names_no_voter(row: list[str]) -> bool:
    return not row[0] or is_about_the_voter(row[0])


def _has_hours(row: list[str], dated: list[int]) -> bool:
    cells = [cell for column, cell in enumerate(row) if column in dated and cell]
    return bool(cells) and _names_no_voter(row) and all(parse_tick(cell) is None for cell in cells)


def _find_title(above: list[Row]) -> str:
    """Return the text above the poll's web address, or else the first one."""
    texts = [row[0] for _, row in above if row[0]]
    titles = [text for text, following in pairwise(texts) if "://" in following]
    # Two exclamation marks would end the question in a heading.
    return re.sub("!+", "!", [*titles, *texts, "Poll"][0])


def _is_slot(month: str, day: str, hour: str) -> bool:
    """Return whether a column with these headings is a time to vote on, and not one that someone has added."""
    if _MONTH.fullmatch(month) or _DAY.fullmatch(day) or any(map(str.isdigit, hour)):
        return True
    return bool(hour) and not (month or day or is_about_the_voter(hour))


def _join_headings(title: str, months: list[str], days: list[str], hours: list[str]) -> list[str]:
    headings = []
    month = ""
    day = ""
    for new_month, new_day, hour in zip_longest(months, days, hours, fillvalue=""):
        if not (day or new_day) or not _is_slot(new_month, new_day, hour):
            headings.append(new_month or new_day or hour)
            continue
        month = new_month or month
        day = new_day or day
        label = " ".join(filter(None, (day, month, hour)))
        headings.append(f"{title} [{label}]" if new_day or hour else "")
    return headings
