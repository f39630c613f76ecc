"""Test of a month in a council of thirty people: on phones, on paper, in three languages, and on three computers.

One of the computers is off for a week.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.formats.i18n.languages import load_language
from tests.pages.editor import propose_text, sign_text
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    find_barriers,
    go_away,
    hide_pages,
    open_pending_item,
    put_phone_away,
    wait_until_idle,
)
from tests.pages.large_council import COUNCIL, DORA, GRACE, HANS, NOOR, OTHERS, MonthScenario, run_month
from tests.pages.messages import open_more
from tests.pages.votes import expect_queued, expect_sent
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import start_preloaded_moot

TOUCHED, HOW = "Does this strongly affect you?", "How, and what would help?"


@dataclass
class MemberPhones:
    """The phones of six members of the council.

    Hans and Noor open the pages of the mill's computer, Ada those of her own, and the others those of the council's
    main one. Dora reads German, and Noor Arabic.
    """

    ada: Page
    ben: Page
    cleo: Page
    dora: Page
    hans: Page
    noor: Page


def build_translator(code: str) -> Callable[..., str]:
    """Return a function that translates page texts into the language `code`, and fails if one has no translation."""

    def translate(text: str, **values: str) -> str:
        translated = load_language(code).gettext(text, **values)
        assert translated != load_language().gettext(text, **values), f"{text!r} stays English in {code}"
        return translated

    return translate


german, arabic = build_translator("de"), build_translator("ar")


def open_page(phone: Page, path: str = "") -> None:
    """Open the council's page at `path`, such as `/b/ID`."""
    origin, _, rest = phone.url.partition("/c/")
    phone.goto(f"{origin}/c/{rest.partition('/')[0]}{path}")
    expect(phone.locator("a.me")).to_be_attached()  # if the session had expired, the page signs in and reloads
    wait_until_idle(phone)


def put_away(*phones: Page) -> None:
    """Hide these phones until they open another page, so that they do not load each change meanwhile."""
    for phone in phones:
        wait_until_idle(phone)
        put_phone_away(phone)


def press_button(phone: Page, name: str) -> None:
    phone.get_by_role("button", name=name, exact=True).first.click()


def follow_link(phone: Page, name: str) -> None:
    phone.locator("main").get_by_role("link", name=name).first.click()


def expect_text(phone: Page, text: str) -> None:
    expect(phone.locator("main").get_by_text(text).first).to_be_visible()


def get_path(phone: Page) -> str:
    """Return the path of the open page within the council, such as `/b/ID`, which is the same on each computer."""
    return "/" + phone.url.partition("/c/")[2].partition("/")[2]


@pytest.fixture
def street(tmp_path: Path) -> Iterator[MonthScenario]:
    """A council of thirty people on three computers, from noon on a Monday."""
    with start_preloaded_moot(tmp_path) as moot, use_clock(moot.clock), run_month(tmp_path, moot) as made:
        yield made


