"""Members in their browsers replace a teller that is online and signs an epoch meanwhile."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import ADA, BEN, CLEO, Phones, find_barriers, run_adas_node, run_hall
from tests.pages.shortcuts import open_phone

pytestmark = pytest.mark.long


def test_members_sign_and_follow_an_overtaken_offer(browser, tmp_path):
    with (
        run_hall(tmp_path / "hall") as hall,
        run_adas_node(tmp_path / "ada", hall) as own,
        Phones(browser, own.url) as phones,
    ):
        ada = open_phone(phones, ADA, f"{own.path}/computers")
        expect(ada.get_by_text("It is on.")).to_be_visible()
        ada.reload()
        ada.get_by_text("Is it on, but nothing takes effect?").click()
        ada.get_by_role("button", name="Sign to use this computer").click()
        expect(ada.get_by_text("Signatures: 1 of the 2 needed.")).to_be_visible()

        hall.node.say(CLEO, hall.world.council.id, "member.absent", {})
        expect(ada.get_by_text("Cleo is away")).to_be_visible()
        ada.get_by_role("button", name="Add my signature").click()
        expect(ada.get_by_text("Now it is up to the others.")).to_be_visible()
        phones.aside(ada)
        ben = open_phone(phones, BEN, f"{own.path}/computers")
        ben.get_by_role("button", name="Add my signature").click()
        follow = ben.get_by_role("button", name="Go back, and make the change")
        expect(follow).to_be_enabled()
        assert find_barriers(ben) == []
        follow.click()
        expect(ben.get_by_text("The server", exact=True)).to_be_visible()
        expect(follow).to_have_count(0)
