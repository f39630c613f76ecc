"""Match the payments in a bank statement with the council's accounting entries and accounts.

A payment goes to the account that the user last chose for the same counterparty. An account whose name occurs in the
payment's text is generally only a guess, which the user has to confirm.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from types import MappingProxyType
from typing import Final, NamedTuple

from node.formats.file_formats.accounts.bank_headings import INCOMING_WORDS, OUTGOING_WORDS
from node.formats.file_formats.accounts.bank_statement import Payment
from node.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

_MAX_DAYS_APART: Final = 10
"""The greatest difference, in days, between the date of an entry that was written by hand and the bank's date."""
_HOME_WORDS: Final = parse_phrases("""
    flat | apartment | apt | unit | home | household | house | plot | wohnung | whg | we | haus | haushalt | parzelle | top | appartement |
    appt | logement | lot | maison | piso | vivienda | puerta | apto | casa | daire | hane | interno | woning | mieszkanie | شقة | الشقة | منزل
""")
"""Words that show that the word after them is the name of a household."""
_NUMBER_WORDS: Final = parse_phrases("no | nr | n | num | number | nummer | numéro | رقم")


class CounterAccount(NamedTuple):
    """The account in the council's bookkeeping, such as a household's, to which a bank payment is booked.

    sort, name: the account's type, and its name in signed accounting entries.
    heading: the category of income or expenses under which the payment is recorded.
    """

    sort: str
    name: bytes
    heading: str | None = None


class BankEntry(NamedTuple):
    """An existing accounting entry for the bank account, to be compared with the payments in a bank statement.

    entry: its id.
    amount: positive for incoming money, negative for outgoing.
    who: the counterparty, as spelled in the statement from which the entry was imported; empty if it was entered by
        hand. Other file formats may spell it differently.
    """

    entry: str
    day: str
    unit: str
    amount: int
    who: str = ""


@dataclass(frozen=True, slots=True)
class MatchedPayment:
    """A new payment from a bank statement, with the accounting entry or the account that it was matched to.

    If both `entry` and `side` are None, the user has to choose an account.

    mark: a hash that identifies the payment.
    entry: the id of an accounting entry that already records the payment.
    side: the council's account to book it to, such as a household's.
    guess: a likely account, for the user to confirm.
    """

    payment: Payment
    mark: bytes
    entry: str | None = None
    side: CounterAccount | None = None
    guess: CounterAccount | None = None


def match_payments(
    lines: Iterable[tuple[Payment, bytes]],
    payers: Mapping[str, CounterAccount],
    accounts: Mapping[str, CounterAccount],
    bank_entries: Sequence[BankEntry],
    sums: Mapping[bytes, int] = MappingProxyType({}),
    due: Mapping[str, int] = MappingProxyType({}),
) -> list[MatchedPayment]:
    """Match each bank payment with the accounting entry that already records it, or with an account to book it to.

    The keys of `payers`, `accounts` and `due` are as `normalize_words` returns them.

    lines: the payments, each with the hash that identifies it.
    payers: the counterparty as the bank wrote it -> the account that was chosen the last time.
    accounts: a name that people write on their payments, such as `flat 07` -> its account.
    bank_entries: the existing entries about the bank account.
    sums: hash of a payment -> the total that the bank booked for it and others.
    due: a name in `accounts` -> its monthly contribution. A payment that clearly names a household and has exactly this
        amount counts as that household's.
    """
    lines = list(lines)
    entry_ids = _match_entries([payment for payment, _ in lines], bank_entries)
    entry_ids |= _match_sums(lines, [entry for entry in bank_entries if entry.entry not in entry_ids.values()], sums)
    matches = []
    for index, (payment, mark) in enumerate(lines):
        if index in entry_ids:
            matches.append(MatchedPayment(payment, mark, entry=entry_ids[index]))
            continue
        counterparty = normalize_words(payment.who)
        # Some banks write `CREDIT` in place of the counterparty, no matter who paid.
        chosen = payers.get(counterparty) if counterparty not in INCOMING_WORDS | OUTGOING_WORDS else None
        name, named = _find_named_account(payment, accounts)
        # The earlier choice outweighs a word in the text, unless the payer may be paying for another household.
        has_conflict = (
            chosen is not None and named is not None and named.sort == chosen.sort and named.name != chosen.name
        )
        if named is not None and payment.amount > 0 and due.get(name) == payment.amount and _is_clear(name, payment):
            chosen = named
            has_conflict = False
        is_sure = chosen is not None and not has_conflict
        matches.append(
            MatchedPayment(payment, mark, side=chosen if is_sure else None, guess=None if is_sure else named or chosen)
        )
    return matches


