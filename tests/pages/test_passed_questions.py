"""Members answer the top of four tiers in a browser, and real nodes count that against all their delegates."""

import json
import os
import re
import signal
import subprocess
from contextlib import ExitStack
from functools import partial
from itertools import pairwise

import pytest
import trio
from playwright.sync_api import expect

from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import SETTINGS, PhonePool, Phones, find_barriers, open_pending_item, put_phone_away
from tests.pages.large_council import Computer
from tests.pages.valleys import press_button, run_hall
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.answering_towers import FERRY, TEXT, AnsweringTower
from tests.support.federations.towers import DAY
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.homes import CHEAP, PASSPHRASE
from tests.support.pages.phone_keys import KEEP

pytestmark = [pytest.mark.long, pytest.mark.slow]


def start_tellers(stack, folder, moot, tiers):
    """Run each tier's teller with its own log and its parent's, and tell it the address of the parent's teller."""
    nodes = []
    for place, tier in enumerate(tiers):
        teller = tier.world.teller
        node = Computer(folder / f"node {place}", NodeKeys(seed("node", teller.name), teller.seed), warm=moot)
        (node.home / "settings.toml").write_text(SETTINGS)
        node.hold([wire(one) for other in tiers[place : place + 2] for one in other.world.said])
        node.begin()
        stack.callback(node.end, signal.SIGTERM)
        nodes.append(node)
    for node in nodes:
        node.ready()
    for child, parent in pairwise(nodes):
        about = parent.ask("GET", "/v1/node")
        address = f"{about['addresses'][0]}/p2p/{about['peer']}"
        child.ask("POST", "/v1/peers", json.dumps({"address": address}).encode())
    return nodes


def answer(phone, label):
    phone.get_by_role("radio", name=label, exact=True).check()
    press_button(phone, "Send")


