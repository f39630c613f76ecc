"""The input and the results of counting rules.

Candidates, options and projects are numbers from 0, in the order in which the election lists them. Two candidates may
have the same name. A weight is an ``int`` or a ``Fraction``, never a float, because every node must get the same bytes.
Every value here is checked when it is created, so a rule never has to deal with an unknown candidate or a negative
weight.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from fractions import Fraction
from itertools import chain, pairwise
from typing import Generic, TypeAlias, TypeVar

from ..errors import Malformed
from ..text import quote

__all__ = [
    "Answer",
    "ApprovalElection",
    "BudgetElection",
    "DecidedTie",
    "Election",
    "Project",
    "QuestionElection",
    "RankedElection",
    "Ranking",
    "Result",
    "ScoreElection",
    "Support",
    "Ties",
    "Weight",
]

Weight: TypeAlias = int | Fraction

Ranking: TypeAlias = tuple[tuple[int, ...], ...]
"""A ranking of candidates as tiers, best first. Candidates in one tier are ranked equal, and those in no tier are
unranked.
"""

Support: TypeAlias = tuple[tuple[int, Weight], ...]
"""A voter's support for projects: ``(project, points)`` in ascending order of project. An approval is one point."""

Answer: TypeAlias = str
"""One of the answers of a question, such as ``yes`` or ``abstain``."""


@dataclass(frozen=True, slots=True)
class RankedElection:
    """An election with ranked ballots: the candidates, the ballots as ``(weight, ranking)``, and how many candidates
    are to be elected.

    A ballot may leave candidates out. They are ignored on that ballot, unless `unranked_last` has put them into a last
    tier. A withdrawn candidate keeps her number, and is skipped wherever she is ranked.
    """

    candidates: tuple[str, ...]
    ballots: tuple[tuple[Weight, Ranking], ...]
    seats: int = 1
    withdrawn: frozenset[int] = frozenset()
    title: str = ""

    def __post_init__(self) -> None:
        count = len(self.candidates)
        _check_list("candidate", self.candidates)
        _check_seats(self.seats)
        _check_indices("candidate", self.withdrawn, count)
        for weight, _ in self.ballots:
            _check_weight(weight)
        for ranking in dict.fromkeys(ranking for _, ranking in self.ballots):
            ranked = tuple(chain.from_iterable(ranking))
            if () in ranking:
                raise Malformed("ballot.empty-tier", "A ranking has an empty place; leave it out.")
            if len(set(ranked)) != len(ranked):
                raise Malformed("ballot.twice", "A ranking names one candidate twice; name each at most once.")
            if ranked and not (min(ranked) >= 0 and max(ranked) < count):
                _check_indices("candidate", ranked, count)

    @property
    def standing(self) -> tuple[int, ...]:
        """The candidates who have not withdrawn, in ascending order."""
        return tuple(c for c in range(len(self.candidates)) if c not in self.withdrawn)

    def unranked_last(self) -> RankedElection:
        """Return a copy of the election in which each ballot ranks the candidates that it omitted equally last."""
        everyone = range(len(self.candidates))
        ballots: list[tuple[Weight, Ranking]] = []
        for weight, ranking in self.ballots:
            ranked = {c for tier in ranking for c in tier}
            unranked = tuple(c for c in everyone if c not in ranked)
            ballots.append((weight, (*ranking, unranked) if unranked else ranking))
        return replace(self, ballots=tuple(ballots))

    def grouped(self) -> tuple[tuple[Ranking, Weight], ...]:
        """Return the distinct rankings in ascending order, each with the total weight of its ballots.

        Withdrawn candidates are left out. Within a tier candidates ascend, so that two ballots with the same meaning
        are one entry. Rankings that end up empty are kept as the empty ranking, because their voters took part.
        """
        cleaned_tiers: dict[tuple[int, ...], tuple[int, ...]] = {}  # the same few tiers appear many times
        groups: dict[Ranking, Weight] = {}
        for ranking, weight in self.alike().items():
            for tier in ranking:
                if tier not in cleaned_tiers:
                    cleaned_tiers[tier] = tuple(sorted(c for c in tier if c not in self.withdrawn))
            key = tuple([cleaned_tiers[tier] for tier in ranking if cleaned_tiers[tier]])
            groups[key] = groups.get(key, 0) + weight
        return tuple(sorted(groups.items()))

    def alike(self) -> dict[Ranking, Weight]:
        """Map each distinct ranking to the total weight of the ballots that have it.

        Unlike `grouped`, this neither removes withdrawn candidates nor sorts the rankings.
        """
        sums: dict[Ranking, Weight] = {}
        for weight, ranking in self.ballots:
            sums[ranking] = sums.get(ranking, 0) + weight
        return sums


