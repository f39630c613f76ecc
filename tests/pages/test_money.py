"""Tests of shared costs on two phones: who paid for a supper, who confirms it, and the refund from the common fund."""

from pathlib import Path

import pytest
from PIL import Image
from playwright.sync_api import expect

from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away


@pytest.mark.long
def test_shared_bill_is_settled_and_a_receipt_is_refunded(hall: RunningHall, phones: Phones, tmp_path: Path) -> None:
    ben = phones.of(BEN)
    ben.goto(f"{hall.path}/money")
    bill = ben.locator("form[data-act=paid]")
    expect(bill.get_by_role("button", name="Record it")).to_be_enabled()  # the form has loaded completely
    if bill.get_by_label("Which currency?").count():
        bill.get_by_label("Which currency?").select_option("EUR")
    bill.get_by_label("How much?").fill("1.234 EUR")
    bill.get_by_label("What was it?").fill("supper")
    bill.get_by_role("button", name="Record it").click()
    expect(bill.get_by_role("status")).to_have_text("“1.234 EUR” could mean two different amounts. Write: 1234 / 1.23")
    bill.get_by_label("How much?").fill("30,01 EUR")
    bill.get_by_role("button", name="Record it").click()
    expect(ben.get_by_text("You paid €30.01.")).to_be_visible()
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/money")
    assert find_barriers(ada) == []
    cleo = phones.of(CLEO)
    cleo.goto(f"{hall.path}/money")
    for phone in (ada, cleo):
        phone.get_by_role("button", name="Yes: Ben paid €30.01. Your share is €10.00.").click()
        expect(phone.get_by_text("You owe Ben €10.00.")).to_be_visible()
    put_phone_away(cleo)
    ben.get_by_text("Who pays as one household?").click()
    ben.locator("form[data-act=household]").get_by_label("Cleo").check()
    ben.locator("form[data-act=household]").get_by_label("you").check()
    ben.get_by_role("button", name="Treat as one household").click()
    expect(ben.get_by_text("owes your household €10.00.")).to_be_visible()
    ben.get_by_role("button", name="Separate them: Cleo and you").click()
    expect(ben.get_by_text("your household")).to_have_count(0)
    ada.get_by_text("Settle up with fewer payments").click()
    ada.get_by_role("button", name="Settle up this way").click()
    ada.get_by_role("button", name="I paid it back: Give Ben €10.00.").click()
    ben.get_by_role("button", name="gave you €10.00.").and_(ben.get_by_role("button", name="Yes")).click()
    expect(
        ben.get_by_text("saved a short list of payments that settles everything. 1 payment is left.")
    ).to_be_visible()
    ben.get_by_role("button", name="I got it back: Cleo gives you €10.00.").click()
    expect(ben.get_by_text("You owe no one anything, and no one owes you.")).to_be_visible()
    put_phone_away(ada)

    paper = tmp_path / "receipt.png"
    Image.new("RGB", (40, 60), "white").save(paper)
    ben.goto(f"{hall.path}/till")
    flour = ben.locator("form[data-act=bought]")
    flour.get_by_label("How much?").fill("12.34 EUR")
    flour.get_by_label("What was it?").fill("flour")
    flour.get_by_label("The receipt").set_input_files(paper)
    flour.get_by_role("button", name="Record it").click()
    expect(ben.get_by_text("You bought something for us: €12.34.")).to_be_visible()
    ada.goto(f"{hall.path}/till")
    assert find_barriers(ada) == []
    expect(ada.get_by_role("link", name="The receipt").first).to_be_visible()
    ada.get_by_role("button", name="I paid it back in cash: Ben bought something for us: €12.34.").click()
    ben.get_by_role("button", name="Yes: The common fund paid you €12.34.").click()
    expect(ben.get_by_role("heading", name="Is this correct?")).to_have_count(0)

    flour.get_by_label("How much?").fill("2 EUR")
    flour.get_by_label("What was it?").fill("salt")
    flour.get_by_role("button", name="Record it").click()
    add_receipt = ben.get_by_text("Add the receipt").first
    add_receipt.click()
    expect(add_receipt).to_be_in_viewport(ratio=1)
