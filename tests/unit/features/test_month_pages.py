"""Tests of the pages for planning a month of work, without a browser: offered hours, the rota and the work done."""

import json
import re
from collections import Counter
from datetime import date, timedelta
from html import unescape
from pathlib import Path
from typing import Any

import pytest
from msgspec import to_builtins

from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import leave, membership
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio

ADA, BEN, CYD = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd")]
OCTOBER = date(2026, 10, 1), date(2026, 10, 31)
"""The first and the last day of the planned month. The clock of the test's council begins on Monday, 21 September 2026.
"""


@pytest.fixture
def world() -> World:
    farm = World(ADA, small_charter("Farm", durations={"notice": 0, "discussion": 0, "grace": 1}))
    farm.admit(BEN, ADA)
    farm.admit(CYD, ADA, BEN)
    return farm


def build_hours_question(hours: int) -> Any:
    return to_builtins(build_pledge_question([("Hours", hours)], 3, secret=False, days=OCTOBER))


def vote_and_count(world: World, teller: list[TellerTasks], ballot: bytes, *choices: list[int]) -> None:
    for who, choice in zip(PEOPLE, choices, strict=False):
        cast_in_ballot(world, ballot, who, choice)
    world.clock += 600_000
    run_tellers(world, teller, 60)
    world.epoch()


