"""Browser tests of idea questions: Ada asks, the others add and rate ideas, and one idea becomes a proposal."""

import re
import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away, run_hall
from tests.pages.shortcuts import fetch_text
from tests.pages.tabs import open_tab
from tests.pages.test_idea_presses import MAX_PRESSES, IdeaPressCounter, withdraw_proposals
from tests.pages.test_quick_questions import open_item
from tests.support.harness.repetitions import covered_by
from tests.support.pages.offline_phones import phone_with_worker


def find_row(parent: Page | Locator, idea: str) -> Locator:
    """Return the row of an idea in which people press "Yes" or "No"."""
    return parent.locator(".opinions > li", has_text=idea)


def mark_idea(place: Page | Locator, idea: str, mark: str) -> None:
    find_row(place, idea).get_by_text(mark, exact=True).click()


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningHall]:
    """A hall whose home page is not crowded by other tests, so that each item has its buttons there."""
    with run_hall(tmp_path_factory.mktemp("ideas") / "home") as running:
        withdraw_proposals(running)
        yield running


@pytest.fixture
def phones(browser: Browser, hall: RunningHall) -> Iterator[Phones]:
    with Phones(browser, hall.url, copies=0) as made:
        yield made


@covered_by(
    "tests/unit/features/test_idea_pages.py::test_results_are_shown_only_after_the_reader_has_answered",
    "tests/unit/features/test_idea_pages.py::test_a_proposal_or_vote_keeps_the_reasons",
    "tests/unit/features/test_idea_pages.py::test_the_question_links_to_what_was_made_from_it",
    "tests/pages/test_idea_questions.py::test_answer_without_a_connection_counts_for_the_ideas_that_its_author_saw",
)
@pytest.mark.long
def test_ideas_are_added_and_rated_and_the_best_is_proposed(phones: Phones, hall: RunningHall) -> None:
    ada = phones.of(ADA)
    open_tab(ada, "New")
    form = ada.locator(".begins form")
    form.get_by_label("Ask a quick question").fill("What do we do about the noise?")
    expect(form.get_by_role("radio", name="Everyone’s ideas")).to_be_checked()
    expect(form.locator("[name=until] option:checked")).to_have_text("Until 8 pm tomorrow")
    form.get_by_label("What do you suggest?").fill("Quiet after ten")
    assert find_barriers(ada) == []
    form.get_by_role("button", name="Ask", exact=True).click()
    expect(ada.get_by_text("All 3 of us can see the question under “Now”.")).to_be_visible()
    question = ada.url
    put_phone_away(ada)

    # Ben adds an idea while he answers.
    ben = phones.of(BEN)
    card = open_item(ben, "What do we do about the noise?")
    card.get_by_label("What do you suggest?").fill("quiet  after ten.")
    card.get_by_role("button", name="Done").click()
    expect(card.get_by_text("This idea is here already. Press Yes on it.")).to_be_visible()
    card.get_by_label("What do you suggest?").fill("Felt under all chairs")
    assert find_barriers(ben) == []
    card.get_by_role("button", name="Done").click()
    ben.locator("[data-answered]").get_by_role("link", name="See what the others think").click()
    expect(ben.locator(".standing")).to_contain_text("1 yes · 1 OK · 0 no")
    put_phone_away(ben)

    # Cleo answers under Now. Pressing a button again clears it.
    cleo = phones.of(CLEO)
    card = open_item(cleo, "What do we do about the noise?")
    expect(card.get_by_text("If all of them are OK for you, press nothing else.")).to_be_visible()
    mark_idea(card, "Felt under all chairs", "No")
    expect(card.get_by_text("The ideas without an answer are OK for you.")).to_be_visible()
    expect(find_row(card, "Quiet after ten").locator(".silent")).to_be_visible()
    expect(find_row(card, "Felt under all chairs").get_by_text("You could not accept it")).to_be_visible()
    expect(find_row(card, "Felt under all chairs").get_by_text("You like it")).to_be_hidden()
    mark_idea(card, "Felt under all chairs", "No")
    expect(card.get_by_text("If all of them are OK for you, press nothing else.")).to_be_visible()
    mark_idea(card, "Quiet after ten", "Yes")
    mark_idea(card, "Quiet after ten", "No")
    card.get_by_role("button", name="Done").click()
    answered = cleo.locator("[data-answered]")
    expect(answered).to_contain_text(
        re.compile(r"Your answer is in\.\s*Change my answer\s*No: Quiet after ten\s*The other ideas are OK for you\.")
    )
    assert find_barriers(cleo) == []
    answered.get_by_label("Why could you not accept “Quiet after ten”?").fill("I come home at eleven.")
    answered.get_by_role("button", name="Send reason").click()
    expect(answered.get_by_label("Why could you not accept")).to_have_count(0)
    answered.get_by_role("link", name="Change my answer").click()
    expect(find_row(cleo.locator("#change"), "Quiet after ten").get_by_role("checkbox", name="No")).to_be_checked()
    expect(cleo.locator("#change").get_by_role("button", name="Done")).to_be_visible()
    expect(cleo.locator(".reason")).to_contain_text("I come home at eleven.")
    assert find_barriers(cleo) == []
    put_phone_away(cleo)

    # Ada sees which idea meets the least resistance, and proposes it with what the others said.
    counter = IdeaPressCounter(ada, hall.path)
    counter.opens()
    counter.answers(("Felt under all chairs", "Yes"))
    counter.press(ada.get_by_role("link", name="Ask everyone to agree to “Felt under all chairs”"))
    expect(ada.locator("[name=title]")).to_have_value("Felt under all chairs")
    counter.press(counter.button("Propose and agree"))
    ada.wait_for_url("**/p/*")
    assert counter.presses <= MAX_PRESSES
    page = fetch_text(hall, ADA, question)
    assert "2 yes · 1 OK · 0 no" in page
    assert "Go to the proposal “Felt under all chairs”" in page
    ben.goto(hall.path)
    open_item(ben, "Agree and decide").get_by_role("button", name="Agree and decide").click()
    expect(ada.get_by_text("We decided this")).to_be_visible()


