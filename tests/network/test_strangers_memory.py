"""Tests that a stranger cannot make a node keep much, and that the node forgets a stranger who has left."""

import gc
import logging
import math
import sys
import tracemalloc
from collections import deque
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from pathlib import Path
from types import ModuleType

import pytest
import trio
from libp2p.pubsub.pb import rpc_pb2
from libp2p.pubsub.validators import PUBSUB_SIGNING_PREFIX
from nacl.signing import SigningKey

from folkmoot.engine.p2p.gossip import format_topic
from folkmoot.engine.p2p.sync import SYNC_PROTOCOL
from folkmoot.engine.p2p.sync_messages import Hello, encode_frame
from folkmoot.engine.transport import Connected, Disconnected, Host, gossipsub, open_host
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.swarm import encode_peer_id
from folkmoot.engine.transport.yamux import Muxer
from folkmoot.runtime.run import Node
from tests.support.councils.small_councils import World, small_charter

from .councils import GUARD, all_envelopes, make_people, run_node_of, submit, wait_until_in_sync
from .libp2p_hosts import INTRUDER, connect_intruder, host_settings, run_hosts, wait_for_peer_event
from .test_gossipsub import MESHSUB, TOPIC, accept_all, build_subscription, get_gossip, gossip_as

pytestmark = pytest.mark.trio

ADA, BEN = make_people(2)
LONG = 200_000
MEGABYTE = 10**6
SHARED_TYPES = (type, ModuleType, logging.Logger, trio.lowlevel.Task, trio.lowlevel.TrioToken)
"""The types through which a node's objects lead to those of the test."""
LIMITED_TABLES = ("KeyedRateLimiter", "Contacts", "PeerRoutes > dict > OrderedDict", "PeerRoutes > OrderedDict")
"""The places that may name a stranger who has left, since they have a limit of their own."""


def sign_message(number: bytes, *topics: str, data: bytes = b"news") -> rpc_pb2.Message:
    """Return a gossip message that the intruder has signed."""
    message = rpc_pb2.Message(data=data, topicIDs=topics, from_id=encode_peer_id(INTRUDER).to_bytes(), seqno=number)
    signed = SigningKey(bytes([99]) * 32).sign(PUBSUB_SIGNING_PREFIX.encode() + message.SerializeToString())
    message.signature = signed.signature
    return message


def build_control(**fields: object) -> rpc_pb2.RPC:
    return rpc_pb2.RPC(control=rpc_pb2.ControlMessage(**fields))


@asynccontextmanager
async def connect_to_subscriber() -> AsyncIterator[tuple[Host, Muxer]]:
    """Run a host that takes every message on `TOPIC`, and connect a stranger to it."""
    async with run_hosts(host_settings(1, gossip=True)) as (host,):
        await host.subscribe(TOPIC, accept_all)
        async with connect_intruder(host) as muxer:
            yield host, muxer


async def send_gossip(host: Host, muxer: Muxer, *messages: rpc_pb2.RPC) -> None:
    """Send gossip as a stranger, and wait until the host has handled it."""
    await gossip_as(muxer, *messages, rpc_pb2.RPC(subscriptions=[build_subscription("after")]))
    await get_gossip(host)._pubsub.wait_for_subscription(encode_peer_id(INTRUDER), "after", math.inf)


@contextmanager
def limit_memory(most: int) -> Iterator[None]:
    """Fail if the block leaves more than `most` bytes of new Python objects."""
    tracemalloc.start()
    try:
        yield
        kept, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert kept < most


LONG_NAMES = {
    "subscription": lambda name: rpc_pb2.RPC(subscriptions=[build_subscription(name)]),
    "graft": lambda name: build_control(graft=[{"topicID": name}]),
    "second topic": lambda name: rpc_pb2.RPC(publish=[sign_message(name[:8].encode(), TOPIC, name)]),
    "unsigned topic": lambda name: rpc_pb2.RPC(publish=[rpc_pb2.Message(topicIDs=[TOPIC, name])]),
    "number": lambda name: rpc_pb2.RPC(publish=[sign_message(name.encode(), TOPIC)]),
    "unwanted id": lambda name: build_control(idontwant=[{"messageIDs": [name.encode()]}]),
}


@pytest.mark.parametrize("field", LONG_NAMES)
async def test_long_names_in_gossip_are_not_kept(field: str) -> None:
    flood = [LONG_NAMES[field](str(number).ljust(LONG, "x")) for number in range(10)]
    async with connect_to_subscriber() as (host, muxer):
        with limit_memory(MEGABYTE):
            await send_gossip(host, muxer, *flood)


