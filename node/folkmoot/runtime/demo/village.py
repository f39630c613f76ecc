"""A village on one machine: data folders with a node each, and people who run `moot` there.

Everything is real: each node is a process of its own with a data folder of its own, nodes reach each other over libp2p
on loopback, and people act through `moot` or the library, as they would at home.
"""

import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from itertools import permutations, product
from pathlib import Path
from typing import Any

import msgspec

from folkmoot.client import Client, process_of
from folkmoot.client.person import Person
from folkmoot.engine.home.config import Config, load_config
from folkmoot.engine.home.keystore import HashingCost, Keystore, Secrets
from folkmoot.errors import Refused
from folkmoot.support.system import DETACHED, IS_WINDOWS, list_stop_signals, request_stop
from folkmoot.views.schemas import Accepted, AwayAsked, CouncilAnswer, NodeAnswer, PeerAnswer

PASSPHRASE = "a passphrase for the demonstration"
"""The passphrase of all people in the demonstrations."""
_HASHING_COST = HashingCost(1, 8192)
"""The lowest cost of checking a passphrase. A higher one would protect nothing, since `PASSPHRASE` is public."""
_DEMO_PORTS = range(10_100, 20_000)
"""The ports for the nodes of a demonstration.

They are below those that systems assign to outgoing connections, and below those that nodes choose by themselves.
They are above 10080, to which browsers refuse to connect.
"""
_PORT_BLOCK_SIZE = 100
_PATIENCE = 60.0  # seconds to wait for a node to sync or stop


def interrupt_on_termination() -> None:
    """Make SIGTERM and SIGHUP end this program like Ctrl+C.

    Its nodes run in sessions of their own and do not get the terminal's signals, so this program has to stop them.
    """
    for signum in list_stop_signals():
        if signal.getsignal(signum) is not signal.SIG_IGN:
            signal.signal(signum, signal.default_int_handler)


def free_ports(count: int) -> list[int]:
    """Return `count` ports on loopback that no program uses.

    They are chosen so that no connection, and no other process that calls this, takes them before a node does.
    """
    ports: list[int] = []
    with contextlib.ExitStack() as stack:
        while len(ports) < count:
            probe = stack.enter_context(socket.socket())
            port = next(_iterate_ports(os.getpid()))
            with contextlib.suppress(OSError):  # Another program uses the port.
                probe.bind(("127.0.0.1", port))
                ports.append(port)
    return ports


@cache
def _iterate_ports(pid: int) -> Iterator[int]:
    """Return this process's shared iterator over the port numbers to try for demonstration nodes.

    It is cached, so each call continues where the last one stopped.

    pid: the process id. It is only the cache key, so that a forked process gets ports of its own.
    """
    return _reserve_ports()


def _reserve_ports() -> Iterator[int]:
    """Yield the ports of `_DEMO_PORTS`, in blocks of a hundred that each belong to one process.

    A process marks its block by binding the block's first port for datagrams until it ends. Once there are as many
    processes as blocks, they share them. Every other port is left out, since pages also use the port after theirs.
    """
    while True:
        for first_port in _DEMO_PORTS[::_PORT_BLOCK_SIZE]:
            marker = socket.socket(type=socket.SOCK_DGRAM)
            try:
                marker.bind(("127.0.0.1", first_port))
            except OSError:
                marker.close()
            else:
                marker.detach()  # The socket stays open until the process ends.
                yield from range(first_port, first_port + _PORT_BLOCK_SIZE, 2)
        yield from _DEMO_PORTS[::2]


class IdleReport(msgspec.Struct, frozen=True):
    """What a node with a moved clock says once it has nothing to do.

    steps: a number that grows whenever the node does anything.
    operations: how many it has, in all councils.
    wakes: the next times at which its teller has work, in ms since 1970.
    """

    steps: int
    operations: int
    wakes: list[int]


