"""Get a treasurer's answers for `moot year bank`: which account a file is from, and whether a line is recorded."""

from collections.abc import Mapping, Sequence
from typing import Final

import click
from msgspec.structs import replace

from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.prompts import ask
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import UnclearAmount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.opening_balances import parse_balance
from folkmoot.features.accounts.schemas import BankAnswer, BankLineAnswer
from folkmoot.features.year import bank_messages as words
from folkmoot.features.year.payer_command import LATER, PayerAccounts, find_dated_choice

SAME: Final = "same"
ANOTHER: Final = "another"
CASH: Final = "cash"
_SHORT_MARK: Final = slice(8)


def check_place(statement: BankAnswer, place: str, *, is_named: bool, write: bool, is_script: bool) -> None:
    """Warn if a file starts a further bank account, or seems another's. Raise `Refused` if that looks like a slip.

    is_named: whether the user gave `--place`.
    """
    warnings = [clean_text(sentence) for sentence in words.describe_place(statement, terminal_language())]
    if not warnings:
        return
    if statement.foreign is not None or statement.misfit:
        warnings.append(
            f"Name the file's account with --place. If it really is '{clean_text(place)}', add --new-number."
        )
        if write:
            raise Refused("bank-place", " ".join(["Nothing was recorded.", *warnings]))
    # A script repeats names that someone chose, such as `fund A` and `fund B`, so a similar name is no slip there.
    is_suspect = statement.resembles is not None and not (is_script and statement.name_only)
    if write and (not is_named or (statement.others and is_suspect)):
        advice = "Name the file's account with --place. If it really is a new account, add --new-place."
        raise Refused("bank-place", " ".join([*warnings, advice]))
    confirm(warnings, "Is this the right account?" if write and not is_script else None)


def ask_closing_balance(statement: BankAnswer) -> int | None:
    """Ask for the balance that a file lacks, so that its account can be checked. Return None if it is skipped."""

    def parse(typed: str) -> int | None:
        if not typed.strip():
            return None
        parsed = parse_balance(typed, statement.unit or "")
        if isinstance(parsed, UnclearAmount):
            raise click.UsageError(clean_text(describe_amount_error(parsed, terminal_language())))
        return parsed

    print_notes("This file has no balance, so it is not known whether it is from this account.")
    question = "What was the bank's balance after the last payment in this file? Press Enter to skip"
    amount: int | None = ask(question, "", show_default=False, value_proc=parse)
    return amount


def check_default_place(statement: BankAnswer, place: str, *, can_ask: bool, is_unattended: bool) -> None:
    """Say which of several bank accounts a file goes to without `--place`. Raise `Refused` if the user rejects it.

    is_unattended: whether a script records the file. That is refused unless the bank's balance proves the account.
    """
    if not statement.banks:
        return
    names = clean_text(", ".join(statement.banks))
    if is_unattended and not statement.is_proved:
        raise Refused("bank-place", f"We have several bank accounts: {names}. Name the file's account with --place.")
    confirm(
        [f"We have several bank accounts: {names}. Without --place, this file goes to '{place}'."],
        f"Is this the account '{place}'?" if can_ask else None,
        refusal="Nothing was recorded. Name the file's account with --place.",
    )


def parse_answers(lines: Sequence[BankLineAnswer], typed: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Map the marks of lines to `SAME` or `ANOTHER`.

    lines: those about which there may be a question.
    typed: `SAME` and `ANOTHER` -> the values of the option with that name.
    """
    answers = dict[str, str]()
    for answer, starts in typed.items():
        for start in starts:
            marks = [line.mark for line in lines if start and line.mark.startswith(start.lower())]
            if len(marks) != 1:
                raise Refused(
                    "bank-line",
                    f"'{clean_text(start)}' does not name one open question. To list them, leave out --same, --another and --write.",
                )
            if answers.setdefault(marks[0], answer) != answer:
                raise click.UsageError("Use either --same or --another for a line.")
    return answers


def collect_answers(
    lines: Sequence[BankLineAnswer], given: Mapping[str, str], accounts: PayerAccounts, *, can_ask: bool
) -> dict[str, str]:
    """Map the mark of each doubtful line to `SAME`, `ANOTHER`, `LATER`, or `CASH` for a deposit or a withdrawal.

    given: the result of `parse_answers`.
    accounts: the values of `--is`. A category is no answer, except for `later` with a date.
    """
    answers = dict[str, str]()
    for line in lines:
        if line.doubt is None:
            continue
        answers[line.mark] = given.get(line.mark) or _find_answer(line, accounts, can_ask=can_ask)
        if given.get(line.mark) == SAME and line.doubt.waits:
            print_notes([format_line(line), *_describe_doubt(line)])  # The option names only the line.
    return answers


def drop_cash_doubt(line: BankLineAnswer, answer: str | None) -> BankLineAnswer:
    """Return a deposit or a withdrawal without the question whether it is an equal cash payment. It never is."""
    if line.doubt is not None and line.doubt.reason != "cash":
        return line
    if answer == SAME and line.typed is None:
        raise Refused(
            "bank-line",
            f"Cash that is taken to or from the bank is never the same payment. For line {format_code(line)}, leave out --same, or its category.",
        )
    return replace(line, like=None, doubt=None)


def _find_answer(line: BankLineAnswer, accounts: PayerAccounts, *, can_ask: bool) -> str:
    assert line.doubt is not None
    if not can_ask or find_dated_choice(line, accounts) == []:
        return LATER
    print_notes([format_line(line), *_describe_doubt(line)])
    choices = [SAME, ANOTHER, LATER]
    if line.doubt.reason == "cash":
        print_notes(f"  If you took this money to or from the bank as cash, answer {CASH}.")
        choices.insert(0, CASH)
    kind = click.Choice(choices, case_sensitive=False)
    return str(ask("Same payment, another one, or later?", type=kind, default=LATER))


def format_code(line: BankLineAnswer) -> str:
    """Return the code by which options name a line."""
    return line.mark[_SHORT_MARK]


def format_line(line: BankLineAnswer) -> str:
    """Return a payment's day, amount, payer and code."""
    amount = terminal_language().money(line.amount, line.unit)
    return clean_text(f"{line.day}  {amount}  {line.who[:40]} (line {format_code(line)})")


def _describe_doubt(line: BankLineAnswer) -> list[str]:
    if line.doubt is None:
        return []
    return [f"  {clean_text(words.describe_doubt(line.doubt, line.unit, terminal_language(), str))}"]


def describe_question(line: BankLineAnswer) -> list[str]:
    """Name the entry that a doubtful line may repeat, and the options that answer the question."""
    code = format_code(line)
    sentences = _describe_doubt(line)
    if line.doubt is not None and line.doubt.reason == "cash":
        sentences.append("  Cash that you took to or from the bank is never the same payment. Give it place:till.")
    return [*sentences, f"  If it is the same payment, add --same {code}. If not, add --another {code}."]
