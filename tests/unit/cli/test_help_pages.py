"""Tests: the help page of a command explains its arguments, its terms and its JSON output."""

import re

import click
import pytest

from folkmoot.cli.terminal.help_pages import JsonPart, describe_json_output, format_short_page
from scripts.command_tree import walk_commands


def get_page(path: str) -> str:
    return next(ctx for ctx in walk_commands(200) if ctx.command_path == path).get_help()


@pytest.mark.slow
def test_every_page_explains_its_arguments_and_uses_the_pages_terms() -> None:
    for ctx in walk_commands(200):
        below_usage = ctx.get_help().partition("\n\n")[2]
        assert not re.search(r"(?i)(common|member)\s+council|seat\s+(invite|join|leave)", below_usage), ctx.command_path
        for parameter in ctx.command.params:
            if isinstance(parameter, click.Argument) and not isinstance(parameter.type, click.Choice):
                name = re.findall(r"[A-Z][A-Z-]*", parameter.make_metavar(ctx))[0]
                assert re.search(rf"(?m)^  {name}\b|the {name}\b", below_usage), f"{ctx.command_path} {name}"


def test_every_short_page_has_fewer_than_500_words() -> None:
    _, *commands = walk_commands(80)
    for ctx in commands:
        page = format_short_page(ctx)
        assert len(page.split()) < 500, f"add `Details:` or `Main options:` to the docstring of {ctx.command_path}"
        main_options = (ctx.command.help or "").partition("Main options:")[2].partition(".")[0]
        for name in re.findall(r"--[\w-]+", main_options):
            assert f"\n  {name} " in page, ctx.command_path


def test_a_page_defines_only_the_terms_that_it_uses() -> None:
    terms = get_page("moot mandate stand").partition("\nTerms:\n")[2].partition("\n\n")[0]
    assert [line.split("  ")[1] for line in terms.splitlines()] == ["delegate", "federation"]
    assert "Terms:" not in get_page("moot node")  # its description defines "node"


def test_common_options_follow_the_commands_own() -> None:
    own, _, common = get_page("moot invite").partition("\nOptions:\n")[2].partition("\nCommon options:\n")
    assert "--uses N" in own
    assert "[default: 1; allowed: 1 to 50]" in own
    assert "--council" not in own
    assert "--council" in common


def test_a_page_says_where_its_json_type_is_described() -> None:
    assert get_page("moot remove").endswith(
        "Output with --json:\n  One MotionAnswer object.\n  For the fields of MotionAnswer objects, see docs/reference/json.md."
    )


def test_json_keys_are_read_from_the_docstring() -> None:
    text = (
        "Do it.\n\nJSON:\n    one: A note\n        on two lines.\nWith --all, the fields are:\n    two: Such as a: b."
    )
    assert describe_json_output(click.Command("do", help=text)) == [
        JsonPart("One object with these fields:", [("one", "A note on two lines.")]),
        JsonPart("With --all, the fields are:", [("two", "Such as a: b.")]),
    ]
    short = click.Command("do", help="Do it.\n\nJSON: one, two.")
    assert describe_json_output(short) == [JsonPart("One object with these fields: one, two.", [])]
    assert describe_json_output(click.Command("do", help="Do it.")) == []


def test_new_commands_name_a_type_for_their_json() -> None:
    """Nothing compares the keys that a docstring lists with those that its command prints.
    This number may only shrink.
    """
    outputs = [describe_json_output(ctx.command) for ctx in walk_commands()]
    in_prose = sum(any(part.keys or "these fields" in part.introduction for part in parts) for parts in outputs)
    assert in_prose <= 144, (
        "print a Struct of node/folkmoot/views/schemas/, and end the docstring with `JSON: the NameAnswer.`"
    )


def test_no_top_level_command_is_added() -> None:
    moot, *commands = walk_commands()
    assert sum(ctx.parent is moot for ctx in commands) <= 60, "make it a subcommand of an existing command"
