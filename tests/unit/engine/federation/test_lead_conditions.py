"""A commune's node tells whether a lead would count, also if it has no log above its parent's."""

from contextlib import closing, contextmanager

import pytest

from node.engine.councils.council_service import CouncilService
from node.engine.councils.relayed_leads import LEAD_MARK, has_lead_mark
from node.engine.federation.lead_conditions import does_lead_count, find_lead_ballot
from node.engine.storage.store import Store
from node.engine.tellers.relayed_questions import check_relay
from tests.support.councils.small_councils import default_rules
from tests.support.federations.leads import LEAD_RULES, Cedar
from tests.support.federations.relaying_towers import AskingTower

OLD_RULES = "folkmoot/8"


@contextmanager
def open_service(folder, *worlds):
    with closing(Store(folder / "node.db")) as store:
        service = CouncilService(store, lambda: worlds[0].clock, worlds[0].teller.node, worlds[0].teller.key)
        service.submit_at_once([one for world in worlds for one in world.said])
        yield service


def count_in(service, home, council, ballot):
    return does_lead_count(service, service.councils[home], service.councils[council].box.ballots[ballot])


@pytest.mark.parametrize(
    ("terms", "counts"),
    [
        ({}, True),
        ({"rules": OLD_RULES}, False),
        ({"above": OLD_RULES}, False),
        ({"effect": lambda valley: valley.build_charter_change(purpose="To rule")}, False),
    ],
    ids=["ordinary", "older commune", "older parent", "charter"],
)
def test_the_node_foretells_whether_a_lead_overrules_the_delegate(tmp_path, terms, counts):
    cedar = Cedar(7, **terms)
    with open_service(tmp_path, cedar.world, cedar.top) as service:
        assert count_in(service, cedar.council.id, cedar.valley.id, cedar.question) == counts
    cedar.answer(range(3), "yes")
    assert cedar.count(delegate="no") == ("yes" if counts else "no")


def test_no_lead_counts_after_a_decision(tmp_path):
    cedar = Cedar(7, is_approval=True)
    cedar.answer(range(3), "yes")
    with open_service(tmp_path, cedar.world, cedar.top) as service:
        assert count_in(service, cedar.council.id, cedar.valley.id, cedar.question)
        cedar.answer(range(3, 7), "yes")
        service.submit_at_once(cedar.world.said)
        assert not count_in(service, cedar.council.id, cedar.valley.id, cedar.question)


@pytest.mark.trio
@pytest.mark.parametrize(("kind", "counts"), [("text", True), ("charter", False)])
async def test_relays_tell_a_commune_three_tiers_down_whether_its_lead_counts(tmp_path, kind, counts):
    with default_rules(LEAD_RULES):
        tower = AskingTower(tmp_path, kind, height=4)
    await tower.pass_down(2)
    await tower.pass_down(1)
    commune, district, _, top = (tier.id for tier in tower.tiers)
    async with tower.open_node(0, 1) as service:
        assert count_in(service, commune, district, tower.ballots[1]) == counts
        await tower.send_logs(service, 2, 3)
        found = find_lead_ballot(
            service, service.councils[commune], service.councils[top].box.ballots[tower.ballots[3]]
        )
        assert (found and found.id) == (tower.ballots[1] if counts else None)


@pytest.mark.trio
async def test_a_relay_under_older_rules_has_no_mark(tmp_path):
    with default_rules(OLD_RULES):
        tower = AskingTower(tmp_path, height=3)
    await tower.pass_down(1)
    async with tower.open_node(1, 2) as service:
        assert not has_lead_mark(service, tower.get_ballot(1))


@pytest.mark.trio
@pytest.mark.parametrize(("kind", "is_marked"), [("text", False), ("charter", True)])
async def test_a_false_mark_is_declined_and_misleads_no_one_who_has_the_log_above(tmp_path, kind, is_marked):
    with default_rules(LEAD_RULES):
        tower = AskingTower(tmp_path, kind, height=3)
    words = await tower.pass_down(1, keep=False)
    true = tower.forge(1, *words, marks=() if is_marked else (LEAD_MARK,))
    false = tower.forge(1, *words, marks=(LEAD_MARK,) if is_marked else ())
    async with tower.open_node(1, 2, 0) as service:
        assert [check_relay(service, one) for one in (true, false)] == [True, False]
        assert count_in(service, tower.tiers[0].id, false.council, false.id) == (kind == "text")
