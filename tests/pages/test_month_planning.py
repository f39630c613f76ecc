"""Test of a month of cooking on two phones: contributions, the rota, and the work done,
without typing anything twice.
"""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.features.month.schemas import MonthPlanAnswer
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.schemas import CouncilLine, MemberAnswer
from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import find_barriers, open_pending_item, put_phone_away
from tests.pages.signatures import repeat_vote, sign_assents, split_address
from tests.pages.test_pledge_rounds import QUICK, ROY, SUE, TED, wait_for_count
from tests.pages.valleys import Commune, follow_links, press_button, run_commune
from tests.pages.votes import expect_sent
from tests.support.councils.small_councils import Person
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

SMALL = {"width": 360, "height": 640}
COOKS = (ROY, SUE, TED)


def open_small_phone(farm: Commune, who: Person, path: str = "") -> Page:
    phone = farm.open(who, path)
    phone.set_viewport_size(SMALL)
    return phone


def get_plan(farm: Commune) -> MonthPlanAnswer:
    """Return the plan for the month's cooking, as the API of the council's node describes it."""
    client = farm.hall.client
    path = f"/v1/councils/{client.get('/v1/councils', list[CouncilLine])[0].council}"
    member = client.get(f"{path}/roll", list[MemberAnswer])[0].membership
    return client.get(f"{path}/month/{member}", MonthPlanAnswer)


def pledge_hours(phone: Page, *hours: int) -> None:
    """Answer the open question about how many hours each member can give with these hours."""
    for index, amount in enumerate(hours):
        phone.locator(".amounts input").nth(index).fill(str(amount))
    press_button(phone, "Vote")
    expect_sent(phone)


@covered_by(
    "tests/unit/features/test_month_pages.py::test_a_month_runs_from_a_list_of_tasks_to_confirmed_hours",
    "tests/pages/test_rota.py::test_rota_is_adopted_and_a_shift_is_handed_over",
    "tests/pages/test_pledge_answers.py::test_members_answer_with_three_amounts",
    "tests/pages/test_hours.py::test_help_counts_once_the_recipient_confirms_it",
)
def test_pledged_hours_become_a_rota_and_the_work_is_recorded(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    moot = warm_moot
    with use_clock(moot.clock), run_commune(tmp_path, moot, browser, "Hill Farm", *COOKS, durations=QUICK) as farm:
        farm.phones.copies = 0
        farm.hall.say(
            ROY, parse_operation_id(farm.find_council()), "rota.task", {"task": "Cooking", "days": list(range(7))}
        )
        roy = open_small_phone(farm, ROY, "/rota")
        follow_links(roy, "Plan a month")
        expect(roy.get_by_label("What shall we call it?")).to_have_value(re.compile("^Kitchen rota for "))
        month = "/" + roy.url.partition("/c/")[2].partition("/")[2]
        assert find_barriers(roy) == []
        needed = int(roy.get_by_label("How many hours do we need?").input_value())
        roy.get_by_label("Until when?").select_option("In ten minutes, while we are together")
        press_button(roy, "Ask everyone")
        expect(roy.get_by_role("group", name=f"Hours: We need {needed}.")).to_be_visible()

        part = -(-needed // 3)
        pledge_hours(roy, part)
        put_phone_away(roy)
        repeat_vote(farm.hall, *split_address(roy.url), [SUE, TED])
        wait_for_count(farm, moot, roy)
        open_pending_item(open_small_phone(farm, ROY), "One press creates the rota.")
        expect(roy.get_by_role("listitem").filter(has_text="Ted").first).to_contain_text(f"{part} hours")
        assert find_barriers(roy) == []
        press_button(roy, "Propose this rota")
        expect(roy.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
        sign_assents(farm.hall, *split_address(roy.url), [SUE])
        expect(roy.get_by_text("We decided this")).to_be_visible()
        put_phone_away(roy)

        moot.clock.reach(day_start(get_plan(farm).last) + 36 * 3_600_000)  # noon of the next day
        roy = open_small_phone(farm, ROY, month)
        expect(roy.get_by_role("heading", name="What you did")).to_be_visible()
        assert find_barriers(roy) == []
        drafts = roy.get_by_role("button", name="Record it: Cooking")
        first, count = drafts.first.get_attribute("aria-label") or "", drafts.count()
        drafts.first.click()
        expect(roy.get_by_role("button", name=first, exact=True)).to_have_count(0)
        expect(drafts).to_have_count(count - 1)
        put_phone_away(roy)

        sue = open_small_phone(farm, SUE, month)
        expect(sue.get_by_text("Roy did this for all of us: 2 hours.")).to_be_visible()
        assert find_barriers(sue) == []
        press_button(sue, "Yes: Roy did this for all of us: 2 hours.")
        expect(sue.get_by_text(f"2 hours of {needed} hours recorded.")).to_be_visible()
