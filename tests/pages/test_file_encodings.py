"""Test that each page that reads a file asks for its encoding, and goes on with the file that was chosen."""

from io import BytesIO
from zipfile import ZipFile

import pytest
from playwright.sync_api import Page, expect

from tests.pages.halls import ADA, Phones, RunningHall, find_barriers
from tests.support.harness.repetitions import covered_by

NAME = "Ayşe Yılmaz"
QUESTION = "In which line are all letters right?"
SEE = "See what is in it"
STATEMENT = "Date,Name,Description,Amount,Currency\n2026-05-15,{},fee,50.00,SEK\n"


def upload(page: Page, button: str, *texts: str) -> None:
    files = [{"name": "list.txt", "mimeType": "text/plain", "buffer": text.encode("windows-1254")} for text in texts]
    page.locator("[type=file]").set_input_files(files)
    page.get_by_role("button", name=button).click()


def choose(page: Page, button: str) -> None:
    select = page.get_by_label(QUESTION).first
    expect(select).to_have_value("")
    assert find_barriers(page) == []
    select.select_option(label=select.get_by_role("option", name=NAME).text_content())
    page.get_by_role("button", name=button).click()


@covered_by(
    "tests/unit/formats/file_formats/test_saved_encodings.py::test_names_are_right_at_once_or_after_one_choice",
    "tests/unit/formats/file_formats/test_saved_encodings.py::test_each_file_for_an_archive_gets_its_own_choice",
    "tests/unit/formats/file_formats/test_saved_encodings.py::test_the_names_in_a_zip_become_titles_with_the_right_letters",
    "tests/unit/features/test_bank_encodings.py::test_the_choice_is_remembered_for_one_account_as_far_as_it_settles_the_letters",
)
@pytest.mark.long
def test_every_import_asks_for_the_encoding(phones: Phones, hall: RunningHall) -> None:
    page = phones.of(ADA)
    page.goto(f"{hall.path}/year/bank")
    upload(page, SEE, STATEMENT.format(NAME))
    choose(page, SEE)
    expect(page.get_by_label(f"SEK 50.00 {NAME}")).to_be_visible()
    upload(page, SEE, STATEMENT.format("Doğan"))
    expect(page.get_by_label("SEK 50.00 Doğan")).to_be_visible()
    expect(page.get_by_text("This file was read as windows-1254")).to_be_visible()
    page.get_by_role("button", name="Wrong: ask me again").click()
    expect(page.get_by_label(QUESTION)).to_have_value("")
    expect(page.get_by_role("button", name="Record it")).to_be_hidden()

    page.goto(f"{hall.path}/letters/list")
    upload(page, "Read the names", f"Name\n{NAME}\n")
    choose(page, "Read the names")
    expect(page.locator("#names")).to_have_value(NAME)
    upload(page, "Read the names", "Name\nDoğan\n")
    expect(page.get_by_label(QUESTION)).to_have_value("")

    page.goto(f"{hall.path}/before/money")
    upload(page, SEE, f"who,how much\n{NAME},10\nAda,4\n")
    choose(page, SEE)
    expect(page.locator("#who").get_by_label(NAME)).to_be_visible()

    page.goto(f"{hall.path}/orders?new=1")
    page.get_by_text("Import a list from a spreadsheet").click()
    upload(page, "Add to the form", f"what,price\nTea of {NAME},4.50\n")
    choose(page, "Add to the form")
    expect(page.locator("summary", has_text=f"Tea of {NAME}")).to_be_visible()

    page.goto(f"{hall.path}/archive/new")
    upload(page, SEE, f"{NAME} was elected.", f"{NAME} resigned.")
    choose(page, SEE)
    expect(page.get_by_text("2 texts")).to_be_visible()

    data = BytesIO()
    with ZipFile(data, "w") as archive:
        archive.writestr("X" * len(NAME) + ".txt", "We decided.")
    packed = data.getvalue().replace(b"X" * len(NAME), NAME.encode("cp857"))
    page.locator("[type=file]").set_input_files({"name": "all.zip", "mimeType": "application/zip", "buffer": packed})
    page.get_by_role("button", name=SEE).click()
    choose(page, SEE)
    expect(page.get_by_text("1 text")).to_be_visible()
