"""Recognize tables of results, whose rows are options with their numbers of votes, so that they are not read
as ballots.
"""

from __future__ import annotations

import re
from fractions import Fraction
from itertools import groupby, permutations
from typing import NoReturn

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.text_files import normalize_digits, raise_file_error, shorten_text

from .column_groups import is_weight_heading
from .vocabulary import CANDIDATE_HEADINGS

_RESULT_LINE = re.compile(r".*[^\W\d_].*(?:[,;]\d[\d.]*(?:[,;]\d[\d.]*\s?%?)+|\s\d[\d.,]*\s\d[\d.,]*\s?%)")
"""Matches a line of a report of results: a name, the number of votes, and possibly their share: ``Ana,3,50.0%``."""
_NUMBER = re.compile(r"%?\s?(\d{1,9})(?:[.,](\d{1,20}))?\s?%?")
_QUESTION_HEADINGS = parse_phrases("""
    poll | question | survey | election | contest | race | umfrage | frage | sondage | scrutin | encuesta | pregunta | elección |
    anket | soru | sondaggio | domanda | vraag | pytanie | السؤال | الاستطلاع
""")
"""Headings of a column that repeats what was asked."""
_ANSWER_HEADINGS = CANDIDATE_HEADINGS | parse_phrases(
    "answer | choice | antwort | auswahl | réponse | choix | respuesta | opción | cevap | yanıt | الإجابة | الخيار"
)
_QUESTION_MARKS = ("?", "؟", "？")
_MAX_COLUMNS = 12
"""The number of columns beyond which a table is not examined. A result has few."""


def check_not_report(rows: list[Row]) -> None:
    """Raise `Malformed` if the file is a report of results, with a table for each round, and not a table of ballots.

    Such a report was read as a single column, because its lines have different numbers of cells.
    """
    if any(len(row) > 1 and any(row[1:]) for _, row in rows):
        return
    matches = [(line, row[0]) for line, row in rows if _RESULT_LINE.fullmatch(row[0].replace('"', ""))]
    if len(matches) > 1:
        raise_file_error(
            matches[0][0],
            "table.results",
            f"'{shorten_text(matches[0][1])}' seems to be a line of a result. Each row must be one voter.",
        )


def check_not_tally(heading: Row, rows: list[Row], votes: list[int]) -> None:
    """Raise `Malformed` if the columns that were taken for votes are the question of a result, or its numbers.

    rows: the rows below the headings.
    votes: the indexes of those columns.
    """
    line, headings = heading
    if len(headings) > _MAX_COLUMNS or len(rows) < 2:
        return
    columns = [[row[index] if index < len(row) else "" for _, row in rows] for index in range(len(headings))]
    numbers = {index: parsed for index, cells in enumerate(columns) if (parsed := _parse_numbers(cells))}
    tallies = [pair for pair in permutations(numbers, 2) if _are_shares(numbers[pair[0]], numbers[pair[1]])]
    for counts, shares in tallies:
        if {counts, shares} <= set(votes):
            _refuse(line, f"'{shorten_text(headings[shares])}' has the shares of '{shorten_text(headings[counts])}'")
    first, *others = votes
    if others or not numbers or first in numbers or _is_answer_heading(headings[first]):
        return
    if all(cell.endswith(_QUESTION_MARKS) for cell in columns[first]):
        _refuse(line, f"'{shorten_text(headings[first])}' has the question, not the answers")
    counted = {index for index in numbers if is_weight_heading(headings[index])} | {counts for counts, _ in tallies}
    is_question = normalize_words(headings[first]) in _QUESTION_HEADINGS
    last_count_column = max(numbers if is_question else counted, default=0)
    for index, cells in enumerate(columns):
        if index == first or index in numbers or not all(cells):
            continue
        has_answer_heading = bool(counted) and normalize_words(headings[index]) in _ANSWER_HEADINGS
        if has_answer_heading or (first < index < last_count_column and _lists_options(columns[first], cells)):
            _refuse(line, f"'{shorten_text(headings[index])}' seems to list options with their numbers of votes")


def _refuse(line: int, reason: str) -> NoReturn:
    raise_file_error(
        line,
        "table.results",
        f"{reason}, so this may be a result. Each row must be one voter. If each row is, add the heading of the votes: --question TEXT.",
    )


def _is_answer_heading(heading: str) -> bool:
    return normalize_words(heading) in _ANSWER_HEADINGS or heading.endswith(_QUESTION_MARKS)


def _parse_numbers(cells: list[str]) -> list[Fraction]:
    """Return the numbers in a column, such as ``7`` and ``58,3 %``, or an empty list if it has anything else."""
    numbers = []
    for cell in cells:
        if (match := _NUMBER.fullmatch(normalize_digits(cell))) is None:
            return []
        numbers.append(Fraction(f"{match[1]}.{match[2] or 0}"))
    return numbers


def _are_shares(counts: list[Fraction], shares: list[Fraction]) -> bool:
    """Return whether `shares` are the rounded shares of `counts` in their sum, in per cent or as parts of 1."""
    total = sum(counts, Fraction())
    if not total or counts == shares or any(count.denominator != 1 for count in counts):
        return False
    scale = 100 if all(0 <= share < 1 for share in shares) else 1
    return 95 < sum(shares, Fraction()) * scale < 105 and all(
        abs(count * 100 - share * scale * total) < total for count, share in zip(counts, shares, strict=True)
    )


def _lists_options(questions: list[str], options: list[str]) -> bool:
    """Return whether equal cells of `questions` are all in adjacent rows, with different `options` beside them."""
    runs = [question for question, _ in groupby(questions)]
    return len(set(runs)) == len(runs) < len(set(zip(questions, options, strict=True))) == len(questions)
