"""Tests: on a computer with a shared node, backups, restores and repairs never guess their data folder."""

import re
import shlex
from pathlib import Path

import pytest

from tests.support.backups.home_scenes import (
    MILL,
    held_by,
    held_in,
    ids,
    ok,
    spoil,
    start,
    store,
    talk,
    used_home,
    used_host,
)
from tests.support.nodes.homes import CommandResult, Home
from tests.unit.runtime.maintenance.test_shared_home import Administrator


@pytest.fixture
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Administrator:
    monkeypatch.delenv("SUDO_USER", raising=False)
    return Administrator(tmp_path, monkeypatch)


def follow(output: str, label: str, file: str = "") -> CommandResult:
    """Run the command that is printed after `label`, with `file` in place of FILE. It must succeed."""
    (command,) = re.findall(f"{label}: MOOT_HOME=(.*)", output)
    home, _, *args = shlex.split(command)
    done = Home(Path(home)).moot(*(file if arg == "FILE" else arg for arg in args))
    assert done.code == 0, done.err
    return done


def test_backups_go_on_after_root_has_typed_restore(root: Administrator, tmp_path: Path) -> None:
    shared, world = used_home(tmp_path)
    root.installed(shared.path)
    file = tmp_path / "stick" / "mill.backup"
    assert root.moot("restore", str(file)).code == 1
    assert not (tmp_path / "own").exists()
    store(shared.path, talk(world, "a year of decisions"))
    done = ok(root.moot("backup", str(file)))
    assert ids(world) <= held_by(file)
    assert f"Data folder: {shared.path}\n" in done.out
    assert f"{shared.path} already has everything" in follow(done.out, "To restore it", str(file)).out


def test_a_hosts_backups_go_on_after_root_has_typed_restore(root: Administrator, tmp_path: Path) -> None:
    host, _ = used_host(tmp_path)
    root.installed(host.path)
    stick = tmp_path / "stick"
    assert root.moot("restore", str(stick / "host.backup")).code == 1
    assert f"Data folder: {host.path}\n" in ok(root.moot("gate", "backup", str(stick))).out
    assert ok(Home(tmp_path / "new").moot("restore", str(stick), "--json")).json["councils"] == 2


def test_root_chooses_between_two_folders_of_one_node(root: Administrator, tmp_path: Path) -> None:
    shared, world = used_home(tmp_path)
    root.installed(shared.path)
    own = tmp_path / "own" / "folkmoot"
    file = tmp_path / "stick" / "mill.backup"
    follow(root.moot("restore", str(file)).err, "For your own")
    store(own, talk(world, "a year of decisions"))
    before = file.read_bytes()
    for args in (("restore", str(file)), ("repair", "--anew", "--json")):
        done = ok(root.moot(*args))
        assert f"Using your own data folder, {own}." in done.err
        assert f"MOOT_HOME={shared.path} " in done.err
    for args in (("backup", "--encrypt", str(file), "--json"), ("gate", "backup", str(file.parent))):
        refused = root.moot(*args)
        assert refused.code == 1
        for home in (shared.path, own):
            assert f"MOOT_HOME={home} moot {shlex.join(args)}\n" in refused.err
    assert file.read_bytes() == before
    follow(root.moot("backup", str(file)).err, "For your own")
    assert ids(world) <= held_by(file)


def test_a_personal_key_is_restored_where_its_owner_finds_it(root: Administrator, tmp_path: Path) -> None:
    laptop = Home(tmp_path / "laptop")
    laptop.person("cleo")
    file = str(tmp_path / "cleo's key")
    ok(laptop.moot("backup", file))
    root.installed(Home(tmp_path / "shared").path)
    follow(root.moot("restore", file).err, "For your own")
    assert "cleo" in root.moot("key", "list").out


def test_a_user_without_access_restores_into_their_own_folder(root: Administrator, tmp_path: Path) -> None:
    used_home(tmp_path)
    root.installed(tmp_path / "closed")
    done = ok(root.moot("restore", str(tmp_path / "stick" / "mill.backup")))
    assert f"Restored to {tmp_path / 'own'}" in done.out


def test_a_key_of_roots_does_not_silently_empty_a_servers_backups(root: Administrator, tmp_path: Path) -> None:
    host, worlds = used_host(tmp_path)
    root.installed(host.path)
    own = Home(tmp_path / "own" / "folkmoot")
    own.person("cleo")
    refused = root.moot("gate", "backup", str(tmp_path / "tonight"))
    assert refused.code == 1
    follow(refused.err, "share")
    assert ids(worlds[MILL]) <= held_in(tmp_path / "tonight")
    done = ok(root.moot("backup", str(tmp_path / "own.backup")))
    assert f"Using your own data folder, {own.path}." in done.err
    assert f"MOOT_HOME={host.path} " in done.err


def test_the_advice_about_damage_leads_to_the_shared_folder(root: Administrator, tmp_path: Path) -> None:
    shared, world = used_home(tmp_path / "the hall")
    root.installed(shared.path)
    file = str(tmp_path / "the hall" / "stick" / "mill.backup")
    spoil(shared.config.database_path, 3)
    assert f"MOOT_HOME='{shared.path}' moot repair" in root.moot("backup", file).err
    repaired = ok(root.moot("repair"))
    restored = follow(repaired.out, "lost parts from it", file)
    for done in (repaired, restored):
        assert "the node: systemctl restart folkmoot.service" in done.out
    assert ids(world) <= start(shared.path)
