"""Print advice whose commands can be pasted, and name the council or data folder that was chosen among several."""

import re
import sys
from typing import Final

import click

from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_lines
from folkmoot.support.advised_commands import add_council_option
from folkmoot.support.system.shell import quote_argument

_CHOSEN: Final = "folkmoot.chosen"
_CHOSEN_HOME: Final = "folkmoot.chosen-home"
_HOME_COMMAND: Final = re.compile(
    r"(?:(?<=: )|(?<= '))moot "
    r"(restore|repair|verify|doctor|node \w+|backup FILE|gate (?:restored|list|close|backup FOLDER))\b"
)
"""Matches the start of a command that a backup, a restore or a repair advises."""
_BETWEEN_COUNCILS: Final = ("federation", "seat", "mandate", "review", "endorse")
_CHOICES: Final = re.compile(
    r"""(moot\ (?:[\w-]+\ |'[^']*'\ )+?)
    ( (?:[\w-]+\ ?\|\ ?)+[\w-]+                                          # yes | no
    | (?:"[^"]*"(?::|\ for\ every|\ \(best)|nothing:).+?(?=\ -c\ |\.\ |$)  # an example with its explanation
    )""",
    re.VERBOSE,
)
"""Matches a command up to its possible answers, as `describe_answer_format` and pending items write them."""


def is_read_at_terminal() -> bool:
    """Return whether all output goes to a terminal, and is not JSON."""
    ctx = click.get_current_context(silent=True)
    is_json = ctx is not None and ctx.ensure_object(CommandContext).as_json
    return not is_json and sys.stdout.isatty() and sys.stderr.isatty()


def make_pasteable(hint: str) -> str:
    """Give a line of their own to commands that stand side by side, and to a command's choices.

    A shell would read `yes | no` as a pipeline, and run the command with `yes`.
    """
    new_line = "\n" + " " * (len(hint) - len(hint.lstrip(" ")))
    hint = re.sub(r"(?<=\S) {6}(?=moot )", new_line, hint)
    if (match := _CHOICES.search(hint)) is None:
        return hint
    choices = match[2] if '"' in match[2] else " or ".join(re.sub(r" ?\| ?", ", ", match[2]).rsplit(", ", 1))
    return _CHOICES.sub(r"\1CHOICE", hint) + f"{new_line}  CHOICE is {choices}."


def quote_words(text: str) -> str:
    """Return a member's words as one shell argument. A space before a leading `-` keeps it from being an option."""
    words = clean_text(text)
    return quote_argument(f" {words}" if words.startswith("-") else words)


def remember_council(council: str) -> None:
    """Record what follows `-c` for the first council that the running command chooses among several."""
    if (ctx := click.get_current_context(silent=True)) is not None:
        ctx.meta.setdefault(_CHOSEN, council)


def forget_council() -> None:
    """Keep `name_council` from changing a refusal whose commands are complete."""
    click.get_current_context().meta.pop(_CHOSEN, None)


def name_council(text: str, *, is_refusal: bool = False) -> str:
    """Add `-c` to the commands in a message, if a council was chosen among several.

    is_refusal: whether to leave out the commands that a refusal often means for another council.
    """
    ctx = click.get_current_context(silent=True)
    if ctx is None or _CHOSEN not in ctx.meta:
        return text

    def needs_council(words: list[str]) -> bool:
        command: click.Command | None = ctx.find_root().command
        for word in words:
            if isinstance(command, click.Group):
                command = command.get_command(ctx, word)
        options = set() if command is None else {param.name for param in command.params}
        return "council" in options and not (is_refusal and words[0] in _BETWEEN_COUNCILS and "list" not in words)

    return add_council_option(text, ctx.meta[_CHOSEN], needs_council)


def remember_home(moot: str, start: str) -> None:
    """Record how to reach the data folder that the running command has chosen among several.

    moot, start: what to type in place of `moot`, and of `moot node start`.
    """
    click.get_current_context().meta[_CHOSEN_HOME] = (moot, start)


def name_home(text: str) -> str:
    """Make the commands in a message act on the data folder that was chosen among several, if one was."""
    ctx = click.get_current_context(silent=True)
    if ctx is None or _CHOSEN_HOME not in ctx.meta:
        return text
    moot, start = ctx.meta[_CHOSEN_HOME]
    return _HOME_COMMAND.sub(lambda match: start if match[1] == "node start" else f"{moot} {match[1]}", text)


def print_advice(line: str) -> None:
    """Print a line with commands for the chosen council or folder. Longer texts by members do not belong in it."""
    print_lines(name_home(name_council(line)))