@pytest.mark.long
@covered_by(
    "tests/pages/test_sign_in.py::test_new_member_joins_with_an_invitation",
    "tests/unit/views/messages/test_strongly_affected.py::test_affected_members_are_shown_with_the_proposal_and_its_ballot",
    "tests/unit/cli/test_strongly_affected.py::test_strongly_affected_members_are_shown_to_the_others",
    "tests/pages/test_live_updates.py::test_error_is_shown_on_the_next_page",
    "tests/pages/test_main_pages.py::test_objection_and_reply_appear_in_the_discussion",
    "tests/unit/views/messages/test_strongly_affected.py::test_earlier_voters_are_asked_to_look_again",
    "tests/pages/test_live_updates.py::test_a_hidden_vote_can_only_be_repeated_by_the_phone_that_stores_it",
    "tests/pages/test_hidden_comments.py::test_comment_is_hidden_for_a_reason_and_shown_again",
    "tests/pages/test_hidden_comments.py::test_summary_of_reasons_keeps_its_earlier_versions",
    "tests/unit/views/queries/test_assignments.py::test_the_state_of_an_assignment_is_one_sentence",
    "tests/unit/cli/test_deed.py::test_decisions_are_assigned_to_members",
    "tests/pages/test_withdrawals.py::test_every_action_can_be_undone",
    "tests/pages/test_main_pages.py::test_member_starts_a_vote",
    "tests/pages/test_teller_offers.py::test_members_sign_and_follow_an_overtaken_offer",
    "tests/pages/test_changing_forms.py::test_a_vote_takes_one_press_while_others_vote_and_comment",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_vote_queue.py::test_simultaneous_votes_are_stored_and_shown_until_sent_or_dismissed",
    "tests/pages/test_voting.py::test_vote_is_cast_and_changed",
    "tests/pages/test_paper_votes.py::test_helper_enters_a_paper_vote_with_the_voters_pin",
    "tests/pages/test_motions.py::test_member_can_be_away_until_a_future_date",
    "tests/unit/web/pages/test_leaving.py::test_the_others_read_a_departed_members_farewell",
    "tests/unit/web/pages/test_rules.py::test_each_form_changes_its_own_rule_and_nothing_until_it_is_touched",
    "tests/unit/web/auth/test_removal_notice.py::test_only_devices_that_were_valid_at_the_removal_are_told",
    "tests/pages/test_motions.py::test_task_and_paper_voter_forms_work_by_keyboard",
    "tests/pages/test_translated_pages.py::test_translated_form_signs",
    "tests/pages/test_rule_form.py::test_a_rule_is_proposed_only_with_its_difference_on_the_screen",
    "tests/pages/test_returning_member.py::test_former_member_loses_the_copy_and_returns_with_the_recovery_words",
    "tests/pages/test_device_changes.py::test_confirming_a_new_phone_revokes_the_lost_one",
    "tests/unit/cli/test_revoked_votes.py::test_a_dropped_vote_is_reported_with_the_reason_and_the_command_to_repeat_it",
    "tests/pages/test_voting.py::test_result_shows_a_sentence_the_count_and_the_proof",
    "tests/pages/test_languages.py::test_a_member_chooses_a_language_and_keeps_it",
    "tests/network/test_sync.py::test_a_node_that_stopped_catches_up",
)
def test_large_council_stays_in_sync_for_a_month(street: MonthScenario, browser: Browser) -> None:
    with (
        Phones(browser, street.hall.url) as hall,
        Phones(browser, street.mill.url, copies=0) as mill,
        Phones(browser, street.home.url, copies=0) as home,
    ):
        people = MemberPhones(
            ada=home.of(ADA, council=COUNCIL),
            ben=hall.of(BEN, council=COUNCIL),
            cleo=hall.of(CLEO, council=COUNCIL),
            dora=hall.of(DORA, council=COUNCIL, locale="de-DE"),
            hans=mill.of(HANS, council=COUNCIL),
            noor=mill.of(NOOR, council=COUNCIL, locale="ar"),
        )
        put_away(people.ada, people.ben, people.dora, people.hans, people.noor)
        kofi = admit_kofi(street, hall, people)
        street.passes(days=1)
        bench = propose_and_revise_bench(street, people)
        hide_and_restore_comment(street, people, bench)
        adopt_and_assign_bench(street, people, kofi, bench)

        street.passes(days=6)
        supper, hens = open_two_votes(street, people)
        street.mill.off()
        vote_offline(people)
        vote_on_paper(people, supper)
        announce_absence(street, people)
        street.passes(days=3)
        people.ben = replace_lost_phone(hall, people, supper)
        street.vote(supper, [(who, [[0], [0, 1], [0, 2]][number % 3]) for number, who in enumerate(OTHERS)])
        assert street.counted(supper).result.elected == ["Wednesday"]

        street.passes(days=2)
        street.mill.on()
        street.alike()
        check_mill_caught_up(people, supper, hens)
        elect_treasurer(street, people)
        report_task_done(kofi)
        street.vote(hens, [(who, "yes" if number % 3 else "no") for number, who in enumerate(OTHERS)])
        assert street.counted(hens).result.adopted

        street.passes(days=14)
        review_bench_decision(people, bench)
        street.alike()
        street.certified(supper, hens)


