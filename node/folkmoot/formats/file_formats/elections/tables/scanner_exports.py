"""Read exports of Clear Ballot's and Dominion's scanners: a column for each box on the paper, with 1 if it is marked.

Clear Ballot describes a box in one heading: ``Choice_12_1:Chair:2:Vote For 1:Iris Holm:Green`` is the second place of
Iris Holm. Dominion uses several rows: ``Chair (Number of positions=1, Number of ranks=3)`` above ``Iris Holm(2)``, and
the party in the row of headings below.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.support.white_space import collapse_spaces

_CLEAR_BALLOT_HEADING = re.compile(r"Choice_[^:]*:([^:]*):(\d{1,3}):[^:\d]*(\d*)[^:]*:([^:]*):[^:]*")
_DOMINION_CONTEST = re.compile(r"(.*?)\s*\((?:Vote For|Number of positions) *= *(\d+)(.*)\)")
_DOMINION_RANK = re.compile(r"(.*?)\s*\((\d{1,3})\)")
_MAX_HEADING_ROWS = 6


class _Box(NamedTuple):
    """A box that a voter can mark on a paper ballot, as one column of a scanner's export.

    contest: the office or question.
    place: the rank that a mark in this box gives to the candidate `name`.
    most: how many boxes a voter can mark in this contest, or 0 if unknown.
    """

    column: int
    contest: str
    place: int
    most: int
    name: str


def merge_scanner_columns(rows: list[Row]) -> list[Row]:
    """Return a scanner's table with one column for each candidate, instead of one for each box on the paper.

    The cells have the place that the voter gave to the candidate. A table that no scanner exported is returned
    unchanged.
    """
    start = 0
    boxes = list(_list_clear_ballot_boxes(rows[0][1]))
    for number in range(2, min(_MAX_HEADING_ROWS, len(rows))):
        if "TabulatorNum" in rows[number][1]:
            start = number
            boxes = list(_list_dominion_boxes(rows[number - 2][1], rows[number - 1][1]))
            break
    return _merge_boxes(rows[start:], boxes) if len(boxes) > 1 else rows


def _list_clear_ballot_boxes(headings: list[str]) -> Iterator[_Box]:
    for column, heading in enumerate(headings):
        if match := _CLEAR_BALLOT_HEADING.fullmatch(heading):
            contest, place, max_marks, name = match.groups()
            yield _Box(column, contest, int(place), int(max_marks or 0), name)


def _list_dominion_boxes(contests: list[str], names: list[str]) -> Iterator[_Box]:
    for column, (contest, name) in enumerate(zip(contests, names, strict=False)):
        if not contest or not name:
            continue
        contest = collapse_spaces(contest)
        place = 1
        max_marks = 0
        if match := _DOMINION_CONTEST.fullmatch(contest):
            contest = match[1]
            max_marks = int(match[2])
            if "ranks" in match[3] and (ranked := _DOMINION_RANK.fullmatch(name)):
                name = ranked[1]
                place = int(ranked[2])
        yield _Box(column, contest, place, max_marks, name)


def _merge_boxes(rows: list[Row], boxes: list[_Box]) -> list[Row]:
    columns: dict[str, list[_Box]] = {}
    for box in boxes:
        columns.setdefault(f"{box.contest} [{box.name}]", []).append(box)
    ranked = {box.contest for box in boxes if box.place > 1}
    box_columns = {box.column for box in boxes}
    line, headings = rows[0]
    below = rows[1:]
    others = [column for column in range(len(headings)) if column not in box_columns]
    merged: list[Row] = [(line, [*(headings[column] for column in others), *columns])]
    for number, row in below:
        marked = {box.column: box for box in boxes if box.column < len(row) and row[box.column] == "1"}
        mark_counts = Counter(box.contest for box in marked.values())
        cells = [row[column] if column < len(row) else "" for column in others]
        for own_boxes in columns.values():
            contest = own_boxes[0].contest
            max_marks = own_boxes[0].most
            place = min((box.place for box in own_boxes if box.column in marked), default=0)
            if contest in ranked or not place:
                cells.append(str(place or ""))
            else:
                cells.append("overvote" if max_marks and mark_counts[contest] > max_marks else "yes")
        merged.append((number, cells))
    return merged
