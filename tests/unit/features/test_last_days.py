"""A report ends on its last day whenever it is proposed, and each payment is in exactly one report."""

from datetime import date, timedelta
from random import Random

import pytest

from folkmoot.errors import Refused
from folkmoot.features.accounts.account_exports_queries import list_anonymous_items
from folkmoot.features.accounts.period_totals import sum_cash_flow
from folkmoot.features.year.bank_queries import compare_statement
from folkmoot.features.year.closing_queries import describe_closings
from folkmoot.features.year.messages import format_proposal_text
from folkmoot.features.year.paid_decisions_queries import sum_paid_by_decision
from folkmoot.features.year.queries import build_closing, draw_sample, get_period_sums, list_months, sum_closing
from folkmoot.formats.file_formats.accounts.bank_statement import Payment, Statement
from folkmoot.formats.i18n.languages import load_language
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import MemoryService
from tests.support.assemblies.small_assemblies import MINUTE, AssemblyCouncil
from tests.support.councils.account_entries import confirm_entries
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.restored_accounts import (
    ADA,
    BANK,
    BEN,
    FLAT,
    FUND,
    PEOPLE,
    adopt,
    attach_closing,
    bring_back,
    close_year,
    found_council,
    lose_a_day,
    record,
    sign_again,
    write_merges,
)
from tests.support.harness.step_counter import count_instructions
from tests.vectors.council_histories import cast_in_ballot

NEW_YEARS_EVE = "2026-12-31"
OLD_YEAR = ("2026-01-01", NEW_YEARS_EVE)
NEW_YEAR = ("2027-01-01", "2027-12-31")
TODAY = date(2027, 2, 10)


def summarize(report):
    return report.start, sum(row.amount for row in report.came), sum(row.amount for row in report.went), report.end


class Books:
    """The accounts that Ada keeps."""

    def __init__(self, world=None):
        self.world = world or found_council()
        self.world.clock = max(self.world.clock, day_start(TODAY.isoformat()))
        self.service = MemoryService(self.world)

    def read(self, query, *args):
        council = self.world.council
        return query(self.service, council, PeopleNames(self.service, council), *args)

    def pay_in(self, day, amount, **fields):
        return record(self.world, ADA, (FUND, amount), (BANK, -amount), day=day, **fields)

    def undo(self, entry, day="2027-02-01"):
        body = self.world.council.book.entry(entry).body
        return self.pay_in(day, -body.lines[0][2], on=entry, unit=body.unit)

    def propose(self, last_day, dated_by=ADA):
        dated = self.world.say(dated_by, "book.until", {"day": last_day})
        version = self.world.say(ADA, "proposal.open", {"title": 0, "text": 1}, (dated,), texts=("Our year", "Good."))
        attach_closing(self.world, ADA, version)
        return version

    def close(self, last_day):
        adopt(self.world, self.propose(last_day))

    def totals(self, since=None, until=None, unit="EUR"):
        return summarize(self.read(get_period_sums, unit, since, until))

    def describe(self, version):
        return " ".join(describe_closings(self.service, self.world.council, version))

    def closing(self, until=None):
        return build_closing(self.service, self.world.council, until, TODAY)

    def sample(self, since, until):
        return {payment.entry for payment in self.read(draw_sample, "EUR", since, 100_000, "lot", until)}


@pytest.fixture
def books():
    return Books()


@pytest.mark.parametrize("rules", ["folkmoot/8", "folkmoot/9"])
def test_january_goes_into_the_next_report_and_can_still_be_undone(rules):
    books = Books(found_council(rules))
    january = books.pay_in("2027-01-01", 700)
    books.pay_in("2026-12-20", 5000)
    assert books.closing().year_end == NEW_YEARS_EVE
    assert (books.closing(NEW_YEARS_EVE).entries, books.closing(NEW_YEARS_EVE).later) == (1, 1)
    books.close(NEW_YEARS_EVE)
    assert [(period.until, period.entries) for period in books.closing().closed] == [(NEW_YEARS_EVE, 1)]
    assert books.totals() == (5000, 700, 0, 5700)
    books.undo(january)
    assert books.totals() == (5000, 0, 0, 5000)


