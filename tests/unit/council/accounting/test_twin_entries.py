"""Tests: an entry that was signed again counts once, and what members did with one twin holds for all."""

from random import Random

import pytest

from folkmoot.features.accounts.corrected_entries_queries import list_fund_entries
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot_protocol.council.batch_insert import insert_simple_operations
from tests.attacks.councils import membership, remove
from tests.support.councils.account_entries import account_balances, confirm_entries, record_settlement
from tests.support.councils.arrival_orders import check_arrival_orders, check_moved_copies
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    CYD,
    DEBT,
    DOV,
    FLAT,
    FUND,
    OLDER_RULES,
    OWED,
    PEOPLE,
    TILL,
    TWIN_RULES,
    adopt,
    attach_closing,
    bring_back,
    check_balances,
    close_on_old_copy,
    close_year,
    found_council,
    list_shown_debts,
    lose_a_day,
    pass_days,
    record,
    sign_again,
    write_merges,
)
from tests.unit.council.test_replay_summary import load_council
from tests.vectors.council_histories import charter_change, decide


def lose_and_repeat(who, *lines, **fields):
    """Return the restored council, the lost copy, the original and its copy, which is later in the log."""
    world = found_council()
    lost = lose_a_day(world)
    original = record(lost, who, *lines, **fields)
    write_merges(world)
    return world, lost, original, sign_again(world, lost, original, who)


@pytest.mark.parametrize("confirmed", ["original", "copy"])
def test_one_confirmation_is_enough(confirmed):
    world, lost, original, copy = lose_and_repeat(ADA, *DEBT)
    confirm_entries(*((lost, BEN, original) if confirmed == "original" else (world, BEN, copy)))
    bring_back(world, lost)
    assert check_balances(world) == OWED
    assert not world.council.book.asked(membership(world, BEN))


@pytest.mark.parametrize("who", [ADA, BEN], ids=["withdrawn", "disputed"])
def test_a_no_to_the_copy_keeps_the_original_from_counting_by_silence(who):
    world, lost, _, copy = lose_and_repeat(ADA, *DEBT)
    confirm_entries(world, who, copy, no=True)
    bring_back(world, lost)
    pass_days(world, 4)
    assert check_balances(world) == {}


def test_silence_confirms_once_and_stays():
    world, lost, _, _ = lose_and_repeat(ADA, *DEBT)
    pass_days(world, 3)
    bring_back(world, lost)
    assert check_balances(world) == OWED
    pass_days(world, 4)
    assert check_balances(world) == OWED


def test_an_undone_expense_stays_out_of_the_report():
    world, lost, _, copy = lose_and_repeat(ADA, (FUND, -50), (TILL, 50))
    record(world, ADA, (FUND, 50), (TILL, -50), on=copy)
    assert not list_fund_entries(world.council)
    bring_back(world, lost)
    assert (check_balances(world), list_fund_entries(world.council)) == ({}, [])


def test_a_list_of_payments_still_covers_the_debt():
    world, lost, _, _ = lose_and_repeat(BEN, *DEBT)
    record(world, ADA, (CYD, 40), (ADA, -40))
    record_settlement(world, ADA, (BEN, CYD, 40))
    assert list_shown_debts(world) == {("Ben", "Cyd"): 40}
    bring_back(world, lost)
    assert list_shown_debts(world) == {("Ben", "Cyd"): 40}


@pytest.mark.parametrize("arrives", ["before the adoption", "afterwards"])
def test_an_original_is_not_booked_in_the_next_year(arrives):
    world, lost, _, copy = lose_and_repeat(BEN, *DEBT)
    version = world.proposal(ADA)
    attach_closing(world, ADA, version)
    if arrives != "afterwards":
        bring_back(world, lost)
    adopt(world, version)
    bring_back(world, lost)
    close_year(world)
    assert [period.entries for period in world.council.book.periods()] == [{copy}, set()]
    assert [entry.id for entry in world.council.book.entries()] == [copy]
    assert check_balances(world) == OWED
    assert not check_moved_copies(world.said, Random(0), 20)


