"""A small synchronous client of the local API, with which commands ask the running node.

It is light to import: the standard library and msgspec. Answers have the types of `folkmoot.views.schemas`.
"""

import contextlib
import hmac
import http.client
import json
import os
import selectors
import string
import sys
import time
import weakref
from collections import deque
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from http import HTTPStatus
from typing import Any, BinaryIO, TypeVar
from urllib.parse import quote, urlencode

import msgspec

from folkmoot.api.token_auth import read_token
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.run_files import PROOF_HEADER, read_run_files
from folkmoot.engine.home.start_progress import StartProgress, read_start_progress
from folkmoot.errors import Refused
from folkmoot.support.system import DETACHED, lock_file, read_wall_clock, request_stop, unlock_before_closing
from folkmoot.support.system.shell import KILL_PROCESS

T = TypeVar("T")
HOST = "127.0.0.1"
CBOR = "application/cbor"
_JSON = "application/json"
_TIMEOUT_SECONDS = 120.0  # A node that verifies a long log can be busy for this long.
_STOP_SECONDS = 120.0  # Enough for a stopping node to save everything on any working disk.
_CHECK_SECONDS = 0.02  # The interval for polling whether the node has stopped.
_STOPPED_RULE = "node-stopped"
_IDLE_SECONDS = 1.0  # The node closes a connection after five idle seconds.
_OK = range(200, 300)


@dataclass(frozen=True, slots=True)
class Event:
    """One server-sent event: something that happened on the node.

    name: such as `operation`, `ballot` or `epoch`.
    data: its fields, decoded from JSON.
    cursor: where to resume after this event; None in a brief stream.
    """

    name: str
    data: dict[str, Any]
    cursor: str | None = field(default=None, compare=False)


@dataclass(frozen=True, slots=True)
class NodeAccess:
    """How to ask a node. It is one value, so that no thread sends the token of one start to the port of another.

    proof: what the node's responses carry, or None if they cannot be checked.
    """

    port: int
    token: str = field(repr=False)
    proof: str | None = field(default=None, repr=False)

    def accepts(self, response: http.client.HTTPResponse) -> bool:
        """Return whether a response counts as the node's."""
        if self.proof is None:
            return True
        return hmac.compare_digest(response.getheader(PROOF_HEADER, "").encode(), self.proof.encode())


def process_of(config: Config) -> int | None:
    """Return the process id of the node that runs with this data folder, or None if there is none.

    This works even while the node starts or does not answer.
    """
    with contextlib.suppress(OSError, ValueError), config.lock_path.open("rb") as lock:
        # An empty file raises here, before the lock is probed. Probing could keep a starting node from taking the lock.
        int(lock.read())
        try:
            lock_file(lock, shared=True)
        except BlockingIOError:
            lock.seek(0)
            return int(lock.read())
        unlock_before_closing(lock)
    return None


def _was_killed(config: Config) -> bool:
    """Return whether the data folder's last node ended without cleaning up, and none has started since."""
    return process_of(config) is None and config.lock_path.is_file() and config.lock_path.stat().st_size > 0


def find_start_progress(config: Config) -> StartProgress | None:
    """Return how far the data folder's node has come with its start, or None unless a start is advancing."""
    progress = read_start_progress(config)
    return None if progress is None or config.run_path.exists() or process_of(config) is None else progress


def start(config: Config) -> str:
    """Start the node with this data folder in the background, and wait until it answers.

    Return what it prints about itself. Raise `Refused` with the reason if it does not start.
    """
    import subprocess

    config.prepare()
    paths = {"MOOT_HOME": str(config.home.absolute())}
    paths["PYTHONPATH"] = os.pathsep.join(os.path.abspath(path) for path in sys.path if path)
    if authorities := os.environ.get("SSL_CERT_FILE"):
        paths["SSL_CERT_FILE"] = os.path.abspath(authorities)
    with subprocess.Popen(
        # Without -P, a module in the current folder could run in place of the node.
        [sys.executable, "-P", "-m", "folkmoot", "node", "run"],
        cwd=config.home,  # The current folder may be on a USB stick, which could then not be ejected.
        env={**os.environ, **paths},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        encoding="utf-8",
        errors="replace",
        **DETACHED,
    ) as node:
        assert node.stdout is not None
        assert node.stderr is not None
        banner: str = node.stdout.readline()
        if not banner:
            # The last line of a traceback has the error. Strip the frame that Python draws around exception groups.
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
        # Setting the return code keeps `Popen.__exit__` from waiting for the node, which stays running.
        node.returncode = 0
    return banner.strip()


