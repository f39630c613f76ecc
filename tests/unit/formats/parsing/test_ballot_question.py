"""Tests of voting questions that are built from the options of a `moot` command, and described in words."""

import pytest

from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import (
    describe_answer_format,
    describe_terms,
    list_unaffordable,
    parse_question,
)
from folkmoot.formats.parsing.choice import parse_choice
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from tests.support.harness.table_tests import for_each_row


def test_without_a_rule_a_question_is_counted_by_plain_majority() -> None:
    question = parse_question(None, [], 1, [], 10)
    assert question == BallotQuestion("majority-simple/1")
    assert describe_answer_format(question) == "yes | no | abstain"
    assert describe_terms(question) == ["more yes than no (majority-simple/1)"]


def test_typed_settings_are_converted_for_the_rule() -> None:
    settings = ["threshold=at_least:2/3", "base=roll", "quorum=more_than:1/2"]
    question = parse_question("majority-qualified", [], 1, settings, 10)
    assert question.settings == {"threshold": ["at_least", 2, 3], "base": "roll", "quorum": ["more_than", 1, 2]}
    assert describe_terms(question) == [
        "yes from a stated share (majority-qualified/1)",
        "the rule's own quorum is more than 1/2 of the roll",
        "it takes at least 2/3 of the whole roll",
    ]


def test_the_status_quo_is_named_by_name_or_number() -> None:
    question = BallotQuestion("schulze-margins/1")
    for named in ("nothing", "2"):
        question = parse_question("schulze-margins", ["Stove", "Nothing"], 1, [f"status_quo={named}"], 10)
        assert question.settings == {"status_quo": 1}
    assert parse_question("schulze-margins", ["5", "7", "2"], 1, ["status_quo=2"], 10).settings == {"status_quo": 2}
    assert "'Nothing' stays in place if nothing wins against it" in describe_terms(question)
    assert "options that you leave out come last" in describe_answer_format(question)


@for_each_row("name", ["$(date)", "`date`", 'a"; date; "', "a\\", "wow!", "a, b", "\x1b[2J", "a\u202eb"])
def test_a_copied_example_cannot_run_commands_of_the_opener(name: str) -> None:
    assert describe_answer_format(parse_question("irv", ["Oil stove", name], 1, [], 10)).startswith(
        '"Oil stove > #2" ('
    )
    assert describe_answer_format(parse_question("score", [name, name + "?"], 1, ["best=9"], 10)).startswith(
        '"#1=9, #2=0" '
    )


def test_option_named_like_a_number_does_not_capture_votes_by_number() -> None:
    question = parse_question("approval", ["$(date)", "1", "#1", "Red"], 1, [], 10)
    assert describe_answer_format(question).startswith('"#01, 1" ')
    assert [parse_choice(question, text) for text in ("#1", "1", "#3", "red")] == [[0], [1], [2], [3]]


def test_an_answer_that_looks_like_an_option_is_given_by_its_number() -> None:
    assert describe_answer_format(parse_question("approval", ["-5 degrees", "Warm"], 1, [], 10)).startswith(
        '"#1, Warm" '
    )


def test_every_setting_is_described() -> None:
    grades = parse_question("score", ["A", "B"], 2, ["best=9"], 10)
    assert describe_terms(grades)[1:] == ["2 are chosen", "grades go from 0 to 9"]
    assert describe_answer_format(grades) == '"A=9, B=0" for every option, with a grade from 0 to 9'
    budget = parse_question("equal-shares-points", ["A", "B"], 1, ["budget=100", "costs=60, 50"], 10)
    assert budget.settings == {"budget": 100, "costs": [60, 50]}
    assert describe_terms(budget)[1:] == ["there are 100 to spend"]
    assert parse_question("equal-shares-points", ["A=60", "B = 50"], 1, ["budget=100"], 10) == budget
    assert describe_answer_format(budget).startswith('"A=3, B=1" for every project that you want, with its points (')
    blocks = parse_question("consent", [], 1, ["block=share", "block_threshold=at_least:1/4"], 10)
    assert describe_terms(blocks)[1:] == ["enough blocks stop it", "enough means at least 1/4 of all votes cast"]


def test_costs_are_read_as_people_write_money() -> None:
    plain = parse_question("equal-shares-cost", ["A=1300", "B=50"], 1, ["budget=1000"], 10)
    assert parse_question("equal-shares-cost", ["A = 1 300 €", "B=50,-"], 1, ["budget=€1,000.00"], 10) == plain
    assert parse_question("equal-shares-cost", ["A", "B"], 1, ["budget=1000", "costs=1300 €, 50 €"], 10) == plain
    assert list_unaffordable(plain.options, plain.settings) == ["A"]


