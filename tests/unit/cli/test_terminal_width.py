"""Tests that lists fit a terminal, and that the commands in them can be pasted."""

import io
import os
import re
import shlex
import subprocess
import sys
import termios
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from pathlib import Path

import pytest

from folkmoot import command_line as cli
from folkmoot.cli.terminal.formatting import (
    indent,
    print_columns,
    print_data,
    print_json,
    print_lines,
    print_note_fields,
    print_notes,
    print_tree,
    short_id,
)
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.selection import format_council_argument
from folkmoot.support.manual import MANUAL
from folkmoot.support.text_width import cut_text, measure_width, wrap_text
from folkmoot.views.schemas import CouncilLine
from folkmoot_protocol.ids import format_operation_id
from tests.support.nodes.homes import PATIENCE, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal

HEADINGS = ("id", "question", "deadline", "state")
ROWS = [
    ["bafyreiaaaaaaaa", "Shall we buy a trailer for the orchard?", "2030-01-27 15:58 UTC", "2 of 3 voted."],
    ["bafyreibbbbbbbb", "我们应该在河上建一座新的桥还是修渡船" * 2, "2030-02-01 09:00 UTC", "Approved, 7 to 2."],
]


class Screen(io.StringIO):
    def isatty(self) -> bool:
        return True


@contextmanager
def open_screen(columns: int) -> Iterator[Screen]:
    """Collect all output as a terminal of this width would, whose user wants no colour."""
    with pytest.MonkeyPatch.context() as patch, redirect_stdout(Screen()) as screen, redirect_stderr(screen):
        patch.setenv("COLUMNS", str(columns))
        patch.setenv("TERM", "xterm")
        patch.setenv("NO_COLOR", "1")
        yield screen


@pytest.mark.parametrize(
    ("text", "width"), [("桥a", 3), ("e\u0301", 1), ("กิน", 2), ("a\u200cb", 2), ("🌲", 2), ("👩\u200d🌾", 2)]
)
def test_width_counts_columns(text: str, width: int) -> None:
    assert measure_width(text) == width


def test_a_cut_leaves_room_for_the_ellipsis() -> None:
    assert [cut_text("新的桥", width) for width in (4, 5, 6)] == ["新…", "新的…", "新的桥"]
    assert [cut_text("👩\u200d🌾 Ana", width) for width in (0, 2, 3)] == ["…", "…", "👩\u200d🌾…"]


def test_ascii_is_measured_without_the_library() -> None:
    program = "import sys; from folkmoot.support.text_width import wrap_text; wrap_text('a b', 1); sys.exit('wcwidth' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", program], check=False).returncode == 0


@pytest.mark.parametrize("columns", [30, 60, 80, 120])
def test_a_table_fits_and_loses_nothing(columns: int) -> None:
    with open_screen(columns) as screen:
        print_columns(ROWS, HEADINGS)
    shown = screen.getvalue()
    assert max(map(measure_width, shown.splitlines())) <= columns
    assert {word for row in ROWS for cell in row if cell.isascii() for word in cell.split()} <= set(shown.split())
    assert re.sub(r"[ -~\n]", "", shown) == ROWS[1][1]


def test_a_pipe_has_no_width(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "20")
    print_columns([[*ROWS[0], "", "last"]])
    print_lines(ROWS[0][1], bold=True)
    print_notes([ROWS[0][1]])
    print_note_fields({"Question": ROWS[0][1]})
    out, errors = capsys.readouterr()
    assert out.splitlines() == ["  ".join([*ROWS[0], "", "last"]), ROWS[0][1]]
    assert errors.splitlines() == [ROWS[0][1], f"Question: {ROWS[0][1]}"]


@pytest.mark.parametrize(
    "command", ["moot show 'Yes.  Or 新的桥?' -c \"The valley\"", "sudo -u hall MOOT_HOME=/srv/hall moot node start"]
)
def test_a_command_is_never_cut_or_broken(command: str) -> None:
    for columns in range(1, 80):
        with open_screen(columns) as screen:
            print_lines(f"  To go on: {command}")
            print_columns([["Mill", f"To go on: {command}"]], ("council", "note"))
            print_tree([command], str, lambda _: [])
            print_notes([f"To go on: {command}"])
        assert screen.getvalue().count(f"{command}\n") == 4


@pytest.mark.parametrize(
    "command",
    [
        "moot join TICKET.",
        "moot node stop,",
        "(moot node port open)",
        "'moot node teller COUNCIL-ID'",
        "`moot show 'A bench'`",
        "'moot show 'A bench' --all',",
        shlex.join(["moot", "assent", "Ana's bench. Or, a chair (oak)", "--yes"]) + ".",
        "moot committee form NAME MEMBER... --remit TEXT.",
        "timedatectl set-ntp true.",
        "/usr/lib/folkmoot/bin/python3 -P -m folkmoot doctor && systemctl daemon-reload.",
        "https://example.org/a-b/新的桥?c=d",
    ],
)
def test_the_sentence_after_a_command_is_wrapped(command: str) -> None:
    assert wrap_text(f"Type: {command} Then Ana's turn", 1) == ["Type:", command, "Then", "Ana's", "turn"]


