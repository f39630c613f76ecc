"""GossipSub made safe for strangers: best-effort messages on a topic, for public councils.

This offers only /meshsub/1.1.0 (1.2 of py-libp2p is slow), with the default message id, since IHAVE and IWANT fail with
another one. Messages may be lost here, since sync also delivers them.
"""

import logging
import math
import time
from collections import Counter
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, ClassVar

import libp2p.pubsub.pubsub
import trio
from google.protobuf.message import DecodeError
from libp2p.abc import IHost, INetStream
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError, ValidationError
from libp2p.peer.id import ID
from libp2p.pubsub.gossipsub import PROTOCOL_ID_V11, GossipSub
from libp2p.pubsub.pb import rpc_pb2
from libp2p.pubsub.pubsub import Pubsub
from libp2p.pubsub.rpc_queue import RpcQueue
from libp2p.pubsub.validators import PUBSUB_SIGNING_PREFIX
from libp2p.utils.varint import read_varint_prefixed_bytes_limited

from node.support.isolated_tasks import FaultCounter, IsolatedNursery
from node.support.peer_addresses import PeerKey

from .errors import MessageTooLarge
from .swarm import GuardedManager, Libp2pNetwork, decode_peer_id, encode_peer_id

if TYPE_CHECKING:
    from trio_typing import TaskStatus

log = logging.getLogger("folkmoot.host")

MAX_MESSAGE = 256 * 1024
"""The size of the largest GossipSub message, in bytes."""

Validator = Callable[[PeerKey, bytes], Awaitable[bool]]
"""A function that checks a message. It takes the publishing node's key and the data.

If it returns False, the message is neither delivered nor passed on.
"""

_MAX_RPC = 1024 * 1024  # bytes; several messages may arrive together
_STREAMS = 4  # A peer normally has one stream, and a few while its connections change.
_QUEUE = 1024  # messages queued for a slow peer
_MAX_QUEUED_BYTES = 8 * 1024 * 1024
_MAX_UNREAD = 4096  # messages queued for the local subscriber
_VALIDATION_TIMEOUT = 10.0  # seconds
_MAX_BACK_OFF = 3600  # seconds for which a peer can ask this node to stay out of a mesh


class Subscription:
    """An async iterator over the messages of a topic, as `(publisher's key, data)`.

    Messages that are not read in time are dropped.
    """

    def __init__(self, receive: trio.MemoryReceiveChannel[tuple[PeerKey, bytes]]) -> None:
        self._receive = receive

    def __aiter__(self) -> "Subscription":
        return self

    async def __anext__(self) -> tuple[PeerKey, bytes]:
        return await self._receive.__anext__()


class _Topic:
    def __init__(self, validator: Validator) -> None:
        self.validator = validator
        self.send, receive = trio.open_memory_channel[tuple[PeerKey, bytes]](_MAX_UNREAD)
        self.subscription = Subscription(receive)