def stop(config: Config) -> None:
    """Stop the node with this data folder, and wait until it has ended.

    Raise `Refused` if none is running, or not on this computer, or if it does not end.
    """
    process = process_of(config)
    if process is None:
        # This raises unless the folder has copies of the files of a node that runs elsewhere.
        Client(config).get("/v1/node", object)
    # A node in a container has another process id, which belongs to a different process here.
    if process is None or not request_stop(process, config.lock_path):
        raise Refused(
            "node-elsewhere",
            f"The node of {config.home} runs in a container or on another computer. Stop it there, for example with: podman stop folkmoot",
        )
    deadline = time.monotonic() + _STOP_SECONDS
    with config.lock_path.open("rb+") as lock:
        while not _has_released_home(config, lock, process):
            if find_start_progress(config) is not None:
                deadline = time.monotonic() + _STOP_SECONDS
            elif time.monotonic() >= deadline:
                raise Refused(
                    "node-stays",
                    f"The node has not stopped yet (process {process}). For the reason, see its log: {config.log_path}. If it does not stop, type: {KILL_PROCESS} {process}",
                )
            time.sleep(_CHECK_SECONDS)


def _has_released_home(config: Config, lock: BinaryIO, process: int) -> bool:
    """Return whether the node with the process id `process` no longer locks its data folder.

    A new node may have locked it since.

    lock: the opened lock file.
    """
    try:
        lock_file(lock)
    except BlockingIOError:
        return process_of(config) not in (None, process)
    unlock_before_closing(lock)
    return True


class UnknownPath(Refused):
    """The node has no such path or method. For a command this means that the node is still running an older version."""


