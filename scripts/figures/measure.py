"""Run the benchmarks for the documents, and save each result in bench/results.json as soon as it is known.

With the same commit, processor and Python, an interrupted run continues. Otherwise, the first result replaces all saved
ones. Afterwards, `make docs` writes the tables.
"""

import argparse
import json
import os
import platform
import re
import subprocess
import sys
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path
from statistics import mean
from typing import Any, Final

from folkmoot_protocol.council.rules import NEWEST_RULES
from scripts.figures import SAVED_RUN
from scripts.links import ROOT

__all__ = ["BENCHMARKS", "main"]

BENCHMARKS: Final = (
    *("peers", "ingest", "sync", "federation", "commands", "demo", "memory", "restart", "idle", "phones", "pages"),
    *("years", "old_federation", "sleeping", "secret", "heard", "loading", "gate"),
)
_LOAD_INTERVAL: Final = 5  # Seconds. Linux updates the load average no more often.


def _git(checkout: Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=checkout, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def _describe_setup(checkout: Path) -> dict[str, Any]:
    """Return what all results of a run have in common. Exit if the code differs from its commit."""
    if changes := _git(checkout, "status", "--porcelain", "--", ".", f":!{SAVED_RUN.relative_to(ROOT)}", ":!*.md"):
        sys.exit(f"The figures name the commit that was measured. Commit these changes first:\n{changes}")
    models = re.findall(r"(?m)^(?:model name|Model)\s*: (.+)", Path("/proc/cpuinfo").read_text())
    return {
        "commit": _git(checkout, "rev-parse", "HEAD"),
        "rules": NEWEST_RULES,
        "processor": models[0] if models else platform.machine(),
        "cores": os.cpu_count(),
        "python": platform.python_version(),
    }


def _read_results(path: Path, setup: dict[str, Any]) -> dict[str, Any]:
    """Return the saved benchmarks by name, or none if they were measured with another setup."""
    saved = json.loads(path.read_text()) if path.exists() else {}
    return dict(saved["benchmarks"]) if saved.get("setup") == setup else {}


def _measure(checkout: Path, name: str, runs: int) -> dict[str, Any] | None:
    """Run a benchmark in a new process. Return its result with the circumstances, or None if it failed."""
    command = [sys.executable, "-m", "bench", name, "--json", "--sample", "--runs", str(runs)]
    start, loads, output = datetime.now(UTC), [], None
    with subprocess.Popen(command, cwd=checkout, stdout=subprocess.PIPE) as process:
        while output is None:
            loads.append(os.getloadavg()[0])
            try:
                output, _ = process.communicate(timeout=_LOAD_INTERVAL)
            except subprocess.TimeoutExpired:
                continue
    if process.returncode != 0:
        return None
    return {
        "date": start.isoformat(timespec="seconds"),
        "seconds": round((datetime.now(UTC) - start).total_seconds()),
        "load": round(mean(loads), 1),
        "runs": runs,
        "result": json.loads(output, parse_float=lambda digits: float(f"{float(digits):.4g}")),
    }


def main(args: Sequence[str] | None = None, checkout: Path = ROOT) -> None:
    """Measure and save. If benchmarks fail, run the others, and then exit with the names of the failed ones."""
    parser = argparse.ArgumentParser(prog="make figures", description=__doc__)
    parser.add_argument("name", nargs="*", help=f"measure only these, even if they are saved: {', '.join(BENCHMARKS)}")
    parser.add_argument("--runs", type=int, default=1, metavar="N", help="measure N times, and save the medians")
    options = parser.parse_args(args)
    if unknown := [name for name in options.name if name not in BENCHMARKS]:
        parser.error(f"the documents use no benchmark {unknown[0]!r}; they use: {', '.join(BENCHMARKS)}")
    path, setup, failed = checkout / SAVED_RUN.relative_to(ROOT), _describe_setup(checkout), []
    saved = _read_results(path, setup)
    for name in options.name or [name for name in BENCHMARKS if name not in saved]:
        print(f"Measuring {name} ...", flush=True)
        if (measured := _measure(checkout, name, options.runs)) is None:
            failed.append(name)
            continue
        if _describe_setup(checkout) != setup:
            sys.exit(f"The commit changed while {name} ran, so its result was not saved. Run make figures again.")
        results, draft = _read_results(path, setup) | {name: measured}, path.with_suffix(".new")
        draft.write_text(json.dumps({"setup": setup, "benchmarks": results}, indent=1, ensure_ascii=False) + "\n")
        draft.replace(path)
    if failed:
        sys.exit(f"These benchmarks failed: {', '.join(failed)}. The other results are saved.")
    print(f"The results are in {path}. To write the tables, run: make docs")


if __name__ == "__main__":
    main()
