"""Tests of the aliases and hints for commands that people guess."""

import re
import sys
from pathlib import Path

import click
import pytest

from folkmoot import command_line as cli
from folkmoot.cli.terminal.aliases import ALIASES, find_subcommand
from folkmoot.cli.terminal.hint_words import HINTS, SUBJECTS
from folkmoot.support.manual import MANUAL
from scripts.command_tree import walk_commands

GUESSES = [line for line in Path(__file__).with_name("guesses.txt").read_text().splitlines() if line[0] != "#"]


@pytest.fixture
def moot(capsys, monkeypatch, tmp_path):
    monkeypatch.setenv("MOOT_HOME", str(tmp_path / "home"))
    monkeypatch.chdir(tmp_path)

    def run(line, *, is_terminal=True):
        for stream in (sys.stdin, sys.stderr):
            monkeypatch.setattr(stream, "isatty", lambda: is_terminal)
        with pytest.raises(SystemExit) as end:
            cli.main(line.split())
        return end.value.code, *capsys.readouterr()

    return run


@pytest.fixture(scope="module")
def commands():
    return {ctx.command_path.removeprefix("moot").strip(): ctx.command for ctx in walk_commands()}


@pytest.mark.slow
@pytest.mark.parametrize("guess", GUESSES)
def test_a_guess_leads_to_the_command_that_it_means(moot, guess):
    typed, outcome, meant = re.split(r" ([=>:!]) ?", guess)
    code, out, err = moot(f"{typed} --help")
    assert code == (0 if outcome == "=" else 2)
    if outcome == "=":
        assert out.startswith(f"Usage: moot {meant} [")
    elif outcome == ">":
        assert re.search(rf"moot {meant}(\?|  |\n)", err)
        assert "These commands exist" not in err
    else:
        assert meant in err
        assert "Did you mean" not in err


@pytest.mark.slow
def test_help_and_hints_name_the_full_path_of_each_page(moot):
    helps = [f"help{ctx.command_path.removeprefix('moot')}" for ctx in walk_commands() if "docs/" in ctx.get_help()]
    for line in ["manual", "upgrade", "api", "config", "plugin", *helps]:
        text = "".join(moot(line)[1:])
        pages = re.findall(rf"{re.escape(str(MANUAL))}\S+\.md", text)
        assert len(pages) == text.replace(str(MANUAL.parent), "").count("docs/") > 0, line
        assert all(Path(page).is_file() for page in pages), line


def test_help_alone_prints_the_main_page(moot):
    assert moot("help") == moot("--help") == moot("help help")


def test_short_help_names_the_full_page(moot):
    short = moot("council found --help")[1]
    full = moot("help council found")[1]
    assert "--people NUMBER" in short
    assert short.endswith(": moot help council found\n")
    for rare in ("--grace SPAN", "--passphrase-fd", "Most of the options", "Terms:", "Output with --json"):
        assert rare in full
        assert rare not in short


def test_help_explains_exit_codes_and_says_if_it_lacks_a_topic(moot):
    assert "2    Wrong usage." in moot("help exit")[1]
    assert "There is no help on 'nosuch'." in moot("help nosuch")[2]


def test_every_alias_reaches_its_command_and_hides_no_other(commands):
    for words, paths in ALIASES.items():
        for group, _, name in (path.rpartition(" ") for path in paths.split(", ") if path[0] != "*"):
            for word in words.split():
                assert find_subcommand(commands[group], group, word) == ([] if name == "." else [name]), (group, word)


def test_every_hint_names_existing_commands_options_and_documents(commands):
    assert SUBJECTS.keys() <= commands.keys() | HINTS.keys()
    for meant in (meant for hints in HINTS.values() for meant in hints.values()):
        for page in re.findall(r"docs/\S+\.md", meant):
            assert (Path(__file__).parents[3] / page).exists()
        for path in re.findall(r"[:&] moot ([a-z ]+)", meant) if meant[0].isupper() else meant.split(", "):
            name, _, option = path.partition("--")
            params = commands[name.strip()].params
            assert not option or any(f"--{option}" in param.opts for param in params), path


def test_a_new_group_gets_the_usual_aliases():
    group = click.Group(commands=[click.Command(name) for name in ("list", "show", "new", "back")])
    found = [find_subcommand(group, "lifts", word) for word in ("ls", "view", "create", "cancel")]
    assert found == [["list"], ["show"], ["new"], None]


def test_a_verb_is_an_argument_in_a_script_or_after_two_hyphens(moot):
    Path("list").write_text("not a backup")
    assert moot("restore list")[0] == 2
    refused = moot("restore -- list")
    assert refused[0] == 1
    code, _, err = moot("restore list", is_terminal=False)
    assert code == 1
    assert err.endswith(f"The word 'list' is used as an argument.\n{refused[2]}")


def test_a_verb_after_an_alias_gets_a_hint(moot):
    assert "Did you mean moot invite?" in moot("council members add")[2]


def test_an_option_of_another_program_gets_a_hint_only_if_the_command_has_its_equivalent(moot):
    assert "--text" in moot("comment bench -m hello")[2]
    assert "--text" not in moot("key list -m hello")[2]


def test_an_option_is_suggested_by_spelling_only_after_a_slip(moot):
    assert "--seconds" in moot("show --secnods")[2]
    assert "--seconds" not in moot("show --comments")[2]


def test_a_subject_after_its_command_is_not_taken_for_a_council(moot):
    assert "Did you mean moot leave?" in moot("leave council")[2]


def test_reason_and_why_are_the_same_option(commands):
    options = [
        (one, param) for one in commands.values() for param in one.params if {"--reason", "--why"} & {*param.opts}
    ]
    assert {param.opts[0] for _, param in options} == {"--reason", "--why"}
    root = next(walk_commands())
    for command, param in options:
        for args in (["--why", "why"], ["--reason", "why"], ["--why=why"]):
            assert command.make_context(command.name, args, root, resilient_parsing=True).params[param.name] == "why"
