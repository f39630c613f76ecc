"""Rank ideas: the least resisted first, and a selection in which nearly everyone finds an idea that they like.

The order depends only on the members' ratings. docs/reference/ideas.md explains it.
"""

from collections import Counter
from collections.abc import Collection, Mapping
from fractions import Fraction
from types import MappingProxyType
from typing import Final, NamedTuple

from folkmoot_protocol.council.operations.quick_questions import AnswerChoice
from folkmoot_protocol.ids import Membership

_MAX_SHOWN: Final = 7
"""A page shows all ideas up to this number. If there are more, it shows `_SELECTION_SIZE` of them."""
_SELECTION_SIZE: Final = 5
"""The number of ideas that are shown if there are more than `_MAX_SHOWN`."""
_MIN_EXTRA: Final = 3
_EXTRA_DIVISOR: Final = 4
"""In `compute_resistance`, the number of people who answered is divided by this to get the number of extra answers."""
_SERVED_DIVISOR: Final = 10
"""The number of people who answered is divided by this to get how many people a further idea has to serve.

These are people who like none of the ideas chosen before. If no idea serves enough of them, everyone counts again.
"""
_MIN_SERVED: Final = 2
_RATED_DIVISORS: Final = (2, 3)
"""The number of participants is divided by these to get how many ratings an idea needs to come before those with fewer.

The second one matters if there are so many ideas that none is rated by half of the participants.
"""

Marks = Mapping[Membership, AnswerChoice]


class IdeaRanking(NamedTuple):
    """The ids of a question's ideas in ranked order.

    shown: those that the page displays.
    more: all others.
    """

    shown: list[bytes]
    more: list[bytes]


def weigh_objections(marks: Mapping[bytes, Marks]) -> dict[Membership, Fraction]:
    """Return the weight of each member's "no": normally 2, less if they reject most ideas, but always above 1.

    Otherwise a few friends who reject all ideas but their own would put that idea first.

    marks: idea -> member -> rating.
    """
    accepted = Counter[Membership]()
    rejected = Counter[Membership]()
    for ratings in marks.values():
        for member, mark in ratings.items():
            (rejected if mark == "no" else accepted)[member] += 1
    return {member: 1 + min(Fraction(1), Fraction(accepted[member] + 1, count)) for member, count in rejected.items()}


def compute_resistance(
    marks: Marks, participant_count: int, objections: Mapping[Membership, Fraction] = MappingProxyType({})
) -> Fraction:
    """Return the resistance to an idea: an average of its ratings, in which yes is 0, OK is 1 and no is 2.

    The average includes extra OK ratings, as many as a quarter of the participants, so that a few friends cannot put an
    idea first that no one else has seen.

    marks: the idea's ratings, by member.
    objections: member -> the weight of their "no", where it differs from 2.
    """
    extra = max(_MIN_EXTRA, participant_count // _EXTRA_DIVISOR)
    counts = Counter(marks.values())
    against = counts["if need be"] + sum(objections.get(member, 2) for member, mark in marks.items() if mark == "no")
    return Fraction(against + extra, len(marks) + extra)


def order_ideas(marks: Mapping[bytes, Marks], participants: Collection[Membership]) -> IdeaRanking:
    """Rank ideas by their average rating, the least opposed first. Ideas that few people have rated come last.

    If there are too many to show, the result splits them into a selection (`shown`) and the rest (`more`).

    marks: idea -> member -> rating (yes, OK or no). Callers leave out replaced ideas, and an author's ideas beyond the
        first five.
    participants: everyone who rated any idea, or who wrote one of those in `marks`.
    """
    objections = weigh_objections(marks)
    resistance = {idea: compute_resistance(ratings, len(participants), objections) for idea, ratings in marks.items()}
    ranked = sorted(
        marks, key=lambda idea: (_count_missed_levels(marks[idea], len(participants)), resistance[idea], idea)
    )
    if len(ranked) <= _MAX_SHOWN:
        return IdeaRanking(ranked, [])
    chosen = _select_ideas(ranked, marks, frozenset(participants))
    return IdeaRanking([idea for idea in ranked if idea in chosen], [idea for idea in ranked if idea not in chosen])


def _count_missed_levels(marks: Marks, participant_count: int) -> int:
    """Return 0 if at least half of the participants have rated an idea, 1 if at least a third have, and otherwise 2.

    marks: its ratings, by member.
    """
    return sum(len(marks) * divisor < participant_count for divisor in _RATED_DIVISORS)


def _select_ideas(
    ranked: Collection[bytes], marks: Mapping[bytes, Marks], participants: frozenset[Membership]
) -> Collection[bytes]:
    """Choose `_SELECTION_SIZE` ideas to display, so that as many participants as possible like at least one of them.

    This is used if there are too many ideas to show all.

    ranked: the ids of all ideas, the best first.
    marks: idea -> member -> rating.
    """
    likes = {idea: {member for member, mark in marks[idea].items() if mark == "yes"} for idea in ranked}
    remaining = list(ranked)
    chosen = list[bytes]()
    unserved = participants
    while len(chosen) < _SELECTION_SIZE:
        served = {idea: len(likes[idea] & unserved) for idea in remaining}
        best = max(remaining, key=served.__getitem__) if chosen else remaining[0]  # Ties go to the better rank.
        if unserved != participants and (
            served[best] < _MIN_SERVED or served[best] * _SERVED_DIVISOR < len(participants)
        ):
            unserved = participants  # No idea serves enough of the remaining people, so count everyone again.
            continue
        remaining.remove(best)
        chosen.append(best)
        unserved -= likes[best]
    return chosen


def count_exclusive_likes(marks: Mapping[bytes, Marks], shown: Collection[bytes]) -> dict[bytes, int]:
    """Return for each idea that is shown how many people like it and none of the others that are shown.

    marks: the members' answers to each idea.
    """
    liked = dict[Membership, list[bytes]]()
    for idea in shown:
        for member, mark in marks[idea].items():
            if mark == "yes":
                liked.setdefault(member, []).append(idea)
    return {idea: sum(ideas == [idea] for ideas in liked.values()) for idea in shown}
