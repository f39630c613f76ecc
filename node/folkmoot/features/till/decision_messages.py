"""Sentences about the money of a decision, and about open contributions."""

from collections.abc import Iterator

from folkmoot.features.till.schemas import ContributionAnswer, DecisionEntry, DecisionMoney
from folkmoot.formats.i18n.languages import Language


def describe_sums(money: DecisionMoney, language: Language) -> Iterator[tuple[str, str]]:
    """Yield each pair of figures, with a sentence on what is overspent or due. That is empty if nothing is."""
    for one in money.sums:
        paid, received, due, excess = (
            language.money(amount, one.unit) for amount in (one.paid, one.received, one.due, one.excess)
        )
        if one.promised is not None:
            yield (
                language.gettext(
                    "Promised %(promised)s · received %(received)s",
                    promised=language.money(one.promised, one.unit),
                    received=received,
                ),
                language.gettext("%(amount)s is still due.", amount=due) if one.due else "",
            )
        if one.allocated is not None:
            yield (
                language.gettext(
                    "Allocated %(allocated)s · paid %(paid)s",
                    allocated=language.money(one.allocated, one.unit),
                    paid=paid,
                ),
                language.gettext("%(amount)s more was paid than allocated.", amount=excess) if one.excess else "",
            )
        elif one.paid or one.promised is None:
            yield language.gettext("Paid: %(amount)s", amount=paid), ""


def describe_decision_entry(entry: DecisionEntry, language: Language) -> str:
    """Return the amount of an entry, and the sum towards which it counts."""
    amount = language.money(entry.amount, entry.unit)
    if entry.sort == "paid":
        return language.gettext("Paid: %(amount)s", amount=amount)
    if entry.sort == "apart":
        return language.gettext("Set aside: %(amount)s", amount=amount)
    return language.gettext("Received: %(amount)s", amount=amount)


def describe_undecided(amount: int, unit: str, language: Language) -> str:
    """Return the sentence on the total whose entries name no decision."""
    return language.gettext("%(amount)s was paid without a decision being named.", amount=language.money(amount, unit))


def describe_contribution(one: ContributionAnswer, language: Language) -> str:
    """Return a label such as `Ben, Roof: €260.00 due`."""
    name = language.join_parts([one.household, one.title]) if one.title and not one.secret else one.household
    return language.gettext("%(name)s: %(amount)s due", name=name, amount=language.money(one.due, one.unit))
