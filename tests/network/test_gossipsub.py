"""Tests of GossipSub for public councils: it delivers on a best-effort basis, and strangers cannot break it."""

import math
import time
from typing import Any

import pytest
import trio
from libp2p.peer.peerstore import env_to_send_in_RPC
from libp2p.pubsub.pb import rpc_pb2
from libp2p.utils.varint import encode_varint_prefixed

from folkmoot.engine.transport import Connected, Host, MessageTooLarge, open_host
from folkmoot.engine.transport.gossipsub import MAX_MESSAGE, Subscription, TopicGossip, _Pubsub
from folkmoot.engine.transport.swarm import encode_peer_id
from folkmoot.engine.transport.yamux import Muxer
from folkmoot.support.peer_addresses import PeerKey

from .libp2p_hosts import (
    ECHO,
    INTRUDER,
    connect_intruder,
    echo,
    host_settings,
    request_echo,
    run_host_pair,
    run_hosts,
    send_on_stream,
    wait_for_peer_event,
)

pytestmark = pytest.mark.trio

TOPIC = "/folkmoot/council/1"
MESHSUB = "/meshsub/1.1.0"


async def accept_all(publisher: PeerKey, data: bytes) -> bool:
    return True


async def subscribe_all(*nodes: Host) -> list[Subscription]:
    """Subscribe all hosts to one topic, and wait until each one knows the subscriptions of its peers."""
    subscriptions = [await node.subscribe(TOPIC, accept_all) for node in nodes]
    for node in nodes:
        for other in nodes:
            if other.peer in node.list_connected_peers():
                await node.wait_for_subscriber(TOPIC, other.peer)
    return subscriptions


async def test_message_reaches_subscribers_but_not_its_sender() -> None:
    async with run_host_pair(gossip=True) as (server, client):
        ours, theirs = await subscribe_all(server, client)
        assert server.list_subscribers(TOPIC) == {client.peer}
        await server.publish(TOPIC, b"the meeting begins")
        assert await anext(theirs) == (server.peer, b"the meeting begins")
        await client.publish(TOPIC, b"I am there")
        assert await anext(ours) == (client.peer, b"I am there"), "not one's own message, which came first"


async def test_message_from_three_peers_is_delivered_once() -> None:
    """The unpatched libp2p library delivers a message again if a copy arrives while the first one is being checked."""
    go_on = trio.Event()

    async def slow(publisher: PeerKey, data: bytes) -> bool:
        await go_on.wait()
        return True

    async with run_hosts(*(host_settings(n, gossip=True) for n in (1, 2, 3, 4))) as nodes:
        for node in nodes:
            node.handle(ECHO, echo)
            for other in nodes:
                if node is not other:
                    await node.dial(other.addresses[0])
        *subscriptions, last = await subscribe_all(*nodes)
        await nodes[3].subscribe(TOPIC, slow)
        await nodes[0].publish(TOPIC, b"first")
        for node, subscription in zip(nodes[1:3], subscriptions[1:], strict=True):
            assert (await anext(subscription))[1] == b"first"
            for _ in range(5):  # a connection keeps the order of messages: by now the copies have arrived
                assert await request_echo(node, nodes[3].peer)
        go_on.set()
        assert (await anext(last))[1] == b"first"
        await nodes[0].publish(TOPIC, b"second")
        assert (await anext(last))[1] == b"second"


@pytest.mark.slow
async def test_subscription_during_the_greeting_is_announced(monkeypatch: pytest.MonkeyPatch) -> None:
    """The unpatched libp2p library leaves such a topic out of the greeting.

    Nor does it announce the topic to a peer that has not been greeted yet.
    """
    greeting = _Pubsub.get_hello_packet
    async with (
        run_hosts(host_settings(1, gossip=True), host_settings(2, gossip=True)) as (one, two),
        trio.open_nursery() as nursery,
    ):

        def subscribing(self: _Pubsub) -> rpc_pb2.RPC:
            for node in (one, two):
                nursery.start_soon(node.subscribe, TOPIC, accept_all)
            return greeting(self)

        monkeypatch.setattr(_Pubsub, "get_hello_packet", subscribing)
        await one.dial(two.addresses[0])
        await two.wait_for_subscriber(TOPIC, one.peer)
        await one.wait_for_subscriber(TOPIC, two.peer)


