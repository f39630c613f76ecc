"""Keep a port open on the router, if the administrator has agreed to that for the network that this computer is in."""

import logging
import os
import random
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Final, Literal, TypeVar

import msgspec
import trio
from msgspec.structs import replace

from folkmoot.engine.transport import Host
from folkmoot.engine.transport.public_dial import OUTSIDE_PORTS
from folkmoot.engine.transport.upnp_router import LEASE_SECONDS, PortLease, UpnpRouter, has_upnp_library
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.home_network import HomeNetwork, find_home_network
from folkmoot.support.system import IS_WINDOWS

log = logging.getLogger("folkmoot.router")

CONSENT_FILE: Final = "router.json"
"""The file in the data folder with the administrator's answer. Backups leave it out, as it is about one network."""
NO_ROUTER: Final = "MOOT_NO_ROUTER"
"""The environment variable that forbids all contact with a router, whatever the administrator has answered."""
_OTHER_PORTS: Final = 3  # How many ports are tried if the usual one is taken.
_RENEW_SECONDS: Final = 300.0
_LOOK_SECONDS: Final = 15.0  # Between checks whether a renewal is due, or this computer is in another network.
_RETRY_SECONDS: Final = (15, 30, 60, 120)  # After the first failures in a row.
_KEPT_FAILURES: Final = 2  # An open port stays advertised through so many failed renewals, since the router keeps it.
_ANSWER_SECONDS: Final = 40.0
_STOP_SECONDS: Final = 5.0

_T = TypeVar("_T")
RouterState = Literal["unasked", "closed", "closing", "unavailable", "away", "asking", "open", "refused", "nested"]


class Consent(msgspec.Struct, frozen=True):
    """The administrator's answer to the question whether the router may be asked to open a port.

    network, router: where it was given, as `HomeNetwork.prefix` and `HomeNetwork.router`.
    port: the first outside port that was opened. It is always preferred, since rolls and invitations contain it.
    spare_port: the port that was last opened in its place. It stays open too, for the same reason.
    """

    open_port: bool
    network: str = ""
    router: str = ""
    port: int = 0
    spare_port: int = 0

    def covers(self, network: HomeNetwork) -> bool:
        """Return whether the router of this network may be asked.

        Many networks have the same addresses, so the router has to be the same one too, if it is known.
        """
        return self.open_port and network.prefix == self.network and self.router in ("", network.router)


