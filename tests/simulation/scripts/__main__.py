"""Search councils for a script's request that breaks a law, and print counts."""

import argparse
import os
import sys
from collections import Counter
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory

from .laws import BrokenLaw
from .planted_faults import FAULTS
from .play import play


def main(arguments: list[str] | None = None) -> int:
    """Play the requested councils. Return 1 if any broke a law."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.scripts", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--councils", type=int, default=50, help="how many seeds are played (50)")
    parser.add_argument("--fault", choices=FAULTS, help="plant this fault")
    options = parser.parse_args(arguments)
    counts = Counter()
    broken = Counter()
    for seed in range(options.first, options.first + options.councils):
        try:
            with TemporaryDirectory() as folder, FAULTS.get(options.fault, nullcontext)():
                counts += play(Path(folder), seed)
        except BrokenLaw as error:
            broken[error.law] += 1
            print(f"seed {seed}: {error}", flush=True)
    print(f"{options.councils - broken.total()} of {options.councils} councils kept all laws")
    print(f"broken laws: {dict(broken)}")
    print(f"in the other councils: {dict(counts)}")
    return 1 if broken else 0


if __name__ == "__main__":
    os.environ["MOOT_NO_ROUTER"] = "1"
    sys.exit(main())
