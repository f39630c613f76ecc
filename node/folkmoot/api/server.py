"""Serve an ASGI app, such as the local API or the web pages, with Hypercorn on Trio, by default on 127.0.0.1."""

import contextlib
import errno
import logging
import socket
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Final, cast

import trio

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.api.token_auth import Application
from folkmoot.errors import Refused
from folkmoot.support.forks import withhold_socket
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.system import reserve_address

if TYPE_CHECKING:
    import ssl

    from hypercorn.typing import Framework

HOST = "127.0.0.1"
LOCAL_HOSTS: Final = (HOST, "::1")
"""The addresses at which browsers look for `localhost`, usually in the reverse order."""
_BACKLOG = 64
_TLS_FIRST_BYTE: Final = b"\x16"
"""The first byte of every TLS connection (RFC 8446, 5.1), and of no HTTP connection."""
_TLS_TIMEOUT: Final = 20.0
"""The time that a connection has to complete the TLS handshake, in seconds."""
_MAX_REQUEST_HEAD: Final = 1 << 14


def open_listener(port: int, setting: str = "api_port", host: str = HOST) -> socket.socket:
    """Open a listening TCP socket, by default on 127.0.0.1. Raises `Refused` if the port cannot be used.

    port: 0 for any free port.
    setting: the name of the port's setting in `settings.toml`, for the error message.
    """
    listener = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_STREAM)
    try:
        reserve_address(listener)
        listener.bind((host, port))
        listener.listen(_BACKLOG)
        listener.setblocking(False)
    except OSError as error:
        listener.close()
        if error.errno == errno.EADDRINUSE:
            raise Refused(
                "port-busy",
                f"Another program uses port {port}. Stop it, or set {setting} in settings.toml "
                "to another number (0 for any free port).",
            ) from error
        if error.errno == errno.EACCES and port < 1024:
            raise Refused(
                "port",
                f"The node is not allowed to listen on port {port}. Set {setting} in settings.toml "
                "to a number above 1023.",
            ) from error
        raise Refused("port", f"The node cannot listen on port {port} ({setting}): {error.strerror}.") from error
    withhold_socket(listener)
    return listener


def open_local_listeners(port: int) -> list[socket.socket]:
    """Open sockets for the pages on the same port at every address that `localhost` has.

    Raise `Refused` if another program has the port at one of these addresses, since browsers could reach that program
    instead.

    port: 0 for any free one.
    """
    while True:
        opened = [open_listener(port, "hall_port")]
        try:
            for host in filter(_has_address, LOCAL_HOSTS[1:]):
                opened.append(open_listener(opened[0].getsockname()[1], "hall_port", host))
        except Refused:
            opened.pop().close()
            if port:
                raise
        else:
            return opened


def _has_address(host: str) -> bool:
    """Return whether this computer has the IPv6 address `host`. Some computers have none at all."""
    try:
        with socket.socket(socket.AF_INET6, socket.SOCK_STREAM) as probe:
            probe.bind((host, 0))
    except OSError:
        return False
    return True


async def serve(
    app: Application,
    listener: "socket.socket | trio.abc.Listener[Any]",
    faults: FaultCounter | None = None,
    *,
    certificate: "ssl.SSLContext | None" = None,
    unprotected: Callable[[bytes], bytes] = lambda _: b"",
    limits: ConnectionLimits | None = None,
    task_status: trio.TaskStatus[int] = trio.TASK_STATUS_IGNORED,
) -> None:
    """Serve the ASGI application `app` on `listener` until cancelled.

    listener: a socket, or a Trio listener whose streams have a `socket`. This function takes it over and closes it.
    faults: counts unexpected errors. An error on one connection ends only that connection.
    certificate: the TLS context; None for plain HTTP.
    unprotected: takes a plain HTTP request that arrived although TLS is required, and returns the whole response.
    limits: connections that get no slot in it are closed at once. Each request has its connection's slot in
        `state["seat"]`.
    task_status: receives the port number, or 0 for a Trio listener.
    """
    from hypercorn.config import Config
    from hypercorn.trio.worker_context import WorkerContext
    from hypercorn.utils import wrap_app

    from folkmoot.api.hypercorn_patches import Connection, apply_patches

    apply_patches()
    config = Config()
    config.errorlog = logging.getLogger(__name__)
    config.accesslog = None
    config.include_server_header = False
    config.ssl_handshake_timeout = _TLS_TIMEOUT
    config.keep_alive_timeout = 0  # `Connection` has its own timeout.
    wrapped = wrap_app(cast("Framework", app), config.wsgi_max_body_size, "asgi")
    context = WorkerContext(None)
    connections: set[trio.SocketStream] = set()

    async def handle(connection: trio.SocketStream) -> None:
        with contextlib.ExitStack() as stack:
            slot = None
            if limits is not None:
                try:
                    address = connection.socket.getpeername()[0]
                except OSError:
                    return  # The client has already disconnected.
                slot = stack.enter_context(limits.reserve_slot(address))
                if slot is None:
                    return
                stack.enter_context(slot.cancel_scope)
            withhold_socket(connection.socket)
            connections.add(connection)
            stack.callback(connections.remove, connection)
            with isolated.isolate("a connection of a program or a browser"):
                stream: trio.abc.Stream = connection
                if certificate is not None:
                    if not await _is_tls(connection, unprotected):
                        return
                    stream = trio.SSLStream(connection, certificate, server_side=True, https_compatible=True)
                await Connection(wrapped, config, context, stream, {} if slot is None else {"seat": slot})

    port = 0
    listeners = [listener]
    if isinstance(listener, socket.socket):
        port = listener.getsockname()[1]
        listeners = [trio.SocketListener(trio.socket.from_stdlib_socket(listener))]
    async with trio.open_nursery() as nursery:
        isolated = IsolatedNursery(nursery, "api", faults)
        await nursery.start(trio.serve_listeners, handle, listeners)
        task_status.started(port)
        try:
            await trio.sleep_forever()
        finally:
            # Hypercorn's writes cannot be cancelled. Without this, a client that does not read would keep the node from
            # stopping.
            for connection in connections:
                with contextlib.suppress(OSError):  # The client may have disconnected already.
                    connection.socket.shutdown(socket.SHUT_RDWR)


async def _is_tls(connection: trio.SocketStream, unprotected: Callable[[bytes], bytes]) -> bool:
    """Return whether a connection starts with a TLS handshake.

    A plain HTTP request is answered with `unprotected(request)`. The connection is of no further use then.
    """
    with trio.move_on_after(_TLS_TIMEOUT), contextlib.suppress(OSError, trio.BrokenResourceError):
        first_byte = await connection.socket.recv(1, socket.MSG_PEEK)
        if first_byte in (_TLS_FIRST_BYTE, b""):
            return first_byte == _TLS_FIRST_BYTE
        request = b""
        while b"\r\n\r\n" not in request and len(request) < _MAX_REQUEST_HEAD:
            if not (chunk := await connection.receive_some(_MAX_REQUEST_HEAD)):
                break
            request += chunk
        await connection.send_all(unprotected(request))
        await connection.send_eof()
        # Read everything first, because closing a connection with unread data discards the response.
        while await connection.receive_some(_MAX_REQUEST_HEAD):
            pass
    return False
