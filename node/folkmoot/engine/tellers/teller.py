"""A node's teller, which signs a council's epochs and counts its ballots.

It decides nothing: the contents of an epoch and the result of a ballot follow from the log, and every node checks them.
It must never sign two epochs with one number. So what it signed is on disk before anyone gets it, including this node's
own log, and after a start it first asks the others what it signed last (see `folkmoot.engine.tellers.restored_teller`).

In each council, the teller is:

    recovering  It has just started or woken, or its database may be outdated. It signs nothing until it has asked.
    stopped     A copy of it seems to run, its clock has leapt, or it had an error. `find_silence_reason` says which.
    astray      Most other tellers' or members' clocks contradict its own. It signs nothing that depends on the time.
    working     It records when operations arrive (`TellerTime`), and signs whatever `TellerTasks` finds due.

A vote becomes part of a certificate through these operations:

    teller.accept    It promises to count the ballot.
    teller.seen      It confirms votes that have arrived in time. Only its close makes them count.
    teller.close     After the deadline it lists those votes, and says whether it *attended*: whether votes could reach
                     it until the end (`LastMinute`).
    teller.propose   With prevotes and precommits, as in Tendermint, the tellers agree on the closes of at least a
                     quorum. A vote counts if more of these list it than tellers may lie. Each precommit for them signs
                     the result. If too few attended, the ballot is extended instead, while the rules allow that.
    teller.certify   One teller publishes the result with the signatures from a quorum's precommits. That is the
                     certificate. If it does not appear, the others publish it in turn.
"""

import logging
import time
from collections.abc import Callable, Collection, Sequence
from functools import partial
from typing import Final

import trio

from folkmoot.engine.councils.branch_choice import NO_NEWER_COPY
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import MissedEvents, Subscription
from folkmoot.engine.councils.operation_observers import OperationObserver, StoredOperation
from folkmoot.engine.councils.orphaned_operations import OrphanSubmitter
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.councils.teller_consent import RESTORED_FACT
from folkmoot.engine.storage.database import read_previous_digest
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.ballot_key_file import BallotKeyFile
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.closing_times import find_closing_time
from folkmoot.engine.tellers.contacts import Contacts
from folkmoot.engine.tellers.relayed_questions import check_with_parent
from folkmoot.engine.tellers.restored_teller import RUNNING_COPY_TEXT, RecoveryTimeouts, TellerRecovery
from folkmoot.engine.tellers.teller_time import TellerTime
from folkmoot.support.clock_limits import MAX_OFFSET_MS
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_node_key, format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, decode_envelope
from folkmoot_protocol.tellers.deferred_work import DeferredWork
from folkmoot_protocol.time_units import DAY_MS

log = logging.getLogger("folkmoot.teller")

_COPY_FACT_PREFIX: Final = "teller-double:"
_COPY_RUNNING: Final = b"speaks"
_CHECK_INTERVAL: Final = 20.0
"""The time, in seconds, between checks of the clock, which may be set, or have stood still while the computer slept.

This is well below `ATTENDANCE`, so that a teller that wakes before a deadline is there in time.
"""
_LONG_DOWNTIME_MS: Final = DAY_MS  # A teller that is off for longer may have been replaced.


