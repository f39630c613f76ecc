"""Decide which closes a teller proposes for counting, and when.

When a ballot ends, each teller publishes a close: its list of the votes that arrived on time. The votes are only
counted if enough tellers were online at that moment. Otherwise the ballot may be extended.
"""

from collections import Counter
from collections.abc import Callable, Collection
from dataclasses import dataclass, field, replace
from itertools import combinations
from typing import Any, Final

from ...tellers.ballot_close import TellerClose
from ...time_units import DAY_MS, HOUR_MS
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt
from ..voting.overtime import compute_overtime
from .fair_closes import FairCloses

__all__ = [
    "ATTENDANCE_PERIOD",
    "CloseStatus",
    "add_overtime",
    "allows_late_attendance",
    "can_be_extended",
    "can_be_repeated",
    "can_get_first_extension",
    "get_latest_end",
    "get_overtime",
    "has_overtime",
    "is_last_chance",
    "select_closes",
]

ATTENDANCE_PERIOD: Final = 60_000
"""How long after the deadline a teller can publish its close (list of votes) and still count as present at the end, ms.
"""
_LONGEST_ROOM_WAIT: Final = 2 * HOUR_MS
"""For how long after a vote's first deadline the people at an assembly are taken to be there still, ms."""
_LONGEST_SLEEP: Final = 7 * DAY_MS
"""How long a doubtful value waits for the closes of further tellers, ms. Then these are regarded as faulty."""


@dataclass(frozen=True, slots=True)
class CloseStatus:
    """One teller's view of an attempt to end a ballot: which closes (tellers' lists of timely votes) it has received.

    It determines which closes the teller proposes for counting, and which proposals it accepts.

    instance: the attempt.
    deadline: when the ballot ended for this teller, ms.
    best: teller key -> the id of the close to propose from that teller.
    since: when this teller first had the closes of a quorum, ms.
    """

    ballot: Ballot
    instance: CloseAttempt
    deadline: int
    best: dict[bytes, bytes]
    since: int
    whole: int | None
    """The time since which this teller has the closes (lists of votes) of all tellers, ms, or None if some
    are missing.
    """
    fair: FairCloses | None = None
    """What judges the closes' nonces, or None if any will do."""
    arrived: int = field(default=0, kw_only=True)
    """When the closes of a quorum had reached this teller, ms. Unlike `since`, this survives a restart."""

    @property
    def grace(self) -> int:
        """The time to wait for other tellers' lists of timely votes (closes), in ms.

        A teller that proposes which lists to count may also leave out those that arrived within the last `grace` ms.
        """
        return self.ballot.charter.durations.grace * 1000

    @property
    def patience(self) -> int:
        """The time until which to wait for tellers that have not published their list of votes, ms, or 0 if all have.

        They may have been online when the ballot ended.
        """
        return 0 if self.whole is not None else self.deadline + ATTENDANCE_PERIOD + self.grace

    def enough(self, closes: Any) -> bool:
        """Return whether enough tellers attended for the votes to be counted.

        That takes more than twice as many tellers as may be dishonest.
        """
        return len({close.teller for close in closes if close.attended}) > 2 * self.ballot.profile.f

    def ripe(self) -> int:
        """Return when this teller stops waiting for other tellers' lists of votes and proposes which to count, ms."""
        if self.whole is not None:
            return self.whole
        is_ready = self.enough(self._get_closes(self.best.values())) and self._is_fair(self.best.values())
        is_ready = is_ready and not self._is_contested(self.best.values())
        doubt_end = self.arrived + _LONGEST_SLEEP if self._is_doubtful(self.best.values()) else 0
        return max(self.since + self.grace, 0 if is_ready else self.patience, doubt_end)

    def _is_doubtful(self, ids: Collection[bytes]) -> bool:
        """Return whether these closes should not end the ballot, because others could give a truer result.

        A teller that attended late may not know of a confirmed vote, and with a liar could outvote the only close that
        lists it. Of the q tellers that confirmed the vote, at least q - f are honest, and list it.
        """
        closes = self._get_closes(ids)
        profile = self.ballot.profile
        instance = self.instance
        if self._is_partial(ids):
            return True
        missing = profile.n - len(closes)
        if not missing or not profile.f or not allows_late_attendance(self.ballot, instance):
            return False
        if self.enough(close for close in closes if close.at < instance.deadline + ATTENDANCE_PERIOD):
            return False
        if not self.enough(closes):
            can_count = sum(close.attended for close in closes) + missing > 2 * profile.f
            return can_count and instance.number == instance.durations.extensions
        listings = Counter(cast for close in closes for cast in close.casts).values()
        may_lose_vote = any(profile.q - profile.f - missing <= count <= profile.f for count in listings)
        return (may_lose_vote and not self.ballot.secret) or not self._is_fair(ids)

    def _is_contested(self, ids: Collection[bytes]) -> bool:
        """Return whether the missing closes decide about a vote, standpoint, proxy or person that these list."""
        closes = self._get_closes(ids)
        if not self.enough(closes):
            return False  # These lists would not be counted.
        profile = self.ballot.profile
        listings = Counter(entry for close in closes for entry in close.people)
        if not self.ballot.secret:
            listings.update(cast for close in closes for cast in close.casts)
        return any(count <= profile.f < count + profile.n - len(closes) for count in listings.values())

    def _is_partial(self, ids: Collection[bytes]) -> bool:
        """Return whether these closes count only some of the confirmed votes, while one treats the ballot as withdrawn.

        Between an empty list and a full one, a liar's list would choose the votes.
        """
        ballot = self.ballot
        closes = self._get_closes(ids)
        if not ballot.withdrawals or not ballot.profile.f or ballot.secret or not self.enough(closes):
            return False
        if not any(self.instance.is_cut_short(close) and not close.casts for close in closes):
            return False
        listings = Counter(cast for close in closes for cast in close.casts)
        omitted = [cast for cast, count in listings.items() if count <= ballot.profile.f]
        return len(omitted) < len(listings) and any(len(ballot.seen.get(id, ())) >= ballot.profile.q for id in omitted)

    def avoid_partial(self, now: int) -> "CloseStatus":
        """Return this view with fewer closes, if that keeps a withdrawal from dividing the confirmed votes.

        now: ms. Earlier releases insist on all closes, so this ends when doubts do.
        """
        if now >= self.arrived + _LONGEST_SLEEP or not self._is_partial(self.best.values()):
            return self
        quorums = combinations(sorted(self.best.values()), self.ballot.profile.q)
        ids = next((ids for ids in quorums if not self._is_doubtful(ids)), self.best.values())
        return replace(self, best={close.teller: close.id for close in self._get_closes(ids)})

    def prefer_fair(self, fair: FairCloses) -> "CloseStatus":
        """Return this view with nonces being judged, and with only the fair closes if these suffice for a count."""
        closes = self._get_closes(fair.select(self.best.values()))
        suffices = len(closes) >= self.ballot.profile.q and self.enough(closes)
        return replace(self, fair=fair, best={close.teller: close.id for close in closes} if suffices else self.best)

    def has_objection(self, value: bytes, now: int, received: Callable[[bytes], int | None]) -> bool:
        """Return whether this teller rejects a proposed set of closes. It does in five cases:

        - They may lose a confirmed vote, or let the ballot lapse, and other closes may still prevent that.
        - Too few of them attended, although enough such closes are available or may still arrive.
        - They are not fair, although fair ones are available or may still arrive.
        - They differ, and closes that would settle this are available or may still arrive.
        - They leave out a teller whose close this teller would propose, and has had for longer than the grace period.

        value: the hash that stands for the proposed closes.
        now: the teller's clock, ms.
        received: returns when an operation arrived here, ms.
        """
        closes = self.instance.closes_of(value)
        known = self.instance.closes.values()
        is_waiting = now < self.patience
        if now < self.arrived + _LONGEST_SLEEP and self._is_doubtful(self.instance.values[value]):
            return True
        if not self.enough(closes) and (self.enough(self._get_closes(self.best.values())) or is_waiting):
            return True
        if not self._is_fair(self.instance.values[value]) and (self._is_fair(self.best.values()) or is_waiting):
            return True
        omitted = self.best.keys() - {close.teller for close in closes}
        if (omitted or is_waiting) and self._is_contested(self.instance.values[value]):
            return True
        arrivals = [received(close.id) for close in known if close.teller in omitted]
        return any(at is not None and now - at > self.grace for at in arrivals)

    def _get_closes(self, ids: Collection[bytes]) -> list[TellerClose]:
        return [self.instance.closes[id] for id in ids]

    def _is_fair(self, ids: Collection[bytes]) -> bool:
        return self.fair is None or len(self.fair.select(ids)) == len(ids)


