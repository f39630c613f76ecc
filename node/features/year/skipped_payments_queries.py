"""Find payments that only seem to be recorded, because another one looks the same."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from hashlib import sha256

from node.features.accounts.payment_matching import BankEntry, MatchedPayment
from node.formats.file_formats.accounts.bank_statement import Balance, Payment
from node.formats.file_formats.spreadsheets.word_matching import normalize_words
from protocol.codec import encode
from protocol.council.accounting.accounts import Account
from protocol.council.accounting.book import Book
from protocol.ids import parse_operation_id

Line = tuple[Payment, bytes]
"""A payment with the hash that identifies it."""


def list_recorded_elsewhere(
    book: Book,
    place: Account,
    lines: Iterable[Line],
    recorded: Mapping[bytes, Sequence[str]],
    undone: Collection[bytes],
) -> Iterator[Line]:
    """Yield the lines that are recorded only for other bank accounts, each with a hash that includes this account.

    recorded: the hash of each line -> the ids of its entries.
    undone: the ids of corrected entries.
    """
    imported = book.marks()
    ids = {id for entries in recorded.values() for id in entries}
    own_ids = {id for id in ids if _has_account(book, id, place)}
    for payment, mark in lines:
        if recorded[mark] and own_ids.isdisjoint(recorded[mark]):
            # Entries store this hash, so it must never change.
            own_mark = sha256(encode(["folkmoot bank line of", place.name, mark])).digest()
            if all(id in undone for id in imported.get(own_mark, ())):
                yield payment, own_mark


def _has_account(book: Book, id: str, account: Account) -> bool:
    entry = book.entry(parse_operation_id(id))
    return entry is not None and any(Account.of(kind, name) == account for kind, name, _ in entry.body.lines)


def list_other_payers(matches: Iterable[MatchedPayment], entries: Iterable[BankEntry], day: str) -> Iterator[Line]:
    """Yield the payments of a day that were matched with an imported entry of the same amount, but another name."""
    by_id = {entry.entry: entry for entry in entries}
    for match in matches:
        payment = match.payment
        entry = by_id.get(match.entry or "")
        if entry is not None and payment.who and (payment.day, payment.amount) == (day, entry.amount):
            words = set(normalize_words(entry.who).split())
            if words and words.isdisjoint(normalize_words(f"{payment.who} {payment.text}").split()):
                yield payment, match.mark


def select_missing(doubtful: Iterable[Line], balance: Balance, in_book: int) -> list[Line]:
    """Return the latest doubtful lines if the accounts lack exactly their sum, otherwise none.

    Only the bank's balance tells them from an earlier file in another format, or under a wrong account's name. Older
    ones may be part of the opening balance, or have been recorded by hand.
    """
    missing = balance.amount - in_book
    selected = list[Line]()
    for payment, mark in sorted(doubtful, reverse=True):
        if missing and payment.unit == balance.unit and payment.day <= balance.day:
            selected.append((payment, mark))
            missing -= payment.amount
    return [] if missing else selected[::-1]
