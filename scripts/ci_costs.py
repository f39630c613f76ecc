"""Show what the last run of CI has cost, or renew the table from which the tests' budget is checked.

`python -m scripts.ci_costs` lists the folders and files that took the most processor time. With `--renew`, it writes
`tests/costs.tsv`. docs/testing.md explains the budget.
"""

import argparse
import re
import statistics
from collections import Counter
from collections.abc import Iterable, Mapping
from pathlib import Path, PurePosixPath
from typing import NamedTuple

__all__ = ["Cost", "count_functions", "estimate_seconds", "main", "read_table", "renew_table"]

_TABLE = "tests/costs.tsv"
_MEASUREMENTS = "build/processor-time"
_BUDGETED_PARTS = ("first", "quick", "long")
_MIN_COMPARED_SECONDS = 1
"""The cost below which a file's figure is mostly noise."""
_LISTED = 15
_FOLDER_DEPTH = 3


class Cost(NamedTuple):
    """The processor time of a file's tests, and the number of test functions that it had when that was measured."""

    seconds: float
    functions: int


def count_functions(root: Path) -> dict[str, int]:
    """Return the number of test functions in each test file of a checkout, without those that CI leaves to `extra`."""
    counts = {}
    for path in sorted(root.glob("tests/**/test_*.py")):
        source = path.read_text(encoding="utf-8")
        functions = re.findall(r"(?m)^ *(?:async )?def test_", source)
        covered = re.findall(r"(?m)^@covered_by\(", source)
        counts[path.relative_to(root).as_posix()] = len(functions) - len(covered)
    return counts


def read_table(root: Path) -> dict[str, Cost]:
    """Return the committed cost of each test file of a checkout; none if it has no table."""
    if not (root / _TABLE).exists():
        return {}
    rows = _read_rows(root / _TABLE)[1:]
    return {file: Cost(float(seconds), int(functions)) for file, seconds, functions in rows}


def estimate_seconds(table: Mapping[str, Cost], counts: Mapping[str, int]) -> dict[str, float]:
    """Return the processor time of each file, given its present number of test functions.

    A function costs the average of its file. If the table has none of that file, it costs the average of the nearest
    folder of which the table has some.
    """
    seconds: dict[PurePosixPath, float] = {}
    functions = Counter[PurePosixPath]()
    for file, cost in table.items():
        for path in _list_enclosing_paths(file):
            seconds[path] = seconds.get(path, 0) + cost.seconds
            functions[path] += cost.functions
    estimates = {}
    for file, count in counts.items():
        nearest = next(path for path in _list_enclosing_paths(file) if functions[path])
        estimates[file] = count * seconds[nearest] / functions[nearest]
    return estimates


def renew_table(table: Mapping[str, Cost], counts: Mapping[str, int], measured: Mapping[str, float]) -> dict[str, Cost]:
    """Return a table of the measured seconds, scaled so that they do not depend on the computer's speed.

    Among the files whose number of functions is unchanged, the median one keeps its cost. If their sum did, a file that
    has become slower would only make the others look cheaper. Without such files, nothing is scaled.
    measured: lacks the files that run only in `shipping` or `extra`, which cost nothing.
    """
    ratios = [
        cost.seconds / measured[file]
        for file, cost in table.items()
        if counts.get(file) == cost.functions and min(cost.seconds, measured.get(file, 0)) >= _MIN_COMPARED_SECONDS
    ]
    scale = statistics.median(ratios or [1])
    return {file: Cost(scale * measured.get(file, 0), count) for file, count in counts.items()}


def main(root: Path) -> None:
    """Show the costs of the last run in a checkout, or renew its table."""
    parser = argparse.ArgumentParser(prog="python -m scripts.ci_costs", description=__doc__)
    parser.add_argument("--renew", action="store_true", help=f"write {_TABLE}")
    folder = root / _MEASUREMENTS
    if not parser.parse_args().renew:
        _print_costs(_add_measurements(folder.glob("*.tsv")))
        return
    files = [folder / f"{part}.tsv" for part in _BUDGETED_PARTS]
    if missing := [file.stem for file in files if not file.exists()]:
        parser.exit(1, f"The last run did not finish {', '.join(missing)}. Type: .ci/run {' '.join(_BUDGETED_PARTS)}\n")
    table = renew_table(read_table(root), count_functions(root), _add_measurements(files))
    rows = [f"{file}\t{cost.seconds:.2f}\t{cost.functions}\n" for file, cost in table.items()]
    (root / _TABLE).write_text("".join(["file\tseconds\tfunctions\n", *rows]), encoding="utf-8")
    print(f"Wrote {_TABLE}, with {sum(cost.seconds for cost in table.values()) / 60:.1f} core-minutes.")


def _list_enclosing_paths(file: str) -> list[PurePosixPath]:
    """Return a file and its folders, the nearest first."""
    path = PurePosixPath(file)
    return [path, *path.parents]


def _read_rows(path: Path) -> list[list[str]]:
    return [line.split("\t") for line in path.read_text(encoding="utf-8").splitlines()]


def _add_measurements(paths: Iterable[Path]) -> dict[str, float]:
    """Return the seconds of each test file in these outputs of `--processor-time`."""
    measured: dict[str, float] = {}
    for path in paths:
        for file, seconds in _read_rows(path):
            measured[file] = measured.get(file, 0) + float(seconds)
    return measured


def _print_costs(files: Mapping[str, float]) -> None:
    total = sum(files.values())
    if not total:
        return
    folders: dict[str, float] = {}
    for file, seconds in files.items():
        folder = "/".join(PurePosixPath(file).parent.parts[:_FOLDER_DEPTH]) + "/"
        folders[folder] = folders.get(folder, 0) + seconds
    print(f"\nThe tests took {total / 60:.1f} core-minutes of processor time.")
    for title, costs in (("folders", folders), ("files", files)):
        print(f"The most expensive {title}:")
        for name in sorted(costs, key=costs.__getitem__, reverse=True)[:_LISTED]:
            print(f"{costs[name]:8.1f} s {costs[name] / total:4.0%}  {name}")


if __name__ == "__main__":
    main(Path.cwd())
