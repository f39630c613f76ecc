"""The API's requests and answers about councils that this computer hosts."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class HostedCouncil(Answer, frozen=True):
    """What a server's administrator sees of a hosted council: its address, last use, and whether it is open or blocked.

    Its name and all of its content are excluded.
    """

    address: str
    since: int
    """The time at which the council was started, in ms."""
    used: int
    """The day on which a member last used the council, in ms."""
    people: int
    """0 if no one has founded the council yet, 1 if it has one member, 2 if it has more.
    The exact number is not shown.
    """
    awake: bool
    """True if the council's process is running, because someone uses it or a vote is about to end."""
    state: Literal["open", "closed", "blocked", "moved"]
    """`closed`: members can only download everything. `blocked`: no one can read anything.

    `moved`: phones are sent to a computer of the group's own, and this server only keeps a copy for a while.
    """
    reason: str
    """Why the administrator has closed or blocked the council; empty if it is open."""
    until: int | None
    """The time at which a closed or blocked council will be deleted, in ms."""


class HostAnswer(Answer, frozen=True):
    """The councils that this server hosts.

    link: the address at which people create a new council.
    most: the maximum number of councils.
    problems: what the administrator has to fix, in sentences.
    """

    link: str
    most: int
    problems: list[str]
    councils: list[HostedCouncil]


class HostedCouncilName(Answer, frozen=True):
    """The address of a hosted council, or only the part before the host's domain."""

    name: str


class MoveRequest(Answer, frozen=True):
    """A request to let a hosted council move to a computer of the group's own.

    name: the council's address, or only the part before the host's domain.
    done: whether it has moved already, which a server that was restored from a backup does not know.
    """

    name: str
    done: bool = False


class ShutRequest(Answer, frozen=True):
    """A request to close a hosted council (members can then only download its data) or to block all access to it.

    name: the council's address, or only the part before the host's domain.
    reason: the explanation for its members.
    """

    name: str
    reason: str


class StartLinkAnswer(Answer, frozen=True):
    """The link with which people create a new council on this server."""

    link: str


class ConfirmedTime(Answer, frozen=True):
    """A request with which the administrator confirms that the server's clock is right.

    shown: the time that the administrator saw, in ms.
    """

    shown: int
