"""The fast way to insert comments and the operations of bulk subjects, which make up nearly all of a log.

For an ordinary comment, and for a kind that the rules do not know, there is nothing to check beyond the header. Such
operations are inserted in batches, with the same result as from `Council.insert`. All others are left to that method:
operations that can change the council, those that break a rule or have no effect, those whose authors have lost the
right to write, and those that build on operations that are missing or not kept.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Any

from ..errors import Malformed
from ..log.operation import ATTACHMENT, Operation
from .core import CoreCouncil
from .discussion.proposals import CommentRecord
from .discussion.subject_base import BulkSubject
from .membership.write_access import Standing
from .operations.kinds import OPERATION_KINDS, parse_body

__all__ = ["insert_simple_operations"]


def insert_simple_operations(council: CoreCouncil, operations: Iterable[Operation]) -> int:
    """Insert a batch of comments, and operations of bulk subjects or unknown kinds, into a council's log.

    Inserting stops at the first one that only `Council.insert` can check. Returns how many were inserted. They are the
    newest rows of the log, in this order. The rest are left untouched.

    operations: with valid signatures, in order.
    """
    comments: dict[bytes, CommentRecord] = {}
    subject_of = {kind: subject for subject in council.fold.bulk_subjects for kind in subject.kinds}
    write_rights: dict[int, dict[bytes, Standing]] = defaultdict(dict)  # By epoch and author.

    def accept(operation: Operation, epoch: int) -> int | None:
        write_right = write_rights[epoch].get(operation.author)
        if write_right is None:
            write_right = council.standings.at(operation.author, epoch)
            if write_right is None or write_right.until is not None:
                return None
            write_rights[epoch][operation.author] = write_right
        kind = operation.kind
        if kind not in OPERATION_KINDS:
            return write_right.number
        if kind == "comment.write":
            # Its body must have exactly `on`, which is among its deps, and `text`, the index of an attachment.
            body = operation.body
            contents = operation.contents
            member = write_right.membership
            on: Any = body.get("on")
            text: Any = body.get("text")
            if member is None or len(body) != 2 or on not in operation.deps:
                return None
            if type(text) is not int or not 0 <= text < len(contents) or contents[text].sort != ATTACHMENT:
                return None
            comments[operation.id] = CommentRecord(on, member, operation.depth, operation.time, text)
        elif kind not in subject_of or not _add_to_subject(subject_of[kind], operation, write_right, epoch):
            return None
        return write_right.number

    count = council.dag.extend(operations, accept)
    council.discussion.remark_all(comments.items())
    for subject in council.fold.bulk_subjects:
        subject.finish_batch()
    return count


def _add_to_subject(subject: BulkSubject, operation: Operation, write_right: Standing, epoch: int) -> bool:
    """Add an operation to its subject if it has an effect and repeats nothing erased. Return whether it did.

    write_right: its author's right to write to the log.
    epoch: the number of the epoch on which it builds.
    """
    try:
        body = parse_body(operation)
    except Malformed:
        return False
    if write_right.membership is None or subject.judge(body, operation.deps, write_right.membership, epoch) is not None:
        return False
    attached = b"".join([content.hash for content in operation.contents])
    if subject.erasures.has_erased(write_right.membership, attached):
        return False  # Only `Council.insert` tells the node to delete an attachment.
    subject.add(operation.id, operation.depth, operation.time, write_right.membership, body, attached)
    return True
