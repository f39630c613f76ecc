"""Ideas on small phones: few presses to a decision, and the best idea on the first screen."""

import re
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    RunningHall,
    admit_member,
    find_barriers,
    run_hall,
    set_page_hidden,
    wait_until_idle,
)
from tests.pages.shortcuts import sign_in_phone
from tests.pages.test_week_in_a_house import OTHERS, CountingPhone
from tests.support.councils.idea_villages import found_village, hold_discussion
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by
from tests.support.pages.offline_phones import wait_until_cached

QUESTION: Final = "What do we do about the noise?"
PHONE: Final = {"width": 360, "height": 740}
MAX_PRESSES: Final = 4


class IdeaPressCounter(CountingPhone):
    """A member's phone that counts all presses up to the decision. Typing does not count as a press."""

    def opens(self) -> None:
        """Open the first page of the council, without setting the number of presses back to zero."""
        before = self.presses
        self.starts()
        self.presses = before

    def rests(self) -> None:
        """Put the phone away until it opens another page, so that it does not load each change meanwhile."""
        set_page_hidden(self.phone, away=True)

    def type(self, label: str, text: str) -> None:
        super().type(label, text)
        self.presses -= 1

    def answers(self, *marks: tuple[str, str]) -> None:
        """Press Yes or No beside some ideas, and then Done."""
        card = self.card(QUESTION)
        for idea, mark in marks:
            self.press(card.locator(".opinions > li", has_text=idea).get_by_text(mark, exact=True))
        self.press(card.get_by_role("button", name="Done"))

    def agrees(self, title: str) -> None:
        """Agree to a proposal on the first page."""
        self.opens()
        self.press(self.card(title).get_by_role("button", name=re.compile("^(I agree|Agree and decide)$")))


def find_answer(phone: Page) -> Locator:
    return phone.locator("[data-answered]", has_text=QUESTION)


