"""Routes with which a member's new phone proves whose it is, and waits for others to confirm it."""

from functools import partial
from typing import Annotated

import msgspec
from litestar import post
from litestar.params import JSONBody

from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.members.signed_operations import build_signed_operations
from folkmoot.views.schemas import Accepted
from folkmoot.web.auth.device_passes import is_expected, list_passes
from folkmoot.web.auth.new_phones import LostPhone, NewPhone
from folkmoot.web.auth.request_bodies import AdmissionStatus, SignedChallenge, parse_hex
from folkmoot.web.visits import AccessDenied, Hall, HallDependency, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_did_key, parse_node_key, parse_operation_id


class SigningDevice(msgspec.Struct, frozen=True):
    """One of a member's phones or computers, with times that help the member recognise it in a list.

    device: its public key.
    since: when it was added as their device, in ms.
    """

    device: str
    since: int
    last: int | None
    """The time at which the device last signed something, in ms. None if it never has."""
    nodes: tuple[str, ...] = ()
    """The keys (hex) of the nodes that are removed together with it."""


class OwnMembership(msgspec.Struct, frozen=True):
    """A council to which a person belongs, with their membership id and the devices that sign for them there.

    It is sent to a new phone on which the person has typed their recovery words.

    free_nodes: how many more computers with a copy of the council the charter allows them.
    """

    council: str
    membership: str
    name: str
    devices: list[SigningDevice]
    is_group: bool = False
    free_nodes: int = 0


class RevocationProof(msgspec.Struct, frozen=True):
    """The key of a lost phone (`device`), and its owner's signature that revokes it (`grant`, in hex)."""

    device: str
    grant: str


class PhoneProofs(msgspec.Struct, frozen=True):
    """The request of a new phone to sign for a member, with the signatures that prove whose it is, in hex.

    membership: the id of that member's membership, as text.
    device: the phone's public key, as `did:key`.
    grant: the member's signature that the phone may sign for her.
    possession: the phone's own signature, which proves that it holds its key.
    lost: her lost phones, which are to be revoked.
    is_computer: as in `NewPhone`.
    """

    membership: str
    device: str
    grant: str
    possession: str
    lost: Annotated[list[RevocationProof], msgspec.Meta(max_length=50)] = []
    is_computer: bool = False


class PhoneReference(msgspec.Struct, frozen=True):
    """A request body with the key of a new phone that waits to be confirmed, in hex."""

    device: str


@post("/who", status_code=200)
async def list_own_memberships(hall: HallDependency, data: JSONBody[SignedChallenge]) -> list[OwnMembership]:
    """List the memberships of a person who has typed their recovery words, each with its devices.

    A new phone needs them to prove whose it is.
    """
    person = parse_did_key(data.key)
    await hall.check_proof(lambda: hall.sessions.is_valid_answer(person, data.challenge, data.signature))
    memberships = hall.list_person_memberships(person)
    return [_build_membership(hall, council, membership) for council, membership in memberships]


def _build_membership(hall: Hall, council: Council, membership: Membership) -> OwnMembership:
    own = build_signed_operations(hall.service, council, membership, most=1)
    devices = list[SigningDevice]()
    for entry in own.devices:
        if entry.until is not None:
            continue
        last_signed = entry.deeds[0].time if entry.deeds else None
        nodes = [node for node in own.nodes if node.personal and node.device == entry.device]
        node_keys = tuple(parse_node_key(node.peer).hex() for node in nodes)
        devices.append(SigningDevice(entry.device, entry.since, last_signed, node_keys))
    name = PeopleNames(hall.service, council).person(membership).name
    free_nodes = max(0, council.charter.limits.nodes - len(council.head.members[membership].nodes))
    return OwnMembership(
        format_operation_id(council.id),
        format_operation_id(membership),
        name,
        devices,
        council.charter.chooses,
        free_nodes,
    )


@post("/phones", status_code=200)
async def add_new_phone(hall: HallDependency, data: JSONBody[PhoneProofs]) -> AdmissionStatus:
    """Keep a new phone's request to sign for a member on this node, until a member adds the phone to the council's log.

    The request must prove that the member authorized the phone's key, and that the phone holds that key.
    """
    phone = NewPhone(
        parse_operation_id(data.membership),
        parse_did_key(data.device),
        parse_hex(data.grant),
        parse_hex(data.possession),
        tuple(LostPhone(parse_did_key(lost.device), parse_hex(lost.grant)) for lost in data.lost),
        is_computer=data.is_computer,
    )
    for council in hall.service.councils.values():
        member = next((member for id, member in council.head.members.items() if id == phone.membership), None)
        if member is not None:
            await hall.check_proof(partial(phone.has_valid_proofs, council.id, member.person))
            if hall.is_device_retired(phone.device):
                return AdmissionStatus(ended=True)
            hall.new_phones.add_phone(phone)
            hall.service.signal_change()  # Open pages then show the new phone at once.
            return AdmissionStatus()
    raise AccessDenied


@post("/passes", status_code=200)
async def hand_out_passes(hall: HallDependency, data: JSONBody[SignedChallenge]) -> list[str]:
    """Give a confirmed device the passes with which its computer copies its owner's councils.

    The list is empty while the device waits to be confirmed. Removed and unknown devices are refused.
    """
    device = parse_did_key(data.key)
    await hall.check_proof(lambda: hall.sessions.is_valid_answer(device, data.challenge, data.signature))
    passes = list_passes(hall, device)
    if not passes and not is_expected(hall, device):
        raise AccessDenied
    return [one.text() for one in passes]


@post("/c/{council:str}/phones/doubt", status_code=200, sync_to_thread=False)
def doubt_new_phone(visit: VisitDependency, data: JSONBody[PhoneReference]) -> Accepted:
    """Record that the reader does not know about a new phone. The other members see that,
    and the reader is not asked again.
    """
    for phone in visit.hall.list_new_phones(visit.council):
        if phone.device.hex() == data.device:
            visit.hall.new_phones.add_doubter(phone, visit.me, visit.device)
            visit.hall.service.signal_change()
    return Accepted()