class Client:
    """A client for the API of the node on this computer. Refusals by the node are raised as `Refused`."""

    def __init__(self, config: Config) -> None:
        """Find the running node of a data folder. Raise `Refused` if there is none."""
        self._config = config
        self._idle: deque[tuple[int, float, http.client.HTTPConnection]] = deque()
        weakref.finalize(self, _close_connections, self._idle)
        self._access = NodeAccess(0, "")
        self._find_node()

    @property
    def port(self) -> int:
        """The port at which the node was last found, or 0 if it has not been looked for."""
        return self._access.port

    @port.setter
    def port(self, port: int) -> None:
        self._access = replace(self._access, port=port)

    def read_clock(self) -> int:
        """Return the time to sign with, in ms since 1970: this computer's, unless a test has moved its node's clock."""
        path = self._config.moved_clock_path
        if not path.exists():
            return read_wall_clock()
        ahead = int.from_bytes(path.read_bytes(), sys.byteorder)
        return int(datetime.now(UTC).timestamp() * 1000) + ahead // 1_000_000  # A test's commands have moved `time`.

    def _find_node(self) -> None:
        """Read the node's port and token, which can differ after each start."""
        config = self._config
        try:
            port, run_secrets = read_run_files(config)
            lasting_token = read_token(config.token_path)  # Even if it is not sent, others must not be able to read it.
        except FileNotFoundError as error:
            raise self._build_no_node_error() from error
        except (OSError, ValueError, KeyError, TypeError) as error:
            raise Refused(
                "run-file",
                f"{config.run_path} is damaged, so this command cannot find the node. Type: moot node stop, then: moot node start",
            ) from error
        if _was_killed(config):  # Another user may have its port by now, and must not get the token.
            raise self._build_no_node_error()
        if run_secrets is None:
            self._access = NodeAccess(port, lasting_token)
        else:
            self._access = NodeAccess(port, run_secrets.token, run_secrets.proof)

    def _build_no_node_error(self) -> Refused:
        if (progress := find_start_progress(self._config)) is not None:
            return Refused(
                "node-starting", f"The node of {self._config.home} is {progress.describe()}. Try again in a moment."
            )
        process = process_of(self._config)
        if process is not None:
            return Refused(
                "node-starting",
                f"The node of {self._config.home} (process {process}) is still starting. Try again in a minute. If that does not help, type: moot node stop, then: moot node start",
            )
        if self._config.run_secrets_path.exists() and not self._config.lock_path.exists():  # No node has run here.
            return Refused(
                "no-node",
                f"Folkmoot is not running here ({self._config.home}), or this folder has an outdated copy of run-secrets.json. That file changes at each start, so delete the copy.",
            )
        return Refused("no-node", f"Folkmoot is not running here ({self._config.home}). Start it: moot node start")

    def get(self, path: str, answer: type[T], **query: str | int | None) -> T:
        """Return the node's answer to `GET path?query`, as the type `answer`. Parameters that are None are left out."""
        params = {name: value for name, value in query.items() if value is not None}
        return self._request_json("GET", f"{path}?{urlencode(params)}" if params else path, answer)

    def post(self, path: str, body: object, answer: type[T]) -> T:
        """Return the node's answer to `POST path`, as the type `answer`.

        body: sent as JSON (a typed struct, or plain values).
        """
        return self._request_json("POST", path, answer, msgspec.json.encode(body), _JSON)

    def put(self, path: str, body: object, answer: type[T]) -> T:
        """Return the node's answer to `PUT path`, as the type `answer`.

        body: sent as JSON.
        """
        return self._request_json("PUT", path, answer, msgspec.json.encode(body), _JSON)

    def delete(self, path: str, answer: type[T]) -> T:
        """Return the node's answer to `DELETE path`, as the type `answer`."""
        return self._request_json("DELETE", path, answer)

    def send(self, path: str, body: bytes, answer: type[T], method: str = "POST") -> T:
        """Send bytes as `application/cbor`, and return the node's answer, as the type `answer`."""
        return self._request_json(method, path, answer, body, CBOR)

    def read(self, path: str, sent: bytes | None = None, **query: str | int | None) -> Iterator[bytes]:
        """Yield the body of the answer to `GET path`, in pieces as they arrive.

        sent: CBOR to send, with `POST` instead of `GET`.
        """
        params = {name: value for name, value in query.items() if value is not None}
        with closing(self._new_connection(_TIMEOUT_SECONDS)) as connection:
            method = "GET" if sent is None else "POST"
            response = self._ask(connection, method, f"{path}?{urlencode(params)}" if params else path, sent, CBOR)
            try:
                while chunk := response.read(1 << 16):
                    yield chunk
            except (http.client.HTTPException, ConnectionError) as error:
                raise Refused(
                    _STOPPED_RULE,
                    "The node stopped before it had sent everything. Start it (moot node start), and try again.",
                ) from error

    def events(
        self, council: str | None = None, seconds: float | None = None, brief: bool = False, cursor: str | None = None
    ) -> Generator[Event, None, None]:
        """Yield events as they happen. The first one, `ready`, means that none after it will be missed.

        seconds: the longest time to wait for all of them together, or None for no limit. After that, raise
            `TimeoutError`. In quiet times, `alive` events come some seconds apart.
        brief: report only that something has `changed`, not what.
        cursor: that of the event after which to begin, or `start` or `now`.
        """
        deadline = None if seconds is None else time.monotonic() + seconds
        path = f"/v1/events?brief={str(brief).lower()}" + (f"&council={quote(council)}" if council else "")
        path += "" if cursor is None else f"&cursor={quote(cursor)}"
        with closing(self._new_connection(_TIMEOUT_SECONDS)) as connection:
            response = self._ask(connection, "GET", path)
            name = ""
            data = ""
            while True:
                if deadline is not None:
                    remaining = deadline - time.monotonic()
                    if remaining <= 0:
                        raise TimeoutError
                    # The event stream is chunked, so `http.client` keeps the socket on the connection.
                    assert connection.sock is not None
                    connection.sock.settimeout(remaining)
                try:
                    line = response.readline()
                except (http.client.HTTPException, ConnectionError) as error:
                    raise _build_stopped_error() from error
                if not line:
                    raise _build_stopped_error()
                key, _, value = line.decode().rstrip("\r\n").partition(": ")
                if key == "event":
                    name = value
                elif key == "data":
                    data += value
                elif key == "id":
                    cursor = value
                elif not key and name:
                    yield Event(name, json.loads(data), cursor)
                    name = ""
                    data = ""

    def wait(self, council: str | None, look: Callable[[], T | None], seconds: float | None) -> T:
        """Call `look` now and after every change on the node, and return its first result that is not None.

        council: the id of the council whose changes matter, or None for all.
        seconds: the time after which `TimeoutError` is raised, or None for no limit.
        """
        with closing(self.events(council, seconds, brief=True)) as events:
            for event in events:
                if event.name != "alive":
                    result = look()
                    if result is not None:
                        return result
        raise AssertionError("the stream of events ended without an error")

    def _pop_idle_connection(self) -> http.client.HTTPConnection | None:
        """Return an idle connection to the node that can be used for the next request, or None if there is none."""
        while self._idle:
            try:
                process, since, connection = self._idle.pop()
            except IndexError:  # Another thread took the last connection.
                break
            # A forked process shares the sockets that it inherited, and would read the answers of the others.
            if process == os.getpid() and time.monotonic() - since < _IDLE_SECONDS and not _is_closed(connection):
                return connection
            connection.close()
        return None

    def _new_connection(self, timeout: float) -> http.client.HTTPConnection:
        self._find_node()  # The node may have stopped, or have started again with other secrets.
        return http.client.HTTPConnection(HOST, self.port, timeout=timeout)

    def _request_json(
        self, method: str, path: str, answer: type[T], body: bytes | None = None, content_type: str = _JSON
    ) -> T:
        reused = self._pop_idle_connection()
        try:
            data = self._exchange(reused or self._new_connection(_TIMEOUT_SECONDS), method, path, body, content_type)
        except Refused as refused:
            if reused is None or method != "GET" or refused.rule != _STOPPED_RULE:
                raise
            # The node may have just closed the reused connection, and a GET is safe to retry (RFC 9110, 9.2.2).
            data = self._exchange(self._new_connection(_TIMEOUT_SECONDS), method, path, body, content_type)
        try:
            return msgspec.json.decode(data, type=answer)
        except msgspec.DecodeError as error:
            raise _build_version_error() from error

    def _exchange(
        self, connection: http.client.HTTPConnection, method: str, path: str, body: bytes | None, content_type: str
    ) -> bytes:
        """Send one request, and return the body of the response. Keep the connection for reuse unless it failed.

        content_type: the media type of `body`.
        """
        with contextlib.ExitStack() as stack:
            stack.callback(connection.close)
            response = self._ask(connection, method, path, body, content_type)
            try:
                data = response.read()
            except (http.client.HTTPException, ConnectionError) as error:
                raise _build_cut_off_error(method) from error
            if not response.will_close:
                stack.pop_all()
                self._idle.append((os.getpid(), time.monotonic(), connection))
        return data

    def _ask(
        self,
        connection: http.client.HTTPConnection,
        method: str,
        path: str,
        body: bytes | None = None,
        content_type: str = _JSON,
    ) -> http.client.HTTPResponse:
        access = self._access
        if connection.port != access.port:
            connection.close()
            connection.port = access.port
        headers: Mapping[str, str] = {"authorization": f"Bearer {access.token}"}
        if body is not None:
            headers = {**headers, "content-type": content_type}
        try:
            if connection.sock is None:
                connection.connect()  # If this fails, there is no response to read.
            # If the body is too large, the node responds early and stops reading. The response can still be read.
            with contextlib.suppress(BrokenPipeError, ConnectionResetError, ConnectionAbortedError):
                connection.request(method, quote(path, safe=string.punctuation, errors="replace"), body, headers)
            response = connection.getresponse()
            is_ok = response.status in _OK
            is_accepted = access.accepts(response)
            error_body = response.read() if is_accepted and not is_ok else b""
        except ConnectionRefusedError as error:
            raise self._build_no_node_error() from error
        except TimeoutError as error:
            raise Refused(
                "node-silent",
                "The node is not responding. For the reason, see its log. To find the log: moot node status",
            ) from error
        except (http.client.HTTPException, ConnectionError) as error:
            raise _build_cut_off_error(method) from error
        if is_ok and is_accepted:
            return response
        response.close()
        if is_ok or response.status == HTTPStatus.UNAUTHORIZED:
            raise self._build_no_node_error()  # Another program, or another folder's node, now uses this port.
        raise _parse_refusal(response.status, error_body)


