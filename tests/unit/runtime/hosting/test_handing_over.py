"""Tests: how a server with hosted councils passes the connections of phones to the process of their council."""

import socket

import pytest
import trio
import trio.testing

from folkmoot.runtime.hosting.messages import MAX_MESSAGE_BYTES, create_socket_pair
from folkmoot.runtime.hosting.rooms import RoomProcessHandle


@pytest.mark.trio
async def test_simultaneous_connections_are_all_handed_over() -> None:
    ours, theirs = create_socket_pair()
    ours.setblocking(False)
    theirs.setblocking(False)
    room, phones, hello = RoomProcessHandle(ours), 60, bytes(16_000)  # more than fits into the sockets at once
    received = list[int]()

    async def hand_over_next() -> None:
        mine, other = socket.socketpair()
        async with trio.SocketStream(trio.socket.from_stdlib_socket(mine)) as phone:
            with other:
                await room.hand_over(phone, hello)

    with ours, theirs:
        async with trio.open_nursery() as nursery:
            for _ in range(phones):
                nursery.start_soon(hand_over_next)
            await trio.testing.wait_all_tasks_blocked()
            while len(received) < phones:
                await trio.lowlevel.wait_readable(theirs.fileno())
                data, (file,), _, _ = socket.recv_fds(theirs, MAX_MESSAGE_BYTES, 1)
                socket.socket(fileno=file).close()
                received.append(len(data))
    assert received == [len(hello)] * phones
