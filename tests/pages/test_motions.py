"""Browser tests of motions about members and rules, and of absences. Each page explains the effect beforehand."""

from datetime import datetime, timedelta

import pytest
from playwright.sync_api import Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import Phones, RunningHall, find_barriers, go_away, put_phone_away
from tests.pages.other_councils import IDA, JON, KIM, LEA
from tests.pages.shortcuts import open_phone
from tests.pages.signatures import sign_assents, split_address
from tests.pages.tabs import find_row, press_row
from tests.support.harness.repetitions import covered_by

ADMISSION_STATUS = """async () => {
  const [{ kept }, { wait }] = await Promise.all(["browser_storage", "admission_pending"].map((name) => import(`${STATIC}/${name}.js`)));
  const said = document.createElement("p");
  await wait(await kept("device"), said, "Your neighbours have been asked.");
  return said.textContent;
}"""
"""A script for a page on which someone waits to be admitted; it returns the text that the phone shows then."""


def away_and_back(page: Page) -> None:
    """Announce an absence from the council until a certain day, and return early."""
    day = datetime.now().astimezone().date() + timedelta(days=9)
    go_away(page, day.isoformat())
    expect(page.get_by_text(f"No one expects an answer from you until {day.day} {day:%B}")).to_be_visible()
    page.get_by_role("button", name="I’m back").click()
    expect(page.get_by_role("button", name="I’m away")).to_be_visible()


