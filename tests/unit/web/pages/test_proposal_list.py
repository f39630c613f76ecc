"""Tests of the list of open items: they are sorted by their last message, and each member is shown as a dot."""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.nodes.council_on_node import ADA, BEN
from tests.support.pages.page_client import PageClient, open_pages
from tests.unit.web.pages.test_decided import adopt_text
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

pytestmark = pytest.mark.trio

DAY = 86_400_000
_DOTS = {' class="on"': "●", ' class="you"': "?", "": "○", ' class="spare"': "·"}


async def read_rows(hall: PageClient, who: Person) -> list[tuple[str, str, str]]:
    """Return the title, the dots and the status text of each row in the list of open items."""
    page = await hall.page(who, "/proposals")
    rows = re.findall(r'<strong dir="auto">([^<]+)(.*?)(?:<span dir="auto">([^<]*)|</li>)', page, re.DOTALL)
    return [
        (title, "".join(_DOTS[one] for one in re.findall("<i([^>]*)>", dots)), status) for title, dots, status in rows
    ]


def build_street() -> World:
    world = World(named=True, charter=small_charter(durations={"notice": 0, "discussion": 0}))
    admit_member(world, BEN, [ADA])
    return world


async def test_open_items_have_a_dot_for_each_member_and_the_latest_comes_first(tmp_path: Path) -> None:
    world = build_street()
    teller, votes = TellerTasks(world.council, world.teller.seed, PunctualWitness()), []
    for number in (3, 1):
        terms = {"epoch": world.council.head.digest, "deadline": world.clock + number * DAY}
        body = {"title": 0, "question": {"rule": "majority-simple/1"}, **terms}
        votes.append(world.say(ADA, "ballot.open", body, texts=(f"Vote {number}",)))
        run_tellers(world, [teller], 0, "teller.accept")
    cast_in_ballot(world, votes[0], BEN, "yes")
    world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 2 * DAY}, texts=("Pizza?",))
    bench, lamp = (world.proposal(ADA, name) for name in ("A bench", "A lamp"))
    for text in (lamp, bench):
        world.move(BEN, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.say(ADA, "proposal.amend", {"proposal": bench, "replaces": bench, "text": 0}, (bench,), texts=("Of oak",))
    async with open_pages(tmp_path, world) as hall:
        assert [row[:2] for row in await read_rows(hall, BEN)] == [
            ("A bench", "?○"),
            ("A lamp", "●○"),
            ("Pizza?", "?○"),
            ("Vote 1", "?○"),
            ("Vote 3", "●○"),
        ]
        page = await hall.page(BEN, "/proposals")
        assert "1 of 2 have answered." in page, "dots are read out"
        assert page.count("Your turn") == 3
        assert (await read_rows(hall, ADA))[1] == ("A lamp", "●?", "1 more needed")


async def test_empty_list_offers_to_talk(tmp_path: Path) -> None:
    world = build_street()
    old = world.proposal(ADA, "Old")
    world.clock += 31 * DAY
    async with open_pages(tmp_path, world) as hall:
        assert "Talk about something" not in await hall.page(BEN, "/proposals"), "what to begin is under New"
        world.say(ADA, "proposal.withdraw", {"proposal": old}, (old,))
        await hall.hears()
        assert "Talk about something" in await hall.page(BEN, "/proposals"), "unless nothing is open"


async def test_with_many_people_a_number_replaces_the_dots(tmp_path: Path) -> None:
    size, thresholds = {"min": 1, "max": 50, "reason": "a test"}, {"admission": ["at_least", 1, 50]}
    world = World(named=True, charter=small_charter(size=size, thresholds=thresholds))
    for number in range(24):
        world.admit(Person(f"Neighbour {number}"), ADA)
    world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + DAY}, texts=("Pizza?",))
    async with open_pages(tmp_path, world) as hall:
        assert (await read_rows(hall, ADA))[0][:2] == ("Pizza?", "?"), "the reader is a dot all the same"
        assert "0 of 25 have answered." in await hall.page(ADA, "/proposals")


async def test_decided_rule_is_listed_while_someone_wants_to_change_it(tmp_path: Path) -> None:
    world = build_street()
    fee, dogs, _ = (adopt_text(world, title, rule=True) for title in ("The fee", "Dogs", "Quiet"))
    body = {"proposal": fee, "replaces": fee, "text": 0, "title": 0}
    change = world.say(BEN, "proposal.amend", body, (fee,), texts=("No fee",))
    world.move(BEN, {"kind": "adopt", "proposal": fee, "version": change, "replaces": fee}, (change,))
    suggestion = world.say(BEN, "proposal.suggest", {"on": dogs, "text": 0}, (dogs,), texts=("On a lead",))
    async with open_pages(tmp_path, world) as hall:
        assert await read_rows(hall, ADA) == [("Dogs", "", "We decided this"), ("The fee", "●?", "Change to a rule")]
        assert (await hall.page(ADA, "/proposals")).count("1 suggestion") == 1
        form = await hall.page(ADA, f"/new?about={format_operation_id(fee)}&text={format_operation_id(change)}")
        assert f'data-holds="{format_operation_id(fee)}"' in form
        for id in (change, suggestion):
            world.say(BEN, "talk.erase", {"operation": id, "attachments": [0]}, (id,))
        await hall.hears()
        assert await read_rows(hall, ADA) == []
