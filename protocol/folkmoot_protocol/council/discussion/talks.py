"""Talks: discussions without a proposal. Their comments are stored with all others, in `Discussion`."""

from dataclasses import dataclass

from ...ids import Membership
from ..operations.talks import OpenTalk
from .subject_base import Subject

__all__ = ["Talk", "Talks"]


@dataclass(frozen=True, slots=True)
class Talk:
    """The operation that began a talk. `time` is when it was signed, by its author's clock, ms."""

    id: bytes
    depth: int
    time: int
    author: Membership
    body: OpenTalk


class Talks(Subject[OpenTalk]):
    """The talks of one council."""

    sorts = (OpenTalk,)
    record = Talk

    def __init__(self) -> None:
        self.operations: dict[bytes, Talk] = {}
        """The talks by their ids, in the order in which they arrived here."""
        self.changes = 0
        """A counter of talks that were added or removed."""

    def judge(self, body: OpenTalk, deps: tuple[bytes, ...], author: Membership, owner: Membership | None) -> None:
        """Return None, since every member can begin a talk."""

    def add(self, talk: Talk) -> None:
        """Store a talk."""
        self.operations[talk.id] = talk
        self.changes += 1

    def discard(self, operation: bytes) -> None:
        """Forget the talk with this id, if there is one."""
        self.changes += self.operations.pop(operation, None) is not None
