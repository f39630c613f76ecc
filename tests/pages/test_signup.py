"""Members offer places, sign up without a connection, and move up from the waiting list."""

from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import expect

from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers
from tests.pages.test_quick_questions import open_item, press_button


@pytest.mark.long
def test_signup_without_a_connection_joins_the_waiting_list_and_moves_up(phones: Phones, hall: RunningHall) -> None:
    ada, ben, cleo = phones.of(ADA), phones.of(BEN, fresh=True), phones.of(CLEO)
    ada.goto(f"{hall.path}/signup/new")
    ada.get_by_label("What is it?").fill("Trip to the lake")
    ada.get_by_label("Which day?").fill((datetime.now(UTC) + timedelta(days=9)).date().isoformat())
    ada.get_by_label("How many places?").fill("1")
    assert find_barriers(ada) == []
    press_button(ada, "Offer the places")
    expect(ada.get_by_role("heading", name="Trip to the lake")).to_be_visible()
    ben.goto(hall.path)
    card = open_item(ben, "Trip to the lake")
    expect(card.get_by_role("button", name="Sign up")).to_be_enabled()
    ben.context.set_offline(True)
    card.get_by_role("button", name="Sign up").click()
    expect(card.get_by_text("Saved on this phone.")).to_be_visible()
    cleo.goto(ada.url)
    press_button(cleo, "Sign up")
    expect(cleo.get_by_text("You have a place.")).to_be_visible()
    ben.context.set_offline(False)
    ben.goto(ada.url)
    expect(ben.get_by_text("You are number 1 on the waiting list.")).to_be_visible()
    press_button(ben, "Keep waiting")
    expect(ben.get_by_role("button", name="Keep waiting")).to_have_count(0)
    press_button(cleo, "Give up my place")
    expect(ben.get_by_text("You have a place.")).to_be_visible()
    ben.goto(hall.path)
    card = open_item(ben, "Trip to the lake")
    expect(card).to_contain_text("You have moved up")
    card.get_by_role("button", name="Give up my place").click()
    expect(ada.get_by_text("Places taken: 0 of 1")).to_be_visible()
    assert find_barriers(ada) == []
    ada.get_by_text("Close the list, or cancel").click()
    press_button(ada, "Cancel for everyone")
    expect(cleo.get_by_text("This is cancelled.")).to_be_visible()
