from pathlib import Path

import pytest

from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    Project,
    QuestionElection,
    RankedElection,
    Result,
    ScoreElection,
)
from folkmoot_protocol.counting.rules import COUNTING_RULES, CountingRule, count_election, find_rule
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.counting.thresholds import at_least
from folkmoot_protocol.errors import Refusal
from tests.support.harness.table_tests import for_each_row


def test_rule_names_are_versioned_and_sorted() -> None:
    assert list(COUNTING_RULES) == sorted(COUNTING_RULES)
    for name, rule in COUNTING_RULES.items():
        assert rule.name == name
        stem, slash, version = name.partition("/")
        assert (stem.replace("-", "").isalnum(), slash, version.isdigit()) == (True, "/", True)
        assert rule.required <= rule.settings


@for_each_row("name", sorted(COUNTING_RULES))
def test_results_carry_the_name_of_the_rule(name: str) -> None:
    rule = COUNTING_RULES[name]
    elections = {
        QuestionElection: QuestionElection(((1, rule.answers[0]),) if rule.answers else (), 1),
        RankedElection: RankedElection(("A", "B"), ((1, ((0,),)),)),
        ApprovalElection: ApprovalElection(("A", "B"), ((1, frozenset({0})),)),
        Pool: Pool(("A", "B"), 1),
    }
    settings = {"threshold": at_least(2, 3), "seed": b"seed"}
    required = {key: settings[key] for key in rule.required}
    result = count_election(name, elections.get(rule.takes) or build_example_election(rule), **required)
    assert isinstance(result, Result)
    assert result.rule == name


def build_example_election(rule: CountingRule) -> object:
    if rule.takes is ScoreElection:
        return ScoreElection(("A", "B"), ((1, (1, 0)),), best=1)
    return BudgetElection((Project("well", 1), Project("oven", 2)), 2, ((1, ((0, 1),)),))


def test_unknown_rule_or_version_is_refused() -> None:
    for name in ("schulze", "schulze-winning/2", ""):
        refusal = find_rule(name)
        assert isinstance(refusal, Refusal)
        assert refusal.rule == "counting.rule"
        assert "schulze-winning/1" in refusal.message
        assert count_election(name, QuestionElection((), 1)) == refusal


@pytest.mark.parametrize(
    ("name", "election", "settings", "rule"),
    [
        ("irv/1", QuestionElection((), 1), {}, "counting.election"),
        ("irv/1", RankedElection(("A",), ()), {"seed": b""}, "counting.setting"),
        ("majority-qualified/1", QuestionElection((), 1), {}, "counting.setting"),
        ("sortition/1", Pool(("A",), 1), {}, "counting.setting"),
        ("majority-simple/1", QuestionElection(((1, "perhaps"),), 1), {}, "ballot.answer"),
        ("irv/1", RankedElection(("A", "B"), (), seats=2), {}, "irv.seats"),
    ],
)
def test_impossible_counts_are_refused_with_a_reason(
    name: str, election: object, settings: dict[str, object], rule: str
) -> None:
    refusal = count_election(name, election, **settings)
    assert isinstance(refusal, Refusal)
    assert refusal.rule == rule
    assert refusal.message.endswith(".")


def test_every_rule_and_setting_is_in_the_reference() -> None:
    reference = (Path(__file__).parents[3] / "docs" / "reference" / "counting.md").read_text("utf-8")
    for name, rule in COUNTING_RULES.items():
        assert f"`{name}`" in reference
        for setting in rule.settings - {"decider", "all_ties"}:
            assert f"`{setting}`" in reference
