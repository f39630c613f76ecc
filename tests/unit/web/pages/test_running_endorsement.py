"""Tests of what members and delegates read while the communes are answering."""

import re

import pytest

from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import wire
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.reviewed_federations import ReviewedFederation
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.fixture
def valley():
    return found_federation(*(found_named_commune(name, 2) for name in ("Mill", "Barn", "Quay")), name="Valley")


async def test_a_question_that_was_opened_twice_appears_once(valley, tmp_path):
    (proposal, version), mill = valley.adopt(), valley.below[0]
    ballots = [format_operation_id(id) for id in (valley.ask(version), valley.ask(version))]
    top, delegate = f"//c/{format_operation_id(valley.id)}", valley.people[0]
    async with open_pages(tmp_path, mill.world) as hall:
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        for topics in (await hall.page(mill.people[0], "/proposals"), await hall.page(delegate, f"{top}/proposals")):
            assert [id in topics for id in ballots] == [True, False]
        page = await hall.page(delegate, f"{top}/p/{format_operation_id(proposal)}")
        assert not re.search("Go to the vote|now it is decided", page)
        (address,) = re.findall('href="([^"]+)">What the councils say', page)
        assert "It takes 2." in await hall.page(delegate, "/" + address)


async def test_no_one_is_asked_again_while_our_answer_is_on_its_way(valley, tmp_path):
    ballot, mill = valley.ask(valley.adopt()[1]), valley.below[0]
    async with open_pages(tmp_path, mill.world) as hall:
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        assert "Needs a yes from enough communes" in await hall.page(mill.people[0])
        assert "of 6 people. It takes 4." in await hall.page(mill.people[0], f"/question/{format_operation_id(ballot)}")
        mill.decide({"kind": "instruct", "parent": valley.id, "ballot": ballot, "split": [[1, 1, "yes"]]})
        await hall.node.service.submit([wire(one) for one in mill.world.said])
        assert "Needs a yes from enough communes" not in await hall.page(mill.people[0])


async def test_the_page_says_why_enough_agreement_has_to_wait(valley, tmp_path):
    ballot, mill = valley.ask(valley.adopt()[1]), valley.below[0]
    async with open_pages(tmp_path, mill.world) as hall:
        for place, answer, waits in ((0, "yes", False), (1, "yes", True), (2, "no", True), (2, "abstain", False)):
            valley.answer(place, ballot, answer)
            await hall.node.service.submit([wire(one) for one in (*mill.world.said, *valley.world.said)])
            page = await hall.page(mill.people[0], f"/question/{format_operation_id(ballot)}")
            assert ("That is enough so far." in page) == waits


async def test_a_reviewer_has_a_part_in_new_rules_but_not_in_a_question_about_a_seat(tmp_path):
    top = ReviewedFederation().top
    mill, subject = top.below[0], top.decide({"kind": "suspend", "seat": top.seats[1], "suspended": True})["subject"]
    ballot = top.ask(subject)
    async with open_pages(tmp_path, mill.world) as hall:
        service = hall.node.service
        await service.submit([wire(one) for one in top.world.said])
        assert "Needs a yes from enough communes" in await hall.page(mill.people[0])
        assert "It takes 2" in await hall.page(mill.people[0], f"/question/{format_operation_id(ballot)}")
        top.count(ballot)
        top.decide(top.build_charter_change(purpose="A ferry"))
        await service.submit([wire(one) for one in top.world.said])
        council = service.councils[top.id]
        assert get_endorsement(service, council, subject).review is None
        assert get_endorsement(service, council, council.head.amendment.charter.digest()).review.state == "waiting"
