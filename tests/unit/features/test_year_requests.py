"""Tests: only a treasurer decides which contributions are repeated."""

from folkmoot.features.year.queries import get_last_contributions
from tests.support.councils.account_entries import write_entry
from tests.support.councils.farm_councils import ADA, CYD, make_council


def test_unconfirmed_entries_do_not_change_the_monthly_contributions() -> None:
    world, _ = make_council()
    home = ("home", "Cyd")
    request = write_entry(world, ADA, (None, 5000), (home, -5000), unit="EUR", heading="contributions")
    before = get_last_contributions(world.council)
    assert before.homes
    write_entry(world, CYD, (None, 1), (home, -1), unit="EUR", heading="contributions", day="2027-04-01")
    assert get_last_contributions(world.council) == before
    write_entry(world, CYD, (None, -5000), (home, 5000), unit="EUR", on=request, needs=(request,))
    assert get_last_contributions(world.council) == before
