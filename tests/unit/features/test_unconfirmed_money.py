"""Tests: pages tell the truth about payments and reversals that do not count yet."""

import re

import pytest

from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.money.debts_queries import list_settlement_payments
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership, remove
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.pages.page_client import PageClient, plain_page_text
from tests.unit.features.test_money_pages import ADA, BEN, CYD, DOV, house, record_payment

__all__ = ["house"]

pytestmark = pytest.mark.trio


async def read_page(house: PageClient, path: str) -> str:
    await house.hears()
    return plain_page_text(await house.page(BEN, path))


async def test_a_list_that_would_be_ignored_cannot_be_saved(house: PageClient) -> None:
    for creditor in (ADA, CYD, DOV):
        record_payment(house, BEN, creditor, BEN, 900)
    repayment = record_payment(house, BEN, BEN, DOV, 400)
    remove(house.world, DOV, ADA, BEN, CYD)
    house.world.epoch()
    page = await read_page(house, "/money")
    assert "Settle up this way" not in page
    assert "to a former member. You gave Dov €4.00." in page
    assert not list_settlement_payments(house.world.council, recordable=True)
    confirm_entries(house.world, ADA, repayment)
    page = await read_page(house, "/money")
    assert "Settle up this way" in page
    assert "to a former member" not in page


async def test_a_denied_payment_is_not_on_its_way(house: PageClient) -> None:
    till = ("place", "till")
    denied = write_entry(house.world, ADA, (till, 900), (BEN, -900), unit="EUR")
    write_entry(house.world, ADA, (till, 200), (CYD, -200), unit="EUR")
    confirm_entries(house.world, BEN, denied, no=True)
    page = await read_page(house, "/till")
    assert "€2.00 is on its way" in page
    assert "€9.00 is recorded as paid" in page
    write_entry(house.world, ADA, (till, -900), (BEN, 900), unit="EUR", on=denied, needs=(denied,))
    page = await read_page(house, "/till")
    assert "€2.00 is on its way" in page
    assert "recorded as paid" not in page


async def test_the_years_totals_tell_a_denied_payment_from_one_that_waits(house: PageClient) -> None:
    till = ("place", "till")
    denied = write_entry(house.world, ADA, (till, 900), (BEN, -900), unit="EUR")
    write_entry(house.world, ADA, (till, 200), (CYD, -200), unit="EUR")
    assert "Another €11.00 was paid out" in await read_page(house, "/year")
    confirm_entries(house.world, BEN, denied, no=True)
    page = await read_page(house, "/year")
    assert "Another €2.00 was paid out" in page
    assert "€9.00 is recorded as paid" in page
    write_entry(house.world, ADA, (till, -900), (BEN, 900), unit="EUR", on=denied, needs=(denied,))
    page = await read_page(house, "/year")
    assert "Another €2.00 was paid out" in page
    assert "recorded as paid" not in page


async def test_undo_confirms_a_waiting_reversal_unless_another_one_counts(house: PageClient) -> None:
    entry = record_payment(house, CYD, BEN, CYD, 900)
    record_payment(house, CYD, CYD, BEN, 900, on=entry)
    await house.hears()
    path = f"/year/undo/{format_operation_id(entry)}"
    _, answer = await house.press(BEN, path, {})
    assert answer["waits_for"] == [format_operation_id(membership(house.world, BEN))]
    _, answer = await house.press(CYD, path, {})
    assert answer["waits_for"] == []
    record_payment(house, BEN, CYD, BEN, 900, on=entry)
    await house.hears()
    _, answer = await house.press(BEN, path, {})
    assert "waits_for" not in answer


async def test_the_file_chooser_offers_ofx_and_qif(house: PageClient) -> None:
    assert ".ofx,.qfx,.qif" in await house.page(ADA, "/year/bank")


async def test_only_its_author_is_offered_the_currency_of_an_unconfirmed_entry(house: PageClient) -> None:
    world = house.world
    record_payment(house, ADA, BEN, ADA, 500)
    claims = [record_payment(house, CYD, CYD, DOV, 100, unit="CHF") for _ in range(3)]
    write_entry(world, CYD, (("place", "till"), -700), (CYD, 700), unit="CHF")
    for place in (None, b"till"):
        offered = [find_usual_currency(world.council, membership(world, who), place) for who in (BEN, CYD)]
        assert offered == ["EUR", "CHF"]
        assert find_usual_currency(world.council, place=place) == "EUR"
    confirm_entries(world, DOV, *claims)
    assert find_usual_currency(world.council, membership(world, BEN)) == "CHF"


async def test_the_first_entry_gives_the_currency_before_it_is_confirmed(house: PageClient) -> None:
    record_payment(house, CYD, CYD, DOV, 100, unit="CHF")
    assert find_usual_currency(house.world.council, membership(house.world, BEN)) == "CHF"


async def test_a_payment_on_its_way_gives_the_currency_of_its_bank_account(house: PageClient) -> None:
    """Otherwise a file that names no currency would be read in another one the next time, and be recorded again."""
    record_payment(house, ADA, BEN, ADA, 500)
    write_entry(house.world, ADA, (("place", "bank"), 900), (BEN, -900), unit="CHF")
    assert find_usual_currency(house.world.council, place=b"bank") == "CHF"


async def test_an_entry_that_another_member_undid_does_not_name_its_author(house: PageClient) -> None:
    payment = record_payment(house, ADA, BEN, ADA, 1500)
    record_payment(house, BEN, ADA, BEN, 1500, on=payment)
    await house.hears()
    for reader in (ADA, BEN):
        page = plain_page_text(await house.page(reader, "/money"))
        assert "This was undone and no longer counts." in page
        assert "undid this" not in page


async def test_a_refund_that_waits_is_no_part_of_the_total_that_it_has_left(house: PageClient) -> None:
    till = ("place", "till")
    write_entry(house.world, ADA, (None, 10_000), (till, -10_000), unit="EUR")
    write_entry(house.world, ADA, (BEN, 2000), (None, -2000), unit="EUR")
    write_entry(house.world, ADA, (till, 2000), (BEN, -2000), unit="EUR")
    page = await read_page(house, "/year")
    for part in ("There is €80.00 now.", "Another €20.00 was paid out", "any purpose: €80.00", "We owe €20.00"):
        assert part in page
    assert "of this still has to be confirmed" not in page


@pytest.mark.parametrize(("whom", "paid", "claim"), [(ADA, 3975, None), (ADA, 5000, "€10.25"), (CYD, 3975, "€39.75")])
async def test_others_will_owe_only_what_exceeds_a_repayment(house: PageClient, whom, paid, claim) -> None:
    record_payment(house, BEN, ADA, BEN, 3975)
    record_payment(house, BEN, BEN, whom, paid)
    page = await read_page(house, "/money")
    assert re.findall(r"Others will owe you (\S+)", page) == ([claim] if claim else [])
