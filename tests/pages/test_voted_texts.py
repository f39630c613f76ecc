"""Browser tests: in meetings, on paper and at assemblies, people sign the version that they have read."""

import re
import time
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    RunningHall,
    expect_update,
    find_barriers,
    put_phone_away,
    run_hall,
)
from tests.pages.shortcuts import sign_in_phone
from tests.pages.test_meeting import call_meeting, join_meeting
from tests.pages.votes import expect_queued, expect_sent
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by
from tests.vectors.council_histories import PunctualWitness, charter_change, decide, run_tellers

pytestmark = pytest.mark.long


def amend(hall: RunningHall, who: Person, proposal: bytes, text: str) -> str:
    body = {"proposal": proposal, "replaces": proposal, "text": 0}
    version = hall.node.say(who, hall.world.council.id, "proposal.amend", body, [text], [format_operation_id(proposal)])
    return format_operation_id(version)


def test_text_in_a_meeting_stays_until_its_reader_asks_for_the_new_one(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "hall") as hall, Phones(browser, hall.url, copies=0) as phones:
        proposal = hall.proposes(ADA, "Paint", "We spend 20 euros.").rpartition("/")[2]
        address, ben = call_meeting(hall), sign_in_phone(phones, BEN)
        ben.goto(address)
        ben.get_by_role("button", name="Start the meeting").click()
        join_meeting(ben)
        ben.get_by_role("button", name="Paint").click()
        expect(ben.locator("#turn")).to_contain_text("We spend 20 euros.")
        dear = amend(hall, ADA, parse_operation_id(proposal), "We spend 2000 euros.")
        expect(ben.get_by_role("link", name="Show the new text")).to_be_visible()
        expect(ben.locator("#turn")).to_contain_text("We spend 20 euros.")
        expect(ben.locator("#turn .ring")).to_be_hidden()
        assert find_barriers(ben) == []
        ben.get_by_role("button", name="Yes, I agree").click()
        expect(ben.locator("#turn").get_by_text("2 of us agreed.")).to_be_visible()
        path = f"/v1/councils/{format_operation_id(hall.world.council.id)}/proposals/{dear}"
        assert hall.node.ask("GET", path)["adopted"]["version"] == proposal


def test_chair_chooses_the_version_and_voters_see_how_it_differs(browser: Browser, tmp_path: Path) -> None:
    ids = list[bytes]()

    def call_assembly(world: World) -> None:
        rules = build_assembly_rules(SUGGESTED_RULES["coop-at"])
        decide(world, [ADA, BEN, CLEO], charter_change(world, rules=[NEWEST_RULES, ASSEMBLY_RULES], assembly=rules))
        world.epoch()
        text = world.proposal(BEN, "Dues", "Everyone pays 50 euros. We collect them in May.")
        terms = {"epoch": world.council.head.digest, "begins": time.time_ns() // 1_000_000 - 600_000}
        items = {
            "chairs": [world.council.id],
            "titles": [0],
            "items": [{"how": "ordinary", "version": text, "open": True}],
        }
        ids.extend((text, world.say(ADA, "assembly.convene", terms | items, (text,), texts=("The dues",))))
        run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 1)

    with run_hall(tmp_path / "hall", past=call_assembly) as hall, Phones(browser, hall.url, copies=0) as phones:
        (text, call), chair, voter = ids, sign_in_phone(phones, ADA), sign_in_phone(phones, BEN)
        dear = amend(hall, CLEO, text, "Everyone pays 60 euros. We collect them in May.")
        for phone in (chair, voter):
            phone.goto(f"{hall.path}/assembly/{format_operation_id(call)}")
        chair.get_by_role("checkbox", name="1. The dues").check()
        expect(chair.get_by_role("radio", name="The text in the invitation")).to_be_checked()
        chair.get_by_role("radio", name="Text by Cleo").check()
        with expect_update(chair, "#chair", "but Cleo"):
            amend(hall, CLEO, text, "Everyone but Cleo pays 60 euros.")
        assert find_barriers(chair) == []
        chair.get_by_role("button", name=re.compile("^Open item 1")).click()
        card = voter.locator("[data-vote]")
        expect(card).to_contain_text("Text by Cleo")
        put_phone_away(chair)
        expect(card.locator("ins")).to_have_text("60")
        expect(card.get_by_role("link", name="Read the text")).to_have_attribute("href", re.compile(f"text={dear}$"))
        card.get_by_label("Yes").check()
        card.page.get_by_role("button", name="Vote", exact=True).click()
        expect(card).to_contain_text("1 of 3 voted.")
        assert find_barriers(voter) == []


