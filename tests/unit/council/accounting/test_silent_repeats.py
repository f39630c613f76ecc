"""One event changes the balances once, however many people record it, unless someone says that there were two."""

from typing import Any

import pytest

from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import membership
from tests.support.councils.account_entries import account_balances, confirm_entries, write_entry
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.real_charters import EarlyWitness
from tests.support.councils.restored_accounts import (
    ADA,
    BANK,
    BEN,
    CYD,
    DEBT,
    DOV,
    FLAT,
    FUND,
    PEOPLE,
    TILL,
    bring_back,
    found_council,
    record,
)
from tests.support.councils.small_councils import World
from tests.vectors.council_histories import run_tellers

REVERSED = ((ADA, -40), (BEN, 40))


@pytest.fixture
def world() -> World:
    return found_council(NEWEST_RULES)


def wait_five_days(world: World, unit: str = "EUR") -> dict[str, int]:
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, EarlyWitness())], 5 * 86_400)
    return account_balances(world, *PEOPLE, unit=unit)


def get_entry(world: World, id: bytes) -> SignedEntry[Entry]:
    entry = world.council.book.entry(id)
    assert entry is not None
    return entry


def is_repeat(world: World, id: bytes) -> bool:
    return world.council.book.repeats.find_earlier(get_entry(world, id)) is not None


def record_share(world: World, text: str) -> bytes:
    body = {"day": "2027-03-01", "unit": "EUR", "paid": 80, "by": membership(world, ADA), "text": 0}
    return record(world, ADA, *DEBT, on=world.say(ADA, "book.bill", body, texts=(text,)))


@pytest.mark.parametrize("authors", [(BEN, ADA), (ADA, BEN), (ADA, ADA)], ids=["got-gave", "gave-got", "gave-gave"])
def test_silence_does_not_confirm_a_payment_that_is_recorded_twice(world: World, authors: Any) -> None:
    for author in authors:
        record(world, author, *DEBT)
    assert wait_five_days(world) == {"Ada": 40, "Ben": -40}


def test_silence_confirms_a_single_entry_and_a_yes_confirms_a_second(world: World) -> None:
    record(world, ADA, *DEBT)
    assert wait_five_days(world)["Ada"] == 40
    second = record(world, ADA, *DEBT)
    assert wait_five_days(world)["Ada"] == 40
    confirm_entries(world, BEN, second)
    assert account_balances(world, *PEOPLE, unit="EUR")["Ada"] == 80


def test_an_entry_is_no_longer_timed_once_its_equal_arrives(world: World) -> None:
    apart = copy_world(world)
    record(world, ADA, *DEBT)
    record(apart, BEN, *DEBT, day="2027-03-04")
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, EarlyWitness())], 2 * 86_400)
    bring_back(world, apart)
    assert wait_five_days(world)["Ada"] == 40


def test_a_saved_state_goes_on_comparing(world: World) -> None:
    record(world, ADA, *DEBT)
    assert wait_five_days(world)["Ada"] == 40
    world.council, _ = unpack_state(pack_state(world.council, []))
    assert not world.council.book.needs_no_answer(record(world, ADA, *DEBT))


def test_silence_does_not_confirm_a_second_reversal(world: World) -> None:
    mistake = record(world, BEN, *DEBT)
    apart = copy_world(world)
    record(world, ADA, *REVERSED, on=mistake)
    record(apart, BEN, *REVERSED, on=mistake, day="2027-04-01")
    bring_back(world, apart)
    assert not any(wait_five_days(world).values())


def test_an_hour_of_help_on_each_working_day_counts(world: World) -> None:
    for day in (1, 2, 3, 4, 5, 8, 9, 10, 11, 12):
        write_entry(world, BEN, (BEN, 60), (CYD, -60), day=f"2027-03-{day:02}")
    assert wait_five_days(world, "min")["Ben"] == 600


@pytest.mark.parametrize(
    ("bens", "cyds", "hours"), [(range(1, 8), [4], 7), ([1, 2], [2, 3], 2)], ids=["one", "shifted"]
)
def test_a_day_that_both_recorded_holds_up_no_other_day(world: World, bens: Any, cyds: Any, hours: int) -> None:
    for author, days in ((CYD, cyds), (BEN, bens)):
        for day in days:
            write_entry(world, author, (BEN, 60), (CYD, -60), day=f"2027-03-{day:02}")
    assert wait_five_days(world, "min")["Ben"] == 60 * hours


def test_a_bystanders_reversals_let_no_repeat_count(world: World) -> None:
    debt = record(world, BEN, *DEBT)
    record(world, ADA, *DEBT)
    for _ in range(3):
        reversal = record(world, DOV, *REVERSED, on=debt)
        run_tellers(world, [TellerTasks(world.council, world.teller.seed, EarlyWitness())], 2 * 86_400)
        confirm_entries(world, DOV, reversal, no=True)
    assert wait_five_days(world)["Ada"] == 40


