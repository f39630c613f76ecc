"""Measure the way from a vote's link to a working button, in Chromium on a slow line to a real node.

Each link leads to a ballot that the phone has never seen. Round trips are the longest chain of requests in which each
was sent after the response to the one before had begun.
"""

from collections.abc import Iterator, Sequence
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from playwright.sync_api import Page, sync_playwright

from folkmoot.web.static_files import find_static_file
from tests.pages.halls import BEN, SIGN_IN, Phones, RunningHall, launch_chromium, run_hall
from tests.pages.lines import Exchange, Line, open_line

__all__ = ["run", "table"]

_LATENCY_SECONDS = 2.0
_BYTES_PER_SECOND = 50_000
_NOTE_READINESS = """new MutationObserver(() => {
  if (document.querySelector("form[data-shape] .send .do:enabled")) self.readyAt ??= Date.now();
}).observe(document, { subtree: true, attributeFilter: ["disabled"] })"""
_WAIT_UNTIL_STORED = """async () => {
  while (!(await caches.match(location.href))) await new Promise((resolve) => setTimeout(resolve, 100));
}"""


def run(quick: bool) -> dict[str, Any]:
    """Return `script_kb`, the compressed size of page.js, and `visits`, each with `round_trips`, `kb` and `seconds`.

    quick: use a line that is twenty times as fast, and only a phone with a service worker.
    """
    script = find_static_file("page.js")
    assert script is not None
    visits: dict[str, dict[str, float]] = {}
    with (
        TemporaryDirectory() as folder,
        run_hall(Path(folder) / "home") as hall,
        sync_playwright() as playwright,
        launch_chromium(playwright) as browser,
    ):
        for has_worker in (True,) if quick else (True, False):
            with open_line(hall.url) as line, Phones(browser, hall.url) as phones:
                visits.update(_measure_visits(hall, line, phones, 20 if quick else 1, has_worker=has_worker))
    return {"script_kb": len(script.gzipped) / 1000, "visits": visits}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    rows = [
        f"{name:<36}{visit['round_trips']:>12}{visit['kb']:>6.0f}{visit['seconds']:>9.1f}"
        for name, visit in result["visits"].items()
    ]
    return "\n".join([f"{'round trips':>48}{'kB':>6}{'seconds':>9}", *rows, f"page.js: {result['script_kb']:.1f} kB"])


def _measure_visits(
    hall: RunningHall, line: Line, phones: Phones, speed: int, *, has_worker: bool
) -> Iterator[tuple[str, dict[str, float]]]:
    phone = phones.new(hasty=False, proxy=line.proxy, service_workers="allow" if has_worker else "block")
    phone.add_init_script(_NOTE_READINESS)
    phone.goto(f"{hall.url}/open")  # Every member's invitation has led here.
    phones.aside(phone)
    phone.evaluate(SIGN_IN, list(BEN.device_seed()))
    for name in ("first page", "returning", "sign-in expired"):
        phone.goto("about:blank")
        if name == "sign-in expired":
            phone.context.clear_cookies()
        visit = _open_link(phone, line, hall.asks("Shall we plant a lime tree?"), speed)
        yield name if has_worker else f"{name}, no service worker", visit
        if has_worker:
            phone.evaluate(_WAIT_UNTIL_STORED)


def _open_link(phone: Page, line: Line, address: str, speed: int) -> dict[str, float]:
    line.latency, line.bytes_per_second = _LATENCY_SECONDS / speed, _BYTES_PER_SECOND * speed
    start = phone.evaluate("Date.now()") / 1000
    phone.goto(address, wait_until="commit")
    phone.locator("form[data-shape] .send .do:enabled").wait_for()
    end = phone.evaluate("self.readyAt") / 1000
    line.latency, line.bytes_per_second = 0, inf
    done = [one for one in line.exchanges if start <= one.start and one.end <= end]
    return {"round_trips": _count_round_trips(done), "kb": sum(one.size for one in done) / 1000, "seconds": end - start}


def _count_round_trips(exchanges: Sequence[Exchange]) -> int:
    count, reached = 0, 0.0
    for exchange in sorted(exchanges, key=lambda one: one.answered):
        if exchange.start >= reached:
            count, reached = count + 1, exchange.answered
    return count
