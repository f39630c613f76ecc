"""Connect to an address that another person chose, but only if it is that of another computer on the internet.

Otherwise a member could make this node connect to programs that a firewall protects: on this computer, or beside it.
"""

import socket
from collections.abc import Awaitable, Callable, Iterable
from contextvars import ContextVar
from ipaddress import IPv6Address, ip_network
from typing import Final

import trio

from folkmoot.support.home_network import is_neighbour
from folkmoot.support.peer_addresses import PeerKey, is_public_ip, parse_address, unwrap_ip

from .listeners import list_ip_addresses

Connect = Callable[[str, int], Awaitable[trio.SocketStream]]
"""Opens a TCP connection to a host name or IP address, and a port."""

dialled_peer: Final[ContextVar[PeerKey]] = ContextVar("dialled_peer", default=b"")
"""The peer for which the current task calls a `Connect`."""

OUTSIDE_PORTS: Final = range(20_000, 60_001)
"""The ports from which nodes choose when they ask a router to open one."""
_MAX_IPS: Final = 4  # A name can have hundreds.
_SECONDS_PER_IP: Final = 5.0  # Applies only if another address is left, such as IPv4 after broken IPv6.


def is_allowed_port(port: int) -> bool:
    """Return whether a port may be dialled. Those below 1024, except that of HTTPS, belong to other services."""
    return port == 443 or port >= 1024


def is_own_network(ip: str, own_ips: Iterable[str]) -> bool:
    """Return whether an IP address is one of `own_ips`, or in the IPv6 /64 network of one of them."""
    target = unwrap_ip(ip)
    return any(
        target in ip_network((own, 64), strict=False) if isinstance(own, IPv6Address) else target == own
        for own in map(unwrap_ip, own_ips)
    )


def list_own_ips() -> list[str]:
    """Return this computer's IP addresses of both versions."""
    return [*list_ip_addresses(version=4), *list_ip_addresses(version=6)]


async def resolve_host(host: str) -> list[str]:
    """Return the IP addresses of a host name or an IP address, the preferred one first. Raise `OSError` if none."""
    return list(
        dict.fromkeys(str(info[4][0]) for info in await trio.socket.getaddrinfo(host, 0, type=socket.SOCK_STREAM))
    )


def select_allowed_ips(ips: Iterable[str], port: int, own_ips: Iterable[str]) -> list[str]:
    """Return up to four of these IP addresses that may be dialled at `port`. Raise `OSError` if there is none."""
    if not is_allowed_port(port):
        raise OSError("the port belongs to another service")
    own_ips = list(own_ips)
    allowed = [ip for ip in ips if is_public_ip(ip) and not is_own_network(ip, own_ips)]
    if not allowed:
        raise OSError("the address is not public, or belongs to this computer")
    return allowed[:_MAX_IPS]


async def connect_to_first(ips: list[str], port: int, connect: Connect = trio.open_tcp_stream) -> trio.SocketStream:
    """Connect to the first of one or more IP addresses that answers. Raise the last one's `OSError` if none does."""
    for ip in ips[:-1]:
        with trio.move_on_after(_SECONDS_PER_IP):
            try:
                return await connect(ip, port)
            except OSError:
                continue
    return await connect(ips[-1], port)


def drop_nearby_ips(ips: Iterable[str], port: int, own_addresses: Iterable[str]) -> list[str]:
    """Return these IP addresses without those of this computer's neighbours and of its router.

    The router's address stays if `port` may be that of a second node behind it.

    own_addresses: this node's multiaddrs. They include the router's public address, if that is known.
    """
    own = [] if port in OUTSIDE_PORTS else map(parse_address, own_addresses)
    own_ips = [address.host for address in own if address.kind.startswith("ip")]
    return [ip for ip in ips if not is_own_network(ip, own_ips) and not is_neighbour(str(unwrap_ip(ip)))]


async def connect_to_public(
    host: str, port: int, list_own_addresses: Callable[[], Iterable[str]] = tuple
) -> trio.SocketStream:
    """Connect to another computer on the internet. Raise `OSError` if that fails, or if the address is not allowed.

    A name is looked up only once, so that it cannot lead elsewhere after it was checked.

    list_own_addresses: returns this node's multiaddrs.
    """
    ips = drop_nearby_ips(await resolve_host(host), port, list_own_addresses())
    return await connect_to_first(select_allowed_ips(ips, port, list_own_ips()), port)
