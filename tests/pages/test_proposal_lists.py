"""Tests of finding, filtering and opening entries on the pages of proposals and decisions."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import ADA, BEN, Phones, find_barriers
from tests.pages.other_councils import EVE
from tests.pages.tabs import open_tab
from tests.pages.topics import find_topic
from tests.support.harness.repetitions import covered_by


@covered_by(
    "tests/unit/web/pages/test_search.py::test_a_proposal_and_a_vote_say_where_they_stand",
    "tests/unit/web/test_search_index.py::test_search_matches_all_words_in_any_case_and_order",
    "tests/pages/test_voting.py::test_result_shows_a_sentence_the_count_and_the_proof",
)
@pytest.mark.long
def test_decision_is_found_by_its_title(phones: Phones) -> None:
    phone = phones.of(BEN)
    open_tab(phone, "Decided")
    expect(phone.locator("#rows > ul > li").nth(5)).to_be_visible()
    phone.get_by_role("link", name="Search").click()
    phone.get_by_role("textbox", name="Search").fill("BENCH old")
    phone.get_by_role("button", name="Search").click()
    expect(phone.locator("#rows li")).to_have_count(1)
    expect(phone.get_by_role("link", name="Do we keep the old bench?")).to_contain_text("Approved, 2 to 1")
    phone.get_by_role("textbox", name="Search").fill("a word of nobody's")
    phone.keyboard.press("Enter")
    expect(phone.get_by_text("Nothing found.")).to_be_visible()
    assert find_barriers(phone) == []


@covered_by(
    "tests/unit/web/pages/test_new_ballot_or_proposal.py::test_vote_form_shows_and_names_exactly_the_requested_version",
    "tests/unit/web/pages/test_voted_texts.py::test_vote_titled_nothing_changes_shows_its_change_first_everywhere",
    "tests/unit/web/pages/test_voted_texts.py::test_stopped_vote_shows_its_blocks_and_leads_to_the_editor",
)
@pytest.mark.long
def test_a_proposal_is_put_to_a_vote(phones: Phones) -> None:
    phone = phones.of(ADA)
    find_topic(phone, "Paint the gate").click()
    phone.get_by_role("link", name="Put it to a vote").click()
    expect(phone.get_by_label("What do you want to know?")).to_have_value("Should we do this: Paint the gate?")
    phone.get_by_role("button", name="Ask everyone").click()
    expect(phone.get_by_role("heading", name="Should we do this: Paint the gate?")).to_be_visible()
    expect(phone.get_by_role("radio", name="Yes")).to_be_visible()
    expect(find_topic(phone, "Paint the gate")).to_contain_text("We are voting on this text")


@pytest.mark.long
def test_old_comments_can_be_opened(phones: Phones) -> None:
    eve = phones.of(EVE, council="Oak Yard")
    open_tab(eve, "Topics")
    eve.get_by_role("link", name="A pond").click()
    expect(eve.locator(".msg")).to_have_count(50)
    expect(eve.get_by_text("Frog 10", exact=True)).to_have_count(0)
    eve.get_by_role("link", name="Show earlier ones").click()
    expect(eve.locator(".msg")).to_have_count(60)
    expect(eve.get_by_text("earlier comments")).to_have_count(0)
    oldest = eve.locator(".msg").first.get_attribute("id")
    eve.goto(eve.url.partition("?")[0])
    eve.evaluate("(id) => { location.hash = id; }", oldest)
    expect(eve.locator(f"#{oldest}")).to_be_in_viewport()