def admit_kofi(street: MonthScenario, hall: Phones, people: MemberPhones) -> Page:
    open_page(people.cleo, "/letters")
    press_button(people.cleo, "Create an invitation")
    digits = people.cleo.locator("#digits").inner_text()
    kofi = hall.new()
    kofi.goto(street.hall.url)
    kofi.get_by_label("The nine-digit code").fill(digits)
    press_button(kofi, "Continue")
    kofi.get_by_label("Your name").fill("Kofi")
    press_button(kofi, "Ask to join")
    expect(kofi.locator("#words li")).to_have_count(24)
    follow_link(kofi, "Remind me tomorrow")

    open_page(people.cleo)
    open_pending_item(people.cleo)
    press_button(people.cleo, "I agree")
    expect_text(people.cleo, "You agree. Now it is up to the others.")
    open_page(people.dora)
    expect_text(people.dora, german("%(name)s wants to join. Do you agree?", name="Kofi"))
    open_pending_item(people.dora, "Kofi")
    press_button(people.dora, german("I agree"))
    expect_text(people.dora, german("You agree. Now it is up to the others."))
    put_away(people.cleo, people.dora)
    street.agree(get_path(people.cleo), OTHERS[:13])
    expect(kofi.get_by_role("navigation", name=COUNCIL)).to_be_visible()
    open_page(kofi, "/us?show=people")
    expect(kofi.locator(".people li")).to_have_count(30)
    put_away(kofi)
    return kofi


def propose_and_revise_bench(street: MonthScenario, people: MemberPhones) -> str:
    """Let Ben propose a bench below Noor's window, and move it when he learns that it strongly affects her.

    Return the path of the proposal's page.
    """
    ben, noor = people.ben, people.noor
    open_page(ben, "/new?what=proposal")
    propose_text(ben, "A bench for the street", "A bench of larch, in front of the mill.")
    expect_text(ben, "Withdraw my agreement")
    bench = get_path(ben)

    street.alike()
    open_page(noor)
    open_pending_item(noor, "A bench")
    noor.get_by_label(arabic("Your comment"), exact=True).fill("أنام خلف هذه النافذة.")
    noor.get_by_label(arabic("Strongly affects me")).check()
    press_button(noor, arabic("Send"))
    expect_text(noor, arabic("This strongly affects you."))
    put_away(noor)
    expect_text(ben, "Noor is strongly affected")
    expect_text(ben, "أنام خلف هذه النافذة.")
    ben.get_by_role("link", name="Change the text").click()
    ben.get_by_label("The text").fill("A bench of larch, under the old lime tree.")
    sign_text(ben)
    ben.wait_for_url("**/p/*")
    expect_text(ben, "A bench of larch, under the old lime tree.")
    street.alike()
    open_page(noor, bench)
    expect_text(noor, arabic("The text has changed. Does it still strongly affect you?"))
    press_button(noor, arabic("It no longer does"))
    expect(ben.get_by_text("Noor is strongly affected")).to_have_count(0)
    put_away(ben, noor)
    return bench


def hide_and_restore_comment(street: MonthScenario, people: MemberPhones, bench: str) -> None:
    cleo, dora, hans = people.cleo, people.dora, people.hans
    open_page(hans, bench)
    hans.get_by_label("Your comment").fill("Only fools sit under a lime tree in June.")
    hans.get_by_role("button", name="Send").last.click()
    expect(hans.locator("#talk")).to_contain_text("Only fools")
    put_away(hans)
    street.alike()
    open_page(cleo, bench)
    open_more(cleo, "Only fools")
    cleo.get_by_text("Hide this for everyone").click()
    cleo.get_by_label("Why?").fill("It calls names.")
    press_button(cleo, "Hide it")
    expect_text(cleo, "This is hidden")
    put_away(cleo)
    street.alike()
    open_page(hans)
    follow_link(hans, "Cleo would like to hide your comment.")
    press_button(hans, "Ask to show it")
    expect_text(hans, "You have asked the others")
    put_away(hans)
    street.alike()
    open_page(dora)
    open_pending_item(
        dora, german("%(name)s asks for their hidden comment to be shown again. Should it be?", name="Hans")
    )
    expect_text(dora, "It calls names.")
    press_button(dora, german("Show it again"))
    expect_text(dora, german("Someone wants this hidden"))
    put_away(dora)


