"""Divide the repetitions of a random test among `make test`, CI and `make test-all`."""

from collections.abc import Iterable
from typing import Any

import pytest

__all__ = ["repetitions"]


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
