"""Write and sign texts in the editor, as a member does."""

from playwright.sync_api import Page, expect


def open_preview(page: Page) -> None:
    """Go to the editor's preview, unless it is on the screen."""
    tab = page.locator("#editor .tabs [data-show=preview]")
    if tab.get_attribute("aria-pressed") == "false":
        tab.click()
    expect(tab).to_have_attribute("aria-pressed", "true")


def sign_text(page: Page, button: str = "Propose and agree", *, kind: str = "") -> None:
    """Preview what is in the editor, and press `button`.

    kind: for a new proposal, the label that says whether it is a rule.
    """
    open_preview(page)
    if kind:
        page.get_by_role("radio", name=kind).check()
    page.get_by_role("button", name=button, exact=True).click()


def propose_text(page: Page, title: str = "", text: str = "", *, rule: bool = False) -> None:
    """Propose a task or a rule in the open editor, and wait for its page. Empty arguments leave their fields alone."""
    for label, words in (("What should happen?", title), ("The text", text)):
        if words:
            page.get_by_label(label, exact=True).fill(words)
    sign_text(page, kind="A rule" if rule else "Something to do")
    page.wait_for_url("**/p/*")
