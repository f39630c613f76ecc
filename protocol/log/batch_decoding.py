"""Decode many envelopes (operations with their signatures and contents) at once, in less than half the time that
`decode_envelope` takes for them.

All are parsed as one list (see `parse_all`), and each check runs for all of them at once, field by field. Nothing is
accepted here that `decode_envelope` would refuse: if any envelope is unusual, each is decoded on its own.
"""

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import lru_cache
from hashlib import sha256
from itertools import compress, repeat
from typing import Any, Final

import msgspec

from ..codec import measure_canonical_size, measure_head, parse_all
from ..errors import Malformed
from .operation import (
    MAX_ENVELOPE,
    MAX_HEADER,
    MAX_INLINE,
    MAX_PARTS,
    SALT_SIZE,
    VERSION,
    Content,
    ContentRef,
    Envelope,
    Operation,
    decode_envelope,
)

__all__ = ["decode_envelopes", "restore_operations"]

_is_kind: Final = lru_cache(256)(re.compile("[a-z0-9.-]{1,23}").fullmatch)  # a log has few kinds
_Contents = tuple[Content | None, ...]
_TOO_LONG: Final = MAX_HEADER  # with the rest of a header, this exceeds the limit
_UNUSUAL: Final = (_TOO_LONG, 0)


def decode_envelopes(many: Sequence[bytes]) -> list[Envelope | Malformed]:
    """Decode many envelopes (operations with their signatures and contents) faster than one at a time.

    Return for each what `decode_envelope` returns, or the error that it raises.
    """
    with suppress(Malformed, msgspec.ValidationError):  # raised again below, for the envelope that caused it
        envelopes = _decode_usual(many)
        if envelopes is not None:
            return envelopes
    return list(map(_decode_one, many))


def _decode_one(data: bytes) -> Envelope | Malformed:
    try:
        return decode_envelope(data)
    except Malformed as error:
        return error


def _decode_usual(encoded: Sequence[bytes]) -> list[Envelope | Malformed] | None:
    """Decode the envelopes (operations with their signatures and contents) if all of them have the most common form:
    among other things, 1 to 23 deps, a depth below 65,536, and canonical CBOR.

    Otherwise return None or raise an error, so that the caller decodes each envelope on its own.
    """
    headers, signatures, raw_contents = _parse_columns(encoded, 3)
    if {*map(type, headers), *map(type, signatures)} != {bytes} or {*map(len, signatures)} != {64}:
        return None
    fields = _parse_columns(headers, 9)
    operations = _build_operations([sha256(header).digest() for header in headers], fields, headers, signatures)
    _, councils, _, depths, deps, times, kinds, bodies, references = fields
    if {*map(len, councils)} != {32} or min(depths) < 1 or max(depths) >= 1 << 16 or min(times) < 1 << 32:
        return None
    if not all(map(_is_kind, {*kinds})) or not 0 < min(map(len, deps)) <= max(map(len, deps)) < 24:
        return None
    for dep_ids in deps:
        previous = b""
        for dep in dep_ids:
            if dep <= previous:
                return None
            previous = dep
    # Compute how long each header and envelope is in canonical form. They must have exactly this length.
    header_sizes = [
        83
        + (depth >= 24)
        + (depth >= 256)
        + 34 * len(dep_ids)
        + len(kind)
        + (measure_canonical_size(body) or _TOO_LONG)
        for depth, dep_ids, kind, body in zip(depths, deps, kinds, bodies, strict=True)
    ]
    envelope_sizes = [length + (70 if length < 256 else 71) for length in map(len, headers)]
    contents: Iterable[_Contents] = repeat(())
    if {*map(type, raw_contents)} != {list} or any(raw_contents) or any(references):
        contents = typed_contents = msgspec.convert(raw_contents, list[_Contents], builtin_types=(bytes,))
        for index, operation in enumerate(operations):
            if operation.contents or typed_contents[index]:
                in_header, in_envelope = _measure_contents(operation.contents, typed_contents[index])
                header_sizes[index] += in_header
                envelope_sizes[index] += in_envelope
    if header_sizes != list(map(len, headers)) or envelope_sizes != list(map(len, encoded)):
        return None
    return (
        list(map(Envelope, operations, contents))
        if max(header_sizes) <= MAX_HEADER and max(envelope_sizes) <= MAX_ENVELOPE
        else None
    )


