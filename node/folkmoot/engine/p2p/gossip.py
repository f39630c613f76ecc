"""Send new operations at once: directly to the nodes of a council's members, and with GossipSub for public councils.

The author's node sends an operation to all its peers, and asks one teller to send it to the others. So each node
usually gets one copy. Every node also names what was new to it to its peers, a little later, and those that lack it ask
for it. So the teller is not trusted with delivery. Delivery is best effort: a peer that reads too slowly is skipped,
and synced with later.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import dataclass, field
from functools import partial
from itertools import groupby
from math import inf
from operator import attrgetter
from typing import TYPE_CHECKING, Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import MissedEvents
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.councils.submission_result import AlreadyStored, Rejected
from folkmoot.engine.p2p.push_queue import BATCH_SECONDS, MAX_QUEUE_BYTES, PUSH_PROTOCOL, PushQueue, split_into_batches
from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    MissingIds,
    NewIds,
    NewOperations,
    SpreadRequest,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import FAULT_RULES, build_wrong_council_error
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.events import Connected, Disconnected
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import OperationId, format_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.transport.gossipsub import Subscription

_MAX_STREAMS_PER_PEER: Final = 2  # A peer needs only one.
_OVERHEAD_BYTES: Final = 1024  # The size of a message apart from its envelopes.
MAX_MESSAGE: Final = 256 * 1024


def format_topic(council: bytes) -> str:
    """Return the GossipSub topic of a public council."""
    return f"/folkmoot/1/{format_operation_id(council)}"


class Gossip:
    """Sends new operations to other nodes, and receives theirs.

    request_sync: called with a council and a peer if the peer did not get something and has to be synced.
    on_violation: called for a peer that broke the protocol.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        request_sync: Callable[[bytes, bytes], None],
        on_violation: Callable[[bytes, Malformed], None],
        faults: FaultCounter | None = None,
    ) -> None:
        self._faults = faults or FaultCounter()
        self._host = host
        self._service = service
        self._request_sync = request_sync
        self._handle_violation = on_violation
        self._peer_queues: dict[bytes, PushQueue] = {}
        self._spread_requests: dict[tuple[bytes, bytes], Set[bytes]] = {}
        """(council, peer) -> the nodes that the peer serves itself, while its `SpreadRequest` is being stored."""
        self._open_streams: Counter[bytes] = Counter()
        self._topic_queues: dict[bytes, _TopicQueue] = {}
        self._nursery: IsolatedNursery

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Send and receive operations until cancelled. Raise `StoreFailed` if the disk fails."""
        async with trio.open_nursery() as nursery:
            self._nursery = tasks = IsolatedNursery(nursery, "push", self._faults)
            self._host.handle(PUSH_PROTOCOL, self._listen)
            tasks.keep_running(self._follow_connections)
            tasks.keep_running(self._follow_charters)
            task_status.started()

    # Events of the council service

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Queue new operations for their council's connected nodes and, if it is public, for its GossipSub topic."""
        for council, group in groupby(arrivals, attrgetter("council")):
            self._queue_all(council, list(group))

    def _queue_all(self, council: bytes, arrivals: Sequence[StoredOperation]) -> None:
        """Queue a council's new operations for its connected nodes and, if it is public, for its GossipSub topic."""
        topic_queue = self._topic_queues.get(council)
        subscribers: set[bytes] = set()
        if topic_queue is not None and self._is_public(council):
            for arrival in arrivals:
                topic_queue.queue(arrival)
            subscribers = self._host.list_subscribers(format_topic(council))
        peers = self._peer_queues.keys() & self._list_enrolled_nodes(council)
        for peer in peers & subscribers:  # GossipSub serves only a dozen peers, and others may have no second one.
            for arrival in arrivals:
                if peer != arrival.source:
                    self._peer_queues[peer].name(arrival)
        for source, group in groupby(arrivals, attrgetter("source")):
            self._queue_from(council, source, list(group), peers - subscribers)
        latest = self._service.councils[council].branch.links[-1].operation
        unlisted = self._peer_queues.keys() - self._list_enrolled_nodes(council)
        is_borrowed = council in self._service.own_passes.list_borrowed()
        if unlisted and not is_borrowed and any(arrival.id == latest for arrival in arrivals):
            self._queue_removals(council, {arrival.id: arrival for arrival in arrivals}, unlisted)

    def _queue_from(
        self, council: bytes, source: bytes | None, arrivals: Sequence[StoredOperation], peers: Set[bytes]
    ) -> None:
        """Queue operations, or only their ids, for peers.

        source: the peer that sent them, or None if they were submitted on this node.
        """
        served = frozenset() if source is None else self._spread_requests.get((council, source))
        for peer in peers - {source}:
            queue = self._peer_queues[peer]
            add = queue.name if served is None or SpreadRequest.shorten(peer) in served else queue.push
            for arrival in arrivals:
                add(arrival)
        if source is None and (teller := self._choose_teller(council, peers)) is not None:
            self._peer_queues[teller].ask_to_spread(council, peers)

    def _choose_teller(self, council: bytes, peers: Set[bytes]) -> bytes | None:
        """Return the peer that is to spread this node's own operations, or None if none is connected or needed."""
        tellers = self._list_tellers(council)
        if self._host.peer in tellers:
            return None
        # A teller that only counts gets no texts, so it could not pass them on.
        able = [teller for teller in tellers & peers if self._service.can_read_texts(council, teller)]
        return min(able, key=lambda teller: (self._host.find_relay(teller) is not None, teller), default=None)

    def _list_tellers(self, council: bytes) -> set[bytes]:
        return {teller.node for teller in self._service.councils[council].head.tellers}

    def _queue_removals(
        self, council: bytes, arrivals: Mapping[bytes, StoredOperation], unlisted_peers: Set[bytes]
    ) -> None:
        """Queue each new epoch of a council for the nodes that it removed from the council.

        arrivals: the new operations by id.
        unlisted_peers: the connected nodes that the council does not list now.
        """
        loaded = self._service.councils[council]
        links = loaded.branch.links
        peers = unlisted_peers - self._service.list_locked_out(loaded)
        number = len(links) - 1
        while number and (epoch := arrivals.get(links[number].operation)) is not None:
            for peer in peers & loaded.entitled_at(number - 1) - loaded.entitled_at(number):
                self._peer_queues[peer].push_removal(epoch)
            number -= 1

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        """Ignore the notification that something is missing. `Syncer` fetches it."""

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        """Send an operation again because its attachment has arrived. Other nodes may have asked too early for it."""
        (envelope,) = self._service.load_envelopes(council, [operation])
        arrival = StoredOperation(council, OperationId(operation), envelope, source)
        for peer in self._peer_queues.keys() & self._list_enrolled_nodes(council) - {source}:
            self._peer_queues[peer].push_again(arrival)

    def handle_pending_join(self, pending_join: PendingJoin) -> None:
        """Ignore the notification that this node wants to join a council. Requests to join are not sent as gossip."""

    def _list_enrolled_nodes(self, council: bytes) -> frozenset[bytes]:
        """Return the keys of the nodes that get a council's news, such as members' and tellers'."""
        return self._service.list_partners(self._service.councils[council])

    def _is_enrolled(self, peer: bytes, council: bytes) -> bool:
        return council in self._service.councils and peer in self._list_enrolled_nodes(council)

    def _is_public(self, council: bytes) -> bool:
        return self._service.councils[council].charter.visibility == "public"

    # Push to enrolled peers

    async def _follow_connections(self) -> None:
        async for event in self._host.events():
            match event:
                case Connected(peer, _) if peer not in self._peer_queues:
                    queue = self._peer_queues[peer] = self._create_queue(peer)
                    self._nursery.keep_running(queue.run, self._nursery, within=queue.scope)
                case Disconnected(peer):
                    removed = self._peer_queues.pop(peer, None)
                    if removed is not None:
                        removed.scope.cancel()
                case _:
                    pass

    def _create_queue(self, peer: bytes) -> PushQueue:
        return PushQueue(
            self._host,
            self._service,
            peer,
            partial(self._is_enrolled, peer),
            lambda council: self._request_sync(council, peer),
            partial(self._handle_violation, peer),
        )

    async def _listen(self, stream: Stream) -> None:
        """Receive the operations that a peer pushes on a stream, and ask for those that it only names.

        The stream is reset if the peer has too many open, or may not read any council on this node.
        """
        peer = stream.peer
        if self._open_streams[peer] >= _MAX_STREAMS_PER_PEER or not any(
            self._service.may_read(c, peer) for c in self._service.councils.values()
        ):
            # Nothing on this stream would be read. Reset it, so that the peer does not assume delivery.
            await stream.reset()
            return
        self._open_streams[peer] += 1
        try:
            while (data := await stream.receive(MAX_FRAME, timeout=inf)) is not None:
                match frame := decode_frame(data):
                    case NewOperations():
                        await self._take(peer, frame)
                    case SpreadRequest():
                        await self._take_and_spread(peer, frame)
                    case NewIds():
                        if missing := self._list_missing(peer, frame):
                            await stream.send(encode_frame(MissingIds(frame.council, missing)))
                    case _:
                        raise Malformed("push-frame", "the peer sent something other than news.")
                await trio.sleep(self._service.compute_read_delay(frame.council, peer))
        except Malformed as error:
            self._handle_violation(peer, error)
        finally:
            self._open_streams[peer] -= 1
            if not self._open_streams[peer]:
                del self._open_streams[peer]

    def _list_missing(self, peer: bytes, frame: NewIds) -> tuple[bytes, ...]:
        """Return the named operations that this node lacks, or has only without their attachments.

        Every peer that names one is asked for it. So a peer that names operations and withholds them delays nothing.
        """
        council = self._service.councils.get(frame.council)
        if council is None or not self._is_enrolled(peer, frame.council):
            return ()
        if (queue := self._peer_queues.get(peer)) is not None:
            for id in frame.ids:
                queue.note_known(id)
        incomplete = self._service.select_incomplete(frame.council, frame.ids)
        return tuple(id for id in frame.ids if id not in council or id in incomplete)

    async def _take_and_spread(self, peer: bytes, frame: SpreadRequest) -> None:
        """Store a peer's own operations. If this node is a teller, send them to the nodes that the peer leaves out."""
        key = (frame.council, peer)
        if self._is_enrolled(peer, frame.council) and self._host.peer in self._list_tellers(frame.council):
            self._spread_requests[key] = frozenset(frame.served)
        try:
            await self._take(peer, NewOperations(frame.council, frame.envelopes))
        finally:
            self._spread_requests.pop(key, None)

    async def _take(self, peer: bytes, frame: NewOperations) -> bool:
        """Check and store the operations that a peer pushed.

        Return False if the peer may not send them, or if one of them was refused.
        """
        council = self._service.councils.get(frame.council)
        if council is None or not self._service.may_read(council, peer):
            return False
        outcomes = await self._service.submit(frame.envelopes, peer)
        queue = self._peer_queues.get(peer)
        is_valid = True
        for outcome in outcomes:
            if isinstance(outcome, Rejected):
                is_valid = False
                if outcome.id is None or outcome.refusal.rule in FAULT_RULES:
                    raise Malformed(
                        outcome.refusal.rule, f"the peer sent something that is not an operation: {outcome.refusal}"
                    )
            elif outcome.council != frame.council:
                raise build_wrong_council_error()
            elif queue is not None:
                queue.note_known(outcome.id)
        duplicates = {outcome.id for outcome in outcomes if isinstance(outcome, AlreadyStored)}
        if duplicates and self._service.select_incomplete(frame.council, duplicates):
            self._request_sync(frame.council, peer)  # The peer received an attachment after its operation.
        return is_valid

    # GossipSub for public councils

    async def _follow_charters(self) -> None:
        with self._service.subscribe(subjects={EpochEntered}) as feed:
            for id in sorted(self._service.councils):
                await self._join_or_leave(id)
            async for first in feed:
                events = [first, *feed.drain()]
                missed = any(isinstance(item, MissedEvents) for item in events)
                changed = {item.council for item in events if not isinstance(item, MissedEvents)}
                for id in sorted(self._service.councils if missed else changed):
                    await self._join_or_leave(id)

    async def _join_or_leave(self, council: bytes) -> None:
        """Subscribe to a council's GossipSub topic if the council is public, and unsubscribe if it is not."""
        with self._nursery.isolate(f"the topic of {format_operation_id(council)}"):
            is_public = self._is_public(council)
            if is_public and council not in self._topic_queues:
                subscription = await self._host.subscribe(format_topic(council), self._check)
                queue = self._topic_queues[council] = _TopicQueue(council, trio.CancelScope())
                self._nursery.keep_running(self._publish, queue, within=queue.scope)
                self._nursery.keep_running(_discard_messages, subscription)
            elif not is_public and council in self._topic_queues:
                self._topic_queues.pop(council).scope.cancel()
                await self._host.unsubscribe(format_topic(council))

    async def _check(self, publisher: bytes, data: bytes) -> bool:
        """Check and store operations received through GossipSub. Return True if all are valid and may be passed on.

        publisher: the key of the node that published them.
        data: the operations.
        """
        try:
            frame = decode_frame(data)
        except Malformed:
            return False
        if not isinstance(frame, NewOperations) or frame.council not in self._topic_queues:
            return False
        if self._service.compute_read_delay(frame.council, publisher):
            return False  # A sync fetches the operations later, within this member's rate limit.
        queue = self._topic_queues[frame.council]
        queue.arriving_envelopes.update(frame.envelopes)
        try:
            return await self._take(publisher, frame)
        except Malformed:
            # GossipSub's own signature shows the author. The peer that passed it on is not to blame.
            return False
        finally:
            queue.arriving_envelopes.difference_update(frame.envelopes)

    async def _publish(self, queue: "_TopicQueue") -> None:
        while True:
            await queue.changed.wait()
            await trio.sleep(BATCH_SECONDS)
            queue.changed = trio.Event()
            waiting = queue.waiting_operations
            queue.waiting_operations = []
            queue.size = 0
            limit = MAX_MESSAGE - _OVERHEAD_BYTES
            fitting = [arrival.envelope for arrival in waiting if len(arrival.envelope) < limit]  # The rest is synced.
            for envelopes in split_into_batches(fitting, limit):
                if not self._is_public(queue.council):
                    break  # The council is no longer public, so only members get these, by push.
                await self._host.publish(
                    format_topic(queue.council), encode_frame(NewOperations(queue.council, envelopes))
                )


@dataclass(slots=True)
class _TopicQueue:
    """The operations that wait to be published in the GossipSub topic of a public council."""

    council: bytes
    scope: trio.CancelScope
    waiting_operations: list[StoredOperation] = field(default_factory=list)
    size: int = 0
    arriving_envelopes: set[bytes] = field(default_factory=set)
    """Envelopes that are being received from the topic, and are therefore not published there again."""
    changed: trio.Event = field(default_factory=trio.Event)

    def queue(self, arrival: StoredOperation) -> None:
        if arrival.envelope not in self.arriving_envelopes and self.size + len(arrival.envelope) <= MAX_QUEUE_BYTES:
            self.waiting_operations.append(arrival)
            self.size += len(arrival.envelope)
            self.changed.set()


async def _discard_messages(subscription: "Subscription") -> None:
    """Read and ignore the messages of a subscription. Their operations were already stored when they were checked."""
    async for _ in subscription:
        pass
