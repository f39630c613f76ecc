"""Simulate busy councils and federations: `python -m tests.life.busy --first 1 --seeds 300`."""

import gc
import sys
from argparse import ArgumentParser
from collections import Counter
from collections.abc import Awaitable, Callable
from pathlib import Path
from tempfile import TemporaryDirectory
from time import process_time
from traceback import format_exc

import trio

from tests.life.busy.stories import play_story
from tests.support.harness.libsodium_cache import cache_libsodium


def main(play: Callable[[int, Path], Awaitable[Counter[str]]] = play_story, description: str = __doc__) -> int:
    """Print how each story ends, the diary of each that fails, and how often each kind of thing happened."""
    parser = ArgumentParser(description=description)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=30)
    parser.add_argument(
        "--every", type=int, default=1, help="the distance between seeds; in busy years, multiples of 3 are federations"
    )
    options, totals, failed = parser.parse_args(), Counter[str](), list[int]()
    gc.freeze()  # searching all loaded modules for garbage is slow
    gc.set_threshold(50_000)
    for seed in range(options.first, options.first + options.seeds * options.every, options.every):
        start = process_time()
        try:
            with TemporaryDirectory() as home, cache_libsodium():
                counts = trio.run(play, seed, Path(home))
        except Exception:  # noqa: BLE001  # a crash is a finding too, and must not stop other stories
            failed.append(seed)
            print(f"seed {seed} fails\n{format_exc(-4)}", flush=True)
        else:
            totals += counts
            print(f"seed {seed}, {process_time() - start:.1f} s: {'; '.join(counts)}", flush=True)
    print(*(f"{count:6} {event}" for event, count in sorted(totals.items())), sep="\n")
    print(f"{options.seeds} stories in {process_time():.0f} processor seconds. Failed: {failed or 'none'}.")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())
