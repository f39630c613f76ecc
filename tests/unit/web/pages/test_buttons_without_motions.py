"""Buttons that name no motion sign none that their page did not show."""

import re

import pytest

from folkmoot.views.messages.federation.applicant_codes import compute_pool_code, find_application_code
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.federations import build_mandate
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, DAY, Commune

pytestmark = pytest.mark.trio


async def test_letting_a_commune_in_signs_the_application_whose_code_was_shown(tmp_path):
    us = Commune()
    real, forged = us.apply_twice()
    async with open_pages(tmp_path, us) as pages:
        child, seen = re.findall(r'data-child="(\w+)" data-seen="(\w+)"', await pages.page(BEN, "/communes"))[0]
        assert (await pages.press(BEN, f"/communes/{child}", {"seen": seen}))[1]["application"] == format_operation_id(
            real
        )
        motion = us.move(CLEO, {"kind": "seat", "application": forged}, (forged,))
        await pages.hears()
        assert (await pages.press(BEN, f"/communes/{child}", {}))[1]["rule"] == "form-outdated"
        _, grant = await pages.press(BEN, f"/communes/{child}", {"seen": seen})
        assert (grant["motions"], grant["moves"]) == ([], False)
        _, grant = await pages.press(BEN, f"/communes/{child}", {"seen": " ".join(grant["unseen"])})
        assert grant["motions"] == [format_operation_id(motion)]


async def test_an_answer_on_a_page_signs_no_reason_that_came_later(tmp_path):
    us = Commune()
    ballot = us.be_asked()
    async with open_pages(tmp_path, us) as pages:
        await pages.node.service.submit([one.encode() for one in us.parent.said])
        await pages.page(BEN, f"/question/{format_operation_id(ballot)}")
        answer = {"kind": "instruct", "parent": us.parent.council.id, "ballot": ballot, "split": [[1, 1, "no"]]}
        motion = us.move(CLEO, answer | {"why": "We will pay no more dues."})
        await pages.hears()
        _, plan = await pages.press(
            BEN, f"/asked/{format_operation_id(ballot)}", {"choice": "no", "why": "It is too dear."}
        )
        assert format_operation_id(motion) not in plan["assent"]
        page = await pages.page(BEN, f"/question/{format_operation_id(ballot)}")
        assert "We will pay no more dues." in page
        for seen in (" ".join(plan["unseen"]), re.findall(r'data-seen="(\w+)"', page)[0]):
            _, again = await pages.press(BEN, f"/asked/{format_operation_id(ballot)}", {"choice": "no", "seen": seen})
            assert again["assent"] == [format_operation_id(motion)]


async def test_asking_for_another_year_does_not_sign_a_term_that_ends_tomorrow(tmp_path):
    us = Commune()
    us.decide(us.term(BEN, ADA, days=10))
    async with open_pages(tmp_path, us) as pages:
        _, wanted = await pages.press(BEN, path := f"/renewal/{format_operation_id(us.parent.council.id)}", {})
        until = us.clock + DAY
        since = until - (wanted["until"] - wanted["since"])
        motion = us.move(CLEO, build_mandate(us, us.parent, BEN, ADA, since=since, until=until))
        await pages.hears()
        assert format_operation_id(motion) not in (await pages.press(BEN, path, {}))[1]["motion"]["assent"]


async def test_an_application_with_two_histories_has_the_code_of_the_one_that_gets_the_seat():
    us = Commune()
    ids = us.apply_twice()
    state = us.council.pending()
    both = CarriedEpochPool({**state.carried[ids[0]].links, **state.carried[ids[1]].links})
    codes = [compute_pool_code(both, find_applicant(state, id), us.council.id) for id in ids]
    assert codes == [find_application_code(us.council, id) for id in ids]
    assert codes[0] != codes[1]
