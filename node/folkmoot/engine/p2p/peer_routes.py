"""Collect the addresses of peers.

They come from the settings, from a person, from tickets (invitations), from the roll (list of members and nodes) of
each council that is here, from the local network, and from earlier connections.
"""

import logging
from collections import OrderedDict
from collections.abc import Sequence, Set
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.address_record import select_public_addresses
from folkmoot.engine.p2p.dial_schedule import MOST_ADDRESSES, PeerRoute
from folkmoot.engine.p2p.neighbours import list_commune_tellers
from folkmoot.engine.p2p.resting_peers import RestingPeers
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.errors import Refused
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.peer_addresses import name_hosts, parse_address
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.peers")

MAX_PEERS: Final = 512
"""Limits the dialled, the local and the announced peers, each separately."""


class PeerRoutes(dict[bytes, PeerRoute]):
    """The route of each peer that this node knows, by its key.

    settings: the addresses of peers in this node's settings. Raise `Refused` if one has no PeerId.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        store: Store,
        resting_peers: RestingPeers,
        settings: Sequence[str],
        faults: FaultCounter,
    ) -> None:
        super().__init__()
        self._host = host
        self._service = service
        self._store = store
        self._resting_peers = resting_peers
        self._faults = faults
        self.named: Final[set[bytes]] = set()
        """The peers in the settings, and those that a person added."""
        self._announced_addresses: OrderedDict[bytes, tuple[str, Sequence[str]]] = OrderedDict()
        """The source and the addresses of peers that rest. Strangers are included, since a roll may list them later."""
        self._local_peers: OrderedDict[bytes, tuple[str, ...]] = OrderedDict()
        """The peers on the local network, with their addresses.

        Strangers are included, since a roll may list them later.
        """
        for saved in store.load_peers():
            route = self.get_or_add(saved.node)
            route.seen = saved.seen
            route.addresses[saved.source] = saved.addresses
            if saved.source == "person":
                self.named.add(saved.node)
        for text in settings:
            address = parse_address(text)
            if address.peer is None:
                raise Refused("settings", f"The address {text} has no PeerId. Add /p2p/12D3KooW... at the end.")
            self.set_addresses(address.peer, "settings", [text])
            self.named.add(address.peer)

    def get_or_add(self, peer: bytes) -> PeerRoute:
        """Return the route of a peer, which is empty if the peer is new."""
        return self.setdefault(peer, PeerRoute())

    def set_addresses(self, peer: bytes, source: str, texts: Sequence[str]) -> None:
        """Replace the addresses of a peer that came from one source, such as a council's list of members and nodes.

        source: one of `ADDRESS_SOURCES`.
        texts: the new addresses.
        """
        addresses = []
        for text in texts[:MOST_ADDRESSES]:
            try:
                address = parse_address(text)
            except Malformed:
                continue  # One member's invalid address must not affect the others.
            if address.peer in (None, peer):
                addresses.append(strip_peer_id(text))
        route = self.get_or_add(peer)
        if route.addresses.get(source) != tuple(addresses):
            route.addresses[source] = tuple(addresses)
            route.dial_now()

    def is_known(self, peer: bytes) -> bool:
        """Return whether a peer is known and not a stranger.

        It is known if a council here lists it, if an invitation that a local user has used names it, or if a person
        here added it.
        """
        return (
            peer in self.named
            or any(peer in self._service.list_readers(council) for council in self._service.councils.values())
            or any(peer in self.list_ticket_nodes(pending) for pending in self._service.list_pending_joins())
        )

    def list_ticket_nodes(self, pending_join: PendingJoin) -> set[bytes]:
        """Return the nodes that an invitation names. Once this node is in the council,
        only those that are in it too.
        """
        nodes = {node for node, _ in pending_join.nodes}
        council = self._service.councils.get(pending_join.council)
        if (
            council is None
            or self._host.peer not in council.head.entitled()
            or pending_join in self._service.list_open_joins()
        ):
            return nodes
        return nodes & council.head.entitled()

    def refresh(self, possible_peers: Set[bytes]) -> None:
        """Update the addresses from the rolls and from invitations.

        possible_peers: the peers that this node may dial. They also get the addresses that they have announced
            themselves.
        """
        from_tickets: dict[bytes, list[str]] = {}
        # Settled tickets come last, since an old one may have a former address.
        for pending in (*self._service.list_open_joins(), *self._service.list_pending_joins()):
            for node, addresses in pending.nodes:
                from_tickets.setdefault(node, []).extend(addresses)
        from_tickets.pop(self._host.peer, None)
        for node, texts in from_tickets.items():
            self.set_addresses(node, "ticket", list(dict.fromkeys(texts)))
        from_rolls: dict[bytes, list[str]] = {}
        for _, council in sorted(self._service.councils.items()):
            for teller in council.head.tellers:
                from_rolls.setdefault(teller.node, []).extend(teller.addresses)
            for member in council.head.members.values():
                for listing in member.nodes.values():
                    from_rolls.setdefault(listing.key, []).extend(listing.addresses)
        from_rolls.pop(self._host.peer, None)
        for node, texts in from_rolls.items():
            with self._faults.isolate("peers", f"the addresses of {format_node_key(node)}"):
                self.set_addresses(node, "roll", list(dict.fromkeys(texts)))
        for peer in possible_peers:
            if peer in self._local_peers:
                self.set_addresses(peer, "mdns", self._local_peers[peer])
        holders = (self._service.passes.list_holders(council) for council in self._service.councils.values())
        for peer in self._announced_addresses.keys() & set(possible_peers).union(*holders):
            self._adopt_resting_peer(peer)

    def note_local(self, peer: bytes, addresses: tuple[str, ...]) -> None:
        """Remember a peer's announcement on the local network, for the next `refresh`."""
        self._local_peers[peer] = addresses
        self._local_peers.move_to_end(peer)
        if len(self._local_peers) > MAX_PEERS:
            self._local_peers.popitem(last=False)

    def list_local_addresses(self, peer: bytes) -> tuple[str, ...]:
        """Return the addresses that a node has announced on the local network, even if it is a stranger."""
        return self._local_peers.get(peer, ())

    async def fetch_resting_addresses(self, peer: bytes) -> None:
        """Ask a peer that exits when idle for the addresses at which it can be woken, and remember them."""
        try:
            self._announced_addresses[peer] = await self._ask_for_addresses(peer)
        except (HostError, Malformed) as error:
            log.debug("%s did not say where it is reached: %s", format_node_key(peer), error)
            return
        if hosts := name_hosts(self._announced_addresses[peer][1], rests=True):
            self._resting_peers.note_host(peer, min(hosts))
        if len(self._announced_addresses) > MAX_PEERS:
            self._announced_addresses.popitem(last=False)
        if self.is_known(peer):
            self._adopt_resting_peer(peer)

    def _adopt_resting_peer(self, peer: bytes) -> None:
        """Mark a peer as one that exits when idle, and save the addresses that it announced, so that it can be woken.

        Call this only for known peers, and not for strangers.
        """
        self._resting_peers.note_resting(peer)
        self._save_answer(peer, *self._announced_addresses.pop(peer))

    async def _ask_for_addresses(self, peer: bytes) -> tuple[str, Sequence[str]]:
        """Ask a connected peer for its addresses, and return their source and those that count.

        From another network, it can name only what an address record can. Raise as `Host.fetch_addresses` does.
        """
        was_nearby = self._host.is_nearby(peer)
        texts = await self._host.fetch_addresses(peer)
        return (
            ("met", texts) if was_nearby and self._host.is_nearby(peer) else ("claimed", select_public_addresses(texts))
        )

    def _save_answer(self, peer: bytes, source: str, texts: Sequence[str]) -> None:
        route = self.get_or_add(peer)
        self.set_addresses(peer, source, texts)
        if not route.addresses.keys() & {"settings", "person"}:
            self._store.remember_peer(peer, route.addresses[source], source)

    def is_commune_teller(self, peer: bytes) -> bool:
        """Return whether this node and a peer are tellers of councils that are members of the same parent council.

        The addresses of such a peer are not in any list of members that this node has.
        """
        return any(
            peer in list_commune_tellers(council, self._host.peer) for council in self._service.councils.values()
        )

    async def fetch_addresses(self, peer: bytes) -> None:
        """Ask a connected peer for its addresses, and store them, so that this node can dial it later.

        This is for peers that connected by themselves, or through a relay that may be offline tomorrow.
        """
        try:
            source, texts = await self._ask_for_addresses(peer)
        except (HostError, Malformed) as error:
            log.debug("%s did not say where it is reached: %s", format_node_key(peer), error)
            return
        self._save_answer(peer, source, texts)
        self._service.signal_change()


def strip_peer_id(text: str) -> str:
    """Return a multiaddr without the PeerId at its end."""
    return text.partition("/p2p/")[0]
