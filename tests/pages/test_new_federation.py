"""Test: four communes start a federation and reach their first common decision, on real nodes and pages alone."""

import contextlib
import re
import time
from collections.abc import Sequence
from pathlib import Path
from unittest import mock

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from folkmoot.views.schemas import CouncilAnswer, CouncilLine
from tests.pages.editor import sign_text
from tests.pages.halls import find_barriers, hide_pages, open_pending_item, put_phone_away, wait_until_done
from tests.pages.valleys import (
    IDA,
    KIM,
    LEA,
    MAX,
    NIA,
    OTTO,
    PEOPLE,
    SAM,
    Commune,
    follow_links,
    found_on_phone,
    offer_computer,
    press_button,
    propose_joining,
    run_commune,
)
from tests.support.harness.clocks import Clock, use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

TITLE, TEXT = "A mower for all", "40 a month from each commune."
QUESTIONS = "#turns [data-item]"


def get_valley(commune: Commune) -> CouncilAnswer:
    return commune.hall.client.get(f"/v1/councils/{commune.find_council('Valley')}", CouncilAnswer)


def gather_applications(communes: Sequence[Commune]) -> Page:
    """Let the first commune found a federation, and all apply and offer their computers. Return the founder's phone.

    The second member of the first commune agrees on his phone, and those of the others sign directly.
    """
    communes[0].of(LEA)  # Only the first phone keeps a copy of the log.
    phone = communes[0].of(MAX)
    with hide_pages(phone):
        lea, invitation = found_on_phone(communes[0], by_links=True)
        offer_computer(lea)
        put_phone_away(lea)
    expect(phone.locator(f"{QUESTIONS}[open]"), "it arrives unfolded").to_be_visible()
    open_pending_item(phone)
    expect(phone.get_by_role("heading", name="Should we join Valley")).to_be_visible()
    assert find_barriers(phone) == []
    press_button(phone, "Yes")
    wait_until_done(phone, "Yes")
    phone.close()
    for commune in communes[1:]:
        with hide_pages(lea):
            offer_computer(owner := propose_joining(commune, invitation, by_links=True))
            commune.agree_to_join(PEOPLE[commune.name][1])
            code = owner.locator("#code samp").inner_text()
            put_phone_away(owner)
        expect(lea.get_by_role("listitem").filter(has_text=code)).to_contain_text(commune.name)
    expect(lea.get_by_text(f"{len(communes)} communes join")).to_be_visible()
    expect(lea.get_by_text(f"{len(communes)} computers count")).to_be_visible()
    return lea


def start_valley(communes: Sequence[Commune]) -> None:
    """Found and start the federation, and count what people press and type for that, from the page "Now" onwards."""
    with (
        mock.patch.object(Locator, "click", autospec=Locator.click, side_effect=Locator.click) as presses,
        mock.patch.object(Locator, "fill", autospec=Locator.fill, side_effect=Locator.fill) as typing,
    ):
        lea = gather_applications(communes)
        assert find_barriers(lea) == []
        lea.evaluate("self.READS_SHEETS = true")
        press_button(lea, "Start with these communes")
        expect(lea.get_by_role("dialog")).to_contain_text(
            re.compile("Counting computersHill" + r", \w+" * len(communes[1:]))
        )
        expect(lea.get_by_role("dialog")).not_to_contain_text(re.compile("Check code|to confirm it"))
        press_button(lea, "I agree")  # A phone asks before it signs any change of tellers.
        expect(lea.get_by_role("heading", name="We now decide in Valley too.")).to_be_visible()
    put_phone_away(lea)
    without_phone = 2 * len(communes[1:])  # Like Max, each would open the question and press Yes.
    copying, owners = 1, len(communes)  # The test reads the invitation without the clipboard.
    assert presses.call_count + without_phone + copying - owners <= 6 * (len(communes) + 1)
    assert sum(len(call.args[1].split()) == 24 for call in typing.call_args_list) == len(communes)
    for commune in communes:
        commune.keeps(2)
        commune.until(lambda commune=commune: len(get_valley(commune).tellers) == len(communes))
        assert get_valley(commune).members == len(communes), "the founder has left"


def put_to_communes(hill: Commune, dock: Commune, elder: Commune) -> Page:
    """Let a member of Dock write a text, and three delegates put it to the communes. Return her phone, on "Now"."""
    nia = dock.of(NIA)
    follow_links(nia, "Us", "Valley", "Propose to Valley")
    nia.get_by_label("What should happen?").fill(TITLE)
    nia.get_by_label("The text", exact=True).fill(TEXT)
    sign_text(nia, "Propose to Valley", kind="Something to do")
    nia.wait_for_url("**/p/*")
    put, questions = "Put it to the communes", dock.open(NIA).locator(QUESTIONS)
    for commune, delegate, label in ((dock, OTTO, "Take it up"), (hill, LEA, put), (elder, KIM, put)):
        phone = commune.open(delegate)
        open_pending_item(phone, TITLE)
        expect(questions).to_have_count(0)
        press_button(phone, label)
        wait_until_done(phone, label)
        put_phone_away(phone)
    expect(questions.get_by_role("button", name="Yes", exact=True), "it arrives unfolded").to_be_visible()
    return nia


def answer_once(phone: Page, answer: str) -> None:
    """Answer the only question on "Now" with one press."""
    expect(phone.locator(QUESTIONS).get_by_role("button", name="Abstain")).to_be_visible()
    expect(phone.locator(QUESTIONS)).to_have_count(1)
    expect(phone.locator(QUESTIONS)).to_contain_text(TEXT)
    press_button(phone, answer)
    expect(phone.locator(QUESTIONS)).to_have_count(0)
    put_phone_away(phone)


