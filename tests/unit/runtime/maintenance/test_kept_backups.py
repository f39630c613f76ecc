"""A backup that has more than the next one is kept, and no other."""

import json
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
import trio

from folkmoot.engine.home.backup_reminder import find_last_backup_time
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.storage.database import copy_database
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.backup import create_backup
from folkmoot.runtime.maintenance.backup_encryption import is_encrypted
from folkmoot.runtime.maintenance.kept_backups import choose_kept_path, list_kept_backups
from folkmoot.support import private_files
from folkmoot.testing import node_at
from tests.support.backups.home_scenes import (
    ADA,
    BEN,
    RECEIPT,
    held_by,
    held_in,
    ids,
    ok,
    spoil,
    start,
    store,
    talk,
    used_home,
)
from tests.support.backups.key_damage import change_letter
from tests.support.councils.small_councils import wire
from tests.support.nodes.homes import PASSPHRASE, Home
from tests.support.replication.log_writing import council_of, enrol_device, revoke_device, write_chain
from tests.support.replication.small_caps import LIMBO, lower_caps


def run_sql(home: Path, statement: str) -> None:
    with closing(sqlite3.connect(home / "folkmoot.db")) as db, db:
        assert db.execute(statement).rowcount


LOSSES = {
    "1 operation": lambda home: run_sql(home, "delete from operations where row = (select max(row) from operations)"),
    "1 text or attachment": lambda home: run_sql(
        home, "delete from contents where key = (select max(key) from contents)"
    ),
    "records of this counting computer": lambda home: run_sql(home, "delete from signed_epochs"),
    "people/ben.key": lambda home: (home / "people/ben.key").unlink(),
    "1 receipt": lambda home: (home / RECEIPT).unlink(),
    "settings.toml": lambda home: (home / "settings.toml").unlink(),
    "entries of payers.json": lambda home: private_files.write(home / "payers.json", b'{"later": "Flat 2"}'),
}


@pytest.mark.parametrize("loss", LOSSES)
def test_a_loss_keeps_the_backup_from_which_it_can_be_restored(tmp_path, loss):
    home, _ = used_home(tmp_path)
    file = tmp_path / "stick" / "mill.backup"
    private_files.write(home.path / "payers.json", b'{"first": "Flat 1"}')
    run_sql(home.path, "insert into signed_epochs values (x'01', 1, x'02', x'03')")
    ok(home.moot("backup", str(file)))
    before = file.read_bytes()
    LOSSES[loss](home.path)
    first, second = (ok(home.moot("backup", str(file))) for _ in range(2))
    (kept,) = list_kept_backups(file)
    assert kept.path.read_bytes() == before
    assert f"({loss}), so it is kept as {kept.path}" in first.out
    assert "Delete that file once" in first.out
    assert str(kept.path) in second.err
    ok(home.moot("restore", str(kept.path)))
    start(home.path)
    for earlier in (kept.path, file):
        assert ok(home.moot("backup", str(earlier), "--json")).json["earlier"] is None


def test_a_changed_bit_of_a_key_does_not_cost_the_good_one(tmp_path):
    home, _ = used_home(tmp_path)
    change_letter(home.path / "people/ben.key", "box")
    for _ in range(2):
        ok(home.moot("backup", str(tmp_path / "stick" / "mill.backup")))
    assert "ben" in held_in(tmp_path / "stick")


def test_emptied_settings_keep_the_backup_once(tmp_path):
    home, _ = used_home(tmp_path, people=())
    file = tmp_path / "stick" / "mill.backup"
    before = file.read_bytes()
    home.config.settings_path.write_bytes(b"")
    assert "(settings.toml), so it is kept" in ok(home.moot("backup", str(file))).out
    ok(home.moot("backup", str(file)))
    (kept,) = list_kept_backups(file)
    assert kept.path.read_bytes() == before


def test_restoring_an_older_backup_does_not_cost_the_newer_one(tmp_path):
    home, world = used_home(tmp_path)
    file = tmp_path / "stick" / "mill.backup"
    shutil.copy(file, tmp_path / "spring.backup")
    store(home.path, talk(world, "summer", "autumn"))
    ok(home.moot("backup", str(file)))
    new = Home(tmp_path / "new")
    ok(new.moot("restore", str(tmp_path / "spring.backup")))
    start(new.path)
    ok(new.moot("backup", str(file)))
    assert ids(world) <= held_in(file.parent)


@pytest.mark.parametrize(
    ("fact", "edition", "is_kept"), [("gate names", 3, True), ("rooms", 1, True), ("rooms", 3, False)]
)
def test_a_servers_lists_are_compared(tmp_path, fact, edition, is_kept):
    home, _ = used_home(tmp_path, people=())
    file = tmp_path / "stick" / "mill.backup"
    entries = {"mill": {}} if fact == "gate names" else {}
    for value in ({"edition": 2, "holds": entries}, {"edition": edition, "holds": {}}):
        with closing(Store(home.config.database_path)) as database:
            database.save_fact(fact, json.dumps(value).encode())
        ok(home.moot("backup", str(file)))
    assert bool(list_kept_backups(file)) == is_kept


