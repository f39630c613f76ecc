"""Test: three communes found a federation and reach their first common decision on pages alone.

In two of them people only have phones, and no one types at the commune's computer.
"""

import contextlib
import re
import signal
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from playwright.sync_api import Browser, Page, expect

from node.api.schemas import CouncilLine
from node.api.schemas.endorsements import EndorsementAnswer, EndorsementsAnswer
from node.home.keystore import NodeKeys
from node.home.recovery_words import seed_to_words
from tests.clocks import Clock, use_clock
from tests.pages.editor import propose_text
from tests.pages.halls import (
    SETTINGS,
    PhonePool,
    Phones,
    admit_member,
    find_barriers,
    open_pending_item,
    wait_until_done,
)
from tests.pages.large_council import Computer
from tests.small_councils import Person, Teller, World, seed, small_charter, wire
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

LEA, MAX, UMA = Person("Lea"), Person("Max"), Person("Uma")
OTTO, NIA, TOM = Person("Otto"), Person("Nia"), Person("Tom")
KIM, JON, EVA = Person("Kim"), Person("Jon"), Person("Eva")
DAY = 86_400
WEEK = 7 * DAY


class Commune(NamedTuple):
    """A council with a node that is its teller, and the phones of its people."""

    name: str
    hall: Computer
    phones: Phones

    def of(self, who: Person, council: str = "") -> Page:
        """Open the home page of the commune, or of the council named `council`, on a member's phone."""
        phone = self.phones.of(who, council=self.name)
        if council:
            phone.locator("summary.home").click()
            phone.get_by_role("list", name="Your councils").get_by_role("link", name=council).click()
            expect(phone.get_by_role("navigation", name=council)).to_be_visible()
        return phone

    def asked(self, council: str) -> list[EndorsementAnswer]:
        """Return the texts of the federation named `council` that wait for its communes to endorse them."""
        client = self.hall.client
        (council_id,) = (one.council for one in client.get("/v1/councils", list[CouncilLine]) if one.name == council)
        return client.get(f"/v1/councils/{council_id}/endorsements", EndorsementsAnswer).waits

    def until(self, condition: Callable[[], bool]) -> None:
        """Wait until `condition` returns True, which depends on what the commune's node receives."""
        self.hall.client.wait(None, lambda: condition() or None, 100)

    def keeps(self, count: int) -> None:
        """Wait until the commune's node holds at least this many councils."""
        self.until(lambda: len(self.hall.client.get("/v1/councils", list[CouncilLine])) >= count)


@contextlib.contextmanager
def run_commune(
    folder: Path, moot: PreloadedMoot, browser: Browser, name: str, *people: Person, **charter: Any
) -> Iterator[Commune]:
    """Run a node with a council of these people.

    charter: changes to the usual charter.
    """
    teller = Teller(name)
    world = World(
        people[0],
        small_charter(name, **{"rules": ["folkmoot/3"], **charter}),
        (teller,),
        time.time_ns() // 1_000_000 - DAY * 1000,
        named=True,
    )
    for index, who in enumerate(people[1:], 1):
        admit_member(world, who, list(people[:index]))
    hall = Computer(folder / name, NodeKeys(seed("node", name), teller.seed), warm=moot)
    (hall.home / "settings.toml").write_text(SETTINGS)
    hall.hold([wire(one) for one in world.said])
    hall.on()
    try:
        with Phones(browser, hall.url, PhonePool()) as phones:
            yield Commune(name, hall, phones)
    finally:
        hall.end(signal.SIGTERM)


def press_button(phone: Page, name: str) -> None:
    phone.get_by_role("button", name=name, exact=True).first.click()


def follow_links(phone: Page, *links: str) -> None:
    for link in links:
        phone.get_by_role("link", name=link, exact=True).first.click()


def offer_to_be_delegate(phone: Page, who: Person) -> None:
    """Offer on the phone of `who` to be the commune's delegate in the federation, which asks the other members."""
    phone.get_by_role("radio", name="I would").check()
    phone.get_by_label("Your 24 recovery words").first.fill(seed_to_words(who.seed))
    press_button(phone, "Ask the others")
    expect(phone.get_by_text("You agree. Now it is up to the others.")).to_be_visible()


def says_yes(group: Commune, who: Person, *, seen: bool = False) -> None:
    """Open the first pending item on the phone of `who`, and agree.

    seen: as in `agree_on_phone`.
    """
    agree_on_phone(group.of(who), seen=seen)


def agree_on_phone(phone: Page, *, seen: bool = False) -> None:
    """Agree on the open page, after checking its accessibility.

    seen: whether the same page has been checked in another commune already.
    """
    open_pending_item(phone)
    assert seen or find_barriers(phone) == []
    press_button(phone, "Yes")
    wait_until_done(phone, "Yes")


def endorse_on_phone(phone: Page, title: str, words: str) -> None:
    """Open a question of the federation, check that its page has these words, and say yes."""
    open_pending_item(phone, title)
    expect(phone.get_by_text(words)).to_be_visible()
    phone.get_by_role("radio", name="Yes", exact=True).check()
    phone.locator("#our-answer").get_by_role("button", name="Send").click()
    expect(phone.locator("#wishes")).to_contain_text("Yes")


