"""Create all parts of a node, in the order in which they need each other, and run it as a process."""

import contextlib
import logging
import random
import signal
import socket
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import TYPE_CHECKING, Final

import trio

from folkmoot.api import observer_hooks
from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.decision_log import log_decisions
from folkmoot.engine.councils.intake_metrics import ArrivalCounts
from folkmoot.engine.councils.orphaned_operations import OrphanSubmitter
from folkmoot.engine.councils.scheduled_returns import ReturnScheduler
from folkmoot.engine.federation.epoch_delivery import EpochCarrier
from folkmoot.engine.federation.recounts import Recounts
from folkmoot.engine.home.config import Config, load_config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.home.log_file import logging_to
from folkmoot.engine.home.phone_access import find_phone_access
from folkmoot.engine.home.replace_home import has_incoming_home, install_incoming_home
from folkmoot.engine.home.run_files import RunSecrets, remove_run_files, write_run_files
from folkmoot.engine.home.start_progress import StartProgress, remove_start_progress, write_start_progress
from folkmoot.engine.p2p import hooks as peer_hooks
from folkmoot.engine.p2p.above import ask_teller
from folkmoot.engine.p2p.address_book import AddressBook
from folkmoot.engine.p2p.gossip import Gossip
from folkmoot.engine.p2p.group_move import FOLLOW_PROTOCOL, answer_server
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.p2p.port_mapping import PortMapper
from folkmoot.engine.p2p.reachability import Reachability
from folkmoot.engine.p2p.relay import Relay
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync import Syncer
from folkmoot.engine.p2p.teller_keys import TellerKeyExchange
from folkmoot.engine.p2p.ways_in import WayTester
from folkmoot.engine.storage.database import StoreGone
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.last_minute import LastMinute
from folkmoot.engine.tellers.teller import Teller
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.public_dial import Connect
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.startup.carriers import Carriers
from folkmoot.runtime.startup.early_stop import EarlyStop, catch_early_stop
from folkmoot.runtime.startup.home_lock import lock_home
from folkmoot.runtime.startup.network import PeerProtocols, create_last_minute, open_network
from folkmoot.runtime.startup.ports import Ports
from folkmoot.runtime.startup.stored_state import open_stored_state
from folkmoot.support.gc_pause import paused_gc
from folkmoot.support.isolated_tasks import IsolatedNursery, flatten_exceptions
from folkmoot.support.program_copy import begin_copy
from folkmoot.support.system import accept_stop_requests, list_stop_signals, raise_open_file_limit, read_wall_clock
from folkmoot.support.systemd_notify import READ_PROGRESS, extend_start_timeout, is_system_service, notify_systemd

if TYPE_CHECKING:
    from folkmoot.runtime.gateway.server import HostedPages

__all__ = ["Node", "lock_home", "open_node", "read_clock", "run", "serve"]

log = logging.getLogger("folkmoot")

_API_CONNECTIONS: Final = 512  # Those that have not sent the token yet.
_API_TOKEN_CONNECTIONS: Final = 4096

_STOP_DELAY: Final = 0.5  # Seconds to wait before stopping, so that clients still get a response.

_COPY_PAUSE: Final = 0.004  # Seconds between the steps of copying the program, in which a short request can finish.

_OVERWRITE_INTERVAL: Final = 10.0  # Seconds between attempts to overwrite erased data.

_MIN_OPERATIONS_FOR_PAGE: Final = 20_000  # The page says that Folkmoot was updated. An ordinary start reads fewer.


@dataclass(frozen=True, slots=True)
class Node:
    """The components of a running node, such as its keys, database, peer connections, log syncing and vote counting.

    started_at: when it started, in ms since 1970.
    """

    config: Config
    keys: NodeKeys
    store: Store
    service: CouncilService
    host: Host
    peer_connections: PeerConnections
    syncer: Syncer
    gossip: Gossip
    teller: Teller
    carrier: EpochCarrier
    clock: Clock
    arrival_counts: ArrivalCounts
    started_at: int
    address_book: AddressBook
    last_minute: LastMinute
    recounts: Recounts

    def build_context(self, port: int) -> NodeContext:
        """Return what an API on `port` needs of this node, without web pages or gateways."""
        return NodeContext(
            self.service,
            self.peer_connections,
            self.teller,
            self.carrier,
            self.keys,
            self.config,
            port,
            self.started_at,
            self.clock,
            self.arrival_counts,
            note_phone=self.last_minute.note_phone,
        )


read_clock = read_wall_clock


