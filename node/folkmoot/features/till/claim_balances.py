"""Decide which of a member's claims, such as purchases, were paid by transfers that name none.

Her newest claims are unpaid, up to what the fund owes her. A claim that was paid stays so, even if she lends more.
"""

from collections.abc import Iterable, Sequence
from itertools import accumulate
from typing import NamedTuple

from folkmoot_protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from folkmoot_protocol.council.operations.accounts import Entry


class BalanceChange(NamedTuple):
    """What an entry adds to the fund's debt to one member: a claim, a loan, or a payment to her, which is negative."""

    entry: SignedEntry[Entry]
    amount: int
    is_claim: bool


def map_paid_claims(history: Iterable[BalanceChange]) -> dict[bytes, bytes]:
    """Map the id of each claim that is paid in full to the id of the payment that completed it."""
    paid = dict[bytes, bytes]()
    unpaid = list[BalanceChange]()
    balance = 0
    payment = None
    for change in _sort_by_day(history):
        balance += change.amount
        if change.is_claim:
            unpaid.append(change)
        elif change.amount < 0:
            payment = change.entry.id
        if payment is not None:
            paid |= {claim.entry.id: payment for claim in _list_covered(unpaid, balance)}
            unpaid = [claim for claim in unpaid if claim.entry.id not in paid]
    return paid


def _sort_by_day(history: Iterable[BalanceChange]) -> list[BalanceChange]:
    """Order payments by their days, as statements come in any order. A claim follows all that was recorded before."""
    dated = list[tuple[str, BalanceChange]]()
    latest = ""
    for change in sorted(history, key=lambda change: get_log_position(change.entry)):
        latest = max(latest, change.entry.body.day)
        dated.append((latest if change.is_claim else change.entry.body.day, change))
    return [change for _, change in sorted(dated, key=lambda pair: pair[0])]


def _list_covered(unpaid: Sequence[BalanceChange], balance: int) -> Sequence[BalanceChange]:
    """Return the oldest claims that exceed the balance.

    If the rest would still exceed it, prefer one claim that leaves exactly the balance, so that no one pays too much.
    """
    totals = list(accumulate(claim.amount for claim in unpaid))
    excess = max(totals, default=0) - balance
    exact = [claim for claim in unpaid if claim.amount == excess]
    if exact and excess not in totals:
        return exact[:1]
    return unpaid[: sum(total <= excess for total in totals)]
