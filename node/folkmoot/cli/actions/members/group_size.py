"""Ask how many people a new council expects, and derive from that how many must join before it can decide anything."""

import sys
from typing import Any

import click

from folkmoot.cli.terminal.formatting import pluralize, short_id
from folkmoot.cli.terminal.prompts import ask
from folkmoot.engine.councils.minimum_size import MAX_MEMBERS, MAX_MINIMUM_SIZE, compute_minimum_size
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilAnswer

__all__ = ["MAX_MEMBERS", "ask_group_size", "compute_minimum_size", "set_size_defaults", "suggest_refounding"]


def set_size_defaults(params: dict[str, Any], people: int) -> None:
    """Fill in the unset size options of the command that founds a council, given how many `people` are expected.

    `smallest`, the number of members needed before the council can decide, becomes about half of `people`, within fixed
    limits. `largest` becomes `MAX_MEMBERS`, and `reason` a note such as `12 people expected`. Raise `Refused` if more
    people are expected than the council can have.

    params: the command's options, which are changed in place.
    """
    if params["largest"] and people > params["largest"]:
        raise Refused("people", f"You expect {people} people, but --max allows only {params['largest']}. Raise --max.")
    if not params["largest"] and people > MAX_MEMBERS:
        raise Refused(
            "people",
            f"A council can have up to {MAX_MEMBERS} people, unless you allow more with --max. Or form several councils of people who know each other, and then a federation: moot council found --template federation",
        )
    params["smallest"] = params["smallest"] or compute_minimum_size(people)
    params["largest"] = params["largest"] or MAX_MEMBERS
    params["reason"] = params["reason"] or f"{pluralize(people, 'person', 'people')} expected"


def ask_group_size() -> int | None:
    """Ask at the terminal how many people there will be. Return None if there is no terminal."""
    if not (sys.stdin.isatty() and sys.stderr.isatty()):
        return None
    size: int = ask("About how many people will join", value_proc=_parse_group_size)
    return size


def _parse_group_size(text: str) -> int:
    """Parse the number of people that the user typed at the prompt. Raise `UsageError`, so that click asks again."""
    if not text.strip().isdecimal() or not 0 < int(text) <= MAX_MEMBERS:
        raise click.UsageError(f"Type a number from 1 to {MAX_MEMBERS}, such as 12.")
    return int(text)


def suggest_refounding(answer: CouncilAnswer) -> str | None:
    """Return the command that founds a council again for fewer people, or None if that is not necessary.

    It is suggested if a council waits for so many members that they may never join. Under older rules, it cannot
    even decide to lower that number.
    """
    if not answer.forming or answer.smallest <= MAX_MINIMUM_SIZE or answer.template == "federation":
        return None
    return f"moot council found --from {short_id(answer.council)} --people NUMBER"
