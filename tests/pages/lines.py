"""A phone's line to a hall: a proxy that can slow down or hold requests.

Unlike Playwright's routes, it leaves the browser's cache on, and also sees the requests of the service worker.
"""

import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from math import inf
from typing import Any
from urllib.parse import urlsplit


@dataclass
class Exchange:
    """A request that was passed on.

    start, answered, end: when it was sent, and when its response began and ended, in seconds since 1970.
    size: the bytes of the response.
    """

    url: str
    start: float
    answered: float = inf
    end: float = inf
    size: int = 0


class Line(ThreadingHTTPServer):
    """An HTTP proxy on loopback that only leads to one hall.

    latency: seconds for each request.
    bytes_per_second: for all responses together.
    """

    request_queue_size = 64

    def __init__(self, url: str) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = url
        self.latency, self.bytes_per_second = 0.0, inf
        self.exchanges: list[Exchange] = []
        self.is_held: Callable[[str], bool] = lambda url: False
        self.released, self.closed, self.wire = threading.Condition(), threading.Event(), threading.Lock()

    @property
    def proxy(self) -> dict[str, str]:
        """The option `proxy` of a phone that uses this line."""
        return {"server": f"http://127.0.0.1:{self.server_port}", "bypass": "<-loopback>"}

    @contextmanager
    def holding(self, is_held: Callable[[str], bool]) -> Iterator[None]:
        """Hold the requests for some addresses until the block ends."""
        self.is_held = is_held
        try:
            yield
        finally:
            with self.released:
                self.is_held = lambda url: False
                self.released.notify_all()


class _Handler(BaseHTTPRequestHandler):
    server: Line

    def handle(self) -> None:
        with suppress(ConnectionError):  # Browsers drop the requests of a page that they leave.
            super().handle()

    def do_GET(self) -> None:
        line = self.server
        if not self.path.startswith(f"{line.url}/"):
            self.send_error(403)
            return
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        with line.released:
            line.released.wait_for(lambda: not line.is_held(self.path))
            line.exchanges.append(exchange := Exchange(self.path, time.time()))
        line.closed.wait(line.latency)
        headers = "".join(f"{name}: {value}\r\n" for name, value in self.headers.items())
        head = f"{self.command} {self.path.removeprefix(line.url)} HTTP/1.1\r\n{headers}connection: close\r\n\r\n"
        with socket.create_connection(("127.0.0.1", urlsplit(line.url).port)) as hall:
            hall.sendall(head.encode("latin-1") + body)
            while data := hall.recv(4096):
                with line.wire:
                    line.closed.wait(len(data) / line.bytes_per_second)
                exchange.size += len(data)
                exchange.end = time.time()
                exchange.answered = min(exchange.answered, exchange.end)
                self.wfile.write(data)

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, format: str, *args: Any) -> None:
        """Print nothing."""


@contextmanager
def open_line(url: str) -> Iterator[Line]:
    """Run a line to the hall with this address."""
    with Line(url) as line:
        threading.Thread(target=line.serve_forever).start()
        try:
            yield line
        finally:
            line.closed.set()
            line.shutdown()
