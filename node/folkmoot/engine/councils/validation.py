"""Validate every operation, whether it comes from a local user or from a stranger.

The checks and their order are the same for everyone:

    signature -> council (deps, depth, standing, epoch) -> changes to save

`deps` are the operations on which it builds, `standing` is the author's right to write, and `epoch` is the latest epoch
that the author knew.

Most operations in a log are comments and accounting entries, which need few checks (see
`folkmoot_protocol.council.batch_insert`). Consecutive ones are inserted and saved together.
"""

from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from itertools import islice
from math import inf
from time import monotonic
from typing import Final

from folkmoot.engine.councils.branch_evidence import BranchEvidence
from folkmoot.engine.councils.decoding import IncomingOperation
from folkmoot.engine.councils.disk_shares import SHARE_USED, DiskShares
from folkmoot.engine.councils.event_feed import AttachmentsArrived, FeedEvent
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot.engine.councils.submission_result import (
    Accepted,
    AlreadyStored,
    OnOtherBranch,
    Outcome,
    Rejected,
    WaitingForDependencies,
)
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import Refused
from folkmoot_protocol import ids
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.precomputed_proofs import find_needed_proof
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.log.operation import Envelope, Operation, decode_envelope
from folkmoot_protocol.log.waiting_operations import WaitingQueue
from folkmoot_protocol.tellers.deferred_work import DeferredWork

BUNDLE_SOURCE: Final = ids.digest(b"bundle")
"""The source of operations that a local user brings from another node's log. No node has this key.

They count as local, except that one which only a peer may send counts as a peer's, since later ones may build on it.
"""

ReceiptTimer = Callable[[bytes, Sequence[bytes]], Sequence[tuple[bytes, int]]]
"""A function that takes a council's id and the ids of its new operations, and returns arrival times to save.

The result has `(operation id, ms since 1970)` for each operation that needs a time.
"""


@dataclass(slots=True)
class UnsavedChange:
    """The side effects of inserting operations into councils, collected so that the caller can apply them together.

    batch: the rows to save in the database.
    events, arrivals: the notifications to send once the rows are saved.
    """

    has_subscribers: bool = True
    """Whether anyone has subscribed to `events`. If not, the additions of simple operations are left out there."""
    has_observers: bool = True
    """Whether parts of the node react to `arrivals`. If not, that list stays empty."""
    batch: StoreBatch = field(default_factory=StoreBatch)
    arrivals: list[StoredOperation] = field(default_factory=list)
    events: list[tuple[bytes, Sequence[FeedEvent]]] = field(default_factory=list)
    changed: set[bytes] = field(default_factory=set)
    """The ids of councils whose state changed, apart from the addition of operations to the log."""
    incomplete_councils: set[tuple[bytes, bytes | None]] = field(default_factory=set)
    completed_operations: list[tuple[bytes, bytes, bytes | None]] = field(default_factory=list)
    """Operations that this node already had, and for which an attachment has arrived: (council, operation, sender)."""
    time_limit: float | None = None
    """The seconds after which the remaining operations are not inserted. None: all are inserted.

    An operation that needs a slow computation is not inserted either, unless this is None.
    """
    work: DeferredWork | None = None
    """A slow computation that is needed before the next operation can be inserted."""
    deferred: list[tuple[Envelope, bytes, bytes | None]] = field(default_factory=list)
    """Operations that can be inserted now that others have arrived, but first need a slow computation.

    Each has its envelope, its bytes and its sender, which is None for a local user.
    """


