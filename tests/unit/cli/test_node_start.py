"""Tests of what commands show while a node starts and checks its log."""

import os
import pty
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from types import SimpleNamespace
from typing import BinaryIO

import pytest
import trio

from folkmoot.cli.actions.node_start import follow_start
from folkmoot.client import connection, stop
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home import start_progress
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.home.start_progress import StartProgress, write_start_progress
from folkmoot.engine.home.start_record import ShutdownKind, ShutdownRecord
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import give_keys
from folkmoot.runtime import run
from folkmoot.runtime.startup.home_lock import lock_home
from tests.support.councils.small_councils import World
from tests.support.harness.child_processes import run_child
from tests.support.nodes.homes import Home, run_in_thread
from tests.unit.engine.councils.test_replay_cache import write_comments

RESTART = "moot node stop"


@pytest.fixture
def terminal(monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[BinaryIO, int]]:
    """A terminal: the file from which the test reads the screen, and the descriptor to which programs write."""
    monkeypatch.setenv("COLUMNS", "200")
    ours, theirs = pty.openpty()
    with open(ours, "rb", buffering=0) as screen:
        yield screen, theirs
    os.close(theirs)


def read_until(screen: BinaryIO, ending: str) -> str:
    shown = b""
    while not shown.endswith(ending.encode()):
        shown += screen.read(1)
    return shown.decode()


@contextmanager
def hold_start(config: Config, progress: StartProgress) -> Iterator[None]:
    """Keep a data folder as a starting node has it after reporting `progress`."""
    with lock_home(config):
        write_start_progress(config, progress)
        config.lock_path.write_text(str(os.getpid()))
        yield


@pytest.mark.slow
@pytest.mark.parametrize("command", ["start", "run"])
def test_a_start_is_announced_at_the_terminal_and_not_on_stdout(tmp_path, warm_moot, terminal, command):
    home, (screen, device) = Home(tmp_path), terminal
    environment = {**os.environ, "MOOT_HOME": str(home.path)}
    with run_child([warm_moot.moot, "node", command], env=environment, stdout=subprocess.PIPE, stderr=device) as node:
        try:
            assert node.stdout.readline().startswith("Node started.")
        finally:
            stop(home.config)
    os.write(device, b"END")
    assert read_until(screen, "END") == "Starting Folkmoot.\r\nEND"


def test_the_terminal_follows_the_check_and_erases_it_afterwards(tmp_path, terminal, monkeypatch):
    config, (screen, device) = Home(tmp_path).config, terminal
    with open(device, "w", closefd=False) as stderr, monkeypatch.context() as patch:
        patch.setattr(sys, "stderr", stderr)
        with hold_start(config, StartProgress(1000, 4000)), follow_start(config):
            assert read_until(screen, "entries\r") == "\rChecking the log: 25% of 4,000 entries\r"
            write_start_progress(config, StartProgress(4000, 4000))
            assert read_until(screen, "up.").endswith("\rChecked 4,000 entries. Finishing up.")
    os.write(device, b"END")
    assert read_until(screen, "END").endswith(f"\r{' ' * 36}\rEND")


@pytest.mark.slow
def test_during_a_check_a_typed_command_waits_and_others_report_the_progress(
    tmp_path, warm_moot, terminal, monkeypatch
):
    home, (screen, device), world = Home(tmp_path), terminal, World()
    write_comments(world, world.council.id, 2000 - len(world.said))
    give_keys(home.config, NodeKeys(bytes(range(32)), bytes(range(32, 64))))
    with closing(Store(home.config.database_path)) as store:
        trio.run(CouncilService(store, lambda: 0, bytes(32)).submit, [envelope.encode() for envelope in world.said])
    answers, typed = [], []

    def report_and_run_commands(config: Config, progress: StartProgress) -> None:
        write_start_progress(config, progress)
        if progress.percent == 25:  # The node stands still until this function returns.
            answers.extend(home.moot(*words.split()) for words in ("council list --json", "node status", "doctor"))
            with pytest.raises(Refused) as second, lock_home(config):
                pass
            answers.append(second.value)
            command, environment = [warm_moot.moot, "council", "list"], {**os.environ, "MOOT_HOME": str(home.path)}
            typed.append(
                stack.enter_context(run_child(command, env=environment, stdout=subprocess.PIPE, stderr=device))
            )
            typed.append(read_until(screen, "entries"))

    monkeypatch.setattr(run, "write_start_progress", report_and_run_commands)
    with ExitStack() as stack, run_in_thread(home.path):
        waiting, shown = typed
        assert world.council.charter.name in waiting.stdout.read()
        assert waiting.wait() == 0
        assert not home.config.progress_path.exists()
    assert shown.startswith("Folkmoot is still starting.")
    assert shown.endswith("Checking the log: 25% of 2,000 entries")
    *commands, second = answers
    assert [done.code for done in commands] == [1, 1, 1]
    assert (commands[0].out, second.rule) == ("", "second-node")
    for message in (*(done.out + done.err for done in commands), second.message):
        assert "is still starting, and has checked 25% of its log." in message
        assert RESTART not in message


