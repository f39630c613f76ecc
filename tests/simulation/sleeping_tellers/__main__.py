"""Simulate many nights and weeks in which tellers are off for a while: `python -m tests.simulation.sleeping_tellers`.

It fails if a vote is lost. In some nights, a part of the tellers has an older program. In the weeks, they are switched
on only when people are there.
"""

import argparse
import logging
import sys
from collections import Counter
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.simulation.simulation import InvariantViolation
from tests.support.councils.council_replicas import Program
from tests.support.harness.releases import extract_release

from .human_hours import simulate_weeks
from .simulation import simulate_night


def load_earlier_program(commit: str, folder: Path) -> Program:
    """Load the program of an earlier commit in this process, in addition to the current one.

    folder: where it is extracted.
    """
    package_dir = extract_release(commit, folder) / "protocol"
    name = f"protocol_{commit}"
    spec = spec_from_file_location(name, package_dir / "__init__.py", submodule_search_locations=[str(package_dir)])
    assert spec is not None
    assert spec.loader is not None
    sys.modules[name] = module = module_from_spec(spec)
    spec.loader.exec_module(module)
    return Program(name)


def main(arguments: list[str] | None = None) -> int:
    """Simulate the requested nights and weeks; return 1 if a vote was lost."""
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.sleeping_tellers", description=__doc__)
    parser.add_argument("--seeds", type=int, default=200, help="how many nights (200)")
    parser.add_argument("--first", type=int, default=1, help="the first seed (1)")
    parser.add_argument("--weeks", type=int, default=0, help="how many weeks in which computers keep human hours (0)")
    parser.add_argument("--beside", help="a commit whose program some of the tellers have")
    options = parser.parse_args(arguments)
    nights: Counter[str] = Counter()
    weeks: Counter[str] = Counter()
    exit_code = 0
    with TemporaryDirectory() as folder:
        older = None if options.beside is None else load_earlier_program(options.beside, Path(folder))
        for seed in range(options.first, options.first + options.seeds):
            try:
                nights += simulate_night(seed, older=older)
            except InvariantViolation as broken:
                print(broken, file=sys.stderr, flush=True)
                exit_code = 1
    for seed in range(options.first, options.first + options.weeks):
        try:
            weeks += simulate_weeks(seed)
        except InvariantViolation as broken:
            print(broken, file=sys.stderr, flush=True)
            exit_code = 1
    for unit, count, outcomes in (("nights", options.seeds, nights), ("weeks", options.weeks, weeks)):
        print(f"{count} {unit}: {', '.join(f'{number} {outcome}' for outcome, number in outcomes.most_common())}")
    return exit_code


if __name__ == "__main__":
    logging.disable()  # The tellers would warn about every outage.
    sys.exit(main())
