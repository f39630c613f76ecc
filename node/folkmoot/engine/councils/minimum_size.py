"""Compute how many members a new council needs before it can make decisions."""

from typing import Final

MAX_MEMBERS: Final = 50
"""The largest size of one council. More people form several, with a parent council."""
MIN_MEMBERS: Final = 3
"""The smallest useful number of members. With fewer, a single absence would block everything."""
MAX_MINIMUM_SIZE: Final = 7


def compute_minimum_size(people: int) -> int:
    """Return how many members a new council needs before it can make decisions.

    The result is half of `people`, at least three and at most seven (but never more than `people`), so no one has to
    wait for neighbours who never join, and three of fifty cannot make the rules for all.

    people: how many are expected to join in the end.
    """
    return min(people, MAX_MINIMUM_SIZE, max(MIN_MEMBERS, -(-people // 2)))
