"""The base classes for areas in which members sign operations but make no decisions, such as tasks or group orders.

These operations can arrive in any order, and each is validated only against the operations on which it builds. They do
not affect the state on which nodes have to agree, so a node may ignore an area that it does not know. To add one, write
a subclass, list its kinds in `operations/kinds.py`, and register it in `OperationFold`.
"""

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from typing import Any, ClassVar, Generic, Protocol, TypeVar

from ...errors import Refusal
from ...ids import Membership
from ..operation_outcomes import AttachmentsErased
from ..operations.base import Body

__all__ = ["BulkErasures", "BulkSubject", "Subject"]

B = TypeVar("B", bound=Body)


class Subject(ABC, Generic[B]):
    """The base class for the operations of one council about one topic on which members decide nothing, such as the
    rota.

    sorts: the classes of these operations' bodies.
    record: the class of the objects that `add` accepts. It is called with an operation's id, depth, time, author and
        body.
    teller_sorts: those of `sorts` that tellers sign and members cannot. Their author is the teller's key.
    """

    sorts: ClassVar[tuple[type[Body], ...]]
    teller_sorts: ClassVar[tuple[type[Body], ...]] = ()
    record: ClassVar[type[Any]]

    @abstractmethod
    def judge(self, body: B, deps: tuple[bytes, ...], author: Membership, owner: Membership | None) -> Refusal | None:
        """Check a new operation against the rules of this topic, such as the rota. Return None if it is valid.

        Otherwise return why it has no effect.

        deps: the ids of the operations on which it directly builds.
        owner: the author of the operation to which `body.on` refers, if there is one.
        """

    @abstractmethod
    def add(self, operation: Any) -> None:
        """Update the state of this topic, such as the rota, with an operation that `judge` found valid.

        operation: an instance of `record`.
        """

    @abstractmethod
    def discard(self, operation: bytes) -> None:
        """Undo `add` for the operation with this id, because the council's log no longer keeps it.

        This is also called for operations that were never added to this topic, and must then do nothing.
        """

    def note_epoch(self) -> None:
        """Update the state after the council has entered a new epoch. Most subjects need not."""


class BulkErasures(Protocol):
    """Determines which attachments of a bulk subject count as erased, because a copy of them is."""

    def has_erased(self, author: Membership, attached: bytes) -> bool:
        """Return whether a member's attachment with one of these hashes, which are joined, is erased."""

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of an operation's attachments of which any copy was erased."""

    def note_change(self, operation: bytes) -> list[AttachmentsErased]:
        """Note that an erasure of any operation was added or dropped. Return the events that delete further copies."""

    def list_all(self) -> list[AttachmentsErased]:
        """Return the events that delete all copies of all erased attachments."""


class BulkSubject(ABC):
    """The base class for a subject with so many operations that they take the same fast paths as comments.

    They are inserted in batches, restored from a `ReplaySummary`, and the fold keeps no copy of them.

    kinds: the name of each kind of its operations -> the class of the body.
    columns: the fields of `ReplaySummary` that it fills.
    """

    kinds: ClassVar[Mapping[str, type[Body]]]
    columns: ClassVar[tuple[str, ...]]
    erasures: BulkErasures

    @abstractmethod
    def judge(self, body: Any, deps: tuple[bytes, ...], author: Membership | None, epoch: int) -> Refusal | None:
        """Return why a new operation has no effect, or None if it is valid.

        author: None for a teller.
        epoch: the number of the epoch on which it builds.
        """

    @abstractmethod
    def add(self, operation: bytes, depth: int, time: int, author: Membership, body: Any, attached: bytes) -> None:
        """Add an operation that `judge` found valid. If a teller signed it, `author` is the teller's key.

        attached: the hashes of its attachments, joined.
        """

    @abstractmethod
    def count_operations(self) -> int:
        """Return how many operations it has, without loading them."""

    @abstractmethod
    def finish_batch(self) -> None:
        """Complete `add` for the operations of a batch, which the log only has now."""

    @abstractmethod
    def take(self, operation: bytes) -> tuple[int, int, Membership, Body, bytes] | None:
        """Undo `add`, and return its arguments after the first. Return None for an operation that was never added."""

    @abstractmethod
    def summarize(self, operations: Sequence[bytes]) -> Sequence[bytes]:
        """Return a value for each of `columns`, from which this subject's part of `operations` can be restored."""

    @abstractmethod
    def restore(self, values: Sequence[bytes]) -> None:
        """Add the operations for which `summarize` returned `values`. They are in the log, in the same rows as then."""
