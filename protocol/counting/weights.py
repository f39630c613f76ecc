"""Weighted votes: where weights come from, and the count with equal votes that is always shown with them.

A charter may give classes of members a share of the whole, such as a third each for workers, users and the authority.
`compute_person_weights` turns shares into the exact weight of one person. `count_in_each_class` instead requires a
majority in every class. `count_with_equal_votes` counts a weighted election a second time with one vote for each
person.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from fractions import Fraction
from typing import Generic, TypeVar

from ..errors import Malformed
from ..text import quote
from .elections import (
    ApprovalElection,
    BudgetElection,
    Election,
    QuestionElection,
    RankedElection,
    Result,
    ScoreElection,
)

__all__ = [
    "WeightedResult",
    "compute_person_weights",
    "count_in_each_class",
    "count_with_equal_votes",
    "equalize_votes",
    "is_weighted",
]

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


def compute_person_weights(people: Mapping[str, int], shares: Mapping[str, Fraction]) -> dict[str, Fraction]:
    """Map each class of voters, such as workers, to the weight of one person's vote that gives the class its share.

    The weight is the class's share times the number of all eligible voters, divided by the number in the class. So the
    average weight is 1. A class only has its full share if all its people vote.

    ``people``: the number of eligible voters in each class.
    ``shares``: each class's fraction of all votes, adding up to 1.
    """
    if set(people) != set(shares):
        unmatched = sorted(set(people) ^ set(shares))
        raise Malformed(
            "classes.names", f"The class {quote(unmatched[0])} has people but no share, or a share but no people."
        )
    if any(share <= 0 for share in shares.values()) or sum(shares.values()) != 1:
        raise Malformed("classes.shares", "The shares of the classes must be above 0 and add up to exactly 1.")
    if any(count < 1 for count in people.values()):
        raise Malformed("classes.empty", "A class without members has a share; give it to the others.")
    roll = sum(people.values())
    return {name: shares[name] * roll / people[name] for name in sorted(people)}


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
