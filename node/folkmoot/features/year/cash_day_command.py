"""Get a treasurer's answers for `moot year bank` about cash that was taken to or from the bank: when did it move?"""

from collections.abc import Collection, Mapping, Sequence
from datetime import date
from typing import Final

from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.prompts import ask, ask_number
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.errors import Refused
from folkmoot.features.accounts.schemas import MAX_DAYS_TO_BOOK, BankLineAnswer, CountQuestion
from folkmoot.features.year.bank_questions_command import ANOTHER, SAME, format_code, format_line
from folkmoot.features.year.cash_messages import CashSide, describe_typed_entry, find_cash_side, list_cash_choices
from folkmoot_protocol.council.operations.annotations import is_valid_date

_FORMAT: Final = "Write a line's code and a day, such as --cash-day 1a2b3c4d=2027-05-09."


def parse_cash_days(values: Sequence[str], lines: Collection[BankLineAnswer]) -> dict[str, str]:
    """Map the marks of lines to their days in the values of `--cash-day`. Raise `Refused` for an impossible one.

    lines: the new lines that go to the cash box, or are the same payment as cash that was counted.
    """
    days = dict[str, str]()
    for value in values:
        start, _, day = value.partition("=")
        if not start or not is_valid_date(day):
            raise Refused("bank-cash-day", _FORMAT)
        named = [line for line in lines if line.mark.startswith(start.lower())]
        if len(named) != 1:
            raise Refused(
                "bank-line", f"'{clean_text(start)}' does not name one new line with the category place:till."
            )
        _check_day(named[0], day)
        if days.setdefault(named[0].mark, day) != day:
            raise Refused("bank-cash-day", "Give only one day for a line.")
    return days


def _check_day(line: BankLineAnswer, day: str) -> None:
    if find_same_question(line) is not None and line.amount < 0:
        return  # A bill can be paid weeks after it was typed.
    delay = (date.fromisoformat(day) - date.fromisoformat(line.day)).days
    if abs(delay) > MAX_DAYS_TO_BOOK:
        raise Refused(
            "bank-cash-day",
            f"The bank booked this cash on {line.day}. Give a day within {MAX_DAYS_TO_BOOK} days of that.",
        )
    # The next day is how a script says "after the count of the bank's day".
    allowed_delay = 1 if any(count.day == line.day for count in line.counts) else 0
    if line.amount > 0 and delay > allowed_delay:
        raise Refused("bank-cash-day", f"The bank had this cash on {line.day}, so it cannot have left the box later.")


def choose_cash_side(
    line: BankLineAnswer, answers: Mapping[str, str], days: Mapping[str, str], *, can_ask: bool
) -> CashSide | None:
    """Return how to book the cash of a line, or None if a question stays open.

    answers: by mark, what the options `--same` and `--another` say.
    days: the result of `parse_cash_days`.
    """
    answer = answers.get(line.mark)
    if answer == SAME and line.typed is not None:
        return CashSide(on=line.typed.entry)
    has_day = line.mark in days or all(count.day > line.day for count in line.counts)
    if has_day and (line.typed is None or answer == ANOTHER):
        return find_cash_side(line, days.get(line.mark, line.day))
    return _ask_cash_side(line) if can_ask else None


def find_same_question(line: BankLineAnswer) -> CountQuestion | None:
    """Return what to ask about a count if a line is the same payment as a cash entry."""
    return None if line.doubt is None else line.doubt.question


def ask_whether_missed(line: BankLineAnswer, question: CountQuestion, days: Mapping[str, str]) -> bool:
    """Return whether the count found the cash box without the payment that a line repeats. Ask unless `days` says."""
    if line.mark in days:
        return days[line.mark] <= question.day
    print_notes(format_line(line))
    return bool(ask(f"{clean_text(question.words)} (y/n)", type=bool))


def describe_same_question(line: BankLineAnswer, question: CountQuestion) -> list[str]:
    """Ask a script the same, and name the option that answers it."""
    option = f"--cash-day {format_code(line)}="
    return [f"  {clean_text(question.words)}", f"  If so, add {option}{question.day}. If not, give the next day."]


def _ask_cash_side(line: BankLineAnswer) -> CashSide | None:
    choices = list_cash_choices(line, terminal_language(), str)
    later = len(choices) + 1
    print_notes(format_line(line))
    print_notes(f"  {number}  {clean_text(choice.words)}" for number, choice in enumerate(choices, 1))
    print_notes(f"  {later}  Later")
    number = ask_number("When did this cash leave or enter the cash box?", 1, later, default=later)
    return None if number == later else choices[number - 1].side


def describe_cash_question(line: BankLineAnswer) -> list[str]:
    """Say what is unknown about the cash of a line, and name the options that answer it."""
    code = format_code(line)
    sentences = []
    if line.typed is not None:
        entry = describe_typed_entry(line.typed, line.unit, terminal_language(), str)
        sentences += [
            f"  This cash may already be recorded: {clean_text(entry)}",
            f"  If so, add --same {code}, which undoes that entry. If not, add --another {code}.",
        ]
    if days := sorted({count.day for count in line.counts if count.day <= line.day}):
        sentences += [
            f"  The cash was counted on {', '.join(days)}. Say when this cash left or entered the box: --cash-day {code}=DAY",
            "  If that was after a count of the same day, give the next day.",
        ]
    return sentences
