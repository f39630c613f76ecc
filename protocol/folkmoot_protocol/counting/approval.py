"""Approval and score voting: the greatest sum wins.

``approval/1``: each ballot names everyone whom the voter approves of. The most approvals come first.

``score/1``: each ballot grades everyone from 0 up. The greatest sum comes first. No grade counts as 0.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from .elections import ApprovalElection, Ranking, Result, ScoreElection, Weight
from .ties import LISTED_ORDER, Decider, fill_seats

__all__ = ["SumRound", "approval", "rank_by_sums", "score"]


@dataclass(frozen=True, slots=True)
class SumRound:
    """The only round of an approval or score election: every candidate's sum, in candidate order, and the weight of all
    ballots.
    """

    sums: tuple[Weight, ...]
    cast: Weight


def approval(
    election: ApprovalElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
) -> Result[SumRound]:
    """Count by ``approval/1``: the seats go to the candidates with the most approvals.

    ``decider`` decides the ties that the rule leaves open. ``all_ties``: whether to list every other result to which
    these ties could have led.
    """
    sums: list[Weight] = [0] * len(election.candidates)
    for weight, approved in election.ballots:
        for candidate in approved:
            sums[candidate] += weight
    cast = sum(weight for weight, _ in election.ballots)
    return _elect_greatest("approval/1", sums, cast, election.seats, decider, all_ties)


def score(election: ScoreElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False) -> Result[SumRound]:
    """Count by ``score/1``: the seats go to the candidates with the greatest sums of grades.

    ``decider`` decides the ties that the rule leaves open. ``all_ties``: whether to list every other result to which
    these ties could have led.
    """
    sums: list[Weight] = [0] * len(election.candidates)
    for weight, grades in election.ballots:
        for candidate, grade in enumerate(grades):
            sums[candidate] += weight * (grade or 0)
    cast = sum(weight for weight, _ in election.ballots)
    return _elect_greatest("score/1", sums, cast, election.seats, decider, all_ties)


def rank_by_sums(sums: Sequence[Weight]) -> Ranking:
    """Rank the candidates by their sums, the greatest first. Candidates with equal sums share a tier."""
    tiers: dict[Weight, list[int]] = {}
    for candidate, total in enumerate(sums):
        tiers.setdefault(total, []).append(candidate)
    return tuple(tuple(tiers[total]) for total in sorted(tiers, reverse=True))


def _elect_greatest(
    rule: str, sums: Sequence[Weight], cast_weight: Weight, seats: int, decider: Decider, all_ties: bool
) -> Result[SumRound]:
    ranking = rank_by_sums(sums)
    elected, ties = fill_seats(ranking, seats, round=0, decider=decider, all_ties=all_ties)
    return Result(rule, elected, ranking, (SumRound(tuple(sums), cast_weight),), ties)
