"""Take in, save and publish the operations of one node's councils.

    bytes -> operation (canonical?) -> signature -> council (deps, depth, standing, epoch)
          -> store -> events -> push, API, page, command

An operation names those on which it builds (`deps`), and the latest epoch that its author knew (`epoch`). `standing` is
the author's right to write. The checks and their order are the same for everyone. What is reported as accepted is on
disk, and nothing is shown to a peer or a reader before it is saved. If the disk fails, the service accepts nothing
more, and the node stops with a sentence that says why.
"""

from collections.abc import Callable, Container, Iterable, Sequence, Set
from math import inf
from secrets import token_hex
from typing import Final, TypeAlias, TypeGuard

import trio

from folkmoot.engine.councils import branch_choice, state_cache, verified_votes
from folkmoot.engine.councils.abandoned_copies import delete_abandoned_copies, list_erased_operations
from folkmoot.engine.councils.background_work import BackgroundWorker
from folkmoot.engine.councils.batch_intake import BatchIntake
from folkmoot.engine.councils.council_reader import CouncilReader
from folkmoot.engine.councils.count_wait import CountWait
from folkmoot.engine.councils.decoding import IncomingOperation, decode_incoming
from folkmoot.engine.councils.disk_shares import DiskShares
from folkmoot.engine.councils.disk_writer import DiskWriter
from folkmoot.engine.councils.event_feed import AttachmentsArrived, EventFeed, EventSubject, Subscription
from folkmoot.engine.councils.join_requests import JoinRequests, find_earlier_request
from folkmoot.engine.councils.lost_devices import list_lost_nodes
from folkmoot.engine.councils.lost_removals import LostRemovals
from folkmoot.engine.councils.operation_observers import OperationObserver
from folkmoot.engine.councils.own_passes import OwnPasses
from folkmoot.engine.councils.reading_passes import ReadingPasses
from folkmoot.engine.councils.replay import ReportProgress
from folkmoot.engine.councils.seat_applications import SeatApplications
from folkmoot.engine.councils.signature_pool import JOB_SIZE, SignaturePool
from folkmoot.engine.councils.submission_result import AlreadyStored, Outcome, Rejected
from folkmoot.engine.councils.teller_consent import (
    GROUP_NONCE_PREFIX,
    RESTORED_FACT,
    is_open_offer,
    may_be_lost_in_restore,
)
from folkmoot.engine.councils.teller_key_answers import TellerKeyAnswers
from folkmoot.engine.councils.unlisted_keys import UnlistedKeys
from folkmoot.engine.councils.validation import BUNDLE_SOURCE, OperationValidator, ReceiptTimer, UnsavedChange
from folkmoot.engine.storage.metadata import JoinState, PendingJoin
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import Refused, StoreFailed
from folkmoot.support.gc_pause import paused_gc
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import MAX_LIMBO, Council
from folkmoot_protocol.council.epoch.teller_owners import list_text_readers
from folkmoot_protocol.council.operation_outcomes import AttachmentsErased
from folkmoot_protocol.council.operations.kinds import Found, parse_body
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import OperationId, format_operation_id
from folkmoot_protocol.log.operation import Content, Envelope, Operation, decode_envelope

_MAX_UNFLUSHED_SECONDS: Final = 1.0
"""The longest time, in seconds, for which a large intake goes on before waiting until its data is on disk."""
_MAX_STEP: Final = 0.05
"""The longest time, in seconds, for which operations are inserted before other tasks can run.

The cost of a database commit is small in comparison.
"""
_CountWaitFinder: TypeAlias = Callable[[Council, Ballot], CountWait | None]
_UnlistedKeysFinder: TypeAlias = Callable[[Council], Iterable[UnlistedKeys]]