def test_an_ordinary_day_keeps_no_file(tmp_path):
    home, world = used_home(tmp_path)
    file = tmp_path / "stick" / "mill.backup"
    assert b"Mill 5" in file.read_bytes()
    comment = world.said[-1].operation.id
    world.say(ADA, "talk.erase", {"operation": comment, "attachments": [0]}, (comment,))
    store(home.path, talk(world, "later"))
    Keystore(home.config.keys_dir).change_passphrase("ana", PASSPHRASE.encode(), b"other words")
    (home.path / "people/ben.key").rename(home.path / "people/benjamin.key")
    home.config.settings_path.write_text("mdns = false\n")
    ok(home.moot("backup", str(file)))
    assert list(file.parent.iterdir()) == [file]
    assert ids(world) <= held_by(file)
    assert b"Mill 5" not in file.read_bytes()


def test_trimming_the_limbo_keeps_no_file(tmp_path):
    world = council_of(ADA, BEN)
    enrol_device(world, BEN, 1)
    (old_head,) = world.council.heads()
    revoke_device(world, BEN, 1)
    write_chain(world, BEN, 1, old_head, 5)
    home = Home(tmp_path / "home")

    async def receive() -> None:
        async with node_at(home.path) as node:
            await node.service.submit([wire(world.said[0])])
            await node.service.submit([wire(one) for one in world.said], node.service.node)

    async def trim() -> None:
        async with node_at(home.path) as node:
            with lower_caps({LIMBO: 2}):
                node.service.trim_limbo(world.council.id, at_once=True)

    trio.run(receive)
    before = ok(home.moot("backup", str(tmp_path / "file"), "--json")).json
    trio.run(trim)
    after = ok(home.moot("backup", str(tmp_path / "file"), "--json")).json
    assert (after["operations"], after["earlier"]) == (before["operations"] - 5, None)


