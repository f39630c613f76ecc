"""A log that one node has accepted can be read by every other, however much of it passes through the limbo."""

import pytest
import trio

from folkmoot.engine.p2p.join_requests import send_join_request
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
    list_export_faults,
    list_requests,
    replace_teller,
    revoke_device,
    write_chain,
)
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.small_caps import LIMBO, lower_caps

MAX_LIMBO = 40
CHAIN_LENGTH = 35
"""One such chain fits into the limbo, and two do not."""


@pytest.fixture(autouse=True)
def _small_limbo():
    with lower_caps({LIMBO: MAX_LIMBO}):
        yield


def build_log():
    """Return a council in which Ben builds on two chains of his revoked phone, and its log before these."""
    world = council_of(ADA, BEN, CLEO)
    enrol_device(world, BEN, 1)
    (old_head,) = world.council.heads()
    revoke_device(world, BEN, 1)
    before = list(world.said)
    for _ in range(2):
        tip = write_chain(world, BEN, 1, old_head, CHAIN_LENGTH)
        world.say(BEN, "merge", {}, (tip,))
    comment(world, ADA, "Who brings the ladder?")
    return world, before


@pytest.mark.parametrize("was", ["new", "off", "off while the hall moved"])
def test_a_node_gets_the_chains_of_a_revoked_device(tmp_path, was):
    world, before = build_log()
    id = world.council.id
    if was == "off while the hall moved":
        replace_teller(world, BARN, ADA, BEN, CLEO)

    async def story(net):
        hall = await net.start(world.teller, world.said)
        cleo = await net.start(CLEO, [] if was == "new" else before)
        await cleo.service.fetch_council(id, [(hall.key, ())])
        hall.host.rate = 5000
        cleo.host.connect(hall.host)
        await trio.sleep(30)
        assert cleo.count(id) == len(world.said)

    play(tmp_path, story)


def test_an_export_with_the_chains_of_a_revoked_device_is_valid():
    world, _ = build_log()
    assert list_export_faults(world.council, world.said) == []


def test_an_export_with_many_renewed_requests_is_valid():
    """No member misbehaves. An outsider with a group ticket renews ten requests before each of Ada's comments."""
    world = council_of(ADA, BEN)
    requests = list_requests(world, world.invite(ADA, uses=10), MAX_LIMBO + 20)
    for number, request in enumerate(requests, 1):
        world.insert(request)
        if not number % 10:
            comment(world, ADA, f"Comment {number}")
    assert len(world.council) == len(world.said)
    assert list_export_faults(world.council, world.said) == []


def test_the_hall_starts_after_an_operation_that_kept_a_chain_was_deleted(tmp_path):
    world = council_of(ADA, BEN, CLEO)
    id = world.council.id
    for number in (1, 2):
        enrol_device(world, BEN, number)
    (old_head,) = world.council.heads()
    revoke_device(world, BEN, 1)
    (epoch,) = world.council.heads()
    first = write_chain(world, BEN, 1, old_head, CHAIN_LENGTH)
    keeper = world.say(BEN, "merge", {}, deps=(first,), device=2)
    second = write_chain(world, BEN, 1, old_head, CHAIN_LENGTH)
    both = world.say(BEN, "merge", {}, deps=(epoch, first, second))
    for _ in range(130):  # With so many heads, an honest teller's epoch leaves out the second phone's operation.
        world.say(BEN, "merge", {}, deps=(both,))
    revoke_device(world, BEN, 2)
    write_chain(world, BEN, 1, old_head, MAX_LIMBO)

    async def story(net):
        hall = await net.start(HALL, world.said[:1])
        await hall.service.submit([wire(envelope) for envelope in world.said], BEN.node)
        await trio.sleep(10 * MINUTE)
        assert hall.service.find_envelope(id, keeper) is None
        await hall.stop()
        hall = await net.start(HALL)
        assert hall.service.councils[id].digest() == world.council.digest()

    play(tmp_path, story)


def test_one_ticket_does_not_fill_the_hall(tmp_path):
    world = council_of(ADA, BEN)
    requests = list_requests(world, world.invite(ADA), MAX_LIMBO + 10)

    async def story(net):
        hall = await net.start(HALL, world.said)
        outsider = net.add_peer("outsider")
        outsider.connect(hall.host)
        for request in requests:
            assert await send_join_request(outsider, hall.key, wire(request)) is None
        await trio.sleep(10 * MINUTE)
        stored = hall.store.count()[1]
        assert stored - hall.count(world.council.id) <= MAX_LIMBO

    play(tmp_path, story)
