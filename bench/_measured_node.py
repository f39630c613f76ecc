"""A real node in a process of its own, which counts its traffic and the copies of operations that reach it.

It needs Linux, whose kernel counts the packets of each socket.
"""

import logging
import os
import socket
import stat
import struct
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any, Final

import trio

from folkmoot.engine.home.config import Settings
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.transport.events import Connected
from folkmoot.engine.transport.libp2p_import import import_libp2p
from folkmoot.runtime.run import Node
from folkmoot.testing import node_at

__all__ = ["NodeState", "run_measured_node"]

import_libp2p()  # The processes are forked from one that has imported this module.

_TCP_INFO: Final = struct.Struct("128xQII56xQ")  # From `struct tcp_info`: bytes in, packets out and in, bytes out.
_HEADER_BYTES: Final = 52  # IPv4, and TCP with timestamps


@dataclass(frozen=True, slots=True)
class NodeState:
    """The counters of a node since its start.

    saved_at: when it last stored a new operation, by `time.monotonic`.
    traffic: the bytes of its IP packets, in and out.
    connections: how often a peer has connected.
    """

    operations: int
    copies: int
    saved_at: float
    traffic: int
    connections: int
    peers: set[bytes]


class _AdjustableClock(trio.abc.Clock):
    """A clock that can run faster than the real one, so that minutes of idleness pass in seconds."""

    def __init__(self) -> None:
        self._speed, self._offset = 1.0, 0.0

    def set_speed(self, speed: float) -> None:
        self._speed, self._offset = speed, self.current_time() - time.monotonic() * speed

    def start_clock(self) -> None:
        """Do nothing, since the clock is always running."""

    def current_time(self) -> float:
        return time.monotonic() * self._speed + self._offset

    def deadline_to_sleep_time(self, deadline: float) -> float:
        return (deadline - self.current_time()) / self._speed


class _Meter:
    """Counts for one node."""

    def __init__(self, node: Node, council: bytes) -> None:
        self._node, self._council = node, council
        self._copies, self._connections, self._saved_at = 0, 0, 0.0
        self._traffic: dict[int, int] = {}  # by the inode of each socket, including closed ones
        self._insert = node.service._insert_in_steps  # All operations pass here, from a push or from a sync.
        vars(node.service)["_insert_in_steps"] = self._count_and_insert

    async def _count_and_insert(self, operations: Sequence[Any], source: bytes | None, **options: Any) -> Any:
        self._copies += len(operations) * (source is not None)
        before = self._count_operations()
        outcomes = await self._insert(operations, source, **options)
        if self._count_operations() > before:
            self._saved_at = time.monotonic()
        return outcomes

    def _count_operations(self) -> int:
        return len(self._node.service.councils.get(self._council, ()))

    async def watch_visits(self) -> None:
        """Count new connections, and read the counters of each before it can be closed again."""
        async with trio.open_nursery() as nursery:
            async for event in self._node.host.events():
                if isinstance(event, Connected):
                    self._connections += 1
                    nursery.start_soon(self._read_sockets_later)

    async def _read_sockets_later(self) -> None:
        await trio.sleep(4)
        self._read_sockets()

    def _read_sockets(self) -> None:
        for file in map(int, os.listdir("/proc/self/fd")):
            with suppress(OSError, struct.error):  # The file is closed by now, or is not a TCP socket.
                if stat.S_ISSOCK((status := os.fstat(file)).st_mode):
                    with socket.socket(fileno=os.dup(file)) as copy:
                        info = copy.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _TCP_INFO.size)
                    received, packets_out, packets_in, sent = _TCP_INFO.unpack(info)
                    self._traffic[status.st_ino] = received + sent + (packets_out + packets_in) * _HEADER_BYTES

    def read(self) -> NodeState:
        """Return the counters."""
        self._read_sockets()
        peers = self._node.host.list_connected_peers()
        return NodeState(
            self._count_operations(),
            self._copies,
            self._saved_at,
            sum(self._traffic.values()),
            self._connections,
            peers,
        )


def run_measured_node(home: Path, keys: NodeKeys, address: str, council: bytes, pipe: Connection) -> None:
    """Run a node until the pipe is closed. It sends a `NodeState` after each command.

    First it receives the council's log, stores it while offline, sends None, and waits for any message to go online.

    The commands are `("state", None)`, `("submit", envelopes)`, `("speed", factor for the clock)`, and
    `("quiet", the number of sync rounds that have supposedly passed without news)`.
    """
    logging.disable(logging.WARNING)
    clock = _AdjustableClock()

    async def receive() -> Any:
        await trio.lowlevel.wait_readable(pipe.fileno())
        return pipe.recv()

    async def serve() -> None:
        async with node_at(home, keys=keys, settings=Settings(listen=(), mdns=False, api_port=0)) as offline:
            await offline.service.submit(await receive())
        pipe.send(None)
        await receive()
        settings = Settings(listen=(address,), mdns=False, api_port=0)
        async with (
            node_at(home, keys=keys, settings=settings, pace=RetryIntervals(), chance=os.getpid()) as node,
            trio.open_nursery() as nursery,
        ):
            meter = _Meter(node, council)
            nursery.start_soon(meter.watch_visits)
            with suppress(EOFError):
                while True:
                    pipe.send(meter.read())
                    match await receive():
                        case "submit", envelopes:
                            await node.service.submit(envelopes)
                            await trio.sleep(1.5)  # Reading the counters would delay the sending.
                        case "speed", speed:
                            clock.set_speed(speed)
                        case "quiet", rounds:
                            node.syncer._quiet_rounds[council] = rounds
            nursery.cancel_scope.cancel()

    trio.run(serve, clock=clock)