def test_a_december_payment_that_is_corrected_in_the_new_year_counts_once(books):
    wrong = books.pay_in("2026-12-20", 5000)
    entries = [wrong, books.undo(wrong), books.pay_in("2026-12-20", 5000, heading="garden")]
    assert books.totals(None, NEW_YEARS_EVE) == books.totals(*OLD_YEAR) == (0, 5000, 0, 5000)
    assert books.sample(*OLD_YEAR) == set(map(format_operation_id, entries))
    assert books.sample(*NEW_YEAR) == set()


def test_what_was_paid_is_a_part_of_what_went_out_in_the_same_year(books):
    world = books.world
    rent = books.pay_in("2026-12-20", -23590)
    purchase = record(world, BEN, (BEN, 1230), (FUND, -1230), day="2026-12-28")
    world.say(ADA, "book.sign", {"entries": [purchase]}, (purchase,))
    record(world, ADA, (BANK, 1230), (BEN, -1230), day="2027-01-05")
    assert books.read(get_period_sums, "EUR", None, NEW_YEARS_EVE).undecided == 23590
    books.close(NEW_YEARS_EVE)
    december = books.read(get_period_sums, "EUR", "2026-12-01", NEW_YEARS_EVE)
    books.undo(rent)
    assert books.read(get_period_sums, "EUR", "2026-12-01", NEW_YEARS_EVE) == december
    assert books.read(get_period_sums, "EUR", None).undecided == 1230


def test_a_closed_sheet_warns_of_the_duplicates_that_its_report_had(books):
    apart = copy_world(books.world)
    record(apart, ADA, (FUND, 700), (BANK, -700), day="2026-11-20", mark=b"n" * 32)
    write_merges(books.world)
    books.pay_in("2026-11-20", 700, mark=b"n" * 32)
    _, double = [books.pay_in("2026-12-20", 5000, mark=b"m" * 32) for _ in range(2)]
    books.close(NEW_YEARS_EVE)
    sheets = [("2026-11-01", "2026-11-30"), ("2026-12-01", NEW_YEARS_EVE)]
    closed = [books.read(get_period_sums, "EUR", *days) for days in sheets]
    assert [sheet.twice for sheet in closed] == [0, 1]
    books.undo(double)
    bring_back(books.world, apart)
    assert [books.read(get_period_sums, "EUR", *days) for days in sheets] == closed
    assert books.read(get_period_sums, "EUR", None).twice == 1, "the late copy is in the open report"


def test_each_part_of_a_split_payment_has_its_own_heading(books):
    parts = ((FLAT, 2000), (FUND, 3000), (("home", "held for Eve"), 4000), (("ours", "roof"), 500))
    split = record(books.world, ADA, *parts, (BANK, -9500))
    report = books.read(get_period_sums, "EUR", None)
    came = {row.name: row.amount for row in report.came}
    assert came == {"contributions": 2000, "": 3000, "held": 4000, "roof": 500}
    record(books.world, ADA, *((account, -amount) for account, amount in parts), (BANK, 9500), on=split)
    assert books.totals() == (0, 0, 0, 0)
    record(books.world, ADA, (FLAT, 2000), (FUND, -100), (BANK, -1900))
    assert books.totals() == (0, 1900, 0, 1900), "only 19.00 came in"


def test_a_households_heading_is_not_passed_to_the_other_parts_of_its_next_payment(books):
    record(books.world, ADA, (FLAT, 200), (BANK, -200), text="Otto\nMarch", heading="contributions", mark=b"m" * 32)
    statement = Statement([Payment("2027-04-01", "EUR", 500, "Otto", "April, and a gift")])
    (line,) = books.read(compare_statement, statement, "bank").lines
    assert (line.sort, line.heading) == ("home", None)


def test_what_comes_too_late_changes_neither_the_closed_year_nor_its_sample(books):
    wrong = books.pay_in("2026-12-20", 5000)
    books.close(NEW_YEARS_EVE)
    books.undo(wrong)
    books.pay_in("2026-12-20", 4000)
    assert books.totals(*OLD_YEAR) == (0, 5000, 0, 5000)
    assert books.sample(*OLD_YEAR) == {format_operation_id(wrong)}
    assert books.totals() == books.totals(*NEW_YEAR) == (5000, 4000, 5000, 4000)
    assert "2027-01" in list_months(books.world.council)
    text = format_proposal_text([books.read(get_period_sums, "EUR", None, "2027-02-10")], load_language())
    assert "The previous report ended on 31 December 2026.\n2 entries came too late for it" in text


