"""Test of a new council on its pages: its founder admits all people who have asked to join with one press."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, RunningHall, find_barriers
from tests.pages.other_councils import DORA
from tests.pages.tabs import open_tab


@pytest.mark.long
def test_a_founding_group_is_admitted_with_one_press(phones: Phones, hall: RunningHall) -> None:
    dora = phones.of(DORA, council="Elm Row")
    expect(dora.get_by_role("heading", level=1)).to_contain_text("Elm Row begins with you")
    expect(dora.get_by_role("heading", name="Gil, Hana and Ivo want to join.")).to_be_visible()
    expect(dora.get_by_role("button", name="Let them in")).to_be_enabled()
    open_tab(dora, "Us")
    expect(dora.get_by_text("3 people have asked.")).to_be_visible()
    assert find_barriers(dora) == []
    dora.get_by_role("button", name="Let them all in").click()
    expect(dora.locator(".people")).to_contain_text("Hana")
    expect(dora.locator(".people li")).to_have_count(4)
    expect(dora.get_by_role("heading", name="Who wants to join")).to_have_count(0)
    row = hall.others["Elm Row"]
    swing = hall.node.say(DORA, row.council.id, "proposal.open", {"title": 0, "text": 1}, ["A swing", "Of rope."])
    dora.goto(f"{hall.place(row)}/p/{format_operation_id(swing)}")
    expect(dora.get_by_text("Anyone can read this text")).to_be_visible()