@covered_by(
    "tests/unit/web/pages/test_voted_texts.py::test_vote_titled_nothing_changes_shows_its_change_first_everywhere",
    "tests/unit/web/pages/test_voted_texts.py::test_stopped_vote_shows_its_blocks_and_leads_to_the_editor",
    "tests/unit/web/pages/test_new_ballot_or_proposal.py::test_vote_form_shows_and_names_exactly_the_requested_version",
)
def test_two_changes_and_a_block_are_on_the_screen_on_which_one_votes(browser: Browser, tmp_path: Path) -> None:
    rules = "# 2. Guests\n\nSubletting a flat to tourists is {} allowed.\n\n# 3. Yard\n\nAllowed:\n- bicycles{}\n\nBanned:\n- cars{}"
    ids = list[bytes]()

    def enact(world: World) -> None:
        ids.append(id := world.proposal(BEN, "House rules", rules.format("not", "\n- barbecues", "")))
        decide(world, [ADA, BEN, CLEO], {"kind": "adopt", "proposal": id, "version": id}, (id,))
        world.epoch()

    with run_hall(tmp_path / "hall", past=enact) as hall, Phones(browser, hall.url) as phones:
        version, ada = amend(hall, CLEO, ids[0], rules.format("now", "", "\n- barbecues")), sign_in_phone(phones, ADA)
        ada.goto(f"{hall.path}/new?about={format_operation_id(ids[0])}&text={version}")
        expect(ada.get_by_role("region", name="The vote is on this text by Cleo")).to_contain_text("now allowed")
        ada.get_by_label("What do you want to know?").fill("Confirm our house rules for this year? Nothing changes.")
        ada.get_by_label("By consent").check()
        ada.get_by_role("button", name="Ask everyone").click()
        ada.get_by_label("I can’t live with it").check()
        ballot = hall.node.ask("GET", ada.url.replace(f"{hall.url}/c/", "/v1/councils/").replace("/b/", "/ballots/"))
        assert ballot["effect"]["version"] == parse_operation_id(version).hex()
        assert ballot["effect"]["replaces"] == ids[0].hex()
        ada.get_by_label("Why?").fill(" ")
        ada.get_by_role("button", name="Vote", exact=True).click()
        expect(ada.locator("#reason:invalid")).to_be_focused()
        ada.get_by_label("Why?").fill("Our lease forbids subletting.")
        ada.context.set_offline(True)
        ada.get_by_role("button", name="Vote", exact=True).click()
        expect_queued(ada)
        ada.context.set_offline(False)

        ben = sign_in_phone(phones, BEN)
        ben.set_viewport_size({"width": 360, "height": 740})
        ben.goto(ada.url)
        expect(ben.locator("h1")).to_have_text("This vote would change “House rules” in 2 places")
        expect(ben.locator("#voices")).to_contain_text("Our lease forbids subletting.")
        put_phone_away(ada)
        presses = ben.get_by_label("I agree"), ben.get_by_role("button", name="Vote", exact=True)
        for part in (ben.locator("h1"), ben.locator(".diff"), ben.locator(".quad"), *presses):
            expect(part).to_be_in_viewport(ratio=1)
        assert find_barriers(ben) == []
        for control in presses:
            control.click()
        expect_sent(ben, "I agree")
