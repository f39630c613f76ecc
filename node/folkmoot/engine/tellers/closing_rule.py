"""Decide whether a teller may close a ballot, and whether it then asks for the count. Times are in ms since 1970.

A teller *listens* while its program runs and all of the ballot's ways are open. A sole teller closes

    at the deadline                   if it had no break in the last minute, and no long one in the last six;
    after a minute of listening       if the break was short, or if it asks for the extension anyway;
    after six minutes of listening    otherwise, so that all nodes have dialled again;
    at the latest end                 in any case. It then *gives up*.

It asks for the first extension after a long break that reaches into the last minute, and if it gives up. One of several
tellers does not wait, since the others would count without its list.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from folkmoot.engine.councils.count_wait import CountWait
from folkmoot.engine.tellers.presence import MINUTE_MS, REDIAL_MS, Presence, Presences
from folkmoot.engine.tellers.ways import Way
from folkmoot.engine.tellers.witness_questions import ANSWER_MS
from folkmoot_protocol.council.teller_tasks.proposed_closes import (
    can_be_repeated,
    can_get_first_extension,
    get_latest_end,
    has_overtime,
    is_last_chance,
)
from folkmoot_protocol.council.voting.ballot import Ballot

_FIRST_TICK_MS: Final = 2_000
"""How long after a ballot's acceptance a witness that was there already is noticed at the latest."""
_FELLOWS_MARGIN_MS: Final = 5_000
"""How long before the deadline a short break has to end, so that nodes still deliver to one of several tellers."""
_PHONES_MARGIN_MS: Final = MINUTE_MS // 2
"""The same for a sole teller without overtime, whose phones have no one else to turn to."""


