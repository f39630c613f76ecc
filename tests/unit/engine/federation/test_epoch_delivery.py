"""Tests: when a node delivers a council's signed states to another council."""

from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation.epoch_delivery import EpochCarrier
from folkmoot.engine.storage.store import Store
from tests.support.councils.small_councils import Teller, seed, wire
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import decide
from tests.vectors.council_histories import run_tellers

pytestmark = pytest.mark.trio

VALLEY = Teller("valley 0")


async def test_extended_ballot_receives_instructions_decided_after_its_first_deadline(tmp_path: Path) -> None:
    scene = FederationBallot()
    parent, deadline = scene.parent, scene.parent.council.ballot_box.ballots[scene.ballot].body.deadline
    parent.clock = deadline + 100_000
    effect = {"kind": "instruct", "parent": parent.council.id, "ballot": scene.ballot, "split": YES}
    decide(scene.child, scene.people, effect)
    scene.bring()
    run_tellers(parent, scene.tellers, 120, last_of="teller.close")  # Until then, a sole teller takes reports.
    service = CouncilService(Store(tmp_path / "valley.db"), lambda: parent.clock, VALLEY.node, VALLEY.key)
    begun = len(parent.said)
    await service.submit([wire(envelope) for envelope in parent.said])
    ballot = service.get_council(parent.council.id).ballot_box.ballots[scene.ballot]
    async with trio.open_nursery() as nursery:
        nursery.start_soon(EpochCarrier(service, seed("node", VALLEY.name), VALLEY.seed, 0.0).run)
        await trio.testing.wait_all_tasks_blocked()
        assert not ballot.standpoints.told
        run_tellers(parent, scene.tellers, 120)
        await service.submit([wire(envelope) for envelope in parent.said[begun:]])
        assert len(ballot.instances) == 2
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert ballot.standpoints.told


@pytest.mark.parametrize("is_teller", [True, False])
async def test_a_communes_teller_delivers_at_once_and_a_member_does_without_it(
    tmp_path: Path, mock_clock: trio.testing.MockClock, is_teller: bool
) -> None:
    scene = FederationBallot()
    parent = scene.parent
    effect = {"kind": "instruct", "parent": parent.council.id, "ballot": scene.ballot, "split": YES}
    decide(scene.child, scene.people, effect)
    scene.bring()
    owner = scene.child.teller if is_teller else scene.cyd
    service = CouncilService(Store(tmp_path / "node.db"), lambda: parent.clock, owner.node)
    await service.submit([wire(envelope) for envelope in parent.said])
    ballot = service.get_council(parent.council.id).ballot_box.ballots[scene.ballot]
    carrier = EpochCarrier(service, seed("node", owner.name), seed("unused"), patience=1.0)
    carrier.handle_synced(parent.council.id)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(carrier.run)
        await trio.testing.wait_all_tasks_blocked()
        assert bool(ballot.standpoints.told) is is_teller
        mock_clock.jump(len(scene.child.council.head.listed()))
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert len(ballot.standpoints.told) == 1
