"""Let CI run a selection of the combinations of a test's parameters."""

from collections.abc import Iterable, Sequence
from typing import Any

import pytest

from tests.support.harness.repetitions import repetitions

__all__ = ["select_cases"]


def select_cases(cases: Iterable[tuple[Any, ...]], *, in_ci: Sequence[tuple[Any, ...]]) -> list[Any]:
    """Return the parameters for all cases. Only `make test-all` runs those that are not `in_ci`."""
    ordered = [*in_ci, *(case for case in cases if case not in in_ci)]
    return [pytest.param(*one.values[0], marks=one.marks) for one in repetitions(ordered, quick=len(in_ci), long=0)]
