"""Check sums that must be equal for a simulated commune: on two pages, or on a page and in its parts."""

from collections import Counter
from collections.abc import Iterator
from datetime import date, timedelta

from folkmoot.features.hours.queries import build_hours
from folkmoot.features.money.debts_queries import list_debts, list_settlement_payments
from folkmoot.features.money.queries import build_money
from folkmoot.features.order.queries import list_orders
from folkmoot.features.rota.queries import build_rota, find_next_start, list_own_shifts
from folkmoot.features.till.queries import build_common_fund
from folkmoot.features.year.last_days_queries import list_adopted_reports
from folkmoot.features.year.queries import get_period_sums, list_months
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.household.rota_draft import prepare_rota_draft
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import Commune
from tests.life.money_laws import find_wrong_money

__all__ = ["find_unequal_sums"]


def find_unequal_sums(c: Commune) -> Iterator[str]:
    """Yield a message for each pair of totals on the commune's pages that should be equal and are not."""
    names = PeopleNames(c.shelf, c.council)
    yield from _check_waiting_entries(c, names)
    yield from _check_year(c, names)
    yield from find_wrong_money(c, names)
    yield from _check_months(c, names)
    yield from _check_last_day(c, names)
    yield from _check_orders(c)
    yield from _check_shifts(c, names)
    yield from _check_settlement_plan(c)


def _check_waiting_entries(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Check that each accounting entry that waits for someone's answer is on exactly one page."""
    for name in c.here():
        me = c.member(name)
        pages = Counter(
            line.entry
            for page in (build_money, build_hours, build_common_fund)
            for line in page(c.shelf, c.council, names, me).asked
        )
        for entry in c.council.book.asked(me):
            if (number := pages[format_operation_id(entry.id)]) != 1:
                yield f"{name} is asked about an entry in {entry.body.unit} on {number} pages"


def _check_year(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Compare the yearly report with the page of the common fund."""
    if not c.here():
        return
    for fund in build_common_fund(c.shelf, c.council, names, c.member(c.here()[0]), 0).stands:
        sums = get_period_sums(c.shelf, c.council, names, fund.unit, None)
        income, expenses, own_funds = (
            sum(one.amount for one in accounts) for accounts in (sums.came, sums.went, sums.ours)
        )
        if sums.start + income - expenses != sums.end:
            yield "the year does not end as it went"
        if own_funds + sums.owed - sums.owing + sums.held + sums.way != sums.end:
            yield f"{sums.end} is there, and it belongs to nobody"
        totals = {
            "in the till": (fund.there, sum(one.amount for one in sums.places if one.name == "till")),
            "on its way": (-fund.on_way, sums.way),
            "held": (sum(one.amount for one in fund.held), sums.held),
            "left of what was set apart": (
                {one.name: one.apart - one.spent for one in fund.pots if one.apart not in (0, one.spent)},
                {one.name: one.amount for one in sums.ours if one.name},
            ),
        }
        yield from (f"{one} is {what} by the till, and {other} by the year" for what, (one, other) in totals.items() if one != other)  # fmt: skip


def _check_months(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Check that each month begins with the previous month's closing balance, unless the cash was ever counted."""
    for unit in filter(is_money, c.council.book.units()):
        if not any(one.body.heading == "count" for one in c.council.book.entries()):
            previous_end = None
            for month in sorted(list_months(c.council)):
                first = date.fromisoformat(f"{month}-01")
                last = (first + timedelta(days=31)).replace(day=1) - timedelta(days=1)
                sums = get_period_sums(c.shelf, c.council, names, unit, first.isoformat(), last.isoformat())
                if previous_end is not None and sums.start != previous_end:
                    yield f"a month begins with {sums.start}, and the one before ended with {previous_end}"
                previous_end = sums.end


def _check_last_day(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Check that the next report begins with the balance of the previous one's last day, unless cash was counted."""
    last_day = list_adopted_reports(c.council).last_day
    if last_day is None or any(one.body.heading == "count" for one in c.council.book.entries()):
        return
    for unit in filter(is_money, c.council.book.units()):
        end = get_period_sums(c.shelf, c.council, names, unit, "1000-01-01", last_day).end
        start = get_period_sums(c.shelf, c.council, names, unit, None).start
        if start != end:
            yield f"a report begins with {start}, and the one before ended with {end}"


def _check_orders(c: Commune) -> Iterator[str]:
    """Check that whole packs of a group order are shared out, and that the shares add up to the invoice."""
    members = {format_operation_id(member) for member in c.council.head.members}
    for order in list_orders(c.shelf, c.council):
        if not order.sent and any(part.who.membership not in members for part in order.parts):
            yield "somebody has left, and stands in an order"
        shares = [sum(column) for column in zip(*(part.gets for part in order.parts), strict=True)]
        packs = [article.packs * article.pack for article in order.articles]
        if shares and not order.came and shares != packs:
            yield f"{shares} pieces are shared out, and {packs} ordered"
        if not order.back and (pays := sum(part.pays for part in order.parts)) != order.whole:
            yield f"all together pay {pays} for an order of {order.whole}"


def _check_shifts(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Compare the shifts on the rota's page with those in the calendar, and check the draft of the next rota."""
    for name in c.here() if c.council.rota.operations else ():
        me = c.member(name)
        own = {(shift.of, shift.number) for shift in build_rota(c.shelf, c.council, names, me).shifts if shift.who and shift.who.membership == format_operation_id(me)}  # fmt: skip
        if own != {(format_operation_id(shift.of), shift.number) for shift in list_own_shifts(c.council, me, c.day)}:
            yield f"{name} has other tasks on the page than in the calendar"
    if c.council.rota.tasks():
        first, wishes = find_next_start(c.council, c.world.clock), c.council.rota.wishes()
        draft = prepare_rota_draft(c.council, first, 14)()
        for day, _, index in draft.shifts:
            who = None if index is None else draft.people[index][0]
            if who is not None and (
                who not in c.council.head.members
                or (who in wishes and wishes[who].is_away(first + timedelta(days=day)))
            ):
                yield f"the next list has a task for {c.called(who)}, who is not there"


def _check_settlement_plan(c: Commune) -> Iterator[str]:
    """Check that the suggested payments settle all debts, and involve former members only for their own debts."""
    balances, owed, members = Counter[tuple[bytes, str]](), set[tuple[bytes, bytes]](), c.council.head.members
    for debtor, creditor, unit, amount in list_debts(c.council):
        owed.add((debtor, creditor))
        balances[debtor, unit] += amount
        balances[creditor, unit] -= amount
    for payment in list_settlement_payments(c.council):
        debtor, creditor = parse_operation_id(payment.who), parse_operation_id(payment.whom)
        balances[debtor, payment.unit] -= payment.amount
        balances[creditor, payment.unit] += payment.amount
        if not {debtor, creditor} <= members.keys() and (debtor, creditor) not in owed:
            yield "one of the few payments leads to who has left"
    if any(balances.values()):
        yield "after the few payments somebody still owes something"
