"""A pytest plug-in that runs the collected tests in forked processes: first without a mutant, then with each.

The control run notes for each test which mutants would have changed a value. Only those tests can kill a mutant.
"""

import json
import os
import resource
import signal
import sys
import time
import traceback
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from hashlib import sha256

import pytest

from tests.mutation.mutants import Switchboard
from tests.mutation.results import Control, Results

__all__ = ["MutationRunner"]

_MEMORY_BYTES = 4 << 30
_LIMIT_FACTOR = 10
_LIMIT_SECONDS = 3
"""A test is in an endless loop after this much processor time, plus `_LIMIT_FACTOR` times that of its control run."""


class MutationRunner:
    """Replaces pytest's loop over the tests.

    chosen: the indexes of the mutants to try, in order.
    seconds: the processor time after which no further test starts for a mutant.
    report: shows a line about the progress.
    """

    def __init__(
        self,
        switchboard: Switchboard,
        results: Results,
        chosen: Sequence[int],
        seconds: float,
        report: Callable[[str], None],
    ) -> None:
        self._switchboard = switchboard
        self._results = results
        self._chosen = chosen
        self._seconds = seconds
        self._report = report
        self._items: dict[str, pytest.Item] = {}
        self._passes_alone: dict[str, bool] = {}
        self._passed = True

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        if session.testsfailed:
            raise session.Interrupted("some tests could not be collected")
        self._items = {item.nodeid: item for item in session.items}
        session.config.pluginmanager.unregister(name="terminalreporter")  # It would print a mark for each test.
        self._run_controls()
        candidates = defaultdict(list)
        for test in self._items:
            control = self._results.controls[test]
            if not control.passed:
                self._report(f"Left out, since it fails or is skipped without a mutant: {test}")
                continue
            for index in control.affected:
                candidates[index].append(test)
        if not candidates:
            raise RuntimeError("no passing test reaches a check in the mutated files")
        for index in self._chosen:
            if index not in self._results.killers:
                self._try_mutant(index, candidates[index])
        return True

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_makereport(self, item: pytest.Item, call: pytest.CallInfo) -> pytest.TestReport:
        """Note a failure, without the time that pytest takes to describe it."""
        self._passed &= call.excinfo is None
        outcome = "passed" if call.excinfo is None else "failed"
        return pytest.TestReport(item.nodeid, item.location, {}, outcome, None, call.when)

    def _run_controls(self) -> None:
        """Run each new or changed test file in its own process, so that no cache hides a check from later files."""
        files = defaultdict(list)
        for test in self._items:
            files[test.partition("::")[0]].append(test)
        for file, tests in files.items():
            digest = sha256(self._items[tests[0]].path.read_bytes()).hexdigest()
            if self._results.digests.get(file) == digest and self._results.controls.keys() >= set(tests):
                continue
            self._report(f"Control run: {file}")
            reports = _run_forked(lambda tests=tests: self._measure(tests))
            controls = dict.fromkeys(tests, Control(False, 0, []))
            controls |= {test: Control(*report) for test, report in zip(tests, reports, strict=False)}
            self._results.save_control(file, digest, controls)

    def _measure(self, tests: list[str]) -> Iterator[tuple[bool, float, list[int]]]:
        for test, following in zip(tests, [*tests[1:], None], strict=True):
            self._switchboard.affected.clear()
            start = time.process_time()
            passed = self._run_test(test, following)
            yield passed, time.process_time() - start, sorted(self._switchboard.affected)

    def _try_mutant(self, index: int, candidates: list[str]) -> None:
        tests = self._sort_tests(index, [test for test in candidates if test not in self._results.missed[index]])
        if not tests and self._results.verdicts.get(index) == "survived":
            return
        outcomes = self._run_tests(index, tests) if tests else []
        missed = tests[: outcomes.count("passed")]
        killer = None
        if len(missed) == len(tests):
            verdict = "survived"
        elif "out of time" not in outcomes and self._is_passing_alone(tests[len(missed)]):
            verdict = "killed"
            killer = tests[len(missed)]
        else:
            verdict = "undecided"
        self._results.save_mutant(index, verdict, missed, killer)
        self._report(f"{verdict}: {self._switchboard.mutants[index].name}")

    def _sort_tests(self, index: int, tests: list[str]) -> list[str]:
        """Put cheap tests first. A test counts as cheaper if its file has killed mutants of the same source file."""
        mutants = self._switchboard.mutants
        kills = Counter(
            killer.partition("::")[0]
            for other, killer in self._results.killers.items()
            if mutants[other].file == mutants[index].file
        )

        def estimate_cost(test: str) -> float:
            return self._results.controls[test].seconds / (1 + kills[test.partition("::")[0]])

        return sorted(tests, key=estimate_cost)

    def _is_passing_alone(self, test: str) -> bool:
        """Return whether a test passes without a mutant, also without the tests before it in its file."""
        if test not in self._passes_alone:
            self._passes_alone[test] = "passed" in self._run_tests(None, [test])
        return self._passes_alone[test]

    def _run_tests(self, mutant: int | None, tests: list[str]) -> list[str]:
        """Return "passed" for each test up to the first that fails or hangs, and "out of time" if the time ran out."""

        def run() -> Iterator[str]:
            self._switchboard.active = mutant
            start = time.process_time()
            for test, following in zip(tests, [*tests[1:], None], strict=True):
                limit = _LIMIT_SECONDS + _LIMIT_FACTOR * self._results.controls[test].seconds
                signal.setitimer(signal.ITIMER_PROF, limit)  # The signal ends the process.
                if not self._run_test(test, following):
                    return
                yield "passed"
                if time.process_time() - start > self._seconds:
                    yield "out of time"
                    return

        return _run_forked(run)

    def _run_test(self, test: str, following: str | None) -> bool:
        item = self._items[test]
        self._passed = True
        item.ihook.pytest_runtest_protocol(item=item, nextitem=self._items.get(following))
        return self._passed


def _run_forked(produce: Callable[[], Iterable]) -> list:
    """Return the JSON values that `produce` yields in a forked process, until it ends or the process dies."""
    sys.stdout.flush()
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            resource.setrlimit(resource.RLIMIT_DATA, (_MEMORY_BYTES, _MEMORY_BYTES))
            with open(writer, "w") as pipe:
                for value in produce():
                    print(json.dumps(value), file=pipe, flush=True)
        except Exception:  # noqa: BLE001  # the parent raises it
            traceback.print_exc()
            os._exit(1)
        finally:
            os._exit(0)
    os.close(writer)
    with open(reader) as pipe:
        values = [json.loads(line) for line in pipe]
    if os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 1:
        raise RuntimeError("the runner itself failed in a forked process")
    return values
