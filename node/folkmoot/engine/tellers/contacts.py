"""When a teller's node last synced each council with each peer. Times are in ms since 1970."""

from collections.abc import Callable, Set
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.support.clock_limits import RECENT_MS
from folkmoot_protocol.council.teller_tasks.attendance import SYNC_CHECK_INTERVAL
from folkmoot_protocol.council.teller_tasks.proposed_closes import ATTENDANCE_PERIOD

_Times = dict[tuple[bytes, bytes], int]
"""(council, peer) -> a time."""
_KEPT_MS: Final = max(RECENT_MS, ATTENDANCE_PERIOD, SYNC_CHECK_INTERVAL)
"""The age from which a sync changes no answer."""


class Contacts:
    """The recent syncs since the node's start.

    request_sync: schedules a sync of a council with a peer, if that is connected.
    wake: called when a sync ends for which `has_synced` has asked.
    """

    def __init__(
        self, service: CouncilService, request_sync: Callable[[bytes, bytes], None], wake: Callable[[], None]
    ) -> None:
        self._service = service
        self._request_sync = request_sync
        self._wake = wake
        self._contact_times: _Times = {}
        self._fetch_times: _Times = {}
        self._request_times: _Times = {}

    def clear(self) -> None:
        """Forget all times, as is necessary after the clock was set back."""
        self._contact_times = {}
        self._fetch_times = {}
        self._request_times = {}

    def handle_answered(self, council: bytes, peer: bytes) -> None:
        """Record a sync that the peer started."""
        self._record(self._contact_times, (council, peer))

    def handle_synced(self, council: bytes, peer: bytes) -> None:
        """Record a sync that this node started, after which it has all that the peer has."""
        self._record(self._contact_times, (council, peer))
        self._record(self._fetch_times, (council, peer))
        if self._request_times.pop((council, peer), None) is not None:
            self._wake()

    def _record(self, times: _Times, key: tuple[bytes, bytes]) -> None:
        """Note the present time, and delete old ones, since a public council can have any number of readers."""
        now = self._service.clock()
        times.pop(key, None)
        times[key] = now
        while times[oldest := next(iter(times))] < now - _KEPT_MS:
            del times[oldest]

    def is_recent(self, council: bytes, peer: bytes) -> bool:
        """Return whether there was a sync with a peer within `RECENT_MS`."""
        return self._contact_times.get((council, peer), 0) >= self._service.clock() - RECENT_MS

    def has_synced(self, council: bytes, nodes: Set[bytes]) -> bool:
        """Answer `has_synced` of `TellerTasks`, and ask for the syncs that keep the answer current."""
        if self._service.node in nodes:
            return True
        now = self._service.clock()
        keys = [(council, node) for node in sorted(nodes)]
        for key in keys:
            if max(self._fetch_times.get(key, 0), self._request_times.get(key, 0)) <= now - SYNC_CHECK_INTERVAL:
                self._request_times[key] = now
                self._request_sync(*key)
        return any(self._fetch_times.get(key, 0) > now - ATTENDANCE_PERIOD for key in keys)
