"""Tests of searching a council's discussion, and of pictures that belong to a text."""

import re
import struct
import zlib

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import parse_operation_id
from tests.pages.editor import propose_text, sign_text
from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers
from tests.pages.raw_requests import send_request, sign_in_headers
from tests.pages.shortcuts import fetch_text, open_phone, sign_text_on
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_proposals import HOSTILE


def build_png(width: int, height: int) -> bytes:
    """Return a black PNG image of this size."""

    def chunk(name: bytes, data: bytes) -> bytes:
        return struct.pack(">I", len(data)) + name + data + struct.pack(">I", zlib.crc32(name + data))

    head = struct.pack(">IIBBBBB", width, height, 8, 0, 0, 0, 0)
    rows = zlib.compress(bytes((width + 1) * height))
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", head) + chunk(b"IDAT", rows) + chunk(b"IEND", b"")


@covered_by(
    "tests/unit/web/test_search_index.py::test_search_matches_all_words_in_any_case_and_order",
    "tests/unit/web/test_search_index.py::test_a_version_is_found_as_its_page_shows_it_until_a_part_is_erased",
    "tests/unit/web/pages/test_search.py::test_talks_and_their_comments_are_found_until_they_are_hidden",
)
@pytest.mark.long
def test_search_finds_texts_and_comments(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A well", "Behind the barn.")
    comment = sign_text_on(hall, ADA, address, f"The dowser says: twelve metres. {HOSTILE}")
    ben = open_phone(phones, BEN, f"{hall.path}/search")
    ben.get_by_role("textbox", name="Search").fill("DOWSER metres")
    ben.get_by_role("button", name="Search").press("Enter")
    expect(ben.locator("mark")).to_have_text("dowser")
    expect(ben.locator("#rows")).to_contain_text("<script>")
    assert find_barriers(ben) == []
    found = ben.get_by_role("link", name="A well").get_attribute("href")
    assert "twelve metres" in fetch_text(hall, BEN, found)

    # Deleted text is no longer found, although it was found before.
    body = {"operation": parse_operation_id(comment), "attachments": [0]}
    hall.node.say(ADA, hall.world.council.id, "talk.erase", body, needs=[comment])
    assert "Nothing found." in fetch_text(hall, BEN, ben.url)


@covered_by(
    "tests/pages/test_composer.py::test_pictures_stay_readable_or_are_refused",
    "tests/pages/test_editor.py::test_pasted_rules_become_a_draft_that_takes_suggestions_in",
    "tests/pages/test_talks.py::test_a_talk_becomes_a_proposal_with_its_file",
)
@pytest.mark.long
def test_pictures_are_reduced_and_keep_their_names(phones: Phones, hall: RunningHall) -> None:
    ada = open_phone(phones, ADA, f"{hall.path}/new?what=proposal")
    ada.get_by_label("What should happen?").fill("A pond")
    ada.get_by_label("The text").fill("As in the picture.")
    files = [("the pond.png", "image/png", build_png(2000, 1000)), ("../Größe.txt", "text/plain", b"four by two")]
    ada.get_by_label("Pictures or other files").set_input_files(
        [{"name": name, "mimeType": mime_type, "buffer": data} for name, mime_type, data in files]
    )
    propose_text(ada)
    image = ada.locator(".files img")
    expect(image).to_be_visible()
    expect(ada.locator(".files")).to_contain_text("the pond.jpg")
    image.scroll_into_view_if_needed()
    expect(image).to_have_js_property("naturalWidth", 1600)
    assert find_barriers(ada) == []
    saved = ada.get_by_role("link", name=re.compile("Größe.txt")).get_attribute("href") or ""
    answer = send_request(hall, "GET", saved, cookie=sign_in_headers(hall, ADA)["cookie"])
    assert answer.said == b"four by two"
    assert answer.headers["content-disposition"].endswith("filename*=UTF-8''Gr%C3%B6%C3%9Fe.txt")

    # A new version of the text keeps its files, unless the author removes some.
    ada.locator("#text").get_by_role("link", name="Change the text").click()
    sign_text(ada)
    expect(ada.get_by_text("This would not change anything.")).to_be_visible()
    ada.get_by_role("button", name="Write").click()
    ada.get_by_label("Größe.txt").uncheck()
    ada.get_by_label("The text").fill("As in the picture, with frogs.")
    assert find_barriers(ada) == []
    # The session expires while she edits.
    ada.evaluate("import(STATIC + '/submit_operation.js').then(({ call }) => call('/done', {}))")
    sign_text(ada)
    ada.wait_for_url("**/p/*")
    expect(ada.get_by_role("heading", name="A pond")).to_be_visible()
    expect(image).to_have_js_property("naturalWidth", 1600)
    expect(ada.locator(".files")).to_contain_text("the pond.jpg")
    expect(ada.locator(".files li")).to_have_count(1)