def test_the_reversals_of_an_entry_are_only_searched_again_after_a_change(world: World) -> None:
    book = world.council.book
    debt = get_entry(world, record(world, BEN, *DEBT))
    assert book.list_reversals(debt) is book.list_reversals(debt)
    reversal = record(world, ADA, *REVERSED, on=debt.id)
    assert [one.id for one in book.list_reversals(debt)] == [reversal]


def test_equal_shares_of_two_bills_count_and_only_their_author_is_warned(world: World) -> None:
    shares = [record_share(world, text) for text in ("Bread", "Light bulbs")]
    assert [is_repeat(world, share) for share in shares] == [False, True]
    assert wait_five_days(world)["Ada"] == 80


def test_a_share_that_its_debtor_has_recorded_counts_once(world: World) -> None:
    record(world, BEN, *DEBT)
    record_share(world, "Bread")
    assert wait_five_days(world)["Ada"] == 40


@pytest.mark.parametrize("author", [ADA, BEN], ids=["at-once", "by-silence"])
def test_an_entry_that_replaces_an_undone_one_counts(world: World, author: Any) -> None:
    wrong = record(world, BEN, *DEBT)
    record(world, author, *REVERSED, on=wrong)
    record(world, ADA, *DEBT, day="2027-02-28")
    assert wait_five_days(world)["Ada"] == 40


def test_an_entry_that_replaces_a_withdrawn_one_counts(world: World) -> None:
    wrong = record(world, ADA, *DEBT)
    record(world, ADA, *DEBT)
    confirm_entries(world, ADA, wrong, no=True)
    assert not list(world.council.book.repeats.list_equal(get_entry(world, wrong)))
    assert wait_five_days(world)["Ada"] == 40


@pytest.mark.parametrize("author", [ADA, BEN], ids=["at-once", "by-silence"])
def test_an_entry_can_be_undone_again_after_its_reversal_was_undone(world: World, author: Any) -> None:
    debt = record(world, BEN, *DEBT)
    reversal = record(world, ADA, *REVERSED, on=debt)
    record(world, BEN, *DEBT, on=reversal)
    record(world, author, *REVERSED, on=debt)
    assert not any(wait_five_days(world).values())


def test_a_reversal_undoes_nothing_without_a_treasurer_or_an_entry_that_counts(world: World) -> None:
    gift = record(world, ADA, (FUND, 5), (TILL, -5))
    debt = record(world, ADA, *DEBT)
    reversals = [record(world, BEN, (FUND, -5), (TILL, 5), on=gift), record(world, CYD, *REVERSED, on=debt)]
    assert not any(world.council.book.repeats.find_undone(get_entry(world, id)) for id in reversals)


@pytest.mark.parametrize(
    ("first", "fields", "second", "day", "expected"),
    [
        (((FUND, -5), (BANK, 5)), {"mark": bytes(32)}, ((FUND, -5), (TILL, 5)), "2027-04-05", True),
        (((FUND, -5), (BANK, 5)), {"mark": bytes(32)}, ((FUND, -5), (TILL, 5)), "2027-04-06", False),
        (((FUND, 5), (BANK, -5)), {"mark": bytes(32)}, ((FUND, 5), (TILL, -5)), "2027-03-01", False),
        (((FLAT, 5), (TILL, -5)), {"heading": "contributions"}, ((FUND, 5), (TILL, -5)), "2027-03-01", True),
        (((FUND, 5), (TILL, -5)), {"heading": "count"}, ((FUND, 5), (TILL, -5)), "2027-03-01", False),
        (((FUND, 5), (TILL, -5)), {}, ((FUND, 5), (TILL, -5)), "2027-03-01", True),
    ],
)
def test_cash_is_compared_with_the_funds_entries(
    world: World, first: Any, fields: Any, second: Any, day: str, expected: bool
) -> None:
    earlier = record(world, ADA, *first, **fields)
    later = record(world, ADA, *second, day=day)
    assert (is_repeat(world, earlier), is_repeat(world, later)) == (False, expected)


def test_refunds_of_two_equal_purchases_count(world: World) -> None:
    for day in ("2027-02-01", "2027-02-10"):
        purchase = record(world, BEN, (BEN, 5), (FUND, -5), day=day)
        confirm_entries(world, ADA, purchase)
        record(world, ADA, (BEN, -5), (TILL, 5), on=purchase)
    assert not wait_five_days(world).get("Ben")


def test_a_gift_of_hours_repeats_no_help(world: World) -> None:
    write_entry(world, CYD, (BEN, 60), (CYD, -60))
    later = get_entry(world, write_entry(world, CYD, (BEN, 60), (CYD, -60)))
    assert world.council.book.repeats.find_earlier(later)
    assert not world.council.book.repeats.find_earlier(later, is_gift=True)
