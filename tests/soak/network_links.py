"""Connect the nodes of a soak test with network namespaces, or with proxies on loopback.

Namespaces are used where this machine allows them (Linux, root, `ip`, /dev/net/tun): then single packets are late or
lost, and a cut connection drops them silently. Elsewhere every connection goes through a proxy of its own, which
delays, stops or breaks it.
"""

import ctypes
import fcntl
import heapq
import os
import random
import selectors
import shutil
import socket
import struct
import subprocess
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from typing import Protocol, TypeVar

from folkmoot.runtime.demo.village import free_ports

__all__ = ["SimulatedNetwork", "can_use_namespaces", "create_namespaces", "create_proxies"]

T = TypeVar("T")
_NEW_NET = 0x40000000  # CLONE_NEWNET
_SET_DEVICE = 0x400454CA  # TUNSETIFF
_TUN_FLAGS = 0x1001  # IFF_TUN | IFF_NO_PI
_DEVICE_NAME = "line"


class SimulatedNetwork(Protocol):
    """Several simulated places, numbered from 0, each with a node of its own, and the connections between them."""

    sort: str

    def listens(self, place: int) -> str:
        """Return the multiaddr on which the node at a place listens."""

    def reaches(self, place: int, other: int) -> str:
        """Return the multiaddr under which the node at `place` reaches the one at `other`."""

    def command(self, place: int, words: Sequence[str]) -> list[str]:
        """Return the command that runs the program `words` at a place."""

    def at(self, place: int, work: Callable[[], T]) -> T:
        """Run `work` in a thread at this place, and return its result."""

    def cut(self, groups: Sequence[Sequence[int]]) -> None:
        """Allow connections only within each group; every place is in one group."""

    def weather(self, chance: random.Random) -> None:
        """Change the delays and losses of the connections at random."""


def can_use_namespaces() -> bool:
    """Whether this machine allows network namespaces with connections between them."""
    if os.geteuid() or not shutil.which("ip"):
        return False
    try:
        with create_namespaces(1):
            return True
    except (OSError, subprocess.CalledProcessError):
        return False


# Namespaces


class _Namespaces(threading.Thread):
    """Places that are network namespaces.

    This thread forwards the packets between their network devices, one by one.
    """

    sort = "namespaces"

    def __init__(self, count: int) -> None:
        super().__init__(daemon=True)
        self._name = f"moot-{os.getpid()}"
        self._count = count
        self._devices: list[int] = []
        self._group = [0] * count
        self._delay = [0.0] * count
        self._loss = [0.0] * count
        self._ends = threading.Event()
        self._chance = random.Random(count)

    def _get_namespace_name(self, place: int) -> str:
        return f"{self._name}-{place}"

    def build(self) -> None:
        """Create the network namespaces and their devices."""
        for place in range(self._count):
            space = self._get_namespace_name(place)
            subprocess.run(["ip", "netns", "add", space], check=True, capture_output=True)
            self._devices.append(self.at(place, _open_tun_device))
            for command in (
                f"addr add 10.77.0.{place + 1}/24 dev {_DEVICE_NAME}",
                f"link set {_DEVICE_NAME} up",
                "link set lo up",
            ):
                subprocess.run(["ip", "-n", space, *command.split()], check=True, capture_output=True)

    def clear(self) -> None:
        """Remove every network namespace and everything in it."""
        self._ends.set()
        if self.is_alive():
            self.join()
        for device in self._devices:
            os.close(device)
        for space in map(self._get_namespace_name, range(self._count)):
            subprocess.run(["ip", "netns", "del", space], check=False, capture_output=True)

    def run(self) -> None:
        """Forward packets between the namespaces until `clear`, with delays and losses."""
        delayed: list[tuple[float, int, int, bytes]] = []
        number = 0
        with selectors.DefaultSelector() as selector:
            for place, device in enumerate(self._devices):
                selector.register(device, selectors.EVENT_READ, place)
            while not self._ends.is_set():
                wait = max(0.0, delayed[0][0] - time.monotonic()) if delayed else 0.1
                for key, _ in selector.select(min(wait, 0.1)):
                    packet, sender = os.read(key.fd, 1 << 16), key.data
                    receiver = packet[19] - 1 if packet[0] >> 4 == 4 and packet[16:19] == b"\x0a\x4d\0" else -1
                    if not 0 <= receiver < self._count or self._group[receiver] != self._group[sender]:
                        continue
                    if self._chance.random() >= self._loss[sender]:
                        delay = self._delay[sender] * self._chance.uniform(0.7, 1.3)
                        heapq.heappush(delayed, (time.monotonic() + delay, number, receiver, packet))
                        number += 1
                while delayed and delayed[0][0] <= time.monotonic():
                    _, _, receiver, packet = heapq.heappop(delayed)
                    with suppress(BlockingIOError):  # a full queue drops packets, as in real networks
                        os.write(self._devices[receiver], packet)

    def listens(self, place: int) -> str:
        return f"/ip4/10.77.0.{place + 1}/tcp/4747"

    def reaches(self, place: int, other: int) -> str:
        return self.listens(other)

    def command(self, place: int, words: Sequence[str]) -> list[str]:
        return ["ip", "netns", "exec", self._get_namespace_name(place), "env", "WARM_MOOT_NAMESPACES=1", *words]

    def at(self, place: int, work: Callable[[], T]) -> T:
        results: list[T] = []
        errors: list[BaseException] = []

        def run_in_namespace() -> None:
            try:
                with open(f"/run/netns/{self._get_namespace_name(place)}") as space:
                    if ctypes.CDLL(None, use_errno=True).setns(space.fileno(), _NEW_NET):
                        raise OSError(ctypes.get_errno(), "cannot enter the namespace")
                results.append(work())
            except BaseException as error:  # noqa: BLE001  # re-raised in the calling thread
                errors.append(error)

        thread = threading.Thread(target=run_in_namespace)
        thread.start()
        thread.join()
        if errors:
            raise errors[0]
        return results[0]

    def cut(self, groups: Sequence[Sequence[int]]) -> None:
        for number, group in enumerate(groups):
            for place in group:
                self._group[place] = number

    def weather(self, chance: random.Random) -> None:
        for place in range(self._count):
            self._delay[place] = chance.choice((0, 0.005, 0.03, 0.08))
            self._loss[place] = chance.choice((0, 0, 0.01, 0.04))


