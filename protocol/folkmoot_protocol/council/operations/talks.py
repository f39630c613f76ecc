"""The bodies of operations that begin a discussion without a proposal, or pass an argument on to another council."""

from typing import Annotated, Final

import msgspec

from .base import Body, Bytes32, Index

__all__ = ["MAX_ARGUMENT_LENGTH", "TALK_KINDS", "About", "OpenTalk", "Pass"]

MAX_ARGUMENT_LENGTH: Final = 2000
"""The most characters that an argument may have to be carried."""


class OpenTalk(Body, frozen=True):
    """`talk.open`: a member begins a talk, on which the others comment.

    title, text, files: the indexes of the operation's attachments that contain them.
    """

    title: Index
    text: Index | None = None
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None


class About(Body, frozen=True):
    """`talk.about`: an anchor, on which members comment to discuss the operation `on` of another `council`."""

    council: Bytes32
    on: Bytes32


class Pass(Body, frozen=True):
    """`talk.pass`: an argument on the operation `on` of a `council` above.

    source: the member's comment. With `seat`, it only identifies the argument.
    seat: the seat whose teller's node repeats the argument, or None if the member herself signs.
    name: the attachment with the name of her commune, if that is a member of the seat's council.
    text: the attachment with her words. None ends the argument for good.
    """

    council: Bytes32
    on: Bytes32
    source: Bytes32
    seat: Bytes32 | None = None
    name: Index | None = None
    text: Index | None = None


TALK_KINDS: Final[dict[str, type[Body]]] = {"talk.open": OpenTalk, "talk.about": About, "talk.pass": Pass}
