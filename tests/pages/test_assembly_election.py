"""An assembly with a discharge, an election and a run-off, from the invitation to the printed minutes."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from node.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from node.views.schemas import CouncilAnswer
from protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SECRET_RULES
from protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import find_barriers, put_phone_away, wait_until_idle
from tests.pages.test_assembly_evening import ANA, BEN, CLEO, DOV, EVA, PhoneAssembly
from tests.pages.valleys import Commune, follow_links, press_button, run_commune
from tests.support.assemblies.small_assemblies import DAY
from tests.support.harness.clocks import use_clock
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
    follow_links(ana, "Us", "Meetings and assemblies", "New assembly")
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
    return begins


def tick(phone: Page, name: str) -> None:
    """Tick one answer in an election, and send it."""
    phone.get_by_role("group", name="Your answer").get_by_label(name).check()
    phone.locator("form[data-act=answerItems] .send button").click()
    wait_until_idle(phone)


def test_board_is_discharged_and_elected_in_two_rounds(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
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
            ana.get_by_label("A secret vote").set_checked(is_secret)
            assert not is_secret or find_barriers(ana) == []
            ana.get_by_role("button", name=re.compile("^Open item")).click()
            expect(own).to_be_visible()
            wait_until_idle(ana)

        def send(result: str) -> None:
            press_button(ana, "Vote")
            expect(ana.get_by_text("5 of 5 voted.")).to_be_visible()
            evening.end(evening.running())
            with warm_moot.clock.hurrying():
                expect(ana.locator("#agenda")).to_contain_text(result)

        open_vote("1. Discharge")
        for who, choice in ((BEN, "abstain"), (CLEO, "yes"), (DOV, "yes")):
            evening.answer(evening.running(), [who], choice)
        for group in (own, evas):
            group.get_by_role("radio").check()  # the only one
        send("Approved. 2 yes, 0 no, 3 abstentions")

        open_vote("2. Two board members", "Ben", "Cleo", "Dov")
        evening.answer(evening.running(), [BEN], [[0], [3], [1, 2]])
        evening.answer(evening.running(), [CLEO, DOV], [[1, 2], [3], [0]])
        own.get_by_role("checkbox", name="Cleo").check()
        evas.get_by_role("checkbox", name="None of them").check()
        assert find_barriers(ana) == []
        send("One seat is still free. At least 4 people have to answer.")

        open_vote("2. Two board members", "Dov", is_secret=True)
        for who in (BEN, CLEO, DOV):
            phone = evening.of(who)
            tick(phone, "None of them" if who is DOV else "Dov")
            expect(phone.get_by_text("Your answer was received.")).to_be_visible()
            if who is not DOV:
                phone.close()
        phone.context.set_offline(True)
        tick(phone, "Dov")
        expect(phone.get_by_text("Your answer is not sent yet.")).to_be_visible()
        phone.context.set_offline(False)
        expect(phone.get_by_text("Your answer was received.")).to_be_visible()
        put_phone_away(phone)
        own.get_by_role("checkbox", name="Abstain").check()
        evas.get_by_role("checkbox", name="None of them").check()
        send("Dov is elected. Dov: 3 yes, 1 no. 1 abstention")

        phone.goto(f"{evening.address.partition('/assembly/')[0]}/p/{format_operation_id(text)}")
        expect(phone.get_by_text("decides on this text. You cannot agree to it here before")).to_be_visible()
        follow_links(ana, "Minutes so far")
        assert find_barriers(ana) == []
        with ana.expect_download() as proof:
            ana.get_by_role("link", name="Save the proof").click()
        follow_links(ana, "Print, with lines to sign")
        expect(ana.locator("#item2")).to_contain_text("In this role after the election: Ana, Cleo and Dov.")
        assert find_barriers(ana) == []
        ana.goto(f"{house.phones.url}/check")
        ana.get_by_label("The file").set_input_files(proof.value.path())
        expect(ana.locator("#found")).to_contain_text(re.compile("The signatures are valid\\..*Round 2.*Elected: Dov"))

        warm_moot.clock.reach(begins + 2 * DAY)
        phone = house.of(DOV)
        with warm_moot.clock.hurrying():
            phone.goto(f"{evening.address.partition('/assembly/')[0]}/p/{format_operation_id(text)}")
            expect(phone.get_by_role("button", name="Yes, I agree")).to_be_visible()