@asynccontextmanager
async def open_node(
    config: Config,
    *,
    clock: Callable[[], int] = read_clock,
    chance: random.Random | None = None,
    retry_intervals: RetryIntervals | None = None,
    connect: Connect | None = None,
    rests: bool = False,
    report_progress: Callable[[StartProgress], None] = lambda _: None,
) -> AsyncIterator[Node]:
    """Run the node of a data folder, without its API, until the context ends.

    Raise `Refused` if it cannot start (a second node for one data folder, a port that is taken, a database that cannot
    be used or was lost), and `StoreFailed` if the disk fails later on.

    clock, chance, retry_intervals: the node's clock (ms since 1970), random numbers and pauses, which tests replace.
    connect: opens a TCP connection, given a host name or IP address and a port. It replaces the usual limits on the
        addresses that other nodes can make this one dial.
    rests: whether its process exits when idle. Peers then only connect if they have news, so their absence at a
        ballot's deadline does not show that this node is cut off. Nor does it have an administrator to wait for.
    report_progress: called once the folder is locked, and repeatedly while the logs are read.
    """
    chance = chance or random.Random()
    intervals = retry_intervals or RetryIntervals()
    with open_stored_state(config, clock, intervals, report_progress, rests=rests, passive=False) as state:
        keys = state.keys
        store = state.store
        service = state.service
        faults = state.arrival_counts.faults
        ports = Ports(config.settings, store)
        async with open_network(config, keys, ports, faults, connect) as host:
            relay = Relay(host, service, serves=config.settings.relay, faults=faults)
            connections = PeerConnections(
                host, service, store, chance.random, config.settings.peers, relay, faults, intervals, rests=rests
            )
            last_minute = create_last_minute(state, host, connections, clock, rests=rests)
            carriers = Carriers(state, host, connections, last_minute, intervals, rests=rests)
            teller_keys = TellerKeyExchange(host, service, connections, intervals.every)
            orphans = OrphanSubmitter(service, config.home, intervals.every, faults)
            protocols = PeerProtocols(state, host, connections, carriers.epochs, last_minute, clock, chance, intervals)
            teller = state.teller
            node = Node(
                config,
                keys,
                store,
                service,
                host,
                connections,
                protocols.syncer,
                protocols.gossip,
                teller,
                carriers.epochs,
                state.clock,
                state.arrival_counts,
                clock(),
                protocols.address_book,
                last_minute,
                carriers.recounts,
            )
            async with trio.open_nursery() as nursery:
                # Start the parts that answer before those that ask.
                await nursery.start(state.signature_pool.run)
                await nursery.start(protocols.gossip.run)
                await nursery.start(protocols.syncer.run)
                await nursery.start(relay.run)
                await nursery.start(protocols.address_exchange.run)
                await nursery.start(connections.run)
                protocols.pass_exchange.start(nursery)
                teller_keys.start(nursery)
                node.last_minute.start(nursery)
                teller.check_connection = node.last_minute.check_connection
                _start_council_tasks(nursery, node, carriers, orphans, clock)
                try:
                    yield node
                finally:
                    node.clock.save_time()
                    with contextlib.suppress(StoreFailed):  # This must not hide why the node stops.
                        node.last_minute.save()
                    service.close()
                    nursery.cancel_scope.cancel()


def _start_council_tasks(
    nursery: trio.Nursery, node: Node, carriers: Carriers, orphans: OrphanSubmitter, clock: Callable[[], int]
) -> None:
    """Subscribe the node's parts to new operations, and start the tasks that work on its councils."""
    service = node.service
    counts = node.arrival_counts
    faults = node.arrival_counts.faults
    for observer in (node.teller, node.gossip, node.syncer, node.peer_connections, carriers.follower, counts):
        service.observe(observer)
    IsolatedNursery(nursery, "arrivals", faults).keep_running(log_decisions, service)
    node.teller.orphans = orphans
    IsolatedNursery(nursery, "teller", faults).keep_running(node.teller.run)
    carriers.start(nursery)
    IsolatedNursery(nursery, "files", faults).keep_running(orphans.watch)
    IsolatedNursery(nursery, "files", faults).keep_running(_keep_overwriting_erased, node.store)
    IsolatedNursery(nursery, "returning", faults).keep_running(
        ReturnScheduler(service, clock, node.clock.find_doubt).run
    )
    nursery.start_soon(_raise_disk_failure, service)


async def _keep_overwriting_erased(store: Store) -> None:
    """Remove erased data from SQLite's write-ahead log at regular intervals, until cancelled.

    One attempt is not enough: it fails while another program, such as a backup, is reading the database.
    """
    while True:
        store.overwrite_erased()
        await trio.sleep(_OVERWRITE_INTERVAL)


async def _raise_disk_failure(service: CouncilService) -> None:
    error = await service.disk.wait_for_failure()
    await trio.sleep(_STOP_DELAY)
    raise error


