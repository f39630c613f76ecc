"""Tests of the pages about a year's money: entries drawn by lot for a check, each payment with its comments, and the
printed sheet of a month.
"""

from collections.abc import AsyncIterator
from datetime import timedelta
from html import unescape
from pathlib import Path

import pytest

from folkmoot.features.year.queries import get_last_contributions
from folkmoot.formats.parsing.dates import today
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member
from tests.support.councils.account_entries import confirm_entries, lines_of, write_entry
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")
BANK, FLAT, KITCHEN = ("place", "bank"), ("home", "Flat 07"), ("ours", "kitchen")


@pytest.fixture
async def house(tmp_path: Path) -> AsyncIterator[PageClient]:
    """The pages of a council in which Ada manages the money: contributions, one payment, and food in two months."""
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    async with open_pages(tmp_path / "hall", world) as hall:
        write_entry(world, ADA, (None, 5000), (FLAT, -5000), unit="EUR", day="2026-02-01", heading="contributions")
        write_entry(world, ADA, (FLAT, 5000), (BANK, -5000), unit="EUR", day="2026-02-03")
        write_entry(world, ADA, (BANK, 1200), (KITCHEN, -1200), unit="EUR", day="2026-02-20", heading="food")
        write_entry(world, ADA, (BANK, 700), (KITCHEN, -700), unit="EUR", day="2026-03-02", heading="food")
        write_entry(world, BEN, (BEN, 900), (ADA, -900), unit="EUR", day="2026-02-04")
        await hall.hears()
        yield hall


async def test_a_months_sheet_has_totals_and_no_personal_accounts(house: PageClient) -> None:
    february = unescape(await house.page(BEN, "/year/sheet?month=2026-02"))
    for expected in (
        "February 2026",
        "€50.00 came in.",
        "contributions: €50.00",
        "food: €12.00",
        "There was €38.00 at the end.",
        "bank: €38.00",
        "by Ada.",
    ):
        assert expected in february
    march = unescape(await house.page(BEN, "/year/sheet?month=2026-03"))
    assert "We began with €38.00 in cash and at the bank." in march
    assert "There was €31.00 at the end." in march
    assert "Flat 07" not in february + march


async def test_randomly_chosen_entries_are_listed_for_discussion(house: PageClient) -> None:
    drawn = unescape(await house.page(BEN, "/year/sample?lot=4+8+15&year=2026&count=40"))
    for expected in ("€50.00 from Flat 07 to bank", "€12.00 from bank to kitchen", "3 of these have no comment yet."):
        assert expected in drawn
    assert "requested from" not in drawn, "no money has moved, and there is no receipt"
    assert drawn == unescape(await house.page(BEN, "/year/sample?lot=4+8+15&year=2026&count=40"))


async def test_a_check_of_the_accounts_begins_with_the_last_year_that_has_ended(house: PageClient) -> None:
    year = today(house.node.service.clock()).year
    for day in (f"{year - 1}-12-20", f"{year}-01-01"):
        write_entry(house.world, ADA, (BANK, 100), (KITCHEN, -100), unit="EUR", day=day)
    await house.hears()
    assert f'<option value="{year - 1}" selected>' in await house.page(BEN, "/year/sample")


async def test_a_payment_is_shown_with_its_receipt_and_comments(house: PageClient) -> None:
    world = house.world
    lines = lines_of(world, (BEN, 500), (KITCHEN, -500))
    tea = world.say(
        BEN, "book.entry", {"day": "2026-04-01", "unit": "EUR", "lines": lines, "files": [0]}, texts=("tea",)
    )
    await house.hears()
    page = unescape(await house.page(ADA, f"/w/{format_operation_id(tea)}"))
    for expected in ("€5.00 from Ben to kitchen", "recorded by Ben", "This does not count yet", "Receipt 1"):
        assert expected in page
    world.say(ADA, "comment.write", {"on": tea, "text": 0}, (tea,), texts=("Is this all of it?",))
    await house.hears()
    assert "Is this all of it?" in await house.page(BEN, f"/w/{format_operation_id(tea)}")


async def test_opening_balance_is_not_counted_as_income(house: PageClient) -> None:
    """The treasurer's first count of the cash is the opening balance; a later one shows a difference."""
    for day, amount in (("2026-01-01", 8500), ("2026-02-01", 300)):
        write_entry(
            house.world, ADA, (None, amount), (("place", "till"), -amount), unit="EUR", day=day, heading="count"
        )
    tea = write_entry(house.world, BEN, (BEN, 900), (KITCHEN, -900), unit="EUR", day="2026-02-02")
    confirm_entries(house.world, ADA, tea)
    write_entry(
        house.world, ADA, (("place", "till"), 900), (BEN, -900), unit="EUR", day="2026-02-03", needs=(tea,), on=tea
    )
    await house.hears()
    february = unescape(await house.page(BEN, "/year/sheet?month=2026-02"))
    assert "We began with €85.00 in cash and at the bank." in february
    assert "found when the money was counted: €3.00" in february
    assert "kitchen: €9.00" in february, "what went back is told by what was bought"


async def test_report_separates_sentences_from_lists(house: PageClient) -> None:
    page = unescape(await house.page(ADA, "/year"))
    assert "- contributions: €50.00\n\n€19.00 went out.\n- food: €19.00\n\nThere was €31.00 at the end." in page


async def test_separately_billed_households_are_billed_together_next_month(house: PageClient) -> None:
    for home, amount in (("flat 09", 4000), ("flat 08", 6050), ("flat 09", 4500)):
        write_entry(
            house.world,
            ADA,
            (None, amount),
            (("home", home), -amount),
            unit="EUR",
            day="2026-04-02",
            heading="contributions",
        )
    await house.hears()
    asked = get_last_contributions(house.node.service.get_council(house.world.council.id))
    assert [(one.name, one.amount) for one in asked.homes] == [("Flat 07", 5000), ("flat 08", 6050), ("flat 09", 4500)]
    assert "3 households are asked for €155.50 in total" in unescape(await house.page(ADA, "/year"))


async def test_the_treasurer_can_ask_for_contributions_again_next_month(house: PageClient) -> None:
    reminder, seven = "A new month has begun. One press asks each household for its contribution.", ("home", "Flat 07")

    async def request_on(day: str) -> tuple[bool, bool]:
        write_entry(house.world, ADA, (None, 5000), (seven, -5000), unit="EUR", day=day, heading="contributions")
        await house.hears()
        return reminder in await house.page(ADA), reminder in await house.page(BEN)

    this_day = today(house.world.clock)
    last_month = this_day.replace(day=1) - timedelta(days=1)
    assert await request_on(f"{last_month - timedelta(days=31)}") == (False, False), (
        "nobody wanted any for a whole month"
    )
    assert await request_on(f"{last_month}") == (True, False)
    assert await request_on(f"{this_day}") == (False, False)


async def test_bank_payments_are_not_listed_as_cash(house: PageClient) -> None:
    till = unescape(await house.page(BEN, "/till"))
    assert "€12.00 from bank to kitchen." in till
    assert "€50.00 requested from Flat 07." in till
    assert "Paid from the common fund" not in till