class OperationValidator:
    """Inserts operations into the councils of this node. Saves nothing: an `UnsavedChange` collects what to save.

    councils: the councils on this node.
    add_council: adds a council to them, given its number in the store.
    is_expected: returns whether a peer may send this operation, which founds a council.
    shares: limits what authors beyond their quota add to a disk that is nearly full.
    """

    def __init__(
        self,
        store: Store,
        councils: Mapping[bytes, StoredCouncil],
        add_council: Callable[[Council, int], StoredCouncil],
        is_expected: Callable[[Operation], bool],
        shares: DiskShares,
    ) -> None:
        self._store = store
        self._stored = councils
        self._add_council = add_council
        self._is_expected = is_expected
        self._shares = shares
        self._evidence: dict[bytes, BranchEvidence] = {}
        self.waiting = WaitingQueue()
        """Operations that build on missing ones."""
        self.baseless_epochs: dict[bytes, int] = {}
        """Council -> number of an epoch that its tellers signed although it does not follow from this log."""
        self.unknown_rules: dict[bytes, tuple[int, str]] = {}
        """Council -> (the epoch at which it stopped, the rules that it chose and this program does not know)."""
        self.receipt_timer: ReceiptTimer | None = None

    def forget(self, council: bytes) -> None:
        """Clear the validator's caches because a council is being loaded from the disk again.

        This drops the cached evidence that the council's history has split, and the operations of all councils that are
        waiting for missing ones.
        """
        self._evidence.pop(council, None)
        # Their dependencies may be present after the reload. The next sync fetches the dropped operations again.
        self.waiting = WaitingQueue()

    def insert_operations(
        self, operations: Sequence[IncomingOperation], source: bytes | None, change: UnsavedChange
    ) -> list[Outcome]:
        """Validate the operations in `operations`, and add the valid ones to their councils' logs in memory.

        Return an outcome for each, such as accepted or rejected. If `change` has a `time_limit`, this can stop early:
        when the time is up, after at least one operation, or before an operation that needs a slow check of proofs.
        That check is left in `change.work` for the caller to run.

        source: the peer that sent them, or None for a local user.
        change: collects what to save.
        """
        outcomes: list[Outcome] = []
        deadline = inf if change.time_limit is None else monotonic() + change.time_limit
        sender = None if source == BUNDLE_SOURCE else source
        while len(outcomes) < len(operations) and not (outcomes and monotonic() > deadline):
            outcomes += self._insert_simple(operations, len(outcomes), sender, change)
            if len(outcomes) < len(operations):
                envelope, data, is_signed = operations[len(outcomes)]
                if not isinstance(envelope, Rejected):
                    if change.time_limit is not None and is_signed is not False:
                        change.work = self._find_work(envelope)
                        if change.work is not None:
                            break
                    outcomes.append(self._insert_one(envelope, data, is_signed, source, change))
                else:
                    outcomes.append(envelope)
        return outcomes

    def _find_work(self, envelope: Envelope) -> DeferredWork | None:
        """Return the next check of a secret ballot's proofs that must precede inserting an operation, or None.

        Such a check can take seconds, so the caller runs it in another thread.
        """
        stored = self._stored.get(envelope.operation.council)
        if stored is None or envelope.operation.id in stored.council:
            return None
        return find_needed_proof(stored.council.ballot_box.ballots, envelope)

    def _insert_simple(
        self, operations: Sequence[IncomingOperation], start: int, source: bytes | None, change: UnsavedChange
    ) -> list[Outcome]:
        """Insert a run of operations that need few checks, such as comments, and return their outcomes.

        The run starts at `operations[start]` and ends before the first that needs more checks or belongs to another
        council.

        source: the peer that sent them, or None for a local user.
        change: collects what to save.
        """
        first, _, _ = operations[start]
        stored = None if isinstance(first, Rejected) else self._stored.get(first.operation.council)
        if stored is None:
            return []
        council = stored.council
        run: list[tuple[Envelope, bytes]] = []
        count = insert_simple_operations(council, _list_simple_operations(operations, start, stored, source, run))
        if not count:
            return []
        del run[count:]
        epochs = council.dag.epoch[-count:]
        self._save_operations(stored, run, len(council.dag.ids) - count, source, change)
        if change.has_subscribers:
            inserted = [envelope.operation for envelope, _ in run]
            change.events.append(
                (council.id, [operation_outcomes.OperationAdded(op.id, op.kind, None) for op in inserted])
            )
        if self.waiting:
            for envelope, _ in run:
                self._insert_waiting(envelope.operation.id, change)
        return [
            Accepted(envelope.operation.id, council.id, epoch) for (envelope, _), epoch in zip(run, epochs, strict=True)
        ]

    def _insert_one(
        self, envelope: Envelope, data: bytes, is_signed: bool | None, source: bytes | None, change: UnsavedChange
    ) -> Outcome:
        operation = envelope.operation
        stored = self._stored.get(operation.council or operation.id)
        sender = None if source == BUNDLE_SOURCE else source
        if stored is None:
            return self._add_new_council(envelope, data, is_signed, sender, change)
        if operation.id in stored.council.dag.rows:
            if filled := stored.fill_attachments(envelope, change.batch):
                change.completed_operations.append((stored.council.id, operation.id, sender))
                change.events.append((stored.council.id, [AttachmentsArrived(operation.id, filled)]))
            return AlreadyStored(operation.id, stored.council.id)
        if not (operation.signed() if is_signed is None else is_signed):
            return Rejected(operation.id, Refusal("signature", "the operation's signature is not its author's."))
        if sender is None and (refusal := _find_local_refusal(stored, envelope)) is not None:
            if source is None:
                return Rejected(operation.id, refusal)
            sender = source  # Operations from peers are kept, without the attachments that have no room.
        insert = self._insert if source == BUNDLE_SOURCE else self._insert_within_share
        outcome = insert(stored, envelope, data, sender, change)
        if isinstance(outcome, Accepted) and self.waiting:
            self._insert_waiting(operation.id, change)
        return outcome

    def predict_outcome(self, envelope: Envelope) -> Outcome | Refusal | None:
        """Return what would happen to an operation if a local user submitted it, without keeping it.

        Returns an outcome if the operation would not be inserted, the reason if it would be inserted without effect,
        and None if it would take effect. Raises `Refused` for operations that only tellers sign.
        """
        operation = envelope.operation
        if operation.kind.startswith("teller.") or operation.kind == "council.epoch":
            raise Refused("dry-run", "Operations by tellers can only be checked when they are submitted.")
        stored = self._stored.get(operation.council or operation.id)
        if stored is None:
            return _check_founding(envelope)
        refusal = _find_local_refusal(stored, envelope)
        owner = self._shares.find_limited_owner(stored, operation.author, None)
        if owner is not None and self._shares.find_share(stored.council, owner, operation) is None:
            refusal = SHARE_USED
        prediction = stored.council.foresee(envelope)
        match prediction:
            case operation_outcomes.KnownOperation():
                return AlreadyStored(operation.id, stored.council.id)
            case operation_outcomes.WaitingOperation(missing, rules):
                return WaitingForDependencies(operation.id, stored.council.id, missing, rules)
            case operation_outcomes.RefusedOperation(refused):
                return Rejected(operation.id, refused)
        return prediction if refusal is None else Rejected(operation.id, refusal)

    def _insert_waiting(self, operation: bytes, change: UnsavedChange) -> None:
        """Insert the operations that were waiting for `operation`, then those that were waiting for them, and so on.

        change: collects what to save.
        """
        ready = deque(self.waiting.arrived(operation))
        while ready:
            source, data = ready.popleft()
            envelope = decode_envelope(data)
            stored = self._stored[envelope.operation.council]
            if envelope.operation.id in stored.council:
                continue
            if change.time_limit is not None and self._find_work(envelope) is not None:
                change.deferred.append((envelope, data, source or None))
                continue
            outcome = self._insert_within_share(stored, envelope, data, source or None, change)
            if isinstance(outcome, Accepted):
                ready.extend(self.waiting.arrived(outcome.id))

    def _insert_within_share(
        self, stored: StoredCouncil, envelope: Envelope, data: bytes, source: bytes | None, change: UnsavedChange
    ) -> Outcome:
        """Do what `_insert` does, unless the author has used up her share of a disk that is nearly full."""
        operation = envelope.operation
        owner = self._shares.find_limited_owner(stored, operation.author, source)
        if owner is None:
            return self._insert(stored, envelope, data, source, change)
        share = self._shares.find_share(stored.council, owner, operation)
        if share is None:
            return Rejected(operation.id, SHARE_USED)
        outcome = self._insert(stored, envelope, data, source, change)
        if isinstance(outcome, Accepted):  # Anyone could repeat one of her operations that is not stored.
            self._shares.use_share(share, len(data))
        return outcome

    def _insert(
        self, stored: StoredCouncil, envelope: Envelope, data: bytes, source: bytes | None, change: UnsavedChange
    ) -> Outcome:
        """Try to add an operation whose signature is valid to its council's log in memory, and return the outcome.

        If operations on which it builds are missing, it is queued until they arrive.

        stored: its council with the operations on disk.
        data: the envelope's bytes.
        source: the peer that sent it, or None for a local user.
        change: collects what to save.
        """
        operation = envelope.operation
        council = stored.council
        outcome = council.insert(envelope, verified=True)
        if isinstance(outcome, operation_outcomes.InsertedOperation):
            events = outcome.events
            self._save_operations(stored, [(envelope, data)], outcome.row, source, change)
            change.events.append((council.id, events))
            if len(events) > 1:  # The operation caused other events besides `OperationAdded`.
                stored.apply_deletions(events, change.batch)
                change.changed.add(council.id)
            return Accepted(operation.id, council.id, outcome.epoch)
        match outcome:
            case operation_outcomes.KnownOperation():
                return AlreadyStored(operation.id, council.id)
            case operation_outcomes.WaitingOperation(missing, rules):
                if missing:
                    self.waiting.add(operation.id, data, missing, source or b"")
                    change.incomplete_councils.add((council.id, source))
                if rules:
                    self.unknown_rules[council.id] = council.head.number, rules
                return WaitingForDependencies(operation.id, council.id, missing, rules)
            case operation_outcomes.RefusedOperation(refusal):
                if refusal.rule == "epoch-reasons":
                    self.baseless_epochs[council.id] = council.head.number + 1
                return Rejected(operation.id, refusal)
            case operation_outcomes.RivalEpoch(number, digest, _):
                if self._get_evidence(stored).add(envelope, is_local=source is None):
                    change.batch.rivals.append((stored.number, operation.id, data))
                message = f"epoch {number} belongs to another branch. This node stays on its own branch, and keeps this as proof."
                return OnOtherBranch(operation.id, council.id, Refusal("rival", message), number, digest)

    def _get_evidence(self, stored: StoredCouncil) -> BranchEvidence:
        """Return the stored evidence that a council's history has split: epochs that conflict with this node's."""
        evidence = self._evidence.get(stored.council.id)
        if evidence is None:
            rivals = self._store.list_rivals(stored.number)
            evidence = self._evidence[stored.council.id] = BranchEvidence(raw for _, raw in rivals)
        return evidence

    def _save_operations(
        self,
        stored: StoredCouncil,
        envelopes: Sequence[tuple[Envelope, bytes]],
        row: int,
        source: bytes | None,
        change: UnsavedChange,
    ) -> None:
        """Add operations of the council `stored` to the changes to save.

        envelopes: each with its bytes.
        row: the first one's position in the council's log.
        source: the peer that sent them, or None for a local user.
        """
        council = stored.council.id
        if stored.add_operations(envelopes, row, change.batch, is_local=source is None):
            change.incomplete_councils.add((council, None))
        if change.has_observers:
            change.arrivals += [
                StoredOperation(council, envelope.operation.id, data, source) for envelope, data in envelopes
            ]
        if self.receipt_timer is not None:
            # Arrival times go into the same commit, so that an operation and its time are always saved together.
            change.batch.receipts += self.receipt_timer(council, [envelope.operation.id for envelope, _ in envelopes])

    def _add_new_council(
        self, envelope: Envelope, data: bytes, is_signed: bool | None, source: bytes | None, change: UnsavedChange
    ) -> Outcome:
        """Add a council that is not on this node, if the operation founds it.

        From a peer, such an operation is only accepted if this node expects it.

        data: the envelope's bytes.
        is_signed: whether its signature is valid, or None if it was not verified.
        source: the peer that sent it, or None for a local user.
        change: collects what to save.
        """
        operation = envelope.operation
        if operation.deps:
            return Rejected(operation.id, _UNKNOWN_COUNCIL)
        if source is not None and not self._is_expected(operation):
            return Rejected(operation.id, Refusal("unasked", "no one on this computer has asked for that council."))
        if not (operation.signed() if is_signed is None else is_signed):
            return Rejected(operation.id, Refusal("signature", "the operation's signature is not its author's."))
        try:
            council = Council.found(envelope, verified=True)
        except Malformed as error:
            return Rejected(operation.id, Refusal(error.rule, error.message))
        except UnknownRules as rules:
            return WaitingForDependencies(operation.id, operation.id, (), str(rules))
        if not isinstance(council, Council):
            return Rejected(operation.id, council)
        stored = self._add_council(council, self._store.get_council_number(council.id))
        self._save_operations(stored, [(envelope, data)], 0, source, change)
        added = operation_outcomes.OperationAdded(operation.id, operation.kind, None)
        change.events.append((council.id, (added, operation_outcomes.EpochEntered(0, council.head.digest, ()))))
        change.changed.add(council.id)
        return Accepted(operation.id, council.id, 0)