async def test_message_reaches_unconnected_nodes_through_others() -> None:
    async with run_hosts(*(host_settings(n, gossip=True) for n in (1, 2, 3))) as (one, two, three):
        await one.dial(two.addresses[0])
        await three.dial(two.addresses[0])
        await wait_for_peer_event(two.events(), Connected, one.peer)
        await wait_for_peer_event(two.events(), Connected, three.peer)
        *_, theirs = await subscribe_all(one, two, three)
        await one.publish(TOPIC, b"by way of the middle")
        assert await anext(theirs) == (one.peer, b"by way of the middle")
        assert one.list_connected_peers() == {two.peer}


async def test_rejected_message_is_neither_delivered_nor_forwarded(caplog: pytest.LogCaptureFixture) -> None:
    seen: list[bytes] = []

    async def picky(publisher: PeerKey, data: bytes) -> bool:
        seen.append(data)
        if data == b"raise":
            raise RuntimeError("a mistake in the check")
        return data.startswith(b"good")

    async with run_hosts(*(host_settings(n, gossip=True) for n in (1, 2, 3))) as (one, two, three):
        await one.dial(two.addresses[0])
        await three.dial(two.addresses[0])
        await wait_for_peer_event(two.events(), Connected, one.peer)
        await wait_for_peer_event(two.events(), Connected, three.peer)
        _, middle, far = await subscribe_all(one, two, three)
        assert await two.subscribe(TOPIC, picky) is middle, "the newer check replaces the older"
        for data in (b"bad", b"raise", b"good"):
            await one.publish(TOPIC, data)
        assert await anext(middle) == (one.peer, b"good")
        assert await anext(far) == (one.peer, b"good")
        assert seen == [b"bad", b"raise", b"good"]
    assert "a mistake in the check" in caplog.text, "the mistake is ours, and the log says so"


async def test_the_first_message_after_a_restart_arrives(monkeypatch: pytest.MonkeyPatch) -> None:
    """Unpatched libp2p numbers messages from the current second, so after a restart they may look like old ones."""
    monkeypatch.setattr(time, "time", lambda: 1_700_000_000.0)
    async with run_hosts(host_settings(1, gossip=True)) as (server,):
        for _ in range(3):
            async with open_host(host_settings(2, gossip=True)) as client:
                await client.dial(server.addresses[0])
                await wait_for_peer_event(server.events(), Connected, client.peer)
                theirs, _ = await subscribe_all(server, client)
                for number in range(5):
                    await client.publish(TOPIC, bytes([number]))
                assert [(await anext(theirs))[1] for _ in range(5)] == [bytes([number]) for number in range(5)]
                await client.disconnect(server.peer)


@pytest.mark.slow
async def test_a_burst_is_not_dropped() -> None:
    """The unpatched libp2p library has queues of 32 messages and silently drops the others."""
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        arrived, all_there = 0, trio.Event()

        async def count(publisher: PeerKey, data: bytes) -> bool:
            nonlocal arrived
            arrived += 1
            if arrived == 200:
                all_there.set()
            return True

        await client.subscribe(TOPIC, count)
        for number in range(200):
            await server.publish(TOPIC, number.to_bytes(2, "big"))
        await all_there.wait()  # none of them has been read yet
        got = {int.from_bytes((await anext(theirs))[1], "big") for _ in range(200)}
        assert got == set(range(200))


async def test_one_publisher_is_not_limited_to_ten_a_second() -> None:
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        for _ in range(3):
            for number in range(30):
                await server.publish(TOPIC, bytes([number]))
            assert [(await anext(theirs))[1] for _ in range(30)] == [bytes([number]) for number in range(30)]


async def test_messages_for_a_slow_reader_are_dropped() -> None:
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        gossip = get_gossip(client)
        send = gossip._topics[TOPIC].send
        capacity = int(send.statistics().max_buffer_size)
        for _ in range(capacity):
            send.send_nowait((server.peer, b"waiting"))
        done = trio.Event()

        async def last(publisher: PeerKey, data: bytes) -> bool:
            if data == b"last":
                done.set()
            return data != b"last"

        await client.subscribe(TOPIC, last)
        await server.publish(TOPIC, b"too much")
        await server.publish(TOPIC, b"last")
        await done.wait()
        assert {await anext(theirs) for _ in range(capacity)} == {(server.peer, b"waiting")}
        await server.publish(TOPIC, b"later")
        assert await anext(theirs) == (server.peer, b"later")


async def test_largest_message_arrives_and_a_larger_one_cannot_be_published() -> None:
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        await server.publish(TOPIC, bytes(MAX_MESSAGE))
        assert await anext(theirs) == (server.peer, bytes(MAX_MESSAGE))
        with pytest.raises(MessageTooLarge):
            await server.publish(TOPIC, bytes(MAX_MESSAGE + 1))


