"""The question's page and "Now" in each state of a tally, for members and for delegates."""

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.page_client import plain_page_text
from tests.support.pages.tally_pages import ROOFERS, Region, open_region_pages
from tests.support.pages.tier_pages import get_path, list_forms

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def list_answer_forms(region, tier, place):
    return list_forms(await region.fetch(tier.people[place], tier, region.question), "tell")


@pytest.mark.parametrize(("name", "federation"), [("barn", "Region"), ("mill", "District")])
async def test_a_member_reads_the_terms_answers_once_and_learns_whether_she_is_in_the_tally(tmp_path, name, federation):
    region = Region()
    commune = getattr(region, name)
    ballot = region.tree.ask(ROOFERS)
    id = format_operation_id(ballot)
    async with open_region_pages(tmp_path, region):
        before_form = (await region.read(commune, 1)).partition("Tick everything")[0]
        assert "If at least 3 of us answer by" in before_form
        assert f"our vote in {federation} is shared equally among our answers" in before_form
        assert f"{federation} gets all our answers together, without names." in before_form
        assert id in await region.fetch(commune.people[1], commune, "")
        (form,) = await list_answer_forms(region, commune, 1)
        assert (form["ballot"], form["parents"]) == (id, format_operation_id(commune.parent.id))
        request = {"choice": [0], "parent": form["parents"]}
        _, plan = await region.hall.press(commune.people[1], f"{get_path(commune)}/asked/{id}", request)
        assert (plan["effect"]["parent"], plan["effect"]["split"]) == (commune.parent.id.hex(), [[1, 1, [0]]])

        commune.answer(1, ballot, [0])
        commune.answer(2, ballot, [])
        commune.answer(3, ballot, [0, 1])
        page = await region.read(commune, 1)
        assert "Answers so far: 2. At least 3 are needed. Your answer: Adler" in page
        assert "counts as taking part" not in page
        assert region.question in await region.fetch(commune.people[1], commune, "/proposals")

        region.tree.close()
        assert "Too few of us answered in time" in await region.read(commune, 4)
        assert await list_answer_forms(region, commune, 4)
        commune.answer(4, ballot, [0, 1])
        assert "waiting for our counting computers" in await region.read(commune, 4)

        region.tree.work()
        commune.answer(5, ballot, [3])
        for place, words in ((1, "Yours is one of them."), (5, "Yours is not one"), (6, "None of them is yours.")):
            page = await region.read(commune, place)
            assert words in page
            assert "How many chose each Adler and Birk 2 Adler 1" in page
            assert "Dorn 1" not in page
            assert not any(word in page.lower() for word in ("leading", "decision", "advice", "answer now"))
            assert not await list_answer_forms(region, commune, place)
        request["choice"] = [2]
        status, refusal = await region.hall.press(commune.people[6], f"{get_path(commune)}/asked/{id}", request)
        assert (status, refusal["rule"]) == (400, "answer-closed")
        assert "came too late" in refusal["message"]

        region.tree.count()
        assert "Your answer: none yet" not in await region.read(commune, 1)


async def test_only_equal_answers_of_more_than_half_are_called_a_decision(tmp_path):
    region = Region()
    ballot = region.tree.ask(ROOFERS)
    async with open_region_pages(tmp_path, region):
        for place in range(3):
            region.mill.answer(place, ballot, [1])
        assert "We answered" not in await region.read(region.mill, 5)
        region.mill.answer(3, ballot, [1])
        page = await region.read(region.mill, 5)
        assert "We answered: Birk. That is a decision, so our vote is not shared." in page
        assert "shared equally" not in page


async def test_delegates_only_fill_in_for_their_members_and_see_no_lists_above(tmp_path):
    region = Region()
    ballot = region.tree.ask(ROOFERS)

    async def read_both():
        top = await region.fetch(region.barn.people[0], region.top, f"/b/{format_operation_id(ballot)}")
        middle = await region.fetch(region.mill.people[0], region.district, region.question)
        for page in (top, middle):
            assert " checked" not in page
            assert not any(
                word in plain_page_text(page).lower() for word in ("advice", "filled in", "leading", "cato and dorn")
            )
        return plain_page_text(top), middle

    async with open_region_pages(tmp_path, region):
        for commune in (region.mill, region.barn):
            for place in range(1, 4):
                commune.answer(place, ballot, [2, 3])
        top, middle = await read_both()
        assert "What you say as a delegate only counts if the answers in Barn do not." in top
        assert "<summary>What do you say as a delegate?" in middle
        assert list_forms(middle, "tell")[0]["parents"] == format_operation_id(region.top.id)
        region.tree.close()
        top, middle = await read_both()
        assert "These answers count for Barn." in top
        assert "These answers count for Mill." in middle


@pytest.mark.parametrize(
    ("terms", "older"), [({"rules": "folkmoot/9"}, "Mill"), ({"region": {"rules": "folkmoot/9"}}, "Region")]
)
async def test_under_older_rules_lists_are_advice_and_the_page_says_who_can_change_that(tmp_path, terms, older):
    region = Region(**terms)
    commune = region.mill if older == "Mill" else region.barn
    commune.answer(1, region.tree.ask(ROOFERS), [0])
    async with open_region_pages(tmp_path, region):
        page = await region.read(commune, 2)
        assert f"Under the older rules of {older}, answers that differ are only advice" in page
        assert "folkmoot/10" in page
        assert "shared equally" not in page
        assert await list_answer_forms(region, commune, 2)
