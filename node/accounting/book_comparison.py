"""Compare the accounts of two councils that helped each other, and find entries about help that only one of them
has.
"""

from collections.abc import Iterable
from datetime import date
from typing import Final, NamedTuple

_MAX_DAYS_APART: Final = 3
"""The greatest difference, in days, between the dates that two people wrote down for the same help."""


class HelpRecord(NamedTuple):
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
    ours: Iterable[HelpRecord], theirs: Iterable[HelpRecord]
) -> tuple[list[HelpRecord], list[HelpRecord]]:
    """Compare two councils' records of the working time that they gave each other, and return the unmatched ones.

    The result is `(only in ours, only in theirs)`, each sorted by day.

    A record matches the one that it was copied from. Otherwise it matches one of about the same day, preferably of the
    same length: two people wrote it down, and may remember the length differently.
    """
    here, there = sorted(ours), sorted(theirs)
    for same in (_is_copy, _is_same_length, _is_similar):
        for one in list(here):
            other = next((other for other in there if same(one, other)), None)
            if other is not None:
                here.remove(one)
                there.remove(other)
    return here, there


def _is_copy(one: HelpRecord, other: HelpRecord) -> bool:
    return one.copied_from == other.id or other.copied_from == one.id


def _is_similar(one: HelpRecord, other: HelpRecord) -> bool:
    days = date.fromisoformat(one.day) - date.fromisoformat(other.day)
    return abs(days.days) <= _MAX_DAYS_APART and (one.minutes > 0) == (other.minutes > 0)


def _is_same_length(one: HelpRecord, other: HelpRecord) -> bool:
    return one.minutes == other.minutes and _is_similar(one, other)
