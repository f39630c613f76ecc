"""Tests of the pages for dividing a surplus by hours and difficulty of work: the vote, the text and the payments."""

import html
import re
from datetime import date
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import pytest

from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.errors import Refused
from folkmoot.features.till.surplus_queries import build_effort, draft_share, find_first_day
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.life.money_laws import find_wrong_claims
from tests.pages.halls import ADA, BEN, CLEO, admit_member
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages
from tests.unit.features.test_hours_pages import page_text
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, open_ballot, run_tellers

pytestmark = pytest.mark.trio


def found_council() -> World:
    world = World(charter=small_charter(durations={"notice": 0, "discussion": 0}), named=True)
    for who in (BEN, CLEO):
        admit_member(world, who, [ADA, BEN][: len(world.council.head.members)])
    return world


def record_work(world: World, who: Person, minutes: int, task: str, by: Person, day: str = "2027-03-01") -> None:
    """Record that `who` worked for the whole group.

    by: the member who writes the entry, and thereby confirms it.
    """
    lines = sorted([[MEMBER_ACCOUNT, membership(world, who), minutes], [COMMON_ACCOUNT, b"", -minutes]])
    body = {"day": day, "unit": "min", "lines": lines, "text": 0}
    world.say(by, "book.entry", body, texts=(task,))


def rate_tasks(world: World) -> bytes:
    """Hold a vote on how hard cooking and clearing snow are, with the medians 4 and 2, and return the ballot's id."""
    question = {"rule": "majority-judgement/1", "options": ["Cooking", "Snow"], "seats": 2, "settings": {"best": 5}}
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    ballot = open_ballot(world, tellers, question, title="How hard is each task?")
    for who, marks in ((ADA, [4, 2]), (BEN, [5, 2]), (CLEO, [0, 3])):
        cast_in_ballot(world, ballot, who, marks)
    run_tellers(world, tellers, 1000)
    return ballot


async def read_effort_page(hall: PageClient, who: Person, **asked: str) -> str:
    await hall.hears()
    return page_text(await hall.page(who, f"/effort?{urlencode(asked)}"))


def build_form_fields(ballot: bytes, **more: str) -> dict[str, str]:
    return {
        "vote": format_operation_id(ballot),
        "amount": "100",
        "unit": "EUR",
        "since": "2027-01-01",
        "until": "2027-12-31",
        **more,
    }


async def load_proposed_text(hall: PageClient, ballot: bytes, **more: str) -> str:
    """Return the text that the page proposes for dividing a surplus.

    ballot: the vote on how hard the work was.
    more: other fields of the page's form.
    """
    await hall.hears()
    page = await hall.page(ADA, f"/effort?{urlencode(build_form_fields(ballot, **more))}")
    match = re.search(r'<textarea id="text"[^>]*>(.*?)</textarea>', page, re.S)
    assert match is not None
    return html.unescape(match[1])


async def test_shares_follow_from_the_hours_and_the_rating_of_each_task(tmp_path: Path) -> None:
    world = found_council()
    record_work(world, ADA, 180, "cooking", BEN)  # 3 hours at 4 points
    record_work(world, BEN, 60, "cooking", ADA)  # 1 hour at 4 points, and half an hour at 2
    record_work(world, BEN, 30, "snow", ADA)
    record_work(world, CLEO, 90, "snow", ADA)  # as long as Ben, but all at 2 points
    ballot = rate_tasks(world)
    async with open_pages(tmp_path, world) as hall:
        text = await load_proposed_text(hall, ballot)
        page = await read_effort_page(hall, ADA, **build_form_fields(ballot))
    rows = page[: page.index("Read or change the text")]
    assert re.search(r"Ada 3 hours €60.00 .*Ben .*€25.00 .*Cleo .*€15.00 Total: €100.00", rows)
    assert dict(re.findall(r"(?m)^- (\w+): ([\d.]+) EUR", text)) == {"Ada": "60.00", "Ben": "25.00", "Cleo": "15.00"}


