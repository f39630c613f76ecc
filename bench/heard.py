"""Measure how soon a comment from one node appears on the pages of another: two real nodes on loopback, no browsers.

The time runs from submitting a comment to the first node until a page of the second node shows it. It covers signing,
saving, gossip, the event that pages listen to, and the page itself. The raw reference is that page alone, fetched in
the same run.
"""

from contextlib import ExitStack, closing
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, run_adas_node, run_hall
from tests.pages.raw_requests import open_connection, send_request, sign_in_headers

__all__ = ["run", "table"]


def run(quick: bool) -> dict[str, Any]:
    """Return the `median` and `worst` time until a comment appears on another node's page, and that for loading the
    `page` alone, all in seconds. `comments` is the number of attempts.

    quick: make fewer attempts.
    """
    with TemporaryDirectory() as folder, run_hall(Path(folder) / "hall") as hall, ExitStack() as stack:
        own = stack.enter_context(run_adas_node(Path(folder) / "ada", hall))
        (proposal,) = hall.world.council.discussion.proposals
        headers = sign_in_headers(own, ADA)
        path = own.path.removeprefix(own.url)
        events = stack.enter_context(closing(open_connection(own)))
        events.request("GET", f"{path}/events", headers={"host": own.url.partition("://")[2], **headers})
        stream = events.getresponse()

        def is_shown(text: str) -> bool:
            return (
                text.encode() in send_request(own, "GET", f"{path}/p/{format_operation_id(proposal)}", **headers).said
            )

        def wait_until_shown(text: str) -> None:
            while not is_shown(text):
                while b"changed" not in stream.readline():
                    pass

        def write_comment(text: str) -> None:
            body = {"on": proposal, "text": 0}
            hall.node.say(BEN, hall.world.council.id, "comment.write", body, [text], [format_operation_id(proposal)])

        def time_comment(text: str) -> float:
            start = perf_counter()
            write_comment(text)
            wait_until_shown(text)
            return perf_counter() - start

        time_comment("The first of all.")  # the first request loads everything that the pages need
        seconds = [time_comment(f"This is number {number}.") for number in range(1 if quick else 50)]
        start = perf_counter()
        for _ in seconds:
            is_shown("")
        page = (perf_counter() - start) / len(seconds)
    return {"comments": len(seconds), "median": median(seconds), "worst": max(seconds), "page": page}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    return (
        f"{result['comments']} comments: on the other node's page after {result['median'] * 1000:.0f} ms, "
        f"at worst {result['worst'] * 1000:.0f} ms; the page alone takes {result['page'] * 1000:.0f} ms"
    )
