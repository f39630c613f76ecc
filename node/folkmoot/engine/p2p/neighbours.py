"""Choose the peers to which this node stays connected.

In a small council, these are all nodes. In a large one, they are the tellers and the nodes of a few other members,
called *neighbours*. Each node orders the members by a secret of its own, so no one can obtain a good place by choosing
a key. A member has one place, however many nodes they list, and connecting to a node earns no better place.
"""

import hmac
from collections.abc import Callable, Iterator, Mapping, Set
from dataclasses import dataclass, field
from typing import Final

from folkmoot_protocol.council.council import Council

NEIGHBOURS: Final = 4
"""The number of members whose nodes each node chooses in a large council. So three dishonest ones cut no one off."""
SMALL_COUNCIL: Final = 8
"""The highest number of nodes that all connect to each other."""


@dataclass(frozen=True, slots=True)
class PeerStates:
    """What this node knows about its peers when it chooses among them.

    direct: the peers with a usable connection that is not relayed.
    failed: the peers that could not be dialled at the last attempt.
    is_resting: returns whether a peer exits when idle.
    """

    direct: Set[bytes]
    failed: Set[bytes]
    is_resting: Callable[[bytes], bool]

    def without(self, unusable_peers: Set[bytes]) -> "PeerStates":
        """Return the states in which these peers count as failed, even if they are connected."""
        return PeerStates(self.direct - unusable_peers, self.failed | unusable_peers, self.is_resting)


@dataclass(slots=True)
class PeerPlan:
    """The peers of this node, by their roles. The dicts without values are ordered sets."""

    required: dict[bytes, None] = field(default_factory=dict)
    """The peers to stay connected to in any case, if necessary through a relay."""
    neighbours: dict[bytes, None] = field(default_factory=dict)
    """The chosen nodes in large councils, and those with a better place that have not answered."""
    optional: set[bytes] = field(default_factory=set)
    """The nodes of large councils that are not required, whether or not they are chosen."""
    watched: set[bytes] = field(default_factory=set)
    """The peers whose loss has to be noticed quickly."""
    commune_tellers: set[bytes] = field(default_factory=set)
    """The tellers of other member councils, whose addresses are in no roll that this node has."""
    large_councils: dict[bytes, Mapping[bytes, Set[bytes]]] = field(default_factory=dict)
    """Large council -> member -> their nodes, among which the neighbours are chosen."""

    @property
    def wanted(self) -> list[bytes]:
        """The peers to dial, the most important first."""
        return list(self.required | self.neighbours)

    @property
    def possible(self) -> set[bytes]:
        """The peers that this node may come to dial."""
        return self.optional | self.required.keys()

    def is_wanted(self, peer: bytes) -> bool:
        """Return whether a peer is in `wanted`."""
        return peer in self.required or peer in self.neighbours

    def require(self, peers: Set[bytes]) -> None:
        """Add required peers."""
        self.required.update(dict.fromkeys(sorted(peers)))
        self.optional -= peers

    def add_council(self, council: Council, node: bytes, secret: bytes, states: PeerStates) -> None:
        """Add the peers that a node needs for one council.

        secret: the node's secret, by which it orders the members.
        """
        head = council.head
        commune_tellers = list_commune_tellers(council, node)
        others = (head.listed() | commune_tellers) - {node}
        tellers = {teller.node for teller in (*head.tellers, *head.former)}
        is_small = len(others) < SMALL_COUNCIL
        is_teller = node in tellers
        self.commune_tellers |= commune_tellers
        self.require(tellers - {node})
        if is_small or is_teller:  # Some nodes cannot dial the teller, but can be dialled.
            self.require(others)
            self.watched |= others if is_small and is_teller else tellers
            return
        # A hosted member council costs nothing until there is news, and someone has to wake it then. Any node can claim
        # to rest, so the others are left to the tellers.
        resting = set(filter(states.is_resting, others))
        self.require(resting & {other for link in head.seats.values() for _, other in link.tellers})
        candidates = others - tellers - resting
        members: dict[bytes, set[bytes]] = {}
        # A person has the same place in all councils, so that these share their connections.
        for member in head.members.values():
            members.setdefault(member.person, set()).update(member.nodes.keys() & candidates)
        for link in head.seats.values():
            members.setdefault(link.council, set()).update(other for _, other in link.tellers if other in candidates)
        self.large_councils[council.id] = members
        self.neighbours.update(dict.fromkeys(choose_neighbours(secret, members, states)))
        self.optional |= others - self.required.keys()


def order_members(secret: bytes, members: Mapping[bytes, Set[bytes]]) -> list[Set[bytes]]:
    """Return the nodes of each member, in an order of the members that no one without the secret can predict."""
    return [members[member] for member in sorted(members, key=lambda member: hmac.digest(secret, member, "sha256"))]


def choose_neighbours(secret: bytes, members: Mapping[bytes, Set[bytes]], states: PeerStates) -> Iterator[bytes]:
    """Yield the nodes to dial or keep: those of the first members in this node's order, until enough may answer.

    Nodes that failed are included, so that they get their place when they return. A connected node is included until
    enough nodes with better places are connected.

    members: member -> their nodes.
    """
    connected: set[bytes] = set()  # Two members may list the same node, which then fills only one place.
    untried: set[bytes] = set()
    for nodes in order_members(secret, members):
        if len(connected) == NEIGHBOURS:
            return
        if direct := nodes & states.direct:
            connected.add(min(direct))
            yield min(direct)
        elif len(connected) + len(untried) < NEIGHBOURS:
            for node in sorted(nodes):
                yield node
                if node not in states.failed:
                    untried.add(node)
                    break


def list_commune_tellers(council: Council, node: bytes) -> frozenset[bytes]:
    """Return the node keys of the tellers of all member councils of `council`, or an empty set unless `node` is one.

    These tellers connect to each other directly, so that `council` keeps working if the node that introduced them
    leaves or is offline.
    """
    teller_nodes = frozenset(other for link in council.head.seats.values() for _, other in link.tellers)
    return teller_nodes if node in teller_nodes else frozenset()
