"""Find the comments that a log has twice, because a phone signed them again after a restore or a rescue."""

from collections.abc import Hashable, Iterable
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council

MAX_COPIES: Final = 8
"""The number of equal operations that are compared. A member can write thousands with the same time."""


def map_repeated_comments(service: CouncilSource, council: Council, ids: Iterable[bytes]) -> dict[bytes, bytes]:
    """Return each copy among a discussion's operations `ids` -> the equal comment that arrived here first.

    A copy that was edited, hidden or erased on its own is left out, since it has to be shown.
    """
    remarks = council.discussion.remarks
    copies = dict[bytes, bytes]()
    groups = dict[Hashable, list[bytes]]()
    for id in sorted((id for id in ids if id in remarks), key=council.dag.rows.__getitem__):
        remark = remarks[id]
        group = groups.setdefault((remark.author, remark.time, copies.get(remark.on, remark.on)), [])
        if len(group) < MAX_COPIES:
            first = next((one for one in group if one not in copies and _is_copy(service, council, id, one)), None)
            group.append(id)
            if first is not None:
                copies[id] = first
    return copies


def may_be_copies(council: Council, one: bytes, other: bytes) -> bool:
    """Return whether neither of two operations builds on the other, and the same texts were erased in both."""
    earlier, later = sorted((council.dag.rows[one], council.dag.rows[other]))
    return council.erased(one) == council.erased(other) and not council.dag.past_among([later], [earlier])


def _is_copy(service: CouncilSource, council: Council, id: bytes, first: bytes) -> bool:
    if not may_be_copies(council, id, first) or not _list_changes(council, id) <= _list_changes(council, first):
        return False
    one, other = (service.find_envelope(council.id, key) for key in (id, first))
    if one is None or other is None:
        return False
    return (one.operation.author, one.operation.contents) == (other.operation.author, other.operation.contents)


def _list_changes(council: Council, id: bytes) -> set[Hashable]:
    return {(one.author, one.time, type(one.body)) for one in council.annotations.about(id)}
