"""Silent or slow strangers leave room for members, and for people who ask to join."""

from contextlib import suppress

import trio

from folkmoot.engine.p2p.gossip import format_topic
from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL
from folkmoot.engine.p2p.sync_messages import MAX_FRAME, Comparison, Hello, Operations, encode_frame
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport.errors import HostError
from folkmoot_protocol.log.sorted_items import encode_varint
from tests.support.councils.small_councils import Person, wire
from tests.support.replication.log_writing import ADA, BEN, CLEO, HALL, LARGE_FILE, comment, council_of
from tests.support.replication.memory_network import MINUTE, play


async def stay_silent(host, node, protocol):
    """Open a stream and say nothing. Open another when the node ends it."""
    host.connect(node.host)
    while True:
        with suppress(HostError):
            async with await host.open(node.key, protocol) as stream:
                await stream.receive(MAX_FRAME, timeout=10 * MINUTE)
                await trio.sleep(5)  # It was refused.


def add_silent_strangers(net, node, protocol, count, streams):
    for number in range(count):
        stranger = net.add_peer(f"silent {number}")
        stranger.delay = 0
        for _ in range(streams):
            net.nursery.start_soon(stay_silent, stranger, node, protocol)


def add_slow_subscribers(net, node, world, count):
    """Add peers that claim a thousand operations of a public council, and then send an old one every 50 seconds."""
    id = world.council.id
    claimed = b"".join(number.to_bytes(32) for number in range(1000))

    async def answer(stream):
        for frame in (Hello(id, 1000, 0, (id,)), Comparison(b"\x61\0\0\2" + encode_varint(1000) + claimed)):
            await stream.receive(MAX_FRAME)
            await stream.send(encode_frame(frame))
        for _ in range(1000):
            await trio.sleep(50)
            await stream.send(encode_frame(Operations((wire(world.said[0]),))))

    for number in range(count):
        stranger = net.add_peer(f"slow {number}")
        stranger.topics.add(format_topic(id))
        stranger.handle(SYNC_PROTOCOL, answer)
        stranger.connect(node.host)


def test_a_member_gets_a_file_beside_silent_strangers(tmp_path):
    world = council_of(ADA, BEN)
    before = list(world.said)
    plan = comment(world, ADA, "The plan", LARGE_FILE)

    async def story(net):
        hall = await net.start(HALL, world.said)
        ben = await net.start(BEN, before)
        add_silent_strangers(net, hall, SYNC_PROTOCOL, 16, 4)
        await trio.sleep(1)
        ben.host.connect(hall.host)
        await trio.sleep(MINUTE)
        assert ben.service.find_attachment(world.council.id, plan, 1) == LARGE_FILE

    play(tmp_path, story)


def test_a_private_council_is_synced_beside_the_readers_of_a_public_one(tmp_path):
    private = council_of(ADA, BEN)
    public = council_of(CLEO, visibility="public")
    before = list(private.said)
    written = comment(private, BEN, "Written on the train")

    async def story(net):
        hall = await net.start(HALL, before + public.said)
        ben = await net.start(BEN, private.said)
        add_slow_subscribers(net, hall, public, 16)
        add_silent_strangers(net, hall, SYNC_PROTOCOL, 16, 4)
        await trio.sleep(11)
        ben.host.connect(hall.host)
        await trio.sleep(MINUTE)
        assert written in hall.service.councils[private.council.id]
        assert hall.synced_sizes

    play(tmp_path, story)


def test_a_request_to_join_arrives_beside_one_silent_stranger(tmp_path):
    world = council_of(ADA)
    request = world.request(world.invite(ADA), BEN)

    async def story(net):
        hall = await net.start(HALL, world.said[:-1])
        ben = await net.start(BEN)
        add_silent_strangers(net, hall, JOIN_PROTOCOL, 1, 16)
        await trio.sleep(1)
        await ben.service.request_join(wire(world.said[-1]), [(HALL.node, ())])
        ben.host.connect(hall.host)
        await trio.sleep(MINUTE)
        assert request in hall.service.councils[world.council.id]

    play(tmp_path, story)


def test_a_dozen_people_join_at_once_from_one_computer(tmp_path):
    world = council_of(ADA)
    ticket = world.invite(ADA, uses=12)
    before = list(world.said)
    for number in range(12):
        world.request(ticket, Person(f"guest {number}"))

    async def story(net):
        hall = await net.start(HALL, before)
        ben = await net.start(BEN)
        hall.host.delay = 0.1
        ben.host.delay = 0.1
        for request in world.said[len(before) :]:
            await ben.service.request_join(wire(request), [(HALL.node, ())])
        await trio.sleep(10 * MINUTE)
        ben.host.connect(hall.host)
        await trio.sleep(10)
        assert hall.count(world.council.id) == len(world.said)

    play(tmp_path, story)
