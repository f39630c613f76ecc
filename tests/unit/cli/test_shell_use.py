"""Tests of `moot` in a shell: the default council, errors as JSON, tables, completion,
and `--offline` without a node.
"""

import json
import os
import pty
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.cli.commands import completion
from folkmoot.cli.terminal.completion import quote_for_bash, split_line
from folkmoot.cli.terminal.formatting import print_columns, print_json, print_lines
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, run_in_thread

pytestmark = pytest.mark.xdist_group("shell-use")

TITLE = """Tea, "green" & $(echo x) `y`; it's * 5:1!"""


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    with run_in_thread(tmp_path_factory.mktemp("home")) as running:
        home = running.home
        home.person("ana")
        for council, title in (("Mill", TITLE), ("Old barn", "Roof")):
            home.sign("council", "found", "--name", council, "--people", "3")
            home.sign("-c", council, "propose", title, "--text", "Soon.")
        yield home


def test_the_nearest_choice_of_a_council_wins(home: Home, monkeypatch: pytest.MonkeyPatch) -> None:
    def show(*words: str) -> str:
        return str(home.moot(*words, "--json").json["name"])

    monkeypatch.setenv("MOOT_COUNCIL", "Mill")
    assert show("council", "show") == "Mill"
    assert show("-c", "Old", "council", "show") == "Old barn"
    assert show("-c", "Old", "council", "show", "-c", "Mill") == "Mill"
    assert "/c/bafyrei" in home.moot("hall", "--no-browser").out
    assert home.moot("key", "list").code == 0


@pytest.mark.parametrize("command", ["", "council list", "node peers", "node stop"])
def test_council_before_a_command_that_would_ignore_it_is_refused(home: Home, command: str) -> None:
    refused = home.moot("-c", "Mill", *command.split())
    assert (refused.code, refused.out) == (2, "")
    assert "does not take -c" in refused.err
    assert home.moot(*command.split(), "-c", "Mill").err == refused.err
    assert home.moot("-c", "Mill", *command.split(), "--help").code == 0


