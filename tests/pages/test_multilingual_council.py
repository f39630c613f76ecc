"""Test of an evening with six people, each with pages in their own language, while the computer is off at times."""

import re
import signal
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.pages.halls import Phones, find_barriers, put_phone_away
from tests.pages.tabs import open_tab
from tests.pages.test_first_council import submit_founding_form
from tests.pages.votes import expect_sent
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.node_processes import NodeProcess
from tests.support.pages.local_browser import run_empty_node
from tests.support.pages.offline_phones import wait_until_cached
from tests.warm_moot import PreloadedMoot

PEOPLE = {"Clara": "de", "Diego": "es", "عمر": "ar", "Finn": "fr", "Gül": "tr"}


def ask_to_join(phones: Phones, digits: str, name: str) -> Page:
    """Ask to join with an invitation code, on a new phone; return its page."""
    workers = "allow" if name == "Gül" else "block"  # Only she opens pages while the computer is off.
    phone = phones.new(service_workers=workers, locale=PEOPLE[name], color_scheme="dark" if name == "Finn" else "light")
    phone.goto(f"{phones.url}/open#{digits}")
    phone.locator("#join [name=name]").fill(name)
    phone.locator("#join button").last.click()
    expect(phone.locator("#words li")).to_have_count(24)
    return phone


def vote_yes(phone: Page, vote: str) -> None:
    """Vote yes on the page at the address `vote`."""
    phone.goto(vote)
    phone.locator("input[value=yes]").check()
    phone.locator("form[data-act=vote] .send button").click()


def restart_node(node: NodeProcess) -> None:
    """Start the node that serves the council's pages again."""
    node.begin()
    node.ready()


