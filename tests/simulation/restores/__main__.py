"""Search sequences of backups, mishaps, repairs and restores for a broken law, and print counts."""

import argparse
import logging
import os
import sys
import traceback
from collections import Counter
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.support.harness.busy_threads import MARK
from tests.support.harness.libsodium_cache import cache_libsodium
from tests.warm_moot import PreloadedMoot, start_preloaded_moot

from .laws import BrokenLaw
from .planted_faults import FAULTS
from .play import draw_sequence, play


def main(arguments: list[str] | None = None) -> int:
    """Play the requested sequences. Return 1 if any broke a law."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.restores", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--sequences", type=int, default=200, help="how many seeds are played (200)")
    parser.add_argument("--fault", choices=FAULTS, help="plant this fault")
    parser.add_argument("--diary", action="store_true", help="print each step, command and output")
    options = parser.parse_args(arguments)
    plant_fault = FAULTS.get(options.fault, nullcontext)
    with TemporaryDirectory() as folder, start_preloaded_moot(Path(folder)) as warm, cache_libsodium(), plant_fault():
        return _search(warm, range(options.first, options.first + options.sequences), options.diary)


def _search(warm: PreloadedMoot, seeds: range, has_diary: bool) -> int:
    counts = Counter()
    broken = Counter()
    for seed in seeds:
        kind, steps = draw_sequence(seed)
        try:
            counts += play(warm, kind, steps, seed, print if has_diary else lambda _: None)
        except BrokenLaw as error:
            broken[error.law] += 1
            print(f"seed {seed} ({kind}): {error}", flush=True)
        except Exception:  # noqa: BLE001  # It counts as a broken law, and the search goes on.
            broken["errors"] += 1
            print(f"seed {seed} ({kind}): errors: {traceback.format_exc()}", flush=True)
    print(f"{len(seeds) - broken.total()} of {len(seeds)} sequences kept all laws")
    print(f"broken laws: {dict(broken)}")
    print(f"in the other sequences: {dict(counts)}")
    return 1 if broken else 0


if __name__ == "__main__":
    os.environ["MOOT_NO_ROUTER"] = "1"
    os.environ["LC_ALL"] = "C.UTF-8"
    os.environ[MARK] = str(os.getpid())
    logging.disable(logging.ERROR)  # Nodes report each damaged file.
    sys.exit(main())
