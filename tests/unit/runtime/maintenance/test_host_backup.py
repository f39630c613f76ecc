"""Tests of the backup of a server and its hosted councils in one folder, and of restoring it."""

import os
from pathlib import Path

import pytest

from folkmoot.engine.home.backup_reminder import find_last_copy_time
from folkmoot.engine.home.config import Config
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.maintenance.backup import restore_backup
from folkmoot.runtime.maintenance.host_backup import back_up_host
from folkmoot.runtime.maintenance.host_restore import HostRestore, restore_host
from folkmoot.runtime.maintenance.restore import verify_backup
from folkmoot.testing import node_at
from tests.network.councils import keys_of
from tests.support.backups.wrong_dates import days_later
from tests.support.councils.small_councils import Person, World, wire

NOW = 1_790_000_000_000
MILL, FORD, GONE = "abcdefghjk", "mnpqrstuvw", "xyz2345678"


async def write_council(home: Path, world: World) -> None:
    """Let a node store a council in this data folder."""
    async with node_at(home, keys=keys_of(world.teller)) as node:
        await node.service.submit([wire(one) for one in world.said])


def list_files(folder: Path) -> list[str]:
    return sorted(path.name for path in folder.iterdir())


@pytest.mark.slow
@pytest.mark.trio
async def test_host_is_restored_with_its_councils(tmp_path: Path) -> None:
    host, folder = Config(tmp_path / "host", LOOPBACK), tmp_path / "kept"
    async with node_at(host.home):
        pass
    for label in (MILL, FORD, GONE):
        (host.home / "rooms" / label).mkdir(parents=True)
    world = World()
    await write_council(host.home / "rooms" / MILL, world)
    await write_council(host.home / "rooms" / FORD, World())
    done = back_up_host(host, folder, NOW)
    assert (done.written, done.unchanged, done.failed) == (2, 0, {})
    assert list_files(folder) == [f"{MILL}.backup", "host.backup", f"{FORD}.backup"], "one has no council yet"
    assert find_last_copy_time(host) == NOW

    world.say(Person("Ada"), "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("Hi",))
    await write_council(host.home / "rooms" / MILL, world)
    done = back_up_host(host, folder, NOW + 1)
    assert (done.written, done.unchanged, done.failed) == (1, 1, {})

    fresh = Config(tmp_path / "fresh", LOOPBACK)
    assert restore_host(fresh, folder) == HostRestore(2, [])
    store = Store(fresh.home / "rooms" / MILL / "folkmoot.db")
    assert store.count() == (1, len(world.said))
    store.close()


@pytest.mark.trio
async def test_one_damaged_council_does_not_keep_the_others_out_of_the_backup(tmp_path: Path) -> None:
    host, folder = Config(tmp_path / "host", LOOPBACK), tmp_path / "kept"
    async with node_at(host.home):
        pass
    for label in (MILL, FORD):
        await write_council(host.home / "rooms" / label, World())
    (host.home / "rooms" / FORD / "folkmoot.db").write_bytes(b"not a database" * 1000)
    done = back_up_host(host, folder, NOW)
    assert (done.written, list(done.failed)) == (1, [FORD])
    assert find_last_copy_time(host) is None, "so that someone looks"


@pytest.mark.trio
async def test_the_backup_of_a_deleted_council_stays_for_a_month(tmp_path: Path) -> None:
    host, folder = Config(tmp_path / "host", LOOPBACK), tmp_path / "kept"
    async with node_at(host.home):
        pass
    await write_council(host.home / "rooms" / MILL, World())
    back_up_host(host, folder, NOW)
    os.rename(host.home / "rooms" / MILL, tmp_path / "gone")
    back_up_host(host, folder, NOW)
    for day in (7, 14, 21, 28, 31):
        assert list_files(folder) == [f"{MILL}.deleted", "ages.json", "host.backup"]
        with days_later(day):
            back_up_host(host, folder, NOW)
    assert list_files(folder) == ["host.backup"]


@pytest.mark.trio
async def test_one_damaged_file_does_not_keep_the_other_councils_from_being_restored(tmp_path: Path) -> None:
    host = Config(tmp_path / "host", LOOPBACK)
    folder = tmp_path / "kept"
    async with node_at(host.home):
        pass
    for label in (MILL, FORD):
        await write_council(host.home / "rooms" / label, World())
    back_up_host(host, folder, NOW)
    os.truncate(folder / f"{MILL}.backup", 5000)
    fresh = Config(tmp_path / "fresh", LOOPBACK)
    (refused,) = restore_host(fresh, folder).refusals
    assert MILL in refused.message
    assert back_up_host(fresh, folder, NOW + 1).written == 1
    assert not list(folder.glob("*.deleted"))


@pytest.mark.trio
async def test_the_backup_of_one_council_does_not_replace_its_host(tmp_path: Path) -> None:
    host = Config(tmp_path / "host", LOOPBACK)
    folder = tmp_path / "kept"
    async with node_at(host.home):
        pass
    await write_council(host.home / "rooms" / MILL, World())
    back_up_host(host, folder, NOW)
    keys = host.node_key_path.read_bytes()
    for step in (restore_backup, verify_backup):  # The command verifies before it stops a running node.
        with pytest.raises(Refused, match="nothing was changed"):
            step(host, folder / f"{MILL}.backup")
    assert restore_host(host, folder) == HostRestore(1, [])
    assert host.node_key_path.read_bytes() == keys
