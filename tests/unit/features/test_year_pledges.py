"""Tests of a pledge round: members state how much they can pay, which sets each household's monthly contribution.

For a secret round, the accounts contain only the sum.
"""

import re
from pathlib import Path

import pytest
from msgspec import to_builtins

from folkmoot.features.accounts.schemas import BankAnswer
from folkmoot.features.year.pledges_queries import list_pledges
from folkmoot.features.year.queries import get_last_contributions
from folkmoot.features.year.routes import compare_bank_file
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import leave, membership
from tests.life import life_events
from tests.life.stories import commune_after
from tests.support.councils.account_entries import write_entry
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio

ADA, BEN, CYD = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd")]
MAY = b"Date,Name,Description,Amount,Currency\n2026-09-01,Ben Berg,farm,80.00,EUR\n2026-09-02,C. Kaya,farm,90.00,EUR\n"
JUNE = MAY.replace(b"2026-09", b"2026-10")


async def test_an_open_round_becomes_contributions_with_one_press(tmp_path: Path) -> None:
    world = World(ADA, small_charter("Farm", durations={"notice": 0, "discussion": 0, "grace": 1}), named=True)
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    write_entry(world, ADA, (("home", "barn"), -7000), (None, 7000), unit="EUR", heading="contributions")
    ballot = open_ballot(
        world, teller, to_builtins(build_pledge_question([("", 225)], 3, secret=False)), title="The farm, each month"
    )
    for who, amounts in zip(PEOPLE, ([60, 0, 0], [60, 20, 10], [75, 15, 0]), strict=True):
        cast_in_ballot(world, ballot, who, amounts)
    async with open_pages(tmp_path / "hall", world) as hall:
        assert "duePromised" not in await hall.page(ADA, "/year"), "it is not over"
        world.clock += 600_000
        run_tellers(world, teller, 60)
        world.epoch()
        await hall.hears()
        assert "duePromised" in await hall.page(ADA, "/year")
        _, (draft,) = await hall.press(ADA, f"/year/ask/{format_operation_id(ballot)}?months=1&unit=EUR&need=1", {})
        homes = [(bytes.fromhex(name).decode(), -amount) for kind, name, amount in draft["lines"] if kind == "home"]
        assert sorted(amount for _, amount in homes) == [6000, 8000, 9000], "the second amounts are enough"
        assert "duePromised" not in await hall.page(BEN, "/year"), "she does not look after the money"
        reminder = "Ask for it once or every month."
        assert reminder in await hall.page(ADA)
        assert reminder not in await hall.page(BEN)
        assert "You owe nothing" not in await hall.page(BEN, "/us?show=tools"), "the barn may be his"
        lines = [(("home", name), -amount) for name, amount in homes]
        write_entry(world, ADA, *lines, (None, 23000), unit="EUR", heading="contributions", on=ballot, needs=(ballot,))
        await hall.hears()
        notice = "You owe the common fund €80.00 in contributions."
        told = {"": notice, "/money": notice, "/us?show=tools": "You owe €80.00", "/leaving": "all of us €80.00"}
        for path, words in told.items():
            assert plain_page_text(await hall.page(BEN, path)).count(words) == 1, path
        service, ben = hall.node.service, membership(world, BEN)
        council = service.get_council(world.council.id)
        (item,) = list_inbox_items(service, council, ben, only=["contribution"])
        assert not list_inbox_items(service, council, ben, item.time, only=["contribution"]), "he is told once"
        assert "duePromised" not in await hall.page(ADA, "/year")
        assert reminder not in await hall.page(ADA)
        assert [one.name for one in get_last_contributions(world.council).homes] == sorted(
            ["barn", *(name for name, _ in homes)]
        ), "it comes on top"


async def compare_statement(hall: PageClient, data: bytes) -> BankAnswer:
    await hall.hears()
    service, council = hall.node.service, hall.node.service.get_council(hall.world.council.id)
    return await compare_bank_file(
        service, council, PeopleNames(service, council), encode([data, None, "bank"]), hall.hall.local.config
    )


async def test_payments_for_a_secret_round_are_matched_next_month_without_names(tmp_path: Path) -> None:
    farm = SecretCouncil("Ben", "Cyd")
    ballot = farm.open(to_builtins(build_pledge_question([("", 225)], 3, secret=True)))
    for who, amounts in zip(farm.people, ([12, 0, 0], [12, 4, 2], [15, 3, 0]), strict=True):  # in steps of 5
        farm.vote(ballot, who, amounts)
    farm.run(900)
    world = farm.world
    async with open_pages(tmp_path / "hall", world) as hall:
        await hall.hears()
        service, council = hall.node.service, hall.node.service.get_council(world.council.id)
        (pledge,) = list_pledges(service, council, PeopleNames(service, council), "EUR")
        assert (pledge.secret, pledge.homes) == (True, [("Shall we?", 23000)])
        home = ("home", "Shall we?")
        on = parse_operation_id(pledge.ballot)
        write_entry(world, ADA, (home, -23000), (None, 23000), unit="EUR", heading="contributions", on=on, needs=(on,))
        first = await compare_statement(hall, MAY)
        assert first.nameless == ["Shall we?"]
        assert [line.sort for line in first.lines] == [None, None]
        for line in first.lines:  # the same entries as the page writes
            lines = ((("place", "bank"), -line.amount), (home, line.amount))
            write_entry(world, ADA, *lines, unit="EUR", mark=bytes.fromhex(line.mark), day=line.day)
        assert (await compare_statement(hall, MAY)).known == 2
        assert [line.name for line in (await compare_statement(hall, JUNE)).lines] == ["Shall we?"] * 2
        stored = b"".join(path.read_bytes() for path in hall.hall.local.config.home.glob("*.json"))
        assert b"Kaya" not in stored, "names are not kept"
        page = await hall.page(BEN, f"/b/{pledge.ballot}")
        assert "Promised €230.00 · received €170.00" in page
        assert "€80.00" not in page
        assert 'name="contribution"' not in await hall.page(BEN, "/till"), "his entry would show his name"
        assert 'name="contribution"' in await hall.page(ADA, "/till")

        leave(world, CYD)
        world.epoch()
        await hall.hears()
        page = plain_page_text(await hall.page(ADA, f"/b/{pledge.ballot}"))
        assert re.search(r"This total includes people who have since left: \S+\. ", page)
        assert "Without them" not in page, "nobody knows how much that is"


async def test_a_departed_members_home_is_no_longer_asked_to_contribute(tmp_path: Path) -> None:
    c = commune_after(
        "Ada pay; Ada ask_money; Ada vote 2; Ben vote 2; Cyd vote 2; Dov vote 2; Ada a_day - 2; Ada ask_promised; Ada a_day - 11"
    )
    async with open_pages(tmp_path / "hall", c.world) as hall:
        assert "You contribute this every month: €2.00" in plain_page_text(
            await hall.page(c.people["Dov"].person, "/leaving")
        )
        assert "4 households are asked for €8.00 in total" in plain_page_text(
            await hall.page(c.people["Ada"].person, "/year")
        )
        life_events.leave(c, "Dov", b"", 0)
        c.epoch()
        await hall.hears()
        page = plain_page_text(await hall.page(c.people["Ada"].person, "/year"))
        assert "3 households are asked for €6.00 in total" in page
