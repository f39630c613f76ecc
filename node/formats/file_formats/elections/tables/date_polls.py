"""Merge the headings of a Doodle poll, which has a row each for the month, the day and the hour.

A month or a day is only written above the first of its columns. A poll of whole days has no row of hours.
"""

from __future__ import annotations

import re

from node.formats.file_formats.spreadsheets.text_tables import Row

from .yes_no_words import parse_tick

_MONTH = re.compile(r"[^\W\d_]\D{1,20} 20\d\d")
_DAY = re.compile(r"\D{0,12}\d\d?\D{0,12}")
_MAX_TITLE_ROWS = 3


def merge_date_headings(rows: list[Row]) -> list[Row] | None:
    """Return the table with one row of headings, such as ``Poll [Mon 29 March 2027 18:00]``, and without its title.

    Return None if it is not such a poll.
    """
    for start, (line, months) in enumerate(rows[: _MAX_TITLE_ROWS + 1]):
        below = rows[start + 1 :]
        if len(below) < 2 or not _has_only(months, _MONTH) or not _has_only(below[0][1], _DAY):
            continue
        days = below.pop(0)[1]
        hours = below.pop(0)[1] if _has_hours(below[0][1]) else []
        if not any(parse_tick(cell) is not None for _, row in below for cell in row[1:]):
            return None
        # Two exclamation marks would end the question in a heading.
        title = re.sub("!+", "!", rows[0][1][0]) or "Poll"
        return [(line, _join_headings(title, months, days, hours)), *below]
    return None


def _has_only(row: list[str], pattern: re.Pattern[str]) -> bool:
    """Return whether a row names no voter, and all its filled cells match."""
    return not row[0] and all(pattern.fullmatch(cell) for cell in row if cell)


def _has_hours(row: list[str]) -> bool:
    return not row[0] and all(parse_tick(cell) is None for cell in row)


def _join_headings(title: str, months: list[str], days: list[str], hours: list[str]) -> list[str]:
    headings = []
    month = ""
    day = ""
    for column in range(max(len(days), len(hours))):
        new_month, new_day, hour = (row[column] if column < len(row) else "" for row in (months, days, hours))
        month = new_month or month
        day = new_day or day
        label = " ".join(filter(None, (day, month, hour)))
        headings.append(f"{title} [{label}]" if day and (new_day or hour) else "")
    return headings