async def test_unsubscribed_node_gets_no_messages_and_can_subscribe_again() -> None:
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        await client.unsubscribe(TOPIC)
        assert [message async for message in theirs] == []
        await server.publish(TOPIC, b"unheard")
        again = await client.subscribe(TOPIC, accept_all)
        assert again is not theirs


async def test_gossip_can_begin_after_the_connection() -> None:
    async with run_host_pair() as (server, client):
        assert server.list_subscribers(TOPIC) == set()
        await server.subscribe(TOPIC, accept_all)
        for _ in range(5):
            assert await request_echo(
                client, server.peer
            )  # meanwhile it has found that the client does not support GossipSub
        ours, theirs = await subscribe_all(server, client)
        await server.publish(TOPIC, b"better late")
        assert await anext(theirs) == (server.peer, b"better late")
        await client.publish(TOPIC, b"than never")
        assert await anext(ours) == (client.peer, b"than never")


@pytest.mark.slow
async def test_mesh_is_maintained_every_second(monkeypatch: pytest.MonkeyPatch) -> None:
    """Unpatched libp2p replaces lost mesh peers only every two minutes, and the node receives nothing until then.

    The mesh is the set of neighbours that forward messages to a node.
    """
    beats, twice = 0, trio.Event()

    async with run_hosts(host_settings(1, gossip=True)) as (server,):
        router = get_gossip(server)._router
        heartbeat = router.mesh_heartbeat

        def count() -> Any:
            nonlocal beats
            beats += 1
            if beats == 2:
                twice.set()
            return heartbeat()

        monkeypatch.setattr(router, "mesh_heartbeat", count)
        await twice.wait()


async def test_only_version_one_point_one_is_offered() -> None:
    async with run_host_pair(gossip=True) as (server, _):
        offered = [name for name in server._network.host.multiselect.handlers if name and "sub" in name]
        assert offered == [MESHSUB]


def signed_nonsense() -> list[rpc_pb2.RPC]:
    """Return GossipSub messages that stop an unpatched host: they can be parsed, but their contents are invalid."""
    broken = []
    nonsense: list[dict[str, Any]] = [
        {"from_id": b"", "seqno": b""},
        {"from_id": b"\x00\x24\x08\x01\x12\x20" + bytes(32), "key": b"\xff" * 9, "signature": b"s"},
        {"from_id": b"\x12\x20" + bytes(32), "key": b"\x08\x01\x12\x20" + b"\xff" * 5, "signature": b"s"},
        {"from_id": b"\xff\xff", "key": b"\x08\x09\x12\x01a", "signature": b"s" * 64},
        {"from_id": b"\x00\x24\x08\x01\x12\x20" + b"\xff" * 32, "signature": b"s" * 64},
    ]
    for changes in nonsense:
        message = rpc_pb2.Message(topicIDs=[TOPIC], data=b"x", **changes)
        broken.append(rpc_pb2.RPC(publish=[message]))
    control = rpc_pb2.ControlMessage()
    control.ihave.add(topicID=TOPIC, messageIDs=[b"\xff" * 40, b"zz", b""])
    control.iwant.add(messageIDs=[b"\xff" * 40, b"{not json}"])
    control.graft.add(topicID=TOPIC)
    control.graft.add()
    control.prune.add(topicID=TOPIC, backoff=2**63)
    broken.append(rpc_pb2.RPC(control=control))
    broken.append(rpc_pb2.RPC(senderRecord=b"\xff\xff\xff"))
    return broken


async def gossip_as(muxer: Muxer, *messages: rpc_pb2.RPC) -> None:
    await send_on_stream(muxer, MESHSUB, b"".join(encode_varint_prefixed(rpc.SerializeToString()) for rpc in messages))


@pytest.mark.slow
@pytest.mark.parametrize("rpc", signed_nonsense())
async def test_malformed_gossip_does_not_stop_the_host(rpc: rpc_pb2.RPC) -> None:
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        async with connect_intruder(server) as muxer:
            # A later message on the same stream is received, so the stream survived the earlier one.
            await gossip_as(muxer, rpc, rpc_pb2.RPC(subscriptions=[build_subscription("after")]))
            await get_gossip(server)._pubsub.wait_for_subscription(encode_peer_id(INTRUDER), "after", math.inf)
            assert await request_echo(client, server.peer)
        await server.publish(TOPIC, b"and on we go")
        assert await anext(theirs) == (server.peer, b"and on we go")