@pytest.mark.parametrize("words", ["It is a moot point ", "新的桥1/2还是修渡船", "one\ttwo ", "다리를 건설합시다 "])
def test_a_members_text_fits_and_keeps_its_margin(words: str) -> None:
    with open_screen(30) as screen:
        print_lines(indent(words * 9), hang=0)
    lines = screen.getvalue().expandtabs().splitlines()
    assert all(line.startswith("    ") and measure_width(line) <= 30 for line in lines)
    separator = " " if " " in words else ""
    assert separator.join(screen.getvalue().split()) == separator.join((words * 9).split())


def test_data_is_not_wrapped(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "5")
    monkeypatch.setattr("sys.stdout.isatty", lambda: True)
    print_data("one two\n")
    print_json({"text": "one two"})
    assert capsys.readouterr().out == 'one two\n{"text":"one two"}\n'


def test_notes_fit_their_terminal_while_stdout_is_piped() -> None:
    keyboard, end = os.openpty()
    termios.tcsetwinsize(end, (24, 9))
    with open(keyboard) as shown, open(end, "w") as screen, redirect_stderr(screen):
        print_notes("one two three")
        assert shown.readline() == "one two\n"


def test_a_question_leaves_room_for_its_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stdin", io.StringIO("y\n"))
    with open_screen(30) as screen:
        assert ask_yes_no("Repeat these from here?")
    assert screen.getvalue() == "Repeat these from\n  here? [y/N]: "


@pytest.mark.parametrize("line", ["--help", "invite --help", "ballot", "propose A new bench", "key show"])
def test_help_and_errors_fit(line: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MOOT_HOME", str(tmp_path / "home"))
    shown = {}
    for columns in (60, 1000):
        with open_screen(columns) as screen, pytest.raises(SystemExit):
            cli.main(line.split())
        shown[columns] = screen.getvalue()
    # A path stays whole, and its length depends on the folder of the checkout.
    assert (
        max(map(len, shown[60].replace(str(MANUAL), "").splitlines())) <= 60 < max(map(len, shown[1000].splitlines()))
    )
    assert shown[60].split() == shown[1000].split()


def test_wrapped_lines_stay_below_their_item() -> None:
    assert wrap_text("  one two three", 9, "    ") == ["  one two", "    three"]
    with open_screen(12) as screen:
        print_tree(["Mill says yes", "Barn"], str, lambda _: [])
    assert screen.getvalue() == "├─ Mill says\n│  yes\n└─ Barn\n"


def test_a_tree_in_a_table_keeps_its_branches() -> None:
    with open_screen(19) as screen:
        print_columns([["├─ Mill Street North", "12"], ["│  └─ The Old Bakery", "3"]])
    assert screen.getvalue().splitlines() == ["├─ Mill Street   12", "│  North", "│  └─ The Old    3", "│     Bakery"]


def test_a_long_title_cannot_imitate_a_line_of_the_summary() -> None:
    with open_screen(26) as screen:
        print_note_fields({"Question": "Shall we buy it? Answer: yes", "Answer": "no"})
        print_notes(["    Shall we buy it today? Answer: yes"])
    assert screen.getvalue().splitlines() == [
        "Question: Shall we buy it?",
        "          Answer: yes",
        "Answer:   no",
        "    Shall we buy it today?",
        "      Answer: yes",
    ]


def test_a_hint_uses_only_names_that_are_unique_and_safe() -> None:
    safe = ["Valley", "Valley Two", "Mühle", "山谷"]
    unsafe = ["Mill", "mill", "$(id)", "Ana's", "a;b", "-x", "a\n", "%TEMP%", "bafyreiabc", "a\u202eb", "x" * 33]
    councils = [
        CouncilLine(format_operation_id(bytes([number]) * 32), name, "", 0, 1, False, 1, True)
        for number, name in enumerate(safe + unsafe)
    ]
    with open_screen(80):
        arguments = shlex.split(" ".join(format_council_argument(councils, line.council) for line in councils))
    assert arguments == safe + [short_id(line.council) for line in councils[len(safe) :]]


@pytest.mark.slow
def test_only_a_terminal_gets_short_states_and_names(tmp_path: Path, real_time_moot) -> None:
    with run_in_thread(tmp_path / "home") as node:
        home, terminal = node.home, Terminal(node.home.path, {}, warm=real_time_moot)
        home.person("ana")
        for name in ("Mill", "Barn"):
            home.sign("council", "found", "--name", name, "--min", "1", "--reason", "few")
        home.sign("ballot", "open", "Ferry", "--in", "30d", "-c", "Mill", "--wait", "--seconds", PATIENCE)
        assert terminal.run(Step("moot ballot list -c Mill")).endswith("  0 of 1 voted.\n")
        assert "  Until " in home.moot("ballot", "list", "-c", "Mill").out
        assert "--all -c Mill" in terminal.run(Step("moot ballot show Soup -c Mill"), 1)
        assert "--all -c bafy" in terminal.run(Step("moot ballot show Soup -c Mill --json"), 1)
        assert "--all -c bafy" in home.moot("ballot", "show", "Soup", "-c", "Mill").err
