"""Tests of votes that strongly affect someone: that person's statement is shown above the answers.

Members who have already voted are shown the statement too. The question whether someone is affected takes up a single
line below the answers.
"""

import pytest
from playwright.sync_api import Page, expect

from tests.pages.editor import sign_text
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.raw_requests import send_request, sign_in_headers
from tests.pages.votes import expect_sent
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_proposals import HOSTILE

QUESTION, HOW = "Does this strongly affect you?", "How, and what would help?"


def mark_strongly_affected(phone: Page, words: str) -> None:
    phone.get_by_text(QUESTION).click()
    phone.get_by_label(HOW).fill(words)
    phone.get_by_role("button", name="This strongly affects me").press("Enter")
    expect(phone.get_by_role("heading", name="This strongly affects you.")).to_be_visible()


@covered_by(
    "tests/unit/views/messages/test_strongly_affected.py::test_affected_members_are_shown_with_the_proposal_and_its_ballot",
    "tests/unit/cli/test_strongly_affected.py::test_strongly_affected_members_are_shown_to_the_others",
    "tests/pages/test_live_updates.py::test_error_is_shown_on_the_next_page",
    "tests/pages/test_main_pages.py::test_objection_and_reply_appear_in_the_discussion",
)
@pytest.mark.long
def test_author_learns_who_is_affected_and_asks_again_after_a_change(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(ADA, "Bins by the door", "They go to the door.")
    ada = phones.of(ADA)
    ada.goto(address)
    cleo = phones.of(CLEO)
    cleo.goto(address)
    cleo.get_by_label("Your comment").fill(f"Below my window. Behind the shed is fine. {HOSTILE}")
    cleo.get_by_label("Strongly affects me").check()
    cleo.get_by_role("button", name="Send").click()
    expect(cleo.get_by_role("heading", name="This strongly affects you.")).to_be_visible()
    expect(ada.get_by_text("Cleo is strongly affected")).to_be_visible()
    expect(ada.locator("#answer .said")).to_contain_text("Behind the shed is fine. <script>")
    assert find_barriers(ada) == find_barriers(cleo) == []
    ada.get_by_role("link", name="Change the text").click()
    ada.get_by_label("The text").fill("They go behind the shed.")
    sign_text(ada)
    cleo.get_by_role("link", name="Read the new text").click()
    expect(cleo.get_by_text("The text has changed. Does it still strongly affect you?")).to_be_visible()
    cleo.get_by_role("button", name="It no longer does").click()
    expect(cleo.get_by_role("button", name="It no longer does")).to_have_count(0)
    expect(ada.get_by_text("is strongly affected")).to_have_count(0)


@covered_by(
    "tests/unit/views/messages/test_strongly_affected.py::test_earlier_voters_are_asked_to_look_again",
    "tests/unit/views/messages/test_strongly_affected.py::test_affected_members_are_shown_with_the_proposal_and_its_ballot",
    "tests/pages/test_live_updates.py::test_a_hidden_vote_can_only_be_repeated_by_the_phone_that_stores_it",
    "tests/pages/test_live_updates.py::test_error_is_shown_on_the_next_page",
)
@pytest.mark.long
def test_affected_members_come_first_and_earlier_voters_review_their_vote(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we move the bins?")
    ben = phones.of(BEN)
    ben.goto(address)
    ben.get_by_role("radio", name="Yes").check()
    ben.get_by_role("button", name="Vote").click()
    expect_sent(ben)
    cleo = phones.of(CLEO)
    cleo.goto(address)
    mark_strongly_affected(cleo, "They wake me at six.")
    put_phone_away(cleo)
    again = ben.get_by_role("heading", name="Since you voted, Cleo has said that this strongly affects them.")
    expect(again).to_be_visible()
    assert find_barriers(ben) == []
    ada = phones.of(ADA)
    ada.goto(address)
    words, answers = (
        ada.get_by_text(text, exact=True).first.bounding_box() for text in ("They wake me at six.", "Yes")
    )
    assert words is not None
    assert answers is not None
    assert words["y"] < answers["y"]
    put_phone_away(ada)
    now = send_request(hall, "GET", hall.path.removeprefix(hall.url), cookie=sign_in_headers(hall, BEN)["cookie"])
    assert "Since you voted, Cleo has said that this strongly affects them." in now.said.decode()
    ben.get_by_role("link", name="Look again").click()
    expect(ben.locator("#voices")).to_contain_text("They wake me at six.")
    ben.goto(address)
    ben.get_by_role("button", name="Keep my vote").click()
    expect(again).to_have_count(0)
    expect_sent(ben, "Yes")


def test_elections_do_not_ask_who_is_affected(hall: RunningHall) -> None:
    people = list(hall.world.council.head.members)[:2]
    chosen = {"kind": "elect", "office": "keys", "candidates": people}
    election = hall.asks("Who has the keys?", "schulze-winning/1", ["Ada", "Ben"], effect=chosen)
    page = send_request(
        hall, "GET", election.removeprefix(hall.url), cookie=sign_in_headers(hall, BEN)["cookie"]
    ).said.decode()
    assert "Who has the keys?" in page
    assert QUESTION not in page
