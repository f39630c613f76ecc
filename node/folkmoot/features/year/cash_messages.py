"""The questions when cash moved, and their answers, for a treasurer at a page or a terminal."""

from collections.abc import Callable
from typing import Literal

import msgspec

from folkmoot.features.accounts.common_fund import TILL
from folkmoot.features.accounts.schemas import BankCashAnswer, BankLineAnswer, CountQuestion
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import format_operation_id

CountSubject = Literal["cash", "undo", "received", "paid"]
"""New cash, an entry that is undone, or money that was typed as cash and is in a bank statement."""


class CashSide(msgspec.Struct, frozen=True):
    """The place against which a bank line is booked, and the entry that has already moved its cash, if there is one."""

    place: str = TILL.decode()
    on: str | None = None


class CashChoice(msgspec.Struct, frozen=True):
    """An answer to the question when the cash of a line moved."""

    words: str
    side: CashSide


def build_count_question(
    count: SignedEntry[Entry], difference: int | None, subject: CountSubject, language: Language, *, is_likely: bool
) -> CountQuestion:
    """Ask whether a count has already made up for a change to the cash box.

    difference: how much of the count's difference is unexplained. None for an opening balance.
    """
    day = language.format_calendar_day(count.body.day, 0)
    values = {"day": day, "amount": language.money(abs(difference or 0), count.body.unit)}
    if not difference:
        counted = language.gettext("The cash was counted on %(day)s.", day=day)
    elif difference > 0:
        counted = language.gettext("The cash was counted on %(day)s (%(amount)s more than recorded).", **values)
    else:
        counted = language.gettext("The cash was counted on %(day)s (%(amount)s less than recorded).", **values)
    questions = {
        "cash": language.gettext("Did this money leave or enter the cash box before that count?"),
        "undo": language.gettext("Was the entry that is undone already wrong at that count?"),
        "received": language.gettext("Was this money missing from the cash box at that count?"),
        "paid": language.gettext("Was this money still in the cash box at that count?"),
    }
    return _build_question(count, f"{counted} {questions[subject]}", language, is_likely=is_likely)


def build_opening_question(
    count: SignedEntry[Entry], amount: int, day: str, language: Language, *, is_likely: bool
) -> CountQuestion:
    """Ask whether the `amount` that a first count found was in the cash box on `day`, when the accounts begin."""
    words = language.gettext(
        "The cash was first counted on %(counted)s. By that count and our entries, the cash box held %(amount)s when our accounts begin, on %(day)s. Is that right?",
        counted=language.format_calendar_day(count.body.day, 0),
        amount=language.money(amount, count.body.unit),
        day=language.format_calendar_day(day, 0),
    )
    return _build_question(count, words, language, is_likely=is_likely)


def _build_question(count: SignedEntry[Entry], words: str, language: Language, *, is_likely: bool) -> CountQuestion:
    labels = [language.gettext("Yes"), language.gettext("No"), language.gettext("Cancel")]
    return CountQuestion(format_operation_id(count.id), count.body.day, words, labels, is_likely)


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
