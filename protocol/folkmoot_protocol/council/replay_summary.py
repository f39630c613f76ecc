"""A summary of comments and bulk subjects that lets a council restore them without reading the operations again.

For each operation, the summary contains its position in the log and what it is about. Other operations, and authors'
rights to write, are referred to by numbers, which only mean the same if everything before was inserted in the same
order, into a council with the same subjects. The code that stores a summary has to make sure of that.
"""

from array import array
from collections.abc import Sequence
from operator import attrgetter
from typing import Final

import msgspec

from ..ids import OperationId
from .core import CoreCouncil
from .discussion.proposals import CommentRecord

__all__ = ["SUMMARY_VERSION", "ReplaySummary", "build_replay_summary", "restore_discussion"]

SUMMARY_VERSION: Final = 5
"""The version of the summaries.

Increase it whenever `insert_simple_operations` has another result for the same operations, or the format of a summary
changes.
"""

_ROW_SIZE: Final = array("I").itemsize
_get_membership: Final = attrgetter("membership")


class ReplaySummary(msgspec.Struct, frozen=True, array_like=True):
    """A cache from which a council restores comments and the operations of bulk subjects without parsing them again.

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
    # A `BulkSubject` names these among its `columns`, and defines their contents.
    entries: bytes = b""
    others: bytes = b""
    book: bytes = b""

    def __len__(self) -> int:
        """Return how many operations of a council's log can be restored from this cache."""
        return len(self.places[0]) // _ROW_SIZE


def build_replay_summary(council: CoreCouncil, count: int) -> ReplaySummary:
    """Return a cache from which the last `count` operations of the log can be restored without parsing them again.

    They must be operations that `insert_simple_operations` has just inserted.
    """
    dag = council.dag
    first_row = len(dag.ids) - count
    candidates = [(row, council.discussion.remarks.get(id)) for row, id in enumerate(dag.ids[first_row:], first_row)]
    remarks = [(row, remark) for row, remark in candidates if remark is not None]
    columns = {
        name: value
        for subject in council.fold.bulk_subjects
        for name, value in zip(subject.columns, subject.summarize(dag.ids[first_row:]), strict=True)
    }
    return ReplaySummary(
        dag.places(first_row),
        array("I", [row for row, _ in remarks]).tobytes(),
        array("I", [dag.rows[remark.on] for _, remark in remarks]).tobytes(),
        array("Q", [remark.time for _, remark in remarks]).tobytes(),
        bytes([remark.text for _, remark in remarks]),
        **columns,
    )


def restore_discussion(council: CoreCouncil, ids: Sequence[OperationId], kept: ReplaySummary) -> None:
    """Add comments and the operations of bulk subjects to a council from a cache, without parsing them again.

    The result is the same as from `insert_simple_operations`.

    ids: the ids of the operations, in order.
    kept: the cache that `build_replay_summary` returned for them.
    """
    dag = council.dag
    dag.put_back(ids, kept.places)
    rows = array("I", kept.remarks)
    on = array("I", kept.on)
    times = array("Q", kept.times)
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
    council.discussion.remark_all(zip(map(id_of, rows), remarks, strict=True))
    for subject in council.fold.bulk_subjects:
        subject.restore([getattr(kept, name) for name in subject.columns])
