"""Measure the processor time of each file's tests, including their nodes, commands and browsers, on Linux.

`--processor-time FILE` writes one line for each file, with its path and its seconds, if all tests have run.
`scripts/ci_costs.py` reads these. The time of a process that outlives its parent is not counted.
"""

import contextlib
import os
import time
from collections import Counter
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

from .busy_threads import list_children

__all__ = ["pytest_addoption", "pytest_configure"]

_TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")
_TIME_FIELDS = slice(11, 15)
"""`utime`, `stime`, `cutime` and `cstime` among the fields of `/proc/PID/stat` that follow the name; see proc(5)."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--processor-time", type=Path, metavar="FILE", help="where to save each test file's seconds")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(_Meter())
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(_Recorder(config.getoption("processor_time")))


class _Meter:
    """The part of this plugin that runs where the tests do, and adds each test's seconds to its last report."""

    def __init__(self) -> None:
        self._total = 0.0

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self) -> None:
        self._total = _measure_total()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, Any, Any]:
        report = yield
        if report.when == "teardown":  # Until then, a test may have replaced the functions that read files.
            total = _measure_total()
            report.processor_seconds = max(total - self._total, 0)  # The total falls if a process outlives its parent.
            self._total = total
        return report


class _Recorder:
    """The part of this plugin that runs in the main process, and adds up the reports."""

    def __init__(self, output: Path) -> None:
        self._output = output
        self._seconds = Counter[str]()
        self._finished = 0

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.when == "teardown":
            self._seconds[report.fspath] += report.processor_seconds
            self._finished += 1

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if 0 < self._finished == session.testscollected:
            self._output.parent.mkdir(parents=True, exist_ok=True)
            self._output.write_text("".join(f"{file}\t{seconds:.2f}\n" for file, seconds in self._seconds.items()))


def _measure_total() -> float:
    """Return the seconds of this process, of its running descendants, and of all for which any of them has waited."""
    ticks = 0
    processes = list_children(str(os.getpid()))
    for process in processes:
        with contextlib.suppress(OSError):  # It may end meanwhile.
            fields = Path(f"/proc/{process}/stat").read_bytes().rpartition(b") ")[2].split()
            ticks += sum(map(int, fields[_TIME_FIELDS]))
        processes += list_children(process)
    own = os.times()
    return time.process_time() + own.children_user + own.children_system + ticks / _TICKS_PER_SECOND
