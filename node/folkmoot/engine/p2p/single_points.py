"""Find the homes and gates whose loss would stop a council, or cut others off from its tellers."""

from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, replace
from typing import NamedTuple


class Way(NamedTuple):
    """A way in: a host name or IP address at which a node has completed a handshake.

    ip: the address that answered. Names at one IP address, or under one domain, are one gate.
    is_hosted: whether the node runs on the gate's own computer.
    """

    node: bytes
    host: str
    ip: str
    is_gated: bool
    is_hosted: bool = False

    @property
    def gate(self) -> str | None:
        """The domain under which the gate lends the name, or None for a port."""
        if not self.is_gated:
            return None
        return self.host.partition(".")[2] if self.host.count(".") > 1 else self.host


class SinglePoint(NamedTuple):
    """A home or a gate on which others depend.

    place: a home's id, or a gate's domain.
    cut_off: the other homes that would no longer reach a quorum.
    """

    place: bytes | str
    stops: bool
    cut_off: Set[bytes]


@dataclass(frozen=True, slots=True)
class Layout:
    """How the nodes of one council can connect. Every node is taken to be able to dial every way in.

    homes: node -> the id of its home. Other nodes count as off.
    nearby: nodes that share a local network, and need no way in to each other.
    declining: nodes that do not relay.
    """

    homes: Mapping[bytes, bytes]
    tellers: Set[bytes]
    quorum: int
    ways: Sequence[Way]
    nearby: Set[bytes] = frozenset()
    declining: Set[bytes] = frozenset()

    def without(self, nodes: Set[bytes], ips: Set[str] = frozenset()) -> "Layout":
        """Return the layout in which these nodes are off, and all that runs at these IP addresses."""
        off = nodes | {way.node for way in self.ways if way.ip in ips and (way.is_hosted or not way.is_gated)}
        homes = {node: home for node, home in self.homes.items() if node not in off}
        return replace(self, homes=homes, ways=[way for way in self.ways if way.ip not in ips])

    def list_served_homes(self) -> set[bytes]:
        """Return the homes that reach a quorum of tellers, directly or through one relay.

        The set is empty if the council has stopped: no teller reaches a quorum, or one home is cut off from all others.
        """
        nodes = set(self.homes)
        open_nodes = nodes & {way.node for way in self.ways}
        nearby = nodes & self.nearby
        links: dict[bytes, set[bytes]] = {}
        for node in nodes:
            if node in open_nodes:
                links[node] = nodes
            elif node in nearby:
                links[node] = open_nodes | nearby
            else:
                links[node] = open_nodes | {node}
        tellers = nodes & self.tellers

        def can_reach(node: bytes, teller: bytes) -> bool:
            return teller in links[node] or bool((links[node] & links[teller]) - self.declining)

        served = {node for node in nodes if sum(can_reach(node, teller) for teller in tellers) >= self.quorum}
        homes = {self.homes[node] for node in served}
        is_alone = len(homes) == 1 < len(set(self.homes.values()))
        return homes if served & tellers and not is_alone else set()


def find_single_points(layout: Layout) -> list[SinglePoint]:
    """Remove each home and each gate in turn, and return those without which others reach no quorum of tellers.

    The list is empty too if the council does not work to begin with.
    """
    before = layout.list_served_homes()
    points = []
    for place, rest in _list_outages(layout) if before else ():
        after = rest.list_served_homes()
        cut_off = (before - after) & set(rest.homes.values())
        if cut_off or not after:
            points.append(SinglePoint(place, not after, cut_off))
    return points


def _list_outages(layout: Layout) -> Iterator[tuple[bytes | str, Layout]]:
    """Yield each home that counts or has a way in, and each gate, with what is left without it."""
    useful = layout.tellers | {way.node for way in layout.ways}
    for home in sorted({home for node, home in layout.homes.items() if node in useful}):
        nodes = {node for node, other in layout.homes.items() if other == home}
        yield home, layout.without(nodes, {way.ip for way in layout.ways if way.node in nodes and not way.is_gated})
    gates: dict[str, set[str]] = {}
    for domain in dict.fromkeys(way.gate for way in sorted(layout.ways) if way.gate):
        ips = {way.ip for way in layout.ways if way.gate == domain}
        for other in [other for other in gates if gates[other] & ips]:
            ips |= gates.pop(other)
        gates[domain] = ips
    for gate, ips in gates.items():
        yield gate, layout.without(set(), ips)
