"""Connect two members' nodes that cannot dial each other through a third node that both reach.

    one node                      the relay                        the other
    there []                ->
                            <-    there [keys of those who can be reached]
    through [other's key]   ->    both on one roll, and there?
                                  from [one's key]           ->    on a roll with both?
                            <-    taken                      <-    taken
    bytes [...]             <->   passed on as they are      <->   bytes [...]

A relayed connection is like any other, including the handshake: the relay sees who exchanges how much data, and
nothing else. It relays only for members of its own councils, a few at once, and never over a relayed connection.
"""

import logging
import socket
from collections.abc import Awaitable, Callable
from math import inf
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.sync_messages import Acknowledgement, ReachableNodes, RefusalFrame, decode_frame, encode_frame
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.relay")

RELAY_PROTOCOL: Final = "/folkmoot/relay/1"
_CHUNK_BYTES: Final = 64 * 1024
# The bytes that a relayed connection buffers. Later data has to wait behind them.
_SEND_BUFFER: Final = 16 * 1024
_MAX_REQUEST_BYTES: Final = 1024  # Also limits the reply to a request to relay.
_MAX_NODES: Final = 1024  # The limit for a list of reachable nodes.
_MAX_LIST_BYTES: Final = 34 * _MAX_NODES
_TIMEOUT_SECONDS: Final = 20.0
_MAX_PER_PAIR: Final = 2
"""The highest number of connections that this node relays from one peer to another. One may be dead unnoticed."""
_MAX_PER_PEER: Final = 8
"""The highest number for one peer, apart from those with a teller at either end, which no other may displace."""
_MAX_WITH_TELLERS: Final = 48
"""The highest number for one peer in all. Each takes one of the 64 streams that a connection may have."""
_MAX_TOTAL: Final = 256
ABSENT: Final = RefusalFrame("absent", "That node is not connected to this one, or cannot be reached through it.")


