"""The form for a new vote suggests a yes-or-no vote to someone who types those answers as options."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import BEN, Phones, run_hall
from tests.pages.shortcuts import open_phone

pytestmark = pytest.mark.long


def test_typed_yes_and_no_take_a_second_press(browser, tmp_path):
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url, copies=0) as phones:
        ben = open_phone(phones, BEN, f"{hall.path}/new?what=vote")
        ben.locator("#ask").fill("Sell the van?")
        ben.locator("#answers").fill("EVET\nHAYIR\nÇekimser")
        button = ben.get_by_role("button", name="Ask everyone")
        button.click()
        expect(ben.get_by_text("For a yes-or-no vote, leave the answers empty")).to_be_visible()
        button.click()
        expect(ben.get_by_role("checkbox", name="EVET")).to_be_visible()
