"""Sentences about the time bank, in which members record hours of help. A balance is shown only to its owner."""

from typing import Final

from msgspec.structs import replace

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.silent_entries_messages import describe_objection_time, describe_unconfirmed
from folkmoot.features.hours.schemas import EntryAnswer, HoursAnswer, SeveralAnswer
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader, join_names

HOURS_NOTICE: Final = gettext_noop("An hour here is a promise among us. It is not money, and no one can demand it.")
MAX_ENTRY_MINUTES: Final = 780
"""The maximum duration that pages and commands accept for one time bank entry, in minutes.

No one helps longer in a day, and someone who means 30m may type 30h.
"""


def describe_balance(answer: HoursAnswer, reader: Reader) -> str:
    """Tell a member their own time bank balance, such as `You have 2 hours to give back.`"""
    language = reader.language
    minutes = answer.balance
    if not minutes:
        balance = language.gettext("You have given as much time as you have received.")
    elif minutes < 0:
        balance = language.gettext("You have %(long)s to give back.", long=format_duration(-minutes, language))
    else:
        balance = language.gettext(
            "You have given %(long)s more than you have received.", long=format_duration(minutes, language)
        )
    if not answer.denied:
        return balance
    denied = language.gettext("You say that %(long)s of this is wrong.", long=format_duration(answer.denied, language))
    return f"{balance} {denied}"


def describe_entry(answer: EntryAnswer, reader: Reader) -> str:
    """Describe who helped whom, and for how long. If neither of them recorded it, add who did."""
    language = reader.language
    author = answer.author
    involved = {answer.gave.membership, None if answer.had is None else answer.had.membership}
    sentence = _describe_help(answer, reader)
    if author.membership in involved:
        return sentence
    if author.membership == reader.me:
        attribution = language.gettext("You recorded this.")
    else:
        attribution = language.gettext("%(name)s recorded this.", name=author.name)
    return f"{sentence} {attribution}"


def _describe_help(answer: EntryAnswer, reader: Reader) -> str:
    language = reader.language
    giver = answer.gave
    receiver = answer.had
    values = {"long": format_duration(answer.minutes, language), "people": giver.name}
    is_giver = giver.membership == reader.me
    if answer.undoes and receiver is not None:
        original = _describe_help(replace(answer, gave=receiver, had=giver, on=None, undoes=False), reader)
        if answer.author.membership == reader.me:
            return language.gettext("You say this was wrong after all: %(words)s", words=original)
        return language.gettext(
            "%(name)s says this was wrong after all: %(words)s", name=answer.author.name, words=original
        )
    if answer.gift and receiver is not None:
        return _describe_gift(giver.name, receiver.name, answer, reader)
    if answer.on is not None:
        return _describe_transfer(answer, reader)
    if receiver is None:
        if is_giver:
            return language.gettext("You spent %(long)s on something for all of us.", **values)
        return language.gettext("%(people)s spent %(long)s on something for all of us.", **values)
    if is_giver:
        return language.gettext("You helped %(others)s for %(long)s.", others=receiver.name, **values)
    if receiver.membership == reader.me:
        return language.gettext("%(people)s helped you for %(long)s.", **values)
    return language.gettext("%(people)s helped %(others)s for %(long)s.", others=receiver.name, **values)


def _describe_gift(receiver: str, giver: str, answer: EntryAnswer, reader: Reader) -> str:
    """Describe a gift of hours from one time bank balance to another: `Ana gave Ben 2 hours as a gift.`

    receiver, giver: their names.
    """
    language = reader.language
    values = {"long": format_duration(answer.minutes, reader.language)}
    if answer.had is not None and answer.had.membership == reader.me:
        return language.gettext("You gave %(other)s %(long)s as a gift.", other=receiver, **values)
    if answer.gave.membership == reader.me:
        return language.gettext("%(name)s gave you %(long)s as a gift.", name=giver, **values)
    return language.gettext("%(name)s gave %(other)s %(long)s as a gift.", name=giver, other=receiver, **values)


