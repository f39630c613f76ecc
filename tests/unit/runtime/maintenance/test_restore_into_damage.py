"""A restore does not take a damaged record for one that the data folder still has."""

from random import Random

import pytest

from tests.simulation.restores.mishaps import damage_operation, damage_text
from tests.support.backups.home_scenes import ids, ok, start, used_home

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("damage", [damage_operation, damage_text])
def test_a_restore_asks_for_a_repair_and_then_brings_the_record_back(tmp_path, damage):
    home, world = used_home(tmp_path)
    file = str(tmp_path / "stick" / "mill.backup")
    damage(home.path, Random(0))
    refused = home.moot("restore", file)
    assert refused.code == 1
    assert "moot repair" in refused.err
    ok(home.moot("repair"))
    assert ok(home.moot("restore", file, "--json")).json["brought"]
    assert ids(world) <= start(home.path)
    assert "already has everything" in ok(home.moot("restore", file)).out
