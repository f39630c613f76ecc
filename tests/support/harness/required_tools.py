"""Keep CI from skipping a test unnoticed: with `REQUIRE_TOOLS` set, a skip fails unless no package could prevent it."""

import os
import re
from collections.abc import Generator
from typing import Any

import pytest

__all__ = ["pytest_make_collect_report", "pytest_runtest_makereport"]

MACHINE_LIMITS = re.compile(
    r"\broot\b|other users cannot read|IPv6|keyring|multicast|namespace|control groups|can be mounted|/dev/full|/proc\b"
    r"|systemd would start it|is not Debian's|compares with Python|history of this checkout"
    r"|no (Scottish wards|Tideman elections|Pabulib budgets) in"
)
"""The reasons for a skip that CI accepts: rights, the kernel, the system, and data that is not in the checkout."""


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, Any, Any]:
    return _fail_avoidable_skip((yield))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, Any, Any]:
    return _fail_avoidable_skip((yield))


def _fail_avoidable_skip(report: Any) -> Any:
    if os.environ.get("REQUIRE_TOOLS") and report.skipped and isinstance(report.longrepr, tuple):
        reason = report.longrepr[2]
        if not MACHINE_LIMITS.search(reason):
            report.outcome = "failed"
            report.longrepr = (
                f"{reason}\nCI must run this test. Add its program to scripts/test-tools, and mark it `long`. "
                "If no package can help, add the reason to MACHINE_LIMITS in tests/support/harness/required_tools.py."
            )
    return report
