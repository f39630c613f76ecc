"""Test that everyday actions in a house of eight people take exactly the number of presses in `PRESSES`."""

from collections.abc import Iterator
from pathlib import Path
from typing import Final

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from folkmoot.formats.parsing.dates import today
from folkmoot_protocol.council.household.rota_draft import draft_rota
from tests.attacks.councils import membership
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    RunningHall,
    admit_member,
    put_phone_away,
    run_hall,
    wait_until_idle,
)
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by

DORA, EMIL, FINN, GUL, HUGO = OTHERS = [Person(name) for name in ("Dora", "Emil", "Finn", "Gül", "Hugo")]
DAY: Final = 86_400_000
PRESSES: Final = {
    "ask for pizza or soup": 3,
    "answer a question": 1,
    "ask which of three evenings": 7,
    "answer three evenings": 3,
    "vote": 1,
    "agree": 1,
    "propose something": 5,
    "write down who paid, the first time": 6,
    "pay back": 2,
    "see who cooks today": 0,
}
"""Action on the council's pages -> how many presses it takes from the first page on. Typing into a field counts as one.
"""


class CountingPhone:
    """A member's phone that counts the presses since the home page was opened."""

    def __init__(self, phone: Page, home: str) -> None:
        self.phone, self.home, self.presses = phone, home, 0

    def starts(self) -> None:
        """Open the first page of the council, and count presses from zero."""
        self.phone.goto(self.home)
        self.presses = 0

    def press(self, *elements: Locator) -> None:
        """Press these elements of the page one after the other, and count the presses."""
        for element in elements:
            wait_until_idle(self.phone)
            element.click()
            self.presses += 1

    def type(self, label: str, text: str) -> None:
        """Type into the field with this label, which counts as one press."""
        self.phone.get_by_label(label).locator("visible=true").first.fill(text)
        self.presses += 1

    def new(self, name: str = "") -> None:
        """Press the button "New", and then the line of its dialog that contains `name`, if given; count both."""
        self.press(self.phone.get_by_role("link", name="New", exact=True))
        if name:
            lines = self.phone.get_by_role("dialog", name="New").locator("li")
            self.press(lines.filter(has_text=name).locator("a, button"))

    def button(self, name: str) -> Locator:
        """Return the page's button with exactly this name."""
        return self.phone.get_by_role("button", name=name, exact=True)

    def card(self, title: str) -> Locator:
        """Return the item with this title under "Now", the list of what waits for a member.

        If it is closed, opening it counts as one press.
        """
        card = self.phone.locator(".turn", has_text=title)
        expect(card).to_be_visible()
        if card.get_attribute("open") is None:
            self.press(card.locator("summary"))
        return card


