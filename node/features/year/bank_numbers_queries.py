"""Notice a statement that is imported under another bank account's name, by the account number in its file.

The accounts do not store these numbers, so each computer learns them from the files that it has seen recorded.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final, NamedTuple

from msgspec.structs import replace

from node.features.accounts.corrected_entries_queries import list_corrected_entries
from node.features.accounts.schemas import BankAnswer, BankNumberAnswer
from node.features.year.cash_links_queries import sum_moved
from node.formats.file_formats.accounts.bank_file import mark_payments
from node.formats.file_formats.accounts.bank_statement import Statement
from protocol.council.accounting.accounts import PLACE_ACCOUNT, Account
from protocol.council.council import Council

_PUNCTUATION_OR_CURRENCY: Final = re.compile(r"[\W_]|(?<=\d)\W?[A-Z]{3}$")
_BANK_CODE: Final = re.compile(r"^\w{8,11}/(?=\w{5})")
_MIN_LENGTH: Final = 6
"""Shorter numbers are padded with zeros, so that 1001 is not taken for the end of 21001."""
_MAX_LENGTH: Final = 80
_MAX_NUMBERS: Final = 50


class KnownNumber(NamedTuple):
    """The number that a file stated for the bank account `place`.

    entry: the id of an entry from that file. Undoing it, as after a slip, makes the number unknown again.
    """

    place: str
    number: str
    entry: bytes


def check_number(
    council: Council, statement: Statement, place: str, answer: BankAnswer, known: Sequence[KnownNumber]
) -> tuple[BankAnswer, list[KnownNumber]]:
    """Return `answer` with `foreign` set if the file's number speaks against `place`, and the numbers to remember."""
    account = _to_account(place)
    number = statement.account[:_MAX_LENGTH]
    known = [one for one in known if _is_standing(council, one.entry, _to_account(one.place))]
    if not number or answer.unit is None:
        return answer, known
    own = [one for one in known if _to_account(one.place) == account]
    same = [one for one in known if _is_same_number(one.number, number)]
    if set(own) & set(same):
        return answer, known
    # One recorded line proves nothing, since two accounts can be charged the same fee.
    if answer.known > len(answer.lines) and answer.book == answer.balance:
        learned = [KnownNumber(place, number, id) for id in islice(_list_entries(council, statement, account), 1)]
        return answer, [*known, *learned][-_MAX_NUMBERS:]
    if (own or same) and not answer.is_proved:
        return replace(answer, foreign=BankNumberAnswer(number, same[0].place if same else None)), known
    return answer, known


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
