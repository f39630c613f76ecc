"""Test: a commune's delegate founds a third tier, stands for it and votes there, on real nodes and pages alone."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import find_barriers, open_pending_item, put_phone_away
from tests.pages.test_new_federation import QUESTIONS, count_answers
from tests.pages.valleys import (
    LEA,
    MAX,
    NIA,
    OTTO,
    Commune,
    follow_links,
    found_valley,
    press_button,
    propose_joining,
    run_commune,
    says_yes,
)
from tests.pages.votes import expect_sent
from tests.support.harness.clocks import Clock, use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

BUDGET = "What do we buy?"


def found_region(hill: Commune, dock: Commune, clock: Clock) -> None:
    """Let Otto, whose hall does not count for Valley, found Region for it. Hill takes the second seat directly."""
    otto = dock.open(OTTO, "/us", "Valley")
    follow_links(otto, "Decide with other communes", "Start a federation")
    expect(otto.get_by_text("when your term in Valley ends.")).to_be_visible()
    otto.get_by_label("What is this council called?").fill("Region")
    otto.get_by_label("What is this council for?").fill("What the river and the road bring us all.")
    otto.get_by_role("textbox", name="Your 24 recovery words").fill(seed_to_words(OTTO.seed))
    press_button(otto, "Start")
    invitation, start = otto.get_by_label("The text to send").input_value(), otto.url
    put_phone_away(otto)
    says_yes(hill, LEA)

    for who in (NIA, OTTO):
        phone = dock.open(who)
        card = phone.locator(QUESTIONS, has_text="Your answer counts for both questions.")
        expect(card).to_contain_text(re.compile("asks to join Region.*What the river and the road.*Code of", re.DOTALL))
        expect(phone.locator(QUESTIONS)).to_have_count(1)
        assert who is not NIA or find_barriers(phone) == []
        press_button(phone, "Yes")
        expect(phone.locator(QUESTIONS)).to_have_count(0)
        put_phone_away(phone)
    hill.until(lambda: [question.state for question in hill.asked("Valley")] == ["asked", "asked"])
    hill.answer("Valley", "yes", LEA, MAX)
    hill.until(lambda: count_answers(hill) == [2, 2])
    clock.pass_by(590)  # Nothing happens for ten minutes after the last answer.
    clock.wait_for(lambda: not hill.asked("Valley") or None)

    put_phone_away(propose_joining(hill, invitation))
    hill.agree_to_join(MAX)
    otto.goto(start)
    expect(otto.get_by_text("You stay only as Valley’s delegate.")).to_be_visible()
    press_button(otto, "Start with these communes")
    expect(otto.get_by_role("heading", name="We now decide in Region too.")).to_be_visible()


def send_answer(phone: Page) -> None:
    phone.locator("#our-answer").get_by_role("button", name="Send").click()
    expect(phone.locator("#wishes")).to_contain_text("Your answer: Battery")


@covered_by(
    "tests/pages/test_federation_forms.py::test_one_press_answers_about_joining_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
    "tests/unit/web/pages/test_growing_federation.py::test_a_delegate_starts_a_third_tier",
    "tests/unit/web/pages/test_growing_federation.py::test_the_card_about_joining_has_the_reason_and_the_code",
    "tests/unit/api/test_federation_start.py::test_one_epoch_seats_all_and_only_beliefs_lower_the_minimum",
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_page_says_who_will_count",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_existing_member.py::test_a_member_adds_and_offers_her_laptop_without_sending_her_words",
    "tests/life/test_middle_tier.py::test_a_choice_among_options_is_called_advice_and_members_hear_if_it_is_not_followed",
    "tests/life/test_middle_tier.py::test_communes_overrule_their_delegates",
    "tests/life/test_middle_tier.py::test_an_idea_for_the_region_asks_each_delegate_once",
    "tests/pages/test_passed_questions.py::test_delegate_and_member_answer_a_vote_whose_log_the_hall_lacks",
    "tests/pages/test_upward_proposals.py::test_the_delegates_phone_copies_only_the_signed_bytes",
    "tests/pages/test_list_answers.py::test_a_ranking_from_two_tiers_up_is_signed_whole_for_the_own_federation",
    "tests/unit/web/pages/test_list_answers.py::test_delegates_only_fill_in_for_their_members_and_see_no_lists_above",
    "tests/unit/web/pages/test_borrowed_logs.py::test_other_members_see_the_same_pages_as_before",
    "tests/unit/engine/councils/test_reading_passes.py::test_withdrawn_pass_does_not_return_after_a_restart",
    "tests/unit/web/pages/test_federation.py::test_ballot_renews_or_recalls_and_the_seat_keeps_a_voice",
    "tests/unit/web/pages/test_federation.py::test_only_the_sitting_delegate_reuses_her_consent",
    "tests/unit/web/pages/test_recalls.py::test_members_who_opened_votes_while_apart_are_led_to_one",
    "tests/unit/web/pages/test_federation.py::test_communes_instruct_in_a_vote_that_fills_a_role_or_committee",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
    "tests/unit/web/pages/test_higher_delegates.py::test_only_the_delegate_acts_above_until_she_is_recalled_at_home",
    "tests/unit/web/pages/test_federation.py::test_delegate_steps_down_only_while_she_agrees_to_her_own_motion",
)
def test_delegate_founds_a_region_and_votes_there(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Hill", LEA, MAX) as hill,
        run_commune(tmp_path, warm_moot, browser, "Dock", OTTO, NIA) as dock,
    ):
        hill.phones.copies = dock.phones.copies = 0
        found_valley([hill, dock])
        found_region(hill, dock, warm_moot.clock)

        otto = dock.of(OTTO, "Region")
        otto.goto(f"{otto.url}/new?what=vote")
        otto.get_by_label("What do you want to know?").fill(BUDGET)
        otto.get_by_label("What can people answer?").fill("Battery = 4000\nVan = 4500")
        otto.get_by_label("Share out money").check()
        otto.get_by_label("How much is there to spend?").fill("9000")
        deadline = otto.get_by_label("Until when?")
        deadline.select_option(index=deadline.locator("option").count() - 1)
        press_button(otto, "Ask everyone")
        expect(otto.get_by_text("Check the costs above.")).to_be_visible()
        press_button(otto, "Ask everyone")
        otto.wait_for_url("**/b/*")
        put_phone_away(otto)

        nia = dock.open(NIA)
        open_pending_item(nia, BUDGET)
        nia.get_by_role("checkbox", name="Battery").check()
        send_answer(nia)
        put_phone_away(nia)
        question = "/question/" + nia.url.rpartition("/")[2]
        dock.open(OTTO, question, "Valley")
        otto.get_by_text("What do you say as a delegate?").click()
        otto.get_by_role("checkbox", name="Battery").check()
        send_answer(otto)

        dock.open(OTTO, question.replace("/question/", "/b/"), "Region")
        expect(otto.get_by_text("only counts if the answers in Valley do not")).to_be_visible()
        expect(otto.get_by_role("checkbox", name="Battery")).not_to_be_checked()
        otto.get_by_role("checkbox", name="Van").check()
        press_button(otto, "Vote")
        expect_sent(otto)

        lea = hill.open(LEA, question)  # Hill has a seat in both, and answers once.
        lea.get_by_role("checkbox", name="Battery").check()
        send_answer(lea)
        motions = hill.hall.ask("GET", f"/v1/councils/{hill.find_council()}/motions")
        assert (
            len({one["effect"]["parent"] for one in motions if one["kind"] == "instruct" and one["state"] == "open"})
            == 2
        )
        put_phone_away(lea)

        follow_links(otto, "Go to Valley", "Go to Dock", "Us", "Valley")
        otto.locator("a[href$='/delegate']").first.click()
        otto.get_by_text("Step down", exact=True).click()
        expect(otto.get_by_text("Otto would also stop representing Valley in Region.")).to_be_visible()
        otto.locator("[data-act=recall] [value=motion]").click()
        expect(otto.get_by_role("heading", name="Let Otto step down as our delegate in Valley?")).to_be_visible()
        press_button(otto, "Start a vote")
        otto.wait_for_url("**/b/*")
        expect(otto.get_by_text("Otto would also stop representing Valley in Region.")).to_be_visible()