def adopt_and_assign_bench(street: MonthScenario, people: MemberPhones, kofi: Page, bench: str) -> None:
    open_page(kofi, bench)
    kofi.locator("#rarely > summary").click()
    kofi.get_by_label("What are the reasons for and against?").fill("For it: shade.\n\nAgainst it: the moths in June.")
    press_button(kofi, "Save the summary")
    expect_text(kofi, "Summary by Kofi")
    kofi.get_by_role("button", name="Yes, I agree").click()
    expect_text(kofi, "Withdraw my agreement")
    open_page(people.dora, bench)
    people.dora.get_by_role("button", name=german("Yes, I agree")).click()
    expect_text(people.dora, german("Withdraw my agreement"))
    put_away(people.dora)
    with hide_pages(kofi):
        street.agree(bench, OTHERS[:13])
    expect_text(kofi, "We decided this today")
    kofi.get_by_text("Deadline, and when to look at it again").click()
    kofi.get_by_label("By when?").fill(street.day(14).isoformat())
    kofi.get_by_label("When should we look at it again?").fill(street.day(27).isoformat())
    press_button(kofi, "I’ll do it")
    expect_text(kofi, "You are doing this. How is it going?")
    put_away(kofi)


def open_two_votes(street: MonthScenario, people: MemberPhones) -> tuple[str, str]:
    """Open a vote on the day of a shared meal and a later one on keeping hens; return the paths of their pages."""
    ben, cleo, dora, hans = people.ben, people.cleo, people.dora, people.hans
    open_page(cleo, "/new?what=vote")
    cleo.get_by_label("What do you want to know?").fill("When do we eat together?")
    cleo.get_by_label("What can people answer?").fill("Wednesday\nFriday\nSunday")
    press_button(cleo, "Ask everyone")
    expect(cleo.get_by_role("checkbox", name="Sunday")).to_be_visible()
    supper = get_path(cleo)
    put_away(cleo)
    open_page(ben, "/new?what=vote")
    ben.get_by_label("What do you want to know?").fill("Do we keep hens?")
    ben.get_by_label("Until when?").select_option(index=7)
    press_button(ben, "Ask everyone")
    expect(ben.get_by_role("radio", name="Yes")).to_be_visible()
    hens = get_path(ben)
    put_away(ben)

    open_page(dora, supper)
    dora.get_by_text(german(TOUCHED)).click()
    dora.get_by_label(german(HOW)).fill("Freitags arbeite ich bis in die Nacht.")
    press_button(dora, german("This strongly affects me"))
    expect_text(dora, german("This strongly affects you."))
    put_away(dora)
    street.alike()
    open_page(hans, supper)
    expect_text(hans, "Dora is strongly affected")
    hans.get_by_role("checkbox", name="Sunday").check()
    press_button(hans, "Vote")
    expect_sent(hans)
    put_away(hans)
    open_page(ben, supper)
    ben.get_by_role("checkbox", name="Friday").check()
    press_button(ben, "Vote")
    expect_sent(ben)
    put_away(ben)
    street.alike()
    open_page(people.noor, hens)
    expect(people.noor.get_by_role("button", name=arabic("Vote"), exact=True)).to_be_enabled()
    return supper, hens


def vote_offline(people: MemberPhones) -> None:
    """Let Noor vote on a page that was already open when the mill's computer was switched off."""
    noor = people.noor
    noor.get_by_role("radio", name=arabic("Yes")).check()
    press_button(noor, arabic("Vote"))
    expect_queued(noor)


def vote_on_paper(people: MemberPhones, supper: str) -> None:
    """Let Cleo enter the vote of Grace, who has no phone and sits beside her.

    supper: the path of the vote's page.
    """
    cleo = people.cleo
    open_page(cleo, "/paper")
    cleo.get_by_text("Someone with 24 recovery words").click()
    cleo.get_by_label("Their 24 recovery words").fill(seed_to_words(GRACE.seed))
    cleo.get_by_label("A 4-digit PIN that only they know").first.fill("1618")
    press_button(cleo, "Help them vote")
    expect(cleo.get_by_role("heading", name="Grace votes on paper.")).to_be_visible()
    follow_link(cleo, "When do we eat together?")
    cleo.get_by_role("checkbox", name="Wednesday").check()
    cleo.get_by_label("Grace reads this and types their PIN.").fill("1618")
    press_button(cleo, "Vote")
    expect_text(cleo, "Grace has voted, and can still change it.")
    put_away(cleo)


