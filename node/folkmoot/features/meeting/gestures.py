"""Gestures in a meeting room, such as raising a hand.

Each is signed by the person who makes it. Computers pass it on to each other, and none can make one in someone else's
name.
"""

from typing import Annotated, Any, Final, Literal

import msgspec

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.base import Body, Bytes32, Signature
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import ROOM_DOMAIN, verify
from folkmoot_protocol.time_units import DAY_MS

GestureKind = Literal["hand", "down", "come", "lead", "next", "point", "screen"]
MAX_WORDS_LENGTH: Final = 280
"""The longest text that someone at home can send in order to speak, in characters."""


class Gesture(Body, frozen=True):
    """An action in a live meeting, such as raising a hand or giving someone the floor.

    on: the id of the meeting.
    does: the kind of gesture.
    nonce: makes the gesture unique.
    who: the member whom it concerns, if the chair or a helper acts for someone else.
    words: what the member wants to say.
    what: the id of an agenda item, or `home` for a member who takes part remotely.
    """

    on: Bytes32
    does: GestureKind
    nonce: Annotated[bytes, msgspec.Meta(max_length=16)] = b""
    who: Bytes32 | None = None
    words: Annotated[str, msgspec.Meta(max_length=MAX_WORDS_LENGTH)] = ""
    what: Annotated[str, msgspec.Meta(max_length=64)] | None = None

    def is_by(self, device: bytes, council: bytes, signature: bytes) -> bool:
        """Return whether a device has signed exactly this gesture, such as raising a hand, in this council."""
        return verify(device, ROOM_DOMAIN, encode([council, self.data()]), signature)


class RelayedGesture(Body, frozen=True):
    """A signed gesture in a meeting, such as raising a hand, as one computer forwards it to another.

    said: the gesture, which `device` has signed.
    count: its position among all gestures of the meeting.
    age: ms since it was made.
    """

    said: Gesture
    device: Bytes32
    signature: Signature
    count: Annotated[int, msgspec.Meta(ge=1, lt=1 << 32)]
    age: Annotated[int, msgspec.Meta(ge=0, le=DAY_MS)]


def decode_relayed_gesture(data: Any) -> RelayedGesture:
    """Decode a gesture, such as a raised hand, that another computer has sent (`RelayedGesture.data`).

    Raises `Malformed` for anything else.
    """
    try:
        return msgspec.convert(data, RelayedGesture, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("room", f"this is not a valid event of a meeting: {error}") from None
