"""Hill, a care co-op of eight on a real node, its members' phones, and the commune with which it can federate."""

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from node.api.schemas import CouncilLine
from node.api.schemas.ballots import BallotAnswer
from protocol.council.charter import NEWEST_RULES
from tests.pages.halls import put_phone_away, wait_until_done, wait_until_idle
from tests.pages.valleys import (
    EVA,
    IDA,
    JON,
    KIM,
    LEA,
    MAX,
    NIA,
    OTTO,
    SAM,
    UMA,
    Commune,
    agree_on_phone,
    found_commune,
    found_on_phone,
    press_button,
    propose_joining,
    run_hall,
    says_yes,
)
from tests.support.councils.small_councils import Person, World
from tests.support.harness.clocks import Clock, use_clock
from tests.warm_moot import PreloadedMoot

WORKERS, USERS, FUNDERS = (LEA, MAX), (UMA, KIM, JON, EVA, IDA), (SAM,)
MEMBERS = (*WORKERS, *USERS, *FUNDERS)
MAJORITY, TWO_THIRDS = MEMBERS[:5], MEMBERS[:6]
DOCKERS = (OTTO, NIA)
CHARTER = {"rules": [NEWEST_RULES], "durations": {"notice": 0, "discussion": 0, "grace": 1}}


@dataclass
class CoOp:
    """The co-op Hill, which Lea founded. After `federate`, she and Otto of Dock are delegates in Valley."""

    world: World
    hill: Commune
    clock: Clock
    start: Callable[[World], Commune]
    """Starts the node of another commune, which runs until the test ends."""
    dock: Commune | None = None
    _phones: dict[str, Page] = field(default_factory=dict)
    _in_hand: Page | None = None

    def get_commune(self, who: Person) -> Commune:
        return self.dock if who in DOCKERS else self.hill

    def find_council(self, name: str, who: Person = LEA) -> str:
        """Return the id of a council that the node of `who` holds."""
        councils = self.get_commune(who).hall.client.get("/v1/councils", list[CouncilLine])
        return next(one.council for one in councils if one.name == name)

    def open(self, who: Person, path: str = "", council: str = "") -> Page:
        """Open a page on a member's phone, and hide the phone before it, which would load every change.

        path: a whole address, or one below the council's, such as `/till`. By default, "Now".
        council: a council's name; by default, her commune.
        """
        commune = self.get_commune(who)
        if who.name not in self._phones:
            self._phones[who.name] = commune.of(who)
        phone = self._phones[who.name]
        if self._in_hand not in (None, phone):
            wait_until_idle(self._in_hand)
            put_phone_away(self._in_hand)
        self._in_hand = phone
        phone.set_viewport_size({"width": 360, "height": 740})
        if "://" not in path:
            path = f"{commune.phones.url}/c/{self.find_council(council or commune.name, who)}{path}"
        phone.goto(path.partition("#")[0])
        return phone

    def agree(self, phone: Page, people: Sequence[Person] = MAJORITY[1:]) -> Page:
        """Let `people` agree to the motion or proposal that `phone` opens, and wait for the decision.

        Return the last one's phone. By default, they make a majority together with Lea.
        """
        phone.wait_for_url(re.compile("/[mp]/"))
        address, commune = phone.url, self.get_commune(people[0])
        council = "/v1/councils/" + re.search(r"/c/(\w+)", address)[1]
        epoch = commune.hall.ask("GET", council)["epoch"]
        label = "I agree" if "/m/" in address else "Yes, I agree"
        for who in people:
            phone = self.open(who, self.get_commune(who).phones.url + address[address.index("/c/") :])
            press_button(phone, label)
            wait_until_done(phone, label)
        commune.until(lambda: commune.hall.ask("GET", council)["epoch"] > epoch)
        return phone

    def count(self, phone: Page) -> BallotAnswer:
        """Let time pass until the ballot of Hill that `phone` shows is counted, and return it."""
        path = "/v1/councils/{}/ballots/{}".format(*re.findall(r"bafyrei\w+", phone.url))

        def get_ballot() -> BallotAnswer:
            return self.hill.hall.client.get(path, BallotAnswer)

        self.hill.until(lambda: get_ballot().state != "waiting")
        if not get_ballot().is_final:
            self.clock.reach(get_ballot().deadline)
        self.clock.wait_for(lambda: get_ballot().is_final or None)
        return get_ballot()

    def federate(self) -> Commune:
        """Found Valley with Dock on the phones, unless it exists. Hill's node counts for it. Return Dock."""
        if self.dock is None:
            self.dock = self.start(found_commune("Dock", *DOCKERS, **CHARTER))
            lea, invitation = found_on_phone(self.hill)
            start = lea.url
            for who in TWO_THIRDS[1:]:
                agree_on_phone(self.open(who), seen=True, about="Valley")
            propose_joining(self.dock, invitation)
            says_yes(self.dock, NIA, seen=True)
            expect(self.open(LEA, start).get_by_text("2 communes join")).to_be_visible()
            press_button(lea, "Start with these communes")
            expect(lea.get_by_role("heading", name="We now decide in Valley too.")).to_be_visible()
            self.dock.keeps(2)
        return self.dock


@pytest.fixture
def co_op(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[CoOp]:
    with use_clock(warm_moot.clock), ExitStack() as stack:

        def start(world: World) -> Commune:
            commune = stack.enter_context(run_hall(tmp_path, warm_moot, browser, world))
            commune.phones.copies = 0
            return commune

        world = found_commune("Hill", *MEMBERS, **CHARTER)
        yield CoOp(world, start(world), warm_moot.clock, start)
