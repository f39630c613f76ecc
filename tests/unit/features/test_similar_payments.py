"""Tests of bank payments that look like one that is already recorded."""

from pathlib import Path

import pytest

from folkmoot.features.accounts.schemas import BankAnswer
from folkmoot.features.year.bank_queries import compare_statement
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Payment, Statement
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.account_entries import lines_of, write_entry
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA = Person("Ada")
DAY = "2027-05-03"


async def compare(hall: PageClient, place: str, payer: str, balance: int) -> BankAnswer:
    await hall.hears()
    service = hall.node.service
    council = service.get_council(hall.world.council.id)
    statement = Statement([Payment(DAY, "EUR", 500, payer, "")], balance=Balance(DAY, "EUR", balance))
    return compare_statement(service, council, PeopleNames(service, council), statement, place)


def record(world: World, place: str, answer: BankAnswer) -> bytes:
    (line,) = answer.lines
    lines = lines_of(world, (("place", place), -line.amount), (None, line.amount))
    body = {"day": DAY, "unit": "EUR", "lines": lines, "text": 0, "mark": bytes.fromhex(line.mark)}
    return world.say(ADA, "book.entry", body, texts=(f"{line.who}\n",))


@pytest.mark.parametrize(("place", "payer", "balance"), [("savings", "Novak", 7500), ("bank", "Ohm", 2000)])
async def test_a_similar_payment_is_new_if_the_balance_lacks_it(
    tmp_path: Path, place: str, payer: str, balance: int
) -> None:
    world = World(named=True)
    for name, amount in (("bank", 1000), ("savings", 7000)):
        write_entry(world, ADA, (("place", name), -amount), (None, amount), unit="EUR", heading="count")
    async with open_pages(tmp_path, world) as hall:
        record(world, "bank", await compare(hall, "bank", "Novak", 1500))
        repeated = await compare(hall, place, payer, 1500)  # under a wrong name, or in another format
        assert all(line.entry or line.like for line in repeated.lines)

        answer = await compare(hall, place, payer, balance)
        assert ([line.entry for line in answer.lines], answer.known, answer.book) == ([None], 0, balance)
        record(world, place, answer)
        for file in (("bank", "Novak", 1500), (place, payer, balance)):
            again = await compare(hall, *file)
            assert (again.lines, again.twice) == ([], [])
        further = await compare(hall, place, payer, balance + 500)
        assert all(line.like for line in further.lines), "a second equal payment is at most a question"


async def test_the_import_and_the_report_undo_the_same_duplicates(tmp_path: Path) -> None:
    world = World(named=True)
    async with open_pages(tmp_path, world) as hall:
        answer = await compare(hall, "bank", "Novak", 500)
        for _ in range(8):
            record(world, "bank", answer)
        (copies,) = (await compare(hall, "bank", "Novak", 500)).twice
        council = hall.node.service.get_council(world.council.id)
        assert copies[1:] == [format_operation_id(entry.id) for entry in list_duplicates(council)]
