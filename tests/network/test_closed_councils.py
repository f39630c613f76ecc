"""Tests: `moot gate close`, `block` and `reopen` do what their help says, on a real host."""

import time
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.storage.store import Store
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.runtime.hosting.wake_record import WakeRecord, save_wake_record
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS
from tests.support.councils.small_councils import World, small_charter
from tests.support.harness.clocks import Clock
from tests.support.nodes.hosted_rooms import ADA, BEN, LANE, MILL, find_process, find_sleep
from tests.support.nodes.hosts import HostHome, host_council, make_voting_council
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.trio, pytest.mark.long]
REASON = ("--reason", "Someone reported it.")


def run_gate(host: HostHome, *words: str) -> Any:
    done = host.moot("gate", *words, "--json")
    assert done.code == 0, done.err
    return done.json


def press_start(host: HostHome) -> int:
    phone = host.phone()
    return phone.ask(run_gate(host, "list")["host"]["link"].removeprefix(phone.origin), {})[0]


def is_stored(host: HostHome, label: str) -> bool:
    return (host.path / "rooms" / label / "folkmoot.db").exists()


async def test_a_shut_council_is_hidden_from_guests_and_never_gives_way(
    tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    host = HostHome(tmp_path / "host", rooms=1)
    world = World(charter=small_charter(visibility="public"))
    text = world.proposal(ADA, "About Eve", "Eve lives at 4 Quince Road.")
    page = f"/c/{format_operation_id(world.council.id)}/p/{format_operation_id(text)}"
    await host_council(host, MILL, world, people=1)
    with host.running(warm_moot):
        guest = host.phone(MILL)
        assert b"Quince Road" in guest.ask(page)[1]
        for command, frees_place in (("close", False), ("block", True)):
            run_gate(host, command, MILL, *REASON)
            for path in (page, "/"):
                status, html = guest.ask(path)
                assert status >= 400
                assert b"About Eve" not in html
            assert (press_start(host) == 200) == frees_place
            assert is_stored(host, MILL)
        assert "1 of at most 1. Not counted: 1 blocked." in host.moot("gate", "list").out
        assert "moot gate reopen" in host.moot("gate", "close", MILL, *REASON).err
        run_gate(host, "reopen", MILL)
        assert b"Quince Road" in guest.ask(page)[1]


async def test_idle_councils_are_deleted_30_days_after_closing(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    next_year = WakeRecord(running=False, later=int(time.time() * 1000) + 365 * DAY_MS)
    for label, founder in ((MILL, ADA), (LANE, BEN)):
        world = World(founder)
        world.say(founder, "node.revoke", {"node": founder.node})  # Otherwise it would start regularly, to sync.
        world.epoch()
        await host_council(host, label, world)
        save_wake_record(host.path / "rooms" / label, next_year)
    with closing(Store(host.config.database_path)) as store:
        rooms = RoomRegistry(host.path / "gate" / "rooms.json", store)
        rooms.close_room(LANE, "The host stopped right after this.", int(time.time()) + 30 * DAY_SECONDS)
    with host.running(warm_moot):
        village_clock.wait_for(lambda: find_sleep(host, LANE) not in (None, next_year) or None)
        run_gate(host, "close", MILL, *REASON)
        village_clock.wait_for(lambda: find_sleep(host, MILL) not in (None, next_year) or None)
        assert is_stored(host, MILL)
        village_clock.pass_by(31 * DAY_SECONDS)
        village_clock.wait_for(lambda: not (is_stored(host, MILL) or is_stored(host, LANE)) or None)


async def test_a_reopened_council_starts_for_a_vote_that_is_due(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    ends = int(time.time() * 1000) + 3 * DAY_MS
    await host_council(host, MILL, make_voting_council(ADA, ends)[0])
    with host.running(warm_moot):
        village_clock.wait_for(lambda: find_sleep(host, MILL))
        run_gate(host, "block", MILL, *REASON)
        village_clock.reach(ends)
        village_clock.wait_for(lambda: 1000 * time.time() > ends + 100_000 or None)
        assert find_process(host, MILL) is None
        run_gate(host, "reopen", MILL)
        village_clock.wait_for(lambda: find_process(host, MILL))


async def test_a_move_neither_lifts_a_block_nor_lets_one_seem_to_work(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    host = HostHome(tmp_path / "host")
    await host_council(host, MILL, World(), people=2)
    with closing(Store(host.config.database_path)) as store:
        names = NameRegistry(host.path / "gate" / "names.json", store)
        names.redeem_invitation(MILL, names.invite(MILL), ADA.node)
    with host.running(warm_moot):
        run_gate(host, "block", MILL, *REASON)
        run_gate(host, "move", MILL, "--done")
        assert host.phone(MILL).ask("/")[0] == 410
        assert run_gate(host, "reopen", MILL)["state"] == "moved"
        for command in ("close", "block"):
            assert f"moot gate end {MILL} --all" in host.moot("gate", command, MILL, *REASON).err
        run_gate(host, "end", MILL, "--all")


async def test_a_deleted_council_leaves_its_name_to_a_computer_only_if_it_has_moved(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    for label in (MILL, LANE):
        await host_council(host, label, World(), people=2)
    with closing(Store(host.config.database_path)) as store:
        names = NameRegistry(host.path / "gate" / "names.json", store)
        for label in (MILL, LANE):
            names.redeem_invitation(label, names.invite(label, move=True), BEN.node)
        long_ago = RoomRegistry(host.path / "gate" / "rooms.json", store, lambda: 1)
        long_ago.block_room(MILL, "Someone reported it.", 1)
        long_ago.record_move(LANE)
    with host.running(warm_moot):
        village_clock.wait_for(lambda: not (is_stored(host, MILL) or is_stored(host, LANE)) or None)
        village_clock.wait_for(lambda: not run_gate(host, "list")["host"]["councils"] or None)
        assert [name["state"] for name in run_gate(host, "list")["names"]] == ["ended", "away"]
