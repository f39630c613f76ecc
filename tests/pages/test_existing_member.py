"""Tests: a member who uses a phone adds a laptop on its first page."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import find_barriers
from tests.pages.test_first_council import ANA, open_browsers
from tests.support.councils.small_councils import Person
from tests.support.files.recovery_words import reveals_key
from tests.support.pages.local_browser import Browser as Here
from tests.support.pages.stored_words import check_press_waits_for_paper
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long


def test_a_member_adds_and_offers_her_laptop_without_sending_her_words(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    with (
        open_browsers(browser, tmp_path / "hall", real_time_moot) as hall,
        open_browsers(browser, tmp_path / "laptop", real_time_moot) as own,
    ):
        assert Here(int(hall.url.rpartition(":")[2])).begins(ANA).status == 200
        phone, laptop, requests = hall.of(ANA, council="Mill Street"), own.new(), []
        laptop.on("request", lambda request: requests.append(request))
        laptop.goto(own.url)
        laptop.get_by_role("link", name="Join or restore").click()
        laptop.get_by_text("I am already a member").click()
        laptop.get_by_label("The web address").fill(hall.url)
        laptop.get_by_label("Your 24 recovery words").fill(seed_to_words(ANA.seed))
        check_press_waits_for_paper(laptop, "Add this computer")
        for address, who, sentence in (
            ("ftp://localhost", ANA, "Type the address as your phone shows it"),
            (hall.url, Person("Eve"), "No member at that address"),
            (phone.url, ANA, "Now confirm this computer on your phone"),
        ):
            laptop.get_by_label("The web address").fill(address)
            laptop.get_by_label("Your 24 recovery words").fill(seed_to_words(who.seed))
            laptop.get_by_role("button", name="Add this computer").click()
            expect(laptop.get_by_text(sentence)).to_be_visible()
        assert find_barriers(laptop) == []
        expect(phone.get_by_role("heading", name="There is a new computer in your name.")).to_be_visible()
        phone.get_by_role("button", name="Yes, confirm it").click()
        expect(laptop.get_by_role("navigation", name="Mill Street")).to_be_visible()
        assert not reveals_key(b"".join(one.url.encode() + (one.post_data_buffer or b"") for one in requests), ANA.seed)

        relayed = {"origin": hall.url, "path": "/challenge", "body": {}}
        assert Here(int(own.url.rpartition(":")[2])).ask("POST", "/begin/relay", relayed).status == 403

        laptop.goto(f"{laptop.url}/computers")
        laptop.get_by_role("button", name="Offer this computer").click()
        expect(laptop.get_by_role("button", name="Take the offer back")).to_be_visible()
        phone.goto(laptop.url.replace(own.url, hall.url))
        expect(phone.get_by_role("region", name="Offers to help count")).to_contain_text("It is on.")
