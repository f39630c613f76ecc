"""Sentences about who paid for whom."""

from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace

from node.api.messages.reader_context import Reader, join_names
from node.api.messages.silent_entries import describe_objection_time, describe_unconfirmed
from node.api.schemas.people import PersonAnswer
from node.features import OperationTexts
from node.features.money.schemas import (
    BillAnswer,
    EvenAnswer,
    HomeAnswer,
    MoneyAnswer,
    MonthAnswer,
    OwedAnswer,
    PartAnswer,
)
from node.i18n.languages import Language, gettext_noop

NOT_A_BANK: Final = gettext_noop("This shows who paid for whom. It is not a bank or a contract.")

LATER_DEBTS_HEADING: Final = gettext_noop("Recorded since then:")
"""The heading above debts that were added after members had recorded the few payments that settle all earlier ones."""


def describe_debt(answer: OwedAnswer, reader: Reader) -> str:
    """Describe a debt between the reader and another member."""
    language, amount = reader.language, reader.language.money(answer.amount, answer.unit)
    if answer.even is not None:
        if answer.who.membership == reader.me:
            return language.gettext("Give %(name)s %(amount)s.", name=answer.whom.name, amount=amount)
        return language.gettext("%(name)s gives you %(amount)s.", name=answer.who.name, amount=amount)
    if answer.who.membership == reader.me:
        return language.gettext("You owe %(name)s %(amount)s.", name=answer.whom.name, amount=amount)
    return language.gettext("%(name)s owes you %(amount)s.", name=answer.who.name, amount=amount)


def describe_recorded_payments(answer: EvenAnswer, reader: Reader) -> str:
    """Describe who recorded a settlement plan (payments that clear all debts), and how many payments are left."""
    language = reader.language
    if answer.author.membership == reader.me:
        kept = language.gettext("You saved a short list of payments that settles everything.")
    else:
        kept = language.gettext(
            "%(name)s saved a short list of payments that settles everything.", name=answer.author.name
        )
    left = language.ngettext(
        "%(number)s payment is left.", "%(number)s payments are left.", answer.left, number=language.number(answer.left)
    )
    return f"{kept} {left}"


def list_later_debts(answer: MoneyAnswer) -> list[OwedAnswer]:
    """Return the debts that arose after a settlement plan was recorded for their currency."""
    kept = {one.unit for one in answer.evens}
    return [one for one in answer.owed if one.even is None and one.unit in kept]


def describe_household_debt(answer: HomeAnswer, reader: Reader) -> str:
    """Describe what the reader's household owes another, or is owed by it."""
    language, amount = reader.language, reader.language.money(answer.amount, answer.unit)
    if any(one.membership == reader.me for one in answer.who):
        others = language.format_list([one.name for one in answer.whom])
        return language.gettext("Your household owes %(people)s %(amount)s.", people=others, amount=amount)
    return language.ngettext(
        "%(people)s owes your household %(amount)s.",
        "%(people)s owe your household %(amount)s.",
        len(answer.who),
        people=language.format_list([one.name for one in answer.who]),
        amount=amount,
    )


def describe_bill(answer: BillAnswer, reader: Reader) -> str:
    """Say who paid a bill that several people share, and its total, such as `Ana paid €30.00.`"""
    language, paid = reader.language, reader.language.money(answer.paid, answer.unit)
    if answer.by.membership == reader.me:
        return language.gettext("You paid %(paid)s.", paid=paid)
    return language.gettext("%(name)s paid %(paid)s.", name=answer.by.name, paid=paid)


def describe_shares(answer: BillAnswer, reader: Reader) -> str:
    """Describe everyone's share of a bill, including the payer's: `10.01 for yourself, 10.00 for Ben`."""
    language, payer = reader.language, answer.by.membership
    found = [(one.had, one.amount) for one in answer.parts if one.state not in ("back", "no")]
    if answer.own > 0:
        found.insert(0, (answer.by, answer.own))

    def told(who: PersonAnswer, amount: str) -> str:
        if who.membership == reader.me:
            if who.membership == payer:
                return language.gettext("%(amount)s for yourself", amount=amount)
            return language.gettext("%(amount)s for you", amount=amount)
        return language.gettext("%(amount)s for %(name)s", amount=amount, name=who.name)

    return language.join_parts(told(who, language.money(amount, answer.unit)) for who, amount in found)


def describe_shared_bill(answer: BillAnswer, reader: Reader) -> str:
    """Describe what someone paid for several people, with their shares, in one sentence."""
    language = reader.language
    what = {
        "name": answer.by.name,
        "paid": language.money(answer.paid, answer.unit),
        "parts": describe_shares(answer, reader),
    }
    if answer.by.membership == reader.me:
        return language.gettext("You paid %(paid)s: %(parts)s.", **what)
    return language.gettext("%(name)s paid %(paid)s: %(parts)s.", **what)


def describe_entry(answer: PartAnswer, reader: Reader) -> str:
    """Describe what one person gave another or paid for them, and who recorded it, if it was neither of them."""
    language, gave, had = reader.language, answer.gave, answer.had
    what = {"name": gave.name, "other": had.name, "amount": language.money(answer.amount, answer.unit)}
    author = answer.author
    if answer.undoes:
        first = describe_entry(replace(answer, gave=had, had=gave, undoes=False), reader)
        if author.membership == reader.me:
            return language.gettext("You say this was wrong after all: %(words)s", words=first)
        return language.gettext("%(name)s says this was wrong after all: %(words)s", name=author.name, words=first)
    said = _describe_transfer(answer, reader, what)
    if author.membership in (gave.membership, had.membership):
        return said
    wrote = language.gettext("%(name)s recorded this.", name=author.name)
    return f"{said} {wrote}" if author.membership != reader.me else said


