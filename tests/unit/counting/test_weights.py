from fractions import Fraction

import pytest

from folkmoot_protocol.counting.approval import approval, score
from folkmoot_protocol.counting.class_weights import compute_person_weights
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    Project,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.counting.majority import ADOPTED_RESULT, simple_majority
from folkmoot_protocol.counting.schulze import schulze_winning
from folkmoot_protocol.counting.weights import count_in_each_class, count_with_equal_votes, equalize_votes, is_weighted
from folkmoot_protocol.errors import Malformed

HALF = Fraction(1, 2)


def test_weighted_election_is_also_counted_with_equal_votes() -> None:
    election = ApprovalElection(("Ada", "Ben"), ((3, frozenset({0})), (1, frozenset({1})), (1, frozenset({1}))))
    both = count_with_equal_votes(approval, election)
    assert both.result.elected == (0,)
    assert both.equal is not None
    assert both.equal.elected == (1,)


def test_equal_votes_need_no_second_count() -> None:
    election = ScoreElection(("Ada", "Ben"), ((1, (0, 1)),), best=1)
    assert count_with_equal_votes(score, election).equal is None
    assert not is_weighted(election)


def test_weighted_question_is_also_counted_with_equal_votes() -> None:
    election = QuestionElection(((3, "yes"), (1, "no"), (1, "no")), roll=5, people=3)
    both = count_with_equal_votes(simple_majority, election)
    assert both.result.elected == ADOPTED_RESULT
    assert both.equal is not None
    assert both.equal.elected == ()
    assert both.equal.rounds[0].roll == 3
    assert is_weighted(QuestionElection(((1, "yes"),), roll=5, people=3))
    assert not is_weighted(QuestionElection(((1, "yes"),), roll=3, people=3))
    assert not is_weighted(QuestionElection(((1, "yes"),), roll=3))


def test_a_weighted_question_without_the_number_of_people_is_refused() -> None:
    with pytest.raises(Malformed) as fault:
        count_with_equal_votes(simple_majority, QuestionElection(((2, "yes"),), roll=5))
    assert fault.value.rule == "election.people"


def test_budgets_and_rankings_can_be_converted_to_equal_votes() -> None:
    budget = BudgetElection((Project("well", 1),), 1, ((HALF, ((0, 1),)),))
    assert is_weighted(budget)
    assert equalize_votes(budget).voters == ((1, ((0, 1),)),)
    ranked = RankedElection(("A", "B"), ((2, ((0,),)), (1, ((1,),)), (1, ((1,),))), seats=1)
    both = count_with_equal_votes(schulze_winning, ranked)
    assert both.equal is not None
    assert equalize_votes(ranked).ballots == ((1, ((0,),)), (1, ((1,),)), (1, ((1,),)))


def test_weight_of_each_class_matches_its_share() -> None:
    people = {"workers": 10, "users": 50, "authority": 1}
    weights = compute_person_weights(people, dict.fromkeys(people, Fraction(1, 3)))
    assert weights == {"authority": Fraction(61, 3), "users": Fraction(61, 150), "workers": Fraction(61, 30)}
    assert {weights[name] * count for name, count in people.items()} == {Fraction(61, 3)}
    assert compute_person_weights({"all": 7}, {"all": Fraction(1)}) == {"all": 1}


@pytest.mark.parametrize(
    ("people", "shares", "rule"),
    [
        ({"a": 1}, {"b": Fraction(1)}, "classes.names"),
        ({"a": 1, "b": 1}, {"a": HALF, "b": Fraction(1, 3)}, "classes.shares"),
        ({"a": 1, "b": 1}, {"a": Fraction(1), "b": Fraction(0)}, "classes.shares"),
        ({"a": 1, "b": 0}, {"a": HALF, "b": HALF}, "classes.empty"),
    ],
)
def test_invalid_shares_are_refused_with_their_rule(
    people: dict[str, int], shares: dict[str, Fraction], rule: str
) -> None:
    with pytest.raises(Malformed) as fault:
        compute_person_weights(people, shares)
    assert fault.value.rule == rule


def test_adoption_needs_a_majority_in_each_class() -> None:
    yes = QuestionElection(((1, "yes"),), 1)
    no = QuestionElection(((1, "yes"), (1, "no")), 2)
    adopted, results = count_in_each_class(simple_majority, {"users": yes, "workers": no})
    assert not adopted
    assert [(name, bool(result.elected)) for name, result in results] == [("users", True), ("workers", False)]
    assert count_in_each_class(simple_majority, {"users": yes, "workers": yes})[0]
    with pytest.raises(Malformed) as fault:
        count_in_each_class(simple_majority, {})
    assert fault.value.rule == "classes.names"
