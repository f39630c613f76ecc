"""Tests: a host deletes a council after its full time, whatever the date says, and nothing disturbs the deletion."""

import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

import msgspec
import pytest
import trio
import trio.testing

from folkmoot.engine.home.config import Config
from folkmoot.engine.tellers.clock import Clock
from folkmoot.errors import Refused
from folkmoot.runtime.hosting.administration import HostAdministration
from folkmoot.runtime.hosting.host import prepare_hosting
from folkmoot.runtime.hosting.messages import (
    MAX_MESSAGE_BYTES,
    LauncherRequest,
    RemoveRoom,
    RoomEnded,
    RoomRemoved,
    StartRoom,
    create_socket_pair,
)
from folkmoot.runtime.hosting.rooms import Rooms
from folkmoot.runtime.run import Node
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.testing import node_at
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS
from tests.support.nodes.hosted_rooms import LANE, MILL

from .test_clock_jumps import NOON, SETTINGS

pytestmark = pytest.mark.trio
DAYS = {"close": 30, "block": 180, "move": 30}


class Server:
    """A host with one council. The test sets its clocks, and answers for the process that starts councils."""

    def __init__(self, node: Node, open_rooms, launcher: socket.socket, nursery: trio.Nursery) -> None:
        self.now = NOON
        self.uptime = 0
        self.has_time_server = False
        self.requests: list[LauncherRequest] = []
        self._node = node
        self._open_rooms = open_rooms
        self._launcher = launcher
        self._nursery = nursery
        self.boot()
        self.rooms.registry.add_room(MILL, 0)

    def boot(self) -> None:
        self.uptime = 0
        clocks = (lambda: self.now, lambda: self.uptime, lambda: self.has_time_server)
        self.clock = Clock(self._node.store, *clocks, is_host=True)
        node = replace(self._node, clock=self.clock)
        self.rooms: Rooms = self._open_rooms(node)
        self.rooms._tasks = IsolatedNursery(self._nursery, "gate")
        self.rooms.registry._now = lambda: self.now / 1000
        self.administration = HostAdministration(node, self.rooms, SimpleNamespace(chain=b""))

    async def shut(self, command: str, label: str = MILL) -> None:
        if command == "move":
            await self.administration.confirm_move(label)
        else:
            await getattr(self.administration, f"{command}_council")(label, "Unpaid.")

    async def run_for(self, days: float) -> None:
        """Let time pass, and then let the host do its regular check."""
        self.now += round(days * DAY_MS)
        self.uptime += round(days * DAY_MS)
        self.clock.save_time()
        await self.administration._update_deletion_dates()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.administration._remove_expired)
            await self.answer()

    async def answer(self) -> None:
        """Note the host's requests, and confirm those to remove a folder, until no more come."""
        while True:
            await trio.testing.wait_all_tasks_blocked()
            try:
                data = self._launcher.recv(MAX_MESSAGE_BYTES, socket.MSG_DONTWAIT)
            except BlockingIOError:
                return
            request = msgspec.json.decode(data, type=LauncherRequest)
            self.requests.append(request)
            if isinstance(request, RemoveRoom):
                await self.report(RoomRemoved(request.label))

    async def report(self, report) -> None:
        self._launcher.send(msgspec.json.encode(report))
        await self.rooms._handle_launcher_report()

    async def check_deletion_after(self, days: int) -> None:
        await self.run_for(0)
        until = self.rooms.registry.by_label[MILL].kept_until
        assert until - self.now // 1000 == days * DAY_SECONDS, "the date that people are told"
        await self.run_for(days - 0.1)
        assert MILL in self.rooms.registry.by_label
        await self.run_for(0.2)
        assert MILL not in self.rooms.registry.by_label