def _describe_transfer(answer: PartAnswer, reader: Reader, what: dict[str, str]) -> str:
    language = reader.language
    if answer.paid is not None:
        paid = language.money(answer.paid, answer.unit)
        if answer.had.membership == reader.me:
            return language.gettext("%(name)s paid %(paid)s. Your share is %(amount)s.", paid=paid, **what)
        if answer.gave.membership == reader.me:
            return language.gettext("You paid %(paid)s. %(other)s’s share is %(amount)s.", paid=paid, **what)
        return language.gettext("%(name)s paid %(paid)s. %(other)s’s share is %(amount)s.", paid=paid, **what)
    if answer.gave.membership == reader.me:
        return language.gettext("You gave %(other)s %(amount)s.", **what)
    if answer.had.membership == reader.me:
        return language.gettext("%(name)s gave you %(amount)s.", **what)
    return language.gettext("%(name)s gave %(other)s %(amount)s.", **what)


def describe_entry_state(answer: PartAnswer, reader: Reader) -> str:
    """Describe why a recorded payment does not change the balances, such as `It counts once Ben confirms it.`

    If it does change them, say so if it was never confirmed or was disputed later. Otherwise the result is empty.
    """
    language, had, mine = reader.language, answer.had.name, answer.had.membership == reader.me
    if answer.late_no:
        if mine:
            return language.gettext(
                "You have since said this was wrong. To correct it, record the money that was paid back."
            )
        return language.gettext("%(name)s has since said this was wrong.", name=had)
    match answer.state:
        case "back" if answer.author.membership == reader.me:
            return language.gettext("You undid this.")
        case "back":
            return language.gettext("%(name)s undid this.", name=answer.author.name)
        case "no" if mine:
            return language.gettext("You said this was wrong.")
        case "no":
            return language.gettext("%(name)s says this was wrong.", name=had)
        case "gone":
            return language.gettext("%(name)s has left and can no longer confirm this.", name=had)
        case "waits" if answer.silence is not None:
            return describe_objection_time(answer.silence, answer.had, reader)
        case "counts" if answer.silence is not None:
            return describe_unconfirmed([answer.had], reader)
        case "waits" if mine:
            return language.gettext("It counts once you confirm it.")
        case "waits":
            return language.gettext("It counts once %(people)s confirms it.", people=had)
    return ""


def describe_objection(answer: PartAnswer, reader: Reader) -> str:
    """Describe the deadline for objecting to a recorded payment, after which it counts without confirmation.

    Returns an empty string if the payment has to be confirmed explicitly.
    """
    return "" if answer.silence is None else describe_objection_time(answer.silence, answer.had, reader)


def describe_coming_amounts(answer: MoneyAnswer, reader: Reader) -> str:
    """Describe what others will owe the reader once all payments are confirmed. Empty if there is nothing."""
    language = reader.language
    amounts = [language.money(one.amount, one.unit) for one in answer.coming]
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
    """Describe the state of a bill's shares.

    First comes who still has to confirm theirs, in one sentence, and then any problems.
    """
    language, found = reader.language, []
    if answer.own < 0:
        found.append(language.gettext("The shares add up to more than was paid."))
    if answer.parts and all(one.state == "back" for one in answer.parts):
        return [*found, describe_entry_state(answer.parts[0], reader)]
    waits = [one for one in answer.parts if one.state == "waits"]
    left = [one.had.name for one in waits if one.silence is None and one.had.membership != reader.me]
    if left:
        found.append(describe_missing_confirmations(left, language))
    silent = [one for one in waits if one.silence is not None]
    mine = [one for one in silent if one.had.membership == reader.me]
    # Shares that were recorded together count at the same time, except those of members who are away.
    found += dict.fromkeys(describe_entry_state(one, reader) for one in mine or silent)
    found.append(
        describe_unconfirmed(
            [one.had for one in answer.parts if one.state == "counts" and one.silence and not one.late_no], reader
        )
    )
    return [
        *filter(None, found),
        *(
            describe_entry_state(one, reader)
            for one in answer.parts
            if one.state not in ("counts", "waits") or one.late_no
        ),
    ]


def describe_payment(payer: PersonAnswer, payee: PersonAnswer, amount: str, reader: Reader) -> str:
    """Describe one payment of a settlement plan, such as `Ana gives Ben €12.00.`"""
    language, what = reader.language, {"name": payer.name, "other": payee.name, "amount": amount}
    if payer.membership == reader.me:
        return language.gettext("You give %(other)s %(amount)s.", **what)
    if payee.membership == reader.me:
        return language.gettext("%(name)s gives you %(amount)s.", **what)
    return language.gettext("%(name)s gives %(other)s %(amount)s.", **what)


def describe_spending(months: Sequence[MonthAnswer], month: str, language: Language) -> list[str]:
    """Describe the shared costs in this month, such as `2027-03`, and in the month before."""
    year, number = map(int, month.split("-"))
    before = f"{year}-{number - 1:02}" if number > 1 else f"{year - 1}-12"
    now = [language.money(one.paid, one.unit) for one in months if one.month == month]
    then = [language.money(one.paid, one.unit) for one in months if one.month == before]
    return [
        *([language.gettext("Shared costs this month: %(amount)s", amount=language.join_parts(now))] if now else []),
        *([language.gettext("Shared costs last month: %(amount)s", amount=language.join_parts(then))] if then else []),
    ]


SIGNED: Final = {
    "book.bill": OperationTexts("recorded a shared cost", gettext_noop("You recorded a shared cost")),
    "book.even": OperationTexts("saved a short list of payments that settles everything", gettext_noop("You saved a short list of payments that settles everything")),
}  # fmt: skip
