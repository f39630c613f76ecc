"""Stay connected to the chosen peers, and hang up on those that are no longer needed.

Each peer is dialled until it is connected, with growing and randomised delays, so that the nodes do not all dial a
group's server the moment it comes back online. If it is only reached through a relay, direct attempts continue.
"""

import secrets
from collections.abc import Callable, Iterable
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.dial_schedule import FIRST_DELAY, PeerRoute, compute_next_delay, compute_optional_delay
from folkmoot.engine.p2p.neighbours import PeerPlan, PeerStates
from folkmoot.engine.p2p.peer_contacts import PeerContacts
from folkmoot.engine.p2p.peer_dialler import PeerDialler
from folkmoot.engine.p2p.peer_routes import MAX_PEERS, PeerRoutes
from folkmoot.engine.p2p.peer_visits import PeerVisits
from folkmoot.engine.p2p.relay import Relay
from folkmoot.engine.p2p.relay_search import RelaySearch
from folkmoot.engine.p2p.resting_peers import RestingPeers
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.transport import Host
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.ids import format_node_key

_CHECK_INTERVAL: Final = 10.0  # seconds between checks of the plan, and of a connected peer


class ConnectionKeeper:
    """Dials the peers of the current plan, and renews the plan when connections come and go.

    jitter: returns random numbers from 0 to 1, which vary the delays.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        routes: PeerRoutes,
        resting_peers: RestingPeers,
        relay: Relay,
        jitter: Callable[[], float],
        intervals: RetryIntervals,
    ) -> None:
        self._host = host
        self._service = service
        self._routes = routes
        self._resting_peers = resting_peers
        self._relay = relay
        self._jitter = jitter
        self._intervals = intervals
        self._secret = secrets.token_bytes(32)
        self._contacted_peers: set[bytes] = set()
        """The peers to connect to now, even if they rest."""
        self._plan_outdated = trio.Event()
        self.plan = PeerPlan()
        """The peers that are being dialled and kept."""
        self.relays: Final = RelaySearch(
            relay, self._list_missing, lambda peer: self._routes.get_or_add(peer).dial_now(resets_delay=False), jitter
        )
        self.contacts: Final = PeerContacts(host, service, routes, resting_peers)
        self.is_started = False
        self.visits: PeerVisits
        self._dialler: PeerDialler
        self._nursery: IsolatedNursery

    def start(self, nursery: IsolatedNursery, dialler: PeerDialler) -> None:
        """Start the background tasks. Call this before any method other than `compute_plan`."""
        self._nursery = nursery
        self._dialler = dialler
        self.is_started = True
        self.visits = PeerVisits(
            self._host, self._service, dialler, self.relays, lambda: self.plan, self._routes.get_or_add, nursery
        )
        self._host.watch_closely(lambda peer: peer in self.plan.watched)
        nursery.keep_running(self._keep_planning)
        nursery.keep_running(self.relays.run, nursery)
        nursery.keep_running(self.visits.run, self._intervals.visit, self._jitter)

    def compute_plan(self) -> PeerPlan:
        """Choose the peers to stay connected to.

        These are the peers that a person named, the nodes through which this one is joining or following a council, and
        those that it needs in each of its councils.
        """
        plan = PeerPlan()
        node = self._host.peer
        plan.require(self._routes.named - {node})
        unsettled = {pending.request for pending in self._service.list_open_joins()}
        for pending in self._service.list_pending_joins():
            # A node that follows a public council stays connected to its sources, since no roll links them.
            if not pending.raw or pending.request in unsettled:
                plan.require(self._routes.list_ticket_nodes(pending) - {node})
        unusable = {peer for peer, route in self._routes.items() if route.version_error is not None}
        failed = {peer for peer, route in self._routes.items() if route.has_failed}
        states = PeerStates(self._host.list_direct_peers(), failed, self._resting_peers.is_resting)
        for _, council in sorted(self._service.councils.items()):
            if self._service.may_read(council, node):
                refusing = self._service.peer_branches.list_refusing_peers(council.id)
                plan.add_council(council, node, self._secret, states.without(unusable.union(refusing)))
                # A hosted council that reads by a pass only learns of news if someone wakes it.
                plan.require(set(filter(self._resting_peers.is_resting, self._service.passes.list_holders(council))))
        return plan

    def update_plan(self) -> None:
        """Choose the peers again, start to dial the new ones, and let go of the others."""
        previous = self.plan
        self.plan = self.compute_plan()
        entitled = set[bytes]().union(*(council.head.entitled() for council in self._service.councils.values()))
        self._host.expect_peers(min(len(entitled), MAX_PEERS))
        for peer in self.plan.wanted[:MAX_PEERS]:
            route = self._routes.get_or_add(peer)
            if not route.dialling:
                route.dialling = True
                self._nursery.keep_running(self._stay_connected, peer, route)
            elif peer in self.plan.required and peer not in previous.required:
                route.dial_now()  # A neighbour that has become a teller must not wait for half an hour.
        for peer in previous.wanted:
            if not self.plan.is_wanted(peer):
                self._routes.get_or_add(peer).dial_now()  # This ends its task.

    def contact(self, peer: bytes) -> bool:
        """Dial a wanted peer now, even if it rests. Return False if an attempt has failed since the first call."""
        if peer in self._host.list_connected_peers():
            return True
        route = self._routes.get_or_add(peer)
        if peer not in self._contacted_peers:
            self._contacted_peers.add(peer)
            route.last_error = None
            route.dial_now(resets_delay=False)
        return route.last_error is None

    def check(self, peers: Iterable[bytes], seconds: float) -> None:
        """Dial those of the peers once in the background that `PeerContacts.begin_checks` selects."""
        for peer in self.contacts.begin_checks(peers, seconds):
            self._nursery.start_isolated(self._check, peer)

    async def _check(self, peer: bytes) -> None:
        route = self._routes.get_or_add(peer)
        await self._dial(peer, route)
        route.dial_now(resets_delay=False)  # After a failure, its task has to go on trying.

    def dial_all_now(self) -> None:
        """Forget all failures and try again at once, because this computer may be on another network,
        or back online.
        """
        for route in self._routes.values():
            route.has_failed = False
            route.dial_now()
        self.update_plan()  # Otherwise all members that failed during an outage would be dialled together.

    def handle_connected(self, peer: bytes) -> None:
        """Handle a new connection to a peer that had none."""
        # A connection's end may be reported after the next call of `contact`, so it must not cancel that call.
        self._contacted_peers.discard(peer)
        if self._host.list_connected_peers() == {peer}:
            self.dial_all_now()  # This is the only connection, so the network may just have returned.
        self._routes.get_or_add(peer).dial_now()
        self._note_change(peer)
        self._nursery.start_isolated(self.relays.search_at, peer)
        self.contacts.note_outcome(peer, has_answered=True)

    def handle_disconnected(self, peer: bytes) -> None:
        """Handle the end of the last connection to a peer."""
        self._relay.forget_peer(peer)
        route = self._routes.get_or_add(peer)
        if not (route.has_failed and peer in self.plan.optional):  # The end of a relayed visit changes nothing.
            route.dial_now()
        self._note_change(peer)

    def _note_change(self, peer: bytes) -> None:
        """Renew the plan soon, if the state of this peer can affect it."""
        if peer in self.plan.optional or peer in self.plan.neighbours:
            self._plan_outdated.set()

    async def _keep_planning(self) -> None:
        while True:
            with trio.move_on_after(_CHECK_INTERVAL):  # Nothing reports that a request to join is settled.
                await self._plan_outdated.wait()
            self._plan_outdated = trio.Event()
            self.update_plan()

    def _is_worth_relaying(self, peer: bytes) -> bool:
        """Return whether to use a relay for a wanted peer.

        A relayed neighbour is no safer than its relay. It is only useful for learning the addresses of a member
        council's teller.
        """
        return peer in self.plan.required or (
            peer in self.plan.commune_tellers and not self._routes.get_or_add(peer).list_addresses()
        )

    def _list_missing(self) -> set[bytes]:
        return set(filter(self._is_worth_relaying, self.plan.wanted)) - self._host.list_connected_peers()

    async def _stay_connected(self, peer: bytes, route: PeerRoute) -> None:
        """Dial one peer until it is connected directly, and again after it disconnects, as long as it is wanted."""
        delay = FIRST_DELAY
        while self.plan.is_wanted(peer):
            changed = route.changed
            is_connected = peer in self._host.list_connected_peers()
            rest_seconds = (
                0.0 if is_connected or peer in self._contacted_peers else self._resting_peers.compute_pause(peer)
            )
            if peer not in self._host.list_direct_peers() and rest_seconds <= 0 and not self._host.is_blocked(peer):
                await self._dial(peer, route)
            is_direct = peer in self._host.list_direct_peers()
            if route.has_failed == is_direct:
                route.has_failed = not is_direct
                self._note_change(peer)
            if not self.plan.is_wanted(peer):
                break
            # A connection may come and go without an event, so check even a connected peer from time to time.
            with trio.move_on_after(
                _CHECK_INTERVAL if is_direct else max(rest_seconds, delay * (0.5 + self._jitter()))
            ) as pause:
                await changed.wait()
            connected = self._host.list_connected_peers()
            if is_direct or (route.resets_delay and not pause.cancelled_caught):
                delay = FIRST_DELAY
            elif pause.cancelled_caught and (peer in connected or (connected and peer in self.plan.optional)):
                delay = compute_optional_delay(delay, len(self.plan.neighbours))
            elif pause.cancelled_caught:
                delay = compute_next_delay(delay, len(self._routes))
        if peer in self.plan.optional:
            self._host.hang_up(peer)
        route.dialling = False  # An error skips this, because the task is then restarted.

    async def _dial(self, peer: bytes, route: PeerRoute) -> None:
        if await self._dialler.dial(peer, route):
            self.contacts.note_outcome(peer, has_answered=True)
            return
        if peer in self._host.list_connected_peers():
            if not self._is_worth_relaying(peer) and self._host.find_relay(peer) is not None:
                self._host.hang_up(peer)
        elif self._is_worth_relaying(peer):
            with self._nursery.isolate(f"a relay to {format_node_key(peer)}"):
                await self.relays.connect(peer)
        if peer not in self._host.list_connected_peers():
            self._resting_peers.note_end(peer)
        self.contacts.note_outcome(peer, has_answered=peer in self._host.list_connected_peers())
