"""Operations: signed statements, identified by their hash.

An envelope is `[header, signature, contents]`. The header is a byte string that itself holds
canonical CBOR: what was hashed and signed is carried byte for byte and never rebuilt.
Contents (attachments and parts) are committed to by hash in the header:

- an *attachment* may have to be erased one day (a text, a name, a picture). Its hash covers a
  16-byte salt, erased with it, so that a short text cannot be guessed from its hash. It may be
  absent from an envelope; nothing that nodes must agree on depends on its presence.
- a *part* is a list that could outgrow the header (an epoch's record, signatures). It has no
  salt, is never erased and always travels in the envelope.
"""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import Annotated, Any, Final

import msgspec
from msgspec import Meta

from ..codec import decode, encode
from ..errors import Malformed, Misuse
from ..ids import OperationId
from ..keys import OPERATION_DOMAIN, derive_public_key, sign, verify, verify_many
from ..text import quote

__all__ = [
    "ATTACHMENT",
    "MAX_ATTACHMENT",
    "MAX_DEPS",
    "MAX_ENVELOPE",
    "MAX_HEADER",
    "MAX_INLINE",
    "MAX_PARTS",
    "PART",
    "Content",
    "ContentRef",
    "Draft",
    "Envelope",
    "Operation",
    "decode_envelope",
    "decode_header",
    "fill_envelope",
    "select_inline_contents",
    "verify_content",
    "verify_signatures",
]

VERSION: Final = 1
ATTACHMENT: Final = 0
PART: Final = 1
MAX_DEPS: Final = 64
MAX_CONTENTS: Final = 64
MAX_HEADER: Final = 16 * 1024
MAX_INLINE: Final = 64 * 1024
"""The highest total size of the attachments that are sent together with their operation, in bytes. Larger ones are
fetched by their hash.
"""
MAX_ATTACHMENT: Final = 16 * 1024 * 1024
MAX_PARTS: Final = 128 * 1024
MAX_ENVELOPE: Final = 216 * 1024
SALT_SIZE: Final = 16
_is_kind: Final = re.compile("[a-z0-9.-]{1,64}").fullmatch
_MAX_TIME: Final = (1 << 63) - 1


_Bytes32 = Annotated[bytes, Meta(min_length=32, max_length=32)]  # a hash or a key


class ContentRef(msgspec.Struct, frozen=True, gc=False, array_like=True):
    """The reference in an operation's header to one of its contents: the type of the content (`ATTACHMENT` or `PART`),
    its hash, and its size in bytes.
    """

    sort: Annotated[int, Meta(ge=ATTACHMENT, le=PART)]
    hash: _Bytes32
    size: Annotated[int, Meta(ge=0, le=MAX_ATTACHMENT)]


class Content(msgspec.Struct, frozen=True, gc=False, array_like=True):
    """A payload of an operation, which its header refers to by hash.

    salt: 16 bytes for an attachment (erasable, such as a text), and empty for a part (never erased, such as
        signatures).
    """

    salt: bytes
    data: bytes

    def reference(self) -> ContentRef:
        """Return the reference to this content in its operation's header: its sort, its hash and its size."""
        hashed = sha256(self.salt + self.data).digest()
        return ContentRef(ATTACHMENT if self.salt else PART, hashed, len(self.data))


class Operation(msgspec.Struct, frozen=True, gc=False, array_like=True):
    """A signed entry of a council's log. `council` is empty in the founding operation, whose id is the council's id.

    The limits of the fields are checked when msgspec decodes an operation, not when a program calls the class.
    """

    id: OperationId
    council: bytes
    author: _Bytes32
    depth: Annotated[int, Meta(ge=0)]
    deps: tuple[Annotated[OperationId, Meta(min_length=32, max_length=32)], ...]
    time: Annotated[int, Meta(ge=0, le=_MAX_TIME)]
    """The author's clock, ms since 1970. It is shown to people, and never trusted."""
    kind: str
    body: dict[str, Any]
    contents: tuple[ContentRef, ...]
    header: bytes
    signature: bytes

    def signed(self) -> bool:
        """Return whether the operation's signature is valid and by its author."""
        return verify(self.author, OPERATION_DOMAIN, self.header, self.signature)


def verify_signatures(operations: Iterable[Operation]) -> list[bool]:
    """Return for each operation whether its signature is its author's."""
    return verify_many(OPERATION_DOMAIN, [(op.author, op.header, op.signature) for op in operations])


