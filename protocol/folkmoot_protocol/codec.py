"""Canonical CBOR, and a decoder that accepts nothing else.

Shortest forms; map keys are text only, in the order of RFC 8949 section 4.2.3 (for text keys this is the same as RFC
7049's); integers from -2^63 to 2^64-1; no floats, tags, indefinite lengths or duplicate keys; nesting at most 16. One
value has one encoding, so the hash of its bytes identifies the value.
"""

from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache, partial
from typing import Any, Final

import cbor2

from .errors import Malformed, Misuse

__all__ = [
    "MAX_DEPTH",
    "decode",
    "encode",
    "encode_bytes_head",
    "measure_canonical_size",
    "measure_head",
    "parse_all",
    "parse_prefix",
]

MAX_DEPTH: Final = 16
_MIN_INT: Final = -(1 << 63)
_MAX_INT: Final = (1 << 64) - 1


def _refuse_tag(*_: object) -> Any:
    raise Malformed("tag", "the data contains a CBOR tag, which the format does not allow.")


# Refuse tags while decoding, not afterwards: shared references (28, 29) could build a cycle, or a value that grows
# without end when it is traversed.
_NO_TAGS: Final[dict[int, Callable[..., Any]]] = dict.fromkeys(
    (*range(6), 25, 28, 29, 30, 35, 36, 37, 52, 54, 100, 256, 258, 260, 261, 1004, 43000, 55799), _refuse_tag
)
_parse = partial(cbor2.loads, semantic_decoders=_NO_TAGS, allow_indefinite=False)


def _build_heads(major: int) -> list[bytes]:
    """Return the CBOR heads (the first bytes of an encoded value) of a major type, for the arguments 0 to 255."""
    return [bytes([major << 5 | n]) if n < 24 else bytes([major << 5 | 24, n]) for n in range(256)]


_UNSIGNED, _NEGATIVE, _BYTES, _TEXT, _LIST, _MAP = (_build_heads(major) for major in range(6))
_SIMPLE: Final = {False: b"\xf4", True: b"\xf5", None: b"\xf6"}


def _encode_long_head(major: int, argument: int) -> bytes:
    """Return the shortest CBOR head of a major type for an argument of 256 or more."""
    if argument < 1 << 16:
        return bytes([major << 5 | 25]) + argument.to_bytes(2, "big")
    if argument < 1 << 32:
        return bytes([major << 5 | 26]) + argument.to_bytes(4, "big")
    return bytes([major << 5 | 27]) + argument.to_bytes(8, "big")


def _write_value(value: Any, write: Callable[[bytes], None], depth: int) -> None:
    """Write the canonical bytes of `value`, piece by piece.

    This is the encoder's hot loop, so it compares types by identity and reads heads from tables.

    write: called with each piece.
    depth: how many levels of lists and maps may still be nested.
    """
    kind = type(value)
    if kind is bytes:
        size = len(value)
        write(_BYTES[size] if size < 256 else _encode_long_head(2, size))
        write(value)
    elif kind is int:
        if 0 <= value < 256:
            write(_UNSIGNED[value])
        elif not _MIN_INT <= value <= _MAX_INT:
            raise Malformed("integer", "the data contains an integer outside -2^63 to 2^64-1.")
        elif value > 0:
            write(_encode_long_head(0, value))
        else:
            write(_NEGATIVE[~value] if value >= -256 else _encode_long_head(1, ~value))
    elif kind is str:
        raw = value.encode()
        size = len(raw)
        write(_TEXT[size] if size < 256 else _encode_long_head(3, size))
        write(raw)
    elif kind is list:
        if not depth:
            raise Malformed("nesting", f"the data is nested deeper than {MAX_DEPTH} levels.")
        size = len(value)
        write(_LIST[size] if size < 256 else _encode_long_head(4, size))
        for item in value:
            kind = type(item)
            # Handle the most frequent items without another call.
            if kind is bytes:
                size = len(item)
                write(_BYTES[size] if size < 256 else _encode_long_head(2, size))
                write(item)
            elif kind is int and 0 <= item < 256:
                write(_UNSIGNED[item])
            else:
                _write_value(item, write, depth - 1)
    elif kind is dict:
        if not depth:
            raise Malformed("nesting", f"the data is nested deeper than {MAX_DEPTH} levels.")
        size = len(value)
        write(_MAP[size] if size < 256 else _encode_long_head(5, size))
        for key, name in sorted([(_encode_map_key(name), name) for name in value]):
            write(key)
            item = value[name]
            kind = type(item)
            if kind is bytes:
                size = len(item)
                write(_BYTES[size] if size < 256 else _encode_long_head(2, size))
                write(item)
            elif kind is int and 0 <= item < 256:
                write(_UNSIGNED[item])
            else:
                _write_value(item, write, depth - 1)
    elif kind is bool or value is None:
        write(_SIMPLE[value])
    else:
        raise Malformed("type", f"the data contains a {kind.__name__}, which the format does not allow.")


def _encode_map_key(name: Any) -> bytes:
    """Return a map's key in its encoded form, by which keys are sorted."""
    if type(name) is not str:
        raise Malformed("map-key", "the data contains a map whose keys are not all text.")
    return _encode_short_text(name) if len(name) < 64 else _encode_text(name)


