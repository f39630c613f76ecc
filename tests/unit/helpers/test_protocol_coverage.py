"""Tests of the report on code that no test reaches."""

from importlib import import_module
from pathlib import Path

import pytest

pytest.importorskip("slipcover", reason="SlipCover does not support this Python")

from tests.support.harness.protocol_coverage import CoverageTracker, summarize_coverage

CODE = """
def larger(one, other):
    if one < other:
        return other
    return one


def called(how): ...
"""


def test_unreached_code_is_named_until_it_is_reached(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(tmp_path)
    (tmp_path / "numerals").mkdir()
    (tmp_path / "numerals" / "__init__.py").touch()
    (tmp_path / "numerals" / "order.py").write_text(CODE)
    probes = CoverageTracker("numerals")
    larger = import_module("numerals.order").larger

    assert larger(1, 2) == 2
    complete, text = summarize_coverage(probes.reached())
    assert not complete
    assert "order.py" in text
    assert "__init__.py" not in text

    assert larger(2, 1) == 2
    complete, text = summarize_coverage(probes.reached())
    assert complete
    assert "4 lines and 2 branches" in text
