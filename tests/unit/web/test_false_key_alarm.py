"""A teller that was appointed with another's key raises an alarm on the pages and in `moot doctor`."""

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.loopback_nodes import give_keys
from folkmoot.runtime.maintenance.doctor import examine_home
from folkmoot.views.schemas import Outcome
from tests.support.councils.small_councils import Teller, World, seed
from tests.support.nodes.homes import Home, run_in_thread
from tests.support.pages.page_client import open_pages

ALARM = "Someone else may be counting our votes in the name of"
DISPLACED = NodeKeys(seed("node", "hall"), seed("teller", "the hall's real key"))


@pytest.mark.trio
async def test_a_node_that_is_listed_with_another_key_says_so_on_its_pages(tmp_path):
    world = World()
    async with open_pages(tmp_path, world, keys=DISPLACED) as pages:
        for path in ("", "/computers"):
            assert ALARM in await pages.page(world.founder, path)


@pytest.mark.trio
async def test_another_node_raises_the_alarm_only_after_a_contradicting_answer(tmp_path):
    world = World(tellers=(Teller("desk"),))
    async with open_pages(tmp_path, world) as pages:
        assert ALARM not in await pages.page(world.founder, "")
        pages.node.service.teller_keys.note(world.teller.node, world.teller.key)
        assert ALARM not in await pages.page(world.founder, "")
        pages.node.service.teller_keys.note(world.teller.node, Teller("other").key)
        assert ALARM in await pages.page(world.founder, "")


@pytest.mark.slow
def test_the_doctor_reports_it_and_does_not_call_the_council_well(tmp_path):
    home = Home(tmp_path / "home")
    give_keys(home.config, DISPLACED)
    with run_in_thread(home.path):
        for envelope in World().said:
            home.client().send("/v1/operations", envelope.encode(), Outcome)
        findings = {finding.check: finding for finding in examine_home(home.path)}
    assert findings["teller-key"].state == "bad"
    assert ALARM in findings["teller-key"].message
    assert "moot council tellers replace OFFER" in findings["teller-key"].advice
    assert "council" not in findings


@pytest.mark.trio
async def test_a_node_without_a_known_key_of_its_own_raises_no_alarm(tmp_path):
    world = World()
    async with open_pages(tmp_path, world) as pages:
        assert ALARM not in await pages.page(world.founder, "")
