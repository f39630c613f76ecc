"""One press on a phone withdraws a member's agreements to a person who has asked to join twice."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.valleys import press_button, run_hall
from tests.support.councils.small_councils import Person
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune

pytestmark = [pytest.mark.long, pytest.mark.slow]


def test_a_member_withdraws_from_both_requests_of_one_person(browser, tmp_path, real_time_moot):
    world = Commune("Dan", "Eve")
    for inviter in (ADA, CLEO):
        request = world.request(world.invite(inviter), Person("Lea"), named=True)
        world.assent(BEN, world.move(inviter, {"kind": "admit", "request": request}, (request,)))
    with run_hall(tmp_path, real_time_moot, browser, world) as hall:
        hall.phones.copies = 0
        phone = hall.of(BEN)
        phone.goto(f"{hall.phones.url}/c/{format_operation_id(world.council.id)}/m/{format_operation_id(request)}")
        press_button(phone, "Withdraw my agreement")
        expect(phone.get_by_text("1 of 5 agree")).to_be_visible()
        expect(phone.locator("form[data-act=agree]")).to_be_visible()
