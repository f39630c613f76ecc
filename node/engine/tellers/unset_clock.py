"""Notice a computer without a clock battery, which starts with the time at which it was switched off.

Its clock has not gone back, so `Clock` trusts it. Its teller would confirm votes that were cast after their deadline.
Only other clocks show this, and any of them may lie. So they can make a teller wait for a time server, but only for
some minutes after its start, and not across a deadline. Votes that arrive meanwhile keep their time (`ArrivalTimes`).
"""

from collections.abc import Iterable
from typing import Final

from node.engine.tellers.clock import Clock
from node.engine.tellers.peer_clocks import PeerClocks
from node.support.clock_limits import MAX_OFFSET_MS
from protocol.council.council import Council

TIME_SERVER_WAIT_MS: Final = 300_000
"""How long after its start a teller waits for a time server. After a power cut, the router has to start too."""


class UnsetClock:
    """Watches the ballots that are open in `councils` at a node's start."""

    def __init__(self, clock: Clock, peers: PeerClocks, councils: Iterable[Council]) -> None:
        self._clock = clock
        self._peers = peers
        self._started_at = clock()
        self._until = clock.read_uptime() + TIME_SERVER_WAIT_MS
        self._ballots = {council.id: set(council.box.running) for council in councils}

    def is_suspected(self, council: Council) -> bool:
        """Return whether to wait, because an operation or most peers say that such a ballot is over already."""
        watched = self._ballots.get(council.id)
        if not watched or self._clock.read_uptime() >= self._until or self._clock.is_synchronised():
            return False
        now = self._clock()
        ends = {id: one.current.deadline for id, one in council.box.running.items() if one.accepted()}
        ends = {id: end for id, end in ends.items() if end > self._started_at}
        watched = watched & ends.keys()
        if not watched or min(ends.values()) <= now + MAX_OFFSET_MS:
            return False
        dag = council.dag
        latest_signed = max(dag.time[min(dag.rows[id] for id in watched) :])
        return max(latest_signed, now + (self._peers.find_offset() or 0)) >= min(ends[id] for id in watched)
