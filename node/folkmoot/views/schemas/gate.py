"""The API's requests and answers about gateways, public servers that lend host names to groups' web servers."""

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.hosting import HostAnswer


class NameLine(Answer, frozen=True):
    """A host name that this gateway lends to a group's web server, whether it is connected, and its traffic."""

    name: str
    state: str
    """`invited` (not used yet), `here` (the web server with this name is connected), `away` (it is not) or `ended`."""
    connections: int
    """The number of connections by phones since the node started."""
    bytes: int
    keepers: int = 0
    """The number of other nodes that may answer at this name."""


class GateAnswer(Answer, frozen=True):
    """The host names that this gateway lends to groups' web servers.

    gate: whether this node is a gateway, a public server that forwards phones' connections.
    trouble: a sentence that says why phones cannot connect; empty if they can.
    host: the councils that this computer runs itself, or null if it hosts none.
    """

    gate: bool
    trouble: str
    names: list[NameLine]
    host: HostAnswer | None = None


class InviteAsked(Answer, frozen=True):
    """A request for an invitation with which a group's web server can use a host name of this gateway.

    name: the host name.
    move: whether the web server has this name already, and moves to another computer.
    """

    name: str
    move: bool = False


class GateInvitation(Answer, frozen=True):
    """An invitation with which a group's web server can use a host name of this gateway.

    text: the invitation as one word, to send to the group's administrator.
    address: the full address of the group's pages.
    """

    text: str
    address: str


class EndAsked(Answer, frozen=True):
    """A request that this gateway stop lending the host name `name` to a group's web server. Also the response."""

    name: str


class UseAsked(Answer, frozen=True):
    """A request to serve this node's web pages under the host name that a gateway's invitation offers.

    text: the invitation.
    instead: whether the new name replaces the present one.
    """

    text: str
    instead: bool = False


class MeetingPointRequest(Answer, frozen=True):
    """A request to let other nodes reach this one at the host name that a gateway's invitation offers.

    text: the invitation.
    """

    text: str


class MeetingPointAnswer(Answer, frozen=True):
    """The host name at which other nodes reach this one, with its port unless that is 443."""

    name: str


class UsedAnswer(Answer, frozen=True):
    """The URLs of this node's web pages under the host name that a gateway (a public relay server) lends it."""

    url: str
    """The address at which phones open the pages."""
    here: str
    """The address at which this computer's own browser opens the pages."""
    record: str
    """A DNS record that prevents others from getting a certificate for the name.

    Empty if the name belongs to the gateway's domain, and not to the group.
    """


class LeaveAsked(Answer, frozen=True):
    """A request to give up the previous host name of this node's web pages.

    last: whether to give up a name even if it is the only one.
    meeting: whether to give up a name that is only a meeting point for nodes, instead of one with pages.
    name: the meeting point to give up, instead of the oldest name.
    keep_certified: whether to refuse, with the rule `gate-uncertified`, if only the oldest name has a certificate.
    """

    last: bool = False
    meeting: bool = False
    name: str | None = None
    keep_certified: bool = False


class LookAnswer(Answer, frozen=True):
    """Whether phones can reach this node's web pages under the host name that a gateway (a public relay) lends it.

    It says whether the gateway is connected, to which computer the name leads, and what is wrong, if anything.

    name: the host name; empty if its files are damaged.
    """

    name: str = ""
    near: bool = False
    """True if this node is connected to the gateway."""
    line: bool = False
    """True if this node is connected to any node that is not a gateway."""
    state: str = ""
    """The status of the host name, as the gateway reports it: `lent`, `moved`, `ended` or `none`."""
    answers: str = ""
    """The computer that the name leads to on the internet: `hall` (this one), `copy`, `another` or `nobody`.

    `copy` is another computer with the same keys.
    """
    trouble: str = ""
    """A description of the problem, such as why the certificate was not renewed; empty if there is none."""
    led: bool = False
    """True if the name leads directly to this computer when it is looked up here, because the router is set up so."""
    indoors: bool = False
    """True if this computer answers phones in its own network, which then do not need the gateway."""
    shut: str = ""
    """Why this computer does not answer phones in its own network, for people."""
    peers: list[str] = msgspec.field(default_factory=list)
    """The nodes of its gateways, the present one first. They store nothing from the councils on this node."""
    meeting: bool = False
    """True if the name is only a meeting point for nodes, without pages."""
    shares: bool = True
    """False if the gateway is too old to let other nodes share the name."""
