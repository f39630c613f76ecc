"""Notice a computer without a clock battery, which starts with the time at which it was switched off.

Its clock has not gone back, so `Clock` trusts it, and votes that were cast after their deadline seem timely. Only other
clocks show this, and any of them may lie. So they can only delay receipts and closes for some minutes after the start,
and so cause an extension. If the clock is set forward meanwhile, the arrival times move with it.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Final

from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.peer_clocks import PeerClocks
from folkmoot.support.clock_limits import MAX_OFFSET_MS
from folkmoot_protocol.council.council import Council

TIME_SERVER_WAIT_MS: Final = 300_000
"""How long after its start a teller waits for a time server. After a power cut, the router has to start too."""


class UnsetClock:
    """Watches the ballots that are open in `councils` at a node's start, unless a time server has set the clock."""

    def __init__(self, clock: Clock, peers: PeerClocks, councils: Iterable[Council]) -> None:
        self._clock = clock
        self._peers = peers
        self._until = clock.read_uptime() + TIME_SERVER_WAIT_MS
        self._deadlines: dict[bytes, int] = {}  # Council -> its first deadline after the start.
        self._suspected: set[bytes] = set()
        self._arrivals: dict[bytes, dict[bytes, int]] = defaultdict(dict)  # Council -> operation -> uptime.
        now = clock()
        for council in () if clock.is_synchronised() else councils:
            deadlines = [ballot.current.deadline for ballot in council.ballot_box.running.values() if ballot.accepted()]
            if coming := [deadline for deadline in deadlines if deadline > now]:
                self._deadlines[council.id] = min(coming)

    def note_arrivals(self, council: Council, operations: Sequence[bytes]) -> None:
        """Record new operations, and whether they or most peers say that a watched deadline has passed."""
        if council.id not in self._deadlines or not self._is_waiting():
            return
        self._arrivals[council.id].update(dict.fromkeys(operations, self._clock.read_uptime()))
        now = self._clock()
        claimed = max([now + (self._peers.find_offset() or 0), *map(council.time_of, operations)])
        if claimed > max(self._deadlines[council.id], now + MAX_OFFSET_MS):
            self._suspected.add(council.id)

    def is_suspected(self, council: bytes) -> bool:
        """Return whether the teller should confirm no vote yet."""
        return council in self._suspected and self._is_waiting()

    def end_wait(self) -> None:
        """Wait no longer, because a person has confirmed the time."""
        self._until = self._clock.read_uptime()

    def take_corrections(self, council: bytes) -> dict[bytes, int]:
        """Return the true arrival times once a suspected clock has been set forward, and none otherwise.

        Call this only while the clock is trusted.
        """
        if council not in self._arrivals or self._is_waiting():
            return {}
        uptimes = self._arrivals.pop(council)
        if council not in self._suspected or not self._was_set():
            return {}
        offset = self._clock() - self._clock.read_uptime()
        return {operation: uptime + offset for operation, uptime in uptimes.items()}

    def _is_waiting(self) -> bool:
        return self._clock.read_uptime() < self._until and not self._was_set() and not self._clock.is_synchronised()

    def _was_set(self) -> bool:
        return self._clock.correct_time(0) > MAX_OFFSET_MS
