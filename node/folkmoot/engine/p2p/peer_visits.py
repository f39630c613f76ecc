"""Connect briefly to nodes of large councils that are not this node's neighbours.

Every new connection is followed by a sync. So a *visit* repairs what dishonest neighbours have withheld, and shows
which rules the other node supports and which branch it follows.
"""

import secrets
from collections.abc import AsyncIterator, Callable, Iterable, Mapping, Set
from contextlib import asynccontextmanager
from itertools import islice
from math import inf
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.dial_schedule import PeerRoute
from folkmoot.engine.p2p.neighbours import PeerPlan, order_members
from folkmoot.engine.p2p.peer_dialler import PeerDialler, list_dial_targets
from folkmoot.engine.p2p.relay_search import RelaySearch
from folkmoot.engine.transport import Host
from folkmoot.support.isolated_tasks import IsolatedNursery

_MAX_ATTEMPTS: Final = 8
"""The number of members that are tried for one regular visit. Many cannot be dialled."""
_SYNC_SECONDS: Final = 20.0
"""How long a regular visit waits for a complete sync before it tries another member."""
_SURVEY_SECONDS: Final = 10.0
"""The longest wait for the answers to a survey, and for each node's answer once it is connected."""
_SURVEY_INTERVAL: Final = 600.0
"""The seconds after which a survey in the background asks a node again, since it may run another version by then."""
_AWAITED_SURVEY_INTERVAL: Final = 15.0
"""The same for a survey that a person waits for."""
_DIAL_SECONDS: Final = 8.0
_RELAY_SECONDS: Final = 3.0
_MAX_RELAYED: Final = 4  # A relay carries eight connections for this node, and others may have opened some.
_MAX_DIRECT: Final = 16


class PeerVisits:
    """Makes the regular visits, and those of surveys, which find out which rules nodes support.

    get_plan: returns the current choice of peers.
    get_route: returns what is known about a peer.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        dialler: PeerDialler,
        relays: RelaySearch,
        get_plan: Callable[[], PeerPlan],
        get_route: Callable[[bytes], PeerRoute],
        nursery: IsolatedNursery,
    ) -> None:
        self._host = host
        self._service = service
        self._dialler = dialler
        self._relays = relays
        self._get_plan = get_plan
        self._get_route = get_route
        self._nursery = nursery
        self._surveyed_at: dict[bytes, float] = {}
        self._surveys: set[trio.Event] = set()
        """An event for each running survey, which is set at its end."""
        self._relayed_visits = trio.CapacityLimiter(_MAX_RELAYED)
        self._direct_visits = trio.CapacityLimiter(_MAX_DIRECT)

    async def run(self, interval: float, jitter: Callable[[], float]) -> None:
        """Visit one random member of each large council about every `interval` seconds, until cancelled."""
        while True:
            await trio.sleep(interval * (0.5 + jitter()))
            for council, members in self._get_plan().large_councils.items():
                await self._visit_any(council, members)

    async def _visit_any(self, council: bytes, members: Mapping[bytes, Set[bytes]]) -> None:
        """Visit random members until one has synced the council, or too many have failed."""
        choices = [secrets.choice(sorted(nodes)) for nodes in order_members(secrets.token_bytes(), members) if nodes]
        for peer in islice(filter(self._is_worth_visiting, choices), _MAX_ATTEMPTS):
            route = self._get_route(peer)
            synced = route.synced[council] = trio.Event()
            if await self._dialler.dial(peer, route):
                with trio.move_on_after(_SYNC_SECONDS):
                    await synced.wait()
                if not self._get_plan().is_wanted(peer):
                    self._host.hang_up(peer)
            if synced.is_set():
                return

    def _is_worth_visiting(self, peer: bytes) -> bool:
        is_covered = self._get_plan().is_wanted(peer) or peer in self._host.list_connected_peers()
        return not is_covered and bool(self._get_route(peer).list_addresses())

    @asynccontextmanager
    async def visit(self, peer: bytes, route: PeerRoute) -> AsyncIterator[None]:
        """Connect to any node for one block, without saving its addresses. Raise `HostError` if dialling fails.

        Without an address or a relay, the block runs unconnected.
        """
        if peer in self._host.list_connected_peers():
            yield
            return
        try:
            if peer in self._get_plan().optional:
                with trio.move_on_after(_RELAY_SECONDS):
                    await self._relays.ask_all(self._nursery.faults)
                    await self._relays.connect(peer)
            targets = list_dial_targets(peer, route, self._host.addresses)
            if targets and peer not in self._host.list_connected_peers():
                await self._host.dial_any(peer, targets, timeout=_DIAL_SECONDS)
            yield
        finally:
            if not self._get_plan().is_wanted(peer):
                self._host.hang_up(peer)

    def start_survey(self, peers: Iterable[bytes], interval: float = _SURVEY_INTERVAL) -> None:
        """Visit those of the peers in the background that are optional, unless they are connected and have answered.

        interval: skip the peers that were asked within this number of seconds.
        """
        now = trio.current_time()
        connected = self._host.list_connected_peers()
        unknown = [
            peer
            for peer in self._get_plan().optional.intersection(peers)
            if (peer not in connected or self._get_route(peer).known_rules is None)
            and now > self._surveyed_at.get(peer, -inf) + interval
        ]
        for peer in unknown:
            self._get_route(peer).awaits_rules = True
        if unknown:
            self._surveyed_at.update(dict.fromkeys(unknown, now))
            self._surveys.add(done := trio.Event())
            self._nursery.start_isolated(self._run_survey, unknown, done)

    async def survey(self, peers: Iterable[bytes]) -> None:
        """Call `start_survey`, and wait some seconds at most until all surveys have ended."""
        self.start_survey(peers, _AWAITED_SURVEY_INTERVAL)
        with trio.move_on_after(_SURVEY_SECONDS):
            for done in list(self._surveys):
                await done.wait()

    async def _run_survey(self, peers: list[bytes], done: trio.Event) -> None:
        try:
            with trio.move_on_after(_SURVEY_SECONDS / 4):
                await self._relays.ask_all(self._nursery.faults)
            async with trio.open_nursery() as nursery:
                tasks = IsolatedNursery(nursery, "peers", self._nursery.faults)
                for peer in peers:
                    tasks.start_isolated(self._ask_for_rules, peer)
        finally:
            self._surveys.discard(done)
            done.set()

    async def _ask_for_rules(self, peer: bytes) -> None:
        route = self._get_route(peer)
        # A relay comes first: it knows who is online, while a dial to a node behind a router waits for its timeout.
        async with self._relayed_visits:
            if route.awaits_rules and peer not in self._host.list_connected_peers():
                await self._relays.connect(peer)
            await self._wait_for_rules(peer, route)
            if self._host.find_relay(peer) is not None and peer not in self._get_plan().required:
                await self._host.disconnect(peer)
        async with self._direct_visits:
            if route.awaits_rules and await self._dialler.dial(peer, route):
                await self._wait_for_rules(peer, route)
                if not self._get_plan().is_wanted(peer):
                    self._host.hang_up(peer)

    async def _wait_for_rules(self, peer: bytes, route: PeerRoute) -> None:
        with trio.move_on_after(_SURVEY_SECONDS):
            while route.awaits_rules and peer in self._host.list_connected_peers():
                await self._service.changed.wait()
