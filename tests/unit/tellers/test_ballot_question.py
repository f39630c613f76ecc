"""Tests of questions that cannot be counted and of votes that a voting rule does not know,
each refused with a reason.
"""

from fractions import Fraction
from typing import Any

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.tellers import ballot_question as question_module
from folkmoot_protocol.tellers.ballot_question import (
    MAX_RESULT,
    BallotQuestion,
    check_choice,
    check_question,
    is_result_adopted,
    tally_votes,
)
from tests.support.harness.table_tests import for_each_row

STOVE = ["Stove", "Pump", "Nothing"]
BUDGET = BallotQuestion("equal-shares-cost/1", ["Bench", "Tree"], settings={"budget": 10, "costs": [6, 4]})


@for_each_row(
    ("question", "rule"),
    [
        (BallotQuestion("majority-loudest/1"), "counting.rule"),
        (BallotQuestion("majority-simple/1", STOVE), "question-options"),
        (BallotQuestion("majority-simple/1", settings={"colour": "red"}), "question-setting"),
        (
            BallotQuestion("majority-qualified/1", settings={"threshold": ["at_least", 2, 3], "base": "moon"}),
            "question-setting",
        ),
        (BallotQuestion("majority-qualified/1", settings={"threshold": "two thirds"}), "question-threshold"),
        (BallotQuestion("majority-qualified/1", settings={"threshold": ["most", 2, 3]}), "question-threshold"),
        (BallotQuestion("majority-qualified/1", settings={"threshold": ["at_least", 2.0, 3]}), "question-threshold"),
        (BallotQuestion("majority-qualified/1", settings={"threshold": ["at_least", 2, "3"]}), "question-threshold"),
        # An impossible quorum: more than everyone.
        (BallotQuestion("majority-simple/1", settings={"quorum": ["at_least", 3, 2]}), "threshold.share"),
        (BallotQuestion("majority-simple/1", settings={"quorum": ["more_than", 1, 1]}), "threshold.impossible"),
        (BallotQuestion("majority-simple/1", settings={"quorum": ["at_least", 1, 0]}), "threshold.share"),
        (BallotQuestion("schulze-winning/1", STOVE, settings={"status_quo": "Nothing"}), "question-setting"),
        (BallotQuestion("majority-simple/1", settings={"quorum": 2}), "question-threshold"),
        (BallotQuestion("majority-simple/1", settings={"colour": 2}), "question-setting"),
        # The only member of a class could get both of its seats.
        (
            BallotQuestion("sortition/1", STOVE, 2, {"classes": ["a", "b", "b"], "shares": [["a", 2, 3], ["b", 1, 3]]}),
            "sortition.class",
        ),
        (BallotQuestion("score/1", STOVE), "question-setting"),
        # A scale so large that no node could hold the count in memory.
        (BallotQuestion("majority-judgement/1", STOVE, settings={"best": 1 << 62}), "election.scale"),
        (BallotQuestion("equal-shares-cost/1", STOVE, settings={"budget": 10, "costs": [1]}), "question-costs"),
        (BallotQuestion("equal-shares-cost/1", STOVE, settings={"budget": 10, "costs": "free"}), "choice"),
        (BallotQuestion("equal-shares-cost/1", STOVE, settings={"costs": [1, 2, 3]}), "question-setting"),
    ],
)
def test_a_question_that_cannot_be_voted_on_is_refused(question: BallotQuestion, rule: str) -> None:
    refusal = check_question(question, 10)
    assert refusal is not None
    assert refusal.message.endswith(".")
    assert (refusal.rule, question.rule) == (rule, question.rule)