def _open_tun_device() -> int:
    """Open a network device in this thread's namespace, through which the test reads and writes its packets."""
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    try:
        fcntl.ioctl(device, _SET_DEVICE, struct.pack("16sH22x", _DEVICE_NAME.encode(), _TUN_FLAGS))
    except BaseException:
        os.close(device)
        raise
    return device


@contextmanager
def create_namespaces(count: int) -> Iterator[SimulatedNetwork]:
    """Create network namespaces with connections between them; remove them at the end of the block."""
    network = _Namespaces(count)
    try:
        network.build()
        network.start()
        yield network
    finally:
        network.clear()


# Proxies


class _Proxy(threading.Thread):
    """A proxy that forwards all connections from one place to another, or delays, stops or breaks them."""

    def __init__(self, target: int) -> None:
        super().__init__(daemon=True)
        self.up = True
        self.delay = 0.0
        self.breaks = 0.0
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        self._ends = threading.Event()
        self._chance = random.Random(target)

    def run(self) -> None:
        """Forward data between the two places until `end`."""
        with selectors.DefaultSelector() as selector, ExitStack() as stack:
            stack.callback(self._listener.close)
            selector.register(self._listener, selectors.EVENT_READ)
            peers: dict[socket.socket, socket.socket] = {}

            def drop(sock: socket.socket) -> None:
                for end in (sock, peers.pop(sock, None)):
                    if end is not None:
                        peers.pop(end, None)
                        with suppress(KeyError, ValueError):
                            selector.unregister(end)
                        end.close()

            while not self._ends.is_set():
                for key, _ in selector.select(0.1):
                    sock = key.fileobj
                    assert isinstance(sock, socket.socket)
                    if sock is self._listener:
                        near, _ = sock.accept()
                        try:
                            far = socket.create_connection(("127.0.0.1", self._target), 5) if self.up else None
                        except OSError:
                            far = None
                        if far is None:
                            near.close()
                            continue
                        peers[near], peers[far] = far, near
                        selector.register(near, selectors.EVENT_READ)
                        selector.register(far, selectors.EVENT_READ)
                    elif sock in peers:
                        try:
                            data = sock.recv(1 << 16)
                            if not data or not self.up or self._chance.random() < self.breaks:
                                drop(sock)
                                continue
                            time.sleep(self.delay)
                            peers[sock].sendall(data)
                        except OSError:
                            drop(sock)
                if not self.up:
                    for sock in list(peers):
                        drop(sock)
            for sock in list(peers):
                drop(sock)

    def end(self) -> None:
        """Stop the proxy, and close all its sockets."""
        self._ends.set()
        self.join()


class _Proxies:
    sort = "proxies"

    def __init__(self, count: int) -> None:
        self._ports = free_ports(count)
        self._lines = {
            (one, other): _Proxy(self._ports[other]) for one in range(count) for other in range(count) if one != other
        }

    def begin(self) -> None:
        """Start the proxies for all connections."""
        for line in self._lines.values():
            line.start()

    def end(self) -> None:
        """Stop the proxies for all connections."""
        for line in self._lines.values():
            line.end()

    def listens(self, place: int) -> str:
        return f"/ip4/127.0.0.1/tcp/{self._ports[place]}"

    def reaches(self, place: int, other: int) -> str:
        return f"/ip4/127.0.0.1/tcp/{self._lines[place, other].port}"

    def command(self, place: int, words: Sequence[str]) -> list[str]:
        return list(words)

    def at(self, place: int, work: Callable[[], T]) -> T:
        return work()

    def cut(self, groups: Sequence[Sequence[int]]) -> None:
        group_of = {place: number for number, group in enumerate(groups) for place in group}
        for (one, other), line in self._lines.items():
            line.up = group_of[one] == group_of[other]

    def weather(self, chance: random.Random) -> None:
        for line in self._lines.values():
            line.delay = chance.choice((0, 0, 0.005, 0.02))
            line.breaks = chance.choice((0, 0, 0, 0.002))


@contextmanager
def create_proxies(count: int) -> Iterator[SimulatedNetwork]:
    """Create places on loopback, with a proxy for each direction between two of them."""
    network = _Proxies(count)
    network.begin()
    try:
        yield network
    finally:
        network.end()
