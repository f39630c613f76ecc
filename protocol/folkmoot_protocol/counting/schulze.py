"""The Schulze method: the strongest chain of majorities decides (Schulze 2011, Soc. Choice Welf. 36).

``schulze-winning/1``   a majority is as strong as the votes of its winning side
``schulze-margins/1``   a majority is as strong as its margin

A candidate whom a ballot leaves out is compared with no one on that ballot. If such candidates are
to count as last, put them into a last tier (`RankedElection.unranked_last`).

With a status quo among the options, every option that does not win against it by the
threshold (of those who prefer one of the two; more than half by default) is dropped first, and the
method chooses among the others. The status quo only wins if nothing else is left (Debian constitution, section A.5).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from ..errors import Malformed
from .elections import RankedElection, Ranking, Result, Weight
from .thresholds import HALF, Threshold
from .ties import LISTED_ORDER, Decider, fill_seats

__all__ = ["Matrix", "SchulzeRound", "pairwise_matrix", "schulze_margins", "schulze_winning"]

Matrix = tuple[tuple[Weight, ...], ...]


@dataclass(frozen=True, slots=True)
class SchulzeRound:
    """The details of a count by the Schulze method, which has only one round.

    ``pairwise[a][b]``: the weight of the ballots that rank a above b.
    ``paths[a][b]``: the strength of the strongest chain of majorities from a to b, or 0 if there is none.
    ``status_quo``: the option that changes nothing, if any.
    ``dropped``: the options that did not beat the status quo by ``threshold``. Chains do not pass through them, but
        both matrices still have a row and a column for every candidate.
    """

    pairwise: Matrix
    paths: Matrix
    status_quo: int | None
    threshold: Threshold | None
    dropped: tuple[int, ...]


def schulze_winning(
    election: RankedElection,
    *,
    status_quo: int | None = None,
    threshold: Threshold | None = None,
    decider: Decider = LISTED_ORDER,
    all_ties: bool = False,
) -> Result[SchulzeRound]:
    """Count by ``schulze-winning/1``: a majority is as strong as the votes of its winning side.

    ``status_quo``: the number of the option that changes nothing, or None if there is none. ``threshold``: the share
    that another option needs to win against it, by default more than half.

    ``decider`` decides the ties that the rule leaves open. ``all_ties``: whether to list every other result to which
    these ties could have led.
    """
    return _count_schulze("schulze-winning/1", "winning", election, status_quo, threshold, decider, all_ties)


def schulze_margins(
    election: RankedElection,
    *,
    status_quo: int | None = None,
    threshold: Threshold | None = None,
    decider: Decider = LISTED_ORDER,
    all_ties: bool = False,
) -> Result[SchulzeRound]:
    """Count by ``schulze-margins/1``: a majority is as strong as its margin.

    ``status_quo``: the number of the option that changes nothing, or None if there is none. ``threshold``: the share
    that another option needs to win against it, by default more than half.

    ``decider`` decides the ties that the rule leaves open. ``all_ties``: whether to list every other result to which
    these ties could have led.
    """
    return _count_schulze("schulze-margins/1", "margins", election, status_quo, threshold, decider, all_ties)


def pairwise_matrix(election: RankedElection) -> list[list[Weight]]:
    """Return ``[a][b]``: the weight of the ballots that rank a above b. Withdrawn candidates are not compared."""
    size = len(election.candidates)
    wins: list[list[Weight]] = [[0] * size for _ in range(size)]
    for ranking, weight in election.grouped():
        lower_options: list[int] = []
        for tier in reversed(ranking):
            for candidate in tier:
                row = wins[candidate]
                for other in lower_options:
                    row[other] += weight
            lower_options.extend(tier)
    return wins


def _count_schulze(
    rule: str,
    strength: Literal["winning", "margins"],
    election: RankedElection,
    status_quo: int | None,
    threshold: Threshold | None,
    decider: Decider,
    all_ties: bool,
) -> Result[SchulzeRound]:
    wins = pairwise_matrix(election)
    standing = election.standing
    dropped: tuple[int, ...] = ()
    if status_quo is None:
        if threshold is not None:
            raise Malformed(
                "schulze.threshold", "A threshold compares options with the status quo. Say which option that is."
            )
    else:
        threshold = threshold or HALF
        if status_quo not in standing:
            raise Malformed(
                "schulze.status-quo", f"The status quo, option {status_quo}, has withdrawn or does not exist."
            )
        dropped = tuple(
            c
            for c in standing
            if c != status_quo and not threshold.met(wins[c][status_quo], wins[c][status_quo] + wins[status_quo][c])
        )
    kept = tuple(c for c in standing if c not in dropped)
    paths = _find_strongest_paths(wins, kept, strength)
    ranking = _rank_in_tiers(paths, kept)
    if dropped:
        ranking += _rank_in_tiers(_find_strongest_paths(wins, dropped, strength), dropped)
    electable = kept
    if status_quo is not None:
        alternatives = tuple(c for c in kept if c != status_quo)
        electable = alternatives or (status_quo,)
    tiers = [tuple(c for c in tier if c in electable) for tier in ranking]
    electable_ranking: Ranking = tuple(tier for tier in tiers if tier)
    elected, ties = fill_seats(electable_ranking, election.seats, round=0, decider=decider, all_ties=all_ties)
    round = SchulzeRound(tuple(map(tuple, wins)), tuple(map(tuple, paths)), status_quo, threshold, dropped)
    return Result(rule, elected, ranking, (round,), ties)


def _find_strongest_paths(
    wins: Sequence[Sequence[Weight]], among: Sequence[int], strength: Literal["winning", "margins"]
) -> list[list[Weight]]:
    """Return ``[a][b]``: the strength of the strongest chain of majorities from a to b (Floyd-Warshall).

    A chain is as strong as its weakest link.

    wins: ``wins[a][b]`` is the weight of the ballots that rank a above b.
    among: the candidates to include.
    """
    size = len(wins)
    paths: list[list[Weight]] = [[0] * size for _ in range(size)]
    for a in among:
        for b in among:
            if wins[a][b] > wins[b][a]:
                paths[a][b] = wins[a][b] if strength == "winning" else wins[a][b] - wins[b][a]
    for via in among:
        onward = paths[via]
        for a in among:
            row = paths[a]
            reach = row[via]
            if reach == 0 or a == via:
                continue
            for b in among:
                link = onward[b]
                width = reach if reach < link else link
                if b != a and width > row[b]:
                    row[b] = width
    return paths


def _rank_in_tiers(paths: Sequence[Sequence[Weight]], among: Sequence[int]) -> Ranking:
    """Rank the candidates in tiers: first the unbeaten ones, then those unbeaten among the rest, and so on.

    ``a beats b`` if its chain to b is stronger than the one back. The relation is transitive, so there is always an
    unbeaten candidate.

    paths: the strengths of the chains.
    among: the candidates to rank.
    """
    remaining = list(among)
    tiers: list[tuple[int, ...]] = []
    while remaining:
        top = tuple(a for a in remaining if all(paths[a][b] >= paths[b][a] for b in remaining))
        tiers.append(top)
        remaining = [c for c in remaining if c not in top]
    return tuple(tiers)
