"""Tests: an accounting entry counts after three days unless someone objects.

This holds whatever the clocks of the computers show.
"""

from itertools import permutations
from typing import Any

import pytest

from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.rules import NEWEST_RULES
from tests.attacks.councils import copy_council, found_with_members, leave, membership, revoke
from tests.support.councils.account_entries import account_balances, confirm_entries, write_entry
from tests.support.councils.small_councils import Person, Teller, World
from tests.unit.council.accounting.test_closed_periods import adopt, write_report
from tests.vectors.council_histories import charter_change, decide, replace_tellers

DAY = 86_400_000
ADA, BEN, CYD, DOV = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]


def found_house(rules: str = NEWEST_RULES, **more: Any) -> World:
    return found_with_members("Ben", "Cyd", "Dov", rules=[rules], durations={"discussion": 0, "notice": 0}, **more)[0]


def report_entries(world: World, day: float, *entries: bytes, by: Teller | None = None, **more: Any) -> bytes:
    """Let a teller state on this day, by its clock, that it has these accounting entries; return the statement's id.

    by: the teller, by default the council's only one. more: other arguments of `World.draft`.
    """
    body = {"entries": sorted(entries), "at": round(day * DAY)}
    envelope = world.draft((by or world.teller).seed, "teller.entries", body, entries, **more)
    assert isinstance(world.insert(envelope), InsertedOperation)
    return envelope.operation.id


def pass_days(world: World, *entries: bytes, days: int = 3, since: int = 10) -> None:
    """Let days pass: each day, the council's teller states that it has these accounting entries.
    since: the first day.
    """
    for day in range(days + 1):
        report_entries(world, since + day, *entries)


def write_debt(world: World) -> bytes:
    """Let Ada write an accounting entry that she helped Ben, and return its id."""
    return write_entry(world, ADA, (ADA, 60), (BEN, -60))


def test_entry_counts_after_three_days_without_an_objection() -> None:
    world = found_house()
    book, entry = world.council.book, write_debt(world)
    assert book.needs_no_answer(entry)
    assert [one.id for one in book.asked(membership(world, BEN))] == [entry], "she can still confirm it"
    assert book.objection_end(entry) is None
    for day, counts in ((10, False), (11, False), (12, False), (12.9, False), (13, True)):
        report_entries(world, day, entry)
        assert book.counts(entry) == counts
        assert counts or book.objection_end(entry) == 13 * DAY
    assert account_balances(world, ADA, BEN) == {"Ada": 60, "Ben": -60}
    assert book.is_unconfirmed(entry)
    confirm_entries(world, BEN, entry)
    assert (book.counts(entry), book.is_unconfirmed(entry)) == (True, False)


@pytest.mark.parametrize("who", [BEN, CYD, ADA], ids=["debtor", "neighbour", "author"])
def test_after_an_objection_an_entry_needs_its_confirmation(who: Person) -> None:
    world = found_house()
    book, entry = world.council.book, write_debt(world)
    pass_days(world, entry, days=2)
    confirm_entries(world, who, entry, no=True)
    pass_days(world, entry, since=12)
    assert (book.counts(entry), book.needs_no_answer(entry)) == (False, False)
    assert [one.id for one in book.asked(membership(world, BEN))] == ([entry] if who == CYD else [])
    confirm_entries(world, BEN, entry)
    assert (book.counts(entry), book.is_unconfirmed(entry)) == (True, False)


def test_late_objection_changes_nothing_in_any_order_of_arrival() -> None:
    """An accounting entry counts after three days without an objection. A later objection has no effect.

    This holds for one that builds on the teller's last statement, and for one written at the same time while offline.
    """
    world = found_house()
    entry = write_debt(world)
    pass_days(world, entry, days=2)
    before, known = tuple(world.council.heads()), len(world.said)
    report_entries(world, 13, entry)
    confirm_entries(world, BEN, entry, no=True, deps=tuple(sorted({*before, entry})))
    confirm_entries(world, CYD, entry, no=True)
    assert world.council.book.counts(entry)
    for order in permutations(world.said[known:]):
        node = Council.found(world.said[0])
        assert isinstance(node, Council)
        for envelope in (*world.said[1:known], *order, *world.said[known:]):
            node.insert(envelope)
        assert node.book.counts(entry)


