"""Why this node's teller holds back the close of a ballot, for the pages and commands."""

from typing import Final, Literal, NamedTuple, TypeAlias

WaitReason: TypeAlias = Literal["gate", "connection", "successors", "listening"]
CLOSING_TIME_MS: Final = 5_000
"""How long an undisturbed close may take to arrive. No one is told of overtime before that."""


class CountWait(NamedTuple):
    """What a sole teller waits for after a ballot's deadline.

    reason: `gate` for the phones' gateway, `connection` for anyone outside the local network, and `successors` for the
        tellers that have replaced it. With `listening`, it can be reached, and stays open for a few more minutes.
    until: when the wait ends at the latest, in ms since 1970. With `listening`, when it ends if nothing breaks again.
    """

    reason: WaitReason
    until: int
