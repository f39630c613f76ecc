"""Browser test of cash in a first year: the opening balance, and questions about what came before a count."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from tests.pages.halls import ADA, BEN, find_barriers
from tests.pages.test_bank_questions import preview
from tests.pages.valleys import found_commune, press_button, run_hall
from tests.support.accounts.bank_files import Line
from tests.support.harness.clocks import use_clock
from tests.warm_moot import PreloadedMoot


@pytest.mark.long
def test_a_first_year_is_closed_with_its_cash(tmp_path: Path, browser: Browser, warm_moot: PreloadedMoot) -> None:
    world = found_commune("Mill House", ADA, BEN)
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as place:
        place.phones.copies = 0
        page = place.open(ADA, "/till")
        path = page.url.removesuffix("/till")
        dialog = page.get_by_role("dialog")
        page.get_by_text("Count the money").click()
        page.locator("#amount-count").fill("120 EUR")
        page.locator("#day-count").fill("2026-01-08")
        press_button(page, "I’ve counted it")
        expect(page.get_by_text("€120.00 more than recorded")).to_be_visible()

        page.goto(f"{path}/year/bank")
        lines = [
            Line("2025-11-03", 20000, "Fair"),
            Line("2025-11-20", -2500, "Power"),
            Line("2025-12-10", 8000, "Counter"),
        ]
        preview(page, lines, 50000)
        for payer, account in (
            ("Fair", "General"),
            ("Power", "General"),
            ("Counter", "Cash taken to or from the bank"),
        ):
            page.get_by_label(payer).first.select_option(account)
        press_button(page, "Record it")
        expect(page.get_by_text("both the bank and our accounts show €755.00.")).to_be_visible()

        page.goto(f"{path}/year")
        page.get_by_text("Close the year").click()
        expect(page.get_by_text("less than nothing")).to_be_visible()
        expect(page.get_by_role("button", name="Ask for approval")).to_have_count(0)
        assert find_barriers(page) == []
        press_button(page, "Record the cash that we began with")
        expect(dialog).to_contain_text("held €200.00")
        dialog.get_by_role("button", name="Yes").click()
        press_button(page, "Ask for approval")
        for words in ("We began with €700.00", "€875.00"):
            expect(page.locator("#text .doc")).to_contain_text(words)

        page.goto(f"{path}/till")
        page.locator("#amount-bought").fill("30")
        page.get_by_label("What was it?").fill("Seeds")
        page.locator("#day-bought").fill("2026-01-05")
        page.get_by_label("Paid in cash from the common fund").check()
        press_button(page, "Record it")
        dialog.get_by_role("button", name="Cancel").click()
        press_button(page, "Record it")
        dialog.get_by_role("button", name="Yes").click()
        expect(page.get_by_label("What was it?")).to_have_value("")
        expect(page.get_by_text("In cash: €120.00.")).to_be_visible()
