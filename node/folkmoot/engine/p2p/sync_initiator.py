"""Sync a council's log with a peer, as the side that opened the stream, until both have the same operations."""

from collections.abc import Iterator
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.stored_council import MissingAttachment
from folkmoot.engine.p2p.council_download import list_child_nodes
from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    MAX_IDS,
    PROTOCOL_VERSION,
    Acknowledgement,
    AttachmentChunk,
    AttachmentHeader,
    AttachmentRequest,
    Comparison,
    EndOfOperations,
    EpochsRequest,
    Frame,
    Hello,
    OperationRangeRequest,
    Operations,
    OperationsRequest,
    RefusalFrame,
)
from folkmoot.engine.p2p.sync_session import (
    CLOSED_REFUSAL,
    FAULT_RULES,
    LATER_REFUSAL,
    MAX_COMPARISON,
    UNFINISHED_REFUSAL,
    PeerProgress,
    SyncReport,
    SyncSession,
    build_version_refusal,
)
from folkmoot.engine.transport import HostError, Stream
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.log.reconciliation import Reconciliation

AttachmentKey = tuple[bytes, bytes, int]
"""Identifies an attachment by the council, the operation and the attachment's position among its contents."""

_MAX_ROUNDS: Final = 64
_WINDOW: Final = 4  # The number of batches that may be unacknowledged at a time.
_MAX_NEW_OPERATIONS: Final = 10_000  # A peer may receive this many more while it sends its whole log.


