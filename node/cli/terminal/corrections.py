"""Offer the running command again, once for each reading of an unclear argument."""

from collections.abc import Collection, Sequence

import click

from node.cli.terminal.advice import forget_council
from node.support.system.shell import quote_argument


def offer_corrections(typed: str, corrections: Sequence[str], options: Collection[str] = ()) -> str:
    """Return the end of a refusal that repeats the running command once for each correction of an argument.

    It is empty if there are no corrections, or if the text was not on the command line, as after a prompt.

    options: those whose value `typed` can be. Equal values of other options stay.
    """
    words: list[str] = click.get_current_context().meta["folkmoot.line"]
    place = _locate_value(words, typed, options)
    if place is None or not corrections:
        return ""
    forget_council()  # The line chooses its council as it did before.
    option = words[place].removesuffix(typed)
    lines = (["moot", *words[:place], option + correction, *words[place + 1 :]] for correction in corrections)
    advice = "If you mean this, type:" if len(corrections) == 1 else "Type the one that you mean:"
    return "\n  ".join([advice, *(" ".join(map(quote_argument, line)) for line in lines)])


def _locate_value(words: Sequence[str], value: str, options: Collection[str]) -> int | None:
    """Return the index of the last word that gives `value` as an argument, or to one of `options`."""
    ctx: click.Context | None = click.get_current_context()
    others = set[str]()
    while ctx is not None:
        valued = (param for param in ctx.command.params if isinstance(param, click.Option) and not param.is_flag)
        others.update(name for param in valued for name in param.opts if name not in options)
        ctx = ctx.parent
    joined = {f"{option}={value}" for option in options}
    for index in reversed(range(1, len(words))):
        if words[index] in joined or (words[index] == value and words[index - 1] not in others):
            return index
    return None
