"""Generate docs/reference/moot.md from the help pages. What many of them repeat is explained once."""

import re
import textwrap
from collections import Counter
from typing import NamedTuple

import click

from scripts.command_tree import walk_commands
from scripts.links import ROOT

__all__ = ["COMMANDS", "command_reference", "escape_markdown"]

COMMANDS = ROOT / "docs" / "reference" / "moot.md"
_UNWRAPPED = 10_000
_MIN_SHARING_COMMANDS = 3
_SIGNING_OPTIONS = ("`--council`", "`--passphrase-fd`", "`--offline`", "`--dry-run`", "`--json`")
_HEAD = """# The command `moot`

`make docs` writes this page from what `--help` says. The exit code is 0 if a command is done, 1 if it was refused (the reason is on stderr), and 2 for wrong usage.
For scripts, see [what `--json` prints](json.md) and [the error rules](errors.md)."""

_Row = tuple[str, str]


class _HelpPage(NamedTuple):
    path: str
    usage: str
    description: str
    sections: dict[str, list[_Row]]

    @property
    def options(self) -> list[_Row]:
        return [*self.sections.get("Options", ()), *self.sections.get("Common options", ())]


def command_reference() -> str:
    """Return the text of docs/reference/moot.md."""
    pages = [_parse_help(context) for context in walk_commands(_UNWRAPPED)]
    common: dict[str, _Row] = {}
    for row, count in Counter(row for page in pages for row in page.options).most_common():
        if count >= _MIN_SHARING_COMMANDS:
            common.setdefault(_name_option(row), row)
    parts = [
        _HEAD,
        "## Common options",
        'Every command has `--help`. Each command lists the other common options that it takes after "Also".',
        f"The **signing options** are {', '.join(_SIGNING_OPTIONS)}.",
        _format_rows([row for _, row in sorted(common.items())]),
        "## Terms",
        _format_rows(sorted({row for page in pages for row in page.sections.get("Terms", ())}), "**"),
    ]
    for page in pages:
        parts += _format_command(page, set(common.values()))
    return (
        "\n\n".join(filter(None, parts)).replace('"Output with --json" below', "[its keys](json.md#by-command)") + "\n"
    )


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


def _format_command(page: _HelpPage, common: set[_Row]) -> list[str]:
    """Return the paragraphs about one command. Its subcommands follow it, so only `moot` itself lists them."""
    parts = [f"{'##' if page.path.count(' ') < 2 else '###'} {page.path}"]
    if page.usage not in (page.path, f"{page.path} COMMAND [ARGS]..."):
        parts.append(f"`{page.usage}`")
    for block in re.findall(r"(?m)(?:^ +\S.*\n?)+|^\S.*", page.description):
        is_example = block.startswith((" ", "moot "))
        parts.append(f"```text\n{textwrap.dedent(block).rstrip()}\n```" if is_example else escape_markdown(block))
    own = [row for row in page.options if row not in common]
    parts.append(_format_rows([*page.sections.get("Arguments", ()), *own]))
    if shared := [f"`{name}`" for row in page.options if row in common and (name := _name_option(row)) != "--help"]:
        if set(_SIGNING_OPTIONS) <= set(shared):
            shared = [*(name for name in shared if name not in _SIGNING_OPTIONS), "signing options"]
        parts.append(f"[Also](#common-options): {', '.join(shared)}.")
    if page.path == "moot":
        for heading, rows in page.sections.items():
            if heading != "Options":
                parts.append(f"**{heading}:** {', '.join(f'[{name}](#moot-{name})' for name, _ in rows)}.")
    return parts


def _name_option(row: _Row) -> str:
    """Return the first long name of an option."""
    names = row[0].replace(",", "").split()
    return next((name for name in names if name.startswith("--")), names[0])


def _format_rows(rows: list[_Row], mark: str = "`") -> str:
    return "\n".join(f"- {mark}{name}{mark}: {escape_markdown(' '.join(text.split()))}" for name, text in rows)
