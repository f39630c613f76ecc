"""Find out which local network this computer is in, without sending anything."""

import socket
import struct
from contextlib import suppress
from ipaddress import IPv4Address, IPv4Network, ip_address, ip_network
from pathlib import Path
from typing import Final, NamedTuple

import ifaddr

_TABLES: Final = Path("/proc/net")
_NO_HARDWARE: Final = "00:00:00:00:00:00"
_TUNNELS: Final = ("tun", "tap", "wg", "ppp")
"""How the names of the interfaces of VPNs usually begin on Linux."""


class HomeNetwork(NamedTuple):
    """The private IPv4 network through which this computer reaches the internet.

    ip: this computer's address in it.
    router: the hardware address of the router. Empty if the system does not tell it, or has not learned it yet.
    """

    ip: str
    router: str

    @property
    def prefix(self) -> str:
        """The /24 network of `ip`, such as `192.168.1.0/24`."""
        return str(IPv4Network((self.ip, 24), strict=False))


def find_home_network() -> HomeNetwork | None:
    """Return the network of the default route, or None if there is none, or if it is public or a VPN's.

    On macOS, return the first private network on a cable or Wi-Fi.
    """
    try:
        route = find_default_route((_TABLES / "route").read_text())
    except OSError:  # Only Linux has the tables. macOS calls its real adapters en0, en1 and so on.
        return next((HomeNetwork(ip, "") for name, ip in _list_private_ips() if name.startswith("en")), None)
    if route is None or route[0].startswith(_TUNNELS):
        return None
    interface, gateway = route
    router = ""
    with suppress(OSError):
        router = find_hardware_address((_TABLES / "arp").read_text(), interface, gateway)
    return next((HomeNetwork(ip, router) for name, ip in _list_private_ips() if name == interface), None)


def can_identify_router() -> bool:
    """Return whether this system tells the router's hardware address, by which networks
    with the same addresses differ.
    """
    return (_TABLES / "arp").exists()


def find_default_route(table: str) -> tuple[str, str] | None:
    """Return the interface and the gateway of the preferred default route in the text of `/proc/net/route`, or None."""
    rows = [line.split() for line in table.splitlines()[1:]]
    defaults = [row for row in rows if row[1] == row[7] == "00000000" != row[2]]
    if not defaults:
        return None
    row = min(defaults, key=lambda row: int(row[6]))
    return row[0], socket.inet_ntoa(struct.pack("=I", int(row[2], 16)))


def find_hardware_address(table: str, interface: str, ip: str) -> str:
    """Return the hardware address of a neighbour in the text of `/proc/net/arp`. Empty if it is not known."""
    rows = [line.split() for line in table.splitlines()[1:]]
    return next((row[3] for row in rows if (row[0], row[5]) == (ip, interface) and row[3] != _NO_HARDWARE), "")


def _list_private_ips() -> list[tuple[str, str]]:
    """List this computer's private IPv4 addresses, as `(interface, address)`."""
    ips = [
        (adapter.name, IPv4Address(entry.ip))
        for adapter in ifaddr.get_adapters()
        for entry in adapter.ips
        if isinstance(entry.ip, str)
    ]
    return [(name, str(ip)) for name, ip in ips if ip.is_private and not ip.is_loopback and not ip.is_link_local]


def is_neighbour(ip: str) -> bool:
    """Return whether an IP address is in a network to which this computer is attached, with no router in between."""
    target = ip_address(ip)
    for adapter in ifaddr.get_adapters():
        for entry in adapter.ips:
            own = ip_address((entry.ip if isinstance(entry.ip, str) else entry.ip[0]).partition("%")[0])
            length = entry.network_prefix if own.version == 4 else min(64, entry.network_prefix)
            if target in ip_network((own, length), strict=False):
                return True
    return False
