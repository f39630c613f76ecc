"""Majority judgement: the best median grade wins (Balinski and Laraki 2007).

``majority-judgement/1``. The majority grade is the median, the lower of the middle two.
If candidates have the same one, one median grade is removed from each until they differ. Only
candidates with exactly the same grades stay equal. A missing grade counts as the worst grade.

Removing medians one by one walks outwards from the middle of the sorted grades, below
before above. These walks are compared in runs and not in single votes, so fractional and very
large weights take no longer than others: n copies of every ballot change nothing.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fractions import Fraction
from itertools import pairwise
from typing import Final

from ..errors import Malformed
from .elections import Ranking, Result, ScoreElection, Weight
from .ties import LISTED_ORDER, Decider, fill_seats

__all__ = ["MAX_BEST", "JudgementRound", "majority_judgement"]

MAX_BEST: Final = 100
"""The best grade that a scale may have, since a round has a number for each grade of each candidate."""


@dataclass(frozen=True, slots=True)
class JudgementRound:
    """The tally of a majority judgement, in which voters grade each candidate and the best median grade wins.

    grades: ``grades[candidate][grade]`` is the weight of the ballots that give this grade.
    medians: each candidate's median grade (the lower of the middle two), or None if no ballot has any weight.
    cast: the weight of all ballots.
    """

    grades: tuple[tuple[Weight, ...], ...]
    medians: tuple[int | None, ...]
    cast: Weight


def majority_judgement(
    election: ScoreElection, *, decider: Decider = LISTED_ORDER, all_ties: bool = False
) -> Result[JudgementRound]:
    """Count an election by ``majority-judgement/1``: the candidates with the best median grades win the seats.

    Raises `Malformed` if the best grade exceeds `MAX_BEST`, and for grades that are not whole numbers.

    decider: breaks the ties that the rule leaves open.
    all_ties: whether to list every other result to which these ties could have led.
    """
    if election.best > MAX_BEST:
        raise Malformed(
            "election.scale",
            f"Majority judgement takes grades from 0 to {MAX_BEST} at most, but these go up to {election.best}. Count them with score/1.",
        )
    profiles: list[list[Weight]] = [[0] * (int(election.best) + 1) for _ in election.candidates]
    for weight, grades in election.ballots:
        for candidate, grade in enumerate(grades):
            if isinstance(grade, Fraction):
                raise Malformed(
                    "ballot.grade", f"Majority judgement takes only whole grades, not {grade}. Count them with score/1."
                )
            profiles[candidate][grade or 0] += weight
    cast = sum(weight for weight, _ in election.ballots)
    walks = _list_grade_walks(profiles, cast)
    medians = tuple(walk[0][0] if walk else None for walk in walks)
    tiers: dict[tuple[tuple[int, int], ...], list[int]] = {}
    for candidate, walk in enumerate(walks):
        tiers.setdefault(walk, []).append(candidate)
    ranking: Ranking = tuple(tuple(tiers[walk]) for walk in sorted(tiers, reverse=True))
    elected, ties = fill_seats(ranking, election.seats, round=0, decider=decider, all_ties=all_ties)
    round = JudgementRound(tuple(map(tuple, profiles)), medians, cast)
    return Result("majority-judgement/1", elected, ranking, (round,), ties)


def _list_grade_walks(profiles: Sequence[Sequence[Weight]], cast_weight: Weight) -> list[tuple[tuple[int, int], ...]]:
    """Return a sort key for each candidate: the grades read from the median outwards, as `(lower, upper)` pairs.

    For example, the grades 1, 2, 3, 4, 5 give (3, 3), (2, 4), (1, 5). The pair at distance d from the median has the
    grades at the quantiles 1/2 - d and 1/2 + d. A new pair starts at each distance where the pair of any candidate
    changes, so all keys have the same length and can be compared pair by pair.

    profiles: for each candidate, the total weight of the ballots with each grade.
    cast_weight: the weight of all ballots.
    """
    if cast_weight == 0:
        return [() for _ in profiles]
    half = Fraction(cast_weight) / 2
    edges: list[list[Fraction]] = []
    for profile in profiles:
        edge = Fraction(0)
        sums = [Fraction(0)]
        for weight in profile:
            edge += weight
            sums.append(edge)
        edges.append(sums)
    cuts = sorted({abs(edge - half) for sums in edges for edge in sums} | {Fraction(0)})
    walks: list[tuple[tuple[int, int], ...]] = []
    for sums in edges:
        pairs: list[tuple[int, int]] = []
        for near, far in pairwise(cuts):
            middle = (near + far) / 2
            pairs.append((_find_grade_at(sums, half - middle), _find_grade_at(sums, half + middle)))
        walks.append(tuple(pairs))
    return walks


def _find_grade_at(edges: Sequence[Fraction], position: Fraction) -> int:
    """Return the grade at the position ``position`` when a candidate's ballots are lined up from worst grade to best.

    edges: the total weight of the ballots below each grade, ascending.
    position: a cumulative weight. It never falls exactly on the border between two grades.
    """
    grade = 0
    while edges[grade + 1] < position:
        grade += 1
    return grade
