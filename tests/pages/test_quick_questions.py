"""Tests of quick questions on phones: Ada asks, Ben and Cleo answer with one press, and a one-sentence
result remains.
"""

import time

import pytest
from playwright.sync_api import Locator, Page, expect

from folkmoot.formats.i18n.languages import load_language
from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away, wait_until_idle
from tests.pages.shortcuts import fetch_text, sign_in_phone
from tests.pages.signatures import split_address
from tests.pages.waiting import wait_until
from tests.support.harness.repetitions import covered_by
from tests.support.pages.served_html import fetch_html

pytestmark = pytest.mark.long

STORED = "() => import(STATIC + '/browser_storage.js').then(({ names }) => names()).then((all) => all.some((one) => one.startsWith('%s')))"
DAYS = "(which|what) (days?|dates?|evenings?|mornings?|afternoons?|nights?|weekends?)|when"


def fill_in_question(phone: Page, hall: RunningHall, question: str) -> None:
    phone.goto(f"{hall.path}/quick")
    phone.get_by_label("What do you want to know?").fill(question)


def open_item(phone: Page, title: str) -> Locator:
    """Open the item with this title on the page "Now", and return it."""
    item = phone.locator(".turn", has_text=title)
    if (fold := phone.locator("#turns > .fold:not([open])", has=item)).count():
        fold.locator("summary").first.click()
    if item.get_attribute("open") is None:
        item.locator("summary").first.click()
    return item


def press_button(phone: Page, name: str) -> None:
    phone.get_by_role("button", name=name, exact=True).click()


def start_vote_with_pasted_days(phone: Page) -> None:
    """Check that a list is cleaned in its field, that this can be undone, and that the vote gets what is left there."""
    field, days = phone.locator("[name=options]"), ["1. Januar, 15 Uhr", "2. Januar, 18 Uhr"]
    undo = phone.get_by_role("button", name="Put them back")
    wait_until_idle(phone)
    field.fill("- Oak\n- 5 %")
    expect(field).to_have_value("Oak\n- 5 %")
    field.press("ControlOrMeta+z")
    expect(field).to_have_value("- Oak\n- 5 %")
    expect(undo).to_have_count(0)
    field.fill("\n".join(days))
    expect(field).to_have_value("\n".join(days))
    for key in "axv":
        field.press(f"ControlOrMeta+{key}")
    expect(field).to_have_value("Januar, 15 Uhr\nJanuar, 18 Uhr")
    assert find_barriers(phone) == []
    undo.click()
    expect(field).to_have_value("\n".join(days))
    phone.locator("main form button.do:visible").last.click()
    for day in days:
        expect(phone.locator(".answer", has_text=day)).to_be_visible()


def test_quick_question_is_asked_answered_and_summed_up(phones: Phones, hall: RunningHall) -> None:
    ada = sign_in_phone(phones, ADA)
    fill_in_question(ada, hall, "Pizza or soup?")
    expect(ada.get_by_label("What can people answer? One answer per line.")).to_have_value("Pizza\nSoup")
    press_button(ada, "Ask")
    expect(ada.get_by_role("heading", name="Pizza or soup?")).to_be_visible()
    expect(ada.locator("#bar")).to_contain_text("Quick question")
    ben = phones.of(BEN)
    card = open_item(ben, "Pizza or soup?")
    card.get_by_role("button", name="Pizza", exact=True).click()
    answered = ben.locator("[data-answered]")
    expect(answered).to_contain_text("Your answer: Pizza")
    expect(answered).to_be_focused()
    assert find_barriers(ben) == []
    # People who change their mind still have only one answer.
    answered.get_by_text("Change my answer").click()
    answered.get_by_role("button", name="Soup", exact=True).click()
    expect(answered).to_contain_text("Your answer: Soup")
    expect(ada.locator("#quick li", has_text="Soup")).to_contain_text("Ben")
    expect(ada.locator("#quick li", has_text="Pizza")).not_to_contain_text("Ben")
    cleo = phones.of(CLEO)
    open_item(cleo, "Pizza or soup?").get_by_role("button", name="None of them").click()
    expect(cleo.locator("[data-answered]")).to_contain_text("Your answer: None of them")
    put_phone_away(cleo)
    home = fetch_html(hall, CLEO, hall.path)
    assert "data-answered" not in home
    assert "None of them" in home.partition('id="answered"')[2]
    press_button(ada, "Soup")
    expect(ada.locator("#quick")).to_contain_text("Soup: 2 of 3")
    expect(ben.locator("#news")).to_contain_text("Soup: 2 of 3")
    put_phone_away(ben)
    # People who pressed the wrong button can still change their answer, even after everyone has answered.
    ada.get_by_text("Change my answer").click()
    press_button(ada, "Soup")
    expect(ada.locator("#quick")).to_contain_text("Soup: 1 of 3")
    ada.get_by_role("link", name="Vote on it").click()
    expect(ada.locator("[name=options]")).to_have_value("Pizza\nSoup")
    start_vote_with_pasted_days(ada)


