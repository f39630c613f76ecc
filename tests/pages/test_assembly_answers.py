"""One button sends all ticks at an assembly, and each answer has its own line. Proxies come by phone or letter."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import find_barriers, intercept_next, put_phone_away, wait_until_idle
from tests.pages.test_assembly_evening import (
    ANA,
    BEN,
    CLEO,
    DOV,
    EVA,
    ITEMS,
    MINUTE,
    PhoneAssembly,
    cut_power,
    paste_agenda,
)
from tests.pages.valleys import press_button, run_commune
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.support.pages.intercepted_requests import corrupt_request
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]


def count_devices(evening: PhoneAssembly, name: str) -> int:
    roll = evening.house.hall.ask("GET", f"/v1/councils/{evening.council}/roll")
    return next(len(one["devices"]) for one in roll if one["name"] == name)


def enter_proxy_from_letter(ana: Page, evening: PhoneAssembly) -> None:
    """Let Ana print the letter of Dov, whom she helps, and appoint Cleo with its code."""
    address = evening.address
    devices = count_devices(evening, "Dov")
    ana.goto(f"{address.partition('/assembly/')[0]}/paper")
    ana.get_by_text("Someone with 24 recovery words").click()
    ana.get_by_label("Their 24 recovery words").fill(seed_to_words(DOV.seed))
    ana.get_by_label("A 4-digit PIN that only they know").first.fill("1618")
    press_button(ana, "Help them vote")
    expect(ana.get_by_role("heading", name="Dov votes on paper.")).to_be_visible()
    ana.goto(f"{address}/letters")
    expect(ana.get_by_role("checkbox", name="Dov")).to_be_checked()
    press_button(ana, "Show the letters")
    expect(ana.get_by_text("get their code by typing their PIN")).to_be_visible()
    ana.get_by_label("reads this and types their PIN.").fill("1618")
    press_button(ana, "Show the code")
    expect(ana.locator(".digits")).to_have_text(re.compile(r"^(\d{4} ){3}\d{4}$"))
    assert find_barriers(ana) == []
    code = ana.locator(".digits").inner_text()
    # The code can sign only once an epoch has enrolled it, after his key on Ana's phone.
    evening.house.until(lambda: count_devices(evening, "Dov") == devices + 2)
    ana.goto(f"{address}/slips")
    ana.get_by_label("Who signed the letter?").select_option(label="Dov")
    ana.get_by_label("Who votes for them?").select_option(label="Cleo")
    ana.get_by_label("The code on the letter").fill(code)
    press_button(ana, "Enter it")
    expect(ana.locator("#entered")).to_contain_text("Cleo votes for Dov.")
    assert find_barriers(ana) == []


def open_last_items(ana: Page, evening: PhoneAssembly) -> None:
    """Let Ana open item 4 and the election, in which she offers only two of the three seats."""
    for item in (f"4. {ITEMS[3]}", "5. Elect the board"):
        ana.get_by_role("checkbox", name=item).check()
    for who in (CLEO, DOV, EVA):
        ana.get_by_role("group", name="Who can be elected?").get_by_label(who.name).check()
    ana.get_by_label("How many of them are elected?").fill("2")
    ana.get_by_role("button", name=re.compile("^Open item")).click()
    evening.house.until(lambda: len(evening.running()) == 2)
    election = next(one.ballot for one in evening.running() if one.title == "Elect the board")
    assert evening.house.hall.ask("GET", f"/v1/councils/{evening.council}/ballots/{election}")["question"]["seats"] == 2


def check_second_call_is_questioned(ana: Page) -> None:
    """From an assembly's page, try to call another for the same time, and return to that page."""
    address = ana.url
    ana.goto(f"{address.rpartition('/')[0]}/new")
    ana.get_by_label("Item 1", exact=True).fill("The same again")
    ana.get_by_role("button", name="Call the assembly").click()
    expect(ana.get_by_text("An assembly is already planned for that time.")).to_be_visible()
    ana.goto(address)


