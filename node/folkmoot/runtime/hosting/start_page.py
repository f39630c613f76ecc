"""Serve the page on which visitors start a new council, at the main domain of a server that hosts councils."""

import os
import socket
from typing import Final, Protocol

import trio

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.api.server import serve as serve_http
from folkmoot.api.token_auth import Application
from folkmoot.engine.context import HostInterface
from folkmoot.runtime.gateway.phone_connection import PhoneConnection, PhoneListener
from folkmoot.runtime.hosting.room_certificate import RoomCertificate
from folkmoot.support.isolated_tasks import FaultCounter

_MAX_CONNECTIONS: Final = 256
_MAX_PER_CLIENT_TOKEN: Final = 32


class Administration(HostInterface, Protocol):
    """Interface of the actions for a host's administrator, such as closing a council.

    `folkmoot.runtime.hosting.administration.HostAdministration` implements it.
    """

    def find_time_without_jump(self) -> int | None:
        """Return what the clock would show without an unconfirmed jump ahead, or None if there is no such jump."""

    def is_clock_confirmed(self) -> bool:
        """Return whether the administrator has confirmed the clock recently, and it has not jumped since."""

    def is_clock_right(self) -> bool:
        """Return whether this computer's clock can be trusted: there is no unconfirmed jump back or ahead.

        Hosted councils are deleted after a time without use, and a wrong clock must not cause that.
        """

    async def run(self) -> None:
        """Regularly save the time, apply a renewed certificate and delete expired hosted councils, until cancelled.

        The saved time reveals a clock that is set back.
        """


class StartPage:
    """Serves the page on which people start a council, and a notice for hosted councils that are not available.

    application: the web application with these pages.
    """

    def __init__(
        self,
        application: Application,
        certificate: RoomCertificate,
        administration: Administration,
        faults: FaultCounter,
    ) -> None:
        self.administration: Final = administration
        self._application = application
        self._certificate = certificate
        self._faults = faults
        self._phone_sender, self._phones = trio.open_memory_channel[PhoneConnection](0)

    async def accept_phone(self, phone: trio.SocketStream, token: str, received: bytes) -> None:
        """Take over a phone's connection, and queue it for the web server of the start page.

        token: the phone's client token (a text that stands for its IP address).
        received: the bytes that were already read from its connection.
        """
        duplicate = socket.socket(fileno=os.dup(phone.socket.fileno()))  # The gateway closes the original.
        await self._phone_sender.send(
            PhoneConnection(trio.SocketStream(trio.socket.from_stdlib_socket(duplicate)), token, received)
        )

    async def serve(self) -> None:
        """Serve the page on which people start a council to the connections from `accept_phone`, until cancelled.

        This first waits until the server has a TLS certificate.
        """
        await self._certificate.wait_until_present()
        assert self._certificate.context is not None
        limits = ConnectionLimits(_MAX_CONNECTIONS, _MAX_PER_CLIENT_TOKEN)
        listener = PhoneListener(self._phones.clone())
        await serve_http(
            self._application, listener, self._faults, certificate=self._certificate.context, limits=limits
        )
