"""A node fetches a new log from one source at a time, but not for ever from one that sends nothing."""

from contextlib import suppress

import trio

from folkmoot.engine.p2p.sync_messages import Hello
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport.errors import HostError
from tests.support.councils.small_councils import wire
from tests.support.replication.log_writing import ADA, BARN, BEN, CLEO, HALL, comment, council_of, replace_teller
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.scripted_peers import ask


def add_long_texts(world):
    for number in range(100):
        comment(world, ADA, f"{number:5}" * 4000)


def assert_sent_once(world, *sources):
    log_bytes = sum(len(wire(envelope)) for envelope in world.said)
    assert sum(source.host.sent_bytes for source in sources) < 1.2 * log_bytes


def test_a_newcomer_downloads_the_log_once(tmp_path):
    """Her ticket names the hall and Ben, who joined late. Ben's node connects during the download."""
    world = council_of(ADA)
    add_long_texts(world)
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    id = world.council.id

    async def story(net):
        hall = await net.start(HALL, world.said)
        ben = await net.start(BEN, world.said)
        cleo = await net.start(CLEO)
        hall.host.rate = 50_000
        ben.host.rate = 50_000
        await cleo.service.fetch_council(id, [(HALL.node, ()), (BEN.node, ())])
        cleo.host.connect(hall.host)
        with trio.fail_after(5 * MINUTE):
            while not cleo.count(id):
                await cleo.service.changed.wait()
        assert cleo.count(id) < len(world.said)
        cleo.host.connect(ben.host)
        await trio.sleep(5 * MINUTE)
        assert cleo.count(id) == len(world.said)
        assert_sent_once(world, hall, ben)

    play(tmp_path, story)


def test_a_slow_line_carries_long_texts_once(tmp_path):
    world = council_of(ADA, BEN)
    add_long_texts(world)
    add_long_texts(world)
    id = world.council.id

    async def story(net):
        hall = await net.start(HALL, world.said)
        ada = await net.start(ADA, world.said)
        ben = await net.start(BEN)
        await ben.service.fetch_council(id, [(HALL.node, ()), (ADA.node, ())])
        for source in (hall, ada):
            source.host.rate = 10_000
            ben.host.connect(source.host)
        await trio.sleep(15 * MINUTE)
        assert ben.count(id) == len(world.said)
        assert_sent_once(world, hall, ada)

    play(tmp_path, story)


def test_a_stranger_who_keeps_greeting_does_not_keep_the_log_from_a_new_teller(tmp_path):
    world = council_of(ADA, BEN)
    replace_teller(world, BARN, ADA, BEN)
    id = world.council.id

    async def keep_greeting(host):
        while True:
            with suppress(HostError):  # He tries again if the node ends the stream.
                async with await host.open(BARN.node, SYNC_PROTOCOL) as stream:
                    answer, _ = await ask(stream, Hello(id, 1, 0, (id,)))
                    await trio.sleep(50 if isinstance(answer, Hello) else 1)
                    await stream.finish()

    async def story(net):
        ada = await net.start(ADA, world.said)
        barn = await net.start(BARN)
        await barn.service.fetch_council(id, [])
        stranger = net.add_peer("stranger")
        stranger.delay = 0.0001
        stranger.connect(barn.host)
        net.nursery.start_soon(keep_greeting, stranger)
        await trio.sleep(5)
        ada.host.connect(barn.host)
        await trio.sleep(6 * MINUTE)
        assert barn.count(id) == len(world.said)

    play(tmp_path, story)