@covered_by(
    "tests/unit/features/test_assembly_pages.py::test_an_assembly_goes_from_the_invitation_to_the_minutes",
    "tests/unit/features/test_assembly_pages.py::test_a_proxy_answers_for_others_unless_they_vote_themselves",
    "tests/unit/features/test_assembly_pages.py::test_letters_have_a_proxy_slip_but_no_code_from_the_hall",
    "tests/unit/features/test_assembly_pages.py::test_items_that_were_open_together_show_their_results_together",
    "tests/unit/web/test_pasted_lists.py::test_an_agenda_loses_the_numbering_of_its_items_and_sub_items",
    "tests/unit/features/test_assembly_rounds.py::test_run_off_needs_most_of_the_first_turnout_and_is_in_the_minutes",
    "tests/unit/features/test_assembly_rounds.py::test_secret_election_counts_ticks_and_a_barred_member_gets_no_secret_paper",
    "tests/pages/test_voted_texts.py::test_chair_chooses_the_version_and_voters_see_how_it_differs",
    "tests/pages/test_letter_keys.py::test_helper_gets_no_key_of_the_voter_without_the_pin",
)
def test_one_button_sends_every_tick(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    charter = {
        "rules": [NEWEST_RULES, ASSEMBLY_RULES],
        "assembly": build_assembly_rules(SUGGESTED_RULES["coop-de"]),
        "durations": {"notice": 0, "discussion": 0, "grace": 1},
    }
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Mill House", ANA, BEN, CLEO, DOV, EVA, **charter) as house,
    ):
        house.phones.copies = 0
        ana = house.of(ANA)
        ana.goto(f"{ana.url}/assembly/new")
        paste_agenda(ana, [*ITEMS[:4], "Elect the board"])
        ana.get_by_text("More: chairs, majorities").click()
        ana.locator("#how4").select_option("special")
        election = ana.locator(".agenda > li").nth(4)
        election.get_by_label("What is decided?").select_option("election")
        election.get_by_label("Which role?").fill("Board")
        election.get_by_label("How many are elected?").fill("3")
        begins = int(ana.locator("#day").input_value()) + int(ana.locator("#hour").input_value())
        press_button(ana, "Call the assembly")
        expect(ana.get_by_text("The server had the invitation on")).to_be_visible()
        expect(ana.locator(".points > li", has_text="3 of 4 votes")).to_contain_text(ITEMS[3])
        assert find_barriers(ana) == []
        evening = PhoneAssembly(house, warm_moot, ana.url)
        check_second_call_is_questioned(ana)
        warm_moot.clock.reach(begins)
        enter_proxy_from_letter(ana, evening)
        ana.goto(evening.address)
        ana.locator("[name=minutes]").select_option("10")
        votes = sorted(evening.open(ana, 0, 1, 2), key=lambda vote: ITEMS.index(vote.title))
        items, bar = [ana.get_by_role("region", name=title) for title in ITEMS[:3]], ana.locator(".send")

        def tick(item: int, answer: str, group: str = "Your answer") -> None:
            items[item].get_by_role("group", name=group).get_by_role("radio", name=answer).check()

        def list_choices(name: str) -> list[str | None]:
            ballots = [house.hall.ask("GET", f"/v1/councils/{evening.council}/ballots/{one.ballot}") for one in votes]
            return [
                one["last"] and one["last"]["standing_choice"]
                for ballot in ballots
                for one in ballot["votes"]
                if one["voter"]["name"] == name
            ]

        tick(0, "Yes")
        press_button(ana, "Vote")
        expect(items[0]).to_contain_text("Your “Yes” was received.")
        tick(1, "No")
        tick(2, "Abstain")
        evening.answer(votes, [BEN], "yes")
        expect(items[2]).to_contain_text("1 of 5 voted.")
        expect(bar).to_contain_text("Items 2 and 3 Press Vote to send", use_inner_text=True)
        assert find_barriers(ana) == []

        # A refused answer is named, stops no other, and stays ticked.
        intercept_next(ana, "**/operations", corrupt_request)
        press_button(ana, "Vote")
        expect(bar).to_contain_text(re.compile("Item [23] was not sent"))
        assert list_choices("Ana").count(None) == 1
        # A receipt shortens its line, and the controls that this moves ignore presses for a moment.
        received = ana.locator("[data-fate=confirmed]")
        expect(received).to_have_count(2)
        press_button(ana, "Vote")
        expect(bar).to_be_hidden()
        assert list_choices("Ana") == ["yes", "no", "abstain"]

        eva = house.open(EVA, f"/assembly/{evening.call}/proxy")
        eva.get_by_role("radio", name="Ana", exact=True).check()
        press_button(eva, "Confirm")
        eva.wait_for_url(evening.address)
        put_phone_away(eva)
        tick(1, "Yes", "Eva’s answer")
        press_button(ana, "Vote")
        expect(items[1]).to_contain_text("3 of 5 voted.")
        expect(received).to_have_count(4)

        # Without a connection she changes two answers, and one of them on another device too.
        ana.context.set_offline(True)
        tick(0, "No")
        tick(1, "No", "Eva’s answer")
        press_button(ana, "Vote")
        expect(ana.get_by_text("Your “No” is not sent yet.").filter(visible=True)).to_have_count(2)
        entries = house.hall.ask("GET", f"/v1/councils/{evening.council}/ballots/{votes[0].ballot}")["votes"]
        first = next(one["cast"]["cast"] for one in entries if one["voter"]["name"] == "Ana")
        change = {"ballot": parse_operation_id(votes[0].ballot), "revision": 1, "replaces": parse_operation_id(first)}
        evening.say(ANA, "ballot.cast", {**change, "choice": "abstain"}, votes[0].ballot, first)
        ana.context.set_offline(False)
        expect(items[0].get_by_text("You also answered on another device.")).to_be_visible()
        assert find_barriers(ana) == []
        items[0].get_by_role("button", name="“No”").click()
        expect(items[0]).to_contain_text("Your “No” was received.")
        expect(items[0].get_by_role("radio", name="No").first).to_be_checked()
        assert (list_choices("Ana"), list_choices("Eva")) == (["no", "no", "abstain"], [None, "no", None])

        # The answers outlast a power cut, and a tick that is never sent does not hold up the next vote.
        wall = house.open(EVA, f"/assembly/{evening.call}/wall")
        expect(wall.get_by_text("2 of 5 have answered.")).to_be_visible()
        expect(wall.get_by_text(f"{ITEMS[1]}: 3 of 5")).to_be_visible()
        assert find_barriers(wall) == []
        ana.unroute_all()  # An intercepted request would stall while the test waits for the node.
        tick(2, "No")
        warm_moot.clock.reach(min(vote.deadline for vote in votes) - MINUTE)  # The votes end during the cut.
        cut_power(evening)
        evening.end(votes)
        expect(wall.get_by_text(f"{ITEMS[0]}: Rejected")).to_be_visible()
        expect(wall.get_by_text(f"{ITEMS[2]}: Approved")).to_be_visible()
        wall.close()
        expect(ana.locator("#agenda")).to_contain_text("Approved. 1 yes, 0 no, 1 abstention")
        wait_until_idle(ana)
        open_last_items(ana, evening)
        expect(ana.get_by_role("region", name=ITEMS[3]).get_by_role("group", name="Your answer")).to_be_visible()
        expect(ana.locator("[data-fate=sent], [data-fate=confirmed]")).to_have_count(0)