def _encode_text(text: str) -> bytes:
    raw = text.encode()
    return (_TEXT[len(raw)] if len(raw) < 256 else _encode_long_head(3, len(raw))) + raw


_encode_short_text = lru_cache(maxsize=1024)(_encode_text)  # The same field names appear many times.


def _encode_canonical(value: object) -> bytes:
    pieces: list[bytes] = []
    _write_value(value, pieces.append, MAX_DEPTH)
    return b"".join(pieces)


def measure_canonical_size(value: Any, room: int = MAX_DEPTH) -> int:
    """Return the size in bytes of a parsed list's or map's canonical encoding, or 0 if it cannot be determined.

    If the value was parsed from exactly this many bytes, these were canonical, because every other encoding is longer:
    it has longer heads, a repeated key, or data after the value. The order of keys makes no difference to the size, so
    this function checks it separately.

    room: how many levels of nesting to check.
    """
    items: Iterable[Any] = value
    kind = type(value)
    if not room or (kind is not list and kind is not dict):
        return 0
    size = len(value)
    size = 1 if size < 24 else measure_head(size)
    if kind is dict:
        keys_size = _measure_map_keys(tuple(value))
        if keys_size < 0:
            return 0
        size += keys_size
        items = value.values()
    for item in items:
        kind = type(item)
        if kind is bytes or kind is str:
            length = len(item) if kind is bytes or item.isascii() else len(item.encode())
            if length < 24:
                size += 1 + length
            elif length < 256:
                size += 2 + length
            else:
                size += measure_head(length) + length
        elif kind is int and item >= 0:
            size += 1 if item < 24 else measure_head(item)
        elif item is None or kind is bool:
            size += 1
        else:
            nested_size = measure_canonical_size(item, room - 1)
            if not nested_size:
                return 0
            size += nested_size
    return size


@lru_cache(maxsize=256)
def _measure_map_keys(names: tuple[Any, ...]) -> int:
    """Return the encoded size of a map's keys, or -1 unless all of them are short ASCII texts in canonical order."""
    longest = 0
    last = ""
    for name in names:
        if type(name) is not str or not name.isascii():
            return -1
        length = len(name)
        if length > 23 or length < longest or (length == longest and name < last):
            return -1
        longest = length
        last = name
    return len(names) + sum(map(len, names))


def measure_head(argument: int) -> int:
    """Return the size in bytes of the CBOR head that encodes `argument`, which is an integer's value or a length."""
    if argument < 24:
        return 1
    if argument < 1 << 8:
        return 2
    if argument < 1 << 16:
        return 3
    if argument < 1 << 32:
        return 5
    return 9


def encode_bytes_head(size: int) -> bytes:
    """Return the CBOR head that precedes a byte string of `size` bytes in canonical form."""
    return _BYTES[size] if size < 256 else _encode_long_head(2, size)


def encode(value: object) -> bytes:
    """Return the canonical bytes of `value` (int, bytes, str, bool, None, list, dict with text keys).

    Convert tuples to lists first, so that decoded values equal what was encoded.
    """
    try:
        return _encode_canonical(value)
    except (Malformed, UnicodeEncodeError) as error:
        raise Misuse(str(error)) from error


def parse_prefix(data: bytes, max_depth: int = MAX_DEPTH) -> Any:
    """Return the value with which `data` begins, in canonical form or not. Raises `Malformed` if there is none."""
    try:
        return _parse(data, max_depth=max_depth)
    except (cbor2.CBORError, ValueError, OverflowError, TypeError, MemoryError) as error:
        raise Malformed("cbor", "the data is not well-formed CBOR of this format.") from error


def decode(data: bytes, limit: int) -> Any:
    """Return the value whose canonical encoding is `data`. Raises `Malformed` for anything else.

    limit: the maximum length of `data` in bytes.
    """
    if len(data) > limit:
        raise Malformed("size", f"the data has {len(data)} bytes, more than the {limit} allowed.")
    value = parse_prefix(data)
    # Encoding the value again catches everything else, and says what is wrong: types, longer forms, unsorted or
    # duplicate keys, trailing bytes.
    if measure_canonical_size(value) != len(data) and _encode_canonical(value) != data:
        raise Malformed("canonical", "the data is CBOR, but not in its canonical form.")
    return value


def parse_all(pieces: Sequence[bytes]) -> list[Any]:
    """Parse many pieces of CBOR at once, each of which is exactly one value.

    This is faster than calling `parse_prefix` for each. Raises `Malformed` if there are too few values.

    The pieces are parsed as one list, in which one piece could extend into the next. But no value takes fewer bytes
    than its canonical form. So if all canonical forms are as long as their pieces, each value came from its own piece
    and is in canonical form. The caller has to compare these lengths.
    """
    as_list = b"\x9a" + len(pieces).to_bytes(4, "big") + b"".join(pieces)
    values: list[Any] = parse_prefix(as_list, MAX_DEPTH + 1)  # The list around the pieces is one more level.
    return values
