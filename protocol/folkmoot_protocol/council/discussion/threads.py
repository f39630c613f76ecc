"""Group operations into threads, such as a question with its answers, and cache the state built from each thread."""

from abc import abstractmethod
from collections.abc import Iterable
from typing import Any, Generic, TypeVar

from ..cached_value import CachedValue
from ..operations.base import Body
from .subject_base import Subject

__all__ = ["Threads"]

B = TypeVar("B", bound=Body)
W = TypeVar("W", bound=Any)
T = TypeVar("T")


class Threads(Subject[B], Generic[B, W, T]):
    """The base class for topics whose operations form threads.

    A thread is a first operation, such as a question, with all operations that refer to it. Its id is that of the first
    operation.
    """

    def __init__(self) -> None:
        self.operations: dict[bytes, W] = {}
        self.changes = 0
        """A counter of operations that were added or removed."""
        self._about: dict[bytes, set[bytes]] = {}  # a thread -> its operations
        self._made: dict[bytes, T] = {}
        self._every: CachedValue[list[T]] = CachedValue()

    @abstractmethod
    def _get_thread_id(self, operation: W) -> bytes:
        """Return the id of the thread to which an operation belongs."""

    @abstractmethod
    def _build_result(self, words: list[W]) -> T:
        """Combine a thread's operations into one object with its current state, such as a question with its answers.

        words: the operations, in the order of the log. The first began the thread, and all others refer to it.
        """

    def add(self, operation: W) -> None:
        """Add an operation, such as an answer, to its thread. It must have been validated with `judge`."""
        self.operations[operation.id] = operation
        self._about.setdefault(self._get_thread_id(operation), set()).add(operation.id)
        self._note_change(operation)

    def discard(self, operation: bytes) -> None:
        """Remove an operation, such as an answer to a question, from its thread because the log has dropped it.

        operation: its id. An unknown id is ignored.
        """
        removed = self.operations.pop(operation, None)
        if removed is not None:
            self._about[self._get_thread_id(removed)].discard(operation)
            self._note_change(removed)

    def _note_change(self, operation: W) -> None:
        self.changes += 1
        self._made.pop(self._get_thread_id(operation), None)

    def _list_results(self) -> list[T]:
        """Return one object for each thread, such as a question with its answers, in the order of the log."""
        roots = _sort_operations(
            operation for operation in self.operations.values() if self._get_thread_id(operation) == operation.id
        )
        return [self._get_result(operation.id) for operation in roots]

    def _list_operations(self, thread: bytes) -> list[W]:
        """Return the operations of a thread, in the order of the log."""
        return _sort_operations(self.operations[id] for id in self._about.get(thread, ()))

    def _get_result(self, thread: bytes) -> T:
        result = self._made.get(thread)
        if result is None:
            result = self._made[thread] = self._build_result(self._list_operations(thread))
        return result


def _sort_operations(operations: Iterable[W]) -> list[W]:
    return sorted(operations, key=lambda operation: (operation.depth, operation.id))