class SyncInitiator(SyncSession):
    """Starts and drives a sync of one council's log with a peer, so that both end up with the same operations.

    It compares the two logs, fetches and sends the missing operations, and then fetches their attachments.

    partial: the attachments whose transfer was interrupted, with the bytes that have arrived. All syncs of a node share
        this mapping.
    """

    def __init__(
        self,
        service: CouncilService,
        stream: Stream,
        first_downloads: set[bytes] | None = None,
        partial: dict[AttachmentKey, bytes] | None = None,
        progress: PeerProgress | None = None,
    ) -> None:
        super().__init__(service, stream, first_downloads, progress)
        self._partial_attachments = {} if partial is None else partial
        self._fetches_parent = False

    async def run(self, council: bytes, shared_epoch: int = 0, until: int | None = None) -> SyncReport:
        """Fetch the operations of a council that this node lacks, and send those that the peer lacks.

        shared_epoch: the number of the last epoch that the peer is known to have (`SyncReport.shared_epoch`).
        until: the last epoch that the first greeting names, for a peer that may be far behind.
        """
        self._council = council
        self._epoch = shared_epoch
        self._until = until
        if self._must_wait():
            self.report.refused = LATER_REFUSAL
            return self.report
        wanted = self._service.list_councils_to_fetch().get(council)
        self._fetches_parent = wanted is not None and bool(list_child_nodes(self._service, wanted))
        if self._service.own_passes.has_pass(council):
            self._fetches_parent = self._service.own_passes.may_fetch_from(council, self._peer)
            if not self._fetches_parent and council in self._service.own_passes.list_borrowed():
                self.report.refused = CLOSED_REFUSAL
                return self.report
        try:
            with self._fetch_exclusively():
                await self._ask()
        except Malformed as error:
            await self._send_fault(error)
            raise
        return self.report

    def _may_receive(self) -> bool:
        """Return whether this node may ask the peer for operations. Sending any also needs `_is_allowed`.

        The log of a parent council proves itself, so it can come from any node.
        """
        return self._is_reader_or_source() or self._fetches_parent

    async def _ask(self) -> None:
        report = self.report
        peer_hello = await self._exchange_greetings()
        if peer_hello is None:
            return
        self._compare_greetings(peer_hello)
        if not peer_hello.operations:
            await self._send_operations(self._list_from(0, b""))
        elif self._known_council is None:
            await self._fetch(OperationRangeRequest(0, b""), peer_hello.operations, _MAX_NEW_OPERATIONS)
        else:
            have, need, is_whole = await self._compare()
            if report.refused is None:
                await self._fetch_ids([id for id in need if not self._service.is_waiting(id)])
            if report.refused is None:
                await self._send_operations(iter(self._list_sendable(have)))
            if report.refused is None and not is_whole and self._fork is None:
                report.refused = UNFINISHED_REFUSAL
        if report.refused is None and self._known_council is not None:
            await self._fetch_contents(peer_hello.rest)
        report.complete = report.refused is None and self._fork is None

    async def _exchange_greetings(self) -> Hello | None:
        """Exchange greetings, and return the other side's, or None if it refuses the sync.

        Before its greeting, the other side can ask for newer epochs, which show that this node belongs to the council.
        """
        while True:
            if not self._may_receive():
                self.report.refused = CLOSED_REFUSAL
                return None
            await self._send(self._build_hello(self._epoch, None if self.report.has_sent_epochs else self._until))
            match await self._expect():
                case RefusalFrame() as refusal:
                    self.report.refused = refusal
                    return None
                case Hello(version=version) if version != PROTOCOL_VERSION:
                    self.report.refused = build_version_refusal(self._service.node, self._peer, version)
                    return None
                case Hello(council=council) as hello if council == self._council:
                    return hello
                case Operations() | EndOfOperations() as frame:
                    # An epoch unknown to us removed this node from the roll. The peer sends only the log up to it.
                    await self._take_to_end(frame)
                    answer = await self._expect()
                    if not isinstance(answer, RefusalFrame):
                        raise Malformed("sync-hello", "the peer did not answer a greeting with one.")
                    self.report.refused = answer
                    return None
                case EpochsRequest() if not self._is_allowed():
                    self.report.refused = CLOSED_REFUSAL
                    return None
                case EpochsRequest(after) if not self.report.has_sent_epochs:
                    self.report.has_sent_epochs = True
                    await self._send_epochs(after)
                case _:
                    raise Malformed("sync-hello", "the peer did not answer a greeting with one.")

    async def _send_epochs(self, after: int) -> None:
        """Send the latest epoch, and the operations that a peer with the epoch `after` needs to verify it."""
        council = self._known_council
        if council is None or not 0 <= after < len(council.branch.links) - 1:
            raise Malformed("sync-bring", "the peer asked for epochs that cannot follow its own.")
        await self._send_between(after, len(council.branch.links) - 1)

    async def _send_request(self, frame: Frame) -> Frame:
        """Send a request. Return the first frame of the reply, or `CLOSED_REFUSAL` once access has ended."""
        if not self._may_receive():
            return CLOSED_REFUSAL
        await self._send(frame)
        return await self._expect()

    async def _compare(self) -> tuple[list[bytes], list[bytes], bool]:
        """Return the ids of the operations that only we have, those that only the peer has, and whether that is all."""
        council = self._known_council
        assert council is not None
        reconciliation = Reconciliation(council.items.snapshot(), True, MAX_COMPARISON, MAX_FRAME)
        message: bytes | None = reconciliation.initiate()
        have: dict[bytes, None] = {}
        needed_ids: dict[bytes, None] = {}
        for _ in range(_MAX_ROUNDS):
            if message is None:
                break
            answer = await self._send_request(Comparison(message))
            if isinstance(answer, RefusalFrame):
                self.report.refused = answer
                return [], [], False
            if not isinstance(answer, Comparison):
                raise Malformed("sync-answer", "the peer did not answer a comparison with another one.")
            result = reconciliation.receive(answer.message)
            have.update(dict.fromkeys(result.have))
            needed_ids.update(dict.fromkeys(result.need))
            message = result.reply
        if message is not None and not have and not needed_ids:
            raise Malformed("sync-rounds", f"the comparison did not end in {_MAX_ROUNDS} rounds.")
        return list(have), list(needed_ids), message is None

    async def _fetch_ids(self, needed_ids: list[bytes]) -> None:
        for start in range(0, len(needed_ids), MAX_IDS):
            if self.report.refused is None:
                wanted = tuple(needed_ids[start : start + MAX_IDS])
                await self._fetch(OperationsRequest(wanted), len(wanted))

    async def _fetch(
        self, request: OperationsRequest | OperationRangeRequest, expected_count: int, extra: int = 0
    ) -> None:
        """Request operations, and store them as they arrive.

        expected_count: how many the other side should send.
        extra: how many it may send in addition. Raise `Malformed` if it sends more than both together.
        """
        remaining = expected_count + extra
        with self._service.open_intake(self._peer, expected_count) as intake:
            answer = await self._send_request(request)
            try:
                while isinstance(answer, Operations) and self._may_receive():
                    remaining -= len(answer.envelopes)
                    if remaining < 0:
                        raise Malformed("sync-answer", "the peer sent more operations than it was asked for.")
                    self._check_outcomes(await intake.put(answer.envelopes))
                    await trio.sleep(self._service.compute_read_delay(self._council, self._peer))
                    answer = await self._expect()
            except HostError:
                self._check_outcomes(await intake.finish())  # The connection broke, but keep what has arrived.
                raise
            self._check_outcomes(await intake.finish())
        if not self._may_receive():
            self.report.refused = CLOSED_REFUSAL
            return
        if isinstance(answer, RefusalFrame):
            self.report.refused = answer
        elif not isinstance(answer, EndOfOperations):
            raise Malformed("sync-answer", "the peer did not answer with operations.")

    async def _send_operations(self, operations: Iterator[bytes]) -> None:
        """Send operations to the peer in batches, with at most `_WINDOW` batches unacknowledged at a time."""
        unacknowledged = 0
        for batch in self._batches(operations):
            if not self._is_allowed():
                self.report.refused = CLOSED_REFUSAL
                return
            await self._send(batch)
            self.report.sent += len(batch.envelopes)
            unacknowledged += 1
            if unacknowledged == _WINDOW:
                unacknowledged -= 1
                if not await self._receive_acknowledgement():
                    return
        for _ in range(unacknowledged):
            if not await self._receive_acknowledgement():
                return

    async def _receive_acknowledgement(self) -> bool:
        answer = await self._expect()
        if isinstance(answer, RefusalFrame):
            self.report.refused = answer
        elif not isinstance(answer, Acknowledgement):
            raise Malformed("sync-answer", "the peer did not acknowledge what it received.")
        return self.report.refused is None

    async def _fetch_contents(self, can_resume: bool) -> None:
        """Fetch missing attachments from the other side, if it has them.

        can_resume: whether the other side can send only the rest of an attachment that has arrived in part.
        """
        cursor = self._progress.cursors.get(self._council)
        for wanted in self._service.list_missing_attachments(self._council, cursor=cursor):
            key = (self._council, wanted.operation, wanted.index)
            # If resuming fails, another peer may have sent a wrong prefix, so request the whole attachment.
            if not await self._fetch_content(wanted, self._partial_attachments.get(key, b"") if can_resume else b""):
                await self._fetch_content(wanted, b"")
            if self.report.refused is not None:
                return

    async def _fetch_content(self, attachment: MissingAttachment, prefix: bytes) -> bool:
        """Fetch one attachment. Return False if `prefix` turns out to be wrong, so that all of it has to be fetched.

        prefix: its first bytes, if they have arrived in an earlier sync.
        """
        key = (self._council, attachment.operation, attachment.index)
        data = bytearray(prefix)
        answer = await self._send_request(AttachmentRequest(attachment.operation, attachment.index, len(prefix)))
        if isinstance(answer, RefusalFrame):
            self.report.refused = None if answer.rule == "no-content" else answer
            return True
        if not isinstance(answer, AttachmentHeader) or answer.size != attachment.reference.size:
            raise Malformed("sync-content", "the peer sent another attachment than the requested one.")
        try:
            while len(data) < answer.size:
                chunk = await self._expect()
                if (
                    not isinstance(chunk, AttachmentChunk)
                    or not chunk.data
                    or len(data) + len(chunk.data) > answer.size
                ):
                    raise Malformed("sync-content", "the peer sent an invalid attachment.")
                data += chunk.data
        except HostError:
            # The connection broke. Keep only one partial attachment, since they are large.
            self._partial_attachments.clear()
            self._partial_attachments[key] = bytes(data)
            raise
        self._partial_attachments.pop(key, None)
        content = Content(answer.salt, bytes(data))
        refusal = await self._service.add_attachment(
            self._council, attachment.operation, attachment.index, content, self._peer
        )
        if refusal is None:
            self.report.contents += 1
        elif refusal.rule in FAULT_RULES:
            if prefix:
                return False
            raise Malformed(refusal.rule, refusal.message)
        return True
