"""Build translated sentences about members' shared costs: bills, shares, debts, repayments and confirmations."""

from collections import Counter
from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace

from folkmoot.features.accounts.silent_entries_messages import describe_objection_time, describe_unconfirmed
from folkmoot.features.money.schemas import (
    BillAnswer,
    EvenAnswer,
    HomeAnswer,
    MoneyAnswer,
    MonthAnswer,
    OwedAnswer,
    PartAnswer,
    UncountedAnswer,
)
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader, join_names
from folkmoot.views.schemas.people import PersonAnswer

_MIN_EQUAL_SHARES: Final = 3

NOT_A_BANK: Final = gettext_noop("This shows who paid for whom. It is not a bank or a contract.")

LATER_DEBTS_HEADING: Final = gettext_noop("Recorded since then:")
"""The heading above debts that were added after members had recorded the few payments that settle all earlier ones."""


def describe_debt(answer: OwedAnswer, reader: Reader) -> str:
    """Describe a debt between the reader and another member, such as `You owe Ben €12.00.`"""
    language = reader.language
    amount = reader.language.money(answer.amount, answer.unit)
    if answer.even is not None:
        if answer.who.membership == reader.me:
            return language.gettext("Give %(name)s %(amount)s.", name=answer.whom.name, amount=amount)
        return language.gettext("%(name)s gives you %(amount)s.", name=answer.who.name, amount=amount)
    if answer.who.membership == reader.me:
        return language.gettext("You owe %(name)s %(amount)s.", name=answer.whom.name, amount=amount)
    return language.gettext("%(name)s owes you %(amount)s.", name=answer.who.name, amount=amount)


def describe_waiting_repayment(answer: OwedAnswer, reader: Reader) -> str:
    """Say how much of a debt was paid back, and is not confirmed yet. Empty if that is nothing."""
    if not answer.given:
        return ""
    language = reader.language
    amount = language.money(answer.given, answer.unit)
    if answer.who.membership == reader.me:
        return language.gettext(
            "You paid back %(amount)s. %(name)s has not confirmed it yet.", amount=amount, name=answer.whom.name
        )
    return language.gettext("%(name)s says they paid you back %(amount)s.", amount=amount, name=answer.who.name)


def describe_recorded_payments(answer: EvenAnswer, reader: Reader) -> str:
    """Describe who recorded a settlement plan (payments that clear all debts), and how many payments are left."""
    language = reader.language
    if answer.author.membership == reader.me:
        saved = language.gettext("You saved a short list of payments that settles everything.")
    else:
        saved = language.gettext(
            "%(name)s saved a short list of payments that settles everything.", name=answer.author.name
        )
    remaining = language.ngettext(
        "%(number)s payment is left.", "%(number)s payments are left.", answer.left, number=language.number(answer.left)
    )
    return f"{saved} {remaining}"


def list_later_debts(answer: MoneyAnswer) -> list[OwedAnswer]:
    """Return the debts that arose after a settlement plan was recorded for their currency."""
    planned_units = {plan.unit for plan in answer.evens}
    return [debt for debt in answer.owed if debt.even is None and debt.unit in planned_units]


def describe_household_debt(answer: HomeAnswer, reader: Reader) -> str:
    """Describe what the reader's household owes another, or is owed by it."""
    language = reader.language
    amount = reader.language.money(answer.amount, answer.unit)
    if any(person.membership == reader.me for person in answer.who):
        others = language.format_list([person.name for person in answer.whom])
        return language.gettext("Your household owes %(people)s %(amount)s.", people=others, amount=amount)
    return language.ngettext(
        "%(people)s owes your household %(amount)s.",
        "%(people)s owe your household %(amount)s.",
        len(answer.who),
        people=language.format_list([person.name for person in answer.who]),
        amount=amount,
    )


def describe_bill(answer: BillAnswer, reader: Reader) -> str:
    """Say who paid a bill that several people share, and its total, such as `Ana paid €30.00.`"""
    language = reader.language
    paid = reader.language.money(answer.paid, answer.unit)
    if answer.by.membership == reader.me:
        return language.gettext("You paid %(paid)s.", paid=paid)
    return language.gettext("%(name)s paid %(paid)s.", name=answer.by.name, paid=paid)


