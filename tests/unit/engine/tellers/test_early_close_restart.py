"""Test of a vote that ends once all have voted, while its teller's computer is off at times."""

from pathlib import Path

import pytest

from tests.unit.engine.tellers.test_vote_times import HALL, MINUTE, NOON, CouncilWithBallot, Node

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def test_a_vote_ends_ten_minutes_after_the_last_vote_despite_restarts(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    council = mill.world.council.id

    async def is_closed_after_start(minutes: int) -> bool:
        node = Node(tmp_path / "hall.db", at=NOON + minutes * MINUTE)
        await node.hear(*mill.world.said)
        await node.teller.sign_due_operations(council)
        ballot = node.service.get_council(council).ballot_box.ballots[mill.ballot]
        node.store.close()
        return bool(ballot.instances[0].closes)

    mill.world.say(mill.world.founder, "ballot.early", {"ballot": mill.ballot}, (mill.ballot,))
    assert not await is_closed_after_start(0)
    mill.cast()
    assert [await is_closed_after_start(minutes) for minutes in (5, 14, 16)] == [False, False, True]
