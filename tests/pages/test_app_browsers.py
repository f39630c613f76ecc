"""Tests of links that are opened in the browser of a chat app. Chromium imitates the apps."""

from itertools import cycle

import pytest
from playwright.sync_api import expect

from tests.pages.halls import Phones, RunningHall, find_barriers
from tests.pages.test_sign_in import create_invitation
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long

IPHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_1 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Mobile/15E148"
SAFARI = f"{IPHONE} Version/18.1 Safari/604.1"
STANDALONE = 'Object.defineProperty(navigator, "standalone", { value: %s });'
BROWSERS = [
    (SAFARI, "window.TelegramWebviewProxy = {};", True),
    (f"{SAFARI} [WAiOS/2.25.1]", "", True),
    ("Mozilla/5.0 (Linux; Android 13; Pixel 6; wv) Chrome/130.0.0.0 Mobile Safari/537.36", "", True),
    (f"{SAFARI} KAKAOTALK/25.1.0 (INAPP)", "", True),
    ("Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko)", "", True),
    ("Mozilla/5.0 (Macintosh; Intel Mac OS X 10.15; rv:133.0) Gecko/20100101 Firefox/133.0", "", False),
    (IPHONE, STANDALONE % "false", True),
    (IPHONE, STANDALONE % "true", False),
    (SAFARI, STANDALONE % "false", False),
]
"""The user agent of each browser, a script that imitates it further, and whether it belongs to an app."""


@covered_by("tests/pages/test_app_browsers.py::test_the_invitation_goes_along_to_the_browser")
def test_only_apps_get_the_advice(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    session = phone.context.new_cdp_session(phone)
    session.send("Page.enable")
    pages = [(f"{hall.path}/proposals", "Continue"), (f"{hall.url}/phone", "It’s me")]
    # Both pages use the same detection, so they take turns. Each meets apps and other browsers.
    for (agent, script, is_app), (link, button) in zip(BROWSERS, cycle(pages)):
        session.send("Emulation.setUserAgentOverride", {"userAgent": agent})
        added = session.send("Page.addScriptToEvaluateOnNewDocument", {"source": script})
        phone.goto(link)
        expect(phone.get_by_role("button", name=button, exact=True)).to_be_enabled()
        expect(phone.locator("#inapp"), f"{agent} {script}").to_be_visible(visible=is_app)
        assert not is_app or phone.locator("#inapp samp").inner_text() == link
        session.send("Page.removeScriptToEvaluateOnNewDocument", added)


def test_the_invitation_goes_along_to_the_browser(phones: Phones, hall: RunningHall) -> None:
    link = f"{hall.url}/open#{create_invitation(hall, Person('a chat app'))[1]}"
    app = phones.new(user_agent=IPHONE)
    app.add_init_script(STANDALONE % "false")
    app.context.grant_permissions(["clipboard-read", "clipboard-write"])
    app.goto(link)
    expect(app.get_by_role("button", name="Ask to join")).to_be_enabled()
    expect(app.get_by_text("Add to Home Screen")).to_be_hidden()
    app.get_by_role("button", name="Copy the address").click()
    expect(app.get_by_text("Copied.")).to_be_visible()
    assert [app.url, app.evaluate("() => navigator.clipboard.readText()")] == [link, link]
    assert find_barriers(app) == []

    app.get_by_label("Your name").fill("\u3164\u200b")
    app.get_by_role("button", name="Ask to join").click()
    expect(app.get_by_label("Your name")).to_have_value("")
    app.get_by_label("Your name").fill("Oda")
    app.get_by_role("button", name="Ask to join").click()
    expect(app.locator("#words li")).to_have_count(24)
    app.goto(hall.url)
    expect(app.get_by_text("Thank you, Oda.")).to_be_visible()
    expect(app.locator("#inapp")).to_be_hidden()  # Her key is here now.
