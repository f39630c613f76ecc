"""Tests of members' shares: the stakes, the capital in reports and exports, and repayments."""

from datetime import timedelta
from pathlib import Path

import pytest

from folkmoot.features.accounts.account_exports_queries import build_export_items
from folkmoot.features.accounts.exports import export_entries
from folkmoot.features.accounts.period_totals import SHARES_HEADING
from folkmoot.features.till.queries import build_common_fund
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.features.year.messages import format_report
from folkmoot.features.year.queries import get_period_sums
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.life.account_entries import _entry, no, yes
from tests.life.bank_payments import put_right, undo
from tests.life.commune import Commune
from tests.life.consistent_sums import find_unequal_sums
from tests.life.stories import commune_after
from tests.life.treasurer import _TILL, buy_shares, repay_shares, undo_repayment
from tests.support.pages.page_buttons import find_buttons
from tests.support.pages.page_client import open_pages
from tests.unit.features.test_decision_money import OURS, read

BOUGHT = "Ben buy_shares; Ada yes 1"
"""Ben has 250 euros in shares. Ada is the treasurer."""


def list_stakes(c: Commune) -> list[tuple[str, int, str]]:
    assert list(find_unequal_sums(c)) == []
    purses = read(c, build_common_fund, c.member("Ada")).stands
    return [(stake.who.name, stake.amount, purse.unit) for purse in purses for stake in purse.stakes]


def test_spent_shares_are_capital_and_not_a_debt() -> None:
    c = commune_after(BOUGHT)
    _entry(c, "Ada", "EUR", _TILL, OURS, 20000)
    report = format_report(read(c, get_period_sums, "EUR", None), load_language())
    assert "- members’ shares: €250.00\n" in report
    assert "- for any purpose: €50.00\nCapital from members’ shares: €250.00." in report
    assert "We owe" not in report
    yesterday = c.day - timedelta(days=1)
    assert read(c, get_period_sums, "EUR", None, yesterday.isoformat()).capital == 0


def test_a_member_cannot_change_a_stake_alone() -> None:
    c = commune_after(f"{BOUGHT}; Cyd buy_shares")
    _entry(c, "Cyd", "EUR", _TILL, ["member", c.member("Ben")], 25000, heading=SHARES_HEADING)
    purchase = _entry(c, "Cyd", "EUR", ["member", c.member("Cyd")], OURS, 900, heading=SHARES_HEADING)
    yes(c, "Ada", purchase, 0)
    assert list_stakes(c) == [("Ben", 25000, "EUR")]


def test_shares_and_purchases_are_paid_back_separately() -> None:
    c = commune_after(BOUGHT)
    ben = c.member("Ben")
    yes(c, "Ada", _entry(c, "Ben", "EUR", ["member", ben], OURS, 10000), 0)
    yes(c, "Ben", repay_shares(c, "Ada", ben, 0), 0)
    assert len(read(c, build_common_fund, ben).owed) == 1
    yes(c, "Ben", _entry(c, "Ada", "EUR", _TILL, ["member", ben], 10000), 0)
    assert read(c, build_common_fund, ben).owed == []
    assert list_stakes(c) == [("Ben", 15000, "EUR")]


def test_a_former_member_keeps_his_stake_until_it_is_paid_back() -> None:
    c = commune_after(f"{BOUGHT}; Ben leave")
    (ben,) = c.council.branch.people.keys() - c.council.head.members.keys()
    repay_shares(c, "Ada", ben, 0)
    assert list_stakes(c) == [("Ben", 15000, "EUR")]
    assert read(c, get_period_sums, "EUR", None).capital == 15000


def test_a_member_who_returns_has_the_same_stake() -> None:
    c = commune_after(f"{BOUGHT}; Ben leave; Ada invite; Ada agree 4; Cyd agree 4")
    yes(c, "Ben", repay_shares(c, "Ada", c.member("Ben"), 0), 0)
    assert list_stakes(c) == [("Ben", 15000, "EUR")]
    report = read(c, get_period_sums, "EUR", None)
    assert (report.capital, report.owed, report.owing) == (15000, 0, 0)


