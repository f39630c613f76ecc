"""Limit members' uploads, since the node holds the whole file in memory."""

import contextlib
from collections.abc import Iterator
from typing import Final

from folkmoot.errors import Refused
from folkmoot_protocol.errors import Malformed

_MAX_VALUES: Final = 100_000
# The major types and arguments of CBOR (RFC 8949, section 3).
_BYTES, _TEXT, _ARRAY, _MAP, _TAG = range(2, 7)
_ARGUMENT_BYTES: Final = {24: 1, 25: 2, 26: 4, 27: 8}
_INDEFINITE: Final = 31


class UploadSlots:
    """Allows each member one upload at a time, since the node holds the whole file in memory."""

    def __init__(self) -> None:
        self._uploading: set[bytes] = set()

    @contextlib.contextmanager
    def reserve(self, me: bytes) -> Iterator[None]:
        """Mark the member `me` as uploading a file during the `with` block, so that they cannot start a second upload.

        Raises `Refused` if another upload of theirs is running.

        me: their membership or their personal key.
        """
        if me in self._uploading:
            raise Refused("upload", "You are still uploading another file. Wait until it has finished.")
        self._uploading.add(me)
        try:
            yield
        finally:
            self._uploading.remove(me)


def check_value_count(body: bytes) -> None:
    """Raise `Malformed` if a body begins with CBOR of more than 100,000 values. Other faults are left to `decode`.

    Call it before decoding a large body: a value of one byte can take 70 in memory.
    """
    offset = 0
    expected = 1
    for _ in range(_MAX_VALUES + 1):
        if not expected or offset >= len(body):
            return
        major, argument = divmod(body[offset], 32)
        offset += 1
        expected -= 1
        if argument == _INDEFINITE:
            expected += len(body)
            continue
        if width := _ARGUMENT_BYTES.get(argument):
            argument = int.from_bytes(body[offset : offset + width])
            offset += width
        if major in (_BYTES, _TEXT):
            offset += argument
        expected += {_ARRAY: argument, _MAP: 2 * argument, _TAG: 1}.get(major, 0)
    raise Malformed("size", "The upload has too many parts.")
