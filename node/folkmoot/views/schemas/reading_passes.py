"""The API's type for a delegate's reading pass."""

from typing import Literal

from folkmoot.views.schemas.base import Answer

ReadingState = Literal["needed", "waiting", "reading", "outdated", "refused"]


class ReadingAnswer(Answer, frozen=True):
    """A council whose log this node can only get with a delegate's reading pass.

    child, child_name: the council that she represents there.
    person, device: her key, and the one with which she signs there.
    node: this node's key.
    state: `needed` without a pass, `waiting` for the log, `reading`, `outdated` if other nodes have to be upgraded, or
        `refused` if later passes have replaced this one.
    message: the state in a sentence.
    issued, until: the times for a new pass, in ms since 1970.
    """

    council: str
    """The id of the council whose log is to be read."""
    name: str
    """That council's name."""
    child: str
    child_name: str
    person: str
    device: str
    node: str
    state: ReadingState
    message: str
    issued: int
    until: int