def propose_rota(world: World, page: str) -> tuple[bytes, dict[str, Any]]:
    """Propose the rota as the page's button does. Return the id of the motion and the data that the button holds."""
    match = re.search(r'data-act="proposeList" data-list="([^"]+)"', page)
    assert match is not None
    rota = json.loads(unescape(match[1]))
    text = world.proposal(ADA, rota["title"])
    body = {name: rota[name] for name in ("day", "days", "tasks", "shifts")}
    people = [[parse_operation_id(who), part] for who, part in rota["people"]]
    world.say(ADA, "rota.list", {**body, "on": text, "people": people}, (text,))
    motion = world.move(ADA, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    return motion, rota


@pytest.mark.slow
async def test_a_month_runs_from_a_list_of_tasks_to_confirmed_hours(tmp_path: Path, world: World) -> None:
    teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    async with open_pages(tmp_path / "hall", world) as hall:
        assert "List what needs doing." in await hall.page(ADA, "/month")
        world.say(ADA, "rota.task", {"task": "Cooking", "days": list(range(7))})
        await hall.hears()
        page = await hall.page(ADA, "/month")
        assert 'value="Kitchen rota for October"' in page
        assert 'value="62"' in page, "31 evenings of two hours"
        assert "How often each task is due: Cooking 31." in page

        assert 'data-unit="Hours = " data-days="2026-10-01 2026-10-31"' in page

        ballot = open_ballot(world, teller, build_hours_question(62), title="Kitchen rota for October")
        await hall.hears()
        assert "Say how many hours you can give." in await hall.page(BEN, "/month")
        shown = plain_page_text(await hall.page(BEN, f"/b/{format_operation_id(ballot)}"))
        assert "Hours : We need 62. If each of us gives 21, that is enough." in shown
        vote_and_count(world, teller, ballot, [10, 2, 0], [20, 0, 10], [26, 4, 0])
        await hall.hears()
        assert "Share out the tasks" in await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
        opener = PEOPLE[
            [membership(world, who) for who in PEOPLE].index(world.council.ballot_box.ballots[ballot].opener)
        ]
        assert "One press creates the rota" in await hall.page(opener)
        page = await hall.page(ADA, "/month")
        assert re.search(r"Hours from each of us: \S+ 30, \S+ 20, \S+ 12\.", page)
        motion, rota = propose_rota(world, page)
        assert rota["title"] == "Kitchen rota for October"
        assert rota["text"].startswith("We need 62 hours. There is enough: 62 of 62.")
        shift_counts = Counter(rota["people"][who][0] for _, _, who in rota["shifts"])
        assert [shift_counts[format_operation_id(membership(world, who))] for who in PEOPLE] == [6, 10, 15]
        await hall.hears()
        assert "One press creates the rota" not in await hall.page(opener)
        page = await hall.page(BEN, "/month")
        assert "It applies once enough of us agree." in page
        (address,) = re.findall(r'href="([^"]+)">Look at the rota</a>', page)
        page = await hall.page(BEN, "/rota")
        assert f'href="{address}">Take a look</a>' in page
        assert "The server has checked it: no other rota would be fairer." in page
        assert re.search(r'href="[^"]+/month" dir="auto">Kitchen rota for October</a>', page)

        world.assent(BEN, motion)
        world.epoch()
        world.clock += 16 * 86_400_000  # until 7 October
        await hall.hears()
        page = await hall.page(CYD, "/month")
        assert "The rota is agreed." in page
        drafts = re.findall(
            r'name="long" value="120">.*?name="what" value="Cooking">.*?name="day" value="([0-9-]+)"', page
        )
        assert drafts
        assert all("2026-10-01" <= day <= "2026-10-07" for day in drafts)
        lines = sorted([["member", membership(world, CYD), 150], ["ours", b"", -150]])
        entry = {"day": drafts[0], "unit": "min", "lines": lines, "text": 0}
        done = world.say(CYD, "book.entry", entry, texts=("Cooking",))
        await hall.hears()
        assert f'value="{drafts[0]}"' not in await hall.page(CYD, "/month"), "it is written down"
        assert f'data-entries="{format_operation_id(done)}"' not in await hall.page(CYD, "/month")
        page = await hall.page(BEN, "/month")
        assert f'data-entries="{format_operation_id(done)}"' in page
        assert "did this for all of us: 2 hours and 30 minutes." in plain_page_text(page)
        world.say(BEN, "book.sign", {"entries": [done]}, (done,))
        await hall.hears()
        page = plain_page_text(await hall.page(BEN, "/month"))
        assert "Is this correct?" not in page
        assert "2 hours and 30 minutes of 62 hours recorded." in page

        following = await hall.page(ADA, "/month?of=2026-11")
        assert 'value="Kitchen rota for November"' in following, "nobody types that twice"
        assert 'value="75"' in following, "30 evenings, as long as it took"


async def test_missing_hours_stay_open_and_can_be_asked_for_again(tmp_path: Path, world: World) -> None:
    teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    world.say(ADA, "rota.task", {"task": "Cooking", "days": list(range(7))})
    ballot = open_ballot(world, teller, build_hours_question(62), title="The kitchen")
    vote_and_count(world, teller, ballot, [10, 0, 0], [20, 0, 0], [0, 0, 2])
    async with open_pages(tmp_path / "hall", world) as hall:
        result = await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
        assert "We are still 30 short of 62." in plain_page_text(result)
        once_more = re.search(r'href="[^"]+(/month[^"]+again=true)"', result)
        assert once_more is not None
        form = await hall.page(BEN, unescape(once_more[1]))
        assert 'value="The kitchen"' in form
        assert 'value="62"' in form
        page = await hall.page(BEN, "/month")
        assert "Shifts that no one covers stay open in the rota, for anyone to take." in page
        _, rota = propose_rota(world, page)
        assert sum(len(shift) == 2 for shift in rota["shifts"]) == 15
        await hall.hears()
        assert "no other rota would be fairer" in await hall.page(BEN, "/rota")
        assert "20 hours 10 shifts" in plain_page_text(await hall.page(ADA, "/month"))
        leave(world, BEN)
        world.epoch()
        await hall.hears()
        page = plain_page_text(await hall.page(ADA, "/month"))
        assert page.count(" shifts") == 1, "whoever has left is not counted"


async def test_a_month_shares_out_hours_and_not_evenings(tmp_path: Path, world: World) -> None:
    teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    for task, days, duration in (("Cooking", [0, 1, 2, 3], 180), ("Bins", [0, 1, 2, 3, 4, 5, 6], 10)):
        world.say(ADA, "rota.task", {"task": task, "days": days})
        lines = sorted([["member", membership(world, ADA), duration], ["ours", b"", -duration]])
        did = world.say(
            ADA, "book.entry", {"day": "2026-09-21", "unit": "min", "lines": lines, "text": 0}, texts=(task.lower(),)
        )
        world.say(BEN, "book.sign", {"entries": [did]}, (did,))
    ballot = open_ballot(world, teller, build_hours_question(60), title="The kitchen")
    vote_and_count(world, teller, ballot, [12, 0, 0], [24, 0, 0], [24, 0, 0])
    async with open_pages(tmp_path / "hall", world) as hall:
        _, rota = propose_rota(world, await hall.page(ADA, "/month"))
        minutes = Counter[str]()
        for _, task, who in rota["shifts"]:
            minutes[rota["people"][who][0]] += {"Cooking": 180, "Bins": 10}[rota["tasks"][task][0]]
        whole = sum(minutes.values())
        for who, part in zip(PEOPLE, (1, 2, 2), strict=True):
            assert abs(minutes[format_operation_id(membership(world, who))] - whole * part // 5) <= 90, (
                "half an evening at most"
            )
        await hall.hears()
        assert "no other rota would be fairer" in await hall.page(BEN, "/rota")


async def test_invalid_and_past_months_cannot_be_planned(tmp_path: Path, world: World) -> None:
    async with open_pages(tmp_path / "hall", world) as hall:
        for wrong in ("2026-13", "May", "2026-1", "٢٠٢٦-٠٥"):
            assert "That month does not exist, or it is over." in await hall.page(ADA, f"/month?of={wrong}")
        for number in range(7):
            world.say(ADA, "rota.task", {"task": f"Field {number}", "days": list(range(7)), "people": 10})
        teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
        ballot = open_ballot(world, teller, build_hours_question(5000))
        vote_and_count(world, teller, ballot, [10, 0, 0], [20, 0, 0], [0, 0, 2])
        await hall.hears()
        assert "There is more to do than fits in one rota" in await hall.page(ADA, "/month")


@pytest.mark.parametrize(("days", "is_planned"), [(400, True), (401, False), (2_900_000, False)])
async def test_a_period_that_no_rota_can_cover_is_not_planned(
    tmp_path: Path, world: World, days: int, is_planned: bool
) -> None:
    """Planning visits each day for each task, while the node answers no one else."""
    teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    world.say(ADA, "rota.task", {"task": "Cooking", "days": list(range(7))})
    period = (OCTOBER[0], OCTOBER[0] + timedelta(days=days - 1))
    question = build_pledge_question([("Hours", 62)], 3, secret=False, days=period)
    open_ballot(world, teller, to_builtins(question))
    async with open_pages(tmp_path / "hall", world) as hall:
        assert ("Say how many hours you can give." in await hall.page(BEN, "/month")) == is_planned
