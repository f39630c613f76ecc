"""Compute who owes whom, and a few payments that settle all debts."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

Pair = tuple[bytes, bytes]
Household = frozenset[bytes]
_BLOCK_SIZE: Final = 500


class Transfer(NamedTuple):
    """An amount that the person `who` gave to the person `whom`, or paid on their behalf."""

    who: bytes
    whom: bytes
    amount: int
    is_bill_share: bool = False
    """True if the amount is their share of a bill that `who` paid, and not money that was handed over."""
    is_unassigned: bool = False
    """True if the transfer was recorded without naming what it belongs to."""


class Debts(NamedTuple):
    """The unpaid debts between members, in two dicts of `(debtor, creditor) -> amount`.

    fixed: what is still owed under a settlement plan, a list of payments that members recorded to settle all debts.
    pairs: all other debts.
    """

    pairs: dict[Pair, int]
    fixed: dict[Pair, int]


def sum_balances(transfers: Iterable[Transfer]) -> Counter[bytes]:
    """Return each person's balance: above 0 if they gave more than they received. The balances add up to 0."""
    balances = Counter[bytes]()
    for transfer in transfers:
        balances[transfer.who] += transfer.amount
        balances[transfer.whom] -= transfer.amount
    return balances


def settle_balances(balances: Mapping[bytes, int]) -> list[Transfer]:
    """Return a few payments that settle all balances.

    There are always fewer payments than people, and no one both pays and receives. If a debt equals what someone is
    owed, those two are matched. Otherwise the person who owes most pays the person who is owed most.

    Raises `ValueError` if the balances do not add up to 0.
    """
    remaining = {person: amount for person, amount in sorted(balances.items()) if amount}
    if sum(remaining.values()):
        raise ValueError("what was given and what was had differ")
    payments = []
    while remaining:
        debtors = [person for person, amount in remaining.items() if amount < 0]
        creditors = {amount: person for person, amount in reversed(remaining.items()) if amount > 0}
        debtor = next(
            (person for person in debtors if -remaining[person] in creditors), min(debtors, key=remaining.__getitem__)
        )
        creditor = creditors.get(-remaining[debtor], creditors[max(creditors)])
        amount = min(-remaining[debtor], remaining[creditor])
        payments.append(Transfer(debtor, creditor, amount))
        remaining[debtor] += amount
        remaining[creditor] -= amount
        remaining = {person: rest for person, rest in remaining.items() if rest}
    return payments


def merge_household_debts(debts: Debts, households: Collection[Household]) -> dict[tuple[Household, Household], int]:
    """Return the net debts between households, as `(debtor, creditor) -> amount`.

    The debts of a household's members are added up, and debts within a household are left out.

    households: the sets of members who pay together. Everyone else is a household of one.
    """
    homes = {person: household for household in households for person in household}
    totals = Counter[tuple[Household, Household]]()
    for (debtor, creditor), amount in (*debts.fixed.items(), *debts.pairs.items()):
        totals[homes.get(debtor, frozenset({debtor})), homes.get(creditor, frozenset({creditor}))] += amount
    net = {pair: amount - totals[pair[::-1]] for pair, amount in totals.items()}
    return {pair: amount for pair, amount in net.items() if amount > 0}


def list_fewest_payments(debts: Debts, departed: Collection[bytes] = ()) -> list[Transfer]:
    """Return a short list of payments that settle all debts between members.

    The unpaid part of a settlement plan that members recorded earlier is kept, and payments for all other debts are
    added.

    departed: members who have left. Debts to and from them stay as they are, so that no one else depends on whether
        they are ever paid.
    """
    totals = Counter[Pair](debts.fixed)
    current = dict[Pair, int]()
    for pair, amount in debts.pairs.items():
        if pair[0] in departed or pair[1] in departed:
            totals[pair] += amount
        else:
            current[pair] = amount
    for payment in settle_balances(
        sum_balances(Transfer(creditor, debtor, amount) for (debtor, creditor), amount in current.items())
    ):
        totals[payment[:2]] += payment.amount
    reverse = {pair: totals.get(pair[::-1], 0) for pair in totals}
    return [Transfer(*pair, amount - reverse[pair]) for pair, amount in totals.items() if amount > reverse[pair]]


