"""Test: a member edits a comment, and everyone sees what it said before."""

import pytest

from tests.pages.halls import ADA, BEN, Phones, RunningHall, expect, find_barriers
from tests.pages.messages import open_more, reply_to, send_message


@pytest.mark.long
def test_edited_comment_shows_its_earlier_text(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "A swing", "From the old oak.")
    ada, ben = phones.of(ADA), phones.of(BEN)
    ben.goto(address)
    send_message(ben, "Oak is storng.")
    ada.goto(address)
    reply_to(ada, "Oak is storng.", "It is!")
    expect(ben.locator("#talk")).to_contain_text("It is!")
    open_more(ben, "Oak is storng.")
    assert find_barriers(ben) == []
    text = ben.get_by_label("Your comment")
    expect(text).to_have_value("Oak is storng.")
    text.fill("Oak is strong.")
    ben.get_by_role("button", name="Save").click()
    expect(ben.locator("#talk")).to_contain_text("Oak is strong.")
    talk = ada.locator("#talk")
    expect(talk).to_contain_text("Oak is strong.")
    expect(talk).not_to_contain_text("storng")
    expect(talk.locator(".msg:has(.cited)")).to_contain_text("before the edit")
    ada.get_by_role("link", name="edited").click()
    expect(ada.get_by_text("Oak is storng.")).to_be_visible()
    assert find_barriers(ada) == []
    # When it is deleted, its earlier texts are deleted too.
    open_more(ben, "Oak is strong.")
    ben.get_by_role("button", name="Delete what I wrote").click()
    expect(ben.get_by_text("This was deleted.")).to_be_visible()
    expect(ben.get_by_text("Oak is")).to_have_count(0)


@pytest.mark.long
def test_an_edit_without_a_connection_is_sent_later(phones: Phones, hall: RunningHall) -> None:
    address, ben = hall.proposes(ADA, "A hammock", "Between the birches."), phones.of(BEN)
    ben.goto(address)
    send_message(ben, "Birches are weka.")
    open_more(ben, "Birches are weka.")
    text = ben.get_by_label("Your comment")
    expect(ben.get_by_role("button", name="Save")).to_be_enabled()
    ben.route("**/draft", lambda route: route.abort())
    text.fill("Birches are weak.")
    ben.get_by_role("button", name="Save").click()
    expect(ben.locator(".unsent")).to_contain_text("Birches are weak.")
    ben.unroute("**/draft")
    ben.goto(address)
    expect(ben.locator("#talk")).to_contain_text("Birches are weak.")