class TopicGossip:
    """Publishes messages on GossipSub topics, and subscribes to them. Call `run` before anything else."""

    def __init__(self, network: Libp2pNetwork, faults: FaultCounter | None = None) -> None:
        self._faults = faults or FaultCounter()
        # libp2p looks up `RpcQueue` for each new peer. Its own queue holds 32 messages, too few for a small burst.
        vars(libp2p.pubsub.pubsub)["RpcQueue"] = _Queue
        self._network = network
        self._topics: dict[str, _Topic] = {}
        self._router = _Router()
        self._pubsub = _Pubsub(network.host, self._router, self._deliver)

    async def run(self, *, task_status: "TaskStatus[None]" = trio.TASK_STATUS_IGNORED) -> None:
        """Run GossipSub until cancelled, also with the peers that are connected already."""
        pubsub_manager = GuardedManager(self._pubsub)
        router_manager = GuardedManager(self._router)
        self._pubsub._manager = pubsub_manager
        self._router._manager = router_manager
        try:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(pubsub_manager.run)
                nursery.start_soon(router_manager.run)
                await pubsub_manager.wait_started()
                await router_manager.wait_started()
                await self._pubsub.wait_until_ready()
                isolated = IsolatedNursery(nursery, "push", self._faults)
                for peer in list(self._network.swarm.connections):
                    isolated.start_isolated(self._pubsub._handle_new_peer_with_retry, peer)
                task_status.started()
        finally:
            self._pubsub.seen_messages.stop()

    async def publish(self, topic: str, data: bytes) -> None:
        """Send data to all subscribers. Our own subscription does not receive it."""
        if len(data) > MAX_MESSAGE:
            raise MessageTooLarge(len(data), MAX_MESSAGE)
        await self._pubsub.publish(topic, data)

    async def subscribe(self, topic: str, validator: Validator) -> Subscription:
        """Subscribe to a GossipSub topic, and return an async iterator over its messages.

        validator: takes the publisher's key and the data of each message. If it returns False, the message is neither
            delivered nor passed on. A second call for the same topic only replaces the validator.
        """
        existing = self._topics.get(topic)
        if existing is not None:
            existing.validator = validator
            return existing.subscription
        entry = self._topics[topic] = _Topic(validator)
        await self._pubsub.subscribe(topic)
        return entry.subscription

    async def unsubscribe(self, topic: str) -> None:
        """Leave a topic, which ends its subscription."""
        entry = self._topics.pop(topic, None)
        if entry is not None:
            entry.send.close()
            await self._pubsub.unsubscribe(topic)

    def list_subscribers(self, topic: str) -> set[PeerKey]:
        """Return the connected peers that have announced that they are subscribed to a topic."""
        return {decode_peer_id(peer) for peer in self._pubsub.peer_topics.get(topic, ()) if peer in self._pubsub.peers}

    async def wait_for_subscriber(self, topic: str, peer: PeerKey) -> None:
        """Wait until `peer` is subscribed to a topic and receives this node's messages on it directly."""
        await self._pubsub.wait_for_subscription(encode_peer_id(peer), topic, timeout=math.inf)
        await self._router.wait_for_mesh(encode_peer_id(peer), topic, timeout=math.inf)

    async def _deliver(self, message: rpc_pb2.Message) -> bool:
        """Validate and deliver a message. Return False if it must not be passed on. Never raises."""
        try:
            publisher = decode_peer_id(ID(message.from_id))
        except ValueError:
            return False
        topics = [self._topics[name] for name in message.topicIDs if name in self._topics]
        if publisher == self._network.peer or not topics or len(message.data) > MAX_MESSAGE:
            return False
        for topic in topics:
            is_valid = False
            with (
                self._faults.isolate("push", "the check of what came by a topic"),
                trio.move_on_after(_VALIDATION_TIMEOUT),
            ):
                is_valid = await topic.validator(publisher, message.data)
            if not is_valid:
                return False
        for topic in topics:
            try:
                topic.send.send_nowait((publisher, message.data))
            except trio.WouldBlock:
                pass  # The reader is too slow. `Subscription` promises no delivery.
            except trio.ClosedResourceError:
                pass  # This node unsubscribed while the message was being validated.
        return True


