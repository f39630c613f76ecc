"""Hypothesis strategies for elections, and functions that change an election without changing its result."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from fractions import Fraction
from math import factorial

from hypothesis import strategies as st

from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection, Ranking, ScoreElection, Weight

__all__ = [
    "approval_elections",
    "expand_weights",
    "ranked_elections",
    "relabel_election",
    "relabel_sets",
    "scale_weights",
    "score_elections",
    "strict_elections",
    "weights",
]

NAMES = "ABCDEFGH"

whole = st.integers(0, 5)
weights: st.SearchStrategy[Weight] = st.integers(0, 209).map(
    lambda number: number // 7 % 6 if number % 7 == 0 else Fraction(number // 7, number % 7 + 1)
)
"""Weights of ballots: whole numbers and fractions, with denominators up to 7."""


def rankings(size: int, *, ties: bool) -> st.SearchStrategy[Ranking]:
    """Generate rankings of any of the candidates 0 to `size` - 1, with equal places if `ties`.

    Each ranking is decoded from a single number, since drawing each candidate separately would make tests slow.
    """
    if ties:
        return st.integers(0, (size + 1) ** size - 1).map(lambda number: _decode_tied_ranking(number, size))
    return st.integers(0, factorial(size) * (size + 1) - 1).map(lambda number: _decode_strict_ranking(number, size))


def _decode_tied_ranking(number: int, size: int) -> Ranking:
    """Decode a ranking from a number whose digits in base `size` + 1 are the candidates' places (0: unranked)."""
    tiers: dict[int, list[int]] = {}
    for candidate in range(size):
        number, place = divmod(number, size + 1)
        if place:
            tiers.setdefault(place, []).append(candidate)
    return tuple(tuple(tiers[place]) for place in sorted(tiers))


def _decode_strict_ranking(number: int, size: int) -> Ranking:
    """Decode a ranking without ties from a number that encodes how many candidates it has, and their order."""
    number, length = divmod(number, size + 1)
    left = list(range(size))
    order: list[tuple[int, ...]] = []
    for remaining in range(size, size - length, -1):
        number, digit = divmod(number, remaining)
        order.append((left.pop(digit),))
    return tuple(order)


@st.composite
def ranked_elections(
    draw: st.DrawFn, *, weight: st.SearchStrategy[Weight] = weights, ties: bool = True, one_seat: bool = False
) -> RankedElection:
    """Generate elections with up to six candidates, some possibly withdrawn, and up to nine weighted rankings."""
    size = draw(st.integers(1, 6))
    ballots = draw(st.lists(st.tuples(weight, rankings(size, ties=ties)), max_size=9))
    withdrawn = draw(st.frozensets(st.integers(0, size - 1), max_size=size - 1))
    seats = 1 if one_seat else draw(st.integers(1, size))
    return RankedElection(tuple(NAMES[:size]), tuple(ballots), seats, withdrawn)


def strict_elections(*, one_seat: bool = False) -> st.SearchStrategy[RankedElection]:
    """Generate ranked elections whose ballots have whole weights and no equal places."""
    return ranked_elections(weight=whole, ties=False, one_seat=one_seat)


@st.composite
def approval_elections(draw: st.DrawFn, *, weight: st.SearchStrategy[Weight] = weights) -> ApprovalElection:
    size = draw(st.integers(1, 6))
    ballots = draw(st.lists(st.tuples(weight, st.frozensets(st.integers(0, size - 1))), max_size=9))
    return ApprovalElection(tuple(NAMES[:size]), tuple(ballots), draw(st.integers(1, size)))


@st.composite
def score_elections(draw: st.DrawFn, *, weight: st.SearchStrategy[Weight] = weights) -> ScoreElection:
    size, best = draw(st.integers(1, 5)), draw(st.integers(1, 5))
    grade = st.one_of(st.none(), st.integers(0, best))
    ballots = draw(st.lists(st.tuples(weight, st.tuples(*[grade] * size)), max_size=9))
    return ScoreElection(tuple(NAMES[:size]), tuple(ballots), best, draw(st.integers(1, size)))


def expand_weights(election: RankedElection) -> RankedElection:
    """Replace each ballot of weight n, a whole number, by n ballots of weight 1."""
    single = tuple((1, ranking) for weight, ranking in election.ballots for _ in range(int(weight)))
    return replace(election, ballots=single)


def relabel_election(election: RankedElection, names: Sequence[int]) -> RankedElection:
    """Return the same election, in which candidate `c` has the number `names[c]`."""
    ballots = tuple(
        (weight, tuple(tuple(names[c] for c in tier) for tier in ranking)) for weight, ranking in election.ballots
    )
    return replace(election, ballots=ballots, withdrawn=frozenset(names[c] for c in election.withdrawn))


def relabel_sets(sets: Sequence[Sequence[int]], names: Sequence[int]) -> tuple[tuple[int, ...], ...]:
    """Return sets of candidates with the new numbers `names`, sorted, and each of them sorted."""
    return tuple(sorted(tuple(sorted(names[c] for c in members)) for members in sets))


def scale_weights(election: RankedElection, factor: Fraction) -> RankedElection:
    """Return the same election with the weight of each ballot multiplied by `factor`."""
    return replace(election, ballots=tuple((weight * factor, ranking) for weight, ranking in election.ballots))
