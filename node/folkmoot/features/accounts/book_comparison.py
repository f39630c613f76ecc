"""Compare the accounts of two councils that helped each other, and find the entries that only one of them has."""

from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterable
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
    for list_keys in (_list_copy_keys, _list_length_keys, _list_direction_keys):
        only_ours, only_theirs = _drop_matches(only_ours, only_theirs, list_keys)
    return only_ours, only_theirs


def _drop_matches(
    ours: list[InterCouncilEntry],
    theirs: list[InterCouncilEntry],
    list_keys: Callable[[InterCouncilEntry, bool], list[Hashable]],
) -> tuple[list[InterCouncilEntry], list[InterCouncilEntry]]:
    """Match each of our records with the first free one of theirs that shares a key, and return the rest of both.

    list_keys: takes a record, and whether it is ours.
    """
    free = dict(enumerate(theirs))
    positions = defaultdict[Hashable, deque[int]](deque)
    for position, record in free.items():
        for key in list_keys(record, False):
            positions[key].append(position)
    unmatched = []
    for record in ours:
        queues = [positions[key] for key in list_keys(record, True) if key in positions]
        for queue in queues:
            while queue and queue[0] not in free:
                queue.popleft()
        if any(queues):
            del free[min(queue[0] for queue in queues if queue)]
        else:
            unmatched.append(record)
    return unmatched, list(free.values())


def _list_copy_keys(record: InterCouncilEntry, is_ours: bool) -> list[Hashable]:
    """Name the record and its original, each with the side that has it."""
    return [(is_ours, record.id), (not is_ours, record.copied_from)]


def _list_length_keys(record: InterCouncilEntry, is_ours: bool) -> list[Hashable]:
    return [(key, record.minutes) for key in _list_direction_keys(record, is_ours)]


def _list_direction_keys(record: InterCouncilEntry, is_ours: bool) -> list[Hashable]:
    day = date.fromisoformat(record.day).toordinal()
    reach = _MAX_DAYS_APART if is_ours else 0
    return [(near, record.minutes > 0) for near in range(day - reach, day + reach + 1)]
