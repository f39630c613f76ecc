"""Group the columns of a table by their headings.

Forms write a question with rows as one column for each row: ``Question [Row]`` (Google Forms, LimeSurvey) or
``Question.Row`` (Microsoft Forms). Beside the questions there are columns that the program adds, such as the time and
the email address.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words

from .metadata_columns import is_about_the_voter, split_code
from .vocabulary import WEIGHT_HEADINGS


class ColumnGroup(NamedTuple):
    """The columns of a table that belong to one question, such as ``Chair [Ann]`` and ``Chair [Bo]``.

    question: the common part of their headings (``Chair``), or empty if they share none.
    columns: the index of each column, and the rest of its heading (``Ann``).
    sure: the indexes of columns whose whole heading is in brackets, like ``[Ann]``, and so certainly names a candidate.
    """

    question: str
    columns: tuple[tuple[int, str], ...]
    sure: frozenset[int] = frozenset()


def is_weight_heading(heading: str) -> bool:
    """Return whether a heading, such as ``Count`` or ``Weight``, is for the number of ballots that a row stands for."""
    return normalize_words(heading) in WEIGHT_HEADINGS


def group_columns(headings: list[str]) -> list[ColumnGroup]:
    """Group a table's columns by the question in their headings, leaving out data about the voter such as ``Email``.

    Columns whose headings name no common question form one last group.
    """
    questions: dict[str, list[tuple[int, str]]] = {}
    ungrouped: list[tuple[int, str]] = []
    sure: set[int] = set()
    # "First" and "Last" beside each other are parts of the voter's name, not places.
    name_parts = {"first", "last"} if {"first", "last"} <= set(map(normalize_words, headings)) else set[str]()
    for column, heading in enumerate(headings):
        question, label = split_label(split_code(heading)[1])
        if label and not question:
            sure.add(column)
            ungrouped.append((column, label))
        elif not heading or is_about_the_voter(heading) or normalize_words(heading) in name_parts:
            continue
        elif label:
            questions.setdefault(question, []).append((column, label))
        else:
            ungrouped.append((column, question))
    for prefix in _list_dotted_questions([heading for _, heading in ungrouped]):
        questions[prefix] = [
            (column, text[len(prefix) + 1 :]) for column, text in ungrouped if text.startswith(f"{prefix}.")
        ]
        ungrouped = [entry for entry in ungrouped if not entry[1].startswith(f"{prefix}.")]
    groups = [ColumnGroup(question, tuple(columns)) for question, columns in questions.items()]
    return [*groups, ColumnGroup("", tuple(ungrouped), frozenset(sure))] if ungrouped else groups


def split_label(heading: str) -> tuple[str, str]:
    """Split a column heading into `(question, label)`: ``Chair [Ann]`` gives ``("Chair", "Ann")``.

    The label can itself contain brackets. It is empty if the heading has none.
    """
    if "!!" in heading:  # BetterVoting's format
        question, _, label = heading.partition("!!")
        return question.strip(), label.strip()
    if not heading.endswith("]"):
        return heading, ""
    depth = 0
    for index in range(len(heading) - 1, -1, -1):
        depth += {"]": 1, "[": -1}.get(heading[index], 0)
        if depth == 0:
            return heading[:index].strip(), heading[index + 1 : -1].strip()
    return heading, ""


def _list_dotted_questions(headings: list[str]) -> list[str]:
    """Return the questions that several headings of the form ``Question.Row`` share.

    ``Chair.Ann`` and ``Chair.Bo`` give ``["Chair"]``. A full stop with a space after it does not count.
    """
    counts: dict[str, int] = {}
    for heading in headings:
        for match in re.finditer(r"\.(?=[^\s.\d])", heading):
            if match.start() > 2:
                prefix = heading[: match.start()]
                counts[prefix] = counts.get(prefix, 0) + 1
    shared = [prefix for prefix, count in counts.items() if count > 1]
    return [
        prefix for prefix in shared if not any(prefix != other and prefix.startswith(f"{other}.") for other in shared)
    ]
