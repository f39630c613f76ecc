"""A summary of discussions and accounting that lets a council restore them without reading the operations again.

For each operation, the summary contains its position in the log and what it is about. Other operations, and authors'
rights to write, are referred to by numbers, which only mean the same if everything before was inserted in the same
order. The code that stores a summary has to make sure of that.
"""

from array import array
from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from operator import attrgetter
from typing import Final

import msgspec

from ..ids import OperationId
from .accounting.signed_entry import SignedEntry
from .council import Council
from .discussion.proposals import CommentRecord
from .operations.accounts import ACCOUNTING_KINDS, AccountingBody, Entry

__all__ = ["SUMMARY_VERSION", "ReplaySummary", "build_replay_summary", "restore_discussion"]

SUMMARY_VERSION: Final = 4
"""The version of the summaries.

Increase it whenever `insert_simple_operations` has another result for the same operations, or the format of a summary
changes.
"""

_ROW_SIZE: Final = array("I").itemsize
_get_membership: Final = attrgetter("membership")
_Columns = list[tuple[str, list[int], list[int], msgspec.Raw]]


class ReplaySummary(msgspec.Struct, frozen=True, array_like=True):
    """A cache from which a council restores comments and accounting operations without parsing them again.

    Most fields are packed arrays of integers, in the byte order of the machine.
    """

    places: tuple[bytes, ...]
    """The positions of the operations in the log, in the form that `Dag.places` returns."""
    remarks: bytes
    """The numbers of the rows in the log that are comments. The columns `on`, `times` and `texts` have one value for
    each.
    """
    on: bytes
    """For each comment, the row of the operation on which it comments."""
    times: bytes
    texts: bytes
    entries: bytes = b""
    """The numbers of the rows in the log that are accounting entries."""
    others: bytes = b""
    """The numbers of the rows in the log that are other accounting operations."""
    book: bytes = b""
    """The accounting operations themselves: `[kind, rows, times, bodies]` for each kind."""

    def __len__(self) -> int:
        """Return how many operations of a council's log can be restored from this cache."""
        return len(self.places[0]) // _ROW_SIZE


def build_replay_summary(council: Council, count: int) -> ReplaySummary:
    """Return a cache from which the last `count` operations of the log can be restored without parsing them again.

    They must be comments and accounting operations that `insert_simple_operations` has just inserted.
    """
    dag = council.dag
    first_row = len(dag.ids) - count
    candidates = [(row, council.talk.remarks.get(id)) for row, id in enumerate(dag.ids[first_row:], first_row)]
    remarks = [(row, remark) for row, remark in candidates if remark is not None]
    accounting = [(dag.rows[entry.id], entry) for entry in council.fold.intake.among(dag.ids[first_row:])]
    return ReplaySummary(
        dag.places(first_row),
        array("I", [row for row, _ in remarks]).tobytes(),
        array("I", [dag.rows[remark.on] for _, remark in remarks]).tobytes(),
        array("Q", [remark.time for _, remark in remarks]).tobytes(),
        bytes([remark.text for _, remark in remarks]),
        array("I", [row for row, entry in accounting if isinstance(entry.body, Entry)]).tobytes(),
        array("I", [row for row, entry in accounting if not isinstance(entry.body, Entry)]).tobytes(),
        msgspec.msgpack.encode(list(_build_accounting_columns(accounting))) if accounting else b"",
    )


def _build_accounting_columns(
    operations: Iterable[tuple[int, SignedEntry[AccountingBody]]],
) -> Iterator[tuple[str, list[int], list[int], list[AccountingBody]]]:
    for kind, body_class in ACCOUNTING_KINDS.items():
        of_kind = [(row, op) for row, op in operations if type(op.body) is body_class]
        if of_kind:
            yield kind, [row for row, _ in of_kind], [op.time for _, op in of_kind], [op.body for _, op in of_kind]


def restore_discussion(council: Council, ids: Sequence[OperationId], kept: ReplaySummary) -> None:
    """Add comments and accounting operations to a council from a cache, without parsing them again.

    The result is the same as from `insert_simple_operations`.

    ids: the ids of the operations, in order.
    kept: the cache that `build_replay_summary` returned for them.
    """
    dag = council.dag
    dag.put_back(ids, kept.places)
    rows, on, times = array("I", kept.remarks), array("I", kept.on), array("Q", kept.times)
    members = list(map(_get_membership, council.standings.all))
    id_of = dag.ids.__getitem__
    remarks = map(
        CommentRecord,
        map(id_of, on),
        map(members.__getitem__, map(dag.standing.__getitem__, rows)),
        map(dag.depth.__getitem__, rows),
        times,
        kept.texts,
    )
    council.talk.remark_all(zip(map(id_of, rows), remarks, strict=True))
    if kept.book:
        entries, others = (list(map(id_of, array("I", packed))) for packed in (kept.entries, kept.others))
        council.fold.intake.put_back(entries, others, partial(_decode_accounting_operations, council, kept.book))


def _decode_accounting_operations(council: Council, book: bytes) -> Iterator[SignedEntry[AccountingBody]]:
    """Decode the accounting operations that a `ReplaySummary` (a cache for loading a log faster) stores.

    council: its log supplies each operation's id, depth and author.
    book: the summary's field `book`, in MessagePack.
    """
    dag, members = council.dag, list(map(_get_membership, council.standings.all))
    for kind, rows, times, raw_bodies in msgspec.msgpack.decode(book, type=_Columns):
        bodies: list[AccountingBody] = msgspec.msgpack.decode(
            raw_bodies, type=list.__class_getitem__(ACCOUNTING_KINDS[kind])
        )
        yield from map(
            SignedEntry,
            map(dag.ids.__getitem__, rows),
            map(dag.depth.__getitem__, rows),
            times,
            map(members.__getitem__, map(dag.standing.__getitem__, rows)),
            bodies,
        )
