"""The body of the operation that begins a talk: a discussion without a proposal, a deadline or a result."""

from typing import Annotated, Final

import msgspec

from .base import Body, Index

__all__ = ["TALK_KINDS", "OpenTalk"]


class OpenTalk(Body, frozen=True):
    """`talk.open`: a member begins a talk, on which the others comment.

    title, text, files: the indexes of the operation's attachments that contain them.
    """

    title: Index
    text: Index | None = None
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None


TALK_KINDS: Final[dict[str, type[Body]]] = {"talk.open": OpenTalk}
