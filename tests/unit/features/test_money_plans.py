"""Tests: a saved list of payments makes no one pay more than they owed."""

from cProfile import Profile

import pytest

from folkmoot.features.accounts.settlement import sum_balances
from folkmoot.features.money.debts_queries import group_debts_by_currency, list_debts
from tests.support.councils.account_entries import record_settlement, write_entry
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.small_councils import Person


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


def test_new_entry_does_not_add_up_the_accounts_again_for_each_plan() -> None:
    world, _ = make_council()
    months = 12
    for month in range(1, months + 1):
        write_entry(world, BEN, (CYD, 900), (BEN, -900), unit="EUR")
        write_entry(world, CYD, (ADA, 200), (CYD, -200), unit="EUR")
        plan = record_settlement(world, CYD, (BEN, CYD, 900 * month), (CYD, ADA, 200 * month))
    group_debts_by_currency(world.council)
    write_entry(world, BEN, (CYD, 100), (BEN, -100), unit="EUR")
    with Profile() as profile:
        debts = group_debts_by_currency(world.council)["EUR"]
    assert debts.recorded_payments.id == plan
    assert list(debts.owed.pairs.values()) == [100]
    assert 0 < sum(one.callcount for one in profile.getstats() if one.code is sum_balances.__code__) < months


@pytest.mark.parametrize("gives", [[(BEN, CYD, 1)], [(BEN, ADA, 900), (ADA, CYD, 900)]], ids=["wrong sum", "detour"])
def test_a_flood_of_plans_costs_few_checks_and_displaces_no_one_elses(gives: list[tuple[Person, Person, int]]) -> None:
    world, _ = make_council()
    write_entry(world, BEN, (CYD, 900), (BEN, -900), unit="EUR")
    plan = record_settlement(world, CYD, (BEN, CYD, 900))
    flood = 60
    for _ in range(flood):
        record_settlement(world, BEN, *gives)
    with Profile() as profile:
        debts = group_debts_by_currency(world.council)["EUR"]
    assert debts.recorded_payments.id == plan
    assert 0 < sum(one.callcount for one in profile.getstats() if one.code is sum_balances.__code__) < flood