class _Tally:
    """Running totals of the money or hours that people gave each other.

    pairs: (receiver, giver) -> amount.
    balances: person -> balance, without balances of 0.
    """

    def __init__(self, pairs: Mapping[Pair, int], balances: Mapping[bytes, int]) -> None:
        self.pairs = Counter(pairs)
        self.stands = dict(balances)

    def copy(self) -> "_Tally":
        return _Tally(self.pairs, self.stands)

    def add(self, transfers: Iterable[Transfer]) -> None:
        """Add transfers to the totals.

        Once all balances are 0, no one owes anything, even if money went round in a circle. Then `pairs` is emptied.
        """
        pairs = self.pairs
        balances = self.stands
        for giver, receiver, amount, *_ in transfers:
            pairs[receiver, giver] += amount
            for person, change in ((giver, amount), (receiver, -amount)):
                balance = balances.get(person, 0) + change
                if balance:
                    balances[person] = balance
                else:
                    balances.pop(person, None)
            if not balances:
                pairs.clear()


class TallyCache:
    """Caches the running totals of a growing list of transfers between people.

    If the list changes, only the transfers from the first changed block on are added up again.
    """

    def __init__(self) -> None:
        self._seen: list[Transfer] = []
        self._sums = [_Tally({}, {})]  # totals before each block of `_BLOCK_SIZE` transfers

    def get_tally(self, transfers: list[Transfer]) -> _Tally:
        """Return the totals of the transfers, as a copy that the caller may change."""
        unchanged = 0
        cached_blocks = min(len(self._sums) - 1, len(transfers) // _BLOCK_SIZE)
        while unchanged < cached_blocks and transfers[_get_block(unchanged)] == self._seen[_get_block(unchanged)]:
            unchanged += 1
        del self._sums[unchanged + 1 :]
        self._seen = transfers
        tally = self._sums[-1].copy()
        for block in range(unchanged, len(transfers) // _BLOCK_SIZE):
            tally.add(transfers[_get_block(block)])
            self._sums.append(tally.copy())
        tally.add(transfers[_get_block(len(transfers) // _BLOCK_SIZE)])
        return tally


def _get_block(index: int) -> slice:
    return slice(index * _BLOCK_SIZE, (index + 1) * _BLOCK_SIZE)


def compute_debts(
    transfers: Sequence[Transfer],
    fixed: Sequence[Transfer] = (),
    since: Iterable[Transfer] = (),
    tallies: TallyCache | None = None,
) -> Debts:
    """Return who owes whom after a sequence of transfers between people.

    People only owe those from whom they received something.

    transfers: the transfers, in order.
    fixed: a plan of payments that members recorded to settle all debts from `transfers`. These payments are owed in
        place of the earlier debts until they are made (see `count_for_fixed`).
    since: the transfers after that plan.
    tallies: cached totals of `transfers`, used if `fixed` is empty.
    """
    unpaid = Counter[Pair]()
    for transfer in fixed:
        unpaid[transfer[:2]] += transfer.amount
    if fixed:
        # Keep the debts from transfers that began to count after the plan was recorded, or were unknown then.
        transfers = [
            Transfer(transfer.whom, transfer.who, transfer.amount)
            for transfer in settle_balances(sum_balances([*transfers, *fixed]))
        ]
    tally = (tallies or TallyCache()).get_tally(list(transfers))
    pairs = tally.pairs
    for transfer in since:
        pair = transfer[:2]
        paid = count_for_fixed(transfer, unpaid[pair], pairs[pair] - pairs[pair[::-1]])
        unpaid[pair] -= paid
        if transfer.amount > paid:
            tally.add([transfer._replace(amount=transfer.amount - paid)])
    net = {pair: amount - pairs.get(pair[::-1], 0) for pair, amount in sorted(pairs.items())}
    return Debts({pair: amount for pair, amount in net.items() if amount > 0}, dict(+unpaid))


def count_for_fixed(transfer: Transfer, fixed: int, other_debt: int) -> int:
    """Return how much of a transfer pays off a planned settlement payment between the same two people.

    A share of a bill pays off nothing. Nor does money without a stated purpose if it is exactly `other_debt`,
    since it settles that debt. All other money pays off the planned payment first (see `compute_debts`).

    fixed: the part of the planned payment that is still owed.
    other_debt: what the giver owes the same person apart from the plan.
    """
    if transfer.is_bill_share or (transfer.is_unassigned and transfer.amount == other_debt):
        return 0
    return min(transfer.amount, fixed)
