"""Tests of hours of mutual help in a council's accounts: when an entry counts, and who can confirm it.

The order in which operations arrive changes nothing.
"""

import json
from itertools import permutations
from pathlib import Path

import pytest

from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, Account
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import WaitingOperation
from folkmoot_protocol.council.units import get_decimal_places
from tests.attacks.councils import found_with_members, leave, membership, remove
from tests.support.councils.account_entries import (
    account,
    account_balances,
    confirm_entries,
    lines_of,
    record_bill,
    write_entry,
)
from tests.support.councils.small_councils import Person, World
from tests.support.harness.step_counter import count_instructions

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))
VECTORS = Path(__file__).parents[3] / "vectors"


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def get_balances(world: World) -> dict[str, int]:
    return account_balances(world, ADA, BEN, CYD, DOV)


def test_an_entry_counts_once_the_helped_person_confirms_it(world: World) -> None:
    shelves = write_entry(world, BEN, (BEN, 120), (ADA, -120))
    assert (get_balances(world), world.council.book.missing(shelves)) == ({}, {account(world, ADA)})
    assert [one.id for one in world.council.book.asked(membership(world, ADA))] == [shelves]
    confirm_entries(world, ADA, shelves, no=True)
    assert world.council.book.asked(membership(world, ADA)) == []
    assert world.council.book.list_responders(shelves, no=True) == {membership(world, ADA)}
    confirm_entries(world, CYD, shelves)
    assert get_balances(world) == {}
    confirm_entries(world, ADA, shelves)
    assert get_balances(world) == {"Ada": -120, "Ben": 120}
    confirm_entries(world, ADA, shelves, no=True)
    confirm_entries(world, BEN, shelves, no=True)
    assert get_balances(world) == {"Ada": -120, "Ben": 120}, (
        "a yes stays a yes; it is put right by an entry the other way"
    )
    write_entry(world, ADA, (ADA, -30), (CYD, 30))
    assert get_balances(world) == {"Ada": -150, "Ben": 120, "Cyd": 30}, (
        "whoever was given time says so by writing it down"
    )


def test_work_for_the_group_is_confirmed_by_another_member(world: World) -> None:
    snow = write_entry(world, BEN, (BEN, 60), (None, -60))
    confirm_entries(world, BEN, snow)
    assert (get_balances(world), world.council.book.missing(snow)) == ({}, {Account(COMMON_ACCOUNT, b"")})
    confirm_entries(world, DOV, snow)
    assert get_balances(world) == {"Ben": 60, "ours": -60}


def test_an_hours_entry_with_three_lines_does_not_count(world: World) -> None:
    """Members confirm an accounting entry as a single sentence, which therefore has to contain everything that they
    sign.
    """
    for given in (((BEN, 120), (ADA, -119), (CYD, -1)), ((BEN, 60), (CYD, 60), (None, -120)), ((None, 60), (ADA, -60))):
        confirm_entries(world, ADA, write_entry(world, ADA, *given))
    write_entry(world, ADA, (BEN, 9), (("ours", "kitchen"), -9))
    assert (world.council.book.entries(), world.council.book.unread(), get_balances(world)) == ([], 4, {})


def test_a_withdrawn_entry_costs_its_author_nothing(world: World) -> None:
    """Ada records that Ben helped Cyd, and withdraws that. Cyd confirms it, so the entry counts between Ben and Cyd,
    and Ada owes nothing.
    """
    hers = write_entry(world, ADA, (BEN, 60), (CYD, -60))
    confirm_entries(world, ADA, hers, no=True)
    confirm_entries(world, CYD, hers)
    assert get_balances(world) == {"Ben": 60, "Cyd": -60}


