"""Tests: each requirement of the specification has test vectors, or a reason why not.

This covers chapters 3, 4, 7, 10 and 17, sections 15.6 and 18.9, and the appendix. After a change of these,
update `tests/vectors/requirements.toml`.
"""

import re
from collections.abc import Iterator
from functools import cache

from folkmoot.formats.documents.specification import read_specification
from tests.vectors.conformance_questions import list_questions
from tests.vectors.requirements import list_cases, list_requirements

COVERED = {"3", "4", "7", "10", "15.6", "17", "18.9", "A"}
NORMATIVE = re.compile(r"MUST|refused for ever|ha(s|ve) no effect|ha(s|ve) an effect (only )?if|lapses? with")
CONDITIONS = re.compile(r"(conditions hold|these keys have it|has no effect|all of this is true):$|( if|each of them)$")
"""The end of a line that introduces a list of conditions."""
DUTIES = re.compile(r"A teller (only|accepts)")
"""Matches such a line if it introduces a teller's duties, which no vector can show."""


@cache
def read_sections() -> dict[str, str]:
    """Return the text of each covered section without its links, by its number."""
    text = re.sub(r"\[([^][]+)\]\(#[^)]+\)", r"\1", read_specification())
    _, *parts = re.split(r"^#{2,3} (?:Appendix )?([\dA]+(?:\.\d+)?)\.? .*$", text, flags=re.MULTILINE)
    return {
        number: body.split("\n# ")[0]
        for number, body in zip(parts[::2], parts[1::2], strict=True)
        if COVERED & {number, number.split(".")[0]}
    }


@cache
def read_case_names() -> str:
    """Return the names of all cases in the test vectors, one in each line."""
    return "\n".join(case.name for case in list_cases(list_questions()))


def list_normative(text: str) -> Iterator[str]:
    """Yield the sentences of a section that say what is refused or has no effect, and the items of lists
    of conditions.
    """
    in_conditions = False
    for line in filter(None, text.splitlines()):
        if in_conditions and re.match(r" *(-|\d\.) ", line):
            yield line
            continue
        yield from (sentence for sentence in re.split(r"(?<=\.) (?=[A-Z`*])", line) if NORMATIVE.search(sentence))
        in_conditions = bool(CONDITIONS.search(line)) and not DUTIES.search(line)


def test_every_normative_sentence_has_an_entry() -> None:
    entries = list_requirements()
    found = [(number, sentence) for number, text in read_sections().items() for sentence in list_normative(text)]
    assert {number.split(".")[0] for number, _ in found} >= {"3", "4", "7", "10", "15", "17", "A"}
    missing = [
        (number, sentence)
        for number, sentence in found
        if not any(entry.section == number and entry.phrase in sentence for entry in entries)
    ]
    assert missing == []


def test_every_entry_quotes_its_section() -> None:
    assert [entry[:2] for entry in list_requirements() if entry.phrase not in read_sections()[entry.section]] == []


def test_every_entry_names_existing_cases_or_gives_a_reason() -> None:
    entries = list_requirements()
    assert [entry for entry in entries if not entry.selectors and not entry.reason] == []
    assert [text for entry in entries for text in entry.selectors if not text or text not in read_case_names()] == []


def test_every_reason_for_a_lapse_is_in_a_vector() -> None:
    cells = [line.split(" | ")[-1] for line in read_sections()["7.10"].splitlines() if line.startswith("| `{kind")]
    cells += re.findall(r"^\| \d \| (.*?) \|", read_sections()["7.8"], flags=re.MULTILINE)
    reasons = {text for cell in cells for text in re.findall("`([^`]*)`", cell) if " " in text}
    assert {"the council is full", "it was decided otherwise meanwhile"} <= reasons
    assert [why for why in reasons if f"lapse: {why}" not in read_case_names()] == []
