"""Notice a statement that is imported under another bank account's name, by the account number in its file.

The accounts store neither these numbers nor the balances at which files ended, so each computer learns them from the
files that it has seen recorded.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.schemas import BankAnswer, BankNumberAnswer
from folkmoot.features.year.cash_links_queries import sum_moved
from folkmoot.formats.file_formats.accounts.bank_file import mark_payments
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Statement, compute_start
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT, Account
from folkmoot_protocol.council.council import Council

_PUNCTUATION_OR_CURRENCY: Final = re.compile(r"[\W_]|(?<=\d)\W?[A-Z]{3}$")
_BANK_CODE: Final = re.compile(r"^\w{8,11}/(?=\w{5})")
_MIN_LENGTH: Final = 6
"""Shorter numbers are padded with zeros, so that 1001 is not taken for the end of 21001."""
_MAX_LENGTH: Final = 80
_MAX_FILES: Final = 50
"""How many numbers are remembered for each bank account, and how many closing balances."""
SHORT_ID: Final = slice(6)


class KnownNumber(NamedTuple):
    """Either the number or the closing `balance` that a file stated for the bank account `place`.

    entry: the id of an entry from that file. Undoing it, as after a slip, makes the file unknown again.
    start: the balance before the file's first payment, on that payment's day.
    outer: the `SHORT_ID` of each entry for the file's first and last day.
    """

    place: str
    number: str
    entry: bytes
    balance: Balance | None = None
    start: Balance | None = None
    outer: tuple[bytes, ...] = ()


def list_known_files(council: Council, place: str, known: Sequence[KnownNumber]) -> list[KnownNumber]:
    """Return the known files of a bank account that have a balance."""
    return [one for one in _list_standing(council, known) if one.balance and _is_for(one, place)]


def find_start(statement: Statement) -> Balance | None:
    """Return the balance before a file's first payment, on that payment's day. None if the file has no balance."""
    amount = compute_start(statement)
    if amount is None:
        return None
    return Balance(min(payment.day for payment in statement.payments), statement.payments[0].unit, amount)


def has_own_number(council: Council, statement: Statement, place: str, known: Sequence[KnownNumber]) -> bool:
    """Return whether a file has a number by which the bank account `place` is known."""
    return any(_is_for(one, place) and _has_number(statement, one) for one in _list_standing(council, known))


def find_foreign_number(
    council: Council, statement: Statement, place: str, answer: BankAnswer, known: Sequence[KnownNumber]
) -> BankNumberAnswer | None:
    """Return a file's number if it speaks against `place`, and `answer` does not prove that account."""
    if not statement.account or answer.unit is None or has_own_number(council, statement, place, known):
        return None
    if answer.is_proved or _is_recorded(answer):
        return None
    numbered = [one for one in _list_standing(council, known) if one.number]
    owner = next((one.place for one in numbered if _has_number(statement, one)), None)
    if owner is None and not any(_is_for(one, place) for one in numbered):
        return None
    return BankNumberAnswer(statement.account[:_MAX_LENGTH], owner)


def learn_file(
    council: Council, statement: Statement, place: str, answer: BankAnswer, known: Sequence[KnownNumber]
) -> list[KnownNumber]:
    """Return what to remember in place of `known`. That includes this file if `answer` shows it to be recorded."""
    known = _list_standing(council, known)
    is_own = _is_recorded(answer) if answer.balance is None else bool(answer.known)
    if not is_own or answer.foreign or answer.misfit:
        return known
    entries = list(_list_entries(council, statement, _to_account(place)))
    if not entries:
        return known
    _, entry = entries[0]
    number = statement.account[:_MAX_LENGTH]
    numbers = [one for one in known if _is_for(one, place) and one.number]
    if number and number not in {one.number for one in numbers}:
        numbers.append(KnownNumber(place, number, entry))
    files = {one.balance: one for one in list_known_files(council, place, known)}
    if answer.day and answer.unit and answer.balance is not None:
        balance = Balance(answer.day, answer.unit, answer.balance)
        outer_days = (min(payment.day for payment in statement.payments), balance.day)
        outer = tuple(id[SHORT_ID] for day, id in entries if day in outer_days)
        files[balance] = KnownNumber(place, "", entry, balance, find_start(statement), outer)
    others = [one for one in known if not _is_for(one, place)]
    return [*others, *numbers[-_MAX_FILES:], *[*files.values()][-_MAX_FILES:]]


def _is_recorded(answer: BankAnswer) -> bool:
    # One recorded line proves nothing, since two accounts can be charged the same fee.
    return answer.known > len(answer.lines) and answer.book == answer.balance


def _list_standing(council: Council, known: Sequence[KnownNumber]) -> list[KnownNumber]:
    return [one for one in known if _is_standing(council, one.entry, _to_account(one.place))]


def _is_for(known: KnownNumber, place: str) -> bool:
    return _to_account(known.place) == _to_account(place)


def _has_number(statement: Statement, known: KnownNumber) -> bool:
    number = statement.account[:_MAX_LENGTH]
    return bool(number and known.number) and _is_same_number(known.number, number)


def _to_account(place: str) -> Account:
    return Account.of(PLACE_ACCOUNT, place.encode())


def _is_standing(council: Council, id: bytes, account: Account) -> bool:
    entry = council.book.entry(id)
    return entry is not None and bool(sum_moved(entry.body, account)) and id not in list_corrected_entries(council)


def _list_entries(council: Council, statement: Statement, account: Account) -> Iterator[tuple[str, bytes]]:
    """Yield the day of each line of a file that is recorded in an account, with the id of its entry."""
    imported = council.book.marks()
    for payment, mark in mark_payments(statement.payments, imported):
        yield from ((payment.day, id) for id in sorted(imported.get(mark, ())) if _is_standing(council, id, account))


def _is_same_number(one: str, other: str) -> bool:
    """Compare account numbers across formats: MT940 can add the bank's code or a currency, and an IBAN has a prefix."""
    return _ends_with(one, other) or _ends_with(other, one)


def _ends_with(whole: str, part: str) -> bool:
    whole, part = (_PUNCTUATION_OR_CURRENCY.sub("", _BANK_CODE.sub("", text.upper())) for text in (whole, part))
    return whole.zfill(_MIN_LENGTH).endswith(part.zfill(_MIN_LENGTH))
