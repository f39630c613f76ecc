"""Sign the proofs of possession that an operation needs to register this node or its teller in a council."""

from folkmoot.engine.context import NodeContext
from folkmoot.engine.federation.seat_applications import build_application
from folkmoot.engine.federation.teller_offers import get_stays_on, sign_offer
from folkmoot.engine.serialization.seat_application import pack_application
from folkmoot.views.schemas import OfferAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import node_message, teller_message
from folkmoot_protocol.keys import NODE_DOMAIN, TELLER_DOMAIN, derive_public_key, sign


def build_key_proofs(local: NodeContext, context: bytes) -> OfferAnswer:
    """Return signatures that prove that this node holds its own key and its teller's, for use in one operation.

    context: 32 bytes that are signed too, such as the id of an invitation, so that the proofs are not valid elsewhere.
    """
    node = derive_public_key(local.keys.host_seed)
    teller = derive_public_key(local.keys.teller_seed)
    return OfferAnswer(
        node=node.hex(),
        node_possession=sign(local.keys.host_seed, NODE_DOMAIN, node_message(context, node)).hex(),
        addresses=_list_addresses(local),
        teller=teller.hex(),
        teller_possession=sign(local.keys.teller_seed, TELLER_DOMAIN, teller_message(context, teller, node)).hex(),
    )


def build_application_file(local: NodeContext, council: Council) -> bytes:
    """Return a council's application for a seat, with this node's offers to count if it is a teller and stays on."""
    node = local.service.node
    is_offered = get_stays_on(local.service) and any(teller.node == node for teller in council.head.tellers)
    parents = council.head.parents if is_offered else ()
    offers = {id: sign_offer(local.keys.teller_seed, node, _list_addresses(local), id) for id in parents}
    return pack_application(build_application(local.service, council), offers)


def _list_addresses(local: NodeContext) -> list[str]:
    # A roll would keep a shared name after it has died, and would call this computer by another one's name.
    shared = () if local.gate_client is None else local.gate_client.list_shared_addresses()
    return [text for text in local.network.list_own_addresses() if text not in shared]
