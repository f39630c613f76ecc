"""Property tests of counting rules: ballot order, candidate names and the scale of weights do not matter."""

from collections.abc import Callable
from dataclasses import replace
from fractions import Fraction
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.counting.approval import approval, score
from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection, Result, ScoreElection
from folkmoot_protocol.counting.irv import instant_run_off
from folkmoot_protocol.counting.majority_judgement import majority_judgement
from folkmoot_protocol.counting.plain_data import to_plain_data
from folkmoot_protocol.counting.schulze import schulze_margins, schulze_winning
from folkmoot_protocol.counting.stv import stv_scottish
from folkmoot_protocol.counting.ties import ByLot

from .election_strategies import (
    approval_elections,
    expand_weights,
    ranked_elections,
    relabel_election,
    relabel_sets,
    scale_weights,
    score_elections,
    strict_elections,
)

RankedRule = Callable[..., Result[Any]]

RANKED = [
    pytest.param(schulze_winning, id="schulze-winning/1"),
    pytest.param(schulze_margins, id="schulze-margins/1"),
    pytest.param(instant_run_off, id="irv/1"),
    pytest.param(stv_scottish, id="stv-scottish/1"),
]

elections = ranked_elections(one_seat=True)


def possible_winner_sets(result: Result[Any]) -> tuple[tuple[int, ...], ...]:
    """Return every set of candidates that can be elected, depending on how ties are resolved."""
    if result.ties is None:
        return (tuple(sorted(result.elected)),)
    assert result.ties.complete
    return result.ties.outcomes


@pytest.mark.parametrize("rule", RANKED)
@given(election=elections, data=st.data())
def test_the_order_of_ballots_does_not_matter(rule: RankedRule, election: RankedElection, data: st.DataObject) -> None:
    shuffled = replace(election, ballots=tuple(data.draw(st.permutations(election.ballots))))
    assert rule(shuffled, all_ties=True) == rule(election, all_ties=True)


@pytest.mark.parametrize("rule", RANKED)
@given(election=elections, data=st.data())
def test_renaming_candidates_does_not_change_the_outcomes(
    rule: RankedRule, election: RankedElection, data: st.DataObject
) -> None:
    names = data.draw(st.permutations(range(len(election.candidates))))
    original = rule(election, all_ties=True)
    changed = rule(relabel_election(election, names), all_ties=True)
    assert possible_winner_sets(changed) == relabel_sets(possible_winner_sets(original), names)


@pytest.mark.parametrize("rule", RANKED)
@given(election=strict_elections(one_seat=True))
def test_a_weight_of_n_equals_n_ballots(rule: RankedRule, election: RankedElection) -> None:
    assert rule(expand_weights(election), all_ties=True) == rule(election, all_ties=True)


@pytest.mark.parametrize("rule", RANKED[:3])
@given(election=elections, factor=st.fractions(min_value=Fraction(1, 9), max_value=9, max_denominator=9))
def test_the_scale_of_weights_does_not_matter(rule: RankedRule, election: RankedElection, factor: Fraction) -> None:
    original, changed = rule(election, all_ties=True), rule(scale_weights(election, factor), all_ties=True)
    assert (changed.elected, changed.ranking, changed.ties) == (original.elected, original.ranking, original.ties)


@pytest.mark.parametrize("rule", RANKED)
@given(election=elections, seed=st.binary(max_size=4))
def test_a_lot_selects_one_of_the_listed_outcomes(rule: RankedRule, election: RankedElection, seed: bytes) -> None:
    listed = rule(election, all_ties=True)
    drawn = rule(election, decider=ByLot(seed))
    assert drawn == rule(election, decider=ByLot(seed))
    assert tuple(sorted(drawn.elected)) in possible_winner_sets(listed)
    assert (drawn.ties is None) == (listed.ties is None)


@pytest.mark.parametrize("rule", RANKED)
@given(election=elections)
def test_every_candidate_is_ranked_once_and_the_result_has_no_floats(
    rule: RankedRule, election: RankedElection
) -> None:
    result = rule(election)
    assert sorted(c for tier in result.ranking for c in tier) == list(election.standing)
    assert result.elected[0] in result.ranking[0]
    to_plain_data(result)  # raises at a float


@pytest.mark.parametrize("rule", RANKED)
@given(election=elections, data=st.data())
def test_an_option_with_more_than_half_of_the_first_places_wins(
    rule: RankedRule, election: RankedElection, data: st.DataObject
) -> None:
    favourite = data.draw(st.sampled_from(election.standing))
    total = sum(weight for weight, _ in election.ballots)
    loyal = ((total + 1, ((favourite,),)),)
    full = replace(election, ballots=election.ballots + loyal).unranked_last()
    assert rule(full).elected == (favourite,)


@given(election=approval_elections(), data=st.data())
def test_approval_winners_have_the_highest_sums_in_any_order(election: ApprovalElection, data: st.DataObject) -> None:
    result = approval(election, all_ties=True)
    shuffled = replace(election, ballots=tuple(data.draw(st.permutations(election.ballots))))
    assert approval(shuffled, all_ties=True) == result
    assert len(result.elected) == election.seats
    worst = min(result.rounds[0].sums[c] for c in result.elected)
    assert all(result.rounds[0].sums[c] <= worst for c in range(len(election.candidates)) if c not in result.elected)
    # One more approval never unseats anyone.
    winner = result.elected[0]
    helped = replace(election, ballots=(*election.ballots, (1, frozenset({winner}))))
    assert winner in approval(helped).elected


@given(election=score_elections(), data=st.data())
def test_score_rules_ignore_ballot_order_and_match_approval_with_two_grades(
    election: ScoreElection, data: st.DataObject
) -> None:
    shuffled = replace(election, ballots=tuple(data.draw(st.permutations(election.ballots))))
    for rule in (score, majority_judgement):
        assert rule(shuffled, all_ties=True) == rule(election, all_ties=True)
        assert len(rule(election).elected) == election.seats
    if election.best == 1:
        approved = tuple((w, frozenset(c for c, grade in enumerate(g) if grade)) for w, g in election.ballots)
        same = approval(ApprovalElection(election.candidates, approved, election.seats), all_ties=True)
        graded = score(election, all_ties=True)
        assert (same.elected, same.ranking, same.ties) == (graded.elected, graded.ranking, graded.ties)
        assert majority_judgement(election).ranking == graded.ranking
