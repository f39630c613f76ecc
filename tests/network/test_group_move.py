"""Test: a node fetches groups only for the server of the council that moves to it."""

from functools import partial
from pathlib import Path

import pytest

from folkmoot.engine.p2p.group_move import FOLLOW_PROTOCOL, answer_server, ask_to_follow, save_move_origin
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.keys import NODE_DOMAIN, verify
from tests.network.councils import all_envelopes, connect_pairs, make_people, run_node_of, submit
from tests.support.councils.small_councils import World

pytestmark = pytest.mark.trio

GROUP, MEMBER = b"g" * 32, b"m" * 32


async def test_only_the_server_of_a_moving_council_can_send_groups(tmp_path: Path) -> None:
    world, (ada, ben) = World(), make_people(2)
    async with (
        run_node_of(tmp_path, world.teller) as server,
        run_node_of(tmp_path, ada) as destination,
        run_node_of(tmp_path, ben) as other,
    ):
        await submit(destination, all_envelopes(world))
        destination.host.handle(
            FOLLOW_PROTOCOL, partial(answer_server, destination.service, destination.peer_connections, ada.node_seed)
        )
        await connect_pairs((server, destination), (other, destination))
        assert await ask_to_follow(server.host, ada.node, GROUP, MEMBER) is None, "no council is moving here"
        save_move_origin(destination.service, world.council.id, [(server.host.peer, ())])
        assert await ask_to_follow(other.host, ada.node, GROUP, MEMBER) is None
        assert GROUP not in destination.service.list_councils_to_fetch()
        proof = await ask_to_follow(server.host, ada.node, GROUP, MEMBER)
        assert proof is not None
        assert verify(ada.node, NODE_DOMAIN, node_message(MEMBER, ada.node), proof[0])
        assert GROUP in destination.service.list_councils_to_fetch()
