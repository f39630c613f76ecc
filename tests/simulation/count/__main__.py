"""Simulate many counts of votes: `python -m tests.simulation.count --counts 100000 --json`.

If standard error is a terminal, it shows the progress. Ctrl-C ends it early and prints the results so far. The exit
code is 1 if any fault was found.
"""

import argparse
import json
import sys
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import count, islice
from multiprocessing import get_context
from pathlib import Path
from typing import Any

from .invariants import Findings
from .planted_bugs import BUGS
from .scenario import PROFILES, SCENES, Scenario, init_worker_process, run_in_pool

_BATCH = 4


class Totals:
    """The results of all simulated counts together."""

    def __init__(self) -> None:
        self.counts: Counter[str] = Counter()
        self.scenes: Counter[str] = Counter()
        self.outcomes: Counter[str] = Counter()
        self.sums: Counter[str] = Counter()
        self.faults: list[dict[str, Any]] = []
        self.begun = time.monotonic()

    def add(self, game: Scenario, findings: Findings) -> None:
        """Add the results of one simulated count. game: what was simulated."""
        self.counts[game.profile] += findings.counts
        self.scenes[game.scene] += findings.counts
        self.outcomes.update(findings.outcomes)
        self.sums.update(
            simulations=1,
            owed=findings.owed,
            decided=findings.decided,
            epochs=findings.epochs,
            operations=findings.operations,
        )
        if findings.faults:
            scenario = {"seed": game.seed, "profile": game.profile, "scene": game.scene}
            self.faults.append({**scenario, "faults": sorted(set(findings.faults))})

    def data(self) -> dict[str, Any]:
        """Return the results of all simulated counts as plain data."""
        seconds = time.monotonic() - self.begun
        return {
            "counts": self.counts.total(),
            "by_profile": {name: self.counts[name] for name in PROFILES},
            "by_scene": {name: self.scenes[name] for name in SCENES},
            **self.sums,
            "outcomes": dict(sorted(self.outcomes.items())),
            "seconds": round(seconds, 1),
            "counts_per_second": round(self.counts.total() / seconds, 1),
            "faults": self.faults,
        }


def _parse_arguments(argv: Sequence[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.simulation.count", description=__doc__)
    parser.add_argument("--counts", type=int, default=100_000, help="how many counts to simulate (100000)")
    parser.add_argument("--seed", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--only", type=int, help="run this seed alone")
    parser.add_argument("--profile", choices=list(PROFILES), help="tellers of this profile alone")
    parser.add_argument("--scene", choices=list(SCENES), help="this scene alone")
    parser.add_argument("--bug", choices=list(BUGS), help="plant a bug: it should be found")
    parser.add_argument("--secret", action="store_true", help="secret ballots (no duels)")
    parser.add_argument("--processes", type=int, default=2, help="how many processes (2)")
    parser.add_argument("--record", type=Path, help="write the result so far to this file, again and again")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    return parser.parse_args(argv)


def _generate_games(options: argparse.Namespace) -> Iterator[Scenario]:
    seeds = count(options.seed) if options.only is None else iter([options.only])
    for seed in seeds:
        game = Scenario.drawn(seed, options.profile, options.scene, options.bug, secret=options.secret)
        if not (options.secret and game.scene == "duel"):
            yield game


def _show_progress(tally: Totals, wanted: int) -> None:
    if sys.stderr.isatty():
        done = tally.counts.total()
        rate = done / (time.monotonic() - tally.begun)
        minutes_left = max(0, wanted - done) / rate / 60 if rate else 0
        line = f"{done} of {wanted} counts, {rate:.1f} a second, {len(tally.faults)} found, {minutes_left:.0f} min left"
        sys.stderr.write(f"\r\033[K{line}")
        sys.stderr.flush()


def _simulate(options: argparse.Namespace, tally: Totals) -> None:
    games = _generate_games(options)
    with get_context("spawn").Pool(options.processes, init_worker_process) as pool:
        while tally.counts.total() < options.counts:
            batch = list(islice(games, _BATCH * options.processes * 8))
            if not batch:
                return
            for game, findings in pool.imap_unordered(run_in_pool, batch, _BATCH):
                tally.add(game, findings)
                _show_progress(tally, options.counts)
            if options.record is not None:
                options.record.write_text(json.dumps(tally.data(), indent=2) + "\n")


def main(argv: Sequence[str] | None = None) -> int:
    """Run the simulated counts, and print the results; return the exit code."""
    options, tally = _parse_arguments(argv), Totals()
    with suppress(KeyboardInterrupt):  # print the results so far in any case
        _simulate(options, tally)
    if sys.stderr.isatty():
        sys.stderr.write("\n")
    data = tally.data()
    if options.json:
        sys.stdout.write(json.dumps(data, indent=2) + "\n")
    else:
        for name, value in data.items():
            sys.stdout.write(f"{name:18} {value}\n")
    return 1 if tally.faults else 0


if __name__ == "__main__":
    sys.exit(main())
