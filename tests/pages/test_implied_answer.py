"""In a browser, a yes to the delegates' answer is the member's own too, and the form offers no short vote."""

import time

import pytest
import trio
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import sign_motion
from tests.life.tiers.passed_votes import propose_no
from tests.life.tiers.region import build_instruction, open_region
from tests.pages.valleys import press_button, run_hall
from tests.support.pages.phone_keys import KEEP

pytestmark = [pytest.mark.long, pytest.mark.slow]


async def found_region(folder):
    async with open_region(folder, days=(36_500,) * 4) as region:
        region.top.world.clock = time.time_ns() // 1_000_000 - 60_000
        vote, asking = await propose_no(region)
        mill = region.communes[0]
        sign_motion(mill, [mill.people[1]], build_instruction(mill.above, vote, "yes"))
        return region, vote, asking


def test_a_yes_replaces_the_members_answer_and_no_short_vote_is_offered(browser, tmp_path, real_time_moot):
    region, vote, asking = trio.run(found_region, tmp_path)
    mill = region.communes[0]
    top = region.top
    delegate, member, _ = mill.people
    with run_hall(tmp_path, real_time_moot, browser, mill.world, mill.above.world, top.world) as hall:
        hall.phones.copies = 0
        phone = hall.of(member)
        phone.goto(f"{hall.phones.url}/c/{mill.id}/question/{format_operation_id(asking)}")
        expect(phone.get_by_text("also becomes your own answer")).to_be_visible()
        press_button(phone, "Send “No”")
        expect(phone.locator("#signed")).to_contain_text("Answer “No” to “A ferry?” in Riverland")
        motions = hall.hall.client.get(f"/v1/councils/{mill.id}/motions", list)
        supported = [one["effect"] for one in motions if one["kind"] == "instruct" and one["yes"]]
        answers = {
            (one["ballot"], one["split"][0][2]) for one in supported if one["ballot"] in (vote.hex(), asking.hex())
        }
        assert answers == {(vote.hex(), "no"), (asking.hex(), "yes")}

        phone = hall.of(delegate)
        for tier in (mill.above, top):
            phone.evaluate(KEEP, [f"above {tier.id}", list(delegate.device_seed(tier.get_device(delegate)))])
        phone.goto(f"{hall.phones.url}/c/{top.id}/new")
        phone.get_by_label("Until when?").select_option(index=0)
        expect(phone.get_by_text("too soon for some of the communes")).to_be_hidden()
        expect(phone.get_by_text("or the communes may not be asked")).to_be_visible()
