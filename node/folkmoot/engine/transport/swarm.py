"""Set up libp2p with only TCP, Noise and Yamux, and keep a failing task from stopping its services."""

import logging
from collections import OrderedDict
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any
from weakref import WeakSet

import trio
from libp2p.abc import INetConn, INetStream
from libp2p.crypto.ed25519 import create_new_key_pair as create_identity
from libp2p.crypto.x25519 import create_new_key_pair
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError
from libp2p.host.basic_host import BasicHost
from libp2p.host.ping import ID as PING
from libp2p.host.ping import handle_ping
from libp2p.network.config import ConnectionConfig
from libp2p.network.connection.raw_connection import RawConnection
from libp2p.network.swarm import Swarm
from libp2p.peer.id import ID
from libp2p.peer.peerstore import PeerStore
from libp2p.security.noise.exceptions import PeerIDMismatchesPubkey
from libp2p.security.noise.transport import PROTOCOL_ID as NOISE
from libp2p.security.noise.transport import Transport as Noise
from libp2p.security.security_multistream import SecurityMultistream
from libp2p.stream_muxer.muxer_multistream import MuxerMultistream
from libp2p.stream_muxer.yamux.yamux import PROTOCOL_ID as YAMUX
from libp2p.stream_muxer.yamux.yamux import Yamux
from libp2p.tools.anyio_service.trio_manager import TrioManager
from libp2p.transport.upgrader import TransportUpgrader

from folkmoot.support.isolated_tasks import FATAL_ERRORS
from folkmoot.support.peer_addresses import PeerKey

from .libp2p_patches import apply_patches
from .tcp_socket import BufferedSocket
from .yamux import Muxer, YamuxTimeouts

log = logging.getLogger("folkmoot.host")

_ED25519_PREFIX = b"\x00\x24\x08\x01\x12\x20"
_NO_LIMIT = 1_000_000  # `connection_limits` applies the real limits before libp2p sees a connection.


class UnexpectedKey(Exception):
    """The node that answered has proved another key than the expected one."""


class RejectedByPeer(Exception):
    """The other node ended the connection after this node had proved its key."""


class GuardedManager(TrioManager):
    """Runs a libp2p service. A task that fails is logged, while in libp2p it would end the service.

    A daemon that fails starts again after a second. Nothing starts once the service is stopping: libp2p would then
    raise "Nursery is closed to new arrivals" in the code that tries to start a task.
    """

    def run_task(
        self,
        async_fn: Callable[..., Awaitable[Any]],
        *args: Any,
        daemon: bool = False,
        name: str | None = None,
        _internal: bool = False,
    ) -> None:
        if _internal:
            super().run_task(async_fn, *args, daemon=daemon, name=name, _internal=True)
            return
        nursery = self._task_nursery
        if nursery is None or self.is_finished or nursery.cancel_scope.cancel_called:
            return
        with suppress(RuntimeError):  # The nursery has closed in the meantime.
            nursery.start_soon(_run_guarded, async_fn, args, daemon)


async def _run_guarded(async_fn: Callable[..., Awaitable[Any]], args: tuple[Any, ...], daemon: bool) -> None:
    while True:
        try:
            await async_fn(*args)
        except FATAL_ERRORS:
            raise
        except Exception as error:  # noqa: BLE001  # no error caused by a peer's data may stop the host
            _log_task_error(async_fn, error)
        except BaseExceptionGroup as errors:
            # A child task failed while the host was stopping. Callers only need to see the cancellation.
            faults, cancelled = errors.split(Exception)
            if faults is None or cancelled is None:
                raise
            _log_task_error(async_fn, faults)
            raise cancelled from None
        if not daemon:
            return
        await trio.sleep(1)


def _log_task_error(task: object, error: BaseException) -> None:
    if _is_disconnect(error):
        log.debug("%s ended: %r", task, error)
    else:
        log.error("A fault in libp2p, from %s", task, exc_info=error)


def _is_disconnect(error: BaseException) -> bool:
    """Return whether an exception only means that a connection ended."""
    if isinstance(error, BaseExceptionGroup):
        return all(map(_is_disconnect, error.exceptions))
    return isinstance(error, BaseLibp2pError | OSError | trio.ClosedResourceError | trio.BrokenResourceError)


class _Swarm(Swarm):
    """A libp2p swarm that only registers connections. It neither dials peers nor closes connections by itself."""

    async def run(self) -> None:
        await self.manager.wait_finished()

    async def notify_disconnected(self, conn: INetConn) -> None:
        """Report the end of a connection. libp2p would also note the peer for ever, in order to dial it later."""
        await self._notify("disconnected", conn)

    def _schedule_auto_connect(self) -> None:
        pass

    def _schedule_prune(self) -> None:
        pass


