"""Measure the time from a press on "Raise my hand" to its display on a screen on the wall, while other phones follow
the meeting on its page.

The same is measured for a page without a meeting. A real node runs on loopback. The wall is a Chromium. The other
phones do what browsers do, without drawing: each has a stream open, and fetches its page after each event. The
reference, in the same run, is a comment that appears on the page of a proposal.
"""

import time
from contextlib import AbstractContextManager
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any

from playwright.sync_api import Page, expect, sync_playwright

from bench._followers import Follower, follow
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, PATIENCE, Phones, RunningHall, launch_chromium, run_hall
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.support.pages.meeting_gestures import sign_gesture

__all__ = ["run", "table"]

PHONES = (0, 24, 150)


def run(quick: bool) -> dict[str, Any]:
    """Return the measurements for each number of phones.

    quick: use fewer phones.

    `median` and `slowest`: the seconds until the wall shows a raised hand; `looks`: the median seconds for loading the
    phones' own pages; `lost`: the number of phones that were disconnected; `page`: the seconds until a comment appears
    on a page without a meeting.
    """
    presses = 1 if quick else 20
    with (
        TemporaryDirectory() as folder,
        run_hall(Path(folder) / "home") as hall,
        sync_playwright() as playwright,
        Phones(launch_chromium(playwright), hall.url) as phones,
    ):
        wall, rows = phones.of(CLEO), []
        proposal = hall.proposes(ADA, "A bench", "Of larch.")
        for number in (0, 2) if quick else PHONES:
            timings = _time_raised_hands(hall, wall, number, presses)
            rows.append({"phones": number, **timings, "page": _time_comments(hall, wall, proposal, number, presses)})
        return {"presses": presses, "rows": rows}


def _open_pages(hall: RunningHall, number: int, page: str, events: str) -> AbstractContextManager[list[Follower]]:
    cookies = [sign_in_headers(hall, who)["cookie"] for who in (ADA, BEN, CLEO)]
    return follow(hall, [cookies[index % 3] for index in range(number)], page, events)


def _time_raised_hands(hall: RunningHall, wall: Page, number: int, presses: int) -> dict[str, Any]:
    council, now = hall.world.council.id, time.time_ns() // 1_000_000
    meeting = format_operation_id(hall.node.say(ADA, council, "meet.call", {"at": now}))
    hall.node.say(ADA, council, "meet.hold", {"on": parse_operation_id(meeting), "begun": now}, needs=[meeting])
    path, ben = f"{hall.path.removeprefix(hall.url)}/meet/{meeting}", sign_in_headers(hall, BEN)
    wall.goto(f"{hall.url}{path}/wall")
    hands, seconds = wall.locator("#speakers li"), []
    with _open_pages(hall, number, path, f"{path}/events") as followers:
        for press in range(presses * 2):
            request = sign_gesture(BEN, council, f"{path}/live", {"does": "down" if press % 2 else "hand"})
            start = time.perf_counter()
            assert post_json(hall, f"{path}/live", request, **ben).status == 200
            expect(hands).to_have_count(0 if press % 2 else 1, timeout=PATIENCE)
            seconds.append(time.perf_counter() - start)
            wall.wait_for_timeout(300)  # people do not press as fast as a program
        looks = [view.ended - view.started for follower in followers for view in follower.views]
        lost = sum(follower.fault is not None for follower in followers)
    return {"median": median(seconds), "slowest": max(seconds), "looks": median(looks) if looks else None, "lost": lost}


def _time_comments(hall: RunningHall, wall: Page, proposal: str, number: int, presses: int) -> float:
    """Return the median seconds until a comment appears on the page of a proposal, which `number` phones have open,
    too.

    hall: the node that serves the pages.
    wall: the browser that shows the page.
    proposal: its address.
    presses: the number of comments.
    """
    id = proposal.rpartition("/")[2]
    wall.goto(proposal)
    seconds, path = [], hall.path.removeprefix(hall.url)
    with _open_pages(hall, number, proposal.removeprefix(hall.url), f"{path}/events"):
        for press in range(presses):
            text = f"Word {number} {press} of the bench"
            start = time.perf_counter()
            hall.node.say(
                BEN, hall.world.council.id, "comment.write", {"on": parse_operation_id(id), "text": 0}, [text], [id]
            )
            expect(wall.locator("#talk").get_by_text(text, exact=True)).to_be_visible(timeout=PATIENCE)
            seconds.append(time.perf_counter() - start)
    return median(seconds)


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text, with one line for each number of phones."""
    lines = [
        f"{'phones':>6} {'hand on the wall':>17} {'slowest':>8} {'their pages':>12} {'cut off':>8} {'no meeting':>11}"
    ]
    for row in result["rows"]:
        looks = "" if row["looks"] is None else f"{row['looks']:.2f} s"
        lines.append(
            f"{row['phones']:>6} {row['median']:>15.2f} s {row['slowest']:>6.2f} s {looks:>12} {row['lost']:>8} {row['page']:>9.2f} s"
        )
    return "\n".join(lines)
