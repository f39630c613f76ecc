"""Test of the questions in a bank import: a refund that was recorded as cash, older months, and a further account."""

from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.halls import ADA, BEN, find_barriers
from tests.pages.test_bank_import import HEAD, preview_file
from tests.pages.valleys import found_commune, press_button, run_hall
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.councils.account_entries import write_entry
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot


def preview(page: Page, lines: Sequence[Line], before: int) -> None:
    preview_file(page, write_statement("camt", lines, before).decode())


@covered_by(
    "tests/unit/features/test_doubtful_bank_lines.py::test_a_refund_by_transfer_counts_once",
    "tests/unit/features/test_opening_balances.py::test_older_months_move_the_opening_balance",
    "tests/unit/features/test_opening_balances.py::test_a_wrong_name_starts_no_further_account",
    "tests/unit/features/test_bank_notices.py::test_each_row_with_an_unreadable_date_is_named",
    "tests/pages/test_bank_import.py::test_bank_file_is_recorded_once",
)
@pytest.mark.long
def test_a_refund_by_transfer_counts_once(tmp_path: Path, browser: Browser, warm_moot: PreloadedMoot) -> None:
    world = found_commune("Mill House", ADA, BEN)
    cash = ("place", "till")
    today = datetime.fromtimestamp(world.clock / 1000, UTC).date().isoformat()
    write_entry(world, ADA, (cash, -20000), (None, 20000), unit="EUR", heading="count", day="2025-01-01")
    write_entry(world, ADA, (cash, 700), (None, -700), unit="EUR", day=today)
    write_entry(world, BEN, (BEN, 4310), (None, -4310), unit="EUR", day=today)
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as place:
        place.phones.copies = 0
        page = place.open(ADA, "/till")
        path = page.url.removesuffix("/till")
        page.get_by_role("button", name="I paid it back").click()
        expect(page.get_by_text("The common fund paid Ben €43.10.").first).to_be_visible()

        page.goto(f"{path}/year/bank")
        lines = [
            Line(today, -4310, "Ben Roth", "flour"),
            Line(today, -700, "Valley Bank", "fee"),
            Line(today, 10000, "Counter", "cash"),
        ]
        preview(page, lines, -1250)
        before = page.get_by_label("How much was there before these payments?")
        expect(before).to_have_value("-12.50")
        refund = page.get_by_role("group", name="Ben Roth")
        expect(refund.get_by_role("radio", name="Later")).to_be_checked()
        refund.get_by_label("The same payment").check()
        fee = page.get_by_role("group", name="Valley Bank")
        fee.get_by_label("Another payment").check()
        fee.get_by_label("Whose is this?").select_option("General")
        page.get_by_label("Counter cash").select_option("Cash taken to or from the bank")
        expect(page.get_by_text("When did this cash leave")).to_be_hidden()
        assert find_barriers(page) == []
        press_button(page, "Record it")
        expect(page.get_by_text("both the bank and our accounts show €37.40.")).to_be_visible()

        older = [Line("2025-02-03", -1250, "Valley Bank", "fee")]
        preview(page, older, 0)
        expect(page.get_by_text("€0.00 replaces the opening balance")).to_be_visible()
        press_button(page, "Record it")
        expect(page.get_by_text("both the bank and our accounts show -€12.50.")).to_be_visible()

        preview_file(
            page,
            "Date,Own account,Name,Amount,Original amount\n2025-05-02,700111,Hosting,-18.40,20.00 USD\n"
            "14-May-5,700111,Waterworks,-31.25,\n2025-05-19,700111,Maria Novak,50.00,\n",
        )
        for notice in ("Line 3 is left out", "USD was taken from another column"):
            expect(page.get_by_text(notice)).to_be_visible()

        page.get_by_label("What do we call this account?").fill("bnak")
        preview(page, lines[:1], -1250)
        expect(page.get_by_text("This file starts a further bank account")).to_be_visible()
        expect(page.get_by_label("This file is from the account")).to_have_attribute("required", "")

        page.goto(f"{path}/year")
        expect(page.get_by_text("bank: €37.40", exact=True)).to_be_visible()
        expect(page.get_by_text(": €93.00").first).to_be_visible()


