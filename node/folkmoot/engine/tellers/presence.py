"""Record when this node ran, and when its witnesses were there. Times are in ms since 1970, and durations in ms.

A *witness* is a computer whose answer shows that votes can reach this node. A *break* is any time in which a computer
was not there, whatever the cause: off, asleep, frozen, cut off, or a clock that was set. It is *long* if it lasted over
a minute. A start ends a long break.
"""

from collections.abc import Set
from dataclasses import dataclass
from typing import Final

from folkmoot.support.dial_delay import MAX_DELAY
from folkmoot_protocol.council.teller_tasks.proposed_closes import ATTENDANCE_PERIOD
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

MINUTE_MS: Final = ATTENDANCE_PERIOD
"""Each open page tries twice in this time to send a waiting vote."""
REDIAL_MS: Final = round(1000 * MAX_DELAY) + MINUTE_MS
"""The time in which each node has dialled again after a long break, and has sent its votes."""
LASTING_MS: Final = 12 * HOUR_MS
"""For how long a node has to stay before its absence is evidence. A laptop in daily use stays below this."""
_KEPT_MS: Final = 30 * DAY_MS


@dataclass(slots=True)
class Presence:
    """When one computer was there. A time is 0 if that never happened.

    seen_at: when it was last there.
    outside_at: when it was last there from outside the local network.
    stayed: for how long it has been there from outside whenever this node ran.
    lasting_at: when it was last there after having stayed for `LASTING_MS`.
    since: the end of its latest break.
    back_at: the end of its latest long break.
    """

    seen_at: int = 0
    outside_at: int = 0
    stayed: int = 0
    lasting_at: int = 0
    since: int = 0
    back_at: int = 0
    is_here: bool = False

    def note_here(self, now: int, *, is_unbroken: bool) -> None:
        """Record that the computer is there. is_unbroken: whether it was so all the time since it was last seen."""
        if not is_unbroken:
            is_first = not self.since  # `since` is not saved, so this holds after each start.
            if is_first or abs(now - self.seen_at) > MINUTE_MS:
                self.back_at = now
            self.since = now
        self.seen_at = now
        self.is_here = True


class Presences:
    """The presence of this node, and of its witnesses.

    witnesses: what was saved in earlier runs, by key. It is updated in place.
    """

    def __init__(self, witnesses: dict[bytes, Presence]) -> None:
        self.own = Presence()
        self.witnesses = witnesses

    def get(self, peer: bytes) -> Presence:
        """Return a witness's presence, which is empty if it was never there."""
        return self.witnesses.get(peer) or Presence()

    def note_witnesses(self, now: int, present: Set[bytes], local: Set[bytes], running_ms: int | None) -> None:
        """Record which witnesses are there now, and that all others are not.

        local: the peers in the local network.
        running_ms: the time since the last call, or None if this node has had a break since then.
        """
        for peer in present:
            presence = self.witnesses.setdefault(peer, Presence())
            stayed = running_ms if presence.is_here else None
            presence.note_here(now, is_unbroken=stayed is not None)
            if peer in local:
                presence.stayed = 0
                presence.lasting_at = 0
                continue
            presence.outside_at = now
            presence.stayed += stayed or 0
            if presence.stayed >= LASTING_MS:
                presence.lasting_at = now
        for peer in self.witnesses.keys() - present:
            self.witnesses[peer].is_here = False

    def note_absences(self, now: int) -> None:
        """End the stay of the witnesses that have had time to dial this node, and are missing all the same."""
        for presence in self.witnesses.values():
            if not presence.is_here and now - max(presence.seen_at, self.own.back_at) > REDIAL_MS:
                presence.stayed = 0

    def forget_others(self, kept: Set[bytes]) -> None:
        """Delete the witnesses that are not among these, once this node has not seen them for a month."""
        for peer in self.witnesses.keys() - kept:
            if self.witnesses[peer].seen_at < self.own.seen_at - _KEPT_MS:
                del self.witnesses[peer]
