"""Check a changed vote: it has to name the voter's earlier one, and have the next revision number."""

from typing import Protocol

from ...errors import Refusal
from ...tellers.ballot_close import CastVote

__all__ = ["judge_revision"]


class _Revised(Protocol):
    """The two fields by which a changed vote or proxy appointment refers to the one before.

    revision: 0 for the first, and 1 more with each change.
    replaces: the id of the one before, or None for the first.
    """

    @property
    def revision(self) -> int: ...
    @property
    def replaces(self) -> bytes | None: ...


def judge_revision(body: _Revised, earlier: CastVote | None, deps: tuple[bytes, ...]) -> Refusal | None:
    """Return why a vote's `revision` and `replaces` fields are invalid, or None if they are valid.

    A first vote replaces nothing. A changed vote must replace the voter's earlier one, and have the next revision.

    earlier: the vote that `body.replaces` names, or None if the same voter has no such vote.
    deps: the ids of the operations on which the vote directly builds. They must include the earlier vote.
    """
    if not body.revision:
        if body.replaces is not None:
            return Refusal("cast-revision", "a first vote cannot replace another.")
        return None
    if earlier is None or body.replaces not in deps:
        return Refusal("cast-revision", "the changed vote does not name the voter's earlier one.")
    if body.revision != earlier.revision + 1:
        return Refusal("cast-revision", "the number of the changed vote is not one more than that of the earlier one.")
    return None
