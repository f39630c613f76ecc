"""Weighted votes: where weights come from, and the count with equal votes that is always shown with them.

A charter may give classes of members a share of the whole, such as a third each for workers, users and the authority.
`compute_person_weights` turns shares into the exact weight of one person. `count_in_each_class` instead requires a
majority in every class. `count_with_equal_votes` counts a weighted election a second time with one vote for each
person.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Generic, TypeVar

from ..errors import Malformed
from .elections import (
    ApprovalElection,
    BudgetElection,
    Election,
    QuestionElection,
    RankedElection,
    Result,
    ScoreElection,
)

__all__ = ["WeightedResult", "count_in_each_class", "count_with_equal_votes", "equalize_votes", "is_weighted"]

ElectionT = TypeVar("ElectionT", RankedElection, ApprovalElection, ScoreElection, QuestionElection, BudgetElection)
RoundT = TypeVar("RoundT")


@dataclass(frozen=True, slots=True)
class WeightedResult(Generic[RoundT]):
    """The result of an election and, if not all votes weigh 1, also the result with one vote for each person."""

    result: Result[RoundT]
    equal: Result[RoundT] | None


def count_with_equal_votes(count: Callable[[ElectionT], Result[RoundT]], election: ElectionT) -> WeightedResult[RoundT]:
    """Count ``election`` with the function ``count`` and, if votes are weighted, again with one vote for each person.

    Each ballot must come from a single person, and not stand for several identical ones.
    """
    return WeightedResult(count(election), count(equalize_votes(election)) if is_weighted(election) else None)


def is_weighted(election: Election) -> bool:
    """Return whether an election gives any voter a weight other than 1.

    For a yes-or-no question, this is also True if the total weight of all who may vote differs from their number.
    """
    if isinstance(election, QuestionElection) and election.people not in (None, election.roll):
        return True
    ballots = election.voters if isinstance(election, BudgetElection) else election.ballots
    return any(ballot[0] != 1 for ballot in ballots)


def equalize_votes(election: ElectionT) -> ElectionT:
    """Return a copy of ``election`` in which every ballot has the weight 1.

    Each ballot must come from a single person, and not stand for several identical ones. Raises `Malformed` for a
    `QuestionElection` without ``people``, the number of eligible voters.
    """
    if isinstance(election, BudgetElection):
        return replace(election, voters=tuple((1, support) for _, support in election.voters))
    if isinstance(election, QuestionElection):
        if election.people is None:
            raise Malformed(
                "election.people", "Say how many people are on the roll, because votes have different weights."
            )
        answers = tuple((1, answer) for _, answer in election.ballots)
        return replace(election, ballots=answers, roll=election.people)
    return replace(election, ballots=tuple((1, ballot) for _, ballot in election.ballots))


def count_in_each_class(
    count: Callable[[QuestionElection], Result[RoundT]], classes: Mapping[str, QuestionElection]
) -> tuple[bool, tuple[tuple[str, Result[RoundT]], ...]]:
    """Return whether every class adopts a question, and ``(name, result)`` for each class, sorted by name.

    count: counts one class's election.
    classes: the election of each class, by its name.
    """
    if not classes:
        raise Malformed("classes.names", "A majority in each class needs at least one class.")
    results = tuple((name, count(classes[name])) for name in sorted(classes))
    return all(result.elected for _, result in results), results
