"""Prepare a signed result for describing it. Tellers can sign anything, and an opener chooses the options' labels."""

import re
from collections.abc import Callable, Mapping
from typing import Any, Final

from msgspec.structs import replace

from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot_protocol.tellers.question_fields import BallotQuestion

LabelFormat = Callable[[str], str]
"""Returns the label of an option, or the name of a class, as it is to be shown."""

_FIGURE: Final = re.compile(r"-?[0-9]+(/[1-9][0-9]*)?")
_KEYWORD: Final = re.compile(r"[a-z0-9 ./_-]{1,64}")
_KEYWORD_FIELDS: Final = ("action", "base", "block", "digest", "outcome", "purpose", "refused", "rule")


def check_results(question: BallotQuestion, record: Mapping[str, Any]) -> None:
    """Raise `ValueError` if a result in a decided ballot's record contradicts itself,
    or has text in place of a figure.
    """
    results = [record["result"], record.get("equal"), *(row[3] for row in record.get("classes") or ())]
    answers = get_rule(question).answers
    for result in filter(None, results):
        elected = result["elected"]
        if len(set(elected)) < len(elected) or not set(elected) <= set(range(len(question.options) or 1)):
            raise ValueError("A winner is not an option, or occurs twice.")
        is_adopted = "refused" not in result and bool(answers) and result["rounds"][0]["outcome"] == "adopted"
        if (answers or "refused" in result) and is_adopted != bool(elected):
            raise ValueError("The result has two outcomes.")
        if not _has_plain_texts(result, "", answers):
            raise ValueError("The result has text that no count gives.")


def _has_plain_texts(value: object, field: str, answers: tuple[str, ...]) -> bool:
    if isinstance(value, dict):
        return all(_has_plain_texts(item, name, answers) for name, item in value.items())
    if isinstance(value, list):
        return all(_has_plain_texts(item, field, answers) for item in value)
    if not isinstance(value, str):
        return not isinstance(value, bytes)
    if field == "name" or (field == "answers" and value in answers):  # A draw names its class.
        return True
    return bool((_KEYWORD if field in _KEYWORD_FIELDS else _FIGURE).fullmatch(value))


def check_shown_choice(question: BallotQuestion, choice: object) -> None:
    """Raise `ValueError` if a counted choice has a negative number, or text that is not one of the answers."""
    answers = get_rule(question).answers
    is_plain = choice in answers if answers else isinstance(choice, list) and _has_only_numbers(choice)
    if not is_plain:
        raise ValueError("The choice does not answer the question.")


def _has_only_numbers(value: object) -> bool:
    if isinstance(value, list):
        return all(map(_has_only_numbers, value))
    return value is None or (type(value) is int and value >= 0)


def format_options(question: BallotQuestion, format_label: LabelFormat) -> BallotQuestion:
    """Return the question with formatted labels. In a pledge round, only the names of its needs are the
    opener's words.
    """
    pledge = read_pledge_question(question)
    if pledge is None:
        return replace(question, options=[format_label(option) for option in question.options])
    options_per_need = len(question.options) // len(pledge.needs)
    names = [need.name for need in pledge.needs for _ in range(options_per_need)]
    options = [
        format_label(name) + option.removeprefix(name) if name else option
        for name, option in zip(names, question.options, strict=True)
    ]
    return replace(question, options=options)


def format_classes(record: Mapping[str, Any], format_label: LabelFormat) -> list[list[Any]]:
    """Return the `classes` of a record, with formatted names."""
    return [[format_label(name), *rest] for name, *rest in record.get("classes", ())]