class _Pubsub(Pubsub):
    BROKEN: ClassVar = (BaseLibp2pError, DecodeError, ValueError, UnicodeError)
    """The exceptions that invalid data from a peer can cause. They end the peer's stream and nothing else."""

    def __init__(self, host: IHost, router: GossipSub, deliver: Callable[[rpc_pb2.Message], Awaitable[bool]]) -> None:
        super().__init__(host, router, max_inbound_rpc_size=_MAX_RPC, seen_ttl=300)
        # libp2p starts at the time in seconds, so numbers could repeat after a restart and be dropped as duplicates.
        self.counter = time.time_ns()
        self._deliver = deliver
        self._messages_being_checked: set[bytes] = set()
        self._peers_being_added: set[ID] = set()
        self._incoming_stream_counts: Counter[ID] = Counter()

    async def _handle_new_peer(self, peer_id: ID) -> None:
        """Open a stream to a new peer and send it our subscriptions, unless another task is already doing so.

        This fixes two races in libp2p: two tasks could open two streams to one peer, which splits the messages between
        them, and the peer would never learn of a topic that we subscribe to in the meantime.
        """
        if peer_id not in self._peers_being_added:
            self._peers_being_added.add(peer_id)
            old_topics = set(self.topic_ids)
            try:
                await super()._handle_new_peer(peer_id)
            finally:
                self._peers_being_added.discard(peer_id)
            for topic in old_topics ^ set(self.topic_ids):
                change = rpc_pb2.RPC.SubOpts(subscribe=topic in self.topic_ids, topicid=topic)
                self._schedule_announce_retry(peer_id, change)

    async def stream_handler(self, stream: INetStream) -> None:
        """Read one peer's messages until it stops or sends invalid data."""
        peer = stream.muxed_conn.peer_id
        if peer not in self.peers:
            # The peer noticed first that both sides support gossip.
            self._schedule_peer_stream_retry(peer)
        if self._incoming_stream_counts[peer] >= _STREAMS:
            await stream.reset()
            return
        self._incoming_stream_counts[peer] += 1
        try:
            while True:
                data = await read_varint_prefixed_bytes_limited(stream, _MAX_RPC)
                rpc = rpc_pb2.RPC()
                rpc.ParseFromString(data)
                await self._take(peer, rpc)
        except self.BROKEN as error:
            log.debug("Gossip from %s ended: %r", peer, error)
        finally:
            self._incoming_stream_counts[peer] -= 1
            if not self._incoming_stream_counts[peer]:
                del self._incoming_stream_counts[peer]
                self._forget_all_subscriptions(peer)

    async def handle_dead_peer_queue(self) -> None:
        """Whenever a connection closes, drop the outgoing stream and message queue for its peer if that stream is dead.

        Unlike libp2p's version, this also replaces a dead stream to a peer that still has another connection.
        """
        async with self.dead_peer_receive_channel as dead_peers:
            self.event_handle_dead_peer_queue_started.set()
            async for peer in dead_peers:
                stream = self.peers.get(peer)
                if stream is None or stream.muxed_conn.is_closed or not self._peer_is_connected(peer):
                    self._handle_dead_peer(peer)

    def _handle_dead_peer(self, peer_id: ID) -> None:
        """Open a new stream to a peer that is still connected, if the old one was lost.

        libp2p would also forget the peer's subscriptions, which it may have sent on a newer connection, and will not
        send again.
        """
        self._clear_pending_announce_retries_for_peer(peer_id)
        if self.peers.pop(peer_id, None) is not None:
            self.peer_queues.pop(peer_id).close()
            self.router.remove_peer(peer_id)
        if self._peer_is_connected(peer_id):
            self._schedule_peer_stream_retry(peer_id)

    async def _take(self, peer: ID, rpc: rpc_pb2.RPC) -> None:
        """Process one RPC from a peer: its published messages, subscription changes and control messages.

        Nothing is queued, so a fast sender has to wait, and cannot fill up the memory.
        """
        for message in rpc.publish:
            if self._is_subscribed_to_msg(message):
                await self.push_msg(peer, message)
        if len(rpc.subscriptions) <= self.max_subscriptions_per_rpc:
            for subscription in rpc.subscriptions:
                self.handle_subscription(peer, subscription)
        if rpc.HasField("control"):
            await self.router.handle_rpc(rpc, peer)

    async def publish(self, topic_id: str | list[str], data: bytes) -> None:
        """Sign and send a message. libp2p would also validate it like a stranger's, which takes long."""
        topics = [topic_id] if isinstance(topic_id, str) else topic_id
        message = rpc_pb2.Message(data=data, topicIDs=topics, from_id=self.my_id.to_bytes(), seqno=self._next_seqno())
        key = self.host.get_private_key()
        message.signature = key.sign(PUBSUB_SIGNING_PREFIX.encode() + message.SerializeToString())
        message.key = key.get_public_key().serialize()
        self._mark_msg_seen(message)
        await self.router.publish(self.my_id, message)

    async def push_msg(self, msg_forwarder: ID, msg: rpc_pb2.Message) -> None:
        """Process a received message, and log any error instead of raising it.

        libp2p raises on malformed input, such as an invalid key, which would shut down the whole host.

        msg_forwarder: the peer that sent the message.
        """
        try:
            await super().push_msg(msg_forwarder, msg)
        except Exception as error:  # noqa: BLE001  # libp2p can raise any error on malformed input
            log.info("Malformed gossip from %s: %r", msg_forwarder, error)

    async def validate_msg(self, msg_forwarder: ID, msg: rpc_pb2.Message) -> None:
        """Validate and deliver a message whose signature is already checked. Raise `ValidationError` to drop it.

        This replaces libp2p's version, which caches results by message id, and shuts down the host if a validator
        raises. A copy from another peer that arrives while the first is being checked is dropped, since it would
        otherwise be delivered twice.

        msg_forwarder: the peer that sent the message.
        """
        message_id = self.get_message_id(msg)
        if message_id in self._messages_being_checked:
            raise ValidationError("It is being checked.")
        self._messages_being_checked.add(message_id)
        try:
            if not await self._deliver(msg):
                raise ValidationError("Refused.")
        finally:
            self._messages_being_checked.discard(message_id)

    def notify_subscriptions(self, publish_message: rpc_pb2.Message) -> None:
        """Do nothing, because `validate_msg` has already delivered the message."""


