"""Tests: a saved list of payments makes no one pay more than they owed."""

from node.features.money.debts_queries import group_debts_by_currency, list_debts
from tests.support.councils.account_entries import record_settlement, write_entry
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council


def test_plan_cannot_route_a_debt_through_someone_else() -> None:
    world, _ = make_council()
    write_entry(world, BEN, (CYD, 900), (BEN, -900), unit="EUR")
    before = list(list_debts(world.council))
    record_settlement(world, CYD, (BEN, ADA, 900), (ADA, CYD, 900))
    assert list(list_debts(world.council)) == before
    record_settlement(world, CYD, (BEN, CYD, 5900), (CYD, BEN, 5000))
    assert list(list_debts(world.council)) == before


def test_plan_can_add_later_debts_to_an_earlier_plan() -> None:
    world, _ = make_council()
    write_entry(world, BEN, (CYD, 900), (BEN, -900), unit="EUR")
    record_settlement(world, CYD, (BEN, CYD, 900))
    write_entry(world, CYD, (ADA, 200), (CYD, -200), unit="EUR")
    plan = record_settlement(world, CYD, (BEN, CYD, 900), (CYD, ADA, 200))
    assert group_debts_by_currency(world.council)["EUR"].recorded_payments.id == plan
