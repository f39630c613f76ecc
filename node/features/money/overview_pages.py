"""Add shared costs to the council's overview page ("Us") and to the menu of the "New" button."""

from collections import Counter
from collections.abc import Iterator

from node.features.money.debts_queries import group_debts_by_currency, list_debts_by_member
from node.features.money.queries import build_money
from node.parsing.dates import today
from node.web import hooks
from node.web.hooks import Beginning, SharedItem
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.council.units import is_money


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the shared costs row for the council's overview page ("Us"), with what the reader owes or is owed."""
    language = get_reader(visit).language
    purpose = language.gettext("Share costs, and keep a common fund")
    yield SharedItem(1, "money", language.gettext("Money"), _describe_balance(visit), _is_used(visit), purpose)


def _is_used(visit: Visit) -> bool:
    return bool(group_debts_by_currency(visit.council)) or any(map(is_money, visit.council.book.units()))


def _describe_balance(visit: Visit) -> str:
    """Describe what the reader owes or is owed: `You get €6.08 from Ben`, or in total if several people are concerned."""
    language, me = get_reader(visit).language, visit.me
    debts = list_debts_by_member(visit.council).get(me, [])
    if len(debts) == 1:
        ((debtor, creditor, unit, amount),) = debts
        values = {
            "amount": language.money(amount, unit),
            "name": visit.names.person(creditor if debtor == me else debtor).name,
        }
        if debtor == me:
            return language.gettext("You owe %(name)s %(amount)s", **values)
        return language.gettext("You get %(amount)s from %(name)s", **values)
    balances = Counter[str]()
    for debtor, _, unit, amount in debts:
        balances[unit] += -amount if debtor == me else amount
    totals = [
        language.gettext("You get %(amount)s", amount=language.money(amount, unit))
        if amount > 0
        else language.gettext("You owe %(amount)s", amount=language.money(-amount, unit))
        for unit, amount in sorted(balances.items())
        if amount
    ]
    return language.join_parts(totals) or language.gettext("You owe nothing")


@hooks.list_beginnings.implement
def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield the entries for the "New" menu, once money is in use: record a cost, and pay back the largest debt."""
    reader = get_reader(visit)
    language, debts = reader.language, group_debts_by_currency(visit.council)
    if len(visit.council.head.members) == 1 or not _is_used(visit):
        return
    yield Beginning(5, "money#several", language.gettext("I paid for something"))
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
        yield Beginning(8, "money", label, act="payBack", data=debt)
