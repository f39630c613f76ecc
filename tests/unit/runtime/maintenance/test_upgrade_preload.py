"""Tests of a newly installed version that reads the councils' logs while the old one is still running, so that it
starts faster.
"""

from pathlib import Path

import pytest

from folkmoot.engine.home.config import load_config
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.upgrade_preload import preload_logs
from tests.support.councils.small_councils import wire
from tests.unit.engine.councils.test_replay_cache import Home, has_same_state, home, store_council, write_comments
from tests.unit.engine.councils.test_state_cache import early

pytestmark = pytest.mark.trio

__all__ = ["early", "home"]


async def test_next_start_uses_the_preloaded_log(home: Home) -> None:
    """Preloading leaves the database unchanged, and the next start reads only the operations that arrived later."""
    world = await store_council(home)
    running = home.start()
    kept = home.path.parent / "states" / "1"
    kept.unlink()
    before = home.path.read_bytes()
    assert preload_logs(load_config(home.path.parent)) == len(world.said)
    assert home.path.read_bytes() == before
    preloaded = len(world.said)
    write_comments(world, world.said[-1].operation.id, 3)
    await running.submit([wire(envelope) for envelope in world.said[preloaded:]])
    assert has_same_state(home.start(), world)
    assert home.heard == 3


async def test_operations_that_arrive_meanwhile_are_left_for_the_start(home: Home) -> None:
    world = await store_council(home)
    running, beside = home.start(), Store(home.path, read_only=True)
    preloaded = len(world.said)
    write_comments(world, world.said[-1].operation.id, 3)
    await running.submit([wire(envelope) for envelope in world.said[preloaded:]])
    assert beside.count() == (1, preloaded)


async def test_empty_home_preloads_nothing(tmp_path: Path) -> None:
    assert preload_logs(load_config(tmp_path)) == 0


async def test_preload_refuses_an_older_database_version(home: Home) -> None:
    await store_council(home)
    home.change("pragma user_version=1")
    with pytest.raises(Refused, match="updated when its node starts"):
        preload_logs(load_config(home.path.parent))
