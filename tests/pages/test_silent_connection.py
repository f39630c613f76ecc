"""Tests of a connection that dies unnoticed: its requests get neither a response nor an error."""

import pytest
from playwright.sync_api import Page, Route, expect

from tests.pages.halls import BEN, BROKEN, CLEO, Phones, RunningHall, intercept_next
from tests.pages.shortcuts import sign_in_phone
from tests.pages.signatures import sign_votes, split_address
from tests.pages.test_outbox import write_message
from tests.support.harness.repetitions import covered_by
from tests.support.pages.intercepted_requests import take

pytestmark = pytest.mark.long

EXPOSE_STREAM = """{
  const Stream = EventSource;
  self.EventSource = function (address) {
    self.stream = new Stream(address);
    stream.addEventListener("ready", () => (self.isListening = true));
    return stream;
  };
}"""
"""A script after which `stream.close()` ends the page's events without its knowledge."""

READ_SLOWLY = """async () => {
  const { fetchUnlessStalled } = await import(`${STATIC}/stalled_requests.js`);
  const { fetch } = self;
  self.fetch = async (_, { signal }) => new Response(new ReadableStream({
    start(body) {
      self.body = body;
      signal.addEventListener("abort", () => body.error(new DOMException("Aborted", "AbortError")));  // as Safari does
    },
  }));
  const pending = fetchUnlessStalled("/");
  self.fetch = fetch;
  const reader = (await pending).body.getReader();
  self.read = () => reader.read().then(() => "piece", String);
}"""


def open_phone(phones: Phones, address: str) -> Page:
    """Return a phone that listens for changes of a page, and whose timers the test can advance."""
    phone = sign_in_phone(phones, BEN)
    phone.clock.install()
    phone.add_init_script(EXPOSE_STREAM)
    phone.goto(address)
    phone.wait_for_function("() => self.isListening")
    return phone


def vote_as_cleo(hall: RunningHall, address: str) -> None:
    sign_votes(hall.node, *split_address(address), [(CLEO, "yes")])


def swallow_next_request(phone: Page, address: str) -> list[Route]:
    held: list[Route] = []
    intercept_next(phone, address, held.append)
    return held


@covered_by(
    "tests/pages/test_silent_connection.py::test_page_catches_up_after_an_update_that_is_never_answered",
    "tests/pages/test_interrupted_requests.py::test_updates_go_on_after_the_browser_has_stopped_one",
)
def test_updates_go_on_after_the_browser_has_timed_one_out(phones: Phones, hall: RunningHall) -> None:
    """Chromium reports this to an XMLHttpRequest as `timeout`, and not as `error`."""
    address = hall.asks("Do we sell the plough?")
    ben = open_phone(phones, address)
    held = swallow_next_request(ben, address)
    hall.proposes(CLEO, "A new plough", "Of steel.")
    take(ben, held).abort("timedout")
    vote_as_cleo(hall, address)
    expect(ben.locator("#main")).to_contain_text("1 of 3 voted")


def test_file_is_sent_again_after_the_browser_has_timed_it_out(phones: Phones, hall: RunningHall) -> None:
    ben = sign_in_phone(phones, BEN)
    intercept_next(ben, "**/contents/*", lambda route: route.abort("timedout"))
    with ben.expect_response("**/contents/*") as upload:
        write_message(ben, hall.proposes(CLEO, "A barn lamp", "Of brass."), "Like this.")
    assert upload.value.ok


def test_page_catches_up_after_an_update_that_is_never_answered(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we sell the barn?")
    ben = open_phone(phones, address)
    held = swallow_next_request(ben, address)
    vote_as_cleo(hall, address)
    swallowed = take(ben, held)
    ben.clock.fast_forward(31_000)
    expect(ben.locator("#main")).to_contain_text("1 of 3 voted")
    swallowed.abort()


def test_page_catches_up_after_its_events_have_stopped(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we sell the cart?")
    ben = open_phone(phones, address)
    ben.evaluate("stream.close()")
    vote_as_cleo(hall, address)
    ben.clock.fast_forward(61_000)
    expect(ben.locator("#main")).to_contain_text("1 of 3 voted")


def test_button_can_be_pressed_again_after_a_request_that_is_never_answered(phones: Phones, hall: RunningHall) -> None:
    ben = open_phone(phones, f"{hall.path}/letters")
    button = ben.locator("form[data-act=invite] button").first
    held = swallow_next_request(ben, "**/operations")
    button.click()
    swallowed = take(ben, held)
    ben.clock.fast_forward(61_000)
    expect(ben.get_by_text(BROKEN)).to_be_visible()
    expect(button).to_be_enabled()
    swallowed.abort()
    with ben.expect_navigation(url="**/letters/*"):
        button.press("Enter")


def test_slow_response_fails_only_when_it_stalls(phones: Phones, hall: RunningHall) -> None:
    ben = sign_in_phone(phones, BEN)
    ben.clock.install()
    ben.goto(f"{hall.path}/tasks")
    ben.evaluate(READ_SLOWLY)
    for _ in range(3):
        ben.clock.fast_forward(40_000)
        assert ben.evaluate("() => (body.enqueue(new Uint8Array(1)), read())") == "piece"
    ben.clock.fast_forward(61_000)
    assert ben.evaluate("read()") == "TypeError: fetch"
