"""The bodies (fields) of operations about sign-up lists: an offer with limited places, and who wants one."""

from typing import Annotated, Final, Literal

import msgspec

from .annotations import Day
from .base import Body, Bytes32, Index

__all__ = [
    "MAX_CONFIRMED",
    "SIGNUP_BODIES",
    "SIGNUP_KINDS",
    "SignupAnswer",
    "SignupChange",
    "SignupOffer",
    "SignupState",
    "SignupsSeen",
]

_MAX_SLOTS: Final = 20
MAX_CONFIRMED: Final = 30
"""The most operations that a teller confirms at once. They are all deps, which also need room for the log's heads."""

_Places = Annotated[list[Annotated[int, msgspec.Meta(ge=0, le=500)]], msgspec.Meta(min_length=1, max_length=_MAX_SLOTS)]
SignupState = Literal["open", "closed", "cancelled"]


class SignupOffer(Body, frozen=True):
    """`signup.offer`: invites members to sign up for something with limited places, such as a trip.

    day: when it takes place.
    places: the number of places in each slot. A slot is one option to sign up for, such as the morning group.
    names: the index of the attachment with the names of the slots, one per line.
    """

    title: Index
    day: Day
    places: _Places
    text: Index | None = None
    names: Index | None = None


class SignupAnswer(Body, frozen=True):
    """`signup.answer`: a member signs up for a slot of the offer `on`, or gives up a place in it.

    slot: its position among the offer's slots.
    says: `place` to sign up expecting a place, `wait` to sign up expecting to be on the waiting list, or `no` if the
        author does not want a place.
    """

    on: Bytes32
    slot: Annotated[int, msgspec.Meta(ge=0, lt=_MAX_SLOTS)]
    says: Literal["place", "wait", "no"]


class SignupChange(Body, frozen=True):
    """`signup.change`: the author of a sign-up list changes its numbers of places, or closes, reopens or cancels it.

    on: the id of the `signup.offer` that created the list.
    """

    on: Bytes32
    places: _Places | None = None
    state: SignupState | None = None


class SignupsSeen(Body, frozen=True):
    """`teller.signups`: a teller confirms that it has received sign-ups for limited places.

    This fixes their order, and so who gets a place first.

    on: the id of the `signup.offer` that created the sign-up list.
    seen: the ids of the received `signup.answer` and `signup.change` operations.
    """

    on: Bytes32
    seen: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=MAX_CONFIRMED)]


SIGNUP_KINDS: Final[dict[str, type[Body]]] = {
    "signup.offer": SignupOffer,
    "signup.answer": SignupAnswer,
    "signup.change": SignupChange,
    "teller.signups": SignupsSeen,
}

SIGNUP_BODIES: Final = (SignupOffer, SignupAnswer, SignupChange, SignupsSeen)
