"""Clean up an imported table of votes by removing its remarks, unsubmitted survey responses and duplicate answers."""

from __future__ import annotations

from collections.abc import Sequence

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import parse_number, raise_file_error, shorten_text

from .metadata_columns import (
    find_completion_kind,
    is_identifier_heading,
    is_name_heading,
    is_part_of_name_heading,
    is_submission_heading,
)
from .vocabulary import ANONYMOUS_WORDS, INCOMPLETE_WORDS
from .yes_no_words import Tick, is_blank, parse_tick

_COMPLETE_PERCENT = 100
"""The progress of a completed survey, in per cent."""


def note_skipped_row(row: Row) -> str:
    """Tell the user that a total or a remark was not counted."""
    return f"Line {row[0]}, '{shorten_text(next(filter(None, row[1])))}', is below the votes, so it was not counted."


def remove_non_ballots(headings: list[str], rows: list[Row], columns: Sequence[int]) -> tuple[list[Row], list[str]]:
    """Remove remarks, unsubmitted answers and duplicates from a table of votes.

    Return the remaining rows, and notes for the user about the removed ones. Raises `Malformed` if one person has given
    two different answers.

    columns: the indexes of the columns with votes.
    """
    notes: list[str] = []
    rows = list(rows)
    while rows and _is_remark(rows, columns):
        notes.append(note_skipped_row(rows.pop()))
    other_columns = [column for column, heading in enumerate(headings) if heading and column not in columns]
    lines = [number for number, row in rows if other_columns and all(map(is_blank, row))]
    if lines:
        notes.append(f"Line {lines[0]} has no entry in any column, so it was not counted.")
        rows = [(number, row) for number, row in rows if number not in lines]
    for column, heading in enumerate(headings):
        unfinished = [
            number for number, row in rows if column not in columns and _is_unfinished(heading, _get_cell(row, column))
        ]
        if 0 < len(unfinished) < len(rows):
            more = f" and {len(unfinished) - 1} more" if len(unfinished) > 1 else ""
            notes.append(
                f"Line {unfinished[0]}{more}: the answer was started but not submitted, so it was not counted."
            )
            rows = [(number, row) for number, row in rows if number not in set(unfinished)]
    return _remove_duplicates(headings, rows, columns, notes), notes


def _is_unfinished(heading: str, cell: str) -> bool:
    """Return whether a cell says that a survey was started but not submitted, or was only a test."""
    if is_submission_heading(heading):
        return not cell
    kind = find_completion_kind(heading)
    if kind == "finished":
        return parse_tick(cell) is Tick.NO or cell == "0"
    if kind == "progress":
        percent = parse_number(cell.removesuffix("%").rstrip())
        return percent is not None and percent < _COMPLETE_PERCENT
    return kind == "status" and normalize_words(cell) in INCOMPLETE_WORDS


def _get_cell(row: list[str], column: int) -> str:
    return row[column] if column < len(row) and not is_blank(row[column]) else ""


def _is_remark(rows: list[Row], columns: Sequence[int]) -> bool:
    """Return whether the last row of a table is a free-text remark, rather than a ballot.

    columns: the indexes of the columns with votes.
    """
    _, last = rows[-1]
    filled = [column for column, cell in enumerate(last) if cell]
    if len(filled) > 1 or filled[0] in columns or " " not in last[filled[0]] or any(map(str.isdigit, last[filled[0]])):
        return False
    # A blank ballot would still fill the columns about the voter, as other rows do. A remark fills one cell.
    return sum(map(bool, rows[0][1])) > 2


def _note_repeated_names(headings: list[str], rows: list[Row], columns: Sequence[int]) -> list[str]:
    """Return notes on names that occur twice. Two people can have the same name, or one can have voted twice."""
    name_column = next(
        (column for column, text in enumerate(headings) if column not in columns and is_name_heading(text)), None
    )
    if name_column is None:
        return []
    lines: dict[str, list[tuple[int, str]]] = {}
    for number, row in rows:
        if (person := _get_cell(row, name_column)) and normalize_words(person) not in ANONYMOUS_WORDS:
            lines.setdefault(person.casefold(), []).append((number, person))
    return [
        f"Lines {' and '.join(str(number) for number, _ in entries)} are from '{shorten_text(entries[0][1])}', and all count. If that is one "
        "person, delete the lines that should not count."
        for entries in lines.values()
        if len(entries) > 1
    ]


def _remove_duplicates(headings: list[str], rows: list[Row], columns: Sequence[int], notes: list[str]) -> list[Row]:
    """Return the rows of a table of votes without those that repeat an earlier vote by the same person.

    People are recognized by a column such as ``Email`` or ``ID``. Without one, all rows stay. Raises `Malformed` if a
    person voted twice, and differently.

    columns: the indexes of the columns with votes.
    notes: the list to which notes for the user are added about removed rows, and about possible duplicates that stay.
    """
    id_columns = [
        column for column, heading in enumerate(headings) if is_identifier_heading(heading) and column not in columns
    ]
    name_columns = [
        column for column, heading in enumerate(headings) if is_part_of_name_heading(heading) and column not in columns
    ]
    dropped: set[int] = set()
    for column in id_columns:
        first_rows: dict[tuple[str, str], Row] = {}
        mailboxes: dict[str, list[int]] = {}
        for number, row in rows:
            person = _get_cell(row, column).casefold()
            if not person or person in ANONYMOUS_WORDS or number in dropped:
                continue
            # A couple can share an email address, but no other identifier.
            name = normalize_words(" ".join(_get_cell(row, part) for part in name_columns)) if "@" in person else ""
            if (person, name) not in first_rows:
                mailboxes.setdefault(person, []).append(number)
            earlier = first_rows.setdefault((person, name), (number, row))
            if earlier[0] == number:
                continue
            if [_get_cell(row, vote) for vote in columns] != [_get_cell(earlier[1], vote) for vote in columns]:
                raise_file_error(
                    number,
                    "table.twice",
                    f"{shorten_text(_get_cell(row, column))} also voted on line {earlier[0]}, and differently; "
                    "delete the line that does not count.",
                )
            dropped.add(number)
            notes.append(
                f"Line {number}: {shorten_text(_get_cell(row, column))} has the same vote on line {earlier[0]}; it counts once."
            )
        notes += [
            f"Lines {' and '.join(map(str, lines))} are from {shorten_text(mailbox)} with different names, and all count. If that is "
            "one person, delete the lines that should not count."
            for mailbox, lines in mailboxes.items()
            if len(lines) > 1
        ]
    notes += _note_repeated_names(headings, [row for row in rows if row[0] not in dropped], columns)
    if len(notes) > 5:
        notes[5:] = [f"And {len(notes) - 5} more like this."]
    return [row for row in rows if row[0] not in dropped]
