"""Tests of accounts under version 4 of the rules.

They cover withdrawing a mistaken charge to all households, and confirming entries for members who have left.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.accounting.accounts import Account
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.account_entries import confirm_entries, lines_of, write_entry
from tests.support.councils.arrival_orders import check_arrival_orders
from tests.support.councils.changing_rolls import RULES, assert_converges
from tests.support.councils.small_councils import Person, World
from tests.unit.council.accounting.test_closed_periods import adopt, write_report
from tests.vectors.council_histories import charter_change, decide

ADA, BEN, CYD, DOV = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]
ONE, TWO, OURS = ("home", "flat 1"), ("home", "flat 2"), ("ours", "house")
DUE = ((ONE, -50), (TWO, -60), (OURS, 110))
BACK = ((ONE, 50), (TWO, 60), (OURS, -110))


def found_house(**more: Any) -> World:
    """Found a council in which Ada, the founder, manages the money alone. more: terms of its charter."""
    return found_with_members("Ben", "Cyd", "Dov", **{**RULES, **more})[0]


def get_debt(world: World, home: str = "flat 1") -> int:
    return -world.council.book.balances("EUR").get(Account("home", home.encode()), 0)


def write_euros(world: World, who: Person, *lines: Any, on: bytes | None = None) -> bytes:
    more = {} if on is None else {"on": on}
    return write_entry(world, who, *lines, unit="EUR", needs=() if on is None else (on,), **more)


def test_a_duplicate_charge_to_all_homes_is_withdrawn_by_its_author_alone() -> None:
    world = found_house()
    write_euros(world, ADA, *DUE)
    twice = write_euros(world, ADA, *DUE)
    assert get_debt(world) == 100
    back = write_euros(world, ADA, *BACK, on=twice)
    assert (get_debt(world), world.council.book.counts(back)) == (50, True)
    world.epoch()
    assert_converges(world)


def test_withdrawing_a_charge_twice_counts_only_once() -> None:
    world = found_house()
    due = write_euros(world, ADA, *DUE)
    first, second = (write_euros(world, ADA, *BACK, on=due) for _ in range(2))
    assert [world.council.book.counts(one) for one in (first, second)] == [True, False]
    assert get_debt(world) == 0
    again = write_euros(world, ADA, *DUE, on=first)  # The withdrawal was a mistake too.
    assert get_debt(world) == 50
    write_euros(world, ADA, *BACK, on=again)
    assert get_debt(world) == 0


@pytest.mark.parametrize("case", ["only one home", "another sum", "not asked", "nothing", "a payment"])
def test_entries_that_withdraw_nothing_still_need_two_people(case: str) -> None:
    world = found_house()
    due = write_euros(world, ADA, *DUE)
    match case:
        case "only one home":
            entry = write_euros(world, ADA, (ONE, 50), (OURS, -50), on=due)
        case "another sum":
            entry = write_euros(world, ADA, (ONE, 60), (TWO, 50), (OURS, -110), on=due)
        case "not asked":  # Ben may not charge households, so his charge does not count.
            entry = write_euros(world, ADA, *BACK, on=write_euros(world, BEN, *DUE))
        case "nothing":
            entry = write_euros(world, ADA, *BACK)
        case _:  # One person alone cannot reverse a household's payment and refund it.
            paid = write_euros(world, ADA, (ONE, 50), (("place", "till"), -50))
            back = write_euros(world, ADA, (ONE, -50), (("place", "till"), 50), on=paid)
            entry = write_euros(world, ADA, (ONE, 50), (OURS, -50), on=back)
    assert not world.council.book.counts(entry)


def test_only_a_treasurer_withdraws_charges() -> None:
    world = found_house()
    due = write_euros(world, ADA, *DUE)
    theirs = write_euros(world, BEN, *BACK, on=due)
    assert not world.council.book.counts(theirs)
    mine = write_euros(world, ADA, *BACK, on=due)
    assert world.council.book.counts(mine)
    assert get_debt(world) == 0


def test_a_report_includes_withdrawn_charges() -> None:
    world = found_house()
    due = write_euros(world, ADA, *DUE)
    write_euros(world, ADA, *BACK, on=due)
    write_euros(world, ADA, (ONE, -5), (OURS, 5))
    version, _ = write_report(world)
    adopt(world, version)
    world.epoch()
    (period,) = world.council.book.periods()
    assert (len(period.entries), get_debt(world)) == (3, 5)
    assert_converges(world)


def test_under_the_older_rules_a_withdrawal_needs_two_people() -> None:
    world = found_house(rules=["folkmoot/3"])
    due = write_euros(world, ADA, *DUE)
    back = write_euros(world, ADA, *BACK, on=due)
    for version, counts in (("folkmoot/2", False), ("folkmoot/4", True), ("folkmoot/3", False)):
        decide(world, PEOPLE, charter_change(world, rules=[version]))
        world.epoch()
        assert world.council.book.counts(back) is counts


def test_a_withdrawal_counts_again_once_a_backdated_one_has_lost_its_right() -> None:
    world = found_house()
    due = write_euros(world, ADA, *DUE)
    for treasurers in ([ADA, BEN], [ADA, BEN, CYD], [ADA]):
        members = [membership(world, who) for who in treasurers]
        decide(world, PEOPLE, {"kind": "office", "office": "Treasurer", "members": members})
        world.epoch()
        if treasurers == [ADA, BEN]:
            then = (due, *world.council.heads())
            world.say(ADA, "merge", {})
            back = write_euros(world, ADA, *BACK, on=due)
    write_entry(world, BEN, *BACK, unit="EUR", on=due, deps=then)
    assert world.council.book.counts(back)
    assert not check_arrival_orders(world.said)


# --- for someone who has left --------------------------------------------------------------------


def test_the_treasurer_confirms_for_a_departed_member() -> None:
    """Ben owes Dov 6 euros; Dov moves out; Ben pays it back, and Ada, the treasurer, confirms the payment."""
    world = found_house()
    write_entry(world, DOV, (DOV, 6), (BEN, -6), unit="EUR")
    confirm_entries(world, BEN, *(one.id for one in world.council.book.entries()))
    gone, lines = membership(world, DOV), lines_of(world, (BEN, 6), (DOV, -6))
    leave(world, DOV)
    world.epoch()
    paid = world.say(BEN, "book.entry", {"day": "2027-03-02", "unit": "EUR", "lines": lines})
    book = world.council.book
    assert not book.counts(paid)
    assert book.missing(paid) == {Account("member", gone)}
    assert [one.id for one in book.asked(membership(world, ADA))] == [paid]
    assert not book.asked(membership(world, CYD))
    confirm_entries(world, CYD, paid)
    assert not book.counts(paid)
    confirm_entries(world, ADA, paid)
    assert book.counts(paid)
    assert not book.balances("EUR")
    world.epoch()
    assert_converges(world)


def test_a_treasurer_does_not_confirm_a_departed_members_payment_to_herself() -> None:
    world = found_house()
    lines = lines_of(world, (ADA, 6), (DOV, -6))
    leave(world, DOV)
    world.epoch()
    paid = world.say(ADA, "book.entry", {"day": "2027-03-02", "unit": "EUR", "lines": lines})
    assert not world.council.book.counts(paid)
    assert not world.council.book.may_say(membership(world, ADA), paid)


def test_a_departed_members_confirmations_stay_valid() -> None:
    world = found_house()
    write_entry(world, BEN, (BEN, 6), (DOV, -6), unit="EUR")
    (entry,) = world.council.book.entries()
    confirm_entries(world, DOV, entry.id)
    leave(world, DOV)
    world.epoch()
    assert world.council.book.counts(entry.id)


@pytest.mark.parametrize("unit", ["EUR", "min"])
def test_an_entry_of_a_departed_member_counts_with_the_treasurers_signature(unit: str) -> None:
    """Dov received 10 euros or minutes and left without confirming it. Only money can be confirmed for him."""
    world = found_house()
    given = ((("place", "till"), 10), (DOV, -10)) if unit == "EUR" else ((ADA, 10), (DOV, -10))
    entry = write_entry(world, ADA, *given, unit=unit)
    assert not world.council.book.counts(entry)
    leave(world, DOV)
    world.epoch()
    assert world.council.book.counts(entry) is (unit == "EUR")
