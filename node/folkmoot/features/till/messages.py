"""Translated sentences about the common fund (the money that belongs to all): its balance, payments and treasurers."""

from typing import Final

from folkmoot.features.accounts.schemas import SampledAnswer
from folkmoot.features.accounts.silent_entries_messages import describe_objection_time, describe_unconfirmed
from folkmoot.features.till.schemas import HeldAnswer, MoveAnswer, PotAnswer, PurseAnswer, StakeAnswer, TillAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader, join_names

FUND_DEBT: Final = gettext_noop("You owe the common fund %(words)s in contributions.")
CASH_NOTICE: Final = gettext_noop(
    "This is recorded as cash. If it was a transfer, a treasurer marks it as the same payment when importing the bank statement."
)
DENIED_NOTICE: Final = gettext_noop(
    "%(amount)s is recorded as paid, but was disputed or withdrawn. If it was not paid, a treasurer can undo it."
)
LOCATION_NOTICE: Final = gettext_noop(
    "This shows whose money it is. The money itself is in the cash box and at the bank."
)


def describe_keepers(answer: TillAnswer, reader: Reader) -> str:
    """Return a sentence that names the common fund's treasurers, such as `Our money is looked after by Ann.`

    If there are none, it asks the members to choose one.
    """
    language = reader.language
    names = [language.gettext("you") if person.membership == reader.me else person.name for person in answer.keepers]
    if not names:
        return language.gettext("We have no treasurer. Choose one, or nothing can be paid from the common fund.")
    if answer.chosen:
        return language.gettext("Our money is looked after by %(people)s.", people=join_names(names, language))
    return language.gettext(
        "Until we choose a treasurer, our money is looked after by %(people)s.", people=join_names(names, language)
    )


def describe_balance(answer: PurseAnswer, reader: Reader) -> list[str]:
    """Describe the common fund's balance: the total, the parts in cash and at the bank, and any unconfirmed amount."""
    language = reader.language
    unit = answer.unit
    if answer.there < 0:
        shortfall = language.money(-answer.there, unit)
        sentences = [
            language.gettext("%(amount)s more left the cash box than came in. Count the money.", amount=shortfall)
        ]
    else:
        total = answer.there + sum(place.amount for place in answer.places)
        sentences = [language.gettext("There is %(amount)s in the common fund.", amount=language.money(total, unit))]
        if answer.places:
            sentences.append(language.gettext("In cash: %(amount)s.", amount=language.money(answer.there, unit)))
    for place in answer.places:
        amount = language.money(place.amount, unit)
        if place.name == "bank":
            sentences.append(language.gettext("At the bank: %(amount)s.", amount=amount))
        elif place.name == "moving":
            sentences.append(language.gettext("On its way between our accounts: %(amount)s.", amount=amount))
        else:
            sentences.append(language.gettext("%(place)s: %(amount)s.", place=place.name, amount=amount))
    if unanswered := answer.on_way - answer.denied:
        in_transit = language.money(abs(unanswered), answer.unit)
        sentences.append(
            language.gettext("%(amount)s is on its way: not everyone has confirmed it yet.", amount=in_transit)
        )
    if answer.denied:
        sentences.append(language.gettext(DENIED_NOTICE, amount=language.money(answer.denied, unit)))
    return sentences


def describe_pot(answer: PotAnswer, unit: str, reader: Reader) -> str:
    """Describe how much was set aside for a purpose, and how much of it was spent.

    unit: the currency.
    """
    language = reader.language
    left = answer.apart - answer.spent
    values = {
        "name": answer.name,
        "apart": language.money(answer.apart, unit),
        "spent": language.money(answer.spent, unit),
        "left": language.money(abs(left), unit),
    }
    if not answer.apart and answer.spent > 0:
        return language.gettext("Spent on %(name)s: %(spent)s.", **values)
    if left < 0:
        return language.gettext(
            "Set aside for %(name)s: %(apart)s. Spent: %(spent)s. That is %(left)s too much.", **values
        )
    return language.gettext("Set aside for %(name)s: %(apart)s. Spent: %(spent)s. Left: %(left)s.", **values)


