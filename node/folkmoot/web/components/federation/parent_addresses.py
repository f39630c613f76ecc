"""Offer to use the addresses in a newer invitation from a parent council that we have already joined."""

from litestar import Response

from folkmoot.engine.federation.parent_councils import has_new_addresses, list_parent_addresses
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.views.queries.federation.unheard_seats import list_unbelieving_parents
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id


def render_new_addresses(visit: Visit, address: CouncilAddress) -> Response[str] | None:
    """Render the page for a pasted invitation, or return None if the usual pages about joining apply."""
    service = visit.service
    council = visit.council
    parent = address.council
    is_new = parent in council.head.parents and has_new_addresses(address, list_parent_addresses(service, council))
    is_unbelieved = parent in list_unbelieving_parents(service, council)
    if not (is_new or is_unbelieved):
        return None
    return render_page(
        visit,
        "parent_addresses.html",
        "us",
        name=visit.names.council(parent),
        way=address.text() if is_new else None,
        nodes=address.nodes,
        then="unheard" if is_unbelieved else f"together/{format_operation_id(parent)}",
    )
