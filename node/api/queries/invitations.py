"""The invitations that members sent: who joined with them, and which are still valid."""

from collections import defaultdict
from typing import Literal, NamedTuple

from node.api.messages.attachments import signed_at
from node.api.messages.people import PeopleNames
from node.api.schemas import PersonAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.operations.kinds import REQUEST_KINDS


class SentInvitation(NamedTuple):
    """An invitation to join a council, with its state and the people who have used it.

    uses: how many people it can admit.
    joined, asked: who has joined with it, and who waits to be admitted.
    """

    invitation: bytes
    by: PersonAnswer
    time: int
    state: Literal["open", "used", "over", "withdrawn"]
    uses: int
    until: int | None
    joined: list[str]
    asked: list[str]


def list_sent_invitations(service: CouncilService, council: Council, now: int) -> list[SentInvitation]:
    """List the council's invitations, valid ones first and then the latest first.

    now: ms.
    """
    names, pending = PeopleNames(service, council), council.pending()
    joined, asked = defaultdict[bytes, list[str]](list), defaultdict[bytes, list[str]](list)
    for request, (invitation, _, body) in pending.requests.items():
        asked[invitation].append(names.applicant(request, body.person))
    for membership in council.head.members:
        said = service.find_envelope(council.id, membership)
        if said is not None and said.operation.kind in REQUEST_KINDS:
            joined[said.operation.deps[0]].append(names.person(membership).name)
    found = []
    for id, one in pending.invitations.items():
        late = one.expires is not None and one.expires <= now
        used = one.used + len(asked[id]) >= one.uses
        state: Literal["open", "used", "over", "withdrawn"] = (
            "withdrawn" if one.withdrawn else "used" if used else "over" if late else "open"
        )
        by, time = names.person(one.inviter), signed_at(service, council, id)
        found.append(SentInvitation(id, by, time, state, one.uses, one.expires, joined[id], asked[id]))
    return sorted(found, key=lambda one: (one.state != "open", -one.time, one.invitation))
