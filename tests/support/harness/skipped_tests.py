"""End a run by saying which tests were skipped, and how to get what they need."""

import re
from collections import Counter
from collections.abc import Generator

import pytest

from .required_tools import PACKAGES

__all__ = ["pytest_terminal_summary"]

_ADVICE = {
    r"published elections": "To get the published elections, see tests/oracles/README.md.",
    r"(only|needs) root (?!can read)|needs root,|namespace": "Run the tests that need root in a container or a virtual machine, as root.",
    r"\bNode\b|`(node|npm)`": "To get Node.js, type: scripts/setup-nodejs .venv",
    r"micromamba": "To get micromamba, see https://mamba.readthedocs.io.",
    r"history of this checkout": "To get the history of a shallow clone, type: git fetch --unshallow",
    r"compares with Python": "To test with Python 3.11, type: make clean && make test PYTHON=python3.11",
}
"""A pattern for the reason of a skip -> what to do about it, if no Debian package helps."""


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> Generator[None]:
    yield
    skipped = terminalreporter.stats.get("skipped", [])
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    if reasons:
        terminalreporter.section("skipped tests")
        for reason, count in reasons.most_common():
            terminalreporter.write_line(f"{count:4}  {reason}")
        for line in _list_advice("\n".join(reasons)):
            terminalreporter.write_line(line)


def _list_advice(reasons: str) -> list[str]:
    lacking = "\n".join(re.findall(r"(?m)^.*(?:not installed|missing|there is no|needs).*$", reasons))
    words = set(re.findall(r"\w+", lacking.lower()))
    # A reason may say "Firefox" for firefox-esr, or name the package.
    needed = [
        packages
        for program, packages in PACKAGES.items()
        if words & {name.lower().partition("-")[0] for name in (program, packages)}
    ]
    lines = [f"To get the programs on Debian, type: sudo apt-get install {' '.join(needed)}"] if needed else []
    return lines + [advice for pattern, advice in _ADVICE.items() if re.search(pattern, reasons)]
