"""Treat the requests to join that one applicant has made with several invitations as one.

The rules count the assents to each request separately, and can grant only one. Members are therefore led to the same
one on every node. The others remain in the log, and take its place if its invitation is withdrawn or used up.
"""

from collections.abc import Mapping, Sequence

from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.queries.cache import cached_by_motions
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Admit


@cached_by_motions
def group_open_requests(council: Council) -> Mapping[bytes, Sequence[bytes]]:
    """Map each request that can be granted to all those with its person key or its device, the earliest first."""
    pending = council.pending()
    members = council.head.persons()
    by_key: dict[tuple[str, bytes], list[bytes]] = {}
    groups: dict[bytes, list[bytes]] = {}
    for id, (invitation, time, body) in sorted(pending.requests.items(), key=lambda item: (item[1][1], item[0])):
        ticket = pending.invitations[invitation]
        is_expired = ticket.expires is not None and time > ticket.expires
        is_unusable = ticket.withdrawn or ticket.used >= ticket.uses or is_expired
        if is_unusable or body.person in members or body.device in pending.devices_ever:
            continue
        group = by_key.get(("person", body.person)) or by_key.get(("device", body.device)) or []
        group.append(id)
        groups[id] = group
        by_key["person", body.person] = group
        by_key["device", body.device] = group
    return groups


def list_own_requests(council: Council, request: bytes) -> Sequence[bytes]:
    """List the open requests of the person who made this one. If it is not open, the list has only itself."""
    return group_open_requests(council).get(request, [request])


def find_shown_request(council: Council, request: bytes) -> bytes:
    """Return the request on which members decide for the person who made this one, which may be the same.

    That is the one which has come furthest. Among equals it is the latest, whose name or device may correct the first.
    """
    requests = list_own_requests(council, request)
    if len(requests) == 1:
        return request
    return max(reversed(requests), key=lambda id: _measure_progress(council, id))


def list_admissions(council: Council, request: bytes) -> list[Motion]:
    """List the undecided motions to grant exactly this request."""
    return [motion for motion in council.pending().motions.values() if motion.effect == Admit(request)]


def _measure_progress(council: Council, request: bytes) -> tuple[bool, bool, bool, bool, int]:
    pending = council.pending()
    motions = list_admissions(council, request)
    ballots = (ballot for ballot in council.ballot_box.running.values() if ballot.accepted())
    return (
        request in council.coming().members,
        find_waiting(council, Admit(request)) is not None,
        any(read_effect(ballot.body.effect) == Admit(request) for ballot in ballots),
        pending.invitations[pending.requests[request][0]].decided,
        max((len(council.count(motion).yes) for motion in motions), default=0),
    )