def wait_until_counted(communes: Sequence[Commune], clock: Clock) -> None:
    """Let the nodes' time pass until no question is open, and fail if that takes them 20 minutes."""
    limit = time.time() + 20 * 60
    for commune in communes:
        commune.until(lambda commune=commune: count_answers(commune) == [4])
    clock.pass_by(590)  # Nothing happens for ten minutes after the last answer.
    clock.wait_for(lambda: time.time() > limit or not any(one.asked("Valley") for one in communes) or None)
    assert not any(one.asked("Valley") for one in communes)


def count_answers(commune: Commune) -> list[int]:
    return [sum(one.state in ("yes", "abstain") for one in question.councils) for question in commune.asked("Valley")]


@covered_by(
    "tests/unit/api/test_federation_start.py::test_one_epoch_seats_all_and_only_beliefs_lower_the_minimum",
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_page_says_who_will_count",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
    "tests/pages/test_existing_member.py::test_a_member_adds_and_offers_her_laptop_without_sending_her_words",
)
def test_three_communes_start_in_one_step(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    with use_clock(warm_moot.clock), contextlib.ExitStack() as stack:
        communes = [
            stack.enter_context(run_commune(tmp_path, warm_moot, browser, name, *PEOPLE[name]))
            for name in ("Hill", "Dock", "Elder")
        ]
        for commune in communes[1:]:
            commune.phones.copies = 0
        start_valley(communes)


@covered_by(
    "tests/unit/api/test_federation_start.py::test_one_epoch_seats_all_and_only_beliefs_lower_the_minimum",
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_page_says_who_will_count",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
    "tests/pages/test_existing_member.py::test_a_member_adds_and_offers_her_laptop_without_sending_her_words",
    "tests/pages/test_upward_proposals.py::test_the_delegates_phone_copies_only_the_signed_bytes",
    "tests/unit/web/pages/test_relayed_questions.py::test_one_card_has_the_origin_the_words_and_our_deadline_whichever_logs_are_here",
    "tests/unit/web/pages/test_relayed_questions.py::test_no_yes_is_offered_without_the_wording",
    "tests/pages/test_signed_instructions.py::test_an_instruction_is_signed_only_for_the_question_and_answer_on_the_page",
    "tests/unit/web/pages/test_question.py::test_one_page_follows_a_text_and_names_the_delegate_who_agreed",
    "tests/unit/web/pages/test_asked.py::test_members_read_as_much_as_the_council_above_allows",
    "tests/pages/test_parent_council.py::test_member_reads_a_question_and_writes_the_first_argument_offline",
    "tests/pages/test_federation_forms.py::test_a_delegate_agrees_to_put_a_text_to_the_communes",
    "tests/network/test_endorsements.py::test_endorsed_text_is_in_force_and_refused_text_is_returned",
    "tests/unit/council/teller_tasks/test_unanimous_endorsements.py::test_it_ends_ten_minutes_after_the_last_yes",
    "tests/network/test_federation_start.py::test_four_communes_of_three_get_four_tellers_in_ten_commands",
)
def test_four_communes_start_in_one_step_and_are_asked_once(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    with use_clock(warm_moot.clock), contextlib.ExitStack() as stack:
        hill, dock, elder, fern = communes = [
            stack.enter_context(run_commune(tmp_path, warm_moot, browser, name, *people))
            for name, people in PEOPLE.items()
        ]
        for commune in communes[1:]:
            commune.phones.copies = 0
        start_valley(communes)
        answer_once(put_to_communes(hill, dock, elder), "Yes")
        answer_once(hill.open(LEA), "Yes")
        answer_once(fern.open(IDA), "Abstain")
        hill.answer("Valley", "yes", MAX)
        dock.answer("Valley", "yes", OTTO)
        elder.answer("Valley", "yes", *PEOPLE["Elder"][:2])
        fern.answer("Valley", "abstain", SAM)
        wait_until_counted(communes, warm_moot.clock)
        nia = dock.open(NIA)
        expect(nia.locator(QUESTIONS)).to_have_count(0)
        follow_links(nia, "Us", "Valley")
        expect(nia.get_by_role("link", name=TITLE)).to_contain_text("In force")


SEAT_SINGLY = """(child) => {
  const button = Object.assign(document.createElement("button"), { textContent: "Yes" });
  const form = document.createElement("form"), status = Object.assign(document.createElement("p"), { role: "status" });
  Object.assign(form.dataset, { act: "letIn", child });
  form.append(button, status);
  document.body.append(form);
}"""
"""A script that adds the button with which earlier releases let a founder seat one commune."""


@covered_by(
    "tests/unit/web/pages/test_start_federation.py::test_a_founder_who_has_seated_a_commune_never_waits_for_herself",
    "tests/unit/web/pages/test_found_parent_council.py::test_the_founder_sees_the_parent_council_at_home_and_is_asked_to_hand_over",
    "tests/unit/web/pages/test_start_federation.py::test_the_founder_compares_codes_and_can_leave_a_namesake_out",
    "tests/unit/web/pages/test_start_federation.py::test_the_phone_signs_only_the_start_that_was_shown",
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_a_delegate_founds_a_third_tier",
)
def test_a_half_founded_federation_is_handed_over(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    with use_clock(warm_moot.clock), run_commune(tmp_path, warm_moot, browser, "Hill", LEA) as hill:
        (commune,) = hill.hall.client.get("/v1/councils", list[CouncilLine])
        lea, _ = found_on_phone(hill)
        expect(lea.get_by_text("1 commune wants to join")).to_be_visible()
        lea.evaluate(SEAT_SINGLY, commune.council)
        press_button(lea, "Yes")
        press_button(lea, "Hand over to them")
        expect(lea.get_by_text("You represent Hill here.")).to_be_visible()