class Envelope(msgspec.Struct, frozen=True, gc=False, array_like=True):
    """An operation together with its contents. Contents that are absent or erased are None."""

    operation: Operation
    contents: tuple[Content | None, ...]

    def encode(self) -> bytes:
        """Return the canonical bytes of this operation with its contents, at most `MAX_ENVELOPE`."""
        return encode(
            [
                self.operation.header,
                self.operation.signature,
                [None if content is None else [content.salt, content.data] for content in self.contents],
            ]
        )

    def bare(self, *keep: int | None) -> "Envelope":
        """Return a copy of the envelope without its attachments (the contents that may be erased, such as texts).

        keep: the positions of attachments to keep anyway. None is ignored.
        """
        contents = list(self.contents)
        for index, content in enumerate(self.contents):
            if content is not None and content.salt and index not in keep:  # Only attachments have a salt.
                contents[index] = None
        return Envelope(self.operation, tuple(contents))

    def find_content(self, field: str) -> bytes | None:
        """Return the bytes of the content to which a field of the body refers, such as an epoch's `record`.

        The author chooses the order of the contents, so a position must never be assumed. The result is None if the
        content is absent or the field is not a valid position, so the body does not have to be validated first.
        """
        index = self.operation.body.get(field)
        content = self.contents[index] if type(index) is int and 0 <= index < len(self.contents) else None
        return None if content is None else content.data

    def get_content(self, field: str) -> bytes:
        """Return the bytes of the content to which a field of the body refers, or empty bytes if there is none."""
        return self.find_content(field) or b""

    def parts(self) -> tuple[bytes, ...]:
        """Return the bytes of the operation's parts (never-erased contents, such as signatures), in order."""
        return tuple(c.data for c in self.contents if c is not None and not c.salt)


@dataclass(frozen=True, slots=True)
class Draft:
    """An unsigned operation (log entry): its council, author, place in the log, time, kind, body and contents.

    `signed` turns it into an `Envelope` that can be inserted into the log.
    """

    council: bytes
    author: bytes
    depth: int
    deps: tuple[bytes, ...]
    time: int
    kind: str
    body: dict[str, Any]
    contents: tuple[Content, ...] = ()

    def header(self) -> bytes:
        """Return the canonical bytes of the operation's header, which are signed.

        Raises `Misuse` if the header would break the format.
        """
        refs = [content.reference() for content in self.contents]
        header = encode(
            [
                VERSION,
                self.council,
                self.author,
                self.depth,
                sorted(self.deps),
                self.time,
                self.kind,
                self.body,
                [[ref.sort, ref.hash, ref.size] for ref in refs],
            ]
        )
        try:
            decode_header(header, b"")
        except Malformed as error:
            raise Misuse(error.message) from error
        return header

    def signed(self, seed: bytes) -> Envelope:
        """Return the finished operation, signed with the seed of `author`, with all its contents.

        Attachments stay in the envelope here even if they exceed `MAX_INLINE` together. The node that stores it passes
        the large ones on by hash.
        """
        if derive_public_key(seed) != self.author:
            raise Misuse("the key that signs is not the author's")
        header = self.header()
        return Envelope(decode_header(header, sign(seed, OPERATION_DOMAIN, header)), self.contents)


def _check_bytes32(value: object, field_name: str) -> bytes:
    if type(value) is not bytes or len(value) != 32:
        raise Malformed("header", f"the operation's {field_name} is not 32 bytes.")
    return value


def decode_header(header: bytes, signature: bytes) -> Operation:
    """Return the operation in `header`. Raises `Malformed` unless every rule of the format holds.

    The signature is stored and not checked. `Operation.signed` does that.
    """
    return _read_operation(decode(header, MAX_HEADER), header, signature)


def _read_references(contents: list[Any]) -> tuple[ContentRef, ...]:
    """Parse the `[type, hash, size]` entries by which an operation's header refers to its attachments and parts.

    Raises `Malformed` if an entry is invalid, or if the sizes exceed the limits.
    """
    refs = []
    part_bytes = 0
    for content in contents:
        if type(content) is not list or len(content) != 3:
            raise Malformed("contents", "the operation has an invalid description of a content.")
        content_type, hashed, size = content
        if type(content_type) is not int or not ATTACHMENT <= content_type <= PART:
            raise Malformed("contents", "the operation has an unknown sort of content.")
        if type(size) is not int or not 0 <= size <= MAX_ATTACHMENT:
            raise Malformed("contents", "the operation has a content that is larger than 16 MiB.")
        if content_type == PART:
            part_bytes += size
        refs.append(ContentRef(content_type, _check_bytes32(hashed, "content hash"), size))
    if part_bytes > MAX_PARTS:
        raise Malformed("parts", f"the operation's parts exceed {MAX_PARTS} bytes together.")
    return tuple(refs)


