"""A hosted group's first proposal, which one member rewrites before and after it is decided."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.editor import propose_text, sign_text
from tests.pages.halls import Phones, put_phone_away, wait_until_idle
from tests.pages.test_first_evening import ask_to_join, create_phone, share_link, start_group
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.hosts import DOMAIN, HostHome
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long

FIRST = "The fee stays at 40 euros."


def press(page: Page, button: str) -> None:
    page.get_by_role("button", name=button, exact=True).first.click()
    wait_until_idle(page)


def rewrite(page: Page, proposal: str, text: str) -> None:
    page.goto(proposal)
    page.get_by_role("link", name="Change the text").click()
    page.get_by_label("The text").fill(text)
    sign_text(page)
    expect(page.get_by_role("heading", name="You agree.")).to_be_visible()
    put_phone_away(page)


def open_to_guests(ana: Page, ben: Page, home: str) -> None:
    ana.goto(f"{home}/rules?section=us")
    ana.get_by_role("link", name="Only members can read").click()
    ana.get_by_label("Anyone can read what we write").check()
    press(ana, "Propose and agree")
    expect(ana.get_by_text("You agree. Now it is up to the others.")).to_be_visible()
    put_phone_away(ana)
    ben.goto(ana.url)
    press(ben, "I agree")
    expect(ben.get_by_text("We decided this")).to_be_visible()


@covered_by(
    "tests/pages/test_first_evening.py::test_friends_let_each_other_in_and_ask_a_first_question",
    "tests/pages/test_changed_texts.py::test_a_suggestion_survives_a_new_text",
    "tests/pages/test_rule_form.py::test_a_rule_is_proposed_only_with_its_difference_on_the_screen",
    "tests/pages/test_guest_pages.py::test_a_guest_reads_a_public_council_and_checks_a_proof",
    "tests/unit/web/pages/test_proposal_texts.py::test_a_rewrite_is_a_card_and_the_text_keeps_its_supporters",
    "tests/unit/web/pages/test_proposal_texts.py::test_a_decided_text_stays_and_a_defeated_alternative_goes",
)
def test_a_rewrite_never_takes_the_place_of_the_text(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    host = HostHome(tmp_path / "host")
    with host.running(real_time_moot):
        (start,) = re.findall(r"/start/\w+", host.moot("gate", "link").out)
        with Phones(browser, f"https://{DOMAIN}:{host.port}{start}", copies=0) as phones:
            ana = start_group(phones, "Garden")
            with share_link(ana, "Send the link") as (link,):
                ben, cleo = (ask_to_join(phones, link, name) for name in ("Ben", "Cleo"))
            expect(ana.get_by_role("heading", name="Cleo want to join.")).to_be_visible()
            press(ana, "Let them in")
            for page in (ana, ben, cleo):
                expect(page.get_by_role("heading", name="3 of us are here.")).to_be_visible()
            home = ana.url
            ana.goto(f"{home}/new?what=proposal")
            propose_text(ana, "Plot fee", FIRST, rule=True)
            expect(ana.get_by_role("heading", name="Plot fee")).to_be_visible()
            proposal = ana.url

            for page in (ana, ben):
                put_phone_away(page)
            rewrite(cleo, proposal, "The fee rises to 400 euros.")
            ben.goto(proposal)
            expect(ben.locator("#head")).to_contain_text("Ana proposes a rule")
            expect(ben.locator("#text .said > p:not(.beneath)")).to_have_text(FIRST)
            expect(ben.locator("#rivals")).to_contain_text("Cleo proposes a different text")
            press(ben, "Yes, I agree")
            expect(ben.get_by_text("We decided this")).to_be_visible()

            open_to_guests(ana, ben, home)
            rewrite(cleo, proposal, "The fee rises to 4000 euros.")
            guest = create_phone(phones)
            guest.goto(proposal)
            expect(guest.get_by_text("We decided this")).to_be_visible()
            expect(guest.locator("main .said")).to_have_text(FIRST)
            assert "rises" not in guest.content()
