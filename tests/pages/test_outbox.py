"""What a member sends arrives whole and once, wherever its page is closed."""

from collections import Counter

import pytest
from playwright.sync_api import Page, Route, expect

from tests.pages.editor import open_preview, sign_text
from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers, intercept_next
from tests.pages.messages import send_message
from tests.pages.shortcuts import open_phone, sign_in_phone
from tests.pages.waiting import wait_until
from tests.support.harness.repetitions import repetitions
from tests.support.pages.intercepted_requests import hold, take
from tests.support.pages.offline_phones import count_operations, nothing_waits

pytestmark = pytest.mark.long

PLAN = {"name": "plan.txt", "mimeType": "text/plain", "buffer": b"roof " * 20_000}
"""A file that is too large for the envelope of its operation."""

STORE_OLDER_ITEMS = """async ([council, on]) => {
  const [{ keep, kept }, { hex, parseOperation }, { call, place, prepared }] =
    await Promise.all(["browser_storage", "ids", "submit_operation"].map((name) => import(`${STATIC}/${name}.js`)));
  const device = await kept("device"), files = [new TextEncoder().encode("roof ".repeat(20000))];
  for (const [index, state] of ["unsigned", "signed", "arrived"].entries()) {
    const item = { kind: "comment.write", body: { on: parseOperation(on), text: 0 }, needs: [on], texts: [state], files };
    const { bytes, later } = index ? await prepared(device, council, item.kind, item.body, await place(council, [on]), item) : {};
    if (state === "arrived") await call("/operations", bytes, "application/cbor");
    const origin = { council, whose: hex(device.publicKey), text: null, shown: state, at: Date.now() };
    await keep(`later ${origin.at} ${index}`, { ...item, ...origin, bytes, later, names: ["plan.txt"] });
  }
}"""
"""A script that fills the outbox in its earlier format, which has no steps."""


def check_plans(page: Page, number: int = 1) -> None:
    """Check that the page links to this many whole copies of `PLAN`."""
    links = page.get_by_role("link", name="plan.txt")
    expect(links).to_have_count(number)
    texts = links.evaluate_all("(all) => Promise.all(all.map(async ({ href }) => (await fetch(href)).text()))")
    assert texts == [PLAN["buffer"].decode()] * number


def write_message(page: Page, address: str, text: str) -> None:
    page.goto(address)
    page.get_by_label("Add a photo or file").set_input_files(PLAN)
    page.get_by_label("Your comment").fill(text)
    page.locator("#composer").get_by_role("button", name="Send").click()


def test_other_tabs_finish_overtake_and_cancel_an_upload(phones: Phones, hall: RunningHall) -> None:
    address, ben = hall.proposes(ADA, "Mend the porch", "In May."), sign_in_phone(phones, BEN)
    tabs, uploads = [ben.context.new_page() for _ in range(2)], hold(ben, "**/contents/*")
    for tab in tabs:
        tab.goto(address)
    write_message(ben, address, "This is the leak.")
    take(ben, uploads)
    expect(tabs[0].locator("#talk")).to_contain_text("not arrived")
    ben.close()
    for tab in tabs:
        expect(tab.locator("#talk")).not_to_contain_text("not arrived")
        check_plans(tab)
        expect(tab.locator(".unsent")).to_have_count(0)
        expect(tab.locator(".msg")).to_have_count(1)

    # A file that hangs holds up no message, not even one that is tried again. Any tab can end its upload.
    sender, other = tabs
    uploads = hold(sender, "**/contents/*")
    write_message(sender, address, "The wrong file.")
    take(sender, uploads)
    intercept_next(other, "**/draft", lambda route: route.abort())
    send_message(other, "We meet at six.")
    expect(other.locator("#talk")).to_contain_text("We meet at six.")
    with sender.expect_event("requestfailed", lambda request: request.method == "PUT"):
        other.locator(".unsent", has_text="The wrong file.").get_by_role("button", name="Do not send the rest").click()
    nothing_waits(other)
    expect(other.locator("#talk")).to_contain_text("not arrived")
    assert uploads == []

    # Like a frozen tab, this one keeps a lock and does not say that it is working.
    sender.evaluate("() => new Promise((held) => navigator.locks.request('upload', () => new Promise(() => held())))")
    other.clock.install()
    write_message(other, address, "The right file.")
    wait_until(
        other, "() => navigator.locks.query().then(({ pending }) => pending.some((one) => one.name === 'upload'))"
    )
    with other.expect_response(lambda response: response.request.method == "PUT" and response.ok):
        for _ in range(3):  # Each jump fires a timer once, so no time limit of the storage runs out.
            other.clock.fast_forward(3000)
    nothing_waits(other)


