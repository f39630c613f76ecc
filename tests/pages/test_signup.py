"""Members offer places, sign up without a connection, and move up from the waiting list."""

from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import expect

from tests.pages.halls import Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.other_councils import BEA, TIM, YAN
from tests.pages.test_quick_questions import open_item, press_button


@pytest.mark.long
def test_signup_without_a_connection_joins_the_waiting_list_and_moves_up(phones: Phones, hall: RunningHall) -> None:
    # Few items are pending in this council. Only the first ten can be answered on the Now page.
    lane = hall.place(hall.others["Birch Lane"])
    bea = phones.of(BEA, council="Birch Lane")
    bea.goto(f"{lane}/signup/new")
    bea.get_by_label("What is it?").fill("Trip to the lake")
    bea.get_by_label("Which day?").fill((datetime.now(UTC) + timedelta(days=9)).date().isoformat())
    bea.get_by_label("How many places?").fill("1")
    press_button(bea, "Offer the places")
    expect(bea.get_by_role("heading", name="Trip to the lake")).to_be_visible()
    tim = phones.of(TIM, council="Birch Lane", fresh=True)
    card = open_item(tim, "Trip to the lake")
    expect(card.get_by_role("button", name="Sign up")).to_be_enabled()
    tim.context.set_offline(True)
    card.get_by_role("button", name="Sign up").click()
    expect(card.get_by_text("Saved on this phone.")).to_be_visible()
    yan = phones.of(YAN, council="Birch Lane")
    yan.goto(bea.url)
    press_button(yan, "Sign up")
    expect(yan.get_by_text("You have a place.")).to_be_visible()
    tim.context.set_offline(False)
    tim.goto(bea.url)
    expect(tim.get_by_text("You are number 1 on the waiting list.")).to_be_visible()
    press_button(tim, "Keep waiting")
    expect(tim.get_by_role("button", name="Keep waiting")).to_have_count(0)
    press_button(yan, "Give up my place")
    expect(tim.get_by_text("You have a place.")).to_be_visible()
    tim.goto(lane)
    card = open_item(tim, "Trip to the lake")
    expect(card).to_contain_text("You have moved up")
    card.get_by_role("button", name="Give up my place").click()
    expect(bea.get_by_text("Places taken: 0 of 1")).to_be_visible()
    assert find_barriers(bea) == []
    put_phone_away(tim)
    bea.get_by_text("Close the list, or cancel").click()
    press_button(bea, "Cancel for everyone")
    expect(yan.get_by_text("This is cancelled.")).to_be_visible()
