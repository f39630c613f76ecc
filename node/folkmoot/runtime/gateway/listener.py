"""Accept phones' connections at a gateway: open its ports, and limit the connections that have sent nothing yet."""

import contextlib
import errno
import socket
from collections.abc import Awaitable, Callable, Iterator
from typing import Final

import trio

from folkmoot.engine.transport.connection_limits import ConnectionAdmission
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.client_tokens import ClientTokens
from folkmoot.support.forks import withhold_socket
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.support.system import reserve_address
from folkmoot_protocol.time_units import DAY_SECONDS

_MAX_SILENT: Final = 1024
"""The maximum number of phones connected to the gateway that have not yet sent which hall they want.

A gateway is a public server through which phones reach halls, the web servers of groups.
"""


class PhoneAcceptor:
    """Accepts the connections of phones at a gateway.

    Each connection gets a client token that stands for its IP address. The tokens change every day.
    """

    def __init__(self) -> None:
        self._tokens = ClientTokens()
        self._admission = ConnectionAdmission(
            most=0, most_strangers=0, most_per_address=0, most_at_door=_MAX_SILENT, clock=trio.current_time
        )

    async def serve(
        self,
        ward: IsolatedNursery,
        sockets: list[socket.socket],
        answer: Callable[[trio.SocketStream, str], Awaitable[None]],
    ) -> None:
        """Call `answer` with each new connection and its client token, until cancelled.

        The token is a pseudonym for the client's IP address. An error in one connection does not affect the others.

        ward: runs the tasks.
        sockets: the listening sockets.
        """

        async def handle(phone: trio.SocketStream) -> None:
            try:
                token = self._tokens.get_token(phone.socket.getpeername()[0])
            except OSError:
                return  # The phone has already disconnected.
            with ward.isolate("a phone"), contextlib.suppress(trio.BrokenResourceError, trio.ClosedResourceError):
                await answer(phone, token)

        if sockets:
            await trio.serve_listeners(
                handle, [trio.SocketListener(trio.socket.from_stdlib_socket(sock)) for sock in sockets]
            )

    @contextlib.contextmanager
    def track_silent_phone(self, phone: trio.SocketStream, token: str) -> Iterator[None]:
        """Context manager: count a connection as silent until it has sent the host name that it wants.

        If there are too many silent connections, the client with the most of them loses its oldest.

        token: the phone's client token, a pseudonym for its IP address.
        """
        with trio.CancelScope() as scope:
            self._admission.add_handshake(phone, token, scope.cancel)
            try:
                yield
            finally:
                self._admission.remove_handshake(phone)

    async def renew_tokens_daily(self) -> None:
        """Replace the pseudonyms (client tokens) that stand for phones' IP addresses every day, until cancelled.

        Old tokens can then no longer be linked to an address.
        """
        while True:
            await trio.sleep(DAY_SECONDS)
            self._tokens.renew()


def open_listening_sockets(host: str, port: int) -> list[socket.socket]:
    """Return a list with one socket that listens at `host` and `port`, or `[]` if that IP version is unavailable.

    Raises `Refused` if the address cannot be used.
    """
    try:
        listener = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_STREAM)
    except OSError as error:
        if error.errno != errno.EAFNOSUPPORT:
            raise
        return []
    try:
        reserve_address(listener)
        if ":" in host:
            listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        listener.bind((host, port))
        listener.listen(1024)
        listener.setblocking(False)
    except OSError as error:
        listener.close()
        if error.errno == errno.EADDRNOTAVAIL and ":" in host:
            return []
        raise Refused(
            "gate-port",
            f"The gate cannot use port {port} ({error.strerror}), so phones cannot connect. Check whether another program is using it. If not, allow the node to use it, as root: moot service gate DOMAIN",
        ) from error
    withhold_socket(listener)
    return [listener]
