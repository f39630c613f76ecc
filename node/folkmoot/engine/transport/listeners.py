"""Open the sockets on which a node listens, and list the addresses at which other nodes can reach it."""

import errno
import os
import socket
from collections.abc import Sequence
from ipaddress import ip_address

import ifaddr
import trio

from folkmoot.support.forks import withhold_socket
from folkmoot.support.peer_addresses import Address, parse_address

from .errors import ListenFailed

_BACKLOG = 256
_MAX_ADDRESSES = 16  # the most that an operation can list


async def open_listeners(addresses: Sequence[str]) -> list[trio.SocketListener]:
    """Listen on each multiaddr. If one of them cannot be used, raise `ListenFailed` and listen on none.

    This does not use libp2p's sockets, which set SO_REUSEPORT, so that two nodes could share a port unnoticed.
    """
    listeners: list[trio.SocketListener] = []
    try:
        for text in addresses:
            address = parse_address(text)
            if address.kind not in ("ip4", "ip6"):
                raise ListenFailed(text, "the node can only listen on an IP address")
            try:
                listeners += await trio.open_tcp_listeners(address.port, host=address.host, backlog=_BACKLOG)
            except OSError as error:
                raise ListenFailed(text, describe_error(error)) from error
    except BaseException:
        for listener in listeners:
            listener.socket.close()
        raise
    for listener in listeners:
        withhold_socket(listener.socket)
    return listeners


def list_advertised_addresses(
    listeners: Sequence[trio.SocketListener], announce: Sequence[str], forwarded_addresses: Sequence[str] = ()
) -> list[str]:
    """Return at most 16 multiaddrs at which others can reach this node, the most useful ones first.

    Addresses that only work on this computer come last.

    listeners: the sockets on which this node listens.
    announce: additional addresses, which come first.
    forwarded_addresses: the addresses at which gateways and routers accept connections for this node.
    """
    addresses: list[str] = []
    for listener in listeners:
        host, port = listener.socket.getsockname()[:2]
        if ip_address(host).is_unspecified:
            hosts = list_ip_addresses(version=ip_address(host).version)
        else:
            hosts = [str(host)]
        addresses += [str(Address(f"ip{ip_address(ip).version}"[:3], ip, port, None)) for ip in hosts]
    first = [str(Address(a.kind, a.host, a.port, None)) for a in map(parse_address, announce)]
    first += [address for address in addresses if not _is_loopback(address)]
    # A computer with many addresses of its own must not lose the forwarded ones, which may be all that work.
    first = list(dict.fromkeys(first))[: max(0, _MAX_ADDRESSES - len(forwarded_addresses))]
    return list(dict.fromkeys([*first, *forwarded_addresses, *filter(_is_loopback, addresses)]))[:_MAX_ADDRESSES]


def _is_loopback(address: str) -> bool:
    return ip_address(address.split("/")[2]).is_loopback


def get_remote_address(stream: trio.SocketStream) -> tuple[str, str]:
    """Return the IP address of the other side of a connection, and its multiaddr.

    Raise `OSError` if it has disconnected.
    """
    host, port = stream.socket.getpeername()[:2]
    address = ip_address(str(host).split("%")[0])
    mapped = getattr(address, "ipv4_mapped", None)
    plain = str(mapped or address)
    return plain, str(Address("ip6" if ":" in plain else "ip4", plain, port, None))


def list_ip_addresses(*, version: int) -> list[str]:
    """Return this computer's IP addresses, without link-local ones.

    version: 4 or 6.
    """
    addresses = []
    for adapter in ifaddr.get_adapters():
        for entry in adapter.ips:
            text = entry.ip if isinstance(entry.ip, str) else entry.ip[0]
            address = ip_address(text.split("%")[0])
            if address.version == version and not address.is_link_local:
                addresses.append(str(address))
    return addresses


def describe_error(error: OSError) -> str:
    """Describe a socket error as a lower-case phrase for a message, such as "no program is listening there"."""
    # Trio raises one error for all the sockets of a host name. The error numbers are in its causes.
    cause: BaseException | None = error
    while isinstance(cause, BaseException) and getattr(cause, "errno", None) is None:
        cause = cause.exceptions[0] if isinstance(cause, BaseExceptionGroup) else cause.__cause__
    code = getattr(cause, "errno", None)
    if code == errno.ECONNREFUSED:
        return "no program is listening there"
    if code == errno.EADDRINUSE:
        return "another program uses that port, perhaps a second node"
    if code == errno.EACCES:
        return "this user is not allowed to use that port; choose one above 1023"
    if code == errno.EADDRNOTAVAIL:
        return "this machine does not have that address"
    if code is not None and not isinstance(cause, socket.gaierror):
        return os.strerror(code).lower()  # trio's own text repeats the address
    return (getattr(cause, "strerror", None) or str(error)).lower().rstrip(".")
