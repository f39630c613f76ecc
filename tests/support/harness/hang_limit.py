"""End a worker that hangs after `faulthandler_timeout` seconds, also where pytest's own timer does not run.

pytest starts that timer for each test, with one limit for all, and stops it at the first failure. These hooks also run
it during collection and while a failed test's fixtures end. The mark `hang_limit` gives a test another limit.
"""

import faulthandler
import time
from typing import Any

import pytest
from _pytest.faulthandler import fault_handler_stderr_fd_key  # `test_run_limits.py` notices if this changes.

__all__ = [
    "pytest_collection_finish",
    "pytest_collectstart",
    "pytest_runtest_setup",
    "pytest_runtest_teardown",
    "pytest_testnodedown",
]

_END = pytest.StashKey[float]()
_MIN_TEARDOWN_SHARE = 0.05
"""The share of the limit that a teardown always gets, since a debugger may have used up the rest."""


def pytest_collectstart(collector: pytest.Collector) -> None:
    _start_timer(collector.config, _get_limit(collector))


def pytest_collection_finish() -> None:
    faulthandler.cancel_dump_traceback_later()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    item.stash[_END] = time.monotonic() + _get_limit(item)
    _start_timer(item.config, _get_limit(item))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    remaining = item.stash.get(_END, 0) - time.monotonic()
    _start_timer(item.config, max(remaining, _MIN_TEARDOWN_SHARE * _get_limit(item)))


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any, error: object) -> None:
    """Fail the run if a worker has died. During collection, pytest-xdist has no test to blame, and would pass it."""
    if error:
        node.config.pluginmanager.get_plugin("session").testsfailed += 1


def _get_limit(node: pytest.Item | pytest.Collector) -> float:
    limit = float(node.config.getini("faulthandler_timeout"))
    mark = node.get_closest_marker("hang_limit")
    return mark.args[0] if mark and limit else limit


def _start_timer(config: pytest.Config, seconds: float) -> None:
    if seconds:  # `-o faulthandler_timeout=0` turns all limits off.
        stderr = config.stash[fault_handler_stderr_fd_key]
        faulthandler.dump_traceback_later(seconds, file=stderr, exit=config.getini("faulthandler_exit_on_timeout"))
