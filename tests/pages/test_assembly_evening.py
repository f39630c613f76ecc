"""A general assembly of 16 or 40 people: 12 items, 5 proxies, 3 printed letters and a power cut,
in 90 minutes of its clock.
"""

import re
import signal
from collections.abc import Sequence
from itertools import product
from pathlib import Path
from typing import Any

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.engine.tellers.presence import REDIAL_MS
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot_protocol.council.assembly.assembly_file import read_assembly_file, verify_assembly
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import SETTINGS, find_barriers, hide_pages, put_phone_away, wait_until_idle
from tests.pages.valleys import Commune, follow_links, press_button, run_commune
from tests.support.councils.small_councils import Person
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

ANA, BEN, CLEO, DOV, EVA, FINN, *_ = PEOPLE = [
    Person(name)
    for name in [
        "Ana",
        "Ben",
        "Cleo",
        "Dov",
        "Eva",
        "Finn",
        "Gul",
        "Hana",
        "Ivo",
        "Jun",
        "Kim",
        "Lea",
        "Mio",
        "Nia",
        "Oto",
        "Pia",
        "Quin",
        "Rosa",
        "Sam",
        "Tom",
        "Uma",
        "Vic",
        "Wim",
        "Yara",
        "Zoe",
        "Abel",
        "Bea",
        "Cem",
        "Dua",
        "Emil",
        "Fay",
        "Gus",
        "Hugo",
        "Ines",
        "Joy",
        "Karl",
        "Luz",
        "Max",
        "Nora",
        "Olga",
    ]
]
ON_PAPER = PEOPLE[-3:]
REPRESENTED = PEOPLE[-8:-3]
ITEMS = [
    "Minutes of last year", "Accounts for 2026", "Discharge of the board", "New statutes", "A new roof", "Heat pumps",
    "Higher rents", "A shared car", "Quiet after ten", "Open the garden", "A room for guests", "Elect the board",
]  # fmt: skip
MINUTE, EVENING = 60_000, 90 * 60_000
PASTE = """(text) => {
  const event = new ClipboardEvent("paste", { clipboardData: new DataTransfer(), cancelable: true });
  event.clipboardData.setData("text/plain", text);
  document.activeElement.dispatchEvent(event);
}"""


class PhoneAssembly:
    """The participants of the assembly.

    Browsers for all 40 people would take too long, so most of them submit their operations directly.
    """

    def __init__(self, house: Commune, moot: PreloadedMoot, address: str) -> None:
        self.house, self.moot, self.address = house, moot, address
        client = house.hall.client
        self.council = client.get("/v1/councils", list)[0]["council"]
        roll = client.get(f"/v1/councils/{self.council}/roll", list[MemberAnswer])
        self.members = {one.name: parse_operation_id(one.membership) for one in roll}
        self.call = address.rpartition("/")[2]

    def of(self, who: Person) -> Page:
        return self.house.open(who, f"/assembly/{self.call}")

    def say(self, who: Person, kind: str, body: dict[str, Any], *needs: str) -> None:
        self.house.hall.say(who, parse_operation_id(self.council), kind, body, needs=needs)

    def running(self) -> list[BallotLine]:
        ballots = self.house.hall.client.get(f"/v1/councils/{self.council}/ballots", list[BallotLine])
        return [one for one in ballots if one.state == "open"]

    def open(self, chair: Page, *items: int) -> list[BallotLine]:
        """Open the votes on some items, as the chair does; return them once people can vote."""
        for item in items:
            chair.get_by_role("checkbox", name=f"{item + 1}. {ITEMS[item]}").check()
        if ITEMS[items[0]].startswith("Elect"):
            for who in (DOV, EVA, FINN):
                chair.get_by_role("group", name="Who can be elected?").get_by_label(who.name).check()
            chair.get_by_label("How many of them are elected?").fill("2")
        chair.get_by_role("button", name=re.compile("^Open item")).click()
        self.house.until(lambda: len(self.running()) == len(items))
        return self.running()

    def answer(self, votes: Sequence[BallotLine], people: Sequence[Person], choice: Any) -> None:
        phones = (phone for phone, _ in self.house.phones.pocket.phones.values() if not phone.is_closed())
        with hide_pages(*phones):
            for vote, who in product(votes, people):
                body = {"ballot": parse_operation_id(vote.ballot), "revision": 0, "choice": choice}
                self.say(who, "ballot.cast", body, vote.ballot)

    def end(self, votes: Sequence[BallotLine]) -> None:
        """Let time pass until these votes are counted."""
        deadline = max(vote.deadline for vote in votes)
        self.moot.clock.reach(deadline)
        client, counted = self.house.hall.client, {vote.ballot for vote in votes}

        def is_over() -> bool:
            ballots = client.get(f"/v1/councils/{self.council}/ballots", list[BallotLine])
            for one in ballots:
                if one.ballot in counted and not one.is_final and one.deadline > deadline:
                    self.moot.clock.reach(one.deadline + REDIAL_MS)  # After a restart, the teller listens this long.
            return {one.ballot for one in ballots if one.is_final} >= counted

        with self.moot.clock.hurrying():
            self.house.until(is_over)


