"""Test: a commune leaves a federation, and its computer, the federation's teller, is replaced on the pages."""

import contextlib
import time
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.views.schemas import CouncilAnswer, CouncilLine
from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.pages.editor import propose_text
from tests.pages.halls import admit_member, find_barriers, open_pending_item, put_phone_away, wait_until_done
from tests.pages.test_destroyed_home import DELEGATE, KEEP_DELEGATE_KEY
from tests.pages.valleys import (
    EVA,
    JON,
    KIM,
    LEA,
    MAX,
    NIA,
    OTTO,
    PEOPLE,
    TOM,
    UMA,
    WEEK,
    Commune,
    follow_links,
    found_valley,
    press_button,
    run_commune,
    run_hall,
    says_yes,
)
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.federations.federation_starts import ENDORSEMENT
from tests.support.federations.federations import build_mandate, decide, submit_application
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]


def get_epoch(group: Commune) -> tuple[int, str]:
    """Return the number and digest of the federation's latest signed state, according to a commune's node."""
    answer = group.hall.client.get(f"/v1/councils/{group.find_council('Long Valley')}", CouncilAnswer)
    return answer.epoch, answer.epoch_digest


def found_silent_valley() -> list[World]:
    """Return Dock, Elder, and their federation, whose teller last signed two weeks ago."""
    since = (int(time.time()) - 2 * WEEK) * 1000
    terms = {"rules": [NEWEST_RULES], "endorsement": ENDORSEMENT, "size": {"min": 1}}
    valley = World(Person("Founder"), create_charter("federation", "Valley", "", **terms), (Teller("Hill"),), since)
    communes = []
    for name in ("Dock", "Elder"):
        people = PEOPLE[name][:2]
        world = World(people[0], small_charter(name), (Teller(name),), since, named=True)
        admit_member(world, people[1], people[:1])
        decide(world, people, {"kind": "join", "parent": valley.council.id})
        decide(world, people, build_mandate(world, valley, world.founder, since=since, until=since + 20 * WEEK * 1000))
        seat = submit_application(valley, valley.founder, world)
        valley.move(valley.founder, {"kind": "seat", "application": seat}, (seat,))
        communes.append(world)
    leave(valley, valley.founder)
    valley.epoch()
    return [*communes, valley]


