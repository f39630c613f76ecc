"""Match the payments in a bank statement with the council's accounting entries and accounts.

A payment goes to the account that the user last chose for the same counterparty. An account whose name occurs in the
payment's text is generally only a guess, which the user has to confirm.
"""

from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import accumulate
from types import MappingProxyType
from typing import Final, Literal, NamedTuple

from folkmoot.features.accounts.pairing import pair_off
from folkmoot.formats.file_formats.accounts.bank_headings import INCOMING_WORDS, OUTGOING_WORDS
from folkmoot.formats.file_formats.accounts.bank_statement import Payment
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

_MAX_DAYS_APART: Final = 10
"""The greatest difference, in days, between the date of an entry that was written by hand and the bank's date."""
_MAX_DAYS_TO_PAY: Final = 35
"""The same for spending, since an invoice is often recorded weeks before it is paid."""
_HOME_WORDS: Final = parse_phrases("""
    flat | apartment | apt | unit | home | household | house | plot | wohnung | whg | we | haus | haushalt | parzelle | top | appartement |
    appt | logement | lot | maison | piso | vivienda | puerta | apto | casa | daire | hane | interno | woning | mieszkanie | شقة | الشقة | منزل
""")
"""Words that show that the word after them is the name of a household."""
_NUMBER_WORDS: Final = parse_phrases("no | nr | n | num | number | nummer | numéro | رقم")


Evidence = Literal["name", "amount", "hand"]
"""Why a payment was paired with an entry: the same day, amount and name (or a total that the bank states), only the
same day and amount, or the amount of an entry that was written by hand at about that time."""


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
    text: what else the entry says about the payment.
    """

    entry: str
    day: str
    unit: str
    amount: int
    who: str = ""
    text: str = ""


@dataclass(frozen=True, slots=True)
class MatchedPayment:
    """A new payment from a bank statement, with the accounting entry or the account that it was matched to.

    If both `entry` and `side` are None, the user has to choose an account.

    mark: a hash that identifies the payment.
    entry: the id of an accounting entry that seems to record the payment, judging by `evidence`.
    side: the council's account to book it to, such as a household's.
    guess: a likely account, for the user to confirm.
    """

    payment: Payment
    mark: bytes
    entry: str | None = None
    side: CounterAccount | None = None
    guess: CounterAccount | None = None
    evidence: Evidence | None = None


def match_payments(
    lines: Iterable[tuple[Payment, bytes]],
    payers: Mapping[str, CounterAccount],
    accounts: Mapping[str, CounterAccount],
    bank_entries: Sequence[BankEntry],
    sums: Mapping[bytes, int] = MappingProxyType({}),
    due: Mapping[str, int] = MappingProxyType({}),
) -> list[MatchedPayment]:
    """Match each bank payment with the accounting entry that seems to record it, and with an account to book it to.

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
    pairs = _match_entries(lines, bank_entries, sums)
    name_starts = {start for name in accounts for start in accumulate(name.split(), "{} {}".format)}
    matches = []
    for index, (payment, mark) in enumerate(lines):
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
        side = chosen if is_sure else None
        guess = None if is_sure else named or chosen
        entry, evidence = pairs.get(index, (None, None))
        matches.append(MatchedPayment(payment, mark, entry, side, guess, evidence))
    return matches


def split_words(*texts: str) -> frozenset[str]:
    """Return the normalized words of some texts."""
    return frozenset(normalize_words(" ".join(texts)).split())


def has_same_name(payment: Payment, entry: BankEntry) -> bool:
    """Return whether one of the two has the other's whole name. Some formats put the name into the text."""
    paid = split_words(payment.who)
    recorded = split_words(entry.who)
    if recorded and recorded <= split_words(payment.who, payment.text):
        return True
    return bool(paid) and paid <= split_words(entry.who, entry.text)


def list_nearby_days(payments: Mapping[int, Payment]) -> Iterator[tuple[int, tuple[str, int, int]]]:
    """Yield each payment's index with every `get_day_key` that a typed entry for it can have, the nearest first."""
    for distance in range(_MAX_DAYS_TO_PAY + 1):
        for index, payment in payments.items():
            if payment.amount < 0 or distance <= _MAX_DAYS_APART:
                unit, amount, day = get_day_key(payment)
                yield index, (unit, amount, day - distance)
                yield index, (unit, amount, day + distance)


