"""Tests of the warnings for the administrator of a server that hosts councils."""

import time
from contextlib import closing
from pathlib import Path
from typing import NamedTuple

import pytest

from folkmoot.engine.home.backup_reminder import record_copy
from folkmoot.engine.home.config import Config
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.hosting import health
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from tests.support.services.tls_certificates import create_certificate

DAY = 86_400


class DiskUsage(NamedTuple):
    used: int
    free: int


def test_a_certificate_that_was_not_renewed_is_reported(tmp_path: Path) -> None:
    assert "no certificate" in health.find_certificate_problem(tmp_path / "none", time.time())
    create_certificate(tmp_path / "made", "valley.test")  # for 9 days
    now = time.time()
    assert health.find_certificate_problem(tmp_path / "made", now + 6.5 * DAY) == "", "its renewal has just become due"
    assert health.find_certificate_problem(tmp_path / "made", now + 6.9 * DAY).endswith("expires in 2 days.")
    assert "has expired" in health.find_certificate_problem(tmp_path / "made", now + 10 * DAY)


def test_a_disk_that_is_nearly_full_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for used, expected in ((79, ""), (80, "The disk is 80 % full, so no one can start a council.")):
        monkeypatch.setattr("shutil.disk_usage", lambda _, used=used: DiskUsage(used, 100 - used))
        assert health.find_disk_problem(tmp_path) == expected


def test_a_new_host_has_a_week_for_its_first_backup(tmp_path: Path) -> None:
    config, now = Config(tmp_path), 1_800_000_000.0
    with closing(Store(tmp_path / "store.db")) as store:
        rooms = RoomRegistry(tmp_path / "rooms.json", store, lambda: now)
        assert health.find_backup_problem(config, rooms, now + 100 * DAY) == "", "there is nothing to keep"
        rooms.add_room("abcdefghjk", 0)
        rooms.record_use("abcdefghjk", 1, int(now))
        assert health.find_backup_problem(config, rooms, now + 6 * DAY) == ""
        assert health.find_backup_problem(config, rooms, now + 7 * DAY) == "There is no backup."
        record_copy(config, int(1000 * (now + 8 * DAY)))
        assert health.find_backup_problem(config, rooms, now + 14 * DAY) == ""
        assert health.find_backup_problem(config, rooms, now + 18 * DAY) == "The last backup is 10 days old."
