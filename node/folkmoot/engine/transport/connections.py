"""Open, accept, limit and close the connections of this node's libp2p host, and report them as events."""

import logging
import time
from collections import defaultdict
from collections.abc import Callable, Sequence
from functools import partial
from ipaddress import ip_address

import trio
from libp2p.exceptions import BaseLibp2pError
from libp2p.network.connection.swarm_connection import SwarmConn

from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.peer_addresses import PeerKey, is_public_ip, parse_address, peer_id_text

from .connection import Connection
from .connection_limits import ConnectionAdmission
from .dial_race import DialTarget, HandshakeTurns, race_dials
from .errors import HostError, NotConnected, PeerRejected, Unreachable, WrongPeer
from .events import Connected, Disconnected, EventBus, EventStream
from .gateway_dial import list_dial_modes, request_node
from .listeners import describe_error, get_remote_address
from .public_dial import dialled_peer
from .rate_limit import KeyedRateLimiter, RateLimiter
from .settings import HostSettings
from .stream import Stream
from .swarm import Libp2pNetwork, RejectedByPeer, UnexpectedKey, decode_peer_id
from .yamux import Muxer

log = logging.getLogger("folkmoot.host")

_BLOCK_DELAY = 2.0  # seconds for a blocked peer to read the reason before it is disconnected


