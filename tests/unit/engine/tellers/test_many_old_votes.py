"""Tests: finished votes do not slow down incoming operations on a member's computer, which is not a teller."""

from contextlib import closing
from pathlib import Path

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.teller import Teller
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import seed, wire
from tests.support.harness.step_counter import count_instructions
from tests.vectors.council_histories import PunctualWitness, run_tellers


def _count_steps(tmp_path: Path, votes: int) -> int:
    """Return how many steps a member's node needs for each incoming operation after this many votes."""
    world, (_, ben, *_) = found_with_members(
        "Ben", "Cyd", rules=["folkmoot/4"], durations={"discussion": 0, "notice": 0}
    )
    for number in range(votes):
        terms = {"question": {"rule": "majority-simple/1"}, "title": 0, "deadline": world.clock + 600_000}
        body = {"epoch": world.council.head.digest, **terms}
        world.say(ben, "ballot.open", body, texts=(f"{number}?",))
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 900)
    assert len(world.council.ballot_box.ballots) == votes
    assert not world.council.ballot_box.running
    with closing(Store(tmp_path / f"{votes}.db")) as store:
        service = CouncilService(store, lambda: world.clock, ben.node)
        teller = Teller(service, store, seed("teller", "Ben"))
        trio.run(service.submit, list(map(wire, world.said)))
        with count_instructions() as taken:
            assert teller.find_clock_problem(world.council.id) is None
    return taken.steps


@pytest.mark.slow
def test_an_operation_costs_the_same_after_many_votes(tmp_path: Path) -> None:
    assert _count_steps(tmp_path, 12) == _count_steps(tmp_path, 1)
