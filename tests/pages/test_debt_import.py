"""Test of importing earlier debts from a Splitwise export, which the page shows before it records anything."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import ADA, Phones, RunningHall, find_barriers

SPLITWISE = """Date,Description,Category,Cost,Currency,Cleo N.,Benny,Zoe

2026-11-01,"Supper, with wine",Dining out,30.00,DKK,20.00,-10.00,-10.00

2026-12-21,Total balance, , ,DKK,20.00,-10.00,-10.00
"""


@pytest.mark.long
def test_splitwise_list_is_checked_and_recorded_once(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/before/money")
    ada.get_by_label("The file", exact=True).set_input_files(
        {"name": "our house.csv", "mimeType": "text/csv", "buffer": SPLITWISE.encode("utf-16")}
    )
    ada.get_by_role("button", name="See what is in it").click()
    ada.get_by_label("Benny").select_option("Ben")
    assert find_barriers(ada) == []
    ada.get_by_role("button", name="Continue").click()
    expect(ada.get_by_text("Benny owes Cleo N. DKK 10.00.", exact=True)).to_be_visible()
    expect(ada.get_by_text("Zoe owes Cleo N. DKK 10.00. One of them is not in this council")).to_be_visible()
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text("No one here owes anyone here anything that is not already recorded.")).to_be_visible()
    expect(ada.get_by_role("button", name="Record it")).to_be_hidden()
    expect(ada.get_by_text("Recorded.", exact=True)).to_be_visible()
    ada.get_by_label("Which currency").select_option("CHF")
    expect(ada.locator("#lines")).to_be_hidden()
    ada.goto(f"{hall.path}/money")
    expect(ada.get_by_text("imported from our house.csv")).to_be_visible()
