"""The items of a log: its `(timestamp, id)` pairs in order, with sums that make range fingerprints cheap.

An item's *key* is 40 bytes: the timestamp as 8 bytes, most significant first, then the 32-byte id. Keys compare as
items do. They are packed, two dozen to a block, and the sum of its ids is stored with each block. So a range costs two
pieces of blocks and a subtraction, however long it is. Blocks are immutable `bytes`: a change replaces the blocks that
it touches, and a snapshot shares the others. All this takes about 53 bytes per item.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from hashlib import sha256
from itertools import accumulate
from operator import sub
from struct import Struct
from typing import Final

from ..errors import Misuse

__all__ = [
    "FINGERPRINT_SIZE",
    "ID_SIZE",
    "INFINITY",
    "KEY_SIZE",
    "SortedItems",
    "decode_item_key",
    "encode_item_key",
    "encode_varint",
]

ID_SIZE: Final = 32
KEY_SIZE: Final = 8 + ID_SIZE
FINGERPRINT_SIZE: Final = 16
INFINITY: Final = (1 << 64) - 1
"""The timestamp that no item may have. It stands for the end of all ranges."""

_MAX_BLOCK: Final = 32
"""The maximum number of keys in a block, a run of sorted keys that is stored as one `bytes` object."""
_NEW_BLOCK: Final = 24
"""The number of keys in a new block: enough to keep the overhead small, with room to grow."""
_MIN_BLOCK: Final = 8
"""The minimum number of keys in a block. A block with fewer is merged with the next one."""

_SUM_MASK: Final = (1 << 256) - 1
_LANE_BITS: Final = 8 * KEY_SIZE
_IDS: Final = int.from_bytes((bytes(8) + b"\xff" * ID_SIZE) * _MAX_BLOCK, "little")
_STEP: Final = [((1 << _LANE_BITS * n) - 1, _LANE_BITS * n) for n in range(_MAX_BLOCK // 2 + 1)]
_FOLDS: Final[list[tuple[tuple[int, int], ...]]] = [(), ()]
"""The number of lanes in a long number -> the steps that add them in halves: the mask of the lower half, and the shift
to the upper one.
"""
for _n in range(2, _MAX_BLOCK + 1):
    _FOLDS.append((_STEP[(_n + 1) // 2], *_FOLDS[(_n + 1) // 2]))
_ID_STRUCTS: Final = [Struct("8x32s" * n) for n in range(_MAX_BLOCK + 1)]
_KEY_STRUCTS: Final = [Struct("40s" * n) for n in range(_MAX_BLOCK + 1)]


def encode_varint(number: int) -> bytes:
    """Encode an integer in base 128, most significant digit first, with the high bit set on all digits but the last."""
    if number < 128:
        return bytes((number,))
    digits = bytearray((number & 127,))
    while number := number >> 7:
        digits.append(number & 127 | 128)
    digits.reverse()
    return bytes(digits)


def encode_item_key(timestamp: int, id: bytes) -> bytes:
    """Return the 40-byte sort key of a `(timestamp, id)` pair: the timestamp in 8 big-endian bytes, then the id.

    Raises `Misuse` unless 0 <= timestamp < 2^64 - 1 and the id has 32 bytes.
    """
    if not 0 <= timestamp < INFINITY or len(id) != ID_SIZE:
        raise Misuse(f"an item is a timestamp from 0 to 2^64 - 2 and a 32-byte id, not {timestamp}, {len(id)} bytes")
    return timestamp.to_bytes(8, "big") + id


def decode_item_key(key: bytes) -> tuple[int, bytes]:
    """Split a 40-byte key from `encode_item_key` into `(timestamp, id)`."""
    return int.from_bytes(key[:8], "big"), key[8:]


def _sum_ids(packed: bytes) -> int:
    """Return the sum, modulo 2^256, of the ids in packed keys, taken as little-endian numbers.

    All keys are read as one long number of 40-byte lanes. Within a lane the id is above the 8 bytes of the timestamp,
    which are masked out. The carry of an addition ends up in those bytes of the lane above, where it does no harm. So
    lanes can be added in halves.
    """
    total = int.from_bytes(packed, "little") & _IDS
    for mask, shift in _FOLDS[len(packed) // KEY_SIZE]:
        total = (total & mask) + (total >> shift)
    return total >> 64 & _SUM_MASK


def _compute_fingerprint(total: int, count: int) -> bytes:
    return sha256((total & _SUM_MASK).to_bytes(ID_SIZE, "little") + encode_varint(count)).digest()[:FINGERPRINT_SIZE]


def _unpack_keys(packed: bytes) -> tuple[bytes, ...]:
    """Return the 40-byte keys that are packed one after the other in these bytes."""
    keys: tuple[bytes, ...] = _KEY_STRUCTS[len(packed) // KEY_SIZE].unpack(packed)
    return keys


def _merge_keys(packed: bytes, keys: Sequence[bytes]) -> bytes:
    """Insert `keys` into `packed`, a concatenation of 40-byte keys, and return the result without duplicates.

    Both have to be in ascending order, and so is the result.
    """
    old = _unpack_keys(packed)
    pieces: list[bytes] = []
    copied = 0
    for key_index, key in enumerate(keys):
        index = bisect_left(old, key, copied)
        if index == len(old):
            return b"".join((*pieces, packed[copied * KEY_SIZE :], *keys[key_index:]))
        if old[index] != key:
            pieces += packed[copied * KEY_SIZE : index * KEY_SIZE], key
            copied = index
    return b"".join((*pieces, packed[copied * KEY_SIZE :]))


def _remove_keys(packed: bytes, keys: Sequence[bytes]) -> bytes:
    """Return `packed`, a concatenation of 40-byte keys, without the keys in `keys`.

    keys: in any order. Those that are not in `packed` are ignored.
    """
    removed = set(keys)
    return b"".join([key for key in _unpack_keys(packed) if key not in removed])


def _split_blocks(packed: bytes) -> list[bytes]:
    """Split packed 40-byte keys into blocks of `_NEW_BLOCK` keys each.

    A remainder of fewer than `_MIN_BLOCK` keys joins the last block.
    """
    count = len(packed) // KEY_SIZE
    block_count = max(min(count, 1), (count + _NEW_BLOCK - _MIN_BLOCK) // _NEW_BLOCK)
    offsets = [_NEW_BLOCK * KEY_SIZE * i for i in range(block_count)]
    return [packed[begin:end] for begin, end in zip(offsets, (*offsets[1:], None), strict=False)]


class SortedItems:
    """A sorted set of `(timestamp, id)` pairs, with fast fingerprints of ranges.

    Positions count from 0 in the order of the pairs. A range `lo, hi` excludes `hi`, and `Misuse` is raised unless 0 <=
    lo <= hi <= len. Bounds are keys or beginnings of keys: eight bytes of timestamp stand for its first possible item.
    """

    __slots__ = ("_blocks", "_count", "_firsts", "_last_query", "_starts", "_sums", "_totals")

    def __init__(self, items: Iterable[tuple[int, bytes]] = ()) -> None:
        self._count = 0
        self._blocks: list[bytes] = []  # at most _MAX_BLOCK keys each, and all but the last at least _MIN_BLOCK
        self._firsts: list[bytes] = []  # the first key of each block
        self._sums: list[int] = []  # the sum of each block's ids, or -1 until it is needed
        # The number of items and the sum of ids before each block, followed by the totals. A change truncates both
        # lists after the first block that it touches.
        self._starts: list[int] = [0]
        self._totals: list[int] = [0]
        self._last_query = 0, 0  # the position and the total of the last query, since the next range often begins there
        self.add_many(items)

    def __len__(self) -> int:
        return self._count

    def __iter__(self) -> Iterator[tuple[int, bytes]]:
        return map(decode_item_key, self.iter_from(b""))

    def __contains__(self, item: tuple[int, bytes]) -> bool:
        key = encode_item_key(*item)
        index = bisect_right(self._firsts, key) - 1
        return index >= 0 and key in _unpack_keys(self._blocks[index])

    def add_many(self, items: Iterable[tuple[int, bytes]]) -> int:
        """Add `(timestamp, id)` pairs, in any order. Return how many were new."""
        return self._apply_keys([encode_item_key(timestamp, id) for timestamp, id in items], _merge_keys)

    def add_keys(self, keys: Iterable[bytes]) -> int:
        """Add items by their keys, as `encode_item_key` returns them, in any order. Return how many were new."""
        return self._apply_keys(keys, _merge_keys)

    def discard_many(self, items: Iterable[tuple[int, bytes]]) -> int:
        """Remove `(timestamp, id)` pairs. Return how many were there."""
        return -self._apply_keys([encode_item_key(timestamp, id) for timestamp, id in items], _remove_keys)

    def snapshot(self) -> "SortedItems":
        """Return the items as they are now, unaffected by later changes. This costs a few pointers for each block."""
        self._update_sums()
        copy = SortedItems()
        copy._count = self._count
        copy._blocks = self._blocks.copy()
        copy._firsts = self._firsts.copy()
        copy._sums = self._sums.copy()
        copy._starts = self._starts.copy()
        copy._totals = self._totals.copy()
        return copy

    def lower_bound(self, bound: bytes, start: int = 0) -> int:
        """Return the position, from `start` on, of the first item whose key is not below `bound`."""
        self._update_sums()
        index = bisect_right(self._firsts, bound) - 1
        return (
            max(start, self._starts[index] + bisect_left(_unpack_keys(self._blocks[index]), bound))
            if index >= 0
            else start
        )

    def keys(self, lo: int, hi: int) -> list[bytes]:
        """Return the keys of the items from position `lo` to before `hi`, 40 bytes each."""
        keys: list[bytes] = []
        for piece in self._list_pieces(lo, hi):
            keys += _unpack_keys(piece)
        return keys

    def ids(self, lo: int, hi: int) -> list[bytes]:
        """Return the ids of the items from position `lo` to before `hi`, 32 bytes each."""
        ids: list[bytes] = []
        for piece in self._list_pieces(lo, hi):
            ids += _ID_STRUCTS[len(piece) // KEY_SIZE].unpack(piece)
        return ids

    def range_keys(self, low: bytes, high: bytes, most: int | None = None) -> list[bytes]:
        """Return the keys with low <= key < high, or only the first `most` of them."""
        lo = self.lower_bound(low)
        hi = self.lower_bound(high, lo)
        return self.keys(lo, hi if most is None else min(hi, lo + most))

    def iter_from(self, bound: bytes) -> Iterator[bytes]:
        """Yield the 40-byte item keys that are at least `bound`, in ascending order.

        Changes to the set after the first key was requested do not affect the result.
        """
        lo = self.lower_bound(bound)
        for piece in self._list_pieces(lo, self._count):
            yield from _unpack_keys(piece)

    def fingerprint(self, lo: int, hi: int) -> bytes:
        """Return the 16-byte fingerprint of the items from position `lo` to before `hi`.

        It is the beginning of the SHA-256 of the sum of their ids and their number.
        """
        self._check_range(lo, hi)
        self._update_sums()
        position, before = self._last_query
        if position != lo:
            before = self._sum_before(lo)
        after = self._sum_before(hi)
        self._last_query = hi, after
        return _compute_fingerprint(after - before, hi - lo)

    def parts(self, cuts: Sequence[int]) -> tuple[list[bytes], list[bytes]]:
        """Split a range of items at `cuts`, and return `(bounds between the parts, fingerprint of each part)`.

        Each bound is the shortest key prefix that separates two neighbouring items: a timestamp and, if they share it,
        as much of the id as distinguishes them.

        cuts: the positions at which the parts begin, strictly ascending, followed by the end of the range.
        """
        self._check_range(cuts[0], cuts[-1])
        self._update_sums()
        bounds = []
        totals = [self._sum_before(cuts[0])]
        for cut in cuts[1:-1]:
            index = bisect_right(self._starts, cut) - 1
            offset = (cut - self._starts[index]) * KEY_SIZE
            totals.append(self._sum_in_block(index, offset))
            block = self._blocks[index]
            below = block[offset - KEY_SIZE : offset] if offset else self._blocks[index - 1][-KEY_SIZE:]
            above = block[offset : offset + KEY_SIZE]
            differing = int.from_bytes(below, "big") ^ int.from_bytes(above, "big")
            bounds.append(above[: max(8, KEY_SIZE - (differing.bit_length() - 1) // 8)])
        totals.append(self._sum_before(cuts[-1]))
        counts = map(sub, cuts[1:], cuts)
        return bounds, list(map(_compute_fingerprint, map(sub, totals[1:], totals), counts))

    def _check_range(self, lo: int, hi: int) -> None:
        if not 0 <= lo <= hi <= self._count:
            raise Misuse(f"there is no range from {lo} to {hi} among {self._count} items")

    def _list_pieces(self, lo: int, hi: int) -> list[bytes]:
        """Return the keys of the items from position `lo` to before `hi`, packed as bytes, one piece for each block."""
        self._check_range(lo, hi)
        if lo == hi:
            return []
        self._update_sums()
        starts = self._starts
        blocks = self._blocks
        first = bisect_right(starts, lo) - 1
        last = bisect_left(starts, hi) - 1
        begin = (lo - starts[first]) * KEY_SIZE
        end = (hi - starts[last]) * KEY_SIZE
        if first == last:
            return [blocks[first][begin:end]]
        return [blocks[first][begin:], *blocks[first + 1 : last], blocks[last][:end]]

    def _sum_before(self, position: int) -> int:
        """Return the sum of the ids of all items before a position, from which fingerprints are computed."""
        index = bisect_right(self._starts, position) - 1
        return self._sum_in_block(index, (position - self._starts[index]) * KEY_SIZE)

    def _sum_in_block(self, index: int, offset: int) -> int:
        """Return the sum of the ids of all items before a given point, from which range fingerprints are computed.

        It uses the stored running totals, so at most half of one block has to be added up.

        index: the index of a block of packed keys.
        offset: a byte offset in that block.
        """
        if not offset:
            return self._totals[index]
        block = self._blocks[index]
        if 2 * offset <= len(block):
            return self._totals[index] + _sum_ids(block[:offset])
        return self._totals[index + 1] - _sum_ids(block[offset:])

    def _update_sums(self) -> None:
        """Recompute the running totals of each block of items, from the first block that has changed.

        The totals are the number of items before the block, and the sum of their ids. They make it fast to find a
        position and to compute the fingerprint of a range.
        """
        valid = len(self._starts) - 1
        if valid == len(self._blocks):
            return
        stale = self._blocks[valid:]
        self._sums[valid:] = [
            _sum_ids(block) if old < 0 else old for block, old in zip(stale, self._sums[valid:], strict=True)
        ]
        self._starts[valid:] = accumulate((len(block) // KEY_SIZE for block in stale), initial=self._starts[valid])
        self._totals[valid:] = accumulate(self._sums[valid:], initial=self._totals[valid])

    def _apply_keys(self, changed_keys: Iterable[bytes], apply: Callable[[bytes, Sequence[bytes]], bytes]) -> int:
        """Add items to the set or remove them, and return the change in the number of items.

        Items are stored as 40-byte keys, concatenated into blocks. The blocks are changed from the last to the first.

        apply: `_merge_keys` to add or `_remove_keys` to remove. It takes a block and keys, and returns the new block.
        """
        old_count = self._count
        keys = sorted(set(changed_keys))
        end = len(keys)
        while end:
            index = max(0, bisect_right(self._firsts, keys[end - 1]) - 1)
            begin = bisect_left(keys, self._firsts[index], 0, end) if index else 0
            old = self._blocks[index] if self._blocks else b""
            new = apply(old, keys[begin:end])
            if len(new) != len(old):
                self._replace_block(index, new)
                self._count += (len(new) - len(old)) // KEY_SIZE
            end = begin
        return self._count - old_count

    def _replace_block(self, index: int, packed: bytes) -> None:
        """Replace the block of keys at index `index` with the concatenated keys in `packed`.

        If there are too many keys for one block, they are split. If there are too few, they join the next block.
        """
        del self._starts[index + 1 :], self._totals[index + 1 :]
        self._last_query = 0, 0
        if _MIN_BLOCK * KEY_SIZE <= len(packed) <= _MAX_BLOCK * KEY_SIZE and index < len(self._blocks):
            self._blocks[index] = packed
            self._firsts[index] = packed[:KEY_SIZE]
            self._sums[index] = -1
            return
        span = 1
        if len(packed) < _MIN_BLOCK * KEY_SIZE and index + 1 < len(self._blocks):
            packed += self._blocks[index + 1]
            span = 2
        blocks = _split_blocks(packed)
        self._blocks[index : index + span] = blocks
        self._firsts[index : index + span] = [block[:KEY_SIZE] for block in blocks]
        self._sums[index : index + span] = [-1] * len(blocks)
