"""Tests of the four main pages of a council, and of what people do there on a phone."""

import re

import pytest
from playwright.sync_api import Page, expect

from tests.pages.editor import open_preview, sign_text
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, go_away
from tests.pages.messages import find_message, reply_to
from tests.pages.signing_out import choose_pin
from tests.pages.tabs import open_settings, open_tab, press_row
from tests.pages.waiting import wait_until
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.pages.phone_proposals import HOSTILE, propose

WIDTHS = (180, 320, 1280)
"""In px. 180 px is a phone that is zoomed in to 200 %."""
SCREENS = [(180, "dark"), (1280, "light"), (1280, "dark")]
"""The widths and colour schemes in which axe checks pages. The crawl of the demo checks a phone with light colours.

The pages take turns at them, so that each page has had each screen after three rounds.
"""


@pytest.mark.long
def test_objection_and_reply_appear_in_the_discussion(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(BEN, "A lamp", "A lamp for the yard.")
    ben = phones.of(BEN)
    ben.goto(address)
    cleo = phones.of(CLEO)
    cleo.goto(address)
    cleo.get_by_text("I disagree", exact=True).click()
    cleo.get_by_label("Why not?").fill("It shines into my bed.")
    cleo.get_by_role("button", name="Send").first.click()
    expect(cleo.get_by_role("heading", name="You disagree.")).to_be_in_viewport()
    assert find_barriers(cleo) == []
    expect(ben.locator("#answer")).to_contain_text("Cleo disagrees")
    expect(ben.locator("#talk")).to_contain_text("It shines into my bed.")
    cleo.get_by_label("Your comment").fill("Good.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(cleo.locator("#talk")).to_contain_text("Good.")
    expect(cleo.locator("#composer[aria-busy]")).to_have_count(0)
    cleo.get_by_label("Your comment").fill("Who pays for it?")
    cleo.get_by_role("button", name="Send").last.click()
    expect(cleo.locator("#answer .next")).to_be_visible()
    reply_to(ben, "Who pays for it?", "I do.")
    answered = find_message(cleo, "I do.")
    expect(answered).to_contain_text("Who pays for it?")
    expect(answered.get_by_text("agrees")).to_be_visible()
    expect(ben.locator("#talk")).to_contain_text("I do.")
    expect(ben.get_by_text("agrees", exact=True)).to_have_count(0)  # the page must not say "You agrees"
    expect(cleo.get_by_role("heading", name="You disagree.")).to_be_visible()


@pytest.mark.long
def test_member_starts_a_vote(phones: Phones) -> None:
    phone = phones.of(ADA)
    open_tab(phone, "New")
    phone.get_by_role("link", name="Vote or elect").click()
    expect(phone.get_by_text("more say yes than no")).to_be_visible()
    question = phone.get_by_label("What do you want to know?")
    question.focus()
    phone.keyboard.insert_text("Which tree? " * 20)  # as pasting does
    expect(phone.get_by_text("Characters over the limit: 40")).to_be_visible()
    phone.get_by_role("button", name="Ask everyone").click()
    expect(question).to_be_focused()
    expect(question).to_have_value("Which tree? " * 20)
    question.fill("Which tree?")
    expect(phone.get_by_text("Characters over the limit")).to_have_count(0)
    phone.get_by_label("What can people answer?").fill("Oak")
    phone.get_by_role("button", name="Ask everyone").click()
    expect(phone.get_by_text("One answer is not a choice")).to_be_visible()
    phone.get_by_label("What can people answer?").fill("- Oak\n\n -  Lime \n")
    expect(phone.get_by_text("the answer with the most ticks wins")).to_be_visible()
    expect(phone.get_by_text("more say yes than no")).to_be_hidden()
    phone.get_by_label("What should people know?").fill("There is room for one.")
    plan = {"name": "خطة 1.txt", "mimeType": "text/plain", "buffer": b"The north corner"}
    phone.get_by_text("Add files").click()
    phone.get_by_label("Pictures or other files").set_input_files([plan])
    expect(phone.get_by_label("Or once all of us have voted")).to_be_checked()
    phone.get_by_role("button", name="Ask everyone").click()
    expect(phone.get_by_role("heading", name="Which tree?")).to_be_visible()
    expect(phone.get_by_text("it ends ten minutes after the last vote")).to_be_visible()
    expect(phone.locator("#head")).to_contain_text("There is room for one.")
    expect(phone.locator("#head").get_by_role("link", name="خطة 1.txt")).to_be_visible()
    assert find_barriers(phone) == []
    expect(phone.get_by_role("checkbox", name="Lime")).to_be_visible()
    phone.go_back()
    expect(phone.get_by_role("button", name="Ask everyone")).to_be_enabled()
    expect(phone.get_by_label("What do you want to know?")).to_have_value("")  # otherwise it would be asked twice
    phone.get_by_label("What do you want to know?").fill("What do we buy for the yard?")
    phone.get_by_label("What can people answer?").fill("A bench 300,50 €\nA pump: €1,250.00")
    phone.get_by_role("radio", name="Share out money").check()
    phone.get_by_label("How much is there to spend?").fill("1000 EUR")
    phone.get_by_role("button", name="Ask everyone").click()
    expect(phone.get_by_text("“300,50 €” includes cents")).to_be_visible()
    phone.get_by_label("What can people answer?").fill("A bench 300 €\nA pump: €1,250.00")
    phone.get_by_role("button", name="Ask everyone").click()
    expect(phone.get_by_text("“A pump” costs more than there is to spend.")).to_be_visible()
    costs = phone.get_by_role("region", name="What each answer costs")
    expect(costs.get_by_role("row")).to_have_text(["A bench300 EUR", "A pump1,250 EUR", "Money to spend1,000 EUR"])
    phone.get_by_label("What can people answer?").fill("A bench for 3\t350 €\nA pump: €1,250.00")
    expect(costs).to_be_hidden()
    phone.get_by_role("button", name="Ask everyone").click()
    expect(costs).to_contain_text("350 EUR")
    phone.get_by_role("button", name="Ask everyone").click()
    expect(phone.get_by_text("There is 1,000 to spend.")).to_be_visible()
    expect(phone.get_by_role("heading", name="What do we buy for the yard? (EUR)")).to_be_visible()
    expect(phone.locator(".answer", has_text="A pump")).to_contain_text("1,250")


@covered_by(
    "tests/unit/web/pages/test_settings.py::test_us_has_two_lines_of_faces_with_the_readers_among_them",
    "tests/unit/web/pages/test_members.py::test_only_the_member_can_set_and_erase_their_contact_details",
    "tests/pages/test_motions.py::test_member_can_be_away_until_a_future_date",
    "tests/pages/test_outbox.py::test_refused_file_stays_until_it_is_sent_again",
    "tests/pages/test_offline.py::test_member_signs_out_while_the_hall_is_off",
)
@pytest.mark.long
def test_us_page_lists_members_and_me_page_manages_the_account(phones: Phones) -> None:
    phone = phones.of(CLEO)
    open_tab(phone, "Us")
    expect(phone.locator(".people li", has_text="You")).to_have_count(1)
    phone.wait_for_load_state()
    people = phone.locator(".people li").count()
    expect(phone.get_by_role("heading", name=f"{people} of us")).to_be_visible()
    phone.get_by_role("link", name="How we decide").click()
    expect(phone.get_by_text(f"Today {people // 2 + 1} of {people}").first).to_be_visible()
    open_settings(phone)
    expect(phone.get_by_role("heading", name="Settings")).to_be_visible()
    press_row(phone, "How to reach me")
    contact, save = phone.get_by_label("Phone number, address or doorbell"), phone.get_by_role("button", name="Save")
    for text in ("The second bell", ""):
        contact.fill(text)
        save.click()
        expect(phone.locator("#reach textarea")).to_have_text(text)  # the displayed text, and not the typed one
    go_away(phone)
    assert find_barriers(phone) == []
    phone.get_by_role("button", name="I’m back").click()
    expect(phone.get_by_role("button", name="I’m away")).to_be_visible()
    phone.goto(f"{phone.url.removesuffix('/away')}/me?show=reach")
    phone.locator("#call").evaluate(
        "(field) => { field.value = 'Ring'; field.dispatchEvent(new Event('input', { bubbles: true })) }"
    )
    has_draft = "async () => (await (await import(STATIC + '/browser_storage.js')).names()).some((name) => name.startsWith('draft '))"
    wait_until(phone, has_draft)
    open_settings(phone, "This device")
    phone.get_by_role("button", name="Sign out").click()
    expect(phone.get_by_role("dialog")).to_contain_text("Ring")
    phone.get_by_role("button", name="Sign out anyway").click()
    choose_pin(phone)
    expect(phone.get_by_role("heading", name="This page is for members.")).to_be_visible()
    phone.reload()
    expect(phone.get_by_role("heading", name="This page is for members.")).to_be_visible()
    assert not phone.evaluate(has_draft), "what somebody has half written is nobody else's"


@pytest.mark.slow
def test_member_text_is_never_rendered_as_markup(phones: Phones) -> None:
    phone = phones.of(ADA)
    propose(phone, HOSTILE[:190], f"{HOSTILE}!")
    address = phone.url
    phone.get_by_label("Your comment").fill(HOSTILE)
    phone.get_by_role("button", name="Send").last.click()
    expect(phone.locator("#talk .said")).to_contain_text("<script>")
    phone.locator("#text").get_by_role("link", name="Change the text").click()
    expect(phone.get_by_label("The text")).to_have_value(re.compile("</textarea>"))
    phone.get_by_label("The text").fill(f"{HOSTILE} more")
    phone.get_by_label("Why?").fill(HOSTILE)
    open_preview(phone)
    _assert_no_markup(phone)
    sign_text(phone)
    phone.wait_for_url("**/p/*")
    reader = phones.of(BEN)
    for page in ("", "/proposals", "/decided?q=%3Cscript%3E%22", "/us"):
        reader.goto(reader.url.partition("/c/")[0] + re.sub(r"/p/.*", page, address[address.index("/c/") :]))
        _assert_no_markup(reader)
    reader.goto(address)
    expect(reader.locator("#text")).to_contain_text("{{ 7 * 7 }}")
    _assert_no_markup(reader)


def _assert_no_markup(page: Page) -> None:
    assert "taken" not in page.title().partition("<script>")[0]
    assert (
        page.locator("main script, main img, main iframe, main b:text-is('bold'), main a[href^='javascript']").count()
        == 0
    )


@pytest.mark.long
@pytest.mark.parametrize("first_screen", repetitions(range(len(SCREENS)), quick=0, long=1))
def test_pages_are_accessible_at_every_width_in_both_colour_schemes(
    phones: Phones, hall: RunningHall, first_screen: int
) -> None:
    long = "Donaudampfschifffahrtsgesellschaftskapitän"
    proposal = hall.proposes(ADA, f"{long}{long}", f"هل نزرع شجرة؟\n\n{long}, yes\n\nAnd a tree.")
    phone = phones.of(BEN)
    phone.goto(proposal)
    sides = "(all) => all.map((one) => { const range = document.createRange(); range.selectNodeContents(one.firstChild); return range.getBoundingClientRect().left - one.getBoundingClientRect().left; })"
    arabic, *latin = phone.locator("#text .said p").evaluate_all(sides)
    assert arabic > 10 > max(latin), "each paragraph begins where its letters do"
    paths = (
        "",
        "/proposals",
        "/decided",
        "/us",
        "/list/shopping",
        "/away",
        "/rules/change?rule=durations.discussion&value=1",
        "/tasks",
        "/paper",
        "/me",
        "/new?what=vote",
        "/new?what=proposal",
        proposal[proposal.index("/p/") :],
    )
    for turn, path in enumerate(paths, first_screen):
        phone.goto(hall.path + path)
        for width in WIDTHS:
            phone.set_viewport_size({"width": width, "height": 700})
            assert phone.evaluate("document.documentElement.scrollWidth") <= width, (path, width)
        width, scheme = SCREENS[turn % len(SCREENS)]
        phone.set_viewport_size({"width": width, "height": 700})
        phone.emulate_media(color_scheme=scheme)
        assert find_barriers(phone) == [], (path, width, scheme)


@covered_by("tests/pages/test_keyboard.py::test_whole_visit_works_by_keyboard")
@pytest.mark.long
def test_proposal_is_made_and_adopted_by_keyboard(phones: Phones) -> None:
    ada = phones.of(ADA)
    open_tab(ada, "New")
    ada.get_by_role("link", name="Propose a text").press("Enter")
    ada.get_by_label("What should happen?").focus()
    for words in ("A swing", "The walnut tree has a strong branch."):
        ada.keyboard.type(words)
        ada.keyboard.press("Tab")
    ada.keyboard.press("Enter")
    expect(ada.locator("#preview")).to_be_focused()
    for key in ("Tab", "Tab", "Enter"):  # past "Share as draft"
        ada.keyboard.press(key)
    expect(ada.get_by_role("heading", name="A swing")).to_be_visible()
    expect(ada.get_by_text("proposes a rule")).to_be_visible()
    ben = phones.of(BEN)
    ben.goto(ada.url)
    ben.get_by_role("button", name="Yes, I agree").press("Enter")
    expect(ben.get_by_text("We decided this today")).to_be_visible()


@pytest.mark.long
def test_page_does_not_jump_when_its_script_arrives(phones: Phones) -> None:
    phone, measure = phones.of(BEN, fresh=True), "document.querySelector('.top').getBoundingClientRect().y"
    with_script = phone.evaluate(measure)
    phone.route("**/page.js", lambda route: route.abort())
    phone.goto(phone.url)
    phone.locator("#broken").evaluate("(warning) => (warning.style.animation = 'none')")  # It appears after a while.
    assert phone.evaluate(measure) == with_script
