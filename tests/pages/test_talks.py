"""Browser tests of talks, and of the form for a vote on people."""

import pytest
from playwright.sync_api import expect

from tests.pages.editor import propose_text
from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers, hide_pages
from tests.pages.shortcuts import fetch_text, open_phone
from tests.pages.votes import expect_sent
from tests.support.files.located_files import LATITUDE, build_photo, embed_in_pdf, pack, unpack


@pytest.mark.long
def test_a_talk_becomes_a_proposal_with_its_file(phones: Phones, hall: RunningHall) -> None:
    ada = open_phone(phones, ADA, f"{hall.path}/begin")
    ada.get_by_role("link", name="Talk about something").last.click()
    ada.get_by_label("What is it about?").fill("What about the slugs?")
    ada.get_by_label("What do you want to say?").fill("They ate all my lettuce.")
    files = {"count.txt": b"seven", "bed.docx": pack({"a.jpg": build_photo()}), "bed.pdf": embed_in_pdf(build_photo())}
    ada.get_by_label("Pictures or other files").set_input_files(
        [{"name": name, "mimeType": "application/octet-stream", "buffer": data} for name, data in files.items()]
    )
    ada.once("dialog", lambda dialog: dialog.dismiss())
    ada.get_by_role("button", name="Start the talk").click()
    expect(ada.get_by_text("Nothing was sent. Untick “bed.pdf”")).to_be_visible()
    ada.once("dialog", lambda dialog: dialog.accept())
    ada.get_by_role("button", name="Start the talk").click()
    expect(ada.get_by_role("heading", name="What about the slugs?")).to_be_visible()
    download = "async ({ href }) => [...new Uint8Array(await (await fetch(href)).arrayBuffer())]"
    sent = {name: bytes(ada.get_by_role("link", name=name).evaluate(download)) for name in files}
    assert LATITUDE not in unpack(sent["bed.docx"])["a.jpg"]
    assert sent["bed.pdf"] == files["bed.pdf"]

    assert "What about the slugs?" in fetch_text(hall, BEN, f"{hall.path}/proposals")
    ben = open_phone(phones, BEN, ada.url)
    ben.locator("#bar").get_by_label("More").click()
    ben.get_by_role("link", name="Make it a proposal").click()
    expect(ben.get_by_label("The text")).to_have_value("They ate all my lettuce.")
    with hide_pages(ada):
        propose_text(ben, "We keep ducks")
    expect(ben.get_by_role("heading", name="We keep ducks")).to_be_visible()
    expect(ben.get_by_role("link", name="count.txt")).to_be_visible()

    expect(ada.locator("#talk")).to_contain_text(f"I made a proposal from this: {ben.url}")
    expect(ada.get_by_role("link", name="We keep ducks")).to_have_js_property("href", ben.url)


@pytest.mark.long
def test_election_is_opened_and_answered_with_ticks(phones: Phones, hall: RunningHall) -> None:
    ada = open_phone(phones, ADA, f"{hall.path}/new?what=vote")
    ada.get_by_text("Elect someone").click()
    for name in ("Cleo", "Ben"):
        ada.locator(".chips").get_by_text(name).click()
    ada.get_by_label("Which role?").fill("Beekeeper")
    expect(ada.get_by_label("What can people answer?")).to_be_hidden()
    expect(ada.get_by_text("The winners replace everyone who has this role now.")).to_be_visible()
    assert find_barriers(ada) == []
    ada.get_by_role("button", name="Ask everyone").click()
    expect(ada.get_by_role("heading", name="Election: Beekeeper")).to_be_visible()
    for name in ("Abstain", "Cleo"):
        ada.get_by_role("checkbox", name=name).check()
    expect(ada.get_by_role("checkbox", name="Abstain")).not_to_be_checked()
    ada.get_by_role("button", name="Vote", exact=True).click()
    expect(ada.get_by_role("link", name="Change my vote")).to_be_visible()
    expect_sent(ada, "Cleo")
