"""Choose a node's ports. If a default port is taken, the node picks a free one, and reuses it at later starts."""

import logging
import random
import socket
from contextlib import suppress
from typing import Final

from msgspec import UNSET

from folkmoot.engine.home.config import API_PORT, PORT, SAVED_PORT_NAMES, STABLE_PORTS, Settings
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.support.systemd_notify import HALL_PORT, list_inherited_sockets

log = logging.getLogger("folkmoot")

_PEERS_FACT, _API_FACT, _HALL_FACT = SAVED_PORT_NAMES
_HTTPS: Final = 443
_ANY_ADDRESS: Final = "/ip4/0.0.0.0/tcp/{}"


class Ports:
    """Chooses the ports of a node when it starts.

    If `settings.toml` names a port, only that one is used, and the node does not start if it is taken. Otherwise the
    node uses the usual port, or any free one if another program has that. Invitations name the port, so it is stored,
    and used again the next time.
    """

    def __init__(self, settings: Settings, store: Store) -> None:
        self._settings = settings
        self._store = store

    def choose_listen_addresses(self) -> tuple[str, ...]:
        """Return the multiaddrs on which to listen for peers: those in the settings, if that option is set.

        Otherwise the node listens on all interfaces, at the port that it used last time or else the default one.
        """
        if self._settings.listen is not UNSET:
            return self._settings.listen
        return (_ANY_ADDRESS.format(self._load_port(_PEERS_FACT, PORT)),)

    def list_fallback_addresses(self) -> tuple[str, ...]:
        """Return the multiaddrs to listen on if the usual ones are taken. Empty if the settings name the addresses."""
        return () if self._settings.listen is not UNSET else (_ANY_ADDRESS.format(0),)

    def save_listen_port(self, addresses: list[str]) -> None:
        """Store the port on which the node listens for peers.

        addresses: its multiaddrs.
        """
        if self._settings.listen is UNSET:
            self._save_port(_PEERS_FACT, PORT, int(addresses[-1].split("/")[4]), "peers reach this node")

    def open_api_socket(self) -> socket.socket:
        """Open the socket of the local API. Raise `Refused` if the port in the settings is taken."""
        from folkmoot.api.server import open_listener

        if self._settings.api_port is not UNSET:
            return open_listener(self._settings.api_port)
        try:
            listener = open_listener(self._load_port(_API_FACT, API_PORT))
        except Refused:
            listener = open_listener(0)
        self._save_port(_API_FACT, API_PORT, listener.getsockname()[1], "the local API answers")
        return listener

    def open_hall_socket(self, ip: str = "") -> socket.socket:
        """Open the public socket on which phones reach the group's pages. Raise `Refused` if its port is taken.

        ip: the only address at which to listen. Empty for all of this computer's.
        """
        from folkmoot.api.server import open_listener as listen

        port = _HTTPS if self._settings.hall_port is UNSET else self._settings.hall_port
        return listen(port, "hall_port", ip or "0.0.0.0")  # Phones connect from other computers.

    @property
    def local_port(self) -> int:
        """The localhost port at which the node serves its web pages to browsers on this computer."""
        return self._load_port(_HALL_FACT, HALL_PORT)

    def open_local_sockets(self, *, secure: bool, used: bool) -> list[socket.socket]:
        """Open the localhost sockets for this computer's own browser. Raise `Refused` if the port is taken.

        secure: whether there is a TLS certificate. The setting `hall_port` then names the public port, and not this
            one.
        used: whether people already open the pages at this port, so that browsers may store keys for it. There is then
            no fallback to another port, since the program that has taken this one would be given the keys.
        """
        if not secure and self._settings.hall_port is not UNSET:
            return _open_on_localhost(self._settings.hall_port)
        port = self.local_port
        try:
            return _open_on_localhost(port)
        except Refused as refusal:
            if used and port != self._settings.hall_port:  # Otherwise our own public socket has the port.
                raise Refused(
                    "hall-taken",
                    f"Another program on this computer uses http://localhost:{port}, where the council's pages should be. Do not type your 24 recovery words there. Stop that program, and the pages will come back by themselves.",
                ) from refusal
        sockets = _open_on_free_port()
        self._save_port(_HALL_FACT, HALL_PORT, sockets[0].getsockname()[1], "the pages for members are")
        return sockets

    def _load_port(self, name: str, default: int) -> int:
        return int(self._store.load_fact(name) or default)

    def _save_port(self, name: str, default: int, port: int, purpose: str) -> None:
        if port != self._load_port(name, default):
            log.warning(
                "Port %d is taken by another program: %s on port %d from now on.",
                self._load_port(name, default),
                purpose,
                port,
            )
            self._store.save_fact(name, b"%d" % port)


def _open_on_free_port() -> list[socket.socket]:
    """Open sockets on a free port that the system does not use for outgoing connections, if possible.

    Otherwise such a connection could take the port before the node's next start.
    """
    for port in random.sample(STABLE_PORTS, 100):
        with suppress(Refused):
            return _open_on_localhost(port)
    return _open_on_localhost(0)


def _open_on_localhost(port: int) -> list[socket.socket]:
    """Return the sockets that systemd holds for `port`, or else open them. Raise `Refused` if the port is taken.

    port: 0 for any free one.
    """
    from folkmoot.api.server import open_local_listeners

    return (list_inherited_sockets(port) if port else []) or open_local_listeners(port)
