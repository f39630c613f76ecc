"""Repeat the command that a person has typed, with a correction."""

import shlex
from typing import Final

import click

_REPLACED_OPTIONS: Final = ("--in", "--deadline", "-c", "--council")


def repeat_with_span(council: str, span: str) -> str:
    """Return the running command, quoted for a shell, with `--in SPAN` in place of its own duration or deadline.

    council: the value for `-c`. It comes first, so that `name_council` adds none in the middle of a quoted text.
    """
    words = iter(click.get_current_context().meta["folkmoot.line"])
    kept = ["moot", "-c", council]
    arguments: list[str] = []
    for word in words:
        if word == "--":
            arguments = [word, *words]
        elif word in _REPLACED_OPTIONS:
            next(words, None)
        elif word.partition("=")[0] not in _REPLACED_OPTIONS:
            kept.append(word)
    return shlex.join([*kept, "--in", span, *arguments])
