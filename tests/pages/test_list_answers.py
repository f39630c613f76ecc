"""In a browser, a delegate starts a ranked election, and a member two tiers below answers it."""

import re
import time

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import find_barriers, open_pending_item, put_phone_away
from tests.pages.shortcuts import sign_in_phone
from tests.pages.test_signed_instructions import CLEAR_REFUSALS, REPLY_WITH
from tests.pages.valleys import press_button, run_hall
from tests.support.federations.tallies import DELEGATE
from tests.support.pages.phone_keys import KEEP
from tests.support.pages.tally_pages import Region

pytestmark = [pytest.mark.long, pytest.mark.slow]

TITLE = "Election: Cook"


def open_post_election(phone, council):
    phone.goto(f"{council}/new?what=vote&role=Chair")
    press_button(phone, "Add a candidate")
    rows = phone.locator(".post-candidate")
    for place, name in enumerate(("Ana", "Ben", "Cleo")):
        rows.nth(place).locator("input").fill(name)
    press_button(phone, "Ask everyone")
    expect(phone.locator("form[data-act=ask] [role=status]")).to_contain_text("Choose a commune")
    for place, commune in enumerate(("Barn", "District", "Barn")):
        rows.nth(place).locator("select").select_option(label=commune)
    assert find_barriers(phone) == []
    press_button(phone, "Ask everyone")
    phone.wait_for_url("**/b/*")
    expect(phone.locator("main")).to_contain_text("election of people to the post “Chair”")


def test_a_ranking_from_two_tiers_up_is_signed_whole_for_the_own_federation(browser, tmp_path, real_time_moot):
    region = Region()
    region.tree.go_to(time.time_ns() // 1_000_000 - 60_000)
    top = format_operation_id(region.top.id)
    mill = format_operation_id(region.mill.id)
    others = [one.world for one in region.tree.tiers if one is not region.top]
    with run_hall(tmp_path, real_time_moot, browser, region.top.world, *others) as hall:
        hall.phones.copies = 0
        delegate = region.barn.people[0]
        phone = sign_in_phone(hall.phones, delegate)
        phone.evaluate(KEEP, [f"above {top}", list(delegate.device_seed(DELEGATE))])
        open_post_election(phone, f"{hall.phones.url}/c/{top}")
        phone.goto(f"{hall.phones.url}/c/{top}/new?what=vote&role=Cook")
        ranking = phone.locator("#election-way").get_by_label("Rank them")
        phone.locator(".chips").get_by_text("Barn").click()
        expect(ranking).to_be_hidden()
        phone.locator(".chips").get_by_text("District").click()
        expect(ranking).to_be_checked()
        press_button(phone, "Ask everyone")
        phone.wait_for_url("**/b/*")
        ballot = phone.url.rpartition("/")[2]
        put_phone_away(phone)
        hall.until(lambda: hall.hall.ask("GET", f"/v1/councils/{top}/ballots/{ballot}")["state"] == "open")
        options = hall.hall.ask("GET", f"/v1/councils/{top}/ballots/{ballot}")["question"]["options"]

        def list_answers():
            motions = hall.hall.ask("GET", f"/v1/councils/{mill}/motions")
            return [one["effect"] for one in motions if one["kind"] == "instruct" and one["state"] == "open"]

        phone = sign_in_phone(hall.phones, region.mill.people[1])
        phone.goto(f"{hall.phones.url}/c/{mill}")
        open_pending_item(phone, TITLE)
        expect(phone.locator("#terms")).to_contain_text("our vote in District is shared equally")
        assert find_barriers(phone) == []
        choice = [[options.index("Barn")], [options.index("District"), 2]]
        effect = {"kind": "instruct", "parent": region.district.id.hex(), "split": [[1, 1, choice]]}
        effect["ballot"] = parse_operation_id(ballot).hex()
        press_button(phone, "Barn")
        phone.evaluate("void (window.honestFetch = window.fetch)")
        for lie in ({"split": [[1, 1000, choice]]}, {"parent": region.top.id.hex()}):
            phone.evaluate(CLEAR_REFUSALS)
            phone.evaluate(REPLY_WITH, {"assent": [], "back": [], "effect": effect | lie})
            press_button(phone, "Send")
            expect(phone.locator("#our-answer")).to_contain_text("This phone did not sign")
        assert list_answers() == []

        phone.evaluate("void (window.fetch = window.honestFetch)")
        press_button(phone, "Send")
        expect(phone.locator("#wishes")).to_contain_text("Your answer: Barn")
        expect(phone.locator("#signed")).to_contain_text(re.compile(f"Answer “Barn.*” to “{TITLE}” in District"))
        (signed,) = list_answers()
        assert {name: signed[name] for name in effect} == effect
