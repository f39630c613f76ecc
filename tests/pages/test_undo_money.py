"""Undo reverses an entry once, and says whether the correction still waits."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from tests.pages.halls import ADA, BEN, CLEO, Phones, run_hall
from tests.pages.shortcuts import open_phone
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.small_councils import World


def write_mistakes(world: World) -> None:
    payment = write_entry(world, CLEO, (ADA, 600), (CLEO, -600), unit="EUR")
    for author in (CLEO, BEN):
        write_entry(world, author, (ADA, -600), (CLEO, 600), unit="EUR", on=payment, needs=(payment,))
    confirm_entries(world, ADA, write_entry(world, BEN, (BEN, 1200), (None, -1200), unit="EUR"))


@pytest.mark.long
def test_undo_leaves_no_second_reversal_and_reports_one_that_waits(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "home", past=write_mistakes) as hall, Phones(browser, hall.url, copies=0) as phones:
        ada = open_phone(phones, ADA, f"{hall.path}/money")
        questions = ada.locator("form[data-act=notSo], form[data-act=so]").get_by_role("button", name="No")
        expect(questions).to_have_count(2)
        ada.locator("form[data-act=putRight] button").click()
        expect(ada.get_by_text("You owe no one anything, and no one owes you.")).to_be_visible()
        expect(questions).to_have_count(0)

        ada.goto(f"{hall.path}/till")
        ada.locator("form[data-act=putRight] button").click()
        expect(ada.get_by_text("someone else still has to confirm it")).to_be_visible()
