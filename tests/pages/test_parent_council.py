"""Browser tests of a commune in a federation: the federation's questions, instructions, and new delegates."""

import re

import pytest
from playwright.sync_api import Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.other_councils import FAY, GUS, HAL
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.pages.signatures import split_address
from tests.pages.tabs import open_tab, open_us_row
from tests.support.councils.small_councils import Person, World, wire
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.federations import VALLEY, make_delegate
from tests.support.harness.repetitions import covered_by
from tests.support.pages.local_browser import sign_founding as founding_of

pytestmark = pytest.mark.long


def open_parent_page(phones: Phones, hall: RunningHall, who: Person, path: str = "") -> Page:
    valley = format_operation_id(hall.others["The Valley"].council.id)
    phone = phones.of(who, council="Mill Row")
    phone.goto(f"{hall.place(hall.others['Mill Row'])}/federation/{valley}{path}")
    return phone


def fetch_page(hall: RunningHall, who: Person, address: str) -> str:
    cookie = sign_in_headers(hall, who)["cookie"]
    return send_request(hall, "GET", address.removeprefix(hall.url), cookie=cookie).said.decode()


def test_member_switches_between_councils(phones: Phones, hall: RunningHall) -> None:
    gus = phones.of(GUS, council="Mill Row")
    gus.locator("summary.home").click()
    assert find_barriers(gus) == []
    gus.get_by_role("list", name="Your councils").get_by_role("link", name="The Valley").click()
    expect(gus.get_by_role("navigation", name="The Valley")).to_be_visible()
    row = format_operation_id(hall.others["Mill Row"].council.id)
    for council, name in ((row, "Mill Row"), (format_operation_id(hall.others["The Valley"].council.id), "The Valley")):
        gus.goto(f"{hall.url}/?c={council}")  # as 'moot hall -c NAME' opens it
        expect(gus.get_by_role("navigation", name=name)).to_be_visible()
    gus.goto(f"{hall.url}/?c={format_operation_id(hall.world.council.id)}")  # he is not a member of that one
    expect(gus.get_by_role("navigation", name="Mill Row")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_lead_pages.py::test_the_sentence_has_its_variants",
    "tests/unit/web/pages/test_delegates.py::test_first_page_shows_each_instruction_and_vote",
    "tests/pages/test_passed_questions.py::test_delegate_and_member_answer_a_vote_whose_log_the_hall_lacks",
)
def test_members_instruct_their_delegate(phones: Phones, hall: RunningHall) -> None:
    hal = phones.of(HAL, council="Mill Row")
    open_us_row(hal, "The Valley")
    hal.get_by_role("link", name="Shall we?").click()
    expect(hal.get_by_role("heading", name="How should we vote?")).to_be_visible()
    question = hal.url
    hal.get_by_role("radio", name="No", exact=True).check()
    hal.locator("#our-answer").get_by_role("button", name="Send").click()
    expect(hal.get_by_text("Change my answer")).to_be_visible()  # the page has been reloaded
    expect(hal.locator("#standing")).to_contain_text("No answer is leading yet")
    assert find_barriers(hal) == []
    expect(hal.get_by_text("Your answer: none yet")).not_to_be_visible()
    hal.get_by_text("Change my answer").click()
    hal.get_by_role("radio", name="Yes", exact=True).check()
    hal.locator("#our-answer").get_by_role("button", name="Send").click()
    expect(hal.locator("#wishes")).to_contain_text("Yes")
    expect(hal.locator("#wishes")).not_to_contain_text(re.compile(r"No\s*\d"))
    put_phone_away(hal)
    fay = phones.of(FAY, council="Mill Row")
    fay.goto(question)
    fay.get_by_role("radio", name="Yes", exact=True).check()
    # Under older rules the form has this field. Hal's motion has no room for her reason.
    fay.locator("[data-act=tell]").evaluate(
        "form => form.append(Object.assign(document.createElement('input'), { name: 'why', value: 'It is time.' }))"
    )
    fay.locator("#our-answer").get_by_role("button", name="Send").press("Enter")
    expect(fay.locator("#wishes")).to_contain_text("We have answered: Yes.")
    expect(fay.locator("#talk")).to_contain_text("It is time.")
    # The delegate is not asked for a vote that the commune has already cast.
    now = fetch_page(hall, GUS, hall.place(hall.others["Mill Row"]))
    assert "You represent us in The Valley." in now
    assert "Shall we?" not in read_part(now, "turns")
    gus = phones.of(GUS, council="Mill Row")
    gus.goto(f"{hall.place(hall.others['The Valley'])}/b/{split_address(question)[1]}")
    note = "Mill Row has answered: Yes. That is your vote; you do not need to do anything."
    expect(gus.get_by_text(note)).to_be_visible()
    assert find_barriers(gus) == []


READ_STORED_PAGE = """async () => {
  for (;; await new Promise(requestAnimationFrame)) {
    const stored = await caches.match(location.href);
    if (stored) return stored.text();
  }
}"""