def _check_founding(envelope: Envelope) -> Outcome | None:
    """Return why an operation of an unknown council would not be accepted, or None if it founds the council."""
    operation = envelope.operation
    if operation.deps:
        return Rejected(operation.id, _UNKNOWN_COUNCIL)
    try:
        council = Council.found(envelope)
    except Malformed as error:
        return Rejected(operation.id, Refusal(error.rule, error.message))
    except UnknownRules as rules:
        return WaitingForDependencies(operation.id, operation.id, (), str(rules))
    return None if isinstance(council, Council) else Rejected(operation.id, council)


def _list_simple_operations(
    operations: Sequence[IncomingOperation],
    start: int,
    stored: StoredCouncil,
    source: bytes | None,
    collected_envelopes: list[tuple[Envelope, bytes]],
) -> Iterator[Operation]:
    """Yield a run of validly signed operations of the council `stored` that fit the quota, to insert together.

    The run starts at `operations[start]` and ends before the first that does not qualify.

    source: the peer that sent them, or None for a local user.
    collected_envelopes: the list to which their envelopes and bytes are appended.
    """
    council = stored.council.id
    attached_bytes = 0
    guaranteed_bytes = stored.quota.get_guaranteed_bytes()
    get_free_bytes = cache(stored.quota.get_author_free_bytes)  # The quota is not updated until this run ends.
    is_in_reserve = stored.quota.is_in_reserve()
    run_bytes = 0
    for envelope, data, is_signed in islice(operations, start, None):
        if not is_signed or not isinstance(envelope, Envelope):
            return
        operation = envelope.operation
        if operation.council != council:
            return
        if is_in_reserve:
            run_bytes += len(data)
            if run_bytes > guaranteed_bytes and run_bytes > get_free_bytes(operation.author):
                return  # It may have to fit into the author's share of the disk.
        if source is None and operation.contents:
            # Count all attachments in this run as if they had one author. If that exceeds the quota, end the run,
            # so that the operation is checked against up-to-date figures.
            for content in operation.contents:
                attached_bytes += content.size
            if attached_bytes > guaranteed_bytes and attached_bytes > get_free_bytes(operation.author):
                return
        collected_envelopes.append((envelope, data))
        yield operation


