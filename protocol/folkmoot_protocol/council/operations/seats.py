"""The bodies (fields) of operations and decisions by which a council belongs to another, its parent council."""

from dataclasses import dataclass
from typing import Annotated, Any, Final

import msgspec

from ...light_client.instruction import MAX_REASON_LENGTH
from ...light_client.mandate import MAX_DELEGATES, Delegate
from .base import Body, Bytes32, Index, Time

Weight = Annotated[int, msgspec.Meta(ge=1, le=1_000_000)]

__all__ = [
    "SEAT_KINDS",
    "ApplicationParts",
    "Apply",
    "Believe",
    "Bring",
    "Carry",
    "ElectDelegates",
    "HandUp",
    "Instruct",
    "Join",
    "Mandated",
    "Part",
    "Recall",
    "Recount",
    "Resume",
    "SeatChild",
    "Suspend",
    "Tell",
]


class Apply(Body, frozen=True):
    """`seat.apply`: another council applies to become a member of this one.

    Each field is an index into the operation's contents.

    founding: the applicant's founding operation with its signature, without attachments.
    epochs: the applicant's epochs from the first on, as canonical CBOR `[[record, signatures, list of members or null]
        ...]`.
    letter: a message to the members.
    """

    founding: Index
    epochs: Index
    letter: Index | None = None


class Carry(Body, frozen=True):
    """`seat.carry`: copies another council's next epochs into this council's log.

    The other council is a member of this one, or has applied to become one.

    seat: the id of its application.
    epochs: the index of the copied epochs among the operation's contents.
    after: the id of the `seat.carry` with the preceding epochs, if this council has not applied those yet.
    """

    seat: Bytes32
    epochs: Index
    after: Bytes32 | None = None


class Join(Body, frozen=True, tag="join", tag_field="kind"):
    """A decision's effect: the council wants to belong to this parent council."""

    parent: Bytes32


class Part(Body, frozen=True, tag="part", tag_field="kind"):
    """A decision's effect: the council no longer belongs to this parent council."""

    parent: Bytes32


class Mandated(Body, frozen=True, tag="mandate", tag_field="kind"):
    """A decision's effect: appoints the delegates who represent the council in a parent council.

    delegates: in order. The first one serves until she is recalled, then the next.
    since, until: their term, ms. It covers ballots whose deadline is not after `until`, and motions that were moved
        before `until`.
    """

    parent: Bytes32
    delegates: Annotated[list[Delegate], msgspec.Meta(min_length=1, max_length=MAX_DELEGATES)]
    since: Time
    until: Time


class ElectDelegates(Body, frozen=True, tag="elect-delegates", tag_field="kind"):
    """The effect of an election: the winner becomes the council's delegate in the parent council `parent`.

    The others who are elected become her substitutes, in order.

    candidates: the person for whom each option of the ballot stands, or None for an option that is not a person.
    since, until: their term, ms.
    """

    parent: Bytes32
    candidates: Annotated[list[Delegate | None], msgspec.Meta(min_length=1, max_length=100)]
    since: Time
    until: Time


class Recall(Body, frozen=True, tag="recall", tag_field="kind"):
    """A decision's effect: this person no longer represents the council in a parent council. The next delegate takes
    over.
    """

    parent: Bytes32
    person: Bytes32


class Instruct(Body, frozen=True, tag="instruct", tag_field="kind"):
    """A decision's effect: sets how the council votes in a parent council's ballot, or limits its delegate's choice.

    split: `[a, b, choice]` for each part of the council's vote, which gives a/b of its weight to the choice.
    allowed: if `split` is empty, the choices among which the delegate may decide.
    why: the reasons, which the parent council can read.
    """

    parent: Bytes32
    ballot: Bytes32
    split: Annotated[list[tuple[Weight, Weight, Any]], msgspec.Meta(max_length=8)] = msgspec.field(default_factory=list)
    allowed: Annotated[list[Any], msgspec.Meta(max_length=16)] = msgspec.field(default_factory=list)
    why: Annotated[str, msgspec.Meta(max_length=MAX_REASON_LENGTH)] = ""


class HandUp(Body, frozen=True, tag="hand-up", tag_field="kind"):
    """A decision's effect: a parent council decides on this subject (matter) for the council from now on or, if
    `handed` is false, no longer does.
    """

    parent: Bytes32
    matter: Annotated[str, msgspec.Meta(min_length=1, max_length=80)]
    handed: bool


class Tell(Body, frozen=True):
    """`seat.tell`: reports to a ballot how a member council has decided to vote in it, and who its delegate is.

    Both are read from that council's latest epoch in this log. So anyone who may write can publish this operation.

    seat: that council's membership in this one.
    """

    ballot: Bytes32
    seat: Bytes32


class Recount(Body, frozen=True):
    """`teller.recount`: a teller has the members' answers to a ballot above counted again, as they stand now.

    parent: the council that the answers go to. The ballot is one of its own, or one further up.
    tally: whether it asks for the tally of their lists too. That needs more tellers than may be dishonest.
    """

    parent: Bytes32
    ballot: Bytes32
    tally: bool = False


class Bring(Body, frozen=True):
    """`trace.bring`: reports the result of a ballot in an ancestor council, in which this council had a say.

    It does not change this council's state.

    ballot: the id of that ballot.
    trace: an attachment that proves how the result followed from the decisions of the councils in between, down to this
        council's parent. Readers verify it themselves.
    """

    ballot: Bytes32
    trace: Index


class SeatChild(Body, frozen=True, tag="seat", tag_field="kind"):
    """A decision's effect: admits another council as a member of this one.

    application: the id of that council's application (`seat.apply`).
    """

    application: Bytes32


class Suspend(Body, frozen=True, tag="suspend", tag_field="kind"):
    """A decision's effect: a member council (`seat`) loses its vote or, if `suspended` is false, gets it back."""

    seat: Bytes32
    suspended: bool


class Believe(Body, frozen=True, tag="believe", tag_field="kind"):
    """A decision's effect: this council recognizes the new tellers of one of its member councils.

    That council's members replaced their tellers on their own, in an `epoch` that the old tellers did not sign.
    """

    seat: Bytes32
    epoch: Bytes32


class Resume(Body, frozen=True, tag="resume", tag_field="kind"):
    """A motion's effect: parents that follow the lost epoch with the digest `after` go on with the one
    that records it.
    """

    after: Bytes32


SEAT_KINDS: Final[dict[str, type[Body]]] = {
    "seat.apply": Apply,
    "seat.carry": Carry,
    "seat.tell": Tell,
    "teller.recount": Recount,
    "trace.bring": Bring,
}


@dataclass(frozen=True, slots=True)
class ApplicationParts:
    """The attachments of a council's application for a seat in another: its founding operation, and its epochs in
    consecutive parts.
    """

    founding: bytes
    epochs: tuple[bytes, ...]
