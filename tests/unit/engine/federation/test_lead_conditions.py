"""A commune's node tells whether a lead would count, also if it has no log above its parent's."""

from contextlib import closing, contextmanager

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.relayed_leads import LEAD_MARK, has_lead_mark
from folkmoot.engine.federation.lead_conditions import does_lead_count, find_lead_ballot
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.relayed_questions import check_relay
from folkmoot.views.queries.federation.answer_ballots import needs_answer_ballot
from tests.support.councils.small_councils import default_rules
from tests.support.federations.leads import (
    LEAD_RULES,
    Cedar,
    answer,
    build_answer,
    federate,
    found_commune,
    hear_answers,
)
from tests.support.federations.relaying_towers import AskingTower
from tests.support.federations.towers import DAY

OLD_RULES = "folkmoot/8"


@contextmanager
def open_service(folder, *worlds):
    with closing(Store(folder / "node.db")) as store:
        service = CouncilService(store, lambda: worlds[0].clock, worlds[0].teller.node, worlds[0].teller.key)
        service.submit_at_once([one for world in worlds for one in world.said])
        yield service


def count_in(service, home, council, ballot):
    return does_lead_count(service, service.councils[home], service.councils[council].ballot_box.ballots[ballot])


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


def test_no_lead_counts_on_a_returned_text_until_it_is_adopted_anew(tmp_path):
    commune = found_commune("Cedar", 7)
    valley = federate(commune)
    proposal, text = valley.adopt()
    first = valley.ask(text)
    valley.count(first)
    second = valley.ask(text)
    with open_service(tmp_path, commune.world, valley.world) as service:
        assert [count_in(service, commune.id, valley.id, one) for one in (first, second)] == [True, False]
        assert hear_answers(valley, second, [3]) == "returned"
        third = valley.ask(valley.adopt(proposal)[1])
        service.submit_at_once(valley.world.said)
        assert [count_in(service, commune.id, valley.id, one) for one in (second, third)] == [False, True]


@pytest.mark.parametrize(("yeses", "outcome"), [(0, "returned"), (3, "in-force")])
def test_no_lead_counts_in_a_second_relay(tmp_path, yeses, outcome):
    commune = found_commune("Cedar", 7)
    valley = federate(commune)
    top = federate(valley, name="Region")
    _, text = top.adopt()
    ballot = top.ask(text)
    first = valley.ask(text, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
    hear_answers(valley, first, [yeses])
    second = valley.ask(text, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
    with open_service(tmp_path, commune.world, valley.world, top.world) as service:
        assert [count_in(service, commune.id, valley.id, one) for one in (first, second)] == [True, False]
    answer(commune, range(3), build_answer(valley, second, "no" if yeses else "yes"))
    hear_answers(valley, second, [0])
    top.bring(0)
    top.tells(0, ballot)
    top.count(ballot)
    assert top.came_of(ballot)["kind"] == outcome


def test_an_answer_on_a_returned_text_opens_a_ballot(tmp_path):
    commune = found_commune("Cedar", 7, ballots={"quorum": ["at_least", 1, 5]})
    valley = federate(commune)
    _, text = valley.adopt()
    valley.count(valley.ask(text))
    ballots = [valley.ask(one, deadline=valley.world.clock + 7 * DAY) for one in (valley.adopt()[1], text)]
    with open_service(tmp_path, commune.world, valley.world) as service:
        above = [service.councils[valley.id].ballot_box.ballots[one] for one in ballots]
        assert [needs_answer_ballot(service, service.councils[commune.id], one, []) for one in above] == [False, True]


@pytest.mark.trio
async def test_a_relay_of_a_returned_text_has_no_mark(tmp_path):
    with default_rules(LEAD_RULES):
        tower = AskingTower(tmp_path, height=3)
    commune, district, top = tower.tiers
    assert top.hear(tower.ballots[2], {})["kind"] == "returned"
    tower.ballots[2] = top.ask(tower.subject, deadline=top.world.clock + 27 * DAY)
    await tower.pass_down(1)
    async with tower.open_node(0, 1) as service:
        assert not count_in(service, commune.id, district.id, tower.ballots[1])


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
            service, service.councils[commune], service.councils[top].ballot_box.ballots[tower.ballots[3]]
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
