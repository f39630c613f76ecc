"""The users grade a service badly, and the council ends it."""

import time

from playwright.sync_api import Page, expect

from tests.pages.co_op.fixture import CoOp
from tests.pages.halls import find_barriers, open_pending_item
from tests.pages.signatures import sign_votes, split_address
from tests.pages.valleys import JON, KIM, LEA, UMA, press_button

PROMISES = ("Carers come on time", "They travel by bicycle")


def fill_in_service(co_op: CoOp, title: str, provider: str, assessors: str) -> Page:
    """Let Lea fill in the form for a service that is due for review today, and press "Preview"."""
    lea = co_op.open(LEA, "/begin")
    lea.get_by_role("link", name="Commission a service").click()
    fields = {"What is the service?": title, "Who provides it?": provider, "Total amount": "1200 EUR"}
    fields |= {"Promise 1": PROMISES[0], "Promise 2": PROMISES[1]}
    fields["Review date"] = time.strftime("%Y-%m-%d", time.localtime(time.time()))
    for label, value in fields.items():
        lea.get_by_label(label).fill(value)
    lea.get_by_label("Who assesses it?").select_option(label=assessors)
    press_button(lea, "Preview")
    return lea


def end_a_bad_service(co_op: CoOp) -> None:
    """Commission home care, let three of the five members of the committee Users grade it, and end it."""
    lea = fill_in_service(co_op, "Home care", "Sunrise and Ida", "Users")
    expect(lea.get_by_text("seem to do the work themselves: Ida.")).to_be_visible()
    assert find_barriers(lea) == []
    lea.get_by_label("Who provides it?").fill("Sunrise")
    press_button(lea, "Preview")
    press_button(lea, "Propose and agree")
    address = co_op.agree(lea).partition("?")[0]

    phone = co_op.open(UMA)
    open_pending_item(phone, "Home care")
    expect(phone.get_by_role("button", name="Start the assessment")).to_be_enabled()
    assert find_barriers(phone) == []
    press_button(phone, "Start the assessment")
    phone.wait_for_url("**/b/*")
    ballot = phone.url
    co_op.open(UMA, ballot)
    for promise, grade in zip(PROMISES, "02", strict=True):
        phone.get_by_role("group", name=promise).get_by_text(grade, exact=True).click()
    press_button(phone, "Vote")
    expect(phone.locator("#head")).to_have_attribute("data-stage", "ask voted")
    co_op.put_away()
    sign_votes(co_op.hill.hall, *split_address(ballot), [(KIM, [1, 2]), (JON, [5, 5])])
    co_op.count(phone)

    lea = co_op.open(LEA, address)
    rows = [f"{promise} Graded by 3 of 5 {grade} out of 5" for promise, grade in zip(PROMISES, "12", strict=True)]
    expect(lea.locator("#assessment li")).to_have_text(rows)
    lea.get_by_role("link", name="Renew").click()
    lea.get_by_label("What do these months cost in all?").fill("350")
    press_button(lea, "Preview")
    expect(lea.locator("main")).to_contain_text("1550.00")
    lea = co_op.open(LEA, address)
    lea.get_by_role("link", name="End it").click()
    press_button(lea, "Propose and agree")
    co_op.agree(lea, on_phone=False)
    section = co_op.open(UMA, address).locator("#assessment")
    expect(section).to_contain_text("We have ended this service.")
    expect(section.locator("li")).to_have_text(rows)
