"""Faults that are planted in the real code, to show that the laws find them. Each lasts for a `with` block."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from unittest.mock import patch

from msgspec.structs import replace

from folkmoot.features.money import command as money_command
from folkmoot.features.year import (
    bank_command,
    bank_doubts_queries,
    bank_messages,
    bank_plan_command,
    bank_queries,
    cash_day_command,
    last_days_queries,
    queries,
    routes,
)
from folkmoot.features.year.bank_book_queries import BankBook
from folkmoot_protocol.council.accounting.permissions import AccountingRights
from folkmoot_protocol.council.accounting.repeated_entries import RepeatedEntries
from folkmoot_protocol.council.accounting.twin_entries import TwinEntries


def overlook_cash_entries() -> AbstractContextManager:
    return patch.object(bank_doubts_queries, "_find_cash_entries", lambda *_: {})


def leave_transfers_in_the_cash_box() -> AbstractContextManager:
    """The fund's total stays right."""
    return patch.object(bank_command, "_sign_same_payment", lambda *_, **__: None)


def confuse_two_households() -> AbstractContextManager:
    """The cash box and both bank accounts stay right."""
    split = bank_plan_command.split_bank_line

    def split_wrongly(*args, **options):
        return [share._replace(name=share.name.replace("03", "01")) for share in split(*args, **options)]

    return patch.object(bank_plan_command, "split_bank_line", split_wrongly)


def keep_stderr_empty() -> AbstractContextManager:
    return patch.object(bank_command, "print_notes", lambda *_: None)


def keep_the_later_opening_balance() -> AbstractContextManager:
    sign = bank_command._sign_opening_balance

    def sign_another(signer, place, statement, amount):
        sign(signer, place, replace(statement, opening=None), amount)

    return patch.object(bank_command, "_sign_opening_balance", sign_another)


def count_open_lines_as_recorded() -> AbstractContextManager:
    describe = bank_messages.describe_balances

    def describe_without_lines(answer, *args):
        return describe(replace(answer, lines=[]), *args)

    return patch.object(bank_messages, "describe_balances", describe_without_lines)


def forget_payers() -> AbstractContextManager:
    return patch.object(BankBook, "guess_payers", lambda *_: {})


def take_the_banks_day_for_the_cash() -> AbstractContextManager:
    find = cash_day_command.find_cash_side
    return patch.object(cash_day_command, "find_cash_side", lambda line, _: find(line, line.day))


def forget_second_entries() -> AbstractContextManager:
    return patch.object(bank_command, "_sign_second_entries", lambda *_: None)


def report_transfers() -> AbstractContextManager:
    """Every balance stays right."""
    split = bank_plan_command.split_bank_line

    def split_wrongly(*args, **options):
        shares = split(*args, **options)
        return [share._replace(sort="ours", name="") if share.name == "moving" else share for share in shares]

    return patch.object(bank_plan_command, "split_bank_line", split_wrongly)


def skip_the_first_day_of_a_period() -> AbstractContextManager:
    compute = queries._compute_sums

    def compute_later(council, items, unit, since, *rest):
        return compute(council, items, unit, since and f"{since} noon", *rest)

    return patch.object(queries, "_compute_sums", compute_later)


def ignore_the_last_day() -> AbstractContextManager:
    return patch.object(last_days_queries, "find_last_day", lambda *_: None)


@contextmanager
def lose_the_opening_cash() -> Iterator[None]:
    """Every balance stays right, and the year can close with a negative cash box."""
    with patch.object(routes, "list_missing_openings", lambda *_: []), patch.object(queries, "_check_cash"):
        yield


def ask_nothing_about_counts() -> AbstractContextManager:
    return patch.object(routes, "find_count_question", lambda *_, **__: None)


def let_silence_confirm_repeats() -> AbstractContextManager:
    return patch.object(RepeatedEntries, "find_prevailing", lambda *_: None)


def ask_nothing_about_repeats() -> AbstractContextManager:
    return patch.object(money_command, "confirm_repeats", lambda *_: None)


def let_every_balance_fit() -> AbstractContextManager:
    """The check of account numbers stays."""
    return patch.object(bank_queries, "has_statements", lambda _: False)


def overlook_twins() -> AbstractContextManager:
    return patch.object(AccountingRights, "can_have_twins", lambda *_: False)


def overlook_renamed_references() -> AbstractContextManager:
    """Only an entry that belongs to another lost entry counts twice."""
    return patch.object(TwinEntries, "_name_target", lambda _, on: on)