def test_a_removed_member_cannot_sign_entries_on_an_old_branch(world: World) -> None:
    before, ben, dov = tuple(world.council.heads()), account(world, BEN), account(world, DOV)
    write_entry(world, DOV, (BEN, 60), (DOV, -60))
    lines = lines_of(world, (BEN, 600), (DOV, -600))
    remove(world, DOV, ADA, BEN, CYD)
    world.epoch()
    assert world.council.book.balances() == {ben: 60, dov: -60}, "what was said in time stays"
    late = world.say(DOV, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines}, deps=before)
    assert late not in {one.id for one in world.council.book.entries()}, "nobody builds on it"
    confirm_entries(world, BEN, late)
    assert world.council.book.missing(late) == {dov}
    assert world.council.book.balances() == {ben: 60, dov: -60}


def test_dropped_entries_return_when_an_operation_refers_to_them(world: World) -> None:
    ben, cyd, dov = (account(world, who) for who in (BEN, CYD, DOV))
    wood = write_entry(world, BEN, (BEN, 30), (DOV, -30))
    before = tuple(world.council.heads())
    remove(world, DOV, ADA, BEN, CYD)
    basis = tuple(world.council.heads())
    write_entry(world, DOV, (CYD, 60), (DOV, -60), deps=before)
    yes = world.say(DOV, "book.sign", {"entries": [wood]}, deps=before)
    record_bill(world, DOV, 100, deps=before)
    assert world.council.book.balances() == {ben: 30, cyd: 60, dov: -90}
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert (len(world.council.book.entries()), world.council.book.bills(), world.council.book.balances()) == (1, [], {})
    world.say(CYD, "comment.write", {"on": yes, "text": 0}, (yes,), texts=("He said so.",))
    assert world.council.book.balances() == {}, "too late: no epoch had it when he was removed"


def test_any_order_gives_the_same_balances(world: World) -> None:
    shelves = write_entry(world, BEN, (BEN, 120), (ADA, -120))
    confirm_entries(world, ADA, shelves)
    confirm_entries(world, ADA, shelves, no=True)
    write_entry(world, CYD, (BEN, 30), (CYD, -30))
    *rest, a, b, c, d = world.said
    for order in permutations((a, b, c, d)):
        council = Council.found(rest[0])
        assert isinstance(council, Council)
        waiting = [*rest[1:], *order]
        while waiting:
            waiting = [one for one in waiting if isinstance(council.insert(one), WaitingOperation)]
        assert council.book.balances() == world.council.book.balances()


def test_entries_of_newer_programs_are_reported_and_do_not_count(world: World) -> None:
    write_entry(world, ADA, (ADA, -60), (BEN, 60), unit="share")
    assert (world.council.book.entries(), world.council.book.unread(), get_balances(world)) == ([], 1, {})


def test_every_unit_has_the_expected_decimal_places() -> None:
    vectors = json.loads((VECTORS / "units.json").read_text())
    assert {unit: get_decimal_places(unit) for unit in vectors["digits"]} == vectors["digits"]
    assert {unit: get_decimal_places(unit) for unit in ("EUR", "HUF", "JPY", "KWD", "min")} == {
        "EUR": 2, "HUF": 2, "JPY": 0, "KWD": 3, "min": None,
    }  # fmt: skip


def test_bills_receipts_marks_and_closes_are_accepted(world: World) -> None:
    text = world.proposal(ADA)
    supper = {"day": "2027-03-01", "unit": "EUR", "paid": 3000, "by": membership(world, ADA)}
    bill = world.say(ADA, "book.bill", supper)
    part = write_entry(world, BEN, (ADA, 1000), (BEN, -1000), unit="EUR", on=bill, deps=(bill,))
    operations = [
        bill,
        world.say(ADA, "book.receipt", {"on": part, "files": [0]}, (part,), texts=("receipt",)),
        world.say(ADA, "book.mark", {"marks": [[part, bytes(32)]]}, (part,)),
        world.say(ADA, "book.close", {"on": text, "balances": bytes(32)}, (text,)),
        world.say(ADA, "book.close", {"on": text, "balances": bytes(32), "entries": [part]}, (text, part)),
    ]
    assert not {part, *operations} & world.council.without_effect.keys()


