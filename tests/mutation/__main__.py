"""Remove one check at a time from the files that docs/audit.md names, and list the removals that no test notices."""

import argparse
import random
import sys
from collections.abc import Iterable
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest

from scripts.audit_reference import AUDIT, list_named_files
from tests.mutation.mutants import Switchboard
from tests.mutation.results import Results, summarize
from tests.mutation.runner import MutationRunner
from tests.support.harness import table_tests

ROOT = Path(__file__).resolve().parents[2]
TESTS = (
    "tests/attacks",
    *(
        f"tests/unit/{package}"
        for package in ("council", "counting", "light_client", "log", "secret_ballots", "tellers")
    ),
    *(f"tests/unit/test_{module}.py" for module in ("codec", "ids", "keys", "vectors")),
)
"""The tests that run by default. They cover `protocol/`."""


class _LongTestFilter:
    """A pytest plug-in that leaves out the long tests, except those that replay the vectors."""

    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        items[:] = [item for item in items if not item.get_closest_marker("long") or item.path.stem == "test_vectors"]


def list_audited_files() -> list[str]:
    """Return the Python files that the auditor's page names, relative to the repository's root."""
    named = list_named_files(AUDIT.read_text("utf-8").partition("\n## Where to look for faults first")[0])
    return sorted(file.relative_to(ROOT).as_posix() for file in named if file.suffix == ".py")


def _parametrize_rows(names: str | tuple[str, ...], rows: Iterable[Any]) -> pytest.MarkDecorator:
    """Replace `for_each_row`, so that a mutant needs only those rows of a table that it affects."""
    table = list(rows)
    fields = names if isinstance(names, str) else ",".join(names)
    return pytest.mark.parametrize(fields, table, ids=[str(number) for number in range(len(table))])


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.mutation", description=__doc__)
    parser.add_argument("paths", nargs="*", default=["protocol/"], help="files or folders, in order (protocol/)")
    parser.add_argument("--tests", nargs="+", default=TESTS, help="the test files or folders (those of protocol/)")
    parser.add_argument("--sample", type=int, help="try only this many mutants, chosen at random")
    parser.add_argument("--seed", type=int, default=0, help="the seed of that choice (0)")
    parser.add_argument("--seconds", type=float, default=2, help="processor time for each mutant in this run (2)")
    parser.add_argument("--folder", type=Path, default=ROOT / "build" / "mutants", help="for results (build/mutants)")
    parser.add_argument("--report", action="store_true", help="only show the saved results")
    return parser.parse_args()


def main() -> int:
    """Try the chosen mutants, and print the results. Survivors do not change the exit code, since many are harmless."""
    arguments = _parse_arguments()
    files = list_audited_files()
    switchboard = Switchboard(ROOT, files)
    chosen = []
    for path in arguments.paths:
        matching = [index for index, mutant in enumerate(switchboard.mutants) if mutant.file.startswith(path)]
        if not matching:
            sys.exit(f"docs/audit.md names no Python file with a check at {path}.")
        chosen += [index for index in matching if index not in chosen]
    if arguments.sample is not None:
        chosen = random.Random(arguments.seed).sample(chosen, min(arguments.sample, len(chosen)))

    sources = b"".join((ROOT / file).read_bytes() for file in [*files, "tests/mutation/mutants.py"])
    results = Results(arguments.folder / f"{sha256(sources).hexdigest()[:16]}.jsonl")
    if not arguments.report:
        switchboard.install()
        table_tests.for_each_row = _parametrize_rows
        runner = MutationRunner(switchboard, results, chosen, arguments.seconds, partial(print, flush=True))
        options = ["-qq", "--capture=sys", "-p", "no:cacheprovider"]
        if status := pytest.main([*options, *arguments.tests], plugins=[runner, _LongTestFilter()]):
            return status
    print(summarize(switchboard.mutants, chosen, results))
    return 0


if __name__ == "__main__":
    sys.exit(main())
