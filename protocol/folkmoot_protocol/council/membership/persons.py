"""Track which memberships belong to one person. Someone who leaves and returns with the same key gets a new one."""

from collections.abc import Collection, Iterable

from ...ids import Membership
from ..epoch_entry import EpochEntry

__all__ = ["Persons"]


class Persons:
    """A record of which memberships belong to the same person.

    Someone who joins with the last key of an earlier membership is the same person. A replaced key belongs to no one,
    so a thief cannot return as its owner. A membership is never reassigned to another person.
    """

    def __init__(self) -> None:
        self._first: dict[Membership, Membership] = {}
        # Maps a person's first membership to all their memberships, in order.
        self._all: dict[Membership, list[Membership]] = {}
        self._keys: dict[bytes, Membership] = {}  # Maps a person's key to their first membership.
        self.since: dict[Membership, int] = {}
        """Membership -> the epoch that admitted it."""

    def follow(self, number: int, effects: Iterable[EpochEntry], members: Collection[Membership]) -> None:
        """Record the memberships that began with the epoch `number`, and the keys that it replaced.

        effects: the epoch's changes.
        members: the members after them.
        """
        for effect in effects:
            # Someone who is not among `members` left again in the same epoch.
            if effect["kind"] == "admit" and effect["membership"] in members:
                self.admit(number, effect["membership"], effect["person"])
            elif effect["kind"] == "seat" and effect["seat"] in members:
                self.admit(number, Membership(effect["seat"]), effect["child"])
            elif effect["kind"] == "rekey":
                self._keys.pop(effect["replaces"], None)
                self._keys[effect["person"]] = self.first(effect["membership"])

    def admit(self, number: int, membership: Membership, key: bytes) -> None:
        """Record that a membership began with the epoch `number`. key: the person's key, or a seated council's id."""
        self.since[membership] = number
        self.add(membership, self._keys.get(key, membership))
        self._keys[key] = self.first(membership)

    def add(self, who: Membership, other: Membership) -> None:
        """Record that `who` is a later membership of the person who had `other`."""
        first = self.first(other)
        if who not in self._first:
            self._first[who] = first
            self._all.setdefault(first, []).append(who)

    def first(self, who: Membership) -> Membership:
        """Return the first membership of the same person.

        who: any of the person's memberships.
        """
        return self._first.get(who, who)

    def all(self, who: Membership) -> list[Membership]:
        """Return all memberships of the same person, in the order in which they began.

        who: any of the person's memberships.
        """
        return self._all.get(self.first(who), [who])
