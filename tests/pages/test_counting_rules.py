"""Browser tests of voting: every counting rule, hidden votes, offline votes, the keyboard, two nodes, printing."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot_protocol.council.operations.kinds import TellersChange
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, hide_pages, run_adas_node
from tests.pages.shortcuts import fetch_text, open_phone, sign_in_phone
from tests.pages.signatures import sign_votes, split_address
from tests.pages.votes import expect_queued, expect_sent
from tests.support.councils.small_councils import Teller
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.pages.phone_votes import MONEY, NAMES, TASKS, cast_of, send_vote
from tests.support.pages.teller_proposals import pair_keys

pytestmark = pytest.mark.long


def tick_options(phone: Page) -> None:
    phone.get_by_role("checkbox", name="Mei").check()
    phone.get_by_role("checkbox", name="None of these suit me").check()
    expect(phone.get_by_role("checkbox", name="Mei")).not_to_be_checked()
    phone.get_by_role("checkbox", name="Tom").check()
    phone.get_by_role("checkbox", name="Ali").check()


def give_scores(phone: Page) -> None:
    phone.get_by_role("group", name="Ali").get_by_text("5").click()
    phone.get_by_role("group", name="Tom").get_by_text("0").click()


def type_score(phone: Page) -> None:
    # If a browser dropped the comma, this would become 25.
    for typo, message in (("2,5", "A whole number, in digits only"), ("25", "The most you can enter here is 20")):
        phone.get_by_label("Mei").fill(typo)
        phone.get_by_role("button", name="Vote", exact=True).click()
        assert message in phone.get_by_label("Mei").evaluate("(field) => field.validationMessage")
    phone.get_by_label("Mei").fill("17")


def rank_options(phone: Page) -> None:
    for name in ("Tom", "Ali"):
        phone.get_by_role("button", name=name, exact=True).click()


def choose_project(phone: Page) -> None:
    phone.get_by_role("checkbox", name="Lamps").check()


def give_points(phone: Page) -> None:
    more = phone.get_by_role("button", name="A bike: one point more")
    for _ in range(10):
        more.click()
    expect(more).to_be_disabled()
    expect(phone.get_by_text("0 of 10 points left")).to_be_visible()
    phone.get_by_role("button", name="A bike: one point fewer").click()
    phone.get_by_role("button", name="Lamps: one point more").click()


def choose_block(phone: Page) -> None:
    phone.get_by_role("radio", name="I can’t live with it").check()
    for reason in phone.locator("#reason").all():  # Secret votes have no such field.
        reason.fill("It is too loud.")


VOTES = [
    ("consent/1", (), {}, choose_block, "block", "I can’t live with it"),
    ("approval/1", NAMES, {}, tick_options, [0, 2], "Ali and Tom"),
    ("score/1", NAMES, {"settings": {"best": 5}}, give_scores, [5, None, 0], "Ali 5, Tom 0"),
    ("majority-judgement/1", NAMES, {"settings": {"best": 20}}, type_score, [None, 17, None], "Mei 17"),
    ("irv/1", NAMES, {}, rank_options, [[2], [0]], "Tom, then Ali"),
    ("equal-shares-cost/1", TASKS, MONEY, choose_project, [[1, 1]], "Lamps"),
    ("equal-shares-points/1", TASKS, MONEY, give_points, [[1, 1], [2, 9]], "Lamps 1, A bike 9"),
]


def test_vote_under_each_rule_is_stored_as_entered(phones: Phones, hall: RunningHall) -> None:
    addresses = {
        rule: hall.asks(f"By {rule}?", rule, options, question=question) for rule, options, question, *_ in VOTES
    }
    phone = sign_in_phone(phones, BEN, viewport={"width": 320, "height": 640})
    for rule, _, _, answer, choice, words in VOTES:
        phone.goto(addresses[rule])
        answer(phone)
        assert find_barriers(phone) == [], rule
        assert phone.evaluate("document.documentElement.scrollWidth") == 320, rule
        phone.get_by_role("button", name="Vote", exact=True).click()
        expect_sent(phone, words)
        assert cast_of(hall, addresses[rule], "Ben")["choice"] == choice


@covered_by(
    "tests/pages/test_live_updates.py::test_a_hidden_vote_can_only_be_repeated_by_the_phone_that_stores_it",
    "tests/pages/test_signed_votes.py::test_hidden_vote_is_sealed_to_the_tellers_whatever_the_draft_says",
)
def test_hidden_vote_is_shown_only_on_the_voters_phone(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we ask Ali to leave?", hidden=True)
    phone = open_phone(phones, BEN, address)
    phone.get_by_role("radio", name="No", exact=True).check()
    send_vote(phone, "No")
    expect(phone.get_by_text("Your answer on this phone: No")).to_be_visible()
    assert cast_of(hall, address, "Ben")["choice"] is None
    other = open_phone(phones, ADA, address)
    assert "Ben" not in other.inner_text("main")


@covered_by(
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/pages/test_vote_queue.py::test_simultaneous_votes_are_stored_and_shown_until_sent_or_dismissed",
    "tests/pages/test_voting.py::test_vote_is_cast_and_changed",
)
def test_offline_vote_waits_and_is_sent_automatically(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we buy a boat?")
    phone = open_phone(phones, CLEO, address)
    phone.get_by_role("radio", name="Yes").check()
    expect(phone.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    phone.context.set_offline(True)
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(phone)
    assert find_barriers(phone) == []
    phone.get_by_role("button", name="Change my vote").click()
    phone.get_by_role("radio", name="No", exact=True).check()
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(phone)
    assert cast_of(hall, address, "Cleo") is None
    phone.context.set_offline(False)
    expect_sent(phone, "No")
    cast = cast_of(hall, address, "Cleo")
    assert (cast["choice"], cast["revision"]) == ("no", 1)
    phone.get_by_role("link", name="Change my vote").click()
    phone.get_by_role("radio", name="Yes").check()
    expect(phone.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    # This time the phone stays online: only the hall does not answer.
    phone.route("**/*", lambda route: route.abort())
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(phone)
    with hide_pages(phone):
        phone.unroute_all()
    expect_sent(phone, "Yes")


@covered_by(
    "tests/pages/test_vote_queue.py::test_simultaneous_votes_are_stored_and_shown_until_sent_or_dismissed",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
)
def test_waiting_vote_is_sent_from_any_page(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we sell the boat?")
    phone = phones.of(BEN)
    phone.goto(address)
    phone.get_by_role("radio", name="Yes").check()
    expect(phone.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    phone.context.set_offline(True)
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(phone)
    later = phone.context.new_page()
    phone.close()
    later.context.set_offline(False)
    later.goto(hall.path)
    later.goto(address)
    expect_sent(later, "Yes")


def test_rejected_vote_is_dropped_and_requested_again(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we name the boat?")
    phone = sign_in_phone(phones, BEN)
    phone.evaluate(
        """async (ballot) => {
          const [{ keep, kept }, { voteOf }] = [await import(STATIC + '/browser_storage.js'), await import(STATIC + '/cast_vote.js')];
          const vote = voteOf(await kept('device'), ballot);
          await keep(`vote ${vote} 000000`, { vote, revision: 0, bytes: new Uint8Array(9) });
        }""",
        address.rpartition("/")[2],
    )
    with phone.expect_response("**/operations"):
        phone.goto(f"{hall.path}/us")  # any page submits it, and the page of the vote shows the result
    phone.goto(address)
    expect(phone.locator("form .wrong")).not_to_be_empty()
    phone.get_by_role("radio", name="Yes").check()
    send_vote(phone, "Yes")


def test_options_can_be_ranked_by_keyboard_and_by_dragging(phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Who cooks on Friday?", "schulze-winning/1", NAMES)
    phone = open_phone(phones, CLEO, address)

    def press(name: str, key: str = "Enter") -> None:
        """Move to an element of the voting page with the Tab key, as people without a mouse do,
        and press a key there.
        """
        for _ in range(40):
            at = phone.evaluate("document.activeElement.ariaLabel ?? document.activeElement.textContent.trim()")
            if at == name:
                return phone.keyboard.press(key)
            phone.keyboard.press("Tab")
        raise AssertionError(f"{name} cannot be reached")

    press("Tom")
    press("Ali", "Space")
    phone.keyboard.press("Shift+Tab")
    phone.evaluate("document.activeElement.blur()")
    press("Move Ali up")
    expect(phone.locator("#told")).to_have_text("Ali is number 1 of 2.")
    expect(phone.locator("#says")).to_have_text("Ali, then Tom")
    grips = phone.locator(".order .grip")
    grips.nth(1).hover()
    phone.mouse.down()
    grips.nth(0).hover()
    phone.mouse.up()
    expect(phone.locator("#says")).to_have_text("Tom, then Ali")
    phone.locator("[data-act=vote]").evaluate("(form) => { form.dataset.act = 'nothing'; }")
    press("Vote")
    expect(phone.locator("form .wrong")).not_to_be_empty()  # the error is shown where people see it
    phone.locator("[data-act=nothing]").evaluate("(form) => { form.dataset.act = 'vote'; }")
    phone.get_by_role("button", name="Vote", exact=True).press("Enter")
    expect_sent(phone, "Tom, then Ali, then Mei")
    assert cast_of(hall, address, "Cleo")["choice"] == [[2], [0], [1]]


@covered_by(
    "tests/pages/test_teller_offers.py::test_members_sign_and_follow_an_overtaken_offer",
    "tests/pages/test_changing_forms.py::test_a_vote_takes_one_press_while_others_vote_and_comment",
)
def test_votes_from_another_node_appear_without_a_reload(browser: Browser, hall: RunningHall, tmp_path: Path) -> None:
    with run_adas_node(tmp_path / "ada", hall) as own, Phones(browser, own.url, copies=0) as phones:
        ada = open_phone(phones, ADA, f"{own.path}/proposals")
        address = hall.asks("Do we share the boat?")
        ada.get_by_role("link", name="Do we share the boat?").click()
        ada.get_by_role("radio", name="Yes").check()
        send_vote(ada, "Yes")
        sign_votes(hall.node, *split_address(address), [(BEN, "yes")])
        expect(ada.locator(".turnout")).to_have_text("2 of 3 voted. That is enough.")
        expect(ada.locator("#fate [data-fate=confirmed]")).to_be_visible()
        assert "2 of 3 voted." in fetch_text(hall, BEN, address)


def test_page_from_before_a_key_proved_false_signs_no_yes(phones: Phones, hall: RunningHall, tmp_path: Path) -> None:
    council = hall.world.council
    adas_node = derive_public_key(ADA.node_seed)
    change = TellersChange("1", [pair_keys(council, Teller("Cleo's key"), adas_node)], council.head.tellers_digest())
    address = hall.asks("Does Ada's computer count?", effect=change.data())
    phone = sign_in_phone(phones, BEN)
    phone.context.add_init_script("EventSource = class extends EventTarget { close() {} }")  # No update arrives.
    other_tab = phone.context.new_page()
    for tab in (phone, other_tab):
        tab.goto(address)
        tab.get_by_role("radio", name="Yes").check()
        expect(tab.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    with run_adas_node(tmp_path / "ada", hall):
        client = Client(load_config(hall.node.home))
        client.wait(None, lambda: "You cannot say yes" in fetch_text(hall, BEN, address) or None, 60)
    other_tab.get_by_role("button", name="Vote", exact=True).click()
    expect(other_tab.get_by_role("radio", name="Yes")).to_have_count(0)
    assert cast_of(hall, address, "Ben") is None
    other_tab.close()
    # The phone remembers the refusal without a connection, and still takes another answer.
    phone.context.set_offline(True)
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect(phone.locator("form").get_by_text("You cannot say yes")).to_be_visible()
    phone.get_by_role("radio", name="No", exact=True).check()
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(phone)
    phone.context.set_offline(False)
    expect_sent(phone, "No")
    assert cast_of(hall, address, "Ben")["revision"] == 0


def check_prints_as_one_sheet(phone: Page, address: str) -> None:
    phone.goto(address)
    expect(phone.locator("h1")).to_be_visible()
    assert find_barriers(phone) == []
    sheets = len(re.findall(rb"/Type\s*/Page\b", phone.pdf(format="Letter")))  # the shortest paper
    assert sheets == 1, f"{phone.title()}: {sheets} sheets"


MAIN_RULES = ("consent/1", "majority-judgement/1", "schulze-winning/1", "stv-scottish/1", "equal-shares-cost/1")
FURTHER_RULES = ("majority-simple/1", "approval/1", "score/1", "irv/1", "equal-shares-points/1")


@pytest.mark.parametrize("rules", repetitions([MAIN_RULES, FURTHER_RULES], quick=0, long=1), ids=["main", "further"])
def test_every_vote_prints_as_one_sheet(phones: Phones, hall: RunningHall, rules: tuple[str, ...]) -> None:
    phone = sign_in_phone(phones, ADA)
    long = "Whom do we ask to look after the money of the street, the hall and the boat until the summer after next?"
    options = [f"Somebody whose name is as long as this, number {number}" for number in range(14)]
    check_prints_as_one_sheet(phone, hall.asks(long, "schulze-winning/1", options))
    ballots = [one for one in hall.world.council.ballot_box.ballots.values() if one.body.question.rule in rules]
    assert {one.body.question.rule for one in ballots} == set(rules)
    for ballot in ballots:
        check_prints_as_one_sheet(phone, f"{hall.path}/b/{format_operation_id(ballot.id)}")


def test_ballot_page_is_readable_without_javascript(browser: Browser, phones: Phones, hall: RunningHall) -> None:
    address = hall.asks("Do we paint the boat?")
    cookies = sign_in_phone(phones, BEN).context.cookies()
    context = browser.new_context(java_script_enabled=False)
    context.add_cookies(cookies)  # type: ignore[arg-type]  # Playwright returned them in this form
    page = context.new_page()
    page.goto(address)
    expect(page.get_by_role("heading", name="Do we paint the boat?")).to_be_visible()
    expect(page.locator("noscript p")).to_be_visible()
    expect(page.get_by_role("button", name="Vote", exact=True)).to_be_disabled()
    context.close()