class CouncilService(CouncilReader):
    """The councils of one node: validates, saves and publishes their operations.

    `clock` returns the time in ms since 1970. `node` is this node's key, `teller` its teller's public key.
    `signature_pool` verifies signatures of large batches; with None, this process does it alone.

    Call `load` before anything else. Use the service in a single trio loop. Nothing here blocks for longer than it
    takes to save a few thousand operations.
    """

    def __init__(
        self,
        store: Store,
        clock: Callable[[], int],
        node: bytes,
        teller: bytes | None = None,
        *,
        signature_pool: SignaturePool | None = None,
        faults: FaultCounter | None = None,
    ) -> None:
        super().__init__(store)
        self.disk = DiskWriter(store)
        self.faults = faults or FaultCounter()
        """Counts the faults of single parts of the node, while the others go on."""
        self._signature_pool = signature_pool or SignaturePool(0)
        self.node = node
        self.teller = teller
        self.clock = clock
        self._earliest_clock = clock
        self._count_wait_finder: _CountWaitFinder = lambda council, ballot: None
        self._unlisted_keys_finder: _UnlistedKeysFinder = lambda council: ()
        shares = DiskShares(node, store.measure_free, self._read_clock)
        self._validator = OperationValidator(store, self._stored, self._add_council, self._is_expected, shares)
        self._full_limbos: set[bytes] = set()
        self._text_readers: dict[bytes, CachedValue[set[bytes]]] = {}
        self._feed = EventFeed()
        self._observers: list[OperationObserver] = []
        self._join_requests = JoinRequests(store, self.signal_change)
        self._failed_operations: dict[OperationId | None, Rejected] = {}
        """Operations that caused an error in this program since its start."""
        self._is_retrying = False  # Whether an operation that raised an error is being retried.
        self.background_worker = BackgroundWorker()
        """Runs computations that take seconds, such as proofs of secret votes, before the operations that need them."""
        self.peer_branches = branch_choice.PeerBranches()
        self.passes = ReadingPasses(store, self._read_clock)
        self.own_passes = OwnPasses(store, self.councils, node, self._read_clock, self.signal_change)
        self.lost_removals = LostRemovals(store, self.signal_change)
        self.teller_keys = TellerKeyAnswers(store, node, teller, self.signal_change)
        self.seat_applications = SeatApplications(self.signal_change)
        """Applications for seats in these councils that no member has entered in the log yet."""
        self.changed = trio.Event()
        """Set at the next change of anything that this class shows, and then replaced by a new event."""
        self.state_id = token_hex(8)
        """Identifies the state that this class shows. It differs after each change and each start."""

    # Starting

    def load(self, report: ReportProgress | None = None) -> int:
        """Load the councils from the store, and return the number of operations.

        Signatures were verified before saving, and are not verified again (`moot verify` does that). Raises `Refused`
        if the saved data is inconsistent.

        report: called repeatedly while the logs are read.
        """
        count = self._load_councils(report=report)
        self._join_requests.load()
        self.passes.load()
        self.own_passes.load()
        # The node may have stopped right after an epoch granted a request, or may follow another branch now.
        self._settle_join_requests(self._councils)
        self._delete_leftover_copies()
        return count

    def _delete_leftover_copies(self) -> None:
        """Delete the copies and names of what is erased, which an older program or another branch may have kept."""
        batch = StoreBatch()
        for stored in self._stored.values():
            edits = stored.council.fold.list_derived_erasures()
            awaited = stored.select_incomplete(edit.operation for edit in edits)
            leftovers = [
                edit
                for edit in edits
                if edit.operation in awaited or any(stored.find_attachment(edit.operation, one) for one in edit.indices)
            ]
            stored.apply_deletions(leftovers, batch)
            if stored.council.choices:
                delete_abandoned_copies(stored, self._store, list_erased_operations(stored.council))
        if batch.erased:
            self.disk.save(batch)

    # Callbacks of the parts that are built on this service

    def set_receipt_timer(self, timer: ReceiptTimer) -> None:
        """Set the callback that decides which arrival times to save with new operations.

        This node's teller needs these times to count votes.

        timer: takes a council's id and the ids of its new operations, and returns `(operation id, time in ms)` pairs.
        """
        self._validator.receipt_timer = timer

    def set_earliest_clock(self, clock: Callable[[], int]) -> None:
        """Set the callback behind `earliest_clock`. The teller does, since it compares clocks."""
        self._earliest_clock = clock

    def set_count_wait_finder(self, finder: _CountWaitFinder) -> None:
        """Set the callback behind `find_count_wait`. See `LastMinute`."""
        self._count_wait_finder = finder

    def set_unlisted_keys_finder(self, finder: _UnlistedKeysFinder) -> None:
        """Set the callback behind `list_unlisted_keys`. The part that receives such keys does, such as the hall."""
        self._unlisted_keys_finder = finder

    def earliest_clock(self) -> int:
        """Return the time for the ends of votes only, in ms. Without a callback, it is this node's own.

        It is the time of most other nodes if that is earlier, and this node's clock may be ahead.
        """
        return self._earliest_clock()

    def find_count_wait(self, council: Council, ballot: Ballot) -> CountWait | None:
        """Return what this node's teller waits for before it closes a ballot. Without a callback, None."""
        return self._count_wait_finder(council, ballot)

    def list_unlisted_keys(self, council: Council) -> Iterable[UnlistedKeys]:
        """Return the new keys of members that are waiting on this node. Without a callback, there are none."""
        return self._unlisted_keys_finder(council)

    # Readers

    def _read_clock(self) -> int:
        return self.clock()

    def list_locked_out(self, council: Council) -> frozenset[bytes]:
        """Return the other nodes that get nothing of a group, not even their removal, as a lost device added them."""
        return list_lost_nodes(self._councils, council) - {self.node}

    def list_readers(self, council: Council) -> frozenset[bytes]:
        """Return the nodes that a council lists, and those with a reading pass. A borrowed log is not lent on.

        Those that are locked out of a group are left out.
        """
        entitled = self.passes.list_entitled(council)
        if locked_out := self.list_locked_out(council):
            entitled -= locked_out
        if self.node not in entitled:
            return entitled | {self.node} if self.own_passes.has_pass(council.id) else entitled
        return entitled | holders if (holders := self.passes.list_holders(council)) else entitled

    def may_read(self, council: Council, node: bytes) -> bool:
        """Return whether a node may get a council's log now."""
        return council.charter.visibility == "public" or node in self.list_readers(council)

    def list_partners(self, council: Council) -> frozenset[bytes]:
        """Return the readers to which to send news. For a borrowed log, only those that have accepted the pass."""
        if council.id not in self.own_passes.list_borrowed():
            return self.list_readers(council)
        answers = self.own_passes.answers.get(council.id, {})
        return self.passes.list_entitled(council) & {peer for peer, verdict in answers.items() if verdict == "ok"}

    def can_read_texts(self, council: bytes, node: bytes) -> bool:
        """Return whether a node that gets a council's log also gets what members wrote, and not only what it counts.

        Whatever sends a council's texts to another node asks this. One with a pass gets them, whoever owned it before.
        """
        state = self._councils.get(council)
        if state is None:
            return True
        if self.lost_removals.is_withheld(state, node):
            return False
        if state.charter.visibility == "public":
            return True
        cached = self._text_readers.setdefault(council, CachedValue())
        readers = cached.of((state.head,), lambda: list_text_readers(state.head, state.branch.links))
        return node in readers or node in self.passes.list_holders(state)

    # Branches

    def has_signed_next_epoch(self, council: Council) -> bool:
        """Return whether this node's teller has signed an epoch after the latest, which the log is about to get."""
        return self._store.load_signed_epoch(council.id, council.head.number + 1, council.head.digest) is not None

    def find_baseless_epoch(self, council: bytes) -> int | None:
        """Return the number of an epoch that the tellers signed but that does not follow from the log.

        None if this node has seen no such epoch, or if the council has reached that number since.
        """
        number = self._validator.baseless_epochs.get(council, 0)
        return number if number > self._stored[council].council.head.number else None

    def find_unknown_rules(self, council: bytes) -> str | None:
        """Return the versions of the rules that a council has chosen but this program does not know, or None.

        None again once another epoch follows, since the members can void that choice by replacing the tellers.
        """
        number, rules = self._validator.unknown_rules.get(council, (0, None))
        return rules if number == self._stored[council].council.head.number else None

    def note_unknown_rules(self, council: bytes, rules: str) -> None:
        """Remember that a council has chosen versions of the rules that this program does not know."""
        self._validator.unknown_rules[council] = self._stored[council].council.head.number, rules

    def choose_branch(self, council: bytes, digest: bytes) -> int:
        """Choose the branch that contains the epoch `digest`, effective at the next start.

        Returns the epoch's number. Raises `Refused` if this node has not seen such an epoch.
        """
        self.disk.check()
        return branch_choice.save_choice(self._store, council, self.list_rivals(council), digest)

    def switch_branch(self, council: bytes, digest: bytes) -> None:
        """Switch at once to the branch that contains the epoch `digest`.

        Raises `Refused` if this node has not seen such an epoch. No other task runs during the change. All subscribers
        are notified to read the whole state again.
        """
        self.choose_branch(council, digest)
        self._reload_councils({council})
        self._delete_leftover_copies()
        self._validator.baseless_epochs.pop(council, None)
        self._validator.unknown_rules.pop(council, None)
        self._settle_join_requests([council])
        self.peer_branches.forget(council)
        self.stay_on_branch(council)
        self._feed.mark_missed()
        self.signal_change()

    def stay_on_branch(self, council: bytes) -> None:
        """Record that the user knows about the other branches seen so far, and stays on this one.

        A branch is one of several conflicting histories of a council.
        """
        self.disk.check()
        branch_choice.save_seen_rivals(self._store, council, self.list_rivals(council))

    # Incoming operations

    async def submit(self, envelopes: Sequence[bytes], source: bytes | None = None) -> list[Outcome]:
        """Insert encoded operations, given in any order, and return an outcome for each.

        Accepted ones are then on disk.

        An operation that founds a council is accepted from a local user, or from a peer if this node follows the
        council or agreed to be its teller. Raises `StoreFailed` if the disk fails.

        source: the node key of the peer that sent them, `BUNDLE_SOURCE`, or None for a local user.
        """
        if len(envelopes) <= JOB_SIZE:
            await trio.lowlevel.checkpoint()
            decoded = decode_incoming(envelopes)
            validity = [item.operation.signed() if self._is_new(item) else None for item in decoded]
            # A local batch is inserted in one step. Otherwise this node's teller could act on only part of it.
            step = inf if source in (None, BUNDLE_SOURCE) else _MAX_STEP
            return await self._insert_in_steps(list(zip(decoded, envelopes, validity, strict=True)), source, step=step)
        with self.open_intake(source) as intake:
            return [*await intake.put(envelopes), *await intake.finish()]

    def submit_at_once(self, envelopes: Sequence[Envelope]) -> list[Outcome]:
        """Do what `submit` does for a local user, in one transaction, before any other task can change the council."""
        return self._insert_and_save([(one, one.encode(), one.operation.signed()) for one in envelopes], None)

    def predict_outcome(self, envelope: bytes) -> Outcome | Refusal | None:
        """Return what would happen to an operation if a local user submitted it, without keeping it.

        The result is an `Outcome` if it would not be inserted into the log, a `Refusal` if it would be inserted without
        effect, and None if it would take effect. Raises `Malformed` if `envelope` is not an operation, and `Refused`
        for operations that only tellers sign.
        """
        self.disk.check()
        return self._validator.predict_outcome(decode_envelope(envelope))

    def compute_read_delay(self, council: bytes, peer: bytes) -> float:
        """Return how many seconds to wait before reading more data about a council from a peer.

        This is 0, unless the peer belongs to a member who has used up the storage that the council's charter allows.
        """
        stored = self._stored.get(council)
        return 0.0 if stored is None else stored.quota.compute_read_delay(peer, trio.current_time())

    def expect_operations(self, count: int) -> None:
        """Announce that about `count` operations are about to be submitted, so that other cores can verify them."""
        self._signature_pool.expect_operations(count)

    def open_intake(self, source: bytes | None = None, expected_count: int = 0) -> BatchIntake:
        """Return a context for submitting about `expected_count` operations in parts, without waiting for each part.

        source: the node key of the peer that sends them, or None for a local user.
        """
        self.expect_operations(expected_count)
        settled = trio.current_time()

        async def take(operations: Sequence[IncomingOperation]) -> list[Outcome]:
            nonlocal settled
            outcomes = await self._insert_in_steps(operations, source, step=_MAX_STEP, settled=False)
            now = trio.current_time()
            if now - settled > _MAX_UNFLUSHED_SECONDS:
                settled = now
                self.disk.flush()
            return outcomes

        return BatchIntake(self._signature_pool, self._list_known_ids, take, self.disk.flush)

    def _list_known_ids(self, council: bytes) -> Container[bytes]:
        """Return the ids of all operations of a council that are on this node."""
        state = self._councils.get(council)
        return () if state is None else state.dag.rows

    def _is_new(self, item: Envelope | Rejected) -> TypeGuard[Envelope]:
        """Return whether an operation's signature has to be verified.

        That is the case if its council is on this node, but the operation itself is not.

        item: the decoded operation, or the reason why it could not be decoded.
        """
        if isinstance(item, Rejected):
            return False
        council = self._councils.get(item.operation.council)
        return council is not None and item.operation.id not in council

    async def _insert_in_steps(
        self, operations: Sequence[IncomingOperation], source: bytes | None, *, step: float, settled: bool = True
    ) -> list[Outcome]:
        """Insert and save operations in steps of about `step` seconds, so that other tasks can run in between.

        Return their outcomes.

        source: the peer that sent them, or None for a local user.
        settled: whether to wait until they are on disk.
        """
        outcomes: list[Outcome] = []
        time_limit: float | None = step
        while True:
            change = self._begin_change(time_limit)
            outcomes += self._insert_and_save(operations[len(outcomes) :], source, settled=settled, change=change)
            for envelope, data, origin in change.deferred:
                await self._insert_in_steps([(envelope, data, True)], origin, step=step, settled=settled)
            if len(outcomes) == len(operations):
                return outcomes
            if change.work is None:
                await trio.lowlevel.checkpoint()
                continue
            with self.faults.isolate("arrivals", "long work") as attempt:
                await self.background_worker.advance(change.work)
            if attempt.fault is not None:
                time_limit = None  # Retry inline, which finds and rejects the operation that causes the error.

    def _begin_change(self, time_limit: float | None = None) -> UnsavedChange:
        return UnsavedChange(
            has_subscribers=self._feed.has_subscribers(), has_observers=bool(self._observers), time_limit=time_limit
        )

    @paused_gc()
    def _insert_and_save(
        self,
        operations: Sequence[IncomingOperation],
        source: bytes | None,
        *,
        settled: bool = True,
        change: UnsavedChange | None = None,
    ) -> list[Outcome]:
        """Insert and save operations, and return their outcomes.

        No other task runs in between, so none can see unsaved changes.

        source: the peer that sent them, or None for a local user.
        settled: whether to wait until they are on disk.
        change: collects what to save; None for a new one.
        """
        self.disk.check()
        if self._failed_operations:
            operations = [
                (self._failed_operations.get(_get_operation_id(item), item), data, signed)
                for item, data, signed in operations
            ]
        change = change or self._begin_change()
        try:
            outcomes = self._validator.insert_operations(operations, source, change)
            change.batch.arrived = self.clock()
            self.disk.save(change.batch, wait_for_disk=settled)
            for council, events in change.events:
                if self._councils[council].choices:
                    erased = [event.operation for event in events if isinstance(event, AttachmentsErased)]
                    delete_abandoned_copies(self._stored[council], self._store, erased)
        except StoreFailed as error:
            raise self.disk.record_failure(error) from error
        except Exception as bug:  # noqa: BLE001  # A member's input must never stop the node.
            return self._retry_one_by_one(operations, source, bug)
        except BaseException:  # After an interruption, the state in memory may be ahead of the disk.
            self.disk.record_failure(
                StoreFailed(
                    "The program failed while it was saving an operation. Nothing more is saved until the node is restarted."
                )
            )
            raise
        self._notify_observers(change)
        return outcomes

    def _retry_one_by_one(
        self, operations: Sequence[IncomingOperation], source: bytes | None, error: Exception
    ) -> list[Outcome]:
        """Retry operations one by one after inserting them raised `error`, and reject the one that causes it.

        The cause may also be an operation that was waiting for one of these. The state in memory may be ahead of the
        disk, so the councils are loaded again.

        source: the peer that sent them, or None for a local user.
        """
        self._reload_councils({item.operation.council for item, _, _ in operations if isinstance(item, Envelope)})
        if len(operations) > 1:
            return [outcome for operation in operations for outcome in self._insert_and_save([operation], source)]
        if not self._is_retrying:
            # The error may have come from an operation that was waiting for this one. The reload has dropped that
            # operation, so retry once. The next sync fetches it again.
            self._is_retrying = True
            try:
                return self._insert_and_save(operations, source)
            finally:
                self._is_retrying = False
        id = _get_operation_id(operations[0][0])
        self.faults.record_fault("arrivals", f"the operation {'' if id is None else format_operation_id(id)}", error)
        rejection = Rejected(
            id, Refusal("mistake", "this program has an error with that operation, and leaves it out.")
        )
        if id is not None:
            self._failed_operations[id] = rejection
        return [rejection]

    def _reload_councils(self, councils: set[bytes]) -> None:
        for council in councils:
            self._stored.pop(council, None)
            self._councils.pop(council, None)
            self._validator.forget(council)
        try:
            self._load_councils(councils)
        except Exception as error:  # Whatever the cause, the node cannot go on without these councils.
            failure = StoreFailed(f"The program failed, and cannot read the data that was saved before ({error}).")
            raise self.disk.record_failure(failure) from error

    def signal_change(self) -> None:
        """Wake the tasks that wait for `changed`, because a council or other data of this node has changed."""
        self.changed.set()
        self.changed = trio.Event()
        self.state_id = token_hex(8)

    def _notify_observers(self, change: UnsavedChange) -> None:
        self.signal_change()
        with self.faults.isolate("arrivals", "checked votes"):
            verified_votes.save_verified_votes(self._store, self._councils, change.events)
        for observer in self._observers:
            with self.faults.isolate("arrivals", type(observer).__name__):
                if change.arrivals:
                    observer.handle_saved(change.arrivals)
                for council, source in sorted(change.incomplete_councils, key=repr):
                    observer.handle_missing(council, source)
                for completed in change.completed_operations:
                    observer.handle_attachment(*completed)
        self._feed.publish(change.events)
        self._settle_join_requests(change.changed)

    def _settle_join_requests(self, councils: Iterable[bytes]) -> None:
        """Mark this node's pending requests to join `councils` as admitted if the councils have granted them."""
        for council in councils:
            self._join_requests.settle_granted(self._councils[council], self.node)

    async def add_attachment(
        self, council: bytes, operation: bytes, index: int, content: Content, source: bytes | None = None
    ) -> Refusal | None:
        """Save an attachment that arrived separately from its operation. Returns None once it is on disk.

        Otherwise returns the reason for refusing it, such as a wrong hash or a deleted attachment.

        content: the attachment.
        source: the peer that sent it, or None for a local user.
        """
        await trio.lowlevel.checkpoint()
        self.disk.check()
        stored = self._stored.get(council)
        if stored is None:
            return Refusal("unknown-operation", "this node does not have that operation.")
        batch = StoreBatch()
        refusal = stored.add_attachment(operation, index, content, batch)
        if refusal is not None:
            return refusal
        try:
            self.disk.save(batch)
        except StoreFailed as error:
            raise self.disk.record_failure(error) from error
        self.signal_change()
        for observer in self._observers:
            with self.faults.isolate("arrivals", type(observer).__name__):
                observer.handle_attachment(council, operation, source)
        if batch.contents:
            self._feed.publish([(council, [AttachmentsArrived(operation, frozenset({index}))])])
        return None

    def trim_limbo(self, council: bytes, *, at_once: bool = False) -> None:
        """Delete the operations that a council does not keep, if there were too many at the previous call too.

        The delay lets an import reach the operations that keep them. `at_once` skips it.
        """
        self.disk.check()
        stored = self._stored[council]
        if len(stored.council.dag.limbo) <= MAX_LIMBO:
            self._full_limbos.discard(council)
        elif council not in self._full_limbos and not at_once:
            self._full_limbos.add(council)
        else:
            self._full_limbos.discard(council)
            events = stored.council.trim_limbo()
            batch = StoreBatch()
            stored.apply_deletions(events, batch)
            try:
                self.disk.save(batch)
            except StoreFailed as error:
                raise self.disk.record_failure(error) from error
            self.signal_change()
            self._feed.publish([(council, events)])

    def is_waiting(self, operation: bytes) -> bool:
        """Return whether an operation has arrived but cannot be inserted yet, because it builds on a missing one."""
        return operation in self._validator.waiting

    def discard_waiting_from(self, source: bytes) -> None:
        """Drop the operations from a disconnected peer that build on missing ones. The next sync fetches them again.

        source: the peer's key.
        """
        self._validator.waiting.drop_source(source)

    def _is_expected(self, operation: Operation) -> bool:
        """Return whether to accept a new council's founding operation when a peer sends it.

        It is accepted if this node is trying to fetch that council, or if the operation contains this node's signed
        consent to be one of its tellers. Anyone can copy a consent, so `teller_consent` decides whether it counts.
        """
        awaited = self.list_councils_to_fetch()
        if operation.id in awaited or self.own_passes.has_pass(operation.id):
            return True
        try:
            body = parse_body(operation)
        except Malformed:
            return False
        if not isinstance(body, Found) or not any(
            teller.key == self.teller and teller.node == self.node and teller.proven(body.nonce)
            for teller in body.tellers
        ):
            return False
        councils = self._councils.values()
        is_for_group = self._store.load_fact(GROUP_NONCE_PREFIX + body.nonce.hex()) is not None
        if not is_for_group and is_open_offer(body.nonce, councils, awaited):
            return True
        restored_at = self._store.load_fact(RESTORED_FACT)
        if restored_at is None:
            return False
        return may_be_lost_in_restore(operation.author, body.nonce, councils, self.clock() - int(restored_at))

    # Subscriptions

    def subscribe(self, council: bytes | None = None, subjects: Set[EventSubject] | None = None) -> Subscription:
        """Subscribe to future events of one council, or of all if `council` is None.

        Each is saved before it is published.

        subjects: the types of events, and the kinds of added operations, to include; None for everything.
        """
        return self._feed.subscribe(council, subjects)

    def observe(self, observer: OperationObserver) -> None:
        """Register `observer` to be told about new operations, attachments and requests to join councils."""
        self._observers.append(observer)

    def close(self) -> None:
        """End all subscriptions to the councils' events (see `subscribe`), because the node is stopping."""
        self._feed.close()

    def save_states(self) -> None:
        """Cache the councils' states for the next start. The store may be closed already.

        After a fault or a failed write, nothing is saved: the states may be wrong, and a restart has to repair that.
        """
        if self.disk.failure_reason is None and not self.faults.counts:
            for stored in self._stored.values():
                state_cache.save_state(self._store, stored)

    # Councils that are missing on this node

    async def request_join(
        self, request: bytes, nodes: Sequence[tuple[bytes, tuple[str, ...]]]
    ) -> PendingJoin | Outcome:
        """Save a signed request to join a council, so that it is delivered to one of `nodes`.

        request: its envelope.
        nodes: (key, addresses) of each node that the ticket names.

        If this node belongs to the council and knows the ticket, the request is submitted here, and its outcome is
        returned. Raises `Refused` if the request or its signature is invalid.
        """
        await trio.lowlevel.checkpoint()
        self.disk.check()
        try:
            operation = decode_envelope(request).operation
        except Malformed as error:
            raise Refused(error.rule, error.message) from error
        council = self._councils.get(operation.council)
        # The log on a node that is no longer listed, such as that of a former member, is not sent anywhere.
        if council is not None and council.entitled(self.node) and all(dep in council for dep in operation.deps):
            earlier = find_earlier_request(council, operation)
            return (await self.submit([request]))[0] if earlier is None else AlreadyStored(earlier, council.id)
        return self._notify_fetching(self._join_requests.add_request(request, nodes))

    async def fetch_council(self, council: bytes, nodes: Sequence[tuple[bytes, tuple[str, ...]]]) -> PendingJoin | None:
        """Start to fetch a council that is public or already lists this node.

        Returns None if it is on this node already, and this node may still read its log.

        nodes: (key, addresses) of nodes that have the council.
        """
        await trio.lowlevel.checkpoint()
        self.disk.check()
        state = self._councils.get(council)
        if state is not None and self.may_read(state, self.node):
            return None
        return self._notify_fetching(self._join_requests.add_council_to_fetch(council, nodes))

    def _notify_fetching(self, pending_join: PendingJoin) -> PendingJoin:
        for observer in self._observers:
            observer.handle_pending_join(pending_join)
        return pending_join

    def list_pending_joins(self) -> list[PendingJoin]:
        """Return the requests to join councils that were made on this node, with their state."""
        return self._join_requests.list_all()

    def list_open_joins(self) -> list[PendingJoin]:
        """Return the requests to join councils that may still be accepted.

        They include refused ones if the ticket names other nodes that may accept them.
        """
        return self._join_requests.list_open()

    def list_councils_to_fetch(self) -> dict[bytes, PendingJoin]:
        """Return the councils to fetch as soon as a node provides them: council id -> request with the nodes to ask."""
        return self._join_requests.list_councils_to_fetch()

    def settle_join(self, request: bytes, state: JoinState, message: str = "", *, for_good: bool = False) -> None:
        """Save the new state of a request to join, given the request's id.

        message: explains the state to the user.
        for_good: whether to stop asking the nodes that its ticket names.
        """
        self.disk.check()
        self._join_requests.settle(request, state, message, for_good=for_good)

    def withdraw_join(self, request: bytes) -> None:
        """Delete a request to join or to fetch a council, given the request's id."""
        self.disk.check()
        self._join_requests.drop(request)

    # Data that is local to this node

    def set_petname(self, person: bytes, name: str | None) -> None:
        """Save a nickname, known only to this node, for the person with the key `person`. None deletes it."""
        self.disk.check()
        self._store.set_petname(person, name)

    def save_fact(self, name: str, value: bytes | None) -> None:
        """Save a value under a name in the node's database, or delete it if `value` is None."""
        self.disk.check()
        self._store.save_fact(name, value)


def _get_operation_id(item: Envelope | Rejected) -> OperationId | None:
    return item.id if isinstance(item, Rejected) else item.operation.id
