"""Tests: tellers compare their clocks while they sync. One whose clock differs too much takes no part in ballots."""

from datetime import UTC
from pathlib import Path

import pytest
import trio

from folkmoot.runtime.run import read_clock
from folkmoot.views.pending.feature import CouncilSnapshot
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Teller, World, small_charter

from .councils import GUARD, all_envelopes, connect_pairs, run_node_of, submit

pytestmark = pytest.mark.trio

TELLERS = (Teller("hall"), Teller("mill"), Teller("school"))
HALL, MILL, SCHOOL = TELLERS


async def test_a_teller_learns_that_its_clock_is_wrong(tmp_path: Path) -> None:
    world = World(charter=small_charter(tellers="3-absence"), tellers=TELLERS)
    id = world.council.id
    late = 600_000
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, HALL) as hall,
            run_node_of(tmp_path, MILL) as mill,
            run_node_of(tmp_path, SCHOOL, clock=lambda: read_clock() - late) as school,
        ):
            for node in (hall, mill, school):
                await submit(node, all_envelopes(world))
            await connect_pairs((hall, mill), (hall, school), (mill, school))
            for asking, asked in ((hall, mill), (school, hall), (school, mill), (mill, hall)):
                report = await asking.syncer.sync_now(asked.host.peer, id)
                assert report is not None
                assert report.complete
            why = school.teller.find_clock_problem(id) or ""
            assert "seconds behind those of the other tellers" in why
            assert hall.teller.find_clock_problem(id) is None
            assert mill.teller.find_clock_problem(id) is None


async def test_single_peer_with_a_wrong_date_does_not_change_the_date_on_the_pages(tmp_path: Path) -> None:
    """Everyone else uses a phone, so the laptop is the only node with which the hall can compare its clock."""
    world, (_, ben, *_) = found_with_members("Ben", "Cyd")
    id, month = world.council.id, 30 * 86_400_000
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, HALL) as hall,
            run_node_of(tmp_path, ben, clock=lambda: read_clock() - month) as laptop,
        ):
            for node in (hall, laptop):
                await submit(node, all_envelopes(world))
            await connect_pairs((hall, laptop))
            report = await hall.syncer.sync_now(laptop.host.peer, id)
            assert report is not None
            assert report.complete
            assert (hall.teller.clocks.find_offset() or 0) < -month // 2, "it has heard of the other date"
            shown = CouncilSnapshot(hall.service, hall.service.get_council(id), UTC).now
            assert read_clock() - shown < month // 2
