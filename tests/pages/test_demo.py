"""Tests of the browser demos (`moot demo --hall` and `--host`), as a first-time visitor uses them."""

import json
import os
import signal
import subprocess
from datetime import UTC, datetime
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.runtime.demo.mill_street import get_next_evening
from tests.pages.crawl import crawl
from tests.pages.halls import PATIENCE, Phones, close_phone, fetch_pass, put_phone_away
from tests.pages.tabs import open_tab, open_us_row
from tests.pages.topics import find_topic
from tests.pages.votes import expect_sent
from tests.pages.waiting import wait_until
from tests.support.harness.child_processes import run_child
from tests.support.harness.table_tests import for_each_row
from tests.warm_moot import PreloadedMoot

ROOT = Path(__file__).resolve().parents[2]


@for_each_row("hour", range(24))
def test_demo_deadline_is_always_between_an_hour_and_a_day_away(hour: int) -> None:
    for minute in (0, 1, 30, 59):
        now = datetime(2026, 12, 31, hour, minute, 30, tzinfo=UTC)
        left = get_next_evening(now) / 1000 - now.timestamp()
        assert 3600 <= left < 86400


def decide_on_the_swing(phone: Page) -> None:
    find_topic(phone, "A swing in the yard").click()
    phone.get_by_role("button", name="Yes, I agree").click()
    expect(phone.get_by_text("You agreed, and now it is decided.")).to_be_visible()


def try_what_the_terminal_suggests(phone: Page) -> None:
    decide_on_the_swing(phone)
    expect(phone.locator("#deed, #upward")).to_contain_text(["I’ll do it", "Propose to Valley"])

    open_tab(phone, "Now")
    phone.locator("#turns summary", has_text="Our stove").click()
    phone.locator("#turns .turn[open]").get_by_role("link", name="Vote", exact=True).click()
    expect(phone.get_by_text("8 of 24 voted.")).to_be_visible()
    phone.get_by_label("I agree", exact=True).check()
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_sent(phone)
    expect(phone.get_by_text("9 of 24 voted.")).to_be_visible()

    open_tab(phone, "Now")
    phone.locator("#turns .turn[open]").get_by_role("button", name="Yes", exact=True).click()
    answer = "Answer “Yes” to “A ferry for the valley”"
    expect(phone.locator("#turns [data-answered]")).to_contain_text("We answered: Yes.")
    assert phone.inner_text("body").count("A ferry for the valley") == 1
    phone.reload()
    expect(phone.locator("#news")).to_contain_text(answer)
    open_tab(phone, "Decided")
    expect(phone.get_by_role("heading", level=1)).to_have_text("Decided")
    expect(phone.locator("main")).to_contain_text(answer)


@pytest.mark.long
def test_demo_visitor_acts_as_nina_and_finds_an_amendment_and_a_talk(
    tmp_path: Path, browser: Browser, real_time_moot: PreloadedMoot
) -> None:
    homes = tmp_path / "homes"
    with run_child(
        [real_time_moot.moot, "demo", "--hall", "--json", "--keep", str(homes)],
        env={**os.environ, "MOOT_HOME": str(tmp_path / "own"), "PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
    ) as demonstration:
        assert demonstration.stdout is not None
        url = json.loads(demonstration.stdout.readline())["url"]
        with Phones(browser, url.partition("/open")[0]) as phones:
            for is_first in (True, False):  # the address works for the next visitor too
                phone = phones.new()
                phone.goto(url)
                expect(phone.get_by_role("heading", level=1)).to_have_text("Welcome.")
                phone.get_by_role("button", name="Yes, it’s me").click()
                card = phone.locator("#turns .turn[open]")
                expect(card).to_contain_text("A ferry for the valley")
                if is_first:
                    put_phone_away(phone)
            expect(card.get_by_role("button", name="Abstain")).to_be_in_viewport()
            phone.locator("#turns summary", has_text="House rules").click()
            expect(card.locator("ins")).to_have_text("23:00")
            expect(card).to_contain_text("In summer we are still eating in the yard at ten.")
            expect(card).to_contain_text("My children sleep right above it.")
            expect(card.get_by_role("button", name="I agree")).to_be_enabled()
            expect(find_topic(phone, "Guest room rules")).to_contain_text("2 suggestions")
            find_topic(phone, "A cargo bike?").click()
            expect(phone.get_by_text("New for you")).to_be_visible()
            expect(phone.get_by_alt_text("Photo by Ana")).to_have_js_property("naturalWidth", 512)
            open_us_row(phone, "Tools", "Services", "Cleaning the stairs")
            expect(phone.locator("#assessment")).to_contain_text("No harsh chemicals Graded by 5 of 5 2 out of 5")
            open_us_row(phone, "Tools", "Plan together", "Help at home next month")
            expect(phone.locator("#plan-totals")).to_contain_text("short")
            fetch_pass(phone)  # The crawl only opens pages that answer at once.
            faults = crawl(phone)
            assert {address: found for address, found in faults.items() if found} == {}
            assert len(faults) > 60
            phone.goto(phones.url)
            try_what_the_terminal_suggests(phone)
        demonstration.send_signal(signal.SIGTERM)
        assert demonstration.wait() == 0
    assert not (tmp_path / "own").exists()
    assert not list(homes.glob("*/run.json")), "every node has ended"


@pytest.mark.long
def test_demo_visitor_starts_a_group_and_sees_another_come_back(
    tmp_path: Path, browser: Browser, real_time_moot: PreloadedMoot
) -> None:
    with run_child(
        [real_time_moot.moot, "demo", "--host", "--json"],
        env={**os.environ, "MOOT_HOME": str(tmp_path / "own"), "PYTHONPATH": str(ROOT)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    ) as demonstration:
        assert demonstration.stdout is not None
        links = json.loads(demonstration.stdout.readline())
        phone = browser.new_page(reduced_motion="reduce")
        phone.set_default_timeout(PATIENCE)
        phone.goto(links["join"])
        phone.get_by_label("Your name").fill("Zoe")
        phone.get_by_role("button", name="Ask to join").click()
        expect(phone.get_by_role("heading", name="When do we meet?")).to_be_visible()
        open_us_row(phone, "Server and copies")
        expect(phone.get_by_text("This phone’s copy is from")).to_be_visible()
        wait_until(phone, "() => caches.match('/rescue')")

        phone.goto(links["start"])
        phone.get_by_label("Council’s name").fill("Barn")
        phone.get_by_label("Your name").fill("Zoe")
        phone.get_by_role("button", name="Start").click()
        phone.get_by_role("button", name="Let them in").click()
        expect(phone.get_by_role("heading", name="of us are here")).to_be_visible()
        phone.get_by_role("link", name="Who cooks tomorrow?").click()
        phone.get_by_role("button", name="Ask", exact=False).last.click()
        expect(phone.get_by_text("Ben")).to_be_visible()

        demonstration.stdin.write("\n")
        demonstration.stdin.flush()
        phone.goto(next(line for line in demonstration.stderr if "/rescue#" in line).strip())
        expect(phone.get_by_text("Ana suggests that we carry on at")).to_be_visible()
        phone.get_by_role("button", name="Yes, send this phone’s copy").click()
        with phone.expect_popup() as opened:
            phone.get_by_role("button", name="Move this phone over").click()
        expect(opened.value.get_by_role("heading", name="When do we meet?")).to_be_visible()
        close_phone(phone.context)
        demonstration.send_signal(signal.SIGTERM)
        assert demonstration.wait() == 0
    assert not (tmp_path / "own").exists()
