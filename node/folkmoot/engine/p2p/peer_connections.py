"""The node's view of its peers: their state, what the user decides about them, and the events that change it.

`peer_routes` has their addresses, `neighbours` chooses among them, and `connection_keeper` stays connected to them.
"""

import logging
from collections.abc import Callable, Iterable, Sequence
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.p2p.blocked_peers import BlockedPeer, BlockedPeers
from folkmoot.engine.p2p.connection_keeper import ConnectionKeeper
from folkmoot.engine.p2p.dial_schedule import ADDRESS_SOURCES, PeerRoute
from folkmoot.engine.p2p.peer_dialler import PeerDialler, list_dial_targets
from folkmoot.engine.p2p.peer_routes import PeerRoutes, strip_peer_id
from folkmoot.engine.p2p.relay import Relay
from folkmoot.engine.p2p.resting_peers import REST_PROTOCOL, RestingPeers
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import DialTarget, Host, Stream
from folkmoot.engine.transport.events import Connected, Disconnected, Discovered, Event
from folkmoot.errors import Refused
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import Address, name_hosts
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

__all__ = ["BlockedPeer", "KnownPeer", "PeerConnections"]

log = logging.getLogger("folkmoot.peers")


@dataclass(frozen=True, slots=True)
class KnownPeer:
    """Another node whose key this node knows.

    source: where its most trusted addresses come from (see `ADDRESS_SOURCES`).
    seen: when it was last connected, in ms since 1970.
    problem: why the last attempt to connect failed, or why a connected node cannot be used.
    rules: the versions of the protocol rules that it supports, such as `folkmoot/5`, or None until it has sent them.
    relay: the node that relays the connection, or None if it is direct or there is none.
    needed: False if it is not connected, and need not be, because others of its council pass operations on.
    unconfirmed: those of `addresses` that only the node itself has named, and at which this node has not reached it.
    """

    peer: bytes
    addresses: tuple[str, ...]
    source: str
    connected: bool
    seen: int | None
    problem: str | None
    rules: tuple[str, ...] | None = None
    relay: bytes | None = None
    needed: bool = True
    unconfirmed: frozenset[str] = frozenset()


