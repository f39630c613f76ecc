"""Read attachments from the disk in pieces, so that a request for a large file takes no memory until it is read."""

from collections.abc import Callable, Iterator
from typing import Final, NamedTuple

from folkmoot.errors import Refused

_BLOCK_BYTES: Final = 1 << 19
"""The number of bytes to read at once. SQLite searches from the beginning of the attachment for each read."""
_CHUNK_BYTES: Final = 1 << 16


class AttachmentReader(NamedTuple):
    """An attachment whose bytes are loaded from the disk only when they are read.

    salt: the random bytes that its signed hash includes.
    size: in bytes.
    read: takes an offset and a size, and returns the bytes there, fewer at the end, or None if the attachment was
        erased.
    """

    salt: bytes
    size: int
    read: Callable[[int, int], bytes | None]

    def read_chunks(self) -> Iterator[bytes]:
        """Yield the whole attachment in pieces. Raises `Refused` if it is erased meanwhile."""
        for offset in range(0, self.size, _BLOCK_BYTES):
            block = self.read(offset, _BLOCK_BYTES)
            if block is None:
                raise Refused("unknown-content", "That attachment was deleted while it was being sent.")
            for start in range(0, len(block), _CHUNK_BYTES):
                yield block[start : start + _CHUNK_BYTES]
