"""One button sends all ticks at an assembly, and each answer has its own line."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from node.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from protocol.ids import parse_operation_id
from tests.pages.halls import find_barriers, intercept_next
from tests.pages.test_assembly_evening import ANA, BEN, CLEO, DOV, EVA, ITEMS, PhoneAssembly
from tests.pages.test_voting import corrupt_request
from tests.pages.valleys import press_button, run_commune
from tests.support.harness.clocks import use_clock
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]


def test_one_button_sends_every_tick(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    charter = {"rules": [NEWEST_RULES, ASSEMBLY_RULES], "assembly": build_assembly_rules(SUGGESTED_RULES["coop-de"])}
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Mill House", ANA, BEN, CLEO, DOV, EVA, **charter) as house,
    ):
        ana = house.of(ANA)
        ana.goto(f"{ana.url}/assembly/new")
        for number, title in enumerate(ITEMS[:3], 1):
            ana.get_by_label(f"Item {number}", exact=True).fill(title)
        begins = int(ana.locator("#day").input_value()) + int(ana.locator("#hour").input_value())
        press_button(ana, "Call the assembly")
        expect(ana.get_by_text("The server had the invitation on")).to_be_visible()
        evening = PhoneAssembly(house, warm_moot, ana.url)
        warm_moot.clock.reach(begins)
        ana.reload()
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
        press_button(ana, "Vote")
        expect(bar).to_be_hidden()
        assert list_choices("Ana") == ["yes", "no", "abstain"]

        appointment = {"call": parse_operation_id(evening.call), "to": evening.members["Ana"], "revision": 0}
        evening.say(EVA, "proxy.give", appointment, evening.call)
        tick(1, "Yes", "Eva’s answer")
        press_button(ana, "Vote")
        expect(items[1]).to_contain_text("3 of 5 voted.")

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
