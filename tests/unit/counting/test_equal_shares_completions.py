from fractions import Fraction

import pytest

from folkmoot_protocol.counting import equal_shares_completions
from folkmoot_protocol.counting.equal_shares import Purchase, Shortfall
from folkmoot_protocol.counting.equal_shares_completions import (
    AddedProject,
    CompletedRule,
    RaisedShares,
    equal_shares_cardinality_add1,
    equal_shares_cardinality_add1_utilitarian,
    equal_shares_cardinality_utilitarian,
    equal_shares_cost_add1,
    equal_shares_cost_add1_utilitarian,
    equal_shares_cost_utilitarian,
)
from folkmoot_protocol.counting.ties import ByOrder

from .test_equal_shares import budget_election

ALL = {
    "equal-shares-cost-add1/1": equal_shares_cost_add1,
    "equal-shares-cost-utilitarian/1": equal_shares_cost_utilitarian,
    "equal-shares-cost-add1-utilitarian/1": equal_shares_cost_add1_utilitarian,
    "equal-shares-cardinality-add1/1": equal_shares_cardinality_add1,
    "equal-shares-cardinality-utilitarian/1": equal_shares_cardinality_utilitarian,
    "equal-shares-cardinality-add1-utilitarian/1": equal_shares_cardinality_add1_utilitarian,
}


@pytest.mark.parametrize("name", ALL)
def test_result_has_the_name_of_its_rule(name: str) -> None:
    assert ALL[name](budget_election(10, (10,), (1, (0,)))).rule == name


def test_shares_are_raised_until_nothing_more_fits() -> None:
    # Two voters have 10 each. With 12 each, the supporter of project 0 can pay for it, and the budget is spent.
    result = equal_shares_cost_add1(budget_election(20, (12, 8), (1, (0,)), (1, (1,))))
    assert result.elected == (0, 1)
    assert result.rounds == (
        RaisedShares(2),
        Purchase(0, Fraction(1), Fraction(12), Fraction(1), Fraction(1), Fraction(12)),
        Purchase(1, Fraction(1), Fraction(8), Fraction(1), Fraction(0), Fraction(4)),
    )


def test_shares_are_not_raised_beyond_the_budget() -> None:
    # Three voters have 10 each. With 12 each, all projects would be bought, for 33 out of a budget of 30.
    result = equal_shares_cost_add1(budget_election(30, (12, 9, 12), (1, (0,)), (1, (1,)), (1, (2,))))
    assert result.elected == (1,)
    assert result.rounds == (
        RaisedShares(1),
        Purchase(1, Fraction(1), Fraction(9), Fraction(1), Fraction(0), Fraction(24)),
        Shortfall(0, Fraction(1), Fraction(11)),
        Shortfall(2, Fraction(1), Fraction(11)),
    )


def test_shares_are_not_raised_where_everything_is_spent() -> None:
    result = equal_shares_cost_add1(budget_election(20, (10, 10), (1, (0,)), (1, (1,))))
    assert result.elected == (0, 1)
    assert isinstance(result.rounds[0], Purchase)


def test_result_does_not_depend_on_the_unit_of_money() -> None:
    # Four voters have 10 each. The supporter of project 0 needs 30, which takes a raise of 20.
    for unit in (1, 100, 10**15):
        election = budget_election(40 * unit, (30 * unit, 50 * unit), (1, (0,)), (1, (1,)), (1, ()), (1, ()))
        result = equal_shares_cost_add1(election)
        assert (result.elected, result.rounds[0]) == ((0,), RaisedShares(20 * unit))


def test_a_share_is_raised_for_each_voter_of_weight_one() -> None:
    election = budget_election(20, (12, 8), (Fraction(1, 2), (0,)), (Fraction(1, 2), (1,)))
    assert equal_shares_cost_add1(election).rounds[0] == RaisedShares(4)


def test_remaining_money_goes_to_the_best_value_for_money() -> None:
    # Ten voters have 10 each, so no group can afford its project. Projects 0 and 1 fit, and 0 has more supporters.
    election = budget_election(100, (60, 40, 200), (4, (0,)), (3, (1,)), (3, (2,)))
    by_cost = equal_shares_cost_utilitarian(election)
    assert by_cost.elected == (0, 1)
    assert by_cost.rounds == (
        AddedProject(0, Fraction(4), Fraction(40)),
        AddedProject(1, Fraction(3), Fraction(0)),
        Shortfall(2, Fraction(3), Fraction(30)),
    )
    # If every project is worth 1, then 3 supporters for 40 are a better bargain than 4 for 60.
    assert equal_shares_cardinality_utilitarian(election).elected == (1, 0)