def test_corrections_stay_capital_even_if_two_devices_make_them() -> None:
    c = commune_after(BOUGHT)
    mistake = buy_shares(c, "Ada", b"", 0)
    for _ in range(2):
        _entry(c, "Ada", "EUR", _TILL, ["member", c.member("Ada")], 25000, mistake)
    (duplicate,) = list_duplicates(c.council)
    put_right(c, "Ada", duplicate.id, 0)
    assert list_stakes(c) == [("Ben", 25000, "EUR")]
    items = build_export_items(
        c.shelf, c.council, PeopleNames(c.shelf, c.council), c.council.book.entries(), hours=False
    )
    assert {item.heading for item in items} == {SHARES_HEADING}
    for suffix in (".journal", ".beancount"):
        journal = export_entries(suffix, items).decode()
        assert "Equity:Shares:Ben  -250.00 EUR" in journal
        assert "Liabilities" not in journal


@pytest.mark.trio
async def test_a_repayment_above_the_stake_is_refused_by_the_form_and_flagged_by_the_page(tmp_path: Path) -> None:
    c = commune_after(BOUGHT)
    ada = c.people["Ada"].person
    ben = c.member("Ben")
    _entry(c, "Ada", "CHF", ["member", ben], _TILL, 500, heading=SHARES_HEADING)
    undo_repayment(c, "Ada", repay_shares(c, "Ada", ben, 1), 0)
    first = repay_shares(c, "Ada", ben, 1)
    async with open_pages(tmp_path, c.world) as hall:
        for amount, expected in (("50", 200), ("50.01", 400), ("5 CHF", 200), ("6 CHF", 400), ("1 USD", 400)):
            request = {"amount": amount, "unit": "EUR", "holder": format_operation_id(ben)}
            status, _ = await hall.press(ada, "/till/amount", request)
            assert status == expected, amount
        status, _ = await hall.post(ada, "/till/amount", {"amount": "1", "unit": "EUR", "holder": "Ben"})
        assert 400 <= status < 500

        second = repay_shares(c, "Ada", ben, 1)  # Another device did not know of the first.
        await hall.hears()
        assert "Ben got back €150.00 more than they paid for shares." in await hall.page(
            c.people["Cyd"].person, "/till"
        )
        buttons = find_buttons(await hall.page(ada, "/till"), "/till")
        acts = [button.act for button in buttons if format_operation_id(second) in button.about]
        assert acts == ["putRight", "putRight"], "in the warning about a repeat, and in the list"
        yes(c, "Ben", first, 0)
        yes(c, "Ben", second, 0)
        report = read(c, get_period_sums, "EUR", None)
        assert (report.capital, report.owing) == (0, 15000)

        undo(c, "Ada", second, 0)
        await hall.hears()
        page = await hall.page(ada, "/till")
        assert "Correction to the shares of Ben: €200.00." in page
        assert "got back" not in page
    assert list_stakes(c) == [("Ben", 500, "CHF"), ("Ben", 5000, "EUR")]


@pytest.mark.trio
@pytest.mark.parametrize("payment", ["give_back 3", "repay_shares Ben"])
@pytest.mark.parametrize("is_disputed", [False, True])
async def test_undoing_an_unconfirmed_payment_restores_all_sums(
    tmp_path: Path, payment: str, is_disputed: bool
) -> None:
    c = commune_after(f"{BOUGHT}; Ben buy; Ada yes 3; Ada {payment}")
    (mistake,) = c.council.book.waiting()
    if is_disputed:
        no(c, "Ben", mistake.id, 0)
    async with open_pages(tmp_path, c.world) as hall:
        page = await hall.page(c.people["Ada"].person, "/till")
    id = format_operation_id(mistake.id)
    assert [button.act for button in find_buttons(page, "/till") if id in button.about] == ["putRight"]
    assert f'data-mine="{id}"' in page
    no(c, "Ada", mistake.id, 0)
    put_right(c, "Ada", mistake.id, 0)

    def check_sums() -> None:
        assert list_stakes(c) == [("Ben", 25000, "EUR")]
        assert len(read(c, build_common_fund, c.member("Ada")).owed) == 1
        report = read(c, get_period_sums, "EUR", None)
        assert (report.end, report.way, report.owed, report.owing) == (25000, 0, 900, 0)
        names = PeopleNames(c.shelf, c.council)
        items = build_export_items(c.shelf, c.council, names, c.council.book.entries(), hours=False)
        assert "way" not in {line.account.sort for item in items for line in item.lines}

    check_sums()
    yes(c, "Ben", mistake.id, 0)
    check_sums()
