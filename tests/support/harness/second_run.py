"""Run a few failed stories once more, in a new process, and report those that then pass as flaky.

A test with real nodes or browsers can fail because the machine paused. It can also fail because of a race in the
product, so its first failure is always shown, and saved in `build/flaky.log`. `--no-second-run` makes it count.

pytest-rerunfailures repeats a test in the same process, and keeps the fixtures that tests share. The second run would
then meet the proposals, votes and open pages that the first one left in the shared hall and browsers.
"""

import subprocess
import sys
from collections.abc import Generator
from typing import Any

import pytest

__all__ = ["pytest_addoption", "pytest_runtest_makereport", "pytest_runtestloop", "pytest_terminal_summary"]

MAX_TESTS = 8
"""A pause can hit one test in each worker. More failures than this are no accident."""
STORY_FOLDERS = tuple(f"tests/{name}/" for name in ("network", "package", "pages", "walkthroughs", "windows"))
"""The folders whose tests may run again."""
STORY_FIXTURES = frozenset({"shared_moot", "real_time_moot"})
"""The fixtures that start real commands and nodes. A test that uses one, also through another, may run again."""
_MIN_SHARE = 0.1
"""The share of the limit for a hang that a second run always gets, since a test with a longer limit may have failed."""
_FAULT_SIGNS = ("InvariantError: ", "@reproduce_failure(")
"""What a failure says if a node has lost data or crashed, or if Hypothesis has found an input."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--no-second-run", action="store_true", help="fail even if a test would pass when run again")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, Any]:
    """Give a story's report the id with which it can run again. A worker adds the test's group to `nodeid`."""
    report = yield
    if item.nodeid.startswith(STORY_FOLDERS) or STORY_FIXTURES.intersection(item.fixturenames):
        report.story_id = f"{item.parent.nodeid}::{item.name}"
    return report


@pytest.hookimpl(wrapper=True)
def pytest_runtestloop(session: pytest.Session) -> Generator[None, Any, Any]:
    result = yield
    config = session.config
    if hasattr(config, "workerinput") or config.getoption("no_second_run"):
        return result
    terminal = config.pluginmanager.get_plugin("terminalreporter")
    failures = [*terminal.stats.get("failed", ()), *terminal.stats.get("error", ())]
    if not all(map(_may_be_accident, failures)):
        return result
    tests = list(dict.fromkeys(report.story_id for report in failures))
    if not 0 < len(tests) <= MAX_TESTS:
        return result
    terminal.write_line("\nThe failed tests run once more.")
    terminal.flush()
    if _pass_alone(config, tests, max(report.duration for report in failures)):
        terminal.stats.pop("failed", None)
        terminal.stats.pop("error", None)
        terminal.stats["flaky"] = failures
        session.testsfailed = 0
    return result


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    for report in terminalreporter.stats.get("flaky", ()):
        sections = [f"--- {title}\n{text}" for title, text in report.sections]
        text = "\n".join([f"FLAKY {report.story_id}", report.longreprtext, *sections])
        terminalreporter.write_line(text)
        (config.rootpath / "build").mkdir(exist_ok=True)
        with (config.rootpath / "build/flaky.log").open("a", encoding="utf-8") as log:
            log.write(f"{text}\n")


def _may_be_accident(report: pytest.TestReport | pytest.CollectReport) -> bool:
    # An error in collection and the crash of a worker have no id. Other tests may not have run after them.
    return hasattr(report, "story_id") and not any(sign in report.longreprtext for sign in _FAULT_SIGNS)


def _pass_alone(config: pytest.Config, tests: list[str], spent: float) -> bool:
    """Run tests again, and return whether all have passed.

    spent: the seconds of the longest failure. Both runs share one limit, so that a hang does not cost it twice.
    """
    limit = float(config.getini("faulthandler_timeout"))
    remaining = max(limit - spent, _MIN_SHARE * limit)
    plugins = ["--disable-plugin-autoload", "-p", "xdist", "-p", "pytest_trio.plugin", "-p", "hypothesispytest"]
    # With the cache, this run would make `--last-failed` forget the tests.
    command = [sys.executable, "-m", "pytest", *plugins, "-p", "no:cacheprovider", "--quiet", "--exitfirst", *tests]
    command += ["-o", f"faulthandler_timeout={remaining}"]
    return subprocess.run(command, cwd=config.rootpath, check=False).returncode == 0
