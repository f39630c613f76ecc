"""Anchors: the operations on which members comment to discuss a subject of another council."""

from dataclasses import dataclass

from ...ids import Membership
from ..operations.talks import About
from .subject_base import Subject

__all__ = ["Anchor", "Anchors"]


@dataclass(frozen=True, slots=True)
class Anchor:
    """A `talk.about`. `time` is when it was signed, by its author's clock, ms."""

    id: bytes
    depth: int
    time: int
    author: Membership
    body: About


class Anchors(Subject[About]):
    """The anchors in one council's log."""

    sorts = (About,)
    record = Anchor

    def __init__(self) -> None:
        self.operations: dict[bytes, Anchor] = {}
        self._by_subject: dict[About, set[bytes]] = {}

    def judge(self, body: About, deps: tuple[bytes, ...], author: Membership, owner: Membership | None) -> None:
        """Return None, since the subject is in another log and cannot be checked."""

    def add(self, anchor: Anchor) -> None:
        """Store an anchor."""
        self.operations[anchor.id] = anchor
        self._by_subject.setdefault(anchor.body, set()).add(anchor.id)

    def discard(self, operation: bytes) -> None:
        """Forget the anchor with this id, if there is one."""
        if (anchor := self.operations.pop(operation, None)) is not None:
            self._by_subject[anchor.body].remove(operation)

    def about(self, council: bytes, *on: bytes) -> list[bytes]:
        """Return the ids of the anchors for any of these operations of another council, in the order of the log."""
        found = {id for one in on for id in self._by_subject.get(About(council, one), ())}
        return sorted(found, key=lambda id: (self.operations[id].depth, id))
