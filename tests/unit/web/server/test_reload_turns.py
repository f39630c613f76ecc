"""Tests that open pages learn of a change one after the other, at a pace that follows the cost of a page."""

from contextlib import AsyncExitStack, asynccontextmanager

import pytest
import trio
from litestar import Request
from trio.testing import wait_all_tasks_blocked

from folkmoot.features.meeting import room_pages
from folkmoot.features.meeting.gestures import Gesture
from folkmoot.features.meeting.room_registry import get_rooms
from folkmoot.web import operations
from folkmoot.web.server.reload_turns import ReloadTurns
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


async def take_turns(turns, pages):
    """Let pages ask at the same moment, and return after how many seconds each had its turn."""
    start, delays = trio.current_time(), []

    async def reload():
        await turns.wait()
        delays.append(round(trio.current_time() - start, 2))

    async with trio.open_nursery() as nursery:
        for _ in range(pages):
            nursery.start_soon(reload)
    return delays


@asynccontextmanager
async def hold_queue(turns):
    """Let a page be first in the queue until the block ends."""
    turns._busy_until = float("inf")
    async with trio.open_nursery() as nursery:
        nursery.start_soon(turns.wait)
        await wait_all_tasks_blocked()
        yield
        turns._busy_until = float("-inf")
        nursery.cancel_scope.cancel()


@pytest.mark.parametrize(("cost", "turn"), [(0.02, 0.05), (0.1, 0.25), (30, 0.625)])
async def test_three_pages_reload_at_once_and_the_others_in_turns(autojump_clock, cost, turn):
    turns = ReloadTurns()
    for _ in range(99):
        turns.record_cost(cost)
    expected = pytest.approx([0, 0, 0, turn, 2 * turn, 3 * turn], abs=0.01)
    assert await take_turns(turns, 6) == expected
    await trio.sleep(3600)
    assert await take_turns(turns, 6) == expected, "a long pause earns no further turns"


@pytest.mark.parametrize(("requests", "delay"), [(1, 0.02), (5, 0.06), (1000, 0.2)])
async def test_the_queue_gives_way_to_presses_but_not_for_ever(autojump_clock, requests, delay):
    turns = ReloadTurns()

    async def press():
        for _ in range(requests):
            turns.give_way()
            await trio.sleep(0.01)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(press)
        assert await take_turns(turns, 1) == [delay]


async def test_only_pages_set_the_pace(tmp_path):
    world, _ = make_council()
    async with open_pages(tmp_path, world) as pages:
        turns = pages.hall.storage.reload_turns
        before = turns._cost
        await pages.page(None, "//worker.js")
        assert (await pages.asks(None))[0] == 403
        assert turns._cost == before
        await pages.page(BEN)
        assert turns._cost != before


@pytest.mark.parametrize("behind", [False, True], ids=["after a change", "after a restart"])
async def test_all_pages_share_one_queue_which_the_wall_and_the_chair_skip(tmp_path, behind):
    world, _ = make_council()
    meeting = world.say(ADA, "meet.call", {"at": world.clock})
    async with open_pages(tmp_path, world) as pages, AsyncExitStack() as stack:
        hall, id, told = pages.hall, format_operation_id(meeting), {}
        council = hall.service.councils[world.council.id]
        browser = Request({"type": "http", "headers": [], "state": {}})
        ada, ben, cyd = (Visit(hall, browser, council, membership(world, who), who.device()) for who in (ADA, BEN, CYD))
        responses = {
            "Now": operations.serve_events.fn(ada, behind=behind),
            "wall": room_pages.events.fn(ada, id, wall=True, behind=behind),
            "Ben": room_pages.events.fn(ben, id, behind=behind),
            "Cyd": room_pages.events.fn(cyd, id, behind=behind),
        }
        for response in responses.values():
            stack.push_async_callback(response.background)
            await anext(response.iterator)

        async def listen(name):
            told[name] = await anext(responses[name].iterator)

        async with trio.open_nursery() as nursery, hold_queue(hall.storage.reload_turns):
            for name in responses:
                nursery.start_soon(listen, name)
            if not behind:
                world.proposal(BEN, "A bench")
                await pages.hears()
            await wait_all_tasks_blocked()
            assert set(told) == {"wall"}
            get_rooms(hall.local.service).get_room(council.id, meeting).perform_gesture(
                ben.me, Gesture(meeting, "lead"), BEN.device(), bytes(64)
            )
            await wait_all_tasks_blocked()
            assert set(told) == {"wall", "Ben"}
            if not behind:
                world.proposal(BEN, "A stove")
                await pages.hears()
        for name in "Now", "Cyd":
            assert hall.service.state_id.encode() in told[name], "one reload covers what happened while it waited"