def test_cash_on_its_way_at_a_closing_arrives_by_the_confirmation_of_the_original():
    world, lost, original, _ = lose_and_repeat(ADA, (TILL, 40), (BEN, -40))
    confirm_entries(lost, BEN, original)
    close_year(world)
    bring_back(world, lost)
    assert check_balances(world) == {"place till": 40, "Ben": -40}
    close_year(world)


def test_the_shares_of_an_order_count_once_although_the_order_was_signed_again():
    world = found_council()
    lost = lose_a_day(world)
    order = lost.say(ADA, "talk.open", {"title": 0}, texts=("Oats",))  # Any operation outside the accounts will do.
    body = {"day": "2027-03-01", "unit": "EUR", "paid": 80, "by": membership(world, ADA), "on": order}
    bill = lost.say(ADA, "book.bill", body, (order,))
    share = record(lost, ADA, *DEBT, on=bill)
    confirm_entries(lost, BEN, share)
    new_order = sign_again(world, lost, order, ADA)
    new_bill = sign_again(world, lost, bill, ADA, on=new_order)
    confirm_entries(world, BEN, sign_again(world, lost, share, ADA, on=new_bill))
    bring_back(world, lost)
    assert check_balances(world) == OWED
    (shown,) = world.council.book.bills()
    assert len(world.council.book.parts(shown)) == 1
    assert world.council.book.list_purposes(shown) == {order, new_order}


def test_a_mark_that_names_a_copy_is_shown_with_the_id_that_stands():
    world, lost, original, copy = lose_and_repeat(ADA, (FUND, 40), (TILL, -40))
    assigned = record(world, ADA, (FLAT, 40), (TILL, -40), mark=copy)
    bring_back(world, lost)
    assert world.council.book.entry(assigned).body.mark == original
    assert world.council.book.marks() == {original: {assigned}}


def test_monthly_dues_and_their_reversal_count_once_each():
    world = found_council()
    lost = lose_a_day(world)
    dues = record(lost, ADA, (FLAT, -50), (FUND, 50), heading="contributions")
    copy = sign_again(world, lost, dues, ADA)
    wrong = record(lost, ADA, (FLAT, -7), (FUND, 7))
    undone = record(lost, ADA, (FLAT, 7), (FUND, -7), on=wrong)
    sign_again(world, lost, undone, ADA, on=sign_again(world, lost, wrong, ADA))
    bring_back(world, lost)
    assert check_balances(world) == {"home flat 1": -50, "ours": 50}
    assert not list_duplicates(world.council)
    assert world.council.book.counts(copy)


def test_a_node_that_starts_from_its_summary_finds_the_same_twins():
    world = found_council()
    lost = lose_a_day(world)
    bill = lost.say(BEN, "book.bill", {"day": "2027-03-01", "unit": "EUR", "paid": 80, "by": membership(world, ADA)})
    share = record(lost, BEN, *DEBT, on=bill, text="Oats")
    sign_again(world, lost, share, BEN, on=sign_again(world, lost, bill, BEN))
    bring_back(world, lost)
    replayed, summaries = load_council(world)
    restored, _ = load_council(world, iter(summaries))
    assert restored.book.entries() == replayed.book.entries() == world.council.book.entries()
    assert (len(restored.book.entries()), len(restored.book.bills())) == (1, 1)


def test_originals_can_arrive_in_a_batch_while_the_accounts_are_open():
    world, lost, _, _ = lose_and_repeat(BEN, *DEBT)
    assert check_balances(world) == OWED
    teller, entry = lost.said[-2:]
    world.insert(teller)
    assert insert_simple_operations(world.council, [entry.operation]) == 1
    assert account_balances(world, *PEOPLE, unit="EUR") == OWED


