"""Readers share what their pages have in common, and each still gets the page that she would get alone."""

import re

import pytest

from folkmoot.views.queries import cache
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import request_to_join
from tests.support.assemblies.assembly_pages import ROOF, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, AssemblyCouncil
from tests.support.councils import concurrent_logs as logs
from tests.support.councils.small_councils import Person
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


def start_votes(newcomers=0):
    """Return a council with a plain vote and one at an assembly, their ids, and the pages that show them."""
    us = AssemblyCouncil()
    world = us.world
    charter = world.council.charter.data()
    charter["thresholds"] = {**charter["thresholds"], "admission": ["at_least", 1, 500]}
    charter["size"] = {"min": 1, "max": 500, "reason": "a test"}
    motion = world.move(ADA, {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()})
    for who in BEN, CYD, DOV:
        world.assent(who, motion)
    world.epoch()
    others = [Person(f"Member {number}") for number in range(newcomers)]
    for who in others:
        request = request_to_join(world, who)
        world.move(ADA, {"kind": "admit", "request": request}, (request,))
    while world.epoch():
        pass
    assert len(world.council.head.members) == 4 + newcomers
    call = us.call(ROOF)
    us.reach(call)
    world.say(ADA, "meet.call", {"at": world.clock + DAY})
    ballots = [logs.open_ballot(world, ADA), us.open(call, 0)]
    for who in others[::2]:
        for ballot in ballots:
            logs.cast_yes(world, who, ballot, world.council.heads())
    return (
        world,
        ballots,
        {"vote": f"/b/{format_operation_id(ballots[0])}", "assembly": build_assembly_path(call), "Now": ""},
    )


async def test_a_page_does_not_depend_on_who_read_it_before(tmp_path):
    world, ballots, paths = start_votes()
    readers = [(BEN, "en"), (CYD, "en"), (CYD, "de")]
    async with open_pages(tmp_path, world) as pages:

        async def read(path, who, language, *, is_alone):
            if is_alone:
                cache._SHARED.clear()
            return re.sub(r"(?s)<!--unstored-->.*?<!--/unstored-->", "", await pages.page(who, path, language))

        for voter in BEN, DOV:
            for ballot in ballots:
                logs.cast_yes(world, voter, ballot, world.council.heads())
            await pages.hears()
            for path in paths.values():
                shared = [await read(path, *reader, is_alone=False) for reader in readers]
                assert shared == [await read(path, *reader, is_alone=True) for reader in readers]


@pytest.mark.slow
async def test_a_further_reader_causes_little_work_for_each_member(tmp_path):
    steps = {}
    sizes = {}
    for newcomers in 22, 42:
        world, _, paths = start_votes(newcomers)
        async with open_pages(tmp_path / str(newcomers), world) as pages:
            for name in "vote", "assembly":
                path = paths[name]
                await pages.page(CYD, path)
                with count_instructions(only_this_task=True) as counted:
                    await pages.page(DOV, path)
                steps[name, newcomers] = counted.steps
                sizes[name, newcomers] = len(pages.data)
    work = {name: (steps[name, 42] - steps[name, 22]) / 20 for name in ("vote", "assembly")}
    assert max(work.values()) < 700, work
    assert (sizes["vote", 42] - sizes["vote", 22]) / 20 < 20, "the page names each member at most once"
