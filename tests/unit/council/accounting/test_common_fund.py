"""Tests of the common fund in a council's accounts: who manages it, whose confirmation an entry needs, and how much it
holds.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT, Account
from tests.attacks.councils import found_with_members, leave, membership, revoke
from tests.support.councils.account_entries import account, account_balances, confirm_entries, lines_of, write_entry
from tests.support.councils.small_councils import Person, World

ADA, BEN, CYD, MEI = (Person(name) for name in ("Ada", "Ben", "Cyd", "Mei"))
TILL, KITCHEN, FLAT, DEPOSIT = (
    (PLACE_ACCOUNT, "till"),
    (COMMON_ACCOUNT, "kitchen"),
    (HOUSEHOLD_ACCOUNT, "flat 07"),
    (HOUSEHOLD_ACCOUNT, "flat 07, deposit"),
)


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Mei", durations={"discussion": 0, "notice": 0})[0]


def elect_treasurers(world: World, *people: Person, office: str = "treasurer") -> None:
    holders = sorted(membership(world, who) for who in people)
    motion = world.move(ADA, {"kind": "office", "office": office, "members": holders})
    for who in (BEN, CYD, MEI):
        world.assent(who, motion)
    world.epoch()


def write_euros(world: World, who: Person, *lines: tuple[Person | tuple[str, str] | None, int], **more: Any) -> bytes:
    return write_entry(world, who, *lines, unit="EUR", **more)


def get_balances(world: World) -> dict[str, int]:
    return account_balances(world, ADA, BEN, CYD, MEI, unit="EUR")


def test_the_treasurer_refunds_purchases_for_the_group(world: World) -> None:
    elect_treasurers(world, MEI)
    book = world.council.book
    write_euros(world, MEI, (TILL, -5000), (KITCHEN, 5000))
    flour = write_euros(world, BEN, (BEN, 1234), (KITCHEN, -1234))
    assert (get_balances(world), book.missing(flour)) == (
        {"place till": -5000, "ours kitchen": 5000},
        {Account(COMMON_ACCOUNT, b"kitchen")},
    )
    confirm_entries(world, CYD, flour)
    assert not book.counts(flour), "only who looks after the money says so"
    assert [one.id for one in book.asked(membership(world, MEI))] == [flour]
    assert book.asked(membership(world, CYD)) == []
    world.clock += 1000
    confirmation = confirm_entries(world, MEI, flour)
    assert book.confirmed_at(flour) == book.word(confirmation).time > book.word(flour).time
    back = write_euros(world, MEI, (TILL, 1234), (BEN, -1234))
    assert get_balances(world) == {"place till": -3766, "ours kitchen": 3766, "Ben": 1234, "way": -1234}
    assert [one.id for one in book.asked(membership(world, BEN))] == [back]
    confirm_entries(world, BEN, back)
    assert get_balances(world) == {"place till": -3766, "ours kitchen": 3766}


def test_no_one_confirms_her_own_payment_from_the_common_fund(world: World) -> None:
    elect_treasurers(world, MEI)
    hers = write_euros(world, MEI, (MEI, 1000), (KITCHEN, -1000))
    flat = write_euros(world, MEI, (MEI, 1000), (FLAT, -1000))
    confirm_entries(world, MEI, hers, flat)
    assert (get_balances(world), world.council.book.asked(membership(world, MEI))) == ({}, [])
    lent = write_euros(world, MEI, (MEI, 500), (TILL, -500))
    assert world.council.book.counts(lent), "what lies in a place can be counted"
    elect_treasurers(world, MEI, CYD)
    assert [one.id for one in world.council.book.asked(membership(world, CYD))] == [hers, flat]
    confirm_entries(world, CYD, hers)
    assert world.council.book.counts(hers)


def test_payments_from_the_fund_to_a_household_need_two_people(world: World) -> None:
    elect_treasurers(world, MEI, CYD)
    owed = write_euros(world, MEI, (FLAT, -5000), (None, 5000))
    deposit = write_euros(world, MEI, (TILL, -8000), (DEPOSIT, 8000))
    assert world.council.book.counts(owed)
    assert world.council.book.counts(deposit)
    for lost in (
        write_euros(world, MEI, (FLAT, 5000), (None, -5000)),
        write_euros(world, MEI, (FLAT, 8000), (DEPOSIT, -8000)),
    ):
        confirm_entries(world, MEI, lost)
        assert not world.council.book.counts(lost)
        confirm_entries(world, CYD, lost)
        assert world.council.book.counts(lost)
    assert get_balances(world) == {"place till": -8000, "home flat 07": 8000}


@pytest.mark.usefixtures("each_version")
def test_the_founder_manages_the_fund_until_a_treasurer_is_chosen(world: World) -> None:
    book = world.council.book
    assert book.keepers() == {membership(world, ADA)}
    paid = write_euros(world, BEN, (TILL, -500), (None, 500))
    assert get_balances(world) == {}
    confirm_entries(world, ADA, paid)
    elect_treasurers(world, MEI, office=" Treasurer")
    assert book.keepers() == {membership(world, MEI)}, "whatever its case"
    confirm_entries(world, ADA, later := write_euros(world, BEN, (TILL, -700), (None, 700)))
    assert (get_balances(world), book.counts(later)) == ({"place till": -500, "ours": 500}, False)
    elect_treasurers(world, office=" Treasurer")
    assert book.keepers() == frozenset()
    assert book.may_say(membership(world, ADA), later) == frozenset()


def test_a_treasurer_has_to_be_chosen_after_the_founder_leaves(world: World) -> None:
    leave(world, ADA)
    world.epoch()
    assert world.council.book.keepers() == frozenset()


@pytest.mark.usefixtures("each_version")
def test_a_backdated_entry_of_a_former_treasurer_does_not_count(world: World) -> None:
    elect_treasurers(world, MEI)
    in_time = write_euros(world, MEI, (TILL, -500), (None, 500))
    before = tuple(world.council.heads())
    elect_treasurers(world, CYD)
    late = write_euros(world, MEI, (TILL, 40000), (None, -40000), deps=before)
    assert (world.council.book.counts(in_time), world.council.book.counts(late)) == (True, False)
    elect_treasurers(world, MEI)
    assert not world.council.book.counts(late), "who is chosen again says it again"
    confirm_entries(world, MEI, late)
    assert world.council.book.counts(late)


def test_rights_change_with_a_decision_by_twins(world: World) -> None:
    elect_treasurers(world, MEI)
    before = tuple(world.council.heads())
    effect = {"kind": "office", "office": "treasurer", "members": [membership(world, CYD)]}
    world.assent(BEN, world.move(ADA, effect))
    in_time, too_early = (write_euros(world, who, (TILL, -500), (None, 500)) for who in (MEI, CYD))
    world.move(CYD, effect)
    backdated = write_euros(world, MEI, (TILL, 40000), (None, -40000), deps=before)
    informed = write_euros(world, CYD, (TILL, -700), (None, 700))
    world.epoch()
    counts = [world.council.book.counts(entry) for entry in (in_time, too_early, backdated, informed)]
    assert counts == [True, False, False, True]


@pytest.mark.usefixtures("each_version")
def test_a_later_treasurer_has_to_confirm_again(world: World) -> None:
    elect_treasurers(world, CYD)
    flour = write_euros(world, BEN, (BEN, 1234), (KITCHEN, -1234))
    confirm_entries(world, MEI, flour)
    elect_treasurers(world, MEI)
    assert not world.council.book.counts(flour), "she was not the treasurer when she said so"
    confirm_entries(world, MEI, flour)
    assert world.council.book.counts(flour)


def test_an_entry_signed_as_the_office_ended_waits_for_the_new_treasurer(world: World) -> None:
    """Mei writes the entry while the others elect Cyd as treasurer, so the teller had not signed it when her office
    ended.
    """
    elect_treasurers(world, MEI)
    motion = world.move(ADA, {"kind": "office", "office": "treasurer", "members": [membership(world, CYD)]})
    for who in (BEN, CYD, MEI):
        world.assent(who, motion)
    basis = tuple(world.council.heads())
    paid = write_euros(world, MEI, (TILL, -500), (None, 500))
    assert world.council.book.counts(paid)
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert not world.council.book.counts(paid)
    assert [one.id for one in world.council.book.asked(membership(world, CYD))] == [paid]


def test_a_backdated_confirmation_from_a_revoked_phone_does_not_count(world: World) -> None:
    entry = write_euros(world, BEN, (BEN, 500), (CYD, -500))
    before = tuple(world.council.heads())
    revoke(world, CYD, carrier=ADA)
    world.epoch()
    yes = confirm_entries(world, CYD, entry, deps=before)
    world.say(BEN, "comment.write", {"on": yes, "text": 0}, (yes,), texts=("See?",))
    assert get_balances(world) == {}


def test_names_that_differ_in_case_are_one_account(world: World) -> None:
    for name in ("Küche", "KÜCHE", "Ku\u0308che"):
        write_euros(world, ADA, (TILL, -100), ((COMMON_ACCOUNT, name), 100))
    assert get_balances(world) == {"place till": -300, "ours küche": 300}


def test_unknown_accounts_do_not_count(world: World) -> None:
    for whose in ((COMMON_ACCOUNT, " kitchen"), (PLACE_ACCOUNT, ""), (HOUSEHOLD_ACCOUNT, ""), ("above", "valley")):
        write_euros(world, ADA, (whose, -100), (TILL, 100))
    lines = sorted([[PLACE_ACCOUNT, b"\xff", -100], [*account(world, TILL), 100]])
    world.say(ADA, "book.entry", {"day": "2027-03-01", "unit": "EUR", "lines": lines})
    assert (get_balances(world), world.council.book.unread()) == ({}, 5)


def test_receipts_are_attached_with_an_entry_or_later(world: World) -> None:
    picture = {
        "day": "2027-03-01",
        "unit": "EUR",
        "lines": lines_of(world, (BEN, 1234), (KITCHEN, -1234)),
        "files": [0, 1],
    }
    flour = world.say(BEN, "book.entry", picture, texts=("one", "two"))
    assert world.council.book.receipts(flour) == [(flour, 0), (flour, 1)]
    later = world.say(CYD, "book.receipt", {"on": flour, "files": [0]}, (flour,), texts=("three",))
    world.say(CYD, "comment.write", {"on": flour, "text": 0}, (flour,), texts=("Bread?",))
    confirm_entries(world, ADA, flour)
    assert world.council.book.receipts(flour) == [(flour, 0), (flour, 1), (later, 0)]


def test_imported_line_of_a_bank_file_is_recognized(world: World) -> None:
    book, (a, b, c) = world.council.book, (bytes([number]) * 32 for number in range(3))
    before = write_euros(world, ADA, (TILL, -500), (None, 500))
    taken = write_euros(world, ADA, (TILL, -700), (None, 700), mark=a)
    assert book.marks() == {a: {taken}}
    world.say(ADA, "book.mark", {"marks": [[before, b], [taken, c]]}, (before, taken))
    again = write_euros(world, ADA, (TILL, -700), (None, 700), mark=a)
    assert book.marks() == {a: {taken, again}, b: {before}, c: {taken}}
    write_euros(world, BEN, (TILL, -900), (None, 900), mark=a)
    world.say(BEN, "book.mark", {"marks": [[before, a]]}, (before,))
    assert book.marks()[a] == {taken, again}, "Ben does not look after the money"
    hers = write_euros(world, ADA, (ADA, 900), (None, -900), mark=a)
    assert hers in book.marks()[a]
    confirm_entries(world, ADA, hers, no=True)
    assert hers not in book.marks()[a]
