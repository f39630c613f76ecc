"""Tests of votes that strongly affect someone: that person's statement is shown above the answers.

Members who have already voted are shown the statement too. The question whether someone is affected takes up a single
line below the answers.
"""

import pytest
from playwright.sync_api import Page, expect

from tests.pages.halls import ADA, BEN, CLEO, Phones, Street, awake, barriers
from tests.pages.raw_requests import ask, signed_in
from tests.pages.test_main_pages import HOSTILE

QUESTION, HOW = "Does this strongly affect you?", "How, and what would help?"


def say(phone: Page, words: str) -> None:
    phone.get_by_text(QUESTION).click()
    phone.get_by_label(HOW).fill(words)
    awake(phone)
    phone.get_by_role("button", name="This strongly affects me").press("Enter")
    expect(phone.get_by_role("heading", name="This strongly affects you.")).to_be_visible()


@pytest.mark.long
def test_author_learns_who_is_affected_and_asks_again_after_a_change(phones: Phones, hall: Street) -> None:
    ada, cleo = phones.of(ADA), phones.of(CLEO)
    ada.goto(hall.proposes(ADA, "Bins by the door", "They go to the door."))
    expect(ada.get_by_text(QUESTION)).to_be_visible()
    expect(ada.get_by_label(HOW)).to_be_hidden()
    cleo.goto(ada.url)
    say(cleo, f"Below my window. Behind the shed is fine. {HOSTILE}")
    expect(ada.get_by_role("heading", name="This strongly affects Cleo.")).to_be_visible()
    expect(ada.locator("#touched .said")).to_contain_text("Behind the shed is fine. <script>")
    assert barriers(ada) == barriers(cleo) == []
    ada.locator("#touched").get_by_role("link", name="Change the text").click()
    ada.get_by_label("The text").fill("They go behind the shed.")
    ada.get_by_role("button", name="Propose this version").click()
    expect(cleo.get_by_text("The text has changed. Does it still strongly affect you?")).to_be_visible()
    cleo.get_by_role("button", name="It no longer does").click()
    expect(cleo.get_by_text(QUESTION)).to_be_visible()
    expect(ada.get_by_role("heading", name="This strongly affects")).to_have_count(0)


@pytest.mark.long
def test_affected_members_come_first_and_earlier_voters_review_their_vote(phones: Phones, hall: Street) -> None:
    address = hall.asks("Do we move the bins?")
    ben, cleo = phones.of(BEN), phones.of(CLEO)
    ben.goto(address)
    ben.get_by_role("radio", name="Yes").check()
    ben.get_by_role("button", name="Vote").click()
    expect(ben.get_by_role("heading", name="Thank you.")).to_be_visible()
    cleo.goto(address)
    say(cleo, "They wake me at six.")
    again = ben.get_by_role("heading", name="Since you voted, Cleo has said that this strongly affects them.")
    expect(again).to_be_visible()
    assert barriers(ben) == []
    ada = phones.of(ADA)
    ada.goto(address)
    words, answers = (
        ada.get_by_text(text, exact=True).first.bounding_box() for text in ("They wake me at six.", "Yes")
    )
    assert words is not None
    assert answers is not None
    assert words["y"] < answers["y"]
    assert barriers(ada) == []
    ben.goto(hall.path)
    expect(ben.locator("#turns")).to_contain_text("Since you voted, Cleo has said that this strongly affects them.")
    ben.goto(address)
    ben.get_by_role("link", name="Look again").click()
    expect(ben.get_by_text("They wake me at six.")).to_be_visible()
    ben.goto(address)
    ben.get_by_role("button", name="Keep my vote").click()
    expect(again).to_have_count(0)
    expect(ben.get_by_text("You said: yes.")).to_be_visible()


def test_elections_do_not_ask_who_is_affected(hall: Street) -> None:
    people = list(hall.world.council.head.members)[:2]
    chosen = {"kind": "elect", "office": "keys", "candidates": people}
    election = hall.asks("Who has the keys?", "schulze-winning/1", ["Ada", "Ben"], effect=chosen)
    page = ask(hall, "GET", election.removeprefix(hall.url), cookie=signed_in(hall, BEN)["cookie"]).said.decode()
    assert "Who has the keys?" in page
    assert QUESTION not in page
