"""Objections: to a text, to a motion, or to someone who wants to join.

An objection is a comment that begins with `✗`. Every program shows the comment, and pages put the sign into words.
It does not stop anything, and nodes need not agree on it.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council

OBJECTION_SIGN: Final = "✗"

_OBJECTION_CACHE: "WeakKeyDictionary[object, dict[bytes, tuple[int, dict[bytes, list[bytes]]]]]" = WeakKeyDictionary()
"""The objections in each council, so that they are not searched for every answer.

The first key is the service's `changed` event, which is a new object after each change. The second is the council's id.
The value is the number of operations that its log had, and a dict that maps operations to the comments that object to
them.
"""


def parse_objection(text: str | None) -> str | None:
    """Return the reason in an objection, which is a comment's text after a leading `✗`. None for other comments.

    The reason may be empty.
    """
    stripped = (text or "").strip()
    return stripped.removeprefix(OBJECTION_SIGN).strip() if stripped.startswith(OBJECTION_SIGN) else None


def list_objections(service: CouncilSource, council: Council, operations: Iterable[bytes]) -> dict[bytes, bytes]:
    """Map members who object to any of these operations to the comment in which they last did.

    operations: their ids.
    """
    discussion = council.discussion
    objections = _load_objections(service, council)
    comments = sorted(
        (discussion.remarks[id].depth, id) for operation in operations for id in objections.get(operation, ())
    )
    return {discussion.remarks[id].author: id for _, id in comments}


def list_objected_proposals(service: CouncilSource, council: Council) -> set[bytes]:
    """Return the proposals to which any member ever objected, in any version."""
    discussion = council.discussion
    return {
        discussion.proposal_of[version]
        for version in _load_objections(service, council)
        if version in discussion.proposal_of
    }


def _load_objections(service: CouncilSource, council: Council) -> dict[bytes, list[bytes]]:
    """Map operations to the comments that object to them. The result is cached until something changes."""
    cache = _OBJECTION_CACHE.setdefault(service.changed, {})
    size = len(council.dag.ids)
    if council.id not in cache or cache[council.id][0] != size:
        objections = defaultdict[bytes, list[bytes]](list)
        remarks = council.discussion.remarks
        for id in service.list_operations_by_prefix(council.id, OBJECTION_SIGN):
            if id in remarks:
                objections[remarks[id].on].append(id)
        cache[council.id] = size, dict(objections)
    return cache[council.id][1]