def test_a_corrected_opening_balance_leaves_the_closed_year_alone(books):
    wrong = books.pay_in("2026-01-05", 100_000, heading="count")
    books.pay_in("2026-12-20", 5000)
    books.close(NEW_YEARS_EVE)
    books.undo(wrong, "2026-01-05")
    books.pay_in("2026-01-05", 90_000, heading="count")
    assert books.totals(*OLD_YEAR) == (100_000, 5000, 0, 105_000)
    assert books.totals(*NEW_YEAR) == books.totals()
    assert books.totals()[::3] == (105_000, 95_000)


def test_a_year_that_was_closed_without_a_last_day_keeps_its_totals(books):
    books.undo(books.pay_in("2026-12-20", 5000), "2027-01-02")
    books.pay_in("2027-01-03", 700)
    close_year(books.world)
    assert books.totals(*OLD_YEAR) == (0, 5000, 0, 5000)
    assert books.totals() == (700, 0, 0, 700)
    with pytest.raises(Refused, match="closed up to 2027-01-03"):
        books.closing(NEW_YEARS_EVE)


def test_a_report_ends_neither_in_the_future_nor_before_the_previous_one(books):
    books.pay_in("2025-06-30", 100)
    books.pay_in("2025-07-01", 20)
    books.close("2025-06-30")
    assert books.closing().year_end == "2026-06-30"
    for day in ("2027-02-11", "2025-06-29", "2026-02-30", "soon"):
        with pytest.raises(Refused):
            books.closing(day)


@pytest.mark.parametrize(
    ("previous", "payment", "offered"),
    [
        ("2026-06-30", "2026-07-01", NEW_YEARS_EVE),
        ("2026-11-30", "2026-12-01", NEW_YEARS_EVE),
        ("2024-12-31", "2025-01-01", "2025-12-31"),
        ("2024-12-31", "2024-12-30", "2025-12-31"),
        ("2024-02-29", "2024-03-01", "2025-02-28"),
        (NEW_YEARS_EVE, "2026-12-30", None),
    ],
)
def test_the_offered_day_ends_the_first_year_without_a_report(books, previous, payment, offered):
    books.pay_in("2024-01-05", 100)
    books.close(previous)
    books.pay_in(payment, 20)
    books.pay_in("2027-01-02", 3)
    assert books.closing().year_end == offered


@pytest.mark.parametrize(("lie", "start"), [("1000-01-01", 0), ("9999-12-31", 5000)])
def test_an_absurd_last_day_does_not_block_the_next_report(books, lie, start):
    books.pay_in("2026-12-20", 5000)
    books.close(lie)
    books.pay_in("2026-12-21", 300)
    assert books.closing().year_end == NEW_YEARS_EVE
    assert books.totals(None, NEW_YEARS_EVE) == (start, 5300 - start, 0, 5300)
    assert books.totals(*OLD_YEAR) == (0, 5300, 0, 5300)


def test_only_the_author_names_the_last_day_and_only_beforehand(books):
    books.pay_in("2026-12-20", 5000)
    assert "for a period." in books.describe(books.propose("2026-06-30", dated_by=BEN))
    version = books.propose(NEW_YEARS_EVE)
    books.world.say(ADA, "book.until", {"day": "2026-06-30"}, (version,))
    assert "up to and including 31 December 2026." in books.describe(version)


def test_members_read_each_currency_and_what_is_left_out(books):
    books.pay_in("2026-12-20", 5000)
    books.pay_in("2026-12-21", 900, unit="JPY")
    books.pay_in("2027-01-02", 40, unit="JPY")
    version = books.propose(NEW_YEARS_EVE)
    books.pay_in("2026-12-28", -2000)
    books.pay_in("2027-01-03", 1)
    words = books.describe(version)
    assert "€50.00 came in, €0.00 went out, and it ends with €50.00" in words
    assert "900 came in" in words
    assert "1 entry of that time is left out" in words
    adopt(books.world, version)
    assert (books.totals(), books.totals(unit="JPY")) == ((5000, 1, 2000, 3001), (900, 40, 0, 940))


def test_a_disputed_payment_that_left_the_bank_stays_in_its_year(books):
    books.pay_in("2026-12-01", 5000)
    refund = record(books.world, ADA, (BANK, 2000), (BEN, -2000), day="2026-12-20")
    confirm_entries(books.world, BEN, refund, no=True)
    version = books.propose(NEW_YEARS_EVE)
    confirm_entries(books.world, BEN, refund)
    assert "€20.00 went out" in books.describe(version)
    adopt(books.world, version)
    assert books.totals() == (3000, 0, 0, 3000)
    assert books.closing().entries == 0


