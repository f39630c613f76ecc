"""Compare the accounts of two councils that helped each other, and find the entries that only one of them has."""

from collections.abc import Iterable
from datetime import date
from typing import Final, NamedTuple

_MAX_DAYS_APART: Final = 3
"""The greatest difference, in days, between the dates that two people wrote down for the same help."""


class InterCouncilEntry(NamedTuple):
    """An accounting entry about working time that one of two councils gave the other.

    Both councils record such help in their own accounts, which are then compared.

    minutes: above 0 if the other council helped ours, below 0 if ours helped the other.
    copied_from: the id of the entry in the other council's accounts from which this one was copied.
    """

    day: str
    id: bytes
    minutes: int
    copied_from: bytes | None = None


def list_unmatched(
    ours: Iterable[InterCouncilEntry], theirs: Iterable[InterCouncilEntry]
) -> tuple[list[InterCouncilEntry], list[InterCouncilEntry]]:
    """Compare two councils' records of the working time that they gave each other, and return the unmatched ones.

    The result is `(only in ours, only in theirs)`, each sorted by day.

    A record matches the one that it was copied from. Otherwise it matches one of about the same day, preferably of the
    same length: two people wrote it down, and may remember the length differently.
    """
    only_ours = sorted(ours)
    only_theirs = sorted(theirs)
    for is_match in (_is_copy, _is_same_length, _is_similar):
        for record in list(only_ours):
            other = next((other for other in only_theirs if is_match(record, other)), None)
            if other is not None:
                only_ours.remove(record)
                only_theirs.remove(other)
    return only_ours, only_theirs


def _is_copy(first: InterCouncilEntry, second: InterCouncilEntry) -> bool:
    return first.copied_from == second.id or second.copied_from == first.id


def _is_similar(first: InterCouncilEntry, second: InterCouncilEntry) -> bool:
    gap = date.fromisoformat(first.day) - date.fromisoformat(second.day)
    return abs(gap.days) <= _MAX_DAYS_APART and (first.minutes > 0) == (second.minutes > 0)


def _is_same_length(first: InterCouncilEntry, second: InterCouncilEntry) -> bool:
    return first.minutes == second.minutes and _is_similar(first, second)
