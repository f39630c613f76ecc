"""One connection to one peer, and the streams on it."""

import logging

import trio
from libp2p.abc import INetStream
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError
from libp2p.network.connection.swarm_connection import SwarmConn
from libp2p.network.stream.net_stream import NetStream
from libp2p.protocol_muxer.multiselect import MULTISELECT_PROTOCOL_ID
from libp2p.protocol_muxer.multiselect_communicator import MultiselectCommunicator
from libp2p.security.noise.io import MAX_PLAINTEXT_LENGTH
from libp2p.stream_muxer.exceptions import MuxedStreamEOF
from libp2p.stream_muxer.yamux.yamux import HEADER_SIZE
from libp2p.utils import encode_delim

from folkmoot.support.peer_addresses import PeerKey

from .errors import NotConnected, ProtocolUnsupported, StreamReset, StreamStalled
from .rate_limit import RateLimiter
from .stream import Stream
from .yamux import MuxedStream, Muxer

log = logging.getLogger("folkmoot.host")

# The largest piece that fits into one Noise message; one more byte would need two.
_MAX_PIECE = MAX_PLAINTEXT_LENGTH - HEADER_SIZE
# The piece size in bytes on new and slow connections. It is small because a vote has to wait for the previous piece.
_MIN_PIECE = 4096
_SLOW_WRITE = 0.1  # seconds; a connection is slow if writing one piece takes longer
_MAX_LINGER = 12  # A surplus connection that is never silent closes after this many times the required silence.


class Connection:
    """A connection to one peer, from its setup until after it is closed. `abandon` closes its socket.

    streams: limits how many streams the peer can open each second.
    """

    def __init__(
        self, peer: PeerKey, address: str, muxer: Muxer, streams: RateLimiter, relay: PeerKey | None = None
    ) -> None:
        self.peer = peer
        self.address = address
        self.muxer = muxer
        self.relay = relay
        """The peer that relays the connection, or None if it is direct."""
        self.is_gated = False
        """Whether a gateway forwards the connection, so that `address` is not the peer's."""
        self.conn: SwarmConn | None = None
        self.ready = trio.Event()
        self.closed = trio.Event()
        self.streams = 0
        """The number of open streams that the peer opened."""
        self.stream_limiter = streams
        self._idle = trio.Event()
        self._scopes: set[trio.CancelScope] = set()

    def abandon(self) -> None:
        """Close the socket, which ends everything on the connection."""
        self.muxer.abandon()

    async def wait_for_silence(self, seconds: float) -> None:
        """Wait until nothing has arrived for `seconds`, so that closing is unlikely to cut off a request.

        This also returns if the connection is closed, or stays busy for many times as long.
        """
        start = trio.current_time()
        with trio.move_on_after(seconds * _MAX_LINGER):
            while not self.closed.is_set():
                deadline = max(start, self.muxer.last_received_at) + seconds
                if trio.current_time() >= deadline:
                    return
                with trio.move_on_at(deadline):
                    await self.closed.wait()

    async def check_alive(self, interval: float) -> bool:
        """Return True once more data has arrived, which a ping provokes, or False once the connection is closed.

        interval: the seconds between checks.
        """
        start = trio.current_time()
        self.muxer.expect_answer()
        while self.muxer.last_received_at <= start and not self.closed.is_set():
            with trio.move_on_after(interval):
                await self.closed.wait()
        return not self.closed.is_set()

    def add_stream(self) -> None:
        """Increment the number of open streams that the peer started, for which `wait_until_idle` waits."""
        self.streams += 1

    def remove_stream(self) -> None:
        """Decrement the number of open streams that the peer started. At zero, `wait_until_idle` returns."""
        self.streams -= 1
        if not self.streams:
            self._idle.set()

    async def wait_until_idle(self) -> None:
        """Wait until all streams that the peer opened have ended, or the connection is closed."""
        while self.streams and not self.closed.is_set():
            self._idle = trio.Event()
            await self._idle.wait()

    def create_scope(self) -> trio.CancelScope:
        """Return a cancel scope for tasks that have to end with the connection. libp2p would let them run forever."""
        scope = trio.CancelScope()
        if self.closed.is_set():
            scope.cancel()
        self._scopes = {old for old in self._scopes if not old.cancel_called} | {scope}
        return scope

    def remove_scope(self, scope: trio.CancelScope) -> None:
        """Forget a cancel scope that `create_scope` returned, because its tasks have finished."""
        self._scopes.discard(scope)

    def end_tasks(self) -> None:
        """Cancel all tasks that use the connection, because it was closed."""
        self.closed.set()
        for scope in self._scopes:
            scope.cancel()
        self._scopes.clear()
        self._idle.set()

    async def open(self, protocol: str, timeout: float) -> Stream:
        """Open a stream for `protocol`. Raise `StreamStalled` if the peer does not answer within `timeout` seconds.

        libp2p would wait forever.
        """
        if self.conn is None or self.closed.is_set():
            raise NotConnected(self.peer)
        stream: NetStream | None = None
        try:
            with trio.fail_after(timeout):
                stream = await self.conn.new_stream()
                await self._negotiate_protocol(stream, protocol)
                channel = StreamChannel(stream)
                stream = None
                return Stream(self.peer, protocol, channel)
        except trio.TooSlowError:
            raise StreamStalled(f"The peer did not open {protocol} in {timeout:g} s.") from None
        except (BaseLibp2pError, UnicodeError, trio.ClosedResourceError, trio.BrokenResourceError) as error:
            if self.closed.is_set() or self.muxer.event_shutting_down.is_set():
                raise NotConnected(self.peer) from error
            raise StreamReset("The peer broke off.") from error
        finally:
            if stream is not None:
                await StreamChannel(stream).reset()

    async def _negotiate_protocol(self, stream: NetStream, protocol: str) -> None:
        """Negotiate the protocol of a new stream with the peer, in one round trip where libp2p's own code takes two."""
        await stream.write(encode_delim(MULTISELECT_PROTOCOL_ID.encode()) + encode_delim(protocol.encode()))
        communicator = MultiselectCommunicator(stream)
        if await communicator.read() != MULTISELECT_PROTOCOL_ID:
            raise StreamReset("The peer negotiates in another way.")
        if await communicator.read() != protocol:
            raise ProtocolUnsupported(self.peer, protocol)
        stream.set_protocol(TProtocol(protocol))


