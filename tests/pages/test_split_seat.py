"""A member repairs her commune's split seat in her browser."""

import pytest
from playwright.sync_api import expect

from node.api.messages.phrases import format_epoch_code
from tests.federation_ballots import FederationBallot
from tests.federations import VALLEY, decide
from tests.pages.halls import Phones, find_barriers, run_hall
from tests.restored_councils import back_up, build_resume, carry_all, replace_teller

pytestmark = pytest.mark.long


def test_one_press_agrees_to_the_whole_repair(browser, tmp_path, real_time_moot):
    valley = FederationBallot()
    mill = back_up(valley.child)
    recall = {"kind": "recall", "parent": valley.parent.council.id, "person": valley.ben.key}
    decide(valley.child, valley.people, recall)
    valley.bring()
    decide(mill, valley.people, {"kind": "office", "office": "cook", "members": [mill.council.id]})
    mill.move(valley.people[0], recall)

    with (
        run_hall(tmp_path / "home", others=[mill, valley.parent], warm=real_time_moot) as hall,
        Phones(browser, hall.url) as phones,
    ):
        cyd = phones.of(valley.cyd, council="Mill Lane")
        cyd.goto(hall.place(mill))
        expect(cyd.get_by_text("Mill Lane’s decisions do not count in The valley.")).to_be_visible()
        cyd.locator('main a[href$="/unheard"]').first.click()
        expect(cyd.get_by_text("no longer represents us in The valley")).to_be_visible()
        assert find_barriers(cyd) == []
        cyd.get_by_role("button", name="Yes").click()
        expect(cyd.get_by_text("Now it is up to the others.")).to_be_visible()
        expect(cyd.get_by_role("listitem").filter(has_text="Go on without")).to_contain_text("1 of us agrees.")


def test_delegates_tell_the_new_teller_from_an_impostor_by_its_code(browser, tmp_path, real_time_moot):
    valley = FederationBallot()
    mill, impostor = back_up(valley.child), back_up(valley.child)
    valley.instruct(split=[[1, 1, "no"]])
    for world, teller in ((mill, "shed"), (impostor, "den")):
        replace_teller(world, valley.people, teller)
        decide(world, valley.people, build_resume(valley.parent, valley.seat))
        carry_all(valley.parent, world, valley.seat)
    code = format_epoch_code(mill.council.head.digest)

    with (
        run_hall(tmp_path / "home", others=[valley.parent], warm=real_time_moot) as hall,
        Phones(browser, hall.url) as phones,
    ):
        page = phones.of(VALLEY[1], council="Mill Lane")
        page.goto(hall.place(valley.parent))
        page.locator('main a[href$="/unheard"]').first.click()
        expect(page.get_by_role("button", name="Yes")).to_have_count(2)
        assert find_barriers(page) == []
        page.get_by_role("group", name=code).get_by_role("button", name="Yes").click()
        expect(page.get_by_role("heading", level=1)).to_contain_text(code)
