"""Tests: a contribution stays with the member who was asked, and an undone debt can be imported again."""

from unittest import mock

import pytest

from folkmoot.features.accounts.imported_lines_queries import build_imported_marks
from folkmoot.features.accounts.opening_debts import OPENING_DEBT_HEADING
from folkmoot.features.till.contributions_queries import get_household_name, list_fund_debts, list_open_contributions
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.attacks.councils import membership
from tests.support.accounts.desks import ADA, Desk, new_desk
from tests.support.councils import small_councils
from tests.support.councils.small_councils import Person, World

BEN = Person("Ben")
NAMESAKE = Person("Ben II")


@pytest.fixture
def world() -> World:
    world = new_desk().world
    world.admit(BEN, ADA, named=True)
    return world


def read_names(world: World) -> PeopleNames:
    return PeopleNames(Desk(world).service, world.council)


def ask(world: World, household: str, amount: int) -> None:
    lines = [("home", household.encode(), -amount), ("ours", b"", amount)]
    Desk(world).sign("book.entry", day="2025-05-01", unit="EUR", lines=lines, heading="contributions")


def admit_namesake(world: World, *by: Person) -> None:
    attach = small_councils.attachment
    with mock.patch.object(small_councils, "attachment", lambda text: attach("Ben" if text == "Ben II" else text)):
        world.admit(NAMESAKE, *by, named=True)


def let_ben_leave(world: World) -> None:
    grant = sign(BEN.seed, LEAVE_DOMAIN, leave_message(world.council.id, membership(world, BEN)))
    world.say(BEN, "member.leave", {"grant": grant})
    world.epoch()


def map_debts(world: World) -> dict[bytes | None, int]:
    return {debt.who: debt.amount for debt in list_fund_debts(world.council, read_names(world))}


def test_a_namesake_hides_no_contribution(world: World) -> None:
    ask(world, "Ben", 50)
    admit_namesake(world, ADA, BEN)
    ben = membership(world, BEN)
    namesake = membership(world, NAMESAKE)
    ask(world, "Ben", 50)
    ask(world, get_household_name(read_names(world), namesake), 7)
    assert map_debts(world) == {ben: 100, namesake: 7}
    let_ben_leave(world)
    assert map_debts(world) == {None: 100, namesake: 7}


def test_a_namesake_inherits_no_contribution(world: World) -> None:
    ask(world, "Ben", 50)
    let_ben_leave(world)
    admit_namesake(world, ADA)
    assert map_debts(world) == {None: 50}
    names = read_names(world)
    (due,) = list_open_contributions(names.service, world.council, names, membership(world, NAMESAKE))
    assert not due.own


def test_an_undone_debt_can_be_imported_again(world: World) -> None:
    lines = sorted([("member", membership(world, ADA), -900), ("member", membership(world, BEN), 900)])
    fields = {"day": "2025-05-05", "unit": "EUR", "lines": lines, "heading": OPENING_DEBT_HEADING, "mark": b"d" * 32}
    Desk(world, BEN).undo(Desk(world).sign("book.entry", **fields))
    known = build_imported_marks(world.council)
    assert (known.marks, known.debts) == ([], [])
    Desk(world).sign("book.entry", **fields)
    assert len(build_imported_marks(world.council).debts) == 1
    assert sorted(world.council.book.balances("EUR").values()) == [-900, 900]
