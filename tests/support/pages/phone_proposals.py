"""Propose a text from a phone, such as one that tries to inject markup."""

from playwright.sync_api import Page, expect

from tests.pages.editor import propose_text
from tests.pages.tabs import open_tab

HOSTILE = (
    "<script>document.title = 'taken'</script><img src=x onerror=\"document.title = 'taken'\"> [Vote](javascript:alert(1)) "
    "![](https://evil.test/x.png) {{ 7 * 7 }} </textarea></title><b>bold</b>"
)
"""A member's text that tries to insert links, HTML and template code into a page."""


def propose(phone: Page, title: str, text: str) -> None:
    """Propose a text, and wait until its page shows the author's agreement."""
    open_tab(phone, "New")
    phone.get_by_role("link", name="Propose a text").click()
    propose_text(phone, title, text)
    expect(phone.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
