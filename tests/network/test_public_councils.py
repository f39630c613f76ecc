"""Tests of public councils: anyone can follow one and receives its operations through GossipSub."""

from functools import partial
from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.gossip import format_topic
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.runtime.run import Node
from folkmoot.testing import settled
from tests.support.councils.small_councils import World, small_charter

from .councils import (
    GUARD,
    all_envelopes,
    connect_pairs,
    council_at,
    make_people,
    run_node_of,
    submit,
    wait_until_in_sync,
    write_operation,
)

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = make_people(3)
SELDOM = RetryIntervals(every=3600, courtesy=0.2, again=0.2, ask=0.1, ask_most=0.5)
"""Intervals between a node's attempts to reach others. It does not sync periodically with them.

Everything that arrives therefore came through GossipSub.
"""


async def publish_until_received(speaker: Node, listener: Node, council: bytes) -> None:
    """Publish comments at one node until the other receives one; GossipSub loses messages on new connections."""
    heard = False
    while not heard:
        comment = await write_operation(
            speaker, ADA, council, "comment.write", {"on": council, "text": 0}, (council,), texts=("hear",)
        )
        with trio.move_on_after(0.5):
            await settled(listener, partial(council_at(listener, council).__contains__, comment))
            heard = True


async def test_follower_of_a_public_council_gets_its_operations(tmp_path: Path) -> None:
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    world.admit(BEN, ADA)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA, pace=SELDOM) as ada, run_node_of(tmp_path, CLEO, pace=SELDOM) as cleo:
            await submit(ada, all_envelopes(world))
            await cleo.service.fetch_council(id, [(ADA.node, tuple(ada.peer_connections.list_own_addresses()))])
            await wait_until_in_sync(id, ada, cleo)
            assert CLEO.node not in council_at(ada, id).head.entitled()
            await ada.host.wait_for_subscriber(format_topic(id), CLEO.node)
            await publish_until_received(ada, cleo, id)


async def test_operations_are_forwarded_from_follower_to_follower(tmp_path: Path) -> None:
    """Cleo's node is connected only to Ben's, which checks Ada's operations before it forwards them."""
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    id = world.council.id
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, ADA, pace=SELDOM) as ada,
            run_node_of(tmp_path, BEN, pace=SELDOM) as ben,
            run_node_of(tmp_path, CLEO, pace=SELDOM) as cleo,
        ):
            await submit(ada, all_envelopes(world))
            await ben.service.fetch_council(id, [(ADA.node, tuple(ada.peer_connections.list_own_addresses()))])
            await wait_until_in_sync(id, ada, ben)
            await cleo.service.fetch_council(id, [(BEN.node, tuple(ben.peer_connections.list_own_addresses()))])
            await wait_until_in_sync(id, ada, ben, cleo)
            ada.peer_connections.block_peer(CLEO.node, None, "she hears it from Ben")
            await connect_pairs((cleo, ben))
            await publish_until_received(ada, cleo, id)


async def test_follower_is_refused_once_a_council_becomes_private(tmp_path: Path) -> None:
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA, pace=SELDOM) as ada, run_node_of(tmp_path, CLEO, pace=SELDOM) as cleo:
            await submit(ada, all_envelopes(world))
            await cleo.service.fetch_council(id, [(ADA.node, tuple(ada.peer_connections.list_own_addresses()))])
            await wait_until_in_sync(id, ada, cleo)
            before = len(world.said)
            charter = {**small_charter().data(), "visibility": "members"}
            effect = {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()}
            world.move(ADA, effect)
            assert world.epoch() is not None
            await submit(ada, all_envelopes(world)[before:])
            await write_operation(ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("among us",))
            report = await cleo.syncer.sync_now(ADA.node, id)
            assert report is not None
            assert report.refused is not None
            assert report.refused.rule == "closed"
            assert len(council_at(cleo, id)) == before
