"""Tests that the traces which a node writes show for whom a delegate voted."""

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation import decision_delivery, tracing
from folkmoot.engine.federation.decision_delivery import DecisionCarrier
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.light_client.trace import read_trace
from tests.support.councils.small_councils import Teller, wire
from tests.support.federations.federations import build_mandate, decide
from tests.support.federations.made_up_traces import let_delegate_vote, pack_trace
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace

pytestmark = pytest.mark.trio


async def load_councils(folder, *floors):
    service = CouncilService(Store(folder / "db"), lambda: max(floor.world.clock for floor in floors), bytes(32))
    await service.submit([wire(envelope) for floor in floors for envelope in floor.world.said])
    return service


async def test_delegates_vote_is_traced_only_to_the_council_with_the_seat(tmp_path):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("hill"))
    valley, hill = chain.floors
    dale = ChainLevel("dale")
    dale.world.admit(hill.people[1], *dale.people)
    decide(dale.world, dale.people, {"kind": "join", "parent": valley.id})
    decide(dale.world, dale.people, build_mandate(dale.world, valley.world, hill.people[1]))
    ballot = let_delegate_vote(chain)
    service = await load_councils(tmp_path, valley, hill, dale)
    top = service.councils[valley.id]
    for floor in (hill, dale):
        trace = tracing.trace_decision(service, top, top.ballot_box.ballots[ballot], floor.people[0].key)
        _, below = require_valid_trace(trace).steps
        assert (below.line.council, below.word.is_bound) == (hill.id, True)
    service.close()


@pytest.mark.parametrize("has_room", [True, False])
async def test_delivered_trace_binds_the_vote_if_it_has_room(tmp_path, monkeypatch, has_room):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("hill"))
    ballot = let_delegate_vote(chain)
    top, below = chain.legs(ballot)
    if not has_room:
        monkeypatch.setattr(decision_delivery, "MAX_PARTS", len(pack_trace(top, own=below.spoken)))
    service = await load_councils(tmp_path, *chain.floors)
    carrier = DecisionCarrier(service, Teller("hill 0").seed, 0.0)
    carrier._update_errands()
    await carrier._run_due_errands()
    (delivered,) = tracing.list_delivered_traces(service, service.councils[chain.floors[1].id])
    whole = read_trace(pack_trace(*delivered.trace.legs, delivered.leg))
    assert require_valid_trace(whole).steps[1].word.is_bound is has_room
    service.close()
