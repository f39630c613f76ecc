"""Tests of the council's pages that members can see, and that are closed to other people."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import BEN, Phones, RunningHall, find_barriers
from tests.pages.topics import find_topic


@pytest.mark.slow
def test_a_visitor_without_a_key_sees_nothing_of_the_council(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    phone.goto(hall.url)
    expect(phone.get_by_role("heading", name="This page is for members.")).to_be_visible()
    assert "Mill Lane" not in phone.content()
    assert find_barriers(phone) == []
    answer = phone.goto(hall.path)
    assert answer is not None
    assert answer.status == 403


@pytest.mark.long
def test_member_finds_the_open_proposals(phones: Phones) -> None:
    phone = phones.of(BEN)
    find_topic(phone, "Heat the hall").click()
    expect(phone.get_by_role("heading", name="Heat the hall")).to_be_visible()
    expect(phone.get_by_text("Buy a stove.")).to_be_visible()
