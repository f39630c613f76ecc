"""Measure a node's first page after its start, and how the pages of an open vote grow with the members.

The first page is *Check a proof* on a new node, in a process of its own. The other pages are each read directly after a
new vote, when nearly everyone has voted. All times are processor times.
"""

import os
import subprocess
import sys
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import process_time
from typing import Any

import psutil
import trio

from folkmoot.runtime.demo.village import free_ports
from tests.support.councils.large_votes import LargeVote
from tests.support.pages.page_client import open_pages

__all__ = ["run", "table"]


def run(quick: bool) -> dict[str, Any]:
    """Return the seconds for the `start` and the `first_page`, and the bytes of memory when `idle` and `after_page`.

    `pages` has the seconds for each page, by the number of members.

    quick: use smaller councils.
    """
    with TemporaryDirectory() as folder:
        sizes = (20, 30) if quick else (50, 500)
        pages = {str(size): trio.run(_measure_pages, Path(folder, str(size)), size) for size in sizes}
        return _measure_start(Path(folder, "new")) | {"pages": pages}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    (few, small), (many, large) = result["pages"].items()
    lines = [
        f"start: {result['start']:.2f} s, {result['idle'] / 1e6:.0f} MB",
        f"first page: {result['first_page']:.2f} s, {result['after_page'] / 1e6:.0f} MB",
    ]
    lines += (
        f"{page}: {small[page] * 1000:.1f} ms with {few} members, {large[page] * 1000:.1f} ms with {many}, "
        f"{large[page] / small[page]:.1f} times"
        for page in small
    )
    return "\n".join(lines)


async def _measure_pages(home: Path, size: int) -> dict[str, float]:
    vote = LargeVote(size, missing=16)
    times: dict[str, list[float]] = {name: [] for name in vote.views}
    async with open_pages(home, vote.world) as hall:
        for name, (reader, path) in [*vote.views.items()] * 5:
            vote.cast_next()
            await hall.hears()
            start = process_time()
            await hall.page(reader, path)
            times[name].append(process_time() - start)
    return {name: median(seconds) for name, seconds in times.items()}


def _measure_start(home: Path) -> dict[str, Any]:
    (port,) = free_ports(1)
    home.mkdir(mode=0o700)
    settings = f'listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\nhall_port = {port}\n'
    (home / "settings.toml").write_text(settings)
    command = [sys.executable, "-c", "import cli; cli.main()", "node", "run"]
    environment = {**os.environ, "MOOT_HOME": str(home), "MOOT_NO_ROUTER": "1"}
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as node:
        try:
            assert node.stdout is not None
            assert node.stdout.readline().startswith("Node started")
            process = psutil.Process(node.pid)
            start, idle = sum(process.cpu_times()[:2]), process.memory_info().rss
            with closing(HTTPConnection("localhost", port)) as browser:
                browser.request("GET", "/check", headers={"accept": "text/html"})
                response = browser.getresponse()
                assert b"</html>" in response.read()
                assert response.status == 200, response.status
            seconds = sum(process.cpu_times()[:2]) - start
            return {"start": start, "idle": idle, "first_page": seconds, "after_page": process.memory_info().rss}
        finally:
            node.terminate()
