"""Decide which lines of a bank statement are recorded, which are new, and which a treasurer has to be asked about.

A file has every payment of the days between its first and its last. Those two days may be divided between files.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from hashlib import sha256
from typing import NamedTuple

from folkmoot.features.accounts.pairing import pair_off
from folkmoot.features.accounts.payment_matching import (
    BankEntry,
    MatchedPayment,
    get_day_key,
    has_same_name,
    list_nearby_days,
    split_words,
)
from folkmoot.features.year.bank_book_queries import BankBook, Doubt, is_deposit_account
from folkmoot.features.year.cash_links_queries import sum_moved
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Payment
from folkmoot.support.long_work import Steps, pause_at
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, Account


class MarkedLines(NamedTuple):
    """The lines of a statement, sorted out by the hashes (marks) that the accounts store.

    lines: all payments, each with the mark under which it is or will be recorded.
    recorded: mark -> its entries, for the lines that are recorded.
    doubts: by mark, for lines whose usual mark is on the entry of another account or another line.
    """

    lines: list[tuple[Payment, bytes]]
    recorded: dict[bytes, list[str]]
    doubts: dict[bytes, Doubt]


def look_up_marks(
    book: BankBook, lines: Sequence[tuple[Payment, bytes]], imported: Mapping[bytes, set[bytes]]
) -> Steps[MarkedLines]:
    """Find the entries that have each line's mark. An entry covers only its own amount, in its own account."""
    result = MarkedLines(list(lines), {}, {})
    claims = []
    for index, (payment, mark) in enumerate(lines):
        yield from pause_at(index)
        own_mark = compute_own_mark(book, mark)
        ids = book.list_uncorrected_entries(imported.get(mark, ()))
        if answered := book.list_uncorrected_entries(imported.get(own_mark, ())):
            result.lines[index] = (payment, own_mark)
            result.recorded[own_mark] = answered
        elif here := [id for id in ids if sum_moved(book.get_entry(id).body, book.place)]:
            entry = book.get_entry(here[0])
            is_linked = entry.body.mark != mark
            is_stranger = is_linked and not has_same_name(payment, book.build_movement(entry))
            claims.append(((is_linked, is_stranger), index, own_mark, here))
        elif ids:
            result.lines[index] = (payment, own_mark)
            result.doubts[own_mark] = Doubt("elsewhere", ids[0])
    covered = Counter[str]()
    for _, index, own_mark, ids in sorted(claims):
        payment, mark = lines[index]
        if covered[ids[0]] < abs(sum_moved(book.get_entry(ids[0]).body, book.place)):
            covered[ids[0]] += abs(payment.amount)
            result.recorded[mark] = ids
        else:
            result.lines[index] = (payment, own_mark)
            result.doubts[own_mark] = Doubt("skipped", ids[0])
    return result


def compute_own_mark(book: BankBook, mark: bytes) -> bytes:
    """Return the mark for a line whose usual one is on another payment's entry. Never change it: entries store it."""
    return sha256(encode(["folkmoot bank line of", book.place.name, mark])).digest()


def predict_balance(book: BankBook, balance: Balance, matches: Iterable[MatchedPayment]) -> int:
    """Return what the accounts will show on the day of `balance`, once the payments without an entry are recorded."""
    total = book.get_balance(balance.unit, balance.day)
    for match in matches:
        if match.payment.unit == balance.unit and match.payment.day <= balance.day:
            entry = None if match.entry is None else book.get_entry(match.entry)
            if entry is None or not book.is_accepted(entry.id) or entry.body.day > balance.day:
                total += match.payment.amount
    return total


def find_doubts(
    book: BankBook, marked: MarkedLines, matches: Sequence[MatchedPayment], balance: Balance | None
) -> tuple[list[MatchedPayment], dict[bytes, Doubt]]:
    """Return the matches without the pairs that the bank's balance disproves, and the open questions by mark."""
    if not matches:
        return [], {}
    days = sorted(payment.day for payment, _ in marked.lines)
    gap = None if balance is None else balance.amount - predict_balance(book, balance, matches)
    unsure = [one for one in matches if _is_unsure(book, one, (days[0], days[-1]), gap)]
    if gap and gap == sum(one.payment.amount for one in unsure) and all(_is_other_payer(book, one) for one in unsure):
        disproved = {one.mark for one in unsure}
        matches = [replace(one, entry=None, evidence=None) if one.mark in disproved else one for one in matches]
        unsure = []
        gap = 0
    elif gap == 0:
        # If the next file has brought the rest of the last day, a wrong pair gives the bank's balance too.
        is_continued = any(entry.body.day > days[-1] for entry in book.own)
        unsure = [
            one
            for one in unsure
            if (is_continued and one.payment.day == days[-1]) or _is_other_person(book, one, one.entry)
        ]
    doubts = {one.mark: Doubt("similar", one.entry) for one in unsure if one.entry}
    doubts |= _find_rivals(matches, doubts)
    is_own_file = gap == 0 or (not book.own and 2 * len(marked.doubts) <= len(marked.lines))
    for one in matches:
        doubt = marked.doubts.get(one.mark)
        if doubt and one.entry is None and not (doubt.reason == "elsewhere" and is_own_file):
            doubts[one.mark] = doubt
    new = [one for one in matches if one.entry is None]
    return list(matches), doubts | _find_cash_entries(book, new, doubts)


