"""Tests: a full disk, a failing disk or a newer schema neither passes for damage, nor causes any."""

import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from tests.network.test_full_disk import ROOT, can_mount
from tests.support.backups.home_scenes import RECEIPT, held_by, ids, new_world, ok, spoil, start, store, talk, used_home
from tests.support.nodes.homes import Home

_ON_SMALL_DISK = """
set -e
root=$1; free=$2; shift 2
mount -t tmpfs -o size=100m disk "$root/disk"
cp -a "$root/home" "$root/disk/"
mount -o remount,size=$(( $(du -sk "$root/disk" | cut -f1) + free ))k "$root/disk"
trap 'cp -a "$root/disk/home" "$root/after"' EXIT
MOOT_HOME="$root/disk/home" "$@"
"""


def fail_on_small_disk(root: Path, free_bytes: float, *args: str) -> str:
    """Run `moot` with a copy of `root/home` on a nearly full disk, and return its refusal.

    The copy is in `root/after` afterwards.
    """
    (root / "disk").mkdir()
    if not can_mount(root / "disk"):
        pytest.skip("no disk can be mounted here")
    shell = ["unshare", "-rm", "sh", "-c", _ON_SMALL_DISK, "sh", str(root), str(int(free_bytes / 1024))]
    command = [*shell, sys.executable, "-m", "cli", *args]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 1, done.stdout
    assert done.stderr.startswith("moot: ")
    return done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("free_databases", [1.3, 1.9])
def test_a_repair_without_enough_space_keeps_all_that_was_intact(tmp_path: Path, free_databases: float) -> None:
    home = Home(tmp_path / "home")
    world = talk(new_world(), *(f"{n} " * 900 for n in range(120)))
    store(home.path, world)
    spoil(home.config.database_path, len(world.said) - 1)
    refusal = fail_on_small_disk(tmp_path, free_databases * home.config.database_path.stat().st_size, "repair")
    assert "was not repaired, and has not changed: the disk is full" in refusal
    after = Home(tmp_path / "after")
    assert ok(after.moot("repair", "--json")).json["attachments_missing"] == 0
    assert ids(world) - start(after.path) == {world.said[-1].operation.id}


@pytest.mark.slow
@pytest.mark.parametrize("command", ["repair", "restore"])
def test_a_full_disk_is_not_called_damaged_or_failing(tmp_path: Path, command: str) -> None:
    home, world = used_home(tmp_path)
    start(home.path)  # When the node stops, SQLite removes the index of its log, for which there is then no room.
    args = [str(tmp_path / "stick" / "mill.backup")] if command == "restore" else []
    assert "cannot be checked: the disk seems to be full" in fail_on_small_disk(tmp_path, 0, command, *args)
    assert ids(world) <= start(tmp_path / "after")


@pytest.mark.parametrize("cut_bytes", [0, 4096])
def test_the_database_of_a_newer_version_is_left_alone(tmp_path: Path, cut_bytes: int) -> None:
    home, _ = used_home(tmp_path)
    database = home.config.database_path
    with closing(sqlite3.connect(database)) as db:
        db.executescript("alter table operations rename to records; pragma user_version = 99")
    before = database.read_bytes()[: database.stat().st_size - cut_bytes]
    database.write_bytes(before)
    for args in (("repair",), ("repair", "--anew"), ("restore", str(tmp_path / "stick" / "mill.backup"))):
        done = home.moot(*args)
        assert done.code == 1
        assert "written by a newer version" in done.err
        assert database.read_bytes() == before


@pytest.mark.skipif(not Path("/proc/self/mem").exists(), reason="needs a file that cannot be read")
def test_an_input_output_error_gets_a_sentence(tmp_path: Path) -> None:
    home, _ = used_home(tmp_path)
    (home.path / RECEIPT).unlink()
    (home.path / RECEIPT).symlink_to("/proc/self/mem")  # Reading its first byte fails as a bad sector does.
    done = home.moot("backup", str(tmp_path / "tonight.backup"))
    assert done.code == 1
    assert "(Input/output error)" in done.err


@pytest.mark.slow
def test_what_is_left_can_be_saved_from_a_card_that_has_become_read_only(tmp_path: Path) -> None:
    (tmp_path / "disk").mkdir()
    if not can_mount(tmp_path / "disk"):
        pytest.skip("no disk can be mounted here")
    home, world = used_home(tmp_path, people=())
    spoil(home.config.database_path, 3)
    file = tmp_path / "stick" / "rescue.backup"
    script = 'mount --bind -o ro "$1" "$1" && MOOT_HOME="$1" "$0" -m cli backup "$2"'
    command = ["unshare", "-rm", "sh", "-c", script, sys.executable, str(home.path), str(file)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert "was written, but is not complete" in done.stderr
    assert ids(world) <= held_by(file)