class Connections:
    """Dials, accepts, limits and closes the connections of this node's libp2p host.

    events: where events such as `Connected` are published.
    nursery: the nursery in which the connections' tasks run.
    """

    def __init__(
        self, settings: HostSettings, network: Libp2pNetwork, events: EventBus, nursery: IsolatedNursery
    ) -> None:
        self._settings = settings
        self._network = network
        self._notices = events
        self._nursery = nursery
        self._admission = ConnectionAdmission(
            most=settings.max_connections,
            most_strangers=settings.max_strangers,
            most_per_address=settings.max_connections_per_address,
            most_at_door=settings.max_handshakes,
            # Wall clock, since people see when a block ends, and the computer may sleep until then.
            clock=lambda: time.time_ns() / 1e9,
        )
        self._connections: dict[PeerKey, list[Connection]] = {}
        self._by_muxer: dict[object, Connection] = {}
        self._handshake_limiter = KeyedRateLimiter(settings.handshake_burst, settings.handshake_rate, trio.current_time)
        self.is_favoured: Callable[[PeerKey], bool] = lambda _: False
        """Returns whether a peer is known, and may therefore use a reserved connection slot."""
        self.is_watched: Callable[[PeerKey], bool] = lambda _: False
        """Returns whether it is urgent to notice that the connection to a peer is lost."""
        self.watchers: list[Callable[[PeerKey, str], None]] = []
        """Called with the peer and its multiaddr whenever a connection opens or closes."""
        self.on_arrival: Callable[[PeerKey, str | None], None] = lambda _peer, _ip: None
        """See `Host.watch_arrivals`."""
        self._dial_locks: defaultdict[PeerKey, trio.Lock] = defaultdict(trio.Lock)

    def list_peers(self) -> set[PeerKey]:
        """Return the peers that are connected now."""
        return set(self._connections)

    def events(self) -> EventStream:
        """Return an iterator over future events about peers: `Connected`, `Disconnected` and `Discovered`.

        It begins with a `Connected` for each peer that is connected now.
        """
        return self._notices.subscribe(Connected(peer, links[0].address) for peer, links in self._connections.items())

    @property
    def peers_changed(self) -> trio.Event:
        """A `trio.Event` that is set the next time that a peer connects or disconnects."""
        return self._notices.changed

    def find_connection(self, muxer: object) -> Connection | None:
        """Return the connection with this libp2p muxer, to which all its streams refer, or None."""
        return self._by_muxer.get(muxer)

    async def open(self, peer: PeerKey, protocol: str, timeout: float, *, spare: bool = False) -> Stream:
        """Open a stream on the best connection to `peer`: the newest, unless an older one was chosen to stay.

        spare: use the second best instead.
        """
        links = self._connections.get(peer)
        if not links or (spare and len(links) < 2):
            raise NotConnected(peer)
        return await links[-2 if spare else -1].open(protocol, timeout)

    async def dial(self, address: str, timeout: float) -> PeerKey:
        """Connect to a peer, unless it is connected directly already, and return its key.

        This does not use libp2p's own way to dial, which waits 250 ms for each attempt, tries four times, uses only two
        of the addresses that it knows, and after a failure refuses the peer for a minute.
        """
        target = parse_address(address)
        if target.peer is None:
            raise Unreachable(address, "the address has no PeerId at the end, such as /p2p/12D3KooW...")
        if target.peer == self._network.peer:
            raise Unreachable(address, "it is this node's own address")
        await self.dial_any(target.peer, [DialTarget(target)], timeout)
        return target.peer

    async def dial_any(self, peer: PeerKey, targets: Sequence[DialTarget], timeout: float) -> DialTarget | None:
        """Connect to a peer at the first of these addresses that works, and return it. See `Host.dial_any`."""
        lock = self._dial_locks[peer]
        try:
            with trio.fail_after(timeout):
                await lock.acquire()
        except trio.TooSlowError:
            raise Unreachable(str(targets[0].address), f"no answer within {timeout:g} seconds") from None
        try:
            if peer in self.list_direct_peers():
                return None
            if self._admission.is_blocked(peer):
                raise PeerRejected(peer, "it broke the rules, and is blocked for a while")
            return await race_dials(targets, partial(self._dial, peer, HandshakeTurns()), timeout)
        finally:
            lock.release()
            if not lock.locked():
                self._dial_locks.pop(peer, None)

    def list_direct_peers(self) -> set[PeerKey]:
        """Return the peers with at least one connection that is not relayed by another node."""
        return {peer for peer, links in self._connections.items() if any(link.relay is None for link in links)}

    def find_relay(self, peer: PeerKey) -> PeerKey | None:
        """Return the node that relays the connection to a peer, or None if there is a direct connection or none."""
        relays = [link.relay for link in self._connections.get(peer, ())]
        return relays[-1] if relays and None not in relays else None

    def find_direct_ip(self, peer: PeerKey) -> str | None:
        """Return a peer's IP address, or None unless it has a connection that neither a node nor a gateway forwards."""
        links = [link for link in self._connections.get(peer, ()) if link.relay is None and not link.is_gated]
        return parse_address(links[-1].address).host if links else None

    def is_nearby(self, peer: PeerKey) -> bool:
        """Return whether a peer, or the node or gateway that forwards it, is connected only from private addresses."""
        hops = [
            hop for link in self._connections.get(peer, ()) for hop in self._connections.get(link.relay or peer, ())
        ]
        ips = [parse_address(hop.address).host for hop in hops if hop.relay is None]
        return bool(ips) and not any(map(is_public_ip, ips))

    def expect_peers(self, count: int) -> None:
        """Raise the limit for connections, if necessary, so that `count` known peers fit beside all strangers."""
        self._admission.max_connections = max(self._settings.max_connections, count + self._settings.max_strangers)

    def expect_answer(self, peer: PeerKey) -> None:
        """Test the connections to a peer within seconds, unless data arrives on them."""
        for link in self._connections.get(peer, ()):
            link.muxer.expect_answer()

    def hang_up(self, peer: PeerKey) -> None:
        """Close the connections to a peer that this node dialled, as soon as they are silent."""
        for link in self._connections.get(peer, ()):
            if link.muxer.has_dialled:
                self._nursery.start_isolated(self._close_when_silent, link)

    async def _close_when_silent(self, link: Connection) -> None:
        await link.wait_for_silence(self._settings.linger_timeout)
        link.abandon()

    def is_local(self, peer: PeerKey) -> bool:
        """Return whether a peer is connected from this computer itself."""
        links = self._connections.get(peer, ())
        return bool(links) and all(
            link.relay is None and ip_address(parse_address(link.address).host).is_loopback for link in links
        )

    async def connect_through(self, stream: trio.SocketStream, peer: PeerKey, relay: PeerKey) -> None:
        """Connect to `peer` over a stream that another node relays.

        relay: the key of that node.
        """
        if self._admission.is_blocked(peer):
            stream.socket.close()
            raise PeerRejected(peer, "it broke the rules, and is blocked for a while")
        await self._nursery.start(self._run, stream, peer, relay)

    async def accept(self, stream: trio.SocketStream, relay: PeerKey | None = None, token: str | None = None) -> None:
        """Accept an incoming connection, and serve it until it ends. Whatever the peer does, nothing is raised.

        relay: the node that relays the connection, or None if it is direct.
        token: if a gateway forwards it, the gateway's client token, which stands for the other side's IP address.
        """
        with self._nursery.isolate("a connection from outside"):
            try:
                host, _ = _get_remote_address(stream, relay, token)
                with trio.CancelScope() as scope:
                    self._admission.add_handshake(stream, host, scope.cancel)
                    await self._wait_for_handshake_slot(stream, host)
                    await self._run(stream, None, relay, token is not None, token)
            except HostError as error:
                log.info("A connection was not accepted: %s", error)
            except OSError as error:
                log.debug("A connection was gone before it began: %s", error)

    async def _wait_for_handshake_slot(self, stream: trio.SocketStream, host: str) -> None:
        """Wait until a new connection may start its handshake. Raise `Unreachable` if that would take too long.

        Handshakes take computing time, so their rate is limited for each address.

        host: the IP address of the other side.
        """
        try:
            delay = self._handshake_limiter.reserve_turn(host, self._settings.handshake_timeout / 2)
            if delay is None:
                raise Unreachable(host, "too many connections come from there")
            await trio.sleep(delay)
        except BaseException:
            self._admission.remove_handshake(stream)
            stream.socket.close()
            raise

    async def disconnect(self, peer: PeerKey) -> None:
        """End every connection to `peer`, and return when they are closed."""
        for link in list(self._connections.get(peer, ())):
            link.abandon()
            await link.closed.wait()

    def block(self, peer: PeerKey, seconds: float) -> None:
        """Disconnect a peer, and refuse connections to and from it for this number of seconds. 0 lifts a block."""
        self._admission.block(peer, seconds)
        if self.is_blocked(peer):
            self._nursery.start_isolated(self._disconnect_blocked, peer)

    def is_blocked(self, peer: PeerKey) -> bool:
        """Return whether connections to and from `peer` are refused now, because of a call to `block`."""
        return self._admission.is_blocked(peer)

    async def _disconnect_blocked(self, peer: PeerKey) -> None:
        with trio.move_on_after(_BLOCK_DELAY):
            for link in list(self._connections.get(peer, ())):
                await link.wait_until_idle()
        if self.is_blocked(peer):
            await self.disconnect(peer)

    async def _dial(self, peer: PeerKey, turns: HandshakeTurns, target: DialTarget) -> None:
        """Connect to a peer at one address, which may be that of a gateway."""
        dialled_peer.set(peer)  # Each attempt has a task of its own.
        failures: list[Unreachable] = []
        for through_gateway in list_dial_modes(target.address):
            try:
                return await self._dial_once(peer, turns, target, through_gateway)
            except (WrongPeer, PeerRejected):
                raise
            except Unreachable as failure:
                failures.append(failure)
        raise failures[0]

    async def _dial_once(self, peer: PeerKey, turns: HandshakeTurns, target: DialTarget, through_gateway: bool) -> None:
        """Connect to a peer at one address.

        through_gateway: whether to ask for the peer by name first, as is necessary if a gateway answers there.
        """
        address = target.address
        connect = self._settings.connect_public if target.must_be_public else self._settings.connect
        try:
            stream = await connect(address.host, address.port)
        except OSError as error:
            raise Unreachable(str(address), describe_error(error)) from error
        except ValueError as error:  # includes UnicodeError, for a name that cannot be looked up
            raise Unreachable(str(address), "that is not a valid name of a computer") from error
        try:
            if through_gateway and not await request_node(stream, address.host, peer):
                raise Unreachable(str(address), "the gate does not know the name, or the computer that uses it is off")
            async with turns.take():
                await self._nursery.start(self._run, stream, peer, None, through_gateway)
        except BaseException:
            stream.socket.close()
            raise

    async def _run(
        self,
        stream: trio.SocketStream,
        expected_peer: PeerKey | None,
        relay: PeerKey | None = None,
        is_gated: bool = False,
        token: str | None = None,
        *,
        task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED,
    ) -> None:
        """Perform the handshake on a new connection, register it, and wait until it is closed.

        expected_peer: the key of the peer that we dialled, or None if the other side dialled us.
        relay: the node that relays the connection, or None if it is direct.
        is_gated: whether a gateway forwards it.
        token: as in `accept`.
        """
        host = ""
        address = ""
        is_admitted = favoured = False

        def admit(peer: PeerKey) -> None:
            nonlocal is_admitted, favoured
            self._check_peer(peer)
            # A peer that we dial is not a stranger, since no one can make us dial.
            favoured = expected_peer is not None or self.is_favoured(peer)
            reserve = 0 if expected_peer is None else self._settings.reserved_for_dials
            is_admitted = self._admission.admit(host, favoured=favoured, reserve=reserve)
            if not is_admitted:
                raise PeerRejected(peer, "there are too many connections")
            if expected_peer is None and relay is None:
                self.on_arrival(peer, None if is_gated else host)

        try:
            host, address = _get_remote_address(stream, relay, token)
            try:
                with trio.fail_after(self._settings.handshake_timeout):
                    muxer = await self._network.handshake(stream, expected_peer, admit)
            finally:
                self._admission.remove_handshake(stream)
            stream_limiter = RateLimiter(self._settings.stream_burst, self._settings.stream_rate, trio.current_time)
            link = Connection(decode_peer_id(muxer.peer_id), address, muxer, stream_limiter, relay)
            self._close_oldest(link.peer)  # Not in `admit`: a trial dial must not displace a connection.
            link.is_gated = is_gated
            # A node behind a gateway cannot call back if this one's address changes, so the loss is urgent.
            muxer.is_watched = lambda: (is_gated and expected_peer is not None) or self.is_watched(link.peer)
            self._by_muxer[muxer] = link
            try:
                conn = link.conn = await self._register(muxer, expected_peer)
                self._add(link)
                if self.is_blocked(link.peer):  # The peer was blocked after its handshake.
                    link.abandon()
                task_status.started()
                await conn.event_closed.wait()
            finally:
                del self._by_muxer[muxer]
                self._remove(link)
        except HostError:
            raise
        except UnexpectedKey:
            assert expected_peer is not None
            raise WrongPeer(address, expected_peer) from None
        except RejectedByPeer:
            raise Unreachable(
                address, "the node there refused the connection, because it is full or has blocked this one"
            ) from None
        except trio.TooSlowError:
            raise Unreachable(address, "the handshake took too long") from None
        except Exception as error:  # libp2p can raise any error on malformed input.
            raise Unreachable(address, f"it does not answer like a node ({type(error).__name__})") from error
        finally:
            if is_admitted:
                self._admission.release(host, favoured=favoured)
            stream.socket.close()

    async def _register(self, muxer: Muxer, expected_peer: PeerKey | None) -> SwarmConn:
        try:
            return await self._network.swarm.add_conn(muxer, "inbound" if expected_peer is None else "outbound")
        except BaseLibp2pError as error:
            raise RejectedByPeer from error

    def _check_peer(self, peer: PeerKey) -> None:
        if self._admission.is_blocked(peer):
            raise PeerRejected(peer, "it broke the rules, and is blocked for a while")
        if peer == self._network.peer:
            raise PeerRejected(peer, "it is this node itself")

    def _close_oldest(self, peer: PeerKey) -> None:
        """Close the oldest connections of a peer that connects again, if it has too many.

        The new connection suggests that the older ones are dead, even if this node has not noticed that.
        """
        links = self._connections.get(peer, [])
        for old in links[: len(links) + 1 - self._settings.max_connections_per_peer]:
            old.abandon()

    def _add(self, link: Connection) -> None:
        links = self._connections.setdefault(link.peer, [])
        links.append(link)
        link.ready.set()
        if len(links) == 1:
            self._notices.publish(Connected(link.peer, link.address))
        else:
            self._nursery.start_isolated(self._close_double, links[-2], link)
        self._notify_watchers(link)

    async def _close_double(self, older: Connection, newer: Connection) -> None:
        """Close one of two connections to the same peer, after the other one has proved to be alive.

        Both ends choose the same one to stay: a direct one before a relayed one, and then the one that the lower key
        dialled. If the same node dialled both, only that node chooses, since they may arrive in a different order.
        """

        def rank(link: Connection) -> tuple[bool, bool]:
            return link.relay is None, link.muxer.has_dialled == (self._network.peer < link.peer)

        if rank(older) == rank(newer) and not newer.muxer.has_dialled:
            older.muxer.expect_answer()  # The peer has probably lost it.
            return
        kept, surplus = (older, newer) if rank(older) > rank(newer) else (newer, older)
        linger = self._settings.linger_timeout
        if not await kept.check_alive(linger / 5):
            return
        self._connections[kept.peer].sort(key=lambda link: link is kept)  # New streams use the last one.
        await surplus.wait_for_silence(linger)
        if not kept.closed.is_set():
            surplus.abandon()

    def _remove(self, link: Connection) -> None:
        link.end_tasks()
        links = self._connections.get(link.peer, [])
        if link in links:
            links.remove(link)
            if not links:
                del self._connections[link.peer]
                self._notices.publish(Disconnected(link.peer))
            self._notify_watchers(link)

    def _notify_watchers(self, link: Connection) -> None:
        for watcher in self.watchers:
            with self._nursery.isolate(f"news of {peer_id_text(link.peer)}"):
                watcher(link.peer, link.address)


def _get_remote_address(stream: trio.SocketStream, relay: PeerKey | None, token: str | None) -> tuple[str, str]:
    """Return the name under which the other side's connections are counted, and its multiaddr.

    The name is its IP address or the gateway's token for it. For a relayed connection, it identifies the relay.
    """
    if relay is None:
        ip, address = get_remote_address(stream)
        return ip if token is None else f"{token!r} at {ip}", address
    return (f"through {peer_id_text(relay)}", f"/p2p/{peer_id_text(relay)}/p2p-circuit")
