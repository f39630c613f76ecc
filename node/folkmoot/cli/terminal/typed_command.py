"""Repeat the command that a person has typed, with a correction."""

import re
from collections.abc import Iterator, Sequence
from typing import Final

import click

from folkmoot.cli.terminal.advice import forget_council
from folkmoot.support.system.shell import quote_argument

_COUNCIL_OPTIONS: Final = ("-c", "--council")
_REPLACED_OPTIONS: Final = ("--in", "--deadline", *_COUNCIL_OPTIONS)
_NO_ITEM_OPTIONS: Final = frozenset({"--as", "--council", "--name", "--note", "--reason", "--text", "--title"})
"""The options that take free text, or say who acts and where."""


def repeat_with_span(council: str, span: str) -> str:
    """Return the running command, quoted for a shell, with `--in SPAN` in place of its own duration or deadline.

    council: the value for `-c`.
    """
    return _repeat(["-c", council], _REPLACED_OPTIONS, ["--in", span])


def repeat_with_council(council: str) -> str:
    """Return the running command, quoted for a shell, with this value for `-c`."""
    return _repeat([], _COUNCIL_OPTIONS, ["-c", council])


def repeat_with_option(option: str, value: str) -> str:
    """Return the running command, quoted for a shell, with this value for an option, or without it if that is empty."""
    return _repeat([], [option], [option, value] if value else [])


def _repeat(first: Sequence[str], replaced: Sequence[str], last: Sequence[str]) -> str:
    """Return the running command without the options `replaced` and their values, between `first` and `last`."""
    words = iter(get_typed_words())
    kept = list(first)
    arguments: list[str] = []
    for word in words:
        if word == "--":
            arguments = [word, *words]
        elif word in replaced:
            next(words, None)
        elif word.partition("=")[0] not in replaced:
            kept.append(word)
    return format_command([*kept, *last, *arguments])


def repeat_with_options(*options: str) -> str:
    """Return the running command, quoted for a shell, with more options."""
    return _repeat([], [], options)


def repeat_with_word(typed: str, exact: str) -> str | None:
    """Return the running command, quoted for a shell, with `exact` in place of `typed`. None if its place is unclear.

    typed: an argument, or a part of one between separators, as in `ben=2`, `ana,ben` and `--as ben@Mill`.
    """
    words = get_typed_words()
    pattern = re.compile(rf"(?:^|(?<=[=,:;@]))\s*({re.escape(typed)})\s*(?=$|[=,:;])")
    places = [
        (index, owner, match)
        for index, owner in enumerate(list_owners(words))
        for match in pattern.finditer(words[index])
        if owner not in _NO_ITEM_OPTIONS or (owner == "--as" and words[index].endswith(f"@{typed}"))
    ]
    places = [(index, owner, match) for index, owner, match in places if _is_whole_value(match)] or places
    # In `moot ballot open Roof --proposal Roof`, the argument is a new title.
    places = [(index, owner, match) for index, owner, match in places if owner] or places
    if len(places) != 1:
        return None
    index, _, match = places[0]
    words[index] = words[index][: match.start(1)] + exact + words[index][match.end(1) :]
    return format_command(words)


def _is_whole_value(match: re.Match[str]) -> bool:
    return re.sub(r"^--[\w-]+=", "", match.string) == match[1]


def get_typed_words() -> list[str]:
    """Return the words of the running command, without `moot`."""
    return list(click.get_current_context().meta["folkmoot.line"])


def list_owners(words: Sequence[str]) -> Iterator[str]:
    """Yield for each word the long name of the option whose value it has, or an empty text."""
    ctx = click.get_current_context()
    params = [*ctx.find_root().command.params, *ctx.command.params]
    options = [param for param in params if isinstance(param, click.Option) and not param.is_flag]
    names = {flag: max(option.opts, key=len) for option in options for flag in option.opts}
    previous = ""
    for word in words:
        yield names.get(previous) or names.get(word.partition("=")[0], "")
        previous = word


def format_command(words: Sequence[str]) -> str:
    """Quote the corrected words of the running command for a shell."""
    forget_council()  # The line chooses its council as it did before.
    return " ".join(["moot", *map(quote_argument, words)])
