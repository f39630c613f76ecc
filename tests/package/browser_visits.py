"""Simulate what people do in the browser of a computer with the Debian package.

Usage: `python -m tests.package.browser_visits NAME ...`. NAME is a function of this module, followed by its arguments
if it has any.
"""

import re
import sys

from playwright.sync_api import Page, expect, sync_playwright

from tests.pages.editor import propose_text
from tests.pages.halls import PATIENCE, Phones, find_barriers, launch_chromium, open_pending_item
from tests.pages.tabs import open_tab

URL = "http://localhost:4749"


def found(phones: Phones) -> Page:
    """Let Ana found a council on the computer's pages, and return her page, which shows an invitation."""
    ana = phones.new()
    ana.goto(f"{URL}/keeper")  # as the desktop menu does
    ana.get_by_label("Council’s name").fill("Mill Street")
    ana.get_by_label("How many people?").fill("3")
    ana.locator("#begin").get_by_label("Your name").fill("Ana")
    ana.get_by_role("button", name="Start", exact=True).click()
    words = ana.locator("#words li")
    expect(words).to_have_count(24)
    field = ana.get_by_label(re.compile("what is word"))
    word_number = int(re.findall(r"\d+", field.evaluate("field => field.labels[0].textContent"))[-1])
    field.fill(words.nth(word_number - 1).inner_text())
    ana.get_by_role("button", name="Yes, I have").click()
    ana.get_by_role("link", name="Create an invitation").click()
    ana.get_by_role("button", name="Create an invitation").click()
    expect(ana.locator("#digits")).to_contain_text(re.compile(r"\d"))
    return ana


def decide(phones: Phones) -> None:
    """Let three neighbours found a council on the computer's pages and make a decision."""
    ana = found(phones)
    digits = re.sub(r"\D", "", ana.locator("#digits").inner_text())
    others = [phones.new() for _ in range(2)]
    for other, name in zip(others, ("Ben", "Cleo"), strict=True):
        other.goto(f"{URL}/open#{digits}")
        other.get_by_label("Your name").fill(name)
        other.get_by_role("button", name="Ask to join").click()
        expect(other.locator("#words li")).to_have_count(24)
    open_tab(ana, "Us")
    ana.get_by_role("button", name="Let them all in").click()
    expect(ana.locator(".people li")).to_have_count(3)
    ana.goto(URL)
    open_tab(ana, "New")
    ana.get_by_role("link", name="Propose a text").last.click()
    propose_text(ana, "A bench for the street", "Of larch, in front of the mill.")
    expect(ana.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
    others[0].goto(URL)
    open_pending_item(others[0])
    others[0].get_by_role("button", name="Yes, I agree").click()
    expect(ana.get_by_text("We decided this")).to_be_visible()


def take(phones: Phones, story: str, file: str) -> None:
    """Play the story `found` or `decide`, and let Ana download a backup as `file`."""
    {"found": found, "decide": decide}[story](phones)
    ana = phones.new()
    ana.goto(f"{URL}/keeper")
    expect(ana.get_by_text("It stores the records of Mill Street.")).to_be_visible()
    assert find_barriers(ana) == []
    with ana.expect_download() as download:
        ana.get_by_role("button", name="Make a backup").click()
    download.value.save_as(file)
    expect(ana.get_by_text("It is in your downloads")).to_be_visible()


def bring(phones: Phones, file: str) -> None:
    """Restore the backup `file` on a new computer."""
    ana = phones.new()
    ana.goto(URL)
    ana.get_by_role("link", name="Join or restore").click()
    ana.get_by_role("link", name="I have a backup").click()
    assert find_barriers(ana) == []
    ana.get_by_label("The backup").set_input_files(
        {"name": "holiday.jpg", "mimeType": "image/jpeg", "buffer": b"no copy" * 999}
    )
    ana.get_by_role("button", name="Restore it").click()
    expect(ana.get_by_text("This file is not a backup of a council")).to_be_visible()
    ana.get_by_label("The backup").set_input_files(file)
    ana.get_by_role("button", name="Restore it").click()
    expect(ana.get_by_role("heading", name="Mill Street has been restored.")).to_be_visible()


def full(phones: Phones) -> None:
    """Check what the council's pages say when the disk is full, to someone who cannot use a terminal."""
    ana = phones.new(locale="de")
    ana.goto(URL)
    expect(ana.get_by_text("Die Festplatte ist voll.")).to_be_visible()
    assert find_barriers(ana) == []


if __name__ == "__main__":
    expect.set_options(timeout=PATIENCE)
    with sync_playwright() as playwright, Phones(launch_chromium(playwright), URL) as those:
        {"take": take, "bring": bring, "full": full}[sys.argv[1]](those, *sys.argv[2:])
