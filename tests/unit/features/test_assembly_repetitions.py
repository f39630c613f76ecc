"""Tests of what the chair and the members are told when a sole teller lets an assembly's vote lapse."""

from pathlib import Path

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.loopback_nodes import give_keys
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.assembly_pages import ROOF, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.page_client import open_pages
from tests.unit.cli.test_assembly_votes import build_home
from tests.unit.features.test_assembly_rounds import draft, read
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot

CUT_OFF = "Some votes may not have reached the counting computer."
REQUEST = "You are in the chair. Repeat it on the assembly’s page."


def let_lapse(us: AssemblyCouncil, call: bytes) -> bytes:
    """Hold a vote in which Ada says yes and Cyd no, while the teller is cut off."""
    us.reach(call)
    connected = us.tellers
    us.tellers = [
        TellerTasks(us.world.council, us.world.teller.seed, PunctualWitness(), check_connection=lambda _: False)
    ]
    ballot = us.open(call, 0)
    cast_in_ballot(us.world, ballot, ADA, "yes")
    cast_in_ballot(us.world, ballot, CYD, "no")
    us.wait(10 * MINUTE)
    us.tellers = connected
    return ballot


@pytest.mark.trio
async def test_the_chair_is_asked_to_repeat_a_lapsed_vote_until_it_has_a_result(tmp_path: Path) -> None:
    us = AssemblyCouncil(version="folkmoot/9", quorum=["at_least", 1, 4])
    call = us.call(ROOF)
    lapsed = let_lapse(us, call)
    path = build_assembly_path(call)
    async with open_pages(tmp_path, us.world) as hall:
        chair = await read(hall, ADA, path)
        assert CUT_OFF in chair
        assert "Repeat the vote." in chair
        assert f"There is no result. {CUT_OFF} " in await read(hall, ADA, f"{path}/minutes")
        assert "The chair has to repeat the vote." in await read(hall, CYD, path)
        assert REQUEST in await read(hall, ADA, "")
        assert REQUEST not in await read(hall, CYD, "")
        assert (await draft(hall, call, items=[0]))[0]["item"] == 0

        lonely = us.open(call, 0)
        assert REQUEST not in await read(hall, ADA, "")
        cast_in_ballot(us.world, lonely, ADA, "yes")
        us.wait(2 * MINUTE + 10_000)
        assert "voted the first time have not voted again, so voting continues" in await read(hall, CYD, path)
        us.wait(10 * MINUTE)
        assert "voted the first time did not vote again" in await read(hall, ADA, path)
        assert CUT_OFF in await read(hall, ADA, f"/b/{format_operation_id(lapsed)}")

        again = us.open(call, 0)
        for who in (ADA, BEN, DOV):
            cast_in_ballot(us.world, again, who, "yes")
        us.wait(3 * MINUTE)
        chair = await read(hall, ADA, path)
        assert "Approved." in chair
        assert "Repeat" not in chair + await read(hall, ADA, "")


@pytest.mark.slow
def test_a_chair_at_a_terminal_is_told_how_to_repeat_it(tmp_path: Path) -> None:
    us = AssemblyCouncil(version="folkmoot/9", clock=read_clock() - 16 * DAY)
    ballot = let_lapse(us, us.call(ROOF, after=16 * DAY - 30 * MINUTE))
    home = build_home(tmp_path, us)
    give_keys(home.config, NodeKeys(ADA.node_seed, bytes(32)))  # Only her node is on the roll.
    with run_in_thread(tmp_path):
        for words in ((), ("ballot", "show", format_operation_id(ballot))):
            shown = " ".join(home.moot(*words).out.split())
            assert (REQUEST if not words else CUT_OFF) in shown
            assert "moot hall" in shown