def describe_held_money(answer: HeldAnswer, unit: str, reader: Reader) -> str:
    """Describe how much money the common fund holds on someone's behalf, such as a deposit.

    unit: the currency.
    """
    language = reader.language
    amount = reader.language.money(abs(answer.amount), unit)
    if answer.amount < 0:
        return language.gettext("%(name)s got back %(amount)s more than we held.", name=answer.name, amount=amount)
    return language.gettext(
        "We are holding %(amount)s for %(name)s. It is not ours to spend.", name=answer.name, amount=amount
    )


def describe_stake(answer: StakeAnswer, unit: str, language: Language) -> str:
    """Describe a member's shares in the currency `unit`, or warn that more than these were paid back."""
    values = {"name": answer.who.name, "amount": language.money(abs(answer.amount), unit)}
    if answer.amount < 0:
        return language.gettext(
            "%(name)s got back %(amount)s more than they paid for shares. Undo the wrong entry, or ask for the money back.",
            **values,
        )
    return language.gettext("%(name)s has %(amount)s in shares.", **values)


def _describe_share_entry(answer: MoveAnswer, name: str, language: Language) -> str:
    amount = language.money(answer.amount, answer.unit)
    if answer.shares == "correction":
        change = amount if answer.sort == "lent" else language.money(-answer.amount, answer.unit)
        return language.gettext("Correction to the shares of %(name)s: %(amount)s.", name=name, amount=change)
    if answer.sort == "lent":
        return language.gettext("%(name)s paid %(amount)s for shares.", name=name, amount=amount)
    return language.gettext("Shares paid back to %(name)s: %(amount)s.", name=name, amount=amount)


def describe_movement(answer: MoveAnswer, reader: Reader) -> str:
    """Describe who paid what to whom, or what else an entry about the common fund records."""
    if answer.shares and answer.who is not None:
        return _describe_share_entry(answer, answer.who.name, reader.language)
    if answer.held:
        held_values = {"amount": reader.language.money(abs(answer.amount), answer.unit), "name": answer.held}
        if answer.amount < 0:
            return reader.language.gettext("Returned to %(name)s: %(amount)s.", **held_values)
        return reader.language.gettext("Held for %(name)s: %(amount)s.", **held_values)
    if answer.gave or answer.had:
        return f"{describe_payment(answer, reader.language)}."
    language = reader.language
    is_own = answer.who is not None and answer.who.membership == reader.me
    values = {
        "amount": language.money(abs(answer.amount), answer.unit),
        "name": "" if answer.who is None else answer.who.name,
        "pot": answer.pot,
        "author": answer.author.name,
    }
    match answer.sort:
        case "bought" if answer.pot:
            if is_own:
                return language.gettext("You bought something for %(pot)s: %(amount)s.", **values)
            return language.gettext("%(name)s bought something for %(pot)s: %(amount)s.", **values)
        case "bought" if is_own:
            return language.gettext("You bought something for us: %(amount)s.", **values)
        case "bought":
            return language.gettext("%(name)s bought something for us: %(amount)s.", **values)
        case "earned" if is_own:
            return language.gettext("For your work for us: %(amount)s.", **values)
        case "earned":
            return language.gettext("For the work %(name)s did for us: %(amount)s.", **values)
        case "back" if is_own:
            return language.gettext("The common fund paid you %(amount)s.", **values)
        case "back":
            return language.gettext("The common fund paid %(name)s %(amount)s.", **values)
        case "lent" if is_own:
            return language.gettext("You lent the common fund %(amount)s.", **values)
        case "lent":
            return language.gettext("%(name)s lent the common fund %(amount)s.", **values)
        case "in" if answer.author.membership == reader.me:
            return language.gettext("You paid %(amount)s into the common fund.", **values)
        case "in":
            return language.gettext("%(author)s paid %(amount)s into the common fund.", **values)
        case "out" if answer.pot:
            return language.gettext("Paid from the common fund for %(pot)s: %(amount)s.", **values)
        case "out":
            return language.gettext("Paid from the common fund: %(amount)s.", **values)
        case "apart" if answer.pot:
            return language.gettext("Set aside for %(pot)s: %(amount)s.", **values)
        case "counted" if answer.author.membership == reader.me and answer.amount < 0:
            return language.gettext("You counted the money: %(amount)s less than recorded.", **values)
        case "counted" if answer.author.membership == reader.me:
            return language.gettext("You counted the money: %(amount)s more than recorded.", **values)
        case "counted" if answer.amount < 0:
            return language.gettext("%(author)s counted the money: %(amount)s less than recorded.", **values)
        case "counted":
            return language.gettext("%(author)s counted the money: %(amount)s more than recorded.", **values)
    return language.gettext("%(author)s recorded something else about our money: %(amount)s.", **values)


