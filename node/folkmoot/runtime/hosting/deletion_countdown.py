"""Count down the time until a closed, blocked or moved council is deleted, whatever the date says.

The list of councils has the date of each deletion. That date is wrong if the clock was, and no check can tell a
corrected clock from time in which the server was off. So only the server's uptime counts, and the dates follow it.
"""

from typing import Final

import msgspec

from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.engine.tellers.clock import Clock
from folkmoot.runtime.hosting.room_registry import BLOCKED_SECONDS, CLOSED_SECONDS, RegisteredRoom, RoomRegistry

_FACT: Final = "room countdown"
_TOLERANCE_SECONDS: Final = 600
"""How far a date may be off before it is moved, so that an ordinary restart changes nothing."""


class _Count(msgspec.Struct, frozen=True):
    """The seconds that are `left` for a council, while the list has the date `until` (s since 1970) for it."""

    until: int
    left: int


class _Countdown(msgspec.Struct, frozen=True):
    """The counts by label, and what the clock showed when they were taken (s since 1970)."""

    at: int
    counts: dict[str, _Count]


class DeletionCountdown:
    """Keeps the dates of deletion in `registry` at the distance that the server's uptime has left of them."""

    def __init__(self, registry: RoomRegistry, metadata: NodeMetadata, clock: Clock) -> None:
        self._registry = registry
        self._metadata = metadata
        self._clock = clock
        self._uptime = clock.read_uptime() // 1000
        try:
            self._last = msgspec.json.decode(metadata.load_fact(_FACT) or b"", type=_Countdown)
        except msgspec.MsgspecError:  # There was no count yet, so the dates are taken as they are.
            self._last = _Countdown(clock.get_certain_time() // 1000, {})

    def advance(self) -> list[str]:
        """Count the uptime since the last call, and return the labels of the councils whose date had to move."""
        if self._registry.error:
            return []
        uptime = self._clock.read_uptime() // 1000
        elapsed = uptime - self._uptime
        now = self._clock.get_latest_time() // 1000
        counts = dict[str, _Count]()
        shifted = list[str]()
        for label, room in self._registry.by_label.items():
            if room.state == "open":
                continue
            left = self._compute_left(label, room, elapsed, now)
            shift = now + left - room.kept_until
            if shift < -_TOLERANCE_SECONDS or (shift > _TOLERANCE_SECONDS and left > 0):
                self._registry.shift_deletion(label, shift)
                shifted.append(label)
            counts[label] = _Count(self._registry.by_label[label].kept_until, left)
        countdown = _Countdown(now, counts)
        self._metadata.save_fact(_FACT, msgspec.json.encode(countdown))
        self._last = countdown
        self._uptime = uptime
        return shifted

    def is_over(self, label: str) -> bool:
        """Return whether no time was left for a council at the last `advance`."""
        count = self._last.counts.get(label)
        return count is not None and count.left <= 0

    def _compute_left(self, label: str, room: RegisteredRoom, elapsed: int, now: int) -> int:
        count = self._last.counts.get(label)
        if count is not None and count.until == room.kept_until:
            return count.left - elapsed
        # The date is new. The clock may have been set before or after it was chosen, so take the longer reading.
        left = room.kept_until - min(now, self._last.at + elapsed)
        return min(left, BLOCKED_SECONDS if room.blocked else CLOSED_SECONDS)
