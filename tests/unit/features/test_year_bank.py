"""Tests of comparing a bank statement with the council's accounts, including duplicate entries and file errors."""

import re
from pathlib import Path

import pytest

from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.schemas import BankAnswer
from folkmoot.features.year.bank_messages import describe_statement
from folkmoot.features.year.bank_queries import compare_statement, list_account_names
from folkmoot.features.year.routes import compare_bank_file
from folkmoot.formats.file_formats.accounts.bank_file import mark_payments, read_bank_file
from folkmoot.formats.file_formats.spreadsheets.messages import ERROR_TEXTS, describe_file_error
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from tests.pages.halls import admit_member
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

ADA, BEN = Person("Ada"), Person("Ben")
MAY = b"Date,Name,Description,Amount,Currency\n2027-05-03,N. Novak,flat 07,50.00,EUR\n2027-05-04,Sure,tax,-8.00,EUR\n"
ROOT = Path(__file__).parents[3]


@pytest.mark.trio
async def test_a_duplicate_entry_counts_once_after_the_correction(tmp_path: Path) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    async with open_pages(tmp_path / "hall", world) as house:

        async def compare() -> BankAnswer:
            await house.hears()
            council = house.node.service.get_council(world.council.id)
            return compare_statement(
                house.node.service, council, PeopleNames(house.node.service, council), read_bank_file(MAY), "bank"
            )

        (_, mark), _ = mark_payments(read_bank_file(MAY).payments)
        lines = (("place", "bank"), -5000), (("home", "flat 07"), 5000)
        entries = [
            write_entry(world, ADA, *lines, unit="EUR", mark=mark, day=day) for day in ("2027-05-03", "2027-05-04")
        ]
        comparison = await compare()
        assert (comparison.known, len(comparison.twice), [one.who for one in comparison.lines]) == (1, 1, ["Sure"])
        back = (("place", "bank"), 5000), (("home", "flat 07"), -5000)
        write_entry(world, ADA, *back, unit="EUR", needs=(entries[1],), on=entries[1])
        assert (await compare()).twice == []
        assert "See what is in it" in await house.page(ADA, "/year/bank")
        assert (await house.asks(BEN, "/year/bank"))[0] == 403


@pytest.mark.trio
async def test_the_page_says_that_an_account_has_no_opening_balance(tmp_path: Path) -> None:
    world = World(named=True)
    async with open_pages(tmp_path / "hall", world) as house:

        async def is_told() -> bool:
            await house.hears()
            _, preview = await house.press(ADA, "/year/bank", encode([MAY, "EUR", "bank"]))
            return any("no opening balance" in sentence for sentence in preview["told"])

        assert await is_told()
        write_entry(world, ADA, (("place", "bank"), -5000), (None, 5000), unit="EUR", heading="count", day="2027-05-03")
        assert not await is_told()


@pytest.mark.trio
async def test_dollar_sign_is_read_as_the_currency_of_the_accounts(tmp_path: Path) -> None:
    world = World(named=True)
    june = b"Date,Description,Amount,Balance\n13/06/2026,Insurance,-$30.00,$970.00\n14/06/2026,Novak,$50.00,$1020.00\n"
    async with open_pages(tmp_path / "hall", world) as house:

        async def compare() -> BankAnswer:
            await house.hears()
            service = house.node.service
            council = service.get_council(world.council.id)
            return await compare_bank_file(
                service, council, PeopleNames(service, council), encode([june, None, "bank"])
            )

        with pytest.raises(Malformed, match="the currency is missing"):
            await compare()
        write_entry(world, ADA, (None, 5000), (("home", "flat 07"), -5000), unit="AUD")
        assert [one.unit for one in (await compare()).lines] == ["AUD", "AUD"]


@pytest.mark.trio
@pytest.mark.parametrize("undo", ["reverse", "withdraw"])
async def test_an_undone_entry_suggests_no_currency_or_account(tmp_path: Path, undo: str) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    async with open_pages(tmp_path / "hall", world) as house:

        async def suggest():
            await house.hears()
            service = house.node.service
            council = service.get_council(world.council.id)
            answer = compare_statement(service, council, PeopleNames(service, council), read_bank_file(MAY), "bank")
            return (
                find_usual_currency(council),
                find_usual_currency(council, place=b"bank"),
                list_account_names(council, "home"),
                bool(answer.lines[0].account or answer.lines[0].guess),
            )

        author = ADA if undo == "reverse" else BEN  # Only the treasurer's entry counts at once.
        entry = write_entry(world, author, (("place", "bank"), -700), (("home", "flat 07"), 700), unit="AUD")
        assert await suggest() == ("AUD", "AUD", ["flat 07"], True)
        if undo == "reverse":
            back = (("place", "bank"), 700), (("home", "flat 07"), -700)
            write_entry(world, ADA, *back, unit="AUD", needs=(entry,), on=entry)
        else:
            confirm_entries(world, BEN, entry, no=True)
        assert await suggest() == (None, None, [], False)


def test_every_file_error_has_a_message_for_the_pages() -> None:
    sources = [
        path.read_text()
        for folder in ("features/accounts", "formats/file_formats/accounts", "formats/file_formats/spreadsheets")
        for path in (ROOT / "node" / "folkmoot" / folder).rglob("*.py")
    ]
    rules = {rule for text in sources for rule in re.findall(r'"((?:bank|brought|file|table|workbook)\.\w+)"', text)}
    assert rules
    assert rules <= ERROR_TEXTS.keys()


