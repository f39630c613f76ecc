"""Tests of the question and the warning that a member gets on a phone when recording the same twice."""

from collections.abc import Callable

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.pages.halls import ADA, BEN, CLEO, find_barriers
from tests.pages.valleys import found_commune, run_hall
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by


def record_twice_and_undo(page: Page, act: str, fill: Callable[[Locator], None]) -> None:
    form = page.locator(f"form[data-act={act}]")
    button = form.get_by_role("button", name="Record it", include_hidden=True)
    warning = page.get_by_role("group", name="This may be recorded twice")
    for count in (0, 1):
        expect(button).to_be_enabled()
        fill(form)
        form.get_by_label("What was it?").fill(f"shelves {count}")
        button.click()
        if count:
            expect(page.get_by_role("dialog")).to_contain_text("(shelves 0) Did it happen a second time?")
            page.get_by_role("button", name="No, only once").click()
            expect(form).to_contain_text("Nothing new was recorded.")
            button.click()
            page.get_by_role("button", name="Yes, record it again").click()
        expect(page.get_by_text(f"shelves {count}").first).to_be_visible()
        expect(warning).to_have_count(count)
    expect(warning).to_be_in_viewport(ratio=0.9)
    expect(warning).to_be_focused()
    assert find_barriers(page) == []
    warning.get_by_role("button", name="Undo").click()
    expect(warning).to_have_count(0)


@covered_by(
    "tests/unit/features/test_repeated_entries.py::test_a_repeat_counts_once_after_the_advised_command",
    "tests/unit/features/test_repeated_entries.py::test_whoever_has_to_confirm_a_repeat_is_told",
    "tests/pages/test_money.py::test_shared_bill_is_settled_and_a_receipt_is_refunded",
    "tests/pages/test_hours.py::test_help_counts_once_the_recipient_confirms_it",
    "tests/pages/test_undo_money.py::test_undo_leaves_no_second_reversal_and_reports_one_that_waits",
)
@pytest.mark.long
def test_a_repeated_entry_gets_a_warning_whose_button_undoes_it(tmp_path, browser, warm_moot) -> None:
    def fill_amount(form: Locator) -> None:
        form.get_by_label("How much?").fill("33 CHF")

    def fill_cash(form: Locator) -> None:
        fill_amount(form)
        form.get_by_label("Paid in cash from the common fund").check()

    def fill_hours(form: Locator) -> None:
        form.get_by_label("Someone helped me").check()
        form.get_by_label("Who was it?").select_option(label="Ben")

    # Other tests check the balances of the shared hall.
    world = found_commune("Mill House", ADA, BEN, CLEO)
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as place:
        place.phones.copies = 0
        ada = place.open(ADA, "/money")
        path = ada.url.removesuffix("/money")
        record_twice_and_undo(ada, "paid", fill_amount)
        expect(ada.locator("#owed")).to_contain_text("22.00")
        ada.goto(f"{path}/till")
        record_twice_and_undo(ada, "bought", fill_cash)
        expect(ada.locator("#there")).to_contain_text("33.00")
        ada.goto(f"{path}/hours")
        record_twice_and_undo(ada, "hours", fill_hours)
        expect(ada.locator("#entries")).to_contain_text("wrong after all")
