"""Answer a peer that syncs a council's log: compare logs, send the operations that it lacks, and store its new ones."""

import logging
from collections.abc import Callable, Iterator
from typing import Final

from folkmoot.engine.councils.branch_choice import NO_NEWER_COPY
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    PROTOCOL_VERSION,
    Acknowledgement,
    AttachmentChunk,
    AttachmentHeader,
    AttachmentRequest,
    Comparison,
    EndOfOperations,
    EpochsRequest,
    Hello,
    OperationRangeRequest,
    Operations,
    OperationsRequest,
    RefusalFrame,
)
from folkmoot.engine.p2p.sync_session import (
    CLOSED_REFUSAL,
    LATER_REFUSAL,
    MAX_COMPARISON,
    UNFINISHED_REFUSAL,
    PeerProgress,
    SyncReport,
    SyncSession,
    build_version_refusal,
)
from folkmoot.engine.transport import Stream
from folkmoot_protocol.council.charter import FIRST_RULES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.log.reconciliation import Reconciliation
from folkmoot_protocol.log.sorted_items import SortedItems

log = logging.getLogger("folkmoot.sync")

_MAX_REQUESTS: Final = 8192
_CHUNK_BYTES: Final = 32 * 1024  # If a connection breaks, only whole chunks are kept.


