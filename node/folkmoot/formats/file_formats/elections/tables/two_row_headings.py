"""Merge column headings that span two rows in a table of ballots.

Date polls have the day in the first row, and the time or the end date in the second. SurveyMonkey exports and tables
with merged cells have a question above the first of its columns only, and the candidates in the second row.
"""

from __future__ import annotations

from itertools import pairwise

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

from .cell_marks import parse_mark
from .metadata_columns import is_about_the_voter
from .vocabulary import OTHER_HEADINGS
from .yes_no_words import is_blank, parse_tick

_ANSWER_HEADINGS = parse_phrases(
    "response | open-ended response | antwort | réponse | respuesta | risposta | resposta | yanıt | cevap | الرد"
)
"""The second heading of a question with only one column."""
_RESPONDENT_HEADINGS = parse_phrases("respondent id | respondentid")
_MAX_TITLE_ROWS = 20
_QUALTRICS_MARK = '{"ImportId"'
_UNTIL_WORDS = parse_phrases(
    "to | until | bis | à | jusqu'à | a | hasta | bitiş | kadar | إلى | حتى | al | tot | até | do | till | til"
)


def merge_survey_headings(rows: list[Row]) -> list[Row] | None:
    """Return a SurveyMonkey export with one row of headings, or None if the table is not clearly one.

    Its first row can be as narrow as a title. A ticked box repeats its label, which may be ``No`` or ``2``, so it is
    replaced by ``x``.
    """
    wide = [index for index, (_, row) in enumerate(rows[:_MAX_TITLE_ROWS]) if any(row[1:])]
    if not wide:
        return None
    start = wide[0]
    if start and (merged := _merge_survey_rows(rows[start - 1], rows[start:])):
        return merged
    # The second row names no voter, so lines of text between the two are no ballots.
    following = wide[1] if len(wide) > 1 and not rows[wide[1]][1][0] else start + 1
    return _merge_survey_rows(rows[start], rows[following:])


def _merge_survey_rows(heading: Row, rows: list[Row]) -> list[Row] | None:
    """Return the merged table if `heading` has a survey's questions, and the first of `rows` their options."""
    if len(rows) < 2:
        return None
    line, first = heading
    second = rows[0][1]
    below = rows[1:]
    added = _list_added_columns(first, second, below)
    labels = second
    second = ["" if column in added else label for column, label in enumerate(labels)]
    first = [labels[column] if column in added else cell for column, cell in enumerate(_pad(first, len(labels)))]
    questions = _list_question_columns(first, second)
    boxes = [columns for columns in questions if _are_tick_boxes(columns, second, below)]
    if not (boxes or _has_survey_words(first, second, below) or _are_grids(questions, first, second, below)):
        return None
    ticked = {column for columns in boxes for column in columns}
    marked = [
        (number, ["x" if column in ticked and cell == second[column] else cell for column, cell in enumerate(row)])
        for number, row in below
    ]
    return [(line, _join_headings(first, second)), *marked]


def _pad(row: list[str], width: int) -> list[str]:
    return row + [""] * (width - len(row))


def _list_added_columns(first: list[str], second: list[str], below: list[Row]) -> set[int]:
    """List the columns such as ``Remarks`` that follow a question's tick boxes, but whose cells are no ticks of it."""
    return {
        last
        for *boxes, last in _list_question_columns(first, second)
        if is_about_the_voter(second[last])
        and _are_tick_boxes(boxes, second, below)
        and second[last].casefold() not in map(str.casefold, _list_cells(below, [last]))
        and _list_cells(below, [last])
    }


def _list_question_columns(first: list[str], second: list[str]) -> list[list[int]]:
    """List the columns of each question that has several, all with a label. A field for other answers is left out."""
    starts = [column for column, cell in enumerate(first[: len(second)]) if cell]
    spans = [
        [column for column in range(start, end) if normalize_words(second[column]) not in OTHER_HEADINGS]
        for start, end in pairwise([*starts, len(second)])
    ]
    return [columns for columns in spans if len(columns) > 1 and all(second[column] for column in columns)]


def _are_tick_boxes(columns: list[int], labels: list[str], below: list[Row]) -> bool:
    """Return whether every cell is empty or repeats its label. Unlike a list of names, some row has to have a gap."""
    has_gap = False
    for _, row in below:
        filled = [column for column in columns if column < len(row) and row[column]]
        if any(row[column] != labels[column] for column in filled):
            return False
        has_gap = has_gap or filled != columns[: len(filled)]
    return has_gap


def _has_survey_words(first: list[str], second: list[str], below: list[Row]) -> bool:
    """Return whether the second row lacks the respondent's id that all others have, or says ``Response``."""
    if normalize_words(first[0]) in _RESPONDENT_HEADINGS and not second[0] and all(row[0] for _, row in below):
        return True
    # Below a title, "Response" is an ordinary heading.
    is_below_questions = sum(map(bool, first)) > 1 and all(
        above for above, label in zip(first, second, strict=False) if normalize_words(label) in _ANSWER_HEADINGS
    )
    return is_below_questions and any(
        above.endswith("?") and normalize_words(label) in _ANSWER_HEADINGS
        for above, label in zip(first, second, strict=False)
    )


def _are_grids(questions: list[list[int]], first: list[str], second: list[str], below: list[Row]) -> bool:
    """Return whether several questions each have candidates as labels, and only places, grades or ticks below them."""
    columns = [column for question in questions for column in question]
    labels = [second[column] for column in columns]
    are_asked = len(set(labels)) < len(labels) or all(first[question[0]].endswith("?") for question in questions)
    if len(questions) < 2 or not are_asked or any(parse_mark(label) is not None for label in labels):
        return False
    cells = {row[column] for _, row in below for column in columns if column < len(row)}
    return all(is_blank(cell) or parse_mark(cell) is not None for cell in cells)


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
    if not (_has_hours(first, second, below[1:]) or _has_labels(second, columns, below[1:])):
        return heading, below
    columns = [column for column in columns if not is_about_the_voter(first[column])]
    joined = [f"{cell} {second[column]}" if column in columns else cell for column, cell in enumerate(first)]
    return (line, joined), below[1:]


def _has_hours(first: list[str], second: list[str], below: list[Row]) -> bool:
    """Return whether the second row has a poll's hours, which are free text: no name, and no ticks like the rest."""
    options = [column for column, cell in enumerate(first) if cell and not is_about_the_voter(cell)]
    hours = [second[column] for column in options if column < len(second) and second[column]]
    if first[0] or second[0] or not hours or any(map(parse_tick, hours)) or set(hours) <= {"0", "1"}:
        return False
    cells = _list_cells(below, options)
    return sum(parse_tick(cell) is not None for cell in cells) * 2 > len(cells)


def _has_labels(second: list[str], columns: list[int], below: list[Row]) -> bool:
    """Return whether the second row has words in several columns, and the other rows have marks there."""
    if len(columns) < 2 or any(
        is_blank(second[column]) or parse_mark(second[column]) is not None for column in columns
    ):
        return False
    cells = _list_cells(below, columns)
    return sum(parse_mark(cell) is not None for cell in cells) * 2 > len(cells)


def _list_cells(rows: list[Row], columns: list[int]) -> list[str]:
    return [row[column] for _, row in rows for column in columns if column < len(row) and not is_blank(row[column])]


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
        is_alone = any(first[column + 1 : column + 2]) or not any(second[column + 1 : column + 2])
        if not label or normalize_words(label) in _ANSWER_HEADINGS or (is_alone and is_about_the_voter(above)):
            headings.append(above)
        else:
            headings.append(f"{question} [{label}]")
    return headings
