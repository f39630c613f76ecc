"""Send new operations, or only their ids, to one connected peer, and answer its requests for those that it lacks."""

import logging
import random
from collections import OrderedDict
from collections.abc import Callable, Iterable, Iterator, Set
from contextlib import suppress
from math import inf
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.p2p.sync_messages import (
    BATCH_BYTES,
    MAX_FRAME,
    MAX_NAMED_IDS,
    MAX_SERVED,
    MissingIds,
    NewIds,
    NewOperations,
    SpreadRequest,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.push")

PUSH_PROTOCOL: Final = "/folkmoot/push/2"
BATCH_SECONDS: Final = 0.02
"""The pause after a message, in which further operations are collected."""
MAX_QUEUE_BYTES: Final = 2 * 1024 * 1024
"""The limit for waiting operations, for each peer and each topic."""
_NAMING_SECONDS: Final = (0.25, 1.0)
"""The range of the delay of ids. It lets full copies arrive first, and is random so that only one end sends them."""
_MAX_KNOWN_IDS: Final = 4096
_READ_BATCH_SIZE: Final = 16  # The number of requested operations that are read from the disk at once.


class PushQueue:
    """The operations that wait to be sent or named to one peer, and those that it is known to have.

    is_enrolled: returns whether a council lists the peer as a reader of its log.
    request_sync: called with a council of which the peer may have missed something.
    on_violation: called if the peer breaks the protocol.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        peer: bytes,
        is_enrolled: Callable[[bytes], bool],
        request_sync: Callable[[bytes], None],
        on_violation: Callable[[Malformed], None],
    ) -> None:
        self.scope: Final = trio.CancelScope()
        """The cancel scope of the task that sends."""
        self._host = host
        self._service = service
        self._peer = peer
        self._is_enrolled = is_enrolled
        self._request_sync = request_sync
        self._on_violation = on_violation
        self._is_refused = False
        """Whether the peer lacks the protocol. It then gets operations only by sync."""
        self._waiting_operations: list[StoredOperation] = []
        self._size = 0
        self._unnamed_operations: dict[bytes, StoredOperation] = {}
        """The operations of which the peer only gets the ids, by id."""
        self._name_at = inf
        self._served_nodes: dict[bytes, Set[bytes]] = {}
        """Council -> the nodes that get its waiting operations directly, if the peer is to send them to the rest."""
        self._removal_epochs: set[bytes] = set()
        self._sent_councils: set[bytes] = set()
        """The councils of which something was sent over the open stream. If the stream breaks, it may be lost."""
        self._known_ids: OrderedDict[bytes, None] = OrderedDict()
        self._changed = trio.Event()

    def note_known(self, operation: bytes) -> None:
        """Record that the peer has an operation, because it has sent or named it."""
        self._unnamed_operations.pop(operation, None)
        self._known_ids[operation] = None
        if len(self._known_ids) > _MAX_KNOWN_IDS:
            self._known_ids.popitem(last=False)

    def push(self, arrival: StoredOperation) -> None:
        """Send an operation in full, unless the peer is known to have it."""
        if self._is_refused or arrival.id in self._known_ids:
            return
        if self._size + len(arrival.envelope) > MAX_QUEUE_BYTES:
            self._request_sync(arrival.council)
            return
        self._waiting_operations.append(arrival)
        self._size += len(arrival.envelope)
        self._changed.set()

    def push_again(self, arrival: StoredOperation) -> None:
        """Send an operation in full even if the peer has it, to show that its attachment is here now."""
        if all(waiting.id != arrival.id for waiting in self._waiting_operations):
            self._known_ids.pop(arrival.id, None)
            self.push(arrival)

    def push_removal(self, epoch: StoredOperation) -> None:
        """Send the epoch that has removed the peer from a council's roll. It gets nothing else of that council."""
        self._removal_epochs.add(epoch.id)
        self.push(epoch)

    def ask_to_spread(self, council: bytes, served_nodes: Set[bytes]) -> None:
        """Ask the peer to send a council's waiting operations on to all its peers except those in `served_nodes`."""
        if self._waiting_operations:
            self._served_nodes[council] = self._served_nodes.get(council, served_nodes) & served_nodes

    def name(self, arrival: StoredOperation) -> None:
        """Send the id of an operation a little later, unless the peer is known to have it by then."""
        if self._is_refused:
            return
        if len(self._unnamed_operations) >= MAX_NAMED_IDS:
            self._request_sync(arrival.council)
        elif arrival.id not in self._known_ids:
            self._unnamed_operations[arrival.id] = arrival
            if self._name_at == inf:
                self._name_at = trio.current_time() + random.uniform(*_NAMING_SECONDS)
                self._changed.set()

    async def run(self, nursery: IsolatedNursery) -> None:
        """Send what is queued, until cancelled or the peer turns out to lack the protocol."""
        while not self._is_refused:
            await self._changed.wait()
            try:
                async with await self._host.open(self._peer, PUSH_PROTOCOL) as stream:
                    await self._push_on(stream, nursery)
                self._leave_to_sync()
            except ProtocolUnsupported:
                self._is_refused = True
                self._clear()
            except HostError as error:
                log.debug("A push to %s was cut off: %s", format_node_key(self._peer), error)
                self._leave_to_sync()
            except Exception:  # a fault of ours must not lose what was queued
                self._leave_to_sync()
                raise

    def _clear(self) -> None:
        self._waiting_operations = []
        self._size = 0
        self._unnamed_operations = {}
        self._name_at = inf
        self._served_nodes = {}
        self._sent_councils = set()
        self._changed = trio.Event()

    def _leave_to_sync(self) -> None:
        """Empty the queue because sending failed, and request a sync of the affected councils."""
        for council in self._sent_councils | {
            arrival.council for arrival in (*self._waiting_operations, *self._unnamed_operations.values())
        }:
            self._request_sync(council)
        self._clear()

    async def _push_on(self, stream: Stream, nursery: IsolatedNursery) -> None:
        """Send what is queued over a stream until the stream ends, which is noticed even while there is nothing."""
        listening = trio.CancelScope()
        with trio.CancelScope() as sending:
            nursery.keep_running(self._answer_requests, stream, sending, within=listening)
            try:
                while True:
                    with trio.move_on_at(self._name_at):
                        await self._changed.wait()
                    self._changed = trio.Event()
                    if self._waiting_operations:
                        await self._send_waiting(stream)
                        await trio.sleep(BATCH_SECONDS)
                    if trio.current_time() >= self._name_at:
                        await self._send_ids(stream)
            finally:
                listening.cancel()

    async def _send_waiting(self, stream: Stream) -> None:
        waiting = self._waiting_operations
        served = self._served_nodes
        self._waiting_operations = []
        self._size = 0
        self._served_nodes = {}
        councils = dict.fromkeys(arrival.council for arrival in waiting)
        self._sent_councils.update(councils)
        for council in councils:
            # Skip what the peer itself has sent by now. If it was removed while this waited, send only the removal.
            outgoing = [a for a in waiting if a.council == council and a.id not in self._known_ids]
            if not self._is_enrolled(council):
                outgoing = [a for a in outgoing if a.id in self._removal_epochs]
            envelopes = [arrival.envelope for arrival in outgoing]
            if not self._service.can_read_texts(council, self._peer):
                envelopes = self._service.load_envelopes(council, [a.id for a in outgoing], with_texts=False)
            for batch in split_into_batches(envelopes, BATCH_BYTES):
                if council in served:
                    prefixes = sorted({SpreadRequest.shorten(node) for node in served[council]})[:MAX_SERVED]
                    await stream.send(encode_frame(SpreadRequest(council, batch, tuple(prefixes))))
                else:
                    await stream.send(encode_frame(NewOperations(council, batch)))
        self._removal_epochs.difference_update(arrival.id for arrival in waiting)
        if any(arrival.source is None for arrival in waiting):
            self._host.expect_answer(self._peer)  # If the connection is dead, the author should not wait for minutes.

    async def _send_ids(self, stream: Stream) -> None:
        ids: dict[bytes, list[bytes]] = {}
        for arrival in self._unnamed_operations.values():
            ids.setdefault(arrival.council, []).append(arrival.id)
        self._unnamed_operations = {}
        self._name_at = inf
        self._sent_councils.update(ids)
        for council, named in ids.items():
            if self._is_enrolled(council):
                await stream.send(encode_frame(NewIds(council, tuple(named))))

    async def _answer_requests(self, stream: Stream, send_scope: trio.CancelScope) -> None:
        """Send the operations for which the peer asks, until the stream ends. Then cancel `send_scope`."""
        try:
            with suppress(HostError):
                while (data := await stream.receive(MAX_FRAME, timeout=inf)) is not None:
                    request = decode_frame(data)
                    if not isinstance(request, MissingIds):
                        raise Malformed("push-frame", "the peer sent something other than a request for news.")
                    for batch in split_into_batches(self._load_requested(request), BATCH_BYTES):
                        if self._is_enrolled(request.council):
                            await stream.send(encode_frame(NewOperations(request.council, batch)))
        except Malformed as error:
            self._on_violation(error)
        send_scope.cancel()

    def _load_requested(self, request: MissingIds) -> Iterator[bytes]:
        """Yield the envelopes of those requested operations that the peer may have, reading them as they are needed."""
        council = request.council
        for start in range(0, len(request.ids), _READ_BATCH_SIZE):
            if not self._is_enrolled(council):
                return
            ids = [id for id in request.ids[start : start + _READ_BATCH_SIZE] if self._is_kept(council, id)]
            with_texts = self._service.can_read_texts(council, self._peer)
            yield from self._service.load_envelopes(council, ids, with_texts=with_texts)

    def _is_kept(self, council: bytes, operation: bytes) -> bool:
        dag = self._service.councils[council].dag
        return (row := dag.rows.get(operation)) is not None and dag.is_kept(row)


def split_into_batches(envelopes: Iterable[bytes], max_bytes: int) -> Iterator[tuple[bytes, ...]]:
    """Group envelopes into batches of at most `max_bytes` bytes. A larger envelope has a batch of its own."""
    batch: list[bytes] = []
    size = 0
    for envelope in envelopes:
        if batch and size + len(envelope) + 8 > max_bytes:
            yield tuple(batch)
            batch = []
            size = 0
        batch.append(envelope)
        size += len(envelope) + 8
    if batch:
        yield tuple(batch)