class Teller(OperationObserver):
    """This node's teller: it signs the epochs of the councils that name its key, and counts their ballots.

    seed: the teller's private key.
    restored: whether the database is older than what this node has already sent.
    cut_off: whether the database may be that old, because the node was not stopped normally.
    clock: None to trust the service's clock.
    ballot_keys: the keys for secret ballots. If None, no secret ballot is counted.
    run_clock: a clock, in seconds, that cannot be set, and stands still during sleep. None for the system's.
    asks_parents: as in `TellerRecovery`.
    rests: whether the node exits when idle, so that its start is not that of its computer.
    """

    def __init__(
        self,
        service: CouncilService,
        store: Store,
        seed: bytes,
        *,
        restored: bool = False,
        cut_off: bool = False,
        clock: Clock | None = None,
        ballot_keys: BallotKeyFile | None = None,
        patience: RecoveryTimeouts = RecoveryTimeouts(),  # noqa: B008  # The default is immutable.
        faults: FaultCounter | None = None,
        run_clock: Callable[[], float] | None = None,
        asks_parents: bool = True,
        rests: bool = False,
    ) -> None:
        self._faults = faults or FaultCounter()
        self._failed_councils: set[bytes] = set()  # Councils in which the last attempt raised an error.
        self.key = derive_public_key(seed)
        self._service = service
        self._store = store
        self._seed = seed
        self._ballot_keys = ballot_keys
        self._run_clock = run_clock
        self.recovery = TellerRecovery(service, store, patience, run_clock or time.monotonic, asks_parents=asks_parents)
        self.check_connection: Callable[[Council, Ballot], bool | None] | None = None
        """As in `TellerTasks`, for any council. After returning None, it calls `wake`."""
        self.orphans: OrphanSubmitter | None = None
        """Adds what a repair or restore has left beside the log, which can be votes and this teller's signatures."""
        self._contacts = Contacts(service, self._request_sync, self.wake)
        self._tellerships: dict[bytes, TellerTasks] = {}
        # Councils whose log came from elsewhere, and that this teller has not served since.
        self._incoming_councils: set[bytes] = set()
        self._feed: Subscription | None = None
        self._is_working = True
        self._started_at = service.clock()
        self._time = TellerTime(
            service,
            store,
            self.key,
            clock=clock,
            run_clock=run_clock,
            rests=rests,
            is_concerned=self._is_concerned,
            has_heard_copy=self._has_heard_copy,
        )
        self.clocks = self._time.clocks
        service.set_receipt_timer(self._time_operations)
        service.set_earliest_clock(self._time.get_earliest_time)
        if restored:
            store.save_fact(RESTORED_FACT, b"%d" % service.clock())
        was_away = clock is not None and clock.downtime > _LONG_DOWNTIME_MS
        self.recovery.begin_all(self.list_councils(), restored=restored, cut_off=cut_off, away=was_away)

    @property
    def restored_at(self) -> bytes | None:
        """When this node last noticed that its database was restored or copied, or None if it never did.

        The time is in ms since 1970, as digits.
        """
        return self._store.load_fact(RESTORED_FACT)

    def list_councils(self) -> list[bytes]:
        """Return the ids of the councils in which this node is a teller."""
        return [id for id, council in sorted(self._service.councils.items()) if self._is_teller_of(council)]

    def _is_teller_of(self, council: Council) -> bool:
        return any(teller.key == self.key for teller in council.head.tellers)

    def find_silence_reason(self, council: bytes, name_of: Callable[[bytes], str] = format_node_key) -> str | None:
        """Return why this teller has stopped signing in a council, as a clause for messages to the user.

        Return None if it can sign, or only has to wait a few seconds.

        name_of: returns the name of a node, given its key.
        """
        reason = self._find_stop_reason(council, name_of)
        hold = None if reason else self._time.find_hold(council)
        return reason if hold is None else f"no vote ends, because {hold}"

    def _find_stop_reason(self, council: bytes, name_of: Callable[[bytes], str] = format_node_key) -> str | None:
        if (reason := self.recovery.describe_wait(council, name_of)) is not None:
            return reason
        if self.has_running_copy(council):
            return (
                f"{RUNNING_COPY_TEXT} and signs with its keys, or this one was restored from a copy, perhaps with a clock that was behind. "
                "So this node's teller has stopped. Stop any copy for good. If the council has split, join the sides again: moot council branch --rejoin"
            )
        if council in self._failed_councils:
            return "this program had an error there, so its teller has stopped, and tries again from time to time. The node's log has the details"
        doubt = self._time.find_doubt()
        return None if doubt is None else f"the teller has stopped, because {doubt}"

    def is_waiting_for_administrator(self, council: bytes) -> bool:
        """Return whether this teller does no work in a council until an administrator does something.

        Problems that end by themselves within minutes do not count.
        """
        return self.find_clock_problem(council) is not None or not (
            self.recovery.is_waiting_briefly(council) or self.find_silence_reason(council) is None
        )

    def has_running_copy(self, council: bytes) -> bool:
        """Return whether a second copy of this node seems to be running, judging by a council's operations.

        The main evidence is an operation that was signed with this teller's key, but not on this node. Operations from
        before a person last confirmed that no copy is running are ignored.
        """
        fact = self._store.load_fact(_COPY_FACT_PREFIX + council.hex())
        return fact == _COPY_RUNNING or self._count_foreign_epochs(council) > int(fact or b"0")

    def _has_heard_copy(self, council: bytes) -> bool:
        return self._store.load_fact(_COPY_FACT_PREFIX + council.hex()) == _COPY_RUNNING

    def _count_foreign_epochs(self, council: bytes) -> int:
        """Count the epochs of a council that suggest that another copy of this node is running.

        These are epochs in conflicting histories (branches) that were signed with this teller's key, but not on this
        node. If a person has confirmed that there is no newer copy, epochs signed with other keys are included too,
        since the members on those branches may have made another computer their teller.
        """
        if council not in self._service.councils:
            return 0
        has_no_newer_copy = self._store.load_fact(NO_NEWER_COPY + council.hex()) is not None
        count = 0
        for id, raw in self._service.list_rivals(council):
            operation = decode_envelope(raw).operation
            if operation.kind == "council.epoch" and (operation.author == self.key or has_no_newer_copy):
                signed_here = self._store.load_signed_epoch(
                    council, int(operation.body["number"]), read_previous_digest(raw)
                )
                count += signed_here is None or decode_envelope(signed_here).operation.id != id
        return count

    def handle_answered(self, council: bytes, peer: bytes) -> None:
        """Record the contact with `peer` after a sync that it started.

        If this teller is waiting to learn what it signed before a restart, sync with the peer in turn.
        """
        if council in self._service.councils:
            self._contacts.handle_answered(council, peer)
            self.recovery.handle_answered(council, peer)

    def _request_sync(self, council: bytes, peer: bytes) -> None:
        self.recovery.request_sync(council, peer)  # The node sets this later.

    def handle_synced(self, council: bytes, peer: bytes) -> None:
        """Handle the end of a sync that this node started: everything that `peer` has of the council is here now."""
        loaded = self._service.councils.get(council)
        if loaded is None:
            return
        self._contacts.handle_synced(council, peer)
        if self.recovery.handle_synced(council, peer):
            self._resume()

    def resume_signing(self, council: bytes) -> None:
        """Let the teller sign in a council again, because a person has confirmed that it is safe.

        That means that nothing is missing, no copy of this node is running, and the clock is right.
        """
        self._time.accept_time()
        if self.find_possible_sources(council) is not None:
            self._store.save_fact(NO_NEWER_COPY + council.hex(), b"")
        self._store.save_fact(_COPY_FACT_PREFIX + council.hex(), b"%d" % self._count_foreign_epochs(council))
        self.recovery.finish(council)
        self._resume()

    def find_possible_sources(self, council: bytes) -> frozenset[bytes] | None:
        """Return the nodes that may have operations which this teller signed and this node lacks.

        That can happen after a backup was restored. None if nothing seems to be missing.
        """
        return self.recovery.find_possible_sources(council) if council in self.list_councils() else None

    def confirm_no_newer_copy(self, council: bytes) -> None:
        """Record a person's confirmation that no other computer has newer data of a council than the restored backup.

        This does not confirm that the clock is right, or that no second copy of this node is running.
        """
        if self.find_possible_sources(council) is not None:
            self._store.save_fact(NO_NEWER_COPY + council.hex(), b"")
            # Foreign epochs that the restored database already has do not show that a copy is running.
            if not self._has_heard_copy(council):
                self._store.save_fact(_COPY_FACT_PREFIX + council.hex(), b"%d" % self._count_foreign_epochs(council))
            self.recovery.mark_complete(council)
            self._resume()

    def go_on_without(self, council: bytes, ids: Collection[bytes]) -> None:
        """Like `confirm_no_newer_copy`, but also give up what parent councils have, or may have.

        ids: the ids of parents that have not answered, and the digests in which lost chains of epochs end.
        """
        self.confirm_no_newer_copy(council)
        self.recovery.parents.give_up(council, ids)
        if (required := self.recovery.list_required_parents(council)) and set(required) <= set(ids):
            self.recovery.finish(council)

    def restart_on_branch(self, council: bytes) -> None:
        """Ask the other nodes again what this teller signed, after a switch to another history (branch) of the council.

        The teller may have signed operations on that branch which are not on this node.
        """
        self._tellerships.pop(council, None)
        self._time.arrivals.forget_order(council)
        self._store.save_fact(_COPY_FACT_PREFIX + council.hex(), None)
        self._store.save_fact(NO_NEWER_COPY + council.hex(), None)
        # Earlier operations from that branch do not show that a copy is running.
        self._started_at = self._service.clock()
        if council in self.list_councils():
            self.recovery.begin(council, restored=True)
        else:
            self.recovery.request_sync(council, None)  # Other nodes have the operations of that branch.

    def wake(self) -> None:
        """Let the teller look for work in all councils at once."""
        if self._feed is not None:
            self._feed.mark_missed()

    def _resume(self) -> None:
        self.wake()
        log.info("The teller no longer waits for the council's other nodes.")

    def handle_clock_offset(self, peer: bytes, offset_ms: int) -> None:
        """Record that a peer's clock is ahead of this node's by at least `offset_ms`. Negative if it is behind."""
        self._time.handle_clock_offset(peer, offset_ms)

    def handle_member_clock(self, council: bytes, member: Membership, time: int) -> None:
        """Record that a member's own clock shows `time` now, in ms since 1970. The caller has identified her."""
        if self._time.handle_member_clock(council, member, time):
            self.wake()

    def confirm_clock(self) -> None:
        """Treat the clock as right, whatever the members' clocks show, because a person has confirmed it."""
        self._time.accept_time()

    def is_clock_disputed(self) -> bool:
        """Return whether the members of any council contradict the clock, or the teller waits to hear the date."""
        return self._time.is_disputed()

    def describe_clock_offset(self) -> str | None:
        """Return a clause which warns that this clock is far from those of most members or nodes, or None."""
        return self._time.describe_offset()

    def find_clock_problem(self, council: bytes) -> str | None:
        """Return a clause which says that a wrong clock keeps this teller out of a council's ballots, or None."""
        return self._time.find_clock_problem(council)

    def _time_operations(self, council: bytes, operations: Sequence[bytes]) -> list[tuple[bytes, int]]:
        if council in operations and self._store.load_fact(RESTORED_FACT) is not None:
            # The lost database may have had this council, and this teller's signatures in it. Record that before the
            # council is saved.
            self.recovery.mark_incomplete(council)
        return self._time.time_operations(council, operations)

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Check newly saved operations for reasons to stop signing.

        The teller stops if a peer sends a recent operation signed with its own key, since a copy of this node must then
        be running. It pauses if the log of an existing council that names it as a teller begins to arrive, until other
        nodes have sent what it signed there before.
        """
        for arrival in arrivals:
            self._time.handle_saved(arrival.council)
            is_local_founding = arrival.id == arrival.council and arrival.source is None
            if (
                is_local_founding
                and arrival.council not in self._service.list_councils_to_fetch()
                and self._is_founded_after_restore(arrival)
            ):
                self.recovery.finish(arrival.council)  # It was just founded here, so nothing was signed yet.
            elif arrival.id == arrival.council:
                self._incoming_councils.add(arrival.council)
            if arrival.source is not None and self.key in arrival.envelope:
                operation = decode_envelope(arrival.envelope).operation
                # Operations from before a copy was restored are older than this start.
                if operation.author == self.key and operation.time > self._started_at + MAX_OFFSET_MS:
                    self._store.save_fact(_COPY_FACT_PREFIX + arrival.council.hex(), _COPY_RUNNING)
                    log.error("The teller abstains: %s.", self.find_silence_reason(arrival.council))
        # A log arrives piece by piece: the epoch that names this teller may come long after the founding.
        sources = {arrival.council: arrival.source for arrival in arrivals}
        for council in sorted(self._incoming_councils & sources.keys()):
            if self._is_teller_of(self._service.get_council(council)):
                self._incoming_councils.discard(council)
                is_imported = sources[council] is None
                self.recovery.begin(council, coming=is_imported, known=not is_imported)

    def _is_founded_after_restore(self, founding_operation: StoredOperation) -> bool:
        """Return whether a council was founded after this node's database was last restored from a copy.

        True if the database was never restored. The log of an older council comes from a backup or another file.

        founding_operation: the council's first operation.
        """
        restored_at = self._store.load_fact(RESTORED_FACT)
        return restored_at is None or decode_envelope(founding_operation.envelope).operation.time >= int(restored_at)

    async def run(self) -> None:
        """Do the teller's work in all councils until cancelled: sign their new epochs, and count ballots.

        It wakes when a council changes or a deadline passes. Raise `StoreFailed` if the disk fails.
        """
        with self._service.subscribe() as feed:
            self._feed = feed
            for council in sorted(self._service.councils):
                await self.sign_due_operations(council)
            while True:
                timeout = self._sleep()
                self._is_working = False
                events = await feed.wait_for_events(timeout)
                self._is_working = True
                if events is None:
                    return
                if self._tellerships:
                    self._time.note_running()
                # A deadline that has passed may belong to any council.
                check_all = not events or any(isinstance(item, MissedEvents) for item in events)
                changed = {item.council for item in events if not isinstance(item, MissedEvents)}
                for council in sorted(self._service.councils) if check_all else sorted(changed):
                    await self.sign_due_operations(council)

    @property
    def next_wake(self) -> int | None:
        """When this teller has something to do next (ms since 1970), such as at the end of a vote.

        0 while it is working, and None if it has nothing to do until new operations arrive.
        """
        wakes = (
            [0] if self._is_working else [tasks.wake for tasks in self._tellerships.values() if tasks.wake is not None]
        )
        return min(wakes, default=None)

    def _sleep(self) -> float:
        """Return how many seconds the main loop may sleep until the teller's next timed task, such as ending a ballot.

        It is at most `_CHECK_INTERVAL`, so that changes of the clock are noticed.
        """
        if self._time.has_problem():
            return _CHECK_INTERVAL
        recovery_timeout = self.recovery.finish_expired()
        wakes = [tasks.wake for tasks in self._tellerships.values() if tasks.wake is not None]
        delays = [max(0.0, (wake - self._service.clock()) / 1000) for wake in wakes]
        return min([_CHECK_INTERVAL, *delays, *([] if recovery_timeout is None else [recovery_timeout])])

    async def sign_due_operations(self, council: bytes) -> None:
        """Sign and submit everything that a council's log and the current time require of this teller.

        Examples are the next epoch after a decision, and the list of votes after a ballot's deadline.
        """
        self._failed_councils.discard(council)
        with self._faults.isolate("teller", f"the council {format_operation_id(council)}") as result:
            while (due := await self._prepare_due(council)) is not None:
                if isinstance(due, DeferredWork):
                    await self._service.background_worker.advance(due)
                    continue
                (outcome,) = await self._service.submit([due])
                if not isinstance(outcome, Accepted):
                    log.error("An operation of this node's teller was refused: %s", outcome)
                    return
        if result.fault is not None:
            self._failed_councils.add(council)
            self._tellerships.pop(council, None)  # Its state may be inconsistent after the error.

    async def _prepare_due(self, council: bytes) -> bytes | DeferredWork | None:
        """Like `_find_due`, but first complete the log from this node's own files."""
        if self.orphans is not None and self.orphans.find_unblocked() and not self.recovery.is_waiting(council):
            await self.orphans.submit_unblocked()
        return self._find_due(council)

    def _find_due(self, council: bytes) -> bytes | DeferredWork | None:
        """Return the next operation to submit in a council, or a long computation that is needed before it.

        None if nothing is due, or if the teller may not sign now.
        """
        loaded = self._service.councils.get(council)
        if council in self._tellerships:
            self._tellerships[council].wake = None  # A teller that may not sign has no reason to wake up.
        if loaded is None or not self._is_concerned(loaded):
            return None
        if self._time.has_leapt():
            # A machine that was restored from a snapshot, including its memory, can only tell by the clock's jump.
            self.recovery.begin_all(self.list_councils())
        if self.recovery.is_waiting(council) or self._find_stop_reason(council) is not None:
            if self.has_running_copy(council) and self._time.is_trusted(loaded):
                self._time.complete_times(loaded)  # The administrator may only come after a deadline.
            return None
        if self.orphans is not None and self.orphans.find_unblocked():
            self.wake()  # The wait has ended since `_prepare_due` asked, so these records still have to come first.
            return None
        is_astray = self._time.is_astray(loaded)
        if not is_astray and self._time.arrivals.follow_clock(self._service.clock()):
            self._tellerships.clear()  # Otherwise they would wait until the clock has caught up.
            self._contacts.clear()
        tasks = self._tellerships.get(council)
        if tasks is None or tasks.council is not loaded:  # The council is new, or was reloaded from disk.
            facts = _NodeFacts(self, loaded)
            keys = None if self._ballot_keys is None else _BallotKeys(self._ballot_keys, self, loaded)
            tasks = self._tellerships[council] = TellerTasks(
                loaded,
                self._seed,
                facts,
                keys=keys,
                check_connection=None if self.check_connection is None else partial(self.check_connection, loaded),
                is_watched=self.check_connection is not None,
                check_relay=partial(check_with_parent, self._service),
                has_synced=partial(self._contacts.has_synced, council),
                find_closing_time=partial(find_closing_time, self._service),
                stopwatch=self._read_stopwatch,
            )
            self._time.arrivals.note_gap(council)
        tasks.astray = self._time.apply_hold(loaded) or is_astray
        tasks.certain = self._time.get_certain_time(loaded)
        tasks.holds_receipts = self._time.may_be_unset(council)
        if not is_astray:
            self._time.complete_times(loaded)
        try:
            action = tasks.look(self._service.clock())
        except UnknownRules as error:
            log.error(
                "The council uses rules that this version does not support (%s). Install the latest version.", error
            )
            self._service.note_unknown_rules(council, str(error))
            return None
        if action is None or isinstance(action, DeferredWork):
            return action
        envelope = self._sign_action(council, action)
        if action.kind == "council.epoch" and loaded.head.charter.profile().n == 1:
            # If this node stopped after recording an operation and before submitting it, submit that one now.
            return self._store.save_signed_epoch(council, loaded.head.number + 1, envelope)
        return envelope

    def _read_stopwatch(self) -> int:
        read_seconds = self._run_clock or trio.current_time
        return round(read_seconds() * 1000)

    def _is_concerned(self, council: Council) -> bool:
        """Return whether this teller has any work in a council.

        That is the case if it is one of the council's tellers now, was one when an open ballot began, or has a ballot
        key to delete.
        """
        return (
            self._is_teller_of(council)
            or any(self.key in ballot.tellers for ballot in council.ballot_box.running.values())
            or self._has_ballot_keys(council)
        )

    def _has_ballot_keys(self, council: Council) -> bool:
        """Return whether this teller still has a key for secret ballots of a council.

        It deletes such a key when no ballot needs it any more.
        """
        key_file = self._ballot_keys
        if key_file is None or key_file.is_empty():
            return False
        return any(
            teller == self.key and key_file.secret(key) is not None
            for teller, key in council.ballot_box.keys.all.values()
        )

    def _sign_action(self, council: bytes, action: TellerAction) -> bytes:
        """Sign an action of this teller as an operation, and return its encoded envelope.

        An operation with a new epoch only builds on the operations from which that state follows. Other
        operations build on everything that is here.
        """
        dag = self._service.get_council(council).dag
        deps = action.needs if action.alone else self._service.get_heads(council, action.needs).deps
        draft = Draft(
            council=council,
            author=self.key,
            depth=1 + max(dag.depth[dag.rows[operation]] for operation in deps),
            deps=deps,
            time=self._service.clock(),
            kind=action.kind,
            body=action.body,
            contents=tuple(Content(b"", part) for part in action.parts),
        )
        return draft.signed(self._seed).encode()

    def received(self, operation: bytes) -> int | None:
        """Return when an operation first arrived on this node, in ms since 1970, or None if that was not recorded."""
        return self._time.arrivals.find(operation)

    def find_trusted_time(self, council: Council) -> int | None:
        """Return the earliest time that it may be (ms), or None while this teller must not sign by the clock there."""
        return None if self._find_stop_reason(council.id) else self._time.find_trusted_time(council)

    def is_among_others(self, council: Council) -> bool:
        """Return whether this node recently synced a council with a node that is not a teller's.

        True if the council has no such node.
        """
        others = council.head.entitled() - {teller.node for teller in council.head.tellers} - {self._service.node}
        return not others or any(self._contacts.is_recent(council.id, node) for node in others)

    def count_contacts(self, council: Council) -> int:
        """Return with how many of its fellow tellers this node has synced a council in the last ten minutes."""
        return sum(self._contacts.is_recent(council.id, node) for node in self._time.list_colleagues(council))

    def has_attachment(self, council: bytes, operation: bytes, index: int) -> bool:
        """Return whether this node has an attachment.

        index: its position among the operation's contents.
        """
        return self._service.open_attachment(council, operation, index) is not None


class _NodeFacts:
    """What a teller uses for its work apart from a council's log: when operations arrived, and its recent contacts."""

    def __init__(self, teller: Teller, council: Council) -> None:
        self._teller = teller
        self._council = council

    def received(self, operation: bytes) -> int | None:
        return self._teller.received(operation)

    def in_contact(self) -> int:
        return self._teller.count_contacts(self._council)

    def has_words(self, operation: bytes, index: int) -> bool:
        return self._teller.has_attachment(self._council.id, operation, index)


class _BallotKeys:
    """An adapter with which the code that counts a council's secret ballots saves, reads and deletes decryption keys.

    It implements `BallotKeys`.

    file: contains this teller's keys.
    teller: reports whether this node has recently synced with other nodes.
    """

    def __init__(self, file: BallotKeyFile, teller: Teller, council: Council) -> None:
        self.chance = file.chance
        self.keep = file.keep
        self.secret = file.secret
        self.forget = file.forget
        self.pledge = file.pledge
        self._teller = teller
        self._council = council

    def among_others(self) -> bool:
        return self._teller.is_among_others(self._council)