def describe_shares(answer: BillAnswer, reader: Reader, *, is_brief: bool = False) -> str:
    """Describe everyone's share of a bill, including the payer's: `10.01 for yourself, 10.00 for Ben`.

    is_brief: whether to write an amount only once if three or more people besides the reader have that share.
    """
    language = reader.language
    payer = answer.by.membership
    if all(part.state == "back" for part in answer.parts):
        # A split that was undone is shown as it was recorded. The payer has not taken over the others' shares.
        shares = [(part.had, part.amount) for part in answer.parts]
        own = answer.paid - sum(part.amount for part in answer.parts)
    else:
        shares = [(part.had, part.amount) for part in answer.parts if part.state not in ("back", "no")]
        own = answer.own
    if own > 0:
        shares.insert(0, (answer.by, own))

    def describe_share(person: PersonAnswer, amount: str) -> str:
        if person.membership == reader.me:
            if person.membership == payer:
                return language.gettext("%(amount)s for yourself", amount=amount)
            return language.gettext("%(amount)s for you", amount=amount)
        return language.gettext("%(amount)s for %(name)s", amount=amount, name=person.name)

    counts = Counter(amount for person, amount in shares if person.membership != reader.me)
    parts = []
    groups: dict[str, list[str]] = {}
    for person, amount in shares:
        money = language.money(amount, answer.unit)
        if is_brief and person.membership != reader.me and counts[amount] >= _MIN_EQUAL_SHARES:
            groups.setdefault(money, []).append(person.name)
        else:
            parts.append(describe_share(person, money))
    for money, names in groups.items():
        parts.append(
            language.gettext("%(amount)s each for %(people)s", amount=money, people=language.format_list(names))
        )
    return language.join_parts(parts)


def describe_shared_bill(answer: BillAnswer, reader: Reader) -> str:
    """Describe what someone paid for several people, with their shares, in one sentence."""
    language = reader.language
    values = {
        "name": answer.by.name,
        "paid": language.money(answer.paid, answer.unit),
        "parts": describe_shares(answer, reader),
    }
    if answer.by.membership == reader.me:
        return language.gettext("You paid %(paid)s: %(parts)s.", **values)
    return language.gettext("%(name)s paid %(paid)s: %(parts)s.", **values)


def describe_entry(answer: PartAnswer, reader: Reader) -> str:
    """Describe what one person gave another or paid for them, and who recorded it, if it was neither of them."""
    language = reader.language
    payer = answer.gave
    payee = answer.had
    values = {"name": payer.name, "other": payee.name, "amount": language.money(answer.amount, answer.unit)}
    author = answer.author
    if answer.undoes:
        original = describe_entry(replace(answer, gave=payee, had=payer, undoes=False), reader)
        if author.membership == reader.me:
            return language.gettext("You say this was wrong after all: %(words)s", words=original)
        return language.gettext("%(name)s says this was wrong after all: %(words)s", name=author.name, words=original)
    sentence = _describe_transfer(answer, reader, values)
    if author.membership in (payer.membership, payee.membership):
        return sentence
    attribution = language.gettext("%(name)s recorded this.", name=author.name)
    return f"{sentence} {attribution}" if author.membership != reader.me else sentence


def _describe_transfer(answer: PartAnswer, reader: Reader, values: dict[str, str]) -> str:
    language = reader.language
    if answer.paid is not None:
        paid = language.money(answer.paid, answer.unit)
        if answer.had.membership == reader.me:
            return language.gettext("%(name)s paid %(paid)s. Your share is %(amount)s.", paid=paid, **values)
        if answer.gave.membership == reader.me:
            return language.gettext("You paid %(paid)s. %(other)s’s share is %(amount)s.", paid=paid, **values)
        return language.gettext("%(name)s paid %(paid)s. %(other)s’s share is %(amount)s.", paid=paid, **values)
    if answer.gave.membership == reader.me:
        return language.gettext("You gave %(other)s %(amount)s.", **values)
    if answer.had.membership == reader.me:
        return language.gettext("%(name)s gave you %(amount)s.", **values)
    return language.gettext("%(name)s gave %(other)s %(amount)s.", **values)


def describe_blocking_repayment(answer: PartAnswer, reader: Reader) -> str:
    """Explain that a list of payments cannot be saved yet, and name the repayment that is in the way."""
    reason = reader.language.gettext(
        "The list cannot be saved until a treasurer other than the payer confirms this repayment to a former member."
    )
    return f"{reason} {describe_entry(answer, reader)}"


def describe_entry_state(answer: PartAnswer, reader: Reader) -> str:
    """Describe why a recorded payment does not change the balances, such as `It counts once Ben confirms it.`

    If it does change them, say so if it was never confirmed or was disputed later. Otherwise the result is empty.
    """
    language = reader.language
    payee_name = answer.had.name
    is_payee = answer.had.membership == reader.me
    if answer.late_no:
        if is_payee:
            return language.gettext(
                "You have since said this was wrong. To correct it, record the money that was paid back."
            )
        return language.gettext("%(name)s has since said this was wrong.", name=payee_name)
    match answer.state:
        case "back":  # Someone other than its author may have written the correction.
            return language.gettext("This was undone and no longer counts.")
        case "no" if is_payee:
            return language.gettext("You said this was wrong.")
        case "no":
            return language.gettext("%(name)s says this was wrong.", name=payee_name)
        case "gone":
            return language.gettext("%(name)s has left and can no longer confirm this.", name=payee_name)
        case "waits" if answer.silence is not None:
            return describe_objection_time(answer.silence, answer.had, reader)
        case "counts" if answer.silence is not None:
            return describe_unconfirmed([answer.had], reader)
        case "waits" if is_payee:
            return language.gettext("It counts once you confirm it.")
        case "waits":
            return language.gettext("It counts once %(people)s confirms it.", people=payee_name)
    return ""