async def test_only_the_latest_messages_are_remembered(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(gossipsub, "_MAX_SEEN", 5)
    monkeypatch.setattr(gossipsub, "_MAX_RECENT_BYTES", 3500)
    flood = [sign_message(bytes([number]), TOPIC, data=bytes(1000)) for number in range(20)]
    async with connect_to_subscriber() as (host, muxer):
        await send_gossip(host, muxer, rpc_pb2.RPC(publish=flood))
        gossip = get_gossip(host)
        assert gossip._topics[TOPIC].send.statistics().current_buffer_used == 20
        assert gossip._pubsub.seen_messages.length() == 5
        assert gossip._pubsub._is_msg_seen(flood[-1])
        assert len(gossip._router.mcache.msgs) <= 3


async def test_a_message_that_is_wanted_many_times_is_sent_once() -> None:
    message = sign_message(b"1", TOPIC)
    wanted = build_control(iwant=[{"messageIDs": [message.from_id + message.seqno] * 1000}])
    queue = gossipsub._Queue()
    async with connect_to_subscriber() as (host, muxer):
        get_gossip(host)._pubsub.peer_queues[encode_peer_id(INTRUDER)] = queue
        await send_gossip(host, muxer, rpc_pb2.RPC(publish=[message]), wanted)
    assert len(queue) == 1
    assert await queue.pop() == rpc_pb2.RPC(publish=[message])


async def test_subscribing_again_and_again_without_reading_leaves_no_tasks() -> None:
    """The unpatched libp2p library writes the recent messages to each new subscriber, in a task of its own."""
    stop_reading = trio.Event()
    async with run_hosts(host_settings(1, gossip=True), host_settings(99)) as (host, stranger):
        await host.subscribe(TOPIC, accept_all)
        stranger.handle(MESHSUB, lambda _: stop_reading.wait())
        await stranger.dial(host.addresses[0])
        pubsub = get_gossip(host)._pubsub
        await pubsub.wait_for_peer(encode_peer_id(INTRUDER), math.inf)
        (link,) = stranger._connections._connections[host.peer]
        await host.publish(TOPIC, bytes(LONG))
        leave = rpc_pb2.RPC(subscriptions=[{"subscribe": False, "topicid": TOPIC}])
        before = trio.lowlevel.current_statistics().tasks_living
        await send_gossip(host, link.muxer, *[rpc_pb2.RPC(subscriptions=[build_subscription(TOPIC)]), leave] * 60)
        assert trio.lowlevel.current_statistics().tasks_living < before + 20


def find_holders(node: Node, keys: set[bytes]) -> list[str]:
    """Return the path to each place at which a node holds one of these node keys, also in hex or in a PeerId."""
    paths = []
    texts = {key.hex() for key in keys}
    visited = {id(vars(module)) for module in list(sys.modules.values()) if isinstance(module, ModuleType)}
    waiting = deque([("node", node)])
    while waiting:
        path, holder = waiting.popleft()
        if isinstance(holder, bytes | str) and (holder[-32:] in keys or holder in texts):
            paths.append(path)
        elif id(holder) not in visited and not isinstance(holder, SHARED_TYPES):
            visited.add(id(holder))
            names = list(holder) if type(holder) is dict else []  # The collector skips keys that are strings.
            waiting += [(f"{path} > {type(part).__name__}", part) for part in (*names, *gc.get_referents(holder))]
    return [path for path in paths if not any(table in path for table in LIMITED_TABLES)]


async def visit_as_stranger(node: Node, council: bytes, name: int) -> bytes:
    """Try each protocol of a node under a new key, and leave. Return the key."""
    events = node.host.events()
    async with open_host(host_settings(name)) as stranger:
        await stranger.dial(node.host.addresses[0])
        await wait_for_peer_event(events, Connected, stranger.peer)
        for protocol in node.host._network.host.multiselect.handlers:
            if protocol == SYNC_PROTOCOL:
                async with await stranger.open(node.host.peer, protocol) as stream:
                    await stream.send(encode_frame(Hello(council, 0, 0, ())))
                    assert await stream.receive(MEGABYTE)
            else:
                with suppress(HostError):
                    await (await stranger.open(node.host.peer, protocol)).finish()
        (link,) = stranger._connections._connections[node.host.peer]
        topic = {"topicID": format_topic(council)}
        control = build_control(prune=[{**topic, "backoff": 3600}], graft=[topic], idontwant=[{"messageIDs": [b"m"]}])
        await gossip_as(link.muxer, control, rpc_pb2.RPC(subscriptions=[build_subscription(format_topic(council))]))
        pubsub = get_gossip(node.host)._pubsub
        await pubsub.wait_for_subscription(encode_peer_id(stranger.peer), format_topic(council), math.inf)
        await node.host.publish(format_topic(council), b"news")
    await wait_for_peer_event(events, Disconnected, stranger.peer)
    return stranger.peer


async def follow_as_stranger(folder: Path, node: Node, council: bytes) -> bytes:
    """Download a public council with another node, whose clock is wrong, and leave. Return its key."""
    events = node.host.events()
    async with run_node_of(folder, BEN, clock=lambda: 10**12) as follower:
        await follower.service.fetch_council(council, [(ADA.node, tuple(node.peer_connections.list_own_addresses()))])
        await wait_for_peer_event(events, Connected, BEN.node)
        await wait_until_in_sync(council, node, follower)
        await node.host.wait_for_subscriber(format_topic(council), BEN.node)
    await wait_for_peer_event(events, Disconnected, BEN.node)
    return BEN.node


@pytest.mark.slow
async def test_a_node_forgets_strangers_who_have_left(tmp_path: Path) -> None:
    """Keys cost nothing, so whatever a node keeps for each of them has no bound."""
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as node:
            await submit(node, all_envelopes(world))
            keys = {
                await follow_as_stranger(tmp_path, node, world.council.id),
                await visit_as_stranger(node, world.council.id, 201),
            }
            assert find_holders(node, {ADA.node})
            with trio.move_on_after(GUARD / 4):
                while holders := find_holders(node, keys):  # libp2p closes connections in the background.
                    await trio.testing.wait_all_tasks_blocked()
            assert holders == []
