"""Track which memberships belong to one person. Someone who leaves and returns with the same key gets a new one."""

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ...ids import Membership

__all__ = ["Persons"]


class Persons:
    """A record of which memberships belong to the same person. Someone who joins with the last key of an earlier
    membership is the same person.

    A key that was replaced belongs to no one, so a thief cannot return as its owner. What this says about a membership
    never changes.
    """

    def __init__(self) -> None:
        self._first: dict[Membership, Membership] = {}
        # first membership -> all memberships of that person, in order
        self._all: dict[Membership, list[Membership]] = {}
        self._keys: dict[bytes, Membership] = {}  # person key -> the first membership of its owner
        self.since: dict[Membership, int] = {}
        """Membership -> the epoch that admitted it."""

    def follow(self, number: int, effects: Iterable[Mapping[str, Any]], members: Collection[Membership]) -> None:
        """Record the memberships that began with the council's signed state (epoch) `number`, and the keys that it
        replaced.

        effects: the epoch's changes.
        members: the members after them.
        """
        for effect in effects:
            match effect:
                case {"kind": "admit", "membership": who, "person": key} | {"kind": "seat", "seat": who, "child": key}:
                    if who in members:  # otherwise she had left again by then
                        self.since[who] = number
                        self.add(who, self._keys.get(key, who))
                        self._keys[key] = self.first(who)
                case {"kind": "rekey", "membership": who, "person": key, "replaces": old}:
                    self._keys.pop(old, None)
                    self._keys[key] = self.first(who)

    def add(self, who: Membership, other: Membership) -> None:
        """Record that `who` is a later membership of the person who had `other`."""
        first = self.first(other)
        if who not in self._first:
            self._first[who] = first
            self._all.setdefault(first, []).append(who)

    def first(self, who: Membership) -> Membership:
        """Return the first membership of the same person.

        who: any of her memberships.
        """
        return self._first.get(who, who)

    def all(self, who: Membership) -> list[Membership]:
        """Return all memberships of the same person, in the order in which they began.

        who: any of them.
        """
        return self._all.get(self.first(who), [who])
