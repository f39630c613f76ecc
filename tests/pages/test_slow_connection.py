"""Tests of the pages on a slow connection: what a phone shows while it waits for the council's web server."""

import time

import pytest
from playwright.sync_api import Route, expect

from tests.pages.halls import BEN, Phones, RunningHall, unfold


@pytest.mark.slow
def test_member_sees_a_waiting_message_while_the_session_is_renewed(phones: Phones, hall: RunningHall) -> None:
    ben = phones.of(BEN, fresh=True)
    ben.context.clear_cookies()  # the session has ended
    held: list[Route] = []
    ben.route("**/session", lambda route: held.append(route))  # Playwright accepts no built-in functions
    with ben.expect_request("**/session"):
        ben.goto(hall.url, wait_until="load")
    expect(ben.get_by_text("One moment. This page will open by itself.")).to_be_visible()
    for words in ("This page is for members.", "Do you have an invitation?"):
        expect(ben.get_by_role("heading", name=words)).to_be_hidden()
    held.pop().continue_()
    expect(ben.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    # Until the page's script notes that the cookie has arrived, a missing one means that the browser drops cookies.
    ben.wait_for_function("() => sessionStorage.getItem('sent') === null")

    # Other tests rely on `goto` to return only after the renewal.
    phones.aside(ben)
    ben.unroute_all()
    ben.context.clear_cookies()
    assert ben.goto(hall.url).status == 403
    assert ben.evaluate("document.querySelector('nav') !== null")


@pytest.mark.slow
def test_a_button_stays_busy_until_the_page_shows_the_answer(phones: Phones, hall: RunningHall) -> None:
    until = time.time_ns() // 1_000_000 + 3_600_000
    hall.node.say(BEN, hall.world.council.id, "quick.ask", {"title": 0, "until": until}, ["Is the gate shut?"])
    ben = phones.of(BEN, fresh=True)
    card = ben.locator("details.turn", has_text="Is the gate shut?")
    unfold(card)
    held: list[Route] = []
    ben.route(ben.url, lambda route: held.append(route))  # Playwright accepts no built-in functions
    with ben.expect_request(ben.url):
        card.get_by_role("button", name="Yes", exact=True).click()
    expect(card.get_by_role("button", name="Sending…")).to_be_visible()
    ben.unroute(ben.url)  # this sends the request
    expect(ben.get_by_text("Your answer: Yes").first).to_be_visible()
