"""The tasks of a hosted council's process, which are due even if no one opens its pages.

They are counting votes, notifying phones, and deleting the council if it is no longer used. Tasks other than counting
are called errands.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.councils.scheduled_returns import list_scheduled_returns
from folkmoot.engine.home.hosted_room import hash_council
from folkmoot.runtime.hosting.lost_rooms import lacks_council
from folkmoot.runtime.hosting.messages import StartRoom
from folkmoot.runtime.hosting.wake_record import WakeRecord, find_next_end
from folkmoot.runtime.run import Node
from folkmoot.web.log_copies import is_copied
from folkmoot.web.notifications.chat_messages import find_next_chat_time
from folkmoot.web.notifications.push_messages import find_next_message_time
from folkmoot.web.open_rescue import RESCUE_MS, RescueLimits
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.voting.lost_keys import lacks_keys
from folkmoot_protocol.time_units import DAY_SECONDS

_RETRY_MS: Final = 600_000
"""The time after which a hosted council tries again what has failed, such as reaching a push service, in ms."""
_RESCUE_SECONDS: Final = 300.0
_RESCUE_MEGABYTES: Final = 64
"""A rescue gets this much processor time for a log of up to this size, and more if the host allows a larger one."""
FOUNDING_SECONDS: Final = 3600
"""The time, in seconds, in which a council has to be founded after its data folder was created on the server."""
UNUSED_SECONDS: Final = 13 * 30 * DAY_SECONDS
"""The time, in seconds, after which an unused council is deleted. Some groups meet once a year."""


class RoomTasks:
    """Determines when a hosted council has something to do, and when it has to be deleted."""

    def __init__(self, node: Node, hall: Hall, start: StartRoom) -> None:
        self._node = node
        self._hall = hall
        self._start = start
        self.used = start.used
        """When a member last used the council (s)."""

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Mark a hosted council as in use if one of these new operations shows that it is."""
        if any(self._shows_use(arrival) for arrival in arrivals):
            self.used = self._node.service.clock() // 1000

    def _shows_use(self, arrival: StoredOperation) -> bool:
        """Return whether an operation shows that people need this server, even if no one opens its pages."""
        service = self._node.service
        council = service.councils[arrival.council]
        if arrival.source is None:
            # Programs sign with a member's device key. What this node writes by itself has no membership.
            return council.membership_of(arrival.id) is not None
        return any(teller.node == service.node for teller in council.head.tellers)

    def prepare_rescue(self) -> None:
        """Wait for the copies of phones, within the host's limits, if the folder was created for that."""
        about = self._start.about
        rescue = self._hall.storage.rescue
        seconds = _RESCUE_SECONDS * max(1.0, about.rescue_megabytes / _RESCUE_MEGABYTES)
        rescue.limits = RescueLimits(about.rescue_megabytes * 10**6, seconds)
        if about.rescue and not self._node.service.councils and not self.is_rescuing():
            rescue.begin(1000 * self._start.created)

    def is_rescuing(self) -> bool:
        """Return whether phones are bringing a council here, and too few members have agreed so far."""
        return self._hall.find_rescue() is not None

    def is_lost(self) -> bool:
        """Return whether the node lacks the council that the host's list has for it."""
        if not self._start.was_founded or self.is_rescuing():
            return False
        return lacks_council(self._node.service.councils, self._start.council)

    def name_council(self) -> str:
        """Return the hash of the id of the hosted council, as opposed to its groups, or "" if there is none yet."""
        councils = self._node.service.councils.values()
        return next((hash_council(council.id) for council in councils if is_copied(council)), "")

    def count_people(self) -> int:
        """Return how many members the council has: 0 if it has not been founded yet, and 1 during a rescue."""
        rescue = self._hall.find_rescue()
        if rescue is not None:
            return 2 if rescue.is_decided else int(rescue.is_started)  # A decided one must not give way to others.
        people = max((len(council.head.members) for council in self._node.service.councils.values()), default=0)
        if people == 1 and self._start.about.rescue:
            return 2  # The host would take 1 for a rescue that is still open, and not notice a loss.
        return people

    def find_next_end(self) -> int | None:
        """Return when the next vote ends (ms since 1970), or None if no vote is open."""
        return find_next_end(self._node.service.councils.values(), self._node.service.clock())

    def find_removal_time(self) -> int:
        """Return when the hosted council will be deleted if no one uses it until then (ms since 1970)."""
        start = self._start
        if start.about.closed_until:
            return 1000 * start.about.closed_until
        rescue = self._hall.find_rescue()
        if rescue is not None and rescue.is_started:
            return 1000 * (self.used + UNUSED_SECONDS) if rescue.is_decided else rescue.began + RESCUE_MS
        return 1000 * (self.used + UNUSED_SECONDS if self.count_people() else start.created + FOUNDING_SECONDS)

    def is_removable(self) -> bool:
        """Return whether an open council is due for deletion: unused for too long, or never founded.

        This counts only the time that has certainly passed, since the clock may be wrong. The host has to trust it too:
        this process takes a jump of the clock for time in which it was not running. The host deletes closed councils.
        """
        if self._start.about.closed or not self._start.is_clock_right:
            return False
        return self.find_removal_time() <= self._node.clock.get_certain_time()

    def is_counting(self, within_ms: int) -> bool:
        """Return whether the teller listens in overtime or counts a vote now, or a vote ends within `within_ms`."""
        now = self._node.service.clock()
        return self._node.last_minute.is_timing or any(at <= now + within_ms for at in self._list_count_times())

    def has_errands(self) -> bool:
        """Return whether a task other than counting votes is due now, such as a notification."""
        now = self._node.service.clock()
        return any(at <= now for at in self._list_errands())

    def plan(self, exchange: int | None = None) -> WakeRecord:
        """Return when the host has to start this council's process again, to count a vote or to do another task.

        Tasks that are overdue are scheduled for a retry soon.

        exchange: when to sync with other computers (ms since 1970), or None if there are none.
        """
        now = self._node.service.clock()
        counts = self._list_count_times()
        others = [*self._list_errands(), *self._list_missed_ends(now), self.find_removal_time()]
        if exchange is not None:
            others.append(exchange)
        if self.is_clock_disputed():
            others.append(now)  # The host's administrator or a time server may settle that at any time.
        return WakeRecord(
            running=False,
            count=min((at for at in counts if at > now), default=None),
            later=min(at if at > now else now + _RETRY_MS for at in others),
            planned=now,
            is_cut_off=self._is_cut_off(),
        )

    def _is_cut_off(self) -> bool:
        """Return whether a vote in overtime waits until the host can be reached."""
        service = self._node.service
        ballots = (
            (council, one) for council in service.councils.values() for one in council.ballot_box.running.values()
        )
        waits = (service.find_count_wait(council, ballot) for council, ballot in ballots)
        return any(wait is not None and wait.reason == "connection" for wait in waits)

    def is_clock_disputed(self) -> bool:
        """Return whether the members' clocks contradict the server's, or the teller waits to hear the date."""
        return self._node.teller.is_clock_disputed()

    def _list_missed_ends(self, now: int) -> Iterator[int]:
        """Yield the deadlines (ms since 1970) of votes that have ended but are not counted yet.

        This happens, for instance, while the clock may be wrong.

        now: in ms since 1970.
        """
        for council in self._node.service.councils.values():
            yield from (
                ballot.current.deadline
                for ballot in council.ballot_box.running.values()
                if ballot.current.deadline <= now and not ballot.withdrawn() and not lacks_keys(ballot)
            )

    def _list_count_times(self) -> list[int]:
        return [at for at in (self._node.teller.next_wake, self.find_next_end()) if at is not None]

    def _list_errands(self) -> list[int]:
        returns = [scheduled.at for scheduled in list_scheduled_returns(self._node.service)]
        if self._start.about.closed:
            return returns
        others = (self._node.recounts.next_wake, find_next_message_time(self._hall), find_next_chat_time(self._hall))
        return [*returns, *(at for at in others if at is not None)]
