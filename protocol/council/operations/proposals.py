"""The bodies (fields) of operations in discussions: versions of proposals, comments, and withdrawing or erasing one's
own texts.
"""

from typing import Annotated, Final

import msgspec

from ...log.operation import MAX_CONTENTS
from .base import Body, Bytes32, Index

__all__ = ["DISCUSSION_KINDS", "Amend", "Comment", "Erasure", "Open", "WithdrawProposal"]


class Open(Body, frozen=True):
    """`proposal.open`: a title and a text. The operation is both the proposal and its first version."""

    title: Index
    text: Index
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None


class Amend(Body, frozen=True):
    """`proposal.amend`: a new version of a proposal, based on version `replaces`."""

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
    """`comment.write`: a comment on a proposal, version, motion or comment."""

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
