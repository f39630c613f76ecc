"""Tests that everyday pages do not describe everything that a federation has ever decided, or grow with the
square of its communes.
"""

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from bench.old_federation import create_logs, measure_pages, measure_passed, measure_size
from folkmoot.views.queries.motions.decisions import list_decisions
from tests.support.councils.small_councils import World, wire
from tests.support.federations.passed_histories import play_passed_questions
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def count_steps(view):
    await wait_all_tasks_blocked()  # What the node does about new operations is no cost of the page.
    with count_instructions(only_this_task=True) as count:
        await view()
    return count.steps


async def test_pages_cost_about_the_same_after_three_times_as_many_questions(tmp_path):
    """At both ages, the lists are full, and the last questions are of the same kinds, with the same outcomes."""
    young, old = [
        await measure_pages(tmp_path / str(number), logs, count_steps, 1)
        for number, logs in enumerate(create_logs((12, 40), small=True))
    ]
    growth = {page: max(b / a for a, b in zip(young[page], old[page], strict=True)) for page in young}
    assert max(growth.values()) < 1.4, growth  # Topics of the federation gains a row for a refused text.


async def test_each_further_commune_adds_about_the_same_cost_to_a_page(tmp_path):
    """Pages name up to six communes, so all three sizes are above that."""
    few, some, many = [await measure_size(tmp_path / str(size), size, count_steps, 1) for size in (8, 14, 20)]
    growth = {page: (many[page] - some[page]) / (some[page] - few[page]) for page in few}
    assert max(growth.values()) < 1.12, growth


async def test_a_past_passed_question_costs_about_the_same_with_four_times_the_communes(tmp_path):
    """The pages skip all rows, since a row that is shown has to read every commune's answer."""
    paths = {"federation": "/federation/{parent}?skip=99", "delegate": "/federation/{parent}/delegate?skip=99"}
    added = []
    for size in (2, 8):
        folder = tmp_path / str(size)
        histories = await trio.to_thread.run_sync(play_passed_questions, folder, size, [1, 3])
        young, old = [await measure_passed(folder / str(one.clock), one, paths, count_steps, 1) for one in histories]
        added.append({page: old[page] - young[page] for page in paths})
    growth = {page: added[1][page] / added[0][page] for page in paths}
    assert max(growth.values()) < 1.45, growth


async def test_the_latest_decisions_are_the_beginning_of_the_whole_list(tmp_path):
    """A text comes into force after its count, and a relayed one days later in another council."""
    (logs,) = create_logs((8,), small=True)
    async with open_pages(tmp_path, World(clock=logs[1][-1].operation.time), is_empty=True) as pages:
        service = pages.node.service
        await service.submit([wire(one) for log in logs for one in log])
        commune = service.councils[logs[0][0].operation.id]
        whole = list_decisions(service, commune, above=True)
        assert sum(bool(one.above or one.by) for one in whole) == 1 + 8  # The first is about joining the region.
        for count, last in enumerate(whole, 1):
            if last.above or last.by:
                assert list_decisions(service, commune, most=count, above=True) == whole[:count]
                assert list_decisions(service, commune, last.time - 1, above=True) == whole[:count]
