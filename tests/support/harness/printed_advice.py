"""Find the `moot` commands in a message, and read them with the real parser."""

import re
import shlex

import click

from folkmoot import command_line as cli

VALUE = "VALUE"
"""Stands for a value that the program fills in."""
_COMMAND = re.compile(
    r"""`(moot [^`]+)`|'(moot [^']+)'|“(moot [^”]+)”"""
    r"""|(?:^|: |  |\(|\b(?:type|Type|or|then|with|sudo) )(moot (?:"[^"\n]*"|'[^'\n]*'|[^\n])+?)"""
    r"""(?=(?<!\.)[.,;:](?: |$)|\)|  | \(| [|<>#&]| or | and |$)""",
    re.MULTILINE,
)


def find_commands(text: str) -> list[str]:
    """Return the commands that a message quotes or recommends."""
    return [" ".join(match[match.lastindex].split()) for match in _COMMAND.finditer(re.sub(r"\\\n *", "", text))]


def parse_command(line: str) -> tuple[click.Command, dict[str, object]]:
    """Return the command that a line calls and its options as typed, without running anything.

    Raise `UsageError` if the parser refuses it. A word in capitals passes as any value.
    """
    words = [word for word in shlex.split(line.replace("moot ...", "moot COMMAND"))[1:] if word not in ("...", "…")]
    command, context, typed = cli.moot, None, {}
    while True:
        context = click.Context(command, context, **command.context_settings)
        if command.name == "endorse" and words and words[0] not in command.commands:
            words = ["answer" if {"yes", "no"} & set(words) else "list" if words[0][0] == "-" else "show", *words]
        values, words, given = command.make_parser(context).parse_args(words)
        values = {name: value for name, value in values.items() if isinstance(value, str | tuple | list | bool)}
        typed |= values
        for param in given:
            value = values.get(param.name)
            if (
                isinstance(value, str)
                and value == value.lower()
                and not isinstance(param.type, click.Path | click.File)
            ):
                param.type.convert(value, param, context)
        if not isinstance(command, click.Group) or not words or words[0].isupper() or words[0] == "help":
            break
        _, command, words = command.resolve_command(context, words)
    if not isinstance(command, click.Group) and set(words) - {VALUE}:
        raise click.UsageError(f"Unexpected arguments: {words}")
    return command, typed
