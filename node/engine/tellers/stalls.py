"""Let a sole teller extend a ballot if a vote came too late while this program was busy or frozen: a *stall*.

Unlike a sleep, a stall keeps connections, so the votes that it held up arrive soon after it. The teller therefore need
not guess. A vote's signed time only gives the reason for an extension, and never makes it count.

A hosted council gets its phones' connections from the host's process, so a stall of that one counts as its own.
"""

import logging
import math
from collections.abc import Callable
from typing import Final

import trio

from protocol.council.assembly.item_ballot import ItemBallot
from protocol.council.council import Council
from protocol.council.federation.epochs_to_carry import list_unreported_seats
from protocol.council.teller_tasks.proposed_closes import ATTENDANCE_PERIOD, can_be_extended, can_be_repeated
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership

log = logging.getLogger("folkmoot.teller")

TICK_SECONDS: Final = 1.0
_MIN_STALL_SECONDS: Final = 1.0
"""How long a tick may be overdue without counting as a stall."""
_MIN_LISTENING_SECONDS: Final = 5.0
_MAX_LISTENING_SECONDS: Final = 40.0
"""After a stall, the teller listens for as long as it lasted, within these bounds. Phones try again by then."""


class StallWatch:
    """Adds stalls to a teller's test of its connection.

    clock: returns the time in ms since 1970.
    check_peers: the test without stalls, `SteadyPeers.check_connection`.
    get_arrival_time: returns when an operation arrived at the teller, in ms since 1970, or None.
    wake: makes the teller ask again.
    run_clock: a clock, in seconds, that cannot be set.
    """

    def __init__(
        self,
        clock: Callable[[], int],
        check_peers: Callable[[Council, Ballot | None], bool | None],
        get_arrival_time: Callable[[bytes], int | None],
        wake: Callable[[], None],
        run_clock: Callable[[], float] = trio.current_time,
    ) -> None:
        self._clock = clock
        self._check_peers = check_peers
        self._get_arrival_time = get_arrival_time
        self._wake = wake
        self._run_clock = run_clock
        self._ran_at = run_clock()
        self._host_ran_at = math.inf  # Until a host's first tick.
        self._listening_until = -math.inf  # By `run_clock`.
        self.is_awaited = False
        """Whether the teller holds back a close until the next tick."""

    async def run(self) -> None:
        """Notice stalls until cancelled."""
        while True:
            await trio.sleep(TICK_SECONDS)
            self.tick()

    def tick(self) -> None:
        """Notice a stall that has just ended, and wake the teller if it is waiting."""
        self._notice_stall()
        if self.is_awaited:
            self.is_awaited = False
            self._wake()

    def note_running(self) -> None:
        """Record that there is no unnoticed stall up to now."""
        self._ran_at = self._run_clock()

    def note_host_tick(self) -> None:
        """Record that the host's process runs. From now on, it is stalled whenever its next tick is overdue."""
        self._notice_stall()
        self._host_ran_at = self._run_clock()

    def measure_listening(self) -> float:
        """Return for how many more seconds the votes that a stall has held up may arrive."""
        self._notice_stall()
        return max(0.0, self._listening_until - self._run_clock())

    def _notice_stall(self) -> None:
        gap = self._run_clock() - min(self._ran_at, self._host_ran_at)
        if gap > TICK_SECONDS + _MIN_STALL_SECONDS:
            self.listen(min(max(gap, _MIN_LISTENING_SECONDS), _MAX_LISTENING_SECONDS))
        self.note_running()

    def listen(self, seconds: float) -> None:
        """Expect held-up votes for this long from now, as after a stall."""
        self._listening_until = max(self._listening_until, self._run_clock() + seconds)

    def check_connection(self, council: Council, ballot: Ballot | None) -> bool | None:
        """Like `SteadyPeers.check_connection`, but also False if a stall has cost a vote, or None while it may have."""
        self._notice_stall()  # After a stall, the teller can run before the tick does.
        is_connected = self._check_peers(council, ballot)
        now = self._clock()
        until = now + 1000 * (self._listening_until - self._run_clock())
        if ballot is None:  # An early end has to wait for the changed votes that a stall has held up.
            is_sole = all(one.profile.n == 1 for one in council.box.running.values() if one.accepted())
            return None if is_sole and now < until else is_connected
        if is_connected is None or until <= ballot.current.deadline:
            return is_connected
        deadline = ballot.current.deadline
        ballots = _list_extendable_ballots(council, deadline)
        if ballot in ballots and self._has_held_up_departure(council, ballot):
            # Only a close that is late, like that of a teller that was off, goes by the departure's own time.
            return False if now >= deadline + ATTENDANCE_PERIOD else self._await_tick()
        if ballots and now < min(until, deadline + ATTENDANCE_PERIOD):
            return self._await_tick()  # Also if the extension is certain, since a removal may still arrive.
        if not is_connected:
            return False
        if any(self._has_held_up_vote(council, one) or self._has_held_up_report(council, one) for one in ballots):
            log.warning("This node was busy or frozen near the end of a vote, and an answer arrived too late.")
            return False
        # Votes may still be on their way. A secret ballot's close would attend, although it is over a minute late.
        return not (now < until and ballot in ballots and ballot.current.number == 0)

    def _await_tick(self) -> bool | None:
        self.is_awaited = True
        return None

    def _has_held_up_departure(self, council: Council, ballot: Ballot) -> bool:
        """Return whether a voter's removal or departure was signed before the first deadline but arrived after it."""
        if ballot.comings is None or ballot.current.number:
            return False
        deadline = ballot.current.deadline
        return any(
            signed_at < deadline <= (self._get_arrival_time(id) or 0)
            for member, (causes, signed_at) in council.parted().items()
            if ballot.place(Membership(member)) in ballot.comings.roll
            for id in causes
        )

    def _has_held_up_vote(self, council: Council, ballot: Ballot) -> bool:
        """Return whether a vote, or something that changes one, was signed before the deadline but arrived after it."""
        deadline = ballot.current.deadline
        answers = _list_answers(council, ballot)
        return any(council.time_of(id) < deadline <= (self._get_arrival_time(id) or 0) for id in answers)

    def _has_held_up_report(self, council: Council, ballot: Ballot) -> bool:
        """Return whether a voting council's news arrived just before the deadline, too late to reach the ballot."""
        deadline = ballot.current.deadline
        since = deadline - 1000 * _MAX_LISTENING_SECONDS

        def is_timely(id: bytes) -> bool:
            return (self._get_arrival_time(id) or deadline) < deadline

        carried = council.fold.seats.carried
        seats = {one.seat for id, one in carried.items() if since <= (self._get_arrival_time(id) or 0) < deadline}
        return bool(seats) and not seats.isdisjoint(list_unreported_seats(council, ballot, council.coming(), is_timely))


def _list_answers(council: Council, ballot: Ballot) -> list[bytes]:
    """Return a ballot's votes and changes of proxy, the revocations of their devices, and voting councils' news."""
    answers = list(ballot.list_votes())
    if isinstance(ballot, ItemBallot):
        answers += ballot.proxies.kept
    if not ballot.secret:  # In a secret ballot, a revocation applies by its own time.
        devices = {ballot.cast(id).device for id in answers if id not in ballot.standpoints.told}
        answers += [id for id, revocation in council.box.revocations.items() if revocation.device in devices]
    # A council's instruction or recall is only reported to the ballot once this teller has recorded its epoch.
    return answers + [id for id, carried in council.fold.seats.carried.items() if carried.seat in ballot.roll]


def _list_extendable_ballots(council: Council, deadline: int) -> list[Ballot]:
    """Return the ballots that end at `deadline` and can be extended, or repeated at an assembly.

    Empty if any has several tellers: one test serves them all, and the other tellers wait only briefly for a close.
    """
    ending = [one for one in council.box.running.values() if one.current.deadline == deadline and one.accepted()]
    if any(one.profile.n > 1 for one in ending):
        return []
    return [one for one in ending if can_be_extended(one, one.current) or can_be_repeated(one, one.current)]
