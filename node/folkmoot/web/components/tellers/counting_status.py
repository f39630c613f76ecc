"""Check whether a council's tellers can count now.

If they cannot, ballots that have ended get no result until a person acts.
"""

from collections.abc import Collection
from typing import NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.views.queries.tellers.teller_silence import list_reachable_nodes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_node_key


class CountingStatus(NamedTuple):
    """Whether a council's tellers can count now. They can if both fields are False.

    They cannot if too few are reachable, or if the one on this computer is needed but waits for its administrator.
    """

    lacks_tellers: bool
    """True if too few of the tellers can be reached."""
    needs_administrator: bool
    """True if this computer's teller is needed for counting, but waits for its administrator.

    The reason is that its clock jumped, or that a copy of it is running.
    """


def get_counting_status(
    local: NodeContext, council: Council, peers: Collection[str | None] = (), needed: int = 0
) -> CountingStatus:
    """Return whether a council's tellers can count now, and if not, why.

    peers: the node keys of the tellers to check, such as those of one ballot. By default, the council's current ones.
    needed: how many of `peers` have to be reachable. Without `peers`, the charter's number applies.
    """
    if not peers:
        peers = [format_node_key(teller.node) for teller in council.head.tellers]
        needed = council.head.charter.profile().q
    own_node = format_node_key(local.service.node)
    nodes = list_reachable_nodes(local) - local.service.peer_branches.list_refusing_peers(council.id)
    reachable = set(map(format_node_key, nodes))
    reachable_count = sum(peer in reachable for peer in peers)
    return CountingStatus(
        reachable_count < needed,
        own_node in peers and reachable_count == needed and local.teller.is_waiting_for_administrator(council.id),
    )
