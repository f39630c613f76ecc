"""Operations that arrived before others on which they build, and wait for these. Their number is limited."""

from collections import OrderedDict
from collections.abc import Iterable
from typing import Final

from ..ids import OperationId

__all__ = ["MAX_ALL_BYTES", "MAX_ALL_COUNT", "MAX_BYTES", "MAX_COUNT", "WaitingQueue"]

MAX_COUNT: Final = 2048
MAX_BYTES: Final = 4 * 1024 * 1024
MAX_ALL_COUNT: Final = 16_384
MAX_ALL_BYTES: Final = 32 * 1024 * 1024


class WaitingQueue:
    """The envelopes (operations with their contents) that wait for others on which they build. Each source (a peer's
    key) can have at most `count` envelopes and `size` bytes here, and all together at most `all_count` and `all_size`.

    If a source exceeds its limit, its own oldest envelope is dropped, so that it cannot crowd out others. If all
    together exceed theirs, the oldest envelope of the source that uses most of that limit is dropped.
    """

    def __init__(
        self,
        count: int = MAX_COUNT,
        size: int = MAX_BYTES,
        all_count: int = MAX_ALL_COUNT,
        all_size: int = MAX_ALL_BYTES,
    ) -> None:
        self._count = count
        self._max_bytes = size
        self._max_total_count = all_count
        self._max_total_bytes = all_size
        self._total_bytes = 0
        self._waiters: OrderedDict[OperationId, tuple[bytes, bytes, set[bytes]]] = OrderedDict()
        self._by_dep: dict[bytes, set[OperationId]] = {}
        self._sources: dict[bytes, OrderedDict[OperationId, None]] = {}
        self._bytes: dict[bytes, int] = {}

    def __len__(self) -> int:
        return len(self._waiters)

    def __contains__(self, operation: bytes) -> bool:
        return operation in self._waiters

    def missing(self) -> set[bytes]:
        """Return the ids of the operations that queued ones wait for, except those that are queued themselves."""
        return {dep for dep in self._by_dep if dep not in self._waiters}

    def add(self, operation: OperationId, data: bytes, missing: Iterable[bytes], source: bytes) -> list[OperationId]:
        """Queue an operation until all operations on which it builds have arrived.

        Return the ids of the queued operations that were dropped to make room.

        data: the encoded operation with its contents.
        missing: the ids of the operations that it waits for.
        source: the key of the peer that sent it.
        """
        if operation in self._waiters:
            return []
        queue = self._sources.setdefault(source, OrderedDict())
        self._waiters[operation] = (source, data, set(missing))
        queue[operation] = None
        self._bytes[source] = self._bytes.get(source, 0) + len(data)
        self._total_bytes += len(data)
        for dep in self._waiters[operation][2]:
            self._by_dep.setdefault(dep, set()).add(operation)
        dropped = []
        while queue and (len(queue) > self._count or self._bytes[source] > self._max_bytes):
            oldest = next(iter(queue))
            self._remove(oldest)
            dropped.append(oldest)
        while len(self._waiters) > self._max_total_count or self._total_bytes > self._max_total_bytes:
            if self._total_bytes > self._max_total_bytes:
                largest_source = max(self._bytes, key=lambda peer: self._bytes[peer])
            else:
                largest_source = max(self._sources, key=lambda peer: len(self._sources[peer]))
            oldest = next(iter(self._sources[largest_source]))
            self._remove(oldest)
            dropped.append(oldest)
        return dropped

    def arrived(self, operation: bytes) -> list[tuple[bytes, bytes]]:
        """Record that `operation` has arrived, and remove the queued operations that waited for nothing else.

        Return them as `(source, encoded envelope)` pairs.
        """
        ready = []
        for waiter in sorted(self._by_dep.pop(operation, ())):
            missing = self._waiters[waiter][2]
            missing.discard(operation)
            if not missing:
                ready.append(self._remove(waiter))
        return ready

    def drop_source(self, source: bytes) -> None:
        """Remove all operations from this source, a peer's key, that are still waiting."""
        for operation in list(self._sources.get(source, ())):
            self._remove(operation)

    def _remove(self, operation: OperationId) -> tuple[bytes, bytes]:
        source, data, missing = self._waiters.pop(operation)
        queue = self._sources[source]
        del queue[operation]
        self._bytes[source] -= len(data)
        self._total_bytes -= len(data)
        if not queue:
            del self._sources[source], self._bytes[source]
        for dep in missing:
            waiters = self._by_dep[dep]
            waiters.discard(operation)
            if not waiters:
                del self._by_dep[dep]
        return source, data