def test_a_project_without_votes_is_not_added() -> None:
    assert equal_shares_cost_utilitarian(budget_election(100, (60, 40), (4, (0,)))).elected == (0,)
    assert equal_shares_cost_add1(budget_election(100, (60, 40), (4, (0,)))).elected == (0,)


def test_equal_projects_that_all_fit_are_not_tied() -> None:
    election = budget_election(100, (50, 50), (2, (0,)), (2, (1,)), (1, ()))
    result = equal_shares_cost_utilitarian(election, all_ties=True)
    assert (result.elected, result.ties) == ((0, 1), None)


def test_tie_for_the_remaining_money_is_recorded() -> None:
    election = budget_election(100, (60, 60), (2, (0,)), (2, (1,)))
    result = equal_shares_cost_utilitarian(election, decider=ByOrder(((1,),)), all_ties=True)
    assert result.elected == (1,)
    assert result.ties is not None
    (lot,) = result.ties.lots
    assert (lot.round, lot.purpose, lot.among, lot.chosen) == (0, "complete", (0, 1), 1)
    assert result.ties.outcomes == ((0,), (1,))


def test_ties_among_purchases_decide_what_still_fits() -> None:
    # Two voters have 20 together for project 0 or 1, which cost the same. The third has 10, and project 2 costs 15.
    election = budget_election(30, (20, 20, 15, 5), (1, (0, 1, 3)), (1, (0, 1)), (1, (2,)))
    result = equal_shares_cost_utilitarian(election, all_ties=True)
    assert result.elected == (0, 3)
    assert result.ties is not None
    assert result.ties.outcomes == ((0, 3), (1, 3))


def test_all_outcomes_are_listed_if_ties_change_the_raises() -> None:
    # Two voters have 10 each for project 0 or 1, and the third can pay for project 2 once shares have risen to 16.
    # Projects 1 and 2 use up the budget exactly. Projects 0 and 2 exceed it, so the earlier result, 0 alone, is kept.
    # Project 1 alone is never the outcome, because the tie is decided the same way after each raise.
    election = budget_election(30, (20, 14, 16), (1, (0, 1)), (1, (0, 1)), (1, (2,)))
    result = equal_shares_cost_add1(election, all_ties=True)
    assert result.ties is not None
    assert (result.elected, result.ties.outcomes) == ((0,), ((0,), (1, 2)))
    assert {lot.purpose for lot in result.ties.lots} == {"elect"}
    completed = equal_shares_cost_add1_utilitarian(election, all_ties=True)
    assert completed.ties is not None
    assert completed.ties.outcomes == ((0,), (1, 2))
    other_way = equal_shares_cost_add1(election, decider=ByOrder(((1,),)))
    assert other_way.ties is not None
    assert other_way.elected == (1, 2)
    # The same tie occurs after every raise, and is decided only once.
    assert len(other_way.ties.lots) == 1


@pytest.mark.parametrize("rule", [equal_shares_cost_add1, equal_shares_cost_utilitarian])
def test_without_ties_there_is_nothing_to_list(rule: CompletedRule) -> None:
    assert rule(budget_election(20, (12, 8), (1, (0,)), (1, (1,))), all_ties=True).ties is None


def test_too_many_outcomes_are_marked_incomplete(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(equal_shares_completions, "_MOST_COUNTS", 3)
    election = budget_election(20, (10,) * 5, (1, (0, 1, 2, 3, 4)), *[(1, ())] * 9)
    result = equal_shares_cost_utilitarian(election, all_ties=True)
    assert result.ties is not None
    assert not result.ties.complete
    assert result.elected in result.ties.outcomes


def test_ties_are_incomplete_beyond_the_limit_of_counts(monkeypatch: pytest.MonkeyPatch) -> None:
    # Five voters have 20 each. Each pair can afford one of its two projects, and the fifth voter needs 15 more.
    pairs = [(1, (0, 1)), (1, (0, 1)), (1, (2, 3)), (1, (2, 3))]
    election = budget_election(100, (40, 40, 40, 40, 35), *pairs, (1, (4,)))
    whole = equal_shares_cost_add1(election, all_ties=True).ties
    monkeypatch.setattr(equal_shares_completions, "_MOST_COUNTS", 3)
    part = equal_shares_cost_add1(election, all_ties=True).ties
    assert whole is not None
    assert part is not None
    assert (whole.outcomes, whole.complete) == (((0, 2), (0, 3), (1, 2), (1, 3)), True)
    assert part.complete is False
    assert set(part.outcomes) < set(whole.outcomes)
