"""Measure a council whose members keep its pages open: while nothing happens, and while they meet in one room.

A real node runs on loopback, and is the council's teller. The phones are simulated, and a page counts as up to date
once it shows the number or the words in question. The references, in the same run, are the node without open pages,
and votes while only the voter's page is open. CPU is the time that the kernel counted for the node.

`python -m bench.phones MEMBERS PAGES` measures one room of any size, also with real pages or through a gate.
"""

import argparse
import asyncio
import json
import os
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any, Final
from unittest.mock import patch

from bench.__main__ import merge_runs
from bench._full_room import fill_room, read_cpu_seconds, run_council
from bench._room_scenes import SCENES, measure_votes
from tests.pages.gateways import PROGRAM
from tests.pages.halls import RunningHall
from tests.support.harness.clocks import Clock, use_clock
from tests.warm_moot.launcher import start_preloaded_moot

__all__ = ["measure_room", "run", "table"]

_PHONES: Final = 45
_CROWD_MEMBERS: Final = 500
_CROWD_PAGES: Final = 150


def run(quick: bool) -> dict[str, Any]:
    """Return `alone` and `cpu`: the node's shares of one core without and with idle `phones`; `seconds`: the duration
    of each of these measurements; `lone`: a ballot's only vote; `scenes`: the waits while all pages are open, of which
    `room` repeats the votes in a ballot; and `crowd`: the waits in a council of 500. The function for one room, below,
    describes waits.

    quick: use fewer phones, measure for a shorter time, and leave out the crowd.
    """
    phones = 4 if quick else _PHONES
    seconds = 1 if quick else 60
    with run_council(phones) as hall:
        result = asyncio.run(_measure_references(hall, phones, seconds))
    scenes = measure_room(phones, phones)
    crowd = None if quick else measure_room(_CROWD_MEMBERS, _CROWD_PAGES)
    return {**result, "room": scenes["ballot"]["vote"], "scenes": scenes, "crowd": crowd}


def measure_room(
    size: int, pages: int, scenes: Sequence[str] = tuple(SCENES), *, real_pages: int = 0, has_gate: bool = False
) -> dict[str, Any]:
    """Play scenes in a council of `size` while `pages` are open, and return scene -> what is awaited -> its figures.

    `median` and `worst` are the seconds until a page shows it: from the press, from the deadline for a result, and
    from its acceptance for a vote. `missed` counts the pages that never did. `requests` is the average for one phone,
    and `kinds` lists them by route. `real` has these five for the pages in Chromium. `failed` counts broken requests,
    `work` is the node's processor time in seconds, and `load` the machine's load.

    Votes also have the median seconds from the press until it is `accepted`, until the voter's page has `shown` it, and
    until that says that it is `confirmed`, and the `bytes` of that page.
    """

    async def play(hall: RunningHall, clock: Clock) -> dict[str, Any]:
        async with fill_room(hall, size, pages, real_pages) as room:
            return {name: await SCENES[name](room, clock) for name in scenes}

    # The clock of a preloaded node can skip to the end of a vote.
    with (
        TemporaryDirectory() as folder,
        patch.dict(os.environ, PYTHONPATH=PROGRAM),  # It resolves the gate's name.
        start_preloaded_moot(Path(folder)) as moot,
        use_clock(moot.clock),
        run_council(size, moot, has_gate=has_gate) as hall,
    ):
        return asyncio.run(play(hall, moot.clock))


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = [
        f"{result['phones']} idle phones, {result['seconds']} s: {result['cpu']:.2%} of one core, "
        f"and {result['alone']:.2%} without them",
        f"one open page: {_describe_press(result['lone'])}",
    ]
    for pages, scenes in (result["phones"], result["scenes"]), (_CROWD_PAGES, result["crowd"]):
        if scenes is not None:
            lines += ["", f"{pages} open pages", *_list_rows(scenes)]
    return "\n".join(lines)


def _list_rows(scenes: dict[str, Any]) -> Iterator[str]:
    yield f"{'':17} {'median':>8} {'worst':>8} {'missed':>6} {'failed':>6} {'requests':>8} {'node CPU':>8} {'load':>5}"
    for scene, waits in scenes.items():
        for name, wait in waits.items():
            yield (
                f"{scene + ' ' + name:17} {_format_wait(wait)} {wait['failed']:>6} "
                f"{wait['requests']:>8.1f} {wait['work']:>6.1f} s {wait['load']:>5.1f}"
            )
            if real := wait["real"]:
                yield f"{'  in Chromium':17} {_format_wait(real)} {'':6} {real['requests']:>8.1f}"
            if "confirmed" in wait:
                yield f"  the voter: {_describe_press(wait)}"


def _format_wait(wait: dict[str, Any]) -> str:
    return f"{wait['median']:>6.2f} s {wait['worst']:>6.2f} s {wait['missed']:>6}"


def _describe_press(vote: dict[str, Any]) -> str:
    times = ", ".join(f"{step} after {vote[step]:.2f} s" for step in ("accepted", "shown", "confirmed"))
    return f"{times}; her page has {vote['bytes'] / 1000:.0f} kB"


async def _measure_references(hall: RunningHall, phones: int, seconds: int) -> dict[str, Any]:
    async with fill_room(hall, phones, phones) as room:
        await asyncio.sleep(min(seconds, 5))  # Let the node finish its startup work.
        alone = await _measure_cpu_share(hall, seconds)
        async with room.show(hall.path):
            cpu = await _measure_cpu_share(hall, seconds)
        votes = []
        for phone in room.phones[: min(seconds, 3)]:
            url = hall.asks(f"A bench for {phone.who.name}?")
            lone = replace(room, phones=[phone])
            async with lone.show(url):
                vote = await measure_votes(lone, url.rpartition("/")[2], [phone], 0)
            votes.append({key: vote[key] for key in ("accepted", "shown", "confirmed", "bytes")})
    return {"phones": phones, "seconds": seconds, "alone": alone, "cpu": cpu, "lone": merge_runs(votes)}


async def _measure_cpu_share(hall: RunningHall, seconds: int) -> float:
    """Return the share of one core that the node uses in the next seconds."""
    before = read_cpu_seconds(hall.node.pid)
    start = perf_counter()
    await asyncio.sleep(seconds)
    return round((read_cpu_seconds(hall.node.pid) - before) / (perf_counter() - start), 5)


def _main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bench.phones", description="Measure one full room.")
    parser.add_argument("members", type=int)
    parser.add_argument("pages", type=int)
    parser.add_argument("--scenes", nargs="+", choices=SCENES, default=list(SCENES))
    parser.add_argument("--chromium", type=int, default=0, metavar="N", help="how many of the pages are real (0)")
    parser.add_argument("--gate", action="store_true", help="reach the pages through a gate")
    parser.add_argument("--json", type=Path, metavar="FILE", help="also save all figures, with each kind of request")
    options = parser.parse_args()
    if not options.chromium + 3 <= options.pages <= options.members:
        parser.error("a room needs three simulated pages, and a member for each page")
    scenes = measure_room(
        options.members, options.pages, options.scenes, real_pages=options.chromium, has_gate=options.gate
    )
    print("\n".join(_list_rows(scenes)))
    if options.json:
        options.json.write_text(json.dumps(scenes, indent=1, ensure_ascii=False))


if __name__ == "__main__":
    _main()
