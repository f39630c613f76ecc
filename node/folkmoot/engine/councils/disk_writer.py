"""Save data for a running node. After the first failure nothing more is accepted, and the node stops."""

import trio

from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import StoreFailed


class DiskWriter:
    """Writes to the database of a running node, and stops all writing after the first failure.

    The state in memory is then ahead of the disk, so the node accepts and sends nothing more.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self._failure: StoreFailed | None = None
        self._failing = trio.Event()

    def check(self) -> None:
        """Raise `StoreFailed` if reading or writing has failed since the node started."""
        if self._failure is not None:
            raise type(self._failure)(str(self._failure))

    def record_failure(self, failure: StoreFailed) -> StoreFailed:
        """Record that reading or writing failed, which stops the node.

        Returns the exception for the caller to raise.
        """
        self._failure = failure
        self._failing.set()
        return type(failure)(str(failure))

    @property
    def failure_reason(self) -> str | None:
        """The reason why reading or writing failed, or None if the disk works."""
        return None if self._failure is None else str(self._failure)

    async def wait_for_failure(self) -> StoreFailed:
        """Wait until the disk fails, if ever, and return the reason."""
        await self._failing.wait()
        assert self._failure is not None
        return self._failure

    def save(self, batch: StoreBatch, *, wait_for_disk: bool = True) -> None:
        """Save the changes in a batch.

        wait_for_disk: whether to wait until they are on disk.
        """
        if batch:
            self._store.save(batch, wait_for_disk=wait_for_disk)

    def flush(self) -> None:
        """Wait until everything that was saved without waiting is on disk."""
        if self._failure is None:
            try:
                self._store.flush()
            except StoreFailed as error:
                raise self.record_failure(error) from error
