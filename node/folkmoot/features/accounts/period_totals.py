"""Sum accounting entries into income and expenses by category, and draw a random sample of them for auditors."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, timedelta
from hashlib import sha256
from typing import Final, NamedTuple

from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.entry_lines import NamedAccount, NamedEntry, NamedLine
from folkmoot_protocol.council.accounting.accounts import CONTRIBUTIONS_HEADING as CONTRIBUTIONS_HEADING
from folkmoot_protocol.council.operations.accounts import EntryLine as BookLine

DEPOSIT_HEADING: Final = "held"
"""The heading of money that is kept for others, such as a deposit."""

SHARES_HEADING: Final = "member shares"
"""The heading of a payment for a member's shares, and of their repayment."""


class CashFlow(NamedTuple):
    """The money that entered and left a council's cash boxes and bank accounts, by category.

    The key is an accounting entry's heading, or else its purpose (such as `kitchen`), or else an empty string.
    """

    incoming: dict[str, int]
    outgoing: dict[str, int]


def get_month_bounds(month: str | None, today: date) -> tuple[str, str]:
    """Return the first and the last day of a month.

    month: such as `2027-03`, or None for the last full month.
    today: today's local date.
    """
    first = date.fromisoformat(f"{month}-01") if month else (today.replace(day=1) - timedelta(days=1)).replace(day=1)
    following = (first.replace(day=28) + timedelta(days=4)).replace(day=1)
    return first.isoformat(), (following - timedelta(days=1)).isoformat()


def sum_cash_flow(items: Iterable[NamedEntry], entries_by_id: Mapping[str, NamedEntry], unit: str) -> CashFlow:
    """Sum the money that came in and went out in the accounting entries `items`, by category (heading).

    A correction counts under the heading of the entry that it corrects. Each part of a split payment has its own.

    entries_by_id: all entries by id, for looking up corrected ones.
    unit: the currency. Entries in other units are ignored.
    """
    changes = defaultdict[str, Counter[NamedAccount]](Counter)
    roots = dict[str, NamedEntry]()
    for item in items:
        if item.unit != unit:
            continue
        root = find_root_entry(item, entries_by_id)
        roots[root.id] = root
        # An entry adds up to zero, so its other lines say what changed in the places.
        for account, amount in item.lines:
            if account.sort != "place":
                changes[root.id][account] += amount
    incoming = defaultdict[str, int](int)
    outgoing = defaultdict[str, int](int)
    for entry_id, parts in changes.items():
        root = roots[entry_id]
        named = entries_by_id.get(root.corrected_id or "")
        for lines, change in _divide_payment(root, parts):
            heading = root.heading or _find_purpose(lines) or _find_purpose(named.lines if named else ())
            if change:
                (incoming if change > 0 else outgoing)[heading] += abs(change)
    return CashFlow(dict(sorted(incoming.items())), dict(sorted(outgoing.items())))


def _divide_payment(root: NamedEntry, parts: Counter[NamedAccount]) -> list[tuple[Sequence[NamedLine], int]]:
    """Return the lines and the amount of each part of a payment.

    If some parts go in and others out, it stays whole, since only their difference has moved.
    """
    if +parts and -parts:
        return [(root.lines, parts.total())]
    return [([line for line in root.lines if line.account == account], amount) for account, amount in parts.items()]


def find_root_entry(item: NamedEntry, entries_by_id: Mapping[str, NamedEntry]) -> NamedEntry:
    """Return the entry that `item` corrects, or `item` itself if it is no correction.

    A correction's own corrections have the same root, so a surplus reversal and its undoing cancel out. A count is also
    corrected by its offsets and their reversals.
    """
    root = item
    while (corrected := entries_by_id.get(root.corrected_id or "")) is not None and is_correction(root, corrected):
        root = corrected
    count = entries_by_id.get(root.corrected_id or "")
    return count if count is not None and _is_offset(root, count) else root


def _is_offset(item: NamedEntry, count: NamedEntry) -> bool:
    """Return whether an entry takes back what a count of the cash box found or missed, as another entry explains it."""
    accounts = {(line.account.sort, line.account.key) for entry in (item, count) for line in entry.lines}
    is_of_count = item.heading == count.heading == "count" and item.day >= count.day
    return is_of_count and accounts <= {("ours", b""), ("place", b"till"), ("place", b"moving")}


def _find_purpose(lines: Sequence[NamedLine]) -> str:
    """Return the report category (heading) for lines of an accounting entry that does not name one.

    That is `DEPOSIT_HEADING` for a deposit, `CONTRIBUTIONS_HEADING` for a household's payment, and otherwise what the
    money was set aside for, such as `kitchen`, or an empty string.
    """
    if any(find_deposit_owner(line.account.sort, line.account.name) for line in lines):
        return DEPOSIT_HEADING
    if any(line.account.sort == "home" and line.amount > 0 for line in lines):
        return CONTRIBUTIONS_HEADING
    return next((line.account.name for line in lines if line.account.sort == "ours" and line.account.name), "")


def reverse_lines(lines: Iterable[BookLine]) -> list[BookLine]:
    """Return the lines of an accounting entry that fully reverses one with these `lines`."""
    return sorted((kind, name, -amount) for kind, name, amount in lines)


def is_correction(item: NamedEntry, corrected: NamedEntry) -> bool:
    """Return whether an accounting entry only reverses another, in part or in full, on the same accounts.

    Only such an entry may count under the heading of the other one. Otherwise a payment could be hidden there.
    """
    old = {line.account: line.amount for line in corrected.lines}
    new = {line.account: line.amount for line in item.lines}
    return old.keys() == new.keys() and all(
        0 < -new[account] * (1 if old[account] > 0 else -1) <= abs(old[account]) for account in old
    )


def draw_audit_sample(items: Iterable[NamedEntry], count: int, seed: bytes) -> list[NamedEntry]:
    """Draw about `count` accounting entries at random, weighted by amount.

    Entries that are large enough are always included. The result depends only on the seed and the entries, not on their
    order. All entries must have the same unit.
    """
    sizes = [
        (item, sum(line.amount for line in item.lines if line.amount > 0))
        for item in sorted(items, key=lambda item: item.id)
    ]
    step = max(1, sum(size for _, size in sizes) // max(1, count))
    position = int.from_bytes(sha256(seed).digest()) % step
    end = 0
    sample = []
    for item, size in sizes:
        end += size
        if position < end:
            sample.append(item)
            position += ((end - 1 - position) // step + 1) * step
    return sample