def _measure_contents(references: Sequence[ContentRef], contents: _Contents) -> tuple[int, int]:
    """Return the encoded size of an operation's contents as `(bytes in its header, bytes in the rest of its envelope)`.

    Return `_UNUSUAL` if the contents do not match the signed header, or are too large.

    references: the type, hash and size of each content, from the header.
    """
    if len(references) != len(contents) or len(contents) > 23:
        return _UNUSUAL
    in_header = in_envelope = part_bytes = attachment_bytes = 0
    # The lengths were compared above, and `strict` would take extra time.
    for reference, content in zip(references, contents):  # noqa: B905
        size = reference.size
        head = 1 if size < 24 else 2 if size < 256 else measure_head(size)
        in_header += 36 + head
        if content is None:
            if reference.sort:
                return _UNUSUAL
            in_envelope += 1
            continue
        salt, data = content.salt, content.data
        if len(data) != size or sha256(salt + data).digest() != reference.hash:
            return _UNUSUAL
        if reference.sort:
            part_bytes += size
        else:
            attachment_bytes += size
        if len(salt) != (0 if reference.sort else SALT_SIZE):
            return _UNUSUAL
        in_envelope += 2 + len(salt) + head + size
    return _UNUSUAL if part_bytes > MAX_PARTS or attachment_bytes > MAX_INLINE else (in_header, in_envelope)


def _parse_columns(pieces: Sequence[bytes], count: int) -> list[tuple[Any, ...]]:
    """Parse pieces of CBOR that are each a list of `count` values, and return these values by column."""
    parsed = parse_all(pieces)
    if {*map(type, parsed)} != {list} or {*map(len, parsed)} != {count}:
        raise Malformed("cbor", f"the data is not a list of {count}.")
    return list(zip(*parsed, strict=True))


def _build_operations(
    ids: Sequence[bytes], fields: Sequence[Sequence[Any]], headers: Sequence[bytes], signatures: Iterable[bytes]
) -> list[Operation]:
    """Build `Operation` objects from columns of decoded header fields.

    Raises an error if a field has the wrong type or exceeds its limits.

    fields: one sequence for each header field, with its value in every operation.
    ids, headers, signatures: the id, the encoded header and the signature of every operation, in the same order.
    """
    versions = fields[0]
    if {*map(type, versions)} != {int} or {*versions} != {VERSION}:
        raise Malformed("version", "the operation has another version of the format.")
    rows = list(zip(ids, *fields[1:], headers, signatures))  # noqa: B905  # signatures may be endless
    # `builtin_types` keeps Base64 text from being accepted as bytes.
    return msgspec.convert(rows, list[Operation], builtin_types=(bytes,))


def restore_operations(saved: Sequence[tuple[bytes, bytes]]) -> list[Operation | None]:
    """Return operations that this node accepted before, without their signatures, from the form in which it saved them.

    saved: `(id, envelope)` of each. The envelope has the operation with its contents. A damaged one becomes None.
    """
    try:
        parsed = parse_all([raw for _, raw in saved])
        headers = [value[0] if type(value) is list and value and type(value[0]) is bytes else b"" for value in parsed]
        intact = [sha256(header).digest() == id for header, (id, _) in zip(headers, saved, strict=True)]
        ids = [id for (id, _), is_intact in zip(saved, intact, strict=True) if is_intact]
        intact_headers = list(compress(headers, intact))
        operations = iter(
            _build_operations(ids, _parse_columns(intact_headers, 9), intact_headers, repeat(b""))
            if intact_headers
            else ()
        )
    except Malformed:
        return [None] * len(saved)
    return [next(operations) if is_intact else None for is_intact in intact]
