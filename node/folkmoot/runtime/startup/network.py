"""Listen for other nodes, and create the parts of a node that exchange logs and addresses with them."""

import random
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import partial
from typing import Any, Final

import trio

from folkmoot.engine.councils.intake_metrics import ArrivalCounts
from folkmoot.engine.federation.epoch_delivery import EpochCarrier
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.address_book import AddressBook
from folkmoot.engine.p2p.address_exchange import AddressExchange
from folkmoot.engine.p2p.gossip import Gossip
from folkmoot.engine.p2p.pass_exchange import PassExchange
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync import Syncer
from folkmoot.engine.tellers.last_minute import LastMinute
from folkmoot.engine.tellers.teller import Teller
from folkmoot.engine.transport import Host, HostSettings, open_host
from folkmoot.engine.transport.errors import ListenFailed
from folkmoot.engine.transport.public_dial import Connect, connect_to_public
from folkmoot.errors import Refused
from folkmoot.runtime.startup.ports import Ports
from folkmoot.runtime.startup.stored_state import StoredState
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.system import read_run_clock, read_wall_clock
from folkmoot_protocol.errors import Malformed

_GATE_LIMITS: Final[dict[str, Any]] = {"max_connections": 2000, "handshake_rate": 100.0, "ping_interval": 15.0}
"""The `HostSettings` that a gateway needs in place of the usual ones, since many halls and phones connect to it.

A gateway is a public server through which phones reach halls, the web servers of groups.
"""


@asynccontextmanager
async def open_network(
    config: Config, keys: NodeKeys, ports: Ports, faults: FaultCounter, connect: Connect | None
) -> AsyncIterator[Host]:
    """Listen for peers until the context ends. Raise `Refused` if the port is taken."""
    settings = config.settings
    host: Host
    try:
        async with open_host(
            HostSettings(
                key_seed=keys.host_seed,
                listen=ports.choose_listen_addresses(),
                fallback_listen=ports.list_fallback_addresses(),
                announce=settings.announce,
                mdns=settings.mdns,
                connect=connect or trio.open_tcp_stream,
                connect_public=connect or partial(connect_to_public, list_own_addresses=lambda: host.addresses),
                **(_GATE_LIMITS if settings.gate else {}),
            ),
            faults,
        ) as host:
            ports.save_listen_port(host.addresses)
            yield host
    except ListenFailed as error:
        raise Refused(
            "port-busy",
            f"{str(error).removesuffix('.')}. Stop the program that uses this address, or set another one under 'listen' in settings.toml.",
        ) from error


def create_last_minute(
    state: StoredState, host: Host, connections: PeerConnections, clock: Callable[[], int], *, rests: bool
) -> LastMinute:
    """Create the part that watches whether votes and answers can reach this node's teller."""
    service = state.service
    run_clock = read_run_clock if clock is read_wall_clock else clock

    def handle_wait_changed() -> None:
        state.teller.wake()
        service.signal_change()  # Open pages have to show what the count waits for.

    last_minute = LastMinute(
        host,
        service,
        state.store,
        run_clock,
        connections.is_resting,
        handle_wait_changed,
        state.arrival_counts.faults,
        rests=rests,
        is_simulated=state.clock.is_simulated,
    )
    last_minute.list_local_peers = lambda: set(filter(host.is_nearby, host.list_connected_peers()))
    service.set_count_wait_finder(last_minute.find_wait)
    return last_minute


class PeerProtocols:
    """The parts that exchange operations and addresses with connected peers."""

    def __init__(
        self,
        state: StoredState,
        host: Host,
        connections: PeerConnections,
        carrier: EpochCarrier,
        last_minute: LastMinute,
        clock: Callable[[], int],
        chance: random.Random,
        intervals: RetryIntervals,
    ) -> None:
        service = state.service
        store = state.store
        teller = state.teller
        faults = state.arrival_counts.faults
        self.syncer = Syncer(
            host,
            service,
            _SyncObserver(connections, teller, carrier, state.arrival_counts, clock),
            chance,
            intervals,
            faults,
        )
        last_minute.is_syncing = self.syncer.is_syncing
        teller.recovery.request_sync = self.syncer.resync
        self.gossip = Gossip(host, service, self.syncer.sync_soon, connections.handle_violation, faults)
        self.pass_exchange = PassExchange(host, service, state.keys.host_seed, connections, self.syncer, intervals)
        self.address_book = AddressBook(store, state.keys.host_seed, clock)
        self.address_exchange = AddressExchange(
            host, service, self.address_book, connections.handle_record, connections.handle_violation, faults
        )


class _SyncObserver:
    """Forwards the events of syncs with peers to the node's `PeerConnections`, `Teller` and other parts.

    Examples are a finished sync, a peer that broke the protocol, and a peer whose clock differs.
    """

    def __init__(
        self,
        connections: PeerConnections,
        teller: Teller,
        carrier: EpochCarrier,
        counts: ArrivalCounts,
        clock: Callable[[], int],
    ) -> None:
        self._connections = connections
        self._teller = teller
        self._carrier = carrier
        self._counts = counts
        self._clock = clock

    def handle_violation(self, peer: bytes, error: Malformed) -> None:
        self._connections.handle_violation(peer, error)

    def handle_version_mismatch(self, peer: bytes, reason: str) -> None:
        self._connections.handle_version_mismatch(peer, reason)

    def handle_clock_offset(self, peer: bytes, offset_ms: int) -> None:
        self._teller.handle_clock_offset(peer, offset_ms)

    def handle_known_rules(self, peer: bytes, rules: tuple[str, ...]) -> None:
        self._connections.handle_known_rules(peer, rules)

    def handle_synced(self, council: bytes, peer: bytes) -> None:
        self._connections.handle_synced(council, peer)
        self._teller.handle_synced(council, peer)
        self._carrier.handle_synced(council)
        self._counts.synced_at[council] = self._clock()

    def handle_answered(self, council: bytes, peer: bytes) -> None:
        self._connections.handle_synced(council, peer)
        self._teller.handle_answered(council, peer)
        self._carrier.handle_synced(council)
        self._counts.synced_at[council] = self._clock()

    def handle_equal(self, council: bytes, peer: bytes) -> None:
        self._connections.resting.note_equal(council, peer)
