"""In a browser, one answer instructs a commune's seats in its district and in the region."""

import time

import pytest
import trio
from playwright.sync_api import expect

from tests.life.tiers.district_answers import FERRY, open_vote
from tests.life.tiers.passed_votes import open_answer_ballots
from tests.life.tiers.region import open_region
from tests.life.tiers.test_two_seats import seat_in_region
from tests.pages.halls import open_pending_item
from tests.pages.valleys import press_button, run_hall
from tests.support.harness.repetitions import covered_by

pytestmark = [pytest.mark.long, pytest.mark.slow]


async def found_region(folder):
    async with open_region(folder, days=(36_500,) * 4) as region:
        await seat_in_region(region, region.communes[1])
        region.top.world.clock = time.time_ns() // 1_000_000 - 60_000
        open_vote(region.top, 14)
        await open_answer_ballots(region)
        return region


@covered_by(
    "tests/life/tiers/test_two_seats.py::test_one_answer_instructs_both_seats_and_a_late_one_the_communes_own",
    "tests/pages/test_passed_questions.py::test_delegate_and_member_answer_a_vote_whose_log_the_hall_lacks",
)
def test_a_phone_signs_the_answer_for_both_seats(browser, tmp_path, real_time_moot):
    region = trio.run(found_region, tmp_path)
    barn = region.communes[1]
    with run_hall(tmp_path, real_time_moot, browser, barn.world, barn.above.world, region.top.world) as hall:
        hall.phones.copies = 0
        phone = hall.of(barn.people[1])
        open_pending_item(phone, FERRY)
        expect(phone.locator("#our-answer")).to_contain_text("You give the same answer for both.")
        phone.get_by_role("radio", name="No", exact=True).check()
        press_button(phone, "Send")
        expect(phone.locator("#wishes")).to_contain_text("Your answer: No")
        motions = hall.hall.client.get(f"/v1/councils/{barn.id}/motions", list)
        told = [one["effect"] for one in motions if one["kind"] == "instruct" and one["state"] == "open"]
        assert {one["parent"]: one["split"] for one in told} == {
            tier.council.id.hex(): [[1, 1, "no"]] for tier in barn.list_above()
        }