def _is_unsure(book: BankBook, match: MatchedPayment, outer_days: Collection[str], gap: int | None) -> bool:
    if match.entry is None:
        return False
    entry = book.get_entry(match.entry)
    if entry.body.mark == match.mark or not book.is_accepted(entry.id):  # The preview names what it would confirm.
        return False
    if match.evidence == "hand":
        return entry.body.day != match.payment.day or not _has_account(book, match, match.entry)
    if match.payment.day not in outer_days:
        return False
    if match.evidence == "amount":
        return True
    # One payer can pay the same amount twice in a day, for different things.
    movement = book.build_movement(entry)
    paid = split_words(match.payment.who, match.payment.text)
    recorded = split_words(movement.who, movement.text)
    may_be_missing = gap is not None and gap * movement.amount > 0 and gap % movement.amount == 0
    return may_be_missing and movement.amount == match.payment.amount and not (paid <= recorded or recorded <= paid)


def _find_rivals(matches: Sequence[MatchedPayment], doubts: Collection[bytes]) -> dict[bytes, Doubt]:
    """Return questions for equal lines of which only some are recorded, if no name shows which."""
    new = {get_day_key(one.payment) for one in matches if one.entry is None}
    contested = {
        get_day_key(one.payment): one.entry
        for one in matches
        if one.entry and one.evidence == "amount" and one.mark not in doubts and get_day_key(one.payment) in new
    }
    return {
        one.mark: Doubt("similar", one.entry or contested[get_day_key(one.payment)])
        for one in matches
        if one.evidence in (None, "amount") and get_day_key(one.payment) in contested
    }


def _list_accounts(book: BankBook, entry: str) -> set[Account]:
    return {Account.of(kind, name) for kind, name, _ in book.get_entry(entry).body.lines}


def _has_account(book: BankBook, match: MatchedPayment, entry: str) -> bool:
    side = match.side or match.guess
    return side is not None and Account.of(side.sort, side.name) in _list_accounts(book, entry)


def _is_other_person(book: BankBook, match: MatchedPayment, entry: str | None) -> bool:
    """Return whether a payment is known to be one household's or member's, and the entry is another one's."""
    side = match.side
    if entry is None or side is None or side.sort == COMMON_ACCOUNT or _has_account(book, match, entry):
        return False
    names = [account.name for account in _list_accounts(book, entry) if account.sort == side.sort]
    return any(not is_deposit_account(side.sort, name) for name in names)


def _is_other_payer(book: BankBook, match: MatchedPayment) -> bool:
    """Return whether names or accounts speak against a pair. Among equal fees, a missing sum alone proves nothing."""
    if match.entry is None or match.evidence != "amount":
        return False
    if _is_other_person(book, match, match.entry):
        return True
    movement = book.build_movement(book.get_entry(match.entry))
    paid = split_words(match.payment.who)
    recorded = split_words(movement.who)
    return bool(paid and recorded) and paid.isdisjoint(recorded) and movement.amount == match.payment.amount


def _find_cash_entries(
    book: BankBook, new: Sequence[MatchedPayment], doubts: Mapping[bytes, Doubt]
) -> dict[bytes, Doubt]:
    """Pair new lines with cash entries that may really have been these transfers."""
    cash = book.list_cash_payments({one.payment.amount for one in new})
    amounts = {entry.amount for entry in cash}
    payments = {index: one.payment for index, one in enumerate(new) if one.payment.amount in amounts}
    earlier = [book.build_movement(entry) for entry in book.own if sum_moved(entry.body, book.place) in amounts]
    regular = {(split_words(entry.who), entry.amount) for entry in earlier}

    def has_account(index: int, entry: BankEntry) -> bool:
        return _has_account(book, new[index], entry.entry)

    def has_name(index: int, entry: BankEntry) -> bool:
        is_named = not split_words(payments[index].who).isdisjoint(split_words(entry.text))
        return is_named and not _is_other_person(book, new[index], entry.entry)

    def is_possible(index: int, entry: BankEntry) -> bool:
        if new[index].side is None or (split_words(payments[index].who), entry.amount) not in regular:
            return not _is_other_person(book, new[index], entry.entry)
        return entry.amount < 0 and Account.of(COMMON_ACCOUNT, b"") in _list_accounts(book, entry.entry)

    pairs = dict[int, BankEntry]()
    for accepts in (has_name, has_account, is_possible):
        pair_off(pairs, list_nearby_days(payments), ((entry, get_day_key(entry)) for entry in cash), accepts)
    # A line that an earlier import skipped may have been typed in at any later time.
    skipped = {mark for mark, doubt in doubts.items() if doubt.reason == "skipped"}
    pair_off(
        pairs,
        ((index, (one.unit, one.amount)) for index, one in payments.items() if new[index].mark in skipped),
        ((entry, (entry.unit, entry.amount)) for entry in cash),
        lambda index, entry: entry.day >= payments[index].day and not _is_other_person(book, new[index], entry.entry),
    )
    return {new[index].mark: Doubt("cash", entry.entry) for index, entry in pairs.items()}
