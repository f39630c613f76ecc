"""Tests of the `moot` command: its output, its exit status, and that it starts quickly."""

import importlib
import io
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import click
import pytest

from folkmoot import command_line as cli
from folkmoot.engine.home.keystore import HashingCost, Keystore
from folkmoot.engine.home.recovery_words import words_to_seed
from folkmoot.errors import Refused
from folkmoot.support.hook_registry import feature_files
from folkmoot_protocol.errors import Malformed

ROOT = Path(__file__).parents[2]
HEAVY = {"libp2p", "litestar", "hypercorn", "rich", "nacl", "trio", "msgspec", "cbor2", "jinja2", "httpx", "sqlite3"}
"""Modules that take long to load; `moot --help` and completion must not import them."""


class CommandResult(NamedTuple):
    code: int
    out: str
    err: str


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("MOOT_HOME", str(tmp_path / "hall"))
    monkeypatch.chdir(tmp_path)
    return tmp_path / "hall"


@pytest.fixture
def lines() -> Iterator[list[int]]:
    descriptors: list[int] = []
    yield descriptors
    for descriptor in descriptors:
        os.close(descriptor)


def pipe_input(lines: list[int], *text: str) -> str:
    """Return a new file descriptor that yields each `text` as a line, and add it to `lines` to be closed later."""
    reader, writer = os.pipe()
    os.write(writer, "".join(f"{line}\n" for line in text).encode())
    os.close(writer)
    lines.append(reader)
    return str(reader)


@pytest.fixture
def moot(capsys: pytest.CaptureFixture[str]) -> "Moot":
    return Moot(capsys)


class Moot:
    """Runs `moot` in this process, and returns its exit status and output."""

    def __init__(self, capsys: pytest.CaptureFixture[str]) -> None:
        self._capsys = capsys

    def __call__(self, *args: str) -> CommandResult:
        with pytest.raises(SystemExit) as end:
            cli.main(args)
        shown = self._capsys.readouterr()
        assert end.value.code is None or isinstance(end.value.code, int)
        return CommandResult(end.value.code or 0, shown.out, shown.err)


def run_and_list_modules(*args: str, **environment: str) -> tuple[set[str], str]:
    """Run `moot` in a new process. Return the modules that it has loaded at its end, and its output."""
    code = "import sys, cli\ntry: cli.main()\nfinally: print(*sys.modules, file=sys.stderr)\n"
    done = subprocess.run(
        [sys.executable, "-c", code, *args],
        cwd=ROOT,
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        check=True,
    )
    return set(done.stderr.split()), done.stdout


def test_help_loads_nothing_but_click() -> None:
    loaded, out = run_and_list_modules("--help")
    assert "Discuss and decide together" in out
    assert not loaded & HEAVY
    assert not {name for name in loaded if name.startswith("folkmoot")} - {"folkmoot", "folkmoot.command_line"}
    outside = {name.split(".")[0] for name in loaded} - sys.stdlib_module_names
    # Modules that site-packages loads in every process do not count.
    bare = subprocess.run(
        [sys.executable, "-c", "import sys; print(*sys.modules)"], capture_output=True, text=True, check=True
    ).stdout.split()
    assert outside - {name.split(".")[0] for name in bare} <= {"click", "cli", "folkmoot"}


def test_completing_a_command_loads_no_command() -> None:
    loaded, out = run_and_list_modules(COMP_WORDS="moot ", COMP_CWORD="1", _MOOT_COMPLETE="bash_complete")
    context = click.Context(cli.moot)
    assert out.split() == [f"plain,{name}" for name in cli.moot.list_commands(context)]
    assert not loaded & HEAVY
    assert not {name for name in loaded if name.startswith(("folkmoot.cli.commands.", "folkmoot.features."))}


def test_missing_quotes_are_explained(capsys: pytest.CaptureFixture[str]) -> None:
    done = Moot(capsys)("comment", "bench", "A good one")
    assert (done.code, "around words that belong together, and put your text after --text." in done.err) == (2, True)
    assert (
        "(the hall?). Put quotes around words that belong together.\n"
        in Moot(capsys)("ballot", "show", "Heat", "the hall?").err
    )
    assert "If that is a council, add: -c 'Mill Lane'\n" in Moot(capsys)("council", "show", "Mill Lane").err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed", "meant"), [("recall", "Did you mean moot mandate recall?\n"), ("propos", "Did you mean moot propose?")]
)
def test_unknown_command_suggests_the_right_one(capsys: pytest.CaptureFixture[str], typed: str, meant: str) -> None:
    done = Moot(capsys)(typed)
    assert (done.code, meant in done.err) == (2, True)


