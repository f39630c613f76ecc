"""Add shared costs to the council's overview page ("Us") and to the menu of the "New" button."""

from collections import Counter
from collections.abc import Iterator

from node.features import Beginning, SharedItem
from node.features.money.debts_queries import group_debts_by_currency, list_debts_by_member
from node.features.money.queries import build_money
from node.parsing.dates import today
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.council.accounting.units import is_money


def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the shared costs row for the council's overview page ("Us"), with what the reader owes or is owed."""
    is_used = bool(group_debts_by_currency(visit.council)) or any(map(is_money, visit.council.book.units()))
    yield SharedItem(1, "money", get_reader(visit).language.gettext("Money"), _describe_balance(visit), is_used)


def _describe_balance(visit: Visit) -> str:
    """Describe what the reader owes or is owed: `You get €6.08 from Ben`, or in total if several people are concerned."""
    language, me = get_reader(visit).language, visit.me
    debts = list_debts_by_member(visit.council).get(me, [])
    if len(debts) == 1:
        ((who, whom, unit, amount),) = debts
        what = {"amount": language.money(amount, unit), "name": visit.names.person(whom if who == me else who).name}
        if who == me:
            return language.gettext("You owe %(name)s %(amount)s", **what)
        return language.gettext("You get %(amount)s from %(name)s", **what)
    balances = Counter[str]()
    for who, _, unit, amount in debts:
        balances[unit] += -amount if who == me else amount
    totals = [
        language.gettext("You get %(amount)s", amount=language.money(amount, unit))
        if amount > 0
        else language.gettext("You owe %(amount)s", amount=language.money(-amount, unit))
        for unit, amount in sorted(balances.items())
        if amount
    ]
    return language.join_parts(totals) or language.gettext("You owe nothing")


def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield what shared costs add to the menu behind the button "New": recording a cost, and paying back the reader's
    largest debt.
    """
    reader = get_reader(visit)
    language, stood = reader.language, group_debts_by_currency(visit.council)
    if len(visit.council.head.members) == 1:
        return
    yield Beginning(2, "money#several", language.gettext("I paid for something"))
    owed = build_money(visit.service, visit.council, visit.names, visit.me, 0, stood).owed if stood else []
    own = [one for one in owed if one.who.membership == reader.me and not one.given]
    if own:
        most = max(own, key=lambda one: one.amount)
        day = today(reader.now, language.zone).isoformat()
        debt = {
            "day": day,
            "who": most.who.membership,
            "whom": most.whom.membership,
            "unit": most.unit,
            "amount": most.amount,
        }
        if most.even is not None:
            debt["even"] = most.even
        amount = language.money(most.amount, most.unit)
        words = language.gettext("I paid %(name)s back, %(amount)s", name=most.whom.name, amount=amount)
        yield Beginning(8, "money", words, act="payBack", data=debt)
