"""Browser test: a delegate adds a second phone, proposes a role and a committee, and is recalled."""

import pytest
from playwright.sync_api import expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.reviewing_councils import PIA, QUIN, RAE, SAM
from tests.pages.tabs import open_us_row
from tests.pages.test_reviews import MINE, agree_at_terminal
from tests.support.harness.repetitions import covered_by


@covered_by(
    "tests/unit/web/pages/test_federation.py::test_communes_instruct_in_a_vote_that_fills_a_role_or_committee",
    "tests/unit/web/pages/test_federation.py::test_ballot_renews_or_recalls_and_the_seat_keeps_a_voice",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
)
@pytest.mark.long
def test_a_delegate_adds_a_second_phone_and_is_recalled(phones: Phones, hall: RunningHall) -> None:
    # The Glen hears of his mandate only after the node has started.
    mandates = f"/v1/councils/{format_operation_id(hall.others['Reed Lane'].council.id)}/mandates"
    Client(load_config(hall.node.home)).wait(None, lambda: hall.node.ask("GET", mandates)[0]["heard"] or None, 60)
    quin = phones.of(QUIN, council="Reed Lane")
    open_us_row(quin, "The Glen")
    quin.get_by_role("link", name="You are our delegate").click()
    expect(quin.locator("#mine").get_by_role("link", name="Go to The Glen")).to_be_visible()
    parent_url = quin.url
    quin.get_by_text("Cannot sign there on this phone?").click()
    words = quin.get_by_label("Your 24 recovery words")
    words.fill(seed_to_words(SAM.seed))
    quin.get_by_role("button", name="It’s me").click()
    expect(quin.get_by_text("These are not your 24 words.")).to_be_visible()
    assert find_barriers(quin) == []
    words.fill(seed_to_words(QUIN.seed))
    quin.get_by_role("button", name="It’s me").click()
    expect(quin.get_by_role("navigation", name="The Glen")).to_be_visible()

    # A federation fills roles and committees by a vote.
    quin.goto(f"{hall.place(hall.others['The Glen'])}/tasks")
    quin.get_by_label("Which role?").fill("Ferry keeper")
    quin.get_by_role("checkbox", name="Reed Lane").check()
    quin.get_by_role("button", name="Ask the others").click()
    quin.wait_for_url("**/b/*")
    expect(quin.get_by_role("heading", name="Give the role Ferry keeper to Reed Lane")).to_be_visible()
    quin.goto(quin.url.partition("/b/")[0] + "/committee")
    quin.get_by_label("What are they called?").fill("Harbour")
    quin.get_by_label("What they may decide").fill("The moorings.")
    quin.get_by_role("checkbox", name="Reed Lane").check()
    quin.get_by_role("button", name="Ask the others").click()
    quin.wait_for_url("**/b/*")
    expect(quin.get_by_role("heading", name="Form the committee Harbour")).to_be_visible()
    put_phone_away(quin)

    pia = phones.of(PIA, council="Reed Lane")
    pia.goto(parent_url)
    pia.get_by_text("Propose to recall Quin").click()
    assert find_barriers(pia) == []
    pia.locator("[data-act=recall] [value=motion]").click()
    expect(pia.get_by_text(MINE)).to_be_visible()
    pia.get_by_role("button", name="Withdraw my agreement").click()
    pia.get_by_role("button", name="I agree", exact=True).click()
    expect(pia.get_by_text(MINE)).to_be_visible()
    agree_at_terminal(hall, "Reed Lane", RAE, pia)
    pia.goto(parent_url)
    expect(pia.get_by_role("heading", name="Who could represent us?")).to_be_visible()
    expect(pia.get_by_text("Propose to recall Quin")).to_have_count(0)
    pia.get_by_role("link", name="Back", exact=True).click()
    expect(pia.get_by_role("link", name="We have no delegate")).to_be_visible()
