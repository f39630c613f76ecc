"""Tests of what a page does with input before it has started, and when its start fails."""

import time
from contextlib import contextmanager

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, Phones, expect, intercept_next, run_hall
from tests.pages.test_apps import CAKES, propose_app
from tests.pages.votes import expect_queued
from tests.pages.waiting import HAS_CHOICE, NO_TIME_LIMITS, wait_until
from tests.support.pages.intercepted_requests import take
from tests.support.pages.phone_votes import cast_of

pytestmark = pytest.mark.long

HOLD_CHOICE = """{
  const { get } = IDBObjectStore.prototype;
  IDBObjectStore.prototype.get = function (name) {
    if (/^picked /.test(name) && location.search === "?broken") throw new DOMException("Lost", "UnknownError");
    if (/^picked /.test(name) && location.search === "?slow") {
      Object.defineProperty(this.transaction, "oncomplete", { set(then) { this.addEventListener("complete", () => (self.answer = then)); } });
    }
    return get.call(this, name);
  };
}"""
"""Lets the reading of an unsent choice fail, or wait for a call of `answer`, as the page's address says."""


@pytest.fixture(scope="module")
def lane(tmp_path_factory):
    with run_hall(tmp_path_factory.mktemp("lane") / "home") as hall:
        yield hall


@pytest.fixture
def ben(browser, lane):
    with Phones(browser, lane.url, copies=0) as phones:
        yield phones.of(BEN)


@contextmanager
def hold_script(phone, address, name):
    """Open a page, one of whose scripts arrives only after the block."""
    held = []
    intercept_next(phone, f"**/{name}.js", held.append)
    phone.goto(address, wait_until="commit")
    yield
    take(phone, held).continue_()


def check_locked(answer):
    expect(answer).to_be_visible()
    answer.click(force=True)
    expect(answer).not_to_be_checked()
    answer.press("Space", early=True)
    expect(answer).not_to_be_checked()
    expect(answer).to_be_disabled()


def send_vote(phone, hall, address):
    """Press the button, and return the choice that the node has stored."""
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect(phone.get_by_role("link", name="Change my vote")).to_be_visible()
    return cast_of(hall, address, "Ben")["choice"]


def test_ballot_takes_answers_once_its_stored_choice_is_back_or_has_failed(lane, ben):
    address = lane.asks("Sell the meadow?")
    yes, no = (ben.get_by_label(name, exact=True) for name in ("Yes", "No"))
    ben.add_init_script(HOLD_CHOICE)
    ben.add_init_script(NO_TIME_LIMITS)
    with hold_script(ben, address, "page"):
        check_locked(no)
        yes.press("ArrowDown", early=True)
        expect(no).not_to_be_checked()
    yes.check()
    wait_until(ben, HAS_CHOICE)

    ben.goto(f"{address}?slow", wait_until="load")
    wait_until(ben, "() => Boolean(self.answer)")
    check_locked(no)
    ben.evaluate("answer()")
    expect(yes).to_be_checked()
    expect(no).to_be_enabled()

    ben.goto(f"{address}?broken")
    expect(ben.get_by_text("This browser cannot reach its storage")).to_be_visible()
    no.check()
    assert send_vote(ben, lane, address) == "no"


def test_ballot_takes_answers_while_a_queued_vote_hangs(lane, ben):
    first, second = lane.asks("Oil the gate?"), lane.asks("Which tree?", "approval/1", ["Oak", "Elm"])
    ben.goto(first)
    ben.route("**/operations", lambda route: route.abort())
    ben.get_by_label("Yes", exact=True).check()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(ben)
    ben.goto("about:blank")
    ben.unroute("**/operations")
    ben.route("**/operations", lambda route: None)
    with ben.expect_request("**/operations"):
        ben.goto(second)
    for name in ("Oak", "None of these suit me"):
        ben.get_by_label(name, exact=True).check()
    ben.unroute("**/operations")  # This sends the request.
    assert send_vote(ben, lane, second) == []


def test_ideas_apps_and_other_pages_wait_for_their_scripts_and_keep_early_text(lane, ben):
    council, until = lane.world.council.id, time.time_ns() // 1_000_000 + 3_600_000
    ask = lane.node.say(ADA, council, "topic.ask", {"title": 0, "until": until}, ["Where do the bikes go?"])
    lane.node.say(ADA, council, "topic.idea", {"ask": ask, "title": 0}, ["A shed"], needs=[format_operation_id(ask)])
    yes, no = (ben.locator(".opinions > li", has_text="A shed").get_by_text(name, exact=True) for name in ("Yes", "No"))
    ben.route("**/ideas.part.js", lambda route: route.abort())
    with hold_script(ben, f"{lane.path}/ideas/{format_operation_id(ask)}", "page"):
        check_locked(yes)
        ben.locator("[name=idea]").first.fill("long " * 500, early=True)
    expect(ben.get_by_text("This is too long.")).to_be_visible()

    # A press asks again for a part that was lost.
    ben.unroute("**/ideas.part.js")
    yes.click()
    expect(yes).not_to_be_checked()
    expect(ben.locator("#broken")).to_have_count(0)
    yes.check()
    no.check()
    expect(yes).not_to_be_checked()

    app = ben.frame_locator("#app")
    with hold_script(ben, propose_app(lane, "Cakes", CAKES), "moot"):
        app.get_by_label("My cake").fill("Plum cake", early=True)
        expect(app.get_by_role("button", name="I bring it")).to_be_disabled()
    app.get_by_role("button", name="I bring it").click()
    expect(ben.get_by_role("dialog")).to_contain_text("Plum cake")

    lost = ben.locator("[name=lost]")
    with hold_script(ben, f"{lane.url}/phone", "new_phone"):
        check_locked(lost)
    lost.check()