def _read_operation(value: Any, header: bytes, signature: bytes) -> Operation:
    if type(value) is not list or len(value) != 9:
        raise Malformed("header", "the header is not a list of nine fields.")
    version, council, author, depth, deps, time, kind, body, contents = value
    if type(version) is not int or version != VERSION:
        raise Malformed(
            "version",
            f"the operation has format version {quote(version):.20}, but this program only supports {VERSION}.",
        )
    if type(author) is not bytes or len(author) != 32:
        raise Malformed("header", "the operation's author is not 32 bytes.")
    if type(depth) is not int or depth < 0 or type(time) is not int or not 0 <= time <= _MAX_TIME:
        raise Malformed("header", "the operation's depth or time is not a valid number.")
    if type(deps) is not list or len(deps) > MAX_DEPS:
        raise Malformed("deps", f"the operation has more than {MAX_DEPS} deps.")
    previous = b""
    for dep in deps:
        if type(dep) is not bytes or len(dep) != 32 or dep <= previous:
            raise Malformed("deps", "the operation's deps are not sorted ids of 32 bytes, each only once.")
        previous = dep
    if type(council) is not bytes or len(council) != (32 if deps else 0):
        if deps:
            raise Malformed("header", "the operation's council is not 32 bytes.")
        raise Malformed("deps", "only a founding operation can have no deps.")
    if bool(depth) != bool(deps):
        if deps:
            raise Malformed("depth", "only a founding operation has depth 0.")
        raise Malformed("deps", "only a founding operation can have no deps.")
    if type(kind) is not str or not _is_kind(kind):
        raise Malformed("kind", "the operation's kind is not 1 to 64 letters of a-z, 0-9, '.' and '-'.")
    if type(body) is not dict:
        raise Malformed("body", "the operation's body is not a map.")
    if type(contents) is not list or len(contents) > MAX_CONTENTS:
        raise Malformed("contents", f"the operation has more than {MAX_CONTENTS} attachments.")
    return Operation(
        OperationId(sha256(header).digest()),
        council,
        author,
        depth,
        tuple(deps),
        time,
        kind,
        body,
        _read_references(contents) if contents else (),
        header,
        signature,
    )


def verify_content(data: bytes, salt: bytes, ref: ContentRef) -> Content:
    """Check an attachment that arrived separately from its operation, and return it as a `Content`.

    Raises `Malformed` if its size or hash differs from `ref`, the reference in the operation's header.

    salt: the bytes that were hashed together with `data`.
    """
    if len(data) != ref.size or len(salt) != (0 if ref.sort else SALT_SIZE) or sha256(salt + data).digest() != ref.hash:
        raise Malformed("content-hash", "a content does not match the hash that was signed.")
    return Content(salt, data)


def fill_envelope(operation: Operation, given: object, room: int = MAX_INLINE) -> Envelope:
    """Return an operation together with the contents that came with it.

    Raises `Malformed` if these are not the contents that the operation's header names.

    given: `[salt, bytes]` for each content, or None if it is absent.
    room: how many bytes its attachments may have together.
    """
    if type(given) is not list or len(given) != len(operation.contents):
        raise Malformed("envelope", "the envelope does not have one place for each content.")
    contents: list[Content | None] = []
    inline_bytes = 0
    for item, ref in zip(given, operation.contents, strict=True):
        if item is None:
            if ref.sort == PART:
                raise Malformed("parts", "the operation lacks one of its parts.")
            contents.append(None)
            continue
        if type(item) is not list or len(item) != 2 or type(item[0]) is not bytes or type(item[1]) is not bytes:
            raise Malformed("envelope", "a content does not consist of a salt and bytes.")
        salt, data = item
        contents.append(verify_content(data, salt, ref))
        if salt:
            inline_bytes += len(data)
    if inline_bytes > room:
        raise Malformed("inline", f"the attachments in the envelope exceed {room} bytes together.")
    return Envelope(operation, tuple(contents))


def decode_envelope(data: bytes, room: int = MAX_INLINE) -> Envelope:
    """Decode an operation with its contents (an envelope), checking everything except the signature.

    Raises `Malformed` if it is not valid.

    room: the maximum total size of its attachments, in bytes. Exceed the default only for data that is never sent.
    """
    value = decode(data, MAX_ENVELOPE - MAX_INLINE + room)
    if type(value) is not list or len(value) != 3:
        raise Malformed("envelope", "the envelope does not consist of a header, a signature and contents.")
    header, signature, raw_contents = value
    if type(header) is not bytes or type(signature) is not bytes or len(signature) != 64:
        raise Malformed("envelope", "the envelope's header or signature is invalid.")
    return fill_envelope(decode_header(header, signature), raw_contents, room)


def select_inline_contents(contents: Sequence[Content | None]) -> tuple[Content | None, ...]:
    """Return an operation's contents with None in place of the attachments that are too large to be sent with it.

    Attachments are included in order if they still fit into `MAX_INLINE` bytes. Other contents are always included.
    """
    remaining_bytes = MAX_INLINE
    inline_contents: list[Content | None] = []
    for content in contents:
        if content is not None and content.salt:
            if len(content.data) > remaining_bytes:
                inline_contents.append(None)
                continue
            remaining_bytes -= len(content.data)
        inline_contents.append(content)
    return tuple(inline_contents)
