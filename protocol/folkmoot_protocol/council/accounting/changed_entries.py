"""Track which accounting operations may have changed, for example because an entry was confirmed.

Code that derives data from the accounts then only has to process those operations again.
"""

from collections.abc import Iterable

from .permissions import AccountingRights

__all__ = ["ChangedEntries"]


class ChangedEntries:
    """A change feed of accounting operations: the ids of those that may have begun or ceased to affect the balances.

    Read it with `since`. Nothing is recorded before the first call of `begin`.
    """

    def __init__(self, rights: AccountingRights) -> None:
        self._rights = rights
        self._changed: list[bytes] | None = None
        self._unabsorbed = set[bytes]()  # The operations that no epoch has absorbed yet.
        self._epoch = 0

    def record_change(self, word: bytes, about: Iterable[bytes]) -> None:
        """Record that the accounting operation with the id `word` was added or removed.

        about: the ids of the operations to which it refers, whose state may change with it.
        """
        if self._changed is not None:
            self._unabsorbed.add(word)
            self._changed += word, *about

    def touch(self, entries: Iterable[bytes]) -> None:
        """Record that the accounting entries with these ids may have begun or ceased to affect the balances."""
        if self._changed is not None:
            self._changed += entries

    def begin(self, words: Iterable[bytes]) -> int:
        """Start recording changes to accounting operations, and return the initial cursor to pass to `since`.

        words: the ids of all existing accounting operations.
        """
        if self._changed is None:
            self._unabsorbed = self._rights.loose(words)
            self._epoch = self._rights.epoch
            self._changed = []
        return len(self._changed)

    def since(self, number: int) -> tuple[int, list[bytes]]:
        """Return a new cursor, and the ids of the accounting operations that may have changed since cursor `number`.

        number: a value that `begin` or an earlier call returned.
        """
        assert self._changed is not None, "whoever asks has begun"
        if self._epoch != self._rights.epoch:
            # The confirmations of people who may no longer write lose their effect, except those that an epoch has
            # absorbed by then.
            self._epoch = self._rights.epoch
            self._changed += self._unabsorbed
            self._unabsorbed = self._rights.loose(self._unabsorbed)
        return len(self._changed), self._changed[number:]
