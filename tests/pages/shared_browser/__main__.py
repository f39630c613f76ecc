"""Search orders of steps in a shared browser for a broken law, and print counts."""

import argparse
import os
import sys
import traceback
from collections import Counter
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.sync_api import sync_playwright

from tests.pages.halls import launch_chromium, run_hall
from tests.pages.readiness import wait_before_input

from .laws import BrokenLaw
from .orders import format_order, parse_order
from .planted_faults import FAULTS
from .play import LENGTH, Story, begin_story

_ORDERS_PER_NODE = 15  # Each order leaves two councils behind, which slow the node down.


def main(arguments=None):
    """Play the requested orders. Return 1 if any broke a law."""
    parser = argparse.ArgumentParser(prog="python -m tests.pages.shared_browser", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--orders", type=int, default=30, help="how many seeds are played (30)")
    parser.add_argument("--length", type=int, default=LENGTH, help=f"how many steps a seed draws ({LENGTH})")
    parser.add_argument("--order", action="append", help="play these steps instead of seeds; may be repeated")
    parser.add_argument("--fault", choices=FAULTS, help="plant this fault")
    parser.add_argument("--diary", action="store_true", help="print each step, and what its person sees")
    options = parser.parse_args(arguments)
    counts = Counter()
    plays = _list_plays(options)
    write_diary = print if options.diary else lambda line: None
    with sync_playwright() as playwright, wait_before_input():
        browser = launch_chromium(playwright, "--js-flags=--max-lazy --no-opt --no-maglev --single-threaded")
        for start in range(0, len(plays), _ORDERS_PER_NODE):
            with TemporaryDirectory() as folder, run_hall(Path(folder) / "home") as hall:
                for title, play in plays[start : start + _ORDERS_PER_NODE]:
                    with begin_story(browser, hall, options.fault, write_diary) as story:
                        counts += _judge(title, play, story)
    print(dict(counts))
    return 1 if counts["broken"] else 0


def _list_plays(options):
    """Return a title for each order, with the function that plays it in a story."""
    if options.order:
        return [("order", partial(Story.play, steps=parse_order(text))) for text in options.order]
    seeds = range(options.first, options.first + options.orders)
    return [(f"seed {seed}", partial(Story.play_seed, seed=seed, length=options.length)) for seed in seeds]


def _judge(title, play, story):
    """Play one order, print how it ended, and return its counts."""
    result = "kept"
    details = "all laws kept"
    try:
        play(story)
    except BrokenLaw as error:
        result = "broken"
        details = f"BROKEN {error}"
    except Exception:  # noqa: BLE001  # It counts as a broken law, and the search goes on.
        result = "broken"
        details = f"ERROR {traceback.format_exc()}"
    print(f"{title}: {details}\n    {format_order(story.steps)}", flush=True)
    return Counter({result: 1, "steps": len(story.steps)}) + story.count_claims()


if __name__ == "__main__":
    os.environ["MOOT_NO_ROUTER"] = "1"
    sys.exit(main())
