"""Tests of checking a list of members on the page, before everyone on it is invited."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import ADA, Phones, RunningHall, find_barriers

REGISTER = b"""Called;Clan;Born;Moved out
Una Holt;Roe;1950;
Una Holt;Roe;1981;
Vic Moss;Dale;1940;2001-05-01
;Fenn;1990;
"""


@pytest.mark.long
def test_columns_and_rows_of_a_list_can_be_chosen(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/letters/list")
    names = ada.locator("#names")
    names.fill("Ben")
    ada.get_by_label("A file with names").set_input_files({"name": "a.csv", "mimeType": "text/csv", "buffer": REGISTER})
    ada.get_by_role("button", name="Read the names").click()
    expect(names).to_have_value("Ben\nUna Holt\nUna Holt (2)")
    for text in (
        "No heading says where the names are.",
        "Rows left out: 1 (marked as having left or died)",
        "Rows left out: 1 (no name in the ticked columns)",
        "Several rows have the same name",
    ):
        expect(ada.get_by_text(text)).to_be_visible()
    assert find_barriers(ada) == []
    ada.get_by_role("checkbox", name="Clan", exact=True).check()
    ada.get_by_role("checkbox", name="Vic Moss").check()
    expect(names).to_have_value("Ben\nUna Holt Roe\nUna Holt Roe (2)\nVic Moss Dale\nFenn")
    names.fill("Ben\nUna Holt Roe\nUna junior\nVic Moss Dale\nFenn")
    ada.get_by_role("checkbox", name="Fenn").uncheck()
    expect(names).to_have_value("Ben\nUna junior\nUna Holt Roe\nVic Moss Dale")
    ada.get_by_role("button", name="Create the invitations").click()
    for name in ("Una junior", "Una Holt Roe", "Vic Moss Dale"):
        expect(ada.get_by_text(f"For {name}", exact=True)).to_be_visible()
    expect(ada.get_by_text("members or already invited: Ben")).to_be_visible()


@pytest.mark.long
def test_several_names_on_a_line_are_shown_before_they_are_invited(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/letters/list")
    ada.locator("#names").fill("Wen, Xia, Yan")
    ada.get_by_role("button", name="Create the invitations").click()
    expect(ada.get_by_text("Check that there is now one name on each line")).to_be_visible()
    expect(ada.locator("#names")).to_have_value("Wen\nXia\nYan")
    ada.get_by_role("button", name="Create the invitations").click()
    expect(ada.get_by_text("For Xia", exact=True)).to_be_visible()
