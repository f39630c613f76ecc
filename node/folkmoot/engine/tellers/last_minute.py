"""Watch whether votes can reach this node's teller, so that it closes a ballot only after it has listened.

Each tick takes these steps:

    1. Note whether the program has run without a break, and which witnesses are there (`presence.py`).
    2. For each open ballot, find the ways by which its votes arrive (`ways.py`).
    3. Near its deadline, ask the witnesses whether they answer (`witness_questions.py`).
    4. After its deadline, add up the time listened (`listening_record.py`).

`closing_rule.py` then says whether the teller may close. Times are in ms since 1970, unless they are by `run_clock`.
"""

from collections.abc import Callable, Iterator, Sequence, Set
from dataclasses import replace
from functools import partial
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.count_wait import CLOSING_TIME_MS, CountWait, WaitReason
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.closing_rule import Closing
from folkmoot.engine.tellers.host_listening import HOSTS_WITNESSES, HostListening, list_hosted_ways, merge_presences
from folkmoot.engine.tellers.listening_record import BallotListening, RecordStore
from folkmoot.engine.tellers.presence import MINUTE_MS, REDIAL_MS, Presence, Presences
from folkmoot.engine.tellers.tally_wait import TallyWait
from folkmoot.engine.tellers.ways import (
    CALLERS,
    Surroundings,
    Way,
    find_fellows,
    find_way_to_tellers,
    get_accepted_time,
    get_start_of_use,
    is_due_above,
    list_answer_ways,
    list_nodes,
    list_ways,
)
from folkmoot.engine.tellers.witness_questions import ANSWER_MS, WitnessQuestions
from folkmoot.engine.transport import Host
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.proposed_closes import can_get_first_extension, get_latest_end
from folkmoot_protocol.council.voting.ballot import Ballot

TICK_SECONDS: Final = 1.0
_STALL_MS: Final = 2_000
"""The longest time between two ticks that is no break."""
_IDLE_SURVEY_MS: Final = 30_000
"""How often the witnesses are looked at while this node counts no ballot, and hosts no council."""
_CALL_MS: Final = MINUTE_MS + ANSWER_MS
"""For how long a page's call shows that the connection works. One call is enough for a minute of listening."""
_ASKED_BY_HOST: Final = 3
"""How many witnesses a host asks at a time. It may have hundreds, and one answer is enough."""
_SAVE_MS: Final = 600_000
_OVERTIME_SAVE_MS: Final = 15_000


