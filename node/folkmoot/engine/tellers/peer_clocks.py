"""Compare this computer's clock with those of the nodes to which it is connected."""

import time
from collections.abc import Callable, Iterable

from folkmoot.engine.tellers.clock import Clock
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.support.clock_limits import MAX_OFFSET_MS, RECENT_MS
from folkmoot.support.system.shell import SET_CLOCK


class PeerClocks:
    """The differences between this computer's clock and those of its peers.

    clock: this computer's own, which a time server may keep right.
    run_clock: as in `Teller`.
    """

    def __init__(self, clock: Clock | None, run_clock: Callable[[], float] | None = None) -> None:
        self._clock = clock
        self._run_clock = run_clock or time.monotonic
        # Peer -> by how many ms its clock is ahead, and when that was measured.
        self._offsets: dict[bytes, tuple[int, float]] = {}

    def note_offset(self, peer: bytes, offset_ms: int) -> None:
        """Record that a peer's clock is ahead of this one by at least `offset_ms`. Negative if it is behind."""
        self._offsets[peer] = (offset_ms, self._run_clock())

    def find_offset(self, nodes: Iterable[bytes] | None = None) -> int | None:
        """Return how far peers' clocks are ahead of ours, in ms, if most of them differ from it by more than a minute.

        The result is the median of the differing clocks, and negative if they are behind. None if most clocks agree
        with ours. Only peers with a recent contact count.

        nodes: the peers to compare with, or None for all.
        """
        since = self._run_clock() - RECENT_MS / 1000
        samples = [self._offsets[node] for node in (self._offsets if nodes is None else nodes) if node in self._offsets]
        offsets = sorted(offset for offset, at in samples if at >= since)
        # One node that lies, or whose own clock is wrong, is no reason to stop.
        outliers = [offset for offset in offsets if abs(offset) > MAX_OFFSET_MS]
        return outliers[len(outliers) // 2] if 2 * len(outliers) > len(offsets) else None

    def has_agreed(self, nodes: Iterable[bytes]) -> bool:
        """Return whether the clock of one of `nodes` agreed with ours at the last contact since this node's start."""
        return any(abs(self._offsets[node][0]) <= MAX_OFFSET_MS for node in nodes if node in self._offsets)

    def describe_own_offset(self) -> str | None:
        """Return a clause which says that this computer's clock is far from those of most nodes with a recent contact.

        Return None if it is not, or while a time server keeps it right: "most" may be one node, whose clock is wrong,
        or who lies.
        """
        offset = self.find_offset()
        if offset is None or (self._clock is not None and self._clock.is_synchronised()):
            return None
        direction = "behind" if offset > 0 else "ahead of"
        return (
            f"this computer's clock is {format_duration(abs(offset) / 1000)} {direction} those of most nodes that it is connected to, so "
            f"votes end earlier or later than it shows; correct it with '{SET_CLOCK}'"
        )

    def describe_peer_offset(self, node: bytes) -> str | None:
        """Return a warning that the clock of the teller on `node` is over a minute off, with advice on how to fix it.

        Return None if it is not, or if this computer's own clock seems to be the wrong one.
        """
        offset = self.find_offset({node})
        if offset is None or self.describe_own_offset() is not None:
            return None
        direction, effect = ("ahead of", "early") if offset > 0 else ("behind", "late")
        return (
            f"this teller's clock is {format_duration(abs(offset) / 1000)} {direction} those of the others, so votes end too {effect}; "
            "its administrator can correct it with 'timedatectl set-ntp true'"
        )
