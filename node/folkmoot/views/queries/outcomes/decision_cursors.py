"""Cursors that say which outcomes a reader has heard, in at most 8 kB, so that the node stores nothing.

Outcomes arrive in any order and can change, so a place in a list would not do. Each has a *mark*: a hash of its id (its
*key*), followed by a hash of its figures. A cursor lists the marks of the latest outcomes. It folds all older ones into
a table of fixed size, from which the node can read how they differ from its own: an invertible Bloom filter (Eppstein
and others, "What's the Difference?", 2011). If too many differ for that, all older outcomes are announced again.
"""

from collections.abc import Iterable, Sequence
from hashlib import sha256
from heapq import heapify, heappop, heappush
from typing import Annotated, Final, NamedTuple

import msgspec

from folkmoot.engine.councils.cursors import NOW, START
from folkmoot.errors import Refused
from folkmoot.support.base64url import decode_base64url, encode_base64url
from folkmoot_protocol.errors import Malformed

LISTED: Final = 200
"""How many of the latest outcomes a cursor lists, and how many that the node no longer has, as after a restore."""
_FIGURE_BITS: Final = 24
_MARK_BYTES: Final = 8
_CELL_BYTES: Final = 12
"""A cell has the XOR of its marks, each followed by four bytes of its hash. They show when only one mark is left."""
_ROWS: Final = 4
_COLUMNS: Final = 32
_CELLS: Final = _ROWS * _COLUMNS
"""Enough to find about 80 differences."""
_MAX_LISTED: Final = 2 * LISTED + _CELLS
"""Changed outcomes stay in the list until they are announced."""
_Rank = tuple[int, int]
_FIRST: Final = (-1, 0)


class Mark(NamedTuple):
    """An outcome as a cursor knows it. Marks sort in the order in which outcomes are announced."""

    time: int
    key: int
    value: int

    @property
    def rank(self) -> _Rank:
        """Its place in that order."""
        return self.time, self.key


