"""Browser tests of the shopping list: adding items and ticking them off, with and without a connection."""

import signal
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, run_hall, wait_until_idle
from tests.pages.tabs import open_tab, press_row
from tests.support.harness.repetitions import covered_by
from tests.support.pages.offline_phones import phone_with_worker, restart_node, wait_until_cached


@covered_by(
    "tests/unit/features/test_lists_pages.py::test_shopping_list_counts_what_is_left_and_leads_to_the_bill",
    "tests/pages/test_lists.py::test_ticks_and_items_wait_for_a_connection",
)
@pytest.mark.long
def test_members_add_and_tick_off_items_on_a_shared_list(phones: Phones, hall: RunningHall) -> None:
    cleo, ben = phones.of(CLEO), phones.of(BEN)
    cleo.goto(f"{hall.path}/us")
    press_row(cleo, "Tools")
    cleo.get_by_role("link", name="Shopping list").click()
    field = cleo.get_by_label("What do we need?")
    for thing in ("Milk", "Rice"):
        field.fill(thing)
        field.press("Enter")
        expect(cleo.get_by_role("button", name=thing)).to_be_visible()
        expect(field).to_have_value("")
    wait_until_idle(cleo)
    open_tab(ben, "New")
    ben.get_by_role("dialog").get_by_role("link", name="We need something").click()
    milk = ben.get_by_role("button", name="Milk")
    expect(milk).to_contain_text("Cleo")
    milk.click()
    expect(milk).to_have_attribute("aria-pressed", "true")
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="Remove what is done").click()
    expect(milk).to_have_count(0)
    expect(cleo.get_by_role("button", name="Milk")).to_have_count(0)
    expect(cleo.get_by_role("button", name="Rice")).to_be_visible()


@pytest.mark.long
def test_ticks_and_items_wait_for_a_connection(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "hall") as hall, Phones(browser, hall.url, copies=0) as phones:
        for thing in ("Milk", "Rice", "Salt"):
            hall.node.say(ADA, hall.world.council.id, "list.add", {"to": "shopping", "title": 0}, [thing])
        ben = phone_with_worker(phones)
        wait_until_cached(ben, f"{hall.path}/list/shopping")  # with the first page
        (listen,) = (one.partition("/p2p/")[0] for one in hall.node.ask("GET", "/v1/node")["addresses"])
        hall.node.end(signal.SIGTERM)
        ben.goto(f"{hall.path}/list/shopping")
        expect(ben.get_by_text("The server cannot be reached.")).to_be_visible()
        milk, rice = (ben.get_by_role("button", name=name) for name in ("Milk", "Rice"))
        for button, pressed in ((milk, "true"), (rice, "true"), (rice, "false")):
            button.click()
            expect(button).to_have_attribute("aria-pressed", pressed)
        expect(ben.locator(".unsent")).to_have_count(1)
        ben.get_by_label("What do we need?").fill("Eggs")
        ben.get_by_role("button", name="Add it").click()
        expect(ben.locator(".unsent", has_text="Eggs")).to_be_visible()
        assert find_barriers(ben) == []
        restart_node(hall, listen)
        ben.evaluate("() => dispatchEvent(new Event('online'))")
        expect(ben.get_by_role("button", name="Eggs")).to_be_visible()
        expect(ben.locator(".unsent")).to_have_count(0)
        expect(milk).to_have_attribute("aria-pressed", "true")
        expect(rice).to_have_attribute("aria-pressed", "false")
