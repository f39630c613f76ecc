"""The invitations that members sent: who joined with them, and which are still valid."""

from collections import defaultdict
from typing import Literal, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.retractions import can_withdraw_invitation
from folkmoot_protocol.council.operations.kinds import REQUEST_KINDS, CharterChange
from folkmoot_protocol.council.rules import RULES_BY_VERSION
from folkmoot_protocol.ids import Membership, format_operation_id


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


def list_sent_invitations(service: CouncilSource, council: Council, now: int) -> list[SentInvitation]:
    """List the council's invitations, valid ones first and then the latest first.

    now: the current time, in ms since 1970.
    """
    names = PeopleNames(service, council)
    pending = council.pending()
    joined = defaultdict[bytes, list[str]](list)
    asked = defaultdict[bytes, list[str]](list)
    for request, (invitation, _, body) in pending.requests.items():
        asked[invitation].append(names.applicant(request, body.person))
    for membership in council.head.members:
        envelope = service.find_envelope(council.id, membership)
        if envelope is not None and envelope.operation.kind in REQUEST_KINDS:
            joined[envelope.operation.deps[0]].append(names.person(membership).name)
    invitations = []
    for id, record in pending.invitations.items():
        state: Literal["open", "used", "over", "withdrawn"] = "open"
        if record.withdrawn:
            state = "withdrawn"
        elif record.used + len(asked[id]) >= record.uses:
            state = "used"
        elif record.expires is not None and record.expires <= now:
            state = "over"
        inviter = names.person(record.inviter)
        time = signed_at(service, council, id)
        invitations.append(SentInvitation(id, inviter, time, state, record.uses, record.expires, joined[id], asked[id]))
    return sorted(invitations, key=lambda sent: (sent.state != "open", -sent.time, sent.invitation))


def may_withdraw_invitation(council: Council, invitation: bytes, member: Membership | None) -> bool:
    """Return False if the rules would ignore a member's withdrawal of an invitation, because it is another's."""
    state = council.coming()
    known = state.invitations.get(invitation)
    return known is None or can_withdraw_invitation(state, invitation, known.inviter, member)


def list_choices_to_withdraw(council: Council, effect: object) -> list[str]:
    """List the ids of the unused choices that whoever proposes `effect` withdraws, if it is an upgrade to the door.

    They admit a person without anyone's agreement. Older rules accept them even from a member who has left.
    """
    rules = effect.charter.get("rules") if isinstance(effect, CharterChange) else None
    if council.charter.behaviour.one_door or not isinstance(rules, list):
        return []
    if not any(one.one_door and version in rules for version, one in RULES_BY_VERSION.items()):
        return []
    invitations = sorted(council.pending().invitations.items())
    return [format_operation_id(id) for id, one in invitations if one.decided and not one.used and not one.withdrawn]
