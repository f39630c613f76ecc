"""Make the commands in a message say which council they mean, for a computer that has several."""

import re
from collections.abc import Callable
from typing import Final

_COMMAND: Final = re.compile(
    r"""(?<=[: ]\smoot )(?>"[^"]*"|(?<= )'[^'\n]*'|[^"\n])+?(?=(?<!\.)[.,;](?: |$)|\)| \(|$)"""
)
_HAS_COUNCIL: Final = re.compile(r" -c | --help| bafy")
"""Matches commands that need no `-c`. An id selects its council."""


def add_council_option(text: str, council: str, needs_council: Callable[[list[str]], bool]) -> str:
    """Append `-c` with a council's name or short id to each command that follows a colon or two spaces in a message.

    needs_council: given a command's words after `moot`, returns whether it is about that council.
    """

    def complete(match: re.Match[str]) -> str:
        is_needed = not _HAS_COUNCIL.search(match[0]) and needs_council(match[0].split())
        return f"{match[0]} -c {council}" if is_needed else match[0]

    return _COMMAND.sub(complete, text)
