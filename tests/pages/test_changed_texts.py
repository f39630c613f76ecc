"""Changing the text of a proposal in a browser: no one signs anything but the words on their screen."""

import pytest
from playwright.sync_api import Page, expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.editor import sign_text
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall, find_barriers, wait_until_idle
from tests.pages.shortcuts import open_phone, sign_in_phone, sign_text_on
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import covered_by
from tests.support.pages.served_html import fetch_html

pytestmark = pytest.mark.long


def press(page: Page, name: str) -> None:
    page.get_by_role("button", name=name, exact=True).click()


def rewrite(page: Page, address: str, text: str) -> None:
    page.goto(f"{address}/change")
    page.get_by_label("The text", exact=True).fill(text)


def amend(hall: RunningHall, who: Person, address: str, text: str) -> str:
    """Write a version on the first one, as from another device, and return its id."""
    proposal = address.rpartition("/")[2]
    body = {"proposal": parse_operation_id(proposal), "replaces": parse_operation_id(proposal), "text": 0}
    return format_operation_id(hall.node.say(who, hall.world.council.id, "proposal.amend", body, [text], [proposal]))


def load_proposal(hall: RunningHall, address: str) -> dict:
    council = format_operation_id(hall.world.council.id)
    return hall.node.ask("GET", f"/v1/councils/{council}/proposals/{address.rpartition('/')[2]}")


def get_decided_text(hall: RunningHall, address: str) -> str:
    answer = load_proposal(hall, address)
    return next(one["text"] for one in answer["versions"] if one["version"] == answer["adopted"]["version"])


def test_a_text_that_changes_while_someone_reads_is_not_signed(phones: Phones, hall: RunningHall) -> None:
    address, ada = hall.proposes(BEN, "Paint", "We spend 20 euros on paint."), sign_in_phone(phones, ADA)
    ada.goto(address)
    amend(hall, BEN, address, "We spend 2000 euros on paint.")
    expect(ada.get_by_text("You are reading a text that has been replaced.")).to_be_visible()
    expect(ada.locator("#text .said")).to_have_text("We spend 20 euros on paint.", use_inner_text=True)
    assert find_barriers(ada) == []
    press(ada, "Yes, I agree")
    expect(ada.get_by_text("We decided this today")).to_be_visible()
    assert get_decided_text(hall, address) == "We spend 20 euros on paint."


@covered_by(
    "tests/unit/web/pages/test_proposal_texts.py::test_a_decided_text_stays_and_a_defeated_alternative_goes",
    "tests/pages/test_changed_texts.py::test_a_suggestion_survives_a_new_text",
    "tests/pages/test_changed_texts.py::test_a_text_that_changes_while_someone_reads_is_not_signed",
)
def test_an_alternative_can_win_under_its_authors_name(phones: Phones, hall: RunningHall) -> None:
    address, cleo, ada = (
        hall.proposes(BEN, "A well", "A well of stone."),
        sign_in_phone(phones, CLEO),
        sign_in_phone(phones, ADA),
    )
    rewrite(cleo, address, "A well of wood.")
    sign_text(cleo)
    expect(cleo.locator("#head")).to_contain_text("Cleo proposes a different text")
    ada.goto(address)
    expect(ada.locator("#head")).to_contain_text("Ben proposes something to do")
    expect(ada.locator("#text .said > p").first).to_have_text("A well of stone.")
    assert find_barriers(ada) == []
    ada.locator("#rivals").get_by_role("link", name="Read it").click()
    expect(ada.locator("#answer ins")).to_contain_text("wood")
    press(ada, "Yes, I agree")
    expect(ada.get_by_text("We decided this today")).to_be_visible()
    ada.get_by_role("link", name="History").click()
    expect(ada.locator("#history")).to_contain_text("First text, by Cleo")
    assert get_decided_text(hall, address) == "A well of wood."


def test_proposing_what_someone_has_proposed_only_agrees_to_it(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(BEN, "A gate", "Of iron.\n\nIt is locked at ten.")
    text = "Of iron.\n\nIt is locked at midnight."
    sign_text_on(hall, CLEO, address, text, "proposal.suggest")
    ada = open_phone(phones, ADA, address)
    ada.get_by_role("link", name="Use this").click()
    expect(ada.locator("#preview ins")).to_contain_text("midnight")
    version = amend(hall, CLEO, address, text)
    proposal = parse_operation_id(address.rpartition("/")[2])
    effect = {"kind": "adopt", "proposal": proposal, "version": parse_operation_id(version), "replaces": None}
    hall.node.say(CLEO, hall.world.council.id, "motion.move", {"effect": effect}, needs=[version])
    press(ada, "Propose and agree")
    expect(ada.get_by_text("We decided this today")).to_be_visible()
    assert len(load_proposal(hall, address)["versions"]) == 2
    assert get_decided_text(hall, address) == text


def test_deleting_a_version_offers_to_delete_its_copies(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(BEN, "The key", "There is a spare key.")
    text = "The spare key is under the red pot."
    version = amend(hall, BEN, address, text)
    sign_text_on(hall, CLEO, f"{address}?text={version}", f"{text} Put it back.", "proposal.suggest")
    amend(hall, BEN, address, f"{text} It is small.")
    copy = parse_operation_id(amend(hall, CLEO, address, f"{text} It is old.")).hex()
    ben = open_phone(phones, BEN, f"{address}?text={version}")
    ben.locator("#rarely > summary").click()
    expect(ben.get_by_text("1 suggestion contains a copy of this text.")).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_label("Also delete 1 later version of mine").check()
    ben.get_by_label("Propose deleting 1 later version").check()
    press(ben, "Delete what I wrote")
    expect(ben.locator("#text")).to_contain_text("There is a spare key.")
    expect(ben.locator("#talk")).to_contain_text("The text was deleted.")
    pages = fetch_html(hall, CLEO, address) + ben.content()
    assert "Put it back" not in pages
    assert "It is small" not in pages
    wait_until_idle(ben)
    motions = hall.node.ask("GET", f"/v1/councils/{format_operation_id(hall.world.council.id)}/motions")
    assert [one["kind"] for one in motions if one["effect"].get("operation") == copy] == ["erase"]


def test_a_suggestion_survives_a_new_text(phones: Phones, hall: RunningHall) -> None:
    address, cleo = (
        hall.proposes(BEN, "Bees", "We keep two hives.\n\nThe honey is shared."),
        sign_in_phone(phones, CLEO),
    )
    cleo.goto(address)
    cleo.get_by_role("link", name="Comment on paragraph 1").press("Enter")
    cleo.get_by_role("button", name="Change", exact=True).press("Enter")
    cleo.get_by_label("Write it your way").fill("We keep three hives.")
    amend(hall, BEN, address, "We keep two hives.\n\nThe honey is sold.")
    expect(cleo.locator("#head")).to_contain_text("The text has changed since you opened this page.")
    press(cleo, "Suggest it")
    expect(cleo.locator("#paragraph")).to_be_hidden()
    cleo.goto(address)
    cleo.get_by_role("link", name="Use this").click()
    press(cleo, "Propose and agree")
    expect(cleo.locator("#head")).to_contain_text("Cleo proposes a different text")
    assert load_proposal(hall, address)["versions"][-1]["text"] == "We keep three hives.\n\nThe honey is sold."
