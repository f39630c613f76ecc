"""Test of a plug-in's page in a browser: the seed library, installed with pip."""

import os
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.halls import BEN, CLEO, Phones, find_barriers, open_pending_item, put_phone_away, run_hall
from tests.pages.tabs import open_us_row
from tests.support.nodes.installed_plugins import ROOT, SEED_LIBRARY, install_with_pip


def open_library(phone: Page) -> None:
    open_us_row(phone, "Tools", "Seed library")
    expect(phone.get_by_role("button", name="Offer it")).to_be_enabled()
    expect(phone.locator("#bar h1")).to_have_text("Seed library")
    expect(phone.locator("h1")).to_have_count(1)


@pytest.mark.long
def test_members_offer_ask_for_and_delete_seeds(browser: Browser, tmp_path: Path) -> None:
    install_with_pip(tmp_path / "site", SEED_LIBRARY)
    program = os.pathsep.join(map(str, (ROOT, tmp_path / "site")))
    with run_hall(tmp_path / "home", program=program) as hall, Phones(browser, hall.url, copies=0) as phones:
        cleo, ben = phones.of(CLEO), phones.of(BEN)
        open_library(cleo)
        open_library(ben)
        cleo.get_by_label("Variety").fill("Painted <Lady>")
        cleo.get_by_label("Weight in grams").fill("0")
        cleo.get_by_label("How to grow it").fill("Sow in May.\n\nGive them poles.")
        cleo.get_by_role("button", name="Offer it").click()
        expect(cleo.get_by_text("A packet weighs between 1 and 5000 grams.")).to_be_visible()
        cleo.get_by_label("Weight in grams").fill("40")
        cleo.get_by_label("Weight in grams").press("Enter")
        expect(cleo.get_by_text("40 g from Cleo")).to_be_visible()
        expect(cleo.get_by_label("Variety")).to_be_empty()
        expect(ben.get_by_text("Painted <Lady>")).to_be_visible()
        assert find_barriers(cleo) == []

        ben.get_by_label("Variety").fill("Half a thought")
        ben.get_by_role("button", name="Ask for it").click()
        expect(ben.get_by_text("Reserved for Ben")).to_be_visible()
        expect(ben.get_by_label("Variety")).to_have_value("Half a thought")
        put_phone_away(ben)

        cleo.goto(hall.path)
        open_pending_item(cleo, "Ben would like these seeds.")
        expect(cleo.get_by_role("button", name="I have handed it over")).to_be_enabled()
        cleo.get_by_text("Delete", exact=True).click()
        cleo.get_by_role("button", name="Delete it for everyone").click()
        expect(cleo.get_by_text("No seeds are on offer.")).to_be_visible()
