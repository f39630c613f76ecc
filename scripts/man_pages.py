"""Write the man pages of `moot` from its help: `python -m scripts.man_pages FOLDER`.

There is one page for `moot`, and one for each top-level command, such as `moot-ballot`, with all its subcommands.
"""

import re
import sys
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path, PurePath
from textwrap import dedent
from typing import Final

import click

from folkmoot.support.build import get_version
from folkmoot.support.manual import MANUAL, locate_pages
from scripts.command_tree import walk_commands

__all__ = ["build_man_pages"]

_WIDTH: Final = 72  # `man` indents by seven columns.
_ESCAPES: Final = {"\\": r"\e", "-": r"\-", "'": r"\(aq", "`": r"\(ga", "~": r"\(ti", "^": r"\(ha"}
"""Characters that roff would interpret, or replace with typographic ones that a shell does not understand."""


def build_man_pages(manual: PurePath) -> dict[str, str]:
    """Return the name of each page's file, such as `moot-ballot.1`, and its text in roff.

    manual: the folder of the manual on the computer where the pages will be read.
    """
    pages = {
        name: list(contexts)
        for name, contexts in groupby(walk_commands(_WIDTH), lambda context: "-".join(context.command_path.split()[:2]))
    }
    return {
        f"{name}.1": "\n".join(_format_page(name, contexts, list(pages)[1:] if name == "moot" else ["moot"], manual))
        + "\n"
        for name, contexts in pages.items()
    }


def _format_page(name: str, contexts: list[click.Context], related: list[str], manual: PurePath) -> Iterator[str]:
    first, *subcommands = contexts
    yield f'.TH {_escape(name.upper())} 1 "" "Folkmoot {get_version()}" "Folkmoot manual"'
    yield from (".SH NAME", rf"{_escape(name)} \- {_escape(first.command.get_short_help_str(200).rstrip('.'))}")
    yield from _format_help(first, manual, is_main=True)
    for context in subcommands:
        yield f'.SH "{_escape(context.command_path)}"'
        yield from _format_help(context, manual, is_main=False)
    yield from ('.SH "SEE ALSO"', ".na", ".nh")
    yield ",\n".join(f".BR {_escape(page)} (1)" for page in related)


def _format_help(context: click.Context, manual: PurePath, *, is_main: bool) -> Iterator[str]:
    """Yield the lines for one command's help. Its headings become sections of the page,
    or of a subcommand's section.
    """
    usage, _, rest = locate_pages(context.get_help(), manual).partition("\n\n")
    description, *sections = re.split(r"(?m)^(\S.*):$", rest)
    parts = [("Synopsis", " ".join(usage.split()[1:])), ("Description", description)]
    for heading, text in [*parts, *zip(sections[::2], sections[1::2], strict=True)]:
        yield f'.SH "{_escape(heading.upper())}"' if is_main else f'.SS "{_escape(heading)}"'
        yield from (".nf", *(rf"\&{_escape(line)}" for line in dedent(text).strip("\n").splitlines()), ".fi")


def _escape(text: str) -> str:
    return "".join(_ESCAPES.get(char) or (char if char.isascii() else rf"\[u{ord(char):04X}]") for char in text)


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        raise SystemExit(__doc__)
    folder = Path(sys.argv[1])
    folder.mkdir(parents=True, exist_ok=True)
    for file, page in build_man_pages(MANUAL).items():
        (folder / file).write_text(page)