@asynccontextmanager
async def open_server(home: Path) -> AsyncIterator[Server]:
    ours, launcher = create_socket_pair()
    with (
        ours,
        launcher,
        patch("folkmoot.runtime.hosting.privileges.list_capabilities", set),  # as for an ordinary user
        patch("folkmoot.runtime.hosting.host.start_launcher", lambda *_: ours),
    ):
        open_rooms = prepare_hosting(Config(home / "host", SETTINGS))
        async with node_at(home / "host", clock=lambda: NOON) as node, trio.open_nursery() as nursery:
            yield Server(node, open_rooms, launcher, nursery)
            nursery.cancel_scope.cancel()


@pytest.mark.parametrize("command", DAYS)
@pytest.mark.parametrize(("ahead", "error"), [(365, 365), (0, -20)], ids=["a year ahead", "no clock battery"])
@pytest.mark.parametrize("restarts", [False, True], ids=["while it runs", "while it is off"])
@pytest.mark.parametrize("days", [0, 2], ids=["at once", "later"])
async def test_a_corrected_clock_leaves_a_council_its_time(
    tmp_path: Path, command: str, ahead: int, error: int, restarts: bool, days: int
) -> None:
    async with open_server(tmp_path) as server:
        server.now += ahead * DAY_MS
        server.boot()
        await server.run_for(0)
        await server.shut(command)
        if days:
            await server.run_for(days)
        server.now -= error * DAY_MS
        server.has_time_server = True
        if restarts:
            server.boot()
        await server.check_deletion_after(DAYS[command] - days)


async def test_a_wrong_date_that_a_time_server_confirms_deletes_no_closed_council(tmp_path: Path) -> None:
    async with open_server(tmp_path) as server:
        server.has_time_server = True
        await server.shut("close")
        for days in (365, -365, 365, -365):
            server.now += days * DAY_MS
            await server.run_for(0)
        await server.check_deletion_after(30)


async def test_a_count_that_was_interrupted_moves_the_date_only_once(tmp_path: Path) -> None:
    async with open_server(tmp_path) as server:
        server.has_time_server = True
        await server.shut("close")
        await server.run_for(0)
        store = server._node.store
        before = store.load_fact("room countdown")
        server.now -= 365 * DAY_MS
        await server.run_for(0)
        store.save_fact("room countdown", before)
        server.boot()
        await server.check_deletion_after(30)


async def test_a_date_from_an_earlier_version_stays(tmp_path: Path) -> None:
    async with open_server(tmp_path) as server:
        server.rooms.registry.close_room(MILL, "Unpaid.", NOON // 1000 + 12 * DAY_SECONDS)
        server.boot()
        await server.check_deletion_after(12)


async def test_a_doubted_clock_lets_a_council_be_blocked_but_not_closed(tmp_path: Path) -> None:
    async with open_server(tmp_path) as server:
        server.now -= 60 * DAY_MS
        with pytest.raises(Refused, match="moot gate clock"):
            await server.shut("close")
        await server.shut("block")
        await server.run_for(0)
        server.now = NOON
        await server.check_deletion_after(180)


@pytest.mark.parametrize("waits", [False, True], ids=["alone", "behind another deletion"])
async def test_nothing_wakes_a_council_that_is_being_deleted(tmp_path: Path, waits: bool) -> None:
    async with open_server(tmp_path) as server, trio.open_nursery() as nursery:
        rooms = server.rooms
        labels = [LANE, MILL] if waits else [MILL]
        for label in labels:
            rooms.registry.add_room(label, 0)
            await rooms._wake(label)
        await server.answer()
        server.requests.clear()
        for label in labels:
            nursery.start_soon(rooms.remove_room, label)
            await trio.testing.wait_all_tasks_blocked()
        await server.report(RoomEnded(MILL, None))
        assert await rooms._wake(MILL) is None, "a phone's connection"
        with pytest.raises(Refused, match="being deleted"):
            await server.administration.reopen_council(MILL)
        await server.report(RoomEnded(labels[0], None))
        await server.answer()
        assert not any(isinstance(request, StartRoom) for request in server.requests)
        assert not rooms.registry.by_label
