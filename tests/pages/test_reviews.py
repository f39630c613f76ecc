"""Browser test of a review: one council asks about another's decision, and that council answers."""

import re

import pytest
from playwright.sync_api import Page, expect

from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import Phones, RunningHall, find_barriers, open_pending_item, put_phone_away
from tests.pages.reviewing_councils import OLA, PAM, SAM, TESS
from tests.pages.tabs import open_us_row
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import covered_by

MINE = "You agree. Now it is up to the others."


def agree_at_terminal(hall: RunningHall, council: str, who: Person, phone: Page) -> None:
    """Agree as `who`, without a browser, to the motion that `phone` shows, and wait until it shows the decision."""
    motion = phone.url.rpartition("/")[2]
    world = hall.others[council]
    hall.node.say(who, world.council.id, "motion.assent", {"motion": parse_operation_id(motion)}, needs=[motion])
    expect(phone.get_by_text(re.compile("(We|The delegates) decided this"))).to_be_visible()


@covered_by(
    "tests/unit/cli/test_reviews.py::test_a_text_waits_until_the_reviewers_questions_are_answered",
    "tests/unit/cli/test_reviews.py::test_a_text_gets_only_one_second_reading",
    "tests/unit/web/pages/test_question.py::test_text_under_review_shows_what_delays_it",
)
@pytest.mark.long
def test_reviewing_council_asks_and_the_deciding_council_answers(phones: Phones, hall: RunningHall) -> None:
    sam = phones.of(SAM, council="Civic Row")
    open_pending_item(sam, "We review this for The Glen.")
    sam.get_by_text("Ask a question").click()
    assert find_barriers(sam) == []
    sam.get_by_label("What should we ask?").fill("Who pays for the ferry?")
    sam.get_by_role("button", name="Propose this question").click()
    expect(sam.get_by_text(MINE)).to_be_visible()
    agree_at_terminal(hall, "Civic Row", TESS, sam)
    put_phone_away(sam)

    ola = phones.of(OLA, council="The Glen")
    open_pending_item(ola, "Who pays for the ferry?")
    ola.get_by_label("What should we answer?").fill("Whoever takes it.")
    assert find_barriers(ola) == []
    ola.get_by_role("button", name="Propose this answer").click()
    expect(ola.get_by_text(MINE)).to_be_visible()
    agree_at_terminal(hall, "The Glen", PAM, ola)
    put_phone_away(ola)

    sam = phones.of(SAM, council="Civic Row")
    open_us_row(sam, "What we review")
    expect(sam.get_by_text("Whoever takes it.")).to_be_visible()
    sam.get_by_text("Ask for a second reading").click()
    sam.get_by_label("Why?").fill("Nobody said that the ferry is loud.")
    sam.get_by_role("button", name="Propose it").click()
    expect(sam.get_by_text(MINE)).to_be_visible()
    agree_at_terminal(hall, "Civic Row", TESS, sam)
