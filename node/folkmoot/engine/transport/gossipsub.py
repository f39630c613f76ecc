"""GossipSub made safe for strangers: best-effort messages on a topic, for public councils.

This offers only /meshsub/1.1.0 (1.2 of py-libp2p is slow), with the default message id, since IHAVE and IWANT fail with
another one. Messages may be lost here, since sync also delivers them.
"""

import logging
import math
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable
from typing import ClassVar

import libp2p.pubsub.pubsub
import trio
from google.protobuf.message import DecodeError
from libp2p.abc import IHost, INetStream
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError, ValidationError
from libp2p.peer.id import ID
from libp2p.pubsub.gossipsub import PROTOCOL_ID_V11, GossipSub
from libp2p.pubsub.mcache import MessageCache
from libp2p.pubsub.pb import rpc_pb2
from libp2p.pubsub.pubsub import Pubsub
from libp2p.pubsub.rpc_queue import RpcQueue
from libp2p.pubsub.utils import safe_bytes_from_hex
from libp2p.pubsub.validators import PUBSUB_SIGNING_PREFIX
from libp2p.utils.varint import read_varint_prefixed_bytes_limited

from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import PeerKey

from .errors import MessageTooLarge
from .swarm import GuardedManager, Libp2pNetwork, decode_peer_id, encode_peer_id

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
_MAX_QUEUED_BYTES = 2 * 1024 * 1024
_MAX_TOPIC = 128  # characters; a council's topic has 71
_MAX_NUMBER = 8  # bytes of a message's number, which is part of its id
_MAX_OVERHEAD = 1024  # bytes of a message beside its data
_MAX_SEEN = 65_536  # ids of messages that are recognized as duplicates
_MAX_RECENT_BYTES = 8 * 1024 * 1024  # of messages that peers can ask for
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

    async def run(self, *, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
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

    def __init__(self, host: IHost, router: "_Router", deliver: Callable[[rpc_pb2.Message], Awaitable[bool]]) -> None:
        super().__init__(host, router, max_inbound_rpc_size=_MAX_RPC, seen_ttl=300)
        # libp2p starts at the time in seconds, so numbers could repeat after a restart and be dropped as duplicates.
        self.counter = time.time_ns()
        self._router = router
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
                self._router.forget_sender(peer)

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
            if _has_usual_form(message) and self._is_subscribed_to_msg(message):
                await self.push_msg(peer, message)
        if len(rpc.subscriptions) <= self.max_subscriptions_per_rpc:
            for subscription in rpc.subscriptions:
                if len(subscription.topicid) <= _MAX_TOPIC:  # libp2p limits only their number.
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

    def _mark_msg_seen(self, msg: rpc_pb2.Message) -> None:
        """Remember a message's id, and forget the oldest if there are too many. libp2p limits only their age."""
        super()._mark_msg_seen(msg)
        seen = self.seen_messages
        with seen.lock:
            if len(seen.cache) > _MAX_SEEN:
                del seen.cache[next(iter(seen.cache))]

    def notify_subscriptions(self, publish_message: rpc_pb2.Message) -> None:
        """Do nothing, because `validate_msg` has already delivered the message."""


def _has_usual_form(message: rpc_pb2.Message) -> bool:
    """Return whether a message has one topic, and nothing long beside its data. libp2p would keep such fields."""
    is_small = len(message.seqno) <= _MAX_NUMBER and message.ByteSize() <= len(message.data) + _MAX_OVERHEAD
    return is_small and len(message.topicIDs) == 1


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
            max_pending_messages_per_peer=1,  # see `flush_pending_messages`
        )
        self.scorer = None  # Scores exclude no one here, and would be kept for every topic that a peer names.
        self.mcache = _RecentMessages(self.mcache.window_size, self.mcache.history_size)

    def forget_sender(self, peer: ID) -> None:
        """Delete what a peer's messages have left here, once its last stream has ended.

        libp2p does so only for a peer that has accepted a stream from this node, and never for back-offs.
        """
        for back_offs in self.back_off.values():
            back_offs.pop(peer, None)
        if peer not in self.peer_protocol:
            self.remove_peer(peer)

    async def flush_pending_messages(self, peer_id: ID) -> None:
        """Drop what was held for a peer that had not subscribed. `send_recent_messages` gives it the latest."""
        self._pending_messages.pop(peer_id, None)

    async def send_recent_messages(self, peer_id: ID, topic: str) -> None:
        """Queue a topic's latest messages for a new subscriber.

        libp2p writes them in a task for each subscription, so tasks pile up if the peer does not read.
        """
        self._queue_recent(peer_id, self.mcache.window(topic))

    async def handle_iwant(self, iwant_msg: rpc_pb2.ControlIWant, sender_peer_id: ID) -> None:
        """Queue the messages that a peer asks for. libp2p copies one as often as it is named, which takes gigabytes."""
        if self._check_iwant_rate_limit(sender_peer_id):
            self._queue_recent(sender_peer_id, filter(None, map(safe_bytes_from_hex, iwant_msg.messageIDs)))

    def _queue_recent(self, peer: ID, ids: Iterable[bytes]) -> None:
        """Queue each of these messages once, if it is still here, until the peer's queue is full."""
        assert self.pubsub is not None
        queue = self.pubsub.peer_queues.get(peer)
        if queue is None:
            return
        for id in dict.fromkeys(ids):
            message = self.mcache.get(id)
            if message is not None and not queue.push(rpc_pb2.RPC(publish=[message])):
                return

    async def handle_idontwant(self, idontwant_msg: rpc_pb2.ControlIDontWant, sender_peer_id: ID) -> None:
        """Ignore this message of GossipSub 1.2, whose ids libp2p would store at any length."""

    async def handle_graft(self, graft_msg: rpc_pb2.ControlGraft, sender_peer_id: ID) -> None:
        """Add a peer to a topic's mesh. Unknown topics are ignored, since libp2p would queue an answer for each."""
        if graft_msg.topicID in self.mesh:
            await super().handle_graft(graft_msg, sender_peer_id)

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
        """Free memory: delete libp2p's outdated rate limit data, and expired back-offs.

        Also clear its records of recent deliveries and connections. Only its adaptive mode needs them, which is off.
        """
        super()._periodic_security_cleanup()
        self.recent_message_deliveries.clear()
        self.recent_peer_connections.clear()
        self.recent_peer_disconnections.clear()
        for topic in list(self.back_off):
            now = math.floor(time.time())
            self.back_off[topic] = {peer: until for peer, until in self.back_off[topic].items() if until > now}
            if not self.back_off[topic]:
                del self.back_off[topic]


class _RecentMessages(MessageCache):
    """The messages of the last seconds, for peers that have missed them. Unlike libp2p's, it has a limit in bytes."""

    def __init__(self, window_size: int, history_size: int) -> None:
        super().__init__(window_size, history_size)
        self._bytes = 0

    def put(self, msg: rpc_pb2.Message) -> None:
        data = msg.SerializeToString()
        if self._bytes + len(data) <= _MAX_RECENT_BYTES:
            self._bytes += len(data)
            super().put(rpc_pb2.Message.FromString(data))  # The original keeps its whole RPC in memory.

    def shift(self) -> None:
        super().shift()
        self._bytes = sum(message.ByteSize() for message in self.msgs.values())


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
