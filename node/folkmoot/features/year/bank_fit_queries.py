"""Decide whether a statement's balance, or its lines, show that it is from the bank account that was named.

An old difference, such as a line that was left for later, must not hold up every further file. So any one proof is
enough.
"""

from collections.abc import Collection, Mapping, Sequence
from itertools import accumulate
from typing import Final

from folkmoot.features.accounts.opening_balances import is_opening_balance
from folkmoot.features.accounts.payment_matching import MatchedPayment
from folkmoot.features.year.bank_book_queries import BankBook, Doubt
from folkmoot.features.year.bank_opening_queries import OpeningPlan, find_opening
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Payment, Statement

_MAX_DOUBTS: Final = 12
"""The number of doubtful lines whose answers are tried in every combination. With more, almost any sum would occur."""


def has_statements(book: BankBook) -> bool:
    """Return whether anything was imported into an account. Its first file has nothing to agree with."""
    return any(entry.body.mark or is_opening_balance(entry.body) for entry in book.own)


def joins_up(book: BankBook, statement: Statement, opening: OpeningPlan, closings: Collection[Balance]) -> bool:
    """Return whether a file has a balance that the account is known to have had.

    closings: the balances at which the account's recorded files ended.
    """
    stated = opening.stated
    if stated is None:
        return False
    # Any account can begin at zero.
    if stated and stated in (opening.start, *(closing.amount for closing in closings)):
        return True
    known = [closing for closing in closings if closing.amount]
    if opening.is_open:
        known.append(find_opening(book, statement.payments[0].unit))
    return any(balance.amount in _list_balances(statement, stated, balance.day) for balance in known)


def _list_balances(statement: Statement, stated: int, day: str) -> set[int]:
    """Return the balances that a file shows during a day. Banks list a day's payments in either order."""
    start = stated + sum(payment.amount for payment in statement.payments if payment.day < day)
    amounts = [payment.amount for payment in statement.payments if payment.day == day]
    balances = {*accumulate(amounts, initial=start), *accumulate(reversed(amounts), initial=start)}
    if statement.balance is not None and statement.balance.day <= day:
        balances.add(statement.balance.amount)
    return balances


def shares_lines(book: BankBook, payments: Sequence[Payment], recorded: Collection[Payment]) -> bool:
    """Return whether so many of a file's payments are `recorded` in an account that the file is from that account.

    Two accounts can be charged the same fees. So a monthly fee counts once, and each day counts against the file on
    which the account has imported payments and the file has none.
    """
    days = {payment.day for payment in payments}
    first = min(days)
    last = max(days)
    lacking = {entry.body.day for entry in book.own if entry.body.mark and first < entry.body.day < last} - days
    return len({(payment.who, payment.amount) for payment in recorded}) > max(1, len(lacking))


def explains_gap(gap: int, matches: Sequence[MatchedPayment], doubts: Mapping[bytes, Doubt]) -> bool:
    """Return whether some answers about the doubtful lines would make the accounts agree with the bank.

    gap: the bank's balance, less that of the accounts once the lines without an entry are recorded.
    """
    # A line that resembles a cash entry reaches the bank account with either answer.
    doubtful = [one for one in matches if one.mark in doubts and doubts[one.mark].reason != "cash"]
    changes = [one.payment.amount if one.entry else -one.payment.amount for one in doubtful]
    sums = {0}
    for change in changes[:_MAX_DOUBTS]:
        sums |= {total + change for total in sums}
    return gap in sums or gap == sum(changes)
