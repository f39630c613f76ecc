"""Tests: entries that no form writes are shown in full."""

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.account_entries import write_entry
from tests.support.pages.page_client import PageClient, plain_page_text
from tests.unit.features.test_money_pages import ADA, BEN, CYD, house

__all__ = ["house"]

pytestmark = pytest.mark.trio

TILL = ("place", "till")


async def test_entry_among_three_members_can_be_disputed(house: PageClient) -> None:
    world = house.world
    entry = write_entry(world, CYD, (CYD, 900), (ADA, 100), (BEN, -1000), unit="EUR")
    await house.hears()
    page = await house.page(BEN, "/till")
    assert f'data-act="notSo" data-entries="{format_operation_id(entry)}"' in page
    assert " to Ben." in plain_page_text(page)


async def test_treasurer_sees_the_whole_amount_and_all_accounts(house: PageClient) -> None:
    world = house.world
    write_entry(world, CYD, (("home", "held for Eve"), 100), (("home", "no. 7"), 90000), (TILL, -90100), unit="EUR")
    write_entry(world, CYD, (CYD, 500), (("home", "no. 8"), -500), unit="EUR", heading="contributions")
    write_entry(world, CYD, (CYD, 600), (TILL, 100), (None, -700), unit="EUR")
    write_entry(world, CYD, (("ours", "party"), 800), (("ours", "roof"), -800), unit="EUR")
    await house.hears()
    page = plain_page_text(await house.page(ADA, "/till"))
    sentences = [
        "€901.00 from money held for Eve, no. 7 to cash box",
        "€5.00 from Cyd to no. 8",
        "€7.00 from Cyd, cash box to all of us",
        "€8.00 from party to roof",
    ]
    assert [one for one in sentences if one not in page] == []
