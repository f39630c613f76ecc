"""Tests of deposits in the accounts: a deposit is in the common fund, but the council cannot spend it."""

from pathlib import Path

import pytest

from folkmoot.features.year.messages import format_report
from folkmoot.features.year.queries import get_period_sums
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

ADA = Person("Ada")
TILL, SEVEN, HELD = ("place", "till"), ("home", "flat 07"), ("home", "held for flat 07")


@pytest.mark.trio
async def test_a_deposit_is_listed_apart_and_pays_no_contribution(tmp_path: Path) -> None:
    world = World(named=True)
    write_entry(world, ADA, (SEVEN, -5000), (None, 5000), unit="EUR", heading="contributions")
    write_entry(world, ADA, (TILL, -90000), (HELD, 90000), unit="EUR")
    async with open_pages(tmp_path / "hall", world) as house:

        async def load_report() -> str:
            await house.hears()
            council = house.node.service.get_council(world.council.id)
            return format_report(
                get_period_sums(house.node.service, council, PeopleNames(house.node.service, council), "EUR", None),
                load_language(),
            )

        report = await load_report()
        assert "- held for others, such as deposits: €900.00\n" in report
        assert "€900.00 of this is held for others, and is not ours to spend." in report
        assert "- for any purpose: €50.00\n" in report
        assert "€50.00 is still to come from 1 person or household." in report
        assert "We owe" not in report
        page = await house.page(ADA, "/till")
        assert "We are holding €900.00 for flat 07. It is not ours to spend." in page
        write_entry(world, ADA, (TILL, 90000), (HELD, -90000), unit="EUR")
        assert "is held for others" not in await load_report()
        assert "Returned to flat 07: €900.00." in await house.page(ADA, "/till")
