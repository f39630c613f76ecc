"""A bare `moot` tells of a commune's lost answer and of a stopped teller, and its commands work."""

import re
import shlex
from contextlib import closing

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.answering_towers import FERRY, AnsweringTower
from tests.support.federations.towers import DAY
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.support.nodes.node_processes import NodeProcess

pytestmark = pytest.mark.slow


def build_laptop(folder, tower):
    """Return the home of a commune's member, with all logs."""
    member = tower.home.people[1]
    NodeProcess(folder, NodeKeys(seed("node", tower.home.world.teller.name), seed("teller", "elsewhere")))
    home = Home(folder)
    seeds = iter([member.device_seed()])
    keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("ben", PASSPHRASE.encode(), member.seed)
    with closing(Store(home.config.database_path)) as store:
        envelopes = [wire(one) for tier in tower.tiers for one in tier.world.said]
        trio.run(CouncilService(store, read_clock, bytes(32)).submit, envelopes)
    return home


@pytest.mark.parametrize("has_answered", [True, False])
def test_a_lost_answer_reads_otherwise_than_none_and_the_commands_work(tmp_path, has_answered):
    tower = AnsweringTower(tmp_path, 2, start=read_clock() - 7 * DAY)
    tower.open_vote(days=6)
    if has_answered:
        tower.home.decide({"kind": "instruct", "parent": tower.top.id, "ballot": tower.vote, "split": [[1, 1, "no"]]})
    tower.count(1)
    home = build_laptop(tmp_path / "laptop", tower)
    with run_in_thread(tmp_path / "laptop"):
        text = home.moot().out
        assert ("Our last answer was not counted" in text) is has_answered
        commands = re.findall(rf"{re.escape(FERRY)}.*\n +moot (.*)", text)
        assert commands, text
        for command in commands:
            assert home.moot(*shlex.split(command)).code == 0, command


def test_a_teller_that_has_stopped_says_so(tmp_path, monkeypatch):
    with run_in_thread(tmp_path) as running:
        running.home.person("ana")
        running.home.found("ana", "--name", "Oak")
        assert "not counting" not in running.home.moot().out
        clock = running.node.clock
        monkeypatch.setattr(clock, "is_synchronised", lambda: False)
        monkeypatch.setattr(clock, "_now", lambda: read_clock() + 3 * DAY)
        text = running.home.moot().out
        assert re.search("This computer is not counting the votes of Oak: .*clock jumped ahead", text), text
        assert "moot doctor" in text