@for_each_row(
    ("rule", "options", "settings", "reason"),
    [
        (None, ["A"], [], "There must be at least two options"),
        (
            "plurality",
            ["A"],
            [],
            "There are: approval, consent, equal-shares, irv, majority, schulze, score, sortition, stv-scottish.",
        ),
        ("approval", ["A", " a "], [], "Two options have the same name"),
        (None, [], ["quorum"], "is not a setting"),
        (None, [], ["quorum=half"], "Write a threshold like quorum=at_least:2/3"),
        (None, [], ["quorum=at_least:3/2"], "at most 1"),
        (None, [], ["quorum=more_than:1/1"], "more than everyone can never be met"),
        (None, [], ["colour=blue"], "no setting 'colour'"),
        ("majority-qualified", [], [], r"needs the setting 'threshold'\. Add: --setting threshold=at_least:2/3"),
        ("schulze-winning", ["A", "B"], ["status_quo=C"], "has to be one of the options, and 'C' is not"),
        ("equal-shares-cost", ["A"], ["budget=1", "costs=a"], "whole numbers with commas"),
        ("equal-shares-cost", ["A", "B"], ["budget=1"], "Add the cost of each option, such as --option Bench=300"),
        ("equal-shares-cost", ["A=1", "B"], ["budget=1"], "Add the cost of each option"),
        ("equal-shares-cost", [], ["budget=1"], "Add the cost of each option"),
        ("equal-shares-cost", ["A=1", "a=2"], ["budget=1"], "the same name"),
        (
            "equal-shares-cost",
            ["A=1"],
            [],
            "This rule needs the setting 'budget', a whole number. Add: --setting budget=1000",
        ),
        ("equal-shares-cost", ["A=299.50"], ["budget=800"], r"whole numbers only, and '299\.50' has cents.*like 29950"),
        ("equal-shares-cost", ["A=1.500"], ["budget=8000"], r"'1\.500' is not a clear amount\. Write 1500 or"),
        ("equal-shares-cost", ["A=15"], ["budget=80,50"], "'80,50' has cents"),
        ("equal-shares-cost", ["A"], ["budget=1", "costs=1,2"], "a whole number for each option"),
        ("equal-shares-cost", ["A=3 x 150"], ["budget=800"], "'3 x 150' is not a clear amount"),
        ("equal-shares-cost", ["A=300 + B=50"], ["budget=800"], "B=50' is not a clear amount"),
        ("equal-shares-cost", ["A=1", "B=2", "Total=3"], ["budget=800"], "'Total' looks like a total"),
        (None, ["A=1", "B=2"], ["budget=2"], "approval/1 would ignore the setting 'budget'. To share out money"),
        (None, [], ["budget=2"], "would ignore the setting 'budget'"),
        ("schulze-winning", ["A", "B"], ["costs=1,2"], "would ignore the setting 'costs'"),
        ("score", ["A", "B"], ["best=5", "budget=2", "costs=1,2"], "would ignore the setting 'budget'"),
        ("equal-shares-points", ["A=1"], ["budget=2", "best=5"], "would ignore the setting 'best'"),
        ("irv", ["A", "B"], ["classes=a,b"], "would ignore the setting 'classes'"),
        ("approval", ["A", "B"], ["shares=a:1/1"], "would ignore the setting 'shares'"),
        ("majority-simple", ["A"], [], "cannot have options"),
        ("score", ["A"], [], "needs the setting 'best'"),
        ("sortition", [], [], "cannot be drawn"),
        ("score", ["A"], [f"best={10**18}"], "The limit is 18 digits"),
        ("equal-shares-cost", ["A=1"], [f"budget={10**15}"], "The limit is 15 digits"),
        ("equal-shares-cost", [f"A={10**29}"], ["budget=1"], "The limit is 15 digits"),
        (None, [], [f"quorum=at_least:1/{10**7}"], "The limit is 7 digits"),
        ("sortition", ["A"], [f"shares=a:1/{10**29}"], "The limit is 7 digits"),
    ],
)
def test_an_impossible_question_is_refused(
    rule: str | None, options: list[str], settings: list[str], reason: str
) -> None:
    with pytest.raises(Refused, match=reason):
        parse_question(rule, options, 1, settings, 10)


def test_seats_are_refused_where_the_rule_would_ignore_them() -> None:
    for rule, options, settings in [(None, [], []), ("equal-shares-cost", ["A=1", "B=2"], ["budget=2"])]:
        with pytest.raises(Refused, match="would ignore the number of seats"):
            parse_question(rule, options, 2, settings, 10)


@pytest.mark.parametrize(
    ("rule", "settings", "said"),
    [
        ("irv", [], '"Ana" (best first; use = for a tie)'),
        ("stv-scottish", [], '"Ana" (best first)'),
        ("approval", [], '"Ana" for everything that you agree with, or none'),
        ("score", ["best=5"], '"Ana=5" for every option, with a grade from 0 to 5'),
    ],
)
def test_a_single_candidate_is_the_whole_example(rule: str, settings: list[str], said: str) -> None:
    assert describe_answer_format(parse_question(rule, ["Ana"], 1, settings, 10)) == said
