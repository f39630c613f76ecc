"""A browser test of tidying the roll."""

import re
import time
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.runtime.maintenance.margin_doctor import fetch_margin
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, find_barriers, put_phone_away, run_hall
from tests.support.councils.quiet_councils import PEOPLE, found_cedar
from tests.support.harness.repetitions import covered_by


@covered_by(
    "tests/unit/web/pages/test_margin.py::test_removals_that_each_member_signs_in_one_visit_restore_the_margin",
    "tests/unit/web/pages/test_margin.py::test_any_signature_of_a_quiet_member_stops_the_search_for_assents",
)
@pytest.mark.long
def test_one_visit_signs_the_ticked_removals_and_a_member_can_stay(browser: Browser, tmp_path: Path) -> None:
    cedar = found_cedar(9, time.time_ns() // 1_000_000)
    with run_hall(tmp_path / "home", others=[cedar]) as hall, Phones(browser, hall.url) as phones:
        client = Client(load_config(tmp_path / "home"))
        assert fetch_margin(client, format_operation_id(cedar.council.id)).spare == 1
        omar = phones.of(PEOPLE[0], council="Cedar")
        omar.get_by_role("link", name="Can we still decide?").click()
        for name in ("Hugo", "Ines"):
            omar.get_by_label(f"{name} Has left").check()
        omar.get_by_label("Why?").fill("I asked. Both have moved.")
        expect(omar.get_by_text("Afterwards, 7 of us would be enough")).to_be_visible()
        assert find_barriers(omar) == []
        omar.evaluate("self.READS_SHEETS = true")
        omar.get_by_role("button", name="Ask to take them off the list").click()
        expect(omar.locator("dialog.signing")).to_contain_text(re.compile("Hugo.*Ines"))
        omar.get_by_role("dialog").get_by_role("button", name="I agree").click()
        expect(omar.get_by_text("You agree", exact=True)).to_have_count(2)
        put_phone_away(omar)

        nina = phones.of(PEOPLE[1], council="Cedar")
        nina.get_by_label("Hugo Has left").check()
        assert find_barriers(nina) == []
        nina.get_by_role("button", name="Take them off the list").click()
        expect(nina.get_by_label("Has left")).to_have_count(1)
        nina.get_by_role("button", name="No", exact=True).click()
        expect(nina.get_by_text("Have they left?")).to_have_count(0)

        hugo = phones.of(PEOPLE[-1], council="Cedar")
        hugo.get_by_role("button", name="I am still here").click()
        expect(hugo.get_by_text("2 agree.", exact=True)).to_be_visible()
        nina.reload()
        expect(nina.get_by_role("heading", name="Hugo is still here")).to_be_visible()
        nina.locator("[data-act=disagree] button").click()
        expect(hugo.get_by_text("1 agrees.")).to_be_visible()