def compute_mark(time: int, id: str, figures: bytes) -> Mark:
    """Return the mark of an outcome."""
    key = int.from_bytes(sha256(id.encode()).digest()[:_MARK_BYTES]) >> _FIGURE_BITS
    figure_hash = int.from_bytes(sha256(id.encode() + figures).digest()[: _FIGURE_BITS // 8])
    return Mark(time, key, key << _FIGURE_BITS | figure_hash)


class _Fields(msgspec.Struct, array_like=True):
    """A cursor before it is encoded. Programs store it, so its layout must stay.

    horizon: the rank of the latest outcome in `table`.
    repeated: the rank up to which outcomes are being announced again.
    """

    council: bytes
    listed: Annotated[bytes, msgspec.Meta(max_length=_MAX_LISTED * _MARK_BYTES)] = b""
    table: Annotated[bytes, msgspec.Meta(max_length=_CELLS * _CELL_BYTES)] = b""
    horizon: _Rank = _FIRST
    repeated: _Rank = _FIRST


class HeardOutcomes:
    """What the reader with a cursor has heard. Raises `Malformed` for other texts, and `Refused` for another council's.

    marks: those of all outcomes that the node has now, sorted, and with different keys.
    """

    def __init__(self, council: bytes, cursor: str, marks: Sequence[Mark]) -> None:
        self._tag = council[:6]
        fields = _Fields(self._tag) if cursor in (START, NOW) else _decode(cursor)
        if fields.council != self._tag:
            raise Refused("cursor-invalid", "This cursor is from another council. Read again from 'start'.")
        self._horizon = fields.horizon
        self._repeated = fields.repeated
        self._table = _split(fields.table.ljust(_CELLS * _CELL_BYTES, b"\0"), _CELL_BYTES)
        listed = [one.value for one in marks] if cursor == NOW else _split(fields.listed, _MARK_BYTES)
        self._listed = {value >> _FIGURE_BITS: value for value in listed}
        unchanged = self._compare_older(marks)
        self.due = [one for one in marks if one.value not in unchanged and self._listed.get(one.key) != one.value]
        """The outcomes to announce, in order."""
        keys = {one.key for one in marks}
        for key in [key for key in self._listed if key not in keys][:-LISTED]:
            del self._listed[key]
        self._ranks = [one.rank for one in marks if one.key in self._listed]
        heapify(self._ranks)
        if marks and not self.due:
            self._finish(marks[-1])

    def add(self, mark: Mark) -> bool:
        """Note that the next of `due` is announced. Return whether that outcome may have been announced before."""
        is_listed = mark.key in self._listed
        is_change = is_listed or mark.rank <= self._repeated
        if not is_listed:
            heappush(self._ranks, mark.rank)
        self._listed[mark.key] = mark.value
        self._fold_until(mark)
        return is_change

    def format_cursor(self) -> str:
        """Return the cursor for all that the reader has now heard."""
        listed = b"".join(value.to_bytes(_MARK_BYTES) for value in self._listed.values())
        table = b"".join(cell.to_bytes(_CELL_BYTES) for cell in self._table).rstrip(b"\0")
        fields = _Fields(self._tag, listed, table, self._horizon, self._repeated)
        return encode_base64url(msgspec.msgpack.encode(fields))

    def _compare_older(self, marks: Sequence[Mark]) -> set[int]:
        """Return the marks that are both in the table and here. Move those that are only there to the list."""
        older = {one.value for one in marks if one.rank <= self._horizon and one.key not in self._listed}
        differences = _find_differences(self._table, older)
        if differences is None or len(self._listed) + len(differences - older) > _MAX_LISTED:
            self._repeated = max(self._repeated, self._horizon)
            self._horizon = _FIRST
            self._table = [0] * _CELLS
            return set()
        for value in sorted(differences - older):
            _toggle(self._table, value)
            self._listed.setdefault(value >> _FIGURE_BITS, value)
        return older - differences

    def _finish(self, latest: Mark) -> None:
        self._repeated = _FIRST
        self._fold_until(latest)

    def _fold_until(self, mark: Mark) -> None:
        """Shorten the list. The horizon must not pass outcomes that are still due, or each would be a difference."""
        while len(self._ranks) > LISTED and self._ranks[0] <= mark.rank:
            rank = heappop(self._ranks)
            _toggle(self._table, self._listed.pop(rank[1]))
            self._horizon = max(self._horizon, rank)


def _decode(cursor: str) -> _Fields:
    try:
        return msgspec.msgpack.decode(decode_base64url(cursor), type=_Fields)
    except (ValueError, msgspec.DecodeError, RecursionError) as error:
        message = "This is not a cursor for decisions. Send one that came with a decision, or 'start' or 'now'."
        raise Malformed("cursor", message) from error


def _split(data: bytes, size: int) -> list[int]:
    return [int.from_bytes(data[start : start + size]) for start in range(0, len(data), size)]


def _hash_mark(value: int) -> tuple[int, list[int]]:
    """Return what a mark adds to a cell, and the numbers of its cells: one in each row."""
    data = value.to_bytes(_MARK_BYTES)
    digest = sha256(data).digest()
    cells = [row * _COLUMNS + digest[-1 - row] % _COLUMNS for row in range(_ROWS)]
    return int.from_bytes((data + digest)[:_CELL_BYTES]), cells


def _toggle(table: list[int], value: int) -> None:
    """Add a mark to a table, or remove it if it is there."""
    content, cells = _hash_mark(value)
    for cell in cells:
        table[cell] ^= content


def _find_differences(table: Sequence[int], values: Iterable[int]) -> set[int] | None:
    """Return the marks that are either in a table or among `values`, but not in both. None if there are too many."""
    rest = list(table)
    for value in values:
        _toggle(rest, value)
    found = set[int]()
    for _ in range(_CELLS):
        candidates = ((cell, cell >> 8 * (_CELL_BYTES - _MARK_BYTES)) for cell in rest if cell)
        single = next((value for cell, value in candidates if _hash_mark(value)[0] == cell), None)
        if single is None:
            break
        found.add(single)
        _toggle(rest, single)
    return None if any(rest) else found
