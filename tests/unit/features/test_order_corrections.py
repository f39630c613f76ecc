"""Tests of correcting an order's bill."""

from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.small_councils import World
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


def order_jam(world: World, unit: str = "EUR") -> tuple[bytes, bytes]:
    """Let Ada order jam for Ben at 4 euros. Return the order, and its bill in `unit`, which has no shares yet."""
    body = {"title": 0, "until": world.clock + 86_400_000, "money": "EUR", "articles": [["Jam", "", 400, 1, 0]]}
    order = world.say(ADA, "order.open", body, texts=("Jam",))
    request = world.say(BEN, "order.say", {"order": order, "wants": [[0, 1, 1]]}, (order,))
    world.say(ADA, "order.sent", {"order": order, "says": [request]}, (order, request))
    body = {"day": "2027-03-01", "unit": unit, "paid": 400, "by": membership(world, ADA), "on": order}
    return order, world.say(ADA, "book.bill", body, (order,))


async def test_bill_that_was_undone_after_it_counted_can_be_split_again(tmp_path: Path) -> None:
    world, _ = make_council()
    order, bill = order_jam(world)
    share = write_entry(world, ADA, (ADA, 400), (BEN, -400), unit="EUR", on=bill, needs=(bill,))
    confirm_entries(world, BEN, share)
    reversal = write_entry(world, BEN, (ADA, -400), (BEN, 400), unit="EUR", on=share, needs=(share,))
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        assert 'data-act="billed"' not in await hall.page(ADA, path)
        confirm_entries(world, ADA, reversal)
        await hall.hears()
        assert 'data-act="billed"' in await hall.page(ADA, path)


@pytest.mark.parametrize("fault", ["author", "currency", "third account"])
async def test_an_unusual_entry_is_not_shown_as_a_share(tmp_path: Path, fault: str) -> None:
    world, _ = make_council()
    unit = "GBP" if fault == "currency" else "EUR"
    order, bill = order_jam(world, unit)
    lines = [(ADA, 400), (CYD, 400), (BEN, -800)] if fault == "third account" else [(ADA, 1), (BEN, -1)]
    write_entry(world, BEN if fault == "author" else ADA, *lines, unit=unit, on=bill, needs=(bill,))
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        assert 'data-act="so"' not in await hall.page(BEN, path)
        assert 'data-act="billed"' in await hall.page(ADA, path)
