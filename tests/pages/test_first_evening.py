"""Tests of a group's first evening on a hosting server: starting it, inviting by chat, and a first question.

The group needs no computer, no account and no recovery words, and every page says who runs the server.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.halls import Phones, find_barriers
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.hosts import DOMAIN, HostHome
from tests.warm_moot import PreloadedMoot

FAKE_SHARE = "self.shared = []; navigator.share = async (what) => { shared.push(what); };"
"""A script that stands in for the share dialog of phones, which the headless browser lacks."""
SAFARI = 'Object.defineProperty(navigator, "vendor", { value: "Apple Computer, Inc." });'
IPHONE = SAFARI + 'Object.defineProperty(navigator, "standalone", { value: false });'
NARROW = {"width": 360, "height": 740}


@contextmanager
def share_link(page: Page, button: str) -> Iterator[list[str]]:
    """Press a button that shares a link in a chat; yield a list with the link."""
    sent: list[str] = []
    page.get_by_role("button", name=button).click()
    page.wait_for_function("() => shared.length")
    sent.append(page.evaluate("shared.pop().url"))
    yield sent


@pytest.fixture
def phones(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Phones]:
    """Phones for the page on which a server lets people start a group."""
    host = HostHome(tmp_path / "host")
    with host.running(warm_moot):
        (path,) = re.findall(r"/start/\w+", host.moot("gate", "link").out)
        with Phones(browser, f"https://{DOMAIN}:{host.port}{path}", copies=0) as made:
            yield made


def create_phone(phones: Phones) -> Page:
    page = phones.new(viewport=NARROW)
    page.add_init_script(FAKE_SHARE)
    return page


def ask_to_join(phones: Phones, link: str, name: str) -> Page:
    """Open a group's link on a new phone, and ask to join with this name; return the phone's page."""
    page = create_phone(phones)
    page.goto(link)
    page.get_by_label("Your name").fill(name)
    page.get_by_role("button", name="Ask to join").click()
    expect(page.get_by_role("heading", name=f"Thank you, {name}.")).to_be_visible()
    return page


def start_group(phones: Phones, group: str) -> Page:
    """Start a group as Ana, which takes two names and one press; return her phone's page."""
    ana = create_phone(phones)
    ana.add_init_script("delete HTMLFormElement.prototype.requestSubmit")  # as in Safari 15
    ana.goto(phones.url)
    expect(ana.get_by_text("Valley Federation runs this server. They can read everything")).to_be_visible()
    ana.get_by_label("Council’s name").fill(group)
    ana.get_by_label("Your name").fill("Ana")
    ana.get_by_role("button", name="Start").click()
    expect(ana.get_by_role("heading", name=f"{group} begins with you, Ana.")).to_be_visible()
    return ana


@pytest.mark.long
def test_friends_let_each_other_in_and_ask_a_first_question(phones: Phones) -> None:
    ana = start_group(phones, "Larch House")
    expect(ana.get_by_role("link", name="See the vote")).to_be_visible()
    expect(ana.locator("#signed")).to_contain_text("You voted")
    expect(ana.locator("#invitation + #signed")).to_be_visible()
    expect(ana.get_by_role("button", name="Send the link")).to_be_in_viewport(ratio=1)
    expect(ana.get_by_text("recovery words")).to_be_hidden()
    assert find_barriers(ana) == []
    with share_link(ana, "Send the link") as (link,):
        ben = create_phone(phones)
        ben.goto(link)
    expect(ben.get_by_text("Then one of them lets you in.")).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_label("Your name").fill("Ben")
    ben.get_by_role("button", name="Ask to join").click()
    expect(ben.get_by_role("heading", name="Thank you, Ben.")).to_be_visible()
    assert find_barriers(ben) == []
    with share_link(ben, "Tell them in the chat") as (address,):
        assert address == link.partition("/open")[0]
    expect(ana.get_by_text("Ben wants to join.")).to_be_visible()
    ana.get_by_role("button", name="Let them in").click()
    expect(ben.get_by_role("heading", name="2 of us are here.")).to_be_visible()

    ana.close()

    ask_to_join(phones, link, "Gül").close()
    expect(ben.get_by_text("Gül wants to join.")).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="Let them in").click()
    expect(ben.get_by_role("heading", name="3 of us are here.")).to_be_visible()

    ben.get_by_role("link", name="When do we meet?").click()
    expect(ben.get_by_role("radio", name="Days")).to_be_checked()
    for day in ben.get_by_role("checkbox").all()[:2]:
        day.check()
    ben.get_by_role("button", name="Ask", exact=True).click()
    expect(ben.get_by_role("heading", name="When do we meet?")).to_be_visible()