def begin_together(hill: Commune, dock: Commune, elder: Commune) -> None:
    """Let the first commune found a federation, Long Valley, seat two communes, and propose a seat for the third."""
    # Lea founds the federation, and first asks her own commune to join.
    lea = hill.of(LEA)
    follow_links(lea, "Us", "All voting rules", "Decide with other communes")
    assert find_barriers(lea) == []
    lea.get_by_text("No one has started such a council yet").click()
    lea.get_by_label("What is this council called?").fill("Long Valley")
    lea.get_by_label("What is this council for?").fill("What the river and the road bring us all.")
    lea.get_by_label("Your 24 recovery words").fill(seed_to_words(LEA.seed))
    press_button(lea, "Start")
    expect(lea.get_by_role("heading", name="Invite a commune")).to_be_visible()
    assert find_barriers(lea) == []
    letter = lea.get_by_label("The text to send").input_value()
    follow_links(lea, "Ask Hill")
    assert find_barriers(lea) == []
    offer_to_be_delegate(lea, LEA)
    says_yes(hill, MAX)
    # In Dock and in Elder, people only have phones.
    for group, who, other in ((dock, OTTO, TOM), (elder, KIM, JON)):
        phone = group.of(who)
        follow_links(phone, "Us", "All voting rules", "Decide with other communes")
        phone.get_by_role("textbox", name=re.compile("^The invitation")).fill(letter)
        press_button(phone, "Read it")
        expect(phone.get_by_text("What the river and the road bring us all.")).to_be_visible()
        offer_to_be_delegate(phone, who)
        if group is dock:
            nia = dock.of(NIA)
            open_pending_item(nia)
            nia.get_by_text("I’d stand in if Otto cannot").click()
            nia.get_by_label("Your 24 recovery words").fill(seed_to_words(NIA.seed))
            press_button(nia, "Ask the others")
            expect(nia.get_by_text("Otto would represent us, or Nia if Otto cannot.")).to_be_visible()
        says_yes(group, other, seen=True)
    # Their halls' computers have submitted the applications, and one press admits each of them.
    phone = hill.of(LEA, "Long Valley")
    open_pending_item(phone)
    phone.get_by_role("button", name="Yes, Hill may decide with us").click()
    # Once one commune has joined, Lea hands the federation over. From now on she acts there as Hill's delegate.
    expect(phone.get_by_role("heading", name="You have set this up. Hand over to the communes now?")).to_be_visible()
    press_button(phone, "Hand over to them")
    expect(phone.locator("#turns [data-item]")).to_have_count(2)
    phone = hill.of(LEA, "Long Valley")
    open_pending_item(phone)
    phone.get_by_role("button", name="Yes, Dock may decide with us").click()
    wait_until_done(phone, "Yes, Dock may decide with us")
    phone.get_by_role("button", name="Yes, Elder may decide with us").click()
    wait_until_done(phone, "Yes, Elder may decide with us")
    # Both communes are asked about Elder. The delegates find that question among those of their own commune.
    dock.keeps(2)
    otto = dock.of(OTTO)
    agree_on_phone(otto)


def endorse_third_seat(hill: Commune, dock: Commune, elder: Commune, clock: Clock) -> None:
    """Let both communes agree to Elder's seat, so that it takes effect ten minutes later."""
    for group, people in ((hill, (MAX, UMA)), (dock, (NIA, TOM))):
        for who in people:
            endorse_on_phone(group.of(who), "Let Elder join Long Valley", "Elder gets a vote in Long Valley")
    hill.until(lambda: [one.endorsed for one in hill.asked("Long Valley")] == [2])
    clock.pass_by(590)
    with clock.hurrying():
        elder.keeps(2)


def test_three_communes_found_a_federation_and_adopt_a_proposal(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    moot = warm_moot
    with use_clock(moot.clock), contextlib.ExitStack() as stack:
        hill, dock, elder = (
            stack.enter_context(run_commune(tmp_path, moot, browser, name, *people))
            for name, people in {"Hill": (LEA, MAX, UMA), "Dock": (OTTO, NIA, TOM), "Elder": (KIM, JON, EVA)}.items()
        )
        begin_together(hill, dock, elder)
        endorse_third_seat(hill, dock, elder, moot.clock)
        # Each commune lets the federation decide on meadows.
        for group, who, other in ((hill, MAX, UMA), (dock, NIA, TOM), (elder, JON, EVA)):
            phone = group.of(who)
            follow_links(phone, "Us", "Who decides what")
            phone.get_by_label("Which subject?").fill("meadows")
            press_button(phone, "Ask the others")
            expect(phone.get_by_role("heading", name="Should we let Long Valley decide on “meadows”")).to_be_visible()
            says_yes(group, other, seen=True)
        # The first proposal: Otto writes it on his phone, and Lea agrees.
        otto = dock.of(OTTO, "Long Valley")
        follow_links(otto, "Who decides what")
        expect(otto.get_by_text("Handed over by Dock, Elder and Hill.")).to_be_visible()
        follow_links(otto, "Now")
        otto.get_by_role("link", name="New", exact=True).click()
        otto.get_by_role("link", name="Propose a text").last.click()
        otto.get_by_label("What should happen?").fill("A mower for all")
        otto.get_by_label("The text").fill("40 a month from each commune.")
        otto.get_by_label("Which subject is it about?").select_option("meadows")
        propose_text(otto)
        expect(otto.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
        lea = hill.of(LEA)
        open_pending_item(lea, "A mower for all")
        lea.get_by_role("button", name="Yes, I agree").click()
        # No person has to ask the communes: the counting computer does so.
        for group, people in ((hill, (MAX, UMA)), (dock, (NIA, TOM))):
            for who in people:
                endorse_on_phone(group.of(who), "A mower for all", "Subject: “meadows”.")
        # At the end of the week it applies everywhere, also to communes that did not answer.
        hill.until(lambda: [one.endorsed for one in hill.asked("Long Valley")] == [2])
        moot.clock.reach(max(one.deadline or 0 for one in hill.asked("Long Valley")))
        hill.until(lambda: not hill.asked("Long Valley"))
        eva = elder.of(EVA)
        expect(
            eva.get_by_text("here too. For: Dock and Hill. Did not answer in time: Elder.", exact=False)
        ).to_be_visible()