def test_an_invalid_number_is_named_in_the_error(capsys: pytest.CaptureFixture[str]) -> None:
    done = Moot(capsys)("invite", "--uses", "three")
    assert (done.code, "Invalid value for '--uses': 'three' is not a whole number.\n" in done.err) == (2, True)
    assert "Missing argument 'TICKET...'" in Moot(capsys)("join").err


def test_list_and_show_are_hidden_aliases_of_each_other(capsys: pytest.CaptureFixture[str]) -> None:
    moot = Moot(capsys)
    for group, known, meant in (("committee", "show", "list"), ("review", "list", "show")):
        helps = [moot(group, word, "--help") for word in (known, meant)]
        # The first and the last line name the command as it was typed.
        assert helps[0].out.splitlines()[1:-1] == helps[1].out.splitlines()[1:-1]
        assert f"\n  {meant} " not in moot(group, "--help").out


@pytest.mark.slow
def test_the_beginning_of_a_command_is_completed() -> None:
    _, out = run_and_list_modules(COMP_WORDS="moot comp", COMP_CWORD="1", _MOOT_COMPLETE="bash_complete")
    assert "plain,completion" in out.split()
    assert "plain,key" not in out.split()
    _, out = run_and_list_modules(COMP_WORDS="moot key ex", COMP_CWORD="2", _MOOT_COMPLETE="bash_complete")
    assert out.split() == ["plain,export"]
    _, out = run_and_list_modules(COMP_WORDS="moot --ver", COMP_CWORD="1", _MOOT_COMPLETE="bash_complete")
    assert out.split() == ["plain,--version"]


def test_every_module_is_in_the_table_with_its_own_short_help() -> None:
    modules = {
        path.stem: f"folkmoot.cli.commands.{path.stem}"
        for path in (ROOT / "node" / "folkmoot" / "cli" / "commands").glob("[!_]*.py")
    }
    modules |= {
        path.parent.name: f"folkmoot.features.{path.parent.name}.command" for path in feature_files("command.py")
    }
    table = {name: line for names in cli.COMMANDS.values() for name, line in names.items()}
    assert modules.keys() <= table.keys()
    for name in sorted(modules):
        command = importlib.import_module(modules[name]).command
        assert isinstance(command, click.Command)
        assert command.name == name
        assert command.get_short_help_str(limit=100) == table[name]


def test_help_lists_the_main_commands_and_help_all_every_one(moot: Moot) -> None:
    short, done = moot("--help"), moot("help", "all")
    assert (short.code, done.code) == (0, 0)
    listed = re.findall(r"(?m)^  ([a-z]+)  ", short.out)
    assert listed[:2] == ["vote", "propose"]
    assert "verify" in listed
    assert len(listed) <= 17
    assert "moot help all" in " ".join(short.out.split())
    for name in cli.moot.list_commands(click.Context(cli.moot)):
        assert f"\n  {name} " in done.out
        assert moot(name, "--help").code == 0


def test_version_option_prints_the_version(moot: Moot) -> None:
    done = moot("--version")
    assert (done.code, done.err) == (0, "")
    assert done.out.startswith("moot 0.")


@pytest.mark.parametrize(
    ("args", "says"),
    [
        (["kye"], "No such command 'kye'. Did you mean moot key?"),
        (["--nope"], "No such option '--nope'."),
        (["key", "new"], "Missing argument 'NAME'."),
        (["completion", "tcsh"], "'tcsh' is not one of 'bash', 'zsh', 'fish'."),
    ],
)
def test_wrong_usage_ends_with_2_and_says_what_is_wrong(moot: Moot, args: list[str], says: str) -> None:
    done = moot(*args)
    assert (done.code, done.out) == (2, "")
    assert says in done.err


@pytest.mark.parametrize(
    "fault",
    [
        Refused("rule", "Say it to a person."),
        Malformed("rule", "Say it to a person."),
        ExceptionGroup("nursery", [ExceptionGroup("nursery", [Refused("rule", "Say it to a person.")])]),
    ],
)
def test_a_refusal_is_one_sentence_and_ends_with_1(
    moot: Moot, monkeypatch: pytest.MonkeyPatch, fault: Exception
) -> None:
    def refuse(_: Keystore) -> list[str]:
        raise fault

    monkeypatch.setattr(Keystore, "names", refuse)
    assert moot("key", "list") == CommandResult(1, "", "moot: Say it to a person.\n")


