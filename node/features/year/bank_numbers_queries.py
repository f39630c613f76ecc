"""Notice a statement that is imported under another bank account's name, by the account number in its file.

The accounts store neither these numbers nor the balances at which files ended, so each computer learns them from the
files that it has seen recorded.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from node.features.accounts.corrected_entries_queries import list_corrected_entries
from node.features.accounts.schemas import BankAnswer, BankNumberAnswer
from node.features.year.cash_links_queries import sum_moved
from node.formats.file_formats.accounts.bank_file import mark_payments
from node.formats.file_formats.accounts.bank_statement import Balance, Statement
from protocol.council.accounting.accounts import PLACE_ACCOUNT, Account
from protocol.council.council import Council

_PUNCTUATION_OR_CURRENCY: Final = re.compile(r"[\W_]|(?<=\d)\W?[A-Z]{3}$")
_BANK_CODE: Final = re.compile(r"^\w{8,11}/(?=\w{5})")
_MIN_LENGTH: Final = 6
"""Shorter numbers are padded with zeros, so that 1001 is not taken for the end of 21001."""
_MAX_LENGTH: Final = 80
_MAX_FILES: Final = 50
"""The number of files that are remembered for each bank account."""


class KnownNumber(NamedTuple):
    """The number and the closing balance that a file stated for the bank account `place`. It may lack either.

    entry: the id of an entry from that file. Undoing it, as after a slip, makes the file unknown again.
    """

    place: str
    number: str
    entry: bytes
    balance: Balance | None = None


def list_closings(council: Council, place: str, known: Sequence[KnownNumber]) -> list[Balance]:
    """Return the balances at which the known files of a bank account ended."""
    return [one.balance for one in _list_standing(council, known) if one.balance and _is_for(one, place)]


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
    number = statement.account[:_MAX_LENGTH]
    own = [one for one in known if _is_for(one, place)]
    balance = None
    if answer.day and answer.unit and answer.balance is not None:
        balance = Balance(answer.day, answer.unit, answer.balance)
    if (number, balance) in [("", None), *((one.number, one.balance) for one in own)]:
        return known
    if entry := next(_list_entries(council, statement, _to_account(place)), None):
        own.append(KnownNumber(place, number, entry, balance))
    return [*(one for one in known if not _is_for(one, place)), *own[-_MAX_FILES:]]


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


def _list_entries(council: Council, statement: Statement, account: Account) -> Iterator[bytes]:
    """Return the ids of the entries that record a file's lines in an account."""
    imported = council.book.marks()
    ids = (id for _, mark in mark_payments(statement.payments, imported) for id in sorted(imported.get(mark, ())))
    return (id for id in ids if _is_standing(council, id, account))


def _is_same_number(one: str, other: str) -> bool:
    """Compare account numbers across formats: MT940 can add the bank's code or a currency, and an IBAN has a prefix."""
    return _ends_with(one, other) or _ends_with(other, one)


def _ends_with(whole: str, part: str) -> bool:
    whole, part = (_PUNCTUATION_OR_CURRENCY.sub("", _BANK_CODE.sub("", text.upper())) for text in (whole, part))
    return whole.zfill(_MIN_LENGTH).endswith(part.zfill(_MIN_LENGTH))