@dataclass(frozen=True, slots=True)
class ApprovalElection:
    """An election with approval ballots: the candidates, the ballots as ``(weight, approved candidates)``, and how many
    candidates are to be elected.
    """

    candidates: tuple[str, ...]
    ballots: tuple[tuple[Weight, frozenset[int]], ...]
    seats: int = 1
    title: str = ""

    def __post_init__(self) -> None:
        _check_list("candidate", self.candidates)
        _check_seats(self.seats)
        for weight, approved in self.ballots:
            _check_weight(weight)
            _check_indices("candidate", approved, len(self.candidates))


@dataclass(frozen=True, slots=True)
class ScoreElection:
    """An election with graded ballots: the candidates, and the ballots as ``(weight, grades)``, with one grade for each
    candidate, in candidate order.

    Grades go from 0 (worst) to ``best``. ``None`` means no grade, and each rule decides how that counts. Grades may be
    fractions, which only `score/1` can count.
    """

    candidates: tuple[str, ...]
    ballots: tuple[tuple[Weight, tuple[Weight | None, ...]], ...]
    best: Weight
    seats: int = 1
    title: str = ""

    def __post_init__(self) -> None:
        _check_list("candidate", self.candidates)
        _check_seats(self.seats)
        if self.best < 1:
            raise Malformed("election.scale", "The best grade must be at least 1, because 0 is the worst.")
        for weight, grades in self.ballots:
            _check_weight(weight)
            if len(grades) != len(self.candidates):
                raise Malformed(
                    "ballot.length",
                    f"A ballot has {len(grades)} grades for {len(self.candidates)} candidates; "
                    "give one for each, or none in its place.",
                )
            for grade in grades:
                if grade is not None and not 0 <= grade <= self.best:
                    raise Malformed("ballot.grade", f"Grade {grade} is not on the scale from 0 to {self.best}.")


@dataclass(frozen=True, slots=True)
class QuestionElection:
    """One question put to a group of voters (the roll): ballots ``(weight, answer)`` and the weight of the whole roll.

    The quorum and the absolute majority refer to ``roll``: the number of people entitled to vote, or the sum of their
    weights. ``people`` is their number if not all weights are 1, for the count with equal weights.
    """

    ballots: tuple[tuple[Weight, Answer], ...]
    roll: Weight
    people: int | None = None
    title: str = ""

    def __post_init__(self) -> None:
        _check_weight(self.roll)
        if self.people is not None and self.people < len(self.ballots):
            raise Malformed(
                "election.roll", f"{len(self.ballots)} votes were cast on a roll of only {self.people} people."
            )
        for weight, _ in self.ballots:
            _check_weight(weight)
        cast = sum(weight for weight, _ in self.ballots)
        if cast > self.roll:
            raise Malformed(
                "election.roll", f"The votes have a total weight of {cast}, but the roll only has {self.roll}."
            )


@dataclass(frozen=True, slots=True)
class Project:
    """A project that can be paid for: its own id, its cost in the budget's unit, and its name."""

    id: str
    cost: Weight
    name: str = ""

    def __post_init__(self) -> None:
        if not self.id:
            raise Malformed("project.id", "A project has no id; give each one its own.")
        if self.cost < 0:
            raise Malformed("project.cost", f"Project {self.id} costs {self.cost}; a cost cannot be negative.")