class SyncResponder(SyncSession):
    """Answers the requests of a peer that has started to sync one council's log with this node.

    It helps the peer find out how their logs differ, sends the operations and attachments that the peer asks for, and
    stores the operations that the peer sends.

    on_greeting: called with the council's id once the other side has named it, unless that side is turned away.
    """

    def __init__(
        self,
        service: CouncilService,
        stream: Stream,
        first_downloads: set[bytes] | None = None,
        on_greeting: Callable[[bytes], None] = lambda _: None,
        progress: PeerProgress | None = None,
    ) -> None:
        super().__init__(service, stream, first_downloads, progress)
        self._on_greeting = on_greeting
        self._peer_count = 0  # The number of operations in the peer's log, according to its greeting.

    async def run(self) -> SyncReport:
        """Answer the peer's requests for a council's operations and attachments, until the peer ends the sync.

        Return a report of how many operations were sent and received, and whether both logs are now the same.
        """
        try:
            await self._run_exchange()
        except Malformed as error:
            await self._send_fault(error)
            raise
        return self.report

    async def _run_exchange(self) -> None:
        if (hello := await self._receive_greeting()) is None:
            return
        # This comes before the reply, during which this node could begin to fetch the same log itself.
        with self._fetch_exclusively():
            self._on_greeting(self._council)
            await self._send(self._build_hello(self._find_shared_epoch(hello)))
            self._compare_greetings(hello)
            self._peer_count = hello.operations
            await self._serve_requests()

    async def _serve_requests(self) -> None:
        council = self._known_council
        items = SortedItems() if council is None else council.items.snapshot()
        reconciliation = Reconciliation(items, False, MAX_COMPARISON, MAX_FRAME)
        for _ in range(_MAX_REQUESTS):
            frame = await self._receive()
            if frame is None:
                self.report.complete = True
                return
            is_supplying = isinstance(frame, Comparison | Operations)
            if not (self._is_reader_or_source() if is_supplying else self._is_allowed()):
                await self._send(CLOSED_REFUSAL)
                return
            match frame:
                case Comparison(message):
                    reply = reconciliation.receive(message).reply
                    assert reply is not None  # Only the initiator can end a comparison.
                    await self._send(Comparison(reply))
                case OperationsRequest(ids):
                    await self._send_operations(iter(self._list_sendable(ids)))
                case OperationRangeRequest(depth, id):
                    await self._send_operations(self._list_from(depth, id))
                case Operations():
                    self._service.expect_operations(self._peer_count - len(self._known_council or ()))
                    await self._take_operations(frame)
                    await self._send(Acknowledgement(len(frame.envelopes)))
                case AttachmentRequest(operation, index, begin):
                    await self._send_attachment(operation, index, begin)
                case RefusalFrame(rule, message):
                    log.info("%s ended a sync (%s): %s", format_node_key(self._peer), rule, message)
                    return
                case _:
                    raise Malformed("sync-question", "the peer sent an invalid question.")
        await self._send(UNFINISHED_REFUSAL)

    async def _receive_greeting(self) -> Hello | None:
        """Receive and return the peer's `Hello`, which names the council to sync.

        None if the peer closed the stream, or if this node refused, for example because the peer may not read the log.
        """
        has_asked_for_epochs = False
        while True:
            frame = await self._receive()
            if frame is None:
                return None
            if not isinstance(frame, Hello):
                raise Malformed("sync-hello", "the peer did not say hello first.")
            if frame.version != PROTOCOL_VERSION:
                await self._send(build_version_refusal(self._service.node, self._peer, frame.version))
                return None
            if self._council and frame.council != self._council:
                raise Malformed("sync-hello", "the peer said hello for another council the second time.")
            self._council = frame.council
            if self._is_reader_or_source() and self._must_wait():
                await self._send(LATER_REFUSAL)
                return None
            if self._is_allowed():
                return frame
            after = None if has_asked_for_epochs else self._find_latest_known_epoch(frame)
            # A council that applies for a seat may not read this log yet. Record the rules that its node supports, so
            # that they are known before it gets the seat.
            self.report.known_rules = frame.rules or (FIRST_RULES,)
            if after is None:
                await self._send_removal(frame)
                await self._send(CLOSED_REFUSAL)
                return None
            if self._is_reader_or_source():
                return frame  # Unlike `bring`, a comparison leaves out what has already arrived.
            has_asked_for_epochs = True
            self._on_greeting(self._council)  # Otherwise this node would fetch the same once an epoch lists the peer.
            await self._send(EpochsRequest(after))
            # Send nothing more until the peer has sent the epochs that may put it on the roll.
            if (answer := await self._receive()) is None:
                return None  # The peer's log no longer lists this node.
            await self._take_to_end(answer)

    def _find_latest_known_epoch(self, peer_hello: Hello) -> int | None:
        """Return the number of the last shared epoch if the peer has later ones, otherwise None."""
        council = self._known_council
        if council is None:
            return None
        head = council.head
        index = head.number - peer_hello.first
        if 0 <= index < len(peer_hello.epochs) - 1 and peer_hello.epochs[index] == head.digest:
            return head.number
        return self._find_last_shared_epoch(council, peer_hello)

    def _find_last_shared_epoch(self, council: Council, peer_hello: Hello) -> int | None:
        """Return the number of the last epoch that a restored node shares with a peer that is ahead.

        This is for a node that was restored from a backup, and whose user confirmed that no other computer has newer
        data. A peer with later epochs shows that this was wrong.

        Return None without that confirmation, if the peer has no later epochs, or if operations of a conflicting
        history have arrived on which the user has not decided yet.
        """
        if self._service.load_fact(NO_NEWER_COPY + council.id.hex()) is None or self._service.count_new_rivals(
            council.id
        ):
            return None
        links = council.branch.links
        latest = peer_hello.first + len(peer_hello.epochs) - 1
        peer_epochs = enumerate(peer_hello.epochs, peer_hello.first)
        shared = [number for number, epoch in peer_epochs if number < len(links) and links[number].digest == epoch]
        return shared[-1] if shared and shared[-1] < latest else None

    async def _send_removal(self, peer_hello: Hello) -> None:
        """Send a peer that was removed from the council the epoch that removed it, if it lacks that one.

        Later epochs are not sent.
        """
        council = self._known_council
        if council is None or not peer_hello.epochs or council.id in self._service.own_passes.list_borrowed():
            return
        if self._peer in self._service.list_locked_out(council):
            return
        links = council.branch.links
        peer_latest = peer_hello.first + len(peer_hello.epochs) - 1
        # Only a former member can name an epoch. No one else can make us search the chain.
        if peer_latest >= len(links) or links[peer_latest].digest != peer_hello.epochs[-1]:
            return
        for number in range(len(links) - 1, peer_latest, -1):
            if self._peer in council.entitled_at(number - 1):
                await self._send_between(peer_latest, number)
                return

    async def _send_operations(self, operations: Iterator[bytes]) -> None:
        for batch in self._batches(operations):
            if not self._is_allowed():
                await self._send(CLOSED_REFUSAL)
                return
            await self._send(batch)
            self.report.sent += len(batch.envelopes)
        await self._send(EndOfOperations())

    async def _send_attachment(self, operation: bytes, index: int, begin: int) -> None:
        content = self._service.find_attachment(self._council, operation, index)
        if content is None or not self._service.can_read_texts(self._council, self._peer):
            await self._send(RefusalFrame("no-content", "This node does not have that attachment."))
            return
        await self._send(AttachmentHeader(content.salt, len(content.data)))
        for offset in range(begin, len(content.data), _CHUNK_BYTES):
            await self._send(AttachmentChunk(content.data[offset : offset + _CHUNK_BYTES]))
