"""A node from which a log may be fetched does not get that log, unless the roll lists it."""

import trio

from tests.support.replication.log_writing import (
    ADA,
    BARN,
    BEN,
    EVE,
    HALL,
    comment,
    council_of,
    invent_request,
    replace_teller,
)
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.scripted_peers import keep_asking


def test_a_stranger_gets_nothing_from_a_computer_that_offered_to_count(tmp_path):
    world = council_of(ADA, BEN)
    id = world.council.id
    received = []

    async def story(net):
        ada = await net.start(ADA, world.said)
        barn = await net.start(BARN)
        await barn.service.fetch_council(id, [])  # This is what `moot node teller COUNCIL-ID` does.
        net.nursery.start_soon(keep_asking, net.add_peer("stranger"), barn, id, received)
        await trio.sleep(10 * MINUTE)
        replace_teller(world, BARN, ADA, BEN)
        await ada.submit(world.said)
        ada.host.connect(barn.host)
        await trio.sleep(10 * MINUTE)
        comment(world, ADA, "The key is under the third pot.")
        await ada.submit(world.said)
        await trio.sleep(2 * MINUTE)
        assert barn.count(id) == len(world.said)

    play(tmp_path, story)
    assert received == []


def test_a_node_that_an_invented_ticket_names_gets_nothing_of_a_log_that_is_here(tmp_path):
    world = council_of(ADA, BEN)
    id = world.council.id

    async def story(net):
        hall = await net.start(HALL, world.said)
        outsider = await net.start(EVE)
        await outsider.service.fetch_council(id, [(HALL.node, ())])
        await hall.service.request_join(invent_request(id), [(EVE.node, ())])
        hall.host.connect(outsider.host)
        await trio.sleep(2 * MINUTE)
        assert hall.host.sent_frames > 0
        assert outsider.count(id) == 0

    play(tmp_path, story)
