"""Tests: a member cannot make the fund owe her a purchase again."""

from pathlib import Path

import pytest

from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.farm_councils import ADA, CYD, make_council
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
        assert "Not paid back yet." not in await hall.page(ADA, "/till")
        write_entry(world, ADA, (TILL, -900), (CYD, 900), unit="EUR", on=refund, needs=(refund,))
        await hall.hears()
        assert "Not paid back yet." in await hall.page(ADA, "/till")
