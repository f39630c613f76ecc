"""Ask the router of a home network to forward one port to this computer, with UPnP.

This is the only module that contacts a router. Its calls block for up to several seconds, so they run in a thread.
"""

import hashlib
import logging
import threading
from collections.abc import Sequence
from importlib.metadata import version
from importlib.util import find_spec
from ipaddress import IPv4Address
from typing import Any, Final, Literal, NamedTuple

from folkmoot.support.peer_addresses import is_public_ip

log = logging.getLogger("folkmoot.router")

LEASE_SECONDS: Final = 3600
"""How long the router keeps the port open if this node does not renew it, for example after a power cut."""
_SEARCH_MS: Final = 2000
_LOCK_SECONDS: Final = 10.0
# The texts that miniupnpc raises for UPnP's errors 724 and 725.
_SAME_PORT: Final = "SamePortValuesRequired"
_ONLY_PERMANENT: Final = "OnlyPermanentLeasesSupported"


class PortLease(NamedTuple):
    """The router's answer to a request for a port.

    state: `open`; `refused` if no router answered, or it opened no port; `nested` if it has no public address.
    ip, port: the address at which it accepts connections, if the port is open.
    only_permanent: whether it refused because it opens no port for a limited time.
    """

    state: Literal["open", "refused", "nested"]
    ip: str = ""
    port: int = 0
    only_permanent: bool = False


class UpnpRouter:
    """The router of the network in which this computer has the address `ip`. Nothing is sent before `renew`.

    port: the node's own port, to which connections are forwarded.
    owner: the node's key. Entries are named after its hash, so that the node recognises those for an earlier address.
    """

    def __init__(self, ip: str, port: int, owner: bytes) -> None:
        self.target: Final = (ip, port)
        self._name = f"Folkmoot {hashlib.sha256(owner).hexdigest()[:8]}"
        self._device: Any = None
        self._opened_ports: set[int] = set()
        self._errors: set[str] = set()  # Why ports were refused in the latest request.
        self._lock = threading.Lock()  # A call that took too long may still be running.

    def renew(self, ports: Sequence[int], other_ports: Sequence[int]) -> PortLease:
        """Open or renew all outside `ports` that the router does not forward to someone else, and return the first.

        other_ports: the ports to try, until one opens, if none of `ports` does. A router that demands the same port
            on both sides is then asked for the node's own.
        """
        if not self._lock.acquire(timeout=_LOCK_SECONDS):
            return PortLease("refused")
        try:
            if self._device is not None and (lease := self._request(ports, ())).state == "open":
                return lease
            # A router that has restarted may answer at another address.
            self._device = self._discover()
            return PortLease("refused") if self._device is None else self._request(ports, other_ports)
        finally:
            self._lock.release()

    def release(self) -> bool:
        """Close this node's ports, and return whether the router confirmed it.
        Otherwise their leases end by themselves.
        """
        if not self._lock.acquire(timeout=_LOCK_SECONDS):
            return False
        try:
            if self._opened_ports and self._device is None:
                self._device = self._discover()
            self._opened_ports = {port for port in self._opened_ports if self._device is None or not self._close(port)}
            return not self._opened_ports
        finally:
            self._lock.release()

    def _discover(self) -> Any:
        import miniupnpc  # type: ignore[import-not-found]  # a C extension without stubs

        device = miniupnpc.UPnP(multicastif=self.target[0], minissdpdsocket="", discoverdelay=_SEARCH_MS)
        try:
            device.discover()
            device.selectigd()
        except Exception as error:  # noqa: BLE001  # miniupnpc raises only this class, with "Success" if none answers
            log.info("No router answered to UPnP: %r", error)
            return None
        # An answer can name any server. One that is reached through another interface is not this network's router.
        return device if device.lanaddr == self.target[0] else None

    def _request(self, ports: Sequence[int], other_ports: Sequence[int]) -> PortLease:
        try:
            ip = self._device.externalipaddress()
        except Exception as error:  # noqa: BLE001  # miniupnpc raises only this class
            log.info("The router did not tell its address: %r", error)
            return PortLease("refused")
        if not is_outside_ip(ip):
            return PortLease("nested")
        self._errors.clear()
        opened = [port for port in ports if self._open(port)]
        port = opened[0] if opened else next(filter(self._open, other_ports), None)
        if port is None and _SAME_PORT in self._errors and self._open(self.target[1]):
            port = self.target[1]
        if port is None:
            return PortLease("refused", only_permanent=_ONLY_PERMANENT in self._errors)
        return PortLease("open", ip, port)

    def _open(self, port: int) -> bool:
        try:
            # Routers let a second node on this computer overwrite the entry of the first, so look before asking.
            entry = self._device.getspecificportmapping(port, "TCP")
            if entry is not None and entry[:2] != self.target:
                if entry[2] != self._name:
                    return False
                self._opened_ports.add(port)  # Many routers let only the earlier address delete it.
                self._device.deleteportmapping(port, "TCP")
            self._device.addportmapping(port, "TCP", *self.target, self._name, "", LEASE_SECONDS)
        except Exception as error:  # noqa: BLE001  # miniupnpc raises only this class
            log.info("The router did not open port %d: %r", port, error)
            self._errors.add(str(error))
            return False
        self._opened_ports.add(port)
        return True

    def _close(self, port: int) -> bool:
        try:
            entry = self._device.getspecificportmapping(port, "TCP")
            if entry is None:  # The library also returns this if the router does not answer.
                return False
            if entry[:2] == self.target or entry[2] == self._name:
                self._device.deleteportmapping(port, "TCP")
        except Exception as error:  # noqa: BLE001  # miniupnpc raises only this class
            log.info("The router did not close port %d: %r", port, error)
            return False
        return True


def has_upnp_library() -> bool:
    """Return whether `miniupnpc` is installed. On the newest Python it is missing, or only an empty stand-in."""
    return find_spec("miniupnpc") is not None and not version("miniupnpc").endswith("+empty")


def is_outside_ip(text: str) -> bool:
    """Return whether the text that a router gave as its outside address is a public IPv4 address."""
    try:
        return is_public_ip(str(IPv4Address(text)))
    except ValueError:
        return False