def admit_neighbours(world: World) -> None:
    """Let five more people join the three of Mill Lane."""
    people = [ADA, BEN, CLEO]
    for who in OTHERS:
        admit_member(world, who, people[: len(people) // 2 + 1])
        people.append(who)


def like_idea(house: RunningHall, title: str, people: Sequence[Person]) -> None:
    """Let people without a phone say yes to one idea, and accept the others, as the page's "Done" does."""
    council = house.world.council.id
    (question,) = house.node.ask("GET", f"/v1/councils/{format_operation_id(council)}/ideas")
    ideas = {one["idea"]: "yes" if one["title"] == title else "if need be" for one in question["ideas"]}
    marks = sorted([parse_operation_id(idea), mark] for idea, mark in ideas.items())
    body = {"ask": parse_operation_id(question["ask"]), "marks": marks}
    for who in people:
        house.node.say(who, council, "topic.mark", body, needs=[question["ask"], *ideas])


def withdraw_proposals(hall: RunningHall) -> None:
    """Withdraw the proposals with which a hall starts, so that nothing waits for its members."""
    council = hall.world.council
    for proposal in council.discussion.proposals:
        hall.node.say(
            ADA, council.id, "proposal.withdraw", {"proposal": proposal}, needs=[format_operation_id(proposal)]
        )


@pytest.fixture
def house(tmp_path: Path) -> Iterator[RunningHall]:
    with run_hall(tmp_path / "house", past=admit_neighbours) as made:
        withdraw_proposals(made)
        yield made


@pytest.mark.long
@covered_by(
    "tests/unit/features/test_idea_pages.py::test_results_are_shown_only_after_the_reader_has_answered",
    "tests/unit/features/test_idea_pages.py::test_a_proposal_or_vote_keeps_the_reasons",
    "tests/unit/features/test_idea_pages.py::test_the_question_links_to_what_was_made_from_it",
    "tests/pages/test_idea_questions.py::test_answer_without_a_connection_counts_for_the_ideas_that_its_author_saw",
)
def test_eight_people_go_from_a_question_to_a_decision_with_four_presses_each(
    house: RunningHall, browser: Browser
) -> None:
    with Phones(browser, house.url, copies=0) as phones:

        def neighbour(number: int) -> IdeaPressCounter:
            who = (ADA, BEN, CLEO, *OTHERS)[number]
            workers = "allow" if number == 2 else "block"
            return IdeaPressCounter(phones.of(who, fresh=True, viewport=PHONE, service_workers=workers), house.path)

        ada, ben, cleo, dora, hugo = everyone = [neighbour(number) for number in (0, 1, 2, 3, 7)]
        for one in everyone:
            one.rests()
        ada.opens()
        ada.new()
        ada.type("Ask a quick question", QUESTION)  # the form guesses that it asks for ideas
        ada.type("What do you suggest?", "Quiet after ten")
        ada.press(ada.button("Ask"))
        expect(ada.phone.get_by_role("heading", name=QUESTION)).to_be_visible()
        ada.rests()

        # Ben objects, says why, and adds an idea of his own.
        ben.opens()
        ben.type("What do you suggest?", "Felt under all chairs")
        ben.answers(("Quiet after ten", "No"))
        ben.type("Why could you not accept", "I come home at eleven.")
        ben.press(find_answer(ben.phone).get_by_role("button", name="Send reason"))
        expect(find_answer(ben.phone).get_by_label("Why could you not accept")).to_have_count(0)
        assert find_barriers(ben.phone) == []
        ben.rests()

        # Cleo has no connection. What she adds and answers waits on her phone.
        cleo.opens()
        wait_until_cached(cleo.phone, cleo.phone.url)
        cleo.phone.context.set_offline(True)
        cleo.type("What do you suggest?", "Music in the cellar")
        cleo.answers(("Felt under all chairs", "Yes"))
        expect(cleo.phone.locator(".unsent .said")).to_have_count(2)
        cleo.phone.context.set_offline(False)
        cleo.opens()
        expect(cleo.phone.locator("#answered")).to_contain_text(QUESTION)
        cleo.rests()

        like_idea(house, "Felt under all chairs", OTHERS[1:4])
        for one in (dora, hugo):
            one.opens()
            one.answers(("Felt under all chairs", "Yes"))
            expect(find_answer(one.phone)).to_contain_text("Yes: Felt under all chairs")
            if one is not hugo:
                one.rests()
        wait_until_idle(hugo.phone)
        ada.opens()
        ada.answers()

        # The last one to answer turns the best idea into a proposal, and the others agree until it is decided.
        hugo.press(find_answer(hugo.phone).get_by_role("link", name="Ask everyone to agree to “Felt under all chairs”"))
        hugo.press(hugo.button("Propose and agree"))
        hugo.phone.wait_for_url("**/p/*")
        for one in (ada, ben, cleo, dora):
            one.agrees("Felt under all chairs")
            wait_until_idle(one.phone)
            one.rests()
        hugo.phone.goto(f"{house.path}/decided")
        expect(hugo.phone.get_by_role("link", name="Felt under all chairs").first).to_be_visible()
        presses = [one.presses for one in everyone]
        assert max(presses) <= MAX_PRESSES, presses


@pytest.mark.long
def test_first_screen_shows_the_best_of_thirty_ideas_and_why_someone_objects(tmp_path: Path, browser: Browser) -> None:
    lane, people = found_village(50, clock=time.time_ns() // 1_000_000 - 86_400_000)
    ask = hold_discussion(lane, people, [f"Idea {place} against the noise in our lane" for place in range(30)])
    with run_hall(tmp_path / "hall", others=[lane]) as hall, Phones(browser, hall.url, copies=0) as phones:
        phone = sign_in_phone(phones, people[1], viewport=PHONE)
        phone.goto(f"{hall.place(lane)}/ideas/{format_operation_id(ask)}")
        first = phone.locator(".standing > li").first
        expect(first.locator(".said").first).to_be_in_viewport(ratio=1)
        expect(first.locator(".reason")).to_be_in_viewport(ratio=1)
        expect(phone.locator("nav.places")).to_be_hidden()  # so it cannot cover the reason
