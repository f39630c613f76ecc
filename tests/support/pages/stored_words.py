"""Recovery words that a browser has stored, because they are not on paper yet."""

from playwright.sync_api import Page, expect

__all__ = ["check_press_waits_for_paper", "read_words", "write_down"]


def read_words(phone: Page) -> str:
    """Return the recovery words that a page shows, once it shows them."""
    expect(phone.locator("#words li")).to_have_count(24)
    return " ".join(phone.locator("#words li").all_inner_texts())


def write_down(tablet: Page, words: str) -> None:
    """Follow the link to the stored words, and confirm that they are on paper."""
    tablet.get_by_role("link", name="Write down your 24").click()
    assert read_words(tablet) == words
    number = int(tablet.get_by_text("what is word").inner_text().split()[-1].rstrip("?"))
    tablet.locator("#word").fill(words.split()[number - 1])
    with tablet.expect_navigation():
        tablet.get_by_role("button", name="Yes, I have").click()


def check_press_waits_for_paper(page: Page, button: str) -> None:
    """Check that a press is refused while another person's words are stored, and then delete those words."""
    page.evaluate("""async () => (await import(`${STATIC}/browser_storage.js`)).keep("words", new Uint8Array(32))""")
    page.get_by_role("button", name=button).click()
    expect(page.get_by_text("holds other recovery words")).to_be_visible()
    expect(page.get_by_role("link", name="Write down your 24")).to_be_visible()
    page.evaluate("""async () => (await import(`${STATIC}/browser_storage.js`)).forget("words")""")
