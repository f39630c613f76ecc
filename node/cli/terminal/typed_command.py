"""Repeat the command that a person has typed, with a correction."""

import shlex
from collections.abc import Sequence
from typing import Final

import click

_REPLACED_OPTIONS: Final = ("--in", "--deadline", "-c", "--council")


def repeat_with_span(council: str, span: str) -> str:
    """Return the running command, quoted for a shell, with `--in SPAN` in place of its own duration or deadline.

    council: the value for `-c`. It comes first, so that `name_council` adds none in the middle of a quoted text.
    """
    return _repeat(["-c", council], _REPLACED_OPTIONS, ["--in", span])


def repeat_with_option(option: str, value: str) -> str:
    """Return the running command, quoted for a shell, with this value for an option, or without it if that is empty."""
    return _repeat([], [option], [option, value] if value else [])


def repeat_with_flag(flag: str) -> str:
    """Return the running command, quoted for a shell, with one more option that takes no value."""
    return _repeat([], [], [flag])


def _repeat(first: Sequence[str], replaced: Sequence[str], last: Sequence[str]) -> str:
    """Return the running command without the options `replaced` and their values, between `first` and `last`."""
    words = iter(click.get_current_context().meta["folkmoot.line"])
    kept = ["moot", *first]
    arguments: list[str] = []
    for word in words:
        if word == "--":
            arguments = [word, *words]
        elif word in replaced:
            next(words, None)
        elif word.partition("=")[0] not in replaced:
            kept.append(word)
    return shlex.join([*kept, *last, *arguments])
