"""Decide whether a teller's close asks for a count (`attended`), or for an extension.

At a first deadline, only a teller that is online attends. Computers that sleep would miss every extension too, so at
the end of one, a teller may also attend late: once it has caught up, and if that brought nothing that would have
changed its list. `CloseStatus` protects the confirmed votes that a liar has kept from such a teller.

Times such as `now` are in ms.
"""

from collections.abc import Callable, Set
from dataclasses import dataclass, field
from functools import partial
from typing import Final

from ...ids import Membership
from ...light_client.epoch_link import EpochLink
from ...tellers.deferred_work import DeferredWork
from ...tellers.teller_profiles import TELLER_PROFILES
from ...time_units import DAY_MS
from ..core import CoreCouncil
from ..federation.epochs_to_carry import list_unreported_seats
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt
from .base import TellerEnvironment
from .proposed_closes import (
    ATTENDANCE_PERIOD,
    add_overtime,
    allows_late_attendance,
    can_be_extended,
    can_get_first_extension,
    has_overtime,
)
from .split_approvals import is_approval_split
from .votes_in_time import VotesInTime

__all__ = ["SEATS_PATIENCE", "SYNC_CHECK_INTERVAL", "Attendance"]

SYNC_CHECK_INTERVAL: Final = 20_000
"""How often a teller that is catching up checks that it is still in contact, ms."""
_CATCH_UP: Final = ATTENDANCE_PERIOD
"""How long it stays in contact first, so that members' nodes can connect too, and its close is visibly late, ms."""
_LONGEST_HOLD: Final = 2 * DAY_MS
"""How long after the deadline it waits for contact, or for an epoch, ms."""
SEATS_PATIENCE: Final = 1_800_000
"""How long it waits for member councils, ms. The next deadline is then well within its usual hours."""
_REPORT_PERIOD: Final = 60_000
"""The time in which working tellers record a member council's epoch and report it to a ballot, ms."""


@dataclass(slots=True)
class _Return:
    """When a teller noticed that it had missed a deadline, and since when it has been in contact, ms."""

    noticed_at: int
    contact_since: int | None = None
    heard: set[bytes] = field(default_factory=set)
    """The tellers with which it has synced since the deadline."""


