"""Show the end of each node's log when a test fails. CI keeps no files, and a rare failure may not come again."""

from collections.abc import Generator
from typing import Any

import pytest

__all__ = ["pytest_runtest_call"]

_PATTERNS = ("node.log", "*/node.log", "*/*/node.log")
_LINES = 12


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any, Any]:
    try:
        return (yield)
    except Exception:
        _attach_logs(item)
        raise


def _attach_logs(item: pytest.Item) -> None:
    folder = getattr(item, "funcargs", {}).get("tmp_path")
    if folder is None:
        return
    for log in sorted(log for pattern in _PATTERNS for log in folder.glob(pattern) if log.is_file()):
        lines = log.read_text(errors="replace").splitlines()
        item.add_report_section("call", str(log.relative_to(folder)), "\n".join(lines[-_LINES:]))
