"""The operations of a council's accounts whose state may have changed.

Programs that derive something from them only have to update these.
"""

from collections.abc import Iterable

from .permissions import AccountingRights

__all__ = ["ChangedEntries"]


class ChangedEntries:
    """A record of which accounting operations may have begun or ceased to count, and when. Nothing is recorded before
    the first call of `begin`.
    """

    def __init__(self, rights: AccountingRights) -> None:
        self._rights = rights
        self._moved: list[bytes] | None = None
        self._loose = set[bytes]()  # operations that no epoch has absorbed
        self._epoch = 0

    def came(self, word: bytes, about: Iterable[bytes]) -> None:
        """Record that the accounting operation with the id `word` was added or removed.

        about: the ids of the operations to which it refers, whose state may change with it.
        """
        if self._moved is not None:
            self._loose.add(word)
            self._moved += word, *about

    def touch(self, entries: Iterable[bytes]) -> None:
        """Record that these entries may have begun or ceased to count."""
        if self._moved is not None:
            self._moved += entries

    def begin(self, words: Iterable[bytes]) -> int:
        """Start recording changes, and return the first number to pass to `since`.

        words: the ids of all operations in the accounts.
        """
        if self._moved is None:
            self._moved, self._epoch, self._loose = [], self._rights.epoch, self._rights.loose(words)
        return len(self._moved)

    def since(self, number: int) -> tuple[int, list[bytes]]:
        """Return a new cursor, and the ids of the accounting operations that may have changed since cursor `number`.

        number: a value that `begin` or an earlier call returned.
        """
        assert self._moved is not None, "whoever asks has begun"
        if self._epoch != self._rights.epoch:
            # The confirmations of people who may no longer write lose their effect, except those that an epoch has
            # absorbed by then.
            self._epoch = self._rights.epoch
            self._moved += self._loose
            self._loose = self._rights.loose(self._loose)
        return len(self._moved), self._moved[number:]
