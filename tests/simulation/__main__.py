"""Simulate a council on many nodes with several seeds, and print reports: `python -m tests.simulation`.

It fails if a rule that must always hold is broken.
"""

import argparse
import json
import sys
from time import perf_counter

from .simulation import InvariantViolation, Simulation, SimulationConfig


def main(arguments: list[str] | None = None) -> int:
    """Run the simulations with the requested seeds; return 1 if one of them broke a rule that must always hold."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation", description=__doc__)
    parser.add_argument("--nodes", type=int, default=40, help="how many nodes there are in the end (40)")
    parser.add_argument("--seeds", type=int, default=5, help="how many seeds are tried (5)")
    parser.add_argument("--first", type=int, default=1, help="the first seed (1)")
    parser.add_argument("--minutes", type=int, help="for how long people write, in simulated minutes")
    parser.add_argument("--json", action="store_true", help="print one JSON object for each seed")
    options = parser.parse_args(arguments)
    setting = SimulationConfig.of(options.nodes, options.minutes)
    exit_code = 0
    for seed in range(options.first, options.first + options.seeds):
        started = perf_counter()
        try:
            report = Simulation(setting, seed).run()
        except InvariantViolation as broken:
            print(broken, file=sys.stderr)
            exit_code = 1
            continue
        seconds = perf_counter() - started
        print(
            json.dumps({**report.data(), "seconds": round(seconds, 1)})
            if options.json
            else f"{report.words()} ({seconds:.0f} s)"
        )
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