async def test_an_agreed_surplus_is_paid_out_and_each_member_confirms_their_share(tmp_path: Path) -> None:
    world = found_council()
    record_work(world, ADA, 60, "cooking", BEN)
    record_work(world, BEN, 120, "snow", ADA)
    record_work(world, CLEO, 60, "COOKING", ADA)
    record_work(world, CLEO, 30, "shelves", ADA)
    record_work(world, CLEO, 600, "cooking", ADA, day="2026-03-01")  # of another year
    lines = sorted([[MEMBER_ACCOUNT, membership(world, BEN), 600], [COMMON_ACCOUNT, b"", -600]])
    world.say(BEN, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines, "text": 0}, texts=("snow",))
    ballot = rate_tasks(world)
    async with open_pages(tmp_path, world) as hall:
        assert "The middle rating for each: Cooking 4, Snow 2." in page_text(
            await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
        )
        page = await read_effort_page(hall, ADA, **build_form_fields(ballot))
        assert "To the tax office, this is pay or a share of profits" in page
        assert "This has no rating in that vote and does not count: shelves (30 minutes)." in page
        text = await load_proposed_text(hall, ballot)
        assert "- Cooking: 4\n- Snow: 2\n" in text
        parts = re.findall(r"^- (\w+): ([\d.]+) EUR \((.+)\)$", text, re.M)
        assert sorted(one for _, one, _ in parts) == ["33.33", "33.33", "33.34"], (
            "hours to which nobody said yes count nothing"
        )
        assert {name: long for name, _, long in parts} == {"Ada": "1 hour", "Ben": "2 hours", "Cleo": "1 hour"}
        assert "\n= 100.00 EUR\n" in text

        version = world.proposal(ADA, "The surplus", text)
        assert "I’ve paid it out" not in await read_effort_page(hall, ADA), "nothing holds yet"
        decide(world, [ADA, BEN, CLEO], {"kind": "adopt", "proposal": version, "version": version}, (version,))
        world.epoch()
        cents = {name: int(one.replace(".", "")) for name, one, _ in parts}
        page = await read_effort_page(hall, ADA)
        assert all(f"{name}: €{amount / 100:.2f}" in page for name, amount in cents.items())
        assert "I’ve paid it out" in page
        service, council = hall.node.service, hall.node.service.councils[world.council.id]
        assert build_effort(service, council, PeopleNames(service, council)).since == "2028-01-01", (
            "the same hours are shared out once"
        )
        assert "I’ve paid it out" not in await read_effort_page(hall, BEN), (
            "Ada founded it, so she looks after the money"
        )
        assert "Agree first which of you pays this out." not in page
        both = sorted(membership(world, who) for who in (ADA, BEN))
        decide(world, [ADA, BEN, CLEO], {"kind": "office", "office": "treasurer", "members": both})
        world.epoch()
        warned = "The other treasurers are: Ada. Agree first which of you pays this out."
        assert warned in await read_effort_page(hall, BEN), "what one writes apart the other cannot see"

        def entry(who: Person, up: list[Any], down: list[Any], on: bytes) -> bytes:
            amount = cents[who.name]
            body = {"day": "2027-04-01", "unit": "EUR", "lines": sorted([[*up, amount], [*down, -amount]])}
            return world.say(ADA, "book.entry", {**body, "heading": "pay", "on": on}, (on,))

        ours = {
            who.name: entry(who, [MEMBER_ACCOUNT, membership(world, who)], [COMMON_ACCOUNT, b""], version)
            for who in (ADA, BEN, CLEO)
        }
        payment = entry(BEN, [PLACE_ACCOUNT, b"till"], [MEMBER_ACCOUNT, membership(world, BEN)], ours[BEN.name])
        page = await read_effort_page(hall, ADA)
        assert "Another treasurer has to confirm this." in page
        assert "Paid. Waiting for them to confirm." in page
        assert "Not paid yet." in page
        assert "Give everyone" in page
        confirm_entries(world, BEN, payment)
        assert "Received." in await read_effort_page(hall, ADA)
        await hall.hears()
        till = page_text(await hall.page(BEN, "/till"))
        assert "For your work for us: €33.33." in till or "For your work for us: €33.34." in till


