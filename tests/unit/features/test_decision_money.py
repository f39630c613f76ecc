"""Tests of a decision's money, and of payments that settle contributions."""

from collections import Counter
from pathlib import Path

import pytest
from msgspec import to_builtins

from folkmoot.client.fields import read_body
from folkmoot.errors import Refused
from folkmoot.features.till.decision_queries import build_spending, list_overspending
from folkmoot.features.till.schemas import DecisionSums
from folkmoot.features.till.spending_queries import Part
from folkmoot.features.year.bank_queries import compare_statement
from folkmoot.features.year.drafts_queries import draft_assignment, draft_request, list_loose_payments
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.features.year.messages import format_report
from folkmoot.features.year.queries import get_last_contributions, get_period_sums
from folkmoot.formats.file_formats.accounts.bank_statement import Payment, Statement
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.life.account_entries import _entry, yes
from tests.life.bank_payments import put_right
from tests.life.commune import Commune
from tests.life.consistent_sums import find_unequal_sums
from tests.life.decision_money import _sign_drafts, contribute, pay_as_decided, settle_payment
from tests.life.stories import commune_after
from tests.life.treasurer import _TILL, buy_directly, buy_for
from tests.support.pages.page_client import open_pages, plain_page_text

ROUND = "Ada ask_money; Ada vote 1; Ben vote 1; Cyd vote 1; Dov vote 1; Ada a_day - 2; Ada ask_once"
"""Four members each owe 2 euros."""
TEXT = "Ada propose; Ben agree 1; Cyd agree 1; Ada allocate"
"""A text has 5 euros in the garden's pot."""
OURS, BANK = ["ours", b""], ["place", b"bank"]


def read(c: Commune, query, *args):
    return query(c.shelf, c.council, PeopleNames(c.shelf, c.council), *args)


def list_sums(c: Commune) -> list[DecisionSums]:
    assert list(find_unequal_sums(c)) == []
    return [sums for one in read(c, build_spending).decisions for sums in one.sums]


@pytest.mark.parametrize(
    ("how", "received", "owed"), [(0, 200, 0), (1, 100, 0), (2, 200, 200)], ids=["all", "part", "more"]
)
def test_a_confirmed_payment_settles_a_contribution(how: int, received: int, owed: int) -> None:
    c = commune_after(ROUND)
    payment = contribute(c, "Ben", b"", how)
    assert list_sums(c) == [DecisionSums("EUR", None, 0, 800, 0, 800)]
    yes(c, "Ada", payment, 0)
    assert list_sums(c) == [DecisionSums("EUR", None, 0, 800, received, 800 - received)]
    report = read(c, get_period_sums, "EUR", None)
    assert (report.owing, report.owed, report.ours[0].amount) == (800 - received, owed, 800)
    _entry(c, "Ada", "EUR", _TILL, ["home", b"Ben"], owed + 50)
    assert list_sums(c)[0].received == received - 50


def test_a_single_request_is_not_repeated() -> None:
    c = commune_after(ROUND)
    assert get_last_contributions(c.council).homes == []
    with pytest.raises(Refused, match="asked already"):
        draft_request(c.shelf, c.council, read(c, build_spending).decisions[0].id, "2027-01-01")


def test_a_program_can_sign_a_draft_and_a_second_copy_is_a_duplicate() -> None:
    c = commune_after(ROUND.removesuffix("; Ada ask_once"))
    (ballot,) = c.council.ballot_box.ballots
    (draft,) = draft_request(c.shelf, c.council, format_operation_id(ballot), "2027-01-01", 0, "EUR")
    body, _, _ = read_body("book.entry", to_builtins(draft))
    ids = [c.say("Ada", "book.entry", body.data(), ballot) for _ in range(2)]
    assert [one.id for one in list_duplicates(c.council)] == ids[1:]


def test_later_months_count_under_their_round() -> None:
    c = commune_after(ROUND.replace("ask_once", "ask_promised; Ada a_day - 11; Ada ask_as_before; Ada contribute"))
    assert list_sums(c) == [DecisionSums("EUR", None, 0, 800, 400, 1200)]


