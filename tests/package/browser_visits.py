"""Simulate what people do in the browser of a computer with the Debian package.

Usage: `python -m tests.package.browser_visits NAME ...`. NAME is a function of this module, followed by its arguments
if it has any.
"""

import re
import sys

from playwright.sync_api import expect, sync_playwright

from tests.pages.halls import PATIENCE, Phones, find_barriers, launch_chromium

URL = "http://localhost:4749"


def found(phones: Phones) -> None:
    """Let Ana found a council on the computer's pages, and create an invitation."""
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


def take(phones: Phones, file: str) -> None:
    """Let Ana found a council, and download a backup as `file`."""
    found(phones)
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
