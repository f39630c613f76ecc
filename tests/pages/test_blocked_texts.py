"""Browser test: no page lets a member decide a blocked text without seeing the block."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.editor import sign_text
from tests.pages.halls import ADA, BEN, CLEO, Phones, find_barriers, run_hall
from tests.pages.shortcuts import open_phone
from tests.pages.votes import expect_sent
from tests.support.harness.repetitions import covered_by
from tests.vectors.council_histories import decide

pytestmark = pytest.mark.long
SHIFTS = "# Shifts\nWe begin at 04:00. Call if you are ill.\n\n• Early: 18 €\n• Shop: 16 €"
LATER = SHIFTS.replace("04:00", "04:30")


@covered_by(
    "tests/unit/web/pages/test_blocked_texts.py::test_a_wording_in_a_vote_shows_its_block_and_leads_only_to_the_vote",
    "tests/unit/web/pages/test_blocked_texts.py::test_a_page_from_before_the_vote_cannot_agree_but_can_withdraw",
    "tests/unit/web/pages/test_voted_texts.py::test_vote_titled_nothing_changes_shows_its_change_first_everywhere",
    "tests/unit/web/pages/test_voted_texts.py::test_stopped_vote_shows_its_blocks_and_leads_to_the_editor",
    "tests/unit/web/pages/test_new_ballot_or_proposal.py::test_vote_form_shows_and_names_exactly_the_requested_version",
)
def test_no_one_is_asked_to_decide_a_blocked_text_without_seeing_the_block(browser, tmp_path):
    ids = []

    def write_history(world):
        rule = world.proposal(CLEO, "By-laws", SHIFTS)
        decide(world, [ADA, BEN, CLEO], {"kind": "adopt", "proposal": rule, "version": rule}, (rule,))
        world.epoch()
        later = world.say(
            ADA, "proposal.amend", {"proposal": rule, "replaces": rule, "text": 0}, (rule,), texts=(LATER,)
        )
        world.move(ADA, {"kind": "adopt", "proposal": rule, "version": later, "replaces": rule}, (later,))
        ids.extend(map(format_operation_id, (rule, later)))

    with run_hall(tmp_path / "hall", past=write_history) as hall, Phones(browser, hall.url) as phones:
        rule, later = ids
        cleo = open_phone(phones, CLEO, f"{hall.path}/p/{rule}?text={later}")
        expect(cleo.get_by_role("button", name="Yes, I agree")).to_be_enabled()
        cleo.get_by_role("link", name="Put it to a vote").click()
        cleo.get_by_label("By consent").check()
        cleo.get_by_role("button", name="Ask everyone").click()
        cleo.get_by_label("I can’t live with it").check()
        cleo.locator("[name=reason]").fill("The bread would be late.")
        cleo.get_by_role("button", name="Vote", exact=True).click()
        expect_sent(cleo)

        # Proposing the same words would agree to Ada's amendment, and so decide it.
        ben = open_phone(phones, BEN, f"{hall.path}/p/{rule}/change")
        ben.locator("textarea[name=text]").fill(LATER)
        sign_text(ben)
        expect(ben.locator("#answer")).to_contain_text("The bread would be late.")
        expect(ben.locator("#answer .do")).to_have_text(["Go to the vote"])
        expect(ben.locator("#answer del")).to_have_count(1)
        assert find_barriers(ben) == []
