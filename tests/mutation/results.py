"""The results of the control run and of the mutants, saved line by line so that a run can be resumed."""

import json
from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from tests.mutation.mutants import Mutant

__all__ = ["VERDICTS", "Control", "Results", "summarize"]

VERDICTS = ("killed", "survived", "undecided", "not run")


@dataclass(frozen=True)
class Control:
    """How a test ran without a mutant."""

    passed: bool
    seconds: float
    affected: list[int]
    """The indexes of the mutants that would have changed a value during the test."""


class Results:
    """The results for one version of the mutated files. Tests are named by pytest's ids, and mutants by index."""

    def __init__(self, journal: Path) -> None:
        self.digests: dict[str, str] = {}
        """A test file -> its digest at the time of its control run."""
        self.controls: dict[str, Control] = {}
        self.killers: dict[int, str] = {}
        self.missed: dict[int, set[str]] = defaultdict(set)
        """A mutant -> the tests that passed although it was active."""
        self.verdicts: dict[int, str] = {}
        self._journal = journal
        journal.parent.mkdir(parents=True, exist_ok=True)
        journal.touch()
        for line in journal.read_text().splitlines():
            self._apply(json.loads(line))

    def save_control(self, file: str, digest: str, controls: dict[str, Control]) -> None:
        """Save a test file's control run, and forget what an earlier version of that file has shown."""
        self._save({"file": file, "digest": digest, "tests": {test: asdict(one) for test, one in controls.items()}})

    def save_mutant(self, index: int, verdict: str, missed: list[str], killer: str | None) -> None:
        """Save a mutant's verdict, the further tests that passed with it, and the one that failed."""
        self._save({"mutant": index, "verdict": verdict, "missed": missed, "killer": killer})

    def _save(self, entry: dict) -> None:
        with self._journal.open("a") as journal:
            journal.write(json.dumps(entry) + "\n")
        self._apply(entry)

    def _apply(self, entry: dict) -> None:
        if "file" in entry:
            self._forget(entry["file"])
            self.digests[entry["file"]] = entry["digest"]
            self.controls |= {test: Control(**control) for test, control in entry["tests"].items()}
            return
        index = entry["mutant"]
        self.verdicts[index] = entry["verdict"]
        self.missed[index].update(entry["missed"])
        if entry["killer"]:
            self.killers[index] = entry["killer"]

    def _forget(self, file: str) -> None:
        outdated = {test for test in self.controls if test.startswith(f"{file}::")}
        for test in outdated:
            del self.controls[test]
        for tests in self.missed.values():
            tests -= outdated
        for index in [index for index, test in self.killers.items() if test in outdated]:
            del self.killers[index]
            del self.verdicts[index]


def summarize(mutants: Sequence[Mutant], chosen: Sequence[int], results: Results) -> str:
    """Return a line for each chosen mutant that was run and not killed, and a table of the verdicts by file."""
    lines = []
    counts: dict[str, Counter[str]] = defaultdict(Counter)
    for index in sorted(chosen):
        mutant = mutants[index]
        verdict = results.verdicts.get(index, "not run")
        counts[mutant.file][verdict] += 1
        if verdict in ("survived", "undecided"):
            lines.append(f"{verdict} {mutant.name.replace(' ', f':{mutant.line} ', 1)}")
    counts["in all"] = sum(counts.values(), Counter())
    lines.append("".join(f"{verdict:>10}" for verdict in VERDICTS))
    for file, count in counts.items():
        lines.append("".join(f"{count[verdict]:>10}" for verdict in VERDICTS) + f"  {file}")
    return "\n".join(lines)