def test_kept_backups_are_listed_with_their_times(tmp_path):
    file = tmp_path / "mill [*].backup"
    for original in (file, file, tmp_path / "other"):
        choose_kept_path(original, 5000).touch()
    former = Path(f"{file}.before-repair-2020-01-01")
    former.touch()
    Path(f"{file}.before-the-move").touch()
    assert [kept.set_aside for kept in list_kept_backups(file)] == [5000, 6000, former.stat().st_ctime_ns // 10**6]


@pytest.mark.parametrize("damage", [lambda data: data.replace(b"Mill 5", b"Mill 4"), lambda data: data[:-20_000]])
def test_a_damaged_backup_is_kept_without_the_advice_to_restore_it(tmp_path, damage):
    home, _ = used_home(tmp_path, people=())
    file = tmp_path / "stick" / "mill.backup"
    damaged = damage(file.read_bytes())
    file.write_bytes(damaged)
    LOSSES["1 operation"](home.path)
    done = ok(home.moot("backup", str(file)))
    (kept,) = list_kept_backups(file)
    assert kept.path.read_bytes() == damaged
    assert "The earlier backup is damaged" in done.out
    assert f"moot restore {kept.path}" not in done.out


def test_a_backup_says_that_it_lacks_records_that_wait(tmp_path):
    home, _ = used_home(tmp_path, people=())
    file = str(tmp_path / "stick" / "mill.backup")
    LOSSES["1 operation"](home.path)
    assert f"Keep MOOT_HOME set to {home.path} " in ok(home.moot("backup", file)).out
    (kept,) = list_kept_backups(Path(file))
    ok(home.moot("restore", str(kept.path)))
    assert "still wait" in ok(home.moot("backup", file)).err
    start(home.path)
    assert "still wait" not in ok(home.moot("backup", file)).err


@pytest.mark.parametrize("seed", ["host_seed", "teller_seed"])
def test_a_changed_bit_of_the_nodes_key_is_named(tmp_path, seed):
    home, _ = used_home(tmp_path, people=())
    file = str(tmp_path / "stick" / "mill.backup")
    change_letter(home.config.node_key_path, seed)
    assert "node.key differs from its copy" in home.moot("backup", file).err
    home.config.node_key_path.rename(tmp_path / "moved")
    ok(home.moot("restore", file))
    ok(home.moot("backup", file))


def test_a_stick_that_changes_data_is_not_called_a_damaged_database(tmp_path, monkeypatch):
    home, _ = used_home(tmp_path, people=())
    file = tmp_path / "stick" / "mill.backup"
    before = file.read_bytes()

    def copy_to_bad_stick(path: Path, target: Path) -> tuple[int, int]:
        counts = copy_database(path, target)
        spoil(target, 3)
        return counts

    monkeypatch.setattr("folkmoot.runtime.maintenance.backup.copy_database", copy_to_bad_stick)
    assert f"The disk of {file.parent} may be failing" in home.moot("backup", str(file)).err
    assert file.read_bytes() == before


FLAWS = {
    "a changed record": lambda home: spoil(home / "folkmoot.db", 3),
    "a missing record": lambda home: run_sql(home, "delete from operations where row = 4"),
    "lost keys": lambda home: (home / "node.key").unlink(),
}


@pytest.mark.parametrize("flaw", FLAWS)
def test_a_backup_under_a_new_name_saves_what_is_left_and_fails(tmp_path, flaw):
    home, world = used_home(tmp_path, people=())
    before = find_last_backup_time(home.config)
    FLAWS[flaw](home.path)
    file = tmp_path / "stick" / "tuesday.backup"
    done = home.moot("backup", str(file))
    assert done.code == 1
    assert "was written, but is not complete" in done.err
    assert len(ids(world) - held_by(file)) <= 1
    assert find_last_backup_time(home.config) == before


def change_host_seed(home):
    keys = json.loads((home / "node.key").read_bytes())
    (home / "node.key").write_text(json.dumps({**keys, "host_seed": keys["teller_seed"]}))


MISPLACEMENTS = {
    "another key": change_host_seed,
    "another council's number": lambda home: run_sql(home, "update operations set council = 7 where row = 4"),
    "another council's id": lambda home: run_sql(home, "update councils set id = zeroblob(length(id))"),
    "a later row": lambda home: run_sql(home, "update operations set row = 1000 where row = 1"),
}


@pytest.mark.parametrize("flaw", MISPLACEMENTS)
def test_readable_data_with_which_no_node_starts_fails_a_backup_and_replaces_none(tmp_path, flaw):
    home, _ = used_home(tmp_path, people=())
    start(home.path)
    file = tmp_path / "stick" / "mill.backup"
    good = file.read_bytes()
    MISPLACEMENTS[flaw](home.path)
    assert home.moot("backup", str(file)).code == 1
    assert file.read_bytes() == good
    assert "was written, but is not complete" in home.moot("backup", str(file.with_stem("tuesday"))).err


def test_an_encrypted_backup_is_checked(tmp_path):
    home, _ = used_home(tmp_path, people=())
    spoil(home.config.database_path, 3)
    file = tmp_path / "stick" / "tuesday.backup"
    with pytest.raises(Refused, match="was written, but is not complete"):
        create_backup(home.config, file, 1, secret=b"oak and ash")
    assert is_encrypted(file)


def test_a_missing_record_fails_the_backup_that_keeps_the_earlier_one(tmp_path):
    home, world = used_home(tmp_path, people=())
    file = tmp_path / "stick" / "mill.backup"
    FLAWS["a missing record"](home.path)
    done = home.moot("backup", str(file))
    (kept,) = list_kept_backups(file)
    assert done.code == 1
    assert f"is kept as {kept.path}" in done.err
    assert ids(world) <= held_by(kept.path)


def test_a_persons_damaged_key_does_not_fail_a_backup_under_a_new_name(tmp_path):
    home, _ = used_home(tmp_path, people=("ana",))
    before = find_last_backup_time(home.config)
    (home.path / "people" / "ana.key").write_bytes(b"")
    done = ok(home.moot("backup", str(tmp_path / "stick" / "tuesday.backup")))
    assert "ana.key" in done.err
    assert "keys of ana" not in done.out
    assert find_last_backup_time(home.config) > before


def test_a_backup_with_an_unreadable_list_of_files_is_kept_but_no_disk_image_is_touched(tmp_path):
    home, _ = used_home(tmp_path, people=())
    file = tmp_path / "stick" / "mill.backup"
    ruined = file.read_bytes().replace(b'"files":{', b'"files":[', 1)
    file.write_bytes(ruined)
    ok(home.moot("backup", str(file)))
    (kept,) = list_kept_backups(file)
    assert kept.path.read_bytes() == ruined
    image = bytes(32768) + b"\x01CD001"
    file.write_bytes(image)
    assert home.moot("backup", str(file)).code == 1
    assert file.read_bytes() == image


@pytest.mark.parametrize("has_started", [False, True])
def test_a_changed_key_for_counting_fails_a_new_backup_but_stops_no_node(tmp_path, has_started):
    home, world = used_home(tmp_path, people=())
    stick = tmp_path / "stick"
    change_letter(home.config.node_key_path, "teller_seed")
    if has_started:
        with closing(Store(home.config.database_path)) as database:
            database.save_fact("keys", None)  # The damage is older than the version that notices it.
        assert ids(world) <= start(home.path)
    for _ in range(2):
        failed = home.moot("backup", str(stick / "march.backup"))
        assert (failed.code, "has a changed key for counting" in failed.err) == (1, True)
    home.config.node_key_path.rename(tmp_path / "moved")
    ok(home.moot("restore", str(stick / "mill.backup")))
    ok(home.moot("backup", str(stick / "april.backup")))
    assert ids(world) <= start(home.path)