@pytest.mark.parametrize(
    ("signed", "received"), [(2, 200), (4, 200), (1, 0)], ids=["once", "two devices", "interrupted"]
)
def test_settling_a_payment_never_creates_money(signed: int, received: int) -> None:
    c = commune_after(ROUND)
    yes(c, "Ada", _entry(c, "Cyd", "EUR", OURS, _TILL, 200), 0)
    (payment,) = read(c, list_loose_payments)
    due = payment.contributions[0]
    assert due.household == "Cyd"
    _sign_drafts(c, "Ada", (2 * draft_assignment(c.shelf, c.council, payment.entry, due.on, "Cyd"))[:signed])
    for duplicate in list_duplicates(c.council):
        put_right(c, "Ada", duplicate.id, 0)
    assert (list_sums(c)[0].received, read(c, get_period_sums, "EUR", None).end) == (received, 200)
    assert list(read(c, list_loose_payments)) == ([] if received else [payment])


def test_a_settled_bank_payment_is_not_imported_again() -> None:
    c = commune_after(ROUND)
    statement = Statement([Payment(c.day.isoformat(), "EUR", 200, "Ben Berg", "house")])
    (line,) = read(c, compare_statement, statement, "bank").lines
    assert (line.sort, line.name) == ("home", "Ben")
    _entry(c, "Ada", "EUR", OURS, BANK, 200, mark=bytes.fromhex(line.mark))
    settle_payment(c, "Ada", b"", 0)
    assert (read(c, compare_statement, statement, "bank").lines, list_duplicates(c.council)) == ([], [])
    assert list_sums(c)[0].received == 200


def test_two_decisions_share_a_pot_in_order() -> None:
    c = commune_after(f"{TEXT}; Ada propose - 1; Ben agree 5; Cyd agree 5; Ada allocate; Ben buy_for; Ada yes 9")
    assert [(one.allocated, one.paid) for one in list_sums(c)] == [(500, 500), (500, 200)]


def test_a_changed_text_keeps_its_payments_and_reversals() -> None:
    c = commune_after(f"{TEXT}; Ada pay_as_decided; Ada change 1 1; Ben agree 6; Cyd agree 6")
    payment = pay_as_decided(c, "Ada", b"", 0)
    assert c.council.book.entry(payment).body.on not in c.council.discussion.proposals
    assert [one.paid for one in list_sums(c)] == [800]
    put_right(c, "Ada", payment, 0)
    _entry(c, "Ada", "EUR", OURS, _TILL, 150, pay_as_decided(c, "Ada", b"", 0))
    assert read(c, build_spending).decisions[0].sums[0].paid == 650


def test_only_an_adopted_text_counts_as_a_decision() -> None:
    c = commune_after(f"{TEXT}; Ada propose - 1")
    adopted, proposed = c.council.discussion.proposals
    _entry(c, "Ada", "EUR", _TILL, OURS, 70, proposed)
    payment = format_operation_id(buy_directly(c, "Ada", b"", 0))
    assert read(c, build_spending).undecided[0].amount == 370
    with pytest.raises(Refused, match="has not decided"):
        draft_assignment(c.shelf, c.council, payment, format_operation_id(proposed))
    _sign_drafts(c, "Ada", draft_assignment(c.shelf, c.council, payment, format_operation_id(adopted)))
    report = read(c, get_period_sums, "EUR", None)
    assert (report.decided[0].amount, report.undecided, report.end) == (300, 70, -370)


@pytest.mark.trio
async def test_overspending_is_news_once_from_its_confirmation(tmp_path: Path) -> None:
    c = commune_after(TEXT)
    purchase = buy_for(c, "Ben", b"", 0)
    assert not list(read(c, list_overspending, 0))
    c.world.clock += 60_000
    before = c.world.clock - 1
    yes(c, "Ada", purchase, 0)
    ((time, money),) = read(c, list_overspending, before)
    c.world.clock += 60_000
    for _ in range(5):
        pay_as_decided(c, "Ada", b"", 0)
    assert not list(read(c, list_overspending, time))
    async with open_pages(tmp_path / "hall", c.world) as hall:
        dov = c.people["Dov"].person
        assert (await hall.page(dov)).count("€22.00 more was paid than allocated.") == 1
        page = await hall.page(dov, f"/p/{money.id}")
        assert "Allocated €5.00 · paid €27.00" in page
        assert f"/till/decision/{money.id}" in page
        assert (await hall.page(dov, f"/till/decision/{money.id}")).count("Paid: €") == 6
        assert "€20.00 was paid under our decisions. Text 0: €20.00" in plain_page_text(await hall.page(dov, "/year"))