def get_day_key(record: Payment | BankEntry) -> tuple[str, int, int]:
    """Return the currency, the amount and the number of the day."""
    return record.unit, record.amount, date.fromisoformat(record.day).toordinal()


def _match_entries(
    lines: Sequence[tuple[Payment, bytes]], bank_entries: Sequence[BankEntry], sums: Mapping[bytes, int]
) -> dict[int, tuple[str, Evidence]]:
    """Map the index of each payment that seems to be recorded to the id of its entry, and the evidence.

    The most similar pairs are matched first, so that of two similar payments the right one counts as new.
    """
    amounts = {entry.amount for entry in bank_entries}
    days = {payment.day for payment, _ in lines}
    payments = {index: payment for index, (payment, _) in enumerate(lines) if payment.amount in amounts}
    imported = sorted(entry for entry in bank_entries if entry.who and entry.day in days)
    pairs = dict[int, BankEntry]()

    def pair_imported(list_labels: Callable[[Payment | BankEntry], Iterable[object]], *, by_name: bool) -> list[int]:
        return pair_off(
            pairs,
            ((index, (get_day_key(one), label)) for index, one in payments.items() for label in list_labels(one)),
            ((one, (get_day_key(one), label)) for one in imported for label in list_labels(one)),
            lambda index, entry: not by_name or has_same_name(payments[index], entry),
        )

    named = pair_imported(lambda one: [split_words(one.who, one.text)], by_name=True)
    named += pair_imported(lambda one: [split_words(one.who)], by_name=True)
    named += pair_imported(lambda one: sorted(split_words(one.who, one.text)), by_name=True)
    pair_imported(lambda one: sorted(split_words(one.who)), by_name=False)
    shifted = _pair_leap_days(pairs, payments, bank_entries)
    # Only a file that has the whole 28th shows that the entry is not a further payment of that day.
    named += [index for index in shifted if min(days) < pairs[index].day]
    by_hand = [(entry, get_day_key(entry)) for entry in sorted(bank_entries) if not entry.who]
    typed = pair_off(pairs, list_nearby_days(payments), by_hand) if by_hand else []
    pair_imported(lambda _: [None], by_name=False)
    used = set(pairs.values())
    unpaired = {index: line for index, line in enumerate(lines) if index not in pairs}
    found = _match_sums(unpaired, [entry for entry in imported if entry not in used], sums)
    found.update({index: (entry.entry, "amount") for index, entry in pairs.items()})
    found.update({index: (pairs[index].entry, "name") for index in named})
    found.update({index: (pairs[index].entry, "hand") for index in typed})
    return found


def _pair_leap_days(
    pairs: dict[int, BankEntry], payments: Mapping[int, Payment], entries: Sequence[BankEntry]
) -> list[int]:
    """Add payments of 29 February to `pairs` that version 0.4.0 recorded for the 28th, and return their indexes."""
    return pair_off(
        pairs,
        ((index, (one.unit, one.amount, one.day[:4])) for index, one in payments.items() if one.day.endswith("02-29")),
        (
            (one, (one.unit, one.amount, one.day[:4]))
            for one in sorted(entries)
            if one.who and one.day.endswith("02-28")
        ),
        lambda index, entry: has_same_name(payments[index], entry),
    )


def _match_sums(
    lines: Mapping[int, tuple[Payment, bytes]], imported: Sequence[BankEntry], sums: Mapping[bytes, int]
) -> dict[int, tuple[str, Evidence]]:
    """Match bank payments with accounting entries that record them as part of a total, or split into parts.

    Banks offer a statement with totals and a file with the single payments, and either may have been imported before.

    sums: hash of a payment -> the total that the bank booked for it and others.
    """
    by_amount = dict[tuple[str, str, int | None], str]()
    by_direction = defaultdict[tuple[str, str, bool], list[BankEntry]](list)
    for entry in imported:
        by_amount.setdefault((entry.day, entry.unit, entry.amount), entry.entry)
        by_direction[entry.day, entry.unit, entry.amount > 0].append(entry)
    by_total = {
        (day, unit, sum(part.amount for part in parts)): parts[0].entry
        for (day, unit, _), parts in by_direction.items()
        if len(parts) > 1
    }
    found = dict[int, tuple[str, Evidence]]()
    for index, (payment, mark) in lines.items():
        if total := by_amount.get((payment.day, payment.unit, sums.get(mark))):
            found[index] = (total, "name")
        elif first_part := by_total.pop((payment.day, payment.unit, payment.amount), None):
            found[index] = (first_part, "amount")
    return found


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
