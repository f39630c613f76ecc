"""Decide whether a bank statement sets or moves its account's opening balance.

The amount comes from the file or the treasurer, never from a difference between the bank and the accounts.
"""

from collections.abc import Collection, Sequence
from itertools import accumulate
from typing import NamedTuple

from folkmoot.features.accounts.opening_balances import is_opening_balance
from folkmoot.features.accounts.period_totals import reverse_lines
from folkmoot.features.accounts.schemas import BankOpeningAnswer
from folkmoot.features.year.bank_book_queries import BankBook
from folkmoot.features.year.cash_links_queries import sum_moved
from folkmoot.formats.file_formats.accounts.bank_statement import (
    Balance,
    Payment,
    Statement,
    compute_start,
    find_closing_day,
)
from folkmoot_protocol.ids import format_operation_id


class OpeningPlan(NamedTuple):
    """What a statement means for the opening balance.

    is_open: whether the balance before the file's first line is to become the opening balance.
    stated, start: that balance according to the file, and according to the accounts.
    held_until: the last day whose lines have to wait until the treasurer gives that balance, or empty.
    """

    is_open: bool = False
    stated: int | None = None
    start: int | None = None
    recorded: BankOpeningAnswer | None = None
    held_until: str = ""


def plan_opening(book: BankBook, statement: Statement, new: Sequence[Payment], matched: Collection[str]) -> OpeningPlan:
    """Compare the beginning of a statement that has payments with the beginning of its account.

    new: the payments that are not known to be recorded.
    matched: the entries that stand for the others.
    """
    unit = statement.payments[0].unit
    first = min(payment.day for payment in statement.payments)
    stated = compute_start(statement)
    entries = [entry for entry in book.own if entry.body.unit == unit]
    openings = [entry for entry in entries if is_opening_balance(entry.body)]
    older = [
        entry
        for entry in entries
        if entry.body.day <= first
        and not is_opening_balance(entry.body)
        and format_operation_id(entry.id) not in matched
    ]
    amount = sum(sum_moved(entry.body, book.place) for entry in openings)
    start = amount + sum(sum_moved(entry.body, book.place) for entry in older)
    if not openings:
        return OpeningPlan(not older, stated, start)
    day = min(entry.body.day for entry in openings)
    ends_at_opening = statement.balance == Balance(day, unit, amount)
    last = max(payment.day for payment in statement.payments)
    last = min(last, find_closing_day(statement) or last)  # A later value date reaches into the next statement.
    lacks_payments = any(entry.body.mark and first < entry.body.day < last for entry in entries) and not matched
    # A file with none of its period's recorded payments is another account's, and so is its balance.
    is_foreign = stated is not None and lacks_payments
    is_earliest = first <= day and (not older or ends_at_opening) and not is_foreign
    reversals = [
        (
            format_operation_id(entry.id),
            entry.body.day,
            [(kind, name.hex(), part) for kind, name, part in reverse_lines(entry.body.lines)],
        )
        for entry in openings
    ]
    recorded = BankOpeningAnswer(day, amount, reversals, stated if is_earliest else None)
    included = [payment.amount for payment in new if payment.day <= day]
    if not is_earliest or not included:
        return OpeningPlan(False, stated, start, recorded)
    if first < day:
        return OpeningPlan(True, stated, start, recorded, day if stated is None else "")
    # The first file may have begun during this day. Banks list payments in either order.
    is_open = stated is None or amount - stated in {*accumulate(included), *accumulate(reversed(included))}
    return OpeningPlan(is_open, stated, start, recorded)


def find_opening(book: BankBook, unit: str) -> Balance:
    """Return the opening balance of an account that has entries. Without one, it began at zero with its first entry."""
    openings = [entry for entry in book.own if entry.body.unit == unit and is_opening_balance(entry.body)]
    day = min(entry.body.day for entry in openings or book.own)
    return Balance(day, unit, sum(sum_moved(entry.body, book.place) for entry in openings))
