"""Instant run-off: the weakest candidate is excluded, and her ballots go to the candidates whom they name next.

``irv/1``. One seat. In every round a ballot counts for the candidate it ranks best of
those left. If it ranks k of them equally best, it counts for each with exactly 1/k of its weight.
The candidate with the fewest votes is excluded. Ties are decided by the most recent earlier round
in which the candidates differed, then by the decider. The rounds go on until one candidate is left,
so that every place of the ranking is explained. A candidate who gets a majority before that wins in
any case.
"""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass
from fractions import Fraction

from ..errors import Malformed
from .elections import RankedElection, Ranking, Result, Weight
from .ties import LISTED_ORDER, Decider, Draws, add_all_outcomes
from .ties_by_earlier_stage import list_distinct_stages, narrow_by_stages

__all__ = ["RunOffRound", "instant_run_off"]


@dataclass(frozen=True, slots=True)
class RunOffRound:
    """The tallies of one round of an instant run-off count, and the candidate who is then excluded.

    ``votes`` has every candidate's votes (0 once excluded), and ``exhausted`` the weight of the ballots that rank none
    of the remaining candidates. ``excluded`` is the candidate excluded at the end of the round, or None if only one is
    left.
    """

    votes: tuple[Weight, ...]
    exhausted: Weight
    excluded: int | None


def instant_run_off(
    election: RankedElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
) -> Result[RunOffRound]:
    """Count by ``irv/1``: one winner, and the order in which the others were excluded.

    ``decider`` decides the ties that the rule leaves open. ``all_ties``: whether to list every other result to which
    these ties could have led.
    """
    if election.seats != 1:
        raise Malformed(
            "irv.seats", f"Instant run-off fills 1 seat, not {election.seats}. For several seats, use stv-scottish/1."
        )
    if not election.standing:
        raise Malformed("irv.nobody", "Every candidate has withdrawn, so there is no one to elect.")
    ballots = election.grouped()

    def count(decider: Decider) -> Result[RunOffRound]:
        return _count(election, ballots, Draws(decider))

    result = count(decider)
    return add_all_outcomes(count, result) if all_ties else result


def _count(election: RankedElection, ballots: tuple[tuple[Ranking, Weight], ...], draws: Draws) -> Result[RunOffRound]:
    remaining = set(election.standing)
    rounds: list[RunOffRound] = []
    excluded: list[int] = []
    while len(remaining) > 1:
        votes, exhausted = _tally_round(len(election.candidates), ballots, remaining)
        stages = [*(round.votes for round in rounds), votes]

        def state(stages: list[tuple[Weight, ...]] = stages) -> Hashable:
            return tuple(sorted(remaining)), list_distinct_stages(stages, remaining)

        tied = narrow_by_stages(remaining, stages, highest=False)
        loser = draws.pick(tied, round=len(rounds), purpose="exclude", favours=False, state=state)
        rounds.append(RunOffRound(votes, exhausted, loser))
        excluded.append(loser)
        remaining.remove(loser)
    if not rounds:
        rounds.append(RunOffRound(*_tally_round(len(election.candidates), ballots, remaining), None))
    (winner,) = remaining
    ranking = tuple((c,) for c in (winner, *reversed(excluded)))
    return Result("irv/1", (winner,), ranking, tuple(rounds), draws.ties)


def _tally_round(
    candidate_count: int, ballots: tuple[tuple[Ranking, Weight], ...], remaining: set[int]
) -> tuple[tuple[Weight, ...], Weight]:
    votes: list[Weight] = [0] * candidate_count
    exhausted_weight: Weight = 0
    for ranking, weight in ballots:
        for tier in ranking:
            best = [c for c in tier if c in remaining]
            if best:
                break
        else:
            exhausted_weight += weight
            continue
        share = weight if len(best) == 1 else Fraction(weight) / len(best)
        for c in best:
            votes[c] += share
    return tuple(votes), exhausted_weight