def test_a_twin_that_arrives_after_the_proposal_changes_no_total(books):
    world = books.world
    lost = lose_a_day(world)
    original = record(lost, ADA, (FUND, 5000), (BANK, -5000), day="2026-12-20")
    write_merges(world)
    sign_again(world, lost, original, ADA)
    version = books.propose(NEW_YEARS_EVE)
    before = books.describe(version)
    bring_back(world, lost)
    assert "€50.00 came in" in before
    assert books.describe(version) == before
    adopt(world, version)
    assert books.totals() == (5000, 0, 0, 5000)


def test_an_assembly_adopts_a_report_weeks_after_its_last_day():
    us = AssemblyCouncil()
    books = Books(us.world)
    books.pay_in("2026-12-20", 5000)
    books.pay_in("2027-01-02", 700)
    call = us.call(("The accounts", "ordinary", books.propose(NEW_YEARS_EVE), None, False))
    books.pay_in("2027-02-10", 30)
    us.reach(call)
    vote = us.open(call, 0)
    for who in PEOPLE:
        cast_in_ballot(us.world, vote, who, "yes")
    us.wait(3 * MINUTE)
    assert [period.until for period in books.closing().closed] == [NEW_YEARS_EVE]
    assert books.totals() == (5000, 730, 0, 5730)


@pytest.mark.parametrize("seed", range(5))
def test_each_report_begins_where_the_last_one_ended_and_never_changes(books, seed):
    chance = Random(seed)
    first = date(2026, 1, 1)
    standing = {}
    unreported = []  # the day on which each amount belongs, and the amount
    adopted = {}
    balance = 0
    for last in (date(2026, 3, 31), date(2026, 6, 30), date(2026, 12, 31)):
        for _ in range(10):
            day = str(date(2026, 1, 1) + timedelta(days=chance.randrange(400)))
            if standing and chance.random() < 0.3:
                entry = chance.choice(list(standing))
                books.undo(entry, day)
                unreported.append(standing.pop(entry))
            else:
                amount = chance.choice([-1, 1]) * chance.randrange(1, 1000)
                standing[books.pay_in(day, amount)] = (day, -amount)
                unreported.append((day, amount))
        span = (str(first), str(last))
        shown = books.totals(None, span[1])
        assert (shown[0], shown[3]) == (balance, balance + sum(part for day, part in unreported if day <= span[1]))
        version = books.propose(span[1])
        (close,) = books.world.council.book.closes(version)
        assert list(map(summarize, books.read(sum_closing, books.world.council.book.would_close(close.id)))) == [shown]
        adopt(books.world, version)
        adopted[span] = shown
        assert {span: books.totals(*span) for span in adopted} == adopted
        unreported = [(day, part) for day, part in unreported if day > span[1]]
        balance = shown[3]
        first = last + timedelta(days=1)


def test_a_draft_that_leaves_nothing_out_does_not_sum_the_book_again():
    books = Books()
    for amount in range(1, 31):
        books.pay_in("2027-01-05", amount)
    books.pay_in("2027-01-06", 1000)
    whole = books.read(get_period_sums, "EUR", None)
    with count_instructions() as shorter_work:
        shorter = books.read(get_period_sums, "EUR", None, "2027-01-05")
    with count_instructions() as work:
        draft = books.read(get_period_sums, "EUR", None, "2027-01-06")
    assert (summarize(draft), draft.until) == (summarize(whole), "2027-01-06")
    assert shorter.end == whole.end - 1000
    assert work.steps < shorter_work.steps / 4


def test_income_costs_little_when_payments_are_assigned_to_decisions():
    books = Books()
    for amount in range(1, 31):
        books.pay_in("2027-01-05", amount)
    council = books.world.council
    items = list_anonymous_items(council)
    by_id = {item.id: item for item in items}
    assert sum_paid_by_decision(council, items, by_id, "EUR") == ({}, {})
    with count_instructions() as work:
        sum_paid_by_decision(council, items, by_id, "EUR")
    with count_instructions() as summing:
        sum_cash_flow(items, by_id, "EUR")
    assert work.steps < 1.5 * summing.steps