@dataclass(frozen=True, slots=True)
class Closing:
    """One ballot at the time `now`, as its teller sees it.

    listened: for how long the teller has listened since the deadline, ms.
    is_syncing: whether a sync of the council is under way.
    has_answered: returns whether a witness has answered a question that was sent at a given time or later.
    """

    ballot: Ballot
    now: int
    accepted_at: int
    ways: Sequence[Way]
    presences: Presences
    listened: int
    is_syncing: bool
    has_answered: Callable[[bytes, int], bool]

    @property
    def end(self) -> int:
        """The deadline, or the present time if the question is whether the ballot may end early."""
        return min(self.now, self.ballot.current.deadline)

    @property
    def proof_time(self) -> int:
        """The time from which a witness's answer shows that its way is still open at the end."""
        if self.now < self.ballot.current.deadline:
            return self.now - ANSWER_MS
        return max(self.ballot.current.deadline, self.now - MINUTE_MS)

    def decide(self) -> bool | None:
        """Return None until the ballot may be closed, and then whether votes could reach the teller until its end."""
        if self.now < self.ballot.current.deadline:
            return (self._is_calm() and self._is_proven()) or None
        if self.ballot.profile.n > 1:
            return self._decide_among_several()
        if not has_overtime(self.ballot):
            return self._confirm_reached(_PHONES_MARGIN_MS) if self._can_retry() else True
        if self.is_listening() and self._count_missing_time() <= 0:
            return not self._asks_to_retry() if self._is_proven() else None  # A missing answer ends the listening.
        return None if self.now < get_latest_end(self.ballot) else not self._can_retry()

    def find_wait(self) -> CountWait | None:
        """Return what a sole teller waits for in overtime. None if it only needs one more answer, or gives up."""
        latest_end = get_latest_end(self.ballot)
        if not self.ballot.current.deadline <= self.now < latest_end:
            return None
        for way in self._list_awaited():
            if not way.passes(lambda peer: self.presences.get(peer).is_here):
                return CountWait(way.name, latest_end)
        if not self.presences.own.is_here:
            return CountWait("connection", latest_end)  # Its host does not listen.
        missing = self._count_missing_time()
        return CountWait("listening", min(self.now + missing, latest_end)) if missing > 0 else None

    def is_listening(self, since: int | None = None) -> bool:
        """Return whether the teller runs and its awaited ways are open, and have been since a time if given."""
        return self._holds(self._list_awaited(), lambda one: since is None or one.since <= since)

    # --- a sole teller ------------------------------------------------------------------------------

    def _count_missing_time(self) -> int:
        """Return for how much longer the teller has to listen, ms."""
        if self._is_calm():
            return 0
        is_extended = can_get_first_extension(self.ballot, self.ballot.current) and self._asks_to_retry()
        needed = MINUTE_MS if is_extended or self._has_redialled() else REDIAL_MS
        if self.is_syncing:
            needed += MINUTE_MS  # It may bring the votes that have waited, but a peer must not hold the vote open.
        return needed - self.listened

    def _is_calm(self) -> bool:
        """Return whether there was no break in the last minute, and no long one in the last six."""
        is_unbroken = self.is_listening(self._get_start(MINUTE_MS))
        return is_unbroken and (self.ballot.profile.n > 1 or self._has_redialled())

    def _has_redialled(self) -> bool:
        return self._holds(self._list_awaited(), lambda one: one.back_at <= self._get_start(REDIAL_MS))

    def _asks_to_retry(self) -> bool:
        """Return whether a teller that has listened for long enough asks for an extension, or a repetition, anyway."""
        # In an endorsement silence counts as a no, so after a break the teller first has to hear from every council.
        if self.ballot.endorsing or can_get_first_extension(self.ballot, self.ballot.current):
            return self._had_long_break()
        has_lost_way = not self._holds(self.ways, lambda _: True)  # It can only be one that is not awaited.
        return has_lost_way and self._can_retry()

    def _had_long_break(self) -> bool:
        """Return whether a long break reaches into the last minute."""
        return not self._holds(self.ways, lambda one: one.back_at <= self._get_start(MINUTE_MS))

    def _can_retry(self) -> bool:
        """Return whether giving up is better than counting: the ballot is extended, or may lapse and be asked again.

        Once an assembly has gone home, its vote only lapses if a way was broken during its whole extension.
        """
        attempt = self.ballot.current
        if self.ballot.endorsing:
            return True  # The rules never count one whose teller does not ask for it.
        if can_get_first_extension(self.ballot, attempt) or can_be_repeated(self.ballot, attempt):
            return True
        if not is_last_chance(self.ballot, attempt):
            return False
        extended_at = max(close.at for close in self.ballot.instances[0].closes.values())
        since = extended_at + MINUTE_MS  # A dead connection can seem open for that long.
        return not all(way.passes(lambda peer: self.presences.get(peer).seen_at >= since) for way in self.ways)

    # --- a teller that cannot wait ------------------------------------------------------------------

    def _decide_among_several(self) -> bool | None:
        deadline = self.ballot.current.deadline
        if can_get_first_extension(self.ballot, self.ballot.current):
            verdict = self._confirm_reached(_FELLOWS_MARGIN_MS)
        else:
            verdict = self._holds(self.ways, lambda one: one.since < deadline) and self._await_proof()
        # A teller that has just returned first hears of removals and revocations, unless a liar could use that time.
        margin = 0 if self.ballot.profile.f and not self.ballot.secret else MINUTE_MS
        is_just_back = self.presences.own.since > deadline - margin and self.now < deadline + MINUTE_MS
        return None if verdict is False and is_just_back else verdict

    def _confirm_reached(self, margin: int) -> bool | None:
        """Return whether any break in the last minute was short, and ended `margin` ms before the deadline."""
        since = max(self._get_start(MINUTE_MS), self.end - margin)
        was_reached = self._holds(self.ways, lambda one: one.since <= since) and not self._had_long_break()
        return was_reached and self._await_proof()

    def _await_proof(self) -> bool | None:
        if self._is_proven():
            return True
        return None if self.now < self.ballot.current.deadline + ANSWER_MS else False

    # --- shared -------------------------------------------------------------------------------------

    def _get_start(self, period: int) -> int:
        """Return when the last `period` ms before the end began. Breaks before the ballot began do not matter."""
        if self.accepted_at > self.end:
            return self.end - period  # The clock was set back.
        return max(self.end - period, self.accepted_at + _FIRST_TICK_MS)

    def _list_awaited(self) -> list[Way]:
        return [way for way in self.ways if way.is_awaited]

    def _holds(self, ways: Sequence[Way], test: Callable[[Presence], bool]) -> bool:
        """Return whether this node, and enough witnesses of each way, are there and pass a test."""

        def is_good(presence: Presence) -> bool:
            return presence.is_here and test(presence)

        return is_good(self.presences.own) and all(
            way.passes(lambda peer: is_good(self.presences.get(peer))) for way in ways
        )

    def _is_proven(self) -> bool:
        return all(way.passes(lambda peer: self.has_answered(peer, self.proof_time)) for way in self._list_awaited())
