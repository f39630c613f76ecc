"""Find the ballots on which a teller may have to act, without reading all running ballots after each operation.

Times such as `now` are in ms.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterator
from itertools import chain
from typing import Final

from sortedcontainers import SortedList, SortedSet

from ..core import CoreCouncil
from ..voting.ballot import Ballot

__all__ = ["MAX_MEMBER_BALLOTS", "BallotQueues"]

MAX_MEMBER_BALLOTS: Final = 64
"""The highest number of one member's open ballots that a teller accepts."""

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
        self._council = council
        self._key = key
        self._get_holder = get_holder
        self._get_urgency = get_urgency
        self._read = self._replaced = self._epoch = self._now = 0
        self._places: dict[bytes, tuple[Hashable, _Urgency]] = {}
        self._accepted_by_holder: dict[Hashable, set[bytes]] = defaultdict(
            set
        )  # By any teller, whom this one may have to join.
        self._queues: dict[Hashable, SortedList[_Urgency]] = defaultdict(SortedList)  # Accepted by none.
        self._offered_ballots: SortedSet[_Urgency] = (
            SortedSet()
        )  # The start of each queue, and all others unless suspended.
        self._suspension_ends: dict[bytes, int | None] = {}
        self._alarms: SortedList[tuple[int, bytes]] = SortedList()

    @property
    def next_alarm(self) -> int | None:
        """When the next suspension ends by itself, or None if none does."""
        return self._alarms[0][0] if self._alarms else None

    def list_ballots(self, quota: int) -> list[Ballot]:
        """Return, in any order, those that a teller accepted, and the `quota` most urgent of each queue."""
        self._refresh(self._now)
        first = (id for queue in self._queues.values() for _, _, id in queue[:quota])
        return [self._council.ballot_box.running[id] for id in chain(*self._accepted_by_holder.values(), first)]

    def iterate(self, now: int, is_promised: Callable[[Ballot], bool]) -> Iterator[Ballot]:
        """Yield the ballots that this teller has to accept, decline or count, the earliest deadline first.

        While a member has `MAX_MEMBER_BALLOTS` open ballots, her further ones are left out, so that she cannot delay
        the ballots of other members.

        is_promised: returns whether the teller has accepted a ballot, or follows others that have.
        """
        self._refresh(now)
        unanswered_counts: Counter[Hashable] = Counter()
        full_holders: set[Hashable] = set()
        index = 0
        while index < len(self._offered_ballots):
            ballot = self._council.ballot_box.running[self._offered_ballots[index][2]]
            holder, urgency = self._places[ballot.id]
            if is_promised(ballot):
                yield ballot
            elif self._key not in ballot.declines and holder not in full_holders:
                unanswered_counts[holder] += 1
                if self._is_within_quota(holder, unanswered_counts[holder], is_promised):
                    yield ballot
                else:
                    full_holders.add(holder)
            index = self._offered_ballots.bisect_right(urgency)  # The caller may have suspended the ballot.

    def suspend(self, ballot: Ballot, until: int | None = None) -> None:
        """Leave out a ballot that this teller has accepted, until the time `until` at the latest.

        It returns after any operation about it, after an epoch, and if the clock is set back.
        """
        self._offered_ballots.remove(self._places[ballot.id][1])
        self._suspension_ends[ballot.id] = until
        if until is not None:
            self._alarms.add((until, ballot.id))

    def _is_within_quota(self, holder: Hashable, extra_ballots: int, is_promised: Callable[[Ballot], bool]) -> bool:
        """Return whether a holder's quota allows so many further open ballots."""
        max_accepted = MAX_MEMBER_BALLOTS - extra_ballots
        accepted = self._accepted_by_holder[holder]
        ballots = (self._council.ballot_box.running[id] for id in accepted)
        is_open = (self._now < ballot.current.deadline and is_promised(ballot) for ballot in ballots)
        return len(accepted) <= max_accepted or sum(is_open) <= max_accepted

    def _refresh(self, now: int) -> None:
        ballot_box = self._council.ballot_box
        head = self._council.head
        changed = set(ballot_box.changed[self._read :])
        if head.replaced != self._replaced:
            changed |= ballot_box.running.keys()
        if head.number != self._epoch or now < self._now:
            changed |= self._suspension_ends.keys()
        changed.update(id for _, id in self._alarms[: self._alarms.bisect_left((now + 1, b""))])
        self._read = len(ballot_box.changed)
        self._replaced = head.replaced
        self._epoch = head.number
        self._now = now
        for id in changed:
            if id in self._places:
                self._remove(id)
            if id in ballot_box.running:
                self._add(ballot_box.running[id])

    def _remove(self, id: bytes) -> None:
        holder, urgency = self._places.pop(id)
        self._offered_ballots.discard(urgency)
        if (until := self._suspension_ends.pop(id, None)) is not None:
            self._alarms.remove((until, id))
        if id in self._accepted_by_holder[holder]:
            self._accepted_by_holder[holder].remove(id)
        else:
            queue = self._queues[holder]
            queue.remove(urgency)
            self._offered_ballots.update(queue[MAX_MEMBER_BALLOTS - 1 : MAX_MEMBER_BALLOTS])

    def _add(self, ballot: Ballot) -> None:
        if self._key not in ballot.counting or (not ballot.accepts and self._key in ballot.declines):
            return
        if ballot.secret and ballot.epoch < self._replaced:
            return  # The votes of a void ballot are not decrypted.
        holder = self._get_holder(ballot)
        urgency = self._get_urgency(ballot)
        self._places[ballot.id] = holder, urgency
        self._offered_ballots.add(urgency)
        if ballot.accepts:
            self._accepted_by_holder[holder].add(ballot.id)
        else:
            queue = self._queues[holder]
            queue.add(urgency)
            if len(queue) > MAX_MEMBER_BALLOTS:
                self._offered_ballots.remove(max(urgency, queue[MAX_MEMBER_BALLOTS]))
