"""Run a short version of `tests.network.killed_nodes`, which kills nodes while they write.

`python -m tests.network.killed_nodes --kills 100` is a long one.
"""

from pathlib import Path

import pytest

from tests.network.killed_nodes import run_kill_rounds


@pytest.mark.slow
@pytest.mark.long
def test_a_node_that_is_killed_while_it_writes_loses_nothing_that_it_acknowledged(tmp_path: Path) -> None:
    results = run_kill_rounds(tmp_path, kills=5, seed=1)
    assert results.kills == 5
    assert results.acknowledged
    assert results.faults == []
