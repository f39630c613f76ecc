"""Measure the time from a press on "Vote" to the finished signature, on the pages of a real node."""

from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Final

from playwright.sync_api import Page, Playwright, expect

from tests.pages.halls import BEN, Phones, launch_chromium, run_hall

__all__ = ["time_votes"]

_FILL: Final = """async (number) => {
  const copy = (await import(STATIC + "/copy_requests.js")).openCopy(location.pathname.split("/")[2]);
  for (let left = number; left > 0; ) {
    const records = Array.from({ length: Math.min(left, 5000) }, () => [`operation ${crypto.randomUUID()}`, crypto.getRandomValues(new Uint8Array(500))]);
    if (await copy.store.write((await copy.getState()).revision, records)) left -= records.length;
  }
}"""
_PRESS: Final = """(button) => new Promise((resolve) => {
  const sign = crypto.subtle.sign.bind(crypto.subtle), start = performance.now();
  crypto.subtle.sign = (...all) => sign(...all).finally(() => resolve((performance.now() - start) / 1000));
  button.click();
})"""


def _time_vote(page: Page, address: str) -> float:
    page.goto(address)
    button = page.get_by_role("button", name="Vote", exact=True)
    expect(button).to_be_enabled()
    page.get_by_role("radio", name="Yes", exact=True).check()
    seconds = float(button.evaluate(_PRESS))
    page.get_by_role("link", name="Change my vote").wait_for()
    return seconds


def time_votes(playwright: Playwright, operations: int, presses: int) -> float:
    """Return the median time of several open votes, in seconds.

    operations: how many records of 500 random bytes are added to the phone's copy before.
    """
    with TemporaryDirectory() as folder, run_hall(Path(folder) / "home") as hall:
        addresses = [hall.asks(f"Plant tree {number}?") for number in range(presses)]
        with launch_chromium(playwright) as browser, Phones(browser, hall.url, copies=None) as phones:
            page = phones.of(BEN, fresh=True)
            page.evaluate(_FILL, operations)
            return median(_time_vote(page, address) for address in addresses)
