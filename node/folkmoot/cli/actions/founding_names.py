"""Ask a founder for the council's name, which she may have typed where the first members' names belong."""

from collections.abc import Sequence

import click

from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.cli.terminal.prompts import ask, ask_yes_no


def ask_council_name(caller: CommandContext, words: Sequence[str]) -> tuple[str, tuple[str, ...]]:
    """Return the name, and those of the command's arguments (`words`) that are first members.

    A word gets a new key only if she confirms that it is a person.
    """
    known = {name.casefold() for name in caller.keystore().names()}
    offered = words[0] if len(words) == 1 and words[0].casefold() not in known else None
    name: str = ask("The council's name", offered, value_proc=_parse_name)
    for count in range(1, len(words) + 1):
        if " ".join(words[:count]).casefold() == name.casefold():
            words = words[count:]
            break
    if all(word.casefold() in known for word in words):
        return name, tuple(words)
    are_people = ask_yes_no(
        f"Are these its first members, who are all at this computer: {clean_text(', '.join(words))}?"
    )
    return name, tuple(words) if are_people else ()


def _parse_name(text: str) -> str:
    if not text.strip():
        raise click.UsageError("Type a name, such as Mill Street.")
    return text.strip()
