"""Tests of a node's metrics of incoming operations."""

from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.intake_metrics import ArrivalCounts
from folkmoot.engine.councils.submission_result import Accepted, WaitingForDependencies
from folkmoot.engine.storage.store import Store
from tests.support.councils.small_councils import World, seed, wire

pytestmark = pytest.mark.trio


async def test_operations_accepted_later_are_not_counted_as_waiting(tmp_path: Path) -> None:
    """Two operations arrive in reverse order, so one waits for the other and is accepted together with it."""
    world = World()
    for _ in range(2):
        world.proposal(world.founder)
    service, tally = CouncilService(Store(tmp_path / "here.db"), lambda: 0, seed("node")), ArrivalCounts()
    service.observe(tally)
    founding, first, last = map(wire, world.said)
    await service.submit([founding])
    outcomes = await service.submit([last, first])
    assert [type(outcome) for outcome in outcomes] == [WaitingForDependencies, Accepted]
    tally.note_submitted(outcomes)
    assert tally.count_waiting(service.get_council(world.council.id)) == 0
