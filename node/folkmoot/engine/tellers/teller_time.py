"""Judge a teller's clock: when did an operation arrive, may the teller sign by the clock, and if not, why?

`Clock` notices jumps, `PeerClocks` compares with other nodes, `MemberClocks` with the members, and `UnsetClock` notices
a start in the past. Their thresholds differ, because they guard against different cases.

Members' clocks can only *hold* a teller: it signs nothing that depends on the time, but still signs epochs, and takes
votes. It never signs by their time, with which two liars could cut a period of notice short.
"""

import logging
from collections.abc import Callable, Sequence

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.arrival_times import ArrivalTimes
from folkmoot.engine.tellers.clock import DOUBT_PREFIX, Clock
from folkmoot.engine.tellers.member_clocks import MemberClocks
from folkmoot.engine.tellers.peer_clocks import PeerClocks
from folkmoot.engine.tellers.unset_clock import UnsetClock
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.support.clock_limits import MAX_OFFSET_MS
from folkmoot.support.system.shell import SET_CLOCK
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS

log = logging.getLogger("folkmoot.teller")


class TellerTime:
    """What the teller with the public key `key` knows about the time.

    clock, run_clock, rests: as in `Teller`.
    is_concerned: returns whether the teller has any work in a council.
    has_heard_copy: returns whether a copy of this teller seems to have signed a recent operation in a council.
    """

    def __init__(
        self,
        service: CouncilService,
        store: Store,
        key: bytes,
        *,
        clock: Clock | None,
        run_clock: Callable[[], float] | None,
        rests: bool,
        is_concerned: Callable[[Council], bool],
        has_heard_copy: Callable[[bytes], bool],
    ) -> None:
        self._service = service
        self._key = key
        self._clock = clock
        self._is_concerned = is_concerned
        self._has_heard_copy = has_heard_copy
        self.clocks = PeerClocks(clock, run_clock)
        self._members = None if clock is None else MemberClocks(clock, store)
        self._held_councils: set[bytes] = set()  # Councils whose hold has been logged.
        self.arrivals = ArrivalTimes(store, key)
        self._clock_problems: set[bytes] = set()  # Councils whose clock problem has been logged.
        # Councils in which this teller's own signatures from the future are being saved, until `handle_saved`.
        self._contradicted_councils: set[bytes] = set()
        self._unset_clock: UnsetClock | None = None
        if clock is not None and not rests:
            self._unset_clock = UnsetClock(clock, self.clocks, service.councils.values())

    def get_earliest_time(self) -> int:
        """Return the current time by this node's clock or by most others' clocks, whichever is earlier (ms).

        A clock that runs ahead therefore cannot cut voting short. Other clocks are ignored while the local one is
        synchronized with a time server, since "most" may be a single node that is wrong or lies.
        """
        ahead = self.clocks.find_offset() or 0
        use_own_clock = ahead >= 0 or (self._clock is not None and self._clock.is_synchronised())
        return self._service.clock() + min(0 if use_own_clock else ahead, self._find_common_lag())

    def find_trusted_time(self, council: Council) -> int | None:
        """Return the earliest time that it may be for a council (ms). None if the other tellers contradict the clock.

        This serves a deadline in another council's log, which starts no hold.
        """
        if self.is_astray(council):
            return None
        earliest = self.get_earliest_time()
        if self._members is None or self._clock is None:
            return earliest
        ahead = self._members.find_time_ahead(council) or 0
        gap = self._clock.find_unconfirmed_gap()
        if gap is not None and not self._is_date_confirmed(council):
            ahead = max(ahead, gap[1] - gap[0])
        return min(earliest, self._service.clock() - ahead)

    def _is_date_confirmed(self, council: Council) -> bool:
        """Return whether most members' clocks agree with ours, or that of a parent's teller."""
        parents = filter(None, map(self._service.councils.get, council.head.parents))
        nodes = [teller.node for parent in parents for teller in parent.head.tellers]
        return self.clocks.has_agreed(nodes) or (self._members is not None and self._members.has_agreed(council))

    def _find_common_lag(self) -> int:
        """Return the negative offset of the members' clocks (ms), or 0 if those of any council agree with ours."""
        members = self._members
        if members is None or not self._held_councils:
            return 0
        councils = self._service.councils.values()
        if any(map(members.has_agreed, councils)):
            return 0
        return -min(filter(None, map(members.find_time_ahead, councils)), default=0)

    def handle_member_clock(self, council: bytes, member: Membership, time: int) -> bool:
        """Record that a member's own clock shows `time` now (ms since 1970). Return whether a hold begins or ends."""
        loaded = self._service.councils.get(council)
        if self._members is None or loaded is None or member not in loaded.head.members:
            return False
        if not self._is_concerned(loaded):
            return False
        self._members.note_time(council, member, time)
        was_held = council in self._held_councils
        return self._review_hold(loaded) != was_held

    def find_hold(self, council: bytes) -> str | None:
        """Return a clause which says why the teller ends no vote of a council by its clock, or None if it does."""
        loaded = self._service.councils.get(council)
        if self._members is None or loaded is None or not self._is_concerned(loaded):
            return None
        ahead = self._members.find_time_ahead(loaded)
        if ahead is not None and self._is_too_far_ahead(loaded, ahead):
            return (
                f"{DOUBT_PREFIX} is {format_duration(ahead / 1000)} ahead of those of most members who were here "
                f"recently; correct it with '{SET_CLOCK}'"
            )
        if self._is_awaiting_date(loaded) and not self._members.has_agreed(loaded):
            return (
                f"{DOUBT_PREFIX} may be ahead: it was off for over a day, and neither a time server nor a "
                f"member's phone has confirmed the date since; set it with '{SET_CLOCK}'"
            )
        return None

    def _is_too_far_ahead(self, council: Council, ahead: int) -> bool:
        """Return whether a clock that is `ahead` by so many ms has the wrong date, or has passed a deadline too early.

        A clock that has drifted, or two phones in the wrong time zone, must not stop a council for weeks.
        """
        now = self._service.clock()
        return ahead > DAY_MS or any(
            now - ahead < one.current.deadline <= now for one in council.ballot_box.running.values()
        )

    def _is_awaiting_date(self, council: Council) -> bool:
        """Return whether a ballot of a sole teller would still be open if its days off were only a wrong clock."""
        gap = None if self._clock is None else self._clock.find_unconfirmed_gap()
        if gap is None:
            return False
        (off, on) = gap
        now = self._service.clock()
        return any(
            self._find_beginning(ballot) < on and now - (on - off) < ballot.current.deadline <= now
            for ballot in self._list_own_ballots(council)
            if off < ballot.current.deadline
        )

    def _list_own_ballots(self, council: Council) -> list[Ballot]:
        """Return the running ballots that this teller counts alone."""
        return [one for one in council.ballot_box.running.values() if one.tellers == (self._key,) and one.accepted()]

    def _find_beginning(self, ballot: Ballot) -> int:
        """Return when a ballot, or its current extension, began at the earliest, in ms since 1970."""
        if ballot.current.number == 0:
            return self.arrivals.find(ballot.id) or 0
        return ballot.current.deadline - 1000 * ballot.charter.durations.extension

    def _review_hold(self, council: Council) -> bool:
        """Return whether the teller is held in a council, and log it when that begins or ends."""
        hold = self.find_hold(council.id)
        if hold is not None and council.id not in self._held_councils:
            log.warning("No vote ends in %s, because %s.", council.charter.name, hold)
            self._held_councils.add(council.id)
        elif hold is None and council.id in self._held_councils:
            log.info("Votes end again in %s.", council.charter.name)
            self._held_councils.discard(council.id)
        return hold is not None

    def apply_hold(self, council: Council) -> bool:
        """Return whether the teller is held in a council. If so, keep timely what most members call so.

        Only a sole teller does that. Otherwise the others list these votes.
        """
        if self._members is None or self._clock is None:
            return False
        self._members.review_dispute(council)
        if self._members.has_agreed(council):
            self._clock.confirm_gap()
        if not self._review_hold(council):
            return False
        members_time = self._service.clock() + (self._members.find_offset(council) or 0)
        ballots = sorted(self._list_own_ballots(council), key=lambda one: one.current.deadline, reverse=True)
        corrections = {  # A revocation concerns every ballot, so the earliest deadline comes last, and prevails.
            operation: ballot.current.deadline - 1
            for ballot in ballots
            if members_time < ballot.current.deadline
            for operation in _list_deciding_operations(council, ballot)
            if (self.arrivals.find(operation) or 0) >= ballot.current.deadline
        }
        if corrections:
            self.arrivals.correct(corrections)
        return True

    def is_disputed(self) -> bool:
        """Return whether the teller is held in any council, or most members of one contradict its clock."""
        members = self._members
        return members is not None and any(
            self.find_hold(id) is not None or members.find_offset(council) is not None
            for id, council in self._service.councils.items()
        )

    def describe_offset(self) -> str | None:
        """Return a clause which warns that this clock is far from those of most members or nodes, or None.

        A clock that holds the teller is left to `find_hold`.
        """
        members = self._members
        for id, council in self._service.councils.items():
            offset = None if members is None or self.find_hold(id) is not None else members.find_offset(council)
            if offset is not None:
                direction, effect = ("behind", "late") if offset > 0 else ("ahead of", "early")
                return (
                    f"{DOUBT_PREFIX} is {format_duration(abs(offset) / 1000)} {direction} those of most members who "
                    f"were here recently, so votes may end too {effect}; correct it with '{SET_CLOCK}'"
                )
        return self.clocks.describe_own_offset()

    def handle_clock_offset(self, peer: bytes, offset_ms: int) -> None:
        """Record that a peer's clock is ahead of this node's by at least `offset_ms`. Negative if it is behind."""
        self.clocks.note_offset(peer, offset_ms)
        for id, council in self._service.councils.items():
            if (owner := _find_owner(council, peer)) is not None:
                self.handle_member_clock(id, owner, self._service.clock() + offset_ms)
            problem = self.find_clock_problem(id)
            if problem is not None and id not in self._clock_problems:
                log.error("The teller abstains: %s.", problem)
                self._clock_problems.add(id)
            elif problem is None and id in self._clock_problems:
                log.info(
                    "This clock agrees with those of the other tellers again. The teller continues in %s.",
                    council.charter.name,
                )
                self._clock_problems.discard(id)

    def find_clock_problem(self, council: bytes) -> str | None:
        """Return a clause which says that this teller takes no part in a council's ballots because its clock is wrong.

        Return None if it takes part.
        """
        loaded = self._service.councils.get(council)
        offset = None if loaded is None or not self._is_concerned(loaded) else self._find_clock_offset(loaded)
        if offset is None:
            return None
        direction = "behind" if offset > 0 else "ahead of"
        return (
            f"this computer's clock is {abs(offset) // 1000} seconds {direction} those of the other tellers, so its teller takes no "
            f"part in votes; correct it with '{SET_CLOCK}'"
        )

    def _find_clock_offset(self, council: Council) -> int | None:
        """Return how far the other tellers' clocks are ahead of ours (ms), if most differ by more than a minute.

        The result is negative if they are behind, and None if at least half of them agree with ours.
        """
        return self.clocks.find_offset(self.list_colleagues(council))

    def list_colleagues(self, council: Council) -> set[bytes]:
        """Return the nodes of the tellers with which this one signs epochs or counts a ballot.

        A teller that only has keys left to delete gets those of all others.
        """
        head = council.head
        teams = {tuple(teller.key for teller in head.tellers)}
        if head.former or not any(teller.key == self._key for teller in head.tellers):
            teams |= {ballot.tellers for ballot in council.ballot_box.running.values() if ballot.accepted()}
        keys = {key for team in teams if self._key in team for key in team} or head.serving()
        return set(head.map_teller_nodes(keys - {self._key}).values())

    def note_running(self) -> None:
        """Let the clock record that this node is on."""
        if self._clock is not None:
            self._clock.note_running()

    def time_operations(self, council: bytes, operations: Sequence[bytes]) -> list[tuple[bytes, int]]:
        """Return the arrival times to save for new operations of a council, as (operation, ms since 1970).

        Empty if this teller needs none in that council, or if its clock cannot be trusted now.
        """
        loaded = self._service.councils.get(council)
        if loaded is None or not self._is_concerned(loaded):
            self.arrivals.note_gap(council)  # A former teller can be appointed again.
            return []
        if self._clock is not None:
            self._clock.save_time()
        if self._has_own_future_signature(loaded, operations):
            self._contradicted_councils.add(council)
        if council in self._contradicted_councils or not self.is_trusted(loaded):
            self.arrivals.note_gap(council)
            return []
        if self._unset_clock is not None:
            self._unset_clock.note_arrivals(loaded, operations)
        now = self._service.clock()
        return [(operation, now) for operation in operations]

    def _has_own_future_signature(self, council: Council, operations: Sequence[bytes]) -> bool:
        """Return whether this teller signed one of these operations at a time that its clock has not reached yet."""
        dag = council.dag
        limit = self._service.clock() + MAX_OFFSET_MS
        rows = [row for row in map(dag.rows.get, operations) if row is not None and dag.time[row] > limit]
        return any(council.standings.all[dag.standing[row]].key == self._key for row in rows)

    def is_trusted(self, council: Council) -> bool:
        """Return whether the clock may date the arrivals in a council."""
        if self.is_astray(council) or self.find_doubt() is not None:
            return False
        # The supposed copy may be this teller before a restore, whose clock is now behind.
        if not self._has_heard_copy(council.id):
            return True
        return self._clock is not None and self._clock.is_synchronised()

    def complete_times(self, council: Council) -> None:
        """Correct a council's arrival times, and add missing ones. Call this only while the clock is trusted."""
        if self._unset_clock is not None and (corrections := self._unset_clock.take_corrections(council.id)):
            self.arrivals.correct(corrections)
        self.arrivals.complete(council, self._service.clock())

    def is_astray(self, council: Council) -> bool:
        """Return whether other clocks contradict this one, so that nothing may be signed that depends on the time."""
        return self._find_clock_offset(council) is not None

    def find_doubt(self) -> str | None:
        """Return a sentence which says how the clock has jumped, or None if there is no such doubt."""
        return None if self._clock is None else self._clock.find_doubt()

    def has_problem(self) -> bool:
        """Return whether the clock is in doubt, or the other tellers of any council contradict it."""
        return bool(self._clock_problems) or self.find_doubt() is not None

    def has_leapt(self) -> bool:
        """Return whether the clock has jumped since the last call."""
        return self._clock is not None and self._clock.has_leapt()

    def get_certain_time(self, council: Council) -> int | None:
        """Return a time that has certainly passed (ms since 1970), or None if the service's clock is trusted.

        For one of several tellers, it is 0 until a time server or another node has confirmed the date.
        """
        if self._clock is None:
            return None
        is_confirmed = self._clock.is_synchronised() or self.clocks.has_agreed(council.head.listed())
        return self._clock.get_certain_time() if is_confirmed or not self.list_colleagues(council) else 0

    def may_be_unset(self, council: bytes) -> bool:
        """Return whether the computer seems to have started in the past, so that no vote may be confirmed yet."""
        return self._unset_clock is not None and self._unset_clock.is_suspected(council)

    def accept_time(self) -> None:
        """Treat the clock as correct, because a person has confirmed it."""
        if self._clock is not None:
            self._clock.accept_time()
        if self._unset_clock is not None:
            self._unset_clock.end_wait()
        if self._members is not None:
            self._members.confirm(list(self._service.councils))

    def handle_saved(self, council: bytes) -> None:
        """Record that the operations last passed to `time_operations` are saved."""
        self._contradicted_councils.discard(council)


def _list_deciding_operations(council: Council, ballot: Ballot) -> list[bytes]:
    """List the operations whose arrival before a ballot's deadline decides which of its votes count."""
    departures = [id for causes, _ in council.parted().values() for id in causes]
    appointments = ballot.proxies.kept if isinstance(ballot, ItemBallot) else ()
    return [
        *ballot.list_votes(),
        *appointments,
        *departures,
        *council.ballot_box.revocations,
        *council.ballot_box.rekeyed,
    ]


def _find_owner(council: Council, node: bytes) -> Membership | None:
    """Return the one member for whom a node's clock speaks, or None. Those of its tellers speak for a commune."""
    people = [one.membership for one in council.head.members.values() if node in one.nodes]
    seats = [Membership(id) for id, link in council.head.seats.items() if any(node == one for _, one in link.tellers)]
    return min(people + seats, default=None)
