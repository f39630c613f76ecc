"""PeerIds and addresses as people write them, without libp2p.

An address is a multiaddr such as `/ip4/192.0.2.7/tcp/4001/p2p/12D3KooW...`: where a node listens, and whose key must
answer there. This module also looks up names, and tells which addresses are this computer's.
"""

import errno
import re
import socket
from collections.abc import Iterable
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv6Address, IPv6Network, ip_address

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key, parse_node_key

PeerKey = bytes
"""A node's Ed25519 public key, 32 bytes. Its PeerId is derived from this key."""

_DNS_KINDS = ("dns", "dns4", "dns6")
_MAX_LENGTH = 512
# The endings of host names that only the local network resolves.
_LOCAL_DOMAINS = (".local", ".localhost", ".localdomain", ".lan", ".home", ".home.arpa", ".internal", ".fritz.box")
# IPv6-only networks reach IPv4 hosts through these addresses, which end with the IPv4 address (RFC 6052).
_NAT64_PREFIX = IPv6Network("64:ff9b::/96")
_GLOBAL_UNICAST = IPv6Network("2000::/3")
# The name of a network interface, after an address that is valid only on its network.
_ZONE = re.compile("[A-Za-z0-9_.-]*")


@dataclass(frozen=True, slots=True)
class Address:
    """The address of a node: `host` is an IP address or a name, `peer` the node's key if the address contains it."""

    kind: str
    host: str
    port: int
    peer: PeerKey | None

    def __str__(self) -> str:
        suffix = f"/p2p/{format_node_key(self.peer)}" if self.peer is not None else ""
        return f"/{self.kind}/{self.host}/tcp/{self.port}{suffix}"


def resolve_name(name: str) -> list[str]:
    """Return the IP addresses of a host name. Raise `OSError` if there are none. This blocks."""
    return sorted({str(info[4][0]) for info in socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)})


def find_local_ip(addresses: Iterable[str]) -> str:
    """Return the IP address at which other computers in its network reach a node, or an empty text.

    addresses: the node's own multiaddrs.
    """
    ips = [ip_address(parse_address(address).host) for address in addresses if address.startswith("/ip4/")]
    return next((str(ip) for ip in ips if ip.is_private and not ip.is_loopback and not ip.is_unspecified), "")


def is_public_ip(text: str) -> bool:
    """Return whether an IP address is one on the internet, and not of this computer or a private network.

    IPv6 addresses that stand for an IPv4 address are judged by that one.
    """
    ip = unwrap_ip(text)
    return ip.is_global and not ip.is_multicast and (ip.version == 4 or ip in _GLOBAL_UNICAST)


def unwrap_ip(text: str) -> IPv4Address | IPv6Address:
    """Parse an IP address. For an IPv6 address that stands for an IPv4 address, return that one."""
    ip = ip_address(text.partition("%")[0])
    if isinstance(ip, IPv6Address):
        return ip.ipv4_mapped or ip.sixtofour or (IPv4Address(ip.packed[-4:]) if ip in _NAT64_PREFIX else None) or ip
    return ip


def is_public_address(text: str) -> bool:
    """Return whether a multiaddr has a public IP address or a host name on the internet. An invalid one has neither.

    Nothing is looked up, so a firewall may still block it.
    """
    try:
        address = parse_address(text)
    except Malformed:
        return False
    if address.kind not in _DNS_KINDS:
        return is_public_ip(address.host)
    name = address.host.lower().removesuffix(".")
    return "." in name and not name.endswith(_LOCAL_DOMAINS) and not name.rpartition(".")[2].isdigit()


def name_hosts(addresses: Iterable[str], *, rests: bool = False) -> set[str]:
    """Return the public names and IP addresses of the computer behind a node's multiaddrs.

    Private addresses repeat in every household, so they name none.

    rests: whether the node is a hosted council. Each of those has a subdomain of its server's name. A name that a
        gateway lends looks the same, but leads to a separate computer.
    """
    hosts = set()
    for address in map(parse_address, filter(is_public_address, addresses)):
        name = address.host.lower().removesuffix(".")
        hosts.add(name.partition(".")[2] if rests and address.kind in _DNS_KINDS and name.count(".") > 1 else name)
    return hosts


def is_local_only(addresses: Iterable[str]) -> bool:
    """Return whether none of these multiaddrs can be expected to work from another network.

    IPv6 addresses do not count: most computers at home have a public one, but their routers block connections to it.
    """
    return not any(is_public_address(text) and not text.startswith("/ip6/") for text in addresses)


def is_own_ip(ip: str) -> bool:
    """Return whether an IP address belongs to this computer, so that a program can listen there. Nothing is sent."""
    family = socket.AF_INET6 if ":" in ip else socket.AF_INET
    with socket.socket(family, socket.SOCK_STREAM) as probe:
        try:
            probe.bind((ip, 0))
        except OSError as error:
            return error.errno != errno.EADDRNOTAVAIL
    return True


def peer_id_text(key: PeerKey) -> str:
    """Return the PeerId of a node, such as `12D3KooW...`, given its public key."""
    return format_node_key(key)


def parse_address(text: str) -> Address:
    """Parse `/ip4|ip6|dns|dns4|dns6/HOST/tcp/PORT[/p2p/PEERID]`. Raise `Malformed` with the reason if it is wrong."""
    parts = text.split("/")
    if len(text) > _MAX_LENGTH or len(parts) not in (5, 7) or parts[0] or parts[3] != "tcp":
        raise _build_error(text, "an address looks like /ip4/192.0.2.7/tcp/4001/p2p/12D3KooW...")
    kind = parts[1]
    host = parts[2]
    port_text = parts[4]
    if not (port_text.isascii() and port_text.isdigit() and len(port_text) <= 5 and int(port_text) <= 65535):
        raise _build_error(text, "a port is a number from 0 to 65535")
    try:
        if kind == "ip4":
            host = str(IPv4Address(host))
        elif kind == "ip6":
            host = str(IPv6Address(host))
            if not _ZONE.fullmatch(host.partition("%")[2]):
                raise ValueError(host)
        elif kind not in _DNS_KINDS:
            raise _build_error(text, f"it has to start with /ip4, /ip6 or /dns, not /{kind[:20]}")
        elif not _is_host_name(host):
            raise _build_error(text, f"{host[:60]!r} is not a valid host name")
    except ValueError:
        raise _build_error(text, f"{host[:60]!r} is not an {kind} address") from None
    peer = None
    if len(parts) == 7:
        if parts[5] != "p2p":
            raise _build_error(text, "only /p2p/PEERID can follow the port")
        peer = parse_node_key(parts[6])
    return Address(kind, host, int(port_text), peer)


def _is_host_name(host: str) -> bool:
    labels = host.removesuffix(".").split(".")
    return len(host) <= 253 and all(
        label.isascii() and label.replace("-", "a").replace("_", "a").isalnum() and len(label) <= 63 for label in labels
    )


def _build_error(text: str, reason: str) -> Malformed:
    return Malformed("address", f"{text[:80]!r} is not a node's address: {reason}.")
