"""Web routes with which the user of this computer joins a council that was founded on another computer.

The user pastes an invitation, and the browser creates the keys and signs the request to join. This computer then keeps
a copy of the council, so it can go on while the other computer is off. `setup_access.py` decides who can do this.
"""

from typing import Any, Literal

import msgspec
from litestar import Response, post
from litestar.params import JSONBody

from folkmoot.api.routes.signed_operations import check_signed, raise_if_rejected
from folkmoot.engine.serialization.invitation_ticket import (
    Ticket,
    TicketNode,
    format_ticket,
    get_ticket_version,
    parse_ticket,
)
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.queries.councils import list_invitation_addresses
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.first_council import check_no_council
from folkmoot.web.admin.setup_access import claim_node, get_administrator
from folkmoot.web.auth.invitation_codes import InvitationCode
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import AccessDenied, HallDependency, Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope


class InvitationText(msgspec.Struct, frozen=True):
    """A request body with an invitation to a council, as the text that the user received and pasted."""

    text: str


class JoinRequestDraft(msgspec.Struct, frozen=True):
    """A draft of a request to join a council, which the browser completes and signs.

    council, invitation: their ids, as text.
    seed: the invitation's secret key, which signs the request, in hex.
    depth: the invitation's depth in the log's graph of operations.
    body: this node's part of the request's body, in hex.
    now: this computer's time (ms since 1970), which the browser signs, since its own clock may be wrong.
    """

    council: str
    invitation: str
    seed: str
    depth: int
    body: str
    now: int


class SignedJoinRequest(msgspec.Struct, frozen=True):
    """A signed request to join, and the invitation that it uses.

    text: the invitation, which names the nodes that accept the request.
    envelope: the request in hex.
    """

    text: str
    envelope: str


class JoinStatus(msgspec.Struct, frozen=True):
    """The state of a request to join.

    `waiting`: not delivered yet; `delivered`: the members can answer it; `refused`: they refused it; `here`: this
    computer has the council.
    """

    state: Literal["waiting", "delivered", "refused", "here"]


@post("/begin/invited", status_code=200, sync_to_thread=False)
def read_invitation(hall: HallDependency, request: BrowserRequest, data: JSONBody[InvitationText]) -> Response[Any]:
    """Parse a pasted invitation to a council, and return a draft of the request to join, for the browser to sign.

    The draft has the council's id, the invitation's secret key, and this node's key and addresses.
    """
    get_administrator(hall, request)
    if (refusal := check_no_council(hall, request)) is not None:
        return refusal
    ticket = parse_ticket(data.text)
    proofs = build_key_proofs(hall.local, ticket.invitation)
    listing = {
        "node": bytes.fromhex(proofs.node),
        "node_possession": bytes.fromhex(proofs.node_possession),
        "addresses": proofs.addresses,
    }
    council = format_operation_id(ticket.council)
    invitation = format_operation_id(ticket.invitation)
    body = encode(listing).hex()
    return Response(JoinRequestDraft(council, invitation, ticket.seed.hex(), ticket.depth, body, hall.local.clock()))


@post("/begin/join", status_code=200)
async def submit_join_request(
    hall: HallDependency, request: BrowserRequest, data: JSONBody[SignedJoinRequest]
) -> Response[Any]:
    """Send a council the request for membership that the user's browser has signed.

    It is delivered now, or as soon as one of the council's computers can be reached.
    """
    user = get_administrator(hall, request)
    ticket = parse_ticket(data.text)
    try:
        envelope = bytes.fromhex(data.envelope)
    except ValueError as error:
        raise Malformed("hex", "The request is sent as hex digits.") from error
    operation = decode_envelope(envelope).operation
    if (operation.kind, operation.council, operation.deps) != ("council.request", ticket.council, (ticket.invitation,)):
        raise AccessDenied
    raise_if_rejected(check_signed(hall.service, decode_envelope(envelope)))
    async with hall.storage.first_council_lock:
        if (refusal := check_no_council(hall, request)) is not None:
            return refusal
        claim_node(hall, user)
        await hall.local.service.request_join(envelope, [(node.key, node.addresses) for node in ticket.nodes])
    return Response(Accepted())


@post("/begin/asked", status_code=200, sync_to_thread=False)
def get_join_status(hall: HallDependency, request: BrowserRequest) -> JoinStatus:
    """Return the state of the request to join that was made from this computer."""
    get_administrator(hall, request)
    if hall.service.councils:
        return JoinStatus("here")
    states = {join.state for join in hall.service.list_pending_joins()}
    if states & {"delivered", "admitted"}:
        return JoinStatus("delivered")
    if "waiting" in states:
        return JoinStatus("waiting")
    return JoinStatus("refused")


@post("/begin/taken-back", status_code=200, sync_to_thread=False)
def withdraw_join_request(hall: HallDependency, request: BrowserRequest) -> Accepted:
    """Withdraw the requests to join that were made from this computer.

    A council can then be founded here, or another invitation can be used.
    """
    get_administrator(hall, request)
    if hall.service.councils:
        raise Refused("admitted", "They have already agreed.")
    for join in hall.service.list_pending_joins():
        hall.local.service.withdraw_join(join.request)
    return Accepted()


def format_invitation(visit: Visit, code: InvitationCode) -> str | None:
    """Return an invitation as text, with which another computer can join and keep a copy of the council.

    None if the code is not for an invitation, but lets a member register new keys.
    """
    envelope = visit.service.find_envelope(visit.council.id, code.invitation) if code.invitation else None
    if envelope is None:
        return None
    council = visit.council
    ticket = Ticket(
        council.id,
        collapse_spaces(council.charter.name),
        code.invitation,
        code.seed,
        envelope.operation.depth,
        council.head.number,
        tuple(
            TicketNode(*node) for node in list_invitation_addresses(visit.service, council, visit.hall.local.network)
        ),
        get_ticket_version(council.charter.rules),
    )
    return format_ticket(ticket)


ROUTES = [get_join_status, read_invitation, submit_join_request, withdraw_join_request]
