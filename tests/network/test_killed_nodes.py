"""Run a short version of `tests.network.killed_nodes`, which kills nodes while they write.

`python -m tests.network.killed_nodes --kills 100` is a long one.
"""

from pathlib import Path

import pytest

from tests.network.killed_nodes import run_kill_rounds
from tests.support.harness.repetitions import repetitions
from tests.warm_moot import PreloadedMoot


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("kills", repetitions([3, 5], quick=0, long=1))
def test_a_node_that_is_killed_while_it_writes_loses_nothing_that_it_acknowledged(
    tmp_path: Path, warm_moot: PreloadedMoot, kills: int
) -> None:
    results = run_kill_rounds(tmp_path, kills=kills, seed=1, warm=warm_moot)
    assert results.kills == kills
    assert results.acknowledged
    assert results.faults == []
