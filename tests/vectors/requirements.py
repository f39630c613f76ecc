"""Read `requirements.toml`, which maps the specification's requirements to the vector cases that check them.

This module uses nothing but the standard library.
"""

import tomllib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from tests.vectors.conformance_questions import Question

__all__ = ["Case", "Requirement", "list_cases", "list_requirements"]


class Requirement(NamedTuple):
    """A requirement of the specification.

    section: its number, such as `7.2`.
    phrase: a quotation from it.
    selectors: each selects the cases whose names contain it.
    reason: why no vector checks it, if there are no selectors.
    """

    section: str
    phrase: str
    selectors: tuple[str, ...]
    reason: str


class Case(NamedTuple):
    """A question to another program, or one part of its answer.

    place: its position in a council's vector, or the type of the question.
    """

    name: str
    place: str


def list_requirements() -> list[Requirement]:
    """Return the requirements, in the order of the specification."""
    sections = tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))
    return [
        Requirement(section, phrase, (), value)
        if isinstance(value, str)
        else Requirement(section, phrase, tuple(value), "")
        for section, phrases in sections.items()
        for phrase, value in phrases.items()
    ]


def list_cases(questions: Iterable[Question]) -> Iterator[Case]:
    """Yield the cases in these questions.

    A council has one for each step with a note and for each reason why something lapses. Its `epochs` and its `state`
    are two more, for rules on which its whole history depends.
    """
    for question in questions:
        if question.asked["ask"] != "council":
            yield Case(question.about, f"question `{question.asked['ask']}`")
            continue
        stem = Path(question.about).stem
        yield from (Case(f"{stem}: {note}", f"steps[{index}]") for index, note in enumerate(question.notes) if note)
        yield from (Case(f"{stem}: lapse: {why}", f"epochs[{number}]") for why, number in question.lapses)
        yield from (Case(f"{stem}: {field}", "all of it") for field in ("epochs", "state"))
