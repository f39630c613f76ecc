"""Tests of saved settlements in a council's accounts, the few payments that clear all debts.

What they settle never changes, and they are not payments themselves.
"""

import pytest

from tests.attacks.councils import found_with_members, membership, remove, revoke
from tests.support.councils.account_entries import account_balances, confirm_entries, record_settlement, write_entry
from tests.support.councils.small_councils import Person, World

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def test_settlements_include_the_entries_that_counted_before_them(world: World) -> None:
    book, before = world.council.book, tuple(world.council.heads())
    supper = write_entry(world, BEN, (ADA, 1000), (BEN, -1000), unit="EUR")
    open_ = write_entry(world, ADA, (ADA, 300), (CYD, -300), unit="EUR")
    kept = record_settlement(world, DOV, (BEN, ADA, 1000))
    beside = write_entry(world, CYD, (ADA, 50), (CYD, -50), unit="EUR", deps=before)
    confirm_entries(world, CYD, open_)
    (even,) = book.evens()
    assert (even.id, even.author, book.settled(even)) == (kept, membership(world, DOV), {supper})
    assert {one.id for one in book.entries() if book.counts(one.id)} == {supper, open_, beside}
    assert account_balances(world, ADA, BEN, CYD, unit="EUR") == {"Ada": 1350, "Ben": -1000, "Cyd": -350}, (
        "no money moved"
    )


def test_settlements_stay_valid_after_a_phone_is_lost(world: World) -> None:
    supper = write_entry(world, BEN, (ADA, 1000), (BEN, -1000), unit="EUR")
    record_settlement(world, ADA, (BEN, ADA, 1000))
    late = write_entry(world, BEN, (ADA, 1), (BEN, -1), unit="EUR")
    revoke(world, BEN)
    world.epoch()
    (even,) = world.council.book.evens()
    assert world.council.book.settled(even) == {supper}
    record_settlement(world, ADA, (BEN, ADA, 1001))
    *_, last = world.council.book.evens()
    assert world.council.book.settled(last) == {supper, late}
    assert world.council.book.settled(last, frozenset({late})) == {late}
    assert world.council.book.settled(even) == {supper}


def test_settlements_need_two_members_and_a_day(world: World) -> None:
    ada, ben = membership(world, ADA), membership(world, BEN)
    good = {"day": "2027-03-01", "unit": "EUR", "gives": [[ben, ada, 1]]}
    for wrong, rule in (
        ({"gives": [[ben, ada, 1], [ada, ada, 1]]}, "book-even"),
        ({"gives": [[ben, bytes(32), 1]]}, "book-member"),
        ({"day": "2027-02-30"}, "book-day"),
        ({"unit": "min"}, "body"),
        ({"gives": []}, "body"),
        ({"gives": [[ben, ada, 0]]}, "body"),
        ({"gives": [[ben, ada, 1]] * 61}, "body"),
    ):
        operation = world.say(ADA, "book.even", good | wrong)
        assert world.council.without_effect[operation].rule == rule
    assert world.council.book.evens() == []


def test_settlements_of_a_removed_member_without_an_epoch_are_dropped(world: World) -> None:
    before = tuple(world.council.heads())
    remove(world, DOV, ADA, BEN, CYD)
    basis = tuple(world.council.heads())
    record_settlement(world, DOV, (BEN, ADA, 1), deps=before)
    assert len(world.council.book.evens()) == 1
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert world.council.book.evens() == []
