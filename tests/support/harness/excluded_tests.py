"""Leave out files and functions before pytest imports or expands them, if `-m` would deselect all their tests."""

import re
from collections.abc import Set
from inspect import isfunction
from pathlib import Path

import pytest

__all__ = ["pytest_ignore_collect", "pytest_pycollect_makeitem"]

_FILE_MARKS = re.compile(r"(?m)^pytestmark = (\[\n(?:.+\n)+?\]|.+)")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    excluded = _list_excluded_marks(config)
    if not excluded or not collection_path.match("test_*.py"):
        return None
    marks = _FILE_MARKS.search(collection_path.read_text(encoding="utf-8"))
    return True if marks and excluded & set(re.findall(r"pytest\.mark\.(\w+)", marks[1])) else None


@pytest.hookimpl(tryfirst=True)
def pytest_pycollect_makeitem(collector: pytest.Collector, obj: object) -> list[pytest.Item] | None:
    marks = {mark.name for mark in getattr(obj, "pytestmark", ())} if isfunction(obj) else set()
    return [] if marks and marks & _list_excluded_marks(collector.config) else None


def _list_excluded_marks(config: pytest.Config) -> Set[str]:
    """Return the marks that an expression such as `not long and not slow` excludes; none for any other form."""
    expression = config.getoption("markexpr")
    is_conjunction = re.fullmatch(r"(not )?\w+( and (not )?\w+)*", expression)
    return set(re.findall(r"\bnot (\w+)", expression)) if is_conjunction else set()
