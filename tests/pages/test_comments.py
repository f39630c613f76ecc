"""Test: a member comments on a phone, and the others see it without reloading the page."""

import pytest

from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, expect, find_barriers
from tests.pages.test_hidden_comments import write_comment


@pytest.mark.long
def test_member_agrees_and_withdraws_the_agreement(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(BEN)
    phone.get_by_role("link", name="Topics").click()
    phone.get_by_role("link", name="Heat the hall").click()
    phone.get_by_role("button", name="Yes, I agree").click()
    expect(phone.get_by_text("You agree. It is decided once")).to_be_visible()
    phone.get_by_role("button", name="Withdraw my agreement").click()
    expect(phone.get_by_role("heading", name="Do you agree with the text by")).to_be_visible()


@pytest.mark.long
def test_typed_text_survives_another_members_comment(phones: Phones) -> None:
    ada, cleo = phones.of(ADA), phones.of(CLEO)
    for phone in (ada, cleo):
        phone.get_by_role("link", name="Topics").click()
        phone.get_by_role("link", name="Heat the hall").click()
    ada.get_by_label("Your comment").fill("Half a sent")
    cleo.get_by_label("Your comment").fill("Oak.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(ada.locator("#talk")).to_contain_text("Oak.")
    expect(ada.get_by_label("Your comment")).to_have_value("Half a sent")


@pytest.mark.long
def test_mention_under_a_vote_is_new_for_its_reader_who_finds_it_a_good_point(
    phones: Phones, hall: RunningHall
) -> None:
    address = hall.asks("A pond by the gate?")
    ben, cleo = phones.of(BEN, fresh=True), phones.of(CLEO)
    cleo.goto(address)
    field = cleo.get_by_label("Your comment")
    field.press_sequentially("Frogs, @b")
    expect(cleo.get_by_role("group", name="Mention someone").get_by_role("button")).to_have_text(["Ben"])
    assert find_barriers(cleo) == []
    field.press("Tab")
    cleo.keyboard.press("Enter")
    cleo.keyboard.type("says.")
    expect(field).to_have_value("Frogs, @Ben says.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(cleo.locator("#talk .mention")).to_have_text("@Ben")

    ben.goto(hall.path)
    expect(ben.locator("summary").filter(has_text="A pond by the gate?")).to_contain_text("Cleo has mentioned you.")
    ben.goto(address)
    like = ben.get_by_role("button", name="Good point")
    like.click()
    expect(like).to_have_attribute("aria-pressed", "true")
    expect(cleo.locator("#talk")).to_contain_text("Ben thinks this is a good point")
    write_comment(ben, "And newts.")
    expect(ben.locator("#talk > li")).to_contain_text(["New for you", "Frogs", "And newts."])
    assert find_barriers(ben) == []

    ben.route("**/draft", lambda route: route.abort())
    like.click()
    expect(ben.locator(".unsent")).to_be_visible()
    ben.unroute("**/draft")
    ben.reload()
    expect(like).to_have_attribute("aria-pressed", "false")
    expect(ben.get_by_text("New for you")).to_have_count(0)


@pytest.mark.long
def test_comment_with_the_box_ticked_is_read_before_the_others_answer(phones: Phones, hall: RunningHall) -> None:
    address, ben, cleo = hall.proposes(ADA, "A drum circle", "On Sundays."), phones.of(BEN), phones.of(CLEO)
    ben.goto(address)
    ben.get_by_label("Your comment").fill("I work nights.")
    ben.get_by_role("checkbox", name="Strongly affects me").check()
    ben.get_by_role("button", name="Send").last.click()
    expect(ben.get_by_role("button", name="It no longer does")).to_be_visible()
    cleo.goto(address)
    expect(cleo.locator("#touched")).to_contain_text("I work nights.")
