"""Messages about importing the debts that members had with each other before the council used Folkmoot."""

from collections.abc import Sequence

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.opening_debts import OpeningDebt
from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.council.units import MINUTES


def describe_debt(debt: OpeningDebt, language: Language) -> str:
    """Describe an imported debt in a sentence, such as `Ana owes Ben €10.00.`

    If one of the two is not a member, add that they have to settle it between themselves.
    """
    amount = format_duration(debt.amount, language) if debt.unit == MINUTES else language.money(debt.amount, debt.unit)
    text = language.gettext("%(who)s owes %(whom)s %(amount)s.", who=debt.names[0], whom=debt.names[1], amount=amount)
    if debt.who and debt.whom:
        return text
    note = language.gettext("One of them is not in this council, so settle this between yourselves.")
    return f"{text} {note}"


def describe_participants(names: Sequence[str], language: Language) -> str:
    """Tell the user among whom (`names`) imported expenses were split if the file did not say who shared them.

    Empty if `names` is empty.
    """
    return (
        language.gettext("Where no one was named, it was split between %(people)s.", people=language.join_parts(names))
        if names
        else ""
    )


def describe_no_debts(language: Language) -> str:
    """Say that an imported list has no debts between members other than those already recorded."""
    return language.gettext("No one here owes anyone here anything that is not already recorded.")


def describe_repeated_import(day: str | None, language: Language) -> str:
    """Warn a user who imports members' debts from before Folkmoot that some could be counted twice.

    day: when a similar list was already imported. If it is None, the result is empty.
    """
    if day is None:
        return ""
    return language.gettext(
        "Someone already imported a list like this on %(day)s. Anything that is in both would be counted twice.",
        day=day,
    )
