"""In a browser, a member's answer makes a lead, her change ends it, and a yes in her commune's ballot is an answer."""

import re
import time

import pytest
import trio
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import open_planned_ballot, sign_motion
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.region import build_instruction, open_region
from tests.pages.valleys import press_button, run_hall
from tests.support.councils.real_charters import DAY
from tests.support.harness.repetitions import covered_by

pytestmark = [pytest.mark.long, pytest.mark.slow]

TREES = ["Oak", "Ash", "Elm"]
# The teller leaves a minute between epochs that only record leads.
YES_LEADS = re.compile("“Yes” (is leading|will lead), with 3 of the 3 who take a side")


async def found_region(folder):
    """Return Mill, where two of seven have said yes to a vote in North, that vote, and Mill's ballot on a yes.

    The ids of a rating and of a ranking follow, in which the same two have answered.
    """
    async with open_region(folder, sizes=(7, 3, 3, 3), days=(36_500,) * 4) as region:
        region.top.world.clock = time.time_ns() // 1_000_000 - 60_000
        await region.sync()
        mill = region.communes[0]
        vote = open_vote(mill.above, 7)
        rating = open_vote(mill.above, 7, {"rule": "score/1", "options": TREES, "settings": {"best": 5}}, "Rate")
        ranking = open_vote(mill.above, 7, {"rule": "irv/1", "options": TREES}, "Rank")
        await region.sync()
        for question, choice in ((rating, [5, 0, 0]), (ranking, [[0], [1], [2]])):
            sign_motion(mill, mill.people[1:3], build_instruction(mill.above, question, choice))
        yes = build_instruction(mill.above, vote, "yes")
        sign_motion(mill, mill.people[1:3], yes)
        body = {
            "title": 0,
            "question": {"rule": "majority-simple/1"},
            "deadline": mill.world.clock + 3 * DAY,
            "effect": yes,
        }
        own = open_planned_ballot(mill, mill.people[1], body, {"needs": [], "texts": ["Shall we say yes?"]})
        return mill, *map(format_operation_id, (vote, own, rating, ranking))


@covered_by(
    "tests/unit/web/pages/test_lead_pages.py::test_the_sentence_has_its_variants",
    "tests/unit/web/pages/test_lead_pages.py::test_a_typed_list_leads_together_with_the_same_list_from_a_form",
    "tests/unit/web/pages/test_lead_pages.py::test_a_yes_is_an_answer_only_in_an_open_ballot_where_a_lead_counts",
    "tests/pages/test_implied_answer.py::test_a_yes_replaces_the_members_answer_and_no_short_vote_is_offered",
    "tests/pages/test_list_answers.py::test_a_ranking_from_two_tiers_up_is_signed_whole_for_the_own_federation",
)
def test_an_answer_takes_the_lead_and_can_be_changed(browser, tmp_path, real_time_moot):
    mill, vote, own, rating, ranking = trio.run(found_region, tmp_path)
    with run_hall(tmp_path, real_time_moot, browser, mill.world, mill.above.world) as hall:
        hall.phones.copies = 0
        phone = hall.of(mill.people[3])
        address = f"{hall.phones.url}/c/{mill.id}"
        standing = phone.locator("#standing")
        phone.goto(f"{address}/question/{vote}")
        expect(phone.get_by_text("If at least 3 of us give the same answer by")).to_be_visible()
        expect(standing).to_contain_text("No answer is leading yet")
        phone.locator("label.answer", has_text="Yes").click()
        press_button(phone, "Send")
        expect(standing).to_contain_text(YES_LEADS)

        phone.get_by_text("Change my answer").click()
        phone.locator("label.answer", has_text="No").click()
        press_button(phone, "Send")
        expect(standing).to_contain_text(re.compile("No answer is leading yet|no answer will lead"))
        expect(phone.locator("#wishes")).to_contain_text("Your answer: No")

        phone.goto(f"{address}/b/{own}")
        expect(phone.get_by_text("A yes also becomes your own answer")).to_be_visible()
        phone.locator("label.answer", has_text="Yes").click()
        with phone.expect_navigation():
            phone.locator(".send .do").click()
        phone.goto(f"{address}/question/{vote}")
        expect(standing).to_contain_text(YES_LEADS)

        equal_lists = phone.locator("#lists .duel span")  # The forms write a list as the other two have.
        phone.goto(f"{address}/question/{rating}")
        phone.locator("fieldset.mark", has_text="Oak").locator("label", has_text="5").click()
        press_button(phone, "Send")
        expect(equal_lists).to_have_text(["3"])

        phone.goto(f"{address}/question/{ranking}")
        for tree in TREES[:2]:
            phone.locator(".rest > li", has_text=tree).locator("button").click()
        press_button(phone, "Send")
        expect(equal_lists).to_have_text(["3"])