def write_history(world: World) -> None:
    """Write the history of a house in which eight people share the cooking, and Ben has paid for Cleo's bread."""
    people = [ADA, BEN, CLEO]
    for who in OTHERS:
        admit_member(world, who, people[: len(people) // 2 + 1])
        people.append(who)
    world.clock += 56 * DAY
    world.say(ADA, "rota.task", {"task": "Cooking", "days": list(range(7))})
    text, monday = world.proposal(ADA, "Rota"), today(world.clock)
    world.say(ADA, "rota.list", draft_rota(world.council, monday, 14).body(text), (text,))
    motion = world.move(ADA, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    for who in people[1:5]:
        world.assent(who, motion)
    world.epoch()
    ben, cleo = membership(world, BEN), membership(world, CLEO)
    lines = sorted([["member", ben, 608], ["member", cleo, -608]])
    bread = world.say(BEN, "book.entry", {"day": monday.isoformat(), "unit": "EUR", "lines": lines})
    world.say(CLEO, "book.sign", {"entries": [bread]}, (bread,))


@pytest.fixture
def house(tmp_path: Path) -> Iterator[RunningHall]:
    with run_hall(tmp_path / "house", past=write_history) as made:
        yield made


@covered_by(
    "tests/unit/features/test_quick_pages.py::test_one_press_on_the_first_page_answers_a_question_and_shows_the_result",
    "tests/unit/features/test_money_pages.py::test_menus_show_the_readers_debt_until_it_is_repaid",
    "tests/unit/features/test_meeting_pages.py::test_todays_meeting_is_listed_and_pending_until_it_is_answered",
    "tests/pages/test_new_button.py::test_a_question_takes_three_presses_from_any_page",
    "tests/unit/features/test_quick_pages.py::test_date_that_suits_everyone_beats_the_date_with_most_yes_answers",
    "tests/pages/test_quick_questions.py::test_answers_are_suggested_from_the_question",
    "tests/pages/test_quick_questions.py::test_quick_question_is_asked_answered_and_summed_up",
    "tests/unit/features/test_quick_pages.py::test_pending_items_are_sorted_by_deadline_and_only_the_first_is_expanded",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_money.py::test_shared_bill_is_settled_and_a_receipt_is_refunded",
)
@pytest.mark.long
def test_everyday_actions_take_few_presses(house: RunningHall, browser: Browser) -> None:
    presses = dict[str, int]()
    with Phones(browser, house.url, copies=0) as phones:
        ada = CountingPhone(phones.of(ADA), house.path)
        expect(ada.phone.locator("#day")).to_contain_text("Cooking")
        presses["see who cooks today"] = ada.presses
        ada.new()
        ada.type("Ask a quick question", "Pizza or soup?")
        ada.press(ada.button("Ask"))
        expect(ada.phone.get_by_role("heading", name="Pizza or soup?")).to_be_visible()
        presses["ask for pizza or soup"] = ada.presses
        ada.starts()
        ada.new()
        ada.type("Ask a quick question", "Which evening suits most of us?")
        days = ada.phone.get_by_role("dialog", name="New").locator(".chips label")
        ada.press(*(days.nth(number) for number in (3, 4, 5)))
        ada.type("What time?", "19:00")
        ada.press(ada.button("Ask"))
        expect(ada.phone.get_by_role("heading", name="Which evening suits most of us?")).to_be_visible()
        presses["ask which of three evenings"] = ada.presses
        put_phone_away(ada.phone)
        house.asks("Do we buy a chest freezer?")

        ben = CountingPhone(phones.of(BEN), house.path)
        ben.new("Propose a text")
        ben.type("What should happen?", "Quiet from ten")
        ben.press(ben.button("Preview").last, ben.button("Propose and agree"))
        ben.phone.wait_for_url("**/p/*")
        presses["propose something"] = ben.presses
        ben.starts()
        # "New" offers money only once the group uses it.
        ben.press(ben.phone.get_by_role("link", name="Us", exact=True), ben.phone.get_by_role("link", name="Tools"))
        ben.press(ben.phone.get_by_role("link", name="Money"))
        ben.type("How much?", "48.60")
        ben.type("What was it?", "Groceries")
        ben.press(ben.phone.locator("form[data-act=paid]").get_by_role("button", name="Record it"))
        expect(ben.phone.get_by_text("You paid €48.60.")).to_be_visible()
        presses["write down who paid, the first time"] = ben.presses
        put_phone_away(ben.phone)

        # Cleo answers everything on the first page. After each answer, the next card is open.
        cleo = CountingPhone(phones.of(CLEO), house.path)
        for action, title, answers in (
            ("answer a question", "Pizza or soup?", ["Soup"]),
            ("answer three evenings", "Which evening suits most of us?", ["Yes"] * 3),
            ("vote", "Do we buy a chest freezer?", ["Yes"]),
            ("agree", "Heat the hall", ["I agree"]),
        ):
            cleo.presses = 0
            card = cleo.card(title)
            for number, answer in enumerate(answers):
                cleo.press(card.get_by_role("button", name=answer, exact=True).nth(number))
            expect(cleo.phone.locator("[data-answered]", has_text=title)).to_be_visible()
            presses[action] = cleo.presses
        cleo.starts()
        cleo.new("I paid Ben back")
        expect(cleo.phone.get_by_text("You paid back")).to_be_visible()
        presses["pay back"] = cleo.presses
        put_phone_away(cleo.phone)

        # They meet on Sunday. Ben goes away.
        ada.starts()
        ada.new("Let’s meet")
        ada.press(ada.button("Call the meeting"))
        expect(ada.phone.get_by_role("heading", name="1 coming")).to_be_visible()
        ben.starts()
        ben.press(ben.card("Are you coming to the meeting?").get_by_role("button", name="From home"))
        expect(ada.phone.get_by_role("heading", name="1 coming, 1 from home")).to_be_visible()
        put_phone_away(ada.phone)
        ben.starts()
        ben.press(ben.phone.locator(".top .me"), ben.phone.get_by_role("link", name="Away"))
        ben.press(ben.phone.locator(".chips label").first, ben.phone.locator("form[data-act=goAway] button"))
        expect(ben.phone.get_by_text("You are away.")).to_be_visible()
    assert presses == PRESSES
