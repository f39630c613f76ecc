"""Short runs, slow lines and strangers do not undo the protection of a log."""

from contextlib import suppress

import pytest
import trio

from folkmoot.engine.p2p.join_requests import send_join_request
from folkmoot.engine.p2p.sync_messages import Hello, Operations
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport.errors import HostError
from tests.support.councils.small_councils import wire
from tests.support.replication.log_writing import (
    ADA,
    BARN,
    BEN,
    CLEO,
    HALL,
    comment,
    council_of,
    enrol_device,
    invent_request,
    list_requests,
    replace_teller,
    revoke_device,
    write_chain,
)
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.scripted_peers import ask
from tests.support.replication.small_caps import LIMBO, lower_caps

MAX_LIMBO = 40


def build_moved_council(comments):
    """Return a council that has written long texts, and then moved to the barn."""
    world = council_of(ADA, BEN)
    for number in range(comments):
        comment(world, ADA, f"{number:5}" * 2000)
    replace_teller(world, BARN, ADA, BEN)
    return world


def test_a_node_that_only_runs_briefly_trims_its_limbo(tmp_path):
    """A hosted council's process can end before its second round of syncs."""
    world = council_of(ADA, BEN)
    requests = list_requests(world, world.invite(ADA), 10 * MAX_LIMBO)

    async def story(net):
        for start in range(0, len(requests), MAX_LIMBO):
            hall = await net.start(HALL, world.said)
            outsider = net.add_peer("outsider")
            outsider.connect(hall.host)
            for request in requests[start : start + MAX_LIMBO]:
                assert await send_join_request(outsider, hall.key, wire(request)) is None
            await trio.sleep(20)
            unkept = hall.store.count()[1] - hall.count(world.council.id)
            await hall.stop()
        assert unkept <= 2 * MAX_LIMBO

    with lower_caps({LIMBO: MAX_LIMBO}):
        play(tmp_path, story)


@pytest.mark.parametrize("who", [CLEO, BARN], ids=["newcomer", "teller"])
@pytest.mark.parametrize("seed", range(2))
def test_an_interrupted_download_from_a_moved_hall_is_not_repeated(tmp_path, who, seed):
    world = build_moved_council(200)
    world.admit(CLEO, ADA, BEN)
    id = world.council.id
    size = sum(len(wire(envelope)) for envelope in world.said)

    async def story(net):
        source = await net.start(BARN if who is CLEO else CLEO, world.said)
        new = await net.start(who)
        source.host.rate = 50_000
        await new.service.fetch_council(id, [(source.key, ())])
        new.host.connect(source.host)
        await trio.sleep(30)
        new.host.cut_all()
        assert 0 < new.count(id) < len(world.said)
        await trio.sleep(MINUTE)
        new.host.connect(source.host)
        await trio.sleep(5 * MINUTE)
        assert new.count(id) == len(world.said)
        assert source.host.sent_bytes < 1.4 * size

    play(tmp_path, story, seed=seed)


@pytest.mark.parametrize("who", [CLEO, BARN], ids=["newcomer", "teller"])
def test_a_download_from_a_moved_hall_ends_on_a_line_that_keeps_breaking(tmp_path, who):
    world = build_moved_council(200)
    world.admit(CLEO, ADA, BEN)
    id = world.council.id

    async def story(net):
        source = await net.start(BARN if who is CLEO else CLEO, world.said)
        new = await net.start(who)
        source.host.rate = 50_000
        await new.service.fetch_council(id, [(source.key, ())])
        for _ in range(12):
            new.host.connect(source.host)
            await trio.sleep(15)
            new.host.cut_all()
            await trio.sleep(5)
        assert new.count(id) == len(world.said)

    play(tmp_path, story)


@pytest.mark.parametrize("was", ["new", "off"])
def test_long_chains_arrive_from_a_moved_hall_on_a_slow_line(tmp_path, was):
    world = council_of(ADA, BEN, CLEO)
    id = world.council.id
    enrol_device(world, BEN, 1)
    (old_head,) = world.council.heads()
    revoke_device(world, BEN, 1)
    before = list(world.said)
    world.say(BEN, "merge", {}, (write_chain(world, BEN, 1, old_head, 1000),))
    replace_teller(world, BARN, ADA, BEN, CLEO)

    async def story(net):
        barn = await net.start(BARN, world.said)
        cleo = await net.start(CLEO, [] if was == "new" else before)
        await cleo.service.fetch_council(id, [(barn.key, ())])
        barn.host.rate = 700
        cleo.host.connect(barn.host)
        await trio.sleep(30 * MINUTE)
        assert cleo.count(id) == len(world.said)

    with lower_caps({LIMBO: MAX_LIMBO, "folkmoot.engine.p2p.sync_messages.BATCH_BYTES": 16_000}):
        play(tmp_path, story)


def test_silent_strangers_do_not_keep_the_log_from_a_new_teller(tmp_path):
    world = build_moved_council(0)
    id = world.council.id

    async def hold_slot(host):
        while True:
            with suppress(HostError):
                stream = await host.open(BARN.node, SYNC_PROTOCOL)
                await stream.receive(1000)

    async def story(net):
        ada = await net.start(ADA, world.said)
        barn = await net.start(BARN)
        await barn.service.fetch_council(id, [])
        for number in range(8):
            stranger = net.add_peer(f"stranger {number}")
            stranger.connect(barn.host)
            for _ in range(4):
                net.nursery.start_soon(hold_slot, stranger)
        await trio.sleep(1)
        ada.host.connect(barn.host)
        await trio.sleep(5 * MINUTE)
        assert barn.count(id) == len(world.said)

    play(tmp_path, story)


def test_a_stranger_does_not_replace_the_source_of_a_new_teller(tmp_path):
    world = build_moved_council(0)
    id = world.council.id

    async def story(net):
        barn = await net.start(BARN)
        await barn.service.fetch_council(id, [])
        stranger = net.add_peer("stranger")
        stranger.connect(barn.host)
        stream = await stranger.open(barn.key, SYNC_PROTOCOL)
        await ask(stream, Hello(id, 0, 0, ()))
        await barn.submit(world.said[:2])  # Ada's node has begun to send the log.
        await barn.service.fetch_council(id, [(ADA.node, ())])
        await ask(stream, Operations((invent_request(id),)))
        assert dict(barn.service.list_councils_to_fetch()[id].nodes).keys() == {ADA.node}

    play(tmp_path, story)
