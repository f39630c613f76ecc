"""Remove columns of numbers that are not votes, such as a flat number, an age or a number of shares.

The heading makes a column suspect, and its cells settle the question: they either break the ranking 1, 2, 3 that the
other columns form, or exceed every grade in them. If that is still unclear, the table is rejected.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from fractions import Fraction
from itertools import islice
from typing import NoReturn

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import Weight

from .cell_marks import BallotKind, Mark, parse_mark
from .metadata_columns import may_be_about_the_voter
from .yes_no_words import Tick, is_blank

MAX_ROWS = 1000
"""The number of ballots that is enough to decide what a column contains."""
_USUAL_MAXIMUMS = (5, 10, 20, 100)
"""The highest grades that people usually choose."""

_Column = tuple[int, str]
_Marks = dict[int, list[Mark | None]]


def remove_other_columns(
    columns: Sequence[_Column], rows: Sequence[Row], sure: frozenset[int], ballots: BallotKind | None
) -> tuple[_Column, ...]:
    """Return the columns of a ballot table that hold votes, without others such as the voter's age or flat number.

    Raises `Malformed`, naming the column, if it is unclear whether one holds votes.

    sure: the indices of columns that are known to hold votes.
    ballots: what the cells contain, such as `grades`, or None if that is unknown.
    """
    marks = {
        column: [_parse_cell(row[column] if column < len(row) else "", label) for _, row in islice(rows, MAX_ROWS)]
        for column, label in columns
    }
    # A column of numbers has no meaning among ticks, nor one of ticks among numbers. A single cell is a mistake, which
    # is reported with its line.
    ticked = {column for column, values in marks.items() if any(isinstance(mark, Tick) for mark in values)}
    number_labels = [label for column, label in columns if column not in ticked]
    if len(ticked) * 2 > len(columns) or (ticked and all(map(may_be_about_the_voter, number_labels))):
        return tuple(entry for entry in columns if entry[0] in sure or not _has_only(marks[entry[0]], _is_number))
    if ticked:
        return tuple(entry for entry in columns if entry[0] in sure or not _has_only(marks[entry[0]], _is_tick))
    known = [entry for entry in columns if entry[0] in sure or not may_be_about_the_voter(entry[1])]
    if _is_ordered([column for column, _ in columns], marks):
        return tuple(columns)
    if not known:
        raise_unclear_column(columns[0], rows, "may be about the voter, or a vote")
    is_ranking = _is_ordered([column for column, _ in known], marks)
    kept: list[_Column] = []
    for entry in columns:
        others = [column for column, _ in known if column != entry[0]]
        if entry[0] in sure or (entry in known and (is_ranking or len(others) < 2)):
            kept.append(entry)
            continue
        values = marks[entry[0]]
        breaks_order = _breaks_order(entry[0], others, marks)
        if entry in known:
            # Ties also break the order 1, 2, 3, but they never give a rank above the number of columns.
            too_high = any(number > len(columns) for number in map(_get_number, values) if number is not None)
            if (breaks_order and too_high and ballots != "grades") or _is_off_scale(
                values, [marks[column] for column in others]
            ):
                raise_unclear_column(
                    entry,
                    rows,
                    "is not a place, unlike the other columns" if breaks_order else "is higher than all other grades",
                )
            kept.append(entry)
        elif breaks_order or _exceeds_scale(values, [marks[column] for column in others]):
            continue
        elif _is_ordered([entry[0], *others], marks) or any(
            number is None or number < 1 for number in map(_get_number, values)
        ):
            kept.append(entry)
        else:
            raise_unclear_column(entry, rows, "may be about the voter, or a vote")
    return tuple(kept)


def _parse_cell(cell: str, label: str) -> Mark | None:
    return None if is_blank(cell) else parse_mark(cell, label)


def _get_number(mark: Mark | None) -> Weight | None:
    return mark if isinstance(mark, int | Fraction) else None


def _is_number(mark: Mark) -> bool:
    return not isinstance(mark, Tick)


def _is_tick(mark: Mark) -> bool:
    return isinstance(mark, Tick)


def _has_only(marks: list[Mark | None], predicate: Callable[[Mark], bool]) -> bool:
    """Return whether most cells of a column are filled, and all of those satisfy ``predicate``, such as "is a number".

    Return False if fewer than two are filled, or if all are 0 or 1, which could be ticks as well as numbers.

    marks: the column's parsed cells, one for each ballot; None for an empty cell.
    """
    filled = [mark for mark in marks if mark is not None]
    return (
        len(filled) > 1
        and len(filled) * 2 > len(marks)
        and all(map(predicate, filled))
        and any(mark not in (0, 1) for mark in filled)
    )


def _count_ordered_ballots(columns: Sequence[int], marks: _Marks) -> tuple[int, int]:
    """Return how many ballots have a valid ranking (1, 2, 3, ...) in these columns, and how many have any number there.

    marks: the index of each column -> its parsed cells.
    """
    ordered = total = 0
    for row in zip(*(marks[column] for column in columns), strict=True):
        numbers = sorted(number for number in map(_get_number, row) if number is not None)
        total += bool(numbers)
        ordered += bool(numbers) and numbers == list(range(1, len(numbers) + 1))
    return ordered, total


def _is_ordered(columns: Sequence[int], marks: _Marks) -> bool:
    ordered, total = _count_ordered_ballots(columns, marks)
    return ordered * 2 > total


def _breaks_order(column: int, others: Sequence[int], marks: _Marks) -> bool:
    """Return whether the columns `others` form a ranking (1, 2, 3, ...) on most ballots, but not with `column` added.

    marks: the index of each column -> its parsed cells.
    """
    ordered, total = _count_ordered_ballots([column, *others], marks)
    return ordered * 4 < total and _is_ordered(others, marks)


def find_scale(others: list[list[Mark | None]]) -> Weight | None:
    """Guess the top grade of a ballot table's scale: the first of 5, 10, 20 and 100 that no number exceeds.

    Above 100, return the highest number itself. Return None if the columns contain no numbers.

    others: the marks in each column.
    """
    highest = max(
        (number for other in others for number in map(_get_number, other) if number is not None), default=None
    )
    return None if highest is None else next((scale for scale in _USUAL_MAXIMUMS if highest <= scale), highest)


def _exceeds_scale(marks: list[Mark | None], others: list[list[Mark | None]]) -> bool:
    """Return whether a column has a number above the highest grade that other columns use.

    marks: the marks in the column.
    others: those in each of the other columns.
    """
    scale = find_scale(others)
    return scale is not None and any(number > scale for number in map(_get_number, marks) if number is not None)


def _is_off_scale(marks: list[Mark | None], others: list[list[Mark | None]]) -> bool:
    """Return whether a column with an unknown heading cannot have grades on the scale of the others.

    An example is apartment numbers such as 12, 31 and 47 beside grades from 1 to 5. All ballots have a whole number
    there. Most are too high, and they are all different, all equal, or much too high.

    marks: the marks in that column.
    others: those in each of the other columns.
    """
    scale = find_scale(others)
    numbers = [number for number in map(_get_number, marks) if isinstance(number, int) and number > 0]
    if scale is None or len(numbers) < max(2, len(marks)):
        return False
    distinct = len(set(numbers))
    if len(numbers) > 3 and distinct == len(numbers) and max(numbers) > 2 * scale:
        return True
    if sum(number > scale for number in numbers) * 2 <= len(numbers):
        # It is implausible that every voter gives the same grade, such as 77 of 100.
        return distinct == 1 and len(numbers) > 3 and 10 < numbers[0] != scale
    return (len(numbers) > 3 and distinct == len(numbers)) or distinct == 1 or max(numbers) > 2 * scale


def raise_unclear_column(column: _Column, rows: Sequence[Row], reason: str) -> NoReturn:
    """Raise `Malformed` with the first filled cell of a column, and with how to say whether it is a candidate."""
    index, label = column
    line, cell = next((line, row[index]) for line, row in rows if index < len(row) and not is_blank(row[index]))
    raise_file_error(
        line,
        "table.stranger",
        f"'{shorten_text(cell)}' under '{shorten_text(label)}' {reason}. Delete that column if it is not a candidate; "
        f"if it is one, put its name in brackets: [{shorten_text(label)}].",
    )