class PortMapper:
    """Opens, renews and closes the port, and makes `host` advertise it.

    home: the node's data folder.
    clock: returns the time in ms since 1970. Unlike trio's clock, it advances while the computer sleeps.
    """

    def __init__(self, host: Host, home: Path, clock: Callable[[], int]) -> None:
        self._host = host
        self._clock = clock
        self._path = home / CONSENT_FILE
        self._consent = _load_consent(self._path)
        self._obstacle = _find_obstacle()
        self._router: UpnpRouter | None = None
        self._lease: PortLease | None = None
        self._asked_at = self._renewed_at = self._failures = 0
        self._abandoned_at: int | None = None
        """When a port was given up although the router did not confirm closing it."""
        self._lock = trio.Lock()

    @property
    def state(self) -> RouterState:
        """What the router does for this node. `ReachAnswer.router` explains the values."""
        if self._lease is not None:
            return self._lease.state
        network = self._find_network()
        if self._consent is not None and self._consent.open_port and self._obstacle is None:
            return "asking" if network is not None and self._consent.covers(network) else "away"
        if self._abandoned_at is not None and self._is_within(self._abandoned_at, LEASE_SECONDS):
            return "closing"
        if network is None:
            return "unavailable"
        return "unasked" if self._consent is None else "closed"

    @property
    def address(self) -> str | None:
        """The multiaddr that the router forwards to this node, or None."""
        lease = self._lease
        return f"/ip4/{lease.ip}/tcp/{lease.port}" if lease is not None and lease.state == "open" else None

    @property
    def only_permanent(self) -> bool:
        """Whether the router has refused because it opens no port for a limited time."""
        return self._lease is not None and self._lease.only_permanent

    async def run(self) -> None:
        """Keep the port open until cancelled, and then close it."""
        try:
            while True:
                await self.update()
                is_allowed = self._consent is not None and self._consent.open_port
                with trio.move_on_after(_LOOK_SECONDS if is_allowed else _RENEW_SECONDS):
                    await self._host.addresses_changed.wait()
        finally:
            with trio.CancelScope(deadline=trio.current_time() + _STOP_SECONDS, shield=True):
                await self._release(self._consent)

    async def answer(self, *, open_port: bool) -> None:
        """Save the administrator's answer for the present network, and open or close the port.

        Raise `Refused` if a port is wanted, but there is no router to ask.
        """
        async with self._lock:
            before = self._consent
            network = self._find_network()
            ports = (0, 0) if before is None else (before.port, before.spare_port)
            if not open_port:
                self._save(Consent(False, "", "", *ports))
                return await self._release(before)
            if self._obstacle is not None:
                raise Refused("no-router", self._obstacle)
            if network is None:
                raise Refused(
                    "no-router",
                    "There is no router to ask: this computer is not in a home network, or uses a VPN, or the node does not listen there.",
                )
            if before is None or not before.covers(network):
                await self._release(before)
            self._save(Consent(True, network.prefix, network.router, *ports))
        return await self.update(now=True)

    async def update(self, *, now: bool = False) -> None:
        """Renew the port if that is due, or `now`. Stop advertising it if this computer has left the network."""
        async with self._lock:
            consent = self._consent
            network = self._find_network()
            if consent is None or network is None or not consent.covers(network):
                return await self._release(consent)
            target = (network.ip, self._host.find_listen_port(network.ip) or 0)
            if self._router is None or self._router.target != target:
                self._router = UpnpRouter(*target, self._host.peer)
                self._failures = 0
                self._set_lease(None)
            elif not now and self._is_within(self._asked_at, self._get_delay()):
                return None
            return await self._renew(self._router, consent)

    def _is_within(self, start: int, seconds: float) -> bool:
        return 0 <= self._clock() - start < seconds * 1000

    def _get_delay(self) -> float:
        """Return the seconds between the last request and the next."""
        return _RETRY_SECONDS[self._failures - 1] if 0 < self._failures <= len(_RETRY_SECONDS) else _RENEW_SECONDS

    async def _renew(self, router: UpnpRouter, consent: Consent) -> None:
        started = self._clock()
        if self.address is not None and not self._is_within(self._renewed_at, LEASE_SECONDS):
            self._set_lease(None)  # The computer has slept. This also ends the proof that the port can be reached.
        may_keep = self.address is not None and self._failures < _KEPT_FAILURES
        ports = [
            port for port in (consent.port, consent.spare_port) if port in OUTSIDE_PORTS or port == router.target[1]
        ]
        others = [] if may_keep else random.sample(OUTSIDE_PORTS, _OTHER_PORTS)
        lease = PortLease("refused")
        with trio.move_on_after(_ANSWER_SECONDS):
            lease = await _run_in_thread(partial(router.renew, ports, others))
        self._asked_at = self._clock()
        if lease.state == "open":
            self._renewed_at = started
            self._failures = 0
            self._abandoned_at = None
            if lease.port not in ports:
                is_first = consent.port not in ports
                consent = replace(consent, port=lease.port) if is_first else replace(consent, spare_port=lease.port)
        else:
            self._failures += 1
        if lease.state != "refused" or not may_keep:
            self._set_lease(lease)
        # The system may know the router's hardware address by now, even if it did not at the time of the answer.
        if not consent.router and (network := self._find_network()) is not None and consent.covers(network):
            consent = replace(consent, router=network.router)
        self._save(consent)

    async def _release(self, consent: Consent | None) -> None:
        """Stop advertising the port, and have it closed if this computer is still in the network of `consent`."""
        router = self._router
        self._router = None
        self._set_lease(None)
        if router is None or consent is None:
            return
        is_closed = False
        if (network := self._find_network()) is not None and consent.covers(network):
            with trio.move_on_after(_ANSWER_SECONDS):
                is_closed = await _run_in_thread(router.release)
        if not is_closed:
            self._abandoned_at = self._clock()

    def _set_lease(self, lease: PortLease | None) -> None:
        if lease != self._lease:
            self._lease = lease
            log.info("The router's port: %s", self.address or ("closed" if lease is None else lease.state))
            self._host.announce_mapped([] if self.address is None else [self.address])

    def _find_network(self) -> HomeNetwork | None:
        """Return the home network, if the node listens there and may contact routers at all."""
        network = find_home_network() if self._obstacle is None else None
        return network if network is not None and self._host.find_listen_port(network.ip) else None

    def _save(self, consent: Consent) -> None:
        if consent != self._consent:
            private_files.write(self._path, msgspec.json.encode(consent))
            self._consent = consent


async def _run_in_thread(call: Callable[[], _T]) -> _T:
    """Run a blocking call. If this is cancelled, the thread continues alone, since a router may never answer."""
    return await trio.to_thread.run_sync(call, abandon_on_cancel=True)


def _find_obstacle() -> str | None:
    """Return why this process contacts no router at all, or None."""
    if os.environ.get(NO_ROUTER):
        return f"The node was started with {NO_ROUTER}, so it does not contact a router."
    if IS_WINDOWS:
        return "On Windows, Folkmoot cannot ask the router, so forward a port by hand, or use a gate."
    if not has_upnp_library():
        return "Folkmoot cannot ask the router here, because the library miniupnpc is missing. Forward a port by hand, or use a gate."
    return None


def _load_consent(path: Path) -> Consent | None:
    """Return the saved answer, or None if there is none. A file that cannot be read counts as none."""
    try:
        return msgspec.json.decode(path.read_bytes(), type=Consent)
    except FileNotFoundError:
        return None
    except (OSError, msgspec.DecodeError, UnicodeError) as error:
        log.warning("%s cannot be read, so the router is not asked for a port: %s", path, error)
        return None
