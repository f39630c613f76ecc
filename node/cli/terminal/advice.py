"""Print advice whose commands are about the council that the running command has chosen among several."""

from typing import Final

import click

from node.cli.terminal.formatting import print_wrapped
from node.support.advised_commands import add_council_option

_CHOSEN: Final = "folkmoot.chosen"
_BETWEEN_COUNCILS: Final = ("seat", "mandate", "review", "endorse")


def remember_council(council: str) -> None:
    """Record what follows `-c` for the first council that the running command chooses among several."""
    if (ctx := click.get_current_context(silent=True)) is not None:
        ctx.meta.setdefault(_CHOSEN, council)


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


def print_advice(line: str) -> None:
    """Print a line with commands for the chosen council. Longer texts by members do not belong in it."""
    print_wrapped(name_council(line))