@covered_by(
    "tests/unit/web/admin/test_first_council.py::test_a_person_at_the_computer_founds_its_only_council",
    "tests/unit/web/admin/test_first_council.py::test_the_founder_signs_the_rules_that_the_page_shows",
    "tests/unit/web/admin/test_first_council.py::test_a_newcomer_is_told_of_a_quorum_of_one",
    "tests/unit/web/admin/test_start_over.py::test_starting_over_keeps_the_old_home_and_creates_new_node_keys",
    "tests/pages/test_first_council.py::test_a_founders_browser_sends_no_secret_key",
    "tests/pages/test_first_council.py::test_second_computer_joins_with_an_invitation",
    "tests/pages/test_sign_in.py::test_new_member_joins_with_an_invitation",
    "tests/pages/test_languages.py::test_a_member_chooses_a_language_and_keeps_it",
    "tests/pages/test_languages.py::test_visitor_asks_to_join_in_arabic",
    "tests/unit/features/test_quick_pages.py::test_just_answered_question_keeps_its_position_and_shows_the_answer",
    "tests/pages/test_live_updates.py::test_moved_button_ignores_presses_for_a_second",
    "tests/pages/test_quick_questions.py::test_quick_question_is_asked_answered_and_summed_up",
    "tests/pages/test_main_pages.py::test_member_starts_a_vote",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_translated_pages.py::test_each_label_signs_its_answer",
    "tests/pages/test_translated_pages.py::test_translated_form_signs",
    "tests/pages/test_shown_motions.py::test_honest_motions_are_signed",
    "tests/pages/test_shown_texts.py::test_agreement_is_signed_only_for_the_text_on_the_page",
    "tests/unit/cli/test_ballots.py::test_a_vote_ends_ten_minutes_after_all_have_voted",
    "tests/unit/engine/tellers/test_early_close_restart.py::test_a_vote_ends_ten_minutes_after_the_last_vote_despite_restarts",
    "tests/unit/web/pages/test_early_close.py::test_the_page_announces_an_early_end_from_the_start_until_the_count",
)
@pytest.mark.long
def test_six_people_ask_vote_and_get_the_result_in_one_evening(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    with (
        run_empty_node(tmp_path / "hall", warm=warm_moot) as (node, here),
        Phones(browser, f"http://localhost:{here.port}") as phones,
    ):
        ana = phones.new()
        ana.goto(phones.url)
        submit_founding_form(ana, "Ana")
        expect(ana.locator("#words li")).to_have_count(24)
        ana.goto(f"{phones.url}/")
        ana.get_by_role("link", name="Create an invitation").click()
        ana.get_by_label("For how many people?").fill("5")
        ana.get_by_role("button", name="Create an invitation").click()
        digits = re.sub(r"\D", "", ana.locator("#digits").inner_text())
        others = {name: ask_to_join(phones, digits, name) for name in PEOPLE}
        clara, diego, omar, finn, gul = others.values()
        open_tab(ana, "Us")
        ana.get_by_role("button", name="Let them all in").click()
        expect(ana.locator(".people li")).to_have_count(6)
        home = ana.url.removesuffix("/us")
        put_phone_away(ana)

        # A quick question takes one press to answer, and its buttons do not move while others answer.
        clara.goto(f"{home}/quick")
        clara.locator("#ask").fill("Pizza oder Suppe?")
        expect(clara.locator("#answers")).to_have_value("Pizza\nSuppe")
        clara.locator("form[data-act=quick] .do").click()
        clara.wait_for_url("**/quick/*")
        put_phone_away(clara)
        diego.goto(home)
        soup = diego.locator("#turns").get_by_role("button", name="Suppe")
        expect(soup).to_be_enabled()
        measure = "[...document.querySelectorAll('#turns .pick')].map((one) => one.getBoundingClientRect().toJSON())"
        positions = diego.evaluate(measure)
        for phone in (omar, finn, gul):
            phone.goto(home)
            phone.locator("#turns").get_by_role("button", name="Suppe").click()
            expect(phone.locator("#turns")).to_contain_text("Suppe")
            put_phone_away(phone)
        assert diego.evaluate(measure) == positions != []
        assert find_barriers(omar) == []
        soup.click()
        expect(diego.locator("#turns [data-answered]")).to_contain_text("Suppe")
        put_phone_away(diego)

        ana.goto(f"{home}/new?what=vote")
        ana.get_by_label("What do you want to know?").fill("Do we call the plumber?")
        expect(ana.get_by_label("Or once all of us have voted")).to_be_checked()
        ana.get_by_role("button", name="Ask everyone").click()
        expect(ana.get_by_text("it ends ten minutes after the last vote")).to_be_visible()
        vote = ana.url
        for phone in (ana, clara, diego, omar, finn):
            vote_yes(phone, vote)
            expect_sent(phone)
            put_phone_away(phone)
        gul.goto(vote)
        expect(gul.locator("form[data-act=vote] .send button")).to_be_enabled()
        wait_until_cached(gul, vote)

        # Someone switches the computer off; Gül still votes.
        node.end(signal.SIGTERM)
        gul.goto(home)
        expect(gul.locator("#off")).to_be_visible()
        vote_yes(gul, vote)
        expect(gul.locator("#kept")).to_be_visible()
        restart_node(node)
        gul.goto(vote)
        expect_sent(gul)
        put_phone_away(gul)
        ana.goto(vote)
        expect(ana.get_by_text("Everyone has voted. It ends")).to_be_visible()

        # Ten minutes later the vote is decided, days before its deadline.
        node.end(signal.SIGTERM)
        warm_moot.clock.pass_by(660)
        restart_node(node)
        ana.goto(vote)
        with warm_moot.clock.hurrying():  # After a start, the teller first lets phones send what they have kept.
            expect(ana.locator("#main")).to_contain_text("Approved, 6 to 0.")
        for name, phone in (("عمر", omar), ("Gül", gul)):
            phone.goto(vote)
            expect(phone.locator("html")).to_have_attribute("lang", PEOPLE[name])
            expect(phone.locator("a[href$='/proof']")).to_be_attached()
        assert find_barriers(omar) == []