def test_the_copy_stands_again_when_the_log_drops_the_original():
    world, lost, _, copy = lose_and_repeat(BEN, *DEBT)
    remove(world, BEN, ADA, CYD, DOV)
    epoch = world.council.compose()
    record(lost, BEN, (ADA, 1), (BEN, -1))  # This one has no twin.
    bring_back(world, lost)
    assert len(world.council.book.entries()) == 2
    world.insert(world.teller.seal(world.council, epoch))
    assert [entry.id for entry in world.council.book.entries()] == [copy]
    assert sorted(world.council.book.balances("EUR").values()) == [-40, 40]
    assert not check_arrival_orders(world.said)


def test_a_treasurer_cannot_credit_a_household_by_a_backdated_second_reversal():
    world = found_council()
    charge = record(world, ADA, (FLAT, -50), (FUND, 50))
    hidden = lose_a_day(world)
    record(hidden, ADA, (FLAT, 50), (FUND, -50), on=charge)
    write_merges(world)
    record(world, ADA, (FLAT, 50), (FUND, -50), on=charge)
    close_year(world)
    bring_back(world, hidden)
    assert check_balances(world) == {}
    close_year(world)


@pytest.mark.parametrize("upgrades", [False, True], ids=["older rules", "upgrade in between"])
def test_where_both_count_the_treasurer_is_told_until_one_is_undone(upgrades):
    world = found_council(OLDER_RULES)
    lost = lose_a_day(world)
    original = record(lost, ADA, (FUND, -50), (TILL, 50))
    if upgrades:
        decide(world, PEOPLE, charter_change(world, rules=[TWIN_RULES], purpose="to go on"))
        world.epoch()
    sign_again(world, lost, original, ADA)
    bring_back(world, lost)
    (duplicate,) = list_duplicates(world.council)
    record(world, ADA, (FUND, 50), (TILL, -50), on=duplicate.id)
    assert (check_balances(world), list_duplicates(world.council)) == ({"ours": -50, "place till": 50}, [])


def test_twins_of_a_reversal_are_listed_together_and_name_their_entry():
    world = found_council()
    expense = record(world, ADA, (FUND, 50), (TILL, -50))
    lost = lose_a_day(world)
    original = record(lost, ADA, (FUND, -50), (TILL, 50), on=expense)
    copy = sign_again(world, lost, original, ADA)
    bring_back(world, lost)
    council = world.council
    assert council.list_twins(copy, 8) == [copy, original]
    assert council.list_twins(expense, 8) == [expense]
    assert council.list_twins(council.id, 8) == [council.id]
    for _ in range(2):  # The second reading comes from the cache.
        assert [council.book.entry(id).body.on for id in (original, copy)] == [expense, expense]


def test_only_the_author_of_a_text_attaches_a_closing():
    world = found_council()
    text = world.proposal(ADA, "A bench", "Let's build one.")
    claim = record(world, DOV, (DOV, 900), (BEN, -900))
    confirm_entries(world, BEN, claim, no=True)
    closing = attach_closing(world, DOV, text, claim)
    assert world.council.without_effect[closing].rule == "book-close"
    adopt(world, text)
    assert (check_balances(world), world.council.book.closes(text)) == ({}, [])


def test_a_closing_on_an_old_copy_does_not_stop_the_next_one():
    world = found_council()
    old = lose_a_day(world)
    payment = record(world, ADA, (TILL, 60), (DOV, -60))
    close_year(world)
    close_on_old_copy(world, old)
    confirm_entries(world, DOV, payment)
    close_year(world)
    assert world.council.book.periods()[-1].entries == {payment}
    assert check_balances(world) == {"place till": 60, "Dov": -60}


def test_a_bill_that_is_not_in_money_has_no_twins():
    world = found_council()
    lost = lose_a_day(world)
    bill = lost.say(BEN, "book.bill", {"day": "2027-03-01", "unit": "min", "paid": 80, "by": membership(world, ADA)})
    sign_again(world, lost, bill, BEN)
    bring_back(world, lost)
    assert world.council.book.list_twins(bill) == [bill]