@dataclass(slots=True)
class Home:
    """A node in a demonstration: its data folder, and its process while that is running.

    wifi_ip: the IP address at which it serves its pages to phones. Empty if they are only for this computer.
    """

    name: str
    folder: Path
    peer: str = ""
    process: "subprocess.Popen[str] | None" = None
    wifi_ip: str = ""

    def prepare(self, port: int) -> None:
        """Create the data folder, with settings that let only this computer connect to the node.

        port: the TCP port on which the node listens for peers.
        """
        self.folder.mkdir(parents=True, mode=0o700)
        lines = [f'listen = ["/ip4/127.0.0.1/tcp/{port}"]', "mdns = false", "api_port = 0", "hall_port = 0"]
        (self.folder / "settings.toml").write_text("\n".join(lines) + "\n")
        if self.wifi_ip:
            from folkmoot.runtime.demo.certificates import write_ip_certificate  # Slow to import, and rarely needed.

            write_ip_certificate(Config(self.folder).hall_path, self.wifi_ip)

    def create_keys(self, *people: str) -> list[Secrets]:
        """Create a key with `PASSPHRASE` for each of these people, and return their secrets."""
        keystore = Keystore(load_config(self.folder).keys_dir, cost=_HASHING_COST)
        return [keystore.create(person, PASSPHRASE.encode()) for person in people]

    def _build_environment(self) -> Mapping[str, str]:
        return {**os.environ, "MOOT_HOME": str(self.folder), "MOOT_NO_ROUTER": "1"}

    def _build_command(self, *args: str) -> list[str]:
        module = "folkmoot.cli.commands._moved_clock" if self._has_moved_clock() else "folkmoot"
        return [sys.executable, "-P", "-m", module, *args]  # -P ignores modules in the current folder.

    def _build_node_command(self) -> list[str]:
        if self.wifi_ip:
            return [sys.executable, "-P", "-m", "folkmoot.cli.commands._wifi_demo_node", self.wifi_ip]
        return self._build_command() if self._has_moved_clock() else self._build_command("node", "run")

    def _has_moved_clock(self) -> bool:
        return Config(self.folder).moved_clock_path.exists()

    def wait_until_idle(self) -> IdleReport:
        """Wait until a running node with a moved clock has nothing to do. Raise `Refused` if it has ended."""
        assert self.process is not None
        assert self.process.stdin is not None
        assert self.process.stdout is not None
        with contextlib.suppress(BrokenPipeError):  # There is no answer then.
            os.write(self.process.stdin.fileno(), b"\n")
        if not (answer := self.process.stdout.readline()):
            raise Refused("demo-node", f"The node of {self.name} has ended: {self.get_last_error()}")
        return msgspec.json.decode(answer, type=IdleReport)

    def start(self) -> None:
        """Start the node's process; `wait_until_ready` waits until it answers."""
        with (self.folder / "stderr.txt").open("a") as stderr_file:
            self.process = subprocess.Popen(
                self._build_node_command(),
                env=self._build_environment(),
                stdin=subprocess.PIPE if self._has_moved_clock() else None,
                stdout=subprocess.PIPE,
                stderr=stderr_file,
                encoding="utf-8",
                **DETACHED,  # Ctrl-C is for the demonstration, which then stops its nodes itself
            )

    def wait_until_ready(self) -> None:
        """Wait until the node reports that it is running. Raise `Refused` with its own reason if it fails to start."""
        assert self.process is not None
        assert self.process.stdout is not None
        if not self.process.stdout.readline():
            self.process.wait()
            raise Refused("demo-node", f"The node of {self.name} did not start: {self.get_last_error()}")
        self.peer = self.client().get("/v1/node", NodeAnswer).peer

    def get_last_error(self) -> str:
        """Return the last line that the node's process wrote to stderr."""
        lines = (self.folder / "stderr.txt").read_text("utf-8").strip().splitlines()
        return lines[-1] if lines else "it gave no reason."

    def client(self) -> Client:
        """Return a client of the node's API."""
        return Client(load_config(self.folder))

    def kill(self) -> None:
        """Kill the node with SIGKILL, as if its power had been cut."""
        self._end(subprocess.Popen.kill)

    def stop(self) -> None:
        """Ask the node to stop, and wait until it has."""
        self._end(self._request_stop)

    def _request_stop(self, process: "subprocess.Popen[str]") -> None:
        config = Config(self.folder)
        # On Windows, `terminate` kills, and `process` may only be the launcher of a virtual environment.
        if not (IS_WINDOWS and (node := process_of(config)) and request_stop(node, config.lock_path)):
            process.terminate()

    def _end(self, ask: "Callable[[subprocess.Popen[str]], None]") -> None:
        process = self.process
        self.process = None
        if process is not None:
            ask(process)
            try:
                process.wait(_PATIENCE)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
            assert process.stdout is not None
            process.stdout.close()
            if process.stdin is not None:
                process.stdin.close()

    def moot(self, *args: str) -> Any:
        """Run `moot ARGS --json` for this node, and return its answer. Raise `Refused` with its reason if it fails."""
        return self._run(args, signers=1 if self._needs_passphrase(args) else 0)

    def moot_unsigned(self, *args: str) -> Any:
        """Run `moot ARGS --json` without a passphrase, for commands that sign nothing, and return the answer."""
        return self._run(args, signers=0)

    def moot_as(self, person: str, *args: str) -> Any:
        """Run `moot ARGS --json` as one of several people who use this node, and return the answer."""
        return self._run(("--as", person, *args), signers=1)

    def open_person(self, name: str) -> Person:
        """Open the key of a person who uses this node."""
        return Person(name, self.folder, passphrase=PASSPHRASE, patience=_PATIENCE)

    def moot_text(self, *args: str) -> str:
        """Run `moot ARGS` without a passphrase, for commands that sign nothing, and return its output as text."""
        return self._run_text(args, signers=0)

    def _run(self, args: Sequence[str], *, signers: int) -> Any:
        output = self._run_text([*args, "--json"], signers=signers)
        return json.loads(output) if output.strip() else None

    def _run_text(self, args: Sequence[str], *, signers: int) -> str:
        result = subprocess.run(
            self._build_command(*args, *(["--passphrase-fd", "0"] if signers else [])),
            env={**self._build_environment(), "MOOT_JSON_ERRORS": "1"},
            input=f"{PASSPHRASE}\n" * signers,
            capture_output=True,
            encoding="utf-8",
            check=False,
        )
        if result.returncode:
            raise _read_refusal(f"{self.name}: moot {' '.join(args[:3])}", result.stderr.strip())
        return result.stdout

    @staticmethod
    def _needs_passphrase(args: Sequence[str]) -> bool:
        read_only = [("council", "nonce"), ("ballot", "show")]
        return args[0] not in ("certificate", "node", "remind", "show", "verify") and tuple(args[:2]) not in read_only

    def has_council(self, council: str) -> bool:
        """Return whether the node has a council."""
        return any(line.council == council for line in self.client().get("/v1/node", NodeAnswer).councils)

    def council(self, council: str) -> CouncilAnswer:
        """Fetch a council's name, size, tellers and state digest from this node's API.

        council: its id.
        """
        return self.client().get(f"/v1/councils/{council}", CouncilAnswer)


