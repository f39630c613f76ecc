"""Ask a peer to try connecting to this node, and do the same for known peers.

    asker                                  peer
    ["call", port]                     ->
                                       <-  a new connection to that port, closed after its handshake
                                       <-  ["called", IP address], or ["declined"]

The asker cannot name a target: the peer dials only the address from which the asker is connected. The answer does not
say what happened there, so it is of no use for scanning ports, and the asker believes only what arrives.
"""

import logging
from ipaddress import ip_address
from typing import Final

import trio

from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.public_dial import is_allowed_port
from folkmoot.engine.transport.rate_limit import KeyedRateLimiter, RateLimiter
from folkmoot.support.home_network import is_neighbour
from folkmoot.support.peer_addresses import is_public_ip, parse_address
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed

log = logging.getLogger("folkmoot.reach")

CALL_PROTOCOL: Final = "/folkmoot/call/1"
CALL_INTERVAL: Final = 60.0
"""The shortest time between two calls for one peer, or to one IP address, in seconds."""
_MAX_FRAME: Final = 64
_DIAL_SECONDS: Final = 10.0
_ANSWER_SECONDS: Final = 20.0
_MAX_CALLS: Final = 30  # For all peers together, in `CALL_INTERVAL`.


def encode_request(port: int) -> bytes:
    """Return the request to be called at `port`."""
    return encode(["call", port])


def decode_request(data: bytes) -> int:
    """Return the port in a request. Raise `Malformed` if it is not one."""
    match decode(data, _MAX_FRAME):
        case ["call", port] if type(port) is int and 0 < port < 1 << 16:
            return port
    raise Malformed("call-frame", "The peer sent something other than a request to be called.")


def encode_answer(ip: str | None) -> bytes:
    """Return the answer that `ip` was dialled or, for None, that nothing was."""
    return encode(["declined"] if ip is None else ["called", ip_address(ip).packed])


def decode_answer(data: bytes) -> str | None:
    """Return the IP address that the peer says it dialled, or None if it declined. Raise `Malformed` otherwise."""
    match decode(data, _MAX_FRAME):
        case ["declined"]:
            return None
        case ["called", packed] if type(packed) is bytes and len(packed) in (4, 16):
            return str(ip_address(packed))
    raise Malformed("call-frame", "The peer sent something other than the answer to a request to be called.")


async def request_call(host: Host, peer: bytes, port: int) -> str | None:
    """Ask a connected peer to dial this node at `port`. Return the IP address that it says it tried, or None.

    Raise what `Host.open` and `Stream` raise, and `Malformed` for an invalid answer.
    """
    async with await host.open(peer, CALL_PROTOCOL) as stream:
        await stream.send(encode_request(port))
        data = await stream.receive(_MAX_FRAME, timeout=_ANSWER_SECONDS)
        await stream.finish()
    return None if data is None else decode_answer(data)


def is_outside(ip: str) -> bool:
    """Return whether an IP address is on the internet, and not in a network to which this computer is attached."""
    return is_public_ip(ip) and not is_neighbour(ip)


class CallLimits:
    """Limits the calls that a node makes for others: for each peer, for each IP address, and in all."""

    def __init__(self) -> None:
        self._each = KeyedRateLimiter(1, 1 / CALL_INTERVAL, trio.current_time)
        self._all = RateLimiter(_MAX_CALLS, _MAX_CALLS / CALL_INTERVAL, trio.current_time)

    def allow(self, peer: bytes, ip: str) -> bool:
        """Return whether a call may be made now, and count it."""
        return (
            self._each.reserve_turn(peer, 0) is not None
            and self._each.reserve_turn(ip, 0) is not None
            and self._all.reserve_turn(0) is not None
        )


async def answer_call(host: Host, limits: CallLimits, stream: Stream) -> None:
    """Serve one request to be called. Raise `Malformed` if it is invalid."""
    data = await stream.receive(_MAX_FRAME, timeout=_ANSWER_SECONDS)
    if data is None:
        return None
    port = decode_request(data)
    peer = stream.peer
    ip = host.find_direct_ip(peer)
    if (
        ip is None
        or not (host.is_known(peer) and is_allowed_port(port) and is_outside(ip))
        or any(parse_address(own).host == ip for own in host.addresses)  # It is behind the same router.
        or not limits.allow(peer, ip)
    ):
        return await stream.send(encode_answer(None))
    with trio.move_on_after(_DIAL_SECONDS):
        try:
            await host.call(ip, port, peer)
        except HostError as error:
            log.debug("%s", error)
    return await stream.send(encode_answer(ip))
