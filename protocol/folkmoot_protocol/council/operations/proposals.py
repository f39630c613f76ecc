"""The bodies (fields) of operations in discussions: versions of proposals, comments, and withdrawing or erasing one's
own texts.
"""

from typing import Annotated, Final

import msgspec

from ...log.operation import MAX_CONTENTS
from .base import Body, Bytes32, Index

__all__ = ["DISCUSSION_KINDS", "Amend", "Comment", "Erasure", "Open", "WithdrawProposal"]


class Open(Body, frozen=True):
    """The body of `proposal.open`, with which a member proposes a text. It is both the proposal and its first version.

    title, text, files: the indexes of the operation's attachments that contain them.
    """

    title: Index
    text: Index
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None


class Amend(Body, frozen=True):
    """The body of `proposal.amend`, which adds a new version to a proposal, based on the version `replaces`.

    text, title, note, files: the indexes of the operation's attachments that contain them.
    """

    proposal: Bytes32
    replaces: Bytes32
    text: Index
    title: Index | None = None
    note: Index | None = None
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None


class WithdrawProposal(Body, frozen=True):
    """`proposal.withdraw`: the author withdraws her proposal."""

    proposal: Bytes32


class Comment(Body, frozen=True):
    """The body of `comment.write`, with which a member comments on a proposal, version, motion or comment.

    on: the id of what is commented on.
    text: the index of the attachment with the comment's text.
    """

    on: Bytes32
    text: Index


class Erasure(Body, frozen=True):
    """`talk.erase`: a member erases attachments of an operation of her own, such as the text of a comment.

    Those without which a decision could not be read, such as the title of an adopted text, are kept.
    """

    operation: Bytes32
    attachments: Annotated[list[Index], msgspec.Meta(min_length=1, max_length=MAX_CONTENTS)]


DISCUSSION_KINDS: Final[dict[str, type[Body]]] = {
    "proposal.open": Open,
    "proposal.amend": Amend,
    "proposal.withdraw": WithdrawProposal,
    "comment.write": Comment,
    "talk.erase": Erasure,
}
