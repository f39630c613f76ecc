"""Tests of closed periods of a council's accounts: adopting a report closes its period.

A closed period never changes, whatever arrives later.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, PLACE_ACCOUNT, Account
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from tests.attacks.councils import copy_council, found_with_members, membership, remove, revoke
from tests.support.councils.account_entries import account, account_balances, confirm_entries, write_entry
from tests.support.councils.small_councils import Person, World

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))
TILL, KITCHEN = (PLACE_ACCOUNT, "till"), (COMMON_ACCOUNT, "kitchen")


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def write_report(world: World, *entries: bytes, text: bytes | None = None, **other: Any) -> tuple[bytes, bytes]:
    """Let Ada write a report on the accounts that closes a period once it is adopted. Return the ids of its text and of
    the closing operation.

    entries: unconfirmed entries to include. text: the proposal to use instead of a new one. other: other fields of the
    closing operation.
    """
    book = world.council.book
    version = world.proposal(ADA) if text is None else text
    last = book.periods()[-1].close if book.periods() else None
    body = {"on": version, "balances": compute_balances_digest(book.closing(entries).balances), "after": last, **other}
    if entries:
        body["entries"] = list(entries)
    return version, world.say(ADA, "book.close", body, (version, *entries))


def adopt(world: World, version: bytes, *needs: bytes, **more: Any) -> None:
    motion = world.move(ADA, {"kind": "adopt", "proposal": version, "version": version}, (version, *needs), **more)
    for who in (BEN, CYD, DOV):
        world.assent(who, motion)
    assert world.epoch() is not None


def test_a_report_closes_a_period_once_it_is_adopted(world: World) -> None:
    book, ada, ben = world.council.book, account(world, ADA), account(world, BEN)
    first = write_entry(world, ADA, (BEN, 60), (ADA, -60))
    open_ = write_entry(world, BEN, (BEN, 30), (ADA, -30))
    version, close = write_report(world)
    assert (book.periods(), [one.id for one in book.closes(version)]) == ([], [close])
    would = book.would_close(close)
    assert would is not None
    assert would.entries == {first}
    adopt(world, version)
    (march,) = book.periods()
    assert (march.close, march.version, march.entries) == (close, version, {first})
    assert march.balances == {"min": {ada: -60, ben: 60}}
    confirm_entries(world, ADA, open_)
    version, _ = write_report(world)
    adopt(world, version)
    assert [period.entries for period in book.periods()] == [{first}, {open_}]
    assert copy_council(world).book.periods() == book.periods()


def test_entries_in_a_report_stay_valid_when_every_phone_is_revoked(world: World) -> None:
    write_entry(world, DOV, (ADA, 60), (DOV, -60))
    version, _ = write_report(world)
    basis = tuple(world.council.heads())
    adopt(world, version)
    assert basis
    before = account_balances(world, ADA, DOV)
    for who in (ADA, DOV):
        revoke(world, who, carrier=BEN)
    world.epoch()
    assert account_balances(world, ADA, DOV) == before == {"Ada": 60, "Dov": -60}
    assert len(world.council.book.periods()) == 1


def test_unconfirmed_entries_count_if_the_report_includes_them(world: World) -> None:
    """The report contains hours that no one has confirmed, and the council adopts it. In this way, old spreadsheets are
    imported, and hours that a former member received are recorded.
    """
    entry = write_entry(world, BEN, (BEN, 120), (DOV, -120))
    version, close = write_report(world, entry)
    assert not world.council.book.counts(entry)
    adopt(world, version)
    assert (world.council.book.counts(entry), account_balances(world, BEN, DOV)) == (True, {"Ben": 120, "Dov": -120})
    assert world.council.book.would_close(close) is None, "it is closed already"


def test_a_reports_cash_balance_survives_a_change_of_treasurer(world: World) -> None:
    """Ada, who manages the council's cash, paid Ben back what he had spent; he confirms it only after the period is
    closed.
    """
    book = world.council.book
    refund = write_entry(world, ADA, (TILL, 500), (BEN, -500), unit="EUR")
    version, _ = write_report(world)
    adopt(world, version)
    (period,) = book.periods()
    balances = {account(world, TILL): 500, Account("way", refund): -500}
    assert (period.entries, period.there, period.balances) == (frozenset(), {refund}, {"EUR": balances})
    motion = world.move(ADA, {"kind": "office", "office": "treasurer", "members": [membership(world, CYD)]})
    for who in (BEN, CYD, DOV):
        world.assent(who, motion)
    world.epoch()
    assert book.balances("EUR") == balances
    confirm_entries(world, BEN, refund)
    version, _ = write_report(world)
    adopt(world, version)
    assert (book.periods()[-1].entries, book.balances("EUR")) == (
        {refund},
        {account(world, TILL): 500, account(world, BEN): -500},
    )


def test_a_report_with_wrong_balances_or_predecessor_closes_no_period(world: World) -> None:
    book = world.council.book
    write_entry(world, ADA, (BEN, 60), (ADA, -60))
    wrong, close = write_report(world, balances=bytes(32))
    assert book.would_close(close) is None
    adopt(world, wrong)
    not_after, _ = write_report(world, after=close)
    adopt(world, not_after)
    bare = world.proposal(ADA)
    before = tuple(world.council.heads())
    _, close = write_report(world, text=bare)
    assert book.would_close(close) is not None
    adopt(world, bare, deps=before)
    assert book.periods() == [], "nobody who agreed had it"


def test_a_concurrent_entry_belongs_to_the_next_period(world: World) -> None:
    book = world.council.book
    write_entry(world, ADA, (BEN, 60), (ADA, -60))
    before = tuple(world.council.heads())
    version, _ = write_report(world)
    concurrent = write_entry(world, CYD, (BEN, 15), (CYD, -15), deps=before)
    adopt(world, version)
    assert concurrent not in book.periods()[0].entries
    assert account_balances(world, ADA, BEN, CYD) == {"Ada": -60, "Ben": 75, "Cyd": -15}
    version, _ = write_report(world)
    adopt(world, version)
    assert book.periods()[1].entries == {concurrent}


def test_revoking_a_phone_before_adoption_does_not_change_the_report(world: World) -> None:
    """Whether a signature in the accounts is valid depends on the members' devices when the report was written.

    The report therefore contains what its supporters have read.
    """
    before = tuple(world.council.heads())
    entry = write_entry(world, DOV, (BEN, 60), (DOV, -60))
    version, _ = write_report(world)
    lost = revoke(world, DOV, carrier=ADA, deps=before)
    record = world.council.compose((lost,))  # This epoch does not include Dov's entry.
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert not world.council.book.counts(entry)
    motion = world.move(ADA, {"kind": "adopt", "proposal": version, "version": version}, (version,))
    for who in (BEN, CYD):
        world.assent(who, motion)
    world.epoch()
    assert [period.entries for period in world.council.book.periods()] == [{entry}]
    assert world.council.book.counts(entry)


def test_a_member_removed_before_the_report_adds_nothing_to_it(world: World) -> None:
    before = tuple(world.council.heads())
    remove(world, DOV, ADA, BEN, CYD)
    entry = write_entry(world, DOV, (BEN, 600), (DOV, -600), deps=before)
    record = world.council.compose(tuple(head for head in world.council.heads() if head != entry))
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    yes = world.say(BEN, "book.sign", {"entries": [entry]}, (entry,)) if entry in world.council else None
    assert yes is not None
    version, _ = write_report(world)
    motion = world.move(ADA, {"kind": "adopt", "proposal": version, "version": version}, (version,))
    for who in (BEN, CYD):
        world.assent(who, motion)
    world.epoch()
    assert [period.entries for period in world.council.book.periods()] == [frozenset()]
