"""Commands while the node is stopped, or while its settings are wrong."""

import os
import pty
import shutil
import signal
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import click
import pytest

from folkmoot.cli.actions.offline_node import open_offline_node
from folkmoot.cli.actions.stored_log import StoredLogClient
from folkmoot.engine.councils import state_cache
from folkmoot.runtime.maintenance.systemd import UNIT_NAME, Unit
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.xdist_group("stopped-node")

READS = [("show",), ("ballot", "list"), ("council", "roll"), ("admit",)]
CAST = ("--as", "ben", "ballot", "cast", "Ferry", "yes")


@pytest.fixture(scope="module")
def stopped(tmp_path_factory):
    """A stopped node's home, and its answers to `READS` while it ran. `killed` beside it was copied at that time."""
    folder = tmp_path_factory.mktemp("stopped")
    with run_in_thread(folder / "home") as running:
        home = running.home
        home.person("ana")
        home.person("ben")
        home.moot("council", "found", "--name", "Mill", "ana", "ben", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
        home.sign("--as", "ana", "ballot", "open", "Ferry?", "--in", "30d", "--wait", "--seconds", PATIENCE)
        home.sign("--as", "ana", "propose", "A bench", "--text", "Of larch.", "--offline", str(folder / "bench.slip"))
        answers = [home.moot(*words, "--json").json for words in READS]
        killed = Home(folder / "killed")
        for file in [*home.path.glob("folkmoot.db*"), home.config.node_key_path]:
            shutil.copy(file, killed.path)
    return home, answers


def list_files(home):
    return {file: file.stat().st_ctime_ns for file in home.path.rglob("*")}


@pytest.mark.slow
def test_reading_gives_the_same_answers_and_changes_nothing(stopped):
    home, answers = stopped
    before = list_files(home)
    for words, answer in zip(READS, answers, strict=True):
        done = home.moot(*words, "--json")
        assert done.json == answer
        assert done.err.count("may be out of date") == 1
    assert "A bench" in home.moot().out
    assert home.moot("status", "--as", "ben") == home.moot("--as", "ben")
    assert "  ana " in home.moot("bundle", "show", str(home.path.parent / "bench.slip")).out
    assert "Would sign ballot.cast" in home.moot(*CAST, "--offline", str(home.path / "vote.slip"), "--dry-run").out
    assert list_files(home) == before


LIST_MODULES = """
import atexit, sys, cli
atexit.register(lambda: print(*sys.modules))
cli.main(["council", "list"])
"""


@pytest.mark.slow
def test_reading_loads_neither_libp2p_nor_routes_that_it_does_not_request(stopped):
    environment = {**os.environ, "MOOT_HOME": str(stopped[0].path)}
    words = set(subprocess.check_output([sys.executable, "-c", LIST_MODULES], env=environment, text=True).split())
    assert {"Mill", "folkmoot.api.routes.councils"} <= words
    assert not words & {"libp2p", "folkmoot.runtime.run", "folkmoot.features.year.routes"}


def test_questions_about_other_nodes_are_answered_without_a_network(stopped):
    with open_offline_node(stopped[0].config, snapshot=True) as client:
        (council,) = client.get("/v1/councils", list)
        assert client.get("/v1/node", dict)["connected"] == 0
        assert client.get("/v1/peers", list) == []
        for part in ("nodes", "sides", "seats", "teller-waits", "margin"):
            client.get(f"/v1/councils/{council['council']}/{part}", object)


@pytest.mark.slow
def test_a_restore_and_a_command_save_a_state_that_gives_the_same_answers(stopped, tmp_path, monkeypatch):
    monkeypatch.setattr(state_cache, "_MIN_OPERATIONS", 1)
    original, home = Home(shutil.copytree(stopped[0].path, tmp_path / "original")), Home(tmp_path / "home")
    original.moot("show")
    assert (original.path / "states" / "1").exists()
    assert original.moot("backup", str(tmp_path / "backup")).code == 0
    assert home.moot("restore", str(tmp_path / "backup")).code == 0
    before = list_files(home)
    assert home.path / "states" / "1" in before
    assert home.moot("ballot", "list", "--json").json == stopped[1][1]
    assert list_files(home) == before


def test_the_last_operations_of_a_killed_node_are_read(stopped):
    assert "A bench" in Home(stopped[0].path.parent / "killed").moot("show").out


@pytest.mark.parametrize(
    "words", [CAST, ("admit", "--all"), ("node", "status"), ("node", "peers"), ("node", "resume"), ("watch",)]
)
def test_whatever_needs_a_node_is_refused(stopped, words):
    done = stopped[0].moot(*words)
    assert (done.code, done.out) == (1, "")
    assert "moot: Folkmoot is not running here" in done.err


@pytest.mark.long
def test_only_a_typed_command_offers_to_start_the_node(stopped, tmp_path):
    home = Home(shutil.copytree(stopped[0].path, tmp_path / "home"))
    vote = "vote Ferry yes --as ben"
    (tmp_path / "script").write_text(f"moot {vote}\nexit\n")
    (tmp_path / "launcher").write_text('moot "$@"\nexit\n')
    terminal = Terminal(home.path, {"ben": PASSPHRASE}, tmp_path)
    try:
        for command in ("sh script", f"moot {vote} --yes"):
            assert "Start it?" not in terminal.run(Step(command), 1)
        unit = tmp_path / "systemd" / "user" / UNIT_NAME
        unit.parent.mkdir(parents=True)
        unit.write_text(Unit(home.path, ("moot", "node", "run"), None).text())
        assert "Start it?" not in terminal.run(Step(f"env XDG_CONFIG_HOME={tmp_path} moot {vote}"), 1)
        assert "Start it?" in terminal.run(Step(f"moot {vote}", ["Start it? [y/N]: n"]), 1)
        assert not home.config.run_path.exists()
        shown = terminal.run(Step(f"sh launcher {vote}", ["Start it? [y/N]: y", "Sign this? [y/N]: y"]))
        assert shown.count("Sign this?") == shown.count("You voted") == 1
    finally:
        terminal.close()


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "key", "code"),
    [("watch", b"\x03", -signal.SIGINT), ("key new dora", b"\x03", -signal.SIGINT), ("watch", b"\x04", 7)],
)
def test_only_ctrl_c_ends_a_loop_of_the_shell(stopped, command, key, code):
    loop = f'for round in 1; do "$0" {command}; done; exit 7'
    argv = ["setsid", "--ctty", "bash", "-c", loop, Path(sys.executable).with_name("moot")]
    environment = {**os.environ, "MOOT_HOME": str(stopped[0].path)}
    ours, theirs = pty.openpty()
    with (
        subprocess.Popen(argv, stdin=theirs, stdout=theirs, stderr=theirs, env=environment) as shell,
        os.fdopen(ours, "r+b", buffering=0) as terminal,
    ):
        os.close(theirs)
        shown = b""
        while not shown.endswith(b": "):
            shown += terminal.read(4096)
        terminal.write(key + b"\n")  # A signal that comes just before the read is noticed only when the read ends.
        assert shell.wait(float(PATIENCE)) == code
        assert b"Traceback" not in terminal.read(4096)


