"""Owners in their browsers: equal motions, several applicants, and new keys for the owner of most shares."""

import time
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, admit_member, find_barriers, request_to_join, run_hall
from tests.pages.valleys import press_button
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by
from tests.vectors.council_histories import decide
from tests.vectors.share_rules import build_owners_charter, build_rekey, build_shares
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
ANA, BO, CLEO, DAN, EVA = PEOPLE = [Person(name, 1) for name in ("Ana", "Bo", "Cleo", "Dan", "Eva")]


@covered_by(
    "tests/unit/web/pages/test_twins.py::test_twins_are_shown_and_withdrawn_as_one_motion",
    "tests/unit/web/pages/test_twins.py::test_several_applicants_are_answered_together",
    "tests/unit/web/pages/test_twins.py::test_pages_say_when_shares_are_missing",
    "tests/life/test_last_assents.py::test_now_and_the_page_ask_until_he_answers_once",
    "tests/pages/test_shown_texts.py::test_withdrawal_is_of_the_own_agreement_to_what_is_shown",
    "tests/pages/test_founding_group.py::test_a_founding_group_is_admitted_with_one_press",
)
def test_owners_decide_with_twins_and_shares(browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot) -> None:
    charter = build_owners_charter("Oak House", NEWEST_RULES)
    world = World(ANA, charter, clock=time.time_ns() // 1_000_000 - 3_600_000, named=True)
    for number, who in enumerate(PEOPLE[1:], 1):
        admit_member(world, who, PEOPLE[:number])
    cook = {"kind": "office", "office": "Cook", "members": [world.council.id]}
    world.move(BO, cook)
    twin = world.say(CLEO, "motion.move", {"effect": cook, "reason": 0}, texts=("Her soup is good.",))
    world.say(CLEO, "motion.withdraw", {"assent": twin}, (twin,))
    text = world.proposal(BO)
    adoption = world.move(BO, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    assent = world.assent(CLEO, adoption)
    world.say(CLEO, "motion.withdraw", {"assent": assent}, (assent,))
    decide(world, PEOPLE, build_shares(world, (ANA, 600)))
    world.epoch()  # Within one epoch, the ids would decide which of her answers stands.
    world.clock -= 120_000
    for motion in (twin, adoption):  # Older agreements arrive from a copy of her key that was offline.
        world.assent(CLEO, motion, deps=(motion,))
    world.clock += 120_000
    rekey = decide(world, PEOPLE[1:], build_rekey(world, ANA, 2))
    for name in ("Finn", "Gül"):
        request_to_join(world, Person(name, 1))

    with run_hall(tmp_path / "home", others=[world], warm=real_time_moot) as hall, Phones(browser, hall.url) as phones:
        cleo, place = phones.of(CLEO, council="Oak House"), hall.place(world)
        for page, id, answer in (("p", text, "Withdraw my agreement"), ("m", twin, "I still agree")):
            cleo.goto(f"{place}/{page}/{format_operation_id(id)}")
            expect(cleo.locator("#last-answer")).to_contain_text("For now, your agreement counts.")
            if page == "m":
                assert find_barriers(cleo) == []
            press_button(cleo, answer)
            expect(cleo.locator("#last-answer")).to_have_count(0)
        expect(cleo.get_by_text("Bo and Cleo asked for the same thing, and are counted together.")).to_be_visible()
        press_button(cleo, "Withdraw my agreement")
        expect(cleo.get_by_text("1 agrees.")).to_be_visible()
        press_button(cleo, "I agree")
        expect(cleo.get_by_text("2 agree.")).to_be_visible()

        cleo.goto(f"{place}/us")
        press_button(cleo, "Say yes to them all")
        expect(cleo.get_by_text("Agreed so far: 1 of 3 needed.")).to_have_count(2)

        cleo.goto(f"{place}/m/{format_operation_id(rekey)}")
        expect(cleo.get_by_text("This needs more shares, or a vote.")).to_be_visible()
        press_button(cleo, "Put it to a vote")
        expect(cleo.get_by_role("radio", name="Yes")).to_be_visible()
