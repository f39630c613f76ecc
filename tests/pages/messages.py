"""What members do in a discussion, in a browser."""

from playwright.sync_api import Locator, Page

from tests.pages.halls import expect


def find_message(page: Page, text: str) -> Locator:
    """Return the last message with these words, not counting those that it quotes."""
    return page.locator(".msg").filter(has=page.locator(".said", has_text=text)).last


def send_message(page: Page, text: str) -> None:
    page.get_by_label("Your comment").fill(text)
    page.locator("#composer").get_by_role("button", name="Send").click()
    expect(page.get_by_label("Your comment")).to_have_value("")
    expect(page.locator("#composer[aria-busy]")).to_have_count(0)


def press_message(page: Page, text: str) -> Locator:
    """Show the buttons of a message, and return it."""
    message = find_message(page, text)
    expect(page.locator("#composer").get_by_role("button", name="Send")).to_be_enabled()
    if not message.locator(".tools").is_visible():
        message.locator(".time").click()
    return message


def reply_to(page: Page, text: str, words: str) -> None:
    press_message(page, text).get_by_role("button", name="Reply").click()
    send_message(page, words)


def open_more(page: Page, text: str) -> None:
    press_message(page, text).get_by_role("link", name="More", exact=True).click()
    page.wait_for_url("**/w/*")


def suggest(page: Page, paragraph: str, wording: str, why: str = "", button: str = "Suggest it") -> None:
    expect(page.locator("#composer button.do")).to_be_enabled()
    page.locator(".pressable > p", has_text=paragraph).click()
    page.get_by_role("button", name="Change", exact=True).click()
    page.get_by_label("Write it your way").fill(wording)
    page.locator("#because").fill(why)
    page.get_by_role("button", name=button).click()
    expect(page.locator("#paragraph")).to_be_hidden()
