"""Tests: a former member returns to the council with their old identity."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, Phones, find_barriers, run_hall
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.pages.test_phone_copies import COUNT_COPIES, open_us
from tests.pages.test_restored_backup import leave_council
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import Person

pytestmark = pytest.mark.long


def test_former_member_loses_the_copy_and_returns_with_the_recovery_words(browser: Browser, tmp_path: Path) -> None:
    words = seed_to_words(BEN.seed)
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url) as phones:
        council = hall.world.council.id
        ben = open_us(phones, hall, BEN)
        ben.route("**/copy/end", lambda route: route.abort())
        leave_council(ben, words, "Mill Lane")
        wait_until(ben, f"async () => !(await ({COUNT_COPIES})())")
        phones.aside(ben)
        path = f"/v1/councils/{format_operation_id(council)}"
        Client(load_config(hall.node.home)).wait(None, lambda: hall.node.ask("GET", path)["members"] == 2 or None, 100)

        key = Person("letter")
        invitation = hall.node.say(ADA, council, "council.invite", {"key": key.key, "uses": 1, "expires": None})
        letter = {"invitation": format_operation_id(invitation), "seed": key.seed.hex()}
        letters = f"/c/{format_operation_id(council)}/letters"
        digits = post_json(hall, letters, letter, **sign_in_headers(hall, ADA)).json["digits"]
        again = phones.new()
        again.goto(f"{hall.url}/open#{digits}")
        again.get_by_label("Your name").fill("Ben")
        again.get_by_text("Were you a member before?").click()
        assert find_barriers(again) == []
        again.get_by_label("Your 24 recovery words").fill("bread wine")
        again.get_by_role("button", name="Ask to join").click()
        expect(again.get_by_text("These are not the right 24 words.")).to_be_visible()
        again.get_by_label("Your 24 recovery words").fill(" ".join(word[:4] for word in words.split()))
        again.get_by_role("button", name="Ask to join").click()
        expect(again.locator("#words li")).to_have_count(24)
        assert " ".join(again.locator("#words li").all_inner_texts()) == words
        (request,) = hall.node.ask("GET", f"{path}/requests")
        effect = {"kind": "admit", "request": parse_operation_id(request["request"])}
        for who in (ADA, CLEO):
            hall.node.say(who, council, "motion.move", {"effect": effect}, needs=[request["request"]])
        again.goto(hall.url)
        expect(again.get_by_role("navigation", name="Mill Lane")).to_be_visible()
