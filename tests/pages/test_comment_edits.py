"""Test: a member edits a comment, and everyone sees what it said before."""

import pytest

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, Phones, RunningHall, expect, find_barriers
from tests.pages.shortcuts import fetch_text, open_phone, sign_text_on


@pytest.mark.long
def test_edited_comment_shows_its_earlier_text(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A swing", "From the old oak.")
    comment = sign_text_on(hall, BEN, address, "Oak is storng.")
    sign_text_on(hall, ADA, f"{hall.path}/w/{comment}", "It is!")
    ada = open_phone(phones, ADA, address)
    expect(ada.locator("#talk")).to_contain_text("Oak is storng.")
    ben = open_phone(phones, BEN, f"{hall.path}/w/{comment}")
    text = ben.get_by_label("Your comment")
    expect(text).to_have_value("Oak is storng.")
    text.fill("Oak is strong.")
    ben.get_by_role("button", name="Save").click()
    expect(ben.locator("#talk")).to_contain_text("Oak is strong.")
    talk = ada.locator("#talk")
    expect(talk).to_contain_text("Oak is strong.")
    expect(talk).not_to_contain_text("storng")
    expect(talk.locator(".msg:has(.cited)")).to_contain_text("before the edit")
    ben.get_by_role("link", name="edited").click()
    expect(ben.get_by_text("Oak is storng.")).to_be_visible()
    assert "Oak is storng." in fetch_text(hall, ADA, f"{hall.path}/w/{comment}")
    assert find_barriers(ben) == []
    # When it is deleted, its earlier texts are deleted too.
    ben.get_by_role("button", name="Delete what I wrote").click()
    expect(ben.get_by_text("This was deleted.")).to_be_visible()
    expect(ben.get_by_text("Oak is")).to_have_count(0)
    expect(talk).to_contain_text("This was deleted.")
    expect(talk).not_to_contain_text("Oak is")


@pytest.mark.long
def test_an_edit_without_a_connection_is_sent_later(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A hammock", "Between the birches.")
    comment = sign_text_on(hall, BEN, address, "Birches are weka.")
    ben = open_phone(phones, BEN, f"{hall.path}/w/{comment}")
    text = ben.get_by_label("Your comment")
    expect(ben.get_by_role("button", name="Save")).to_be_enabled()
    ben.route("**/draft", lambda route: route.abort())
    text.fill("Birches are weak.")
    ben.get_by_role("button", name="Save").click()
    expect(ben.locator(".unsent")).to_contain_text("Birches are weak.")
    ben.unroute("**/draft")
    ben.goto(address)
    expect(ben.locator("#talk")).to_contain_text("Birches are weak.")


@pytest.mark.long
def test_deleting_files_of_a_talk_deletes_their_names(phones: Phones, hall: RunningHall) -> None:
    council = parse_operation_id(hall.path.rpartition("/")[2])
    names = ["diagnosis.pdf", "chimney-offer.pdf"]
    talk = hall.node.say(BEN, council, "talk.open", {"title": 0, "files": [1, 2]}, ["Offers", "first", "second"], [])
    id = format_operation_id(talk)
    hall.node.say(BEN, council, "talk.names", {"on": talk, "names": 0}, ["\n".join(names)], [id])

    def list_stored() -> list[str]:
        data = b"".join(path.read_bytes() for path in hall.node.home.glob("folkmoot.db*"))
        return [name for name in names if name.encode() in data]

    ben = open_phone(phones, BEN, f"{hall.path}/w/{id}")
    ben.get_by_role("button", name="Delete this file").first.click()
    expect(ben.locator("#word .files")).to_have_count(1)
    expect(ben.get_by_role("link", name="chimney-offer.pdf")).to_be_visible()
    assert list_stored() == ["chimney-offer.pdf"]
    ben.locator("#erase button").click()
    expect(ben.get_by_text("This was deleted.")).to_be_visible()
    assert list_stored() == []