class _Router(GossipSub):
    def __init__(self) -> None:
        super().__init__(
            protocols=[TProtocol(PROTOCOL_ID_V11)],
            degree=6,
            degree_low=4,
            degree_high=12,
            gossip_window=3,
            gossip_history=5,
            heartbeat_interval=1,  # two minutes in the library
            spam_protection_enabled=False,  # it allows ten messages a second from each forwarder
            adaptive_gossip_enabled=False,  # it slows down the heartbeat
            eclipse_protection_enabled=False,
            max_pending_messages_per_peer=8,
        )

    async def _do_px(self, px_peers: list[rpc_pb2.PeerInfo]) -> None:
        """Ignore the peers that another peer suggests, so that it cannot make this node connect to them."""

    def _check_equivocation(self, msg: rpc_pb2.Message) -> bool:
        """Return True, which accepts the message, without checking whether its number was used before.

        If a publisher gives two messages the same number, they have the same id, so one is ignored. libp2p would keep a
        thousand whole messages to compare them.
        """
        return True

    def _add_back_off(self, peer: ID, topic: str, is_unsubscribe: bool, backoff_duration: int = 0) -> None:
        super()._add_back_off(peer, topic, is_unsubscribe, min(backoff_duration, _MAX_BACK_OFF))

    async def handle_prune(self, prune_msg: rpc_pb2.ControlPrune, sender_peer_id: ID) -> None:
        """Remove a peer from a topic's mesh (the peers to which messages are forwarded), as its PRUNE message asks.

        Topics to which this node is not subscribed are ignored. libp2p would store data for them too, so peers could
        fill the memory with invented topics.
        """
        if prune_msg.topicID in self.mesh:
            await super().handle_prune(prune_msg, sender_peer_id)

    async def handle_ihave(self, ihave_msg: rpc_pb2.ControlIHave, sender_peer_id: ID) -> None:
        if ihave_msg.topicID in self.mesh:
            await super().handle_ihave(ihave_msg, sender_peer_id)

    def _periodic_security_cleanup(self) -> None:
        """Free memory: delete libp2p's outdated rate limit data, and expired back-offs for topics that we have left.

        Also clear its records of recent deliveries and connections. Only its adaptive mode needs them, which is off.
        """
        super()._periodic_security_cleanup()
        self.recent_message_deliveries.clear()
        self.recent_peer_connections.clear()
        self.recent_peer_disconnections.clear()
        for topic in [name for name in self.back_off if name not in self.mesh]:
            now = math.floor(time.time())
            self.back_off[topic] = {peer: until for peer, until in self.back_off[topic].items() if until > now}
            if not self.back_off[topic]:
                del self.back_off[topic]


class _Queue(RpcQueue):
    """A queue of messages to one peer, limited in bytes as well as in messages, and long enough for a burst."""

    def __init__(self) -> None:
        super().__init__(max_size=_QUEUE)
        self._bytes = 0

    def push(self, rpc: rpc_pb2.RPC, priority: bool = False) -> bool:
        size = rpc.ByteSize()
        if self._bytes + size > _MAX_QUEUED_BYTES or not super().push(rpc, priority):
            return False
        self._bytes += size
        return True

    async def pop(self) -> rpc_pb2.RPC | None:
        rpc = await super().pop()
        if rpc is not None:
            self._bytes -= rpc.ByteSize()
        return rpc
