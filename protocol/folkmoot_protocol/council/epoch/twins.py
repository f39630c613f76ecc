"""Count the assents to twins together: open motions whose effects are equal (7.7).

Members who are apart can each move the same thing. Assents are kept sorted for each device, so the cost of one count
depends on the number of devices, and not on the number of twins.
"""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterable, Iterator, Mapping, Set
from dataclasses import replace
from operator import itemgetter

from ...codec import encode
from ...ids import Membership, digest
from ...log.causal_order import CausalOrder
from ..membership.roll import Member
from ..operations.base import LATEST, Body
from .state import Motion

__all__ = ["Twins", "compute_twin_key", "select_most_signed"]

_Signer = tuple[Membership, bytes]
"""A member, and the device that signed."""
_Entry = tuple[int, bytes, bytes]
"""The time of a motion, its id, and the id of an assent to it."""


def compute_twin_key(effect: Body) -> bytes:
    """Return a digest that is equal for two effects exactly if motions with them are twins."""
    fields = effect.data()
    for name in fields.keys() & {"members", "shares", "tellers"}:
        fields[name] = sorted(fields[name], key=encode)
    return digest(encode(fields))


def select_most_signed(twins: Iterable[Motion], joined: Motion, supporters: Set[Membership]) -> Motion:
    """Return the twin that most of the supporters signed, and among equals the first.

    The record of a decision names this one, since anyone can add a twin with any date and any reason.

    joined: a motion with all assents that were counted.
    """

    def count_signers(twin: Motion) -> int:
        return len({who for assent, (who, _) in twin.assents.items() if assent in joined.assents and who in supporters})

    return max(twins, key=count_signers)


class _Pool:
    """The assents to one group of twins that have not ended."""

    def __init__(self, order: CausalOrder) -> None:
        self._order = order
        self.entries: dict[_Signer, list[_Entry]] = {}
        self._informed: dict[bytes, _Pool] = {}

    def add(self, signer: _Signer, entry: _Entry) -> None:
        insort(self.entries.setdefault(signer, []), entry)
        for decision, pool in self._informed.items():
            if self._order.follows(entry[2], decision):
                pool.add(signer, entry)

    def discard(self, signer: _Signer, entry: _Entry) -> None:
        entries = self.entries.get(signer, [])
        del entries[bisect_left(entries, entry) : bisect_right(entries, entry)]
        for pool in self._informed.values():
            pool.discard(signer, entry)

    def select_informed(self, decision: bytes) -> "_Pool":
        """Return the pool of those assents that have the operation `decision` in their past."""
        if decision not in self._informed:
            pool = self._informed[decision] = _Pool(self._order)
            for signer, entries in self.entries.items():
                pool.entries[signer] = [entry for entry in entries if self._order.follows(entry[2], decision)]
        return self._informed[decision]

    def find_last_motion(self, until: int) -> _Entry | None:
        """Return an entry of the last motion whose time is at most `until`, or None."""
        ends = ((entries, bisect_right(entries, until, key=itemgetter(0))) for entries in self.entries.values())
        return max((entries[end - 1] for entries, end in ends if end), default=None)


class Twins:
    """An index of the open motions by their effects.

    motions: the open motions, each with its `twin_key`. The caller changes them, and reports each change.
    first_young: the lowest `after` of a motion that is not too old.
    """

    def __init__(self, motions: Mapping[bytes, Motion], order: CausalOrder, first_young: int) -> None:
        self._motions = motions
        self._order = order
        self._first_young = first_young
        self._groups: dict[bytes, list[bytes]] = {}
        self._pools: dict[bytes, _Pool] = {}
        for motion in motions.values():
            self.add_motion(motion)

    def add_motion(self, motion: Motion) -> None:
        """Record a new motion, before its first assent."""
        self._groups.setdefault(motion.twin_key, []).append(motion.id)

    def add_assent(self, motion: Motion, assent: bytes) -> None:
        """Record a new assent to a motion that is not too old, and already lists it."""
        if motion.twin_key in self._pools:
            self._pools[motion.twin_key].add(motion.assents[assent], (motion.time, motion.id, assent))

    def end_assents(self, motion: Motion, assents: Iterable[bytes]) -> None:
        """Record that assents have ended. `motion` still lists them."""
        for assent in assents if motion.twin_key in self._pools else ():
            self._pools[motion.twin_key].discard(motion.assents[assent], (motion.time, motion.id, assent))

    def set_first_young(self, first_young: int) -> None:
        """Record a decision, by which motions have aged."""
        self._first_young = first_young
        self._pools = {}

    def list_twins(self, motion: Motion) -> list[Motion]:
        """Return the open motions with this effect that are not too old and have an assent left, by `(time, id)`."""
        group = (self._motions.get(id) for id in self._groups[motion.twin_key])
        twins = [
            twin
            for twin in group
            if twin is not None and twin.after >= self._first_young and twin.assents.keys() - twin.withdrawn
        ]
        return sorted(twins, key=lambda twin: (twin.time, twin.id))

    def list_motions_of(self, motion: Motion, member: Membership) -> set[bytes]:
        """Return the ids of the twins on which a member has an assent left."""
        pool = self._get_pool(motion)
        return {entry[1] for (who, _), entries in pool.entries.items() if who == member for entry in entries}

    def count_signers(self, motion: Motion) -> int:
        """Return an upper bound for the number of members who support a motion or its twins."""
        return len(self._get_pool(motion).entries)

    def list_candidates(self, motion: Motion, members: Mapping[Membership, Member]) -> Iterator[Motion]:
        """Yield the twins that can be the first to be due, from the last to the first.

        A later twin has all the assents of an earlier one. It only has fewer that count if a delegate's term ended in
        between, so these are the last twin, and the last one within each term.
        """
        pool = self._get_pool(motion)
        seats = (members[who].seat for who, _ in pool.entries if who in members)
        ends = {seat.until for seat in seats if seat is not None and seat.until is not None}
        entries = (pool.find_last_motion(until) for until in sorted({LATEST, *ends}, reverse=True))
        return (self._motions[id] for id in dict.fromkeys(entry[1] for entry in entries if entry is not None))

    def sample(self, motion: Motion, knowing: bytes | None = None) -> Motion:
        """Return `motion` with one assent of each device that agreed to it or to an earlier twin, enough to count it.

        knowing: the id of an operation that the assents must have in their past.
        """
        pool = self._get_pool(motion)
        pool = pool if knowing is None else pool.select_informed(knowing)
        assents = {
            entries[0][2]: signer
            for signer, entries in pool.entries.items()
            if entries and entries[0][:2] <= (motion.time, motion.id)
        }
        return replace(motion, assents=assents, withdrawn=frozenset())

    def join(self, motion: Motion) -> Motion:
        """Return `motion` with all assents that are left of it and of the earlier twins."""
        assents = {
            assent: signer
            for signer, entries in self._get_pool(motion).entries.items()
            for time, id, assent in entries
            if (time, id) <= (motion.time, motion.id)
        }
        return replace(motion, assents=assents, withdrawn=frozenset())

    def _get_pool(self, motion: Motion) -> _Pool:
        if motion.twin_key not in self._pools:
            pool = self._pools[motion.twin_key] = _Pool(self._order)
            for twin in self.list_twins(motion):
                for assent, signer in twin.assents.items():
                    if assent not in twin.withdrawn:
                        pool.add(signer, (twin.time, twin.id, assent))
        return self._pools[motion.twin_key]