def test_a_restart_is_advised_only_once_a_start_has_stalled(tmp_path, monkeypatch):
    home = Home(tmp_path)
    with hold_start(home.config, StartProgress(0, 0)):
        assert home.moot("node", "status").err.endswith(" is still starting. Try again in a moment.\n")
        monkeypatch.setattr(start_progress, "_STALL_MS", 0)
        assert RESTART in home.moot("node", "status").err


def test_the_report_of_a_killed_node_is_ignored_and_then_deleted(tmp_path):
    home = Home(tmp_path)
    write_start_progress(home.config, StartProgress(1000, 4000))
    home.config.lock_path.write_text("4711")
    assert "Folkmoot is not running here" in home.moot("node", "status").err
    with lock_home(home.config):
        assert not home.config.progress_path.exists()


def test_stopping_does_not_give_up_while_a_start_advances(tmp_path, monkeypatch):
    config = Home(tmp_path).config
    monkeypatch.setattr(connection, "_STOP_SECONDS", 0.0)
    monkeypatch.setattr(connection, "request_stop", lambda *_: True)  # The signal would go to this test.
    with ExitStack() as start:
        start.enter_context(hold_start(config, StartProgress(1000, 4000)))
        # The node ends during the first pause.
        monkeypatch.setattr(
            connection, "time", SimpleNamespace(monotonic=time.monotonic, sleep=lambda _: start.close())
        )
        stop(config)
        assert connection.process_of(config) is None


def create_home_with_long_log(path: Path) -> Home:
    """Return a data folder whose node reports its progress twice while it reads the log."""
    home = Home(path)
    world = World()
    write_comments(world, world.council.id, 1000 - len(world.said))
    give_keys(home.config, NodeKeys(bytes(range(32)), bytes(range(32, 64))))
    with closing(Store(home.config.database_path)) as store:
        trio.run(CouncilService(store, lambda: 0, bytes(32)).submit, [envelope.encode() for envelope in world.said])
    return home


@pytest.mark.slow
def test_a_signal_ends_a_node_that_is_still_reading_its_log(tmp_path, monkeypatch):
    config = create_home_with_long_log(tmp_path / "home").config
    reports = []

    def stop_while_reading(_: Config, progress: StartProgress) -> None:
        if progress.checked:
            reports.append(progress)
            signal.raise_signal(signal.SIGTERM)

    monkeypatch.setattr(run, "write_start_progress", stop_while_reading)
    run.run(config)
    assert [progress.checked < progress.total for progress in reports] == [True]
    assert "The node has stopped during its start: SIGTERM" in config.log_path.read_text()
    record = ShutdownRecord(config)
    with closing(Store(config.database_path)) as store:
        assert record.classify(config, store) is ShutdownKind.ENDED


@pytest.mark.slow
def test_systemd_is_asked_for_more_time_whenever_the_check_advances(tmp_path, monkeypatch):
    home = create_home_with_long_log(tmp_path / "home")
    monkeypatch.setenv("NOTIFY_SOCKET", str(tmp_path / "notify"))
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(str(tmp_path / "notify"))
        systemd.setblocking(False)
        with run_in_thread(home.path):
            assert [systemd.recv(100), systemd.recv(100)] == [b"EXTEND_TIMEOUT_USEC=600000000"] * 2