@pytest.mark.parametrize(
    "fault", [ZeroDivisionError(), ExceptionGroup("nursery", [Refused("rule", "no"), ZeroDivisionError()])]
)
def test_unexpected_exception_is_not_treated_as_a_refusal(monkeypatch: pytest.MonkeyPatch, fault: Exception) -> None:
    def fail(_: Keystore) -> list[str]:
        raise fault

    monkeypatch.setattr(Keystore, "names", fail)
    with pytest.raises(type(fault)) as raised:
        cli.main(["key", "list"])
    assert raised.value is fault


@pytest.mark.parametrize(("shell", "holds"), [("bash", "complete"), ("zsh", "#compdef moot"), ("fish", "complete")])
def test_completion_prints_the_shells_script(moot: Moot, shell: str, holds: str) -> None:
    done = moot("completion", shell)
    assert (done.code, done.err) == (0, "")
    assert holds in done.out
    assert f"_MOOT_COMPLETE={shell}_complete" in done.out


def test_completion_script_works_in_bash(moot: Moot) -> None:
    script = moot("completion", "bash").out
    asked = f'{script}\nCOMP_LINE="moot key ex"; COMP_POINT=11; _moot_completion moot ex; echo "${{COMPREPLY[@]}}"'
    done = subprocess.run(
        ["bash", "-c", asked],
        env={**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout == "export\n"


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="there is no /dev/full on this system")
def test_output_to_a_full_disk_is_reported_in_one_sentence(home: Path) -> None:
    with Path("/dev/full").open("w") as full:
        done = subprocess.run(
            [Path(sys.executable).with_name("moot"), "key", "list", "--json"],
            env={**os.environ, "MOOT_HOME": str(home), "PYTHONUNBUFFERED": ""},
            stdout=full, stderr=subprocess.PIPE, text=True, check=False,
        )  # fmt: skip
    assert (done.returncode, done.stderr.count("\n")) == (1, 1)
    assert done.stderr.startswith("moot: The disk is full.")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("typed_in", "code", "says"),
    [
        ("key list --json >&-", 0, ""),
        ("bundle show - <&-", 1, "moot: The bundle is cut off in the middle; copy the file again.\n"),
    ],
)
def test_command_works_with_closed_standard_streams(typed_in: str, code: int, says: str) -> None:
    moot = Path(sys.executable).with_name("moot")
    done = subprocess.run(["sh", "-c", f'"$0" {typed_in}', moot], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (code, says)


@pytest.mark.slow
def test_key_is_created_exported_and_recovered(moot: Moot, home: Path, lines: list[int]) -> None:
    made = moot("key", "new", "ana", "--json", "--passphrase-fd", pipe_input(lines, "two words"))
    ana = json.loads(made.out)
    assert (made.code, made.err, list(ana)) == (0, "", ["name", "person", "device"])
    assert ana["person"].startswith("did:key:z6Mk")

    assert json.loads(moot("key", "list", "--json").out) == {"people": [ana]}
    assert moot("key", "list").out == f"ana  {ana['person']}\n"
    assert json.loads(moot("key", "show", "--json").out) == ana
    assert moot("key", "show", "ana").out == f"ana: {ana['person']}\n"

    pair = pipe_input(lines, "two words", "three other words")
    changed = moot("key", "passphrase", "--passphrase-fd", pair, "--new-passphrase-fd", pair)
    assert changed == CommandResult(0, "ana's passphrase has been changed.\n", "")
    refused = moot("key", "export", "--passphrase-fd", pipe_input(lines, "two words"))
    assert (refused.code, refused.out) == (1, "")
    assert refused.err.startswith("moot: Wrong passphrase for ana. Try again, or ")

    exported = moot("key", "export", "--json", "--passphrase-fd", pipe_input(lines, "three other words"))
    paper = json.loads(exported.out)
    assert list(paper) == ["name", "person", "words"]
    shown = moot("key", "export", "--passphrase-fd", pipe_input(lines, "three other words")).out.split()
    assert [word for word in shown if not word.isdigit()] == paper["words"].split()
    numbered = moot("key", "export", "--numbers", "--json", "--passphrase-fd", pipe_input(lines, "three other words"))
    assert words_to_seed(json.loads(numbered.out)["words"]) == words_to_seed(paper["words"])

    other = pipe_input(lines, paper["words"], "new words")
    again = json.loads(moot("key", "import", "ana-laptop", "--json", "--words-fd", other, "--passphrase-fd", other).out)
    assert again["person"] == ana["person"]
    rows = moot(
        "key", "export", "ana", "--language", "french", "--passphrase-fd", pipe_input(lines, "three other words")
    ).out
    other = pipe_input(lines, *rows.splitlines(), "new words")
    moot("key", "import", "ana-rows", "--words-fd", other, "--passphrase-fd", other)
    assert json.loads(moot("key", "show", "ana-rows", "--json").out)["person"] == ana["person"]
    assert again["device"] != ana["device"]
    assert {path.name for path in (home / "people").iterdir()} == {"ana.key", "ana-laptop.key", "ana-rows.key"}


@pytest.mark.slow
def test_prompts_for_piped_words_are_printed_to_stderr(
    moot: Moot, monkeypatch: pytest.MonkeyPatch, lines: list[int]
) -> None:
    moot("key", "new", "ana", "--passphrase-fd", pipe_input(lines, "one"))
    paper = json.loads(moot("key", "export", "--json", "--passphrase-fd", pipe_input(lines, "one")).out)[
        "words"
    ].split()
    monkeypatch.setattr(sys, "stdin", io.StringIO(f"{' '.join(paper[:6])}\n{' '.join(paper[6:])}\n"))
    back = moot("key", "import", "old", "--json", "--passphrase-fd", pipe_input(lines, "two"))
    assert json.loads(back.out)["name"] == "old"
    assert "Your 24 recovery words: " in back.err
    assert "6 of 24 words so far. Type the next ones: " in back.err


def test_the_as_option_selects_the_person(moot: Moot, home: Path, lines: list[int]) -> None:
    for name in ("ana", "ben"):
        assert moot("key", "new", name, "--passphrase-fd", pipe_input(lines, name)).code == 0
    assert moot("--as", "ben", "key", "show").out.startswith("ben: did:key:")
    undecided = moot("key", "show")
    assert undecided.code == 1
    assert undecided.err == "moot: This computer has keys of ana and ben. Say who you are: moot --as NAME ...\n"


def test_a_taken_name_is_refused_before_anything_is_asked(moot: Moot, lines: list[int]) -> None:
    assert moot("key", "new", "ana", "--passphrase-fd", pipe_input(lines, "words")).code == 0
    untouched = pipe_input(lines, "kept")
    done = moot("key", "new", "ana", "--passphrase-fd", untouched)
    assert done == CommandResult(1, "", "moot: There is already a key called 'ana' here. Choose another name.\n")
    assert os.read(int(untouched), 10) == b"kept\n"


def test_an_empty_key_list_explains_how_to_make_one(moot: Moot) -> None:
    assert moot("key", "list") == CommandResult(
        0,
        "No one has a key here yet. If you are a member in a browser, enter your 24 recovery words: moot key import NAME. Otherwise create a key: moot key new NAME\n",
        "",
    )
    assert json.loads(moot("key", "list", "--json").out) == {"people": []}


def test_characters_that_the_terminal_cannot_encode_are_replaced(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    Keystore(home / "people", cost=HashingCost(1, 8192)).create("Jörg-Мария", b"correct horse")
    shown = []
    for more in ((), ("--json",)):
        written = io.BytesIO()
        monkeypatch.setattr("sys.stdout", io.TextIOWrapper(written, "latin-1"))
        with pytest.raises(SystemExit) as end:
            cli.main(["key", "list", *more])
        sys.stdout.flush()
        assert not end.value.code
        shown.append(written.getvalue())
    assert shown[0].decode("latin-1").startswith("Jörg-?????  did:key:")
    assert json.loads(shown[1].decode())["people"][0]["name"] == "Jörg-Мария"


def test_wrong_settings_are_refused_by_every_command_that_needs_them(moot: Moot, home: Path) -> None:
    home.mkdir()
    (home / "settings.toml").write_text("api_prot = 1")
    done = moot("key", "list")
    assert (done.code, done.out) == (1, "")
    assert "contains 'api_prot', which is not a setting" in done.err


def test_the_installed_command_runs(home: Path) -> None:
    done = subprocess.run(
        [Path(sys.executable).parent / "moot", "key", "list", "--json"], capture_output=True, text=True, check=False
    )
    assert (done.returncode, done.stderr) == (0, "")
    assert json.loads(done.stdout) == {"people": []}
