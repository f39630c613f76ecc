"""Tests: the fund owes a purchase until it has paid for it, and never again."""

from pathlib import Path

import pytest

from folkmoot.features.till.queries import match_refunds
from folkmoot.views.messages.people import PeopleNames
from tests.life.account_entries import _entry, buy, yes
from tests.life.money_laws import find_wrong_claims, find_wrong_money
from tests.life.stories import commune_after
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

TILL = ("place", "till")


@pytest.mark.parametrize("claim", ["withdrawn refund", "unconfirmed reversal"])
async def test_refunded_purchase_stays_refunded(tmp_path: Path, claim: str) -> None:
    world, _ = make_council()
    purchase = write_entry(world, CYD, (CYD, 900), (None, -900), unit="EUR")
    confirm_entries(world, ADA, purchase)
    async with open_pages(tmp_path, world) as hall:
        assert "Not paid back yet." in await hall.page(ADA, "/till")
        refund = write_entry(world, ADA, (TILL, 900), (CYD, -900), unit="EUR", on=purchase, needs=(purchase,))
        confirm_entries(world, CYD, refund)
        if claim == "withdrawn refund":
            second = write_entry(world, CYD, (TILL, 900), (CYD, -900), unit="EUR", on=purchase, needs=(purchase,))
            confirm_entries(world, CYD, second, no=True)
        else:
            second = write_entry(world, CYD, (TILL, -900), (CYD, 900), unit="EUR", on=refund, needs=(refund,))
        await hall.hears()
        assert list(find_wrong_claims(hall.node.service, hall.node.service.get_council(world.council.id))) == []
        assert "Not paid back yet." not in await hall.page(ADA, "/till")
        write_entry(world, ADA, (TILL, -900), (CYD, 900), unit="EUR", on=refund, needs=(refund,))
        await hall.hears()
        assert "Not paid back yet." in await hall.page(ADA, "/till")


async def test_a_later_purchase_reopens_none_that_one_transfer_paid(tmp_path: Path) -> None:
    world, _ = make_council()
    for price in (1000, 2000):
        write_entry(world, ADA, (CYD, price), (None, -price), unit="EUR")
    confirm_entries(world, CYD, write_entry(world, ADA, (("place", "bank"), 3000), (CYD, -3000), unit="EUR"))
    async with open_pages(tmp_path, world) as hall:
        for count, price in enumerate((500, 3000), 1):
            write_entry(world, ADA, (CYD, price), (None, -price), unit="EUR")
            await hall.hears()
            assert (await hall.page(ADA, "/till")).count('data-act="giveBack"') == count


async def test_only_a_full_payment_to_the_buyer_settles_a_purchase(tmp_path: Path) -> None:
    world, _ = make_council()
    purchase = write_entry(world, ADA, (CYD, 900), (None, -900), unit="EUR")
    async with open_pages(tmp_path, world) as hall:
        for author, payee, amount, unit, is_owed in (
            (BEN, CYD, 900, "EUR", True),
            (ADA, BEN, 900, "EUR", True),
            (ADA, CYD, 900, "JPY", True),
            (ADA, CYD, 1, "EUR", True),
            (ADA, CYD, 899, "EUR", False),
        ):
            write_entry(world, author, (TILL, amount), (payee, -amount), unit=unit, on=purchase, needs=(purchase,))
            await hall.hears()
            assert list(find_wrong_claims(hall.node.service, hall.node.service.get_council(world.council.id))) == []
            assert ("Not paid back yet." in await hall.page(ADA, "/till")) == is_owed


async def test_the_laws_of_money_hold_when_one_transfer_pays_two_purchases() -> None:
    c = commune_after("Ben buy; Ada yes 1; Ben buy_for; Ada yes 3")
    yes(c, "Ben", _entry(c, "Ada", "EUR", ["place", b"bank"], ["member", c.member("Ben")], 1600), 0)
    yes(c, "Ada", buy(c, "Ben", b"", 0), 0)
    assert list(find_wrong_money(c, PeopleNames(c.shelf, c.council))) == []


@pytest.mark.parametrize(
    ("steps", "unpaid"),
    [
        ("1 lends 20, 2 gets 20, 3 buys 20", [20]),
        ("3 buys 20, 2 gets 20, 1 lends 20", [20]),
        ("1 buys 20, 2 lends 20, 3 gets 20", [20]),
        ("1 buys 20, 2 gets 20, 3 lends 50", []),
        ("1 gets 20, 2 buys 20, 3 buys 20", [20]),
        ("1 buys 20, 2 gets 5, 3 gets 15", []),
        ("1 buys 10, 2 buys 20, 3 gets 15", [20]),
        ("1 buys 10, 2 buys 20, 3 gets 20", [10]),
        ("2 buys 10, 2 buys 20, 3 gets 30, 1 buys 5", [5]),
    ],
)
async def test_the_newest_purchases_are_unpaid_up_to_the_balance(steps: str, unpaid: list[int]) -> None:
    """Each step has its month, and they are recorded in this order."""
    world, _ = make_council()
    for month, verb, size in map(str.split, steps.split(",")):
        amount = -int(size) if verb == "gets" else int(size)
        other = None if verb == "buys" else ("place", "bank")
        entry = write_entry(world, ADA, (CYD, amount), (other, -amount), unit="EUR", day=f"2025-0{month}-10")
        confirm_entries(world, CYD, entry)
    assert [entry.body.lines[0][2] for entry in match_refunds(world.council).unpaid] == unpaid
