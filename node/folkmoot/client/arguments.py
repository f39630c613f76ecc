"""Check and convert the ids, durations and thresholds that programs pass to the library."""

import re
from collections.abc import Sequence
from datetime import timedelta
from typing import TypeAlias

from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import parse_duration

Duration: TypeAlias = timedelta | str
"""A length of time. As text, it is written as for commands, such as `"90s"` or `"3d"`."""
Share: TypeAlias = str | Sequence[str | int]
"""A threshold, written as for commands (`"at_least:2/3"`) or as the API gives it (`["at_least", 2, 3]`)."""


def read_id(value: object) -> str:
    """Return an id for use in a path. Raise `Refused` if it could change the path. The node checks the rest."""
    if isinstance(value, str) and re.fullmatch(r"[A-Za-z0-9]+", value):
        return value
    raise Refused("operation-text", f"{value!r} is not an id. Ids have 59 characters and start with 'bafyrei'.")


def read_duration(value: object, name: str) -> int:
    """Return a `Duration` in seconds, rounded up. Raise `Refused` for a negative one, and for anything else.

    name: the argument's name, for the error.
    """
    if isinstance(value, timedelta) and value >= timedelta(0):
        return -(-value // timedelta(seconds=1))
    message = f"`{name}` has to be a timedelta that is not negative, or a text such as '90s' or '3d', not {value!r}."
    if not isinstance(value, str):
        raise Refused("duration", message)
    try:
        return parse_duration(value)
    except Refused as refused:
        raise Refused("duration", message) from refused


def read_wait(value: float | Duration, name: str) -> float:
    """Do what `read_duration` does, but also take a number of seconds, as is usual for timeouts."""
    return value if isinstance(value, int | float) else read_duration(value, name)


def read_threshold(value: object, name: str) -> list[str | int]:
    """Return a `Share` in the form `["at_least", 2, 3]`. Raise `Refused` for anything else.

    name: the argument's name, for the error.
    """
    text = "{}:{}/{}".format(*value) if isinstance(value, list | tuple) and len(value) == 3 else value
    if not isinstance(text, str) or (share := parse_share(text)) is None:
        raise Refused(
            "threshold", f"`{name}` has to be a share such as 'at_least:2/3' or 'more_than:1/2', not {value!r}."
        )
    return share


def parse_share(text: str) -> list[str | int] | None:
    """Parse `at_least:2/3` into `["at_least", 2, 3]`. Return None if the text is not a share.

    Raises `Refused` for a fraction with a 0.
    """
    match = re.fullmatch(r"(at_least|more_than):(\d{1,99})/(\d{1,99})", text)
    if match is None:
        return None
    if not int(match[2]) or not int(match[3]):
        raise Refused(
            "threshold",
            f"{text!r} cannot be a threshold: both numbers have to be 1 or more. If one person is enough, write a very small share, such as at_least:1/1000000.",
        )
    return [match[1], int(match[2]), int(match[3])]
