"""Share the places for syncs that peers start, so that strangers shut out neither members nor each other.

A stranger may be honest: a new teller knows no member yet, and a laptop does not know its council's new hall.
"""

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Final

import trio

_TURN_SECONDS: Final = 120.0
"""For how long a stranger keeps its only place while another asks for one."""


@dataclass(slots=True, eq=False)
class SyncSlot:
    """The place of one sync. `scope` is cancelled if another sync takes it."""

    peer: bytes
    since: float = field(default_factory=trio.current_time)
    scope: trio.CancelScope = field(default_factory=trio.CancelScope)


class SyncSlots:
    """`total` places, of which strangers get half, and one peer `per_peer`."""

    def __init__(self, is_known: Callable[[bytes], bool], total: int, per_peer: int) -> None:
        self._is_known = is_known
        self._total = total
        self._per_peer = per_peer
        self._slots: list[SyncSlot] = []  # The oldest comes first.

    def __len__(self) -> int:
        return len(self._slots)

    def take(self, peer: bytes) -> SyncSlot | None:
        """Return a place, which the caller has to `release`, or None if the peer has to ask again later."""
        counts = Counter(slot.peer for slot in self._slots)
        if counts[peer] >= self._per_peer:
            return None
        if not self._is_known(peer) and not self._make_room_for_stranger(peer, counts):
            return None
        if len(self._slots) >= self._total:
            return None
        self._slots.append(SyncSlot(peer))
        return self._slots[-1]

    def release(self, slot: SyncSlot) -> None:
        """Free a place, unless another sync has taken it."""
        if slot in self._slots:
            self._slots.remove(slot)

    def _make_room_for_stranger(self, peer: bytes, counts: Counter[bytes]) -> bool:
        """Return whether there is room, after ending a sync of the stranger with the most, if that is fair."""
        strangers = [slot for slot in self._slots if not self._is_known(slot.peer)]
        if len(strangers) < max(1, self._total // 2):
            return True
        slot = max(strangers, key=lambda one: counts[one.peer])
        has_had_turn = not counts[peer] and trio.current_time() > slot.since + _TURN_SECONDS
        if not has_had_turn and counts[slot.peer] <= counts[peer] + 1:
            return False
        slot.scope.cancel()
        self._slots.remove(slot)
        return True
