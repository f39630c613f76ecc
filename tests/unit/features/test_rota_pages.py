"""Tests of the rota's pages, and of shifts on the home page and in the calendar, without a browser."""

import re
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot.web.notifications.calendar_dates import list_calendar_events
from folkmoot_protocol.council.household.rota_draft import draft_rota
from folkmoot_protocol.council.household.rota_lists import list_shifts
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.account_entries import lines_of
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))
DAY = 86_400_000
MONDAY = date(2026, 9, 21)
"""The day on which the clock of the test's council begins."""


def write_rota_operation(world: World, who: Person, what: str, *needs: bytes, **body: Any) -> bytes:
    return world.say(who, f"rota.{what}", body, needs)


def propose_rota(world: World, first: date, **changed: Any) -> tuple[bytes, bytes]:
    """Let Ada propose a rota for the week that begins on `first`, and return the ids of the proposal and the rota.

    changed: fields of the rota to replace.
    """
    text = world.proposal(ADA, "Rota")
    body = {**draft_rota(world.council, first, 7).body(text), **changed}
    return text, world.say(ADA, "rota.list", body, (text,))


def adopt_proposal(world: World, text: bytes) -> None:
    motion = world.move(ADA, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.assent(BEN, motion)
    world.epoch()


async def test_rota_page_leads_from_the_first_task_to_shifts(tmp_path: Path) -> None:
    world, _ = found_with_members("Ben", "Cyd", durations={"discussion": 0, "notice": 0})
    async with open_pages(tmp_path / "hall", world) as hall:
        assert "List what needs doing" in await hall.page(ADA, "/rota")
        assert "First list what needs doing" in await hall.page(ADA, "/rota/next")
        write_rota_operation(world, ADA, "task", task="Cooking", days=list(range(7)), people=2, weeks=1)
        write_rota_operation(world, BEN, "task", task="Bins", days=[0, 3], weeks=2, since="2026-09-21")
        write_rota_operation(world, CYD, "say", task="Cooking", was="heavy", can="rather not")
        write_rota_operation(world, CYD, "part", quarters=2, away=[["2026-10-01", "2026-10-04"]])
        await hall.hears()
        own_page = await hall.page(CYD, "/rota/tasks")
        assert "every day, 2 people" in own_page
        assert "Monday and Thursday, every 2 weeks" in own_page
        for chosen in ('"heavy" selected', '"rather not" selected', '"2" selected'):
            assert chosen in own_page
        assert "1 October to 4 October" in own_page
        following = await hall.page(ADA, "/rota/next?weeks=2")
        assert "Rota, 22 September to 5 October" in following, "it is the afternoon, so it begins tomorrow"
        assert re.search(r"It begins on Tuesday 22 September\. Cooking: \S+ and \S+", following)
        assert "day=2026-09-28" in following, "or on Monday"
        assert "Propose this rota" in following
        world.clock += DAY // 2
        assert "Rota, 22 September to 5 October" in await hall.page(ADA, "/rota/next?weeks=2"), "in the morning, today"

        text, _ = propose_rota(world, MONDAY + timedelta(days=7))
        write_rota_operation(world, BEN, "say", task="Bins", can="no")
        await hall.hears()
        page = await hall.page(BEN, "/rota")
        assert "has proposed one for 28 September to 4 October." in page
        assert "cannot do this: Bins" in page or "no other rota would be fairer" in page
        adopt_proposal(world, text)
        await hall.hears()
        own = next(one for one in list_shifts(world.council) if one.who == membership(world, ADA))
        day_text = Language().format_weekday_date(own.day.isoformat(), world.clock)
        page = await hall.page(ADA, "/rota")
        assert f"Your next turn is on {day_text}: " in page
        assert 'class="board poster"' in page, "the sheet for the wall"
        events = [
            one
            for one in list_calendar_events(
                hall.node.service, hall.node.service.get_council(world.council.id), membership(world, ADA), Language()
            )
            if one.sort.startswith("shift-")
        ]
        assert [one.day for one in events] == [
            one.day.isoformat() for one in list_shifts(world.council) if one.who == membership(world, ADA)
        ]
        assert len({one.sort for one in events}) == len(events)
        write_rota_operation(world, ADA, "part", away=[[own.day.isoformat(), own.day.isoformat()]])
        await hall.hears()
        for path in ("/rota", "/rota/tasks"):
            page = await hall.page(ADA, path)
            assert f'data-shifts="{format_operation_id(own.of)},{own.number} ' in page, "who is ill presses once"
            assert "Ask others to cover" in page


@pytest.mark.slow
async def test_a_search_for_a_substitute_is_shown_to_members_who_can_do_it(tmp_path: Path) -> None:
    world, _ = found_with_members("Ben", "Cyd", durations={"discussion": 0, "notice": 0})
    write_rota_operation(world, ADA, "task", task="Cooking", days=[0])
    ada = membership(world, ADA)
    text, rota = propose_rota(
        world, MONDAY, people=[[ada, 1]], shifts=[[0, 0, 0], [2, 0, 0], [3, 0], [4, 0, 0], [5, 0, 0], [6, 0, 0]]
    )
    adopt_proposal(world, text)
    async with open_pages(tmp_path / "hall", world) as hall:
        assert re.search(r"Cooking</dt>\s*<dd[^>]*class=.you.[^>]*><a[^>]*>You<", await hall.page(ADA))
        assert "I can’t do this: Cooking, Monday 21 September" in await hall.page(ADA, "/begin")
        assert (await hall.page(ADA, "/away")).count('name="shift"') == 5, "others can take them while she is away"
        on_paper = await hall.page(BEN, f"/paper/{format_operation_id(ada)}")
        assert "This is your shift: Cooking (" in on_paper
        assert re.findall(r">([^<]+)</button>", on_paper.partition('id="asked"')[2])[:2] == ["I can’t make it"] * 2
        own_page = await hall.page(ADA, "/rota")
        assert "Your turn today: Cooking." in own_page
        assert ">Done</button>" in own_page
        draft_of = "/hours?what=Cooking&amp;day=2026-09-21&amp;minutes=120#new"
        assert draft_of in own_page
        drafted = await hall.page(ADA, "/hours?what=Cooking&day=2026-09-21&minutes=120")
        for filled in ('"ours" required checked', '"Cooking"', '"2026-09-21"', '"120" selected>2 hours'):
            assert filled in drafted
        lines = sorted([["member", ada, 60], ["ours", b"", -60]])
        world.say(ADA, "book.entry", {"day": "2026-09-21", "unit": "min", "lines": lines})
        await hall.hears()
        assert draft_of not in await hall.page(ADA, "/rota")
        assert ">Done</button>" not in await hall.page(ADA, "/rota")
        offer = write_rota_operation(world, ADA, "swap", rota, list=rota, shift=1)
        write_rota_operation(world, CYD, "say", task="Cooking", can="no")
        await hall.hears()
        assert "is looking for someone to take over: Cooking (Wednesday 23 September)." in await hall.page(BEN)
        assert "looking for someone" not in await hall.page(CYD)
        for who, asked in ((BEN, True), (CYD, False), (ADA, False)):
            assert ("Who can take over?" in await hall.page(who, "/rota")) == asked
        assert "You asked for cover. It is yours until someone takes it." in await hall.page(ADA, "/rota")
        assert "no one yet" in await hall.page(CYD, "/rota")
        write_rota_operation(world, BEN, "take", offer, swap=offer)
        write_rota_operation(world, CYD, "take", offer, swap=offer)
        await hall.hears()
        assert "Your next turn is on Wednesday 23 September: Cooking." in await hall.page(BEN, "/rota")
        assert "was first: Cooking, Wednesday 23 September." in await hall.page(CYD, "/rota")
        assert "is taking over from you: Cooking, Wednesday 23 September." in await hall.page(ADA, "/rota")
        assert "was first: Cooking (Wednesday 23 September)." in await hall.page(CYD)
        assert "is taking over from you: Cooking (Wednesday 23 September)." in await hall.page(ADA)
        assert "taking over from you" not in await hall.page(BEN)
        write_rota_operation(world, ADA, "swap", rota, list=rota, shift=3)
        write_rota_operation(world, ADA, "part", away=[["2026-09-26", "2026-09-26"]])
        propose_rota(world, MONDAY)
        await hall.hears()
        assert "has proposed one for 21 September to 27 September." in await hall.page(BEN, "/rota")
        world.clock += 8 * 86_400_000
        assert "taking over from you" not in await hall.page(ADA)
        own_page = await hall.page(ADA, "/rota")
        assert re.findall(r"what=Cooking&amp;day=([0-9-]+)&", own_page) == ["2026-09-27"], (
            "she was not there on the others"
        )
        assert "has proposed one for" not in own_page, "those days are over"


async def test_oversized_rota_is_shortened_or_refused(tmp_path: Path) -> None:
    world, _ = found_with_members("Ben", durations={"discussion": 0, "notice": 0})
    for number in range(10):
        write_rota_operation(world, ADA, "task", task=f"Field {number}", days=list(range(7)), people=10)
    async with open_pages(tmp_path / "hall", world) as hall:
        page = await hall.page(ADA, "/rota/next?weeks=12")
        assert '<b aria-current="true">2</b>' in page, "of 700 shifts a week"
        for number in range(20):
            write_rota_operation(world, ADA, "task", task=f"Meadow {number}", days=list(range(7)), people=10)
        await hall.hears()
        assert "There is more to do than fits in one rota" in await hall.page(ADA, "/rota/next?weeks=1")


async def test_a_finished_shift_is_neither_given_away_nor_recorded_by_a_second_member(tmp_path: Path) -> None:
    world, _ = found_with_members("Ben", "Cyd", durations={"discussion": 0, "notice": 0})
    write_rota_operation(world, ADA, "task", task="Cooking", days=[0])
    text, rota = propose_rota(world, MONDAY, people=[[membership(world, ADA), 1]], shifts=[[0, 0, 0]])
    adopt_proposal(world, text)

    def record_hours(task: str) -> None:
        body = {"day": str(MONDAY), "unit": "min", "lines": lines_of(world, (ADA, 60), (None, -60)), "text": 0}
        world.say(ADA, "book.entry", body, texts=(task,))

    async with open_pages(tmp_path / "hall", world) as hall:

        async def find_offers() -> list[bool]:
            await hall.hears()
            offers = {"/rota": "I can’t make it", "/begin": "I can’t do this", "/away": 'name="shift"'}
            return [words in await hall.page(ADA, path) for path, words in offers.items()]

        record_hours("Weeding")
        assert await find_offers() == [True] * 3
        record_hours("Cooking")
        assert await find_offers() == [False] * 3
        # Phones that were offline still show the buttons.
        offer = write_rota_operation(world, ADA, "swap", rota, list=rota, shift=0)
        await hall.hears()
        assert "I’ll do it" not in await hall.page(BEN, "/rota") + await hall.page(BEN)
        write_rota_operation(world, BEN, "take", offer, swap=offer)
        await hall.hears()
        assert ">Done</button>" not in await hall.page(BEN, "/rota")


async def test_those_who_share_a_shift_are_not_asked_for_its_other_place(tmp_path: Path) -> None:
    world, _ = found_with_members("Ben", "Cyd", durations={"discussion": 0, "notice": 0})
    write_rota_operation(world, ADA, "task", task="Bathroom", days=[0], people=2)
    people = [[membership(world, who), 1] for who in (ADA, BEN)]
    text, rota = propose_rota(world, MONDAY + timedelta(days=14), people=people, shifts=[[0, 0, 0], [0, 0, 1]])
    adopt_proposal(world, text)
    offer = write_rota_operation(world, ADA, "swap", rota, list=rota, shift=0)
    async with open_pages(tmp_path / "hall", world) as hall:

        async def list_asked(path: str) -> list[Person]:
            await hall.hears()
            return [who for who in (BEN, CYD) if 'data-act="takeShift"' in await hall.page(who, path)]

        assert await list_asked("") == await list_asked("/rota") == [CYD]
        write_rota_operation(world, BEN, "take", offer, swap=offer)  # as an earlier release let him
        assert await list_asked("") == await list_asked("/rota") == [CYD]
