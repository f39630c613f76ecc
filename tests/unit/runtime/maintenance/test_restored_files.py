"""A restore brings back lost files, and reports those that merely differ."""

import json
import tarfile
from contextlib import closing

import pytest

from folkmoot.engine.councils.branch_choice import NO_NEWER_COPY
from folkmoot.engine.storage.store import Store
from folkmoot.support import private_files
from tests.support.backups.home_scenes import RECEIPT, list_files, ok, start, used_home
from tests.support.backups.key_damage import change_letter
from tests.support.nodes.homes import Home


@pytest.mark.parametrize(
    ("name", "mishap"),
    [("settings.toml", lambda file: file.unlink()), (RECEIPT, lambda file: file.write_bytes(b""))],
    ids=["settings", "receipt"],
)
def test_a_file_comes_back(tmp_path, name, mishap):
    home, _ = used_home(tmp_path)
    before = (home.path / name).read_bytes()
    mishap(home.path / name)
    done = ok(home.moot("restore", str(tmp_path / "stick" / "mill.backup")))
    assert (home.path / name).exists(), done.out
    assert (home.path / name).read_bytes() == before, done.out


def test_a_backup_from_before_the_first_start_mends_a_key(tmp_path):
    home = Home(tmp_path / "home")
    home.person("ana")
    ok(home.moot("backup", str(tmp_path / "ana.backup")))
    start(home.path)
    private_files.write(home.path / "people" / "ana.key", b"")
    ok(home.moot("restore", str(tmp_path / "ana.backup")))
    assert list_files(home.path) == {"ana"}


def test_a_node_starts_after_only_keys_were_restored(tmp_path):
    old, new = Home(tmp_path / "old"), Home(tmp_path / "new")
    old.person("ana")
    ok(old.moot("backup", str(tmp_path / "ana.backup")))
    start(new.path)
    ok(new.moot("restore", str(tmp_path / "ana.backup")))
    start(new.path)
    assert list_files(new.path) == {"ana"}


@pytest.mark.parametrize(
    ("name", "mishap"),
    [
        ("node.key", lambda file: change_letter(file, "teller_seed")),
        ("people/ana.key", lambda file: change_letter(file, "box")),
        (RECEIPT, lambda file: file.write_bytes(b"")),
    ],
    ids=["teller's key", "person's key", "receipt"],
)
def test_a_damaged_file_in_a_backup_does_not_replace_a_good_one(tmp_path, name, mishap):
    home, _ = used_home(tmp_path)
    good = (home.path / name).read_bytes()
    mishap(home.path / name)
    home.moot("backup", str(tmp_path / "tuesday.backup"))
    (home.path / name).write_bytes(good)  # It was mended from Monday's backup. Tuesday's has more records.
    done = home.moot("restore", str(tmp_path / "tuesday.backup"))
    assert (home.path / name).read_bytes() == good, done.out


def test_following_the_advice_of_a_backup_does_not_spoil_a_mended_key(tmp_path):
    home, _ = used_home(tmp_path)
    key, file = home.path / "people" / "ana.key", str(tmp_path / "stick" / "mill.backup")
    good = key.read_bytes()
    change_letter(key, "box")
    home.moot("backup", file)
    key.write_bytes(good)
    if earlier := ok(home.moot("backup", file, "--json")).json["earlier"]:
        home.moot("restore", earlier)
    assert "ana" in list_files(home.path)


@pytest.mark.parametrize(("name", "field"), [("node.key", "teller_seed"), ("people/ana.key", "box")])
def test_a_key_that_differs_is_reported_and_comes_back_as_advised(tmp_path, name, field):
    home, _ = used_home(tmp_path)
    key, file = home.path / name, str(tmp_path / "stick" / "mill.backup")
    good = key.read_bytes()
    change_letter(key, field)
    done = ok(home.moot("restore", file))
    assert f"were not replaced: {name}." in done.err
    assert "has everything" not in done.out
    assert key.read_bytes() != good
    key.rename(tmp_path / "moved")
    ok(home.moot("restore", file))
    assert key.read_bytes() == good


@pytest.mark.parametrize("name", ["banks.json", "payers.json"])
def test_answers_come_back_from_a_backup_that_has_no_file_unknown_to_older_versions(tmp_path, name):
    home, _ = used_home(tmp_path, people=())
    file = str(tmp_path / "stick" / "mill.backup")
    private_files.write(home.path / name, b'{"a": "Flat 1", "b": "Flat 2"}')
    ok(home.moot("backup", file))
    with tarfile.open(file) as tar:
        assert tar.getnames() == ["backup.json", "node.key", "settings.toml", "folkmoot.db", RECEIPT]
    private_files.write(home.path / name, b'{"b": "Flat 3"}')
    for target, account in ((Home(tmp_path / "new"), "Flat 2"), (home, "Flat 3")):
        ok(target.moot("restore", file))
        assert json.loads(private_files.read(target.path / name)) == {"a": "Flat 1", "b": account}


def test_a_withdrawn_confirmation_does_not_come_back(tmp_path):
    home, world = used_home(tmp_path, people=())
    name = NO_NEWER_COPY + world.council.id.hex()
    file = str(tmp_path / "stick" / "mill.backup")
    with closing(Store(home.config.database_path)) as store:
        store.save_fact(name, b"")
    ok(home.moot("backup", file))
    with closing(Store(home.config.database_path)) as store:
        store.save_fact(name, None)
    ok(home.moot("restore", file))
    with closing(Store(home.config.database_path)) as store:
        assert store.load_fact(name) is None
