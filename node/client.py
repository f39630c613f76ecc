"""A small synchronous client of the local API, with which commands ask the running node.

It is light to import: the standard library and msgspec. Answers have the types of `node.api.schemas`.
"""

import contextlib
import fcntl
import http.client
import json
import os
import select
import signal
import time
import weakref
from collections import deque
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any, BinaryIO, TypeVar
from urllib.parse import quote, urlencode

import msgspec

from node.api.token_auth import read_token
from node.errors import Refused
from node.home.config import Config

__all__ = ["CBOR", "HOST", "Client", "Event", "UnknownPath", "process_of", "start", "stop"]

T = TypeVar("T")
HOST = "127.0.0.1"
CBOR = "application/cbor"
_JSON = "application/json"
_TIMEOUT_SECONDS = 120.0  # seconds; a node that verifies a long log is busy, not gone
_STOP_SECONDS = 120.0  # seconds in which a node that was asked to stop has saved everything, on any disk that works
_CHECK_SECONDS = 0.02  # seconds between checks whether it has ended
_STOPPED = "node-stopped"
_IDLE_SECONDS = 1.0  # seconds; the node closes a connection after five without a request
_OK = range(200, 300)


@dataclass(frozen=True, slots=True)
class Event:
    """One server-sent event: its name and its data, decoded from JSON."""

    name: str
    data: dict[str, Any]


def process_of(config: Config) -> int | None:
    """Return the process id of the node that runs with this data folder, or None if there is none.

    This works even while the node starts or does not answer.
    """
    with contextlib.suppress(OSError, ValueError), config.lock_path.open("rb") as lock:
        # Do not test whether an empty file is locked, since that could keep a node that is just starting from its home.
        int(lock.read())
        try:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            lock.seek(0)
            return int(lock.read())
    return None


def start(config: Config) -> str:
    """Start the node with this data folder in the background, and wait until it answers.

    Return what it prints about itself. Raise `Refused` with the reason if it does not start.
    """
    import subprocess
    import sys

    config.prepare()
    # The node could fail later on an open pipe, so it writes to temporary files.
    with subprocess.Popen(
        # Without -P, a cli.py in the current folder would run in place of the node.
        [sys.executable, "-P", "-c", "import cli; cli.main(['node', 'run'])"],
        env={**os.environ, "MOOT_HOME": str(config.home), "PYTHONPATH": os.pathsep.join(filter(None, sys.path))},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        start_new_session=True,
        text=True,
    ) as node:
        assert node.stdout is not None
        assert node.stderr is not None
        said = node.stdout.readline()
        if not said:
            # The last line of a traceback says what was wrong, between the bars that exception groups draw.
            reasons = [line.strip(" |+-\n") for line in node.stderr]
            if node.wait() < 0:
                reasons.append(
                    f"The node was killed while it was starting (signal {-node.returncode}). Perhaps the computer ran out of memory."
                )
            reason = next(
                filter(None, reversed(reasons)),
                f"The node stopped while it was starting. For the reason, see its log: {config.log_path}",
            )
            raise Refused("start", reason.removeprefix("moot: "))
        # Leave it running: `Popen` would wait for its end.
        node.returncode = 0
    return said.strip()


def stop(config: Config) -> None:
    """Stop the node with this data folder, and wait until it has ended.

    Raise `Refused` if none is running, or not on this computer, or if it does not end.
    """
    # A node of an earlier version reports its process only in this answer, which has other fields too.
    process = process_of(config) or int(Client(config).get("/v1/node", dict[str, Any])["pid"])
    if not _has_lock_open(process, config.lock_path):
        raise Refused(
            "node-elsewhere",
            f"The node of {config.home} runs in a container or on another computer. Stop it there, for example with: podman stop folkmoot",
        )
    with contextlib.suppress(ProcessLookupError):  # it has just ended by itself
        os.kill(process, signal.SIGTERM)
    end = time.monotonic() + _STOP_SECONDS
    with config.lock_path.open("rb+") as lock:
        while not _has_released_home(config, lock, process):
            if time.monotonic() >= end:
                raise Refused(
                    "node-stays",
                    f"The node has not stopped yet (process {process}). For the reason, see its log: {config.log_path}. If it does not stop, type: kill -KILL {process}",
                )
            time.sleep(_CHECK_SECONDS)


def _has_released_home(config: Config, lock: BinaryIO, process: int) -> bool:
    """Return whether the node with the process id `process` no longer locks its data folder.

    A new node may have locked it since.

    lock: the opened lock file.
    """
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return process_of(config) not in (None, process)
    return True


def _has_lock_open(process: int, lock: Path) -> bool:
    """Return whether a process has this lock file open.

    A node in a container has another process id, which belongs to a different process here.
    """
    for opened in Path(f"/proc/{process}/fd").glob("*"):
        with contextlib.suppress(OSError):  # closed in the meantime
            if opened.samefile(lock):
                return True
    return False


