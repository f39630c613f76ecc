"""Invitations to groups: who was invited to which group, and the device signature with which they accept."""

from collections.abc import Iterator
from typing import Final, Literal, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.group_moves import find_planned_move, has_answered
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Accept, Choose, parse_body
from folkmoot_protocol.ids import Membership, format_operation_id

_ENROLLING_EFFECTS: Final = ("enrol-device", "rekey")


class DeviceGrant(NamedTuple):
    """The signature by which a person authorized a device to sign for them in a council.

    context: the id or nonce that was signed together with the device's key.
    grant: the signature.
    """

    context: bytes
    grant: bytes


class Invitee(NamedTuple):
    """A person who was asked to join a group and is not a member of it.

    id: the operation that chose them.
    by: the member who did.
    state: "asked", "refused", or "waiting" if the person has accepted, and the members have to agree.
    """

    group: Council
    id: bytes
    person: bytes
    by: Membership
    state: Literal["asked", "refused", "waiting"]


def find_device_grant(
    service: CouncilSource, council: Council, member: Membership, device: bytes
) -> DeviceGrant | None:
    """Return the signature that enrolled a member's device in a council. None if the log here lacks it.

    With this signature, the device can join a group without the recovery words.
    """
    reasons = [
        effect.get("ballot", reason)
        for reason, (_, effect) in council.settled.items()
        if effect["kind"] in _ENROLLING_EFFECTS and effect["device"] == device
    ]
    for id in (*reasons, member):
        envelope = service.find_envelope(council.id, id)
        if envelope is None:
            continue
        operation = envelope.operation
        # In a motion or a ballot about new keys, the proofs are in the effect.
        fields = operation.body.get("effect", operation.body)
        if operation.kind == "council.found":
            return DeviceGrant(fields["nonce"], fields["grant"])
        body = parse_body(operation)
        if isinstance(body, Accept):
            return DeviceGrant(body.context, fields["grant"])
        context = operation.deps[0] if id == member else member
        return DeviceGrant(context, fields["grant"])
    return None


def list_choices(service: CouncilSource, group: Council, *, with_dormant: bool = False) -> Iterator[Invitee]:
    """Yield each person who was invited to a group and is not in it, with who invited them and how they answered.

    with_dormant: also yield the founder's unused choices that no one is asked about, but that can still admit someone:
        those of present members, and those in a council that is no longer a group.
    """
    if not (group.charter.chooses or with_dormant):
        return
    pending = group.pending()
    members = group.head.persons()
    accepted = {invitation for invitation, _, _ in pending.requests.values()}
    for id, invitation in pending.invitations.items():
        choice = group.invitations.invites.get(id)
        if not isinstance(choice, Choose) or invitation.withdrawn or invitation.used:
            continue
        if choice.person in members and not (with_dormant and invitation.decided):
            continue
        refused = service.load_fact(get_refusal_fact(id)) is not None
        state: Literal["asked", "refused", "waiting"]
        if id in accepted:
            state = "waiting"
        elif refused:
            state = "refused"
        else:
            state = "asked"
        yield Invitee(group, id, choice.person, invitation.inviter, state)


def list_choices_of(service: CouncilSource, person: bytes) -> list[Invitee]:
    """List a person's invitations to groups on this node, one for each group."""
    by_group = {
        choice.group.id: choice
        for group in service.councils.values()
        for choice in list_choices(service, group)
        if choice.person == person
    }
    return list(by_group.values())


@hooks.list_own_requests.implement
def list_own_requests(service: CouncilSource, person: bytes) -> Iterator[str]:
    """Yield an id for each open question to a person about groups, for notifications.

    These are invitations to join a group, and questions whether a group should follow its council to a new computer.
    """
    for choice in list_choices_of(service, person):
        if choice.state == "asked":
            yield format_operation_id(choice.id)
    move = find_planned_move(service)
    for group in service.councils.values():
        member = group.head.persons().get(person) if group.charter.chooses else None
        if move is not None and member is not None and not has_answered(service, move, group, member):
            yield f"move {format_operation_id(group.id)}"


def get_refusal_fact(choice: bytes) -> str:
    """Return the database key under which this node stores that a person declined an invitation to a group.

    choice: the id of the operation that invited them.
    """
    return f"refused:{format_operation_id(choice)}"


def find_person_name(service: CouncilSource, person: bytes) -> str | None:
    """Return the name that a person has in a council on this node, or None if they are in none."""
    for council in service.councils.values():
        membership = council.head.persons().get(person)
        if membership is not None:
            return PeopleNames(service, council).person(membership).name
    return None
