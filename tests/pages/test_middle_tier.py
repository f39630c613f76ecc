"""In a browser, a district answers the region's vote, and an idea passes through it."""

import time

import pytest
import trio
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import open_planned_ballot, sign, sign_motion
from tests.life.tiers.district_answers import FERRY, open_vote
from tests.life.tiers.region import DELEGATES_PASS_ON, open_region
from tests.pages.halls import find_barriers, open_pending_item, put_phone_away
from tests.pages.valleys import press_button, run_hall
from tests.support.councils.real_charters import DAY, build_adoption
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_keys import KEEP

pytestmark = [pytest.mark.long, pytest.mark.slow]


async def found_region(folder):
    async with open_region(folder, days=(36_500,) * 4, rules=DELEGATES_PASS_ON) as region:
        region.top.world.clock = time.time_ns() // 1_000_000 - 60_000
        top = region.top
        author = top.list_acting()[0]
        vote = open_vote(top, 14)
        words = ("Boat licences", "Every boat needs a licence for 20 euros a year.")
        text = sign(top, author, "proposal.open", {"title": 0, "text": 1}, texts=words)
        sign_motion(top, top.list_acting(), build_adoption(text), text)
        terms = {
            "title": 0,
            "question": {
                "rule": "schulze-winning/1",
                "options": ["North", "South", "no one"],
                "settings": {"status_quo": 2},
            },
            "effect": {"kind": "elect", "office": "Bailiff", "candidates": [*(one.seat for one in top.below), None]},
            "deadline": region.now + 14 * DAY,
        }
        election = open_planned_ballot(top, author, terms, {"needs": [], "texts": ["Who is the bailiff?"]})
        await region.wait()
        return region, (vote, text, election)


def check_one_screen(phone, address):
    phone.set_viewport_size({"width": 360, "height": 740})
    phone.goto(address)
    expect(phone.locator("#our-answer button.do").last).to_be_in_viewport(ratio=1)


def answer(phone, choice, card=FERRY, fold=None):
    open_pending_item(phone, card)
    if fold:
        phone.get_by_text(fold).click()
    expect(phone.get_by_role("heading", name=FERRY)).to_be_visible()
    phone.get_by_role("radio", name=choice, exact=True).check()
    assert not fold or find_barriers(phone) == []  # The page is fullest when an answer is changed.
    press_button(phone, "Send")
    expect(phone.locator("#wishes")).to_contain_text(f"Your answer: {choice}")
    expect(phone.locator("#signed")).to_contain_text(f"Answer “{choice}” to")
    expect(phone.locator("#signed")).not_to_contain_text("Do we give this answer")


@covered_by(
    "tests/life/test_middle_tier.py::test_a_choice_among_options_is_called_advice_and_members_hear_if_it_is_not_followed",
    "tests/life/test_middle_tier.py::test_communes_overrule_their_delegates",
    "tests/life/test_middle_tier.py::test_an_idea_for_the_region_asks_each_delegate_once",
    "tests/pages/test_passed_questions.py::test_delegate_and_member_answer_a_vote_whose_log_the_hall_lacks",
    "tests/pages/test_upward_proposals.py::test_the_delegates_phone_copies_only_the_signed_bytes",
)
def test_questions_and_ideas_pass_through_a_district(browser, tmp_path, real_time_moot):
    region, questions = trio.run(found_region, tmp_path)
    mill, top = region.communes[0], region.top
    north, (delegate, member, third) = mill.above, mill.people
    with run_hall(tmp_path, real_time_moot, browser, mill.world, north.world, top.world) as hall:
        hall.phones.copies = 0

        def list_effects(tier, kind):
            motions = hall.hall.client.get(f"/v1/councils/{tier.id}/motions", list)
            return [one["effect"] for one in motions if one["kind"] == kind and one["state"] == "open"]

        phone = hall.of(member)
        for id in questions:
            check_one_screen(phone, f"{hall.phones.url}/c/{mill.id}/question/{format_operation_id(id)}")
        for who in (member, third):
            answer(phone := hall.of(who), "No")
            put_phone_away(phone)
        phone = hall.of(delegate)
        for tier in (north, top):
            phone.evaluate(KEEP, [f"above {tier.id}", list(delegate.device_seed(tier.get_device(delegate)))])
        answer(phone, "Yes")
        expect(
            hall.of(delegate).locator("[data-item]", has_text="Riverland asks us").filter(has_text=FERRY)
        ).to_have_count(0)
        put_phone_away(phone)
        phone = hall.of(member)
        open_pending_item(phone, "not following our answer")
        assert find_barriers(phone) == []
        press_button(phone, "Insist on our answer")
        expect(phone.locator("#wishes")).to_contain_text("You insist on it.")
        for told in (instructions := list_effects(mill, "instruct")):
            path = f"/v1/councils/{north.id}/ballots/{format_operation_id(bytes.fromhex(told['ballot']))}"
            ballot = hall.hall.client.get(path, dict)
            cast = next(one["cast"]["choice"] for one in ballot["votes"] if one["cast"])
            assert cast == ballot["effect"]["split"][0][2] != told["split"][0][2]
        assert (len(instructions), list_effects(north, "instruct")) == (2, [])
        put_phone_away(phone)
        answer(other := hall.open(third), "Abstain", "not following our answer", "Change my answer")
        other.close()

        phone.goto(f"{hall.phones.url}/c/{mill.id}/new?what=proposal")
        phone.locator("#title").fill("One night tariff")
        phone.locator("#text").fill("The same price everywhere.")
        phone.get_by_role("button", name="Preview").last.click()
        press_button(phone, "Propose to Riverland")
        expect(phone.locator("#upward")).to_contain_text("Not yet taken up")
        other = hall.of(delegate)
        open_pending_item(other, "take this up to Riverland")
        assert find_barriers(other) == []
        press_button(other, "Take it up")
        expect(phone.locator("#upward")).to_contain_text("Taken up to Riverland, word for word")
        assert [len(list_effects(tier, "adopt")) for tier in (north, top)] == [0, 1]
