"""Tests: how a starting node finds out how its previous run ended."""

import os
import pwd
import shutil
import subprocess
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_record import ShutdownKind, ShutdownRecord, record_start
from folkmoot.engine.storage.database import connect_read_only
from folkmoot.engine.storage.salvage import SalvageReader
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.maintenance.systemd import Unit


def simulate_run(config: Config, *, killed: bool = False) -> ShutdownKind:
    """Simulate one run of a node, and return how the previous run ended.

    killed: end this run without recording a shutdown.
    """
    record = ShutdownRecord(config)
    store = Store(config.database_path)
    kind = record.classify(config, store)
    record_start(config, store, b"n" * 32)
    record.mark_handled()
    store.close()
    if not killed:
        record.record_shutdown()
    return kind


@pytest.fixture
def config(tmp_path: Path) -> Config:
    config = Config(tmp_path / "home")
    config.prepare()
    assert simulate_run(config) is ShutdownKind.ENDED
    assert simulate_run(config) is ShutdownKind.ENDED
    return config


def test_killed_node_is_reported_once_at_the_next_start(config: Config) -> None:
    assert simulate_run(config, killed=True) is ShutdownKind.ENDED
    assert simulate_run(config) is ShutdownKind.CUT_OFF
    assert simulate_run(config) is ShutdownKind.ENDED


def copy_over_home(copy: Path, home: Path) -> None:
    shutil.copytree(copy, home, dirs_exist_ok=True)


def replace_home(copy: Path, home: Path) -> None:
    shutil.rmtree(home)
    shutil.copytree(copy, home)


def overwrite_keeping_times(copy: Path, home: Path) -> None:
    for file in copy.iterdir():
        (home / file.name).write_bytes(file.read_bytes())
        shutil.copystat(file, home / file.name)


@pytest.mark.parametrize("put_back", [copy_over_home, replace_home, overwrite_keeping_times])
def test_copy_is_detected_however_it_was_restored(config: Config, put_back: Callable[[Path, Path], None]) -> None:
    copy = config.home.with_name("copy")
    shutil.copytree(config.home, copy)
    simulate_run(config)
    put_back(copy, config.home)
    assert simulate_run(config) is ShutdownKind.COPIED
    assert simulate_run(config) is ShutdownKind.ENDED


def test_copy_is_still_detected_after_a_failed_start(config: Config) -> None:
    copy = config.home.with_name("copy")
    shutil.copytree(config.home, copy)
    copy_over_home(copy, config.home)
    ShutdownRecord(config).record_shutdown()  # the start failed before the copy was handled
    assert simulate_run(config) is ShutdownKind.COPIED


def test_failed_start_is_not_mistaken_for_a_copy(config: Config) -> None:
    last = ShutdownRecord(config)
    store = Store(config.database_path)
    store.save_fact("something", b"new")
    store.close()
    last.record_shutdown()
    assert simulate_run(config) is ShutdownKind.ENDED


def test_the_record_of_an_earlier_release_is_read(config: Config) -> None:
    """It begins with the number of starts."""
    record = config.home / "left"
    record.write_bytes(b"2 " + record.read_bytes())
    assert simulate_run(config) is ShutdownKind.ENDED


def test_reading_the_database_is_not_mistaken_for_a_copy(config: Config) -> None:
    store = Store(config.database_path)
    store.load_fact("starts")
    store.close()
    assert simulate_run(config) is ShutdownKind.ENDED


def read_as_backup(database: Path, stop_node: Callable[[], None]) -> None:
    with closing(connect_read_only(database)) as db:
        assert db.execute("select count(*) from facts").fetchone() > (0,)
        stop_node()
        db.execute("vacuum into ?", (str(database.with_name("copy")),))


def read_as_doctor(database: Path, stop_node: Callable[[], None]) -> None:
    with closing(SalvageReader(database, running=True)) as reader:
        stop_node()
        assert reader.damage == []


@pytest.mark.parametrize("reader", [read_as_backup, read_as_doctor])
def test_a_node_can_end_while_its_database_is_read(
    config: Config, reader: Callable[[Path, Callable[[], None]], None]
) -> None:
    """The last process to close the database writes the remaining log into it, which must not look like a kill.

    reader: reads the database, and stops the node meanwhile.
    """
    last = ShutdownRecord(config)
    store = Store(config.database_path)
    store.save_fact("something", b"new")

    def end() -> None:
        store.close()
        last.record_shutdown()

    reader(config.database_path, end)
    assert simulate_run(config) is ShutdownKind.ENDED
    with closing(Store(config.database_path)) as store:
        assert store.load_fact("something") == b"new"


def test_missing_database_at_shutdown_is_logged(config: Config, caplog: pytest.LogCaptureFixture) -> None:
    last = ShutdownRecord(config)
    config.database_path.unlink()
    last.record_shutdown()
    assert "The state of the database at shutdown could not be saved" in caplog.text


@pytest.mark.skipif(bool(os.geteuid()), reason="only root gives files away")
def test_reinstalling_the_service_does_not_silence_the_teller(config: Config) -> None:
    """The guide says to reinstall the system service after a system upgrade, which changes the owner of files.

    Only files that another user owns, such as root, may be changed.
    """
    root_file = config.home / "brought.backup"
    root_file.touch()
    user = pwd.getpwuid(4).pw_name
    for path in (config.home, *config.home.rglob("*")):
        if path != root_file:
            os.chown(path, 4, -1)
    simulate_run(config)
    [*_, chown_command] = Unit(config.home, (), user).list_setup_commands()
    subprocess.run(chown_command, check=True)
    assert root_file.stat().st_uid == 4
    assert simulate_run(config) is ShutdownKind.ENDED
