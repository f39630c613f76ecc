"""Name the other nodes, and report whether they can connect to this one."""

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas.nodes import ReachAnswer


def build_reach(local: NodeContext) -> ReachAnswer | None:
    """Return whether other computers can connect to this node, or None if it does not check that."""
    return None if local.reach is None else ReachAnswer(**local.reach.report()._asdict())


def build_peer_names(service: CouncilSource) -> dict[bytes, str]:
    """Return a name for each node that a council here lists or has seated, by the node's key.

    The lowest council that knows a node names it, since that name is the most exact.
    """
    found: dict[bytes, str] = {}
    councils = sorted(
        service.councils.values(), key=lambda one: (bool(one.head.seats), len(one.head.entitled()), one.id)
    )
    for council in councils:
        names = PeopleNames(service, council)
        found |= {node: names.computer(node) for node in council.head.entitled() if node not in found}
    return found
