"""Relay bytes between a phone and a hall on a gateway, the public server that connects them.

The module also defines the protocol ids and the prefix with which a gateway and a hall set up such a connection.
"""

import socket
from collections.abc import Awaitable, Callable
from typing import Final

import trio

GATEWAY_PROTOCOL: Final = "/folkmoot/gate/1"
"""The protocol of the requests that halls send to a gateway, such as for a name.

A gateway is a public server through which phones reach halls, the web servers of groups.
"""
PHONE_PROTOCOL: Final = "/folkmoot/phone/1"
"""Protocol with which a gateway notifies a hall that a phone is waiting.

A gateway is a public server through which phones reach halls, the web servers of groups.
"""
CALL_PREFIX: Final = b"moot1"
"""First bytes of a connection that a hall opens to the gateway for one waiting phone.

A connection from a phone itself starts with 0x16, as TLS does. A gateway is a public server through which phones reach
halls, the web servers of groups.
"""
TICKET_BYTES: Final = 16
"""Length, in bytes, of the random number that identifies a waiting phone.

A hall, which is a group's web server, sends it after `CALL_PREFIX` when it connects to the gateway for that phone.
"""
_CHUNK_BYTES: Final = 64 * 1024
_CLOSING_SECONDS: Final = 5.0
"""Seconds for which one side can still send after the other has finished."""
_USER_TIMEOUT_MS: Final = 60_000
"""Milliseconds after which a connection is closed if the other side acknowledges no data."""


async def relay_both_ways(
    phone: trio.SocketStream, hall: trio.SocketStream, count: Callable[[int], Awaitable[None]]
) -> None:
    """Relay bytes between a phone and its hall until both sides have finished.

    When one has finished, the other can still send for a few seconds.

    count: called with the size of each chunk. It can wait in order to limit the bandwidth.
    """
    async with trio.open_nursery() as nursery:

        async def pump(source: trio.SocketStream, target: trio.SocketStream) -> None:
            try:
                while chunk := await source.receive_some(_CHUNK_BYTES):
                    await count(len(chunk))
                    await target.send_all(chunk)
                await target.send_eof()
            except (trio.BrokenResourceError, trio.ClosedResourceError):
                nursery.cancel_scope.cancel()
            nursery.cancel_scope.deadline = min(nursery.cancel_scope.deadline, trio.current_time() + _CLOSING_SECONDS)

        nursery.start_soon(pump, phone, hall)
        nursery.start_soon(pump, hall, phone)


def enable_keepalive(stream: trio.SocketStream, idle_seconds: int) -> None:
    """Turn on TCP keepalive, which notices a lost connection, and keeps routers from dropping a silent one.

    idle_seconds: seconds without traffic before the first probe.
    """
    for level, option, value in (
        (socket.SOL_SOCKET, "SO_KEEPALIVE", 1),
        (socket.IPPROTO_TCP, "TCP_KEEPIDLE", idle_seconds),
        (socket.IPPROTO_TCP, "TCP_KEEPALIVE", idle_seconds),  # The same option on macOS.
        (socket.IPPROTO_TCP, "TCP_USER_TIMEOUT", _USER_TIMEOUT_MS),
    ):
        if hasattr(socket, option):
            stream.setsockopt(level, getattr(socket, option), value)