@dataclass(slots=True)
class Attendance:
    """The attendance of the teller with the public key `key`.

    sleep_until: asks for another call at the given time.
    has_synced: as in `TellerTasks`.
    """

    council: CoreCouncil
    key: bytes
    surroundings: TellerEnvironment
    votes_in_time: VotesInTime
    sleep_until: Callable[[int], None]
    has_synced: Callable[[Set[bytes]], bool] | None
    _returns: dict[tuple[bytes, int], _Return] = field(default_factory=dict, init=False)

    def is_ready(self, ballot: Ballot, instance: CloseAttempt) -> bool:
        """Return whether this teller is in contact with enough others, and no decision that matters is held up."""
        has_contacts = self.surroundings.in_contact() >= min(ballot.profile.f + 1, ballot.profile.n - 1)
        if not has_contacts or self._is_report_overdue(ballot, instance):
            return False
        if not self._may_wait_for_epoch(ballot, instance):
            return True
        # A close can only name a departure that an epoch has recorded.
        return not self.votes_in_time.roll.leaving(ballot, self.votes_in_time.deadline(ballot, instance), late=False)

    def _may_wait_for_epoch(self, ballot: Ballot, instance: CloseAttempt) -> bool:
        """Return whether an epoch may be held up by absent tellers, and a first extension would give them time."""
        is_first = can_get_first_extension(ballot, instance)
        return is_first and self._needs_absentees(ballot) and self.votes_in_time.called_off(ballot, instance) is None

    def _needs_absentees(self, ballot: Ballot) -> bool:
        """Return whether enough tellers can attend for a count, although they cannot sign an epoch by themselves."""
        if ballot.profile.q > 2 * ballot.profile.f + 1:
            return True
        return {teller.key for teller in self.council.head.tellers} != set(ballot.tellers)

    def decide(
        self, ballot: Ballot, instance: CloseAttempt, now: int, *, was_online: bool
    ) -> bool | DeferredWork | None:
        """Return the value of `attended` for this teller's close, or None if it must not close yet.

        was_online: whether the teller was running and connected when the attempt ended.
        """
        if is_approval_split(self.council, ballot):
            return False  # The councils get time to answer here. After a lapse, they are asked again.
        key = (ballot.id, instance.number)
        # A sole teller takes answers while it waits, and one of them may settle the result.
        is_catching_up = key in self._returns and not has_overtime(ballot)
        if was_online and not is_catching_up and self.is_ready(ballot, add_overtime(ballot, now)):
            return True
        if self.has_synced is None or now < instance.deadline or not allows_late_attendance(ballot, instance):
            return False
        state = self._returns.setdefault(key, _Return(now))
        if not self._is_in_contact(ballot, self.has_synced):
            state.contact_since = None
            until = instance.deadline + _LONGEST_HOLD
            if not ballot.profile.f:
                until = min(until, state.noticed_at + SEATS_PATIENCE)
            until = max(until, state.noticed_at + _CATCH_UP)  # A node that has just started has no contacts yet.
            return None if self._is_waiting(now, until) else False
        state.contact_since = state.contact_since or now
        if self._is_waiting(now, min(state.contact_since + _CATCH_UP, now + SYNC_CHECK_INTERVAL)):
            return None
        if any(
            link != self.council.head.seats.get(seat) for seat, link in self._map_unreported(ballot, instance).items()
        ):
            # Until an epoch records a member council's decision, extensions would be used up without effect.
            return None if self._is_waiting(now, instance.deadline + _LONGEST_HOLD) else False
        verdict = self._has_missed_nothing(ballot, instance, now)
        # Any teller that is still off may be the only one with the last evening's votes.
        state.heard |= {close.teller for close in instance.closes.values()}
        others = self._map_other_tellers(ballot)
        state.heard |= {key for key in others.keys() - state.heard if self.has_synced({others[key]})}
        until = instance.deadline + 1000 * (instance.short_extension or instance.durations.extension)
        return None if verdict is True and others.keys() - state.heard and self._is_waiting(now, until) else verdict

    def _is_waiting(self, now: int, until: int) -> bool:
        if now < until:
            self.sleep_until(until)
        return now < until

    def _is_in_contact(self, ballot: Ballot, has_synced: Callable[[Set[bytes]], bool]) -> bool:
        """Return whether this teller is syncing with another.

        If f is 0, its close alone can end an endorsement, so it needs a quorum of the tellers of each council instead.
        """
        if ballot.profile.f:
            return has_synced(set(self._map_other_tellers(ballot).values()))
        return all(
            sum(has_synced({node}) for _, node in link.tellers) >= TELLER_PROFILES[link.profile].q
            for seat, link in self.council.head.seats.items()
            if seat in ballot.roll
        )

    def _map_other_tellers(self, ballot: Ballot) -> dict[bytes, bytes]:
        """Map the keys of a ballot's other tellers to those of their nodes."""
        return self.council.head.map_teller_nodes(set(ballot.counting) - {self.key})

    def _has_missed_nothing(self, ballot: Ballot, instance: CloseAttempt, now: int) -> bool | DeferredWork:
        # The earlier closes build on all votes that were confirmed before the extension.
        previous = ballot.instances[instance.number - 1]
        assert previous.agreement.decided is not None
        closes = previous.get_close_ids(previous.agreement.decided[1])
        if not all(self._has_arrived(id, instance.deadline) for id in closes):
            return False
        # Tellers that slept through a revocation would still list the vote, whether or not they attend.
        if self._map_unreported(ballot, instance) or self.votes_in_time.has_new_revocation(ballot, instance):
            return False
        return self.votes_in_time.is_complete(ballot, instance, now)

    def _is_report_overdue(self, ballot: Ballot, instance: CloseAttempt) -> bool:
        """Return whether a member council's decision arrived well before the end, but was not reported in time.

        While one teller sleeps, a liar can hold up the epoch that has to record a recall or an instruction.
        Former tellers need their successors for that epoch.
        """
        needs_others = ballot.profile.f > 0 or (self._needs_absentees(ballot) and can_be_extended(ballot, instance))
        if not needs_others or not (unreported := self._map_unreported(ballot, instance)):
            return False
        margin = 0 if self._may_wait_for_epoch(ballot, instance) else _REPORT_PERIOD
        before = self.votes_in_time.deadline(ballot, instance) - margin
        points = ballot.standpoints
        is_timely = partial(self.votes_in_time.is_timely, ballot, instance)
        for seat, latest in unreported.items():
            link = self._find_epoch_before(seat, latest, before)
            voted = frozenset(cast.device for cast in ballot.casts.values() if cast.voter == seat)
            if (
                link is not None
                and points.lack(seat, link, voted, is_usable=is_timely)
                and not any(map(is_timely, points.telling(seat, link.number)))
            ):
                return True
        return False

    def _find_epoch_before(self, seat: Membership, latest_epoch: EpochLink, before: int) -> EpochLink | None:
        """Return the newest of a seat's epochs up to `latest_epoch` that arrived before a time, or None."""
        carried = [
            (id, link) for id, one in self.council.fold.seats.carried.items() if one.seat == seat for link in one.links
        ]
        links: dict[bytes | None, EpochLink] = {link.digest: link for _, link in carried}
        timely = {link.digest for id, link in carried if self._has_arrived(id, before)}
        found: EpochLink | None = latest_epoch
        while found is not None and found.digest not in timely:
            found = links.get(found.previous)
        return found

    def _map_unreported(self, ballot: Ballot, instance: CloseAttempt) -> dict[Membership, EpochLink]:
        """Map the seats whose standpoints the count would miss to their latest epochs, recorded or not."""
        if not self.council.head.seats or self.votes_in_time.called_off(ballot, instance) is not None:
            return {}
        state = self.council.coming()
        is_timely = partial(self.votes_in_time.is_timely, ballot, instance)
        return {seat: state.seats[seat] for seat in list_unreported_seats(self.council, ballot, state, is_timely)}

    def _has_arrived(self, operation: bytes, before: int) -> bool:
        at = self.surroundings.received(operation)
        return at is not None and at < before
