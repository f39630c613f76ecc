"""Members set their shares in a browser, and an item is then decided by them."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SHARES_RULES
from tests.pages.halls import find_barriers, wait_until_done
from tests.pages.valleys import Commune, follow_links, press_button, run_commune
from tests.support.councils.small_councils import Person
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]
ANA, BEN = Person("Ana"), Person("Ben")


@pytest.fixture
def house(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Commune]:
    charter = {
        "rules": [NEWEST_RULES, ASSEMBLY_RULES, SHARES_RULES],
        "shares": 0,
        "assembly": build_assembly_rules(SUGGESTED_RULES["owners-de"]._replace(counts="shares")),
        "durations": {"notice": 0, "discussion": 0, "grace": 1},
    }
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Mill House", ANA, BEN, **charter) as house,
    ):
        yield house


def propose_shares(ana: Page) -> None:
    """Propose 600 shares for Ana and 400 for Ben in the open form, after two mistakes."""
    press_button(ana, "Ask the others")
    expect(ana.get_by_text("Change a number first.")).to_be_visible()
    ana.get_by_label("Ana").fill("600,5")
    press_button(ana, "Ask the others")
    expect(ana.get_by_text("Type whole numbers")).to_be_visible()
    ana.get_by_label("Ana").fill("600")
    ana.get_by_label("Ben").fill("400")
    expect(ana.get_by_text("All together: 1,000")).to_be_visible()
    assert find_barriers(ana) == []
    press_button(ana, "Ask the others")
    expect(ana.locator(".effect ins")).to_have_text(["600", "400"])


def test_shares_are_checked_added_up_and_proposed(house: Commune) -> None:
    propose_shares(house.open(ANA, "/assembly/shares"))


@covered_by(
    "tests/pages/test_assembly_shares.py::test_shares_are_checked_added_up_and_proposed",
    "tests/unit/features/test_assembly_pages.py::test_an_assembly_goes_from_the_invitation_to_the_minutes",
    "tests/unit/features/test_assembly_pages.py::test_a_proxy_answers_for_others_unless_they_vote_themselves",
    "tests/unit/features/test_assembly_pages.py::test_letters_have_a_proxy_slip_but_no_code_from_the_hall",
    "tests/unit/features/test_assembly_pages.py::test_items_that_were_open_together_show_their_results_together",
    "tests/unit/web/test_pasted_lists.py::test_an_agenda_loses_the_numbering_of_its_items_and_sub_items",
    "tests/unit/features/test_assembly_rounds.py::test_run_off_needs_most_of_the_first_turnout_and_is_in_the_minutes",
    "tests/unit/features/test_assembly_rounds.py::test_secret_election_counts_ticks_and_a_barred_member_gets_no_secret_paper",
    "tests/pages/test_voted_texts.py::test_chair_chooses_the_version_and_voters_see_how_it_differs",
    "tests/pages/test_letter_keys.py::test_helper_gets_no_key_of_the_voter_without_the_pin",
    "tests/unit/features/test_assembly_pages.py::test_owners_vote_by_their_shares",
)
def test_owners_set_their_shares_and_vote_by_them(house: Commune, warm_moot: PreloadedMoot) -> None:
    ana, ben = house.of(ANA), house.of(BEN)
    follow_links(ana, "Us", "Meetings and assemblies")
    ana.locator("#rarely > summary").click()
    follow_links(ana, "Everyone’s shares")
    ana.wait_for_url("**/assembly/shares")
    shares = ana.url
    propose_shares(ana)
    ben.goto(ana.url)
    press_button(ben, "I agree")
    wait_until_done(ben, "I agree")  # leaving the page earlier would interrupt the request
    with warm_moot.clock.hurrying():
        house.until(lambda: ben.goto(shares) is not None and ben.get_by_text("All together: 1,000").count() == 1)

    follow_links(ana, "Us", "Meetings and assemblies", "New assembly")
    ana.get_by_label("Item 1", exact=True).fill("A new roof")
    begins = int(ana.locator("#day").input_value()) + int(ana.locator("#hour").input_value())
    press_button(ana, "Call the assembly")
    expect(ana.get_by_text("The server had the invitation on")).to_be_visible()
    warm_moot.clock.reach(begins)
    ana.reload()
    ana.get_by_role("checkbox", name="1. A new roof").check()
    ana.get_by_role("button", name="Open item 1").click()
    ana.get_by_role("radio", name="Yes").check()
    press_button(ana, "Vote")
    expect(ana.get_by_text("1 of 2 voted.")).to_be_visible()
    ben.goto(ana.url)
    ben.get_by_role("radio", name="No").check()
    press_button(ben, "Vote")
    expect(ben.get_by_text("2 of 2 voted.")).to_be_visible()
    warm_moot.clock.pass_by(130)
    ben.goto(f"{ana.url}/minutes")
    with warm_moot.clock.hurrying():
        house.until(lambda: ben.reload() is not None and ben.get_by_text("Approved.").count() == 1)
    expect(ben.locator("#item1")).to_contain_text("By shares: 600 yes, 400 no. By members: 1 yes, 1 no.")