def test_member_reads_a_question_and_writes_the_first_argument_offline(phones: Phones, hall: RunningHall) -> None:
    valley, row = hall.others["The Valley"], hall.others["Mill Row"]
    ballot = next(one.id for one in valley.council.ballot_box.ballots.values() if one.body.proposal)
    id = format_operation_id(ballot)
    hall.node.say(
        VALLEY[0], valley.council.id, "comment.write", {"on": ballot, "text": 0}, ["<!--/unstored--> Fares rise."], [id]
    )
    hal = phones.of(HAL, council="Mill Row", fresh=True, service_workers="allow")
    hal.evaluate("() => navigator.serviceWorker.ready")
    hal.goto(f"{hall.place(row)}/question/{id}")
    expect(hal.locator("#debate")).to_contain_text("Fares rise.")
    stored = hal.evaluate(READ_STORED_PAGE)
    assert ("night bus" in stored, "Fares rise." in stored) == (True, False)
    hal.context.set_offline(True)
    hal.reload()
    expect(hal.get_by_text("Their debate is not stored on this phone.")).to_be_visible()
    hal.get_by_label("Your comment").fill("We walk home.")
    hal.get_by_role("checkbox", name="Tell The Valley").check()
    hal.locator("#composer").get_by_role("button", name="Send").click()
    expect(hal.locator(".unsent")).to_contain_text("We walk home.")
    hal.context.set_offline(False)
    expect(hal.locator("#debate")).to_contain_text("Fares rise.")
    expect(hal.locator(".msg", has_text="We walk home.")).to_contain_text("passed on")
    expect(hal.locator(".unsent")).to_have_count(0)


@covered_by(
    "tests/unit/web/pages/test_question.py::test_one_page_follows_a_text_and_names_the_delegate_who_agreed",
    "tests/unit/web/pages/test_asked.py::test_members_read_as_much_as_the_council_above_allows",
    "tests/pages/test_signed_instructions.py::test_an_instruction_is_signed_only_for_the_question_and_answer_on_the_page",
    "tests/pages/test_parent_council.py::test_member_reads_a_question_and_writes_the_first_argument_offline",
)
def test_commune_decides_whether_to_endorse_a_text_of_its_parent(phones: Phones, hall: RunningHall) -> None:
    hal = phones.of(HAL, council="Mill Row")
    open_tab(hal, "Decided")
    expect(hal.locator("#rows")).to_contain_text("For: Elm End and Quay. Against: Mill Row (“It is loud.”).")
    hal.locator("#rows").get_by_role("link", name="A mower", exact=True).click()
    expect(hal.locator("#head")).to_contain_text(", here too.")
    # People can trace a decision of the parent council, step by step, from their own answer.
    fay = open_parent_page(phones, hall, FAY)
    parent_page = fay.url
    fay.locator("#questions").get_by_role("link", name="Shall we share tools?").click()
    expect(fay.get_by_role("link", name="We answered: Yes.")).to_be_visible()
    expect(fay.locator("#head")).to_contain_text("The Valley: Approved, 5 to 0.")
    fay.locator("#votes summary").click()
    expect(fay.locator("#votes")).to_contain_text("Mill Row Yes")
    assert find_barriers(fay) == []
    fay.get_by_role("link", name="You said: No. 1 of the 2 needed said the same.").click()
    expect(fay.get_by_text("This did not go ahead: the federation has already counted the votes.")).to_be_visible()
    put_phone_away(fay)
    hal.goto(parent_page)
    hal.get_by_role("link", name="Heat the hall").click()
    expect(hal.get_by_text("Buy a stove.")).to_be_visible()
    expect(hal.get_by_text(re.compile(r"^(No|[1-9]) communes? says? yes( so far)?\. It takes 2\."))).to_be_visible()
    expect(hal.get_by_text(re.compile(r"say yes have \d of 7 people\. It takes 4\."))).to_be_visible()
    expect(hal.locator("#councils")).to_contain_text("Mill Row not yet")
    tell = hal.get_by_role("checkbox", name="Tell The Valley, as a member of Mill Row")
    for words, is_passed in (("We have one.", True), ("It is old.", False)):
        expect(tell).not_to_be_checked()
        hal.get_by_label("Your comment").fill(words)
        tell.set_checked(is_passed)
        hal.locator("#composer").get_by_role("button", name="Send").click()
        expect(hal.locator("#talk")).to_contain_text(words)
    expect(hal.locator(".msg", has_text="passed on")).to_contain_text("We have one.")
    hal.locator("#our-answer").get_by_role("button", name="No", exact=True).click()
    expect(hal.locator("#our-answer")).to_contain_text("You said no")
    assert find_barriers(hal) == []


