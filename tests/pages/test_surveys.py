"""A survey on phones: Dan asks all communes, Mill Row votes at home, and its delegate Gus sends the result."""

import time
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import Phones, admit_member, find_barriers, put_phone_away, run_hall, wait_until_idle
from tests.pages.tabs import open_tab, open_us_row
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY, build_mandate, decide, found_parent
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_keys import KEEP
from tests.warm_moot import PreloadedMoot

FAY, GUS, *OTHERS = PEOPLE = [Person(name) for name in ("Fay", "Gus", "Hal", "Ida", "Jon")]
STATEMENTS = ("Bicycles ride free", "The last bus waits for the train")
DAY = 86_400_000  # ms


def found_federation() -> tuple[World, World]:
    """Found Mill Row, with five members, and its federation, the Valley, where Gus is its delegate."""
    row = World(FAY, small_charter("Mill Row"), clock=time.time_ns() // 1_000_000 - 10 * DAY)
    for index, who in enumerate(PEOPLE[1:], 1):
        admit_member(row, who, PEOPLE[:index])
    valley = found_parent(name="The Valley")
    valley.clock = row.clock
    parent = TieredWorld(valley, VALLEY, [TieredWorld(row, PEOPLE)])
    decide(row, PEOPLE, build_mandate(row, valley, GUS))
    parent.bring(0)
    return row, valley


@covered_by(
    "tests/unit/features/test_survey_pages.py::test_a_page_shows_the_certified_answers_of_each_commune",
    "tests/unit/features/test_survey_pages.py::test_a_commune_learns_why_nothing_is_sent_and_can_vote_again",
)
@pytest.mark.long
def test_communes_are_asked_and_answer_on_their_pages(
    tmp_path: Path, browser: Browser, warm_moot: PreloadedMoot
) -> None:
    with (
        use_clock(warm_moot.clock),
        run_hall(tmp_path / "hall", others=found_federation(), warm=warm_moot) as hall,
        Phones(browser, hall.url, copies=0) as phones,
    ):
        row, above = (hall.others[name] for name in ("Mill Row", "The Valley"))
        dan = phones.of(VALLEY[3], council="The Valley")
        open_tab(dan, "New")
        dan.get_by_role("link", name="Vote or elect").click()
        dan.get_by_role("link", name="Ask all communes").click()
        dan.get_by_label("What is it about?").fill("The bus")
        dan.get_by_label("What could people agree with?").fill(STATEMENTS[0])
        assert find_barriers(dan) == []
        dan.get_by_role("button", name="Ask all communes").click()
        expect(dan.get_by_text("Write 2 to 12 different statements")).to_be_visible()
        dan.get_by_label("What could people agree with?").fill("\n".join(STATEMENTS))
        dan.get_by_role("button", name="Ask all communes").click()
        expect(dan.get_by_text("No answer yet: Mill Row")).to_be_visible()
        assert find_barriers(dan) == []

        fay = phones.of(FAY, council="Mill Row")
        open_us_row(fay, "Tools", "What all communes think")
        expect(fay.get_by_role("link", name="Ask all communes")).to_have_count(0)
        assert find_barriers(fay) == []
        fay.get_by_role("button", name="Ask all of us").click()
        fay.wait_for_url("**/b/*")
        ballot = fay.url.rpartition("/")[2]
        expect(
            fay.get_by_role("button", name="Vote", exact=True)
        ).to_be_enabled()  # The page reloads when voting starts.
        assert find_barriers(fay) == []
        expect(fay.get_by_text("0 means no, 1 if need be, and 2 yes.")).to_be_visible()
        for place, who in enumerate(PEOPLE):
            body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": [place % 3, 2]}
            hall.node.say(who, row.council.id, "ballot.cast", body, needs=[ballot])
        wait_until_idle(fay)
        fay.goto("about:blank")  # the page of the vote would reload by itself at the end, and interrupt the next step
        client, place = Client(load_config(hall.node.home)), f"/v1/councils/{format_operation_id(row.council.id)}"
        # A teller that has just started waits some seconds, and declines a ballot that has ended by then.
        client.wait(None, lambda: client.get(f"{place}/ballots/{ballot}", BallotAnswer).state != "waiting" or None, 60)
        warm_moot.clock.reach(client.get(f"{place}/ballots/{ballot}", BallotAnswer).deadline)
        with warm_moot.clock.hurrying():
            client.wait(None, lambda: client.get(f"{place}/ballots/{ballot}", BallotAnswer).is_final or None, 60)
        fay.goto(f"{hall.place(row)}/surveys")
        expect(fay.get_by_text("We have voted. Our delegate can now send the result.")).to_be_visible()
        put_phone_away(fay)

        gus = phones.of(GUS, council="Mill Row")
        gus.evaluate(KEEP, [f"above {format_operation_id(above.council.id)}", list(GUS.device_seed(5))])
        gus.goto(f"{hall.place(row)}/surveys")
        gus.get_by_role("link", name="Send the result").click()
        gus.get_by_role("button", name="Send the result").click()
        wait_until_idle(gus)
        expect(dan.get_by_text("Mill Row: 5 yes · 0 if need be · 0 no or no answer")).to_be_visible()
        expect(dan.locator("ol > li b").first).to_have_text(STATEMENTS[1])
        expect(dan.get_by_text("No answer yet")).to_have_count(0)