async def serve(
    config: Config,
    *,
    retry_intervals: RetryIntervals | None = None,
    opens: Callable[[], None] = lambda: None,
    open_rooms: "Callable[[Node], HostedPages] | None" = None,
    may_map_port: bool = False,
    check_stop: Callable[[], None] = lambda: None,
    task_status: trio.TaskStatus[tuple[Node, int]] = trio.TASK_STATUS_IGNORED,
) -> None:
    """Run a node with its API until cancelled. Once it has started, pass the node and the API's port to `task_status`.

    Raise what `open_node` raises, and `Refused` if the API's port is taken.

    retry_intervals: how long the node waits before it contacts others again; tests pass shorter times.
    opens: called before the pages for members open.
    open_rooms: creates the pages of the councils that this computer hosts; None if it hosts none.
    may_map_port: whether the node asks the router for a port once its administrator has agreed.
    check_stop: called repeatedly while the logs are read. It can raise to end the start.
    """
    with paused_gc():
        from folkmoot.api.app import build_application
        from folkmoot.api.server import serve as serve_api
        from folkmoot.api.token_auth import ensure_metrics_token, ensure_token
        from folkmoot.plugins.loading import load_plugins
        from folkmoot.runtime.gateway.client import GatewayClient
        from folkmoot.runtime.gateway.configured_gate import build_gateway
        from folkmoot.web.auth.sign_in_links import SignInLinks
        from folkmoot.web.web_server import load_certificate
        from folkmoot.web.web_server import serve_hall_pages as serve_hall

    config.prepare()
    load_plugins()
    listener: socket.socket | None = None
    with contextlib.ExitStack() as stack:
        async with open_node(
            config, retry_intervals=retry_intervals, report_progress=partial(_publish_progress, config, check_stop)
        ) as node:
            ports = Ports(config.settings, node.store)
            sign_in_links = SignInLinks()
            home_arrived = trio.Event()
            tls = load_certificate(config.hall_path) if find_phone_access(config) == "direct" else None
            listener = stack.enter_context(contextlib.closing(ports.open_api_socket()))
            port: int = listener.getsockname()[1]
            hall_socket = None
            if tls is not None:
                hall_socket = stack.enter_context(contextlib.closing(ports.open_hall_socket(config.demo_ip)))
            gate_client = GatewayClient(
                node.host,
                node.peer_connections,
                node.store,
                config,
                node.keys.host_seed,
                node.arrival_counts.faults,
                node.service,
            )
            node.last_minute.list_gates = gate_client.list_lenders
            node.last_minute.list_phone_gates = gate_client.list_phone_gates
            follow = partial(answer_server, node.service, node.peer_connections, node.keys.host_seed)
            node.host.handle(FOLLOW_PROTOCOL, follow, timeout=60)
            rooms = None if open_rooms is None else open_rooms(node)
            gate = build_gateway(config, node.host, node.store, node.keys.host_seed, node.arrival_counts.faults, rooms)
            mapper = PortMapper(node.host, config.home, node.clock) if may_map_port and rooms is None else None
            reach = Reachability(node.host, node.clock, gate_client.list_gate_peers, mapper, node.arrival_counts.faults)
            ways = WayTester(
                node.host, node.peer_connections, reach.report, config.settings.relay, node.arrival_counts.faults
            )
            context = replace(
                node.build_context(port),
                hall=sign_in_links,
                gate_client=gate_client,
                gate=gate,
                restart=home_arrived.set,
                reach=reach,
                is_key_shared=lambda: node.address_book.is_key_shared,
                survey_ways=ways.survey,
                ask_teller=partial(ask_teller, node.host),
            )
            for create_observer in observer_hooks.create_observer.functions:
                node.service.observe(create_observer(config, node.service))
            run_secrets = RunSecrets.create()
            token = ensure_token(config.token_path)
            app = build_application(context, token, run_secrets, ensure_metrics_token(config.metrics_token_path))
            try:
                async with trio.open_nursery() as nursery:
                    for exchange_with_peers in peer_hooks.exchange_with_peers.functions:
                        await nursery.start(
                            exchange_with_peers,
                            node.host,
                            node.service,
                            node.peer_connections.handle_violation,
                            node.arrival_counts.faults,
                        )
                    nursery.start_soon(reach.run)
                    limits = ConnectionLimits(_API_CONNECTIONS, _API_CONNECTIONS, _API_TOKEN_CONNECTIONS)
                    await nursery.start(partial(serve_api, limits=limits), app, listener, node.arrival_counts.faults)
                    # If there is a council, browsers may keep its members' keys for this port. The menu and the guide
                    # name the port, too.
                    is_used = bool(node.service.councils) or is_system_service()
                    # A demo must not take the usual local port, for which the browser keeps a real council's keys.
                    is_secure = tls is not None and not config.demo_ip
                    open_local_sockets = partial(ports.open_local_sockets, secure=is_secure, used=is_used)
                    opens()
                    await nursery.start(
                        partial(
                            serve_hall,
                            context,
                            sign_in_links,
                            open_local_sockets,
                            ports.local_port,
                            hall_socket,
                            tls,
                            gate_client,
                        )
                    )
                    nursery.start_soon(_restart_on, home_arrived)
                    await nursery.start(gate_client.run)
                    if gate is not None:
                        await nursery.start(gate.run)
                    write_run_files(config, port, run_secrets)
                    remove_start_progress(config)
                    task_status.started((node, port))
            finally:
                # Do this while the home is still locked. Afterwards it may belong to the next node.
                with contextlib.suppress(OSError):  # If the disk failed, the next start deletes the files.
                    remove_run_files(config)


