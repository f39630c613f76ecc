"""Tests: a wrong date deletes none of a host's kept files, and a month of backups does delete them."""

import shutil
from pathlib import Path

import pytest

from folkmoot.runtime.maintenance.host_backup_folder import expire_files, rename_files
from folkmoot_protocol.time_units import DAY_MS
from tests.simulation.restores.computer import replace_folder
from tests.support.backups.home_scenes import MILL, held_in, ids, ok, store, talk, used_host
from tests.support.backups.wrong_dates import days_later
from tests.support.nodes.hosted_rooms import open_registry

TODAY = 1_800_014_400_000
KEPT = f"{MILL}.backup.before-loss-2027-01-15-120000"
# The last two are left from earlier versions, which counted no ages.
NAMES = [KEPT, f"{MILL}.deleted", "host.backup.before-loss-2020-01-01-000000", "host.backup.before-repair-2026-01-01"]


def expire(folder: Path, *days: int) -> bool:
    """Let backups run on these days, and return whether a file is left."""
    for day in days:
        expire_files(folder, TODAY + day * DAY_MS)
    return any(folder.iterdir())


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize(
    "wrong",
    [(0,), (365,), (-365,), (0, 0, 0), (0, 365, 0, 365, 0, 365, 0, 365, 0, 365, 0)],
    ids=["right", "ahead", "behind", "repeated", "often ahead"],
)
def test_a_file_ages_only_with_the_backups(tmp_path: Path, name: str, wrong: tuple[int, ...]) -> None:
    (tmp_path / name).touch()
    assert expire(tmp_path, *wrong, *range(24)), "a correction of the clock costs at most a week"
    assert not expire(tmp_path, *range(24, 32))


@pytest.mark.parametrize("damage", [b"", b"[1,", b'{"at": "never"}'])
def test_damaged_ages_begin_a_new_month(tmp_path: Path, damage: bytes) -> None:
    (tmp_path / KEPT).touch()
    expire(tmp_path, 0, 7, 14, 21, 28)
    (tmp_path / "ages.json").write_bytes(damage)
    assert expire(tmp_path, 35, 42, 49, 56, 63)
    assert not expire(tmp_path, 66)


def test_ages_that_cannot_be_saved_are_reported(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    (tmp_path / KEPT).touch()
    (tmp_path / "ages.json").mkdir()
    assert [file.path.name for file in expire_files(tmp_path, TODAY)] == [KEPT]
    assert "old backups stay longer" in caplog.text


def test_a_council_that_is_deleted_again_gets_a_new_month(tmp_path: Path) -> None:
    file = tmp_path / f"{MILL}.deleted"
    file.touch()
    expire(tmp_path, 0, 7, 14, 21, 28)
    file.rename(file.with_suffix(".backup"))
    with days_later(28):
        rename_files(tmp_path, set(), TODAY)
    assert expire(tmp_path, 29, 36, 43, 50, 57)


@pytest.mark.slow
@pytest.mark.parametrize("mishap", ["reset", "deleted"])
def test_one_backup_under_a_wrong_date_keeps_the_only_copy(tmp_path: Path, mishap: str) -> None:
    host, worlds = used_host(tmp_path, (MILL,))
    room = host.path / "rooms" / MILL
    stick = tmp_path / "stick"
    replace_folder(tmp_path / "older", room)
    store(room, talk(worlds[MILL], "A month of decisions."))
    ok(host.moot("gate", "backup", str(stick)))
    if mishap == "reset":
        replace_folder(room, tmp_path / "older")
    else:
        shutil.rmtree(room)
        with open_registry(host) as rooms:
            rooms.remove_room(MILL)
    for days in (0, 365):
        with days_later(days):
            ok(host.moot("gate", "backup", str(stick)))
    assert ids(worlds[MILL]) <= held_in(stick)