@dataclass(frozen=True, slots=True)
class BudgetElection:
    """An election of projects to pay for: the projects, the available money, and the voters as ``(weight, support)``.

    ``support`` has ``(project, points)`` pairs. An election of k seats can be counted as a budget of k, in which each
    candidate is a project that costs 1.
    """

    projects: tuple[Project, ...]
    budget: Weight
    voters: tuple[tuple[Weight, Support], ...]
    title: str = ""

    def __post_init__(self) -> None:
        ids = tuple(project.id for project in self.projects)
        _check_list("project", ids)
        if len(set(ids)) != len(ids):
            duplicates = sorted(id for id in set(ids) if ids.count(id) > 1)
            raise Malformed("project.twice", f"Two projects have the id {duplicates[0]}; give each one its own.")
        if self.budget < 0:
            raise Malformed("election.budget", f"The budget is {self.budget}; it cannot be negative.")
        for weight, support in self.voters:
            _check_weight(weight)
            _check_indices("project", (project for project, _ in support), len(self.projects))
            for earlier, later in pairwise(support):
                if earlier[0] >= later[0]:
                    raise Malformed(
                        "ballot.order", "A ballot must name each project once, in ascending order of number."
                    )
            for project, points in support:
                if points < 0:
                    raise Malformed(
                        "ballot.points",
                        f"A ballot gives {points} points to project {self.projects[project].id}; "
                        "points cannot be negative.",
                    )


Election: TypeAlias = RankedElection | ApprovalElection | ScoreElection | QuestionElection | BudgetElection


@dataclass(frozen=True, slots=True)
class DecidedTie:
    """A tie that the rule itself could not decide, and how it was decided.

    ``round``: in which round, from 0 as in `Result.rounds`. ``purpose``: what the choice was for, such as ``elect``,
    ``exclude`` or ``surplus``. ``among``: the tied candidates, in ascending order.
    """

    round: int
    purpose: str
    among: tuple[int, ...]
    chosen: int


@dataclass(frozen=True, slots=True)
class Ties:
    """The ties that neither the ballots nor the counting rule could decide, and how a `Decider` decided them.

    ``lots``: each tie with its decision, in order.
    ``outcomes``: every set of candidates that could have been elected if the ties had been decided otherwise. Each set
        is sorted, and so is the list. It is empty unless the caller requested all outcomes.
    ``complete``: False if there are more such sets than are listed.
    """

    lots: tuple[DecidedTie, ...]
    outcomes: tuple[tuple[int, ...], ...] = ()
    complete: bool = True


RoundT_co = TypeVar("RoundT_co", covariant=True)


@dataclass(frozen=True, slots=True)
class Result(Generic[RoundT_co]):
    """The result of counting an election by one rule.

    ``rule`` is the rule's versioned name. ``elected`` is in order of election. ``ranking`` has the best first and ties
    together, and is empty if the rule ranks no one. ``rounds`` explains the count step by step. ``ties`` is None if the
    ballots alone decided.
    """

    rule: str
    elected: tuple[int, ...]
    ranking: Ranking
    rounds: tuple[RoundT_co, ...]
    ties: Ties | None = None


def _check_list(noun: str, names: tuple[str, ...]) -> None:
    if not names:
        raise Malformed("election.empty", f"The election has no {noun}s; list at least one.")


def _check_seats(seats: int) -> None:
    if seats < 1:
        raise Malformed("election.seats", f"The election fills {seats} seats; it must fill at least 1.")


def _check_weight(weight: Weight) -> None:
    if type(weight) not in (int, Fraction) or weight < 0:
        raise Malformed("ballot.weight", f"The weight {quote(weight)} is not a whole number or fraction of 0 or more.")


def _check_indices(noun: str, indices: Iterable[int], count: int) -> None:
    for index in indices:
        if not 0 <= index < count:
            raise Malformed(
                "ballot.unknown", f"There is no {noun} number {index}; their numbers go from 0 to {count - 1}."
            )
