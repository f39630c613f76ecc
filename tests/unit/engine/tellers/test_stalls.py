"""Tests: after a stall near the deadline, a vote stays open for a minute.

They run a whole node on a simulated clock. In a stall, that clock moves on while no task runs.
"""

from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.testing import node_at, settled
from tests.attacks.councils import found_with_members
from tests.support.assemblies.assembly_evenings import describe_result
from tests.support.councils.small_councils import Person, seed, wire

LENGTH = 60
"""The seconds of the vote, and of its extension."""


async def hold_vote(home: Path, begin: int, end: int, pressed: int, arrival: int, extensions: int) -> tuple[str, int]:
    """Let three vote yes, stall from `begin` to `end`, and let four sign no at `pressed`.

    Times are in seconds after the deadline. Return the result, and the number of extensions.

    extensions: how many the charter allows.
    """
    durations = {"discussion": 0, "notice": 0, "grace": 1, "extension": LENGTH, "extensions": extensions}
    charter = {"durations": durations, "ballots": {"supporters": 1, "quorum": ["at_least", 1, 4]}}
    world, people = found_with_members("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus", "Hal", **charter)
    clock = trio.lowlevel.current_clock()
    start = world.clock
    deadline = start + 1000 * LENGTH

    def read_clock() -> int:
        return start + round(1000 * trio.current_time())

    async def run_until(moment: int) -> None:
        await trio.testing.wait_all_tasks_blocked()
        while trio.current_time() < LENGTH + moment:
            clock.jump(1)
            await trio.testing.wait_all_tasks_blocked()

    def sign(who: Person, choice: str, at: int) -> bytes:
        world.clock = at - 1000  # Signing moves this clock on by a second.
        world.say(who, "ballot.cast", {"ballot": id, "revision": 0, "choice": choice}, (id,))
        return wire(world.said[-1])

    async with node_at(home, keys=NodeKeys(seed("node", "hall"), seed("teller", "hall")), clock=read_clock) as node:
        node.last_minute._is_simulated = False  # This clock stands for the real one.
        service = node.service
        await service.submit([wire(one) for one in world.said])
        node.teller.resume_signing(world.council.id)
        council = service.councils[world.council.id]
        world.clock = start - 1000
        body = {"epoch": council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
        id = world.say(world.founder, "ballot.open", body | {"deadline": deadline}, texts=("Sell the barn?",))
        await service.submit([wire(world.said[-1])])
        ballot = council.ballot_box.ballots[id]
        await settled(node, ballot.accepted)
        await service.submit([sign(who, "yes", start) for who in people[:3]])
        await run_until(begin)
        clock.jump(end - begin)
        await run_until(arrival)
        await service.submit([sign(who, "no", deadline + 1000 * pressed) for who in people[3:7]])
        await run_until(arrival + LENGTH + 5)
        return describe_result(council, id), len(ballot.instances) - 1


@pytest.mark.parametrize(
    ("begin", "end", "pressed", "arrival", "extensions", "expected"),
    [
        pytest.param(-12, 3, -11, 3, 3, ("rejected 3:4", 0), id="votes waited in the sockets"),
        pytest.param(-40, -5, -30, 20, 3, ("rejected 3:4", 0), id="phones gave up and try again"),
        pytest.param(-1, 10, 5, 11, 3, ("rejected 3:4", 0), id="late votes count too"),
        pytest.param(-40, -39, -35, 2, 3, ("adopted 3:0", 0), id="no stall"),
        pytest.param(-3, 1, -2, 64, 3, ("adopted 3:0", 0), id="the listening is over"),
        pytest.param(-12, 3, -11, 3, 0, ("adopted 3:0", 0), id="a hard deadline"),
    ],
)
def test_votes_count_for_a_minute_after_a_stall(
    tmp_path: Path, begin: int, end: int, pressed: int, arrival: int, extensions: int, expected: tuple[str, int]
) -> None:
    story = (tmp_path / "home", begin, end, pressed, arrival, extensions)
    assert trio.run(hold_vote, *story, clock=trio.testing.MockClock()) == expected
