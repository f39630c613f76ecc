"""Bundles: files that carry a council's new operations between two places without a connection.

A file is a CBOR sequence of byte strings, each of which holds canonical CBOR:

    {"format": "folkmoot bundle", "version": 1, "council": id, "operations": n, "heads": [ids]}
    n times, each later in `(depth, id)` order than the one before:
        an envelope, with the attachments that travel in one
        [index, salt, bytes] for each larger attachment of it, by index

Source: docs/protocol.md, chapter 12. `Bundle` reads pieces of any size as they arrive, so a long file is never
in memory as a whole. To write a file, call `pack_header`, `pack_envelope` and `pack_content`.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, Final, TypeGuard

from ..codec import decode, encode
from ..errors import Malformed
from .operation import ATTACHMENT, MAX_ATTACHMENT, MAX_ENVELOPE, Content, Envelope, decode_envelope, verify_content

__all__ = ["MAX_HEADS", "Bundle", "BundleHeader", "LargeAttachment", "pack_content", "pack_envelope", "pack_header"]

_FORMAT: Final = "folkmoot bundle"
_VERSION: Final = 1
_FIELDS: Final = {"format", "version", "council", "operations", "heads"}
MAX_HEADS: Final = 1024
"""The highest number of newest operations (heads) that the first item of a bundle, a file with a council's operations,
can name.
"""
_MAX_COUNT: Final = 1 << 32
_MAX_HEADER_SIZE: Final = 64 * 1024
_MAX_CONTENT: Final = MAX_ATTACHMENT + 64
_WIDTHS: Final = {24: 1, 25: 2, 26: 4}
_MIN_LENGTHS: Final = {1: 24, 2: 1 << 8, 4: 1 << 16}
"""How many bytes it takes to write the length of an item in the file -> the smallest length that needs so many."""


@dataclass(frozen=True, slots=True)
class BundleHeader:
    """The first item of a bundle, a file with a council's operations: the council, the number of operations that
    follow, and the heads (newest operations) of the log that they come from.

    A reader who has all of `heads` afterwards has everything that the writer had.
    """

    council: bytes
    operations: int
    heads: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class LargeAttachment:
    """An attachment that is too large to go with its operation, and is a separate item in an exported log file.

    It was checked against the hash in the operation's header.

    operation: the id of that operation.
    index: the attachment's position among the operation's contents.
    """

    operation: bytes
    index: int
    content: Content


def pack_header(head: BundleHeader) -> bytes:
    """Encode the header with which a bundle (a file with a council's operations) begins."""
    return _pack(
        {
            "format": _FORMAT,
            "version": _VERSION,
            "council": head.council,
            "operations": head.operations,
            "heads": sorted(head.heads)[:MAX_HEADS],
        }
    )


def pack_envelope(envelope: Envelope) -> bytes:
    """Return an operation with its attachments as one item of a bundle, which is a file with a council's operations."""
    return encode(envelope.encode())


def pack_content(index: int, content: Content) -> bytes:
    """Encode an attachment as a separate item of a bundle, which is a file with a council's operations.

    This is only for attachments that are too large for the item with their operation.

    index: the attachment's position among the operation's contents.
    """
    return _pack([index, content.salt, content.data])


def _pack(value: object) -> bytes:
    return encode(encode(value))


class Bundle:
    """Reads a bundle, a file with a council's operations.

    Pass its bytes to `feed` in order, then call `finish`. Both raise `Malformed` if the file is not valid. Hashes, the
    order and attachments are checked here. The log checks signatures, and whether authors may write.
    """

    def __init__(self) -> None:
        self.head: BundleHeader | None = None
        """The first item, once it was read."""
        self._buffer = bytearray()
        self._operations = 0
        self._last: Envelope | None = None
        self._last_sort_key: tuple[int, bytes] = (-1, b"")
        self._index = -1

    def feed(self, data: bytes) -> Iterator[BundleHeader | Envelope | LargeAttachment]:
        """Read the next bytes of the file, and yield the items that are now complete.

        The header comes first, then each operation, followed by its large attachments.
        """
        self._buffer += data
        while (item := self._take_item()) is not None:
            yield self._read_item(item)

    def finish(self) -> None:
        """End the file, after all its bytes were passed to `feed`. Raises `Malformed` if it was cut off."""
        if self.head is None or self._buffer or self._operations != self.head.operations:
            raise Malformed("bundle-cut", "The bundle is cut off in the middle; copy the file again.")

    def _take_item(self) -> bytes | None:
        """Pop the next item (header, operation or attachment) from the buffer, or return None if it is incomplete."""
        buffer = self._buffer
        if not buffer:
            return None
        length_code = buffer[0] & 31
        if buffer[0] >> 5 != 2 or (length_code >= 24 and length_code not in _WIDTHS):
            raise _build_format_error() if self.head is None else _build_damage_error("an item is not a byte string")
        width = 0 if length_code < 24 else _WIDTHS[length_code]
        if len(buffer) < 1 + width:
            return None
        size = int.from_bytes(buffer[1 : 1 + width], "big") if width else length_code
        if width and size < _MIN_LENGTHS[width]:
            raise _build_damage_error("an item's length is not in its shortest form")
        if size > (_MAX_CONTENT if self.head is not None else _MAX_HEADER_SIZE):
            raise _build_damage_error("an item is too long")
        if len(buffer) < 1 + width + size:
            return None
        item = bytes(buffer[1 + width : 1 + width + size])
        del buffer[: 1 + width + size]
        return item

    def _read_item(self, item: bytes) -> BundleHeader | Envelope | LargeAttachment:
        if self.head is None:
            self.head = _read_header(item)
            return self.head
        # An envelope is a list that begins with a byte string. An attachment is a list that begins with a number.
        if item[:1] == b"\x83" and item[1:2] < b"\x20":
            return self._read_content(item)
        return self._read_envelope(item, self.head)

    def _read_envelope(self, item: bytes, head: BundleHeader) -> Envelope:
        if len(item) > MAX_ENVELOPE:
            raise _build_damage_error("an envelope is too long")
        envelope = decode_envelope(item)
        operation = envelope.operation
        if (operation.council or operation.id) != head.council:
            raise Malformed(
                "bundle-council", "The bundle contains an operation of another council, so someone has changed it."
            )
        sort_key = (operation.depth, operation.id)
        if sort_key <= self._last_sort_key:
            raise _build_damage_error("its operations are out of order")
        self._operations += 1
        if self._operations > head.operations:
            raise _build_damage_error("it has more operations than it says")
        self._last_sort_key = sort_key
        self._last = envelope
        self._index = -1
        return envelope

    def _read_content(self, item: bytes) -> LargeAttachment:
        value = decode(item, _MAX_CONTENT)
        last = self._last
        index, salt, data = value
        if last is None or type(salt) is not bytes or type(data) is not bytes:
            raise _build_damage_error("an attachment belongs to no operation")
        references = last.operation.contents
        if not self._index < index < len(references):
            raise _build_damage_error("an attachment is out of order, or does not belong to its operation")
        if references[index].sort != ATTACHMENT or last.contents[index] is not None:
            raise _build_damage_error("it has an attachment twice")
        self._index = index
        return LargeAttachment(last.operation.id, index, verify_content(data, salt, references[index]))


def _read_header(item: bytes) -> BundleHeader:
    try:
        value: Any = decode(item, _MAX_HEADER_SIZE)
    except Malformed:
        value = None
    if type(value) is not dict or value.get("format") != _FORMAT:
        raise _build_format_error()
    version = value.get("version")
    if type(version) is not int or version != _VERSION:
        raise Malformed(
            "bundle-version", "The bundle was written by a newer Folkmoot; install that version to read it."
        )
    council = value.get("council")
    operations = value.get("operations")
    heads = value.get("heads")
    if set(value) != _FIELDS or not _is_id(council) or type(operations) is not int or type(heads) is not list:
        raise _build_damage_error("its header is invalid")
    if not 0 <= operations <= _MAX_COUNT or len(heads) > MAX_HEADS or not all(_is_id(head) for head in heads):
        raise _build_damage_error("its header is invalid")
    if any(first >= second for first, second in pairwise(heads)):
        raise _build_damage_error("its header is invalid")
    return BundleHeader(council, operations, tuple(heads))


def _is_id(value: object) -> TypeGuard[bytes]:
    return type(value) is bytes and len(value) == 32


def _build_format_error() -> Malformed:
    return Malformed("bundle", "This is not a bundle. To create one, use 'moot bundle write'.")


def _build_damage_error(reason: str) -> Malformed:
    return Malformed("bundle-damaged", f"The bundle is damaged ({reason}); copy the file again.")
