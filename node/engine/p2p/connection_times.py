"""Record for how long each peer was connected, to tell which peers are usually there.

A peer is *steady* if it was connected for three quarters of the time that this node ran, since its first connection
and within the last 30 days on which this node ran. A laptop that is rarely used is not, so its absence extends no
ballot.
"""

from collections.abc import Set
from typing import Final

import msgspec

from protocol.time_units import DAY_MS

_STEADY_SHARE: Final = 0.75
_DAYS: Final = 30


class ConnectionTimes:
    """For each peer and day, how long this node ran and how long the peer was connected.

    saved_data: an earlier result of `encode`, or None.
    """

    def __init__(self, saved_data: bytes | None) -> None:
        # Peer in hex -> day since 1970 -> (ms that this node ran, ms that the peer was connected).
        self._peers = (
            {} if saved_data is None else msgspec.json.decode(saved_data, type=dict[str, dict[int, tuple[int, int]]])
        )
        self._today: int | None = None

    def encode(self) -> bytes:
        """Return the times as JSON."""
        return msgspec.json.encode(self._peers)

    def add(self, now: int, elapsed_ms: int, watched_peers: Set[bytes], connected_peers: Set[bytes]) -> None:
        """Record that this node has run for `elapsed_ms`, and forget old days.

        now: ms since 1970.
        watched_peers: the peers whose times are needed.
        connected_peers: the peers that were connected throughout that time.
        """
        today = now // DAY_MS
        for peer in watched_peers:
            if peer in connected_peers or peer.hex() in self._peers:
                days = self._peers.setdefault(peer.hex(), {})
                ran, present = days.get(today, (0, 0))
                days[today] = ran + elapsed_ms, present + (elapsed_ms if peer in connected_peers else 0)
        if today != self._today:
            self._today = today
            # Days without a record do not count, so that neither a long pause nor a wrong date erases the times.
            recorded = {today}.union(*self._peers.values())
            kept = sorted(recorded, key=lambda day: abs(today - day))[:_DAYS]
            recent = {
                peer: {day: times for day, times in days.items() if day in kept} for peer, days in self._peers.items()
            }
            self._peers = {peer: days for peer, days in recent.items() if days}

    def is_steady(self, peer: bytes, since: int) -> bool:
        """Return whether a peer is steady, or was when a day ended after `since` (ms since 1970).

        The latter needs 24 hours of connection in all. It keeps a long outage from becoming the norm during a ballot.
        """
        ran = present = 0
        for day, times in sorted(self._peers.get(peer.hex(), {}).items()):
            ran = ran + times[0]
            present = present + times[1]
            if day >= since // DAY_MS and present >= max(DAY_MS, _STEADY_SHARE * ran):
                return True
        return 0 < _STEADY_SHARE * ran <= present

    def measure_presence(self, peer: bytes) -> int:
        """Return for how long a peer was connected in all, in ms."""
        return sum(present for _, present in self._peers.get(peer.hex(), {}).values())

    def was_present(self, peer: bytes, since: int) -> bool:
        """Return whether a peer was connected on the day of `since` (ms since 1970), or on a later one."""
        days = self._peers.get(peer.hex(), {})
        return any(present for day, (_, present) in days.items() if day >= since // DAY_MS)
