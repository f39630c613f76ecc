"""Search many histories for a broken law of replication, and print counts."""

import argparse
import logging
import sys
from collections import Counter
from contextlib import nullcontext
from dataclasses import asdict
from time import process_time

from tests.simulation.tiny_caps import draw_caps
from tests.support.harness.libsodium_cache import cache_libsodium

from .planted_faults import FAULTS
from .play import draw_episodes, play_history
from .violation import BrokenLaw


def main(arguments: list[str] | None = None) -> int:
    """Play the requested histories. Return 1 if any broke a law."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.replication", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--histories", type=int, default=500, help="how many seeds are played (500)")
    parser.add_argument("--fault", choices=FAULTS, help="plant this fault")
    parser.add_argument("--verbose", action="store_true", help="print the episodes, caps and messages of each seed")
    options = parser.parse_args(arguments)
    plant_fault = FAULTS.get(options.fault, nullcontext)
    with cache_libsodium(), plant_fault():
        return _search(range(options.first, options.first + options.histories), options.verbose)


def _search(seeds: range, is_verbose: bool) -> int:
    episodes = Counter()
    sizes = Counter()
    broken = Counter()
    started = process_time()
    for seed in seeds:
        episodes.update(draw_episodes(seed))
        if is_verbose:
            print(f"seed {seed}: {draw_episodes(seed)} {draw_caps(seed)}")
        try:
            sizes.update(asdict(play_history(seed, trace=print if is_verbose else None)))
        except BrokenLaw as error:
            broken[error.law] += 1
            print(f"seed {seed}: {error} ({', '.join(draw_episodes(seed))})", flush=True)
        except Exception as error:
            error.add_note(f"This happened with seed {seed}.")
            raise
    print(f"{len(seeds) - broken.total()} of {len(seeds)} histories kept all laws")
    print(f"broken laws: {_format_counts(broken)}")
    print(f"episodes: {_format_counts(episodes)}")
    print(f"in the histories that kept all laws: {_format_counts(sizes)}")
    print(f"processor time: {process_time() - started:.0f} s")
    return 1 if broken else 0


def _format_counts(counts: Counter) -> str:
    return ", ".join(f"{name} {count}" for name, count in sorted(counts.items())) or "none"


if __name__ == "__main__":
    logging.disable(logging.WARNING)  # Nodes warn of each split.
    sys.exit(main())
