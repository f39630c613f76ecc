"""Measure the time that phones lose by connecting through a gate (a public server that forwards connections to a node),
compared with the same pages without one.

A gate, a node that serves the members' pages (the hall) and the phones run in separate processes or threads, all on
loopback, so the time on the network between them is not included. The hall also has its own name, which the raw
reference uses in the same run. A page is everything that a phone loads on its first visit: the page itself with its
style, script and icon.
"""

import re
import socket
import ssl
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any, Final

from folkmoot.runtime.demo.village import free_ports
from tests.pages.gateways import NAME, PROGRAM, moot, offer_name, run_gateway
from tests.pages.halls import BEN, SETTINGS, RunningHall, run_hall
from tests.pages.raw_requests import open_connection, sign_in_headers
from tests.support.nodes.node_processes import NodeProcess
from tests.support.services.tls_certificates import create_certificate

__all__ = ["run", "table"]

_HALL_NAME: Final = "hall.test"
_STATIC_LINK: Final = re.compile(r'(?:src|href)="(/static/[^"]+\.(?:css|js|svg))"')


def run(quick: bool) -> dict[str, Any]:
    """Return the measurements for both ways to reach the members' pages, through the gate (a public server that
    forwards connections) and directly.

    quick: use fewer phones and idle connections.

    `kept` and `new`: the median seconds for a page on a connection that is kept open and on a new one. `crowd`: the
    seconds until all `phones` that connect at once have the page, with `again` retries. `kilobytes`: the size of a
    page. `memory`: that of the gate, in bytes. `silent` and `slow`: the memory that `idle` connections add to it that
    send nothing, or all but the end of their first message, and the seconds for a `page` through the gate meanwhile.
    """
    times, phones, idle = (1, 2, 20) if quick else (50, 250, 1_000)
    with TemporaryDirectory() as folder, _run_gate_and_hall(Path(folder)) as (gate, ways):
        result: dict[str, Any] = {"phones": phones, "idle": idle, "ways": {}}
        pages = {name: _make_page_loader(hall) for name, hall in ways.items()}
        result["kilobytes"] = _measure_page_size(ways["gate"]) / 1000
        port, baseline = int(ways["gate"].url.rpartition(":")[2]), gate.memory()
        for name, payload in (("silent", b""), ("slow", _make_client_hello()[:-1])):
            with _hold_idle_connections(port, payload, idle):
                result[name] = {
                    "page": median(pages["gate"]() for _ in range(times)),
                    "memory": gate.memory() - baseline,
                }
        for name, page in pages.items():
            page()
            with closing(open_connection(ways[name])) as kept:
                result["ways"][name] = {
                    "kept": median(page(kept) for _ in range(times)),
                    "new": median(page() for _ in range(times)),
                    **_time_crowd(page, phones),
                }
        result["memory"] = gate.memory()
        return result


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text, with one line for each way, and one for each type of idle
    connection.
    """
    at_once = f"{result['phones']} at once s"
    lines = [f"{'':<14} {'kept ms':>8} {'new ms':>8} {at_once:>14} {'asked again':>12}"]
    lines += [
        f"{name:<14} {row['kept'] * 1000:>8.1f} {row['new'] * 1000:>8.1f} {row['crowd']:>14.1f} {row['again']:>12.0f}"
        for name, row in result["ways"].items()
    ]
    lines += [
        f"{result['idle']} {name} connections cost the gate {result[name]['memory'] / 1e6:.1f} MB; a new page takes {result[name]['page'] * 1000:.1f} ms then"
        for name in ("silent", "slow")
    ]
    return "\n".join(
        [*lines, f"a page has {result['kilobytes']:.0f} kB; the gate has {result['memory'] / 1e6:.0f} MB in the end"]
    )


@contextmanager
def _run_gate_and_hall(folder: Path) -> Iterator[tuple[NodeProcess, dict[str, RunningHall]]]:
    """Run a gate (a public server that forwards connections), and a node whose web pages can be reached through it and
    directly. Yield the gate's process, and the node as it is reached in both ways: `gate` and `without`.

    folder: where to store their data.
    """
    phones, port = free_ports(2)
    home = folder / "hall"

    def install_certificates() -> None:
        create_certificate(home / "hall", _HALL_NAME)
        create_certificate(home / "hall" / "gates" / NAME, NAME)

    settings = SETTINGS.replace("hall_port = 0", f'hall_port = {port}\nhall = "{_HALL_NAME}:{port}"')
    with (
        run_gateway(folder / "gate", phones) as gate,
        run_hall(home, settings, install_certificates, program=PROGRAM) as hall,
    ):
        moot(home, *offer_name(gate, "millstreet"), "--instead")
        yield gate, {"without": hall, "gate": RunningHall(hall.world, hall.node, f"https://{NAME}:{phones}")}


def _fetch(phone: HTTPConnection, path: str, headers: dict[str, str]) -> bytes:
    phone.request("GET", path, headers=headers)
    response = phone.getresponse()
    body = response.read()
    assert response.status == 200, response.status
    return body


def _make_page_loader(hall: RunningHall) -> Callable[..., float]:
    """Return a function that loads the council's first page, as the phone of the member Ben does, and returns the
    seconds that this took.

    hall: the node that serves the pages.
    """
    headers, parts = _known(hall)

    def load(kept: HTTPConnection | None = None, source: str = "127.0.0.1") -> float:
        start = perf_counter()
        with ExitStack() as stack:
            phone = kept or stack.enter_context(closing(open_connection(hall, source)))
            for part in parts:
                _fetch(phone, part, headers)
        return perf_counter() - start

    return load


def _known(hall: RunningHall) -> tuple[dict[str, str], list[str]]:
    """Return the headers of the requests that Ben's phone sends, and the paths that it requests to show the first page.

    hall: the node that serves the pages.
    """
    cookie, page = sign_in_headers(hall, BEN)["cookie"], hall.path.removeprefix(hall.url)
    headers = {"host": hall.url.partition("://")[2], "cookie": cookie, "accept": "text/html", "accept-encoding": "gzip"}
    with closing(open_connection(hall)) as phone:
        html = _fetch(phone, page, {**headers, "accept-encoding": "identity"}).decode()
    return headers, [page, *dict.fromkeys(_STATIC_LINK.findall(html))]


def _measure_page_size(hall: RunningHall) -> int:
    headers, parts = _known(hall)
    with closing(open_connection(hall)) as phone:
        return sum(len(_fetch(phone, part, headers)) for part in parts)


def _time_crowd(page: Callable[..., float], phones: int) -> dict[str, float]:
    """Load the page on many phones at the same moment, each from its own address.

    page: the function from `_make_page_loader`. Returns `crowd`: the seconds until all have it, and `retries`: the
    number of repeated requests.
    """
    retries = 0.0
    start = perf_counter()

    def visit(number: int) -> None:
        nonlocal retries
        while True:
            try:
                page(source=f"127.0.1.{number + 1}")
            except OSError:  # a busy computer answers so late that one side disconnects
                retries += 1
            else:
                return

    with ThreadPoolExecutor(phones) as pool:
        list(pool.map(visit, range(phones)))
    return {"crowd": perf_counter() - start, "again": retries}


def _make_client_hello() -> bytes:
    """Return the first message that a phone sends in a TLS handshake."""
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    phone = ssl.create_default_context().wrap_bio(incoming, outgoing, server_hostname=NAME)
    try:
        phone.do_handshake()
    except ssl.SSLWantReadError:  # The handshake now waits for the server.
        return outgoing.read()
    raise AssertionError("nobody has answered")


@contextmanager
def _hold_idle_connections(port: int, payload: bytes, count: int) -> Iterator[None]:
    """Open `count` connections to this port, from 250 addresses, that send the bytes `payload` and nothing more. They
    stay open until the end of the block.
    """
    with ExitStack() as stack:
        for number in range(count):
            sock = stack.enter_context(socket.socket())
            sock.bind((f"127.0.2.{number % 250 + 1}", 0))
            sock.connect(("127.0.0.1", port))
            sock.sendall(payload)
        yield