def _match_sums(
    lines: Sequence[tuple[Payment, bytes]], bank_entries: Sequence[BankEntry], sums: Mapping[bytes, int]
) -> dict[int, str]:
    """Match bank payments with accounting entries that record them as part of a total, or split into parts.

    Banks offer a statement with totals and a file with the single payments, and either may have been imported before.
    Return payment index -> entry id.

    lines: the payments, each with its hash.
    sums: hash of a payment -> the total that the bank booked for it and others.
    """
    entry_ids = dict[int, str]()
    for index, (payment, mark) in enumerate(lines if bank_entries else ()):
        same_day = [
            entry for entry in bank_entries if entry.who and (entry.day, entry.unit) == (payment.day, payment.unit)
        ]
        total_entry = next((entry for entry in same_day if entry.amount == sums.get(mark)), None)
        parts = [entry for entry in same_day if (entry.amount > 0) == (payment.amount > 0)]
        if total_entry is not None:
            entry_ids[index] = total_entry.entry
        elif len(parts) > 1 and sum(entry.amount for entry in parts) == payment.amount:
            entry_ids[index] = parts[0].entry
    return entry_ids


def _match_entries(payments: Sequence[Payment], bank_entries: Sequence[BankEntry]) -> dict[int, str]:
    """Match payments with the accounting entries that already record them, and return payment index -> entry id.

    The most similar pairs are matched first, so that of two similar payments the right one counts as new.
    """
    pairs: list[tuple[tuple[bool, int], int, str, str]] = []
    for index, payment in enumerate(payments):
        for entry in bank_entries:
            if payment.unit != entry.unit or payment.amount != entry.amount:
                continue
            is_same_day = payment.day == entry.day
            if is_same_day or (not entry.who and _count_days_between(payment.day, entry.day) <= _MAX_DAYS_APART):
                pairs.append((_measure_difference(payment, entry), index, entry.day, entry.entry))
    entry_ids = dict[int, str]()
    used = set[str]()
    for _, index, _, entry_id in sorted(pairs):
        if index not in entry_ids and entry_id not in used:
            entry_ids[index] = entry_id
            used.add(entry_id)
    return entry_ids


def _measure_difference(payment: Payment, entry: BankEntry) -> tuple[bool, int]:
    """Return a sort key for how badly a bank payment matches an existing accounting entry of the same amount.

    The key is `(whether the counterparties' names differ, days apart)`.
    """
    payment_words, entry_words = (
        set(normalize_words(text).split()) for text in (f"{payment.who} {payment.text}", entry.who)
    )
    return bool(entry.who) and payment_words.isdisjoint(entry_words), _count_days_between(payment.day, entry.day)


def _find_named_account(payment: Payment, accounts: Mapping[str, CounterAccount]) -> tuple[str, CounterAccount | None]:
    """Return `(name, account)` for the council's account whose name occurs in a payment's text or counterparty.

    Only whole words match, and a longer name wins: `flat 1 left` over `flat 1`. Return `("", None)` unless exactly one
    account matches.
    """
    words = f" {normalize_words(payment.text)} {normalize_words(payment.who)} "
    named = [name for name in accounts if name and f" {name} " in words]
    longest = [name for name in named if not any(name != other and f" {name} " in f" {other} " for other in named)]
    return (longest[0], accounts[longest[0]]) if len(longest) == 1 else ("", None)


def _is_clear(name: str, payment: Payment) -> bool:
    """Return whether a household's name that occurs in a payment cannot be there by chance, as in `for 6 days`.

    A number or a single word has to be the whole text, or to follow a word such as `flat`. A word can also be part of
    the counterparty.

    name: as `normalize_words` returns it.
    """
    parts = name.split()
    text = normalize_words(payment.text)
    has_word = any(sum(map(str.isalpha, part)) > 1 for part in parts)
    if name == text or (has_word and (len(parts) > 1 or name in normalize_words(payment.who).split())):
        return True
    words = " ".join(word for word in f"{text} {normalize_words(payment.who)}".split() if word not in _NUMBER_WORDS)
    return any(f" {home} {name} " in f" {words} " for home in _HOME_WORDS)


def _count_days_between(first: str, second: str) -> int:
    return abs((date.fromisoformat(first) - date.fromisoformat(second)).days)