def describe_entry_state(answer: MoveAnswer, reader: Reader) -> str:
    """Describe the status of an entry in the common fund's accounts, such as `It counts once a treasurer confirms it.`

    A purchase can also be `Not paid back yet.` Returns an empty string if nothing is left to do.
    """
    language = reader.language
    match answer.state:
        case "back" if answer.author.membership == reader.me:
            return language.gettext("You undid this.")
        case "back":
            return language.gettext("%(name)s undid this.", name=answer.author.name)
        case "no":
            return language.gettext("Someone says this was wrong.")
        case "waits" if answer.cancelled or (answer.shares == "payment" and answer.undone):
            return language.gettext("Part of a correction, so it changes nothing.")
        case "waits" if answer.silence is not None:
            return describe_objection_time(answer.silence, answer.who, reader)
        case "waits" if answer.shares == "correction":
            return language.gettext("This correction has not been confirmed yet.")
        case "waits" if answer.sort == "back" and answer.who is not None:
            if answer.who.membership == reader.me:
                return language.gettext("Say whether you have received it.")
            return language.gettext("%(name)s has not confirmed receiving it yet.", name=answer.who.name)
        case "waits":
            return language.gettext("It counts once a treasurer confirms it.")
    if answer.undone:
        return language.gettext("Part of a correction, so it changes nothing.")
    if answer.silence is not None and answer.who is not None:
        return describe_unconfirmed([answer.who], reader)
    if answer.given_back == "owed":
        if answer.sort == "earned":
            return language.gettext("Not paid yet.")
        return language.gettext("Not paid back yet.")
    return ""


def describe_difference(difference: int, unit: str, language: Language) -> str:
    """Describe by how much the money that someone has counted in the fund differs from the recorded balance.

    difference: how much more was counted, in the smallest coin of the currency `unit`.
    """
    amount = language.money(abs(difference), unit)
    if difference > 0:
        return language.gettext("That is %(amount)s more than recorded here. Is an entry missing?", amount=amount)
    if difference < 0:
        return language.gettext("That is %(amount)s less than recorded here. Is an entry missing?", amount=amount)
    return language.gettext("This matches what is recorded here.")


def get_place_names(language: Language) -> dict[str, str]:
    """Map the built-in account names, such as `till` for the cash box, to their labels in the reader's language."""
    return {
        "till": language.gettext("cash box"),
        "bank": language.gettext("bank"),
        "moving": language.gettext("money on its way between our accounts"),
    }


def describe_payment(answer: SampledAnswer | MoveAnswer, language: Language) -> str:
    """Describe an accounting entry by its amount, its payers and its recipients: `€12.34 from Ben to kitchen`."""
    amount = language.money(abs(answer.amount), answer.unit)
    if answer.due:
        return language.gettext("%(amount)s requested from %(had)s", amount=amount, had=language.join_parts(answer.had))
    return language.gettext(
        "%(amount)s from %(gave)s to %(had)s",
        amount=amount,
        gave=language.join_parts(answer.gave),
        had=language.join_parts(answer.had),
    )


SIGNED: Final = hooks.operation_texts.provide({
    "book.receipt": OperationTexts("added a receipt", gettext_noop("You added a receipt")),
})  # fmt: skip