@pytest.mark.long
def test_answer_without_a_connection_counts_for_the_ideas_that_its_author_saw(
    phones: Phones, hall: RunningHall
) -> None:
    council, until = hall.world.council.id, time.time_ns() // 1_000_000 + 240 * 3_600_000
    ask = hall.node.say(ADA, council, "topic.ask", {"title": 0, "until": until}, ["Where do the bikes go?"])
    question_id = format_operation_id(ask)
    shed, cellar = (
        hall.node.say(ADA, council, "topic.idea", {"ask": ask, "title": 0}, [title], needs=[question_id])
        for title in ("A shed", "The cellar")
    )
    ben = phone_with_worker(phones)
    card = open_item(ben, "Where do the bikes go?")
    ben.context.set_offline(True)
    card.get_by_role("button", name="Done").click()
    expect(card.locator(".unsent .said")).to_have_text("All of them are OK for you.")
    mark_idea(card, "A shed", "Yes")
    mark_idea(card, "The cellar", "No")
    card.get_by_label("What do you suggest?").fill("Hooks on the wall")
    card.get_by_role("button", name="Done").click()
    expect(card.locator(".unsent", has_text="Yes: A shed")).to_be_visible()
    expect(card.locator(".unsent .said")).to_have_count(2)
    # Meanwhile, Ada rewords an idea. Ben has not seen the new text, so his answer is not shown beside it.
    body = {"ask": ask, "title": 0, "from": [shed]}
    hall.node.say(
        ADA, council, "topic.idea", body, ["A shed in your garden"], needs=[question_id, format_operation_id(shed)]
    )
    ben.context.set_offline(False)
    ben.goto(f"{hall.path}/ideas/{question_id}")
    expect(ben.locator(f"[id='{format_operation_id(cellar)}']")).to_contain_text("1 yes · 0 OK · 1 no")
    expect(ben.locator(".standing")).to_contain_text("Hooks on the wall")
    new = ben.locator(".standing > li", has_text="A shed in your garden")
    expect(new).to_contain_text("1 yes · 0 OK · 0 no")
    expect(new).to_have_count(1)
    ben.get_by_text("1 new idea", exact=True).click()
    expect(find_row(ben, "A shed in your garden").locator(":checked")).to_have_count(0)
    hall.node.say(ADA, council, "topic.end", {"ask": ask, "back": True}, needs=[question_id])
