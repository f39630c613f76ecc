"""Restoring a backup into a data folder of which some parts have survived."""

import sqlite3
import time
from contextlib import closing
from random import Random

import pytest

from folkmoot.support import private_files
from folkmoot_protocol.time_units import DAY_SECONDS
from tests.simulation.restores.mishaps import damage_operation, damage_text, lose_database
from tests.support.backups.home_scenes import MILL, RECEIPT, held_by, ids, ok, start, store, talk, used_home, used_host
from tests.support.nodes.hosted_rooms import open_registry
from tests.unit.runtime.maintenance.test_host_losses import back_up, raise_edition, reset_afterwards, restore

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("damage", [damage_operation, damage_text])
def test_a_restore_asks_for_a_repair_and_then_brings_the_record_back(tmp_path, damage):
    home, world = used_home(tmp_path)
    file = str(tmp_path / "stick" / "mill.backup")
    damage(home.path, Random(0))
    refused = home.moot("restore", file)
    assert refused.code == 1
    assert "moot repair" in refused.err
    ok(home.moot("repair"))
    assert ok(home.moot("restore", file, "--json")).json["brought"]
    assert ids(world) <= start(home.path)
    assert "already has everything" in ok(home.moot("restore", file)).out


def test_a_restored_receipt_is_in_the_hosts_next_backup(tmp_path):
    host, worlds = used_host(tmp_path, (MILL,))
    room = host.path / "rooms" / MILL
    private_files.write(room / RECEIPT, b"%PDF- a receipt")
    store(room, talk(worlds[MILL], "paid"))
    back_up(host)
    (room / RECEIPT).unlink()
    store(room, talk(worlds[MILL], "later"))
    back_up(host)
    restore(host)
    back_up(host)
    assert RECEIPT in held_by(tmp_path / "stick" / f"{MILL}.backup")


@pytest.mark.parametrize("state", ["blocked", "moved"])
def test_a_list_that_outlives_its_database_opens_no_council(tmp_path, state):
    host, _ = used_host(tmp_path, (MILL,))
    now = int(time.time())
    with reset_afterwards(host), open_registry(host) as rooms:
        if state == "moved":
            rooms.record_move(MILL)
        else:
            rooms.block_room(MILL, "Spam", now)
    raise_edition(host)
    lose_database(host.path, Random(0))
    restore(host)
    with open_registry(host) as rooms:
        assert rooms.by_label[MILL].state == state
        if state == "blocked":
            assert rooms.by_label[MILL].closed_until >= now + 30 * DAY_SECONDS


@pytest.mark.parametrize("table", ["facts", "peers"])
def test_a_damaged_database_without_councils_is_restored(tmp_path, table):
    host, _ = used_host(tmp_path, (MILL,))
    with closing(sqlite3.connect(host.config.database_path)) as db:
        query = "select (rootpage - 1) * page_size from sqlite_master, pragma_page_size where name = ?"
        (offset,) = db.execute(query, (table,)).fetchone()
    with host.config.database_path.open("r+b") as file:
        file.seek(offset)
        file.write(bytes(100))
    assert "moot restore" in host.moot("repair").err
    restore(host)
    assert "Nothing is damaged" in ok(host.moot("repair")).out
    with open_registry(host) as rooms:
        assert MILL in rooms.by_label
