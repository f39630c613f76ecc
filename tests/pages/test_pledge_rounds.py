"""Test: a farm finds out in secret how much everyone can give, on a phone and at a terminal, in two rounds."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.votes import SecrecyAnswer
from tests.pages.editor import propose_text
from tests.pages.halls import find_barriers, hide_pages, store_keys
from tests.pages.valleys import Commune, follow_links, press_button, run_commune
from tests.pages.votes import expect_sent
from tests.support.councils.secret_ballots import RULES
from tests.support.councils.small_councils import Person
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.walkthroughs.terminal import Step, Terminal
from tests.warm_moot import PreloadedMoot, start_preloaded_moot

pytestmark = [pytest.mark.long, pytest.mark.slow]

ROY, SUE, TED, UNA, VAL, WES, ZOE = PEOPLE = [
    Person(name) for name in ("Roy", "Sue", "Ted", "Una", "Val", "Wes", "Zoe")
]
QUICK = {"notice": 0, "discussion": 0, "grace": 1}


def enter_pledge(phone: Page, *amounts: int) -> None:
    """Type these amounts into the open question about how much each member can give."""
    for index, amount in enumerate(amounts):
        phone.locator(".amounts input").nth(index).fill(str(amount))


def pledge_at_terminal(farm: Commune, moot: PreloadedMoot, who: Person, answer: str) -> None:
    """Pledge with `moot` as `who`, and check that the typed answer does not stay on the terminal."""
    terminal = Terminal(farm.hall.home, {who.name: f"what {who.name} knows"}, warm=moot)
    output = terminal.run(Step(f'moot --as {who.name} ballot cast "The farm"', [f"Your vote: {answer}"]))
    assert answer not in output
    assert "You voted in 'The farm in 2027, each month'." in output


def wait_for_count(farm: Commune, moot: PreloadedMoot, phone: Page) -> BallotAnswer:
    """Let time pass until the secret ballot that `phone` shows is counted, and return it."""
    path = "/v1/councils/{}/ballots/{}".format(*re.findall(r"bafyrei\w+", phone.url))

    def get_ballot() -> BallotAnswer:
        return farm.hall.client.get(path, BallotAnswer)

    farm.until(lambda: get_ballot().state != "waiting")
    moot.clock.reach(get_ballot().deadline)
    # A teller that first notices the deadline an hour late has slept through it, and extends the ballot.
    farm.until(lambda: any(attempt.closes for attempt in get_ballot().instances))
    moot.clock.pass_by(3600)  # the teller first waits for a count from another computer
    with moot.clock.hurrying():
        farm.until(lambda: get_ballot().is_final)
    return get_ballot()


@covered_by(
    "tests/unit/cli/test_pledge_rounds.py::test_a_pledge_round_chooses_the_first_sum_that_is_enough",
    "tests/unit/web/pages/test_pledge_rounds.py::test_a_rounds_result_shows_totals_and_hides_unused_amounts",
    "tests/pages/test_pledge_answers.py::test_members_answer_with_three_amounts",
)
def test_pledges_from_a_phone_and_terminals_are_added_up(
    browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Hill Farm", ROY, SUE, TED, rules=RULES, durations=QUICK) as farm,
    ):
        farm.until(lambda: farm.hall.client.get(f"/v1/councils/{farm.find_council()}/secrecy", SecrecyAnswer).ready)
        roy = farm.open(ROY, "/needed")
        roy.get_by_label("What do we need it for?").fill("The farm in 2027, each month")
        roy.get_by_label("How much do we need in all?").fill("225")
        roy.get_by_label("Until when?").select_option("In ten minutes, while we are together")
        press_button(roy, "Ask everyone")
        expect(roy.get_by_text("If each of us gives 75, that is enough.").first).to_be_visible()
        enter_pledge(roy, 50, 60, 70)
        press_button(roy, "Vote")
        expect_sent(roy)
        with hide_pages(roy):
            for who, answer in ((SUE, "60, 80, 100"), (TED, "65, 90")):
                store_keys(farm.hall.home, who, f"what {who.name} knows")
                pledge_at_terminal(farm, warm_moot, who, answer)
        ballot = wait_for_count(farm, warm_moot, roy)
        assert [(one.sums, one.enough) for one in ballot.brief.given] == [([175, 230, 260], 1)]
        assert sorted(sum(vote) for vote in ballot.result.votes) == [14, 18, 20], "nobody’s name is beside it"
        expect(roy.get_by_role("heading", level=1)).to_have_text("There is enough: 230 of 225.")
        assert find_barriers(roy) == []


@covered_by(
    "tests/unit/cli/test_pledge_rounds.py::test_a_pledge_round_chooses_the_first_sum_that_is_enough",
    "tests/unit/web/pages/test_pledge_rounds.py::test_a_rounds_result_shows_totals_and_hides_unused_amounts",
    "tests/pages/test_pledge_answers.py::test_members_answer_with_three_amounts",
    "tests/unit/web/pages/test_pledge_rounds.py::test_a_round_without_answers_can_be_repeated",
)
def test_farm_collects_pledges_in_two_rounds(browser: Browser, tmp_path: Path) -> None:
    with (
        start_preloaded_moot(tmp_path) as moot,
        use_clock(moot.clock),
        run_commune(tmp_path, moot, browser, "Hill Farm", *PEOPLE, rules=RULES, durations=QUICK) as farm,
    ):
        for who in PEOPLE[1:]:
            store_keys(farm.hall.home, who, f"what {who.name} knows")
        council = farm.hall.client.get("/v1/councils", list)[0]["council"]
        farm.until(lambda: farm.hall.client.get(f"/v1/councils/{council}/secrecy", SecrecyAnswer).ready)
        roy = farm.of(ROY)
        roy.set_viewport_size({"width": 360, "height": 640})
        roy.goto(f"{roy.url.partition('/c/')[0]}/c/{council}/needed")
        roy.get_by_label("What do we need it for?").fill("The farm in 2027, each month")
        roy.get_by_label("How much do we need in all?").fill("700")
        roy.get_by_label("Until when?").select_option("In ten minutes, while we are together")
        press_button(roy, "Ask everyone")
        expect(roy.get_by_text("If each of us gives 100, that is enough.").first).to_be_visible()
        farm.open(ROY).locator("main").get_by_role("link", name="Vote", exact=True).first.click()
        roy.set_viewport_size({"width": 360, "height": 640})
        enter_pledge(roy, 50, 60, 70)
        assert find_barriers(roy) == []
        press_button(roy, "Vote")
        expect_sent(roy)
        with hide_pages(roy):
            for who in PEOPLE[1:]:
                pledge_at_terminal(farm, moot, who, "50" if who is ZOE else "50, 60, 70")
        ballot = wait_for_count(farm, moot, roy)
        assert ballot.brief is not None
        assert [one.sums for one in ballot.brief.given] == [[350, 410, 470]]

        # The page reloads by itself, so people who wait there see the result.
        expect(roy.get_by_role("heading", level=1)).to_have_text("We are still 230 short of 700.")
        assert find_barriers(roy) == []
        follow_links(roy, "Ask once more")
        expect(roy.get_by_label("How much do we need in all?")).to_have_value("700")
        roy.get_by_label("Until when?").select_option("In ten minutes, while we are together")
        press_button(roy, "Ask everyone")
        expect(roy.get_by_text("If each of us gives 100, that is enough.").first).to_be_visible()
        enter_pledge(roy, 100)
        press_button(roy, "Vote")
        expect_sent(roy)
        answers = ("60, 80", "85, 90", "90, 100", "95, 120", "110, 150, 200", "60, 70")
        with hide_pages(roy):
            for who, answer in zip(PEOPLE[1:], answers, strict=True):
                pledge_at_terminal(farm, moot, who, answer)
        ballot = wait_for_count(farm, moot, roy)
        assert ballot.brief is not None
        assert [(one.sums, one.enough) for one in ballot.brief.given] == [([600, 710, 760], 1)]
        assert ballot.result is not None
        assert sorted(sum(vote) for vote in ballot.result.votes or ()) == [14, 16, 18, 20, 20, 24, 40], (
            "nobody’s name is beside it"
        )

        expect(roy.get_by_role("heading", level=1)).to_have_text("There is enough: 710 of 700.")
        expect(roy.get_by_text("Everyone gives the second amount they offered.").first).to_be_visible()
        assert find_barriers(roy) == []
        follow_links(roy, "Propose that we go ahead")
        expect(roy.get_by_label("The text")).to_have_value(re.compile("^We need 700. Everyone gives the second amount"))
        propose_text(roy)
        expect(roy.get_by_role("button", name="Withdraw my agreement")).to_be_visible()
