"""Tests of money in a council's accounts: who paid for whom, and what two people owe each other."""

import pytest

from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.account_entries import account, account_balances, confirm_entries, record_bill, write_entry
from tests.support.councils.small_councils import Person, World

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", durations={"discussion": 0, "notice": 0})[0]


def get_balances(world: World) -> dict[str, int]:
    return account_balances(world, ADA, BEN, CYD, unit="EUR")


def write_shares(world: World, who: Person, bill_id: bytes, payer: Person, *parts: tuple[Person, int]) -> list[bytes]:
    return [
        write_entry(world, who, (payer, part), (debtor, -part), unit="EUR", needs=(bill_id,), on=bill_id)
        for debtor, part in parts
    ]


def test_each_share_of_a_bill_counts_once_its_debtor_confirms(world: World) -> None:
    """Ada paid 30.00 for three people, including herself. Each of the others confirms their share."""
    book = world.council.book
    supper = record_bill(world, ADA, 3000)
    bens, cyds = write_shares(world, ADA, supper, ADA, (BEN, 1000), (CYD, 1000))
    (found,) = book.bills()
    assert (book.bill(supper), book.bill(bens)) == (found, None)
    assert [book.bill_of(part) for part in book.parts(found)] == [found, found]
    assert (found.body.paid, [part.id for part in book.parts(found)], get_balances(world)) == (3000, [bens, cyds], {})
    assert [one.id for one in book.asked(membership(world, BEN))] == [bens]
    confirm_entries(world, BEN, bens)
    assert (book.counts(bens), book.counts(cyds), get_balances(world)) == (True, False, {"Ada": 1000, "Ben": -1000})
    assert [one.id for one in book.waiting()] == [cyds]
    confirm_entries(world, CYD, cyds, no=True)
    assert (book.asked(membership(world, CYD)), [one.id for one in book.waiting()]) == ([], [cyds])
    assert book.units() == ["EUR"]


def test_the_last_answer_decides_who_objects(world: World) -> None:
    payment = write_entry(world, ADA, (ADA, 1000), (BEN, -1000), unit="EUR")
    confirm_entries(world, BEN, payment, no=True)
    confirm_entries(world, BEN, payment)
    assert world.council.book.list_objectors(payment) == set()
    confirm_entries(world, BEN, payment, no=True)
    assert world.council.book.list_objectors(payment) == {membership(world, BEN)}


def test_a_share_has_its_bills_currency_and_goes_to_the_payer(world: World) -> None:
    supper = record_bill(world, BEN, 3000, ADA)
    write_shares(world, BEN, supper, CYD, (BEN, 1000))
    write_entry(world, BEN, (ADA, 1000), (BEN, -1000), unit="CHF", needs=(supper,), on=supper)
    world.say(BEN, "comment.write", {"on": supper, "text": 0}, (supper,), texts=("Thank you.",))
    record_bill(world, BEN, 3000, unit="share")
    (found,) = world.council.book.bills()
    assert (found.body.by, world.council.book.parts(found)) == (membership(world, ADA), [])


def test_no_one_confirms_an_entry_for_two_people(world: World) -> None:
    """At most one member may receive something in an accounting entry: otherwise she would sign for another member's
    debt.
    """
    write_entry(world, ADA, (CYD, 2000), (ADA, -1000), (BEN, -1000), unit="EUR")
    assert (world.council.book.unread(), world.council.book.waiting(), get_balances(world)) == (1, [], {})
    write_entry(world, ADA, (CYD, 500), (BEN, 500), (ADA, -1000), unit="EUR")
    assert get_balances(world) == {"Ada": -1000, "Ben": 500, "Cyd": 500}


def test_debts_between_two_members_are_netted(world: World) -> None:
    ada, ben, cyd = (account(world, who) for who in (ADA, BEN, CYD))
    write_entry(world, BEN, (ADA, 1000), (BEN, -1000), unit="EUR")
    write_entry(world, ADA, (BEN, 300), (CYD, 200), (ADA, -500), unit="EUR")
    between = world.council.book.between("EUR")
    assert between == {(ada, ben): 700, (cyd, ada): 200}
    write_entry(world, ADA, (BEN, 1700), (ADA, -1700), unit="EUR")
    write_entry(world, ADA, (CYD, -200), (ADA, 200), unit="EUR")
    assert world.council.book.between("EUR") == {(ben, ada): 1000, (cyd, ada): 200}, "Cyd has not said so"
    assert world.council.book.between("CHF") == {}


def test_bills_and_entries_of_unknown_members_have_no_effect(world: World) -> None:
    unknown_payer = {"day": "2027-03-01", "unit": "EUR", "paid": 1, "by": bytes(32)}
    lines = [[MEMBER_ACCOUNT, bytes(32), 60], [*account(world, ADA), -60]]
    for operation in (
        world.say(ADA, "book.bill", unknown_payer),
        world.say(ADA, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines}),
    ):
        assert world.council.without_effect[operation].rule == "book-member"
