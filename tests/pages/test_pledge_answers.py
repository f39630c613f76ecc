"""Browser test of a secret pledge: each member offers up to three amounts, which are encrypted on the phone."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import Phones, RunningHall
from tests.pages.secret_councils import UMA
from tests.pages.test_secret_votes import (
    KEPT,
    assert_accessible_and_fits,
    sealed_by,
    tab_and_press,
    use_smallest_screen,
)
from tests.pages.votes import expect_sent
from tests.unit.formats.parsing.test_pledges import UNCLEAR


@pytest.mark.long
def test_members_answer_with_three_amounts(phones: Phones, hall: RunningHall) -> None:
    world = hall.others["Birch Close"]
    hall.ballot_keys(world)
    uma = use_smallest_screen(phones.of(UMA, council="Birch Close"))
    uma.goto(f"{hall.place(world)}/new?what=vote")
    uma.get_by_role("link", name="We need money or time").click()
    uma.get_by_label("What do we need it for?").fill("The kitchen in May")
    uma.get_by_label("Until when?").select_option("In ten minutes, while we are together")
    need = uma.get_by_label("How much do we need in all?")
    need.fill("1.000")
    uma.get_by_role("button", name="Ask everyone").click()
    expect(uma.get_by_text("That is not a clear amount.")).to_be_visible()
    need.fill("225")
    assert_accessible_and_fits(uma)
    tab_and_press(uma, "Ask everyone")
    expect(uma.get_by_role("group", name="We need 225. If each of us gives 75, that is enough.")).to_be_visible()

    council, _, ballot = uma.url.rpartition("/c/")[2].split("/")
    details = hall.node.ask("GET", f"/v1/councils/{council}/ballots/{ballot}")
    assert 590_000 < details["deadline"] - details["time"] <= 610_000

    summary, vote = uma.locator("#says"), uma.get_by_role("button", name="Vote", exact=True)
    first, second, third = (uma.locator(".amounts input").nth(index) for index in range(3))
    second.fill("80")
    expect(summary).to_have_text("none yet")  # the first amount is required
    for typed in filter(str.strip, UNCLEAR):
        first.fill(typed)
        assert first.evaluate("(field) => field.validationMessage").startswith("Type a whole number"), typed
    expect(summary).to_have_text("none yet")
    for typed, why in (
        ("90", ""),
        ("62", "Amounts here go up in steps of 5"),
        ("230", "The most you can enter here is 225"),
    ):
        first.fill(typed)
        assert first.evaluate("(field) => field.validationMessage").startswith(why)
    first.fill("90")
    assert second.evaluate("(field) => field.validationMessage").startswith("Put the lowest amount first.")
    first.fill("٧٠")
    expect(summary).to_have_text("70, then 80")
    third.fill("100")
    assert_accessible_and_fits(uma)
    tab_and_press(uma, "Vote")
    expect_sent(uma)
    expect(vote).to_have_count(0)
    assert uma.evaluate(KEPT) == "[[],{},{}]"
    assert uma.evaluate("document.documentElement.scrollWidth") == 320
    sealed_by(hall, world, UMA, ballot)