@pytest.mark.parametrize(
    ("question", "good", "wrong"),
    [
        (BallotQuestion("majority-simple/1"), "yes", ["agree", 1, None, ["yes"]]),
        (BallotQuestion("consent/1"), "block", ["yes", 0]),
        (BallotQuestion("approval/1", STOVE), [0, 2], [[2, 0], [0, 0], [3], "Stove", [-1], [True]]),
        (BallotQuestion("score/1", STOVE, settings={"best": 5}), [5, None, 0], [[5, 5], [6, 0, 0], ["5", 0, 0], 5]),
        (BallotQuestion("irv/1", STOVE), [[2], [0]], [[[2], [2]], [[]], [2], "2", [[3]]]),
        (BUDGET, [[0, 1]], [[[0]], [[0, 1, 2]], [[2, 1]], [0], 0]),
    ],
)
def test_a_choice_that_the_rule_does_not_know_is_refused(question: BallotQuestion, good: Any, wrong: list[Any]) -> None:
    assert check_question(question, 10) is None
    assert check_choice(question, good) is None
    for choice in wrong:
        refusal = check_choice(question, choice)
        assert refusal is not None, choice
        assert refusal.message.endswith(".")


def test_a_refusal_by_the_rule_is_the_result() -> None:
    assert isinstance(tally_votes(BallotQuestion("majority-simple/1"), [(1, "perhaps")], 3, 3, b""), Refusal)


@pytest.mark.parametrize(("count", "most"), [(20, 1_000), pytest.param(100, MAX_RESULT, marks=pytest.mark.long)])
def test_rounds_too_long_for_a_record_are_replaced_with_a_digest(
    monkeypatch: pytest.MonkeyPatch, count: int, most: int
) -> None:
    monkeypatch.setattr(question_module, "MAX_RESULT", most)
    options = [f"option {n}" for n in range(count)]
    votes = [(Fraction(1, 7), [[n] for n in range(count)])] * 3
    result = tally_votes(BallotQuestion("schulze-winning/1", options), votes, Fraction(3, 7), 3, bytes(32))
    assert not isinstance(result, Refusal)
    rounds = result["rounds"]
    assert isinstance(rounds, list)
    assert [set(round) for round in rounds if isinstance(round, dict)] == [{"digest"}]
    assert len(encode(result)) < most
    assert is_result_adopted(result)


def test_lots_too_long_for_a_record_are_replaced_with_a_digest(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(question_module, "MAX_RESULT", 1_000)
    result = tally_votes(BallotQuestion("irv/1", [f"option {n}" for n in range(40)]), [(1, [])] * 3, 3, 3, bytes(32))
    assert not isinstance(result, Refusal)
    ties = result["ties"]
    assert isinstance(ties, dict)
    assert isinstance(ties["lots"], list)
    assert [set(lot) for lot in ties["lots"] if isinstance(lot, dict)] == [{"digest"}]
    assert len(encode(result)) < 1_000
    assert is_result_adopted(result)


def test_only_numbers_beyond_64_bits_become_text() -> None:
    edge = 1 << 63
    converted = question_module._convert_large_numbers({"sums": [-edge - 1, -edge, edge - 1, edge]})
    assert converted == {"sums": [str(-edge - 1), -edge, edge - 1, str(edge)]}


def test_a_result_is_only_shortened_beyond_its_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    def tally(limit: int) -> Any:
        monkeypatch.setattr(question_module, "MAX_RESULT", limit)
        return tally_votes(BallotQuestion("irv/1", list("abcdef")), [(1, [])] * 3, 3, 3, bytes(32))

    whole = tally(MAX_RESULT)
    assert tally(len(encode(whole))) == whole
    without_rounds = tally(len(encode(whole)) - 1)
    assert without_rounds["rounds"] != whole["rounds"]
    assert without_rounds["ties"] == whole["ties"]
    assert tally(len(encode(without_rounds))) == without_rounds


def test_checking_a_choice_counts_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(question_module, "count_election")
    assert check_choice(BUDGET, [[0, 1]]) is None
    assert check_choice(BallotQuestion("majority-loudest/1"), "yes").rule == "counting.rule"
