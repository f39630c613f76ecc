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
    """The base class for topics whose operations form threads: a first operation, such as a question, and all that
    refer to it. A thread is named by the id of its first operation.
    """

    def __init__(self) -> None:
        self.said: dict[bytes, W] = {}
        self.changes = 0
        """A counter of operations that were added or removed."""
        self._about: dict[bytes, set[bytes]] = {}  # a thread -> its operations
        self._made: dict[bytes, T] = {}
        self._every: CachedValue[list[T]] = CachedValue()

    @abstractmethod
    def _get_thread_id(self, said: W) -> bytes:
        """Return the id of the thread to which an operation belongs."""

    @abstractmethod
    def _build_result(self, words: list[W]) -> T:
        """Combine a thread's operations into one object with its current state, such as a question with its answers.

        words: the operations, in the order of the log. The first began the thread, and all others refer to it.
        """

    def add(self, said: W) -> None:
        """Add an operation (`said`), such as an answer, to its thread. It must have been validated with `judge`."""
        self.said[said.id] = said
        self._about.setdefault(self._get_thread_id(said), set()).add(said.id)
        self._note_change(said)

    def discard(self, operation: bytes) -> None:
        """Remove an operation, such as an answer to a question, from its thread because the log has dropped it.

        operation: its id. An unknown id is ignored.
        """
        said = self.said.pop(operation, None)
        if said is not None:
            self._about[self._get_thread_id(said)].discard(operation)
            self._note_change(said)

    def _note_change(self, said: W) -> None:
        self.changes += 1
        self._made.pop(self._get_thread_id(said), None)

    def _list_results(self) -> list[T]:
        """Return one object for each thread, such as a question with its answers, in the order of the log."""
        firsts = _sort_operations(said for said in self.said.values() if self._get_thread_id(said) == said.id)
        return [self._get_result(said.id) for said in firsts]

    def _list_operations(self, thread: bytes) -> list[W]:
        """Return the operations of a thread, in the order of the log."""
        return _sort_operations(self.said[one] for one in self._about.get(thread, ()))

    def _get_result(self, thread: bytes) -> T:
        found = self._made.get(thread)
        if found is None:
            found = self._made[thread] = self._build_result(self._list_operations(thread))
        return found


def _sort_operations(words: Iterable[W]) -> list[W]:
    return sorted(words, key=lambda said: (said.depth, said.id))
