"""The types of the events in the API's live stream, `GET /v1/events`.

Those for new operations, epochs and ballots are defined in the modules `councils` and `ballots`.
"""

from collections.abc import Mapping
from typing import Final, Literal

import msgspec

from folkmoot.views.schemas.ballots import BallotEvent
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.councils import EpochEvent, OperationEvent
from folkmoot.views.schemas.joining import JoinAnswer


class MomentEvent(Answer, frozen=True, omit_defaults=True):
    """Events `ready` (the stream has started), `alive` (a keep-alive) and `changed` (the node's data has changed)."""

    moment: str = ""
    """An identifier of the node's present state. A client that has seen this state need not read it again.

    Empty unless the stream was requested with `brief`, and in the event `alive`.
    """


class AttachmentEvent(Answer, frozen=True):
    """Event `attachment`: missing attachments of an operation have arrived."""

    council: str
    operation: str
    attachments: list[int]
    """The indexes of the attachments among the operation's contents."""


class ErasedEvent(Answer, frozen=True):
    """Event `erased`: texts or files attached to an operation were erased, by their author or by the council."""

    council: str
    operation: str
    attachments: list[int]
    """The indexes of the attachments among the operation's contents."""


class ForgottenEvent(Answer, frozen=True):
    """Event `forgotten`: the listed operations are valid, but nodes no longer exchange them.

    This happens if no current member's operations refer to them.
    """

    council: str
    operations: list[str]


class JoiningEvent(Answer, frozen=True):
    """Event `joining`: this node's own request to join a council was delivered, refused or granted."""

    joining: list[JoinAnswer] = msgspec.field(default_factory=list)
    """All requests to join that were made on this node, with their present state."""


class AboveEvent(Answer, frozen=True):
    """Event `above`: a federation above the stream's council has a new question, or a new or changed outcome."""

    council: str
    """The id of the stream's council."""
    what: Literal["asked", "decided"]
    """`asked`: a vote or a proposal is open there. `decided`: the route `decisions` has something new from there."""
    id: str
    """The id of the ballot, proposal or motion."""
    title: str | None
    """What it is about; null if that is not known here."""


class MissedEvent(Answer, frozen=True):
    """Event `missed`: this client may have missed events, because it read too slowly or the log was replaced.

    It has to request the data that it shows again.
    """

    count: int


EVENTS: Final[Mapping[str, type[Answer]]] = {
    "ready": MomentEvent,
    "alive": MomentEvent,
    "changed": MomentEvent,
    "operation": OperationEvent,
    "ballot": BallotEvent,
    "epoch": EpochEvent,
    "attachment": AttachmentEvent,
    "erased": ErasedEvent,
    "forgotten": ForgottenEvent,
    "joining": JoiningEvent,
    "above": AboveEvent,
    "missed": MissedEvent,
}
"""Name of an event -> the type of its data."""
