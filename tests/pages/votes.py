"""Wait for the line on a vote's page that says what has become of the reader's answer."""

from playwright.sync_api import Page

from tests.pages.webkit import expect


def expect_sent(phone: Page, words: str = "") -> None:
    """Expect that the hall has the reader's answer, which is `words` if given, and that nothing is left to send."""
    line = phone.locator("main:not(:has(.send:not([hidden]))) #fate :is([data-fate=sent], [data-fate=confirmed])")
    expect(line.filter(has_text=f"Your “{words}”") if words else line).to_be_visible()


def expect_queued(phone: Page) -> None:
    """Expect that the reader's last tick is signed, and waits on this phone."""
    expect(phone.locator(".answering:not(.is-changed) #kept")).to_be_visible()