def test_a_piped_row_is_complete_and_has_one_form_of_time(tmp_path: Path) -> None:
    with run_in_thread(tmp_path) as running:
        home = running.home
        home.person("ana")
        home.person("ben")
        home.moot("council", "create", "--name", "Mill", "ana", "ben", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
        home.sign("--as", "ana", "ballot", "create", "Ferry?", "--in", "1d", "--wait", "--seconds", str(PATIENCE))
        assert re.fullmatch(
            r"\w+  Ferry\?  ([-\d]+ .+)  Until \1\. 0 of 2 have voted\.\n", home.moot("ballot", "ls").out
        )
        assert re.match(r"[-\d]+ [:\d]+  the council was founded\n", home.moot("council", "log").out)
        assert re.match(r"ben, membership \w+  device did:", home.moot("device", "ls", "ben").out)
        assert "Did you mean moot council roll?" in home.moot("show", "members").err


def test_errors_are_json_only_on_request(home: Home, monkeypatch: pytest.MonkeyPatch) -> None:
    words = ("show", "nosuch", "-c", "Mill", "--json")
    prose, as_json = home.moot(*words), home.moot(*words, "--json-errors")
    assert (prose.code, prose.out) == (as_json.code, as_json.out) == (1, "")
    assert json.loads(as_json.err) == {"rule": "id-unknown", "message": prose.err.removeprefix("moot: ").strip()}
    monkeypatch.setenv("MOOT_JSON_ERRORS", "1")
    usage = home.moot("ballot", "cast")
    assert (usage.code, json.loads(usage.err)["rule"]) == (2, "usage")
    assert home.moot("key", "list").code == home.moot("--help").code == 0


@pytest.mark.parametrize(
    ("is_terminal", "no_colour", "expected"),
    [
        (False, "", "bafyreiabc  a[2Jb\n"),
        (True, "1", "ID          TITLE\nbafyreiabc  a[2Jb\n"),
        (True, "", "\x1b[1mID          TITLE\x1b[0m\n\x1b[36mbafyreiabc\x1b[0m  a[2Jb\n"),
    ],
)
def test_a_table_has_headings_and_colour_only_at_a_terminal(
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
    is_terminal: bool,
    no_colour: str,
    expected: str,
) -> None:
    monkeypatch.setattr(sys.stdout, "isatty", lambda: is_terminal)
    monkeypatch.setenv("NO_COLOR", no_colour)
    monkeypatch.setenv("TERM", "xterm")
    print_columns([["bafyreiabc", "a\x1b[2Jb", ""]], ("id", "title", "state"))
    assert capsys.readouterr().out == expected


def test_control_characters_do_not_reach_a_terminal(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    text = "a\x1b\x07\x9b\x7f\rb"
    print_lines(text)
    print_json({"title": text})
    line, encoded = capsys.readouterr().out.splitlines()
    assert (line, encoded.isprintable(), json.loads(encoded)) == ("ab", True, {"title": text})


@pytest.mark.parametrize("quote", ["", "'", '"'])
def test_a_quoted_candidate_is_read_back_as_it_was(quote: str) -> None:
    assert split_line(f"moot {quote}{quote_for_bash(f'{TITLE}.', quote)}") == (["moot", f"{TITLE}."], quote)


def complete(home: Home, line: str) -> list[str]:
    environment = {**os.environ, "MOOT_HOME": str(home.path), "_MOOT_COMPLETE": "zsh_complete", "_MOOT_LINE": line}
    done = subprocess.run(
        [Path(sys.executable).with_name("moot")], env=environment, capture_output=True, text=True, check=True
    )
    assert done.stderr == ""
    return [row.removeprefix("plain,") for row in done.stdout.splitlines()]


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_titles_councils_and_people_are_completed(home: Home, tmp_path: Path) -> None:
    assert sorted(complete(home, "moot show ")) == ["Roof", TITLE]
    assert complete(home, "moot -c 'Old barn' comment ") == complete(home, "moot assent -c Old ") == ["Roof"]
    assert complete(home, "moot show --council=o") == ["--council=Old barn"]
    assert complete(home, "moot --as ") == complete(home, "moot remove a") == ["ana"]
    assert complete(home, "moot ballot vote Tea --as a") == ["ana"]
    assert complete(home, "moot ballot cast Tea --a") == ["--attached", "--as"]
    assert complete(Home(tmp_path), "moot show ") == []


@pytest.mark.long
@pytest.mark.parametrize("shell", ["bash", "zsh", "fish"])
def test_a_completed_title_stays_text_in_a_real_shell(home: Home, tmp_path: Path, shell: str) -> None:
    """The shell is set up with the lines of `moot completion --help`, in an empty home folder."""
    if shutil.which(shell) is None:
        pytest.skip(f"{shell} is not installed")
    lines = "\n".join(re.findall(rf"(?m)^ *(?:moot|echo|mkdir) .*{shell}.*", completion.command.help))
    account = {"HOME": str(tmp_path), "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
    subprocess.run([shell, "-c", lines], env=account, stdin=subprocess.DEVNULL, check=True)
    # Without these folders, fish would start to read all man pages in the background.
    for folder in (".local/share", ".cache"):
        (tmp_path / folder / "fish/generated_completions").mkdir(parents=True, exist_ok=True)
    # This `moot` completes as the real one does, and otherwise records its arguments.
    (tmp_path / "moot").write_text(
        f'#!/bin/sh\n[ -z "$_MOOT_LINE" ] || exec {Path(sys.executable).with_name("moot")}\nprintf "%s\\n" "$@" >>typed\n'
    )
    (tmp_path / "moot").chmod(0o700)
    typed = "".join(f"moot show {begin}\t\n" for begin in ("Te", "'Te", '"Te')) + "exit\n"
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "HOME": str(tmp_path), "MOOT_HOME": str(home.path)}
    terminal, child = pty.openpty()
    command = ["setsid", "--ctty", shell, "-i"]
    with subprocess.Popen(
        command, stdin=child, stdout=child, stderr=child, cwd=tmp_path, env={**environment, "TERM": "dumb"}
    ) as process:
        os.close(child)
        os.write(terminal, typed.encode())
        with os.fdopen(terminal, "rb", buffering=0) as screen, pytest.raises(OSError, match="Input/output"):
            screen.readall()
        assert process.wait(float(PATIENCE)) == 0
    assert (tmp_path / "typed").read_text().splitlines() == ["show", TITLE] * 3


@pytest.mark.long
def test_a_vote_is_saved_while_the_node_is_stopped(tmp_path: Path) -> None:
    slip, wait = str(tmp_path / "vote.slip"), ("--wait", "--seconds", PATIENCE)
    with run_in_thread(tmp_path / "home") as running:
        home = running.home
        home.person("ana")
        home.person("ben")
        home.moot("council", "found", "--name", "Mill", "ana", "ben", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
        options = ("--option", "Red", "--option", "Green", "--rule", "approval")
        home.sign("--as", "ana", "ballot", "open", "Colour?", *options, "--in", "30d", *wait)
    starts = (home.path / "starts").read_bytes()
    cast = ("--as", "ben", "ballot", "cast", "Colour", "Green")
    assert "is not running here" in home.moot(*cast, passphrase=PASSPHRASE).err
    saved = home.sign(*cast, "--offline", slip)
    assert "sends nothing until you type: moot node start" in saved.err
    assert "signed, but not sent" in saved.out
    assert "cannot wait" in home.moot(*cast, "--offline", slip, *wait, passphrase=PASSPHRASE).err
    assert (home.path / "starts").read_bytes() == starts
    assert not home.config.run_path.exists()
    assert home.moot("bundle", "show", slip, "--json").json["operations"][-1]["ballot"].startswith("bafyrei")
    with run_in_thread(tmp_path / "home") as running:
        assert running.node.teller.restored_at is None
        assert "ben voted\n    in 'Colour?': Green\n" in home.moot("bundle", "show", slip).out
        assert "Green (revised)" in home.moot("ballot", "show", "Colour").out
    # Signing in a copy of the data folder must not hide from its teller that it is a copy.
    Home(shutil.copytree(home.path, tmp_path / "copy")).sign(*cast, "--offline", slip)
    with run_in_thread(tmp_path / "copy") as running:
        assert running.node.teller.restored_at is not None
