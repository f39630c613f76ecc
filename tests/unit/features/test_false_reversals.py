"""Tests: an entry is only presented as undoing another if there is something to undo."""

import pytest

from folkmoot.errors import Refused
from folkmoot.features.year.queries import build_reversal
from folkmoot_protocol.codec import encode
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.pages.page_client import PageClient, plain_page_text
from tests.unit.features.test_money_pages import ADA, BEN, CYD, house

__all__ = ["house"]

pytestmark = pytest.mark.trio


async def test_reversal_of_a_withdrawn_payment_is_shown_as_a_new_debt(house: PageClient) -> None:
    world = house.world
    entry = write_entry(world, BEN, (BEN, 900), (CYD, -900), unit="EUR")
    confirm_entries(world, BEN, entry, no=True)
    reversal = write_entry(world, CYD, (BEN, -900), (CYD, 900), unit="EUR", on=entry, needs=(entry,))
    await house.hears()
    for path in ("", "/money"):
        assert "wrong after all" not in await house.page(BEN, path)
    confirm_entries(world, BEN, reversal)
    await house.hears()
    assert "Cyd gave you €9.00." in plain_page_text(await house.page(BEN, "/money"))


@pytest.mark.parametrize(
    ("unit", "path", "sentence"),
    [("EUR", "/money", "Cyd gave you €1.20."), ("min", "/hours", "From Cyd to you: 2 hours.")],
)
async def test_second_reversal_is_shown_as_a_new_debt(house: PageClient, unit: str, path: str, sentence: str) -> None:
    world = house.world
    entry = write_entry(world, CYD, (BEN, 120), (CYD, -120), unit=unit)
    for author in (BEN, CYD):
        write_entry(world, author, (BEN, -120), (CYD, 120), unit=unit, on=entry, needs=(entry,))
    await house.hears()
    assert "wrong after all" not in await house.page(BEN)
    assert sentence in plain_page_text(await house.page(BEN, path))


async def test_a_payment_that_never_counted_cannot_be_reversed(house: PageClient) -> None:
    entry = write_entry(house.world, BEN, (None, 900), (("place", "till"), -900), unit="EUR")
    with pytest.raises(Refused, match="nothing to undo"):
        build_reversal(house.world.council, entry)


async def test_another_entry_with_its_mark_does_not_cancel_an_imported_debt(house: PageClient) -> None:
    async def preview() -> list[dict[str, str]]:
        await house.hears()
        request = encode([b"who,how much\nCyd,18", "EUR", ["Ben"], {}])
        _, answer = await house.press(CYD, "/before/money", request)
        return answer["debts"]

    (debt,) = await preview()
    mark = bytes.fromhex(debt["mark"])
    for creditor, amount, unit in ((CYD, 1, "EUR"), (ADA, 900, "EUR"), (CYD, 900, "JPY")):
        write_entry(house.world, BEN, (creditor, amount), (BEN, -amount), unit=unit, mark=mark)
    assert await preview() == [debt]
    write_entry(house.world, CYD, (CYD, 900), (BEN, -900), unit="EUR", mark=mark)
    assert await preview() == []
