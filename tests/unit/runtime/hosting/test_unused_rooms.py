"""Tests: a hosted council is deleted as unused only if it certainly is."""

from pathlib import Path

import msgspec
import pytest

from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, hash_council
from folkmoot.engine.tellers.clock import Clock
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.hosting.messages import StartRoom
from folkmoot.runtime.hosting.room_registry import RegisteredRoom
from folkmoot.runtime.hosting.room_tasks import UNUSED_SECONDS, RoomTasks
from folkmoot.testing import node_at
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.small_councils import World, wire
from tests.support.nodes.hosted_rooms import ADA, MILL
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]


def build_overdue_tasks(pages: PageClient, *, is_clock_right: bool = True) -> RoomTasks:
    """Return the tasks of a room whose pages, by the clock, were last used more than 13 months ago."""
    used = pages.world.clock // 1000 - 2 * UNUSED_SECONDS
    about = HostedRoom(f"https://{MILL}.valley.test", HostNotice("Valley"))
    return RoomTasks(pages.node, pages.hall, StartRoom(MILL, about, used, used, is_clock_right))


async def test_nothing_is_deleted_while_the_host_doubts_its_clock(tmp_path: Path) -> None:
    async with open_pages(tmp_path, World()) as pages:
        assert build_overdue_tasks(pages).is_removable()
        assert not build_overdue_tasks(pages, is_clock_right=False).is_removable()


async def test_a_rescued_council_of_one_person_counts_as_founded(tmp_path: Path) -> None:
    world = World()
    council = hash_council(world.council.id)
    about = HostedRoom(f"https://{MILL}.valley.test", HostNotice("Valley"), rescue=council)
    async with open_pages(tmp_path, world) as pages:
        assert build_overdue_tasks(pages).count_people() == 1
        tasks = RoomTasks(pages.node, pages.hall, StartRoom(MILL, about, 0, 0, was_founded=True, council=council))
        assert RegisteredRoom(0, 0, tasks.count_people(), is_rescue=True).was_founded
        assert not tasks.is_lost()


async def test_writing_on_a_members_own_computer_counts_as_use(tmp_path: Path) -> None:
    world = World()
    proposal = world.proposal(ADA)
    async with open_pages(tmp_path, world) as pages:
        tasks = build_overdue_tasks(pages)
        tasks.handle_saved([StoredOperation(world.council.id, proposal, wire(world.said[-1]), ADA.node)])
        assert not tasks.is_removable()


async def test_a_program_that_posts_to_the_host_counts_as_use(tmp_path: Path) -> None:
    world = World()
    proposal = world.proposal(ADA)
    by_member = StoredOperation(world.council.id, proposal, wire(world.said[-1]), None)
    merge = world.draft(world.teller.seed, "merge", {})
    by_teller = StoredOperation(world.council.id, merge.operation.id, wire(merge), None)
    async with open_pages(tmp_path, world) as pages:
        await pages.node.service.submit([by_teller.envelope])
        assert by_teller.id in pages.node.service.councils[world.council.id]
        tasks = build_overdue_tasks(pages)
        tasks.handle_saved([by_teller])
        assert tasks.is_removable(), "the room also writes by itself"
        tasks.handle_saved([by_member])
        assert not tasks.is_removable()


async def test_a_host_that_starts_years_ahead_waits_until_the_date_is_confirmed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Clock, "is_synchronised", lambda _: False)
    settings = msgspec.structs.replace(LOOPBACK, rooms=1)
    world = World()
    async with node_at(tmp_path, settings=settings, clock=lambda: world.clock) as node:
        before = node.clock.get_certain_time()
    world.clock += 1000 * DAY_MS
    async with node_at(tmp_path, settings=settings, clock=lambda: world.clock) as node:
        world.clock += 2 * DAY_MS
        assert node.clock.get_certain_time() == before
    world.clock += 2 * DAY_MS
    async with node_at(tmp_path, settings=settings, clock=lambda: world.clock) as node:
        assert node.clock.get_certain_time() == before, "another start confirms nothing"
        node.clock.accept_time()
        assert node.clock.get_certain_time() == world.clock