@pytest.mark.parametrize(
    ("days", "counts"),
    [
        pytest.param((10, 3660, 3661), False, id="the clock leaps ahead by ten years"),
        pytest.param((3660, 10, 11, 12), False, id="the clock was ten years ahead at first"),
        pytest.param((3660, 10, 11, 12, 13), True, id="three days after it was set right"),
        pytest.param((10, 17, 24), False, id="the hall is on once a week"),
        pytest.param((10, 17, 24, 31), True, id="the hall is on once a week, four times"),
        pytest.param((10, 10.5, 11, 11.5, 12, 12.5, 13), True, id="it says so twice a day"),
    ],
)
def test_a_wrong_clock_shortens_the_period_by_at_most_a_day(days: tuple[float, ...], counts: bool) -> None:
    world = found_house()
    entry = write_debt(world)
    for day in days:
        report_entries(world, day, entry)
    assert world.council.book.counts(entry) == counts


@pytest.mark.parametrize("why", ["absent", "left", "lost phone"])
def test_time_does_not_run_while_the_debtor_cannot_object(why: str) -> None:
    world = found_house()
    book, entry = world.council.book, write_debt(world)
    pass_days(world, entry, days=2)
    match why:
        case "absent":
            world.say(BEN, "member.absent", {})
        case "left":
            leave(world, BEN)
        case _:
            revoke(world, BEN, carrier=CYD)
    world.epoch()
    pass_days(world, entry, since=13)
    assert (book.counts(entry), book.silent_times(entry), book.objection_end(entry)) == (False, None, None)
    assert book.needs_no_answer(entry) == (why != "left")
    if why == "absent":
        world.say(BEN, "member.return", {})
        world.epoch()
        assert book.objection_end(entry) == 13 * DAY
        pass_days(world, entry, since=30, days=0)
        assert book.counts(entry), "a day at most, between the statements before and after"


def test_entry_keeps_counting_after_its_debtor_or_author_left() -> None:
    world = found_house()
    entries = write_debt(world), write_entry(world, BEN, (BEN, 15), (DOV, -15))
    pass_days(world, *entries)
    for who in (BEN, DOV):
        leave(world, who)
    world.epoch()
    assert [world.council.book.counts(entry) for entry in entries] == [True, True]
    assert all(world.council.book.is_unconfirmed(entry) for entry in entries)


def test_only_debts_of_members_count_without_confirmation() -> None:
    world = found_house()
    paid = write_entry(world, ADA, (ADA, 500), (BEN, -500), unit="EUR")
    due = write_entry(world, ADA, (("ours", "kitchen"), 20), (BEN, -20), unit="EUR")
    others = [
        write_entry(world, BEN, (BEN, 60), (None, -60)),
        write_entry(world, BEN, (BEN, 500), (("ours", "kitchen"), -500), unit="EUR"),
        write_entry(world, BEN, (BEN, 500), (("place", "till"), -500), unit="EUR"),
        write_entry(world, BEN, (("home", "flat 1"), -500), (("ours", "kitchen"), 500), unit="EUR"),
        write_entry(world, CYD, (("place", "till"), 500), (BEN, -500), unit="EUR"),
    ]
    book = world.council.book
    assert [book.needs_no_answer(entry) for entry in (paid, due, *others)] == [True, True, *[False] * 4, True]
    pass_days(world, paid, due, *others)
    assert [book.counts(entry) for entry in (paid, due, *others)] == [True, True, *[False] * 5]
    assert [one.id for one in book.asked(membership(world, ADA))] == others[1:], "the treasurer confirms as before"
    assert {account.sort for account in book.missing(others[-1])} == {"place"}
    assert not book.is_unconfirmed(others[-1])


def test_entries_under_older_rules_still_need_confirmation() -> None:
    """Under version 4 of the rules, accounting entries need a confirmation. Those written before a change to version 5
    still do.
    """
    world = found_house("folkmoot/4")
    book, old = world.council.book, write_debt(world)
    pass_days(world, old)
    decide(world, PEOPLE, charter_change(world, rules=["folkmoot/5"]))
    world.epoch()
    new = write_entry(world, ADA, (ADA, 45), (BEN, -45))
    pass_days(world, old, new, days=2, since=20)
    assert [book.needs_no_answer(entry) for entry in (old, new)] == [False, True]
    decide(world, PEOPLE, charter_change(world, rules=["folkmoot/4"]))
    world.epoch()
    pass_days(world, old, new, since=23)
    assert [book.counts(entry) for entry in (old, new)] == [False, False]
    assert [one.id for one in book.asked(membership(world, BEN))] == [old, new]


