"""Tests: the reference pages that are generated from the code are up to date and complete."""

import re

import pytest

from folkmoot.client.person import Person
from folkmoot.client.program import Program
from folkmoot.views.schemas.base import Answer
from scripts import api
from scripts.command_reference import format_description
from scripts.docstrings import format_docstring, read_attribute_docs
from scripts.error_reference import choose_sentence, error_reference, find_rules
from scripts.library_reference import LIBRARY, library_reference
from scripts.reference_pages import Entries, list_outdated, split_reference, write_pages


def test_the_reference_of_the_api_is_up_to_date() -> None:
    assert list_outdated(api.api_reference()) == [], "run: make docs"


def test_the_reference_of_json_is_up_to_date() -> None:
    assert list_outdated(api.json_reference()) == [], "run: make docs"


def test_the_page_of_a_removed_subject_is_deleted(tmp_path) -> None:
    for subject in "Old", "New":
        pages = split_reference(tmp_path / "api.md", "{contents}", "API", {subject: ["Text."]}, "[All](api.md)")
        write_pages(pages)
    assert {page.name: page.read_text() for page in tmp_path.rglob("*.md")} == {
        "api.md": "- [New](api/new.md)\n",
        "new.md": "# API: New\n\n[All](../api.md)\n\nText.\n",
    }


def test_a_list_item_keeps_its_further_lines_and_its_example() -> None:
    assert list(format_description("1. Type this,\n   and wait:\n     moot join\n- Then\n  rest.\n\n  moot show")) == [
        "1. Type this, and wait:\n\n   ```text\n   moot join\n   ```",
        "- Then rest.",
        "```text\nmoot show\n```",
    ]


def test_a_list_links_to_long_descriptions_that_an_earlier_one_has() -> None:
    entries, long, short = Entries(), ("a", ": " + "word " * 20), ("b", ": Short.")
    entries.format("[First]", [long, short])
    assert entries.format("[Second]", [long, short, ("c", ": New.")]) == "- `a`, `b`: as in [First].\n- `c`: New."
    assert entries.format("[Third]", [long]) == "- `a`: as in [First]."
    assert entries.format("[Fourth]", [short, ("d", ": Short.")]) == "- `b`, `d`: Short."


def read_type_sections() -> list[tuple[str, str]]:
    text = "".join(page.read_text() for page in sorted(api.JSON.with_suffix("").glob("*.md")))
    return re.findall(r"(?ms)^## (\w+)\n\n(.*?)(?=^#|\Z)", text)


def test_every_answer_is_described() -> None:
    sections = read_type_sections()
    assert sections
    for name, section in sections:
        assert section.split("\n")[0].endswith("."), name
        assert Answer.__doc__ not in section, name
    for name, answer in api._list_answer_types():
        text = "\n".join(section for heading, section in sections if heading == name)
        listed = "".join(re.findall(r"(?m)^- (?:`\w+`(?:, )?)+|^Keys: .*", text))
        assert [key for key in answer.__struct_encode_fields__ if f"`{key}`" not in listed] == [], name


def test_every_key_of_councils_votes_answers_seats_and_totals_is_described() -> None:
    main = re.compile(r"folkmoot\.views\.schemas\.(council|committee|margin)")
    answers = [
        answer
        for name, answer in api._list_answer_types()
        if main.match(answer.__module__)
        or api._find_type_subject(answer) in api._EXPLAINED_SUBJECTS
        or name in ("CouncilLine", "MemberAnswer")
    ]
    assert {"CouncilAnswer", "BallotAnswer", "MandateAnswer"} <= {answer.__name__ for answer in answers}
    keys = [(answer, key) for answer in api.add_contained_types(answers) for key in answer.__struct_fields__]
    assert len(keys) > 300
    assert [(answer, key) for answer, key in keys if key not in read_attribute_docs(answer)] == []

    sections = dict(read_type_sections())
    for name in "CouncilAnswer", "BallotAnswer", "MandateAnswer", "MotionAnswer", "SeatVote":
        assert "\n- `" in sections[name], "the manual itself explains what commands print about decisions"
    for name in "CastAsked", "AgreeingAnswer", "AnswerTotals", "SeatActivity", "MarginAnswer":
        assert "\n- `" in sections[name], "and what only the API has about them"


