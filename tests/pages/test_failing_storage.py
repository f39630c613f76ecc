"""Tests of pages in a browser whose storage fails or never answers, as Safari's can after a time in the background."""

import pytest

from tests.pages.halls import ADA, BEN, Phones, expect, run_hall
from tests.pages.waiting import wait_until

pytestmark = pytest.mark.long

LOST = "() => { throw new DOMException('Connection to Indexed Database server lost', 'UnknownError') }"
CACHES = "CacheStorage.prototype.match = CacheStorage.prototype.keys = CacheStorage.prototype.open"
FAULTS = (
    f"IDBDatabase.prototype.transaction = {LOST}",
    f"IDBFactory.prototype.open = {LOST}",
    "IDBFactory.prototype.open = () => ({})",
)
HURRY = "{ const repeat = setInterval; self.setInterval = (then, ms) => repeat(then, ms === 250 ? 5 : ms) }"
HAS_STORED_PAGE = "() => navigator.serviceWorker.controller && caches.match(location.href)"


def test_pages_open_and_say_why_buttons_do_not_work(browser, tmp_path):
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url, copies=0) as phones:
        address, ben = hall.proposes(ADA, "A bench", "Of larch."), phones.of(BEN, service_workers="allow")
        wait_until(ben, HAS_STORED_PAGE)
        for fault in (*FAULTS, f"{CACHES} = {LOST}", f"{CACHES} = () => new Promise(() => {{}})"):
            ben.context.service_workers[-1].evaluate(f"() => {{ {fault} }}")
            ben.goto(address)
            expect(ben.get_by_role("button", name="Yes, I agree")).to_be_enabled()
        assert ben.evaluate("async () => Boolean(await caches.match('/rescue'))")
        for fault in FAULTS:
            ben.add_init_script(f"{HURRY}; {fault}")
            ben.goto(address)
            expect(ben.get_by_text("This browser cannot reach its storage")).to_be_visible()
            expect(ben.get_by_text("Of larch.").first).to_be_visible()
            expect(ben.locator("[data-starting]")).to_have_count(0)


def test_no_saved_page_is_shown_while_the_storage_cannot_say_whose_browser_this_is(browser, tmp_path):
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url, copies=0) as phones:
        ben = phones.of(BEN, service_workers="allow")
        wait_until(ben, HAS_STORED_PAGE)
        ben.context.service_workers[-1].evaluate(f"() => {{ {FAULTS[0]} }}")
        ben.context.set_offline(True)
        ben.goto(hall.path)
        expect(ben.get_by_text("This page is not saved on this phone")).to_be_visible()


def test_each_visit_asks_the_browser_to_keep_the_key(phones):
    """Chromium refuses on a first visit, and decides anew only when it is asked."""
    ben = phones.of(BEN, fresh=True)
    ben.add_init_script("StorageManager.prototype.persist = async () => (self.wasAsked = true)")
    ben.reload()
    wait_until(ben, "() => self.wasAsked")