def test_enough_tellers_have_to_agree_that_three_days_passed() -> None:
    world = found_house(halls=tuple(Teller(name) for name in ("one", "two", "three")))
    book, entry = world.council.book, write_debt(world)
    for day in range(10, 15):
        report_entries(world, day, entry, by=world.tellers[0])
    assert (book.counts(entry), book.objection_end(entry)) == (False, None)
    for day in range(3):
        report_entries(world, 500 + day, entry, by=world.tellers[1])
    assert (book.counts(entry), book.objection_end(entry)) == (False, 503 * DAY)
    report_entries(world, 503, entry, by=world.tellers[1])
    assert book.counts(entry)


def test_replaced_teller_adds_no_statements_on_an_old_state() -> None:
    """Tellers state which accounting entries they have. The statements of a replaced one count only if they were part
    of the council's signed state before the tellers changed.

    The order in which they arrive does not matter.
    """
    world = found_house()
    book, entry, kept = world.council.book, write_debt(world), write_debt(world)
    pass_days(world, kept)
    world.say(CYD, "member.absent", {})
    world.epoch()
    before, known = tuple(world.council.heads()), len(world.said)
    replace_tellers(world, PEOPLE, Teller("new"))
    deps = tuple(sorted({*before, entry}))
    for day in range(4):
        deps = (report_entries(world, 20 + day, entry, deps=tuple(sorted({*deps, entry}))),)
    late = world.said[known:]
    assert [book.counts(one) for one in (entry, kept)] == [False, True]
    world.say(ADA, "comment.write", {"on": deps[0], "text": 0}, deps, texts=("What is this?",))
    assert [book.counts(one) for one in (entry, kept)] == [False, True]
    early = copy_council(world, [*world.said[:known], *late[-4:]])
    assert early.book.counts(entry), "a node that has not heard of the new tellers"
    for envelope in (*late, world.said[-1]):
        early.insert(envelope)
    assert (early.book.balances(), early.digest()) == (book.balances(), world.council.digest())


def test_entry_written_just_before_a_report_belongs_to_the_next_period() -> None:
    world = found_house()
    book, early, late = world.council.book, write_debt(world), write_debt(world)
    pass_days(world, early)
    report_entries(world, 20, late)
    version, close = write_report(world)
    pass_days(world, late, since=21)
    assert book.counts(late), "it counts by now, but was not in the report"
    would = book.would_close(close)
    assert would is not None
    assert would.entries == {early}
    adopt(world, version)
    (period,) = book.periods()
    assert period.entries == {early}
    leave(world, BEN)
    world.epoch()
    assert (book.periods(), book.is_unconfirmed(early)) == ([period], True)
    assert copy_council(world).book.periods() == [period]
    assert compute_balances_digest(book.closing().balances) != compute_balances_digest(period.balances)


def test_opposed_entry_adopted_in_a_report_is_not_marked_unconfirmed() -> None:
    world = found_house()
    entry = write_debt(world)
    confirm_entries(world, BEN, entry, no=True)
    version, _ = write_report(world, entry)
    adopt(world, version)
    assert (world.council.book.counts(entry), world.council.book.is_unconfirmed(entry)) == (True, False)


def test_only_tellers_state_when_they_had_an_entry() -> None:
    world = found_house()
    entry = write_debt(world)
    body = {"entries": [entry], "at": 0}
    mine = world.say(BEN, "teller.entries", body, (entry,))
    text = world.proposal(ADA)
    none = report_entries(world, 1, text)
    without = world.council.without_effect
    assert (without[mine].rule, without[none].rule) == ("entries-teller", "book-entry")


def test_silence_is_no_signature_of_a_treasurer() -> None:
    world = found_house()
    entry = write_entry(world, CYD, (None, 900), (BEN, -900), unit="EUR")
    pass_days(world, entry)
    assert world.council.book.counts(entry)
    assert not world.council.book.is_signed_by_treasurer(entry)
    confirm_entries(world, ADA, entry)
    assert world.council.book.is_signed_by_treasurer(entry)