def _find_local_refusal(stored: StoredCouncil, envelope: Envelope) -> Refusal | None:
    """Return why a local user may not submit an operation that a peer could send, or None."""
    if stored.quota.is_exceeded_by(envelope):
        is_disk_limit = stored.quota.measure_limit() < stored.council.charter.limits.storage
        return SHARE_USED if is_disk_limit else _build_quota_refusal(stored.council)
    return _UNSEALED_VOTE if _is_unsealed_vote(stored.council, envelope.operation) else None


def _is_unsealed_vote(council: Council, operation: Operation) -> bool:
    """Return whether an operation is an unencrypted vote in a secret ballot, which everyone could read."""
    if operation.kind != "ballot.cast" or operation.body.get("choice") is None:
        return False
    ballot_id = operation.body.get("ballot")  # The body is not validated yet, so this can have any type.
    ballot = council.ballot_box.ballots.get(ballot_id) if isinstance(ballot_id, bytes) else None
    return ballot is not None and ballot.secret


_UNKNOWN_COUNCIL = Refusal("unknown-council", "this node does not have that council.")
_UNSEALED_VOTE = Refusal(
    "cast-secret",
    "this vote is secret, but the program that you used does not encrypt it. Everyone would have seen how you voted, so "
    "nothing was sent. Vote with 'moot ballot cast', or with a newer program.",
)


def _build_quota_refusal(council: Council) -> Refusal:
    megabytes = council.charter.limits.storage / 1_000_000
    return Refusal(
        "storage",
        f"your attachments already take up all of the {megabytes:.0f} MB that the charter gives each member. "
        "Delete some with 'moot erase', or send this without an attachment.",
    )