@pytest.mark.parametrize("data", [b"\xff" * 11, b"\x02\xff\xff", encode_varint_prefixed(bytes(2 << 20))[:100]])
async def test_invalid_message_ends_only_its_stream(data: bytes) -> None:
    async with run_host_pair(gossip=True) as (server, client):
        _, theirs = await subscribe_all(server, client)
        async with connect_intruder(server) as muxer:
            stream = await send_on_stream(muxer, MESHSUB, data)
            await stream.close()
            (link,) = server._connections._connections[INTRUDER]
            await link.wait_until_idle()
            assert server.list_connected_peers() == {client.peer, INTRUDER}
        await server.publish(TOPIC, b"and on we go")
        assert await anext(theirs) == (server.peer, b"and on we go")


async def test_a_peer_cannot_fill_our_memory_with_topics() -> None:
    async with run_host_pair(gossip=True) as (server, client):
        await subscribe_all(server, client)
        gossip = get_gossip(server)
        router, pubsub = gossip._router, gossip._pubsub
        flood = []
        for number in range(300):
            control = rpc_pb2.ControlMessage()
            control.prune.add(topicID=f"invented {number}", backoff=2**60)
            control.ihave.add(topicID=f"invented {number}", messageIDs=[b"m"])
            control.graft.add(topicID=f"invented {number}")
            flood.append(rpc_pb2.RPC(control=control))
        async with connect_intruder(server) as muxer:
            many = [build_subscription(f"invented {number}") for number in range(300)]
            await gossip_as(muxer, rpc_pb2.RPC(subscriptions=[build_subscription("after")]), *flood)
            await gossip_as(muxer, rpc_pb2.RPC(subscriptions=many))
            await pubsub.wait_for_subscription(encode_peer_id(INTRUDER), "invented 42", math.inf)
            (link,) = server._connections._connections[INTRUDER]
            for stream in list(muxer.streams.values()):
                await stream.close()
            await link.wait_until_idle()
            assert not [topic for topic in router.back_off if topic.startswith("invented")]
            assert not router.graft_flood_tracking[encode_peer_id(INTRUDER)]
            assert not router.ihave_message_limits[encode_peer_id(INTRUDER)]
            assert len(pubsub.peer_topics) <= 102


async def test_a_peer_cannot_make_us_dial_others() -> None:
    async with run_hosts(host_settings(1, gossip=True), host_settings(2), host_settings(3)) as (server, client, bait):
        await client.dial(server.addresses[0])
        await server.subscribe(TOPIC, accept_all)
        control = rpc_pb2.ControlMessage()
        prune = control.prune.add(topicID=TOPIC, backoff=1)
        prune.peers.add(peerID=encode_peer_id(bait.peer).to_bytes(), signedPeerRecord=build_peer_record(bait))
        async with connect_intruder(server) as muxer:
            await gossip_as(
                muxer, rpc_pb2.RPC(control=control), rpc_pb2.RPC(subscriptions=[build_subscription("after")])
            )
            await get_gossip(server)._pubsub.wait_for_subscription(encode_peer_id(INTRUDER), "after", math.inf)
            assert bait.peer not in server.list_connected_peers()
            assert bait.list_connected_peers() == set()
            assert encode_peer_id(bait.peer) not in server._network.swarm.peerstore.peer_ids(), "nor to remember them"


async def test_flood_of_messages_starts_few_tasks_and_loses_none() -> None:
    """The unpatched libp2p library starts a task per message: a peer that sends faster than we check fills
    the memory.
    """
    checking, go_on = trio.Event(), trio.Event()

    async def slow(publisher: PeerKey, data: bytes) -> bool:
        checking.set()
        await go_on.wait()
        return True

    async with run_host_pair(gossip=True) as (server, client):
        await subscribe_all(server, client)
        before = trio.lowlevel.current_statistics().tasks_living
        theirs = await client.subscribe(TOPIC, slow)
        for number in range(100):
            await server.publish(TOPIC, bytes([number]))
        await checking.wait()
        assert await request_echo(client, server.peer)
        assert trio.lowlevel.current_statistics().tasks_living < before + 20
        go_on.set()
        assert [(await anext(theirs))[1] for _ in range(100)] == [bytes([number]) for number in range(100)]


def build_subscription(topic: str) -> rpc_pb2.RPC.SubOpts:
    return rpc_pb2.RPC.SubOpts(subscribe=True, topicid=topic)


def get_gossip(host: Host) -> TopicGossip:
    assert host._gossip is not None
    return host._gossip


def build_peer_record(host: Host) -> bytes:
    """Return the host's signed record of its own addresses."""
    envelope, _ = env_to_send_in_RPC(host._network.host)
    return envelope