def paste_agenda(ana: Page, items: Sequence[str]) -> None:
    """Type the first item into the form for a new assembly, and paste the others."""
    # Enter leads to the next line and sends nothing, and a pasted list becomes one item for each line.
    ana.get_by_label("Item 1", exact=True).fill(items[0])
    ana.keyboard.press("Enter")
    ana.evaluate(PASTE, "\r\n\n".join(f"{number}. {item}" for number, item in enumerate(items[1:], 1)))
    expect(ana.get_by_role("button", name="Put them back")).to_be_visible()
    assert [field.input_value() for field in ana.locator(".agenda input:visible").all()] == [*items, ""]


def call_assembly(house: Commune) -> tuple[str, int]:
    """Call the assembly as Ana; return the address of its page and its start time in ms."""
    ana = house.of(ANA)
    follow_links(ana, "Us", "Meetings and assemblies", "New assembly")
    wait_until_idle(ana)
    paste_agenda(ana, ITEMS)
    ana.get_by_text("More: chairs, majorities").click()
    ana.locator("#how4").select_option("special")
    ana.locator("#about12").select_option("election")
    ana.locator("#office12").fill("board")
    begins = int(ana.locator("#day").input_value()) + int(ana.locator("#hour").input_value())
    press_button(ana, "Call the assembly")
    expect(ana.get_by_text("The server had the invitation on")).to_be_visible()
    expect(ana.locator(".points > li", has_text="3 of 4 votes")).to_contain_text(ITEMS[3])
    assert find_barriers(ana) == []
    put_phone_away(ana)
    return ana.url, begins


def print_letters(house: Commune, address: str) -> dict[str, str]:
    """Print the letters of the people whom Cleo helps; return the code of each."""
    cleo = house.of(CLEO)
    for who in ON_PAPER:
        cleo.goto(f"{address.partition('/assembly/')[0]}/paper")
        cleo.get_by_text("Someone with 24 recovery words").click()
        cleo.get_by_label("Their 24 recovery words").fill(seed_to_words(who.seed))
        cleo.get_by_label("A 4-digit PIN that only they know").first.fill("1618")
        press_button(cleo, "Help them vote")
        expect(cleo.get_by_role("heading", name=f"{who.name} votes on paper.")).to_be_visible()
    cleo.goto(f"{address}/letters")
    expect(cleo.get_by_role("checkbox", name=ON_PAPER[0].name)).to_be_checked()
    press_button(cleo, "Show the letters")
    expect(cleo.get_by_role("heading", name="3 letters")).to_be_visible()
    expect(cleo.get_by_text("get their code by typing their PIN")).to_be_visible()
    for slip in cleo.locator(".slip").all():
        slip.get_by_label("reads this and types their PIN.").fill("1618")
        slip.get_by_role("button", name="Show the code").click()
        expect(slip.locator(".digits")).to_have_text(re.compile(r"^(\d{4} ){3}\d{4}$"))
    assert find_barriers(cleo) == []
    codes = cleo.locator(".digits").all_text_contents()
    cleo.close()
    return {who.name: code for who, code in zip(ON_PAPER, codes, strict=True)}


def cut_power(evening: PhoneAssembly) -> None:
    """Switch the hall's computer off without warning, and on again five minutes later."""
    hall, port = evening.house.hall, evening.house.phones.url.rpartition(":")[2]
    hall.end(signal.SIGKILL)
    evening.moot.clock.pass_by(300)
    (hall.home / "settings.toml").write_text(SETTINGS.replace("hall_port = 0", f"hall_port = {port}"))
    hall.on()
    # Ana's computer has a copy but is off. Without this confirmation, the teller would wait ten minutes for it.
    hall.ask("POST", f"/v1/councils/{evening.council}/teller", b"{}")


