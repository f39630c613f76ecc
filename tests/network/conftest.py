"""The fixtures of the tests with real nodes."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.warm_moot import PreloadedMoot

from .lab import Lab, open_lab


@pytest.fixture
def lab(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Lab]:
    """A small internet in network namespaces, still without computers."""
    with open_lab(tmp_path, warm_moot) as lab:
        yield lab