def announce_absence(street: MonthScenario, people: MemberPhones) -> None:
    go_away(people.ada, street.day(9).isoformat())
    expect_text(people.ada, "No one expects an answer from you until")
    put_away(people.ada)
    street.alike()
    open_page(people.dora, "/us?show=people")
    expect(people.dora.get_by_role("listitem").filter(has_text="Ada")).to_contain_text(german("away"))
    put_away(people.dora)


def replace_lost_phone(hall: Phones, people: MemberPhones, supper: str) -> Page:
    """Replace Ben's lost phone, which cancels its uncounted vote, and vote again; return the new phone.

    hall: the phones that open the pages of the main computer.
    supper: the path of the vote's page.
    """
    new = hall.new()
    new.goto(f"{hall.url}/phone")
    new.get_by_label("Your 24 recovery words").fill(seed_to_words(BEN.seed))
    new.get_by_label("I have lost my old phone").check()
    press_button(new, "It’s me")
    expect_text(new, "Now a member has to confirm it.")
    open_page(people.dora)
    expect_text(people.dora, german("%(name)s has a new phone.", name="Ben"))
    press_button(people.dora, german("Yes, confirm it"))
    expect_text(new, "does not count: its device was removed.")
    people.ben.reload()
    expect_text(people.ben, "This device can no longer act for you.")
    people.ben.close()
    put_away(people.dora)
    assert find_barriers(new) == []
    follow_link(new, "Vote")
    new.get_by_role("checkbox", name="Friday").check()
    press_button(new, "Vote")
    expect_sent(new)
    put_away(new)
    return new


def check_mill_caught_up(people: MemberPhones, supper: str, hens: str) -> None:
    """Check that once the mill's computer is back, its users see the result and Noor's waiting vote is sent.

    supper, hens: the paths of the pages of the two votes.
    """
    expect_sent(people.noor)
    open_page(people.noor, supper)
    expect_text(people.noor, "Wednesday")
    expect_text(people.noor, arabic("More details"))
    open_page(people.hans, supper)
    expect_text(people.hans, "Chosen: Wednesday.")
    expect_text(people.hans, "was counted.")
    expect_text(people.hans, "On paper, with Cleo: Grace")
    put_away(people.hans, people.noor)


def elect_treasurer(street: MonthScenario, people: MemberPhones) -> None:
    cleo = people.cleo
    open_page(cleo, "/tasks")
    cleo.get_by_label("Which role?").fill("Treasurer")
    cleo.get_by_role("checkbox", name="Noor").check()
    press_button(cleo, "Ask the others")
    expect_text(cleo, "You agree. Now it is up to the others.")
    with hide_pages(cleo):
        street.agree(get_path(cleo), OTHERS[:15])
    expect_text(cleo, "We decided this")
    put_away(cleo)
    street.alike()
    open_page(people.noor, "/us?show=roles")
    expect(people.noor.get_by_role("listitem").filter(has_text="Noor")).to_contain_text(arabic("treasurer"))
    put_away(people.noor)


def report_task_done(kofi: Page) -> None:
    open_page(kofi)
    expect_text(kofi, "You took this on, and it is due.")
    open_pending_item(kofi, "A bench for the street")
    kofi.get_by_role("radio", name="It is done.").check()
    kofi.get_by_label("Anything to add?").fill("Four of us fit on it.")
    press_button(kofi, "Give an update")
    expect_text(kofi, "Done by Kofi.")
    put_away(kofi)


def review_bench_decision(people: MemberPhones, bench: str) -> None:
    """Check that everyone is asked to review the decision about the bench on its day, on the pages of each computer.

    bench: the path of its page.
    """
    for phone, translate in ((people.dora, german), (people.noor, arabic)):
        open_page(phone)
        expect_text(phone, translate("We wanted to look at this again. Is it still right?"))
        open_page(phone, bench)
        press_button(phone, translate("It is still right"))
        expect(phone.get_by_role("button", name=translate("It is still right"))).to_have_count(0)
        put_away(phone)
    open_page(people.ada, "/decided")