@pytest.mark.long
def test_group_can_be_started_again_on_its_first_day(phones: Phones, warm_moot: PreloadedMoot) -> None:
    warm_moot.clock.pass_by(30 * 86_400)  # so the clock of Ana's phone is a month behind
    ana = start_group(phones, "Larch Hose")
    room = ana.url.partition("/c/")[0]
    ana.get_by_role("link", name="What they can see").click()
    expect(ana.get_by_role("heading", name="What Valley Federation can see")).to_be_visible()
    assert find_barriers(ana) == []
    ana.goto(room)
    ana.get_by_text("Did something go wrong?").click()
    ana.get_by_role("button", name="Start again").click()
    expect(ana.get_by_label("Council’s name")).to_have_value("Larch Hose")
    assert find_barriers(ana) == []
    ana.get_by_label("Council’s name").fill("Larch House")
    ana.get_by_role("button", name="Start").click()
    expect(ana.get_by_role("heading", name="Larch House begins with you, Ana.")).to_be_visible()
    assert not ana.url.startswith(room)


@covered_by(
    "tests/pages/test_linked_fields.py::test_a_line_is_repeated_while_it_does_not_fit",
    "tests/pages/test_first_evening.py::test_friends_let_each_other_in_and_ask_a_first_question",
)
def test_a_name_from_a_link_is_repeated_while_it_does_not_fit(phones: Phones) -> None:
    group = "The-friends-of-the-yard-and-of-the-stairs-and-of-the-kitchen"
    ana = create_phone(phones)
    ana.goto(f"{phones.url}#group={group}")
    expect(ana.locator("[data-full-text]")).to_have_attribute("data-full-text", group)
    address = ana.evaluate(
        "() => fetch('', { method: 'POST', body: '{}', headers: { 'content-type': 'application/json' } })"
        ".then((response) => response.json()).then((reply) => reply.address)"
    )
    ana.goto(f"{address}/#group={group}")
    expect(ana.locator("[data-full-text]")).to_have_attribute("data-full-text", group)


@pytest.mark.long
def test_a_browser_that_forgets_keys_shows_the_words_at_once(phones: Phones) -> None:
    ana = create_phone(phones)
    ana.add_init_script(SAFARI)
    ana.goto(phones.url)
    expect(ana.get_by_text("Have pen and paper ready")).to_be_visible()
    ana.get_by_label("Council’s name").fill("Larch House")
    ana.get_by_label("Your name").fill("Ana")
    ana.get_by_role("button", name="Start").click()
    expect(ana.locator("#words li")).to_have_count(24)
    # She leaves without writing them down, so every page reminds her.
    ana.goto(ana.url.removesuffix("words"))
    expect(ana.get_by_role("link", name="Write down your 24 recovery words.")).to_be_visible()
    assert find_barriers(ana) == []
    with share_link(ana, "Send the link") as (link,):
        ben = create_phone(phones)
    ben.add_init_script(IPHONE)
    ben.goto(link)
    expect(ben.get_by_text("Add to Home Screen")).to_be_visible()
    ben.get_by_label("Your name").fill("Ben")
    ben.get_by_role("button", name="Ask to join").click()
    expect(ben.locator("#words li")).to_have_count(24)
    ben.goto(ben.url.partition("words")[0])
    reminder = ben.get_by_role("link", name="Write down your 24 recovery words.")
    reminder.click()
    expect(ben.get_by_role("button", name="Yes, I have")).to_be_enabled()
    number = int(re.findall(r"what is word (\d+)", ben.locator("#paper").inner_text())[0])
    ben.locator("#word").fill(ben.locator("#words li").nth(number - 1).inner_text())
    ben.get_by_role("button", name="Yes, I have").click()
    expect(ben.get_by_role("heading", name="Thank you, Ben.")).to_be_visible()
    expect(reminder).to_be_hidden()
