"""Test of an invitation that is sent by chat, and is valid for a day."""

import re

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers
from tests.support.harness.repetitions import covered_by

FAKE_SHARE = "self.shared = []; navigator.share = async (what) => { shared.push(what); };"
"""A script that stands in for the share dialog of phones, which the headless browser lacks."""


@covered_by(
    "tests/unit/web/pages/test_invitation_list.py::test_invitation_for_a_chat_opens_for_a_day_and_no_longer",
    "tests/pages/test_first_evening.py::test_friends_let_each_other_in_and_ask_a_first_question",
)
@pytest.mark.long
def test_chat_invitation_shares_a_link_that_is_valid_until_tomorrow(named: RunningHall, browser: Browser) -> None:
    with Phones(browser, named.url) as phones:
        ben = phones.of(BEN, fresh=True)
        ben.add_init_script(FAKE_SHARE)
        ben.goto(f"{named.path}/letters")
        ben.get_by_label("Who is it for?").fill("Gül")
        ben.get_by_label("For how many people?").fill("2")
        ben.get_by_role("button", name="Send by chat").click()
        expect(
            ben.get_by_text(
                re.compile(r"2 people can ask to join with it, until (?:[\d:]+ [ap]m|noon|midnight) tomorrow")
            )
        ).to_be_visible()
        assert find_barriers(ben) == []
        ben.get_by_role("button", name="Send it", exact=True).click()
        ben.wait_for_function("() => shared.length")
        (sent,) = ben.evaluate("shared")
        assert re.fullmatch(rf"{re.escape(named.url)}/open#\d+", sent["url"]), (
            "what stands behind # no browser sends on"
        )
        assert sent["url"].partition("#")[2] not in sent["text"]
        council = f"/v1/councils/{format_operation_id(named.world.council.id)}"
        signed = max(named.node.ask("GET", f"{council}/operations?kind=council.invite"), key=lambda one: one["time"])
        assert round((signed["body"]["expires"] - signed["time"]) / 3_600_000) == 24
        gul = phones.new()
        gul.goto(sent["url"])
        expect(gul.get_by_label("Your name")).to_be_visible()
        ben.goto(f"{named.path}/letters")
        ben.get_by_role("button", name="Create an invitation").click()
        expect(ben.get_by_role("button", name="Print")).to_be_visible()
        expect(ben.get_by_role("button", name="Send it", exact=True)).to_have_count(0)
