"""Leave repetitions to `make test-all`: further seeds, and stories whose steps have other tests in CI."""

from collections.abc import Iterable
from typing import Any

import pytest

__all__ = ["covered_by", "repetitions"]


def repetitions(values: Iterable[object], *, quick: int, long: int) -> list[Any]:
    """Return the parameters of a test that runs once for each value, such as a seed.

    quick: how many of the first values `make test` runs, or `.ci/run quick` if the test is slow.
    long: how many more CI runs. Only `make test-all` runs the rest.
    """
    assert quick + long > 0, "CI runs every test at least once"
    marks = [()] * quick + [(pytest.mark.long,)] * long
    rest = (pytest.mark.exhaustive,)
    return [
        pytest.param(value, marks=marks[index] if index < len(marks) else rest) for index, value in enumerate(values)
    ]


def covered_by(*tests: str) -> pytest.MarkDecorator:
    """Leave a test function to `make test-all`, since its steps have other tests in CI, perhaps without a browser.

    tests: those tests, each as `tests/FOLDER/FILE.py::FUNCTION`. `tests/unit/test_ci_selection.py` checks them.
    """
    assert tests, "CI runs the only test of a behaviour"
    return pytest.mark.exhaustive
