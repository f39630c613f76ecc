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
"""The highest number of keys in a block, one of the pieces of memory in which the sorted keys of a log's items are
stored.
"""
_NEW_BLOCK: Final = 24
"""The number of keys in a new block, one of the pieces of memory that store the sorted keys: enough to keep the
overhead small, with room to grow.
"""
_MIN_BLOCK: Final = 8
"""The lowest number of keys in a block, one of the pieces of memory that store the sorted keys. If there are fewer, it
is joined with the next one.
"""

_MOD: Final = (1 << 256) - 1
_LANE: Final = 8 * KEY_SIZE
_IDS: Final = int.from_bytes((bytes(8) + b"\xff" * ID_SIZE) * _MAX_BLOCK, "little")
_STEP: Final = [((1 << _LANE * n) - 1, _LANE * n) for n in range(_MAX_BLOCK // 2 + 1)]
_FOLDS: Final[list[tuple[tuple[int, int], ...]]] = [(), ()]
"""The number of lanes in a long number -> the steps that add them in halves: the mask of the lower half, and the shift
to the upper one.
"""
for _n in range(2, _MAX_BLOCK + 1):
    _FOLDS.append((_STEP[(_n + 1) // 2], *_FOLDS[(_n + 1) // 2]))
_ID_OF: Final = [Struct("8x32s" * n) for n in range(_MAX_BLOCK + 1)]
_KEY_OF: Final = [Struct("40s" * n) for n in range(_MAX_BLOCK + 1)]


def encode_varint(number: int) -> bytes:
    """Return a whole number as bytes, in base 128, most significant digit first, with the high bit set on all digits
    but the last.
    """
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
    return total >> 64 & _MOD


def _compute_fingerprint(total: int, count: int) -> bytes:
    return sha256((total & _MOD).to_bytes(ID_SIZE, "little") + encode_varint(count)).digest()[:FINGERPRINT_SIZE]


def _unpack_keys(packed: bytes) -> tuple[bytes, ...]:
    """Return the 40-byte keys that are packed one after the other in these bytes."""
    keys: tuple[bytes, ...] = _KEY_OF[len(packed) // KEY_SIZE].unpack(packed)
    return keys


def _merge_keys(packed: bytes, keys: Sequence[bytes]) -> bytes:
    """Insert `keys` into `packed`, a concatenation of 40-byte keys, and return the result without duplicates.

    Both have to be in ascending order, and so is the result.
    """
    old = _unpack_keys(packed)
    pieces: list[bytes] = []
    done = 0
    for taken, key in enumerate(keys):
        at = bisect_left(old, key, done)
        if at == len(old):
            return b"".join((*pieces, packed[done * KEY_SIZE :], *keys[taken:]))
        if old[at] != key:
            pieces += packed[done * KEY_SIZE : at * KEY_SIZE], key
            done = at
    return b"".join((*pieces, packed[done * KEY_SIZE :]))


def _remove_keys(packed: bytes, keys: Sequence[bytes]) -> bytes:
    """Return `packed`, a concatenation of 40-byte keys, without the keys in `keys`.

    keys: in any order. Those that are not in `packed` are ignored.
    """
    gone = set(keys)
    return b"".join([key for key in _unpack_keys(packed) if key not in gone])


def _split_blocks(packed: bytes) -> list[bytes]:
    """Split packed 40-byte keys into blocks of `_NEW_BLOCK` keys each. The last block also takes a remainder that is
    too small for one.
    """
    count = len(packed) // KEY_SIZE
    blocks = max(min(count, 1), (count + _NEW_BLOCK - _MIN_BLOCK) // _NEW_BLOCK)
    begins = [_NEW_BLOCK * KEY_SIZE * i for i in range(blocks)]
    return [packed[begin:end] for begin, end in zip(begins, (*begins[1:], None), strict=False)]


class SortedItems:
    """A sorted set of `(timestamp, id)` pairs, with fast fingerprints of ranges.

    Positions count from 0 in the order of the pairs. A range `lo, hi` excludes `hi`, and `Misuse` is raised unless 0 <=
    lo <= hi <= len. Bounds are keys or beginnings of keys: eight bytes of timestamp stand for its first possible item.
    """

    __slots__ = ("_blocks", "_count", "_firsts", "_latest", "_starts", "_sums", "_totals")

    def __init__(self, items: Iterable[tuple[int, bytes]] = ()) -> None:
        self._count = 0
        self._blocks: list[bytes] = []  # each of at most _FULL keys; all but the last of at least _LOW
        self._firsts: list[bytes] = []  # the first key of each
        self._sums: list[int] = []  # the sum of each; -1 until it is needed
        # How many items, and which sum of ids, precede each block and follow the last one. A change cuts both off after
        # the first block that it touched.
        self._starts: list[int] = [0]
        self._totals: list[int] = [0]
        self._latest = 0, 0  # the position and the total of the last query, since the next range often begins there
        self.add_many(items)

    def __len__(self) -> int:
        return self._count

    def __iter__(self) -> Iterator[tuple[int, bytes]]:
        return map(decode_item_key, self.iter_from(b""))

    def __contains__(self, item: tuple[int, bytes]) -> bool:
        key = encode_item_key(*item)
        at = bisect_right(self._firsts, key) - 1
        return at >= 0 and key in _unpack_keys(self._blocks[at])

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
        twin = SortedItems()
        twin._count = self._count
        twin._blocks, twin._firsts, twin._sums = self._blocks.copy(), self._firsts.copy(), self._sums.copy()
        twin._starts, twin._totals = self._starts.copy(), self._totals.copy()
        return twin

    def lower_bound(self, bound: bytes, start: int = 0) -> int:
        """Return the position, from `start` on, of the first item whose key is not below `bound`."""
        self._update_sums()
        at = bisect_right(self._firsts, bound) - 1
        return max(start, self._starts[at] + bisect_left(_unpack_keys(self._blocks[at]), bound)) if at >= 0 else start

    def keys(self, lo: int, hi: int) -> list[bytes]:
        """Return the keys of the items from position `lo` to before `hi`, 40 bytes each."""
        found: list[bytes] = []
        for piece in self._list_pieces(lo, hi):
            found += _unpack_keys(piece)
        return found

    def ids(self, lo: int, hi: int) -> list[bytes]:
        """Return the ids of the items from position `lo` to before `hi`, 32 bytes each."""
        found: list[bytes] = []
        for piece in self._list_pieces(lo, hi):
            found += _ID_OF[len(piece) // KEY_SIZE].unpack(piece)
        return found

    def range_keys(self, low: bytes, high: bytes, most: int | None = None) -> list[bytes]:
        """Return the keys with low <= key < high, or only the first `most` of them."""
        lo = self.lower_bound(low)
        hi = self.lower_bound(high, lo)
        return self.keys(lo, hi if most is None else min(hi, lo + most))

    def iter_from(self, bound: bytes) -> Iterator[bytes]:
        """Yield all keys from `bound` on, in order, as they were when the first was requested."""
        lo = self.lower_bound(bound)
        for piece in self._list_pieces(lo, self._count):
            yield from _unpack_keys(piece)

    def fingerprint(self, lo: int, hi: int) -> bytes:
        """Return the 16-byte fingerprint of the items from position `lo` to before `hi`.

        It is the beginning of the SHA-256 of the sum of their ids and their number.
        """
        self._check_range(lo, hi)
        self._update_sums()
        position, before = self._latest
        if position != lo:
            before = self._sum_before(lo)
        after = self._sum_before(hi)
        self._latest = hi, after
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
            at = bisect_right(self._starts, cut) - 1
            part = (cut - self._starts[at]) * KEY_SIZE
            totals.append(self._sum_in_block(at, part))
            block = self._blocks[at]
            below = block[part - KEY_SIZE : part] if part else self._blocks[at - 1][-KEY_SIZE:]
            above = block[part : part + KEY_SIZE]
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
        starts, blocks = self._starts, self._blocks
        first = bisect_right(starts, lo) - 1
        last = bisect_left(starts, hi) - 1
        begin, end = (lo - starts[first]) * KEY_SIZE, (hi - starts[last]) * KEY_SIZE
        if first == last:
            return [blocks[first][begin:end]]
        return [blocks[first][begin:], *blocks[first + 1 : last], blocks[last][:end]]

    def _sum_before(self, position: int) -> int:
        """Return the sum of the ids of all items before a position, from which fingerprints are computed."""
        at = bisect_right(self._starts, position) - 1
        return self._sum_in_block(at, (position - self._starts[at]) * KEY_SIZE)

    def _sum_in_block(self, at: int, part: int) -> int:
        """Return the sum of the ids of all items before a given point, from which range fingerprints are computed.

        It uses the stored running totals, so at most half of one block has to be added up.

        at: the index of a block of packed keys.
        part: a byte offset in that block.
        """
        if not part:
            return self._totals[at]
        block = self._blocks[at]
        if 2 * part <= len(block):
            return self._totals[at] + _sum_ids(block[:part])
        return self._totals[at + 1] - _sum_ids(block[part:])

    def _update_sums(self) -> None:
        """Recompute the running totals of each block of items, from the first block that has changed.

        The totals are the number of items before the block, and the sum of their ids. They make it fast to find a
        position and to compute the fingerprint of a range.
        """
        known = len(self._starts) - 1
        if known == len(self._blocks):
            return
        fresh = self._blocks[known:]
        self._sums[known:] = [
            _sum_ids(block) if old < 0 else old for block, old in zip(fresh, self._sums[known:], strict=True)
        ]
        self._starts[known:] = accumulate((len(block) // KEY_SIZE for block in fresh), initial=self._starts[known])
        self._totals[known:] = accumulate(self._sums[known:], initial=self._totals[known])

    def _apply_keys(self, changed_keys: Iterable[bytes], apply: Callable[[bytes, Sequence[bytes]], bytes]) -> int:
        """Add items to the set or remove them, and return the change in the number of items.

        Items are stored as 40-byte keys, concatenated into blocks. The blocks are changed from the last to the first.

        apply: `_merge_keys` to add or `_remove_keys` to remove. It takes a block and keys, and returns the new block.
        """
        before = self._count
        keys = sorted(set(changed_keys))
        end = len(keys)
        while end:
            at = max(0, bisect_right(self._firsts, keys[end - 1]) - 1)
            begin = bisect_left(keys, self._firsts[at], 0, end) if at else 0
            old = self._blocks[at] if self._blocks else b""
            new = apply(old, keys[begin:end])
            if len(new) != len(old):
                self._replace_block(at, new)
                self._count += (len(new) - len(old)) // KEY_SIZE
            end = begin
        return self._count - before

    def _replace_block(self, at: int, packed: bytes) -> None:
        """Replace the block of keys at index `at` with the concatenated keys in `packed`.

        If there are too many keys for one block, they are split. If there are too few, they join the next block.
        """
        del self._starts[at + 1 :], self._totals[at + 1 :]
        self._latest = 0, 0
        if _MIN_BLOCK * KEY_SIZE <= len(packed) <= _MAX_BLOCK * KEY_SIZE and at < len(self._blocks):
            self._blocks[at], self._firsts[at], self._sums[at] = packed, packed[:KEY_SIZE], -1
            return
        span = 1
        if len(packed) < _MIN_BLOCK * KEY_SIZE and at + 1 < len(self._blocks):
            packed += self._blocks[at + 1]
            span = 2
        blocks = _split_blocks(packed)
        self._blocks[at : at + span] = blocks
        self._firsts[at : at + span] = [block[:KEY_SIZE] for block in blocks]
        self._sums[at : at + span] = [-1] * len(blocks)
