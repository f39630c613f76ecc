"""An assembly with an election and a secret run-off, from the invitation to the proof."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.views.schemas import CouncilAnswer
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SECRET_RULES
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import find_barriers, hide_pages, wait_until_idle
from tests.pages.test_assembly_evening import ANA, BEN, CLEO, DOV, EVA, PhoneAssembly
from tests.pages.valleys import Commune, follow_links, press_button, run_commune
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]


def appoint_board(house: Commune, moot: PreloadedMoot) -> None:
    """Give the role "board" to Ana and Ben, by agreement."""
    us = PhoneAssembly(house, moot, "")
    effect = {"kind": "office", "office": "board", "members": [us.members["Ana"], us.members["Ben"]]}
    motion = house.hall.say(ANA, parse_operation_id(us.council), "motion.move", {"effect": effect})
    for who in (BEN, CLEO):
        us.say(who, "motion.assent", {"motion": motion}, format_operation_id(motion))
    with moot.clock.hurrying():
        house.until(lambda: bool(house.hall.client.get(f"/v1/councils/{us.council}", CouncilAnswer).offices))


def call_assembly(ana: Page) -> int:
    """Send the invitation, and return when the assembly begins."""
    ana.goto(f"{ana.url}/assembly/new")
    discharge, election = ana.get_by_role("group", name="Discharge"), ana.locator(".agenda > li").nth(1)
    ana.get_by_label("Place", exact=True).fill("In the mill")
    ana.get_by_label("Item 1", exact=True).fill("Discharge of the board")
    ana.get_by_text("More: chairs, majorities").click()
    discharge.get_by_text("Some people may not vote on this").click()
    for name in ("Ana", "Ben"):
        discharge.get_by_role("checkbox", name=name, exact=True).check()
    election.get_by_label("Item 2").fill("Two board members")
    election.get_by_label("What is decided?").select_option("election")
    election.get_by_label("Which role?").fill("Board")
    election.get_by_label("How many are elected?").fill("2")
    election.get_by_role("checkbox", name="Ben").check()
    ana.get_by_label("Item 3", exact=True).fill("Dues")
    ana.locator("#about3").select_option(index=2)
    assert find_barriers(ana) == []
    begins = int(ana.locator("#day").input_value()) + int(ana.locator("#hour").input_value())
    press_button(ana, "Call the assembly")
    expect(ana.get_by_text("The server had the invitation on")).to_be_visible()
    expect(ana.get_by_text("in place of Ben. If no one is elected, Ben stays.")).to_be_visible()
    expect(ana.get_by_text("Ana and Ben may not vote on this")).to_be_visible()
    return begins


def tick(phone: Page, name: str) -> None:
    """Tick one answer in an election, and send it."""
    phone.get_by_role("group", name="Your answer").get_by_label(name).check()
    phone.locator("form[data-act=answerItems] .send button").click()
    wait_until_idle(phone)


@covered_by(
    "tests/unit/features/test_assembly_rounds.py::test_run_off_needs_most_of_the_first_turnout_and_is_in_the_minutes",
    "tests/unit/features/test_assembly_rounds.py::test_secret_election_counts_ticks_and_a_barred_member_gets_no_secret_paper",
    "tests/unit/features/test_assembly_pages.py::test_a_proxy_answers_for_others_unless_they_vote_themselves",
    "tests/pages/test_voted_texts.py::test_chair_chooses_the_version_and_voters_see_how_it_differs",
)
def test_board_is_elected_in_two_rounds(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    charter = {
        "rules": [NEWEST_RULES, ASSEMBLY_RULES, SECRET_RULES],
        "assembly": build_assembly_rules(SUGGESTED_RULES["coop-de"]),
        "durations": {"notice": 0, "discussion": 0, "grace": 1},
    }
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Mill House", ANA, BEN, CLEO, DOV, EVA, **charter) as house,
    ):
        appoint_board(house, warm_moot)
        ana = house.of(ANA)
        council = parse_operation_id(PhoneAssembly(house, warm_moot, "").council)
        text = house.hall.say(BEN, council, "proposal.open", {"title": 0, "text": 1}, ["Dues", "50 euros each."])
        begins = call_assembly(ana)
        expect(ana.locator(f'.points a[href*="{format_operation_id(text)}"]').first).to_be_attached()
        evening = PhoneAssembly(house, warm_moot, ana.url)
        appointment = {"call": parse_operation_id(evening.call), "to": evening.members["Ana"], "revision": 0}
        evening.say(EVA, "proxy.give", appointment, evening.call)
        warm_moot.clock.reach(begins)
        own, evas = ana.get_by_role("group", name="Your answer"), ana.get_by_role("group", name="Eva’s answer")

        def open_vote(item: str, *candidates: str, is_secret: bool = False) -> None:
            ana.reload()
            ana.get_by_role("checkbox", name=item).check()
            for name in candidates:
                ana.get_by_role("group", name="Who can be elected?").get_by_label(name).check()
            ana.locator("[name=minutes]").select_option("10")
            ana.get_by_label("A secret vote").set_checked(is_secret)
            assert not is_secret or find_barriers(ana) == []
            ana.get_by_role("button", name=re.compile("^Open item")).click()
            expect(own).to_be_visible()
            wait_until_idle(ana)

        def count(voters: int, result: str) -> None:
            expect(ana.get_by_text(f"{voters} of 5 voted.")).to_be_visible()
            evening.end(evening.running())
            with warm_moot.clock.hurrying():
                expect(ana.locator("#agenda")).to_contain_text(result)

        open_vote("2. Two board members", "Ben", "Cleo", "Dov")
        evening.answer(evening.running(), [BEN, CLEO], [[1, 2], [3], [0]])
        evas.get_by_role("checkbox", name="None of them").check()
        assert find_barriers(ana) == []
        tick(ana, "Cleo")
        count(4, "One seat is still free. At least 3 people have to answer.")

        open_vote("2. Two board members", "Dov", is_secret=True)
        with hide_pages(ana):
            for who in (BEN, CLEO):  # A secret vote counts only if three people cast it.
                phone = evening.of(who)
                tick(phone, "Dov")
                expect(phone.get_by_text("Your answer was received.")).to_be_visible()
                phone.close()
        evas.get_by_role("checkbox", name="Abstain").check()
        tick(ana, "None of them")
        received = ana.locator("[data-fate=confirmed]:visible")
        expect(received).to_have_count(2)
        ana.context.set_offline(True)
        tick(ana, "Dov")
        unsent = ana.get_by_text("Your answer is not sent yet.").filter(visible=True)
        expect(unsent).to_have_count(1)
        ana.context.set_offline(False)
        expect(unsent).to_have_count(0)
        expect(received).to_have_count(2)
        count(4, "Dov is elected. Dov: 3 yes, 0 no. 1 abstention")

        follow_links(ana, "Minutes so far")
        assert find_barriers(ana) == []
        with ana.expect_download() as proof:
            ana.get_by_role("link", name="Save the proof").click()
        follow_links(ana, "Print, with lines to sign")
        expect(ana.locator("#item2")).to_contain_text("In this role after the election: Ana, Cleo and Dov.")
        assert find_barriers(ana) == []
        ana.goto(f"{house.phones.url}/check")
        ana.get_by_label("The file").set_input_files(proof.value.path())
        expect(ana.locator("#found")).to_contain_text(
            re.compile("The signatures are valid\\..*Round 2.*Elected: “Dov”")
        )