@pytest.mark.parametrize("size", [16, 40])
@covered_by(
    "tests/unit/features/test_assembly_pages.py::test_an_assembly_goes_from_the_invitation_to_the_minutes",
    "tests/unit/features/test_assembly_pages.py::test_a_proxy_answers_for_others_unless_they_vote_themselves",
    "tests/unit/features/test_assembly_pages.py::test_letters_have_a_proxy_slip_but_no_code_from_the_hall",
    "tests/unit/features/test_assembly_pages.py::test_items_that_were_open_together_show_their_results_together",
    "tests/unit/web/test_pasted_lists.py::test_an_agenda_loses_the_numbering_of_its_items_and_sub_items",
    "tests/unit/features/test_assembly_rounds.py::test_run_off_needs_most_of_the_first_turnout_and_is_in_the_minutes",
    "tests/unit/features/test_assembly_rounds.py::test_secret_election_counts_ticks_and_a_barred_member_gets_no_secret_paper",
    "tests/pages/test_voted_texts.py::test_chair_chooses_the_version_and_voters_see_how_it_differs",
    "tests/pages/test_letter_keys.py::test_helper_gets_no_key_of_the_voter_without_the_pin",
    "tests/unit/features/test_assembly_pages.py::test_twelve_items_are_decided_within_ninety_minutes",
)
def test_assembly_ends_in_time(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot, size: int) -> None:
    absent = [*REPRESENTED, *ON_PAPER]
    present = PEOPLE[: size - len(absent)]
    moot = warm_moot
    charter = {
        "rules": [NEWEST_RULES, ASSEMBLY_RULES],
        "assembly": build_assembly_rules(SUGGESTED_RULES["coop-de"]),
        "size": {"min": 1, "max": 50, "reason": "a test"},
        "thresholds": {"admission": ["at_least", 1, 50]},
        "durations": {"notice": 0, "discussion": 0, "grace": 1},
    }
    with (
        use_clock(moot.clock),
        run_commune(tmp_path, moot, browser, "Mill House", *present, *absent, **charter) as house,
    ):
        house.phones.copies = 0
        address, begins = call_assembly(house)
        codes = print_letters(house, address)
        evening = PhoneAssembly(house, moot, address)
        olga = evening.of(REPRESENTED[0])
        follow_links(olga, "Who votes for you?")
        olga.get_by_role("radio", name=BEN.name, exact=True).check()
        press_button(olga, "Confirm")
        expect(olga.get_by_text("Ben votes for you.")).to_be_visible()
        olga.close()
        for who, to in zip(REPRESENTED[1:], (BEN, DOV, DOV, EVA), strict=True):
            body = {"call": parse_operation_id(evening.call), "to": evening.members[to.name], "revision": 0}
            evening.say(who, "proxy.give", body, evening.call)

        moot.clock.reach(begins)
        chair = evening.of(ANA)
        chair.get_by_role("link", name="Enter a proxy from paper").click()
        for who in ON_PAPER:
            chair.get_by_label("Who signed the letter?").select_option(label=who.name)
            chair.get_by_label("Who votes for them?").select_option(label=(FINN if who is ON_PAPER[0] else CLEO).name)
            chair.get_by_label("The code on the letter").fill(codes[who.name])
            press_button(chair, "Enter it")
            expect(chair.locator("#entered")).to_contain_text(f"votes for {who.name}.")
            wait_until_idle(chair)  # the form is emptied once everything is sent
        assert find_barriers(chair) == []
        chair.goto(address)
        wall = house.of(EVA)
        wall.set_viewport_size({"width": 1280, "height": 720})
        wall.goto(f"{address}/wall")

        ben = evening.of(BEN)
        rest = [who for who in present if who is not BEN]
        in_favour = len(rest) * 2 // 3  # a majority, but not the three quarters that item 4 needs
        votes = evening.open(chair, 0)
        expect(wall.get_by_role("heading", name=ITEMS[0])).to_be_visible()
        # Ben answers for himself and for two others with one press.
        for group in ("Your answer", REPRESENTED[0].name, REPRESENTED[1].name):
            ben.get_by_role("group", name=group).get_by_role("radio", name="Yes").check()
        press_button(ben, "Vote")
        expect(ben.get_by_text(f"3 of {size} voted.")).to_be_visible()
        expect(wall.get_by_text(f"3 of {size} have answered.")).to_be_visible()
        assert [find_barriers(one) for one in (ben, wall, chair)] == [[], [], []]
        evening.answer(votes, rest, "yes")
        evening.end(votes)
        expect(wall.get_by_text("Approved.")).to_be_visible()
        wall.close()

        for items in ((1, 2), (3,), (4, 5, 6)):
            wait_until_idle(chair)
            votes = evening.open(chair, *items)
            # Ben ticks an answer and never sends it. The next vote appears all the same.
            ben.get_by_role("region", name=ITEMS[items[-1]]).get_by_role("radio", name="No").first.check()
            expect(ben.locator("[data-fate=sent], [data-fate=confirmed]")).to_have_count(0)
            evening.answer(votes, rest[:in_favour], "yes")
            evening.answer(votes, rest[in_favour:], "no")
            if items == (3,):
                cut_power(evening)
            evening.end(votes)
        chair.goto(address)
        ben.close()
        for items in ((7, 8, 9, 10), (11,)):
            wait_until_idle(chair)
            votes = evening.open(chair, *items)
            evening.answer(votes, rest, [[0], [3], [1, 2]] if items == (11,) else "no")
            evening.end(votes)
        assert moot.clock.wall() // 1_000_000 - begins < EVENING

        ben = house.open(BEN, f"/assembly/{evening.call}/minutes")
        expect(ben.get_by_role("heading", name="12. Elect the board")).to_be_visible()
        expect(ben.locator("#item1")).to_contain_text("2 of them through someone else.")
        assert ben.get_by_text("There was no vote on this item.").count() == 0
        with ben.expect_download() as proof:
            ben.get_by_role("link", name="Save the proof").click()
        result = verify_assembly(read_assembly_file(proof.value.path().read_bytes()))
        assert (len(result.votes), result.problems) == (12, ())
