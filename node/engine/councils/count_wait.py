"""Why this node's teller holds back the close of a ballot, for the pages and commands."""

from typing import Literal, NamedTuple


class CountWait(NamedTuple):
    """What a sole teller that is cut off waits for, and until when at the latest, in ms since 1970."""

    reason: Literal["gate", "communes"]
    until: int
