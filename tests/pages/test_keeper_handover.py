"""Test: the administrator leaves, and another member takes over the council's computer using only the pages."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import Phones, find_barriers, wait_until_done
from tests.pages.tabs import open_settings, open_tab
from tests.pages.test_restored_backup import ask_to_join, create_invitation, leave_council
from tests.support.councils.small_councils import Person
from tests.support.pages.local_browser import run_empty_node
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
ANA = Person("Ana")


def test_another_member_becomes_the_administrator(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    with (
        run_empty_node(tmp_path / "hall", warm=real_time_moot) as (_, here),
        Phones(browser, f"http://localhost:{here.port}", copies=0) as phones,
    ):
        assert here.begins(ANA, people=3).status == 200
        ana = phones.of(ANA, council="Mill Street")
        digits = create_invitation(ana, phones.url, 2)
        ben, _ = ask_to_join(phones, digits, "Ben")
        cleo, _ = ask_to_join(phones, digits, "Cleo")
        cleo.close()
        open_tab(ana, "Us")
        ana.get_by_role("button", name="Let them all in").click()
        expect(ana.locator(".people li")).to_have_count(3)

        open_settings(ana)
        ana.get_by_role("link", name="Leave Mill Street").click()
        expect(ana.get_by_text("You run a computer that counts for us.")).to_be_visible()
        ana.get_by_role("link", name="Choose another computer first").click()
        expect(ana.get_by_text("The server", exact=True)).to_be_visible()
        leave_council(ana, seed_to_words(ANA.seed))

        ben.goto(phones.url)
        expect(ben.get_by_text("The computer that Ana ran still counts for us")).to_be_visible()
        assert find_barriers(ben) == []
        ben.get_by_role("button", name="I’ll take charge").click()
        wait_until_done(ben, "I’ll take charge")
        ben.goto(phones.url)
        expect(ben.get_by_text("ran still counts")).to_have_count(0)
