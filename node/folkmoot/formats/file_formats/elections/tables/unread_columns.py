"""Notice a candidate whose name is also a usual heading for other data, such as ``Project``, ``Seed`` or ``Time``.

Such a column is skipped because of its heading. Its place and its cells show whether it may have votes after all.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from fractions import Fraction
from itertools import islice, takewhile

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, split_joined_words
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import Weight

from .cell_marks import Mark, parse_mark
from .column_groups import is_weight_heading, split_label
from .metadata_columns import is_about_the_voter, is_identifier_heading, is_name_heading
from .other_columns import MAX_ROWS, find_scale, raise_unclear_column
from .vocabulary import CANDIDATE_HEADINGS, OTHER_HEADINGS, PLACE_WORDS, TOTAL_HEADINGS
from .yes_no_words import Tick, is_blank, parse_tick

_Marks = list[Mark | None]


def check_unread_columns(headings: list[str], rows: Sequence[Row], columns: Sequence[int]) -> list[str]:
    """Raise `Malformed`, naming the column, if a skipped one among or beside the candidates has votes like theirs.

    Ticks beside the candidates usually say who has paid or was present, so they only get a note, which is returned.

    columns: the indexes of the candidates' columns, in ascending order.
    """
    votes = [marks for column in columns if (marks := _parse_column(headings, rows, column)) is not None]
    if len(votes) < 2:
        return []
    alike = {
        column: marks
        for column, heading in enumerate(headings)
        if column not in columns
        and _is_skipped_heading(heading)
        and (marks := _parse_column(headings, rows, column)) is not None
        and _is_like_votes(marks, votes)
    }
    before = takewhile(alike.__contains__, range(columns[0] - 1, -1, -1))
    after = takewhile(alike.__contains__, range(columns[-1] + 1, len(headings)))
    beside = [column for column in (*before, *after) if not _is_bookkeeping(headings[column], alike[column], votes)]
    among = [column for column in alike if columns[0] < column < columns[-1]]
    notes = []
    for column in (*among, *beside):
        heading = headings[column]
        if column in among or not _has_ticks(votes) or normalize_words(heading) in CANDIDATE_HEADINGS:
            raise_unclear_column((column, heading), rows, "may be about the voter, or a vote")
        notes.append(
            f"'{shorten_text(heading)}' has ticks too, but seems to be about the voter, so it was not counted. If it is a "
            f"candidate, put its name in brackets: [{shorten_text(heading)}]."
        )
    return notes


def check_unread_options(headings: list[str], rows: Sequence[Row], columns: Sequence[int]) -> None:
    """Raise `Malformed` if an option of a poll was skipped because it has unknown words beside its ticks.

    columns: the indexes of the candidates' columns.
    """
    patterns = {_find_pattern(headings[column]) for column in columns} - {""}
    for column, heading in enumerate(headings):
        if column in columns or _find_pattern(heading) not in patterns:
            continue
        cells = [(line, row[column]) for line, row in rows if column < len(row) and not is_blank(row[column])]
        unknown = [(line, cell) for line, cell in cells if parse_mark(cell) is None]
        if unknown and any(parse_tick(cell) is Tick.YES for _, cell in cells):
            line, cell = unknown[0]
            raise_file_error(
                line,
                "table.mark",
                f"'{shorten_text(cell)}' under '{shorten_text(heading)}' is not a tick like the others; write yes or no, or leave the cell empty.",
            )


def _find_pattern(heading: str) -> str:
    """Return what the heading of an option shares with the others: their question, or the form of their dates."""
    question, label = split_label(heading)
    if label:
        return "" if normalize_words(label) in OTHER_HEADINGS else question
    return re.sub(r"\d+", "0", heading) if len(re.findall(r"\d+", heading)) > 2 else ""


def _is_skipped_heading(heading: str) -> bool:
    words = normalize_words(heading)
    return is_about_the_voter(heading) or is_weight_heading(heading) or words in CANDIDATE_HEADINGS | PLACE_WORDS


def _parse_column(headings: list[str], rows: Sequence[Row], column: int) -> _Marks | None:
    """Return a column's marks, with None for an empty cell. Return None if it has any other text."""
    marks: _Marks = []
    for _, row in islice(rows, MAX_ROWS):
        if column >= len(row) or is_blank(row[column]):
            marks.append(None)
        elif (mark := parse_mark(row[column], headings[column])) is not None:
            marks.append(mark)
        else:
            return None
    return marks


def _list_numbers(marks: Sequence[Mark | None]) -> list[Weight]:
    return [mark for mark in marks if isinstance(mark, int | Fraction)]


def _has_ticks(columns: list[_Marks]) -> bool:
    return all(isinstance(mark, Tick) or mark in (None, 0, 1) for marks in columns for mark in marks)


def _count_rankings(columns: list[_Marks]) -> int:
    """Return on how many ballots these columns have the places 1, 2, 3 and so on."""
    rows = [sorted(_list_numbers(row)) for row in zip(*columns, strict=True)]
    return sum(bool(row) and row == list(range(1, len(row) + 1)) for row in rows)


def _is_like_votes(marks: _Marks, votes: list[_Marks]) -> bool:
    """Return whether a column has ticks beside ticks, completes the others' rankings, or has grades on their scale."""
    if all(mark is None for mark in marks):
        return False
    if _has_ticks(votes):
        return _has_ticks([marks])
    if any(isinstance(mark, Tick) for mark in marks):
        return False
    if (ranked := _count_rankings(votes)) * 2 > len(marks):
        return _count_rankings([marks, *votes]) >= ranked
    return max(_list_numbers(marks)) <= (find_scale(votes) or 0)


def _is_bookkeeping(heading: str, marks: _Marks, votes: list[_Marks]) -> bool:
    """Return whether a column at the edge of the votes is a weight, a total, a rank or a program's own."""
    words = normalize_words(heading)
    if is_weight_heading(heading) or words in TOTAL_HEADINGS | PLACE_WORDS:
        return True
    is_compound = " " in normalize_words(split_joined_words(heading))  # such as "Last page" or "pollID"
    if is_compound or is_identifier_heading(heading) or is_name_heading(heading):
        return True
    if words in CANDIDATE_HEADINGS or _has_ticks(votes):
        return not _has_ticks(votes) and marks == list(range(1, len(marks) + 1))
    if _count_rankings([marks, *votes]) * 2 > len(marks):
        return False
    numbers = _list_numbers(marks)
    is_counter = numbers == [numbers[0] + step for step in range(len(marks))]
    # A poll's or a scanner's number is the same on every ballot, but so is a top grade that everyone gave.
    highest = max(number for other in votes for number in _list_numbers(other))
    return is_counter or (len(set(marks)) == 1 and numbers[0] < highest)