class PeerConnections:
    """Connects this node to the peers that it needs, and keeps it connected.

    jitter: returns random numbers from 0 to 1, which vary the delays.
    settings: the addresses of peers in this node's settings, with PeerIds.
    rests: whether this node is a hosted council.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        store: Store,
        jitter: Callable[[], float],
        settings: Sequence[str],
        relay: Relay,
        faults: FaultCounter | None = None,
        intervals: RetryIntervals | None = None,
        *,
        rests: bool = False,
    ) -> None:
        self._rests = rests
        self._faults = faults or FaultCounter()
        self._host = host
        self._service = service
        self._store = store
        self._blocked_peers = BlockedPeers(host, service, store)
        self.relay: Final = relay
        self.resting: Final = RestingPeers(service)
        """The peers that end their process while they have nothing to do."""
        self._routes = PeerRoutes(host, service, store, self.resting, settings, self._faults)
        self._keeper = ConnectionKeeper(
            host, service, self._routes, self.resting, relay, jitter, intervals or RetryIntervals()
        )
        self._nursery: IsolatedNursery

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Keep this node connected to the peers that it needs, until cancelled."""
        self._host.reserve_places(self._routes.is_known)
        self._blocked_peers.restore()
        self._host.handle(REST_PROTOCOL, self._note_resting, timeout=60)
        async with trio.open_nursery() as nursery:
            self._nursery = tasks = IsolatedNursery(nursery, "peers", self._faults)
            self._keeper.start(tasks, PeerDialler(self._host, self._store, self._service.clock, tasks))
            tasks.keep_running(self._follow_connections)
            tasks.keep_running(self._follow_rolls)
            tasks.keep_running(self._follow_address_changes)
            task_status.started()

    # Functions for the local API

    def list_own_addresses(self) -> Sequence[str]:
        """Return the addresses at which others reach this node: multiaddrs without PeerId."""
        return [strip_peer_id(text) for text in self._host.addresses]

    def list_connected_peers(self) -> set[bytes]:
        """Return the peers that are connected now."""
        return self._host.list_connected_peers()

    def list_untried_peers(self) -> set[bytes]:
        """Return the unconnected peers that no attempt has failed to reach: they rest,
        or this node has just started.
        """
        return self._keeper.contacts.list_untried() if self._keeper.is_started else set()

    def list_awaited_peers(self) -> set[bytes]:
        """Return the untried peers that are being dialled. The service signals a change
        when a teller's attempt ends.
        """
        return self._keeper.contacts.list_awaited()

    def check_resting_peers(self, peers: Iterable[bytes], seconds: float) -> None:
        """Wake those of the peers that rest and were not seen for `seconds`, each at most once a minute."""
        if self._keeper.is_started:
            self._keeper.check(peers, seconds)

    def list_hosts(self, node: bytes) -> set[str]:
        """Return the public names of the computer on which a node, or this one, seems to run."""
        if node == self._host.peer:
            return name_hosts(self.list_own_addresses(), rests=self._rests)
        if (host := self.resting.find_host(node)) is not None:
            return {host}
        return name_hosts(self.list_peer_addresses(node), rests=self.is_resting(node))

    def list_peer_addresses(self, peer: bytes) -> Sequence[str]:
        """Return the addresses that this node knows of another."""
        return self._routes[peer].list_addresses() if peer in self._routes else ()

    def list_known_peers(self) -> list[KnownPeer]:
        """Return all peers that this node knows, the connected ones first."""
        connected = self._host.list_connected_peers()
        peers: list[KnownPeer] = []
        for peer, route in sorted(self._routes.items()):
            is_connected = peer in connected
            sources = route.addresses.keys() - {"claimed"}
            peers.append(
                KnownPeer(
                    peer=peer,
                    addresses=route.list_addresses(),
                    source=next((source for source in ADDRESS_SOURCES if source in sources), "met"),
                    connected=is_connected,
                    seen=route.seen,
                    problem=route.version_error if is_connected else route.last_error,
                    rules=route.known_rules,
                    relay=self._host.find_relay(peer),
                    needed=is_connected or peer not in self._keeper.plan.optional,
                    unconfirmed=frozenset(route.list_claimed_addresses() - {route.reached_at}),
                )
            )
        return sorted(peers, key=lambda known: not known.connected)

    def list_dial_targets(self, peer: bytes) -> list[DialTarget]:
        """Return the addresses at which this node may dial a peer."""
        return list_dial_targets(peer, self._routes[peer], self._host.addresses) if peer in self._routes else []

    async def add_peer(self, address: Address) -> None:
        """Store the address of a peer, and connect to it soon. Raise `Refused` if the address has no PeerId."""
        await trio.lowlevel.checkpoint()
        if address.peer is None:
            raise Refused("peer", f"The address {address} has no PeerId. Add /p2p/12D3KooW... at the end.")
        if address.peer == self._host.peer:
            raise Refused("peer", f"{address} is the address of this node itself.")
        self._store.remember_peer(address.peer, [strip_peer_id(str(address))], "person")
        self._routes.named.add(address.peer)
        self._routes.set_addresses(address.peer, "person", [str(address)])
        self.refresh_routes()
        self._routes.get_or_add(address.peer).dial_now()  # Dial at once, even after hours of failures.

    def forget_peer(self, peer: bytes) -> None:
        """Forget the addresses of a peer that a person added.

        A peer on a council's roll (the list of members and their nodes) may still be dialled.
        """
        self._store.forget_peer(peer)
        self._routes.named.discard(peer)
        route = self._routes.get(peer)
        if route is not None:
            route.addresses.pop("person", None)
            self._keeper.update_plan()
            route.dial_now()

    def list_unequal_peers(self) -> list[bytes]:
        """Return the reachable peers with which this node has to sync, because one of the two may lack operations."""
        connected = self._host.list_connected_peers()
        return [
            peer
            for peer in self._keeper.compute_plan().wanted
            if (peer in connected or self._routes.get_or_add(peer).list_addresses()) and self.resting.has_news(peer)
        ]

    def has_wanted_peers(self) -> bool:
        """Return whether there are any peers to which this node should stay connected."""
        return bool(self._keeper.compute_plan().wanted)

    def has_copy(self, council: bytes, peer: bytes) -> bool:
        """Return whether a peer had all operations of a council that this node has, when they last compared them."""
        return self.resting.has_copy(council, peer)

    def had_copy(self, council: bytes, peer: bytes) -> bool:
        """Return whether a peer's log of a council was ever found equal to this node's, even if they differ now."""
        return self.resting.had_copy(council, peer)

    def is_resting(self, peer: bytes) -> bool:
        """Return whether a peer exits when idle and is woken by a connection, as hosted councils are."""
        return self.resting.is_resting(peer)

    def contact(self, peer: bytes) -> bool:
        """Start connecting to a peer in the background. This also wakes a peer that has exited because it was idle.

        Return False if an attempt to connect has failed since the first call for this peer.
        """
        return self._keeper.contact(peer)

    def visit(self, peer: bytes, source: str, addresses: tuple[str, ...]) -> AbstractAsyncContextManager[None]:
        """Return `PeerVisits.visit` for a node's known addresses, together with these from one of `ADDRESS_SOURCES`."""
        by_source = dict(self._routes[peer].addresses) if peer in self._routes else {}
        by_source.setdefault("mdns", self._routes.list_local_addresses(peer))
        by_source[source] = by_source.get(source, ()) + addresses
        return self._keeper.visits.visit(peer, PeerRoute(by_source))

    def start_survey(self, peers: Iterable[bytes]) -> None:
        """Find out in the background which rules these peers support, if this node does not usually connect to them."""
        if self._keeper.is_started:
            self._keeper.visits.start_survey(peers)

    async def survey(self, peers: Iterable[bytes]) -> None:
        """Call `start_survey`, and wait some seconds at most for the answers. `list_known_peers` then has them."""
        if self._keeper.is_started:
            await self._keeper.visits.survey(peers)

    def list_blocked_peers(self) -> list[BlockedPeer]:
        """Return the nodes that this one blocks."""
        return self._blocked_peers.list_blocked()

    def block_peer(self, peer: bytes, seconds: float | None, reason: str) -> None:
        """Disconnect a peer, and neither dial nor answer it for `seconds`, or until `unblock_peer` if that is None.

        This survives a restart. The demo and the tests also use it to cut a network in two.

        reason: a sentence for the user.
        """
        self._blocked_peers.block(peer, seconds, reason)

    async def disconnect(self, peer: bytes) -> None:
        """End every connection to a peer, and return when they are closed."""
        await self._host.disconnect(peer)

    def unblock_peer(self, peer: bytes) -> None:
        """Allow connections to a peer again, and dial it at once if this node needs it."""
        self._blocked_peers.unblock(peer)
        if peer in self._routes:
            self._routes[peer].dial_now()

    def handle_version_mismatch(self, peer: bytes, reason: str) -> None:
        """Mark a connected peer as unusable because it runs an incompatible program.

        reason: an explanation for the user.
        """
        log.warning("%s", reason)
        self._routes.get_or_add(peer).version_error = reason

    def handle_known_rules(self, peer: bytes, rules: tuple[str, ...]) -> None:
        """Record which versions of the protocol rules a peer supports, such as `folkmoot/5`."""
        route = self._routes.get_or_add(peer)
        if route.known_rules != rules or route.awaits_rules:
            route.known_rules = rules
            route.awaits_rules = False
            self._service.signal_change()

    def handle_synced(self, council: bytes, peer: bytes) -> None:
        """Handle the end of a complete sync, whichever side started it."""
        route = self._routes.get(peer)
        if route is not None and council in route.synced:
            route.synced.pop(council).set()

    def handle_record(self, peer: bytes, addresses: tuple[str, ...]) -> None:
        """Use the addresses in a peer's latest address record, in addition to those from other sources."""
        if addresses or peer in self._routes:
            self._routes.get_or_add(peer).set_record(addresses)

    def handle_violation(self, peer: bytes, error: Malformed) -> None:
        """Disconnect a peer that broke the protocol, and block it for a while. The peer already knows the reason."""
        self._blocked_peers.handle_violation(peer, error)

    # Internals

    def refresh_routes(self) -> None:
        """Update peers' addresses from the councils' lists of nodes and from invitations, and dial new peers."""
        self._routes.refresh(self._keeper.compute_plan().possible)
        self._keeper.update_plan()

    async def _follow_rolls(self) -> None:
        with self._service.subscribe(subjects={EpochEntered}) as feed:
            self.refresh_routes()
            async for _ in feed:
                feed.drain()
                with self._nursery.isolate("a roll that changed"):
                    self.refresh_routes()
                self._keeper.relays.ask_soon()

    async def _follow_address_changes(self) -> None:
        """Dial all wanted peers when this computer's addresses change.

        It may be on another network, or back on the old one, and reach peers that it could not reach before.
        """
        while True:
            await self._host.addresses_changed.wait()
            log.info("This computer's addresses have changed: %s", ", ".join(self.list_own_addresses()))
            self._keeper.dial_all_now()

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Wake the peers that exit when idle (hosted councils), because they may lack these newly stored operations.

        Changes of the roll (the list of members and their nodes) are handled separately, as events.
        """
        for peer, route in self._routes.items():
            if route.dialling and self.resting.is_resting(peer):
                route.dial_now(resets_delay=False)

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        """Ignore a report of missing operations or attachments, since they are fetched from connected peers."""

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        """Ignore an attachment that arrives after its operation, since it does not change which peers to connect to."""

    def handle_pending_join(self, pending_join: PendingJoin) -> None:
        """Dial the nodes that a ticket names.

        This happens at once, even if attempts have failed for a while.
        """
        self.refresh_routes()
        for node, _ in pending_join.nodes:
            if node in self._routes:
                self._routes[node].dial_now()

    async def _follow_connections(self) -> None:
        async for event in self._host.events():
            with self._nursery.isolate(f"news of {format_node_key(event.peer)}"):
                self._handle_event(event)

    def _handle_event(self, event: Event) -> None:
        match event:
            case Connected(peer, _):
                route = self._routes.get_or_add(peer)
                route.last_error = None
                route.version_error = None
                route.seen = self._service.clock()
                # Strangers can have any number of keys, so they are listed while connected, and then forgotten.
                if self._routes.is_known(peer):
                    self._store.save_peer_seen(peer, route.seen)
                self._keeper.handle_connected(peer)
                has_addresses = any(
                    texts for source, texts in route.addresses.items() if source not in ("met", "claimed")
                )
                if not has_addresses and self._routes.is_commune_teller(peer):
                    self._nursery.start_isolated(self._routes.fetch_addresses, peer)
            case Disconnected(peer):
                route = self._routes.get_or_add(peer)
                route.seen = self._service.clock()
                if self._routes.is_known(peer):  # After a restart, a long connection must not look like a long silence.
                    self._store.save_peer_seen(peer, route.seen)
                self.resting.note_end(peer)
                self._keeper.handle_disconnected(peer)
                if not (route.dialling or route.addresses or self._routes.is_known(peer)):
                    del self._routes[peer]
            case Discovered(peer, addresses):
                self._routes.note_local(peer, addresses)
                # A stranger's announcement on the local network is a reason to dial only peers that are wanted.
                if peer in self._keeper.plan.possible:
                    self._routes.set_addresses(peer, "mdns", addresses)
                    # The peer is present now, so dial it even after hours of failures.
                    self._routes.get_or_add(peer).dial_now(resets_delay=False)

    async def _note_resting(self, stream: Stream) -> None:
        """Handle a peer's announcement that it exits when idle."""
        await stream.receive(1)
        await self._routes.fetch_resting_addresses(stream.peer)
        if self.resting.is_resting(stream.peer):
            self._keeper.update_plan()
