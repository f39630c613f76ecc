"""Tests: a node whose keys are missing, damaged or another node's does not create new ones automatically."""

import os
import shutil
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
import trio

from folkmoot.errors import Refused
from folkmoot.testing import node_at
from tests.support.nodes.homes import Home

pytestmark = pytest.mark.trio


def truncate_file(key: Path) -> None:
    key.write_bytes(b"")


def copy_other_key(key: Path) -> None:
    shutil.copy(key.parents[1] / "other" / key.name, key)


LOSSES = pytest.mark.parametrize("lose", [Path.unlink, truncate_file, copy_other_key])


async def create_used_home(folder: Path) -> Home:
    """Return the data folder of a node that has run. Its backup and another node's data folder are next to it."""
    for name in ("home", "other"):
        async with node_at(folder / name):
            pass
    home = Home(folder / "home")
    home.person("ana")
    assert home.moot("backup", str(folder / "backup")).code == 0
    return home


@pytest.mark.slow
@LOSSES
async def test_a_backup_restores_lost_keys(tmp_path: Path, lose: Callable[[Path], object]) -> None:
    home = await create_used_home(tmp_path)
    key, person = home.config.node_key_path, home.config.keys_dir / "ana.key"
    kept = key.read_bytes(), person.read_bytes()
    lose(key)
    truncate_file(person)
    with pytest.raises(Refused, match="with 'moot restore FILE'"):
        async with node_at(home.path):
            pass
    done = home.moot("restore", str(tmp_path / "backup"))
    assert (
        "Restored: node.key, people/ana.key. The keys open with the passphrases that they had when the backup was made.\n"
        in done.out
    )
    assert (key.read_bytes(), person.read_bytes()) == kept
    async with node_at(home.path):
        pass
    assert "Nothing was changed" in home.moot("restore", str(tmp_path / "backup")).out


@pytest.mark.slow
@LOSSES
async def test_repair_anew_creates_new_node_keys(tmp_path: Path, lose: Callable[[Path], object]) -> None:
    home = await create_used_home(tmp_path)
    async with node_at(home.path) as node:
        before = node.host.peer
    lose(home.config.node_key_path)
    assert "The node has new keys now" in home.moot("repair", "--anew").out
    async with node_at(home.path) as node:
        assert node.host.peer != before
    assert "The node has new keys now" not in home.moot("repair", "--anew").out


@pytest.mark.parametrize("lose", [Path.unlink, truncate_file])
async def test_backup_is_not_overwritten_when_node_keys_are_lost(
    tmp_path: Path, lose: Callable[[Path], object]
) -> None:
    home = await create_used_home(tmp_path)
    kept = (tmp_path / "backup").read_bytes()
    lose(home.config.node_key_path)
    assert "! keys: " in home.moot("doctor").out
    assert home.moot("backup", str(tmp_path / "backup")).code == 1
    assert (tmp_path / "backup").read_bytes() == kept
    # The remaining keys can still be saved from a failing disk.
    assert home.moot("backup", str(tmp_path / "new")).code == 1
    assert b"people/ana.key" in (tmp_path / "new").read_bytes()


async def test_backup_is_not_overwritten_when_a_persons_key_is_damaged(tmp_path: Path) -> None:
    home = await create_used_home(tmp_path)
    kept = (tmp_path / "backup").read_bytes()
    truncate_file(home.config.keys_dir / "ana.key")
    refused = home.moot("backup", str(tmp_path / "backup"))
    assert (refused.code, "Restore it from a backup with 'moot restore FILE'" in refused.err) == (1, True)
    assert (tmp_path / "backup").read_bytes() == kept
    assert home.moot("backup", str(tmp_path / "new")).code == 0


@pytest.mark.slow
@pytest.mark.parametrize("name", ["node.key", "starts", "folkmoot.db"])
async def test_folder_in_place_of_a_file_is_reported(tmp_path: Path, name: str) -> None:
    home = await create_used_home(tmp_path)
    (home.path / name).unlink()
    (home.path / name).mkdir()
    with pytest.raises(Refused, match=f"/{name} (is a folder|cannot be opened)"):
        async with node_at(home.path):
            pass
    for command in ("doctor", "repair"):
        assert "Traceback" not in home.moot(command).err


WITHOUT_ROOT_ACCESS = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"]


@pytest.mark.slow
async def test_backup_fails_if_keys_are_unreadable(tmp_path: Path) -> None:
    home = await create_used_home(tmp_path)
    kept = (tmp_path / "backup").read_bytes()
    home.config.keys_dir.chmod(0)
    done = await trio.run_process(
        [
            *([] if os.geteuid() else WITHOUT_ROOT_ACCESS),
            sys.executable,
            "-m",
            "cli",
            "backup",
            str(tmp_path / "backup"),
        ],
        env={**os.environ, "MOOT_HOME": str(home.path)},
        capture_stderr=True,
        check=False,
    )
    home.config.keys_dir.chmod(0o700)
    assert (done.returncode, (tmp_path / "backup").read_bytes()) == (1, kept)
    assert f"To get it back, type: sudo chown -R --from=root {os.geteuid()} {home.path}" in done.stderr.decode()


@pytest.mark.skipif(bool(os.geteuid()), reason="only root makes files in what belongs to others")
async def test_files_restored_by_root_belong_to_the_homes_owner(tmp_path: Path) -> None:
    await create_used_home(tmp_path)
    hall = Home(tmp_path / "hall")
    os.chown(hall.path, 4747, 4747)
    assert hall.moot("restore", str(tmp_path / "backup")).code == 0
    hall.moot("doctor")
    restored = [path for path in hall.path.rglob("*") if path != hall.config.settings_path]
    assert {path.name for path in restored} >= {"people", "ana.key", "node.key", "folkmoot.db", "lock"}
    assert {path.stat().st_uid for path in restored} == {4747}
