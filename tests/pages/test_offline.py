"""Tests without a connection to the hall: a phone shows stored pages, only to their owner, and queues answers."""

import contextlib
import os
import re
import signal
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, run_hall, unfold, wait_until_idle
from tests.pages.shortcuts import fetch_text, open_phone, sign_in_phone
from tests.pages.signing_out import BASIC_PAGES, LIST_CACHED_PAGES, choose_pin
from tests.pages.tabs import open_tab
from tests.pages.votes import expect_queued, expect_sent
from tests.pages.waiting import wait_until
from tests.support.harness.repetitions import covered_by
from tests.support.pages.offline_phones import (
    KEPT,
    nothing_waits,
    open_stored_page,
    phone_with_worker,
    restart_node,
    wait_until_cached,
)
from tests.support.pages.phone_votes import cast_of
from tests.support.pages.served_html import fetch_html

pytestmark = pytest.mark.long

ONLY_BASIC_PAGES = f"async () => (await ({LIST_CACHED_PAGES})()).every((path) => {BASIC_PAGES}.includes(path))"


STORE_OLDER_PAGE = r"""async (address) => {
  const [name] = await caches.keys(), cache = await caches.open(name), page = await cache.match(address), text = await page.text();
  const [script] = text.match(/\/static\/[0-9a-f]{12}\/page\.js/), older = script.replace(/[0-9a-f]{12}/, "0".repeat(12));
  await cache.put(older, await cache.match(script));
  await cache.put(address, new Response(text.replace(script, older), { headers: page.headers }));
}"""
"""A script that stores a page as an older version of the program would have, with the scripts of that version."""


@pytest.fixture
def own(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningHall]:
    """A separate council on a node of its own, which the test can switch off."""
    with run_hall(tmp_path_factory.mktemp("off") / "home") as made:
        yield made


Ask = Callable[..., str]


@pytest.fixture
def question(hall: RunningHall) -> Iterator[Ask]:
    """A function that asks a quick question as Cleo, and returns its id.

    After the test, she withdraws the questions, since other tests use the same first page.
    """
    council, asked = hall.world.council.id, []

    def ask(*answers: str, title: str = "Can somebody drive?", hours: int = 240, **more: bool) -> str:
        until = time.time_ns() // 1_000_000 + hours * 3_600_000
        body = {"title": 0, "until": until, "answers": list(answers), **more}
        asked.append(format_operation_id(hall.node.say(CLEO, council, "quick.ask", body, [title])))
        return asked[-1]

    yield ask
    for one in asked:
        hall.node.say(CLEO, council, "quick.end", {"ask": parse_operation_id(one), "back": True}, needs=[one])


@covered_by(
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_offline.py::test_stored_pages_of_other_people_and_old_scripts_are_not_shown",
)
def test_page_that_did_not_pass_through_the_worker_is_stored_too(phones: Phones, hall: RunningHall) -> None:
    phone = open_stored_page(phones, f"{hall.path}/begin")
    tools = phone.context.new_cdp_session(phone)
    tools.send("Network.enable")
    tools.send("Network.setBypassServiceWorker", {"bypass": True})
    phone.add_init_script("self.firstController = navigator.serviceWorker.controller")
    phone.goto(f"{hall.path}/us")
    assert phone.evaluate("() => firstController") is None
    wait_until_cached(phone, phone.url)
    wait_until(phone, "() => navigator.serviceWorker.controller")


