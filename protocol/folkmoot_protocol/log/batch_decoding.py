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

from ..codec import MAX_DEPTH, measure_canonical_size, measure_head, parse_all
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
            return [*envelopes]
    return list(map(_decode_one, many))


def _decode_one(data: bytes) -> Envelope | Malformed:
    try:
        return decode_envelope(data)
    except Malformed as error:
        return error


def _decode_usual(encoded: Sequence[bytes]) -> list[Envelope] | None:
    """Decode the envelopes (operations with their signatures and contents) if all of them have the most common form:
    among other things, 1 to 23 deps, a depth below 65,536, and canonical CBOR.

    Otherwise return None or raise an error, so that the caller decodes each envelope on its own.
    """
    headers, signatures, raw_contents = _parse_columns(encoded, 3)
    if {*map(type, headers), *map(type, signatures)} != {bytes} or {*map(len, signatures)} != {64}:
        return None
    fields = _parse_columns(headers, 9)
    operations = _build_operations([sha256(header).digest() for header in headers], fields, headers, signatures)
    _, councils, _, depths, deps, times, kinds, _, _ = fields
    if {*map(len, councils)} != {32} or min(depths) < 1 or max(depths) >= 1 << 16 or min(times) < 1 << 32:
        return None
    if not all(map(_is_kind, {*kinds})) or not 0 < min(map(len, deps)) <= max(map(len, deps)) < 24:
        return None
    if max(map(len, headers)) > MAX_HEADER or max(map(len, encoded)) > MAX_ENVELOPE:
        return None
    contents: Iterable[_Contents] = repeat(())
    if {*map(type, raw_contents)} != {list} or any(raw_contents):
        contents = msgspec.convert(raw_contents, list[_Contents], builtin_types=(bytes,))
    envelopes = list(map(Envelope, operations, contents))
    return envelopes if _are_canonical(envelopes, map(len, encoded)) else None


def _are_canonical(envelopes: Iterable[Envelope], lengths: Iterable[int]) -> bool:
    """Return whether the deps of envelopes are sorted, their contents match, and they were in canonical form.

    For the last, each header and each envelope must have had exactly the length of its canonical form.

    lengths: the number of bytes from which each was parsed.
    """
    for envelope, length in zip(envelopes, lengths, strict=True):
        operation = envelope.operation
        contents = envelope.contents
        depth = operation.depth
        references = operation.contents
        header_length = len(operation.header)
        # The depth takes three, two or one of these bytes.
        if depth >= 256:
            in_header = 85 + len(operation.kind)
        elif depth >= 24:
            in_header = 84 + len(operation.kind)
        else:
            in_header = 83 + len(operation.kind)
        in_envelope = header_length + (70 if header_length < 256 else 71)
        previous = b""
        for dep in operation.deps:
            if dep <= previous:
                return False
            previous = dep
            in_header += 34
        if references or contents:
            of_header, of_envelope = _measure_contents(references, contents)
            in_header += of_header
            in_envelope += of_envelope
        in_body = measure_canonical_size(operation.body, MAX_DEPTH - 1) or _TOO_LONG  # The header is one level.
        if in_header + in_body != header_length or in_envelope != length:
            return False
    return True


def _measure_contents(references: Sequence[ContentRef], contents: _Contents) -> tuple[int, int]:
    """Return the encoded size of an operation's contents as `(bytes in its header, bytes in the rest of its envelope)`.

    Return `_UNUSUAL` if the contents do not match the signed header, or are too large.

    references: the type, hash and size of each content, from the header.
    """
    if len(references) == 1 == len(contents) and (text := contents[0]) is not None and len(text.salt) == SALT_SIZE:
        # Most operations with contents have one text. This shortcut has the same result as the loop below.
        reference = references[0]
        size = len(text.data)
        if reference.sort or size != reference.size or sha256(text.salt + text.data).digest() != reference.hash:
            return _UNUSUAL
        if size < 24:
            head = 1
        elif size < 256:
            head = 2
        else:
            head = measure_head(size)
        return _UNUSUAL if size > MAX_INLINE else (36 + head, 2 + SALT_SIZE + head + size)
    if len(references) != len(contents) or len(contents) > 23:
        return _UNUSUAL
    in_header = in_envelope = part_bytes = attachment_bytes = 0
    # The lengths were compared above, and `strict` would take extra time.
    for reference, content in zip(references, contents):  # noqa: B905
        size = reference.size
        if size < 24:
            head = 1
        elif size < 256:
            head = 2
        else:
            head = measure_head(size)
        in_header += 36 + head
        if content is None:
            if reference.sort:
                return _UNUSUAL
            in_envelope += 1
            continue
        salt = content.salt
        data = content.data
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
