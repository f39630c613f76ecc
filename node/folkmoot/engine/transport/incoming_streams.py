"""Serve the streams that peers open: negotiate their protocol, and limit their number and duration.

An error in one stream never stops the libp2p host.
"""

import logging
import math

import trio
from libp2p.abc import INetStream
from libp2p.custom_types import TProtocol
from libp2p.exceptions import BaseLibp2pError
from libp2p.protocol_muxer.multiselect_communicator import MultiselectCommunicator

from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.peer_addresses import peer_id_text

from .connection import StreamChannel
from .connections import Connections
from .errors import StreamError
from .settings import HostSettings
from .stream import Stream, StreamHandler
from .swarm import Libp2pNetwork, decode_peer_id

log = logging.getLogger("folkmoot.host")

_LINGER_BYTES = 1024 * 1024
_NO_TIMEOUT = 10**6  # seconds; libp2p requires an integer, so the real timeout is applied around the call


class IncomingStreams:
    """Serves the streams that peers open, with a handler for each protocol."""

    def __init__(
        self, settings: HostSettings, network: Libp2pNetwork, connections: Connections, nursery: IsolatedNursery
    ) -> None:
        self._nursery = nursery
        self._settings = settings
        self._network = network
        self._connections = connections
        network.on_stream(self._take)

    def handle(self, protocol: str, handler: StreamHandler, timeout: float) -> None:
        """Serve a protocol from now on: `handler` runs for each stream, for at most `timeout` seconds."""

        async def serve(raw: INetStream) -> None:
            await self._serve(protocol, handler, timeout, raw)

        self._network.host.set_stream_handler(TProtocol(protocol), serve)

    def stop_handling(self, protocol: str) -> None:
        """Stop serving a protocol. Open streams continue."""
        self._network.host.remove_stream_handler(TProtocol(protocol))

    async def _take(self, raw: INetStream) -> None:
        """Serve one stream that a peer opened. In libp2p, an error that is raised here ends the host."""
        link = self._connections.find_connection(raw.muxed_conn)
        if (
            link is None
            or link.streams >= self._settings.max_streams_per_peer
            or self._connections.is_blocked(link.peer)
        ):
            await StreamChannel(raw).reset()
            return
        link.add_stream()
        scope = link.create_scope()
        served = False
        try:
            with self._nursery.isolate(f"a stream of {peer_id_text(link.peer)}"), scope:
                await link.ready.wait()
                await trio.sleep(link.stream_limiter.reserve_turn(math.inf) or 0)
                protocol = None
                serve = None
                try:
                    with trio.fail_after(self._settings.negotiation_timeout):
                        communicator = MultiselectCommunicator(raw)
                        protocol, serve = await self._network.host.multiselect.negotiate(communicator, _NO_TIMEOUT)
                except (BaseLibp2pError, trio.TooSlowError, UnicodeError) as error:
                    log.debug("A stream from %s ended: %r", peer_id_text(link.peer), error)
                if protocol is not None and serve is not None:
                    raw.set_protocol(protocol)
                    await serve(raw)
                    served = True
        finally:
            link.remove_stream()
            link.remove_scope(scope)
            if not served:
                await StreamChannel(raw).reset()

    async def _serve(self, protocol: str, handler: StreamHandler, timeout: float, raw: INetStream) -> None:
        stream = Stream(decode_peer_id(raw.muxed_conn.peer_id), protocol, StreamChannel(raw))
        try:
            with self._nursery.isolate(f"{protocol} of {peer_id_text(stream.peer)}"):
                try:
                    with trio.move_on_after(timeout) as scope:
                        await handler(stream)
                    if scope.cancelled_caught:
                        log.info("%s of %s took too long.", protocol, peer_id_text(stream.peer))
                    elif not stream.is_over:
                        await stream.finish()
                        await stream.drain(_LINGER_BYTES, self._settings.linger_timeout)
                except StreamError as error:  # It is normal for a peer to disconnect.
                    log.info("%s of %s: %s", protocol, peer_id_text(stream.peer), error)
        finally:
            if not stream.is_over:
                await stream.reset()
