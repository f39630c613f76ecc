"""Nodes as separate processes, for tests: with real data folders and keys, and the local API over HTTP."""

import contextlib
import functools
import http.client
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.loopback_nodes import give_keys
from folkmoot_protocol.ids import OperationId, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.small_councils import Person, attachment
from tests.support.harness.releases import build_release_command

if TYPE_CHECKING:
    from tests.soak.network_links import SimulatedNetwork
    from tests.warm_moot import PreloadedMoot

__all__ = ["InvariantError", "NodeProcess"]

ROOT = Path(__file__).resolve().parents[3]


class InvariantError(AssertionError):
    """Raised if a node broke a rule that must always hold."""


class NodeProcess:
    """A node as a separate process, with its data folder and its API.

    It runs at a simulated network address if `places` provides one, and otherwise on loopback. It uses the program in
    the folder `program`, or a `warm` one, which starts at once. With `ahead`, its wall clock is this many seconds ahead
    of the computer's, and `leap` can change that.
    """

    def __init__(
        self,
        home: Path,
        keys: NodeKeys,
        places: "SimulatedNetwork | None" = None,
        place: int = 0,
        ahead: int | None = None,
        warm: "PreloadedMoot | None" = None,
    ) -> None:
        self.warm = warm
        self._places = places
        self.place = place
        self.home = home
        self.home.mkdir(mode=0o700, parents=True)
        self.program: Path | str = ROOT
        """The folder of this or an earlier release, or a string with the PYTHONPATH for this one."""
        self._clock = home / "clock"
        if ahead is not None:
            self.leap(ahead)
        give_keys(load_config(self.home), keys)
        self._process: subprocess.Popen[str] | None = None
        self._pid: int | None = None
        self._port = 0
        self._token = ""

    def settle(self, listen: str, peers: Sequence[str] = ()) -> None:
        """Write the node's settings file.

        listen: the multiaddr on which it listens.
        peers: the multiaddrs of the nodes that it dials.
        """
        lines = [f'listen = ["{listen}"]', f"peers = {json.dumps(list(peers))}"]
        (self.home / "settings.toml").write_text(
            "\n".join([*lines, "mdns = false", "api_port = 0", "hall_port = 0", ""])
        )

    def leap(self, ahead: int) -> None:
        """Set the node's wall clock this many seconds ahead of the computer's, even while it runs.

        Its monotonic clock does not change.
        """
        part = self._clock.with_suffix(".part")
        part.write_text(f"{ahead:+d}s\n")
        part.replace(self._clock)

    def _build_moot_command(self) -> list[str]:
        if isinstance(self.program, Path) and self.program != ROOT:
            return build_release_command(self.program)
        return [sys.executable, "-m", "cli"] if self.warm is None else [self.warm.moot]

    def begin(self) -> None:
        """Start the node's process; `ready` waits until it answers."""
        command = [*self._build_moot_command(), "node", "run"]
        if self._clock.exists():
            command = [
                "env",
                *(f"{name}={value}" for name, value in _build_faketime_env(self._clock).items()),
                *command,
            ]
        with (self.home / "stderr.txt").open("a") as stderr:
            self._process = subprocess.Popen(
                command if self._places is None else self._places.command(self.place, command),
                env={
                    **os.environ,
                    "MOOT_HOME": str(self.home),
                    "PYTHONPATH": str(self.program),
                    "PYTHONFAULTHANDLER": "1",
                },
                cwd=self.home,  # a crash would write its core dump there
                stdout=subprocess.PIPE,
                stderr=stderr,
                text=True,
                start_new_session=True,
            )
        # With `warm`, this is the id of the launcher, whose end also ends the node; `ready` replaces it.
        self._pid = self._process.pid

    def ready(self) -> None:
        """Wait until the node's process has started and its API answers."""
        assert self._process is not None
        assert self._process.stdout is not None
        if not self._process.stdout.readline():
            raise InvariantError(f"node {self.place} does not start: {(self.home / 'stderr.txt').read_text()[-2000:]}")
        config = load_config(self.home)
        run_info = json.loads(config.run_path.read_bytes())
        self._port = run_info["port"]
        if self.warm is not None:
            self._pid = run_info["pid"]
        self._token = config.token_path.read_text().strip()

    def end(self, signum: signal.Signals) -> int | None:
        """End the node's process and its children with a signal; return the exit code.

        The code is negative if a signal ended the process, and None if no process was running.
        """
        if self._process is None:
            return None
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.pid, signum)
        code = self._process.wait()
        if self.warm is not None and code > 128:  # shells report signals like this
            code = 128 - code
        assert self._process.stdout is not None
        self._process.stdout.close()
        # Remove the files that faketime leaves behind after a kill: they would break the next process with this id.
        for path in Path("/dev/shm").glob(f"*faketime_*_{self._process.pid}"):
            path.unlink(missing_ok=True)
        self._process = None
        return code

    def ask(self, method: str, path: str, body: bytes | None = None, sort: str = "application/json") -> Any:
        """Send one request to the node's API, and return the decoded response.

        Raise `OSError` or `HTTPException` if the node does not answer.

        sort: the content type of `body`.
        """
        headers = {"authorization": f"Bearer {self._token}", "content-type": sort}

        def send() -> Any:
            connection = http.client.HTTPConnection("127.0.0.1", self._port, timeout=60)
            with contextlib.closing(connection):
                connection.request(method, path, body, headers)
                response = connection.getresponse()
                data = response.read()
                if response.status >= 500:
                    raise InvariantError(f"node {self.place} answered {response.status}: {data.decode()}")
                return json.loads(data)

        return send() if self._places is None else self._places.at(self.place, send)

    def say(
        self,
        who: Person,
        council: bytes,
        kind: str,
        body: dict[str, Any],
        texts: Sequence[str] = (),
        needs: Sequence[str] = (),
        device: int = 0,
    ) -> OperationId:
        """Sign an operation as `who` and submit it to the node; return its id once it is accepted.

        Raise `InvariantError` if it is not accepted, and the exceptions of `ask`.

        texts: its attachments.
        needs: the ids of operations to which it refers.
        """
        needs = [*needs, *([format_operation_id(council)] if texts else [])]
        path = f"/v1/councils/{format_operation_id(council)}"
        draft = self.ask("POST", f"{path}/draft", json.dumps({"needs": needs}).encode())
        deps = tuple(sorted(parse_operation_id(dep) for dep in draft["deps"]))
        contents = tuple(attachment(text) for text in texts)
        now = time.time_ns() // 1_000_000
        unsigned = Draft(council, who.device(device), draft["depth"], deps, now, kind, body, contents)
        signed = unsigned.signed(who.device_seed(device))
        outcome = self.ask("POST", "/v1/operations", signed.encode(), "application/cbor")
        if outcome["state"] != "accepted":
            raise InvariantError(f"node {self.place} did not take what it drafted itself: {outcome}")
        return signed.operation.id

    def died(self) -> str | None:
        """Return how the node's process ended by itself and its last output, or None if it did not end."""
        code = None if self._process is None else self._process.poll()
        return None if code is None else f"node {self.place} ended by itself with {_named(code)}.\n{self.words()}"

    def words(self) -> str:
        """Return the last lines that the node wrote to stderr and to its log."""
        files = (self.home / "stderr.txt", load_config(self.home).log_path)
        return "\n".join(f"{file}:\n{file.read_text()[-3000:]}" for file in files if file.exists())

    def hold(self, envelopes: Sequence[bytes]) -> None:
        """Store operations in the node's database before the node starts."""
        with contextlib.closing(Store(load_config(self.home).database_path)) as store:
            outcomes = trio.run(CouncilService(store, lambda: 0, bytes(32)).submit, envelopes)
        if not all(isinstance(outcome, Accepted) for outcome in outcomes):
            raise InvariantError(f"the council does not begin at node {self.place}: {outcomes}")

    @property
    def pid(self) -> int:
        """The id of the node's process."""
        assert self._pid is not None
        return self._pid

    def memory(self) -> int:
        """Return the number of bytes of memory that the node's process uses."""
        for line in Path(f"/proc/{self.pid}/status").read_text().splitlines():
            if line.startswith("VmRSS:"):
                return int(line.split()[1]) * 1024
        raise InvariantError("the process is not there")


def _named(code: int) -> str:
    return f"exit code {code}" if code >= 0 else signal.Signals(-code).name


@functools.cache
def _find_faketime_library() -> str:
    """Return the path of the library that the command `faketime` loads, which gives a program another time.

    The command itself would hide how a process ended.
    """
    command = ["faketime", "-m", "-f", "+0s", "printenv", "LD_PRELOAD"]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def _build_faketime_env(file: Path) -> dict[str, str]:
    """Return environment variables that move a process's wall clock, but not its monotonic one, as `file` says."""
    return {
        "LD_PRELOAD": _find_faketime_library(),
        "FAKETIME_TIMESTAMP_FILE": str(file),
        "FAKETIME_CACHE_DURATION": "1",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "DONT_FAKE_MONOTONIC": "1",
    }