def describe_objection(answer: PartAnswer, reader: Reader) -> str:
    """Describe the deadline for objecting to a recorded payment, after which it counts without confirmation.

    Returns an empty string if the payment has to be confirmed explicitly.
    """
    return "" if answer.silence is None else describe_objection_time(answer.silence, answer.had, reader)


def describe_coming_amounts(claims: Sequence[UncountedAnswer], reader: Reader) -> str:
    """Describe what others will owe the reader once all payments are confirmed. Empty if there is nothing."""
    language = reader.language
    amounts = [language.money(total.amount, total.unit) for total in claims]
    if not amounts:
        return ""
    return language.gettext("Others will owe you %(amount)s once it counts.", amount=language.join_parts(amounts))


def describe_missing_confirmations(names: Sequence[str], language: Language) -> str:
    """Describe who still has to confirm their share of a bill, given their names."""
    return language.ngettext(
        "%(people)s still has to confirm this.",
        "%(people)s still have to confirm this.",
        len(names),
        people=join_names(names, language),
    )


def describe_bill_state(answer: BillAnswer, reader: Reader) -> list[str]:
    """Return sentences on who still has to confirm their share of a bill, and on problems such as a disputed share."""
    language = reader.language
    sentences = []
    if answer.own < 0:
        sentences.append(language.gettext("The shares add up to more than was paid."))
    if answer.parts and all(part.state == "back" for part in answer.parts):
        return [*sentences, describe_entry_state(answer.parts[0], reader)]
    waiting = [part for part in answer.parts if part.state == "waits"]
    missing = [part.had.name for part in waiting if part.silence is None and part.had.membership != reader.me]
    if missing:
        sentences.append(describe_missing_confirmations(missing, language))
    silent = [part for part in waiting if part.silence is not None]
    own = [part for part in silent if part.had.membership == reader.me]
    # Shares that were recorded together count at the same time, except those of members who are away.
    sentences += dict.fromkeys(describe_entry_state(part, reader) for part in own or silent)
    sentences.append(
        describe_unconfirmed(
            [part.had for part in answer.parts if part.state == "counts" and part.silence and not part.late_no], reader
        )
    )
    return [
        *filter(None, sentences),
        *(
            describe_entry_state(part, reader)
            for part in answer.parts
            if part.state not in ("counts", "waits") or part.late_no
        ),
    ]


def describe_payment(payer: PersonAnswer, payee: PersonAnswer, amount: str, reader: Reader) -> str:
    """Describe one payment of a settlement plan, such as `Ana gives Ben €12.00.`"""
    language = reader.language
    values = {"name": payer.name, "other": payee.name, "amount": amount}
    if payer.membership == reader.me:
        return language.gettext("You give %(other)s %(amount)s.", **values)
    if payee.membership == reader.me:
        return language.gettext("%(name)s gives you %(amount)s.", **values)
    return language.gettext("%(name)s gives %(other)s %(amount)s.", **values)


def describe_spending(months: Sequence[MonthAnswer], month: str, language: Language) -> list[str]:
    """Return a line with the total of shared bills for `month`, such as `2027-03`, and one for the month before.

    A month without bills gets no line.
    """
    year, number = map(int, month.split("-"))
    previous_month = f"{year}-{number - 1:02}" if number > 1 else f"{year - 1}-12"
    current = [language.money(total.paid, total.unit) for total in months if total.month == month]
    previous = [language.money(total.paid, total.unit) for total in months if total.month == previous_month]
    return [
        *(
            [language.gettext("Shared costs this month: %(amount)s", amount=language.join_parts(current))]
            if current
            else []
        ),
        *(
            [language.gettext("Shared costs last month: %(amount)s", amount=language.join_parts(previous))]
            if previous
            else []
        ),
    ]


SIGNED: Final = hooks.operation_texts.provide({
    "book.bill": OperationTexts("recorded a shared cost", gettext_noop("You recorded a shared cost")),
    "book.even": OperationTexts("saved a short list of payments that settles everything", gettext_noop("You saved a short list of payments that settles everything")),
})  # fmt: skip
