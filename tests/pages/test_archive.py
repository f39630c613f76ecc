"""Tests of moving a group in: discussions from Loomio become an archive, and a list of members is invited."""

import re
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pytest
from PIL import Image
from playwright.sync_api import Page, expect

from tests.pages.halls import ADA, BEN, BROKEN, Phones, RunningHall, drop_response, find_barriers, intercept_next
from tests.pages.shortcuts import fetch_text, open_phone
from tests.support.files.loomio_exports import write_export
from tests.support.files.office_documents import build_docx
from tests.support.harness.repetitions import covered_by
from tests.support.pages.served_html import fetch_html


@pytest.mark.long
def test_loomio_export_is_imported_as_an_archive(phones: Phones, hall: RunningHall, tmp_path: Path) -> None:
    export = tmp_path / "mill.json"
    export.write_bytes(write_export(300))  # large enough to be shortened before it is sent
    ada = open_phone(phones, ADA, f"{hall.path}/archive")
    ada.get_by_role("link", name="Add old texts").click()
    ada.get_by_label("The file").set_input_files(export)
    ada.get_by_role("button", name="See what is in it").click()
    expect(ada.get_by_label("Conflicts")).not_to_be_checked()
    expect(ada.get_by_label("What do we call this archive?")).to_have_value("Mill Lane")
    ada.get_by_text("Leave out what some people wrote").click()
    ada.get_by_label("Rosa", exact=True).check()
    assert find_barriers(ada) == []
    intercept_next(ada, f"{hall.path}/operations", drop_response)
    ada.get_by_role("button", name="Add to our archive").click()
    expect(ada.get_by_text(BROKEN)).to_be_visible()
    ada.get_by_role("button", name="Add to our archive").click()
    expect(ada.get_by_role("heading", name="Mill Lane")).to_be_visible()
    assert find_barriers(ada) == []

    results = fetch_html(hall, BEN, f"{hall.path}/search?q=companies%20Cleo")
    found = re.findall(r'<li><a class="voice" href="([^"#]+)', results)[0]
    assert "The people named did not sign it." in fetch_text(hall, BEN, found)
    assert "Nothing found." in fetch_text(hall, BEN, f"{hall.path}/search?q=Rosa")

    ada.locator("#rows a").first.click()
    ada.get_by_text("Does someone want their texts removed?").click()
    assert find_barriers(ada) == []
    ada.get_by_label("Whose texts?").select_option(index=0)
    ada.get_by_role("button", name="Remove these texts").click()
    expect(ada.get_by_text("Removed because someone asked for it.").first).to_be_visible()


@pytest.mark.long
def test_original_is_kept_with_its_text_until_it_is_removed(phones: Phones, hall: RunningHall) -> None:
    picture = BytesIO()
    Image.new("RGB", (300, 225)).save(picture, "PNG", compress_level=0)
    with ZipFile(document := BytesIO(build_docx("<w:p><w:r><w:t>A new gutter</w:t></w:r></w:p>")), "a") as parts:
        parts.writestr("word/media/image1.png", picture.getvalue())  # too large to be sent with its operation
    with ZipFile(folder := BytesIO(), "w") as files:
        files.writestr("May.docx", document.getvalue())
    ada = open_phone(phones, ADA, f"{hall.path}/archive/new")
    ada.get_by_label("The file").set_input_files(
        {"name": "Old.zip", "mimeType": "application/zip", "buffer": folder.getvalue()}
    )
    ada.get_by_role("button", name="See what is in it").click()
    expect(ada.get_by_label("Keep the original file")).to_be_checked()
    intercept_next(ada, "**/contents/1", drop_response)
    ada.get_by_role("button", name="Add to our archive").click()
    expect(ada.get_by_text(BROKEN)).to_be_visible()
    ada.get_by_role("button", name="Add to our archive").click()
    ada.get_by_role("link", name="May").click()
    with ada.expect_download() as download:
        ada.get_by_role("link", name="Download the original file").click()
    assert (download.value.suggested_filename, download.value.path().read_bytes()) == ("May.docx", document.getvalue())
    ada.get_by_text("Does someone want their texts removed?").click()
    ada.get_by_role("button", name="Remove only the original file").click()
    expect(ada.get_by_role("link", name="Download the original file")).to_have_count(0)
    expect(ada.get_by_text("A new gutter")).to_be_visible()


@pytest.mark.long
def test_an_outdated_preview_overwrites_nothing(phones: Phones, hall: RunningHall) -> None:
    def preview(page: Page, text: bytes) -> None:
        page.get_by_label("The file").set_input_files({"name": "Cellar.txt", "mimeType": "text/plain", "buffer": text})
        page.get_by_role("button", name="See what is in it").click()
        expect(page.get_by_role("button", name="Add to our archive")).to_be_visible()

    def add(page: Page, total: int) -> None:
        page.get_by_role("button", name="Add to our archive").click()
        expect(page.locator("#rows a")).to_have_count(total)

    address = f"{hall.path}/archive/new"
    first = open_phone(phones, ADA, address)
    preview(first, b"3 May 2019\nA pump")
    add(first, 1)
    first.goto(address)
    preview(first, b"4 June 2020\nA drain")
    second = open_phone(phones, ADA, address)
    preview(second, b"5 July 2021\nA shelf")
    add(second, 2)
    first.get_by_role("button", name="Add to our archive").click()
    expect(first.get_by_text("The archive has changed in the meantime.")).to_be_visible()
    first.goto(address)
    preview(first, b"4 June 2020\nA drain")
    add(first, 3)


@pytest.mark.long
def test_a_lone_closed_subgroup_needs_a_tick(phones: Phones, hall: RunningHall) -> None:
    export = b"Export for Barn\nGroups (2)\nId,Name\n1,Barn\n2,Care\nDiscussions (1)\nId,Group,Title\n1,2,A quarrel\n"
    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/archive/new")
    ada.get_by_label("The file").set_input_files({"name": "barn.csv", "mimeType": "text/csv", "buffer": export})
    ada.get_by_role("button", name="See what is in it").click()
    expect(ada.get_by_label("Care: 1 text. The file does not say who could read this.")).not_to_be_checked()
    ada.get_by_role("button", name="Add to our archive").click()
    expect(ada.get_by_text("Choose at least one group.")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_invitation_list.py::test_the_list_shows_who_has_not_joined_yet",
    "tests/pages/test_invitation_list.py::test_columns_and_rows_of_a_list_can_be_chosen",
)
@pytest.mark.long
def test_everyone_on_a_list_gets_an_invitation(phones: Phones, hall: RunningHall) -> None:
    ada = open_phone(phones, ADA, f"{hall.path}/letters")
    ada.get_by_role("link", name="Invite everyone on a list").click()
    names = {"name": "a.csv", "mimeType": "text/csv", "buffer": b"First name;Last name\nUma;Lind\nBen;\n"}
    ada.get_by_label("A file with names").set_input_files(names)
    ada.get_by_role("button", name="Read the names").click()
    expect(ada.locator("#names")).to_have_value("Uma Lind\nBen")
    ada.get_by_role("button", name="Create the invitations").click()
    expect(ada.get_by_text("For Uma Lind", exact=True)).to_be_visible()
    expect(ada.get_by_text("For Ben", exact=True)).to_have_count(0)
    ada.goto(f"{hall.path}/letters")
    expect(ada.locator("#missing").get_by_text("Uma Lind")).to_be_visible()
    assert find_barriers(ada) == []
