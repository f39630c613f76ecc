"""Tests: a hosted council that was idle while the clock jumped learns of the jump from its host."""

import socket
from dataclasses import replace
from pathlib import Path

import msgspec
import pytest
import trio

from folkmoot.engine.home.config import Config
from folkmoot.engine.tellers.clock import Clock
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.hosting.host import prepare_hosting
from folkmoot.runtime.hosting.messages import MAX_MESSAGE_BYTES, StartRoom, create_socket_pair
from folkmoot.runtime.hosting.room_process import _confirm_home
from folkmoot.runtime.hosting.rooms import Rooms
from folkmoot.runtime.run import Node
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.testing import node_at
from tests.support.nodes.hosted_rooms import MILL

NOON = 1_800_014_400_000
HOUR = 3_600_000
SETTINGS = msgspec.structs.replace(LOOPBACK, gate="valley.test", gate_listen=("/ip4/127.0.0.1/tcp/1",), rooms=1)


async def wake_room(rooms: Rooms, launcher: socket.socket) -> StartRoom:
    """Let the host wake a council, and return the request that its launcher receives."""
    rooms.registry.add_room(MILL, 0)
    async with trio.open_nursery() as nursery:
        rooms._tasks = IsolatedNursery(nursery, "gate")
        room = await rooms._wake(MILL)
        nursery.cancel_scope.cancel()
    assert room is not None
    room.line.close()
    return msgspec.json.decode(launcher.recv(MAX_MESSAGE_BYTES), type=StartRoom)


@pytest.mark.trio
async def test_a_waking_room_doubts_the_clock_until_it_is_set_back(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = NOON

    def with_settable_clock(node: Node) -> Node:
        return replace(node, clock=Clock(node.store, lambda: now, lambda: 0, lambda: False))

    ours, launcher = create_socket_pair()
    monkeypatch.setattr("folkmoot.runtime.hosting.privileges.list_capabilities", set)  # as for an ordinary user
    # A forked process would ask the kernel whether a time server confirms the jump.
    monkeypatch.setattr("folkmoot.runtime.hosting.host.start_launcher", lambda *_: ours)
    with ours, launcher:
        open_rooms = prepare_hosting(Config(tmp_path / "host", SETTINGS))
        async with node_at(tmp_path / "host", clock=lambda: NOON) as host:
            rooms = open_rooms(with_settable_clock(host))
            now += 5 * HOUR
            start = await wake_room(rooms, launcher)
    async with node_at(tmp_path / "room", clock=lambda: now) as node:
        room = with_settable_clock(node)
        assert room.clock.find_doubt() is None
        _confirm_home(room, start)
        assert "jumped ahead by 5 hours" in (room.clock.find_doubt() or "")
        now = NOON
        assert room.clock.find_doubt() is None
