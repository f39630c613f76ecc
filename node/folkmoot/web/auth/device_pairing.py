"""Routes for adding a phone to the devices of a member whose key is on a computer.

The phone shows a pairing code, and its owner enters it on the computer. The web server then passes the phone's public
key, and the proofs that the phone holds it, to the computer.
"""

from collections.abc import Mapping

import msgspec
import trio
from litestar import post
from litestar.params import JSONBody

from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.hall import ClaimAnswer, ClaimAsked
from folkmoot.web.auth.invitation_codes import parse_digits
from folkmoot.web.auth.phone_routes import OwnMembership
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key

_PROOF_WAIT_SECONDS = 20.0


class PairingRequest(msgspec.Struct, frozen=True):
    """A request by a new phone to be added to its owner's devices.

    device: the phone's key, as `did:key`.
    """

    device: str


class PairingStatus(msgspec.Struct, frozen=True):
    """The response to a new phone that waits for its owner to enter its pairing code on a computer.

    person: the owner's `did:key`, null until someone has entered the code.
    mine: the owner's memberships.
    ended: whether the phone needs a new key, since its old one was removed.
    """

    person: str | None = None
    mine: list[OwnMembership] = []
    ended: bool = False


class PairingProofs(msgspec.Struct, frozen=True):
    """The signatures with which a phone that is being paired proves that it holds its key (`device`).

    proofs: the id of each of its owner's memberships -> the phone's signature for it, in hex.
    """

    device: str
    proofs: Mapping[str, str]


@post("/waiting", status_code=200, sync_to_thread=False)
def wait_for_owner(hall: HallDependency, data: JSONBody[PairingRequest]) -> PairingStatus:
    """Register a new phone for pairing, and return its owner if that is known yet.

    The owner is the person who enters the phone's pairing code on a computer. The phone polls this route until then.
    """
    device = parse_did_key(data.device)
    if any(hall.is_device_removed(council, device) for council in hall.service.councils.values()):
        return PairingStatus(ended=True)
    pending = hall.pending_devices.register(device)
    if pending.proven.is_set() and hall.list_device_memberships(device):
        # Its key is in the log now, so any member could ask here for its owner's groups.
        hall.pending_devices.end(device)
        pending = hall.pending_devices.register(device)
    if pending.person is None:
        return PairingStatus()
    return PairingStatus(format_did_key(pending.person), _list_memberships(hall, pending.person))


@post("/waiting/proofs", status_code=200, sync_to_thread=False)
def submit_pairing_proofs(hall: HallDependency, data: JSONBody[PairingProofs]) -> Accepted:
    """Store the signatures with which a new phone proves that it holds its key, once its owner has entered its code."""
    pending = hall.pending_devices.register(parse_did_key(data.device))
    if pending.person is None:
        raise AccessDenied
    pending.proofs = dict(data.proofs)
    pending.proven.set()
    return Accepted()


@post("/waiting/claim", status_code=200)
async def claim_device(hall: HallDependency, request: BrowserRequest, data: JSONBody[ClaimAsked]) -> ClaimAnswer:
    """Record who owns a new phone, after the owner has entered the phone's pairing code on a computer.

    Returns the phone's key and, once the phone has sent them, the signatures that prove that it holds this key.
    """
    address = "" if request.client is None else request.client.host
    hall.attempt_limit.check(address)
    person = parse_did_key(data.person)
    await hall.check_proof(lambda: hall.sessions.is_valid_answer(person, data.challenge, data.signature))
    pending = hall.pending_devices.find(parse_digits(data.digits))
    if pending is None or pending.person not in (None, person):
        hall.attempt_limit.record_failure(address)
        raise AccessDenied
    is_repeated = pending.person is not None
    pending.person = person
    if is_repeated:
        with trio.move_on_after(_PROOF_WAIT_SECONDS):
            await pending.proven.wait()
    return ClaimAnswer(device=format_did_key(pending.device), proofs=dict(pending.proofs))


def _list_memberships(hall: Hall, person: bytes) -> list[OwnMembership]:
    return [
        OwnMembership(
            format_operation_id(council.id),
            format_operation_id(id),
            PeopleNames(hall.service, council).person(id).name,
            [],
        )
        for council, id in hall.list_person_memberships(person)
    ]


ROUTES = [claim_device, submit_pairing_proofs, wait_for_owner]
