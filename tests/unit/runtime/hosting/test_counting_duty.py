"""Tests: only the hosted council's own decision makes its host give it up."""

from pathlib import Path

import pytest

from folkmoot.runtime.hosting.counting_duty import CountingDuty
from folkmoot.runtime.hosting.peer_exchange import PeerExchange
from folkmoot.testing import node_at
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from tests.network.councils import keys_of
from tests.support.councils.restored_councils import replace_teller
from tests.support.councils.small_councils import World, small_charter, wire
from tests.support.federations.federations import decide
from tests.support.nodes.hosted_rooms import ADA, BEN


@pytest.mark.trio
@pytest.mark.parametrize("was_group", [False, True])
async def test_a_member_who_moves_a_council_of_his_own_does_not_move_the_hosted_one(
    tmp_path: Path, was_group: bool
) -> None:
    hosted = World()
    rules = [NEWEST_RULES, GROUP_RULES] if was_group else [NEWEST_RULES]
    own = World(BEN, small_charter(rules=rules, durations={"notice": 0, "discussion": 0}))
    if was_group:
        charter = own.council.charter
        ordinary = {**charter.data(), "rules": [NEWEST_RULES]}
        decide(own, [BEN], {"kind": "charter", "charter": ordinary, "replaces": charter.digest()})
    replace_teller(own, [BEN], "Ben's own")
    async with node_at(tmp_path / "room", keys=keys_of(hosted.teller), clock=lambda: own.clock) as node:
        await node.service.submit([wire(one) for one in hosted.said])
        await node.service.submit([wire(one) for one in own.said], None if was_group else BEN.node)
        assert node.service.councils[own.council.id].head.tellers[0].node == own.teller.node
        duty = CountingDuty(node, PeerExchange(node))
        assert duty.is_counting

        replace_teller(hosted, [ADA], "Our own")
        await node.service.submit([wire(one) for one in hosted.said])
        duty.update()
        assert not duty.is_counting
        assert duty.list_successors() == (hosted.teller.node,)
