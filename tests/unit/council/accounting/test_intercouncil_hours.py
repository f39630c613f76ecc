"""Tests of hours of help between councils of one federation: which entries are read, and who must confirm them."""

from typing import Any

import pytest

from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, COUNCIL_ACCOUNT, MEMBER_ACCOUNT, Account
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.account_entries import confirm_entries
from tests.support.councils.small_councils import Person, World

ADA, BEN = Person("Ada"), Person("Ben")
FARM, PORT = bytes(32), b"\1" * 32


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", durations={"discussion": 0, "notice": 0})[0]


def write_entry(world: World, who: Person, giver: tuple[str, bytes], receiver: tuple[str, bytes], **more: Any) -> bytes:
    lines = sorted([[*giver, 60], [*receiver, -60]])
    return world.say(who, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines, **more})


def test_help_between_councils_is_confirmed_on_the_receiving_side(world: World) -> None:
    ada, ben = ((MEMBER_ACCOUNT, membership(world, who)) for who in (ADA, BEN))
    book = world.council.book
    got = write_entry(world, BEN, (COUNCIL_ACCOUNT, FARM), ada)
    assert (book.missing(got), book.may_say(ben[1], got)) == ({Account(*ada)}, frozenset())
    confirm_entries(world, ADA, got)
    gave = write_entry(world, ADA, ada, (COUNCIL_ACCOUNT, FARM))
    assert (book.counts(gave), book.missing(gave)) == (False, {Account(COUNCIL_ACCOUNT, FARM)})
    assert book.balances() == {Account(COUNCIL_ACCOUNT, FARM): 60, Account(*ada): -60}
    confirm_entries(world, BEN, gave)
    all_ = write_entry(world, ADA, (COUNCIL_ACCOUNT, PORT), (COMMON_ACCOUNT, b""))
    assert book.counts(all_)
    assert book.balances() == {Account(COUNCIL_ACCOUNT, PORT): 60, Account(COMMON_ACCOUNT, b""): -60}


def test_entries_between_other_councils_do_not_count_here(world: World) -> None:
    ada = (MEMBER_ACCOUNT, membership(world, ADA))
    for gave, had in (
        ((COUNCIL_ACCOUNT, FARM), (COUNCIL_ACCOUNT, PORT)),
        ((COUNCIL_ACCOUNT, b"Farm"), ada),
        (ada, (COUNCIL_ACCOUNT, b"Farm")),
        ((COMMON_ACCOUNT, b""), (COUNCIL_ACCOUNT, FARM)),
        ((COUNCIL_ACCOUNT, FARM), (COMMON_ACCOUNT, b"kitchen")),
    ):
        write_entry(world, ADA, gave, had)
    write_entry(world, ADA, (COUNCIL_ACCOUNT, FARM), ada, unit="EUR")
    assert (world.council.book.entries(), world.council.book.unread()) == ([], 6)
