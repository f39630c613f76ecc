"""Browser test: a committee is drawn by lot, grows, elects in secret, is overturned, and ends."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.council.charter import NEWEST_RULES, SECRET_RULES
from tests.pages.co_op.committees import ROLES, tick
from tests.pages.co_op.fixture import CHARTER, CoOp
from tests.pages.halls import find_barriers
from tests.pages.tabs import press_row
from tests.pages.valleys import KIM, LEA, MAX, found_commune, press_button, run_hall
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

PEOPLE, JURY = (KIM, MAX, LEA), "/committee?name=Jury"


def draw_and_enlarge(co_op: CoOp) -> None:
    lea = co_op.open(LEA, "/committee")
    lea.get_by_role("link", name="Draw them by lot").click()
    expect(lea.get_by_role("button", name="Start the draw")).to_be_enabled()
    lea.get_by_label("What are they called?").fill("Jury")
    lea.get_by_label("What they may decide").fill("Complaints.")
    press_button(lea, "Start the draw")
    expect(lea.get_by_text("tick more people than that")).to_be_visible()
    lea.get_by_label("How many are drawn?").fill("2")
    assert find_barriers(lea) == []
    press_button(lea, "Start the draw")
    lea.wait_for_url("**/b/*")
    drawn = co_op.count(lea).brief.elected
    assert find_barriers(co_op.open(LEA, lea.url)) == []
    lea.get_by_role("link", name="Propose them as a committee").click()
    expect(lea.locator(".chips label:has(:checked)")).to_have_text(sorted(drawn))
    press_button(lea, "Ask the others")
    co_op.agree(lea, [MAX], on_phone=False)

    press_row(co_op.open(LEA, JURY), "Change this committee")
    press_button(lea, "Ask the others")
    expect(lea.get_by_text("This would not change anything.")).to_be_visible()
    tick(lea, [who for who in PEOPLE if who.name not in drawn])
    press_button(lea, "Ask the others")
    co_op.agree(lea, [MAX], on_phone=False)


def elect_in_secret(co_op: CoOp) -> None:
    lea = co_op.open(LEA, "/new?committee=Jury&role=Chair")
    expect(lea.get_by_label("What do you want to know?")).to_have_value("Election: Chair")
    tick(lea, [KIM, MAX])
    lea.locator("[name=sees][value=secret]").check()
    expect(lea.locator("#will")).to_contain_text("If 3 or more take part", use_inner_text=True)
    press_button(lea, "Ask Jury")
    lea.wait_for_url("**/b/*")
    for who in PEOPLE:
        phone = co_op.open(who, lea.url)
        phone.get_by_role("checkbox", name=KIM.name).check()
        press_button(phone, "Vote")
        expect(phone.locator("#head")).to_have_attribute("data-stage", "ask voted")
    assert co_op.count(lea).secret
    expect(co_op.open(LEA, ROLES).get_by_text("Chair: Kim, chosen by Jury")).to_be_visible()


@covered_by(
    "tests/unit/cli/test_committees.py::test_council_can_overrule_change_and_dissolve_a_committee",
    "tests/unit/web/pages/test_committees.py::test_an_election_is_shown_with_the_remit_and_gives_no_office",
    "tests/unit/web/pages/test_committees.py::test_an_election_outlasts_a_new_remit_but_not_the_committee",
    "tests/pages/test_co_op_forms.py::test_groups_and_an_elected_board_are_proposed",
    "tests/pages/test_secret_votes.py::test_members_allow_and_hold_a_secret_vote",
)
@pytest.mark.long
@pytest.mark.slow
def test_a_drawn_committee_elects_in_secret_and_ends(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    world = found_commune("Hill", LEA, MAX, KIM, **{**CHARTER, "rules": [NEWEST_RULES, SECRET_RULES]})
    with use_clock(warm_moot.clock), run_hall(tmp_path, warm_moot, browser, world) as hill:
        hill.phones.copies = 0
        co_op = CoOp(world, hill, warm_moot.clock, start=None)
        draw_and_enlarge(co_op)
        elect_in_secret(co_op)
        lea = co_op.open(LEA, JURY)
        for row, button, outcome in (
            ("Do you disagree?", "Ask the others", "This was overturned by all of us."),
            ("End this committee", "Propose to end it", "This committee no longer exists."),
        ):
            lea.get_by_text(row).click()
            assert find_barriers(lea) == []
            press_button(lea, button)
            co_op.agree(lea, [MAX], on_phone=False)
            expect(co_op.open(LEA, JURY).get_by_text(outcome)).to_be_visible()
            expect(lea.locator("#elected li")).to_have_count(0)
