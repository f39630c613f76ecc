"""Tests of the times that a teller works out afterwards, and of its wait for a time server."""

import pytest

from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.teller import Teller
from folkmoot.engine.tellers.unset_clock import TIME_SERVER_WAIT_MS
from tests.unit.engine.tellers.test_vote_times import HALL, MINUTE, NOON, CouncilWithBallot, Node

pytestmark = pytest.mark.trio


async def test_a_gap_that_an_earlier_program_left_gets_the_time_of_what_builds_on_it(tmp_path):
    mill = CouncilWithBallot(HALL)
    proposal = mill.world.proposal(mill.world.founder)
    node = Node(tmp_path / "hall.db")
    node.service.set_receipt_timer(lambda council, operations: [])
    await node.hear(*mill.world.said)
    mill.cast()
    await Node(tmp_path / "hall.db", at=NOON + MINUTE).hear(*mill.world.said)
    node = Node(tmp_path / "hall.db", at=NOON + 9 * MINUTE)
    await node.teller.sign_due_operations(mill.world.council.id)
    assert node.teller.received(mill.ballot) == NOON + MINUTE
    assert node.teller.received(proposal) is None


@pytest.mark.parametrize(
    ("start", "rests", "wait"), [(MINUTE, False, TIME_SERVER_WAIT_MS), (MINUTE, True, 0)], ids=["early", "hosted"]
)
async def test_a_false_time_only_delays_receipts_for_some_minutes_after_a_start(tmp_path, start, rests, wait):
    mill = CouncilWithBallot(HALL)
    id = mill.world.council.id
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    await node.teller.sign_due_operations(id)
    node.now += start
    clock = Clock(node.store, node.service.clock, node.service.clock, lambda: False)
    teller = Teller(node.service, node.store, HALL.seed, clock=clock, rests=rests)
    mill.world.clock += 600 * MINUTE
    vote = mill.cast()
    await node.hear(*mill.world.said)
    for passed in range(0, wait + 1, MINUTE):
        node.now = NOON + start + passed
        await teller.sign_due_operations(id)
        assert (vote in node.service.get_council(id).ballot_box.ballots[mill.ballot].seen) == (passed == wait)
    assert teller.received(vote) == NOON + start
