"""Test: whom a hosted council's name leads to while the council moves to a computer of its own, and afterwards."""

import re
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import pytest
import trio

from folkmoot.engine.transport.gateway_dial import request_node
from folkmoot.runtime.gateway.gate_request import ask_gateway
from folkmoot.runtime.gateway.invitation import GatewayInvitation, parse_invitation
from folkmoot.web.council_move import MovingCouncil, parse_move_text
from folkmoot_protocol.ids import format_node_key
from tests.network.libp2p_hosts import host_settings, run_hosts
from tests.network.test_moving_home import ADA, BEN, CLEO, MoveScenario
from tests.support.councils.small_councils import World, small_charter
from tests.support.harness.clocks import use_clock
from tests.support.nodes.hosted_rooms import MILL
from tests.warm_moot import PreloadedMoot


async def is_reached(move: MoveScenario, node: bytes) -> bool:
    """Return whether another node reaches `node` at the council's name."""
    async with await trio.open_tcp_stream("127.0.0.1", move.host.port) as stream:
        return await request_node(stream, f"{MILL}.{move.host.domain}", node)


def allow_move(move: MoveScenario) -> GatewayInvitation:
    """Allow the move, and return the invitation that any member can then read on the pages."""
    assert move.host.moot("gate", "move", MILL).code == 0
    (text,) = set(re.findall(r"bring\?council=([^\"]+)", move.see(CLEO)))
    return parse_invitation(parse_move_text(unquote(text), MovingCouncil).gateway)


async def claim_name(invitation: GatewayInvitation) -> bool:
    """Use an invitation on a computer that the council has not chosen. Return whether it gets the name."""
    async with run_hosts(host_settings(9)) as (other,):
        await other.dial(f"/ip4/127.0.0.1/tcp/{invitation.port}/p2p/{format_node_key(invitation.peer)}")
        answer = await ask_gateway(other, invitation.peer, ["use", MILL, invitation.secret])
    return isinstance(answer, list) and answer[0] == "lent"


@pytest.mark.xdist_group("names")
@pytest.mark.long
def test_the_name_leads_to_the_computer_that_counts(tmp_path: Path, resolving_moot: PreloadedMoot) -> None:
    world = World(charter=small_charter(durations={"notice": 0, "discussion": 0, "grace": 1}))
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    with use_clock(resolving_moot.clock), closing(MoveScenario(tmp_path, resolving_moot, world)) as move:

        def ask_host() -> dict[str, Any]:
            return dict(move.host.moot("gate", "list", "--json").json)

        move.start()
        allow_move(move)
        answer = move.bring()
        second = allow_move(move)
        move.let_copy(answer)
        move.until(lambda: "The computer has a copy of everything" in move.see(ADA))
        move.until(lambda: ask_host()["names"][0]["keepers"])
        assert trio.run(is_reached, move, world.teller.node)

        assert trio.run(claim_name, second)
        move.agree(BEN, move.ask_everyone())
        move.until(lambda: ask_host()["host"]["councils"][0]["state"] == "moved")
        assert ask_host()["names"][0]["state"] == "here", "the other computer is off"
        assert "Hosted by" not in move.see(CLEO, "/computers")
