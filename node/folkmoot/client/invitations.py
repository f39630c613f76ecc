"""Invite people and councils."""

import secrets
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from folkmoot.client.connection import Client
from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.schemas import CharterAnswer, ListedNode, NodeAnswer, OperationAnswer
from folkmoot_protocol.ids import parse_node_key, parse_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS

if TYPE_CHECKING:
    from folkmoot.engine.serialization.invitation_ticket import Ticket

MAX_USES = 50
"""How many people the rules allow to join with one invitation."""
MAX_DAYS = 36_500
"""The longest time after which an invitation can expire."""
_MAX_NODES = 8


def count_newer_versions(charter: Mapping[str, Any]) -> int:
    """Return how many versions of the rules newer than `folkmoot/1` a program has to know for a charter (plain data).

    That is 0 for a charter that only names `folkmoot/1`, and 4 for `folkmoot/5`.
    """
    from folkmoot.engine.serialization.invitation_ticket import TICKET_VERSION, get_ticket_version

    return get_ticket_version(charter["rules"]) - TICKET_VERSION


def list_contact_nodes(client: Client, path: str) -> dict[str, tuple[str, ...]]:
    """Return the nodes that a new ticket or device pass tells its holder to contact, as PeerId -> addresses.

    This node comes first, then the tellers' nodes, then others.
    """
    from folkmoot.engine.serialization.invitation_ticket import select_addresses

    own_node = client.get("/v1/node", NodeAnswer)
    nodes = {own_node.peer: select_addresses(parse_node_key(own_node.peer), own_node.addresses)}
    # Tellers' nodes are the most likely to be online when the ticket is used.
    for peer in client.get(f"{path}/nodes", list[ListedNode]):
        addresses = select_addresses(parse_node_key(peer.peer), peer.addresses)
        if len(nodes) < _MAX_NODES and addresses:
            nodes.setdefault(peer.peer, addresses)
    return nodes


def create_ticket(signer: MemberSigner, uses: int, expires: int | None) -> "tuple[str, Ticket]":
    """Sign an invitation to the council. Return its id, and the ticket that invited people need to ask to join.

    uses: how many people can join with it.
    expires: until when, in ms, or None for no limit.
    """
    from folkmoot.engine.serialization.invitation_ticket import TICKET_VERSION, Ticket, TicketNode
    from folkmoot_protocol.keys import derive_public_key

    if type(uses) is not int or not 1 <= uses <= MAX_USES:
        raise Refused("field", f"`uses` has to be a whole number from 1 to {MAX_USES}, not {uses!r}.")
    seed = secrets.token_bytes(32)
    invitation = signer.sign("council.invite", key=derive_public_key(seed), uses=uses, expires=expires)
    operation = signer.client.get(f"{signer.path}/operations/{invitation}", OperationAnswer)
    nodes = list_contact_nodes(signer.client, signer.path)
    charter = signer.client.get(f"{signer.path}/charter", CharterAnswer).charter
    return invitation, Ticket(
        council=signer.council_id,
        name=signer.council.name,
        invitation=parse_operation_id(invitation),
        seed=seed,
        depth=operation.depth,
        epoch=operation.epoch,
        nodes=tuple(TicketNode(parse_node_key(peer), addresses) for peer, addresses in nodes.items()),
        version=TICKET_VERSION + count_newer_versions(charter),
    )


def invite_people(signer: MemberSigner, uses: int, lasts: object) -> str:
    """Do what `Program.invite` describes."""
    from folkmoot.client.arguments import read_duration
    from folkmoot.engine.serialization.invitation_ticket import format_ticket

    seconds = None if lasts is None else read_duration(lasts, "lasts")
    if seconds is not None and not 0 < seconds <= MAX_DAYS * DAY_SECONDS:
        raise Refused("duration", f"`lasts` has to be from 1 second to {MAX_DAYS} days, or None for no limit.")
    expires = None if seconds is None else signer.client.read_clock() + seconds * 1000
    return format_ticket(create_ticket(signer, uses, expires)[1])


def create_seat_invitation(client: Client, council: str, name: str) -> str:
    """Return the text that invites other councils to join the one with this id and name."""
    from folkmoot.engine.serialization.key_offers import CouncilAddress

    nodes = list_contact_nodes(client, f"/v1/councils/{council}").items()
    return CouncilAddress(
        parse_operation_id(council), name, tuple((parse_node_key(peer), addresses) for peer, addresses in nodes)
    ).text()