def pass_motion(hall: RunningHall, phone: Page, question: str) -> None:
    """Check the question of the motion on its mover's phone, and that Jon's agreement decides it."""
    expect(phone.get_by_role("heading", level=1)).to_have_text(question)
    sign_assents(hall.node, *split_address(phone.url), [JON])
    expect(phone.get_by_text("We decided this")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_leaving.py::test_the_others_read_a_departed_members_farewell",
    "tests/unit/web/pages/test_rules.py::test_each_form_changes_its_own_rule_and_nothing_until_it_is_touched",
    "tests/unit/web/auth/test_removal_notice.py::test_only_devices_that_were_valid_at_the_removal_are_told",
    "tests/pages/test_motions.py::test_task_and_paper_voter_forms_work_by_keyboard",
    "tests/pages/test_translated_pages.py::test_translated_form_signs",
    "tests/pages/test_rule_form.py::test_a_rule_is_proposed_only_with_its_difference_on_the_screen",
    "tests/pages/test_returning_member.py::test_former_member_loses_the_copy_and_returns_with_the_recovery_words",
)
@pytest.mark.long
def test_members_fill_an_office_change_rules_expel_and_leave(phones: Phones, hall: RunningHall) -> None:
    lane = hall.place(hall.others["Ash Lane"])
    ida = open_phone(phones, IDA, f"{lane}/us")
    press_row(ida, "Roles and groups")
    expect(find_row(ida, "Give someone a role")).to_be_visible()
    roles = ida.url
    press_row(ida, "Give someone a role")
    expect(ida.get_by_text("Once 2 of 3 agree, the people you ticked will do it")).to_be_visible()
    tasks = ida.url
    ida.get_by_label("Which role?").fill("Looks after our money")  # the name that earlier pages used
    ida.get_by_role("button", name="Ask the others").click()
    expect(ida.get_by_text("Tick who will do it.", exact=True)).to_be_visible()
    ida.get_by_role("checkbox", name="Jon").check()
    ida.get_by_role("button", name="Ask the others").click()
    expect(ida.get_by_text("You agree. Now it is up to the others.")).to_be_visible()
    pass_motion(hall, ida, "Give the role treasurer to Jon?")

    ida.goto(tasks)
    # A name that almost matches an existing task is refused, so that the task is not duplicated by mistake.
    ida.get_by_label("Which role?").fill("Our treasurer!")
    ida.get_by_role("checkbox", name="Kim").check()
    ida.get_by_role("button", name="Ask the others").click()
    expect(ida.get_by_text("There is already a role called “treasurer”.")).to_be_visible()
    ida.goto(roles)
    ida.get_by_role("link", name="Treasurer Jon Change").click()
    ida.get_by_role("checkbox", name="Kim").check()
    ida.get_by_role("button", name="Ask the others").click()
    expect(ida.get_by_role("heading", name="Give the role treasurer to Kim?")).to_be_visible()
    ida.goto(f"{lane}/rules")
    ida.get_by_role("link", name="Letting someone in").click()
    ida.get_by_label("Other", exact=True).check()
    ida.get_by_label("It takes", exact=True).select_option("at_least")
    ida.get_by_label("Out of").fill("1")
    expect(ida.get_by_text("That is 3 of us, instead of 2")).to_be_visible()
    ida.get_by_role("button", name="Propose and agree").click()
    expect(ida.get_by_text("You agree. Now it is up to the others.")).to_be_visible()
    kim = open_phone(phones, KIM, ida.url)
    expect(kim.get_by_text("I disagree", exact=True)).to_be_in_viewport()
    kim.get_by_text("I disagree", exact=True).click()
    kim.get_by_label("Why?").fill("One day is short.")
    kim.locator("#answer").get_by_role("button", name="Send").click()
    expect(kim.get_by_role("heading", name="You disagree. Now it is up to the others.")).to_be_visible()
    expect(ida.locator("#answer")).to_contain_text("Kim disagrees")
    assert find_barriers(kim) == []
    put_phone_away(kim)
    pass_motion(hall, ida, "Change how we decide?")
    # The adopted rules can be read afterwards.
    expect(ida.locator(".effect")).to_contain_text("Letting someone in")

    ida.goto(f"{lane}/us")
    ida.get_by_role("link", name="Kim", exact=True).click()
    ida.get_by_text("Remove Kim from Ash Lane").click()
    expect(ida.get_by_text("It is decided once 2 of 3 agree.")).to_be_visible()
    assert find_barriers(ida) == []
    ida.get_by_label("Why?").fill("The drums at night.")
    ida.get_by_role("button", name="Ask the others").click()
    expect(ida.get_by_text("The drums at night.")).to_be_visible()
    kim.goto(ida.url)
    expect(kim.get_by_text("This is about you, so you are not asked.")).to_be_visible()
    kim.get_by_label("Your comment").fill("I play the flute.")
    kim.get_by_role("button", name="Send").click()
    expect(ida.locator("#talk")).to_contain_text("I play the flute.")
    assert find_barriers(kim) == []
    put_phone_away(kim)
    pass_motion(hall, ida, "Remove Kim from Ash Lane?")
    put_phone_away(ida)
    kim.reload()
    expect(kim.get_by_role("heading", name="Kim, you are no longer a member")).to_be_visible()
    # No one was asked to admit her again, and the page does not claim so.
    assert kim.evaluate(ADMISSION_STATUS) == ""
    put_phone_away(kim)

    # Jon is also in another council of this hall. A page that he has open here stops requesting data once he has left.
    jon = open_phone(phones, JON, f"{lane}/me")
    other = jon.context.new_page()
    other.goto(ida.url)
    refused: list[str] = []  # the URLs that the hall refused
    other.on("response", lambda answer: refused.append(answer.url) if answer.status == 403 else None)
    jon.get_by_role("link", name="Leave Ash Lane").click()
    jon.get_by_label("A last message to the others").fill("I move to Hamburg.")
    jon.get_by_label("Your 24 recovery words").fill(seed_to_words(KIM.seed))
    jon.get_by_role("button", name="Leave Ash Lane").click()
    expect(jon.get_by_text("These are not the right 24 words.")).to_be_visible()
    jon.get_by_label("Your 24 recovery words").fill(seed_to_words(JON.seed))
    jon.get_by_role("button", name="Leave Ash Lane").click()
    expect(jon.get_by_role("heading", name="You have left Ash Lane.")).to_be_visible()
    jon.get_by_role("link", name="Go to my pages").click()
    expect(jon.get_by_role("navigation", name="Oak Yard")).to_be_visible()
    expect(other.get_by_role("heading", name="You cannot open this page.")).to_be_visible()
    assert len([url for url in refused if url.endswith("/events")]) <= 1, refused
    ida.goto(lane)
    expect(ida.locator("#news")).to_contain_text("Jon left.")
    expect(ida.locator("#news")).to_contain_text("I move to Hamburg.")
    # This comes last, since opening the page marks that news as read.
    ida.goto(f"{lane}/us")
    expect(ida.locator(".people li")).to_have_count(1)


@pytest.mark.long
def test_member_can_be_away_until_a_future_date(phones: Phones) -> None:
    ida = phones.of(IDA, council="Ash Lane")
    go_away(ida, "2020-01-01")
    expect(ida.get_by_text("That date has passed.")).to_be_visible()
    away_and_back(ida)


@pytest.mark.long
def test_task_and_paper_voter_forms_work_by_keyboard(phones: Phones, hall: RunningHall) -> None:
    lea = open_phone(phones, LEA, f"{hall.place(hall.others['Fir Lane'])}/tasks")
    lea.get_by_label("Which role?").focus()
    lea.keyboard.type("Waters the fir")
    lea.keyboard.press("Tab")
    lea.keyboard.press("Space")
    for _ in range(3):
        lea.keyboard.press("Tab")
    lea.keyboard.press("Enter")
    expect(lea.get_by_role("heading", name="Give the role “Waters the fir” to Max?")).to_be_visible()
    lea.goto(f"{lea.url.partition('/m/')[0]}/paper")
    lea.locator("summary", has_text="Someone new").press("Enter")
    lea.keyboard.press("Tab")
    lea.keyboard.type("Otto")
    lea.keyboard.press("Tab")
    lea.keyboard.type("1618")
    lea.keyboard.press("Enter")
    expect(lea.get_by_role("heading", name="These are their 24 recovery words.")).to_be_focused()
