"""Test of a whole visit to the council's pages by keyboard alone: vote, propose, attach a file, comment, agree.

Signing in by keyboard is tested in `test_browser_engines.py`.
"""

import pytest
from playwright.sync_api import Keyboard, Page

from tests.pages.halls import ADA, CLEO, Phones, RunningHall, expect, put_phone_away
from tests.pages.votes import expect_sent

_IS_FOCUS_VISIBLE = """async () => {
  const at = document.activeElement;
  const isInView = ({ top, bottom }) => top < innerHeight && bottom > 0;
  for (let frame = 0; frame < 600 && !isInView(at.getBoundingClientRect()); frame++) await new Promise(requestAnimationFrame);
  const { outlineStyle, outlineWidth } = getComputedStyle(at.closest('.answer') ?? at);
  return at !== document.body && outlineStyle !== 'none' && parseFloat(outlineWidth) > 0 && isInView(at.getBoundingClientRect());
}"""
"""A script that checks whether the focused element is outlined, and visible once the page has scrolled to it."""
_FOCUSED_LABEL = """() => {
  const at = document.activeElement;
  return at === document.body ? '' : (at.ariaLabel ?? at.labels?.[0]?.textContent ?? at.textContent).trim();
}"""


def tab_to(phone: Page, name: str) -> Keyboard:
    """Press Tab until the element `name` has the focus, check that the focus is visible, and return the keyboard."""
    passed = []
    while not (label := phone.evaluate(_FOCUSED_LABEL)).startswith(name):
        passed.append(label)
        assert len(passed) < 80, f"{name} is not among {passed}"
        phone.keyboard.press("Tab")
    assert phone.evaluate(_IS_FOCUS_VISIBLE), name
    return phone.keyboard


@pytest.mark.long
def test_whole_visit_works_by_keyboard(phones: Phones, hall: RunningHall) -> None:
    vote = hall.asks("Do we oil the gate?")
    phone = phones.of(CLEO)
    tab_to(phone, "Skip to main content").press("Enter")
    phone.goto(vote)
    tab_to(phone, "Yes").press("Space")
    tab_to(phone, "Vote").press("Enter")
    expect_sent(phone)

    tab_to(phone, "Back").press("Enter")
    phone.wait_for_url(hall.path)
    tab_to(phone, "Topics").press("Enter")
    expect(phone.get_by_role("heading", name="Topics")).to_be_visible()
    tab_to(phone, "New").press("Enter")
    expect(phone.get_by_role("dialog", name="New")).to_be_visible()
    tab_to(phone, "Propose a text").press("Enter")
    expect(phone.get_by_label("What should happen?")).to_be_visible()
    with phone.expect_file_chooser() as chooser:
        tab_to(phone, "Pictures or other files").press("Enter")
    chooser.value.set_files([{"name": "branch.txt", "mimeType": "text/plain", "buffer": b"three metres up"}])
    tab_to(phone, "What should happen?").type("A swing for all")
    tab_to(phone, "The text").type("The walnut has a strong branch.")
    tab_to(phone, "Preview").press("Enter")
    expect(phone.locator("#preview")).to_be_focused()
    tab_to(phone, "Propose and agree").press("Enter")
    expect(phone.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
    expect(phone.get_by_text("proposes a rule")).to_be_visible()
    expect(phone.locator(".files")).to_contain_text("branch.txt")

    tab_to(phone, "Your comment").type("Who has a rope?")
    tab_to(phone, "Send").press("Enter")
    expect(phone.locator("#talk")).to_contain_text("Who has a rope?")
    phone.wait_for_function(_IS_FOCUS_VISIBLE)  # the author's focus is still visible

    # Ada answers and agrees; after each press the focus is on the next item.
    put_phone_away(phone)
    ada = phones.of(ADA)
    ada.goto(phone.url)
    tab_to(ada, ada.locator(".msg .time").inner_text()).press("Enter")
    tab_to(ada, "Reply").press("Enter")
    ada.keyboard.type("I do.")
    tab_to(ada, "Send").press("Enter")
    expect(ada.locator("#talk")).to_contain_text("I do.")
    ada.wait_for_function(_IS_FOCUS_VISIBLE)
    ada.reload()
    tab_to(ada, "Yes, I agree").press("Enter")
    expect(ada.get_by_text("We decided this today")).to_be_visible()
    ada.wait_for_function("() => document.activeElement !== document.body")
