"""Show the end of each node's log when a test fails, and whether the machine was paused meanwhile.

CI keeps no files, and a rare failure may not come again.
"""

import time
from collections.abc import Generator
from datetime import UTC, datetime
from typing import Any

import pytest

__all__ = ["pytest_runtest_call"]

_PATTERNS = ("node.log", "*/node.log", "*/*/node.log")
_LINES = 12


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any, Any]:
    offset = _read_clock_offset()
    try:
        return (yield)
    except Exception:
        _attach_logs(item)
        if leap := round(_read_clock_offset() - offset):
            item.add_report_section("call", "clock", f"The clock leapt by {leap} s, as after a pause of the machine.")
        raise


def _read_clock_offset() -> float:
    # Unlike `time.time`, this is not replaced by the clocks of tests.
    return datetime.now(UTC).timestamp() - time.perf_counter()


def _attach_logs(item: pytest.Item) -> None:
    folder = getattr(item, "funcargs", {}).get("tmp_path")
    if folder is None:
        return
    for log in sorted(log for pattern in _PATTERNS for log in folder.glob(pattern) if log.is_file()):
        lines = log.read_text(errors="replace").splitlines()
        item.add_report_section("call", str(log.relative_to(folder)), "\n".join(lines[-_LINES:]))
