"""Get a treasurer's answers for `moot year bank`: which account a file is from, and whether a line is recorded."""

from collections.abc import Mapping, Sequence
from typing import Final

import click

from node.cli.terminal.confirmation import confirm
from node.cli.terminal.formatting import clean_text, print_notes
from node.cli.terminal.prompts import ask
from node.cli.terminal.reader_language import terminal_language
from node.errors import Refused
from node.features.accounts.schemas import BankAnswer, BankLineAnswer
from node.features.year import bank_messages as words
from node.features.year.payer_command import CASH_BOX, LATER, PayerAccounts, find_dated_choice

SAME: Final = "same"
ANOTHER: Final = "another"
_SHORT_MARK: Final = slice(8)


def check_place(statement: BankAnswer, *, is_named: bool, write: bool, is_script: bool) -> None:
    """Warn if a file starts a further bank account, or seems another's. Raise `Refused` if that looks like a slip.

    is_named: whether the user gave `--place`.
    """
    warnings = [clean_text(sentence) for sentence in words.describe_place(statement, terminal_language())]
    if not warnings:
        return
    if write and statement.foreign is not None:
        advice = "Name the file's account with --place. If this account really has that number, add --new-number."
        raise Refused("bank-place", " ".join([*warnings, advice]))
    # A script repeats names that someone chose, such as `fund A` and `fund B`, so a similar name is no slip there.
    is_suspect = statement.resembles is not None and not (is_script and statement.name_only)
    if write and (not is_named or (statement.others and is_suspect)):
        advice = "Name the file's account with --place. If it really is a new account, add --new-place."
        raise Refused("bank-place", " ".join([*warnings, advice]))
    confirm(warnings, "Is this the right account?" if write and not is_script else None)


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


def collect_answers(
    lines: Sequence[BankLineAnswer], typed: Mapping[str, Sequence[str]], accounts: PayerAccounts, *, can_ask: bool
) -> dict[str, str]:
    """Map the mark of each doubtful line to `SAME`, `ANOTHER` or `LATER`.

    typed: `SAME` and `ANOTHER` -> the values of the option with that name.
    accounts: the values of `--is`. A category is no answer, except for `later` and the cash box with a date.
    """
    doubtful = [line for line in lines if line.like is not None]
    answers = dict[str, str]()
    for answer, starts in typed.items():
        for start in starts:
            marks = [line.mark for line in doubtful if start and line.mark.startswith(start.lower())]
            if len(marks) != 1:
                raise Refused(
                    "bank-line",
                    f"'{clean_text(start)}' does not name one open question. To list them, leave out --same, --another and --write.",
                )
            if answers.setdefault(marks[0], answer) != answer:
                raise click.UsageError("Use either --same or --another for a line.")
    for line in doubtful:
        if line.mark not in answers:
            answers[line.mark] = _find_answer(line, accounts, can_ask=can_ask)
        elif answers[line.mark] == SAME and line.doubt is not None and line.doubt.waits:
            print_notes([format_line(line), *_describe_doubt(line)])  # The option names only the line.
    return answers


def _find_answer(line: BankLineAnswer, accounts: PayerAccounts, *, can_ask: bool) -> str:
    assert line.doubt is not None
    chosen = find_dated_choice(line, accounts)
    if chosen == [CASH_BOX] and line.doubt.reason == "cash":
        if not line.doubt.waits and line.doubt.counted == line.counted:
            return SAME
        # This may be cash that was taken to the bank, which confirms no entry and explains no earlier count.
        chosen = None
    if chosen is not None and not chosen:
        return LATER
    if can_ask:
        print_notes([format_line(line), *_describe_doubt(line)])
        choices = click.Choice([SAME, ANOTHER, LATER], case_sensitive=False)
        return str(ask("Same payment, another one, or later?", type=choices, default=LATER))
    return LATER


def format_line(line: BankLineAnswer) -> str:
    """Return a payment's day, amount and payer, with the code that `--same` and `--another` take."""
    amount = terminal_language().money(line.amount, line.unit)
    return clean_text(f"{line.day}  {amount}  {line.who[:40]} (line {line.mark[_SHORT_MARK]})")


def _describe_doubt(line: BankLineAnswer) -> list[str]:
    if line.doubt is None:
        return []
    return [f"  {clean_text(words.describe_doubt(line.doubt, line.unit, terminal_language(), str))}"]


def describe_question(line: BankLineAnswer) -> list[str]:
    """Name the entry that a doubtful line may repeat, and the options that answer the question."""
    code = line.mark[_SHORT_MARK]
    return [*_describe_doubt(line), f"  If it is the same payment, add --same {code}. If not, add --another {code}."]