def test_no_type_refers_to_a_source_file() -> None:
    assert [name for name, section in read_type_sections() if re.search(r"\w\.py\b", section)] == []


@pytest.mark.parametrize(
    ("path", "module", "subject"),
    [
        ("/v1/councils/{council}/motions/new", "folkmoot.api.routes.councils", "Motions"),
        ("/v1/councils/{council}/new", "folkmoot.api.routes.ballots", "Ballots"),
        ("/v1/councils/{council}/tools", "folkmoot.features.tool_shed.routes", "Tool shed"),
        ("/v1/weather", "folkmoot.api.routes.weather", "Weather"),
    ],
)
def test_a_new_route_gets_a_subject(path, module, subject) -> None:
    assert api.find_route_subject(path, module) == subject


def test_the_reference_of_the_library_is_up_to_date() -> None:
    assert LIBRARY.read_text() == library_reference(), "run: make docs"


@pytest.mark.parametrize("owner", [Person, Program])
def test_the_reference_of_the_library_has_every_public_method(owner) -> None:
    methods = {name for name in dir(owner) if not name.startswith("_") and callable(getattr(owner, name))}
    assert set(re.findall(rf"(?m)^### {owner.__name__}\.(\w+)", LIBRARY.read_text())) == methods


def test_only_notes_on_arguments_become_a_list() -> None:
    docstring = "Do one\nthing: add.\n\na, b: the\n    numbers.\nc: more.\n\n    add(1, 2)"
    assert format_docstring(docstring, ["a", "b", "c"]) == (
        "Do one thing: add.\n\n- `a`, `b`: the numbers.\n- `c`: more.\n\n```python\nadd(1, 2)\n```"
    )


@pytest.mark.long
def test_the_list_of_error_rules_is_up_to_date() -> None:
    assert list_outdated(error_reference()) == [], "run: make docs"


@pytest.mark.parametrize(
    ("source", "rules"),
    [
        ('raise Refused("a", "No.")', ["a"]),
        ('errors.Malformed(rule="a", message="No.")', ["a"]),
        ('Refusal("a" if late else other.rule or "b", "No.")', ["a", "b"]),
        ('RULE: Final = "a"\ndef f(): raise Refused(RULE, "No.")', ["a"]),
        ('def fail(line, rule, message): ...\nfail(1, "a", "No.")\npartial(fail, 1, "b", "No.")', ["a", "b"]),
        ('class Late(Refused):\n def __init__(self): super().__init__("a", "No.")', ["a"]),
        ('ProgressAnswer.failed("a", "No.")', ["a"]),
        ('{"rule": "a", "message": "No."}', ["a"]),
        ('{"rule": "approval/1", "seats": 1}', []),
    ],
)
def test_error_rules_are_found_in_each_form(source, rules) -> None:
    assert list(find_rules(source)) == [(rule, "No.") for rule in rules]


@pytest.mark.parametrize(
    ("messages", "sentence"),
    [
        (["‹path› is not a backup. Make one."], "*path* is not a backup."),
        (["It is too late.", "the backup is damaged; copy it again."], "The backup is damaged."),
        (["‹reason›. Try again."], ""),
    ],
)
def test_a_rule_gets_its_most_typical_sentence(messages, sentence) -> None:
    assert choose_sentence("backup", messages) == sentence


def test_a_computed_error_rule_is_refused() -> None:
    with pytest.raises(ValueError, match="Write out the rule"):
        list(find_rules('Refused(f"unknown-{kind}", "No.")'))
