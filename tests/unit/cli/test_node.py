"""Tests of `moot node`, with real processes and more than one node."""

import fcntl
import json
import os
import re
import signal
import socket
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.api.server import open_listener
from folkmoot.api.token_auth import ensure_token
from folkmoot.client import process_of
from folkmoot.engine.storage.store import Store
from folkmoot.views.schemas import CouncilLine
from tests.support.harness.child_processes import run_child
from tests.support.harness.clocks import BLINK
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, SETTINGS, Home, RunningNode, run_in_thread
from tests.warm_moot import PreloadedMoot

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.fixture
def here(tmp_path: Path) -> Iterator[RunningNode]:
    with run_in_thread(tmp_path / "here") as node:
        yield node


@pytest.fixture
def warm(warm_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch) -> PreloadedMoot:
    """Make `moot node start` use a Python process that has already loaded the program."""
    monkeypatch.setattr(sys, "executable", warm_moot.python)
    return warm_moot


@pytest.mark.slow
def test_a_node_starts_reports_its_status_and_stops(
    tmp_path: Path, warm_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch
) -> None:
    home = Home(tmp_path / "home")
    done = home.moot("node", "status")
    assert done.code == 1
    assert done.err == f"moot: Folkmoot is not running here ({home.path}). Start it: moot node start\n"
    (tmp_path / "folkmoot.py").write_text("print('somebody else wrote this')")
    monkeypatch.chdir(tmp_path)
    done = home.moot("node", "start")
    assert re.fullmatch(r"Node started. Its addresses: /ip4/127.0.0.1/tcp/\d+. Log: .*node.log\n", done.out), done.err
    monkeypatch.setattr(sys, "executable", warm_moot.python)
    try:
        again = home.moot("node", "start")
        assert again.code == 1
        assert re.search(r"A node is already running for .* \(process \d+\)\. Use that one", again.err)
        status = home.moot("node", "status", "--json").json
        assert (status["home"], status["connected"], status["councils"]) == (str(home.path), 0, [])
        assert home.moot("node", "status").out.startswith("Folkmoot has been running here since ")
    finally:
        stopped = home.moot("node", "stop")
    assert (stopped.code, stopped.out) == (0, "Node stopped. Everything it accepted is saved.\n")
    assert home.moot("node", "stop").code == 1


@pytest.mark.usefixtures("warm")
def test_a_node_that_does_not_answer_can_be_stopped(tmp_path: Path) -> None:
    """A node does not answer while it reads a long log at its start, or if someone deleted files in its data folder."""
    home = Home(tmp_path / "home")
    assert home.moot("node", "start").code == 0
    home.config.run_path.unlink()
    for command in (("node", "status"), ("doctor",)):
        done = home.moot(*command)
        assert done.code == 1
        assert "moot node stop, then: moot node start" in done.out + done.err
    stopped = home.moot("node", "stop")
    assert (stopped.code, stopped.out) == (0, "Node stopped. Everything it accepted is saved.\n")
    assert (
        home.moot("node", "stop").err
        == f"moot: Folkmoot is not running here ({home.path}), so there is nothing to stop.\n"
    )


def test_a_home_that_is_moved_while_its_node_runs_continues_in_its_new_place(
    tmp_path: Path, warm: PreloadedMoot
) -> None:
    home = Home(tmp_path / "hall")
    home.person("ana")
    assert home.moot("node", "start").code == 0
    home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
    home.path.rename(tmp_path / "moved")
    moved = Home(tmp_path / "moved")
    command = ("propose", "A bench", "--text", "Of larch.")
    error = moved.moot(*command, passphrase=PASSPHRASE).err
    assert error.startswith(
        f"moot: The node stops: {home.config.database_path} was moved away or deleted while the node was running"
    )
    assert "set MOOT_HOME to the folder where it is now, and restart the node" in error
    moved.moot("node", "stop")  # it may have stopped on its own already
    assert moved.moot("node", "start").code == 0
    moved.sign(*command)
    assert moved.moot("node", "stop").code == 0


def test_a_node_killed_during_its_start_is_reported(tmp_path: Path, warm: PreloadedMoot) -> None:
    """A node is killed during its start on a computer with too little memory. Without the message, people would start
    it again and again.
    """
    home = Home(tmp_path / "home")
    Store(home.config.database_path).close()
    with closing(sqlite3.connect(home.config.database_path)) as held:
        held.execute("begin exclusive")  # The starting node waits for this lock.
        with run_child(
            [warm.moot, "node", "start"], env={**os.environ, "MOOT_HOME": str(home.path)}, stderr=subprocess.PIPE
        ) as start:
            while not (home.config.lock_path.exists() and (process := home.config.lock_path.read_text())):
                with pytest.raises(subprocess.TimeoutExpired):
                    start.wait(BLINK)
            os.kill(int(process), signal.SIGKILL)
            assert start.stderr is not None
            assert start.stderr.read().startswith("moot: The node was killed while it was starting (signal 9). Perhaps")
    assert start.returncode == 1
    assert "Folkmoot is not running, and did not stop normally" in home.moot("doctor").out
    assert home.moot("node", "start").code == 0
    assert home.moot("node", "stop").code == 0
    assert f"before (process {process}) did not stop by itself" in home.config.log_path.read_text()
    assert "Folkmoot is not running." in home.moot("doctor").out


