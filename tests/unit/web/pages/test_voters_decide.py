"""Tests of the choice *Those who vote decide*: where it is offered, and that its stated price is true."""

import re

import pytest

from folkmoot.client.charters import DEFAULT_PARTS
from folkmoot.engine.councils.voters_decide import build_voters_terms, let_voters_decide
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.views.messages.motions.charter_prices import describe_prices, list_charter_warnings
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members, membership, remove
from tests.support.councils.real_charters import EarlyWitness
from tests.support.councils.small_councils import default_rules, small_charter
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, found_federation, found_named_commune
from tests.support.federations.leads import WITHOUT_LEADS
from tests.support.pages.page_client import open_pages
from tests.support.pages.rule_forms import read_proposed
from tests.unit.web.pages.test_asked import DAY, address, open_hall
from tests.unit.web.pages.test_question import hear
from tests.vectors.council_histories import cast_in_ballot, run_tellers

OFFER, TAKEOVER = "/rules?voters=decide", "This ends the guarantee"


def found_twelve(**terms):
    return found_with_members(*(f"Member {number}" for number in range(11)), **terms)


def test_prices_are_in_the_councils_numbers():
    older = describe_prices(small_charter(rules=[WITHOUT_LEADS]), 30, TERMINAL_LANGUAGE)
    assert re.search("15 of 30 take part.* 16 of us must agree", older.kept)
    kept, chosen = describe_prices(small_charter(), 30, TERMINAL_LANGUAGE)
    assert kept.endswith("15 of 30 take part.")
    assert re.search("only 6 of 30 vote.* 16 of us can remove.*four days.$", chosen)
    limited = small_charter(mandates=DEFAULT_PARTS["mandates"])
    _, recall = list_charter_warnings(limited.data(), let_voters_decide(limited.data()), 30, TERMINAL_LANGUAGE)
    assert "recall our delegate can be shorter" in recall
    assert describe_prices(limited, 30, TERMINAL_LANGUAGE).chosen.endswith(recall)


@pytest.mark.parametrize(
    ("members", "terms"),
    [(11, {}), (12, build_voters_terms()), (12, {"rules": ["folkmoot/6"]}), (12, {"endorsement": MORE_THAN_HALF})],
)
def test_choice_is_not_offered_to_everyone(members, terms):
    assert describe_prices(small_charter(**terms), members, TERMINAL_LANGUAGE) is None


@pytest.mark.parametrize(
    ("before", "after", "warns"),
    [
        (["more_than", 1, 2], ["at_least", 1, 2], True),
        (["at_least", 1, 3], ["at_least", 1, 4], True),
        (["at_least", 1, 4], ["at_least", 1, 4], False),
        (["at_least", 2, 3], ["more_than", 1, 2], False),
        (["more_than", 1, 2], "nonsense", False),
    ],
)
def test_only_lowering_admissions_to_a_minority_warns(before, after, warns):
    old = small_charter(thresholds={"admission": before}).data()
    new = {**old, "thresholds": {**old["thresholds"], "admission": after}}
    assert bool(list_charter_warnings(old, new, 12, TERMINAL_LANGUAGE)) is warns


@pytest.mark.trio
@pytest.mark.slow
async def test_everyone_sees_the_price_before_agreeing(tmp_path):
    world, people = found_twelve()
    ada, old = people[0], world.council.charter
    async with open_pages(tmp_path, world) as hall:
        assert "We could let those who vote decide" in await hall.page(ada, "/rules")
        for path in ("/rules", "/together"):
            assert OFFER in await hall.page(ada, path)
        for path, price in (("/rules?admission=at_least-1-4", TAKEOVER), (OFFER, "If only 3 of 12 vote")):
            preview = await hall.page(ada, path)
            motion = world.move(ada, read_proposed(preview))
            await hall.hears()
            assert price in preview
            assert 'data-act="agree"' not in await hall.page(people[1])
            assert price in await hall.page(people[1], f"/m/{format_operation_id(motion)}")
        assert f"/m/{format_operation_id(motion)}" in await hall.page(people[1], "/rules")
        for who in people[1:8]:
            world.assent(who, motion)
        world.epoch()
        await hall.hears()
        assert world.council.charter.data() == let_voters_decide(old.data())
        assert "What if few of us take part?" not in await hall.page(ada, "/rules")


@pytest.mark.trio
@pytest.mark.slow
@pytest.mark.parametrize("answers", [{}, {0: "no"}])
async def test_choice_is_offered_after_a_missed_answer(tmp_path, answers):
    mill = found_named_commune("Mill", 12)
    with default_rules(WITHOUT_LEADS):
        valley = found_federation(mill)
    proposal = valley.world.proposal(valley.people[0], "A toll")
    valley.decide({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    ballot = valley.ask(proposal, deadline=valley.world.clock + DAY)
    async with open_hall(tmp_path, mill, valley) as hall:
        assert OFFER not in await hall.page(mill.people[1], address(ballot))
        valley.hear(ballot, answers)
        await hear(hall, mill, valley)
        assert (OFFER in await hall.page(mill.people[1], address(ballot))) == (not answers)


@pytest.mark.trio
@pytest.mark.slow
async def test_choice_is_not_offered_once_too_few_are_left_to_make_it(tmp_path):
    world, people = found_twelve()
    world.clock += 400 * DAY
    for who in people[:7]:
        world.proposal(who, f"An idea of {who.name}")
    async with open_pages(tmp_path, world) as hall:
        assert OFFER not in await hall.page(people[0], "/together")


@pytest.mark.parametrize("signers", [6, 7])
def test_seven_of_twelve_expel_someone(signers):
    world, people = found_twelve(**build_voters_terms())
    motion = remove(world, people[-1], *people[:signers])
    assert world.council.count(world.council.pending().motions[motion]).met is (signers == 7)


@pytest.mark.parametrize(("voters", "hours", "wins"), [(3, 97, True), (2, 97, False), (3, 95, False)])
def test_three_of_twelve_fill_an_office_in_four_days(voters, hours, wins):
    world, people = found_twelve(**build_voters_terms())
    tellers, lasts = [TellerTasks(world.council, world.teller.seed, EarlyWitness())], hours * DAY // 24
    effect = {"kind": "office", "office": "treasurer", "members": [membership(world, people[0])]}
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    body |= {"deadline": world.clock + lasts, "effect": effect}
    ballot = world.say(people[0], "ballot.open", body, texts=("Ada as treasurer?",))
    run_tellers(world, tellers, 0)
    for who in people[:voters]:
        cast_in_ballot(world, ballot, who, "yes")
    run_tellers(world, tellers, lasts)
    world.epoch()
    assert ("treasurer" in world.council.head.offices) is wins
