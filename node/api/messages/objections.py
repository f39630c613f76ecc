"""Objections: to a text, to a motion, or to someone who wants to join.

An objection is a comment that begins with `✗`. Every program shows the comment, and pages put the sign into words.
It does not stop anything, and nodes need not agree on it.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import Final
from weakref import WeakKeyDictionary

from node.api.messages.attachments import attachment_text, list_latest_versions
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal

OBJECTION_SIGN: Final = "✗"

_OBJECTION_CACHE: "WeakKeyDictionary[object, dict[bytes, tuple[int, dict[bytes, list[bytes]]]]]" = WeakKeyDictionary()
"""The objections in each council, so that they are not searched for every answer.

The first key is the service's `changed` event, which is a new object after each change. The second is the council's id.
The value is the number of operations that its log had, and a dict that maps operations to the comments that object to
them.
"""


def parse_objection(words: str | None) -> str | None:
    """Return the reason given in an objection, which may be empty. None for other comments."""
    written = (words or "").strip()
    return written.removeprefix(OBJECTION_SIGN).strip() if written.startswith(OBJECTION_SIGN) else None


def list_objections(service: CouncilService, council: Council, on: Iterable[bytes]) -> dict[bytes, bytes]:
    """Map members who object to any of these operations to the comment in which they last did.

    on: the ids of the operations.
    """
    talk, known = council.talk, _load_objections(service, council)
    said = sorted((talk.remarks[id].depth, id) for one in on for id in known.get(one, ()))
    return {talk.remarks[id].author: id for _, id in said}


def list_objected_proposals(service: CouncilService, council: Council, who: bytes | None = None) -> set[bytes]:
    """Return the proposals to which a member ever objected, in any version.

    who: None for any member.
    """
    talk = council.talk
    return {
        talk.proposal_of[on]
        for on, some in _load_objections(service, council).items()
        if on in talk.proposal_of and (who is None or any(talk.remarks[id].author == who for id in some))
    }


def _load_objections(service: CouncilService, council: Council) -> dict[bytes, list[bytes]]:
    """Map operations to the comments that object to them. The result is cached until something changes."""
    kept, size = _OBJECTION_CACHE.setdefault(service.changed, {}), len(council.dag.ids)
    if council.id not in kept or kept[council.id][0] != size:
        found, remarks = defaultdict[bytes, list[bytes]](list), council.talk.remarks
        for id in service.list_operations_by_prefix(council.id, OBJECTION_SIGN):
            if id in remarks:
                found[remarks[id].on].append(id)
        kept[council.id] = size, dict(found)
    return kept[council.id][1]


def has_objected(service: CouncilService, council: Council, who: bytes, on: bytes) -> bool:
    """Return whether a member has written an objection (a comment that begins with `✗`) to an operation.

    who: the member's membership.
    on: the id of the operation, such as a motion.
    """
    return who in list_objections(service, council, [on])


def find_earlier_objection(
    service: CouncilService, council: Council, who: bytes | None, proposal: Proposal
) -> tuple[bytes, str] | None:
    """Return a member's objection to an earlier version of a proposal, if the member has not reacted to the latest.

    The result is the id of the version and the text of the comment. None if there is no such objection, or if the
    member has written or commented on the latest version.

    who: the membership.
    """
    talk, latest, known = (
        council.talk,
        {one.id for one in list_latest_versions(council, proposal)},
        _load_objections(service, council),
    )
    if not any(one in known for one in proposal.versions):
        return None
    if any(proposal.versions[one].author == who for one in latest):
        return None
    if any(talk.remarks[id].author == who for one in latest for id in talk.thread.get(one, ())):
        return None
    for one in reversed(proposal.ordered()):
        for id in known.get(one.id, ()):
            if talk.remarks[id].author == who:
                return one.id, attachment_text(service, council, id, talk.remarks[id].text) or ""
    return None
