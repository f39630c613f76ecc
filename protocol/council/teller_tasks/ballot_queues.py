"""Find the ballots on which a teller may have to act, without reading those that it declined or has no room for."""

from bisect import bisect_left, insort
from collections.abc import Callable, Hashable

from ..core import CoreCouncil
from ..voting.ballot import Ballot

__all__ = ["BallotQueues"]

_Urgency = tuple[int, int, bytes]
"""A ballot's sort key, which ends with its id."""


class BallotQueues:
    """An index of the running ballots for the teller with the public key `key`.

    get_holder: returns against whose quota a ballot counts. Each holder's unanswered ballots have their own queue.
    """

    def __init__(
        self,
        council: CoreCouncil,
        key: bytes,
        get_holder: Callable[[Ballot], Hashable],
        get_urgency: Callable[[Ballot], _Urgency],
    ) -> None:
        self._council, self._key, self._get_holder, self._get_urgency = council, key, get_holder, get_urgency
        self._read = self._replaced = 0
        self._accepted: set[bytes] = set()  # By any teller, whom this one may have to join.
        self._queues: dict[Hashable, list[_Urgency]] = {}
        self._places: dict[bytes, tuple[Hashable, _Urgency]] = {}

    def list_ballots(self, quota: int) -> list[Ballot]:
        """Return, in any order, those that a teller accepted, and the `quota` most urgent of each queue."""
        box, replaced = self._council.box, self._council.head.replaced
        if replaced != self._replaced:
            self._read, self._replaced = 0, replaced
        for id in set(box.changed[self._read :]):
            self._update(id)
        self._read = len(box.changed)
        first = (id for queue in self._queues.values() for _, _, id in queue[:quota])
        return [box.running[id] for id in (*self._accepted, *first)]

    def _update(self, id: bytes) -> None:
        self._accepted.discard(id)
        if id in self._places:
            holder, urgency = self._places.pop(id)
            del self._queues[holder][bisect_left(self._queues[holder], urgency)]
        ballot = self._council.box.running.get(id)
        if ballot is None or self._key not in ballot.counting:
            return
        if ballot.secret and ballot.epoch < self._replaced:
            return  # The votes of a void ballot are not decrypted.
        if ballot.accepts:
            self._accepted.add(id)
        elif self._key not in ballot.declines:
            holder, urgency = self._places[id] = self._get_holder(ballot), self._get_urgency(ballot)
            insort(self._queues.setdefault(holder, []), urgency)
