"""An honest peer that exceeds an internal cap is slowed down at most."""

import math

import pytest
import trio

from folkmoot.engine.councils.stored_council import AttachmentCursor
from folkmoot.engine.transport.connection_limits import ConnectionAdmission
from tests.support.replication.log_writing import ADA, BEN, CLEO, HALL, add_lost_files, comment, council_of
from tests.support.replication.memory_network import MINUTE, play
from tests.support.replication.small_caps import lower_caps

P2P = "folkmoot.engine.p2p."


@pytest.mark.parametrize(
    "caps",
    [
        {P2P + "sync_initiator._MAX_ROUNDS": 2, P2P + "sync_session.MAX_COMPARISON": 4096},
        {P2P + "sync_responder._MAX_REQUESTS": 6, P2P + "sync_messages.MAX_IDS": 30},
    ],
    ids=["rounds", "requests"],
)
def test_a_sync_that_is_too_long_continues_in_the_next(tmp_path, caps):
    world = council_of(ADA, BEN)
    before = list(world.said)
    for _ in range(400):
        world.say(ADA, "merge", {})

    async def story(net):
        hall = await net.start(HALL, world.said)
        ben = await net.start(BEN, before)
        hall.host.delay = 1  # Ben's node begins.
        ben.host.connect(hall.host)
        report = await ben.syncer.sync_now(hall.key, world.council.id)
        assert not report.complete
        await trio.sleep(5 * MINUTE)
        assert ben.count(world.council.id) == len(world.said)
        assert not hall.violations + ben.violations

    with lower_caps(caps):
        play(tmp_path, story)


@pytest.mark.parametrize("start", [0, 0.6, 0.99])
def test_a_cursor_reaches_every_missing_attachment_in_one_pass(tmp_path, start):
    world = council_of(ADA)
    for _ in range(10):
        add_lost_files(world, ADA, 9)
    lost = world.said[-10].operation.id
    whole = comment(world, ADA, "Who has the photos?")

    async def story(net):
        service = (await net.start(HALL, world.said)).service
        cursor = AttachmentCursor(start)
        pages = [service.list_missing_attachments(world.council.id, 10, cursor=cursor) for _ in range(17)]
        assert len({(one.operation, one.index) for page in pages for one in page}) == 90
        assert service.select_incomplete(world.council.id, [lost, whole, bytes(32)]) == {lost}

    play(tmp_path, story)


def test_a_public_council_forgets_readers_that_have_left(tmp_path):
    world = council_of(ADA, visibility="public")

    async def story(net):
        hall = await net.start(HALL, world.said)
        for who in (ADA, CLEO):
            (await net.start(who, world.said)).host.connect(hall.host)
        await trio.sleep(MINUTE)
        branches = hall.service.peer_branches.get_branches(world.council.id)
        assert branches.keys() == {ADA.node, CLEO.node}
        hall.host.cut_all()
        await trio.sleep(1)
        assert branches.keys() == {ADA.node}

    play(tmp_path, story)


def test_automatic_blocks_do_not_displace_a_permanent_one():
    admission = ConnectionAdmission(most=1, most_strangers=1, most_per_address=1, most_at_door=1, clock=float)
    admission.block(b"for good", math.inf)
    for number in range(10_010):
        admission.block(b"%d" % number, 120)
    assert [admission.is_blocked(peer) for peer in (b"for good", b"0", b"10009")] == [True, False, True]
