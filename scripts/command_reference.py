"""Generate docs/reference/moot.md and moot/ from the help pages. What many of them repeat is explained once."""

import re
import textwrap
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import click

from folkmoot import command_line as cli
from scripts.command_tree import walk_commands
from scripts.links import ROOT
from scripts.reference_pages import Entries, name_page, split_reference

__all__ = ["COMMANDS", "command_reference", "escape_markdown", "format_description"]

COMMANDS = ROOT / "docs" / "reference" / "moot.md"
_UNWRAPPED = 10_000
_MIN_SHARING_COMMANDS = 3
_SIGNING_OPTIONS = ("`--council`", "`--passphrase-fd`", "`--offline`", "`--dry-run`", "`--json`")
_HEAD = """# The command `moot`

`make docs` writes this page from what `moot help COMMAND` says. For scripts, see [the exit codes](../guides/scripting.md#exit-codes), [what `--json` prints](json.md) and [the error rules](errors.md)."""

_Row = tuple[str, str]


class _HelpPage(NamedTuple):
    path: str
    usage: str
    description: str
    sections: dict[str, list[_Row]]

    @property
    def options(self) -> list[_Row]:
        return [*self.sections.get("Options", ()), *self.sections.get("Common options", ())]


def command_reference() -> dict[Path, str]:
    """Return the text of the overview, and of one page for each heading of `moot help all`."""
    pages = [_parse_help(context) for context in walk_commands(_UNWRAPPED)]
    common: dict[str, _Row] = {}
    for row, count in Counter(row for page in pages for row in page.options).most_common():
        if count >= _MIN_SHARING_COMMANDS:
            common.setdefault(_name_option(row), row)
    subjects: dict[str, list[str]] = {subject: [] for subject in cli.COMMANDS}
    entries = Entries()
    for page in pages[1:]:
        subjects[_find_subject(page)] += _format_command(page, set(common.values()), entries)
    parts = [
        _HEAD,
        "\n".join(map(_list_commands, subjects)),
        *_format_command(pages[0], set(common.values()), entries),
        "## Common options",
        'Every command has `--help`. Each command lists the other common options that it takes after "Also".',
        f"The **signing options** are {', '.join(_SIGNING_OPTIONS)}.",
        _format_rows([row for _, row in sorted(common.items())]),
        "## Terms",
        _format_rows(sorted({row for page in pages for row in page.sections.get("Terms", ())}), "**"),
    ]
    introduction = "`make docs` writes this page from `moot help COMMAND`. See also [all commands](moot.md)."
    return split_reference(COMMANDS, "\n\n".join(filter(None, parts)), "Commands", subjects, introduction)


def format_description(description: str) -> Iterator[str]:
    """Yield the paragraphs, list items and examples of an unwrapped help text in Markdown."""
    for block in re.findall(r"(?m)^(?:-|\d+\.) .*(?:\n +\S.*)*|(?:^ +\S.*\n?)+|^\S.*", description):
        if marker := re.match(r"(-|\d+\.) ", block):
            # A line that begins below the item's text continues it. One that is indented further is an example.
            margin = " " * marker.end()
            item = textwrap.dedent(margin + block[marker.end() :])
            parts = format_description(re.sub(r"(?m)^\S.*(\n\S.*)+", lambda lines: lines[0].replace("\n", " "), item))
            yield marker[0] + textwrap.indent("\n\n".join(parts), margin).lstrip()
        elif block.startswith((" ", "moot ")):
            yield f"```text\n{textwrap.dedent(block).rstrip()}\n```"
        else:
            yield escape_markdown(block)


def escape_markdown(text: str) -> str:
    """Escape what Markdown would take for formatting, except code in backticks."""
    return re.sub(r"(`[^`]*`)|[<*\\]|\b_", lambda match: match[1] or f"\\{match[0]}", text)


def _parse_help(context: click.Context) -> _HelpPage:
    start, *rest = re.split(r"(?m)^(\S.*):\n", context.get_help())
    usage, _, description = start.partition("\n")
    # Click puts the description of a long option on a line of its own.
    rows = [re.findall(r"(?m)^  (\S.*?)(?: {2,}|\n {3,})(\S.*)", section) for section in rest[1::2]]
    return _HelpPage(
        context.command_path,
        usage.removeprefix("Usage: ").replace(" [OPTIONS]", ""),
        textwrap.dedent(description).strip(),
        dict(zip(rest[::2], rows, strict=True)),
    )


def _find_subject(page: _HelpPage) -> str:
    """Return the heading under which `moot help all` lists a command, or "" for `moot` itself."""
    return next((subject for subject, names in cli.COMMANDS.items() if set(page.path.split()[1:2]) & set(names)), "")


def _format_command(page: _HelpPage, common: set[_Row], entries: Entries) -> list[str]:
    """Return the paragraphs about one command. They do not list its subcommands, which follow it."""
    parts = [f"{'##' if page.path.count(' ') < 2 else '###'} {page.path}"]
    if page.usage not in (page.path, f"{page.path} COMMAND [ARGS]..."):
        parts.append(f"`{page.usage}`")
    parts += format_description(page.description)
    own = [row for row in page.options if row not in common]
    link = f"[`{page.path}`]({name_page(COMMANDS, _find_subject(page))}#{page.path.replace(' ', '-')})"
    rows = [*page.sections.get("Arguments", ()), *own]
    parts.append(entries.format(link, [(name, f": {_format_text(text)}") for name, text in rows]))
    common_names = [_name_option(row) for row in page.options if row in common]
    shared = [f"`{name}`" for name in common_names if name != "--help"]
    if shared:
        if set(_SIGNING_OPTIONS) <= set(shared):
            shared = [*(name for name in shared if name not in _SIGNING_OPTIONS), "signing options"]
        parts.append(f"[Also](moot.md#common-options): {', '.join(shared)}.")
    return parts


def _list_commands(subject: str) -> str:
    page = name_page(COMMANDS, subject)
    return f"- **[{subject}]({page}):** {', '.join(f'[{name}]({page}#moot-{name})' for name in cli.COMMANDS[subject])}."


def _name_option(row: _Row) -> str:
    """Return the first long name of an option."""
    names = row[0].replace(",", "").split()
    return next((name for name in names if name.startswith("--")), names[0])


def _format_rows(rows: list[_Row], mark: str = "`") -> str:
    return "\n".join(f"- {mark}{name}{mark}: {_format_text(text)}" for name, text in rows)


def _format_text(text: str) -> str:
    return escape_markdown(" ".join(text.split())).replace(
        '"Output with --json" below', "[its keys](json/by-command.md)"
    )
