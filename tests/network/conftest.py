"""The fixtures of the tests with real nodes."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.warm_moot import PreloadedMoot

from .earlier_releases import Releases
from .lab import Lab, open_lab


@pytest.fixture(scope="session")
def releases(tmp_path_factory: pytest.TempPathFactory, pytestconfig: pytest.Config) -> Releases:
    """The earlier programs, for all workers of this run."""
    folder = tmp_path_factory.getbasetemp()
    is_worker = hasattr(pytestconfig, "workerinput")
    return Releases(folder.parent if is_worker else folder)


@pytest.fixture
def lab(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Lab]:
    """A small internet in network namespaces, still without computers."""
    with open_lab(tmp_path, warm_moot) as lab:
        yield lab
