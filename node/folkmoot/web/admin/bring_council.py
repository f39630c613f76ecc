"""Bring a hosted council to this computer, which then counts its votes and answers its members' phones.

The members decide about that on the council's own pages. This computer gets the address that their phones use, and a
copy of everything.
"""

import re
from typing import Any

import msgspec
from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody

from folkmoot.errors import Refused
from folkmoot.views.queries.group_moves import expect_groups
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.web.admin.setup_access import claim_node, get_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.council_move import HomeComputer, MovingCouncil, format_move_text, is_counted_by_host, parse_move_text
from folkmoot.web.rendering import render_public_page
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id

_HOST_NAME = re.compile(r"[a-z0-9.-]{1,253}(:[0-9]{1,5})?")


class MovingCouncilText(msgspec.Struct, frozen=True):
    """A request to move a hosted council to this computer.

    text: a `MovingCouncil`, encoded by `format_move_text`.
    """

    text: str


class NextPage(msgspec.Struct, frozen=True):
    """The URL of a hosted council's page, to which the browser returns once the move to this computer has begun."""

    go: str


@get("/bring", sync_to_thread=False)
def show_bringing(hall: HallDependency, request: BrowserRequest, council: FromQuery[str] = "") -> Response[Any]:
    """Show the page on which this computer's user confirms that a hosted council is to move here.

    council: a `MovingCouncil`, which identifies the council, encoded by `format_move_text`.
    """
    get_administrator(hall, request)
    moving = parse_move_text(council, MovingCouncil)
    _check_can_bring(hall, moving)
    address, gate = _check_addresses(hall, moving)
    return render_public_page(
        hall,
        request,
        "bring_council.html",
        name=moving.name,
        text=council,
        address=address,
        gate=gate,
        nodes=moving.nodes,
    )


@post("/begin/bring", status_code=200)
async def bring_council(hall: HallDependency, request: BrowserRequest, data: JSONBody[MovingCouncilText]) -> NextPage:
    """Start moving a hosted council to this computer, and return the page to which the browser goes back.

    This gets a host name from the hosting server's gateway and a TLS certificate for it, which can take two minutes,
    and begins to copy the council's log. If the browser repeats the request because the response was lost, this has no
    further effect.
    """
    user = get_administrator(hall, request)
    moving = parse_move_text(data.text, MovingCouncil)
    if hall.local.gate_client is None:
        raise AccessDenied
    async with hall.storage.first_council_lock:
        _check_can_bring(hall, moving)
        _check_addresses(hall, moving)
        claim_node(hall, user)
        await hall.local.gate_client.use(moving.gateway)
        council = parse_operation_id(moving.council)
        nodes = [(bytes.fromhex(node), tuple(addresses)) for node, addresses in moving.nodes]
        expect_groups(hall.local.service, council, nodes)
        await hall.local.service.fetch_council(council, nodes)
    node_proofs = build_key_proofs(hall.local, parse_operation_id(moving.membership))
    teller_proofs = build_key_proofs(hall.local, council)
    home = HomeComputer(
        node_proofs.node,
        node_proofs.node_possession,
        node_proofs.addresses,
        teller_proofs.teller,
        teller_proofs.teller_possession,
    )
    return NextPage(f"{moving.page}?computer={format_move_text(home)}")


def _check_addresses(hall: Hall, moving: MovingCouncil) -> tuple[str, str]:
    """Return the address for phones and the gate's host name, which the page shows since anyone can write its link.

    Raise `Refused` unless both are plain host names, and this computer's answer goes to that address.
    """
    if hall.local.gate_client is None:
        raise AccessDenied
    refusal = Refused("bring-address", "This link has a wrong address. Press the button on your council’s own page.")
    try:
        address, gate = hall.local.gate_client.read_invitation(moving.gateway)
    except Malformed as error:
        raise refusal from error
    are_plain = _HOST_NAME.fullmatch(address) and _HOST_NAME.fullmatch(gate)
    if not are_plain or not moving.page.startswith(f"https://{address}/"):
        raise refusal
    return address, gate


def _check_can_bring(hall: Hall, moving: MovingCouncil) -> None:
    """Raise `Refused` if this computer already has another council than the one that is moving here.

    Also raise it if the council is here, and no host is known to count it. Nothing is left to move then, and anyone
    can write a link that names their own gate.
    """
    council_ids = {id for id, council in hall.service.councils.items() if not council.charter.chooses}
    if council_ids - {parse_operation_id(moving.council)}:
        raise Refused("bring", "This computer already has another council.")
    for id in council_ids:
        council = hall.service.councils[id]
        if is_counted_by_host(hall, council):
            continue
        if any(teller.node == hall.service.node for teller in council.head.tellers):
            raise Refused("bring-done", "This council is already on this computer, which counts its votes.")
        raise Refused(
            "bring-no-host",
            "This computer knows of no host for this council. If it has one, let this computer connect to it first.",
        )


ROUTES = [bring_council, show_bringing]
