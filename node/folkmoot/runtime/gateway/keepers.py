"""Derive from a council's latest epoch which nodes answer at its shared names, and which may offer names."""

from folkmoot.runtime.gateway.circles import MAX_KEEPERS
from folkmoot_protocol.council.epoch.state import EpochState


def list_keepers(epoch: EpochState) -> list[bytes]:
    """Return the tellers' nodes, then the lowest node key of each member or seat, the oldest first; 16 at most."""
    members = sorted(epoch.members.values(), key=lambda member: (member.since, member.membership))
    nodes = [*(teller.node for teller in epoch.tellers), *(min(member.nodes) for member in members if member.nodes)]
    return list(dict.fromkeys(nodes))[:MAX_KEEPERS]


def map_owners(epoch: EpochState) -> dict[bytes, bytes]:
    """Return for each node that may read the council the person or member council behind it, or else its own key."""
    owners = {node: link.council for link in epoch.seats.values() for node in link.nodes}
    owners |= {node: member.person for member in epoch.members.values() for node in member.nodes}
    return {node: owners.get(node, node) for node in epoch.entitled()}
