"""Web routes with which a member adds this computer to a council that they already use on a phone.

The browser holds the recovery words and signs everything. It may talk only to this node, which therefore passes its
requests on to the council's pages. `setup_access.py` decides who can do this.
"""

from typing import Any, Literal

import msgspec
import trio
from litestar import Response, post
from litestar.params import JSONBody

from folkmoot.api.routes.signed_operations import check_signed, raise_if_rejected
from folkmoot.engine.serialization.key_offers import DevicePass
from folkmoot.errors import Refused
from folkmoot.support.hall_requests import parse_hall_origin, post_to_hall
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.first_council import check_no_council
from folkmoot.web.admin.setup_access import claim_node, get_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import EnrolNode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope


class RelayedRequest(msgspec.Struct, frozen=True):
    """A request for the council's pages at `origin`."""

    origin: str
    path: Literal["/challenge", "/who", "/phones", "/passes"]
    body: dict[str, Any]


class PassRequest(msgspec.Struct, frozen=True):
    """A pass as text and, once the browser has signed it, the operation that lists this node, in hex."""

    text: str
    envelope: str = ""


class EnrolmentDraft(msgspec.Struct, frozen=True):
    """A draft of the operation that lists this node.

    council, follows: the ids of the council and of the operation to build on.
    body: in hex.
    now: this computer's time, in ms since 1970.
    """

    council: str
    follows: str
    depth: int
    body: str
    now: int


def _get_owner(hall: Hall, request: BrowserRequest) -> int:
    """Return the id of a user who may set up this node. Raise `AccessDenied` for others, and once it has a council."""
    if hall.room is not None or hall.service.councils:
        raise AccessDenied
    return get_administrator(hall, request)


@post("/begin/relay", status_code=200)
async def relay_request(hall: HallDependency, request: BrowserRequest, data: JSONBody[RelayedRequest]) -> Response[Any]:
    """Return the answer of the council's pages as `reply`, or as `rule` why there is none."""
    _get_owner(hall, request)
    try:
        origin = parse_hall_origin(data.origin)
        reply = await trio.to_thread.run_sync(post_to_hall, origin, data.path, data.body, abandon_on_cancel=True)
    except Refused as refusal:
        return Response({"rule": refusal.rule})
    return Response({"reply": reply})


@post("/begin/pass", status_code=200, sync_to_thread=False)
def read_pass(hall: HallDependency, request: BrowserRequest, data: JSONBody[PassRequest]) -> EnrolmentDraft:
    """Return what the browser has to sign so that this node receives the council of a pass."""
    _get_owner(hall, request)
    device_pass = DevicePass.parse(data.text)
    proofs = build_key_proofs(hall.local, device_pass.membership)
    body = EnrolNode(bytes.fromhex(proofs.node), bytes.fromhex(proofs.node_possession), proofs.addresses)
    council = format_operation_id(device_pass.council)
    follows = format_operation_id(device_pass.operation)
    return EnrolmentDraft(council, follows, device_pass.depth + 1, encode(body.data()).hex(), hall.local.clock())


@post("/begin/enrol", status_code=200)
async def enrol_node(hall: HallDependency, request: BrowserRequest, data: JSONBody[PassRequest]) -> Response[Any]:
    """Send the signed operation to the nodes in the pass, as soon as one can be reached, and fetch the council."""
    user = _get_owner(hall, request)
    device_pass = DevicePass.parse(data.text)
    try:
        signed = bytes.fromhex(data.envelope)
    except ValueError as error:
        raise Malformed("hex", "The request is sent as hex digits.") from error
    envelope = decode_envelope(signed)
    operation = envelope.operation
    if (operation.kind, operation.council, operation.author) != ("node.enrol", device_pass.council, device_pass.device):
        raise AccessDenied
    raise_if_rejected(check_signed(hall.service, envelope))
    async with hall.storage.first_council_lock:
        if (refusal := check_no_council(hall, request)) is not None:
            return refusal
        claim_node(hall, user)
        await hall.local.service.request_join(signed, list(device_pass.nodes))
    return Response(Accepted())


ROUTES = [enrol_node, read_pass, relay_request]