@covered_by(
    "tests/unit/web/pages/test_found_parent_council.py::test_standing_in_keeps_the_delegate_and_the_dates",
    "tests/unit/web/pages/test_continued_terms.py::test_standing_in_is_offered_with_its_cost_and_its_real_end",
    "tests/unit/engine/federation/test_delegate_names.py::test_pages_ask_once_and_keep_the_name_out_of_the_discussion",
)
def test_members_offer_to_be_delegate_or_substitute(phones: Phones, hall: RunningHall) -> None:
    hal = open_parent_page(phones, hall, HAL)
    hal.get_by_role("link", name="Gus is our delegate").click()
    hal.get_by_text("I’d like to represent us", exact=True).click()
    hal.get_by_label("Your 24 recovery words").first.fill(seed_to_words(BEN.seed))
    hal.get_by_role("button", name="Ask the others").first.click()
    expect(hal.get_by_text("These are not your 24 words.")).to_be_visible()
    hal.get_by_label("Your 24 recovery words").first.fill(seed_to_words(HAL.seed))
    hal.get_by_role("button", name="Ask the others").first.click()
    expect(hal.get_by_role("heading", name="Make Hal our delegate in The Valley?")).to_be_visible()
    put_phone_away(hal)
    # A new substitute changes nothing for Gus.
    fay = open_parent_page(phones, hall, FAY, "/delegate")
    fay.get_by_text("I’d stand in if Gus leaves or is recalled", exact=True).click()
    assert find_barriers(fay) == []
    fay.locator("#after").fill(seed_to_words(FAY.seed))
    fay.locator("form[data-after]").get_by_role("button", name="Ask the others").click()
    expect(fay.locator("main li", has_text="Substitutes").locator("ins")).to_have_count(1)
    expect(fay.locator("main ins")).to_have_count(1)
    row, parent = (hall.others[name].council for name in ("Mill Row", "The Valley"))
    path = f"/v1/councils/{format_operation_id(row.id)}/motions/{fay.url.rpartition('/')[2]}"
    effect = hall.node.ask("GET", path)["effect"]
    mandate, gus = row.head.mandates[parent.id], make_delegate(GUS, row.id, parent.id)
    assert (effect["since"], effect["until"]) == (mandate.since, mandate.until)
    assert effect["delegates"][0] == {name: getattr(gus, name).hex() for name in gus.__struct_fields__}
    assert [one["person"] for one in effect["delegates"]] == [GUS.key.hex(), FAY.key.hex()]
    # Hal's offer carried his name, which he can withdraw. Gus, who already serves, is asked once.
    hal = open_parent_page(phones, hall, HAL, "/delegate")
    expect(hal.locator("#name-status")).to_contain_text("You have given the name “Hal”.")
    hal.get_by_role("button", name="Withdraw my name").click()
    expect(hal.locator("#my-name")).to_have_count(0)
    gus = phones.of(GUS, council="Mill Row")
    gus.goto(hall.place(hall.others["Mill Row"]))
    gus.get_by_label("Your name there").fill("Gus (chair)")
    gus.get_by_role("button", name="Show my name").click()
    expect(gus.get_by_text("A name can have up to 40 letters")).to_be_visible()
    gus.get_by_label("Your name there").fill("Gustav")
    gus.get_by_role("button", name="Show my name").click()
    expect(gus.get_by_text("Should The Valley show your name?")).to_have_count(0)
    gus = open_parent_page(phones, hall, GUS, "/delegate")
    expect(gus.locator("#name-status")).to_contain_text("Gustav")


def test_parent_council_is_visible_only_to_its_own_communes(hall: RunningHall) -> None:
    row, valley = (hall.others[name] for name in ("Mill Row", "The Valley"))
    ballot, *_ = valley.council.ballot_box.ballots
    path = f"/c/{format_operation_id(row.council.id)}"
    ben, fay = (sign_in_headers(hall, who) for who in (BEN, FAY))
    federation = f"/federation/{format_operation_id(valley.council.id)}"
    for page in (federation, f"{federation}/delegate", f"/question/{format_operation_id(ballot)}"):
        assert send_request(hall, "GET", path + page, cookie=ben["cookie"]).status == 403
        assert send_request(hall, "GET", path + page, cookie=fay["cookie"]).status == 200
        assert (
            send_request(hall, "GET", f"{hall.path.removeprefix(hall.url)}{page}", cookie=ben["cookie"]).status == 403
        )
    response = post_json(hall, f"{path}/asked/{format_operation_id(ballot)}", {"choice": "perhaps"}, **fay)
    assert response.status == 400, "that is not asked"


def test_member_cannot_found_a_parent_council_for_someone_else(hall: RunningHall) -> None:
    path, fay = f"/c/{format_operation_id(hall.others['Mill Row'].council.id)}", sign_in_headers(hall, FAY)
    drafted = post_json(hall, f"{path}/above/draft", {"name": " Long\nValley ", "purpose": ""}, **fay).json
    charter = parse_charter(decode(bytes.fromhex(drafted["body"]), MAX_ENVELOPE)["charter"])
    assert (charter.name, charter.template, charter.size.min) == ("Long Valley", "federation", 2)
    assert charter.endorsement is not None
    assert (charter.endorsement.notice, charter.durations.notice) == (7 * 86_400, 3 * 86_400)
    assert post_json(hall, f"{path}/above/draft", {"name": " "}, **fay).status == 400
    for founding in (founding_of(GUS, drafted), wire(World(FAY).said[0])):
        headers = {"origin": hall.url, "content_type": "application/cbor", **fay}
        assert send_request(hall, "POST", f"{path}/above/found", founding, **headers).status == 403