def test_the_node_starts_while_a_command_reads(stopped):
    home, _ = stopped
    with open_offline_node(home.config, snapshot=True) as client, run_in_thread(home.path) as running:
        assert running.node.teller.restored_at is None
        assert [line["name"] for line in client.get("/v1/councils", list)] == ["Mill"]


def test_a_command_reads_again_after_a_node_has_changed_the_file(stopped, tmp_path):
    home = Home(shutil.copytree(stopped[0].path, tmp_path / "home"))
    with click.Context(click.Command("show")):
        client = StoredLogClient(home.config)
        (council,) = client.get("/v1/councils", list)
        assert list(home.path.rglob("folkmoot.db*")) == [home.config.database_path]
        with run_in_thread(home.path) as running:
            running.home.sign("--as", "ana", "council", "found", "--name", "Barn", "--min", "1", "--reason", "few")
        assert {line["name"] for line in client.get("/v1/councils", list)} == {council["name"], "Barn"}


def test_an_older_format_is_read_but_not_migrated(stopped, tmp_path):
    home = Home(shutil.copytree(stopped[0].path, tmp_path / "home"))
    with closing(sqlite3.connect(home.config.database_path)) as db:
        db.execute("pragma user_version=1")
    before = list_files(home)
    assert "A bench" in home.moot("show").out
    assert list_files(home) == before


def test_a_faulty_libsodium_reads_nothing(stopped, monkeypatch):
    monkeypatch.setattr("folkmoot.support.library_check.is_libsodium_sound", lambda: False)
    assert "accepts invalid secret votes" in stopped[0].moot("show").err


READ_AND_DIE = """
import os, pathlib, sys
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.snapshot import create_snapshot_folder, write_snapshot
config = load_config(pathlib.Path(sys.argv[1]))
with create_snapshot_folder(config) as folder:
    write_snapshot(config, load_config(pathlib.Path(folder)))
    os._exit(0)
"""


@pytest.mark.slow
@pytest.mark.parametrize("is_earlier_release", [False, True])
def test_the_node_deletes_the_copy_that_a_killed_command_left(stopped, is_earlier_release):
    home, _ = stopped
    subprocess.run([sys.executable, "-c", READ_AND_DIE, home.path], check=True)
    (copy,) = home.path.glob("*/folkmoot.db")
    if is_earlier_release:
        copy.parent.rename(home.path / "reading-k3x_9abc")
    with run_in_thread(home.path):
        assert list(home.path.glob("*/folkmoot.db")) == []


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_a_node_with_wrong_settings_can_be_checked_and_stopped(tmp_path):
    home = Home(tmp_path / "home")
    settings = home.config.settings_path
    assert home.moot("node", "start").code == 0
    settings.write_text(settings.read_text() + "\nmdsn = false\n")
    results = [home.moot("node", word) for word in ("status", "health", "logs", "stop", "start")]
    assert [done.code for done in results] == [0, 0, 0, 0, 1]
    assert all("mdsn" in done.err for done in results)