def check_own_trace(node, moot, who):
    """Return what `moot trace` prints for a member whose key is on this computer."""
    seeds = iter([who.device_seed()])
    keystore = Keystore(load_config(node.home).keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("member", PASSPHRASE.encode(), who.seed)
    command = [moot.moot, "trace", FERRY, "--json"]
    done = subprocess.run(command, env={**os.environ, "MOOT_HOME": str(node.home)}, capture_output=True, check=False)
    assert done.returncode == 0, done
    return json.loads(done.stdout)


def test_delegate_and_member_answer_a_vote_whose_log_the_hall_lacks(browser, tmp_path, real_time_moot):
    tower = AnsweringTower(tmp_path, 4, start=read_clock() - DAY)
    tower.open_vote()
    trio.run(tower.pass_down)
    district = tower.tiers[1]
    delegate, member, _ = tower.home.people
    with run_hall(tmp_path, real_time_moot, browser, tower.home.world, district.world) as mill:
        mill.phones.copies = 0
        phone = mill.of(delegate)
        phone.evaluate(KEEP, [f"above {format_operation_id(district.id)}", list(delegate.device_seed(5))])
        open_pending_item(mill.open(delegate), "in District")
        answer(phone, "No")
        expect(phone.locator("#wishes")).to_contain_text("In District: 1 of 1 for “No”")
        put_phone_away(phone)
        phone = mill.of(member)
        expect(phone.locator("#turns .turn", has_text=FERRY)).to_have_count(1)
        open_pending_item(phone, FERRY)
        expect(phone.locator("main")).to_contain_text(TEXT)
        assert find_barriers(phone) == []
        answer(phone, "Yes")
        expect(phone.locator("#wishes")).to_contain_text("Your answer: Yes")
        expect(phone.locator("#signed")).to_contain_text(re.compile(r"A ferry\?.*a copy of its title"))
        motions = mill.hall.ask("GET", f"/v1/councils/{mill.find_council()}/motions")
        (told,) = (one["effect"] for one in motions if one["kind"] == "instruct" and one["state"] == "open")
        assert (told["parent"], told["ballot"]) == (district.id.hex(), tower.vote.hex())
        assert told["split"] == [[1, 1, "yes"]]


@covered_by(
    "tests/pages/test_passed_questions.py::test_delegate_and_member_answer_a_vote_whose_log_the_hall_lacks",
    "tests/simulation/answers/test_answers.py::test_five_tiers_answer_in_seven_and_a_half_days_against_all_delegates",
    "tests/unit/web/pages/test_passed_questions.py::test_tellers_report_the_tiers_and_the_result_whose_logs_are_not_here",
    "tests/network/test_leading_answers.py::test_three_of_seven_approve_a_text_and_overrule_their_delegate_two_tiers_up",
    "tests/network/test_reading_passes.py::test_delegate_alone_reads_and_votes_at_the_top_until_she_is_recalled_at_home",
)
def test_the_top_counts_the_members_answer_whatever_the_delegates_do(browser, tmp_path, warm_moot):
    with use_clock(warm_moot.clock) as clock, ExitStack() as stack:
        tower = AnsweringTower(tmp_path, 4, start=read_clock() - DAY)
        tower.open_vote()
        mill, district, region, top = (format_operation_id(one.id) for one in tower.tiers)
        vote = format_operation_id(tower.vote)
        delegate, *members = tower.home.people
        nodes = start_tellers(stack, tmp_path, warm_moot, tower.tiers)
        hall = nodes[0]

        def read(place, council, path):
            return nodes[place].ask("GET", f"/v1/councils/{council}{path}")

        def find_question(place, council):
            item = read(place, council, f"/asked/{vote}")
            return item if len((item.get("passed") or {}).get("choices", ())) == 3 else None

        question = clock.wait_for(partial(find_question, 0, mill))
        against = {"ballot": tower.vote, "revision": 0, "choice": "no"}
        nodes[3].say(
            delegate, tower.top.id, "ballot.cast", against, needs=[vote], device=7
        )  # In Region, she is silent.
        with Phones(browser, hall.url, PhonePool()) as phones:
            phones.copies = 0
            phone = phones.of(delegate, council="Mill Lane")
            phone.evaluate(KEEP, [f"above {district}", list(delegate.device_seed(5))])
            phone.goto(f"{phones.url}/c/{mill}")
            open_pending_item(phone, "in District")
            answer(phone, "No")
            expect(phone.locator("#wishes")).to_contain_text("In District: 1 of 1 for “No”")
            put_phone_away(phone)
            for who in members:
                phone = phones.of(who, council="Mill Lane")
                expect(phone.locator("#turns .turn", has_text=FERRY)).to_have_count(1)
                open_pending_item(phone, FERRY)
                expect(phone.locator("main")).to_contain_text(TEXT)
                assert who is not members[0] or find_barriers(phone) == []
                answer(phone, "Yes")
                expect(phone.locator("#wishes")).to_contain_text("Your answer: Yes")
                expect(phone.locator("#signed")).to_contain_text(re.compile(r"A ferry\?.*a copy of its title"))
                put_phone_away(phone)

        def has_answer(place, council):
            return find_question(place, council)["passed"]["tiers"][0]["choice"] == "yes" or None

        for place, council in ((1, district), (2, region)):
            clock.wait_for(partial(has_answer, place, council))
            ballots = read(place, council, "/ballots")
            clock.reach(max(one["deadline"] for one in ballots))

        def find_vote():
            votes = read(3, top, f"/ballots/{vote}")["votes"]
            return next((one for one in votes if one["seat"] and one["seat"]["told"]), None)

        clock.wait_for(find_vote)
        clock.reach(question["answer_time"]["end"] + 3 * DAY)
        clock.wait_for(lambda: read(3, top, f"/ballots/{vote}")["result"])
        assert read(3, top, f"/ballots/{vote}")["brief"]["adopted"]
        result = clock.wait_for(lambda: read(0, mill, f"/asked/{vote}")["result"])
        assert (result["council_name"], result["brief"]["adopted"]) == ("Province", True)
        clock.wait_for(lambda: [one for one in hall.ask("GET", "/v1/traces") if one["ballot"] == vote] or None)
        trace = check_own_trace(hall, warm_moot, members[0])
        assert [one["name"] for one in trace["steps"]] == ["Province", "Region", "District", "Mill Lane"]
        assert (trace["ok"], trace["mine"], trace["choice"]) == (True, True, "yes")
