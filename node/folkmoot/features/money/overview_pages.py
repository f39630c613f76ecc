"""Add shared costs to the council's overview page ("Us") and to the menu of the "New" button."""

from collections import Counter
from collections.abc import Iterator

from folkmoot.features.money.debts_queries import group_debts_by_currency
from folkmoot.features.money.queries import build_money
from folkmoot.features.till.contributions_queries import list_fund_debts
from folkmoot.formats.parsing.dates import today
from folkmoot.views.pending.registry import list_debts
from folkmoot.web import hooks
from folkmoot.web.hooks import Beginning, SharedItem
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import Membership


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the shared costs row for the council's overview page ("Us"), with what the reader owes or is owed."""
    language = get_reader(visit).language
    purpose = language.gettext("Share costs, and keep a common fund")
    yield SharedItem(1, "money", language.gettext("Money"), _describe_balance(visit), _is_used(visit), purpose)


def _is_used(visit: Visit) -> bool:
    return bool(group_debts_by_currency(visit.council)) or any(map(is_money, visit.council.book.units()))


def _describe_balance(visit: Visit) -> str:
    """Describe what the reader owes or is owed: `You get €6.08 from Ben`, or the totals, including the common fund."""
    language = get_reader(visit).language
    me = visit.me
    debts = [debt for debt in list_debts(visit.service, visit.council, me) if is_money(debt.unit)]
    if len(debts) == 1 and debts[0].who and debts[0].whom:
        (debt,) = debts
        name = visit.names.person(Membership(debt.whom if debt.who == me else debt.who)).name
        amount = language.money(debt.amount, debt.unit)
        if debt.who == me:
            return language.gettext("You owe %(name)s %(amount)s", name=name, amount=amount)
        return language.gettext("You get %(amount)s from %(name)s", name=name, amount=amount)
    owes = Counter[str]()
    gets = Counter[str]()
    for debt in debts:
        (owes if debt.who == me else gets)[debt.unit] += debt.amount
    totals = [
        *(language.gettext("You owe %(amount)s", amount=language.money(owes[unit], unit)) for unit in sorted(owes)),
        *(language.gettext("You get %(amount)s", amount=language.money(gets[unit], unit)) for unit in sorted(gets)),
    ]
    # A secret pledge, or a contribution under another name, may be the reader's.
    if totals or any(debt.who is None for debt in list_fund_debts(visit.council, visit.names)):
        return language.join_parts(totals)
    return language.gettext("You owe nothing")


@hooks.list_beginnings.implement
def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield the entries for the "New" menu, once money is in use: record a cost, and pay back the largest debt."""
    reader = get_reader(visit)
    language = reader.language
    debts = group_debts_by_currency(visit.council)
    if len(visit.council.head.members) == 1 or not _is_used(visit):
        return
    yield Beginning(5, "money#several", language.gettext("I paid for something"), icon="money")
    owed = build_money(visit.service, visit.council, visit.names, visit.me, 0, debts).owed if debts else []
    own = [item for item in owed if item.who.membership == reader.me and not item.given]
    if own:
        largest = max(own, key=lambda item: item.amount)
        day = today(reader.now, language.zone).isoformat()
        debt = {
            "day": day,
            "who": largest.who.membership,
            "whom": largest.whom.membership,
            "unit": largest.unit,
            "amount": largest.amount,
        }
        if largest.even is not None:
            debt["even"] = largest.even
        amount = language.money(largest.amount, largest.unit)
        label = language.gettext("I paid %(name)s back, %(amount)s", name=largest.whom.name, amount=amount)
        yield Beginning(8, "money", label, act="payBack", data=debt, icon="money")
