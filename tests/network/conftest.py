"""The fixtures of the tests with real nodes."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.nodes.node_processes import ROOT
from tests.warm_moot import PreloadedMoot, start_preloaded_moot

from .lab import Lab, open_lab

RESOLVING_PATH = f"{ROOT / 'tests' / 'loopback_dns'}:{ROOT}"


@pytest.fixture
def lab(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Lab]:
    """A small internet in network namespaces, still without computers."""
    with open_lab(tmp_path, warm_moot) as lab:
        yield lab


@pytest.fixture(scope="session")
def shared_resolving_moot(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PreloadedMoot]:
    """The process behind `resolving_moot`."""
    with start_preloaded_moot(tmp_path_factory.mktemp("names"), Path(RESOLVING_PATH)) as moot:
        yield moot


@pytest.fixture
def resolving_moot(shared_resolving_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch) -> PreloadedMoot:
    """Like `warm_moot`, but names below `.test` lead to this computer.

    Mark the test with `xdist_group("names")`, so that only one worker starts it.
    """
    monkeypatch.setenv("PYTHONPATH", RESOLVING_PATH)
    monkeypatch.setenv("WARM_MOOT", shared_resolving_moot.moot)  # for `tests.pages.gateways.moot`
    shared_resolving_moot.clock.reset()
    return shared_resolving_moot
