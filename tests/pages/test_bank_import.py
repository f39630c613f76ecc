"""Test of importing a bank file: it is previewed, only new payers need an answer, and nothing is recorded twice."""

import re

import pytest
from playwright.sync_api import Page, Route, expect

from tests.pages.halls import ADA, BROKEN, Phones, RunningHall, drop_response, find_barriers, intercept_next

HEAD = "Buchungstag;Name Zahlungsbeteiligter;Verwendungszweck;Betrag;Waehrung\n"
MAY = "03.05.2026;N. Novak;flat 21 May;50,00;SEK\n14.05.2026;Elverket;power;-30,00;SEK\n15.05.2026;Elverket;more power;-3,00;SEK\n"


def preview_file(page: Page, text: str) -> None:
    page.get_by_label("The file", exact=True).set_input_files(
        {"name": "may.csv", "mimeType": "text/csv", "buffer": text.encode()}
    )
    page.get_by_role("button", name="See what is in it").click()


@pytest.mark.long
def test_bank_file_is_recorded_once(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/year/bank")
    preview_file(ada, HEAD + "soon;Ada;x;5,00;SEK\n")
    expect(ada.get_by_text("Line 2: “soon” is not a date. Correct it.")).to_be_visible()
    # This file could be a credit card statement, so the user confirms the direction of its payments once.
    preview_file(ada, "Datum;Text;Betrag\n03.05.2026;N. Novak flat 21 May;50,00 SEK\n14.05.2026;Elverket;-30,00 SEK\n")
    expect(ada.get_by_label("SEK 50.00 came from N. Novak flat 21 May.")).to_be_checked()
    assert find_barriers(ada) == []
    ada.get_by_role("button", name="That is right").click()
    expect(ada.get_by_label("SEK 50.00 N. Novak flat 21 May")).to_be_visible()
    preview_file(ada, HEAD + MAY)
    expect(ada.get_by_label("Elverket power (1 more line)")).to_be_visible()  # The last preview had Novak too.
    expect(ada.get_by_label("SEK 50.00 N. Novak flat 21 May")).to_be_visible()
    expect(ada.get_by_role("button", name="That is right")).to_be_hidden()
    ada.get_by_text("Several accounts, or another currency?").click()
    place = ada.get_by_label("What do we call this account?")
    previewed = place.input_value()
    place.fill("savings")
    expect(ada.get_by_role("button", name="Record it")).to_be_hidden()
    ada.reload()
    expect(ada.locator("html")).not_to_have_attribute("data-starting", re.compile(".*"))
    expect(ada.locator("#place")).to_have_value(previewed)  # The name is no draft.
    preview_file(ada, HEAD + MAY)
    ada.get_by_label("SEK 50.00 N. Novak flat 21 May").select_option("A household that is not listed yet")
    ada.get_by_label("What is it called?").and_(ada.locator(":visible")).fill("flat 21")
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text("Payments recorded just now: 1. Left for later: 2.")).to_be_visible()

    ada.get_by_label("Elverket power (1 more line)").select_option("General")
    intercept_next(ada, f"{hall.path}/operations", drop_response)
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text(BROKEN)).to_be_visible()
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text("3 lines are already in the accounts.")).to_be_visible()
    expect(ada.get_by_role("button", name="Record it")).to_be_hidden()

    # A payment can be split for this time only.
    preview_file(ada, HEAD + MAY + "01.06.2026;N. Novak;June;50,00;SEK\n")
    ada.get_by_text("SEK 50.00 N. Novak: flat 21").click()
    ada.get_by_role("button", name="Several share it").and_(ada.locator(":visible")).click()
    ada.get_by_label("How much of it?").nth(1).fill("30")
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text("A payment cannot be recorded in part.")).to_be_visible()
    ada.get_by_label("Whose is it this time?").last.select_option("General")
    assert find_barriers(ada) == []
    # An answer that is changed after a broken connection counts, unless the earlier one had arrived.
    for typed, break_connection in (("10", Route.abort), ("30", drop_response)):
        ada.get_by_label("How much of it?").nth(1).fill(typed)
        intercept_next(ada, f"{hall.path}/operations", lambda route, act=break_connection: act(route))
        ada.get_by_role("button", name="Record it").click()
        expect(ada.get_by_text(BROKEN)).to_be_visible()
    ada.get_by_label("How much of it?").nth(1).fill("45")
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text("4 lines are already in the accounts.")).to_be_visible()
    expect(ada.get_by_text("recorded with your earlier answers")).to_be_visible()

    # A file whose balance does not fit is recorded only once its account is confirmed.
    preview_file(ada, HEAD + "14.06.2026;Elverket;power;-7,00;SEK\n")
    ada.get_by_label("What was the bank’s balance after the last payment").fill("25000")
    ada.get_by_role("button", name="See what is in it").click()
    expect(ada.get_by_text("The balance in this file does not fit.")).to_be_visible()
    answer = ada.get_by_label("This file is from the account: bank")
    ada.get_by_role("button", name="Record it").click()
    expect(answer).to_be_focused()
    assert find_barriers(ada) == []
    answer.check()
    ada.get_by_role("button", name="Record it").click()
    expect(ada.get_by_text("1 line is already in the accounts.")).to_be_visible()
    ada.goto(f"{hall.path}/year")
    expect(ada.get_by_text("bank: SEK 60.00", exact=True)).to_be_visible()
    expect(ada.get_by_text("contributions: SEK 70.00", exact=True)).to_be_visible()
    expect(ada.get_by_text("We owe SEK 70.00 to 1 person or household.", exact=True)).to_be_visible()


def test_long_name_is_refused_and_not_cut(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/year/bank")
    preview_file(ada, HEAD + "03.05.2026;Kim Larsen;rent;71,37;SEK\n")
    whose = ada.get_by_label("Kim Larsen rent")
    whose.select_option("A household that is not listed yet")
    name = ada.get_by_label("What is it called?")
    typed = "The flat on the second floor of the old mill"
    name.fill(typed)
    expect(name).to_have_value(typed)
    blocking = ada.locator("#asked :invalid")
    expect(blocking).to_have_count(1)
    ada.get_by_role("button", name="Several share it").click()
    warning = ada.get_by_text("Characters over the limit: 4")
    expect(warning).to_have_count(1)
    whose.first.select_option("General")
    expect(warning).to_be_hidden()
    expect(blocking).to_have_count(0)
    expect(name.first).to_be_hidden()
    ada.get_by_label("The file", exact=True).set_input_files({"name": "b.csv", "mimeType": "text/csv", "buffer": b"x"})
    expect(ada.get_by_role("button", name="Record it")).to_be_hidden()