def test_another_homes_node_on_a_stale_port_is_not_mistaken_for_ours(here: RunningNode, tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    ensure_token(home.config.token_path)
    home.config.run_path.write_text(json.dumps({"pid": 4711, "port": here.port}))
    for command in ("health", "status"):
        done = home.moot("node", command)
        assert (done.code, done.out) == (1, "")
        assert done.err == f"moot: Folkmoot is not running here ({home.path}). Start it: moot node start\n"


ELSEWHERE = """
import subprocess, sys
from pathlib import Path
from folkmoot.engine.home.config import Config
from folkmoot.runtime.run import lock_home

with lock_home(config := Config(Path(sys.argv[1]))), subprocess.Popen(["cat"]) as stranger:
    config.lock_path.write_text(str(stranger.pid))
    print(flush=True)
"""


@pytest.mark.slow
def test_a_process_with_the_pid_of_a_containerized_node_is_not_stopped(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    with run_child(
        [sys.executable, "-c", ELSEWHERE, str(home.path)], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as holder:
        assert holder.stdout is not None
        assert holder.stdout.readline()
        done = home.moot("node", "stop")
        assert (done.code, done.out) == (1, "")
        assert "runs in a container or on another computer. Stop it there" in done.err


@pytest.mark.usefixtures("warm")
def test_no_log_file_is_named_when_logging_to_stderr(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    (home.path / "settings.toml").write_text(SETTINGS + 'log_to = "stderr"\n')
    try:
        assert re.fullmatch(r"Node started. Its addresses: \S+\d\.\n", home.moot("node", "start").out)
    finally:
        assert home.moot("node", "stop").code == 0


def test_a_node_keeps_running_if_its_terminal_closes_during_startup(tmp_path: Path, warm: PreloadedMoot) -> None:
    home = Home(tmp_path / "home")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
        listener.bind(str(tmp_path / "notify"))
        with run_child(
            [warm.moot, "node", "run"],
            env={**os.environ, "MOOT_HOME": str(home.path), "NOTIFY_SOCKET": str(tmp_path / "notify")},
            stdout=subprocess.PIPE,
        ) as node:
            assert node.stdout is not None
            node.stdout.close()
            assert listener.recv(100) == b"READY=1"
            assert home.moot("node", "health").code == 0
            assert home.moot("node", "stop").code == 0
        assert node.returncode == 0
    assert "Traceback" not in home.config.log_path.read_text()


@pytest.mark.usefixtures("warm")
def test_stopping_a_frozen_node_times_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    home = Home(tmp_path / "home")
    assert home.moot("node", "start").code == 0
    process = process_of(home.config)
    assert process is not None
    os.kill(process, signal.SIGSTOP)
    try:
        with monkeypatch.context() as patch:
            patch.setattr("folkmoot.client.connection._STOP_SECONDS", 0.0)
            done = home.moot("node", "stop")
    finally:
        os.kill(process, signal.SIGCONT)
    assert done.code == 1
    assert f"has not stopped yet (process {process})" in done.err
    with home.config.lock_path.open("rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_SH)  # The node has received the signal, and releases its lock.


def test_a_client_that_waits_for_a_stopping_node_is_informed(tmp_path: Path, warm: PreloadedMoot) -> None:
    home = Home(tmp_path / "home")
    with run_in_thread(tmp_path / "home"):
        home.person("ana")
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        watching = subprocess.Popen(
            [warm.moot, "watch", "--json"],
            env={**os.environ, "MOOT_HOME": str(home.path)},
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        assert watching.stdout is not None
        assert watching.stdout.readline() == '{"event":"ready"}\n'
    out, err = watching.communicate()
    assert (watching.returncode, out) == (1, "")
    assert (
        err
        == "moot: The node stopped while this command was waiting for it. Start it (moot node start). What you have signed is saved, so check before you repeat it.\n"
    )


@pytest.mark.usefixtures("warm")
def test_a_busy_port_is_reported_by_the_starting_command(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    with open_listener(0) as taken:
        port = taken.getsockname()[1]
        (home.path / "settings.toml").write_text(SETTINGS.replace("api_port = 0", f"api_port = {port}"))
        for command in ("start", "run"):
            done = home.moot("node", command)
            assert (done.code, done.out) == (1, "")
            assert f"Another program uses port {port}" in done.err


def test_peers_are_added_blocked_and_forgotten(here: RunningNode, tmp_path: Path) -> None:
    home = here.home
    assert "does not know any others yet" in home.moot("node", "peers").out
    for bad in ("nonsense", "/ip4/127.0.0.1/tcp/1"):
        done = home.moot("node", "peers", "add", bad)
        assert (done.code, done.out) == (1, "")
    with run_in_thread(tmp_path / "other") as other:
        status = other.home.moot("node", "status", "--json").json
        address = f"{status['addresses'][0]}/p2p/{status['peer']}"
        assert home.moot("node", "peers", "add", address).code == 0
        assert home.moot("node", "peers").out.startswith(status["peer"])
        assert home.moot("node", "peers", "away", status["peer"]).code == 0
        answer = home.moot("node", "peers", "--json").json["peers"][0]
        assert (answer["kept_away"], answer["kept_away_until"]) == (True, None)
        assert f"blocked ({answer['kept_away_reason']})" in home.moot("node", "peers").out
        assert home.moot("node", "peers", "away", status["peer"], "--seconds", "3600").code == 0
        assert home.moot("node", "peers", "--json").json["peers"][0]["kept_away_until"] > status["started"]
        assert "blocked until " in home.moot("node", "peers").out
        assert home.moot("node", "peers", "near", status["peer"]).code == 0
        near = home.moot("node", "peers", "--json").json["peers"][0]
        assert (near["kept_away"], near["kept_away_until"], near["kept_away_reason"]) == (False, None, None)
        assert home.moot("node", "peers", "forget", status["peer"]).code == 0
        assert home.moot("node", "peers", "forget", "12D3").code == 1


@pytest.mark.slow
def test_the_halls_node_is_the_teller_of_a_council_founded_elsewhere(here: RunningNode, tmp_path: Path) -> None:
    home = here.home
    home.person("ana")
    nonce = home.moot("council", "nonce").out.strip()
    with run_in_thread(tmp_path / "hall") as hall:
        offer = hall.home.moot("node", "teller", nonce, "--json").json["offer"]
        other = hall.home.moot("node", "teller", "00" * 32).out.strip()
        found = ("council", "found", "--name", "Mill", "--min", "1", "--reason", "few", "--nonce", nonce)
        done = home.moot(*found, "--teller", other, passphrase="correct horse")
        assert (done.code, "made for another nonce" in done.err) == (1, True)
        council = home.sign(*found, "--teller", offer, "--json").json["council"]
        assert not home.moot("council", "show", "--json").json["tellers"][0]["here"]
        home.sign("absent", *WAIT)
        shown = hall.home.moot("council", "show", "--json").json
        assert (shown["council"], shown["epoch"], shown["tellers"][0]["here"]) == (council, 1, True)
        assert hall.home.moot("council", "roll", "--json").json["members"][0]["name"] == "ana"


@pytest.mark.slow
def test_a_council_is_joined_from_another_computer(here: RunningNode, tmp_path: Path) -> None:
    here.home.person("ana")
    here.home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
    ticket = here.home.sign("invite", "--json").json["ticket"]
    with run_in_thread(tmp_path / "there") as there:
        there.home.person("ben")
        done = there.home.sign("join", ticket)
        assert "You have asked to join Mill. Its members will decide." in done.out
        joining = there.home.moot("council", "list", "--json").json["joining"]
        assert [one["state"] for one in joining] in (["waiting"], ["delivered"])
        requests = here.home.moot("admit", "--wait-for", "1", "--seconds", PATIENCE, "--json").json["requests"]
        assert [one["name"] for one in requests] == ["ben"]
        here.home.sign("admit", "ben", *WAIT)
        there.home.moot("council", "list", *WAIT)
        councils = there.home.client().get("/v1/councils", list[CouncilLine])
        assert [(line.name, line.members) for line in councils] == [("Mill", 2)]
        ours = here.home.moot("council", "show", "--json").json
        there.home.sign("propose", "Stove", "--text", "x")
        here.home.moot("show", "Stove", "--wait", "here", "--seconds", PATIENCE)
        assert here.home.moot("show", "Stove", "--json").json["author"]["name"] == "ben"
        assert ours["members"] == 2
        # The inviting node tells a second holder of the ticket that it has been used.
        with run_in_thread(tmp_path / "third") as third:
            third.home.person("cleo")
            done = third.home.moot("join", ticket, *WAIT, passphrase="correct horse")
            assert (done.code, done.out) == (1, "")
            assert "This invitation has already been used" in done.err
