"""Tests: a decision made three councils above reaches a member whose node keeps only the log of her commune."""

from pathlib import Path

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation import tracing
from folkmoot.engine.federation.decision_delivery import DecisionCarrier
from folkmoot.engine.storage.store import Store
from folkmoot.testing import settled
from folkmoot_protocol.light_client.trace import VerifiedTrace, verify_trace
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain

from .councils import GUARD, all_envelopes, connect_pairs, council_at, run_node_of, submit

pytestmark = pytest.mark.trio


@pytest.mark.slow
async def test_decision_is_delivered_down_council_by_council(tmp_path: Path) -> None:
    tower = CouncilChain(ChainLevel("valley"), ChainLevel("town"), ChainLevel("mill"))
    valley, town, mill = tower.floors
    ballot = tower.decide()[0]
    cyd = mill.people[2]
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, Teller("town 0")) as town_node,
            run_node_of(tmp_path, Teller("mill 0")) as mill_node,
            run_node_of(tmp_path, cyd) as cyds_node,
        ):
            await submit(town_node, [*all_envelopes(valley.world), *all_envelopes(town.world)])
            await submit(mill_node, [*all_envelopes(town.world), *all_envelopes(mill.world)])
            await submit(cyds_node, all_envelopes(mill.world))
            await connect_pairs((mill_node, town_node), (cyds_node, mill_node))
            await settled(cyds_node, lambda: ballot in council_at(cyds_node, mill.id).fold.brought.values())
            delivered = tracing.find_parent_decision(cyds_node.service, ballot)
            assert delivered is not None
            trace = delivered.trace
            assert len(trace.legs) == 2
            verified = verify_trace(tracing.extend_trace(cyds_node.service, trace, cyd.key))
            assert isinstance(verified, VerifiedTrace), verified
            assert [step.line.council for step in verified.steps] == [valley.id, town.id, mill.id]
            assert verified.own is not None
            assert verified.own.author == cyd.device()


async def test_council_whose_log_arrives_last_gets_the_decision(tmp_path: Path) -> None:
    tower = CouncilChain(ChainLevel("valley"), ChainLevel("town"), ChainLevel("mill"))
    valley, town, _ = tower.floors
    ballot = tower.decide()[0]
    service = CouncilService(Store(tmp_path / "town.db"), lambda: 1_790_000_000_000, bytes(32))
    carrier = DecisionCarrier(service, Teller("town 0").seed, 0.0)
    envelopes = all_envelopes(town.world)
    epochs = [at for at, envelope in enumerate(town.world.said) if envelope.operation.kind == "council.epoch"]
    await service.submit([*all_envelopes(valley.world), *envelopes[: epochs[-1]]])
    carrier._update_errands()
    await carrier._run_due_errands()
    assert ballot not in service.councils[town.id].fold.brought.values()
    await service.submit(envelopes[epochs[-1] :])
    carrier._update_errands()
    await carrier._run_due_errands()
    assert ballot in service.councils[town.id].fold.brought.values()


async def test_delivery_by_a_replaced_teller_is_repeated(tmp_path: Path) -> None:
    tower = CouncilChain(ChainLevel("valley"), ChainLevel("town", halls=3))
    valley, town = tower.floors
    ballot = tower.decide()[0]
    service = CouncilService(Store(tmp_path / "town.db"), lambda: 1_790_000_000_000, bytes(32))
    await service.submit([*all_envelopes(valley.world), *all_envelopes(town.world)])
    delivered = service.councils[town.id].fold.brought
    first, second = (DecisionCarrier(service, Teller(f"town {number}").seed, 0.0) for number in range(2))
    for carrier in (first, second):
        carrier._update_errands()
        await carrier._run_due_errands()
        assert list(delivered.values()) == [ballot]
    log_length = len(town.world.said)
    tellers = [Teller(f"town {number}").keys(town.id) for number in range(1, 4)]
    change = {"kind": "tellers", "profile": "3-absence", "tellers": tellers}
    decide(town.world, town.people, {**change, "replaces": town.world.council.head.tellers_digest()})
    await service.submit(all_envelopes(town.world)[log_length:])
    assert not delivered
    second._update_errands()
    await second._run_due_errands()
    assert list(delivered.values()) == [ballot]


async def test_decision_restored_with_the_log_is_not_delivered_again(tmp_path: Path) -> None:
    """A council's new computer fetches the log, to which the old one had already delivered the decision."""
    tower = CouncilChain(ChainLevel("valley"), ChainLevel("town"))
    valley, town = tower.floors
    ballot = tower.decide()[0]
    old = CouncilService(Store(tmp_path / "old.db"), lambda: 1_790_000_000_000, bytes(32))
    new = CouncilService(Store(tmp_path / "new.db"), lambda: 1_790_000_060_000, bytes(32))
    for service in (old, new):
        await service.submit([*all_envelopes(valley.world), *all_envelopes(town.world)])
    seed, is_synced = Teller("town 0").seed, False
    first, second = DecisionCarrier(old, seed, 0.0), DecisionCarrier(new, seed, 0.0, waits=lambda _: not is_synced)
    for carrier in (first, second):
        carrier._update_errands()
        await carrier._run_due_errands()
    await new.submit(old.load_envelopes(town.id, old.councils[town.id].dag.ids))
    is_synced = True
    second._due_times = dict.fromkeys(second._due_times, 0.0)
    await second._run_due_errands()
    assert list(new.councils[town.id].fold.brought.values()) == [ballot]
