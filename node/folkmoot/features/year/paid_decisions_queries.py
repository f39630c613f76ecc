"""Find the decisions under which the money of a report went out.

A member's purchase counts when she is paid back. Only the report's own entries are read, so later ones change nothing.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import accumulate

from folkmoot.features.accounts.corrected_entries_queries import list_cancelled_entries, list_corrected_entries
from folkmoot.features.accounts.entry_lines import NamedEntry
from folkmoot.features.accounts.period_totals import DEPOSIT_HEADING, find_root_entry, sum_cash_flow
from folkmoot.features.accounts.shares_queries import is_share_entry
from folkmoot.features.till.spending_queries import compute_spending
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

Amounts = Counter[bytes | None]
"""Amounts by decision. None stands for no decision."""


def sum_paid_by_decision(
    council: Council, moves: Sequence[NamedEntry], by_id: Mapping[str, NamedEntry], unit: str
) -> tuple[Amounts, Amounts]:
    """Return what went out in `moves` under each decision, and the part of that which has no heading.

    by_id: all entries up to the report's last day.
    """
    costs = _map_costs(council, by_id, unit)
    groups = defaultdict[str, list[NamedEntry]](list)
    for item in moves:
        groups[find_root_entry(item, by_id).id].append(item)
    paid = Amounts()
    unheaded = Amounts()
    for root, group in groups.items():
        if not (covered := costs.get(parse_operation_id(root))):
            continue
        outgoing = sum_cash_flow(group, by_id, unit).outgoing
        # In a split payment, a pot's decision belongs to the pot's part, and a deposit is no cost.
        for heading in sorted(outgoing, key=lambda name: (name == DEPOSIT_HEADING, not name)):
            taken = _take(covered, outgoing[heading])
            paid.update(taken)
            if not heading:
                unheaded.update(taken)
    return paid, unheaded


def _map_costs(council: Council, by_id: Mapping[str, NamedEntry], unit: str) -> defaultdict[bytes, Amounts]:
    """Map each payment to the costs that it covers."""
    present = [one for one in council.book.entries() if one.body.unit == unit and format_operation_id(one.id) in by_id]
    cancelled = list_cancelled_entries(list_corrected_entries(council), {entry.id for entry in present})
    entries = [entry for entry in present if entry.id not in cancelled and not is_share_entry(council.book, entry)]
    costs = defaultdict[bytes, Amounts](Counter)
    for decision, parts in compute_spending(council, entries).paid.items():
        for entry, amount in parts:
            # Money that came back lowers the cost of the entry that it names.
            costs[entry.id if amount > 0 else entry.body.on or b""][decision] += amount
    _move_costs_to_refunds(costs, sorted(entries, key=lambda entry: by_id[format_operation_id(entry.id)].day))
    return costs


def _move_costs_to_refunds(costs: defaultdict[bytes, Amounts], entries: Sequence[SignedEntry[Entry]]) -> None:
    """Let each refund to a member cover the purchase that it is for, and then her oldest ones."""
    purchases = defaultdict[bytes, list[bytes]](list)
    for entry in entries:
        for kind, member, amount in entry.body.lines:
            if kind == MEMBER_ACCOUNT and amount > 0:
                purchases[member].append(entry.id)
    seen = set[bytes]()
    for entry in entries:
        seen.add(entry.id)
        if not any(kind == PLACE_ACCOUNT and amount > 0 for kind, _, amount in entry.body.lines):
            continue
        refunds = {name: -amount for kind, name, amount in entry.body.lines if kind == MEMBER_ACCOUNT and amount < 0}
        for member, refund in refunds.items():
            unpaid = {id: costs[id].total() for id in purchases[member] if id in seen}
            first = entry.body.on if entry.body.on in purchases[member] else _find_equal_purchase(unpaid, refund)
            covered = Amounts()
            for purchase in sorted(purchases[member], key=lambda id: id != first):
                covered.update(_take(costs[purchase], refund - covered.total()))
                if covered.total() == refund:
                    break
            costs[entry.id].update(covered)
            purchases[member] = [id for id in purchases[member] if any(costs[id].values())]


def _find_equal_purchase(unpaid: Mapping[bytes, int], transfer: int) -> bytes | None:
    """Return a purchase of a transfer's amount, unless the oldest ones add up to it. `claim_balances` does the same."""
    if transfer in accumulate(unpaid.values()):
        return None
    return next((id for id, amount in unpaid.items() if amount == transfer), None)


def _take(costs: Amounts, amount: int) -> Amounts:
    """Remove up to `amount` from `costs`, those with a decision first, and return what was removed."""
    taken = Amounts()
    for decision, cost in sorted((+costs).items(), key=lambda item: item[0] is None):
        taken[decision] = min(cost, amount - taken.total())
    costs.subtract(taken)
    return +taken