@covered_by(
    "tests/unit/features/test_quick_pages.py::test_home_page_shows_no_tally_for_a_question_that_names_the_reader",
    "tests/pages/test_quick_questions.py::test_quick_question_is_asked_answered_and_summed_up",
    "tests/unit/features/test_quick_pages.py::test_date_that_suits_everyone_beats_the_date_with_most_yes_answers",
    "tests/pages/test_quick_questions.py::test_answers_are_suggested_from_the_question",
)
def test_quick_question_about_people_shows_only_the_number_of_answers(phones: Phones, hall: RunningHall) -> None:
    ada = sign_in_phone(phones, ADA)
    fill_in_question(ada, hall, "Who moves out?")
    ada.get_by_text("Answers", exact=True).click()
    ada.get_by_label("What can people answer? One answer per line.").fill("Ben\nCleo")
    press_button(ada, "Ask")
    ada.get_by_role("button", name="Ben", exact=True).click()
    expect(ada.locator("[aria-pressed=true]")).to_have_text("Ben")
    press_button(ada, "End the question")
    expect(ada.locator("#quick .result")).to_have_text("1 of 3 have answered.")
    home = fetch_text(hall, BEN, hall.path)
    assert "Who moves out?" in home
    assert "1 of 3 have answered." in home
    address = ada.url
    ada.locator("#rarely > summary").click()
    press_button(ada, "Withdraw")
    expect(ada).to_have_url(hall.path)
    expect(ada.locator("#main")).not_to_contain_text("Who moves out?")
    assert "Who moves out?" not in fetch_text(hall, BEN, hall.path)
    page = fetch_text(hall, BEN, address)
    assert "withdrew this question." in page
    assert "moves out" not in page