class Libp2pNetwork:
    """The libp2p objects for one key: a swarm and a host, without sockets of their own.

    `Host` opens, limits and closes the sockets, and passes them in here.
    """

    def __init__(self, seed: bytes, timeouts: YamuxTimeouts) -> None:
        apply_patches()
        key_pair = create_identity(seed)
        own_id = ID.from_pubkey(key_pair.public_key)
        # Use a new Noise key for each start. The node's key signs it in the handshake.
        noise = Noise(key_pair, noise_privkey=create_new_key_pair().private_key)
        self._security = SecurityMultistream(OrderedDict({NOISE: noise}))
        self._muxers = MuxerMultistream(OrderedDict({TProtocol(YAMUX): Yamux}))
        self._pace = timeouts
        self._open_muxers: WeakSet[Muxer] = WeakSet()
        peerstore = PeerStore()
        peerstore.add_key_pair(own_id, key_pair)
        self.swarm = _Swarm(
            own_id,
            peerstore,
            TransportUpgrader({}, {}),
            connection_config=ConnectionConfig(
                max_connections=_NO_LIMIT,
                min_connections=0,
                low_watermark=0,
                high_watermark=_NO_LIMIT,
                max_connections_per_peer=_NO_LIMIT,
            ),
        )
        # libp2p learns no addresses of this node, since its gossip would send them to any stranger.
        self.host = BasicHost(self.swarm, addrs_factory=lambda _: [], disable_identify_address_discovery=True)
        # Do not identify others, which would only fill an address book. `identify` answers their requests.
        self.swarm.notifees.clear()
        self.host.multiselect.handlers.clear()
        self.host.set_stream_handler(PING, handle_ping)  # `PingService` never forgets a peer.
        self.peer: PeerKey = decode_peer_id(own_id)

    async def run(self, *, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Run libp2p's service for peer connections (the swarm) and its background tasks, until cancelled.

        task_status: notified once the service has started.
        """
        manager = GuardedManager(self.swarm)
        self.swarm._manager = manager
        async with trio.open_nursery() as nursery:
            nursery.start_soon(manager.run)
            await manager.wait_started()
            task_status.started()

    def on_stream(self, handler: Callable[[INetStream], Awaitable[None]]) -> None:
        """Call `handler` for every stream that a peer opens, before anything was sent on it. It must not raise."""
        self.swarm.set_stream_handler(handler)

    async def handshake(
        self, stream: trio.SocketStream, expected_peer: PeerKey | None, admit: Callable[[PeerKey], None]
    ) -> Muxer:
        """Set up Noise and Yamux over a connected socket. The caller sets the time limit and closes the socket.

        Raise `UnexpectedKey` if another node answers, `RejectedByPeer` if the peer refuses us, and `ValueError` for a
        key that is not Ed25519. Errors of libp2p are passed on.

        expected_peer: the key of the peer that we dialled, or None for an incoming connection.
        admit: called with the peer's key once it is proved. It may raise to refuse the peer, early enough for the peer
            to notice.
        """
        raw = RawConnection(BufferedSocket(stream), expected_peer is not None)
        if expected_peer is None:
            secured = await self._security.secure_inbound(raw)
        else:
            try:
                secured = await self._security.secure_outbound(raw, encode_peer_id(expected_peer))
            except PeerIDMismatchesPubkey as error:
                raise UnexpectedKey(str(error)) from error
        peer = secured.get_remote_peer()
        if expected_peer is not None and peer != encode_peer_id(expected_peer):
            raise UnexpectedKey(str(peer))
        admit(decode_peer_id(peer))
        try:
            await self._muxers.select_transport(secured)
        except BaseLibp2pError as error:
            raise RejectedByPeer from error
        return Muxer(secured, peer, self._pace, stream.socket.close, self._open_muxers)


def decode_peer_id(peer: ID) -> PeerKey:
    """Return the Ed25519 key in a PeerId. Raise `ValueError` if it contains another kind of key."""
    raw = peer.to_bytes()
    if len(raw) != 38 or not raw.startswith(_ED25519_PREFIX):
        raise ValueError(f"{peer} is not the PeerId of an Ed25519 key")
    return raw[6:]


def encode_peer_id(key: PeerKey) -> ID:
    """Return the PeerId of an Ed25519 key."""
    return ID(_ED25519_PREFIX + key)
