"""The API's types for joining a council or fetching its log: the signed request, the nodes to ask, and the progress."""

from folkmoot.views.schemas.base import Answer


class JoinNode(Answer, frozen=True):
    """A node that has the council's log, as named in an invitation: its PeerId and addresses."""

    peer: str
    addresses: list[str]


class JoinAsked(Answer, frozen=True):
    """A signed request to join a council, which this node sends to the nodes that the invitation names.

    envelope: the signed operation, in base64.
    """

    council: str
    nodes: list[JoinNode]
    envelope: bytes


class ReturnAsked(Answer, frozen=True):
    """A request to end a member's absence at a later time, by submitting an operation that was signed in advance.

    The node does not submit it if the member returns earlier.

    envelope: the operation, in base64.
    """

    at: int
    """The time at which to submit the operation, in ms since 1970."""
    envelope: bytes


class FollowAsked(Answer, frozen=True):
    """A request to fetch the log of a council that lists this node already, or is public.

    nodes: the nodes from which to fetch it.
    """

    council: str
    nodes: list[JoinNode]


class JoinAnswer(Answer, frozen=True):
    """The progress of a request to join a council that was made on this node, or of fetching a council's log.

    The state is, for example, `waiting`, `delivered`, `refused` or `admitted`.
    """

    request: str
    council: str
    state: str
    """`waiting` (no node has been reached yet), `delivered`, `fetching`, `refused` or `admitted`.

    `seat`: this node gets the log once one of its councils has become a member of that council.
    """
    message: str
    by: str | None = None
    """The key of the person who asks to join, or of their device if it uses a pass.

    Null if the node only fetches the council.
    """


class NameAnswer(Answer, frozen=True):
    """The name that a new member will have. If it is already taken, also a question that helps to make it unique."""

    name: str
    """The full name, such as `Ana from flat 4`."""
    asks: str = ""
    """A question that asks what distinguishes the person, if someone has that name already; otherwise empty."""
    such: str = ""
    """An example of an answer to `asks`, such as `from flat 4`."""
