"""Test: another commune helped a member. She records it, and her commune's delegate records it in the federation."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, RunningHall, find_barriers
from tests.pages.other_councils import FAY, GUS
from tests.pages.test_hours import write_down
from tests.support.pages.phone_keys import KEEP

pytestmark = pytest.mark.long


def test_delegate_records_help_from_another_commune_in_the_federation(phones: Phones, hall: RunningHall) -> None:
    valley = format_operation_id(hall.others["The Valley"].council.id)
    fay, gus = phones.of(FAY, council="Mill Row"), phones.of(GUS, council="Mill Row")
    fay.goto(f"{hall.place(hall.others['Mill Row'])}/hours")
    write_down(fay, "Someone helped me", "Elm End", "2 hours", "roof")
    expect(fay.get_by_role("link", name="Elm End helped you for 2 hours.")).to_be_visible()
    fay.get_by_role("link", name="Hours with other communes").click()
    expect(fay.get_by_text("Elm End helped us for 2 hours on ")).to_be_visible()
    expect(fay.get_by_text("Gus can do this on our behalf.")).to_be_visible()
    assert find_barriers(fay) == []
    gus.evaluate(KEEP, [f"above {valley}", list(GUS.device_seed(5))])
    gus.goto(fay.url)
    gus.get_by_role("button", name="Record it there").click()
    expect(gus.get_by_text("We have 2 hours to give back to the others.")).to_be_visible()
    expect(fay.get_by_text("Our own records match.")).to_be_visible()
