"""Postings: operations that the protocol stores without knowing what they mean, such as an offer to lend a tool.

The protocol only checks that the operations which a posting names are there. Their meaning is decided by the part of
the program (the feature) that wrote them.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from ...errors import Refusal
from ...ids import Membership
from ..discussion.subject_base import Subject
from ..operations.base import PostingBody
from ..operations.kinds import OPERATION_KINDS

__all__ = ["Posting", "Postings"]

B = TypeVar("B", bound=PostingBody)


@dataclass(frozen=True, slots=True)
class Posting(Generic[B]):
    """An operation that the protocol stores for a feature without interpreting it, such as an offer to lend a tool.

    depth: its depth in the log's graph.
    time: when it was signed, by its author's clock, ms.
    body: its fields, which only that feature understands.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: B


class Postings(Subject[PostingBody]):
    """The postings of one council: operations, such as an offer to lend a tool, that the protocol stores without
    knowing what they mean.
    """

    sorts = tuple(sort for sort in OPERATION_KINDS.values() if issubclass(sort, PostingBody))
    record = Posting

    def __init__(self) -> None:
        self.changes = 0
        """A counter of postings that were added or removed."""
        self._postings: dict[bytes, Posting[Any]] = {}

    def judge(
        self, body: PostingBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return a refusal if a posting refers to an operation on which it does not directly build, otherwise None.

        A posting is an operation whose meaning the protocol does not know, such as an offer to lend a tool.

        body: the posting's fields. Every `bytes` value in them is read as an operation id.
        deps: the ids of the operations on which it directly builds.
        author, owner: ignored.
        """
        if set(_list_referenced_ids(body.data().values())) <= set(deps):
            return None
        return Refusal("posting", "it names an operation that is not among its deps.")

    def add(self, posting: Posting[Any]) -> None:
        """Add a posting, such as an offer to lend a tool, to the council's state. `judge` must have accepted it."""
        self._postings[posting.id] = posting
        self.changes += 1

    def discard(self, operation: bytes) -> None:
        """Remove a posting, such as an offer to lend a tool, from the council's state once the log no longer keeps it.

        operation: the posting's id. An unknown id is ignored.
        """
        if self._postings.pop(operation, None) is not None:
            self.changes += 1

    def list(self, sort: type[B]) -> list[Posting[B]]:
        """Return the council's postings of one kind, such as all offers to lend a tool, in the order of the log.

        sort: the class of their bodies, which stands for the kind.
        """
        postings = (posting for posting in self._postings.values() if type(posting.body) is sort)
        return sorted(postings, key=lambda posting: (posting.depth, posting.id))


def _list_referenced_ids(values: Iterable[Any]) -> Iterable[bytes]:
    """Yield the operation ids (`bytes`) among the values of an operation's fields, including those in nested lists."""
    for value in values:
        if isinstance(value, bytes):
            yield value
        elif isinstance(value, list):
            yield from _list_referenced_ids(value)
