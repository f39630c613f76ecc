"""Find the comments that a log has twice, because a phone signed them again after a restore or a rescue."""

from collections.abc import Hashable, Iterable
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council

MAX_COPIES: Final = 8
"""The number of equal operations that are compared. A member can write thousands with the same time."""


def map_repeated_comments(service: CouncilSource, council: Council, ids: Iterable[bytes]) -> dict[bytes, bytes]:
    """Return each copy among a discussion's operations `ids` -> the equal comment that is shown for it.

    That is the one of which most was erased, or else the one that arrived here first. A copy that was edited or hidden
    on its own has to be shown too, unless the other's text was erased.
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
    shown = dict[bytes, bytes]()
    for id, first in copies.items():
        shown[first] = _pick_shown(council, shown.get(first, first), id)
    return {id: shown[first] for copy, first in copies.items() for id in (first, copy) if id != shown[first]}


def are_concurrent(council: Council, one: bytes, other: bytes) -> bool:
    """Return whether neither of two operations builds on the other."""
    earlier, later = sorted((council.dag.rows[one], council.dag.rows[other]))
    return not council.dag.past_among([later], [earlier])


def _is_text_erased(council: Council, id: bytes) -> bool:
    return council.discussion.remarks[id].text in council.erased(id)


def _pick_shown(council: Council, first: bytes, later: bytes) -> bytes:
    return max(first, later, key=lambda id: (_is_text_erased(council, id), len(council.erased(id))))


def _can_replace(council: Council, shown: bytes, copy: bytes) -> bool:
    if _is_text_erased(council, shown):
        return True
    return council.erased(copy) <= council.erased(shown) and _list_changes(council, copy) <= _list_changes(
        council, shown
    )


def _is_copy(service: CouncilSource, council: Council, id: bytes, first: bytes) -> bool:
    shown = _pick_shown(council, first, id)
    if not _can_replace(council, shown, id if shown == first else first) or not are_concurrent(council, id, first):
        return False
    one, other = (service.find_envelope(council.id, key) for key in (id, first))
    if one is None or other is None:
        return False
    return (one.operation.author, one.operation.contents) == (other.operation.author, other.operation.contents)


def _list_changes(council: Council, id: bytes) -> set[Hashable]:
    return {(one.author, one.time, type(one.body)) for one in council.annotations.about(id)}
