"""Merge column headings that span two rows in a table of ballots.

Date polls have the day in the first row, and the time or the end date in the second. SurveyMonkey exports and tables
with merged cells have a question above the first of its columns only, and the candidates in the second row.
"""

from __future__ import annotations

from node.formats.file_formats.spreadsheets.text_tables import Row
from node.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

from .cell_marks import parse_mark
from .yes_no_words import is_blank

_ANSWER_HEADINGS = parse_phrases(
    "response | open-ended response | antwort | réponse | respuesta | risposta | resposta | yanıt | cevap | الرد"
)
"""The second heading of a question with only one column."""
_QUALTRICS_MARK = '{"ImportId"'
_UNTIL_WORDS = parse_phrases(
    "to | until | bis | à | jusqu'à | a | hasta | bitiş | kadar | إلى | حتى | al | tot | até | do | till | til"
)


def merge_headings(rows: list[Row]) -> tuple[Row, list[Row]]:
    """Split a table into its headings and its other rows, merging headings that span two rows into one.

    The second row counts as headings if it names no voter and has no ranks, grades or ticks, while later rows do.
    """
    heading = rows[0]
    below = rows[1:]
    if len(below) < 2:
        return heading, below
    # Qualtrics writes three rows of headings: codes, questions, and data for its own programs.
    if any(cell.startswith(_QUALTRICS_MARK) for cell in below[1][1]):
        return below[0], below[2:]
    line, first = heading
    _, second = below[0]
    if _has_subheadings(first, second, below[1:]):
        return (line, _join_headings(first, second)), below[1:]
    if second[0] and normalize_words(second[0]) not in _UNTIL_WORDS:
        return heading, below
    columns = [
        column for column, cell in enumerate(second) if column and cell and column < len(first) and first[column]
    ]
    if len(columns) < 2 or any(
        is_blank(second[column]) or parse_mark(second[column]) is not None for column in columns
    ):
        return heading, below
    cells = [
        row[column] for _, row in below[1:] for column in columns if column < len(row) and not is_blank(row[column])
    ]
    if sum(parse_mark(cell) is not None for cell in cells) * 2 <= len(cells):
        return heading, below
    joined = [f"{cell} {second[column]}" if column in columns else cell for column, cell in enumerate(first)]
    return (line, joined), below[1:]


def _has_subheadings(first: list[str], second: list[str], below: list[Row]) -> bool:
    """Return whether the second row is a part of the headings, with the candidates of a question in the first row.

    For example, ``Chair`` and an empty cell are above ``Ann`` and ``Bo``: the question is only written above its first
    column.

    below: the rows after these two.
    """
    filled = [column for column, cell in enumerate(second) if cell]
    continued = [column for column in filled if column >= len(first) or not first[column]]
    labels = {normalize_words(second[column]) for column in filled}
    if (
        second[0]
        or not (continued or labels <= _ANSWER_HEADINGS)
        or any(column - 1 not in filled for column in continued)
    ):
        return False
    # A ballot names candidates, who occur in other columns further down. A form writes a ticked candidate below their
    # own name.
    for _, row in below:
        for column in filled:
            if column < len(row) and normalize_words(row[column]) in labels - {normalize_words(second[column])}:
                return False
    return not any(is_blank(second[column]) or parse_mark(second[column]) is not None for column in filled)


def _join_headings(first: list[str], second: list[str]) -> list[str]:
    """Combine two rows of headings into one heading per column: ``Chair`` above ``Ann`` gives ``Chair [Ann]``."""
    headings: list[str] = []
    question = ""
    for column in range(max(len(first), len(second))):
        above, label = (row[column] if column < len(row) else "" for row in (first, second))
        question = above or question
        headings.append(f"{question} [{label}]" if label and normalize_words(label) not in _ANSWER_HEADINGS else above)
    return headings
