"""Mutate inputs: change bytes blindly, and change canonical CBOR as a tree.

A decoder that re-encodes its input and compares refuses nearly every blind change at once. So a value is also decoded,
changed somewhere and encoded canonically again, which tests the checks behind the codec. A byte string that contains
CBOR itself, such as an envelope's header, is part of the tree.
"""

from collections.abc import Sequence
from random import Random
from typing import Any, Final

import cbor2

from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Misuse

__all__ = ["Mutator"]

_NUMBERS: Final = (0, 1, 2, 23, 24, 255, 256, 65535, 65536, 2**31, 2**32 - 1, 2**53, 2**63 - 1, 2**63, 2**64 - 1, -1)
_TEXTS: Final = ("", "\0", "a", "ä", "\u202e", "\ud7ff", "𝔸", "x" * 300, "council.found", "teller.propose", "null")
_SIMPLE_VALUES: Final[tuple[Any, ...]] = (None, True, False, 0, -1, "", b"", [], {}, b"\0" * 32, [[]], {"a": {}})
_MAX_BYTES: Final = 1 << 18
_MAX_DEPTH: Final = 12


class Mutator:
    """Random changes of the fuzzer's inputs; the same `chance` and the same calls give the same inputs."""

    def __init__(self, chance: Random) -> None:
        self._rng = chance

    def make(self, pool: Sequence[bytes]) -> bytes:
        """Return a new input for the fuzzer: one from `pool`, with random changes."""
        rng = self._rng
        data = rng.choice(pool)
        for _ in range(1 + (rng.random() < 0.3) * rng.randrange(4)):
            tree = self._decode_tree(data) if rng.random() < 0.6 else None
            changed = None if tree is None else self._encode_tree(self._mutate_value(tree[0], 0))
            data = self._mutate_bytes(data, pool) if changed is None else changed
        return data[:_MAX_BYTES]

    # Changes of raw bytes

    def _mutate_bytes(self, data: bytes, pool: Sequence[bytes]) -> bytes:
        rng, out = self._rng, bytearray(data)
        at = rng.randrange(len(out) + 1)
        end = min(len(out), at + rng.choice((1, 1, 2, 4, 8, 32, 500)))
        match rng.randrange(9):
            case 0 if at < len(out):
                out[at] ^= 1 << rng.randrange(8)
            case 1 if at < len(out):
                out[at] = rng.choice((0, 1, 0x1F, 0x40, 0x5B, 0x7F, 0x80, 0x9F, 0xBF, 0xC0, 0xF6, 0xFB, 0xFF))
            case 2:
                out[at:at] = rng.randbytes(end - at or 1)
            case 3:
                del out[at:end]
            case 4:
                out[at:at] = out[at:end] * rng.choice((1, 2, 50))
            case 5:
                other = rng.choice(pool)
                begin = rng.randrange(len(other) + 1)
                out[at:] = other[begin:]
            case 6:
                del out[at:]
            case 7:
                width = rng.choice((1, 2, 4, 8))
                number = rng.choice(_NUMBERS) % (1 << 8 * width)
                out[at : at + width] = number.to_bytes(width, rng.choice(("big", "little")))
            case _:
                out[at:end] = rng.randbytes(end - at)
        return bytes(out)

    # Changes of decoded values

    def _decode_tree(self, data: bytes) -> tuple[Any] | None:
        """Decode the data, and return its value in a tuple. Return None if it is not valid CBOR of a list or a map,
        since nothing inside it could be changed then.
        """
        if not data or data[0] >> 5 not in (4, 5):
            return None
        try:
            return (cbor2.loads(data),)
        except Exception:  # noqa: BLE001  # the CBOR library is not under test
            return None

    def _encode_tree(self, value: Any) -> bytes | None:
        try:
            return encode(value)
        except (Misuse, RecursionError):
            pass
        try:
            return cbor2.dumps(value)
        except Exception:  # noqa: BLE001  # text may not fit UTF-8; the caller then changes raw bytes
            return None

    def _mutate_value(self, value: Any, depth: int) -> Any:
        """Return the value with a change somewhere inside it."""
        rng = self._rng
        if depth > _MAX_DEPTH or rng.random() < 0.12:
            return self._pick_replacement(value)
        if isinstance(value, list) and value:
            return self._mutate_list(list(value), depth)
        if isinstance(value, dict) and value:
            return self._mutate_map(dict(value), depth)
        if isinstance(value, bytes):
            inner = self._decode_tree(value) if rng.random() < 0.8 else None
            changed = None if inner is None else self._encode_tree(self._mutate_value(inner[0], depth + 1))
            if changed is not None:
                return changed
        return self._pick_replacement(value)

    def _mutate_list(self, items: list[Any], depth: int) -> list[Any]:
        rng = self._rng
        at = rng.randrange(len(items))
        match rng.randrange(8):
            case 0:
                del items[at]
            case 1:
                items.insert(at, items[rng.randrange(len(items))])
            case 2:
                rng.shuffle(items)
            case 3:
                items.append(rng.choice(_SIMPLE_VALUES))
            case 4 if rng.random() < 0.1:
                items = items * rng.choice((3, 40, 300))
            case _:
                items[at] = self._mutate_value(items[at], depth + 1)
        return items

    def _mutate_map(self, fields: dict[Any, Any], depth: int) -> dict[Any, Any]:
        rng = self._rng
        key = rng.choice(list(fields))
        match rng.randrange(8):
            case 0:
                del fields[key]
            case 1:
                fields[rng.choice(_TEXTS)] = rng.choice(_SIMPLE_VALUES)
            case 2:
                fields[key] = fields[rng.choice(list(fields))]
            case _:
                fields[key] = self._mutate_value(fields[key], depth + 1)
        return fields

    def _pick_replacement(self, value: Any) -> Any:
        """Return a replacement for a value, usually of the same type."""
        rng = self._rng
        if rng.random() < 0.2:
            return rng.choice(_SIMPLE_VALUES)
        if isinstance(value, bool):
            return not value
        if isinstance(value, int):
            return rng.choice((value + 1, value - 1, -value, rng.choice(_NUMBERS)))
        if isinstance(value, str):
            return rng.choice((rng.choice(_TEXTS), value[:-1], value + "x", value * 2))
        if isinstance(value, bytes):
            return self._mutate_bytes(value, (value,)) if value and rng.random() < 0.7 else rng.randbytes(len(value))
        return rng.choice(_SIMPLE_VALUES)
