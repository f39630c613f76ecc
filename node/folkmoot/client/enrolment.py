"""Build and sign the operations with which a person founds, joins or leaves a council."""

import logging
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

from folkmoot.client.connection import Client
from folkmoot.client.signer import AttachmentList, MemberSigner, submit_operation
from folkmoot.engine.home.signing_key import SeedKey, sign_draft
from folkmoot.errors import Refused
from folkmoot.support.size_limits import Excess
from folkmoot.views.schemas import ContextAsked, JoinAnswer, JoinAsked, JoinNode, OfferAnswer
from folkmoot_protocol.ids import format_node_key, format_operation_id, parse_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot.engine.serialization.invitation_ticket import Ticket
    from folkmoot_protocol.council.charter import Charter
    from folkmoot_protocol.council.operations.kinds import Found, Leave, Request, TellerKeys
    from folkmoot_protocol.log.operation import Content

log = logging.getLogger("folkmoot.program")


def build_teller(node: OfferAnswer) -> "TellerKeys":
    """Return the keys with which a node becomes a teller."""
    from folkmoot_protocol.council.operations.kinds import TellerKeys

    key, peer, possession = map(bytes.fromhex, (node.teller, node.node, node.teller_possession))
    return TellerKeys(key, peer, possession, node.addresses)


def _list_node_fields(node: OfferAnswer | None) -> dict[str, Any]:
    if node is None:
        return {}
    key = bytes.fromhex(node.node)
    possession = bytes.fromhex(node.node_possession)
    return {"node": key, "node_possession": possession, "addresses": node.addresses}


def build_founding(
    keys: "Secrets", name: str, charter: "Charter", nonce: bytes, tellers: "list[TellerKeys]", node: OfferAnswer | None
) -> "tuple[Found, list[Content]]":
    """Return the body and the attachments with which the person `name` founds a council."""
    from folkmoot_protocol.council.operations.kinds import Found, enrolment_message
    from folkmoot_protocol.keys import ENROLMENT_DOMAIN, sign

    attached = AttachmentList.empty()
    grant = sign(keys.person_seed, ENROLMENT_DOMAIN, enrolment_message(nonce, keys.person, keys.device))
    fields = {"name": attached.add(name), **_list_node_fields(node)}
    body = Found(nonce=nonce, charter=charter.data(), person=keys.person, grant=grant, tellers=tellers, **fields)
    return body, attached.contents


def submit_founding(client: Client, keys: "Secrets", body: "Found", contents: "Sequence[Content]") -> str:
    """Sign and submit a founding, and return the council's id."""
    from folkmoot_protocol.log.operation import Draft

    draft = Draft(b"", keys.device, 0, (), client.read_clock(), "council.found", body.data(), tuple(contents))
    return submit_operation(client, sign_draft(draft, SeedKey(keys.device_seed)), contents)


def build_request(
    keys: "Secrets", name: str, invitation: bytes, node: OfferAnswer | None, letter: str | None = None
) -> "tuple[Request, list[Content]]":
    """Return the body and the attachments with which the person `name` asks to join."""
    from folkmoot_protocol.council.operations.kinds import Request, enrolment_message
    from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign

    attached = AttachmentList.empty()
    message = enrolment_message(invitation, keys.person, keys.device)
    body = Request(
        person=keys.person,
        device=keys.device,
        grant=sign(keys.person_seed, ENROLMENT_DOMAIN, message),
        possession=sign(keys.device_seed, POSSESSION_DOMAIN, message),
        name=attached.add(name),
        letter=attached.add_optional(letter),
        **_list_node_fields(node),
    )
    return body, attached.contents


def submit_request(
    client: Client,
    ticket: "Ticket",
    body: "Request",
    contents: "Sequence[Content]",
    warn: Callable[[str], None] = log.warning,
) -> JoinAnswer:
    """Sign a request to join with the ticket's key. The node sends it as soon as it can reach the council.

    warn: called with a message if the node keeps the same person's earlier request instead.
    """
    from folkmoot_protocol.log.operation import MAX_INLINE, Draft

    if sum(len(content.data) for content in contents) > MAX_INLINE:  # Only members can send attachments separately.
        raise Refused("size", Excess(MAX_INLINE, "bytes", "The name with the letter").describe())
    place = (ticket.council, ticket.author, ticket.depth + 1, (ticket.invitation,), client.read_clock())
    envelope = sign_draft(Draft(*place, "council.request", body.data(), tuple(contents)), SeedKey(ticket.seed))
    nodes = [JoinNode(peer=format_node_key(node.key), addresses=list(node.addresses)) for node in ticket.nodes]
    asked = JoinAsked(format_operation_id(ticket.council), nodes, envelope.encode())
    answer = client.post("/v1/joining", asked, JoinAnswer)
    if answer.request != format_operation_id(envelope.operation.id):
        warn(
            "You have already asked with this invitation. The earlier request stands, and its name and letter have not changed. If they are wrong, tell a member."
        )
    return answer


def get_node_proofs(client: Client, context: bytes) -> OfferAnswer:
    """Ask this computer's node for its public keys and addresses, with signatures that prove that it holds the keys.

    An operation that adds the node to a council has to contain them.

    context: the id of the invitation, membership or council for which the proofs are valid, or a new council's nonce.
    """

    return client.post("/v1/node/proofs", ContextAsked(context=context.hex()), OfferAnswer)


def check_founder_count(charter: "Charter", count: int) -> None:
    """Raise `Refused` if this many people cannot found a council with this charter together."""
    from folkmoot.client.invitations import MAX_USES

    if count > (most := min(charter.size.max, 1 + MAX_USES)):
        raise Refused("founders", f"{count} founders are named, but this council can begin with at most {most}.")


def sign_first_admissions(founder: MemberSigner, requests: Sequence[str]) -> list[str]:
    """Grant these requests to join all at once, while the founder alone is a majority. Return the motions' ids."""
    from folkmoot_protocol.council.operations.kinds import Admit, Move

    return founder.sign_bodies("motion.move", [(Move(Admit(parse_operation_id(id))), [id]) for id in requests])


def sign_departure(signer: MemberSigner, keys: "Secrets") -> str:
    """End the signer's membership, which takes the person's own key in `keys`. Return the operation's id."""
    return signer.sign_body("member.leave", build_departure(signer, keys))


def build_departure(signer: MemberSigner, keys: "Secrets") -> "Leave":
    """Return the body of the operation that ends the signer's membership."""
    from folkmoot_protocol.council.operations.members import Leave, leave_message
    from folkmoot_protocol.keys import LEAVE_DOMAIN, sign

    return Leave(sign(keys.person_seed, LEAVE_DOMAIN, leave_message(signer.council_id, signer.membership)))