@pytest.mark.parametrize("first", repetitions(["proposal.amend", "ballot.open", "proposal.open"], quick=0, long=1))
def test_work_is_finished_once_although_each_step_loses_its_page(phones: Phones, hall: RunningHall, first: str) -> None:
    ben, title = sign_in_phone(phones, BEN), f"Slates by {first}"
    if first == "proposal.amend":
        ben.goto(hall.proposes(BEN, "Slates", "Red ones.") + "/change")
    else:
        ben.goto(f"{hall.path}/new?what={'vote' if first == 'ballot.open' else 'proposal'}")
    ben.locator("#main [name=title]").fill(title)
    ben.get_by_label("Pictures or other files").set_input_files(PLAN)
    kinds = [first, "talk.names", *([] if first == "ballot.open" else ["motion.move"])]
    before, drafts = count_operations(hall, *kinds), hold(ben, "**/draft")
    if first == "ballot.open":
        ben.locator("form[data-act=ask] button.do").click()
    else:
        open_preview(ben)
        sign_text(ben)
    take(ben, drafts)

    # Each operation and upload reaches the hall once without an answer.
    seen, lost = set(), []

    def lose_first_answer(route: Route) -> None:
        if (body := route.request.post_data_buffer) in seen:
            route.fallback()
        else:
            seen.add(body)
            route.fetch()
            lost.append(route)

    phones.aside(ben)
    ben.unroute("**/draft")
    ben.route(lambda url: "/operations" in url, lose_first_answer)
    while len(count_operations(hall, *kinds) - before) < len(kinds):
        ben.goto(f"{hall.path}/us")
        take(ben, lost)
    ben.goto(f"{hall.path}/proposals")
    nothing_waits(ben)
    assert count_operations(hall, *kinds) - before == Counter(kinds)
    ben.unroute_all()
    ben.get_by_role("link", name=title).first.click()
    check_plans(ben)


def test_messages_wait_in_order_while_the_hall_hangs(phones: Phones, hall: RunningHall) -> None:
    ben = open_phone(phones, BEN, hall.proposes(ADA, "A porch swing", "Of oak."))
    held = []
    intercept_next(ben, "**/draft", held.append)
    for text in ("Never.", "First.", "Second."):
        send_message(ben, text)
    expect(ben.locator(".unsent")).to_contain_text(["Saved on this phone."] * 3)
    ben.get_by_role("button", name="Undo").first.click()
    expect(ben.locator(".unsent")).to_have_count(2)
    take(ben, held).continue_()
    expect(ben.locator(".unsent")).to_have_count(0)
    expect(ben.locator(".msg .said")).to_have_text(["First.", "Second."])


def test_refused_file_stays_until_it_is_sent_again(phones: Phones, hall: RunningHall) -> None:
    ben = sign_in_phone(phones, BEN)
    intercept_next(ben, "**/contents/*", lambda route: route.fulfill(status=400, json={"message": "No space."}))
    write_message(ben, hall.proposes(ADA, "A porch lamp", "Of brass."), "Like this.")
    expect(ben.locator(".unsent")).to_contain_text("Sending has failed. No space.")
    assert find_barriers(ben) == []
    address = ben.url
    ben.get_by_label("Your comment").fill("Or of tin")
    ben.goto(f"{hall.path}/me?show=sign-out")
    ben.get_by_role("button", name="Sign out").click()
    expect(ben.get_by_role("dialog").get_by_role("listitem")).to_have_text(["plan.txt", "Or of tin"])
    ben.get_by_role("dialog").get_by_role("button", name="Back").click()
    ben.goto(address)
    ben.locator(".unsent").get_by_role("button", name="Send", exact=True).click()
    check_plans(ben)
    expect(ben.locator(".msg")).to_have_count(1)


def test_next_day_only_what_the_hall_never_got_needs_confirming(phones: Phones, hall: RunningHall) -> None:
    ben, held = sign_in_phone(phones, BEN), []
    address = hall.proposes(ADA, "A porch mat", "Of coir.")
    for text in ("Arrived.", "Lost."):
        intercept_next(ben, "**/operations", held.append)
        write_message(ben, address, text)
        request = take(ben, held)
        if text == "Arrived.":
            request.fetch()
        ben.add_init_script("{ const now = Date.now; Date.now = () => now() + 86400000; }")
        ben.reload()
        check_plans(ben)
    expect(ben.locator(".unsent", has_text="Lost.")).to_contain_text("Send it now?")
    expect(ben.locator(".msg .said")).to_have_text(["Arrived."])
    expect(ben.get_by_label("Your comment")).to_have_value("")


def test_items_of_earlier_releases_are_delivered_once(phones: Phones, hall: RunningHall) -> None:
    address, ben = hall.proposes(ADA, "A porch bell", "Of tin."), sign_in_phone(phones, BEN)
    ben.evaluate(STORE_OLDER_ITEMS, [one.rpartition("/")[2] for one in (hall.path, address)])
    ben.goto(address)
    nothing_waits(ben)
    check_plans(ben, 3)
    assert sorted(ben.locator(".msg .said").all_inner_texts()) == ["arrived", "signed", "unsigned"]
