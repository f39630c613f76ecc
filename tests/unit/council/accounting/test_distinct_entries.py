"""Tests: the rule on twin entries loses no honest entry, and gives a dishonest member nothing."""

import pytest

from folkmoot.client.signer import MemberSigner
from folkmoot.engine.home.signing_key import SeedKey
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.account_entries import lines_of
from tests.support.councils.restored_accounts import (
    ADA,
    BANK,
    BEN,
    DEBT,
    FLAT,
    FUND,
    OLDER_RULES,
    PEOPLE,
    TWIN_RULES,
    bring_back,
    check_balances,
    close_year,
    find_envelope,
    found_council,
    lose_a_day,
    record,
    sign_again,
    write_merges,
)
from tests.support.councils.small_councils import attachment
from tests.vectors.council_histories import charter_change, decide

TWICE = {"Ada": 80, "Ben": -80}


def at_one_time(world, *steps):
    time, ids = world.clock, []
    for step in steps:
        world.clock = time
        ids.append(step())
    return ids


@pytest.mark.parametrize("field", ["text", "mark"])
def test_entries_of_one_millisecond_both_count_if_their_texts_or_marks_differ(field):
    world = found_council()
    values = {"text": ("Milk", "Bread"), "mark": (b"1" * 32, b"2" * 32)}[field]
    at_one_time(world, *(lambda value=value: record(world, BEN, *DEBT, **{field: value}) for value in values))
    assert check_balances(world) == TWICE
    assert not list_duplicates(world.council)


@pytest.mark.parametrize("rules", [OLDER_RULES, TWIN_RULES])
def test_equal_entries_of_one_millisecond_are_neither_lost_nor_reported(rules):
    world = found_council(rules)
    at_one_time(world, *[lambda: record(world, BEN, *DEBT), lambda: write_merges(world, 2)] * 2)
    assert (check_balances(world), list_duplicates(world.council)) == (TWICE, [])


def test_two_equal_lines_of_one_import_can_be_undone_in_one_millisecond():
    world = found_council()
    fee, back = ((FUND, -5), (BANK, 5)), ((FUND, 5), (BANK, -5))
    fees = at_one_time(world, *(lambda n=n: record(world, ADA, *fee, mark=bytes([n]) * 32) for n in range(2)))
    at_one_time(world, *(lambda id=id: record(world, ADA, *back, on=id) for id in fees))
    assert check_balances(world) == {}


def test_a_program_loses_no_equal_entry_on_a_coarse_clock():
    world = found_council()

    class Script(MemberSigner):
        path, council_id = "", world.council.id
        device_key = SeedKey(BEN.device_seed())

    class Node:
        def read_clock(self):
            return world.clock

        def post(self, *_):
            heads = world.council.draft(())
            return type("Heads", (), {"depth": heads.depth, "deps": list(map(format_operation_id, heads.deps))})

    script = Script(Node(), None, None, "Ben", None)
    body = Entry("2027-03-01", "EUR", [tuple(line) for line in lines_of(world, *DEBT)])
    for _ in range(3):
        for envelope in script.build_chain([("book.entry", body, ())] * 4):
            world.insert(envelope)
    assert check_balances(world) == {"Ada": 480, "Ben": -480}


def test_an_author_cannot_swap_the_text_of_an_entry_that_counts():
    world = found_council()
    early = world.council.draft(())
    write_merges(world)
    entry = record(world, ADA, (FUND, -900), (BANK, 900), text="Roof")
    old = find_envelope(world, entry).operation
    place = (world.council.id, ADA.device(), early.depth, early.deps, old.time)
    world.insert(Draft(*place, old.kind, old.body, (attachment("Agreed by all"),)).signed(ADA.device_seed()))
    assert world.council.book.counts(entry)
    assert world.council.book.entry(entry).id == entry


def test_a_treasurer_cannot_credit_a_household_alone_by_reversing_both_twins():
    world = found_council()
    lost = lose_a_day(world)
    original = record(lost, ADA, (FLAT, -50), (FUND, 50))
    copy = sign_again(world, lost, original, ADA)
    bring_back(world, lost)
    for charge in (original, copy):
        record(world, ADA, (FLAT, 50), (FUND, -50), on=charge)
    assert check_balances(world) == {}


def test_nor_by_reversing_a_late_twin_after_the_first_reversal_was_closed():
    world = found_council()
    lost = lose_a_day(world)
    original = record(lost, ADA, (FLAT, -50), (FUND, 50))
    record(lost, ADA, (FLAT, 50), (FUND, -50), on=original)
    write_merges(world)
    record(world, ADA, (FLAT, 50), (FUND, -50), on=sign_again(world, lost, original, ADA))
    close_year(world)
    bring_back(world, lost)
    assert check_balances(world) == {}


def test_a_duplicate_that_was_undone_under_older_rules_stays_right_after_the_upgrade():
    world = found_council(OLDER_RULES)
    lost = lose_a_day(world)
    original = record(lost, BEN, *DEBT)
    copy = sign_again(world, lost, original, BEN)
    bring_back(world, lost)
    assert check_balances(world) == TWICE
    record(world, ADA, (ADA, -40), (BEN, 40), on=copy)
    close_year(world)
    decide(world, PEOPLE, charter_change(world, rules=[TWIN_RULES], purpose="to go on"))
    world.epoch()
    sign_again(world, lost, record(lost, BEN, (ADA, 1), (BEN, -1)), BEN)
    assert check_balances(world) == {"Ada": 41, "Ben": -41}
    assert not list_duplicates(world.council)