def test_invalid_accounting_operations_name_the_broken_rule(world: World) -> None:
    """For each invalid operation about accounting entries, the council names the rule that it breaks."""
    before = tuple(world.council.heads())
    good = write_entry(world, BEN, (BEN, 120), (ADA, -120))
    teller = world.draft(world.teller.seed, "book.sign", {"entries": [good]}, (good,))
    world.insert(teller)
    for operation, rule in (
        (write_entry(world, BEN, (BEN, 120), (ADA, -60)), "book-lines"),
        (write_entry(world, BEN, (BEN, 0), (ADA, 0)), "book-lines"),
        (write_entry(world, BEN, (BEN, 60), (BEN, -60)), "book-lines"),
        (write_entry(world, BEN, (BEN, 60), (ADA, -60), day="2027-02-29"), "book-day"),
        (write_entry(world, BEN, (BEN, 60), (ADA, -60), on=good, deps=before), "book-on"),
        (confirm_entries(world, ADA, world.proposal(ADA)), "book-entry"),
        (world.say(ADA, "book.mark", {"marks": [[world.proposal(ADA), bytes(32)]]}), "book-entry"),
        (teller.operation.id, "voice"),
    ):
        assert world.council.without_effect[operation].rule == rule


def test_the_owner_of_hours_can_give_them_away(world: World) -> None:
    """Ada owes Ben two hours of help, and he gives her one of them: she does not have to confirm it."""
    write_entry(world, ADA, (BEN, 120), (ADA, -120))
    on = world.say(BEN, "book.gift", {})
    gift = write_entry(world, BEN, (ADA, 60), (BEN, -60), needs=(on,), on=on)
    assert get_balances(world) == {"Ada": -60, "Ben": 60}
    assert [one.id for one in world.council.book.entries() if world.council.book.is_gift(one)] == [gift]
    write_entry(world, CYD, (ADA, 60), (BEN, -60), needs=(on,), on=on)
    assert get_balances(world) == {"Ada": -60, "Ben": 60}, "nobody gives away what is another's"


def test_only_new_entries_are_computed_on_the_next_read() -> None:
    first, again = [], []
    for entries in (5, 50):
        world, _ = found_with_members("Ben")
        book = world.council.book
        for _ in range(entries):
            write_entry(world, ADA, (BEN, 60), (ADA, -60))
        with count_instructions() as taken:
            assert book.balances()[account(world, BEN)] == entries * 60
        first.append(taken.steps)
        write_entry(world, ADA, (BEN, 60), (ADA, -60))
        with count_instructions() as taken:
            assert len(book.closing().entries) == entries + 1
        again.append(taken.steps)
    assert first[1] <= 10 * first[0]
    assert again[1] <= again[0] < first[0]


def test_only_changed_entries_are_checked_again(world: World) -> None:
    """A program that has seen all accounting entries gets only those whose state may have changed, and the entries
    related to them.
    """
    shelves, snow = write_entry(world, BEN, (BEN, 120), (ADA, -120)), write_entry(world, BEN, (BEN, 60), (None, -60))
    world.epoch()
    book = world.council.book
    number = book.begin()
    assert book.moved(number) == (number, set())
    confirmation = confirm_entries(world, ADA, shelves)
    after, moved = book.moved(number)
    assert {shelves, confirmation} <= moved
    assert snow not in moved
    assert confirmation in {word.id for word in map(book.word, moved)}
    assert book.moved(after) == (after, set())
    assert book.begin() == after, "whoever else begins disturbs nobody"
    # Dov leaves, so the entry that he wrote just before may no longer be valid.
    late = write_entry(world, DOV, (DOV, 30), (ADA, -30))
    after, _ = book.moved(after)
    leave(world, DOV, deps=tuple(world.council.heads()))
    world.epoch()
    _, moved = book.moved(after)
    assert late in moved
