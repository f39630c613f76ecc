"""A vote arrives although its requests fail or hang, and follows the voter's other devices. Otherwise she is told."""

import pytest
from playwright.sync_api import Page, expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers, unfold
from tests.pages.shortcuts import open_phone, sign_in_phone
from tests.pages.test_interrupted_requests import break_updates
from tests.pages.waiting import wait_until
from tests.support.pages.intercepted_requests import hold, take
from tests.support.pages.phone_votes import cast_of

pytestmark = pytest.mark.long

DEAD_STREAM = "window.EventSource = class extends EventTarget { close() {} }"
COUNT_QUEUED = """import(`${STATIC}/browser_storage.js`)
  .then(({ listEntries }) => listEntries("vote ")).then(({ length }) => length)"""
CAST_AT_ONCE = """async ([council, votes]) => {
  const [{ kept }, { cast, ready }] = await Promise.all(["browser_storage", "cast_vote"].map((name) => import(`${STATIC}/${name}.js`)));
  const device = await kept("device"), drafts = await Promise.all(votes.map(([ballot]) => ready(device, council, ballot)));
  votes.forEach(([, words], index) => cast(device, drafts[index], words.toLowerCase(), words));
}"""


def no_vote_waits(phone: Page) -> None:
    wait_until(phone, f"async () => (await {COUNT_QUEUED}) === 0")


def id_of(address: str) -> str:
    return address.rpartition("/")[2]


def test_a_stored_page_that_reaches_the_hall_no_longer_says_that_it_is_off(phones: Phones, hall: RunningHall) -> None:
    hall.asks("Do we keep ducks?")
    ben = sign_in_phone(phones, BEN)
    ben.add_init_script(DEAD_STREAM)
    ben.goto(hall.path)
    ben.evaluate("document.body.dataset.off = ''")  # as worker.js marks it
    expect(ben.locator("#off")).to_be_visible()
    card = ben.locator("#turns .turn", has_text="Do we keep ducks?")
    unfold(card)
    card.get_by_role("button", name="No", exact=True).click()
    expect(ben.locator("#off")).to_be_hidden()


def test_vote_follows_another_device_and_outlasts_dead_requests(phones: Phones, hall: RunningHall) -> None:
    earlier = id_of(hall.proposes(BEN, "A pond", "For geese."))
    address, ben = hall.asks("Do we keep geese?"), sign_in_phone(phones, BEN)
    ben.add_init_script(DEAD_STREAM)
    break_updates(ben)
    ben.clock.install()
    ben.goto(address)
    button = ben.locator("form[data-shape] .send .do")
    expect(button).to_be_enabled()
    body = {"ballot": parse_operation_id(id_of(address)), "revision": 0, "choice": "yes"}
    other = hall.node.say(BEN, hall.world.council.id, "ballot.cast", body, needs=[id_of(address)])

    def add_need(route):
        """Name an operation that is no head of the log, like a last vote that others have crowded out."""
        draft = route.fetch().json()
        route.fulfill(json={**draft, "needs": [*draft["needs"], earlier]})

    ben.route(f"{address}/draft", add_need, times=1)
    # The clock stands still, so that the draft arrives in time on any computer.
    ben.get_by_role("radio", name="No", exact=True).check()
    ben.clock.pause_at(ben.evaluate("Date.now() / 1000 + 60"))
    requests = hold(ben, "**/operations")
    with ben.expect_request("**/operations") as first:
        button.press("Enter")
    signed = decode_envelope(first.value.post_data_buffer).operation
    assert signed.body["replaces"] == other
    assert parse_operation_id(earlier) in signed.deps
    with ben.expect_event("requestfailed", lambda request: request == first.value):
        ben.clock.run_for(20_000)
    ben.clock.resume()
    requests.clear()
    with ben.expect_navigation():
        take(ben, requests).continue_()
    assert cast_of(hall, address, "Ben")["choice"] == "no"

    # Without a draft, the phone still builds on its last vote.
    ben.goto(f"{address}/again")
    expect(button).to_be_enabled()
    hold(ben, "**/draft")
    ben.get_by_role("radio", name="Yes", exact=True).check()
    button.click()
    body = decode_envelope(take(ben, requests).request.post_data_buffer).operation.body
    assert (body["revision"], format_operation_id(body["replaces"])) == (2, cast_of(hall, address, "Ben")["cast"])


def test_simultaneous_votes_are_stored_and_shown_until_sent_or_dismissed(phones: Phones, hall: RunningHall) -> None:
    ducks, goats = hall.asks("Do we keep ducks?"), hall.asks("Do we keep goats?", hidden=True)
    ben = open_phone(phones, BEN, f"{hall.path}/us")
    ben.route("**/operations", lambda route: route.abort())
    ben.evaluate(CAST_AT_ONCE, [id_of(hall.path), [[id_of(ducks), "Yes"], [id_of(goats), "Yes"], [id_of(ducks), "No"]]])
    wait_until(ben, f"async () => (await {COUNT_QUEUED}) === 3")
    ben.reload()
    expect(ben.locator(".unsent", has_text="ducks")).to_contain_text("Your “No” is not sent yet.")
    expect(ben.locator(".unsent", has_text="goats")).to_contain_text("Your answer is not sent yet.")

    def refuse_goats(route):
        if decode_envelope(route.request.post_data_buffer).operation.body["ballot"] == parse_operation_id(id_of(goats)):
            route.fulfill(status=400, json={"message": "No space."})
        else:
            route.continue_()

    ben.route("**/operations", refuse_goats)
    no_vote_waits(ben)
    cast = cast_of(hall, ducks, "Ben")
    assert (cast["choice"], cast["revision"]) == ("no", 1)
    ben.reload()
    expect(ben.locator(".unsent")).to_contain_text("Do we keep goats?Your answer was not accepted. No space.")
    assert find_barriers(ben) == []
    ben.locator(".unsent").get_by_role("button", name="Close").click()
    expect(ben.locator(".unsent")).to_have_count(0)
    ben.reload()
    expect(ben.locator(".unsent")).to_have_count(0)