def _is_closed(connection: http.client.HTTPConnection) -> bool:
    """Return whether the node has closed an idle connection. It sends nothing else between two requests."""
    with selectors.DefaultSelector() as ready:
        ready.register(connection.sock, selectors.EVENT_READ)
        return bool(ready.select(0))


def _close_connections(idle: deque[tuple[int, float, http.client.HTTPConnection]]) -> None:
    for _, _, connection in idle:
        connection.close()


def _build_cut_off_error(method: str) -> Refused:
    advice = "" if method == "GET" else ", and check whether your command took effect before you repeat it"
    return Refused(_STOPPED_RULE, f"The node stopped before it answered. Start it (moot node start){advice}.")


def _build_stopped_error() -> Refused:
    return Refused(
        _STOPPED_RULE,
        "The node stopped while this command was waiting for it. Start it (moot node start). What you have signed is saved, so check before you repeat it.",
    )


def _build_version_error(error_type: type[Refused] = Refused) -> Refused:
    # This happens after an update: the command is the new program, and the node is still the old one.
    return error_type(
        "node-version",
        "The node is still running another version of Folkmoot. Restart it: moot node stop, then: moot node start",
    )


def _parse_refusal(status: int, body: bytes) -> Refused:
    try:
        payload = json.loads(body)
        if payload["rule"] in ("unknown-path", "method"):
            return _build_version_error(UnknownPath)
        return Refused(str(payload["rule"]), str(payload["message"]))
    except (ValueError, KeyError, TypeError):
        return Refused(
            "answer",
            f"Another program answers on the node's port (status {status}). Restart the node: moot node stop, then: moot node start",
        )