def _describe_transfer(answer: EntryAnswer, reader: Reader) -> str:
    """Describe an entry about hours in words that fit both help and a gift: `From Ana to Ben: 2 hours.`

    This is for entries of a kind that only a newer version of Folkmoot knows.
    """
    language = reader.language
    giver = answer.gave
    receiver = answer.had
    values = {"long": format_duration(answer.minutes, language), "name": giver.name}
    if receiver is None:
        if giver.membership == reader.me:
            return language.gettext("From you to all of us: %(long)s.", **values)
        return language.gettext("From %(name)s to all of us: %(long)s.", **values)
    if giver.membership == reader.me:
        return language.gettext("From you to %(other)s: %(long)s.", other=receiver.name, **values)
    if receiver.membership == reader.me:
        return language.gettext("From %(name)s to you: %(long)s.", **values)
    return language.gettext("From %(name)s to %(other)s: %(long)s.", other=receiver.name, **values)


def describe_entry_state(answer: EntryAnswer, reader: Reader) -> str:
    """Explain why hours recorded in the time bank are not in the balances yet: `It counts once you confirm it.`

    If they were added to the balances, return a note such as who denied them later, or an empty string.
    """
    language = reader.language
    author = answer.author
    deniers = {member.membership for member in answer.no}
    if answer.waits is None and not answer.anybody:
        return _describe_late_denial(answer, reader)
    if author.membership in deniers:
        is_author = author.membership == reader.me
        return (
            language.gettext("You undid this.")
            if is_author
            else language.gettext("%(name)s undid this.", name=author.name)
        )
    if reader.me in deniers:
        return language.gettext("You said this was wrong.")
    if answer.no:
        return _describe_denials(answer, reader)
    if answer.waits is None:
        return language.gettext("It counts once someone else confirms it.")
    if answer.silence is not None:
        return describe_objection_time(answer.silence, answer.waits, reader)
    if answer.left:
        return language.gettext("%(name)s has left, so no one can confirm this any more.", name=answer.waits.name)
    if answer.waits.membership == reader.me:
        return language.gettext("It counts once you confirm it.")
    return language.gettext("It counts once %(people)s confirms it.", people=answer.waits.name)


def _describe_denials(answer: EntryAnswer, reader: Reader) -> str:
    language = reader.language
    names = [member.name for member in answer.no if member.membership != reader.me]
    return language.ngettext(
        "%(people)s says this was wrong.",
        "%(people)s say this was wrong.",
        len(names),
        people=join_names(names, language),
    )


def _describe_late_denial(answer: EntryAnswer, reader: Reader) -> str:
    """Return a note on hours that were added to the time bank's balances, or an empty string if none is needed.

    It says that they were undone, who never confirmed them, or who denied them later. Such a denial is shown, but does
    not change the balances.
    """
    language = reader.language
    if answer.undone:
        return language.gettext("This was undone and no longer counts.")
    if not answer.no:
        return "" if answer.silence is None or answer.had is None else describe_unconfirmed([answer.had], reader)
    has_denied = reader.me in {member.membership for member in answer.no}
    denied = language.gettext("You now say this was wrong.") if has_denied else _describe_denials(answer, reader)
    note = language.gettext("It still counts.")
    return f"{denied} {note}"


def describe_possible_duplicate(answer: EntryAnswer, reader: Reader) -> str:
    """Return a warning that a time bank entry which the reader has to confirm may be a duplicate.

    Returns an empty string if no similar entry exists.
    """
    language = reader.language
    other = answer.alike
    if other is None:
        return ""
    values = {
        "long": format_duration(other.minutes, language),
        "date": language.format_calendar_day(other.day, reader.now),
        "name": other.author.name,
    }
    if other.author.membership == reader.me:
        return language.gettext("You recorded %(long)s for %(date)s yourself. If this is the same, press No.", **values)
    return language.gettext("%(name)s also recorded %(long)s for %(date)s. If this is the same, press No.", **values)


def describe_entries_of_author(answer: SeveralAnswer, reader: Reader) -> str:
    """Summarize time bank entries that can be confirmed together, such as `3 entries by Ana: 5 hours from Ben.`"""
    language = reader.language
    count = len(answer.entries)
    return language.ngettext(
        "%(number)s entry by %(name)s: %(long)s from %(people)s.",
        "%(number)s entries by %(name)s: %(long)s from %(people)s.",
        count,
        number=count,
        name=answer.author.name,
        long=format_duration(answer.minutes, language),
        people=language.format_list([giver.name for giver in answer.gave]),
    )


SIGNED: Final = hooks.operation_texts.provide({
    "book.gift": OperationTexts("gave hours away", gettext_noop("You gave hours away")),
})  # fmt: skip