def test_an_error_in_a_file_is_reported_with_its_line() -> None:
    with pytest.raises(Malformed) as fault:
        read_bank_file(b"Date,Amount\n2027-05-03,5.00\n2027-05-04,n/a\n", "EUR")
    assert describe_file_error(fault.value, load_language()) == "Line 3: “n/a” is not an amount. Correct it."
    assert describe_file_error(Malformed("bank.camt", "..."), load_language()).startswith("The file is damaged")


@pytest.mark.trio
async def test_a_word_shared_by_several_payers_identifies_no_payment(tmp_path: Path) -> None:
    world = World(named=True)
    for number, home in enumerate(("flat 07", "flat 08", "flat 07", "flat 08")):
        lines = sorted([["place", b"bank", -5000 - number], ["home", home.encode(), 5000 + number]])
        body = {"day": "2027-05-03", "unit": "EUR", "lines": lines, "text": 0, "mark": bytes([number]) * 32}
        world.say(ADA, "book.entry", body, texts=("Rent\n" if number < 2 else f"Payer {home}\n",))
    june = b"Date,Name,Description,Amount,Currency\n2027-06-03,Rent,,50.00,EUR\n2027-06-03,Payer flat 07,,51.00,EUR\n"
    async with open_pages(tmp_path / "hall", world) as house:
        await house.hears()
        council = house.node.service.get_council(world.council.id)
        comparison = compare_statement(
            house.node.service, council, PeopleNames(house.node.service, council), read_bank_file(june), "bank"
        )
        assert [one.name for one in comparison.lines] == [None, "flat 07"]


@pytest.mark.trio
async def test_the_opening_balance_is_asked_for_again_after_a_correction(tmp_path: Path) -> None:
    world = World(named=True)
    text = (
        b"Date,Name,Amount,Currency,Balance\n2027-05-03,N. Novak,50.00,EUR,1050.00\n2027-05-04,Tax,-8.25,EUR,1041.75\n"
    )
    async with open_pages(tmp_path / "hall", world) as house:

        async def get_opening_balance() -> int | None:
            await house.hears()
            council = house.node.service.get_council(world.council.id)
            return compare_statement(
                house.node.service, council, PeopleNames(house.node.service, council), read_bank_file(text), "bank"
            ).before

        assert await get_opening_balance() == 100000
        lines = (("place", "bank"), -10000), (None, 10000)  # a zero was forgotten
        opening = write_entry(world, ADA, *lines, unit="EUR", heading="count")
        assert await get_opening_balance() is None
        write_entry(
            world, ADA, *((account, -amount) for account, amount in lines), unit="EUR", needs=(opening,), on=opening
        )
        assert await get_opening_balance() == 100000


@pytest.mark.trio
@pytest.mark.parametrize("claim", ["typed", "imported", "other format", "inflated", "disputed"])
async def test_an_import_confirms_no_entry_unseen(tmp_path: Path, claim: str) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    (_, mark), _ = mark_payments(read_bank_file(MAY).payments)
    fields = {} if claim == "typed" else {"mark": mark}
    bank = ("place", "bank")
    if claim == "other format":
        confirm_entries(world, ADA, write_entry(world, BEN, (bank, -1), (None, 1), unit="EUR", mark=b"m" * 32))
        fields = {"mark": b"n" * 32}
    lines = [(None, -85000), (BEN, 90000)] if claim == "inflated" else [(BEN, 5000)]
    entry = write_entry(world, BEN, (bank, -5000), *lines, unit="EUR", day="2027-05-03", **fields)
    if claim == "disputed":
        confirm_entries(world, ADA, entry, no=True)
    async with open_pages(tmp_path / "hall", world) as house:
        await house.hears()
        service = house.node.service
        council = service.get_council(world.council.id)
        answer = compare_statement(service, council, PeopleNames(service, council), read_bank_file(MAY), "bank")
    preview = " ".join(describe_statement(answer, load_language(), str))
    assert answer.lines[0].waits == (claim in ("imported", "other format"))
    assert ("Ben" in preview and "N. Novak" in preview) == answer.lines[0].waits


@pytest.mark.trio
async def test_a_members_unconfirmed_entries_do_not_change_the_opening_balance(tmp_path: Path) -> None:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    statement = read_bank_file(
        b"Date,Name,Amount,Currency,Balance\n2027-05-03,N. Novak,50.00,EUR,1050.00\n2027-05-04,Tax,-8.25,EUR,1041.75\n"
    )
    (_, mark), _ = mark_payments(statement.payments)
    for amount, heading in ((30000, "gift"), (5000, "gift"), (100, "count")):
        lines = (("place", "bank"), -amount), (None, amount)
        write_entry(world, BEN, *lines, unit="EUR", day="2027-05-03", heading=heading, mark=mark)
    async with open_pages(tmp_path / "hall", world) as house:
        service = house.node.service
        council = service.get_council(world.council.id)
        assert compare_statement(service, council, PeopleNames(service, council), statement, "bank").before == 100000
