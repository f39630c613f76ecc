"""A new member can answer a federation's question on the first screen of her phone, and reads her answer once."""

import time

import pytest
from playwright.sync_api import Locator, Page, expect

from folkmoot.formats.texts.changes import MAX_SHORT_LENGTH
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot_protocol.time_units import DAY_MS
from tests.pages.halls import Phones, find_barriers, request_to_join, run_hall, store_keys
from tests.support.councils.small_councils import Person, World
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import Browser as Here

pytestmark = pytest.mark.long
PHONE = {"width": 360, "height": 740}
TITLE = "Eine gemeinsame Fähre für das ganze Tal"
SENTENCE = "Ein Boot und drei Anlegestellen, kostenlos für alle, die hier wohnen. Jede Gemeinde zahlt ihren Anteil. "
LENGTHS = {"Mill": len(SENTENCE), "Barn": MAX_SHORT_LENGTH, "Quay": 2 * MAX_SHORT_LENGTH}
"""The length of the text about which each commune is asked. The last one is too long for a card."""
NEWCOMERS = {name: Person(f"Nina of {name}") for name in LENGTHS}


def decide_now(council, effect, *needs: bytes) -> None:
    """Let everyone agree, in an epoch with today's date. Otherwise the teller would seem to have been off for long."""
    motion = council.world.move(council.people[0], effect, needs)
    for who in council.people[1:]:
        council.world.assent(who, motion)
    World.epoch(council.world, council.world.clock)  # That of a federation takes no time.


def ask_commune(name: str) -> list[World]:
    """Return a commune that someone has just joined, and its federation, which asks about a text. One has said yes."""
    commune = found_named_commune(name, 2)
    valley = found_federation(commune, name=f"{name} Valley")
    valley.world.clock = commune.world.clock = time.time_ns() // 1_000_000 - 3_600_000
    request = request_to_join(commune.world, NEWCOMERS[name])
    decide_now(commune, {"kind": "admit", "request": request}, request)
    proposal = valley.world.proposal(valley.people[0], TITLE, (20 * SENTENCE)[: LENGTHS[name]].strip())
    decide_now(valley, {"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    ballot = valley.ask(proposal, deadline=valley.world.clock + 9 * DAY_MS)
    yes = {"kind": "instruct", "parent": valley.id, "ballot": ballot, "split": [[1, 1, "yes"]]}
    commune.world.move(commune.people[0], yes)
    return [commune.world, valley.world]


@pytest.fixture(scope="module")
def phones(browser, tmp_path_factory):
    worlds = [world for name in LENGTHS for world in ask_commune(name)]
    with run_hall(tmp_path_factory.mktemp("valleys") / "home", others=worlds) as hall, Phones(browser, hall.url) as own:
        yield own


def open_first_screen(phones: Phones, commune: str, locale: str = "en") -> Page:
    phone = phones.of(NEWCOMERS[commune], council=commune, viewport=PHONE, locale=locale)
    expect(phone.locator("#welcome")).to_be_visible()
    return phone


def assert_above_tabs(phone: Page, *parts: Locator) -> None:
    assert phone.evaluate("scrollY") == 0
    tabs = phone.locator("nav.places").bounding_box()
    for part in parts:
        box = part.bounding_box()
        assert 0 <= box["y"] < box["y"] + box["height"] <= tabs["y"], part


SCREENS = [("Barn", "de", ("Ja", "Nein")), ("Barn", "en", ("Yes", "No")), ("Mill", "de", ("Ja", "Nein"))]
"""The fullest comes first: it has the longest text that a card shows, among German words."""


@pytest.mark.parametrize("screen", repetitions(SCREENS, quick=0, long=1), ids=lambda one: "-".join(one[:2]))
def test_whole_text_and_both_answers_are_on_the_first_screen(phones, screen):
    commune, locale, answers = screen
    phone = open_first_screen(phones, commune, locale)
    card = phone.locator("#turns .turn[open]")
    text = card.locator(".diff .said").first
    assert len(text.inner_text()) >= LENGTHS[commune] - 1
    buttons = [card.get_by_role("button", name=answer, exact=True) for answer in answers]

    assert_above_tabs(phone, card.get_by_role("heading", name=TITLE), text, *buttons)


def test_link_to_a_longer_text_is_on_the_first_screen(phones):
    phone = open_first_screen(phones, "Quay")
    assert_above_tabs(phone, phone.get_by_role("link", name="Read and answer"))
    assert find_barriers(phone) == []
    phone.get_by_role("link", name="Our rules").click()
    expect(phone.get_by_role("heading", level=1)).to_have_text("How we decide")


def test_yes_is_shown_once_and_its_receipt_can_be_unfolded(phones):
    phone = open_first_screen(phones, "Mill")
    phone.get_by_role("button", name="Yes", exact=True).click()
    expect(phone.locator("#turns [data-answered]")).to_contain_text("You said yes")
    receipt = phone.locator("#signed")
    expect(receipt).to_contain_text("You agreed: Answer “Yes” to")
    assert phone.inner_text("body").count(TITLE) == 1
    assert find_barriers(phone) == []
    receipt.get_by_text("Signed on this phone").click()
    expect(receipt.get_by_role("link", name=TITLE)).to_be_visible()


def test_backup_and_recovery_words_are_two_rows_below_what_waits(browser, tmp_path):
    ana = Person("Ana")
    with run_in_thread(tmp_path / "home") as node:
        assert Here.at(node.home.config).begins(ana).status == 200
        store_keys(tmp_path / "home", ana, "correct horse")
        with Phones(browser, node.home.client().get("/v1/hall", HallAnswer).url) as own:
            phone = own.of(ana, council="Mill Street", viewport=PHONE)
            rows = phone.locator("#today ~ #safekeeping > li")
            expect(rows).to_contain_text(["stored only on this computer", "moot key export Ana"])
            assert find_barriers(phone) == []