class UnknownPath(Refused):
    """The node has no such path or method. For a command this means that the node is still running an older version."""


class Client:
    """A client for the API of the node on this computer. Refusals by the node are raised as `Refused`."""

    def __init__(self, config: Config) -> None:
        """Find the running node of a data folder. Raise `Refused` if there is none."""
        self._config = config
        self._idle: deque[tuple[float, http.client.HTTPConnection]] = deque()
        weakref.finalize(self, _close, self._idle)
        try:
            running = json.loads(config.run_path.read_bytes())
            self.port = int(running["port"])
            self._token = read_token(config.token_path)
        except FileNotFoundError as fault:
            raise self._no_node() from fault
        except (OSError, ValueError, KeyError, TypeError) as fault:
            raise Refused(
                "run-file",
                f"{config.run_path} is damaged, so this command cannot find the node. Type: moot node stop, then: moot node start",
            ) from fault

    def _no_node(self) -> Refused:
        process = process_of(self._config)
        if process is not None:
            return Refused(
                "node-starting",
                f"The node of {self._config.home} (process {process}) is still starting. Try again in a minute. If that does not help, type: moot node stop, then: moot node start",
            )
        return Refused("no-node", f"Folkmoot is not running here ({self._config.home}). Start it: moot node start")

    def get(self, path: str, answer: type[T], **query: str | int | None) -> T:
        """Return the node's answer to `GET path?query`, as the type `answer`. Parameters that are None are left out."""
        given = {name: value for name, value in query.items() if value is not None}
        return self._typed("GET", f"{path}?{urlencode(given)}" if given else path, answer)

    def post(self, path: str, body: object, answer: type[T]) -> T:
        """Return the node's answer to `POST path`, as the type `answer`.

        body: sent as JSON (a typed struct, or plain values).
        """
        return self._typed("POST", path, answer, msgspec.json.encode(body), _JSON)

    def put(self, path: str, body: object, answer: type[T]) -> T:
        """Return the node's answer to `PUT path`, as the type `answer`.

        body: sent as JSON.
        """
        return self._typed("PUT", path, answer, msgspec.json.encode(body), _JSON)

    def delete(self, path: str, answer: type[T]) -> T:
        """Return the node's answer to `DELETE path`, as the type `answer`."""
        return self._typed("DELETE", path, answer)

    def send(self, path: str, body: bytes, answer: type[T], method: str = "POST") -> T:
        """Send bytes as `application/cbor`, and return the node's answer, as the type `answer`."""
        return self._typed(method, path, answer, body, CBOR)

    def read(self, path: str, sent: bytes | None = None, **query: str | int | None) -> Iterator[bytes]:
        """Yield the body of the answer to `GET path`, in pieces as they arrive.

        sent: CBOR to send, with `POST` instead of `GET`.
        """
        given = {name: value for name, value in query.items() if value is not None}
        with closing(self._connection(_TIMEOUT_SECONDS)) as connection:
            method = "GET" if sent is None else "POST"
            response = self._ask(connection, method, f"{path}?{urlencode(given)}" if given else path, sent, CBOR)
            try:
                while piece := response.read(1 << 16):
                    yield piece
            except (http.client.HTTPException, ConnectionError) as fault:
                raise Refused(
                    _STOPPED,
                    "The node stopped before it had sent everything. Start it (moot node start), and try again.",
                ) from fault

    def events(
        self, council: str | None = None, seconds: float | None = None, brief: bool = False
    ) -> Generator[Event, None, None]:
        """Yield events as they happen. The first one, `ready`, means that none after it will be missed.

        seconds: the longest time to wait for all of them together, or None for no limit. After that, raise
            `TimeoutError`. In quiet times, `alive` events come some seconds apart.
        brief: report only that something has `changed`, not what.
        """
        end = None if seconds is None else time.monotonic() + seconds
        path = f"/v1/events?brief={str(brief).lower()}" + (f"&council={quote(council)}" if council else "")
        with closing(self._connection(_TIMEOUT_SECONDS)) as connection:
            response = self._ask(connection, "GET", path)
            name, data = "", ""
            while True:
                if end is not None:
                    rest = end - time.monotonic()
                    if rest <= 0:
                        raise TimeoutError
                    # Only a body of unknown length leaves its socket with the connection, and this is one.
                    assert connection.sock is not None
                    connection.sock.settimeout(rest)
                try:
                    line = response.readline()
                except (http.client.HTTPException, ConnectionError) as fault:
                    raise _stopped() from fault
                if not line:
                    raise _stopped()
                key, _, value = line.decode().rstrip("\r\n").partition(": ")
                if key == "event":
                    name = value
                elif key == "data":
                    data += value
                elif not key and name:
                    yield Event(name, json.loads(data))
                    name, data = "", ""

    def wait(self, council: str | None, look: Callable[[], T | None], seconds: float | None) -> T:
        """Call `look` now and after every change on the node, and return its first result that is not None.

        council: the id of the council whose changes matter, or None for all.
        seconds: the time after which `TimeoutError` is raised, or None for no limit.
        """
        with closing(self.events(council, seconds, brief=True)) as events:
            for event in events:
                if event.name != "alive":
                    seen = look()
                    if seen is not None:
                        return seen
        raise AssertionError("the stream of events ended without an error")

    def _kept(self) -> http.client.HTTPConnection | None:
        """Return an idle connection to the node that can be used for the next request, or None if there is none."""
        while self._idle:
            try:
                since, connection = self._idle.pop()
            except IndexError:  # another thread was faster
                break
            if time.monotonic() - since < _IDLE_SECONDS and not _is_closed(connection):
                return connection
            connection.close()
        return None

    def _connection(self, patience: float) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(HOST, self.port, timeout=patience)

    def _typed(self, method: str, path: str, answer: type[T], body: bytes | None = None, sort: str = _JSON) -> T:
        kept = self._kept()
        try:
            data = self._exchange(kept or self._connection(_TIMEOUT_SECONDS), method, path, body, sort)
        except Refused as refused:
            if kept is None or method != "GET" or refused.rule != _STOPPED:
                raise
            # The node may have closed that connection just then, and reading twice changes nothing (RFC 9110, 9.2.2).
            data = self._exchange(self._connection(_TIMEOUT_SECONDS), method, path, body, sort)
        try:
            return msgspec.json.decode(data, type=answer)
        except msgspec.DecodeError as fault:
            raise _another_version() from fault

    def _exchange(
        self, connection: http.client.HTTPConnection, method: str, path: str, body: bytes | None, sort: str
    ) -> bytes:
        """Send one request, and return the body of the response. Keep the connection for reuse unless it failed.

        sort: the media type of `body`.
        """
        with contextlib.ExitStack() as stack:
            stack.callback(connection.close)
            response = self._ask(connection, method, path, body, sort)
            try:
                data = response.read()
            except (http.client.HTTPException, ConnectionError) as fault:
                raise _cut_off(method) from fault
            if not response.will_close:
                stack.pop_all()
                self._idle.append((time.monotonic(), connection))
        return data

    def _ask(
        self,
        connection: http.client.HTTPConnection,
        method: str,
        path: str,
        body: bytes | None = None,
        sort: str = _JSON,
    ) -> http.client.HTTPResponse:
        headers: Mapping[str, str] = {"authorization": f"Bearer {self._token}"}
        if body is not None:
            headers = {**headers, "content-type": sort}
        try:
            # If too much is sent, the node answers before the end and stops reading. Its answer can still be read.
            with contextlib.suppress(BrokenPipeError, ConnectionResetError):
                connection.request(method, path, body, headers)
            response = connection.getresponse()
            good = response.status in _OK
            said = b"" if good else response.read()
        except ConnectionRefusedError as fault:
            raise self._no_node() from fault
        except TimeoutError as fault:
            raise Refused(
                "node-silent",
                "The node does not answer. For the reason, see its log. To find the log: moot node status",
            ) from fault
        except (http.client.HTTPException, ConnectionError) as fault:
            raise _cut_off(method) from fault
        if good:
            return response
        if response.status == HTTPStatus.UNAUTHORIZED:
            raise self._no_node()  # another home's node now has the port that this one had
        raise _refusal(response.status, said)


