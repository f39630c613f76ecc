"""Translated warnings about a typed entry that may repeat an earlier one."""

from typing import Final

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.repeats_schemas import EarlierEntryAnswer, RepeatAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.council.units import MINUTES

SECOND_TIME_QUESTION: Final = gettext_noop("Did it happen a second time?")


def format_entry_amount(amount: int, unit: str, language: Language) -> str:
    """Format an entry's money or duration."""
    return format_duration(amount, language) if unit == MINUTES else language.money(amount, unit)


def describe_earlier_entry(earlier: EarlierEntryAnswer, reader: Reader) -> str:
    """Say who recorded the amount before, and for which day."""
    language = reader.language
    values = {
        "name": earlier.author.name,
        "amount": format_entry_amount(earlier.amount, earlier.unit, language),
        "date": language.format_calendar_day(earlier.day, reader.now),
    }
    if earlier.bank:
        return language.gettext("A bank payment of %(amount)s is already recorded for %(date)s.", **values)
    if earlier.author.membership == reader.me:
        return language.gettext("You already recorded the same for %(date)s.", **values)
    return language.gettext("%(name)s already recorded the same for %(date)s.", **values)


def describe_remedy(repeat: RepeatAnswer, language: Language) -> str:
    """Say what the author can do if the entry is a duplicate."""
    if repeat.withdraw or repeat.reverse:
        return language.gettext("If it only happened once, undo your new entry. Otherwise, there is nothing to do.")
    if repeat.book == "till":
        return language.gettext("If it only happened once, ask a treasurer to undo your new entry.")
    return language.gettext("You cannot undo this entry. If it only happened once, tell the people involved.")