class Relay:
    """Connects to peers through relays. If `serves` is set, this node is also a relay for others."""

    def __init__(
        self, host: Host, service: CouncilService, *, serves: bool = True, faults: FaultCounter | None = None
    ) -> None:
        self._faults = faults or FaultCounter()
        self._host = host
        self._service = service
        self._serves = serves
        self._relayed_connections: list[tuple[bytes, bytes]] = []
        """The origin and the target of each connection that this node relays."""
        self._reachable_through: dict[bytes, frozenset[bytes] | None] = {}
        """Connected peer -> the peers that it could relay to when it was last asked. None: it cannot relay."""
        self._nursery: IsolatedNursery

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Relay connections for other nodes until cancelled."""
        async with trio.open_nursery() as nursery:
            self._nursery = IsolatedNursery(nursery, "relay", self._faults)
            self._host.handle(RELAY_PROTOCOL, self._serve)
            task_status.started()
            await trio.sleep_forever()

    def list_relays_to(self, peer: bytes) -> list[bytes]:
        """Return the connected nodes that can relay a connection to `peer`, according to their last answer.

        `fetch_reachable_peers` asks them.
        """
        direct = self._host.list_direct_peers()
        return sorted(
            relay
            for relay, reachable in self._reachable_through.items()
            if reachable and peer in reachable and relay in direct
        )

    def list_relays(self) -> list[bytes]:
        """Return the connected nodes that can be asked to relay: those that share a council's roll with this node.

        A roll is a council's list of members and their nodes.
        """
        return sorted(
            peer
            for peer in self._host.list_direct_peers()
            if self._reachable_through.get(peer, ()) is not None and self._is_on_shared_roll(peer)
        )

    def forget_peer(self, peer: bytes) -> None:
        """Forget whether, and to which nodes, `peer` can relay connections, after it has disconnected.

        It may return with another program version.
        """
        self._reachable_through.pop(peer, None)

    async def fetch_reachable_peers(self, relay: bytes) -> frozenset[bytes]:
        """Ask a connected node to which peers it can relay connections.

        This asks for all of them at once, since most members of a council may be away, and a connection may be slow.
        Raise `HostError` or `Malformed` if the node does not answer.
        """
        try:
            async with await self._host.open(relay, RELAY_PROTOCOL) as stream:
                await stream.send(encode(["there"]))
                data = await stream.receive(_MAX_LIST_BYTES, timeout=_TIMEOUT_SECONDS)
        except ProtocolUnsupported:
            self._reachable_through[relay] = None
            raise
        answer = None if data is None else decode_frame(data)
        reachable = frozenset(answer.nodes) if isinstance(answer, ReachableNodes) else frozenset()
        self._reachable_through[relay] = reachable
        return reachable

    async def connect_through(self, peer: bytes, relay: bytes) -> None:
        """Connect to a peer through `relay`, another connected node that passes on the data.

        Raise `HostError` or `Malformed` if that fails.
        """
        # If this fails, do not try again until the relay has reported the peer again.
        self._reachable_through[relay] = self._get_reachable(relay) - {peer}
        stream = await self._host.open(relay, RELAY_PROTOCOL)
        try:
            await stream.send(encode(["through", peer]))
            data = await stream.receive(_MAX_REQUEST_BYTES, timeout=_TIMEOUT_SECONDS)
            answer = RefusalFrame("end", "The relay ended the stream.") if data is None else decode_frame(data)
            if not isinstance(answer, Acknowledgement):
                log.debug("%s does not relay to %s: %s", format_node_key(relay), format_node_key(peer), answer)
                await stream.reset()
                return
        except BaseException:  # also when cancelled, so that the stream is not left open
            await stream.reset()
            raise
        near, far = _create_pipe()
        self._nursery.start_isolated(_relay_socket, stream, near)
        await self._host.connect_through(far, peer, relay)
        self._reachable_through[relay] = self._get_reachable(relay) | {peer}
        log.info("%s is reached through %s.", format_node_key(peer), format_node_key(relay))

    def _get_reachable(self, relay: bytes) -> frozenset[bytes]:
        return self._reachable_through.get(relay) or frozenset()

    def _is_on_shared_roll(self, *peers: bytes) -> bool:
        """Return whether the roll of one council on this node lists all of these peers and this node.

        A roll is a council's list of members and their nodes.
        """
        nodes = {self._host.peer, *peers}
        return any(nodes <= self._service.list_readers(council) for council in self._service.councils.values())

    def _has_capacity(self, ends: tuple[bytes, bytes]) -> bool:
        """Return whether the limits allow another connection from the first of these peers to the second."""
        if len(self._relayed_connections) >= _MAX_TOTAL or self._relayed_connections.count(ends) >= _MAX_PER_PAIR:
            return False
        heads = [council.head for council in self._service.councils.values()]
        tellers = {teller.node for head in heads for teller in (*head.tellers, *head.former)}
        for end in ends:
            own = [pair for pair in self._relayed_connections if end in pair]
            if len(own) >= _MAX_WITH_TELLERS:
                return False
            if tellers.isdisjoint(ends) and sum(map(tellers.isdisjoint, own)) >= _MAX_PER_PEER:
                return False
        return True

    def _list_reachable(self, peer: bytes) -> list[bytes]:
        """Return the keys of the nodes that `peer` can reach by using this node as a relay, at most `_MAX_NODES`.

        These are the directly connected nodes that share a council with both. Empty if this node does not relay.
        """
        if not self._serves:
            return []
        rolls = [self._service.list_readers(council) for council in self._service.councils.values()]
        shared = set[bytes]().union(*(roll for roll in rolls if {self._host.peer, peer} <= roll))
        return sorted(shared & self._host.list_direct_peers() - {peer})[:_MAX_NODES]

    async def _serve(self, stream: Stream) -> None:
        data = await stream.receive(_MAX_REQUEST_BYTES, timeout=_TIMEOUT_SECONDS)
        if data is None:
            return
        try:
            verb, peer = _decode_request(data)
        except Malformed as error:
            await stream.send(encode_frame(RefusalFrame(error.rule, error.message)))
            return
        if verb == "there":
            await stream.send(encode_frame(ReachableNodes(tuple(self._list_reachable(stream.peer)))))
        elif not self._is_on_shared_roll(stream.peer, peer):
            await stream.send(encode_frame(CLOSED_REFUSAL))
        elif verb == "through":
            await self._relay_to(stream, peer)
        else:
            await self._accept_relayed(stream, peer)

    async def _relay_to(self, stream: Stream, peer: bytes) -> None:
        """Relay a connection from the peer that opened `stream` to the node `peer`."""
        origin = stream.peer
        if not (
            self._serves and {origin, peer} <= self._host.list_direct_peers() and self._has_capacity((origin, peer))
        ):
            await stream.send(encode_frame(ABSENT))
            return
        self._relayed_connections.append((origin, peer))
        try:
            async with await self._host.open(peer, RELAY_PROTOCOL) as onward:
                await onward.send(encode(["from", origin]))
                answer = await onward.receive(_MAX_REQUEST_BYTES, timeout=_TIMEOUT_SECONDS)
                await stream.send(encode_frame(ABSENT) if answer is None else answer)
                if answer == encode_frame(Acknowledgement(1)):
                    await _relay_streams(stream, onward)
        except HostError as error:
            log.debug("A relay from %s to %s ended: %s", format_node_key(origin), format_node_key(peer), error)
        finally:
            self._relayed_connections.remove((origin, peer))

    async def _accept_relayed(self, stream: Stream, peer: bytes) -> None:
        """Accept a connection from `peer`, which cannot dial this node directly.

        stream: the stream to the relay, which carries the connection.
        """
        await stream.send(encode_frame(Acknowledgement(1)))
        near, far = _create_pipe()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._host.accept, far, stream.peer)
            await _relay_socket(stream, near)
            nursery.cancel_scope.cancel()


def _decode_request(data: bytes) -> tuple[str, bytes]:
    value = decode(data, _MAX_REQUEST_BYTES)
    if value == ["there"]:
        return "there", b""
    if type(value) is not list or len(value) != 2 or value[0] not in ("through", "from"):
        raise Malformed("relay-frame", "the peer did not say which node it wants to reach.")
    if type(value[1]) is not bytes or len(value[1]) != 32:
        raise Malformed("relay-frame", "the peer did not say which node it wants to reach.")
    return value[0], value[1]


def _create_pipe() -> tuple[trio.SocketStream, trio.SocketStream]:
    """Return the two ends of a socket connection within this process."""
    near, far = socket.socketpair()
    far.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, _SEND_BUFFER)
    return trio.SocketStream(trio.socket.from_stdlib_socket(near)), trio.SocketStream(
        trio.socket.from_stdlib_socket(far)
    )


async def _relay_streams(first: Stream, second: Stream) -> None:
    """Pass data in both directions between the streams of two peers for which this node relays, until either ends."""
    async with trio.open_nursery() as nursery:

        async def pump(source: Stream, target: Stream) -> None:
            try:
                while (chunk := await source.receive(_CHUNK_BYTES, timeout=inf)) is not None:
                    await target.send(chunk)
            except HostError as error:
                log.debug("A relayed connection ended: %s", error)
            nursery.cancel_scope.cancel()

        nursery.start_soon(pump, first, second)
        nursery.start_soon(pump, second, first)


async def _relay_socket(stream: Stream, near: trio.SocketStream) -> None:
    """Copy a relayed connection's data in both directions between the relay and a local socket, until either ends.

    stream: leads to the relay, the node that passes the data on to the peer.
    near: one end of a socket pair within this process. This node uses the other end like a direct connection to the
        peer.
    """

    async def inward() -> None:
        while (chunk := await stream.receive(_CHUNK_BYTES, timeout=inf)) is not None:
            await near.send_all(chunk)

    async def outward() -> None:
        while chunk := await near.receive_some(_CHUNK_BYTES):
            await stream.send(bytes(chunk))

    async with near, trio.open_nursery() as nursery:

        async def pump(copy: Callable[[], Awaitable[None]]) -> None:
            try:
                await copy()
            except (HostError, trio.BrokenResourceError, trio.ClosedResourceError) as error:
                log.debug("A relayed connection ended: %s", error)
            nursery.cancel_scope.cancel()

        nursery.start_soon(pump, inward)
        nursery.start_soon(pump, outward)
    await stream.reset()
