"""Attachments that no node has do not keep others from arriving, and cost little."""

import pytest
import trio

from tests.support.replication.log_writing import ADA, BEN, CLEO, HALL, LARGE_FILE, add_lost_files, comment, council_of
from tests.support.replication.memory_network import HOUR, MINUTE, play


@pytest.mark.slow
def test_a_file_arrives_although_newer_ones_are_nowhere(tmp_path):
    world = council_of(ADA, BEN, CLEO)
    before = list(world.said)
    plan = comment(world, ADA, "The plan", LARGE_FILE)
    for _ in range(4):
        add_lost_files(world, BEN, 64)

    async def story(net):
        hall = await net.start(HALL, world.said)
        cleo = await net.start(CLEO, before)
        cleo.host.connect(hall.host)
        with trio.fail_after(20 * MINUTE):
            while cleo.service.find_attachment(world.council.id, plan, 1) != LARGE_FILE:
                await cleo.service.changed.wait()

    play(tmp_path, story)


def count_idle_bytes(folder, lost):
    """Return how many bytes two nodes with this many lost attachments exchange in their second hour."""
    world = council_of(ADA, BEN)
    for _ in range(lost):
        add_lost_files(world, BEN, 1)

    async def story(net):
        hall = await net.start(HALL, world.said)
        ada = await net.start(ADA, world.said)
        ada.host.connect(hall.host)
        await trio.sleep(HOUR)
        before = hall.host.sent_bytes + ada.host.sent_bytes
        await trio.sleep(HOUR)
        return hall.host.sent_bytes + ada.host.sent_bytes - before

    return play(folder / str(lost), story)


@pytest.mark.slow
def test_an_idle_council_with_lost_photos_stays_quiet(tmp_path):
    assert count_idle_bytes(tmp_path, 20) < 8 * count_idle_bytes(tmp_path, 0)
