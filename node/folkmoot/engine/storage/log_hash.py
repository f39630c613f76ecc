"""A hash of a council's stored operations, which ties a cached state to the log from which it was made."""

from collections.abc import Iterable
from hashlib import sha256
from typing import Final

import msgspec

_encode: Final = msgspec.msgpack.Encoder().encode


class LogHash:
    """Hashes all columns of operations, in the order of their rows. More can be added at any time."""

    def __init__(self) -> None:
        self._hasher = sha256()

    def add(self, operations: Iterable[tuple[int, int, bytes, bytes]]) -> None:
        """Add rows of the table of operations, each with the fields of `SavedOperation`."""
        for encoded in map(_encode, operations):
            self._hasher.update(encoded)

    def compute_digest(self) -> bytes:
        """Return the hash of all operations so far."""
        return self._hasher.digest()
