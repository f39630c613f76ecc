"""Browser test of the rota: adding tasks, adopting a rota, and handing a shift over to another member."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.signatures import sign_assents, split_address


@pytest.mark.long
def test_rota_is_adopted_and_a_shift_is_handed_over(phones: Phones, hall: RunningHall) -> None:
    ben = phones.of(BEN)
    ben.goto(f"{hall.path}/rota")
    ben.get_by_role("link", name="See what needs doing").click()
    add_task(ben, "Cooking")
    expect(ben.get_by_role("group", name="Cooking")).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_label("What is it like?").select_option("heavy")
    ben.get_by_role("button", name="Save", exact=True).click()
    expect(ben.get_by_text("Saved for the next rota.")).to_be_visible()
    put_phone_away(ben)

    ada = phones.of(ADA)
    ada.goto(f"{hall.path}/rota/tasks")
    ada.get_by_text("Is there a day when you can never do it?").click()
    never = ada.get_by_role("form", name="Is there a day when you can never do it?")
    never.get_by_role("checkbox", name="Tuesday").check()
    never.get_by_role("button").click()
    expect(never.get_by_text("Saved for the next rota.")).to_be_visible()
    # The open page follows answers from elsewhere, also after she has saved one here.
    for quarters, days in ((2, [2]), (4, [1])):
        hall.node.say(ADA, hall.world.council.id, "rota.part", {"quarters": quarters})
        hall.node.say(ADA, hall.world.council.id, "rota.week", {"never": days})
        expect(ada.get_by_label("Your share of all tasks")).to_have_value(str(quarters))
        expect(never.get_by_role("checkbox", name="Tuesday")).to_be_checked(checked=days == [1])
    expect(never.get_by_role("status")).to_have_text("Saved for the next rota.")
    ada.goto(f"{hall.path}/rota/next")
    ada.get_by_role("link", name="2", exact=True).click()
    expect(ada.get_by_text(re.compile("Ben [45], Cleo [45]"))).to_be_visible()
    assert find_barriers(ada) == []
    ada.get_by_role("button", name="Propose this rota").click()
    ada.wait_for_url("**/p/**")
    put_phone_away(ada)

    ben.goto(f"{hall.path}/rota")
    expect(ben.get_by_text("no other rota would be fairer")).to_be_visible()
    proposal = ben.get_by_role("link", name="Take a look").get_attribute("href")
    put_phone_away(ben)
    sign_assents(hall.node, *split_address(proposal), [BEN])
    ada.goto(f"{hall.path}/rota")
    expect(ada.get_by_role("heading", name=re.compile("Your (next turn is on|turn today)"))).to_be_visible()
    button = ada.get_by_role("button", name="I can’t make it: Cooking").first
    day = (button.get_attribute("aria-label") or "").partition("Cooking, ")[2]
    button.click()
    expect(ada.get_by_text("You asked for cover. It is yours until someone takes it.")).to_be_visible()

    ben.goto(f"{hall.path}/rota")
    expect(ben.get_by_role("heading", name="Who can take over?")).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_role("button", name=f"I’ll do it: Cooking, {day}").click()
    expect(ben.get_by_role("button", name=f"I can’t make it: Cooking, {day}")).to_be_visible()
    expect(ada.get_by_role("button", name=f"I can’t make it: Cooking, {day}")).to_have_count(0)
    put_phone_away(ada)

    # One press says that he is away: for votes, for the next rota, and for his shifts until his last day.
    ben.goto(f"{hall.path}/away")
    shifts = ben.get_by_role("group", name="Ask the others to take your shifts?").get_by_role("checkbox")
    expect(shifts).to_have_count(0)  # until a day is chosen
    ben.get_by_text("Another day").click()
    number, first = shifts.count(), shifts.first.get_attribute("data-day")
    ben.get_by_label("Until when?").fill(first or "")
    expect(shifts).to_have_count(1)
    assert number > 1
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="I’m away").click()
    expect(ben.get_by_text("You are away.")).to_be_visible()
    ben.goto(f"{hall.path}/rota")
    expect(ben.get_by_text("You asked for cover. It is yours until someone takes it.")).to_be_visible()
    ben.goto(f"{hall.path}/away")
    ada.goto(hall.path)
    expect(ada.locator("#day")).to_contain_text("Ben until ")
    put_phone_away(ada)
    ben.get_by_role("button", name="I’m back").click()
    expect(ben.get_by_role("button", name="I’m away")).to_be_visible()
    ada.goto(hall.path)
    expect(ada.locator("#day")).not_to_contain_text("Ben until ")


def add_task(phone: Page, task: str) -> None:
    phone.get_by_label("What needs doing?").fill(task)
    for day in ("Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"):
        phone.get_by_role("group", name="Which days?").get_by_role("checkbox", name=day).check()
    phone.get_by_role("button", name="Add it").click()
