"""The network interface of a node: connected peers, streams to and from them, and gossip.

Other modules only use `Host` and the values that it returns. libp2p is confined to `connections`, `incoming_streams`
and `gossipsub`, which are not imported until a host is opened.
"""

import math
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from functools import partial
from typing import TYPE_CHECKING

import trio

from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import Address, PeerKey, peer_id_text

from .dial_race import DialTarget
from .errors import ListenFailed
from .events import Discovered, EventBus, EventStream
from .gateway_dial import accept_node
from .libp2p_import import import_libp2p
from .listeners import list_advertised_addresses, open_listeners
from .settings import HostSettings
from .stream import Stream, StreamHandler

if TYPE_CHECKING:
    from .connections import Connections
    from .gossipsub import Subscription, TopicGossip, Validator
    from .incoming_streams import IncomingStreams
    from .swarm import Libp2pNetwork
    from .trial_dial import Trial


@asynccontextmanager
async def open_host(settings: HostSettings, faults: FaultCounter | None = None) -> AsyncIterator["Host"]:
    """Run a node's peer-to-peer network interface (`Host`) while the context is open.

    On exit, all its sockets, tasks and threads are closed. Errors that only end one task are recorded in `faults`.

    Raise `ListenFailed` if neither the normal nor the fallback addresses can be used, and `Malformed` if one of them is
    not an address.
    """
    import_libp2p()
    from .connections import Connections
    from .identify import IDENTIFY
    from .incoming_streams import IncomingStreams as Serving
    from .swarm import Libp2pNetwork as Network
    from .yamux import YamuxTimeouts

    try:
        listeners = await open_listeners(settings.listen)
    except ListenFailed:
        if not settings.fallback_listen:
            raise
        listeners = await open_listeners(settings.fallback_listen)
    failure: BaseException | None = None
    try:
        list_addresses = partial(list_advertised_addresses, listeners, settings.announce)
        timeouts = YamuxTimeouts(
            settings.ping_interval, settings.ping_timeout, settings.write_timeout, settings.quick_ping_interval
        )
        network = Network(settings.key_seed, timeouts)
        event_board = EventBus()
        async with trio.open_nursery() as nursery:
            await nursery.start(network.run)
            isolated = IsolatedNursery(nursery, "connections", faults)
            connections = Connections(settings, network, event_board, isolated)
            incoming = Serving(settings, network, connections, isolated)
            host = Host(settings, listeners, list_addresses, network, connections, incoming, isolated)
            # A node that listens nowhere, such as a hosted council, can only announce its name at a gateway.
            host.handle(IDENTIFY, partial(host._identify, () if listeners else settings.announce), timeout=30)
            if settings.gossip:
                await host._get_gossip()
            isolated.keep_running(_watch_addresses, host, settings, event_board)
            if listeners:
                isolated.start_isolated(trio.serve_listeners, connections.accept, listeners)
            try:
                yield host
            except BaseException as error:  # noqa: BLE001  # re-raised below, to avoid an ExceptionGroup
                failure = error
            event_board.close()
            nursery.cancel_scope.cancel()
    finally:
        for listener in listeners:
            listener.socket.close()
    if failure is not None:
        raise failure


