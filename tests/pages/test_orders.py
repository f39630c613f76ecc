"""Test of a shared order on phones: Bea offers flour, Tim and Yan enter how many they want, and Bea orders it."""

import pytest
from playwright.sync_api import Page, expect

from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.other_councils import BEA, TIM, YAN


def press_button(phone: Page, name: str) -> None:
    phone.get_by_role("button", name=name, exact=True).click()


@pytest.mark.long
def test_order_is_rounded_to_a_whole_pack_and_its_bill_is_split(phones: Phones, hall: RunningHall) -> None:
    # No other test uses money in this council: prices without a currency are in the one that a council uses most.
    bea = phones.of(BEA, council="Birch Lane")
    bea.goto(f"{hall.place(hall.others['Birch Lane'])}/orders")
    bea.get_by_role("link", name="New order").click()
    expect(bea.get_by_role("heading", name="New order")).to_be_visible()
    bea.get_by_label("What is the order called?").fill("Flour for the winter")
    for field, typed in (
        ("What is it?", "Flour"),
        ("What does a pack cost?", "27,49 €"),
        ("How many are in a pack?", "25"),
        ("What unit is it counted in?", "kg"),
    ):
        bea.get_by_label(field).first.fill(typed)
    bea.get_by_text("Import a list from a spreadsheet").click()
    bea.get_by_label("Paste them here").fill("\n".join(f"Éclair {number}\t{number}.50" for number in range(1, 40)))
    press_button(bea, "Add to the form")
    expect(bea.get_by_text("Items now in the form: 40")).to_be_visible()
    # If a list does not say what its prices refer to, the page asks, and shows the first packs in both ways.
    bea.get_by_label("Paste them here").fill("What\tUnit\tPrice\tUnits per case\nTea\t100 g\t2.50\t4")
    press_button(bea, "Add to the form")
    bea.get_by_label("Tea: 1 pack = 4 × 100 g, €10.00").check()
    assert find_barriers(bea) == []
    press_button(bea, "Add to the form")
    expect(bea.get_by_text("Items now in the form: 41")).to_be_visible()
    expect(bea.get_by_text("Tea: 1 pack = 4 × 100 g, 10.00")).to_be_visible()
    press_button(bea, "Tell the others")
    expect(bea.get_by_role("heading", name="Flour for the winter")).to_be_visible()
    assert find_barriers(bea) == []
    tim = phones.of(TIM, council="Birch Lane")
    tim.goto(bea.url)
    tim.get_by_role("textbox", name="Search").fill("flour")
    expect(tim.locator("fieldset:visible")).to_have_count(1)
    amount_field = tim.get_by_label("I want").first
    expect(amount_field).to_have_accessible_description("kg")
    amount_field.fill("2,5")
    assert amount_field.evaluate("(field) => field.validity.patternMismatch"), "nobody gets 25 of it"
    amount_field.fill("10")
    tim.get_by_label("Or up to").first.fill("5")
    tim.get_by_role("button", name="Save").click()
    expect(tim.get_by_text("“Or up to” cannot be less than “I want”.")).to_be_visible()
    tim.get_by_label("Or up to").first.fill("15")
    press_button(tim, "Save")
    expect(tim.locator("#table")).to_contain_text("Tim")
    put_phone_away(tim)
    order = bea.url.rpartition("/")[2]
    wants = {"order": parse_operation_id(order), "wants": [[0, 8, 12]]}
    hall.node.say(YAN, hall.others["Birch Lane"].council.id, "order.say", wants, needs=[order])
    expect(bea.get_by_text("18 kg wanted, 25 kg ordered")).to_be_visible()
    bea.get_by_label("What does the delivery cost?").fill("4.90")
    expect(bea.locator("#goods")).to_contain_text("1 pack: Flour, 25 kg")
    press_button(bea, "Yes, I’ve ordered")
    expect(bea.locator("#table")).to_contain_text("Total: €32.39")
    expect(bea.get_by_text("You have placed the order.")).to_be_visible()
    bea.get_by_text("Is something missing, or has a price changed?").click()
    bea.get_by_label("What do they cost in total?").fill("28,00")
    press_button(bea, "Split the bill")
    expect(bea.get_by_text("Press “Save the changes” first")).to_be_visible()
    press_button(bea, "Save the changes")
    expect(bea.locator("#table")).to_contain_text("Total: €32.90")
    assert find_barriers(bea) == []
    press_button(bea, "Split the bill")
    expect(bea.locator("#bill")).to_contain_text("The bill has been split: €32.90.")
    tim.goto(bea.url)
    expect(tim.locator("#bill")).to_contain_text("paid €32.90. Your share is")
    expect(tim.locator("#bill").get_by_role("heading", name="Is this correct?")).to_be_visible()
    assert find_barriers(tim) == []
    press_button(tim, "Yes")
    expect(tim.locator("#bill").get_by_role("heading", name="Is this correct?")).to_be_hidden()
