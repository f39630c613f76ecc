"""Tests: the reference pages that are generated from the code are up to date and complete."""

import re

import pytest

from node.api.schemas.base import Answer
from scripts import api
from scripts.error_reference import ERRORS, error_reference, find_rules


def test_the_reference_of_the_api_is_up_to_date() -> None:
    assert api.API.read_text() == api.api_reference(), "run: make docs"


def test_the_reference_of_json_is_up_to_date() -> None:
    assert api.JSON.read_text() == api.json_reference(), "run: make docs"


def test_every_answer_is_described() -> None:
    sections = re.findall(r"(?ms)^### (\w+)\n\n(.*?)(?=^### |\Z)", api.json_reference(for_site=True))
    assert sections
    for name, section in sections:
        assert section.split("\n")[0].endswith("."), name
        assert Answer.__doc__ not in section, name


@pytest.mark.long
def test_the_list_of_error_rules_is_up_to_date() -> None:
    assert ERRORS.read_text() == error_reference(), "run: make docs"


@pytest.mark.parametrize(
    ("source", "rules"),
    [
        ('raise Refused("a", "No.")', ["a"]),
        ('errors.Malformed(rule="a", message="No.")', ["a"]),
        ('Refusal("a" if late else other.rule or "b", "No.")', ["a", "b"]),
        ('RULE: Final = "a"\ndef f(): raise Refused(RULE, "No.")', ["a"]),
        ('def fail(line, rule, message): ...\nfail(1, "a", "No.")\npartial(fail, 1, "b", "No.")', ["a", "b"]),
        ('class Late(Refused):\n def __init__(self): super().__init__("a", "No.")', ["a"]),
        ('{"rule": "a", "message": "No."}', ["a"]),
        ('{"rule": "approval/1", "seats": 1}', []),
    ],
)
def test_error_rules_are_found_in_each_form(source, rules) -> None:
    assert list(find_rules(source)) == [(rule, "No.") for rule in rules]


def test_a_computed_error_rule_is_refused() -> None:
    with pytest.raises(ValueError, match="Write out the rule"):
        list(find_rules('Refused(f"unknown-{kind}", "No.")'))
