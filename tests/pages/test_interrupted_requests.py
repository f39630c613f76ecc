"""Tests of requests that a page makes by itself: if one fails, the page goes on working."""

from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, Request, Route, expect

from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.pages.halls import BEN, CLEO, KEEP, Phones, RunningHall, intercept_next, run_hall
from tests.pages.shortcuts import open_phone, sign_in_phone
from tests.pages.signatures import sign_votes, split_address
from tests.pages.votes import expect_queued, expect_sent
from tests.support.pages.intercepted_requests import take

pytestmark = pytest.mark.long

UPDATE_TWICE = """async () => {
  const { renew } = await import(`${STATIC}/live_update.js`);
  return Promise.all([renew(), renew()]);
}"""


def is_update(request: Request) -> bool:
    """Return whether it is a script that asks for a page."""
    return request.resource_type == "xhr"


def break_updates(phone: Page) -> None:
    phone.route("**/c/**", lambda route: route.abort() if is_update(route.request) else route.fallback())


def stop_next_request(phone: Page, address: str, cause: Callable[[], object]) -> None:
    """Call `cause`, and press the browser's Stop while the page's next request to `address` is unanswered."""
    held: list[Route] = []
    intercept_next(phone, address, held.append)
    cause()
    take(phone, held)
    phone.evaluate("stop()")


def vote(phone: Page, answer: str) -> None:
    phone.get_by_role("radio", name=answer, exact=True).check()
    phone.get_by_role("button", name="Vote", exact=True).click()


def test_ballot_works_if_the_connection_breaks_after_a_queued_vote_was_sent(phones: Phones, hall: RunningHall) -> None:
    first, second = hall.asks("Do we oil the gate?"), hall.asks("Do we paint the gate?")
    ben = open_phone(phones, BEN, first)
    ben.route("**/operations", lambda route: route.abort())
    vote(ben, "Yes")
    expect_queued(ben)
    phones.aside(ben)
    ben.unroute("**/operations")
    break_updates(ben)
    with ben.expect_event("requestfailed", is_update):
        ben.goto(second)
    vote(ben, "No")
    expect_sent(ben)


def test_helpers_home_page_starts_although_the_paper_votes_did_not_load(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url) as phones:
        cleo = phones.of(CLEO)
        phones.aside(cleo)
        council, ben = hall.path.rpartition("/")[2], format_operation_id(membership(hall.world, BEN))
        cleo.evaluate(KEEP, ["paper Ben", {"council": council, "membership": ben, "called": "Ben"}])
        ballot = hall.asks("Do we mend the fence?")
        break_updates(cleo)
        with cleo.expect_response(f"{ballot}/draft"):  # what the phone stores in order to vote later
            cleo.goto(hall.path)


def test_updates_go_on_after_the_browser_has_stopped_one(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we grease the pump?")
    ben = open_phone(phones, BEN, address)
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    stop_next_request(ben, address, lambda: hall.proposes(CLEO, "A new handle", "For the pump."))
    sign_votes(hall.node, *split_address(address), [(CLEO, "yes")])
    expect(ben.locator("#main")).to_contain_text("1 of 3 voted")


def test_update_that_was_asked_for_during_a_failing_one_is_made(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we clear the gutter?")
    ben = open_phone(phones, BEN, address)
    intercept_next(ben, address, lambda route: route.abort())
    assert ben.evaluate(UPDATE_TWICE) == [True, True]


def test_recovery_sheet_says_that_its_words_did_not_load(phones: Phones) -> None:
    ben = sign_in_phone(phones, BEN)
    ben.evaluate("async () => (await import(`${STATIC}/browser_storage.js`)).keep('words', new Uint8Array(32))")
    intercept_next(ben, "**/english.txt", lambda route: route.abort())
    with ben.expect_event("requestfailed", lambda request: request.url.endswith("/english.txt")):
        ben.goto(f"{phones.url}/words")
    ben.get_by_role("link", name="Reload the page").click()
    expect(ben.locator("#words li")).to_have_count(24)


def test_button_new_opens_its_page_if_its_request_breaks_but_not_if_it_is_stopped(
    phones: Phones, hall: RunningHall
) -> None:
    ben, address = phones.of(BEN, fresh=True), f"{hall.path}/begin"
    button = ben.get_by_role("link", name="New", exact=True)
    stop_next_request(ben, address, button.click)
    button.click()
    expect(ben.get_by_role("dialog", name="New")).to_be_visible()
    ben.keyboard.press("Escape")
    intercept_next(ben, address, lambda route: route.abort())
    button.click()
    expect(ben).to_have_url(address)
