"""A member repairs her commune's split seat in her browser."""

import pytest
from playwright.sync_api import expect

from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.views.messages.phrases import format_epoch_code
from tests.pages.halls import Phones, find_barriers, run_hall
from tests.pages.shortcuts import open_phone
from tests.support.councils.restored_councils import back_up, build_resume, carry_all, replace_teller
from tests.support.federations.federation_ballots import FederationBallot
from tests.support.federations.federations import VALLEY, decide, found_parent, found_test_commune, seat_council
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long


@covered_by(
    "tests/unit/views/pending/test_unheard_seats.py::test_one_press_each_repeats_a_lost_recall_and_instruction",
    "tests/pages/test_split_seat.py::test_delegates_tell_the_new_teller_from_an_impostor_by_its_code",
)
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
        cyd = open_phone(phones, valley.cyd, hall.place(mill))
        expect(cyd.get_by_text("Mill Lane’s decisions do not count in The valley.")).to_be_visible()
        cyd.locator('main a[href$="/unheard"]').first.click()
        expect(cyd.get_by_text("Decided: Recall")).to_be_visible()
        assert find_barriers(cyd) == []
        cyd.get_by_role("button", name="I agree").click()
        expect(cyd.get_by_text("Now it is up to the others.")).to_be_visible()
        expect(cyd.locator(".effect:has-text('Go on without') + p")).to_contain_text("1 of us agrees.")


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
        page = open_phone(phones, VALLEY[1], hall.place(valley.parent))
        page.locator('main a[href$="/unheard"]').first.click()
        expect(page.get_by_role("button", name="I agree")).to_have_count(2)
        assert find_barriers(page) == []
        page.get_by_role("group", name=code).get_by_role("button", name="I agree").click()
        expect(page.locator("#answer")).to_contain_text(code)


def test_rescued_commune_reports_by_a_file_and_takes_a_new_invitation(browser, tmp_path, real_time_moot):
    parent, (mill, people) = found_parent(), found_test_commune("mill")
    seat_council(parent, mill, people)
    replace_teller(mill, people, "hall")
    replace_teller(parent, VALLEY, "hall")  # `run_hall` always has these keys.
    invitation = CouncilAddress(parent.council.id, "The valley", ((VALLEY[0].key, ("/ip4/127.0.0.1/tcp/1",)),))

    with (
        run_hall(tmp_path / "mill", others=[mill], warm=real_time_moot) as hall,
        Phones(browser, hall.url, copies=0) as phones,
    ):
        page = open_phone(phones, people[0], f"{hall.place(mill)}/unheard")
        page.get_by_role("link", name="Paste a new invitation").click()
        page.get_by_label("Copy the whole text").fill(invitation.text())
        page.get_by_role("button", name="Read it").click()
        page.get_by_role("button", name="Use these addresses").click()
        expect(page.get_by_text("The valley has to accept")).to_be_visible()  # Only the invitation has that name.
        page.get_by_text("No connection between the servers?").click()
        assert find_barriers(page) == []
        with page.expect_download() as download:
            page.get_by_role("link", name="Download it").click()
        download.value.save_as(tmp_path / "mill.seat")

    with (
        run_hall(tmp_path / "valley", others=[parent], warm=real_time_moot) as hall,
        Phones(browser, hall.url, copies=0) as phones,
    ):
        page = open_phone(phones, VALLEY[1], f"{hall.place(parent)}/communes")
        page.get_by_text("Someone has brought an application as a file").click()
        page.get_by_label("The file from their server").set_input_files(tmp_path / "mill.seat")
        page.get_by_role("button", name="Read it").click()
        expect(page.get_by_text(format_epoch_code(mill.council.head.digest))).to_be_visible()
