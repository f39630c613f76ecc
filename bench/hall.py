"""Measure the members' web pages of a council with 200 proposals and 5,000 comments, 1,000 of them on one proposal.

A real node serves them to a member over loopback. `cpu_seconds` is the CPU time that its process used for one page, as
the system counts it. For the rest of `seconds` it waited. The raw reference is the sign-in page, which reads no
council, fetched in the same run.
"""

import http.client
import json
import os
from contextlib import closing
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any, Final

from folkmoot.runtime.demo.mill_street import MillStreet
from folkmoot.runtime.demo.people import OperationBatch
from folkmoot.runtime.demo.village import DemoNetwork
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import SESSION_DOMAIN, derive_public_key, sign

__all__ = ["run", "table"]

_BUSY_SHARE: Final = 0.2
"""The share of all comments that are on the same proposal."""
_BATCH: Final = 400
_COMMENT_TEXT: Final = "Larch lasts as long as oak if we oil it once a year, and I can do that on a Saturday. "


def run(quick: bool) -> dict[str, Any]:
    """Return the measurements for each page.

    quick: use fewer comments.

    `seconds`: the median from the request to the last byte; `cpu_seconds`; `bytes`; `ratio`: the time for the sign-in
    page over that for this page.
    """
    proposals, comments = (8, 10) if quick else (200, 5_000)
    with TemporaryDirectory() as folder:
        village = DemoNetwork(Path(folder))
        try:
            street = MillStreet(village, lambda _: None)
            url = street.play()
            busy = _talk(street, proposals, comments)
            return {
                "proposals": proposals,
                "comments": comments,
                "pages": _time_pages(street, url, busy, 1 if quick else 15),
            }
        finally:
            village.close()


def _talk(street: MillStreet, proposals: int, comments: int) -> bytes:
    """Add this many proposals and comments to the demonstration council (`street`), and return the id of the proposal
    with the most comments.
    """
    batch, people = OperationBatch(street.hall.client(), street.council), list(street.people.values())
    batch.load_draft()
    opened = []
    for number in range(proposals):
        author = people[number % len(people)]
        opened.append(
            batch.sign_operation(
                author, "proposal.open", {"title": 0, "text": 1}, f"Bench number {number}", _COMMENT_TEXT * 5, ago=100
            )
        )
    batch.submit()
    for number in range(comments):
        on = opened[0 if number < comments * _BUSY_SHARE else number % proposals]
        author = people[number % len(people)]
        batch.sign_operation(
            author, "comment.write", {"on": on, "text": 0}, f"{number}: {_COMMENT_TEXT}", needs=[on], ago=50
        )
        if number % _BATCH == _BATCH - 1:
            batch.submit()
    batch.sign_operation(people[0], "comment.write", {"on": opened[0], "text": 0}, "That is all.", needs=[opened[0]])
    batch.submit()
    return opened[0]


def _time_pages(street: MillStreet, url: str, busy: bytes, times: int) -> list[dict[str, Any]]:
    host = url.removeprefix("http://")
    with closing(http.client.HTTPConnection("127.0.0.1", int(host.rpartition(":")[2]), timeout=60)) as connection:

        def request(
            method: str, path: str, body: object = None, cookie: str = ""
        ) -> tuple[http.client.HTTPResponse, bytes]:
            headers = {"host": host, "origin": url, "content-type": "application/json", "cookie": cookie}
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response, response.read()

        phone = street.people["Nina"].phone
        challenge = json.loads(request("POST", "/challenge", {})[1])["challenge"]
        signature = sign(phone, SESSION_DOMAIN, encode([url, bytes.fromhex(challenge)])).hex()
        signed = {"key": format_did_key(derive_public_key(phone)), "challenge": challenge, "signature": signature}
        cookie = str(request("POST", "/session", signed)[0].getheader("set-cookie")).partition(";")[0]

        def time_page(path: str) -> tuple[float, float, int]:
            seconds = []
            size = 0
            cpu_before = _read_cpu_seconds(street)
            for _ in range(times):
                start = perf_counter()
                response, body = request("GET", path, cookie=cookie)
                seconds.append(perf_counter() - start)
                size = len(body)
                assert response.status == 200, (path, response.status)  # A quick refusal would distort the result.
            return median(seconds), (_read_cpu_seconds(street) - cpu_before) / times, size

        home = f"/c/{format_operation_id(street.council)}"
        pages = {
            "now": "",
            "proposals": "/proposals",
            "decided": "/decided",
            "a search": "/search?q=number+7",
            "a search in all texts": "/search?q=saturday+4999",
            "a busy proposal": f"/p/{format_operation_id(busy)}",
            "new": "/new",
            "us": "/us",
            "me": "/me",
        }
        raw, *_ = time_page("/open")
        measured = {name: time_page(home + path) for name, path in pages.items()}
    return [
        {"page": name, "seconds": seconds, "cpu_seconds": cpu, "bytes": size, "ratio": raw / seconds}
        for name, (seconds, cpu, size) in measured.items()
    ]


def _read_cpu_seconds(street: MillStreet) -> float:
    """Return the CPU seconds that the node that serves the pages has used so far.

    street: the demonstration council on it.
    """
    assert street.hall.process is not None
    fields = Path(f"/proc/{street.hall.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text, with one line for each page."""
    lines = [
        f"{result['proposals']} proposals, {result['comments']} comments",
        f"{'page':<22} {'ms':>7} {'CPU ms':>7} {'kB':>6} {'sign-in/page':>12}",
    ]
    lines += [
        f"{row['page']:<22} {row['seconds'] * 1000:>7.1f} {row['cpu_seconds'] * 1000:>7.1f} {row['bytes'] / 1000:>6.1f} {row['ratio']:>12.2f}"
        for row in result["pages"]
    ]
    return "\n".join(lines)
