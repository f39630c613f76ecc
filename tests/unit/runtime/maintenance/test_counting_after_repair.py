"""A repaired teller counts the votes that only its own files have, and does not wait for what no one has."""

import sqlite3
from contextlib import closing
from dataclasses import replace

import pytest
import trio

from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.loopback_nodes import LOOPBACK, QUICK
from folkmoot.runtime.maintenance.repair import repair_database
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, node_at, settled
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, wire
from tests.unit.engine.tellers.test_vote_times import HALL, MINUTE, NOON, CouncilWithBallot

pytestmark = [pytest.mark.slow, pytest.mark.trio]

ADA = Person("Ada")
NO_RETRY = replace(QUICK, every=3600.0)


@pytest.mark.parametrize(
    ("lost", "comments", "is_counted"), [("founding", 1, True), ("ballot", 2100, True), ("comment", 1, False)]
)
async def test_a_repaired_teller_counts_all_votes_that_can_return(tmp_path, lost, comments, is_counted):
    """Ada's node has the ballot. Only the teller has the comments, and the vote that builds on them."""
    scene = CouncilWithBallot(HALL)
    world = scene.world
    id = world.council.id
    config = Config(tmp_path / "hall", LOOPBACK)
    async with node_at(config.home, keys=keys_of(HALL), clock=lambda: NOON + MINUTE) as hall:
        await hall.service.submit([wire(one) for one in world.said])
        await settled(hall, lambda: bool(list_saved(hall, id, "teller.accept")))
        shared = [wire(one) for one in hall.service.list_envelopes(id)]
        for number in range(comments):
            world.clock = NOON
            comment = world.say(ADA, "comment.write", {"on": id, "text": 0}, (id,), texts=(str(number),))
        vote = scene.cast()
        await hall.service.submit([wire(one) for one in world.said])
    with closing(sqlite3.connect(config.database_path)) as db:
        victim = {"founding": id, "ballot": scene.ballot, "comment": comment}[lost]
        db.execute("update operations set raw = x'00' where id = ?", (victim,))
        db.commit()
    repair_database(config)

    def later():
        return NOON + 70 * MINUTE

    with trio.fail_after(120):
        async with (
            node_at(tmp_path / "ada", keys=NodeKeys(ADA.node_seed, ADA.seed), clock=later) as member,
            node_at(config.home, clock=later, pace=NO_RETRY) as hall,
        ):
            await member.service.submit(shared)
            await hall.service.fetch_council(id, [(member.host.peer, ())])
            await hall.peer_connections.add_peer(parse_address(address(member)))
            await settled(hall, lambda: id in hall.service.councils and bool(list_saved(hall, id, "teller.close")))
            (close,) = list_saved(hall, id, "teller.close")
    assert (vote in close.contents[close.operation.body["casts"]].data) == is_counted
    assert any(config.home.glob(BUNDLE_PATTERN)) != is_counted


def list_saved(node, council, kind):
    return [one for one in node.service.list_envelopes(council) if one.operation.kind == kind]