def _read_refusal(command: str, stderr: str) -> Refused:
    """Return the error of a failed command, with its own rule and its warnings. After a crash, it has its traceback."""
    warnings, _, last_line = stderr.rpartition("\n")
    try:
        error = msgspec.json.decode(last_line, type=dict[str, str])
    except msgspec.DecodeError:
        return Refused("demo-command", f"{command}: {stderr}")
    message = f"{warnings}\n{error['message']}".lstrip()
    return Refused(error["rule"], f"{command}: {message}")


@dataclass(slots=True)
class DemoNetwork:
    """The nodes of a demonstration, by name. `close` stops them."""

    folder: Path
    homes: dict[str, Home] = field(default_factory=dict)
    _owner: int = field(default_factory=os.getpid, init=False)

    def build_with_hall(self, people: Sequence[str], hall: str) -> None:
        """Start a node for each person, and one for the computer in their meeting hall.

        Create a key for each person.
        """
        self.build([hall, *people])
        for name in people:
            self.homes[name].create_keys(name.lower())

    def build(self, names: Sequence[str], wifi_ips: Mapping[str, str] | None = None) -> None:
        """Create a data folder for each name, and start its node.

        wifi_ips: the `Home.wifi_ip` of the nodes that have one, by name.
        """
        self.prepare(names, wifi_ips)
        self.start()

    def prepare(self, names: Sequence[str], wifi_ips: Mapping[str, str] | None = None) -> None:
        """Create the data folders, as `build` does."""
        wifi_ips = wifi_ips or {}
        for name, port in zip(names, free_ports(len(names)), strict=True):
            self.homes[name] = Home(name, self.folder / name.lower(), wifi_ip=wifi_ips.get(name, ""))
            self.homes[name].prepare(port)

    def start(self) -> None:
        """Start all nodes, and wait until they answer."""
        for home in self.homes.values():
            home.start()
        for home in self.homes.values():
            home.wait_until_ready()

    def __getitem__(self, name: str) -> Home:
        return self.homes[name]

    @contextlib.contextmanager
    def disconnect(self, *sides: Sequence[str]) -> Iterator[None]:
        """Cut the network between these groups of nodes while the block runs.

        sides: the names of the nodes in each group.
        """
        pairs: list[tuple[str, str]] = []
        for side, other_side in permutations(sides, 2):
            pairs.extend(product(side, other_side))
        for a, b in pairs:
            self._block_peer(a, b)
        while any(self._is_connected(a, b) for a, b in pairs):
            pass  # Poll, since no event reports a closed connection.
        yield
        for a, b in pairs:
            self.homes[a].client().delete(f"/v1/peers/{self.homes[b].peer}/away", Accepted)

    def _block_peer(self, a: str, b: str) -> None:
        self.homes[a].client().put(f"/v1/peers/{self.homes[b].peer}/away", AwayAsked(), Accepted)

    def _is_connected(self, a: str, b: str) -> bool:
        peers = self.homes[a].client().get("/v1/peers", list[PeerAnswer])
        return any(peer.connected for peer in peers if peer.peer == self.homes[b].peer)

    def wait_until_synced(self, council: str, names: Sequence[str] | None = None) -> str:
        """Wait until these nodes, or all if `names` is None, have the same state of a council.

        Return the digest of the state.
        """
        homes = [self.homes[name] for name in names or self.homes]
        for home in homes:
            self.wait_until(home, None, partial(home.has_council, council))
        while True:
            states = [(home, home.council(council)) for home in homes]
            digests = {state.state_digest for _, state in states}
            counts = {state.operations for _, state in states}  # The digest omits annotations, such as suggestions.
            if len(digests) == len(counts) == 1:
                return digests.pop()
            # The node with the fewest operations lacks one, so it will change. If it were asked again first, it might
            # have caught up, and would then report nothing while the others do.
            behind, seen = min(states, key=lambda pair: pair[1].operations)
            self.wait_until(behind, council, partial(self._has_changed, behind, seen))

    @staticmethod
    def _has_changed(home: Home, seen: CouncilAnswer) -> bool:
        """Return whether a council's log or state on a node differs from an earlier answer of that node."""
        state = home.council(seen.council)
        return (state.operations, state.state_digest) != (seen.operations, seen.state_digest)

    def wait_until(
        self, home: Home, council: str | None, condition: Callable[[], bool], seconds: float = _PATIENCE
    ) -> None:
        """Wait until `condition` returns True. Raise `Refused` if that takes more than `seconds`.

        home: the node whose changes cause the condition to be checked again.
        council: the id of the council whose changes matter, or None for all.
        """
        try:
            home.client().wait(council, lambda: condition() or None, seconds)
        except TimeoutError as error:
            raise Refused(
                "demo-time",
                f"The node of {home.name} did not catch up within {seconds:.0f} seconds. Try again when this computer is less busy.",
            ) from error

    def clear(self) -> None:
        """Stop all nodes and delete their data folders, so that `build` can use their names again."""
        self.close()
        while self.homes:
            shutil.rmtree(self.homes.popitem()[1].folder)

    def close(self) -> None:
        """Stop all nodes that are still running. A forked process leaves them to the one that started them."""
        if self._owner != os.getpid():
            return
        for home in self.homes.values():
            if home.process is not None:
                home.process.terminate()
        for home in self.homes.values():
            home.stop()