class LastMinute:
    """Keeps the time for which this node's teller has listened.

    run_clock: a clock, in ms, that cannot be set, and stands still while the computer sleeps.
    is_resting: returns whether a peer exits when idle.
    wake: makes the teller ask again, and open pages show what it waits for.
    rests: whether this node exits when idle. Its host listens for it, also before its start, so it has no witnesses.
    is_simulated: whether the program that runs the node has chosen the clock. Its jumps are then no breaks. It may
        also stand still, so the teller does not wait for minutes to pass.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        store: Store,
        run_clock: Callable[[], int],
        is_resting: Callable[[bytes], bool],
        wake: Callable[[], None],
        faults: FaultCounter,
        *,
        rests: bool = False,
        is_simulated: bool = False,
    ) -> None:
        self._service = service
        self._run_clock = run_clock
        self._is_resting = is_resting
        self._wake = wake
        self._faults = faults
        self._rests = rests
        self._is_simulated = is_simulated
        self.list_gates: Callable[[], Set[bytes]] = frozenset
        """Returns the gateways and meeting points that this node uses."""
        self.list_phone_gates: Callable[[], Set[bytes]] = frozenset
        """Returns those of them through which phones send their votes."""
        self.list_local_peers: Callable[[], Set[bytes]] = frozenset
        """Returns the peers that are connected from the local network."""
        self.list_hosts_witnesses: Callable[[], Set[bytes]] | None = None
        """On a host, returns the connected nodes that can be its witnesses."""
        self.ask_host: Callable[[int], None] = lambda since: None
        """In a hosted council, makes the host call `ask_for_rooms`."""
        self.is_syncing: Callable[[bytes], bool] = lambda council: False
        self.is_timing = False
        """Whether the teller listens in overtime, so that a later tick may let a ballot end."""
        self._records = RecordStore(store, service.clock())
        self._record = self._records.record
        self._presences = Presences(self._record.witnesses)
        if rests:
            self._presences.own = Presence(seen_at=service.clock(), since=1, is_here=True)
        self._questions = WitnessQuestions(host, service.clock, self._handle_answer)
        self._local_peers: Set[bytes] = frozenset()
        self._waits: dict[bytes, WaitReason] = {}
        self._overdue: set[bytes] = set()
        self._is_answer_awaited = False
        self._called_at = 0
        self._host_proven_at = 0
        # These are by `run_clock`.
        self._ticked_at = run_clock()
        self._survey_ticked_at = self._ticked_at
        self._saved_at = self._ticked_at
        self._host_ticked_at: int | None = None

    def start(self, nursery: trio.Nursery) -> None:
        """Tick until the nursery ends."""
        self._questions.nursery = IsolatedNursery(nursery, "teller", self._faults)
        self._questions.nursery.keep_running(self._run)

    async def _run(self) -> None:
        while True:
            self.tick()
            await trio.sleep(TICK_SECONDS)

    def save(self) -> None:
        """Save the witnesses and the time listened, for this node's next start."""
        self._saved_at = self._run_clock()
        self._presences.forget_others(self._list_witnesses())
        self._records.save()

    # --- what other parts report --------------------------------------------------------------------

    def note_phone(self, is_through_gate: bool = True) -> None:
        """Record that a member's page has come from outside the local network, through the gateway or directly."""
        now = self._service.clock()
        if not is_through_gate:
            self._called_at = now
            return
        is_first = abs(now - self._record.phone_at) > _SAVE_MS
        self._record.phone_at = now
        if is_first:
            self.save()

    def _handle_answer(self) -> None:
        if self._is_answer_awaited:
            self._is_answer_awaited = False
            self._wake()

    # --- what other parts ask -----------------------------------------------------------------------

    def check_connection(self, council: Council, ballot: Ballot) -> bool | None:
        """Return None until a ballot may be closed, and then whether votes could reach the teller until its end.

        Before the deadline, the question is whether it may end early.
        """
        self.tick()  # After a stall, the teller can run before the tick does.
        closing = self._view(council, ballot)
        verdict = closing.decide()
        if verdict is None and closing.is_listening() and closing.find_wait() is None:
            self._is_answer_awaited = True
            self._ask(closing.ways, closing.proof_time)
        return verdict

    def find_wait(self, council: Council, ballot: Ballot) -> CountWait | None:
        """Return what this node's teller waits for after a ballot's deadline. None unless it is the only teller."""
        return self._view(council, ballot).find_wait() if self._is_counting(council, ballot) else None

    def has_listened_for_answers(self, council: Council, parent: Council, ballot: Ballot, closing: int) -> bool:
        """Return whether a commune's answers to a ballot above have had time to arrive after its closing time.

        This asks the witnesses, so a later call may have their answer.

        parent: the commune's own, which may be below the ballot's council.
        """
        self.tick(is_awaited=True)
        now = self._service.clock()
        wait = TallyWait(ballot, closing, now, self._presences, self.is_syncing(council.id), not self._is_simulated)
        asking = self._service.councils[ballot.council]
        if self._rests:  # It sees no other nodes between their calls.
            ways = list_hosted_ways(asking, ballot, self._presences)
            upwards = fellows = Way("connection", frozenset(), needed=0)
        else:
            around = self._look_around()
            ways = list_answer_ways(council, parent, get_start_of_use(asking, ballot), around, self._presences)
            upwards = find_way_to_tellers(parent, 1, around)
            fellows = find_way_to_tellers(council, council.charter.profile().q, around)
        chosen = wait.choose_ways(ways, upwards)
        if chosen is None or not wait.has_listened([fellows]):  # Without a quorum, no epoch would record the tally.
            return False
        needed = [*chosen, fellows]
        self._ask(needed, max(closing, now - ANSWER_MS))
        return all(way.passes(lambda peer: self._has_answered(closing, peer, wait.proof_time)) for way in needed)

    # --- a host and its councils --------------------------------------------------------------------

    def measure_for_rooms(self) -> HostListening:
        """Return how this node has listened for the councils that it hosts."""
        self.tick()
        return HostListening(
            replace(self._presences.own),
            merge_presences(self._map_outsiders().values()),
            self._questions.find_latest_proof(self._map_outsiders().keys()),
            replace(self._presences.get(CALLERS)),
            self._called_at,
        )

    def ask_for_rooms(self, since: int) -> None:
        """Ask a few witnesses for a hosted council, unless they have been asked since that time."""
        here = sorted((one.since, peer) for peer, one in self._map_outsiders().items() if one.is_here)
        self._questions.ask({peer for _, peer in here[:_ASKED_BY_HOST]}, min(since, self._service.clock()))

    def _map_outsiders(self) -> dict[bytes, Presence]:
        witnesses = self._presences.witnesses
        return {peer: witnesses[peer] for peer in witnesses.keys() - {CALLERS, *self._local_peers}}

    def note_rest(self, until: int) -> None:
        """Record that this hosted council's rest has only lasted until that time. From then on, it has had a break."""
        own = self._presences.own
        own.seen_at = min(own.seen_at, until)

    def note_host(self, listening: HostListening) -> None:
        """Take over what the host has measured. From now on, this node only listens while these calls keep coming."""
        self._host_ticked_at = self._run_clock()
        own = self._presences.own
        own.since = max(own.since, listening.program.since)
        own.back_at = max(own.back_at, listening.program.back_at)
        self._presences.witnesses[HOSTS_WITNESSES] = listening.witnesses
        self._presences.witnesses[CALLERS] = listening.callers
        self._called_at = listening.called_at
        self._host_proven_at = listening.proven_at
        self._handle_answer()

    # --- a tick -------------------------------------------------------------------------------------

    def tick(self, *, has_run: bool = False, is_awaited: bool = False) -> None:
        """Take the steps in the module's description.

        has_run: whether the program is known to have run since the last tick, as in a simulation that skips ticks.
        is_awaited: whether the caller needs to know which witnesses are there now.
        """
        now = self._service.clock()
        at = self._run_clock()
        elapsed = at - self._ticked_at
        self._ticked_at = at
        previous = self._presences.own.seen_at
        is_unbroken = self._note_running(now, has_run=has_run or self._is_simulated)
        ballots = list(self._list_ballots())
        is_busy = is_awaited or bool(ballots) or self.list_hosts_witnesses is not None
        is_due = is_busy or has_run or not is_unbroken or at - self._survey_ticked_at >= _IDLE_SURVEY_MS
        if is_due and not self._rests:
            self._survey(now, at - self._survey_ticked_at if is_unbroken else None)
            self._survey_ticked_at = at
        self._forget_ended()
        closings = [self._follow(council, one, previous, elapsed if is_unbroken else 0) for council, one in ballots]
        self._report_waits(closings)
        if at - self._saved_at >= (_OVERTIME_SAVE_MS if self.is_timing else _SAVE_MS):
            self.save()

    def _note_running(self, now: int, *, has_run: bool) -> bool:
        """Record whether this node runs, and its host listens. Return whether that was so since the last tick."""
        own = self._presences.own
        if self._host_ticked_at is not None and self._ticked_at - self._host_ticked_at > _STALL_MS:
            own.is_here = False
            return False
        # A stall, a sleep and a step of the clock all show as a gap.
        is_unbroken = own.is_here and (has_run or abs(now - own.seen_at) <= _STALL_MS)
        own.note_here(now, is_unbroken=is_unbroken)
        return is_unbroken

    def _survey(self, now: int, running_ms: int | None) -> None:
        """Record which witnesses are there. running_ms: as in `Presences.note_witnesses`."""
        self._presences.note_absences(now)
        present = self._questions.list_answering(self._list_witnesses())
        if 0 <= now - self._called_at <= _CALL_MS:
            present.add(CALLERS)
        self._local_peers = self.list_local_peers() if present else frozenset()
        self._presences.note_witnesses(now, present, self._local_peers, running_ms)

    def _follow(self, council: Council, ballot: Ballot, previous: int, running_ms: int) -> Closing:
        """Take steps 2 to 4 for a ballot, and return how it then stands.

        previous: the time of the last tick.
        running_ms: the time since then, or 0 after a break.
        """
        listening = self._get_listening(ballot)
        self._record.ballots[ballot.id] = listening
        closing = self._view(council, ballot)
        new_ways = {way.name for way in closing.ways} - listening.ways
        if new_ways and ballot.profile.n == 1:
            listening.ways |= new_ways
            self._records.save(wait_for_disk=True)  # A power cut may break the way too, and must not hide it.
        deadline = ballot.current.deadline
        if deadline - MINUTE_MS <= closing.now < get_latest_end(ballot) and closing.is_listening():
            self._ask(closing.ways, closing.now - ANSWER_MS)
        overtime = min(closing.now, get_latest_end(ballot)) - max(deadline, closing.now - running_ms)
        if overtime <= 0 or not closing.is_listening(previous):
            return closing
        listening.listened += overtime
        return replace(closing, listened=listening.listened)

    def _forget_ended(self) -> None:
        councils = self._service.councils.values()
        for id in [id for id in self._record.ballots if not any(id in one.ballot_box.running for one in councils)]:
            del self._record.ballots[id]

    def _report_waits(self, closings: list[Closing]) -> None:
        """Wake the teller and the pages if a ballot enters or leaves overtime, or now waits for something else."""
        waits = {one.ballot.id: wait.reason for one in closings if (wait := one.find_wait()) is not None}
        overdue = self._list_overdue()
        self.is_timing = "listening" in waits.values()
        if waits != self._waits or overdue != self._overdue:
            self._waits = waits
            self._overdue = overdue
            self._wake()

    def _list_overdue(self) -> set[bytes]:
        """Return the ballots whose overtime pages show, whoever counts them. No operation marks its start or end."""
        running = (one for council in self._service.councils.values() for one in council.ballot_box.running.values())
        due = [one for one in running if one.current.deadline <= self._service.clock()]
        if not due:
            return set()
        now = self._service.earliest_clock()
        return {one.id for one in due if one.current.deadline + CLOSING_TIME_MS <= now < get_latest_end(one)}

    # --- one ballot ---------------------------------------------------------------------------------

    def _list_ballots(self) -> Iterator[tuple[Council, Ballot]]:
        for council in self._service.councils.values():
            yield from (
                (council, one) for one in council.ballot_box.running.values() if self._is_counting(council, one)
            )

    def _is_counting(self, council: Council, ballot: Ballot) -> bool:
        """Return whether this node's teller has yet to close the current attempt of an accepted ballot."""
        closers = {close.teller for close in ballot.current.closes.values()}
        nodes = council.head.map_teller_nodes(set(ballot.tellers) - closers).values()
        return self._service.node in nodes and ballot.accepted()

    def _get_listening(self, ballot: Ballot) -> BallotListening:
        """Return a ballot's record. After an extension, the time listened begins anew."""
        listening = self._record.ballots.get(ballot.id, BallotListening())
        deadline = ballot.current.deadline
        return listening if listening.deadline == deadline else BallotListening(listening.ways, deadline)

    def _view(self, council: Council, ballot: Ballot) -> Closing:
        listening = self._get_listening(ballot)
        now = self._service.clock()
        return Closing(
            ballot,
            now,
            get_accepted_time(council, ballot),
            self._list_ways(council, ballot, listening.ways, now),
            self._presences,
            REDIAL_MS if self._is_simulated else listening.listened,
            self.is_syncing(council.id),
            partial(self._has_answered, ballot.current.deadline),
        )

    def _look_around(self) -> Surroundings:
        return Surroundings(
            self._service.node,
            self.list_gates(),
            self.list_phone_gates(),
            self._local_peers,
            self._record.phone_at,
            self._is_resting,
        )

    def _list_ways(self, council: Council, ballot: Ballot, earlier: Set[WaitReason], now: int) -> list[Way]:
        around = self._look_around()
        if self._rests:
            ways = list_hosted_ways(council, ballot, self._presences)
        else:
            ways = list_ways(council, ballot, around, self._presences, earlier)
        if ballot.profile.n > 1:
            fellows = [] if self._rests else [find_fellows(council, ballot, around)]  # They only call with news.
            # In an extension, the other tellers have had time to collect the votes.
            return fellows + ways if can_get_first_extension(ballot, ballot.current) else fellows
        if now >= ballot.body.deadline and is_due_above(council, ballot):
            return [way._replace(is_awaited=False) for way in ways]
        return ways

    def _list_witnesses(self) -> set[bytes]:
        """Return the possible witnesses of all councils, since any of them may appoint this node."""
        nodes = {node for council in self._service.councils.values() for node in list_nodes(council)}
        if self.list_hosts_witnesses is not None:
            nodes |= self.list_hosts_witnesses()
        return (nodes | self.list_gates() | self.list_phone_gates()) - {self._service.node}

    def _ask(self, ways: Sequence[Way], since: int) -> None:
        witnesses = {peer for way in ways for peer in way.witnesses}
        if HOSTS_WITNESSES in witnesses:
            self.ask_host(since)
        else:
            self._questions.ask(witnesses, since)

    def _has_answered(self, deadline: int, peer: bytes, since: int) -> bool:
        if peer == CALLERS:  # Pages cannot be asked, and a call before the deadline leaves its last moments in doubt.
            return self._presences.get(CALLERS).is_here and self._called_at >= min(since, deadline)
        if peer == HOSTS_WITNESSES:
            return since <= self._host_proven_at <= self._service.clock()
        return self._questions.has_answered(peer, since)
