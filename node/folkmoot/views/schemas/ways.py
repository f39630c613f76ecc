"""The API's requests and answers about the ways in to a council's nodes, and what these depend on."""

from typing import Literal

from msgspec import field

from folkmoot.views.schemas.base import Answer


class WaysAsked(Answer, frozen=True):
    """A change to assume when testing a council's ways in. Without one, the answer is about the present."""

    tellers: list[str] | None = None
    """The PeerIds of the nodes that would count instead of the present tellers."""
    quorum: int | None = None
    """How many tellers would have to agree."""
    leaving: str | None = None
    """The id of a member council that would leave."""
    newcomer: bool = False
    """Whether a home in another network would join."""


class WayLine(Answer, frozen=True):
    """The result of a handshake with a node at one host name or IP address."""

    home: str
    node: str
    host: str
    gate: str | None
    """The gate's domain, if the handshake succeeded through one."""
    works: bool
    answers: bool
    """Whether anything accepted the connection. A gate does so even if the node is off."""


class SinglePointLine(Answer, frozen=True):
    """A home or a gate on which others depend."""

    kind: Literal["home", "gate"]
    name: str
    stops: bool
    """Whether the council decides nothing without it."""
    cut_off: list[str]
    """The other homes that reach too few tellers without it."""


class WaysAnswer(Answer, frozen=True):
    """A council's ways in and single points of failure, as tested from this node."""

    name: str
    state: Literal["works", "stopped", "untested", "local"]
    """`stopped`: this node reaches too few tellers. `untested`: no proven way connects enough of them. `local`: the
    council has only this node.
    """
    tellers: int
    single_points: list[SinglePointLine]
    ways: list[WayLine]
    absent: list[str]
    """The homes of the tellers that cannot be reached. They count as off."""
    untried: list[str] = field(default_factory=list)
    """The proposed tellers in `absent` that were not tried. They may work, although the other fields assume not."""
