"""Tests that the pages of an open vote stay cheap in a large council."""

import pytest
import trio.testing

from folkmoot.web.server.address import HallAddress
from tests.support.councils.large_votes import LargeVote
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.page_client import open_pages


async def count_steps(home, size):
    """Return the instructions for each page, when it is read directly after a new vote."""
    vote, steps = LargeVote(size, missing=5), {}
    async with open_pages(home, vote.world) as hall:
        for name, (reader, path) in vote.views.items():
            await hall.page(reader, path)
            vote.cast_next()
            await hall.hears()
            await trio.testing.wait_all_tasks_blocked()  # Other tasks would run while the page waits for its turn.
            with count_instructions(only_this_task=True) as count:
                page = await hall.page(reader, path)
            assert "Shall we?" in page
            steps[name] = count.steps
    return steps


@pytest.mark.slow
@pytest.mark.trio
async def test_ten_times_the_members_make_pages_only_a_few_times_as_costly(tmp_path):
    """Instructions grow faster than processor time, which `bench/pages.py` measures."""
    small, large = await count_steps(tmp_path / "small", 50), await count_steps(tmp_path / "large", 500)
    ratios = {name: large[name] / small[name] for name in small}
    assert max(ratios.values()) <= 5.5, ratios


@pytest.mark.slow
@pytest.mark.trio
async def test_a_name_that_was_shown_disappears_when_it_is_erased(tmp_path):
    vote = LargeVote(2, missing=0)
    world, (member, path) = vote.world, vote.views["vote"]
    (request,) = world.council.head.members.keys() - {world.council.id}
    async with open_pages(tmp_path / "home", world) as hall:
        assert ">P1<" in await hall.page(world.founder, path)
        erasure = {"kind": "erase", "operation": request, "attachment": 0}
        world.assent(member, world.move(world.founder, erasure, (request,)))
        assert world.epoch()
        await hall.hears()
        assert ">P1<" not in await hall.page(world.founder, path)


@pytest.mark.trio
async def test_the_poster_with_its_qr_code_adds_little_to_the_cost_of_a_vote(tmp_path):
    vote = LargeVote(6, missing=3)
    reader, path = vote.views["vote"]
    steps = []
    async with open_pages(tmp_path / "home", vote.world) as hall:
        for address in (hall.hall.address, HallAddress("mill-lane.hall.test")):
            hall.hall.public_address = address
            await hall.page(reader, path)
            await trio.testing.wait_all_tasks_blocked()
            with count_instructions(only_this_task=True) as count:
                page = await hall.page(reader, path)
            assert ('class="segno"' in page) == address.secure
            steps.append(count.steps)
    assert steps[1] < 1.1 * steps[0]
