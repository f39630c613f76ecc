"""Search many stories of a vote in three to five tiers for a broken law, and print counts."""

import argparse
import sys
from collections import Counter
from pprint import pprint
from time import process_time

from tests.support.harness.libsodium_cache import cache_libsodium

from .laws import BrokenLaw
from .play import play_story
from .stories import draw_story


def main(arguments: list[str] | None = None) -> int:
    """Play the requested stories. Return 1 if any broke a law."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.answers", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--stories", type=int, default=500, help="how many seeds are played (500)")
    parser.add_argument("--verbose", action="store_true", help="print each story")
    options = parser.parse_args(arguments)
    with cache_libsodium():
        return _search(range(options.first, options.first + options.stories), options.verbose)


def _search(seeds: range, is_verbose: bool) -> int:
    promised = Counter()
    broken = 0
    started = process_time()
    for seed in seeds:
        story = draw_story(seed)
        if is_verbose:
            pprint(story, width=120)
        try:
            promised[story.height] += play_story(story).promised is not None
        except BrokenLaw as error:
            broken += 1
            print(f"seed {seed}: {error}", flush=True)
        except Exception as error:
            error.add_note(f"This happened with seed {seed}.")
            raise
    print(f"{len(seeds) - broken} of {len(seeds)} stories kept all laws")
    print(f"those in which the guarantee bound the top, by tiers: {dict(sorted(promised.items()))}")
    print(f"processor time: {process_time() - started:.0f} s")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