def _is_closed(connection: http.client.HTTPConnection) -> bool:
    """Return whether the node has closed an idle connection. It sends nothing else between two requests."""
    ready = select.poll()
    ready.register(connection.sock, select.POLLIN)
    return bool(ready.poll(0))


def _close(idle: deque[tuple[float, http.client.HTTPConnection]]) -> None:
    for _, connection in idle:
        connection.close()


def _cut_off(method: str) -> Refused:
    doubt = "" if method == "GET" else ", and check whether your command took effect before you repeat it"
    return Refused(_STOPPED, f"The node stopped before it answered. Start it (moot node start){doubt}.")


def _stopped() -> Refused:
    return Refused(
        _STOPPED, "The node stopped while this command was waiting for it. Start it (moot node start), and try again."
    )


def _another_version(sort: type[Refused] = Refused) -> Refused:
    # This happens after an update: the command is the new program, and the node is still the old one.
    return sort(
        "node-version",
        "The node is still running another version of Folkmoot. Restart it: moot node stop, then: moot node start",
    )


def _refusal(status: int, body: bytes) -> Refused:
    try:
        said = json.loads(body)
        if said["rule"] in ("unknown-path", "method"):
            return _another_version(UnknownPath)
        return Refused(str(said["rule"]), str(said["message"]))
    except (ValueError, KeyError, TypeError):
        return Refused(
            "answer",
            f"Another program answers on the node's port (status {status}). Restart the node: moot node stop, then: moot node start",
        )
