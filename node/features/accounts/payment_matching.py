"""Match the payments in a bank statement with the council's accounting entries and accounts.

A payment goes to the account that the user last chose for the same counterparty. An account whose name occurs in the
payment's text is generally only a guess, which the user has to confirm.
"""

from collections import defaultdict
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import accumulate
from types import MappingProxyType
from typing import Final, NamedTuple

from node.formats.file_formats.accounts.bank_headings import INCOMING_WORDS, OUTGOING_WORDS
from node.formats.file_formats.accounts.bank_statement import Payment
from node.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

_MAX_DAYS_APART: Final = 10
"""The greatest difference, in days, between the date of an entry that was written by hand and the bank's date."""
_BY_HAND: Final = "(by hand)"
_IMPORTED: Final = "(imported)"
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
    used = set(entry_ids.values())
    entry_ids |= _match_sums(lines, [entry for entry in bank_entries if entry.entry not in used], sums)
    name_starts = {start for name in accounts for start in accumulate(name.split(), "{} {}".format)}
    matches = []
    for index, (payment, mark) in enumerate(lines):
        if index in entry_ids:
            matches.append(MatchedPayment(payment, mark, entry=entry_ids[index]))
            continue
        counterparty = normalize_words(payment.who)
        # Some banks write `CREDIT` in place of the counterparty, no matter who paid.
        chosen = payers.get(counterparty) if counterparty not in INCOMING_WORDS | OUTGOING_WORDS else None
        name, named = _find_named_account(payment, accounts, name_starts)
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
    by_amount = dict[tuple[str, str, int | None], str]()
    by_direction = defaultdict[tuple[str, str, bool], list[BankEntry]](list)
    for entry in bank_entries:
        if entry.who:
            by_amount.setdefault((entry.day, entry.unit, entry.amount), entry.entry)
            by_direction[entry.day, entry.unit, entry.amount > 0].append(entry)
    by_total = {
        (day, unit, sum(part.amount for part in parts)): parts[0].entry
        for (day, unit, _), parts in by_direction.items()
        if len(parts) > 1
    }
    entry_ids = dict[int, str]()
    for index, (payment, mark) in enumerate(lines):
        total_entry = by_amount.get((payment.day, payment.unit, sums.get(mark)))
        if entry_id := total_entry or by_total.get((payment.day, payment.unit, payment.amount)):
            entry_ids[index] = entry_id
    return entry_ids


def _match_entries(payments: Sequence[Payment], bank_entries: Sequence[BankEntry]) -> dict[int, str]:
    """Match payments with the accounting entries that already record them, and return payment index -> entry id.

    The most similar pairs are matched first, so that of two similar payments the right one counts as new. Those are
    entries of the same day that share a word with the payment, and those written by hand, the nearest first. Other
    imported entries of the same day come last.
    """
    unused = _UnusedEntries(bank_entries)
    amounts = {entry.amount for entry in bank_entries}
    left = {index: payment for index, payment in enumerate(payments) if payment.amount in amounts}
    entry_ids = dict[int, str]()
    for distance in range(_MAX_DAYS_APART + 1):
        for index, payment in list(left.items()):
            words = [] if distance else normalize_words(f"{payment.who} {payment.text}").split()
            if entry_id := unused.take(payment, distance, [_BY_HAND, *words]):
                entry_ids[index] = entry_id
                del left[index]
    for index, payment in left.items():
        if entry_id := unused.take(payment, 0, [_IMPORTED]):
            entry_ids[index] = entry_id
    return entry_ids


class _UnusedEntries:
    """The entries that no payment has matched yet, indexed so that many similar ones do not slow down a search."""

    def __init__(self, entries: Iterable[BankEntry]) -> None:
        self._used = set[str]()
        self._stacks = defaultdict[tuple[str, int, int, str], list[str]](list)
        for entry in sorted(entries, reverse=True):
            day = date.fromisoformat(entry.day).toordinal()
            labels = {_IMPORTED, *normalize_words(entry.who).split()} if entry.who else {_BY_HAND}
            for label in labels:
                self._stacks[entry.unit, entry.amount, day, label].append(entry.entry)

    def take(self, payment: Payment, distance: int, labels: Sequence[str]) -> str | None:
        """Use up an entry with the payment's amount that is `distance` days before or else after it. Return its id.

        labels: the entry needs one of them: `_BY_HAND`, `_IMPORTED`, or a word of its counterparty.
        """
        paid = date.fromisoformat(payment.day).toordinal()
        for day in sorted({paid - distance, paid + distance}):
            found = list[str]()
            for label in labels:
                stack = self._stacks.get((payment.unit, payment.amount, day, label), [])
                while stack and stack[-1] in self._used:
                    stack.pop()
                found += stack[-1:]
            if found:
                self._used.add(min(found))
                return min(found)
        return None


def _find_named_account(
    payment: Payment, accounts: Mapping[str, CounterAccount], name_starts: Container[str]
) -> tuple[str, CounterAccount | None]:
    """Return `(name, account)` for the council's account whose name occurs in a payment's text or counterparty.

    Only whole words match, and a longer name wins: `flat 1 left` over `flat 1`. Return `("", None)` unless exactly one
    account matches.

    name_starts: the first word of each name, its first two words, and so on.
    """
    phrases = list[str]()
    found = set[str]()
    for word in f"{normalize_words(payment.text)} {normalize_words(payment.who)}".split():
        extended = [word, *(f"{phrase} {word}" for phrase in phrases)]
        phrases = [phrase for phrase in extended if phrase in name_starts]
        found.update(phrases)
    named = [name for name in found if name in accounts]
    longest = max(named, key=len, default="")
    if named and all(f" {name} " in f" {longest} " for name in named):
        return longest, accounts[longest]
    return "", None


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
