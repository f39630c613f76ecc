"""Choose the IP address at which phones in the local network open a demonstration.

A real council must not use one: phones store their keys under the address, which the router may give to someone else.
"""

from ipaddress import IPv4Address

from folkmoot.errors import Refused
from folkmoot.support.home_network import find_home_network
from folkmoot.support.peer_addresses import is_own_ip

_ADVICE = "Look up its address in the Wi-Fi settings, and add it like this: make demo ARGS=--wifi=192.168.1.20 (or: moot demo --wifi=192.168.1.20)."


def choose_wifi_ip(typed: str) -> str:
    """Return a private IPv4 address of this computer, or raise `Refused`.

    typed: the address that the user gave, or empty to look it up.
    """
    if not typed:
        network = find_home_network()
        if network is None:
            raise Refused("demo-wifi", f"The demo did not find this computer's local network. {_ADVICE}")
        return network.ip
    if not _is_private_ipv4(typed) or not is_own_ip(typed):
        raise Refused("demo-wifi", f"{typed!r} is not a private IPv4 address of this computer. {_ADVICE}")
    return typed


def _is_private_ipv4(text: str) -> bool:
    try:
        ip = IPv4Address(text)
    except ValueError:
        return False
    return ip.is_private and not ip.is_unspecified and not ip.is_reserved