@covered_by(
    "tests/unit/features/test_quick_pages.py::test_pending_items_are_sorted_by_deadline_and_only_the_first_is_expanded",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
)
def test_home_page_expands_one_item_at_a_time(phones: Phones, hall: RunningHall) -> None:
    until = time.time_ns() // 1_000_000 + 3 * 3_600_000
    for question in ("Does Cleo cook?", "Is Ben in tonight?", "Tea or coffee?"):
        hall.node.say(ADA, hall.world.council.id, "quick.ask", {"title": 0, "until": until}, [question])
    ben = phones.of(BEN)
    for question in ("Is Ben in tonight?", "Tea or coffee?"):
        open_item(ben, question)
        expect(ben.locator(".turn[open]")).to_have_count(1)
        expect(ben.locator(".turn[open]")).to_contain_text(question)
    # A vote can be answered on the home page too, and an offline phone says that it has stored the vote.
    # Its early deadline lists it above the votes of other tests, because the last items only have a link.
    vote = hall.asks("Does the bench stay?", deadline=time.time_ns() // 1_000_000 + 2 * 86_400_000)
    ben.goto(hall.path)
    card = open_item(ben, "Does the bench stay?")
    expect(card.get_by_role("button", name="Yes")).to_be_enabled()
    wait_until(ben, STORED % f"asked {vote.rpartition('/')[2]}")
    ben.context.set_offline(True)
    card.get_by_role("button", name="Yes").click()
    expect(card.get_by_text("Your “Yes” is not sent yet.")).to_be_visible()
    ben.context.set_offline(False)
    ben.goto(hall.path)
    expect(ben.locator("#turns")).not_to_contain_text("Does the bench stay?")


def check_only_single_words_are_suggested(ada: Page, hall: RunningHall) -> None:
    fill_in_question(ada, hall, "Should Ben or Clara go?")
    expect(ada.locator("[name=answers]")).to_have_value("")
    expect(ada.locator("[name=sort][value=yes]")).to_be_checked()
    for code, asked, answers in (
        ("de", "Pizza oder Suppe?", "Pizza\nSuppe"),
        ("es", "¿Pizza o sopa?", "Pizza\nSopa"),
        ("ar", "شاي أو قهوة؟", "شاي\nقهوة"),
        ("tr", "Çay mı, kahve mi?", "Çay\nKahve"),
        ("tr", "Evde mi kalalım?", ""),
    ):
        ada.locator("form[data-act=quick]").evaluate(
            "(form, or) => (form.dataset.or = or)", load_language(code).gettext(" or ")
        )
        ada.get_by_label("What do you want to know?").fill(asked)
        expect(ada.locator("[name=answers]")).to_have_value(answers)
    usual = ada.locator("#until").input_value()
    ada.get_by_text("Days", exact=True).click()
    expect(ada.locator("#until")).not_to_have_value(usual)
    expect(ada.locator("#until option:checked")).to_have_text("Until 8 pm tomorrow")


def check_evenings_get_days_by_default(ada: Page, hall: RunningHall) -> None:
    fill_in_question(ada, hall, "Which evening suits most?")
    days, plain = (ada.get_by_role("radio", name=name, exact=True) for name in ("Days", "Yes or no"))
    expect(days).to_be_checked()
    expect(ada.locator("#until option:checked")).to_have_text("Until 8 pm tomorrow")
    title = ada.get_by_label("What do you want to know?")
    title.fill("€500, €1,000 or €2,500?")
    expect(ada.locator("form[data-act=quick] [name=answers]")).to_have_value("€500\n€1,000\n€2,500")
    title.fill("Which daylight lamp?")
    expect(plain).to_be_checked()
    for code in ("de", "es", "fr", "tr", "ar"):
        translate = load_language(code).gettext
        ada.locator("form[data-act=quick]").evaluate(
            "(form, [or, day]) => Object.assign(form.dataset, { or, day })", [translate(" or "), translate(DAYS)]
        )
        title.fill("")
        expect(plain).to_be_checked()
        title.fill(
            translate("Pizza or soup? Who is in tonight? Which evening suits most of us?")
        )  # the example in the form
        expect(days).to_be_checked()
    ada.get_by_text("Yes or no", exact=True).click()
    title.fill("أي يوم؟")
    expect(plain).to_be_checked()


def test_answers_are_suggested_from_the_question(phones: Phones, hall: RunningHall) -> None:
    ada = sign_in_phone(phones, ADA)
    check_only_single_words_are_suggested(ada, hall)
    check_evenings_get_days_by_default(ada, hall)


@covered_by(
    "tests/unit/features/test_quick_pages.py::test_date_that_suits_everyone_beats_the_date_with_most_yes_answers",
    "tests/pages/test_quick_questions.py::test_answers_are_suggested_from_the_question",
    "tests/pages/test_quick_questions.py::test_quick_question_is_asked_answered_and_summed_up",
)
def test_members_choose_an_evening_together(phones: Phones, hall: RunningHall) -> None:
    cleo = sign_in_phone(phones, CLEO)
    fill_in_question(cleo, hall, "Which evening suits most?")
    cleo.get_by_text("Days", exact=True).click()
    press_button(cleo, "Ask")
    expect(cleo.get_by_text("Choose the days that are possible.")).to_be_visible()
    for number in (3, 4):
        cleo.locator(".chips label").nth(number).click()
    cleo.get_by_label("What time?").fill("19:00")
    press_button(cleo, "Ask")
    second = cleo.locator(".picks > li").nth(1)
    second.get_by_role("button", name="If need be").click()
    expect(second.get_by_role("button", name="If need be")).to_have_attribute("aria-pressed", "true")
    assert "if need be: Cleo" in fetch_text(hall, BEN, cleo.url)
    _, ask = split_address(cleo.url)
    hall.node.say(
        BEN, hall.world.council.id, "quick.say", {"ask": parse_operation_id(ask), "says": [[1, "yes"]]}, needs=[ask]
    )
    expect(second).to_contain_text("Ben")
    assert find_barriers(cleo) == []
    press_button(cleo, "End the question")
    expect(cleo.locator("#quick")).to_contain_text("7 pm: 2 of 3, 1 of them if need be")
