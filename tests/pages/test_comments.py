"""Test: a member comments on a phone, and the others see it without reloading the page."""

import pytest

from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, expect


@pytest.mark.long
def test_member_agrees_and_withdraws_the_agreement(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(BEN)
    phone.get_by_role("link", name="Proposals").click()
    phone.get_by_role("link", name="Heat the hall").click()
    phone.get_by_role("radio", name="Yes, I agree").check()
    phone.get_by_role("button", name="Send").first.click()
    expect(phone.get_by_text("You agree. It is decided once")).to_be_visible()
    phone.get_by_role("button", name="Withdraw my agreement").click()
    expect(phone.get_by_role("heading", name="Do you agree with this text?")).to_be_visible()


@pytest.mark.long
def test_typed_text_survives_another_members_comment(phones: Phones) -> None:
    ada, cleo = phones.of(ADA), phones.of(CLEO)
    for phone in (ada, cleo):
        phone.get_by_role("link", name="Proposals").click()
        phone.get_by_role("link", name="Heat the hall").click()
    ada.get_by_label("Your comment").fill("Half a sent")
    cleo.get_by_label("Your comment").fill("Oak.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(ada.locator("#talk")).to_contain_text("Oak.")
    expect(ada.get_by_label("Your comment")).to_have_value("Half a sent")