class Host:
    """The network interface of a node: its connections, streams and gossip. `open_host` creates it."""

    def __init__(
        self,
        settings: HostSettings,
        listeners: Sequence[trio.SocketListener],
        list_addresses: Callable[[Sequence[str]], list[str]],
        network: "Libp2pNetwork",
        connections: "Connections",
        incoming_streams: "IncomingStreams",
        nursery: IsolatedNursery,
    ) -> None:
        self.peer: PeerKey = network.peer
        """This node's own key, 32 bytes."""
        self.addresses_changed = trio.Event()
        """An event that is set the next time that this computer's addresses change, and is then replaced."""
        self.may_see_addresses: Callable[[PeerKey], bool] = lambda _: False
        """Returns whether a peer that asks gets all addresses of this node. Others get only its names at gateways."""
        self.connect_public = settings.connect_public
        """Opens a TCP connection to an address that a peer chose, if it may be dialled."""
        self._settings = settings
        self._bound = [listener.socket.getsockname() for listener in listeners]
        self._list_addresses = list_addresses
        self._addresses = list_addresses(())
        self.shared_addresses: list[str] = []
        """The addresses at gateways at which other nodes answer too."""
        self._gateway_addresses: list[str] = []
        self._mapped_addresses: list[str] = []
        self._network = network
        self._connections = connections
        self._incoming_streams = incoming_streams
        self._nursery = nursery
        self._gossip: TopicGossip | None = None
        self._gossip_lock = trio.Lock()

    @property
    def addresses(self) -> list[str]:
        """The addresses at which others can dial this node, as multiaddrs that end in its PeerId."""
        return [f"{address}/p2p/{peer_id_text(self.peer)}" for address in self._addresses]

    @property
    def gateway_addresses(self) -> Sequence[str]:
        """The multiaddrs, without PeerId, at which gateways accept connections for this node."""
        return self._gateway_addresses

    def find_listen_port(self, ip: str) -> int | None:
        """Return the port on which this node listens at one of this computer's IPv4 addresses, or None."""
        return next((name[1] for name in self._bound if name[0] in (ip, "0.0.0.0")), None)

    def watch_arrivals(self, on_arrival: Callable[[PeerKey, str | None], None]) -> None:
        """Call `on_arrival` whenever a peer has dialled this node and proved its key, unless a node relays it.

        Its arguments are the peer, and its IP address, or None if it came through a gateway.
        """
        self._connections.on_arrival = on_arrival

    def find_direct_ip(self, peer: PeerKey) -> str | None:
        """Return a peer's IP address, or None unless it has a connection that neither a node nor a gateway forwards."""
        return self._connections.find_direct_ip(peer)

    def is_nearby(self, peer: PeerKey) -> bool:
        """Return whether a peer, or the node or gateway that forwards it, is connected only from private addresses."""
        return self._connections.is_nearby(peer)

    def is_known(self, peer: PeerKey) -> bool:
        """Return whether a peer is one of those for which `reserve_places` has reserved slots."""
        return self._connections.is_favoured(peer)

    async def call(self, ip: str, port: int, peer: PeerKey) -> None:
        """Complete a new handshake with `peer` at a public address, and hang up. Its connections are not affected.

        Raise `Unreachable` if that fails. The caller sets the time limit.
        """
        from .trial_dial import dial_and_hang_up

        await dial_and_hang_up(self._network, self._settings.connect_public, ip, port, peer)

    async def try_address(self, peer: PeerKey, target: DialTarget, seconds: float) -> "Trial":
        """Do what `call` does, at an address that may be a gateway's, and return the result within `seconds`."""
        from .trial_dial import try_address

        connect = self._settings.connect_public if target.must_be_public else self._settings.connect
        return await try_address(self._network, connect, target.address, peer, seconds)

    def list_connected_peers(self) -> set[PeerKey]:
        """Return the peers that are connected now."""
        return self._connections.list_peers()

    @property
    def peers_changed(self) -> trio.Event:
        """A `trio.Event` that is set the next time that a peer connects or disconnects."""
        return self._connections.peers_changed

    def list_direct_peers(self) -> set[PeerKey]:
        """Return the peers with at least one connection that is not relayed by another node."""
        return self._connections.list_direct_peers()

    def find_relay(self, peer: PeerKey) -> PeerKey | None:
        """Return the node that relays the connection to a peer, or None if there is a direct connection or none."""
        return self._connections.find_relay(peer)

    def is_local(self, peer: PeerKey) -> bool:
        """Return whether a peer is connected from this computer itself."""
        return self._connections.is_local(peer)

    async def connect_through(self, stream: trio.SocketStream, peer: PeerKey, relay: PeerKey) -> None:
        """Connect to `peer` through another node. Raise `Unreachable` if that fails.

        stream: leads to the peer.
        relay: the key of the node that relays it.
        """
        await self._connections.connect_through(stream, peer, relay)

    async def accept(self, stream: trio.SocketStream, relay: PeerKey) -> None:
        """Serve an incoming connection that another node relays, until it ends. Never raises.

        relay: the key of the node that relays it.
        """
        await self._connections.accept(stream, relay)

    async def accept_from_gateway(self, stream: trio.SocketStream, token: str) -> None:
        """Serve a connection from a node that asked a gateway for this node, until it ends. Never raises.

        A gateway is a public server that forwards connections to nodes.

        token: the gateway's client token. The limits for one IP address apply to it.
        """
        if await accept_node(stream):
            await self._connections.accept(stream, None, token)

    def announce(self, names: Sequence[tuple[str, int]]) -> None:
        """Tell other nodes that gateways accept connections for this node at these host names and ports.

        They replace those of an earlier call. A gateway is a public server that forwards connections to nodes.
        """
        self._gateway_addresses = [str(Address("dns", name, port, None)) for name, port in names]
        self._update_addresses()

    def announce_mapped(self, addresses: Sequence[str]) -> None:
        """Tell other nodes that a router forwards these multiaddrs to this node.
        They replace those of an earlier call.
        """
        self._mapped_addresses = list(addresses)
        self._update_addresses()

    def _update_addresses(self) -> None:
        with suppress(OSError):  # This can fail temporarily, for example if too many files are open.
            current = self._list_addresses([*self._mapped_addresses, *self._gateway_addresses])
            if set(current) != set(self._addresses):
                self._addresses = current
                self.addresses_changed.set()
                self.addresses_changed = trio.Event()

    def reserve_places(self, is_known: Callable[[PeerKey], bool]) -> None:
        """Reserve connection slots for known peers, so that strangers cannot use up all of them.

        is_known: called when a peer connects; returns whether it may use a reserved slot. Functions from earlier calls
            still apply.
        """
        previous = self._connections.is_favoured
        self._connections.is_favoured = lambda peer: previous(peer) or is_known(peer)

    def expect_peers(self, count: int) -> None:
        """Raise the limit for connections, if necessary, so that `count` known peers fit beside all strangers."""
        self._connections.expect_peers(count)

    def watch_closely(self, is_urgent: Callable[[PeerKey], bool]) -> None:
        """Ping some peers more often, so that a lost connection is noticed sooner. It costs four times the traffic.

        is_urgent: returns whether this applies to a peer now. Functions from earlier calls still apply.
        """
        previous = self._connections.is_watched
        self._connections.is_watched = lambda peer: previous(peer) or is_urgent(peer)

    def expect_answer(self, peer: PeerKey) -> None:
        """Test the connection to a peer within seconds, unless data arrives on it. A dead connection is closed."""
        self._connections.expect_answer(peer)

    def events(self) -> EventStream:
        """Return an iterator over all future events.

        It begins with a `Connected` for each peer that is connected now.
        """
        return self._connections.events()

    def watch_connections(self, watcher: Callable[[PeerKey, str], None]) -> None:
        """Call `watcher` with the peer and its multiaddr as soon as any connection has opened or closed.

        Unlike `events`, this also reports a peer's second connection, which often replaces a dead one.
        """
        self._connections.watchers.append(watcher)

    def handle(self, protocol: str, handler: StreamHandler, *, timeout: float = math.inf) -> None:
        """Serve `protocol`: `handler` runs for each stream that a peer opens.

        It is cancelled when the peer disconnects, or after `timeout` seconds. When it returns, the stream is closed
        for writing, and the peer has a few seconds to close its side.
        """
        self._incoming_streams.handle(protocol, handler, timeout)

    def stop_handling(self, protocol: str) -> None:
        """Stop serving `protocol`. Open streams continue."""
        self._incoming_streams.stop_handling(protocol)

    async def dial(self, address: str, *, timeout: float = 15.0) -> PeerKey:
        """Connect to a node by its multiaddr with PeerId. Return its key, at once if it is connected directly.

        Raise `Unreachable` with the reason: `WrongPeer` if another node answers there, `PeerRejected` if the peer is
        blocked or no connection slot is free. Raise `Malformed` if the text is not such an address.
        """
        return await self._connections.dial(address, timeout)

    async def dial_any(
        self, peer: PeerKey, targets: Sequence[DialTarget], *, timeout: float = 15.0
    ) -> DialTarget | None:
        """Dial one or more addresses of another node together, 250 ms apart, and return the one that worked.

        Return None at once if there is a direct connection already. A relayed one is replaced.
        Raise `Unreachable` as `dial` does.
        """
        return await self._connections.dial_any(peer, targets, timeout)

    async def open(self, peer: PeerKey, protocol: str, *, timeout: float = 30.0, spare: bool = False) -> Stream:
        """Open a stream to a connected peer. The caller finishes or resets it (`async with` does).

        Raise `NotConnected`, `ProtocolUnsupported`, `StreamStalled` if the peer does not answer, or `StreamReset` if it
        refuses the stream, for example because it has too many already.

        spare: use the peer's second connection, which is otherwise left alone. Without one, raise `NotConnected`.
        """
        return await self._connections.open(peer, protocol, timeout, spare=spare)

    async def fetch_addresses(self, peer: PeerKey) -> list[str]:
        """Ask a connected peer for its addresses, and return them as multiaddrs without PeerId.

        Raise the same errors as `Host.open`, and `Malformed` if the answer is invalid.
        """
        from .identify import IDENTIFY, read_addresses

        async with await self.open(peer, IDENTIFY) as stream:
            return await read_addresses(stream)

    async def _identify(self, gateway_names: Sequence[str], stream: Stream) -> None:
        from .identify import build_response

        addresses = (
            self._addresses if self.may_see_addresses(stream.peer) else [*gateway_names, *self._gateway_addresses]
        )
        await stream.send_unframed(build_response(self._network.host, addresses))

    async def disconnect(self, peer: PeerKey) -> None:
        """End every connection to `peer`, and return when they are closed."""
        await self._connections.disconnect(peer)

    def hang_up(self, peer: PeerKey) -> None:
        """Close the connections to a peer that this node dialled, once they are silent. Those of the peer stay open."""
        self._connections.hang_up(peer)

    def block(self, peer: PeerKey, seconds: float) -> None:
        """Disconnect a peer, and block it for this number of seconds.

        `math.inf` blocks it for good, and 0 lifts a block. The peer gets two seconds to read the messages that were
        already sent to it.
        """
        self._connections.block(peer, seconds)

    def is_blocked(self, peer: PeerKey) -> bool:
        """Return whether `peer` is blocked now."""
        return self._connections.is_blocked(peer)

    async def publish(self, topic: str, data: bytes) -> None:
        """Send a message to all subscribers of a topic. It may be lost.

        Raise `MessageTooLarge` for more than 256 KiB.
        """
        await (await self._get_gossip()).publish(topic, data)

    async def subscribe(self, topic: str, validator: "Validator") -> "Subscription":
        """Subscribe to a topic, and return an iterator over its messages, as `(publishing node, data)`.

        Messages for which `validator` returns False are neither returned nor passed on to others.
        """
        return await (await self._get_gossip()).subscribe(topic, validator)

    async def unsubscribe(self, topic: str) -> None:
        """Unsubscribe from a topic, which ends the iterator that `subscribe` returned."""
        if self._gossip is not None:
            await self._gossip.unsubscribe(topic)

    async def wait_for_subscriber(self, topic: str, peer: PeerKey) -> None:
        """Wait until `peer` is subscribed to a topic and receives this node's messages on it directly.

        This node has to be subscribed too.
        """
        await (await self._get_gossip()).wait_for_subscriber(topic, peer)

    def list_subscribers(self, topic: str) -> set[PeerKey]:
        """Return the connected peers that have announced that they are subscribed to a topic."""
        return self._gossip.list_subscribers(topic) if self._gossip is not None else set()

    async def _get_gossip(self) -> "TopicGossip":
        from .gossipsub import TopicGossip as Gossip

        async with self._gossip_lock:
            if self._gossip is None:
                gossip = Gossip(self._network, self._nursery.faults)
                await self._nursery.start(gossip.run)
                self._gossip = gossip
        return self._gossip


async def _watch_addresses(host: Host, settings: HostSettings, events: EventBus) -> None:
    """Search for nodes on the local network, and start again when this computer's addresses change.

    The sockets of an earlier search receive nothing at a new address.

    events: where found nodes are reported.
    """
    while True:
        changed = host.addresses_changed
        async with trio.open_nursery() as nursery:
            if settings.mdns:
                IsolatedNursery(nursery, "search", host._nursery.faults).keep_running(_search, host, settings, events)
            while not changed.is_set():
                with trio.move_on_after(settings.look_interval):
                    await changed.wait()
                host._update_addresses()
            nursery.cancel_scope.cancel()
        for peer in host.list_connected_peers():
            host.expect_answer(peer)


async def _search(host: Host, settings: HostSettings, events: EventBus) -> None:
    from .mdns import announce_and_listen

    def on_found(peer: PeerKey, addresses: tuple[str, ...]) -> None:
        if peer != host.peer:
            events.publish(Discovered(peer, addresses))

    await announce_and_listen(host.addresses, settings.mdns_interfaces, on_found, host._nursery.faults)