def _publish_progress(config: Config, check_stop: Callable[[], None], progress: StartProgress) -> None:
    """Pass the progress of a start on to commands, to systemd, and to the page that browsers see meanwhile."""
    check_stop()
    write_start_progress(config, progress)
    if progress.checked:
        extend_start_timeout()
    READ_PROGRESS.percent = progress.percent if progress.total > _MIN_OPERATIONS_FOR_PAGE else None


class _Restart(Exception):
    """Raised to end the node and start it again with a new data folder, such as a restored backup."""


async def _restart_on(arrived: trio.Event) -> None:
    await arrived.wait()
    await trio.sleep(_STOP_DELAY)
    raise _Restart


def run(
    config: Config,
    ready: Callable[[Node, int], None] | None = None,
    opens: Callable[[], None] = lambda: None,
    open_rooms: "Callable[[Node], HostedPages] | None" = None,
    *,
    may_map_port: bool = False,
) -> None:
    """Run the node of a data folder until SIGINT or SIGTERM.

    Raise `Refused` with one sentence if the node cannot start or cannot continue.

    ready: called with the node and the API's port once the node is running.
    opens: called before the pages for members open.
    open_rooms: creates the pages of the councils that this computer hosts; None if it hosts none.
    may_map_port: whether the node asks the router for a port once its administrator has agreed.
    """
    config.prepare()
    accept_stop_requests(config.home)
    raise_open_file_limit()
    should_start = True
    while should_start:
        config.prepare()
        if has_incoming_home(config):
            with lock_home(config):
                install_incoming_home(config)
            config = load_config(config.home)
        should_start = _run(
            config, ready, partial(serve, opens=opens, open_rooms=open_rooms, may_map_port=may_map_port)
        )


def _run(config: Config, ready: Callable[[Node, int], None] | None, serve_node: Callable[..., Awaitable[None]]) -> bool:
    """Run the node until it stops, and return whether it has to be started again.

    That is the case if a replacement for its data folder has arrived, such as a restored backup.

    serve_node: `serve`, with its options.
    ready: called with the node and the API's port once it runs.
    """
    with logging_to(config, crashes=True):
        try:
            trio.run(_serve_until_signal, config, ready, serve_node)
            log.info("The node has stopped.")
            return False
        except BaseException as error:
            causes = flatten_exceptions(error)
            if all(isinstance(leaf, EarlyStop) for leaf in causes):
                log.info("The node has stopped during its start: %s", causes[0])
                return False
            if all(isinstance(leaf, _Restart) for leaf in causes):
                log.info("The node is restarting with the data that it has received.")
                return True
            for leaf in causes:
                if isinstance(leaf, StoreFailed):
                    reassurance = "" if isinstance(leaf, StoreGone) else "; what was accepted before is safe"
                    log.critical("%s The node stops%s.", leaf, reassurance)
                    raise Refused("store", f"{leaf} The node stopped{reassurance}.") from error
            if all(isinstance(leaf, Refused) for leaf in causes):
                log.error("The node ends: %s", causes[0])
                raise causes[0] from error
            log.exception("The node stops because of an internal error.")
            raise


async def _copy_program() -> None:
    """Make the node independent of the program's files, which an update replaces. It keeps answering meanwhile."""
    for _ in begin_copy():
        await trio.sleep(_COPY_PAUSE)


async def _serve_until_signal(
    config: Config, ready: Callable[[Node, int], None] | None, serve_node: Callable[..., Awaitable[None]]
) -> None:
    stop_signals = [signal.SIGINT, *list_stop_signals()]
    with trio.open_signal_receiver(*stop_signals) as signals:
        async with trio.open_nursery() as nursery:
            with catch_early_stop(stop_signals) as check_stop:
                node, port = await nursery.start(partial(serve_node, check_stop=check_stop), config)
            log.info("The node is running: API on port %d, addresses %s", port, ", ".join(node.host.addresses))
            notify_systemd(b"READY=1")
            if ready is not None:
                ready(node, port)
            nursery.start_soon(_copy_program)
            async for number in signals:
                log.info("Stopping: %s", signal.Signals(number).name)
                notify_systemd(b"STOPPING=1")
                break
            nursery.cancel_scope.cancel()