def test_the_report_files_payments_and_refunds_under_their_decision() -> None:
    c = commune_after(f"{TEXT}; Ada pay_as_decided")
    (text,), ben = c.council.discussion.proposals, ["member", c.member("Ben")]
    yes(c, "Ada", purchase := _entry(c, "Ben", "EUR", ben, OURS, 90, text), 0)
    yes(c, "Ben", _entry(c, "Ada", "EUR", _TILL, ben, 90, purchase), 0)
    put_right(c, "Ada", pay_as_decided(c, "Ada", b"", 0), 0)
    english = load_language("en")
    assert "€4.90 went out.\n- Text 0: €4.90\nThere" in format_report(read(c, get_period_sums, "EUR", None), english)
    _entry(c, "Ada", "EUR", _TILL, OURS, 70, purchase)
    report = read(c, get_period_sums, "EUR", None)
    assert "€5.60 went out.\n- Text 0: €4.90\n- everything else: €0.70\n" in format_report(report, english)
    assert to_builtins(report.went) == [{"name": "", "amount": 560}]


def test_a_split_payment_lists_the_part_of_a_decisions_pot_once() -> None:
    c = commune_after(TEXT)
    (text,) = c.council.discussion.proposals
    roof = ["ours", b"roof"]
    _entry(c, "Ada", "EUR", roof, OURS, 90, text)
    lines = [[*OURS[:2], -20], [*roof, -30], [*BANK, 50]]
    c.say("Ada", "book.entry", {"day": "2027-03-01", "unit": "EUR", "lines": lines})
    report = read(c, get_period_sums, "EUR", None)
    assert {row.name: row.amount for row in report.went} == {"": 20, "roof": 30}
    assert (report.went_decided, report.decided[0].amount, report.undecided) == ([], 30, 20)


@pytest.mark.parametrize(("transfer", "decided"), [(100, [90]), (50, [])], ids=["oldest first", "same amount"])
def test_a_transfer_to_a_member_counts_under_the_decisions_of_her_purchases(transfer: int, decided: list[int]) -> None:
    c = commune_after(TEXT)
    (text,) = c.council.discussion.proposals
    ben = ["member", c.member("Ben")]
    yes(c, "Ada", _entry(c, "Ben", "EUR", ben, OURS, 90, text), 0)
    yes(c, "Ada", _entry(c, "Ben", "EUR", ben, OURS, 50), 0)
    _entry(c, "Ada", "EUR", BANK, ben, transfer)
    report = read(c, get_period_sums, "EUR", None)
    assert [one.amount for one in report.decided] == decided
    assert (report.went[0].amount, report.undecided) == (transfer, transfer - sum(decided))
    assert report.went_decided == report.decided


@pytest.mark.parametrize(
    ("name", "mutant", "complaint"),
    [
        ("contributions_queries._Household._settle", lambda *_: None, "is shown as due"),
        ("spending_queries._is_payment", lambda _: False, "with and without decisions"),
        ("decision_queries._sum_by_unit", lambda _: Counter(), "differ from its entries"),
        ("decision_queries.Part", lambda entry, amount: Part(entry, 2 * amount), "more than an entry has"),
    ],
)
def test_each_law_of_money_finds_a_planted_bug(monkeypatch, name, mutant, complaint) -> None:
    c = commune_after(f"{ROUND}; Ada contribute; Ada buy_directly")
    assert list(find_unequal_sums(c)) == []
    monkeypatch.setattr(f"folkmoot.features.till.{name}", mutant)
    _entry(c, "Ada", "EUR", OURS, _TILL, 1)  # The sums are cached until there is a new entry.
    assert any(complaint in found for found in find_unequal_sums(c))
