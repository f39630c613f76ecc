"""Tests that CI leaves out only repetitions of tests that it runs."""

import ast
import re
import tomllib
from functools import cache
from pathlib import Path

import pytest

from tests.support.harness.repetitions import repetitions

ROOT = Path(__file__).parents[2]


@cache
def read_sources() -> dict[str, str]:
    return {path.relative_to(ROOT).as_posix(): path.read_text() for path in (ROOT / "tests").rglob("*.py")}


@cache
def list_covered_tests() -> dict[str, list[str]]:
    """Return each test that is marked with `covered_by`, with the tests that its mark names."""
    covered = {}
    for file, source in read_sources().items():
        if "\n@covered_by" not in source:
            continue
        for function in ast.parse(source).body:
            for mark in getattr(function, "decorator_list", ()):
                if isinstance(mark, ast.Call) and ast.unparse(mark.func) == "covered_by":
                    covered[f"{file}::{function.name}"] = [ast.literal_eval(test) for test in mark.args]
    return covered


def runs_in_ci(test: str) -> bool:
    file, _, name = test.partition("::")
    return f"def {name}(" in read_sources().get(file, "") and test not in list_covered_tests()


def test_only_repetitions_stay_outside_ci() -> None:
    marking = [file for file, source in read_sources().items() if re.search(r"mark\.exhaustive", source)]
    assert marking == ["tests/support/harness/repetitions.py"], "use `long`, `repetitions` or `covered_by`"
    assert repetitions(range(3), quick=0, long=1)[0].marks == (pytest.mark.long,)
    with pytest.raises(AssertionError, match="at least once"):
        repetitions(range(3), quick=0, long=0)


def test_ci_runs_the_tests_that_cover_a_story() -> None:
    covered = list_covered_tests()
    uses = sum(
        len(re.findall(r"(?<!def )covered_by\(", source))
        for source in read_sources().values()
        if "covered_by" in source
    )
    assert uses == len(covered), "use `covered_by` only as the decorator of a test function"
    assert [(story, test) for story, tests in covered.items() for test in tests if not runs_in_ci(test)] == []


def test_ci_runs_a_test_of_each_protection() -> None:
    sections = tomllib.loads((ROOT / "scripts/protections.toml").read_text())["section"]
    tested = [protection for section in sections for protection in section["protection"] if protection.get("tests")]
    assert tested
    outside = set(list_covered_tests())
    for file in {test.partition("::")[0] for test in outside}:
        names = re.findall(r"def (test_\w+)", read_sources()[file])
        if not any(runs_in_ci(f"{file}::{name}") for name in names):
            outside.add(file)  # A protection may name a whole file.
    assert [protection["text"] for protection in tested if outside.issuperset(protection["tests"])] == []