class StreamChannel:
    """Adapts a libp2p stream to the `Channel` interface. Unlike libp2p, it distinguishes a clean end from a reset."""

    def __init__(self, stream: INetStream) -> None:
        assert isinstance(stream, NetStream)
        assert isinstance(stream.muxed_stream, MuxedStream)
        self._stream = stream
        self._muxed = stream.muxed_stream
        self._removed = False
        self._piece_size = _MIN_PIECE

    async def read(self, max_bytes: int) -> bytes:
        try:
            return await self._muxed.read(max_bytes)
        except MuxedStreamEOF:
            # libp2p also raises this for a reset and for a closed connection.
            clean = self._muxed.recv_closed and not self._muxed.reset_received
            if not clean or self._muxed.conn.event_shutting_down.is_set():
                raise StreamReset("The peer broke off.") from None
            await self._remove_if_closed()
            return b""
        except BaseLibp2pError as error:
            raise StreamReset("The peer broke off.") from error

    async def write(self, data: bytes) -> None:
        sent = 0
        while sent < len(data):
            await self._muxed.wait_for_send_window()
            piece = data[sent : sent + min(self._piece_size, max(1, self._muxed.send_window))]
            started = trio.current_time()
            try:
                await self._muxed.write(piece)
            except BaseLibp2pError as error:
                raise StreamReset("The peer broke off.") from error
            sent += len(piece)
            if trio.current_time() - started > _SLOW_WRITE:
                self._piece_size = _MIN_PIECE
            elif len(piece) == self._piece_size:
                self._piece_size = min(_MAX_PIECE, self._piece_size * 2)

    async def finish(self) -> None:
        try:
            await self._muxed.close()
        except BaseLibp2pError as error:
            raise StreamReset("The peer broke off.") from error
        await self._remove_if_closed()

    async def reset(self) -> None:
        self._removed = True
        with trio.CancelScope(shield=True):
            await self._stream.reset()

    async def _remove_if_closed(self) -> None:
        if self._muxed.send_closed and self._muxed.recv_closed and not self._removed:
            self._removed = True
            with trio.CancelScope(shield=True):
                await self._stream.remove()
