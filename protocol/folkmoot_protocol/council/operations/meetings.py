"""The bodies (fields) of operations about meetings: time and place, agenda, minutes.

These operations only record information. They change nothing that nodes have to agree on, such as members or decisions.
"""

from typing import Annotated, Final, Literal

import msgspec

from .base import Body, Bytes32, Index, Time

__all__ = ["MEETING_BODIES", "MEETING_KINDS", "Attest", "Call", "Hold", "Note", "Point", "Reply"]

Count = Annotated[int, msgspec.Meta(ge=0, le=10_000)]
"""A number of people."""


class Call(Body, frozen=True):
    """`meet.call`: announces, changes or cancels a meeting.

    at: when the meeting begins, in ms since 1970. None cancels it.
    title: the index of the attachment with its place or name.
    on: for a change or a cancellation, the id of the `meet.call` that first announced the meeting.
    """

    at: Time | None = None
    title: Index | None = None
    on: Bytes32 | None = None


class Reply(Body, frozen=True):
    """`meet.say`: whether a member takes part in a meeting if it begins at the time `at`.

    on: the id of the meeting.
    at: ms since 1970.
    says: `yes`, `from home` (she takes part remotely) or `no`.
    """

    on: Bytes32
    at: Time
    says: Literal["yes", "from home", "no"]


class Point(Body, frozen=True):
    """`meet.point`: a member suggests a topic for the agenda of the next meeting.

    title, text: the indices of the attachments with the topic's title and its optional description.
    """

    title: Index
    text: Index | None = None


class Note(Body, frozen=True):
    """`meet.note`: a sentence of a meeting's minutes.

    on: the id of the meeting.
    text: the index of the attachment with the sentence. Without it, the note only states that the meeting discussed
        `about`.
    about: the id of a suggested topic or of a text.
    replaces: the id of an earlier note that this one corrects.
    """

    on: Bytes32
    text: Index | None = None
    about: Bytes32 | None = None
    replaces: Bytes32 | None = None


class Hold(Body, frozen=True):
    """The fields of `meet.hold`, an operation that records when a meeting began, and when it ended, if it has.

    on: the id of the meeting.
    people: how many were in the room, and how many took part remotely.
    """

    on: Bytes32
    begun: Time
    ended: Time | None = None
    people: tuple[Count, Count] | None = None


class Attest(Body, frozen=True):
    """`meet.attest`: a member confirms that she was at a meeting and that its minutes are correct.

    on: the id of the meeting.
    held: the id of the `meet.hold` that she confirms, which says when the meeting took place.
    saw: the digest of the sentences in the minutes that she saw.
    """

    on: Bytes32
    held: Bytes32
    saw: Bytes32


MEETING_KINDS: Final[dict[str, type[Body]]] = {
    "meet.call": Call,
    "meet.say": Reply,
    "meet.point": Point,
    "meet.note": Note,
    "meet.hold": Hold,
    "meet.attest": Attest,
}

MEETING_BODIES: Final = (Call, Reply, Point, Note, Hold, Attest)