def test_delegates_replace_a_silent_teller_and_are_warned_before_leaving(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    worlds = found_silent_valley()
    valley = format_operation_id(worlds[-1].council.id)
    with run_hall(tmp_path, real_time_moot, browser, *worlds) as dock:
        otto = dock.of(OTTO)
        expect(otto.get_by_text("Nothing takes effect in Valley")).to_be_visible()
        otto.evaluate(KEEP_DELEGATE_KEY, [valley, list(OTTO.device_seed(DELEGATE))])
        dock.open(OTTO, council="Valley")
        expect(otto.get_by_text("The counting computer was last online")).to_be_visible()
        follow_links(otto, "Choose another computer")
        assert find_barriers(otto) == []
        press_button(otto, "Use it for counting")
        expect(otto.get_by_text("You agree. Now it is up to the others.")).to_be_visible()
        put_phone_away(otto)
        kim = dock.phones.of(KIM, council="Elder")
        kim.evaluate(KEEP_DELEGATE_KEY, [valley, list(KIM.device_seed(DELEGATE))])
        open_pending_item(kim, "Change the counting computers")
        expect(kim.get_by_text("The previous one has been offline for a long time")).to_be_visible()
        assert find_barriers(kim) == []
        press_button(kim, "I agree")
        wait_until_done(kim, "I agree")
        dock.until(lambda: dock.hall.ask("GET", f"/v1/councils/{valley}")["epoch"] > worlds[-1].council.head.number)
        put_phone_away(kim)

        dock.open(OTTO, council="Valley")
        expect(otto.get_by_role("navigation", name="Valley")).to_be_visible()
        expect(otto.get_by_text("was last online")).to_have_count(0)
        dock.open(OTTO, f"/federation/{valley}")
        otto.get_by_label("More", exact=True).click()
        otto.get_by_text("We want to leave").click()
        expect(otto.get_by_text("The server counts for Valley.")).to_be_visible()
        expect(otto.get_by_role("link", name="Choose another computer first")).to_be_visible()
        otto.locator("form[data-act=part]").get_by_role("button", name="Ask the others").click()
        otto.wait_for_url("**/m/*")
        expect(otto.get_by_text("The server counts for Valley.")).to_be_visible()


@covered_by(
    "tests/pages/test_teller_replacement.py::test_delegates_replace_a_silent_teller_and_are_warned_before_leaving",
    "tests/network/test_teller_exchange.py::test_the_teller_of_a_departed_commune_is_exchanged_at_once",
    "tests/unit/cli/test_motions.py::test_tellers_that_are_gone_are_replaced_by_the_members",
    "tests/unit/council/federation/test_recovery.py::test_only_the_new_teller_enacts_decisions_after_a_replacement",
)
def test_teller_is_replaced_after_its_commune_leaves(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    moot = warm_moot
    with use_clock(moot.clock), contextlib.ExitStack() as stack:
        hill, dock, elder = (
            stack.enter_context(run_commune(tmp_path, moot, browser, name, *people))
            for name, people in {"Hill": (LEA, MAX, UMA), "Dock": (OTTO, NIA, TOM), "Elder": (KIM, JON, EVA)}.items()
        )
        hill.phones.copies = elder.phones.copies = 0
        found_valley([hill, dock, elder], "Long Valley")
        # Hill wants to leave, and the page explains what that means for the others.
        lea = hill.open(LEA, "/us")
        follow_links(lea, "Long Valley")
        lea.get_by_label("More", exact=True).click()
        lea.get_by_text("We want to leave").click()
        expect(lea.get_by_text("The server counts for Long Valley.")).to_be_visible()
        expect(lea.get_by_role("link", name="Choose another computer first")).to_be_visible()
        lea.locator("form[data-act=part]").get_by_role("button", name="Ask the others").click()
        expect(lea.get_by_text("The server counts for Long Valley.")).to_be_visible()
        lea.wait_for_url("**/m/*")
        put_phone_away(lea)
        says_yes(hill, MAX)
        for place in (dock, elder):
            place.until(lambda place=place: _count_members(place) == 2)
        peer = hill.hall.client.get("/v1/node", dict)["peer"]
        hill.hall.off()
        for place in (dock, elder):  # A node that noticed the loss after the jump would date it two weeks later.
            assert any(_has_lost(place, peer) for _ in range(10_000))
        moot.clock.pass_by(2 * WEEK)

        # Everyone can read it under Now, and a delegate can let another computer count.
        nia = dock.of(NIA)
        expect(nia.get_by_text("Nothing takes effect in Long Valley")).to_be_visible()
        nia.close()
        otto = dock.open(OTTO, council="Long Valley")
        expect(otto.get_by_text("The counting computer was last online")).to_be_visible()
        follow_links(otto, "Choose another computer")
        assert find_barriers(otto) == []
        press_button(otto, "Use it for counting")
        expect(otto.get_by_text("You agree. Now it is up to the others.")).to_be_visible()
        put_phone_away(otto)
        kim = elder.open(KIM)
        open_pending_item(kim, "Change the counting computers")
        expect(kim.get_by_text("The previous one has been offline for a long time")).to_be_visible()
        press_button(kim, "I agree")
        wait_until_done(kim, "I agree")
        put_phone_away(kim)

        # The valley can decide again.
        otto = dock.of(OTTO, "Long Valley")
        expect(otto.get_by_text("was last online")).to_have_count(0)
        dock.open(OTTO, "/new?what=proposal", "Long Valley")
        propose_text(otto, "A mower for all", "40 a month from each commune.")
        expect(otto.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
        otto.close()
        kim = elder.open(KIM)
        open_pending_item(kim, "A mower for all")
        kim.get_by_role("button", name="Put it to the communes").click()
        expect(kim.get_by_text("Long Valley: The delegates decided this").first).to_be_visible()
        kim.close()

        # Hill's computer returns, and no longer has any effect.
        before = get_epoch(dock)
        hill.hall.on()
        hill.keeps(2)
        elder.until(lambda: get_epoch(dock) == get_epoch(elder))
        assert get_epoch(dock)[0] >= before[0]


def _has_lost(group: Commune, peer: str) -> bool:
    """The node dates a lost connection just after it has dropped it, so ask twice."""
    answers = (group.hall.client.get("/v1/peers", list[dict]) for _ in range(2))
    return not any(one["peer"] == peer and one["connected"] for peers in answers for one in peers)


def _count_members(group: Commune) -> int:
    client = group.hall.client
    (valley,) = (one for one in client.get("/v1/councils", list[CouncilLine]) if one.name == "Long Valley")
    return valley.members
