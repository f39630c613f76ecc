"""Search random stories of a commune's answers for a broken law, and print counts."""

import argparse
import sys
import traceback
from collections import Counter
from contextlib import nullcontext

from tests.support.harness.libsodium_cache import cache_libsodium

from .answer_stories import BrokenLaw
from .laws import check_story
from .planted_faults import FAULTS, TALLY_FAULTS
from .random_stories import draw_story
from .tally_laws import check_tally_story
from .tally_stories import draw_setting

LAWS = {
    "answers": lambda seed: check_story(*draw_story(seed)),
    "tallies": lambda seed: check_tally_story(draw_setting(seed)),
}


def main(arguments=None):
    """Play the requested stories. Return 1 if any broke a law."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.leads", description=__doc__)
    parser.add_argument("--law", choices=LAWS, default="answers", help="which stories are played (answers)")
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--stories", type=int, default=200, help="how many seeds are played (200)")
    parser.add_argument("--fault", choices=FAULTS | TALLY_FAULTS, help="plant this fault")
    options = parser.parse_args(arguments)
    plant_fault = (FAULTS | TALLY_FAULTS).get(options.fault, nullcontext)
    with cache_libsodium(), plant_fault():
        return _search(LAWS[options.law], range(options.first, options.first + options.stories))


def _search(check, seeds):
    sources = Counter()
    broken = Counter()
    for seed in seeds:
        try:
            sources[check(seed)] += 1
        except BrokenLaw as error:
            broken[error.law] += 1
            print(f"seed {seed}: {error}", flush=True)
        except Exception:  # noqa: BLE001  # It counts as a broken law, and the search goes on.
            broken["errors"] += 1
            print(f"seed {seed}: errors: {traceback.format_exc()}", flush=True)
    print(f"{sources.total()} of {len(seeds)} stories kept all laws")
    print(f"broken laws: {dict(broken)}")
    print(f"what counted in the other stories: {dict(sources)}")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
