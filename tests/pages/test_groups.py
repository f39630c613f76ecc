"""Test of a group within a council: Ada starts it with Ben and asks Cleo, and Dov cannot see it until he is invited."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.editor import propose_text
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    RunningHall,
    admit_member,
    find_barriers,
    put_phone_away,
    run_hall,
    unfold,
    wait_until_done,
    wait_until_idle,
)
from tests.pages.tabs import open_us_row
from tests.pages.test_device_changes import add_phone_with_words
from tests.support.councils.small_councils import Person, World

DOV = Person("Dov")


def admit_dov(world: World) -> None:
    admit_member(world, DOV, [ADA, BEN, CLEO])


def start_group(phone: Page, name: str, *people: str) -> str:
    """Start a group with these people on a phone that shows a page of Mill Lane. Return the address of its pages."""
    open_us_row(phone, "Roles and groups", "Start a group with some of us")
    phone.get_by_label("The group’s name").fill(name)
    for one in people:
        phone.get_by_role("checkbox", name=one).check()
    phone.get_by_role("button", name="Start the group").click()
    expect(phone.get_by_role("heading", name=name)).to_be_visible()
    return phone.url.removesuffix("/us")


@pytest.mark.long
def test_three_people_start_a_group_and_decide_in_it(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "hall", past=admit_dov) as hall, Phones(browser, hall.url, copies=0) as phones:
        ada, ben = map(phones.of, (ADA, BEN))
        garden = start_group(ada, "Garden", "Ben", "Cleo")
        expect(ada.get_by_text("has not answered yet")).to_have_count(2)
        assert find_barriers(ada) == []
        put_phone_away(ada)

        # Ben joins with one press, without his recovery words. His open page shows the question by itself.
        asks = ben.get_by_role("heading", name="asks you to join the group “Garden”.")
        asks.click()
        assert find_barriers(ben) == []
        ben.get_by_role("button", name="Yes, I’ll join").click()
        ben.wait_for_url(garden)
        expect(ben.get_by_role("navigation", name="Garden")).to_be_visible()

        # They decide while Cleo has not answered. Each sees the group's questions on the first page of Mill Lane, too.
        ben.goto(f"{garden}/new?what=proposal")
        propose_text(ben, "Water the beans", "Every evening.")
        ben.wait_for_url("**/p/*")
        put_phone_away(ben)
        ada.goto(hall.path)
        card = ada.locator(".turn", has_text="Water the beans")
        expect(card).to_contain_text("In Garden.")
        card.get_by_role("link", name="Read and answer").click()
        ada.get_by_role("button", name="Yes, I agree").click()
        expect(ada.get_by_text("We decided this")).to_be_visible()
        wait_until_idle(ada)
        put_phone_away(ada)

        # Dov sees nothing of it.
        dov = phones.of(DOV)
        dov.goto(f"{hall.path}/us?show=roles")
        expect(dov.get_by_role("link", name="Start a group with some of us")).to_be_visible()
        assert "Garden" not in dov.locator("main").inner_text()
        answer = dov.goto(f"{garden}/decided")
        assert answer is not None
        assert answer.status == 403
        assert "beans" not in dov.content()

        ben = replace_lost_phone(phones, hall, garden, ada, dov)

        # Ada asks Dov to join. He says no, and changes his mind. The others have to agree.
        ada.goto(f"{garden}/us")
        ada.get_by_role("link", name="Invite someone").click()
        ada.get_by_role("checkbox", name="Dov").check()
        assert find_barriers(ada) == []
        ada.get_by_role("button", name="Ask them").click()
        expect(ada.get_by_text("has not answered yet")).to_have_count(2)
        put_phone_away(ada)
        dov.goto(hall.path)
        dov.get_by_role("button", name="No, thanks").click()
        wait_until_done(dov, "No, thanks")
        dov.goto(f"{hall.path}/groups")
        dov.get_by_role("button", name="Yes, I’ll join").click()
        expect(dov.get_by_text("You can open the group once the others have agreed.")).to_be_visible()
        put_phone_away(dov)
        for phone in (ada, ben):
            phone.goto(f"{garden}/us")
            phone.get_by_role("button", name="Yes, Dov may join").click()
            wait_until_idle(phone)
        expect(ben.get_by_role("heading", name="3 of us")).to_be_visible()
        dov.goto(f"{garden}/decided")
        expect(dov.get_by_role("link", name="Water the beans").first).to_be_visible()


def replace_lost_phone(phones: Phones, hall: RunningHall, group: str, ada: Page, dov: Page) -> Page:
    """Let Dov confirm Ben's new phone in the council after a doubt, and Ada in the group. Return that phone."""
    new = add_phone_with_words(phones, hall, lost=True)
    expect(new.get_by_text("Now a member has to confirm it.")).to_be_visible()
    dov.goto(hall.path)
    unfold(dov.locator("#phone1"))
    dov.get_by_role("button", name="I don’t know about this").click()
    expect(dov.get_by_text("You said that you do not know about a new phone for Ben.")).to_be_visible()
    assert find_barriers(dov) == []
    unfold(dov.locator("#phone1"))
    dov.get_by_role("button", name="Yes, confirm it").click()
    waiting = new.get_by_text("“Garden” has not confirmed this phone yet")
    expect(waiting).to_be_visible()
    put_phone_away(dov)

    ada.goto(group)
    unfold(ada.locator("#phone1"))
    ada.get_by_role("button", name="Yes, confirm it").click()
    expect(ada.get_by_role("heading", name="Ben has a new phone.")).to_be_hidden()
    expect(waiting).to_be_hidden()
    put_phone_away(new)
    return new