@contextlib.contextmanager
def suspend_node(hall: RunningHall) -> Iterator[None]:
    """Suspend the node that serves the council's pages until the block ends, so that it answers nothing."""
    os.killpg(hall.node.pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.killpg(hall.node.pid, signal.SIGCONT)


def test_answers_given_while_the_hall_is_off_are_sent_automatically(browser: Browser, own: RunningHall) -> None:
    until = own.world.clock + 10 * 86_400_000
    asked = own.node.say(
        CLEO,
        own.world.council.id,
        "quick.ask",
        {"title": 0, "until": until, "answers": ["Pizza", "Soup"], "days": False},
        ["Pizza or soup?"],
    )
    vote = own.asks("Do we heat with wood?")
    body = {"title": 0, "text": 1, "files": [2]}
    page = "<!doctype html><h1>Who brings a cake?</h1>"
    app = own.node.say(ADA, own.world.council.id, "proposal.open", body, ["Cakes", "Let us try it.", page])
    cakes = f"{own.path}/a/{format_operation_id(app)}"
    with Phones(browser, own.url) as phones:
        ben = phone_with_worker(phones)
        ben.goto(cakes)
        expect(ben.frame_locator("#app").get_by_role("heading")).to_be_visible()
        wait_until_cached(ben, cakes)
        ben.goto(vote)
        wait_until_cached(ben, vote)
        wait_until_cached(ben, f"{own.path}/proposals")  # the other main pages are stored together with the first one
        expect(ben.locator("form[data-act=vote] .send button")).to_be_enabled()
        # A hall that accepts connections but stays silent counts as off.
        with suspend_node(own):
            ben.goto(own.path)
            expect(ben.locator("#off")).to_be_visible()
        expect(ben.locator("#off")).to_be_hidden()
        own.node.end(signal.SIGTERM)
        ben.goto(own.url)
        expect(ben.get_by_text("The server cannot be reached.")).to_be_visible()
        assert find_barriers(ben) == []
        unfold(ben.locator("#turns .turn", has_text="Pizza or soup?"))
        ben.get_by_role("button", name="Soup", exact=True).click()
        expect(ben.locator(".unsent")).to_contain_text("Soup")
        ben.goto(vote)
        ben.get_by_text("Yes", exact=True).click()
        ben.get_by_role("button", name="Vote", exact=True).click()
        expect_queued(ben)
        ben.reload()
        expect_queued(ben)
        expect(ben.locator("#kept")).to_contain_text("Your “Yes” is not sent yet.")
        ben.goto(own.path)
        expect(ben.locator("#main").get_by_text("Your “Yes” is not sent yet.")).to_be_visible()
        open_tab(ben, "Decided")
        expect(ben.get_by_role("heading", name="Decided")).to_be_visible()
        ben.goto(f"{own.path}/letters")
        expect(ben.get_by_role("heading", name="The server cannot be reached.")).to_be_visible()
        ben.get_by_role("link", name="Show saved pages").click()
        expect(ben.locator("[aria-pressed=true]")).to_have_text("Soup")
        ben.evaluate(STORE_OLDER_PAGE, cakes)
        ben.goto(cakes)
        expect(ben.get_by_text("The server cannot be reached, so this app is closed.")).to_be_visible()
        expect(ben.locator("#app")).to_be_hidden()
        assert not any("/page?" in address for address in ben.evaluate(KEPT)), "an app is never shown as it was"
        restart_node(own)
        expect(ben.locator("script[src*='000000000000']")).to_have_count(0)  # the whole page was loaded again
        expect(ben.frame_locator("#app").get_by_role("heading")).to_be_visible()
        expect(ben.locator("#off")).to_be_hidden()
        # The hall has forgotten who was signed in, but people do not have to sign in again because of that.
        ben.context.clear_cookies()
        opened = ben.goto(own.path)
        assert opened
        assert opened.status == 200
        nothing_waits(ben)
        ben.goto(f"{own.path}/quick/{format_operation_id(asked)}")
        expect(ben.locator("#quick li", has_text="Soup")).to_contain_text("Ben")
        assert cast_of(own, vote, "Ben")["choice"] == "yes"


@covered_by(
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_offline.py::test_member_signs_out_while_the_hall_is_off",
    "tests/pages/test_outbox.py::test_other_tabs_finish_overtake_and_cancel_an_upload",
    "tests/pages/test_live_updates.py::test_comment_is_posted_once_despite_a_lost_answer",
    "tests/pages/test_vote_queue.py::test_simultaneous_votes_are_stored_and_shown_until_sent_or_dismissed",
    "tests/pages/test_voting.py::test_vote_is_cast_and_changed",
)
def test_offline_answers_are_sent_automatically_and_signing_out_leaves_no_pages(
    phones: Phones, hall: RunningHall, question: Ask
) -> None:
    vote, asked = hall.asks("Do we heat with wood?"), f"{hall.path}/quick/{question('Pizza', 'Soup')}"
    ben = phone_with_worker(phones)
    for address in (asked, vote):
        ben.goto(address)
        wait_until_cached(ben, address)
    expect(ben.locator("form[data-act=vote] .send button")).to_be_enabled()
    ben.context.set_offline(True)
    ben.goto(asked)
    ben.get_by_role("button", name="Soup", exact=True).click()
    expect(ben.locator(".unsent")).to_contain_text("Soup")
    ben.goto(vote)
    ben.get_by_text("Yes", exact=True).click()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(ben)
    ben.context.set_offline(False)
    expect(ben.locator("#main")).to_contain_text("1 of 3 voted")
    ben.goto(asked)
    expect(ben.locator("#quick li", has_text="Soup")).to_contain_text("Ben")
    nothing_waits(ben)  # The hall shows an answer before the phone knows that it has arrived.
    ben.context.set_offline(True)
    ben.goto(f"{hall.path}/letters")
    ben.get_by_role("button", name="Sign out").click()
    choose_pin(ben)
    expect(ben.get_by_role("heading", name="You are signed out.")).to_be_visible()
    assert ben.evaluate(LIST_CACHED_PAGES) == BASIC_PAGES


def test_stored_pages_of_other_people_and_old_scripts_are_not_shown(phones: Phones, hall: RunningHall) -> None:
    ben = open_stored_page(phones, f"{hall.path}/begin")
    ben.goto(f"{hall.path}/letters")
    ben.goto(f"{hall.path}/decided")
    wait_until_cached(ben, f"{hall.path}/decided")
    assert f"{hall.path}/letters" not in ben.evaluate(KEPT), "whoever reads a letter can ask to come in"
    ben.evaluate("caches.open('hall older').then((cache) => cache.put('/static/older/page.js', new Response('')))")
    ben.reload()
    wait_until(ben, f"() => ({KEPT})().then((found) => !found.some((one) => one.includes('older')))")
    phones.sign_in(ben, CLEO)
    ben.context.set_offline(True)
    ben.goto(f"{hall.path}/decided")
    expect(ben.get_by_text("This page is not saved on this phone")).to_be_visible()


@covered_by("tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically")
def test_stored_pages_are_refreshed_after_a_decision(phones: Phones, hall: RunningHall) -> None:
    """Otherwise one stored page would mention the decision, and the stored list of decisions would lack it."""
    text, ben = hall.proposes(ADA, "Lanterns", "Along the path."), phone_with_worker(phones)
    for place in ("decided", "rota"):
        wait_until_cached(ben, f"{hall.path}/{place}")
    council = hall.world.council.id
    shown = hall.node.ask("GET", f"/v1/councils/{format_operation_id(council)}/proposals/{text.rpartition('/')[2]}")
    motion = shown["motions"][0]["motion"]
    hall.node.say(CLEO, council, "motion.assent", {"motion": parse_operation_id(motion)}, needs=[motion])
    ben.goto(text)
    expect(ben.get_by_text("We decided this")).to_be_visible()
    kept = "() => caches.match(%r).then((page) => page.text()).then((text) => text.includes('Lanterns'))"
    wait_until(ben, kept % f"{hall.path}/decided")


@covered_by(
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_live_updates.py::test_comment_is_posted_once_despite_a_lost_answer",
)
def test_quick_question_written_offline_is_kept_as_a_draft(phones: Phones, hall: RunningHall) -> None:
    """A quick question is urgent, so the phone does not queue it. The page says so, and keeps the text."""
    ben = phone_with_worker(phones)
    wait_until_cached(ben, f"{hall.path}/begin")
    ben.context.set_offline(True)
    open_tab(ben, "New")
    ben.get_by_label("Ask a quick question").fill("Who has a ladder?")
    ben.get_by_role("button", name="Ask", exact=True).click()
    expect(ben.locator("form[data-act=quick] [role=status]")).to_contain_text("Press again later.")
    ben.goto(f"{hall.path}/begin")
    expect(ben.get_by_label("Ask a quick question")).to_have_value("Who has a ladder?")


def test_shared_computer_stores_no_pages_with_data(phones: Phones, hall: RunningHall) -> None:
    ben = open_stored_page(phones, f"{hall.path}/begin")
    phones.aside(ben)
    ben.evaluate("""async () => {
      const [{ kept, keep, clear }, { signIn }] = await Promise.all(["browser_storage", "submit_operation"].map((name) => import(`${STATIC}/${name}.js`)));
      const device = { ...(await kept("device")), until: Date.now() + 600000 };
      await keep("device", device);  // otherwise the worker could store a page during `clear`
      await clear();
      await keep("device", device);
      await signIn(device);
    }""")
    ben.goto(f"{hall.path}/decided")
    expect(ben.get_by_role("heading", name="Decided")).to_be_visible()
    ben.wait_for_load_state("networkidle")
    wait_until(ben, ONLY_BASIC_PAGES)


@covered_by("tests/pages/test_outbox.py::test_refused_file_stays_until_it_is_sent_again")
def test_text_that_the_hall_rejects_later_returns_to_its_field(
    phones: Phones, hall: RunningHall, question: Ask
) -> None:
    ben = open_phone(phones, BEN, f"{hall.path}/quick/{question()}")
    ben.get_by_label("Your comment").fill("In the shade, please")
    ben.route("**/draft", lambda route: route.abort())
    ben.get_by_role("button", name="Send").click()
    expect(ben.get_by_text("Saved on this phone.")).to_be_visible()
    ben.evaluate("""async () => {  // what it is about is gone meanwhile
      const { names, kept, keep } = await import(`${STATIC}/browser_storage.js`);
      const name = (await names()).find((one) => one.startsWith("later ")), one = await kept(name);
      await keep(name, { ...one, body: { ...one.body, on: new Uint8Array(32) } });
    }""")
    ben.unroute("**/draft")
    ben.reload()
    expect(ben.locator(".unsent")).to_contain_text("Sending has failed.")
    ben.locator(".unsent").get_by_role("button", name="Edit").click()
    expect(ben.get_by_label("Your comment")).to_have_value("In the shade, please")
    nothing_waits(ben)


IS_STORAGE_FULL = """import(`${STATIC}/browser_storage.js`).then(({ keep }) => keep("room", new Uint8Array(1 << 21)).then(() => false, () => true))"""
"""A script that returns whether a phone's storage is full.

The browser relies on its last measurement of the free space for half a minute, unless a write needs more than that.
"""


def test_phone_with_full_storage_can_still_vote(phones: Phones, hall: RunningHall, question: Ask) -> None:
    vote = hall.asks("Do we heat with wood?")
    ask = question()
    ben = phones.new()
    devtools = ben.context.new_cdp_session(ben)
    devtools.send("Storage.overrideQuotaForOrigin", {"origin": hall.url, "quotaSize": 1 << 20})
    phones.sign_in(ben, BEN)
    devtools.send("Storage.overrideQuotaForOrigin", {"origin": hall.url, "quotaSize": 1000})
    assert ben.evaluate(IS_STORAGE_FULL)
    ben.goto(f"{hall.path}/quick/{ask}")
    ben.get_by_role("button", name="Yes", exact=True).click()
    expect(ben.locator("[aria-pressed=true]")).to_have_text("Yes")
    ben.goto(vote)
    ben.get_by_text("Yes", exact=True).click()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_sent(ben)
    # While the hall cannot be reached, the vote waits as long as the page is open, and the page says so.
    ben.get_by_role("link", name="Change my vote").click()
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    ben.context.set_offline(True)
    ben.get_by_text("No", exact=True).click()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect(ben.get_by_text("Leave this page open until the server can be reached.")).to_be_visible()
    ben.context.set_offline(False)
    expect_sent(ben, "No")


def test_queued_answer_is_dropped_after_a_newer_one_or_when_its_question_ends(
    phones: Phones, hall: RunningHall, question: Ask
) -> None:
    council = hall.world.council.id
    newer, over, open_ = (question(title=title) for title in ("Who drives?", "Who cooks?", "Who sings?"))
    ben = sign_in_phone(phones, BEN)
    ben.add_init_script("const right = Date.now; Date.now = () => right() + 1e11;")  # its clock is three years ahead
    ben.route("**/draft", lambda route: route.abort())
    for ask in (newer, over, open_):
        ben.goto(f"{hall.path}/quick/{ask}")
        ben.get_by_role("button", name="Yes", exact=True).click()
        expect(ben.locator(".unsent")).to_contain_text("Yes")
    both = question("Guitar", "Piano", title="What do you play?", several=True)
    ben.goto(f"{hall.path}/quick/{both}")
    for answer in ("Guitar", "Piano"):
        ben.get_by_role("button", name=answer, exact=True).click()
        expect(ben.locator(".unsent")).to_contain_text(answer)
    ben.goto("about:blank")  # otherwise requests in progress could finish after the operations below
    hall.node.say(BEN, council, "quick.say", {"ask": parse_operation_id(both), "says": [[1, "no"]]}, needs=[both])
    hall.node.say(BEN, council, "quick.say", {"ask": parse_operation_id(newer), "says": [[0, "no"]]}, needs=[newer])
    hall.node.say(CLEO, council, "quick.end", {"ask": parse_operation_id(over)}, needs=[over])
    ben.unroute("**/draft")
    ben.goto(f"{hall.path}/quick/{both}")
    nothing_waits(ben)
    expect(ben.locator("[aria-pressed=true]")).to_have_text("Guitar")  # one of the answers was changed meanwhile
    for ask, answer in ((open_, "Yes"), (newer, "No")):
        page = fetch_html(hall, BEN, f"{hall.path}/quick/{ask}")
        assert re.findall(r'aria-pressed="true"[^>]*>(?:<[^>]+>)*(\w+)', page) == [answer]
    assert "No one has answered." in fetch_text(hall, BEN, f"{hall.path}/quick/{over}")


@covered_by(
    "tests/pages/test_outbox.py::test_messages_wait_in_order_while_the_hall_hangs",
    "tests/pages/test_outbox.py::test_next_day_only_what_the_hall_never_got_needs_confirming",
    "tests/pages/test_offline.py::test_queued_answer_is_dropped_after_a_newer_one_or_when_its_question_ends",
)
def test_waiting_answer_is_shown_in_place_and_can_be_undone(phones: Phones, hall: RunningHall, question: Ask) -> None:
    ask = question("Pizza", "Soup")
    ben = open_phone(phones, BEN, f"{hall.path}/quick/{ask}")
    ben.route("**/draft", lambda route: route.abort())
    for answer in ("Pizza", "Soup"):
        ben.get_by_role("button", name=answer, exact=True).click()
        expect(ben.locator(".unsent .said")).to_have_text(answer)
    expect(ben.locator("[aria-pressed=true]")).to_have_text("Soup")
    ben.get_by_role("button", name="Undo").click()
    expect(ben.locator("[aria-pressed=true]")).to_have_count(0)
    for words in ("You are a pain", "Sorry, I am late"):
        ben.get_by_label("Your comment").fill(words)
        ben.get_by_role("button", name="Send").click()
        expect(ben.locator(".unsent .said")).to_have_text(words)
        if "pain" in words:
            assert find_barriers(ben) == []
            ben.get_by_role("button", name="Undo").click()
            expect(ben.locator(".unsent")).to_have_count(0)
    wait_until_idle(ben)
    # Two hours later the phone asks first, on whatever page he opens.
    ben.evaluate("""async () => {
      const { names, kept, keep } = await import(`${STATIC}/browser_storage.js`);
      const name = (await names()).find((one) => one.startsWith("later ")), one = await kept(name);
      await keep(name, { ...one, at: one.at - 7200000 });
    }""")
    ben.unroute("**/draft")
    ben.goto(f"{hall.path}/us")
    expect(ben.locator(".unsent")).to_contain_text("Send it now?")
    ben.locator(".unsent").get_by_role("button", name="Send").click()
    nothing_waits(ben)
    page = fetch_text(hall, BEN, f"{hall.path}/quick/{ask}")
    assert "Sorry, I am late" in page
    assert "a pain" not in page


def test_member_signs_out_while_the_hall_is_off(phones: Phones, hall: RunningHall) -> None:
    """When the council's server is on again, it still knows the session, so the phone must end it then."""
    vote = hall.asks("Do we heat with wood?")
    ben = open_stored_page(phones, vote)
    expect(ben.locator("form[data-act=vote] .send button")).to_be_enabled()
    ben.context.set_offline(True)
    ben.goto(f"{hall.url}/off")  # At this address, the page does not keep trying the server.
    expect(ben.get_by_role("heading", name="The server cannot be reached.")).to_be_visible()
    assert find_barriers(ben) == []
    ben.goto(f"{hall.path}/me")
    ben.context.set_offline(False)
    expect(ben.get_by_role("link", name="Add a device")).to_be_visible()  # the page loads by itself
    ben.context.set_offline(True)
    ben.goto(vote)
    ben.get_by_text("Yes", exact=True).click()
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(ben)
    ben.goto(f"{hall.path}/letters")
    ben.get_by_role("button", name="Sign out").click()
    expect(ben.get_by_role("dialog")).to_contain_text("signs in here in time:Do we heat with wood?")
    ben.get_by_role("button", name="Sign out anyway").click()
    choose_pin(ben)
    expect(ben.get_by_role("heading", name="You are signed out.")).to_be_visible()
    assert ben.evaluate(LIST_CACHED_PAGES) == BASIC_PAGES
    ben.context.set_offline(False)
    ben.goto(hall.path)
    expect(ben.locator(".me")).to_have_count(0)
    expect(ben.get_by_role("navigation", name="Mill Lane")).to_have_count(0)
    # His vote was already signed. It is sent when the next person opens a page here, and she sees it as everyone does.
    phones.sign_in(ben, CLEO)
    ben.goto(vote)
    expect(ben.locator("#main")).to_contain_text("1 of 3 voted")
    expect(ben.locator(".fate:visible")).to_have_count(0)


def test_stored_page_shows_its_date_and_hides_expired_items(phones: Phones, hall: RunningHall, question: Ask) -> None:
    card = f"#i{question(hours=2)[-16:]}"
    vote = hall.asks("Do we heat with wood?")
    ben = phone_with_worker(phones)
    ben.goto(vote)
    wait_until_cached(ben, vote)
    ben.goto(hall.path)
    expect(ben.locator(f"{card} .pick")).to_have_count(2)
    wait_until_cached(ben, hall.path)
    ben.context.set_offline(True)
    stored = datetime.now(UTC)
    for days, text in ((1, "yesterday"), (4, "This is how things were on ")):
        day = stored + timedelta(days=days)
        ben.clock.set_fixed_time(day)
        ben.goto(hall.path)
        expect(ben.locator("#off")).to_contain_text(text)
        expect(ben.locator(card)).to_have_count(0)
        expect(ben.get_by_role("heading", level=1)).to_have_text(f"{day.astimezone():%A}")
    ben.evaluate("scrollTo(0, document.body.scrollHeight)")
    expect(ben.locator("#off")).to_be_in_viewport()
    ben.goto(vote)
    expect(ben.locator("#off")).to_contain_text("This is how things were on ")
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_have_count(1)  # It may be in overtime.
    ben.clock.set_fixed_time(stored + timedelta(days=7))
    ben.goto(vote)
    expect(ben.get_by_text("This has ended.")).to_be_visible()
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_have_count(0)


@covered_by(
    "tests/pages/test_outbox.py::test_other_tabs_finish_overtake_and_cancel_an_upload",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_live_updates.py::test_comment_is_posted_once_despite_a_lost_answer",
)
def test_two_windows_send_waiting_answers_once_and_keep_drafts(
    phones: Phones, hall: RunningHall, question: Ask
) -> None:
    comments = f"/v1/councils/{format_operation_id(hall.world.council.id)}/operations?kind=comment.write"
    ask, before = question(), len(hall.node.ask("GET", comments))
    ben = open_stored_page(phones, f"{hall.path}/quick/{ask}")
    ben.context.set_offline(True)
    ben.get_by_label("Your comment").fill("I can drive")
    ben.get_by_role("button", name="Send").click()
    expect(ben.get_by_text("Saved on this phone.")).to_be_visible()
    other = ben.context.new_page()
    other.goto(f"{hall.path}/quick/{ask}")  # as it was stored
    expect(other.get_by_text("Saved on this phone.")).to_be_visible()
    other.get_by_label("Your comment").fill("From half past")
    ben.context.set_offline(False)
    nothing_waits(ben)
    for page in (ben, other):
        expect(page.locator("#talk > li", has_text="I can drive")).to_have_count(1)
    expect(other.get_by_label("Your comment")).to_have_value("From half past")
    assert len(hall.node.ask("GET", comments)) == before + 1


def test_members_words_do_not_choose_what_a_phone_stores(hall: RunningHall, phones: Phones) -> None:
    letters = f"{hall.path}/letters"
    text = f'See www.a.test and src="/static/0123456789ab/../..{letters.removeprefix(hall.url)}"'
    address = hall.proposes(CLEO, "See /static/0123456789ab/plan.pdf", text)
    phone = open_stored_page(phones, address)
    wait_until_cached(phone, f"{hall.url}/rescue")
    assert letters not in phone.evaluate(KEPT)


@contextlib.contextmanager
def answer_as_proxy(hall: RunningHall, status: int) -> Iterator[None]:
    """Answer each GET at the address of a stopped node's pages with `status`."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_error(status, "The proxy cannot reach the server")

    with ThreadingHTTPServer(("127.0.0.1", int(hall.url.rpartition(":")[2])), Handler) as server:
        thread = Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield
        finally:
            server.shutdown()
            thread.join()


@covered_by("tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically")
def test_stored_page_opens_while_a_proxy_answers_for_the_node(browser: Browser, own: RunningHall) -> None:
    vote = own.asks("Do we heat with wood?")
    phone = open_stored_page(Phones(browser, own.url, copies=0), vote)
    with contextlib.closing(phone.context):
        own.node.end(signal.SIGTERM)
        for status in (502, 503, 504, 521, 530):  # The last two are Cloudflare's.
            with answer_as_proxy(own, status):
                phone.goto(vote)
                assert "Do we heat with wood?" in phone.inner_text("body"), status