async def test_an_invalid_surplus_is_explained(tmp_path: Path) -> None:
    world = found_council()
    record_work(world, ADA, 60, "cooking", BEN)
    async with open_pages(tmp_path, world) as hall:
        page = await read_effort_page(hall, ADA)
        assert "Ask everyone how hard each task is" in page
        assert "How much is there to share out?" not in page, "there is no vote yet"
        ballot = rate_tasks(world)
        assert "How much is there to share out?" in await read_effort_page(hall, ADA)
        for more, message in (
            ({"amount": "1.234"}, "two different amounts"),
            ({"amount": "0"}, "Write how much it was."),
            ({"since": "2028-01-01"}, "confirmed for these days. Choose other days."),
            ({"vote": format_operation_id(world.council.id)}, "That vote did not ask how hard each task is"),
        ):
            page = await read_effort_page(hall, ADA, **build_form_fields(ballot, **more))
            assert message in page, page
            assert "What each of us would get" not in page


async def test_a_text_about_something_else_pays_no_one(tmp_path: Path) -> None:
    world = found_council()
    version = world.proposal(ADA, "What each gives for the roof", "- Ada: 10.00 EUR\n- Ben: 5.00 EUR\n= 15.00 EUR")
    decide(world, [ADA, BEN, CLEO], {"kind": "adopt", "proposal": version, "version": version}, (version,))
    world.epoch()
    async with open_pages(tmp_path, world) as hall:
        assert "What each gives" not in await read_effort_page(hall, ADA)


@pytest.mark.parametrize(
    ("month", "years", "year"), [(1, {2026, 2027}, 2026), (6, {2026}, 2026), (6, {2026, 2027}, 2027), (1, {2027}, 2027)]
)
async def test_a_first_surplus_can_be_that_of_last_year(month: int, years: set[int], year: int) -> None:
    assert find_first_day(date(2027, month, 9), years) == date(year, 1, 1)


async def test_only_the_page_begins_with_last_year(tmp_path: Path) -> None:
    world = found_council()
    day = today(world.clock)
    record_work(world, ADA, 60, "cooking", BEN, day=f"{day.year - 1}-11-01")
    ballot, first = format_operation_id(rate_tasks(world)), date(day.year, 1, 1)
    async with open_pages(tmp_path, world) as hall:
        assert f'name="since" value="{day.year - 1}-01-01"' in await hall.page(ADA, "/effort")
        service, council = hall.node.service, hall.node.service.councils[world.council.id]
        source = service, council, PeopleNames(service, council)
        assert build_effort(*source).since == first.isoformat()
        with pytest.raises(Refused, match=f"No hours .* from {first} .* --since"):
            draft_share(*source, terminal_reader(None), ballot, 100, "EUR", (first, day))


@pytest.mark.parametrize(
    ("event", "state"), [("made up", "open"), ("recorded twice", "owed"), ("undone", "open"), ("transferred", "done")]
)
async def test_a_share_is_paid_only_if_the_fund_paid_it(tmp_path: Path, event: str, state: str) -> None:
    world = found_council()
    text = f"{format_operation_id(rate_tasks(world))}\n- Ben: 9.00 EUR\n= 9.00 EUR"
    version = world.proposal(ADA, "The surplus", text)
    decide(world, [ADA, BEN, CLEO], {"kind": "adopt", "proposal": version, "version": version}, (version,))
    world.epoch()
    fields = {"unit": "EUR", "heading": "pay", "on": version, "needs": (version,)}
    share = write_entry(world, CLEO if event == "made up" else ADA, (BEN, 900), (None, -900), **fields)
    if event == "recorded twice":
        write_entry(world, ADA, (BEN, 900), (None, -900), **fields)
    elif event == "undone":
        write_entry(world, BEN, (BEN, -900), (None, 900), unit="EUR", on=share, needs=(share,))
    elif event == "transferred":
        confirm_entries(world, BEN, write_entry(world, ADA, (("place", "bank"), 900), (BEN, -900), unit="EUR"))
    async with open_pages(tmp_path, world) as hall:
        await hall.hears()
        service = hall.node.service
        council = service.councils[world.council.id]
        (agreed,) = build_effort(service, council, PeopleNames(service, council)).agreed
        assert list(find_wrong_claims(service, council)) == []
        assert [part.state for part in agreed.parts] == [state]
