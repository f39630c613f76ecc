"""Ties that the ballots leave open: decided by a fixed order, or by a lot from the tellers' seed.

A rule first uses its own means, such as the earlier stages of a count, before it asks a `Decider`. Each question goes
through `Draws`, which stores questions and answers, so that no lot is hidden. `add_all_outcomes` answers every question
in every way instead.

A lot depends only on the seed and the question, not on how many lots came before. So anyone who has the seed can verify
one lot without repeating the count.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from hashlib import sha256
from itertools import combinations, islice
from math import comb
from typing import Final, Literal, Protocol, TypeVar

from ..errors import Malformed
from .elections import DecidedTie, Ranking, Result, Ties

__all__ = [
    "LISTED_ORDER",
    "MAX_COUNTS",
    "ByLot",
    "ByOrder",
    "Decider",
    "Draws",
    "RandomStream",
    "Settlement",
    "add_all_outcomes",
    "compute_lot_seed",
    "fill_seats",
    "settle_ties",
]

MAX_COUNTS: Final = 10_000
"""The number of counts or outcomes that `add_all_outcomes` and `fill_seats` try before they stop.

The list is then marked as incomplete.
"""

_LOT_LABEL: Final = b"folkmoot/lot/1"
_SEED_LABEL: Final = b"folkmoot/lot-seed/1"

RoundT = TypeVar("RoundT")


class Decider(Protocol):
    """Interface for a tie-breaker, which picks one of the tied candidates in a count, by lot or by a fixed order."""

    def pick(self, among: tuple[int, ...], *, round: int, purpose: str, favours: bool) -> int:
        """Break a tie: return the candidate whom this tie-breaker's method, such as a lot or a fixed order, selects.

        among: two or more tied candidates, ascending.
        round: the round of the count, from 0.
        purpose: what the choice is for, such as ``elect``.
        favours: True if being chosen is good for the candidate (a seat), False if it is bad (exclusion).
        """
        ...


@dataclass(frozen=True, slots=True)
class ByOrder:
    """Breaks ties by a fixed order, such as seniority: the first candidate is favoured, and the last is excluded.

    order: tiers of equally ranked candidates, the best first. Candidates in no tier form a last tier.
    then: breaks ties within a tier. If it is None, the candidate whom the election lists first is favoured.
    """

    order: Ranking = ()
    then: Decider | None = None

    def pick(self, among: tuple[int, ...], *, round: int, purpose: str, favours: bool) -> int:
        tiers = [tuple(c for c in among if c in tier) for tier in self.order]
        ranked = {c for tier in self.order for c in tier}
        tiers.append(tuple(c for c in among if c not in ranked))
        tiers = [tier for tier in tiers if tier]
        best = tiers[0] if favours else tiers[-1]
        if len(best) > 1 and self.then is not None:
            return self.then.pick(best, round=round, purpose=purpose, favours=favours)
        return best[0] if favours else best[-1]


LISTED_ORDER: Final = ByOrder()
"""Decides ties in favour of the candidate who is listed first. The result can be repeated without a seed, but is not
fair.
"""


class RandomStream:
    """Uniform whole numbers from a seed: SHA-256 in counter mode, with rejection instead of remainders.

    Block i is ``SHA-256(key + i as 8 bytes, big-endian)`` with ``key = SHA-256(label + 0 byte + seed)``. A number below
    n takes the fewest whole bytes that can hold n - 1, keeps the lowest bits needed of them (big-endian), and is drawn
    again while it is n or more.
    """

    __slots__ = ("_buffer", "_counter", "_key")

    def __init__(self, seed: bytes, label: bytes) -> None:
        self._key = sha256(label + b"\0" + seed).digest()
        self._counter = 0
        self._buffer = b""

    def below(self, n: int) -> int:
        """Return a number from 0 to n - 1, each with exactly the same probability."""
        bits = (n - 1).bit_length()
        while True:
            number = int.from_bytes(self._take((bits + 7) // 8), "big") & ((1 << bits) - 1)
            if number < n:
                return number

    def _take(self, size: int) -> bytes:
        while len(self._buffer) < size:
            self._buffer += sha256(self._key + self._counter.to_bytes(8, "big")).digest()
            self._counter += 1
        taken = self._buffer[:size]
        self._buffer = self._buffer[size:]
        return taken


@dataclass(frozen=True, slots=True)
class ByLot:
    """Decides ties by lots that follow from ``seed``, which `compute_lot_seed` returns."""

    seed: bytes

    def pick(self, among: tuple[int, ...], *, round: int, purpose: str, favours: bool) -> int:
        label = b"/".join((_LOT_LABEL, purpose.encode(), str(round).encode(), ",".join(map(str, among)).encode()))
        return among[RandomStream(self.seed, label).below(len(among))]


def compute_lot_seed(ballot: bytes, instance: int, nonces: Iterable[bytes]) -> bytes:
    """Return the seed of a ballot's lots, 32 bytes.

    It follows from the ballot's id, the number of the attempt to close it (``instance``) and the tellers' random
    numbers (``nonces``). These are sorted, so that their order makes no difference. The votes are not included, so that
    no one can search for a vote that wins the lot.
    """
    digest = sha256(_SEED_LABEL + b"\0")
    for part in (ballot, instance.to_bytes(8, "big"), *sorted(nonces)):
        digest.update(len(part).to_bytes(8, "big") + part)
    return digest.digest()


class Draws:
    """Breaks the ties of one count by asking a `Decider`, such as a lot, and records each choice for the result."""

    __slots__ = ("_decider", "_lots")

    def __init__(self, decider: Decider) -> None:
        self._decider = decider
        self._lots: list[DecidedTie] = []

    def pick(
        self, among: Iterable[int], *, round: int, purpose: str, favours: bool, state: Callable[[], Hashable]
    ) -> int:
        """Break a tie: let the decider choose one of the candidates in ``among``, and record and return its choice.

        A single candidate is returned without asking the decider.

        round: the round of the count, from 0.
        purpose: what the choice is for, such as ``elect``.
        favours: True if being chosen is good for the candidate (a seat), False if it is bad (exclusion).
        state: returns everything on which the rest of the count depends, so that `add_all_outcomes` does not explore
            the same state twice.
        """
        tied = tuple(sorted(among))
        if len(tied) == 1:
            return tied[0]
        if isinstance(self._decider, _ReplayDecider):
            self._decider.arrive(state())
        chosen = self._decider.pick(tied, round=round, purpose=purpose, favours=favours)
        self._lots.append(DecidedTie(round, purpose, tied, chosen))
        return chosen

    @property
    def ties(self) -> Ties | None:
        """The ties that the counting rule left open and the decider has broken so far, or None if there were none."""
        return Ties(tuple(self._lots)) if self._lots else None


class _AlreadyExplored(Exception):
    """Raised to abort a trial count that reaches a state from which every way of breaking ties was already tried."""


class _ReplayDecider:
    """A tie-breaker that replays given choices, used to explore every way in which a count's ties could be decided.

    It records in ``sizes`` how many candidates each tie had.

    answers: for the first ties, the index of the candidate to choose. Later ties go to the first candidate.
    seen: the states of the count that were explored already.
    """

    def __init__(self, answers: Sequence[int], seen: set[Hashable]) -> None:
        self._answers = answers
        self._seen = seen
        self.sizes: list[int] = []

    def arrive(self, state: Hashable) -> None:
        if len(self.sizes) < len(self._answers):
            return  # These states were visited on the way to the point where the last path branched off.
        if state in self._seen:
            raise _AlreadyExplored
        self._seen.add(state)

    def pick(self, among: tuple[int, ...], *, round: int, purpose: str, favours: bool) -> int:
        step = len(self.sizes)
        self.sizes.append(len(among))
        return among[self._answers[step] if step < len(self._answers) else 0]


def add_all_outcomes(
    count: Callable[[Decider], Result[RoundT]], result: Result[RoundT], most: int | None = None
) -> Result[RoundT]:
    """Return ``result`` with all possible sets of winners in ``ties.outcomes``, by breaking each tie in every way.

    count: counts the election with a given tie-breaker. It is repeated for each sequence of choices that leads to
        something new.
    most: the maximum number of counts, by default `MAX_COUNTS`. If that is too few, ``ties.complete`` is False.
    """
    if result.ties is None:
        return result
    outcomes: set[tuple[int, ...]] = {tuple(sorted(result.elected))}
    seen: set[Hashable] = set()
    answers: list[int] = []
    for _ in range(most or MAX_COUNTS):
        path = _ReplayDecider(tuple(answers), seen)
        with suppress(_AlreadyExplored):
            outcomes.add(tuple(sorted(count(path).elected)))
        answers += [0] * (len(path.sizes) - len(answers))
        while answers and answers[-1] + 1 == path.sizes[len(answers) - 1]:
            answers.pop()
        if not answers:
            return replace(result, ties=replace(result.ties, outcomes=tuple(sorted(outcomes))))
        answers[-1] += 1
    return replace(result, ties=replace(result.ties, outcomes=tuple(sorted(outcomes)), complete=False))


def fill_seats(
    ranking: Ranking, seats: int, *, round: int, decider: Decider, all_ties: bool
) -> tuple[tuple[int, ...], Ties | None]:
    """Elect the top ``seats`` candidates of a ranking. Return them, and the ties that had to be broken (or None).

    Only a tie for the last seats has to be broken. Tied candidates who all get a seat are elected in the order in which
    the election lists them.

    ranking: tiers of equally ranked candidates, the best first.
    round: the round of the count, which is recorded with each broken tie.
    decider: breaks ties, for example by lot.
    all_ties: whether to also list every other set of candidates that could have been elected.
    """
    elected: list[int] = []
    for tier in ranking:
        open_seats = seats - len(elected)
        if len(tier) <= open_seats:
            elected.extend(sorted(tier))
            continue
        if open_seats == 0:
            break
        certain = tuple(elected)
        remaining = sorted(tier)
        lots: list[DecidedTie] = []
        for _ in range(open_seats):
            among = tuple(remaining)
            chosen = decider.pick(among, round=round, purpose="elect", favours=True)
            lots.append(DecidedTie(round, "elect", among, chosen))
            remaining.remove(chosen)
            elected.append(chosen)
        ties = Ties(tuple(lots))
        if all_ties:
            choices = islice(combinations(sorted(tier), open_seats), MAX_COUNTS)
            outcomes = {tuple(sorted(certain + choice)) for choice in choices} | {tuple(sorted(elected))}
            ties = replace(ties, outcomes=tuple(sorted(outcomes)), complete=comb(len(tier), open_seats) <= MAX_COUNTS)
        return tuple(elected), ties
    return tuple(elected), None


@dataclass(frozen=True, slots=True)
class Settlement:
    """The result of an election whose charter does not allow lots to decide its ties.

    ``elected``: the candidates who are elected however the ties are decided. ``open``: how many seats are left.
    ``run_off``: the candidates who stand again for these seats. It is empty if the charter leaves the seats vacant.
    """

    elected: tuple[int, ...]
    open: int
    run_off: tuple[int, ...]


def settle_ties(fixed: Literal["fails", "run-off"], result: Result[RoundT]) -> Settlement:
    """Resolve an election's ties without lots: only candidates who win however the ties are broken are elected.

    Raises `Malformed` if the result has ties and not all of their outcomes were listed, because it is then unknown who
    is elected for certain.

    fixed: what happens to the remaining seats: they stay vacant (``fails``), or go to a ``run-off``.
    result: from a count with ``all_ties=True``.
    """
    ties = result.ties
    if ties is None:
        return Settlement(result.elected, 0, ())
    if not ties.outcomes or not ties.complete:
        raise Malformed(
            "ties.unlisted",
            "The result does not list every outcome of its ties. Count again and list them all, unless there are too many.",
        )
    sets = [set(outcome) for outcome in ties.outcomes]
    certain = set.intersection(*sets)
    contested = set.union(*sets) - certain
    elected = tuple(c for c in result.elected if c in certain)
    run_off = tuple(sorted(contested)) if fixed == "run-off" else ()
    return Settlement(elected, len(result.elected) - len(elected), run_off)