@covered_by(
    "tests/unit/features/test_cash_and_transfers.py::test_a_named_transfer_is_neither_income_nor_spending",
    "tests/unit/features/test_cash_and_transfers.py::test_a_script_has_to_say_whether_a_count_missed_a_deposit",
    "tests/unit/features/test_cash_and_transfers.py::test_a_line_and_its_offset_are_undone_together",
    "tests/pages/test_bank_import.py::test_bank_file_is_recorded_once",
    "tests/pages/test_undo_money.py::test_undo_leaves_no_second_reversal_and_reports_one_that_waits",
)
@pytest.mark.long
def test_cash_and_transfers_are_no_income(tmp_path: Path, browser: Browser, warm_moot: PreloadedMoot) -> None:
    world = found_commune("Mill House", ADA, BEN)
    cash = ("place", "till")
    write_entry(world, ADA, (cash, -2000), (None, 2000), unit="EUR", heading="count", day="2025-01-01")
    write_entry(world, ADA, (cash, -30000), (None, 30000), unit="EUR", day="2025-05-08")
    write_entry(world, ADA, (cash, 30100), (None, -30100), unit="EUR", heading="count", day="2025-05-10")
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as place:
        place.phones.copies = 0
        page = place.open(ADA, "/year/bank")
        path = page.url.removesuffix("/year/bank")
        preview(page, [Line("2025-05-12", 30000, "Counter", "cash"), Line("2025-05-13", -7000, "Mill", "savings")], 0)
        page.get_by_label("Mill savings").select_option("A transfer between our bank accounts")
        page.get_by_role("radio", name="Cash taken to or from the bank").check()
        expect(page.locator("#cash").get_by_role("radio", name="Later")).to_be_checked()
        page.get_by_role("radio", name="Before the count of").check()
        assert find_barriers(page) == []
        press_button(page, "Record it")
        expect(page.get_by_text("both the bank and our accounts show €230.00.")).to_be_visible()
        expect(page.get_by_role("button", name="Record it")).to_be_hidden()

        page.goto(f"{path}/year")
        for words in ("€300.00 came in.", "€1.00 went out.", "money on its way between our accounts: €70.00"):
            expect(page.get_by_text(words).first).to_be_visible()

        page.goto(f"{path}/till")
        expect(page.get_by_text("In cash: €19.00.")).to_be_visible()
        press_button(page, "Undo: €300.00 from money on its way between our accounts to bank.")
        expect(page.get_by_text("Import that statement again.")).to_be_visible()
        page.reload()
        expect(page.get_by_text("On its way between our accounts: €70.00.")).to_be_visible()
        expect(page.get_by_text("At the bank: -€70.00.")).to_be_visible()


@covered_by(
    "tests/unit/features/test_bank_accounts.py::test_each_account_of_a_file_is_imported_like_a_file_of_its_own",
    "tests/unit/features/test_bank_accounts.py::test_an_account_can_have_another_number",
    "tests/pages/test_bank_import.py::test_bank_file_is_recorded_once",
)
@pytest.mark.long
def test_the_accounts_of_one_file_are_imported_apart(
    tmp_path: Path, browser: Browser, warm_moot: PreloadedMoot
) -> None:
    world = found_commune("Mill House", ADA, BEN)
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as hall:
        hall.phones.copies = 0
        ada = hall.open(ADA, "/year/bank")
        rows = "700111;03.04.2026;Bakery;bread;-11,00;EUR\n700222;14.04.2026;Sparebank;fee;-22,00;EUR\n"
        preview_file(ada, f"Auftragskonto;{HEAD}{rows}")
        expect(ada.get_by_text("This file holds several bank accounts. Choose one above")).to_be_visible()
        assert find_barriers(ada) == []
        place = ada.get_by_label("What do we call this account?")
        for number, name, payer in (("700111", "current", "Bakery"), ("700222", "savings", "Sparebank")):
            ada.get_by_label("Which account of this file?").select_option(number)
            expect(place).to_have_value("")
            place.fill(name)
            ada.get_by_role("button", name="See what is in it").click()
            ada.get_by_label(payer).select_option("General")
            if name == "savings":
                ada.get_by_label("This file is from the account").check()
            ada.get_by_role("button", name="Record it").click()
            expect(ada.get_by_text("1 line is already in the accounts.")).to_be_visible()
        place.fill("current")
        ada.get_by_role("button", name="See what is in it").click()
        expect(ada.get_by_text("This file is from the account 700222.")).to_be_visible()
        ada.goto(ada.url.removesuffix("/bank"))
        for balance in ("current: €11.00 (overspent)", "savings: €22.00 (overspent)"):
            expect(ada.get_by_text(balance, exact=True)).to_be_visible()
