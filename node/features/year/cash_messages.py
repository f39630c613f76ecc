"""The ways to book cash that was taken to or from the bank, for a treasurer at a page or a terminal."""

from collections.abc import Callable

import msgspec

from node.features.accounts.common_fund import TILL
from node.features.accounts.schemas import BankCashAnswer, BankLineAnswer
from node.formats.i18n.languages import Language
from node.support.white_space import collapse_spaces


class CashSide(msgspec.Struct, frozen=True):
    """The place against which a bank line is booked, and the entry that has already moved its cash, if there is one."""

    place: str = TILL.decode()
    on: str | None = None


class CashChoice(msgspec.Struct, frozen=True):
    """An answer to the question when the cash of a line moved."""

    words: str
    side: CashSide


def find_cash_side(line: BankLineAnswer, day: str) -> CashSide:
    """Return how to book cash that moved on `day`, before any count of that day."""
    return _build_side(next((count for count in line.counts if count.day >= day), None))


def _build_side(entry: BankCashAnswer | None) -> CashSide:
    return CashSide() if entry is None else CashSide(entry.place, entry.entry)


def list_cash_choices(line: BankLineAnswer, language: Language, format_day: Callable[[str], str]) -> list[CashChoice]:
    """Return the possible answers about a line that goes to the cash box. If there is only one, ask nothing."""
    choices = []
    if line.typed is not None:
        entry = describe_typed_entry(line.typed, line.unit, language, format_day)
        words = language.gettext("It is already recorded. Undo that entry: %(entry)s", entry=entry)
        choices.append(CashChoice(words, _build_side(line.typed)))
    last = language.gettext("That entry is about other money")
    for count in line.counts:
        if count.day > line.day:
            return [*choices, CashChoice(last, _build_side(count))]
        values = {"day": format_day(count.day), "amount": language.money(count.amount, line.unit)}
        words = language.gettext("Before the count of %(day)s (difference: %(amount)s)", **values)
        choices.append(CashChoice(words, _build_side(count)))
        last = language.gettext("After the count of %(day)s", day=values["day"])
    return [*choices, CashChoice(last, CashSide())]


def describe_typed_entry(entry: BankCashAnswer, unit: str, language: Language, format_day: Callable[[str], str]) -> str:
    """Name a cash entry by its day, amount and text."""
    parts = [format_day(entry.day), language.money(entry.amount, unit)]
    if text := collapse_spaces(entry.text)[:60]:
        parts.append(language.isolate_values({"text": text})["text"])
    return language.join_parts(parts)
