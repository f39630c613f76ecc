"""Test of a group within a council: Ada starts it with Ben and Cleo, and Dov cannot see it until he is invited."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.editor import propose_text
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    admit_member,
    find_barriers,
    put_phone_away,
    run_hall,
    wait_until_idle,
)
from tests.pages.tabs import open_tab, open_us_row
from tests.pages.test_device_changes import add_phone_with_words, open_confirmation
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
    with run_hall(tmp_path / "hall", past=admit_dov) as hall, Phones(browser, hall.url) as phones:
        ada, ben = map(phones.of, (ADA, BEN))
        garden = start_group(ada, "Garden", "Ben", "Cleo")
        expect(ada.get_by_text("has not answered yet")).to_have_count(2)
        assert find_barriers(ada) == []

        # Ben joins with one press, without his recovery words. His open page shows the question by itself.
        asks = ben.get_by_role("heading", name="asks you to join the group “Garden”.")
        asks.click()
        assert find_barriers(ben) == []
        ben.get_by_role("button", name="Yes, I’ll join").click()
        ben.wait_for_url(garden)
        expect(ben.get_by_role("navigation", name="Garden")).to_be_visible()

        # They decide while Cleo has not answered. Each sees the group's questions on the first page of Mill Lane, too.
        open_tab(ben, "New")
        ben.get_by_role("link", name="Propose a text").last.click()
        propose_text(ben, "Water the beans", "Every evening.")
        ben.wait_for_url("**/p/*")
        put_phone_away(ben)
        ada.goto(hall.path)
        card = ada.locator(".turn", has_text="Water the beans")
        expect(card).to_contain_text("In Garden.")
        card.get_by_role("link", name="Read and answer").click()
        ada.get_by_role("button", name="Yes, I agree").click()
        wait_until_idle(ada)
        ada.goto(f"{garden}/decided")
        expect(ada.get_by_role("link", name="Water the beans").first).to_be_visible()

        # Cleo says no, and changes her mind.
        cleo = phones.of(CLEO)
        cleo.get_by_role("button", name="No, thanks").click()
        expect(cleo.get_by_role("button", name="No, thanks")).to_have_count(0)
        ada.goto(f"{garden}/us")
        expect(ada.get_by_text("does not want to join")).to_be_visible()
        cleo.goto(f"{hall.path}/groups")
        cleo.get_by_role("button", name="Yes, I’ll join").click()
        cleo.wait_for_url(garden)
        cleo.goto(f"{garden}/decided")
        expect(cleo.get_by_role("link", name="Water the beans").first).to_be_visible()
        put_phone_away(cleo)

        # Dov sees nothing of it.
        dov = phones.of(DOV)
        dov.goto(f"{hall.path}/us?show=roles")
        expect(dov.get_by_role("link", name="Start a group with some of us")).to_be_visible()
        assert "Garden" not in dov.locator("main").inner_text()
        answer = dov.goto(f"{garden}/decided")
        assert answer is not None
        assert answer.status == 403
        assert "beans" not in dov.content()

        # Ada asks him to join, and the others have to agree.
        ada.get_by_role("link", name="Invite someone").click()
        ada.get_by_role("checkbox", name="Dov").check()
        assert find_barriers(ada) == []
        ada.get_by_role("button", name="Ask them").click()
        expect(ada.get_by_text("has not answered yet")).to_be_visible()
        dov.goto(hall.path)
        dov.get_by_role("button", name="Yes, I’ll join").click()
        expect(dov.get_by_text("You can open the group once the others have agreed.")).to_be_visible()
        put_phone_away(ada)
        for phone in (ben, cleo):
            phone.goto(f"{garden}/us")
            phone.get_by_role("button", name="Yes, Dov may join").click()
            wait_until_idle(phone)
        expect(ben.get_by_role("heading", name="4 of us")).to_be_visible()
        dov.goto(garden)
        expect(dov.get_by_role("navigation", name="Garden")).to_be_visible()


@pytest.mark.long
def test_a_lost_phone_loses_its_group_as_soon_as_the_council_removes_it(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "hall", past=admit_dov) as hall, Phones(browser, hall.url) as phones:
        ada, old = phones.of(ADA), phones.of(BEN)
        group = start_group(ada, "Care", "Ben")
        old.get_by_role("heading", name="asks you to join the group “Care”.").click()
        old.get_by_role("button", name="Yes, I’ll join").click()
        old.wait_for_url(group)

        new = add_phone_with_words(phones, hall, lost=True)
        expect(new.get_by_text("Now a member has to confirm it.")).to_be_visible()
        dov = phones.of(DOV)
        dov.locator("#phone1").evaluate("(one) => { one.open = true; }")
        dov.get_by_role("button", name="I don’t know about this").click()
        expect(dov.get_by_text("You said that you do not know about a new phone for Ben.")).to_be_visible()
        cleo = open_confirmation(phones)
        expect(cleo.get_by_text("Dov does not know about this.")).to_be_visible()
        assert find_barriers(dov) == []
        dov.close()
        cleo.get_by_role("button", name="Yes, confirm it").click()
        waiting = new.get_by_text("“Care” has not confirmed this phone yet")
        expect(waiting).to_be_visible()
        old.goto(group)
        expect(old.get_by_role("heading", name="This page is for members.")).to_be_visible()

        ada.goto(group)
        ada.locator("#phone1").evaluate("(one) => { one.open = true; }")
        ada.get_by_role("button", name="Yes, confirm it").click()
        expect(ada.get_by_role("heading", name="Ben has a new phone.")).to_be_hidden()
        expect(waiting).to_be_hidden()
