"""A locked federation continues in a new one, and a commune in a new council, on real nodes and pages alone."""

from collections import Counter
from contextlib import ExitStack
from unittest import mock
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Locator, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.council.charter import create_charter
from tests.attacks.councils import leave
from tests.pages.halls import find_barriers, hide_pages, open_pending_item, put_phone_away
from tests.pages.valleys import (
    LEA,
    MAX,
    PEOPLE,
    follow_links,
    found_commune,
    offer_computer,
    press_button,
    propose_joining,
    run_hall,
)
from tests.support.councils.real_charters import build_adoption
from tests.support.councils.restored_councils import carry_all, replace_teller
from tests.support.councils.small_councils import Person, World
from tests.support.federations.federation_starts import ENDORSEMENT
from tests.support.federations.federations import build_mandate, decide, submit_application
from tests.support.harness.repetitions import covered_by

pytestmark = [pytest.mark.long, pytest.mark.slow]

RESCUES = {"Hill": 0, "Dock": 1, "Elder": 2}


def lock_valley(worlds: dict[str, World]) -> World:
    """Return a federation on Hill's computer, with one text, whose other communes wait for each other's belief."""
    # Under later rules, a ballot can accept a rescue, so the federation would not be locked.
    terms = {"rules": ["folkmoot/7"], "endorsement": ENDORSEMENT, "size": {"min": 1}}
    charter = create_charter("federation", "Valley", "What the river and the road bring us all.", **terms)
    valley, seats = World(Person("Founder"), charter, worlds["Hill"].tellers, worlds["Hill"].clock), {}
    decide(valley, [valley.founder], build_adoption(text := valley.proposal(valley.founder)), text)
    for name, world in worlds.items():
        decide(world, PEOPLE[name], {"kind": "join", "parent": valley.council.id})
        decide(world, PEOPLE[name], build_mandate(world, valley, world.founder))
        seats[name] = submit_application(valley, valley.founder, world)
        valley.move(valley.founder, {"kind": "seat", "application": seats[name]}, (seats[name],))
    leave(valley, valley.founder)
    valley.epoch()
    for name, world in worlds.items():
        for number in range(RESCUES[name]):
            replace_teller(world, list(PEOPLE[name]), f"{name} {number}")
        carry_all(valley, world, seats[name])
    return valley


def sign_with_words(phone, who: Person, button: str) -> None:
    expect(phone.get_by_role("button", name=button, exact=True)).to_be_enabled()
    phone.get_by_label("Your 24 recovery words").first.fill(seed_to_words(who.seed))
    press_button(phone, button)


def agree_to_join(commune) -> None:
    """Let a commune's second member agree. After two rescues, joining takes more, which her phone has to sign."""
    who = PEOPLE[commune.name][1]
    if RESCUES[commune.name] < 2:
        commune.agree_to_join(who)
        return
    phone = commune.of(who)
    open_pending_item(phone, "Valley 2")
    press_button(phone, "Yes")
    expect(phone.locator("#code")).to_be_visible()
    put_phone_away(phone)


def continue_federation(hill, *others) -> Counter[str]:
    """Found and start the new federation. Return the presses in each hall, from the page "Now" onwards."""
    with mock.patch.object(Locator, "click", autospec=Locator.click, side_effect=Locator.click) as presses:
        lea = hill.of(LEA)
        lea.locator("main a[href$='/margin']").first.click()
        follow_links(lea, "Continue in a new federation")
        sign_with_words(lea, LEA, "Start")
        invitation = lea.get_by_label("The text to send").input_value()
        offer_computer(lea)
        with hide_pages(lea):
            for commune in (hill, *others):
                if commune is not hill:
                    offer_computer(owner := propose_joining(commune, invitation, by_links=True))
                    put_phone_away(owner)
                agree_to_join(commune)
        expect(lea.get_by_text("3 computers count")).to_be_visible()
        expect(lea.get_by_role("link", name="Ask Valley")).to_have_count(0)
        lea.evaluate("self.READS_SHEETS = true")
        press_button(lea, "Start with these communes")
        press_button(lea, "I agree")  # to the lower minimum size
        expect(lea.get_by_role("dialog")).to_contain_text("Change the counting computers?")
        press_button(lea, "I agree")
        expect(lea.get_by_role("heading", name="We now decide in Valley 2 too.")).to_be_visible()
    return Counter(urlsplit(call.args[0].page.url).netloc for call in presses.call_args_list)


def continue_council(hill) -> None:
    lea = hill.open(LEA, "/continue")
    lea.get_by_label("How many will continue").fill("2")
    sign_with_words(lea, LEA, "Start")
    expect(lea.get_by_text("Joined so far: 1 of 3.")).to_be_visible()
    phone = hill.of(MAX)
    phone.get_by_text("Lea invites us to continue in Hill 2.").get_by_role("link").click()
    expect(phone.get_by_role("button", name="Ask to join", exact=True)).to_be_enabled()
    assert find_barriers(phone) == []
    sign_with_words(phone, MAX, "Ask to join")
    expect(phone.get_by_text("You have asked to join.")).to_be_visible()
    follow_links(lea, "See Hill 2")
    press_button(lea, "Let them in")
    hill.until(lambda: "Joined so far: 2 of 3." in phone.request.get(phone.url).text())
    phone.reload()
    follow_links(phone, "See Hill 2")
    expect(phone.get_by_role("navigation", name="Hill 2")).to_be_visible()


@covered_by(
    "tests/unit/engine/federation/test_stuck_federations.py::test_locked_federation_continues_with_its_charter_and_decides_again",
    "tests/unit/web/pages/test_continue_council.py::test_hosted_council_continues_and_keeps_its_pages_if_the_new_one_moves",
)
def test_locked_federation_continues_in_ten_presses_for_each_commune(tmp_path, real_time_moot, browser):
    worlds = {name: found_commune(name, *PEOPLE[name]) for name in RESCUES}
    valley = lock_valley(worlds)
    with ExitStack() as stack:
        hill, *others = (
            stack.enter_context(
                run_hall(tmp_path, real_time_moot, browser, world, *([] if RESCUES[name] else [valley]))
            )
            for name, world in worlds.items()
        )
        for commune in others:
            commune.phones.copies = 0
        presses = continue_federation(hill, *others)
        copying = 1
        for commune in (hill, others[0]):
            presses[urlsplit(commune.phones.url).netloc] += 2  # The second member would open the question and say yes.
        assert max(presses.values()) + copying <= 10
        lea = hill.of(LEA)
        follow_links(lea, "Propose the old texts")
        expect(lea.get_by_text("Joined so far: 3 of 3.")).to_be_visible()
        lea.get_by_role("link", name="Propose the old texts").click()
        press_button(lea, "Preview")
        press_button(lea, "Propose to Valley 2")
        expect(lea.get_by_role("button", name="Take it up")).to_be_visible()
        expect(lea.get_by_role("main")).to_contain_text("Heat the hall")
        continue_council(hill)
