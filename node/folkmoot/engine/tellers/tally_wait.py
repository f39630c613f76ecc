"""Decide whether a commune's teller has listened for long enough to tally its members' lists. Times are in ms.

There is only one tally, so the teller first lets the answers arrive that have waited behind a break. It listens as it
does before it closes a ballot (`closing_rule.py`). But the ballot above does not wait for it, so

    it listens for a quarter of the time that is left at most;
    half-way from the closing time to the deadline it gives up a broken way, provided that it can reach the parent.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from folkmoot.engine.tellers.presence import MINUTE_MS, REDIAL_MS, Presence, Presences
from folkmoot.engine.tellers.ways import Way
from folkmoot_protocol.council.voting.ballot import Ballot


@dataclass(frozen=True, slots=True)
class TallyWait:
    """One ballot above at the time `now`, which is after its closing time.

    is_syncing: whether a sync of the commune is under way.
    is_timed: False if the clock may stand still, so that no minutes are awaited.
    """

    ballot: Ballot
    closing: int
    now: int
    presences: Presences
    is_syncing: bool
    is_timed: bool

    @property
    def proof_time(self) -> int:
        """The time from which a witness's answer shows that its way is open."""
        return max(self.closing, self.now - MINUTE_MS)

    def choose_ways(self, ways: Sequence[Way], upwards: Way) -> Sequence[Way] | None:
        """Return the ways that are enough for the tally, once their witnesses have answered. None if it has to wait.

        ways: those by which answers arrive.
        upwards: that to the parent's tellers.
        """
        if self.has_listened(ways):
            return ways
        gives_up = 2 * self.now >= self.closing + self.ballot.body.deadline
        return [upwards] if gives_up and self.has_listened([upwards]) else None

    def has_listened(self, ways: Sequence[Way]) -> bool:
        """Return whether this node, and enough witnesses of each way, have been there for long enough."""
        return self._is_settled(self.presences.own) and all(
            way.passes(lambda peer: self._is_settled(self.presences.get(peer))) for way in ways
        )

    def _is_settled(self, presence: Presence) -> bool:
        if not presence.is_here or not self.is_timed:
            return presence.is_here
        # A sync may bring the answers that have waited. Neither that nor repeated short breaks can hold a tally up.
        redial = REDIAL_MS + MINUTE_MS if self.is_syncing else REDIAL_MS
        short_break = min(presence.since, self.closing + MINUTE_MS)
        return self._has_passed(presence.back_at, redial) and self._has_passed(short_break, MINUTE_MS)

    def _has_passed(self, start: int, period: int) -> bool:
        """Return whether a period of listening is over, which is cut short if little time was left at its start."""
        left = self.ballot.current.deadline - start
        # In overtime the teller above may have returned at the same moment, and then listens for `REDIAL_MS`.
        longest = left // 4 if left > 0 else REDIAL_MS // 2
        return self.now - start >= min(period, longest)
