"""`python -m bench [NAME ...] [--runs N] [--json] [--quick] [--sample]`: measure, and print tables or one JSON object.

The JSON object has one key for each benchmark, whose value is what its `run` returned. If only one benchmark is named,
its result is the whole object. A benchmark that takes long has a `sample` beside its `run`, which is used with
--sample, and when all benchmarks run. One that is `ONLY_BY_NAME`, because it installs something, is left out then. If
there are several runs, each number is the median, since a single run says little on a busy machine.
"""

import argparse
import importlib
import json
import pkgutil
import sys
from collections.abc import Sequence
from statistics import median, median_low
from typing import Any

import bench

__all__ = ["list_benchmarks", "main", "merge_runs"]


def list_benchmarks() -> list[str]:
    """Return the names of all benchmarks, sorted."""
    return sorted(module.name for module in pkgutil.iter_modules(bench.__path__) if not module.name.startswith("_"))


def merge_runs(results: Sequence[Any]) -> Any:
    """Merge the results of several runs: the median of each number, and the first run's value of everything else."""
    first = results[0]
    if isinstance(first, dict):
        return {key: merge_runs([result[key] for result in results]) for key in first}
    if isinstance(first, float):
        return median(results)
    return median_low(results) if type(first) is int else first


def main(args: Sequence[str] | None = None) -> int:
    """Run the benchmarks that `args` names, or all of them if it names none, and return the exit code."""
    parser = argparse.ArgumentParser(prog="python -m bench", description="Measure, as ratios taken in one run.")
    parser.add_argument(
        "name", nargs="*", help=f"which to run; all of them when left out: {', '.join(list_benchmarks())}"
    )
    parser.add_argument("--json", action="store_true", help="print one JSON object and nothing else")
    parser.add_argument("--quick", action="store_true", help="smaller sizes: does it run, rather than how fast")
    parser.add_argument("--sample", action="store_true", help="a part of what takes long (federation), in a minute")
    parser.add_argument("--runs", type=int, default=1, metavar="N", help="measure so often, and print medians (1)")
    options = parser.parse_args(args)
    if options.runs < 1:
        parser.error("--runs is at least 1")
    if unknown := [name for name in options.name if name not in list_benchmarks()]:
        parser.error(f"there is no benchmark {unknown[0]!r}; there are: {', '.join(list_benchmarks())}")
    results = {}
    for name in options.name or list_benchmarks():
        module = importlib.import_module(f"bench.{name}")
        if not options.name and getattr(module, "ONLY_BY_NAME", False):
            continue
        sample = getattr(module, "sample", None) if options.sample or not (options.name or options.quick) else None
        results[name] = merge_runs(
            [module.run(options.quick) if sample is None else sample() for _ in range(options.runs)]
        )
        if not options.json:
            print(f"{name}\n{'-' * len(name)}\n{module.table(results[name]).rstrip()}\n", flush=True)
    if options.json:
        print(json.dumps(results[options.name[0]] if len(options.name) == 1 else results))
    return 0


if __name__ == "__main__":
    sys.exit(main())
