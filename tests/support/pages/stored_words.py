"""Recovery words that a browser has stored, because they are not on paper yet."""

from playwright.sync_api import Page, expect

__all__ = ["STORE_UNUSED_KEY", "check_press_waits_for_paper"]

STORE_UNUSED_KEY = """async () => void (await (await import(`${STATIC}/browser_storage.js`)).ownDevice())"""
"""A script that leaves what a press of "Show what to type" leaves: a key that no one needs."""


def check_press_waits_for_paper(page: Page, button: str) -> None:
    """Check that a press is refused while another person's words are stored, and then delete those words."""
    page.evaluate("""async () => (await import(`${STATIC}/browser_storage.js`)).keep("words", new Uint8Array(32))""")
    page.get_by_role("button", name=button).click()
    expect(page.get_by_text("holds other recovery words")).to_be_visible()
    expect(page.get_by_role("link", name="Write down your 24")).to_be_visible()
    page.evaluate("""async () => (await import(`${STATIC}/browser_storage.js`)).forget("words")""")