def allows_late_attendance(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether a teller may attend an attempt although it was offline at its deadline.

    That applies to extensions, unless the rules count them whoever attends.
    """
    can_lapse = ballot.profile.f > 0 or ballot.endorsing
    return instance.number > 0 and can_lapse and ballot.charter.behaviour.timely_votes_always_count


def can_be_extended(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether a teller may ask for more time in an attempt, since a further one would follow.

    In an extension, that is only of use where it may also attend late.
    """
    has_use = instance.number == 0 or allows_late_attendance(ballot, instance)
    return has_use and instance.number < ballot.charter.durations.extensions


def can_get_first_extension(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether this is a ballot's first attempt, and its charter allows an extension."""
    return instance.number == 0 and can_be_extended(ballot, instance)


def has_overtime(ballot: Ballot) -> bool:
    """Return whether a ballot takes votes until its teller closes it, even if that is after the deadline."""
    return get_overtime(ballot) > 0


def get_overtime(ballot: Ballot) -> int:
    """Return the longest overtime of a ballot, ms. A lot takes no votes, so it has none."""
    return compute_overtime(ballot.charter, at_assembly=ballot.assembly is not None, is_lot=ballot.drawn)


def get_latest_end(ballot: Ballot) -> int:
    """Return from when no vote counts in a ballot's current attempt, even if its sole teller has not closed it, ms."""
    return ballot.current.deadline + get_overtime(ballot)


def add_overtime(ballot: Ballot, now: int) -> CloseAttempt:
    """Return a ballot's current attempt, with its deadline moved past `now` (ms) as far as overtime allows."""
    attempt = ballot.current
    return replace(attempt, deadline=max(attempt.deadline, min(now + 1, get_latest_end(ballot))))


def is_last_chance(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether an assembly's vote lapses unless its only teller asks for the count in this attempt."""
    return instance.can_lapse and not can_be_extended(ballot, instance)


def can_be_repeated(ballot: Ballot, instance: CloseAttempt) -> bool:
    """Return whether this is a vote's last chance, and ends while people are still there to vote again."""
    return is_last_chance(ballot, instance) and instance.deadline < ballot.body.deadline + _LONGEST_ROOM_WAIT


def select_closes(instance: CloseAttempt) -> dict[bytes, bytes]:
    """Choose one close (list of timely votes) from each teller, and return teller key -> the id of the close.

    If a teller published several, one that attended is preferred, then the lowest id.

    instance: the attempt to close the ballot.
    """
    close_by_teller: dict[bytes, bytes] = {}

    def rank(close: TellerClose) -> tuple[bool, bytes]:
        return (not close.attended, close.id)

    for close in sorted(instance.closes.values(), key=rank):
        close_by_teller.setdefault(close.teller, close.id)
    return close_by_teller
