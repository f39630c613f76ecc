"""The code that both sides of a sync share. A sync covers one council and one peer.

Both sides check before each answer, and before each batch of operations in it, that the other may still read the
council. Received operations are checked and written to disk before they are acknowledged.
"""

import logging
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from itertools import chain, islice
from math import inf
from typing import Final

import trio

from folkmoot.engine.councils.branch_choice import PeerBranch
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.stored_council import AttachmentCursor
from folkmoot.engine.councils.submission_result import OnOtherBranch, Outcome, Rejected
from folkmoot.engine.p2p.sync_messages import (
    BATCH_BYTES,
    MAX_EPOCHS,
    MAX_FRAME,
    MAX_HELLO,
    PROTOCOL_VERSION,
    EndOfOperations,
    Frame,
    Hello,
    Operations,
    RefusalFrame,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.transport import HostError, Stream
from folkmoot_protocol.council.charter import FIRST_RULES, KNOWN_RULES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.sync")

SYNC_PROTOCOL: Final = "/folkmoot/sync/1"
CLOSED_REFUSAL: Final = RefusalFrame("closed", "This node does not exchange data about that council with you.")
"""The refusal for a council that is not on this node, and for one that the peer may not read.

It is the same for both, so that the peer cannot tell which is the case.
"""

LATER_REFUSAL: Final = RefusalFrame(
    "later", "This node is already receiving that council from another one. Ask again soon."
)
UNFINISHED_REFUSAL: Final = RefusalFrame("later", "That was too much for one exchange. Ask again for the rest.")

_SUPPORTED_RULES: Final = tuple(sorted(KNOWN_RULES))
_PATIENCE: Final = 60.0
_HELLO_TIMEOUT_SECONDS: Final = 10.0
_READ_BATCH_SIZE: Final = 256  # The number of operations that are read from disk at once.
_FIRST_BATCH_BYTES: Final = 16 * 1024
# A new council is fetched from a single peer. After this time, that peer has to keep up the minimum rate.
_EXCLUSIVE_SECONDS: Final = 120.0
_MIN_BYTES_PER_SECOND: Final = 500.0
_MAX_EPOCH_BYTES: Final = 32 * 1024 * 1024  # A side may waste this much before the greetings are complete.
MAX_COMPARISON: Final = 256 * 1024
"""The largest size of one comparison message, in bytes."""
FAULT_RULES: Final = frozenset({"signature", "canonical", "content-hash", "envelope", "header"})
"""Rules that no operation from an honest node breaks. A peer that sends such an operation is blocked."""


@dataclass(slots=True)
class SyncReport:
    """The result of syncing one council with one peer.

    received, sent: the numbers of operations, including received ones that were not new.
    contents: the number of attachments received.
    complete: whether both sides have the same operations now.
    refused: the peer's refusal, if it sent one.
    clock_offset: by how many ms, at least, the peer's clock is ahead of ours (negative if behind), if it sent its time.
    shared_epoch: the number of the last epoch that both had at the beginning, as far as known.
    known_rules: the versions of the protocol rules that the peer supports, such as `folkmoot/5`; None before its
        `Hello`.
    is_peer_empty: whether the peer's `Hello` said that it had nothing of the council.
    has_sent_epochs: whether the peer asked for newer epochs before its `Hello`.
    """

    received: int = 0
    sent: int = 0
    contents: int = 0
    bytes_in: int = 0
    bytes_out: int = 0
    complete: bool = False
    refused: RefusalFrame | None = None
    clock_offset: int | None = None
    shared_epoch: int = 0
    known_rules: tuple[str, ...] | None = None
    is_peer_empty: bool = False
    has_sent_epochs: bool = False


@dataclass(slots=True)
class PeerProgress:
    """What the syncs with one connected peer pass on to later ones, by council.

    waits: trio's time and the bytes in the store when the peer began to wait for another source of the log.
    """

    waits: dict[bytes, tuple[float, int]] = field(default_factory=dict)
    cursors: dict[bytes, AttachmentCursor] = field(default_factory=dict)


def build_wrong_council_error() -> Malformed:
    """Build the error for an operation that does not belong to the council of the sync.

    It names no council: the peer may be allowed to read only one of the two, and must not learn of the other.
    """
    return Malformed("council", "the peer sent an operation of another council than it had named.")


def describe_missing_protocol(peer: bytes, protocol: str) -> str:
    """Return a sentence which tells the user that a peer does not support a protocol. The cause is unknown."""
    return (
        f"{format_node_key(peer)} does not answer {protocol}, which this node needs. "
        "Ask its owner which program runs there."
    )


def build_version_refusal(node: bytes, peer: bytes, peer_version: int) -> RefusalFrame:
    """Return the refusal for a peer with another version. It names both nodes, so that either side can show it."""
    (low, older), (high, newer) = sorted(
        [(PROTOCOL_VERSION, format_node_key(node)), (peer_version, format_node_key(peer))]
    )
    return RefusalFrame(
        "version",
        f"{older} uses version {low} of Folkmoot's protocol, but {newer} uses version {high}. Update Folkmoot on the first.",
    )


class SyncSession:
    """Base class for the two sides of a sync, in which two nodes exchange the operations of one council.

    The methods raise `Malformed` if the peer breaks the protocol, after sending it the reason. They raise the errors of
    `Stream` if it disconnects or stalls, and `StoreFailed` if our disk fails.

    stream: an open stream to the peer. The caller finishes or resets it.
    first_downloads: the ids of the councils that this node is fetching for the first time, each from one peer only.
        All syncs of the node share this set.
    """

    def __init__(
        self,
        service: CouncilService,
        stream: Stream,
        first_downloads: set[bytes] | None = None,
        progress: PeerProgress | None = None,
    ) -> None:
        self._service = service
        self._first_downloads = set() if first_downloads is None else first_downloads
        self._stream = stream
        self._peer = stream.peer
        self._council = b""
        self._is_download_source = False
        self._accepts_any_source = False
        """Whether this node offered to be a teller of the council, but does not know yet which nodes have its log.

        It then accepts the log from any node.
        """
        self._exclusive_since = inf  # By trio's clock. Infinite unless this peer is the council's only source.
        self._started_at = service.clock()
        self._fork: int | None = None
        """The number of the first epoch that differs between both sides, if any."""
        self._peer_latest = 0  # The number of the peer's latest epoch, once the greetings are complete.
        self.report = SyncReport()
        self._progress = progress or PeerProgress()

    @property
    def council(self) -> bytes:
        """The id of the council that is being synced. Empty until the other side has named it."""
        return self._council

    async def _send(self, frame: Frame) -> None:
        data = encode_frame(frame)
        self.report.bytes_out += len(data) + 4
        await self._stream.send(data)

    async def _receive(self) -> Frame | None:
        # A stranger has little time to identify itself, but a working peer may be writing to a slow disk.
        timeout, max_bytes = (_PATIENCE, MAX_FRAME) if self._council else (_HELLO_TIMEOUT_SECONDS, MAX_HELLO)
        data = await self._stream.receive(max_bytes, timeout=timeout)
        if data is None:
            return None
        self.report.bytes_in += len(data) + 4
        elapsed = trio.current_time() - self._exclusive_since
        if elapsed > _EXCLUSIVE_SECONDS and self.report.bytes_in < elapsed * _MIN_BYTES_PER_SECOND:
            self._end_exclusive_fetch()
        return decode_frame(data)

    async def _expect(self) -> Frame:
        frame = await self._receive()
        if frame is None:
            raise Malformed("sync-end", "the peer ended the conversation in the middle.")
        return frame

    @property
    def _known_council(self) -> Council | None:
        return self._service.councils.get(self._council)

    def _is_allowed(self) -> bool:
        """Return whether this node may send the council's data to the peer now.

        Once any of the log is here, it alone decides. A source of the log need not be a reader.
        """
        council = self._known_council
        return self._is_reader_or_source() if council is None else self._service.may_read(council, self._peer)

    def _is_reader_or_source(self) -> bool:
        """Return whether this node may accept the council's data from the peer now.

        It may if the council's log entitles the peer to read it, or if this node is fetching the council for the first
        time and accepts the peer as a source, for example because the invitation names it.
        """
        council = self._known_council
        if self._is_download_source or (council is not None and self._service.may_read(council, self._peer)):
            return True
        # Until the roll is here, and during this session, allow the nodes that a ticket names. They are not on the
        # rolls of the first epochs, which come first.
        followed = self._service.list_councils_to_fetch().get(self._council)
        # If this node offered itself as a teller, no one could name a source before it was chosen, so accept any node
        # that has the log.
        self._accepts_any_source = followed is not None and council is None and not (followed.raw or followed.nodes)
        self._is_download_source = followed is not None and (
            self._accepts_any_source or self._peer in {node for node, _ in followed.nodes}
        )
        return self._is_download_source

    def _build_hello(self, since: int = 0, until: int | None = None) -> Hello:
        """Build the `Hello` message, which tells the peer how much of the council's log this node has.

        since: the number of an epoch that the peer has. The digests of earlier ones are left out.
        until: the number of the last epoch to name, by default the latest.
        """
        council = self._known_council
        if council is None:
            return Hello(self._council, 0, 0, (), clock=self._service.clock(), rest=True, rules=_SUPPORTED_RULES)
        links = council.branch.links if until is None else council.branch.links[: until + 1]
        first = max(min(since, len(links) - 1), len(links) - MAX_EPOCHS)
        epochs = tuple([bytes(link.digest) for link in links[first:]])
        return Hello(
            self._council, len(council), first, epochs, clock=self._service.clock(), rest=True, rules=_SUPPORTED_RULES
        )

    def _find_shared_epoch(self, peer_hello: Hello) -> int:
        """Return the number of the last epoch that both sides are known to have, or 0."""
        council = self._known_council
        links = [] if council is None else council.branch.links
        last = min(len(links), peer_hello.first + len(peer_hello.epochs)) - 1
        # Each epoch names the one before it, so all earlier ones are the same.
        is_shared = last >= peer_hello.first and links[last].digest == peer_hello.epochs[last - peer_hello.first]
        return last if is_shared else 0

    def _compare_greetings(self, peer_hello: Hello) -> None:
        """Note in `self.report` what the peer's `Hello` shows, and in `_fork` where its branch leaves ours."""
        if peer_hello.clock is not None:
            # The peer read its clock after the stream was opened, and before its greeting arrived.
            self.report.clock_offset = min(0, peer_hello.clock - self._started_at) or max(
                0, peer_hello.clock - self._service.clock()
            )
        self.report.known_rules = peer_hello.rules or (FIRST_RULES,)
        self.report.is_peer_empty = not peer_hello.operations
        self.report.shared_epoch = self._find_shared_epoch(peer_hello)
        self._peer_latest = peer_hello.first + len(peer_hello.epochs) - 1
        if (council := self._known_council) is None:
            return
        known = self._service.peer_branches.get_branches(self._council).get(self._peer)
        self._service.peer_branches.note(self._council, self._peer, None)
        if self.report.shared_epoch:
            return
        own_links = council.branch.links[peer_hello.first : self._peer_latest + 1]
        may_be_older = not own_links or own_links[0].digest != peer_hello.epochs[0]
        if known is not None and known.first < peer_hello.first and may_be_older:
            self._note_fork(known.first, known.digest)
            return
        for link, epoch in zip(own_links, peer_hello.epochs, strict=False):
            if link.digest != epoch:
                self._note_fork(link.number, epoch)
                return

    def _note_fork(self, number: int, digest: bytes) -> None:
        """Note the first epoch of the peer's branch that differs from ours."""
        council = self._known_council
        if council is None or number == self._fork or number > min(council.head.number, self._peer_latest):
            return
        self._fork = number
        self._service.peer_branches.note(self._council, self._peer, PeerBranch(number, digest, self._peer_latest))
        log.warning(
            "%s follows another branch from epoch %d on. Operations from there are not accepted.",
            format_node_key(self._peer),
            number,
        )

    def _list_sendable(self, operations: Sequence[bytes]) -> list[bytes]:
        """Return those of `operations` that are stored here and may be sent to the peer, in `(depth, id)` order.

        After a fork, these are only the operations from before it, and the epoch that proves it.
        """
        council = self._known_council
        if council is None:
            return []
        dag = council.dag
        rows = [row for row in map(dag.rows.get, operations) if row is not None and dag.is_kept(row)]
        if self._fork is not None:
            proof = council.branch.links[self._fork].operation
            rows = [row for row in rows if dag.epoch[row] < self._fork or dag.ids[row] == proof]
        rows.sort(key=lambda row: (dag.depth[row], dag.ids[row]))
        return [dag.ids[row] for row in rows]

    def _list_from(self, depth: int, id: bytes) -> Iterator[bytes]:
        """Yield the ids of the operations that may be sent to the peer, in `(depth, id)` order from this position."""
        council = self._known_council
        if council is None:
            return iter(())
        items = council.items.snapshot()
        begin = items.lower_bound(depth.to_bytes(8, "big") + id)
        end = len(items)
        if self._fork is not None:
            return iter(self._list_sendable(items.ids(begin, end)))
        return chain.from_iterable(
            items.ids(start, min(start + _READ_BATCH_SIZE, end)) for start in range(begin, end, _READ_BATCH_SIZE)
        )

    def _batches(self, operations: Iterator[bytes]) -> Iterator[Operations]:
        """Yield the envelopes of these operations in frames, and read them from the disk only as they are needed.

        The first frames are small, each twice as large as the one before, up to about `BATCH_BYTES`. The other side can
        then start at once, and makes progress on a connection that keeps breaking.
        """
        batch: list[bytes] = []
        size = 0
        limit = _FIRST_BATCH_BYTES
        while ids := list(islice(operations, _READ_BATCH_SIZE)):
            with_texts = self._service.can_read_texts(self._council, self._peer)
            for envelope in self._service.load_envelopes(self._council, ids, with_texts=with_texts):
                batch.append(envelope)
                size += len(envelope)
                if size >= limit:
                    yield Operations(tuple(batch))
                    batch = []
                    size = 0
                    limit = min(2 * limit, BATCH_BYTES)
        if batch:
            yield Operations(tuple(batch))

    async def _take_operations(self, frame: Operations) -> list[Outcome]:
        is_first_source = self._accepts_any_source and self._known_council is None
        outcomes = await self._service.submit(frame.envelopes, self._peer)
        self._check_outcomes(outcomes)
        if is_first_source and self._known_council is not None:
            # Name this peer as the source of the rest, so that strangers can no longer sync the council.
            await self._service.fetch_council(self._council, [(self._peer, ())])
        await trio.sleep(self._service.compute_read_delay(self._council, self._peer))
        return outcomes

    def _check_outcomes(self, outcomes: Sequence[Outcome]) -> None:
        """Add received operations to the count in the report, given the outcome of submitting each.

        Raise `Malformed` for what no honest peer sends: bytes that are no operation, an operation that breaks one of
        `FAULT_RULES`, or one of another council. Other refusals are only logged.
        """
        self.report.received += len(outcomes)
        for outcome in outcomes:
            if isinstance(outcome, Rejected):
                refusal = outcome.refusal
                if outcome.id is None or refusal.rule in FAULT_RULES:
                    raise Malformed(
                        refusal.rule, f"the peer sent something that is not an operation: {refusal.message}"
                    )
                log.info("An operation of %s was refused: %s", format_node_key(self._peer), refusal)
            elif outcome.council != self._council:
                raise build_wrong_council_error()
            elif isinstance(outcome, OnOtherBranch):  # The split can be older than all epochs in the greeting.
                self._note_fork(outcome.number, outcome.digest)

    async def _take_to_end(self, frame: Frame) -> None:
        """Store operations, from `frame` up to `EndOfOperations`.

        Raise `Malformed` after `_MAX_EPOCH_BYTES` of operations that are repeated, or that cannot be inserted.
        """
        bytes_left = _MAX_EPOCH_BYTES
        seen: set[int] = set()
        while not isinstance(frame, EndOfOperations):
            if not isinstance(frame, Operations):
                raise Malformed("sync-bring", "the peer did not send operations.")
            outcomes = await self._take_operations(frame)
            council = self._known_council
            for envelope, outcome in zip(frame.envelopes, outcomes, strict=True):
                row = None if council is None else council.dag.rows.get(outcome.id or b"")
                if row is None or row in seen:
                    bytes_left -= len(envelope)
                else:
                    seen.add(row)
            if bytes_left < 0:
                raise Malformed("sync-bring", f"the peer sent more than {_MAX_EPOCH_BYTES} bytes.")
            frame = await self._expect()

    async def _send_between(self, old_epoch: int, new_epoch: int) -> None:
        """Send the operations after `old_epoch`, up to and including `new_epoch`, and then `EndOfOperations`."""
        council = self._known_council
        assert council is not None
        dag = council.dag
        links = council.branch.links
        rows = _list_past_rows(council, links[new_epoch].operation) - _list_past_rows(
            council, links[old_epoch].operation
        )
        ordered = sorted(rows, key=lambda row: (dag.depth[row], dag.ids[row]))
        for batch in self._batches(iter([dag.ids[row] for row in ordered])):
            await self._send(batch)
        await self._send(EndOfOperations())

    def _must_wait(self) -> bool:
        """Return whether another peer is the council's only source for now. It is not if hardly anything is stored."""
        if self._council not in self._first_downloads:
            self._progress.waits.pop(self._council, None)
            return False
        size = self._service.get_content_bytes()
        since, size_before = self._progress.waits.setdefault(self._council, (trio.current_time(), size))
        elapsed = trio.current_time() - since
        return elapsed <= _EXCLUSIVE_SECONDS or size - size_before >= elapsed * _MIN_BYTES_PER_SECOND

    @contextmanager
    def _fetch_exclusively(self) -> Iterator[None]:
        """While the block runs, fetch a council that this node does not have yet from this peer only.

        If the peer sends hardly anything, others may send the council too.
        """
        if self._known_council is None:
            self._first_downloads.add(self._council)
            self._exclusive_since = trio.current_time()
        try:
            yield
        finally:
            self._end_exclusive_fetch()

    def _end_exclusive_fetch(self) -> None:
        if self._exclusive_since < inf:
            self._exclusive_since = inf
            self._first_downloads.discard(self._council)

    async def _send_fault(self, error: Malformed) -> None:
        """Tell the other side which rule it broke, if it still listens."""
        with suppress(HostError):
            await self._send(RefusalFrame(error.rule, error.message[:400]))


def _list_past_rows(council: Council, operation: bytes) -> set[int]:
    """Return the positions in the council's log of an operation and of everything on which it builds."""
    dag = council.dag
    seen = {dag.rows[operation]}
    stack = list(seen)
    while stack:
        for dep in dag.deps(stack.pop()):
            if dep not in seen:
                seen.add(dep)
                stack.append(dep)
    return seen
