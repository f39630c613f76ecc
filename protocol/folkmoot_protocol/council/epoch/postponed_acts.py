"""Queue the members' own acts for which an epoch has no room.

One member can have thousands waiting, of which each epoch takes a few. So there is a queue for each member and kind of
act, and an epoch passes it on without reading more than it takes.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from heapq import heappop, heappush, merge
from typing import Any

from ...ids import Membership
from .state import GoverningOperation

__all__ = ["PostponedActs"]

_Key = tuple[Membership | None, type]
_Entry = tuple[int, GoverningOperation]
"""An act's number in the order of all queues, and the act."""
_Queue = tuple[tuple[_Entry, ...], int]
"""Entries that several epochs share, and the index of the first that still waits."""


@dataclass(eq=False)
class _QueuedActs(Sequence[GoverningOperation]):  # noqa: PLW1641  # the bodies of acts cannot all be hashed
    """The acts of all queues in their order, which is only computed if they are read. No queue is empty."""

    queues: Mapping[_Key, _Queue]

    @cached_property
    def _acts(self) -> tuple[GoverningOperation, ...]:
        return tuple(act for _, act in merge(*(entries[start:] for entries, start in self.queues.values())))

    def __len__(self) -> int:
        return sum(len(entries) - start for entries, start in self.queues.values())

    def __getitem__(self, index: Any) -> Any:
        return self._acts[index]

    def __iter__(self) -> Iterator[GoverningOperation]:
        return iter(self._acts)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sequence) and self._acts == tuple(other)


class PostponedActs:
    """The acts that wait while the next epoch is computed.

    acts: those that the latest epoch left.
    """

    def __init__(self, acts: Sequence[GoverningOperation]) -> None:
        self._queues = dict(acts.queues) if isinstance(acts, _QueuedActs) else {}
        self._added: dict[_Key, list[_Entry]] = {}
        self._last = max((entries[-1][0] for entries, _ in self._queues.values()), default=0)
        for act in () if self._queues else acts:
            self.add(act)
        self._last_inherited = self._last

    def add(self, act: GoverningOperation) -> None:
        """Put an act behind all others."""
        self._last += 1
        self._added.setdefault((act.membership, type(act.body)), []).append((self._last, act))

    def take(self, must_wait: Callable[[GoverningOperation], bool]) -> Iterator[tuple[GoverningOperation, bool]]:
        """Remove and yield the acts that need not wait, in order, each with whether the latest epoch left it.

        must_wait: is called when it is an act's turn. If it waits, so do its author's later acts of that kind.
        """
        self._flush()
        turns = sorted((entries[start][0], key) for key, (entries, start) in self._queues.items())
        while turns:
            number, key = heappop(turns)
            entries, start = self._queues[key]
            _, act = entries[start]
            if must_wait(act):
                continue
            if start + 1 < len(entries):
                self._queues[key] = entries, start + 1
                heappush(turns, (entries[start + 1][0], key))
            else:
                del self._queues[key]
            yield act, number <= self._last_inherited

    def freeze(self) -> Sequence[GoverningOperation]:
        """Return the waiting acts in order. Later changes do not affect the result."""
        self._flush()
        return _QueuedActs(dict(self._queues)) if self._queues else ()

    def _flush(self) -> None:
        for key, added in self._added.items():
            entries, start = self._queues.get(key, ((), 0))
            self._queues[key] = (*entries[start:], *added), 0
        self._added = {}
