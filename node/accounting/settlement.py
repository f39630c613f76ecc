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


def sum_balances(given: Iterable[Transfer]) -> Counter[bytes]:
    """Return each person's balance: above 0 if they gave more than they received. The balances add up to 0."""
    found = Counter[bytes]()
    for one in given:
        found[one.who] += one.amount
        found[one.whom] -= one.amount
    return found


def settle_balances(balances: Mapping[bytes, int]) -> list[Transfer]:
    """Return a few payments that settle all balances.

    There are always fewer payments than people, and no one both pays and receives. If a debt equals what someone is
    owed, those two are matched. Otherwise the person who owes most pays the person who is owed most.

    Raises `ValueError` if the balances do not add up to 0.
    """
    left = {who: amount for who, amount in sorted(balances.items()) if amount}
    if sum(left.values()):
        raise ValueError("what was given and what was had differ")
    found = []
    while left:
        owes = [who for who, amount in left.items() if amount < 0]
        owed = {amount: who for who, amount in reversed(left.items()) if amount > 0}
        who = next((one for one in owes if -left[one] in owed), min(owes, key=left.__getitem__))
        whom = owed.get(-left[who], owed[max(owed)])
        amount = min(-left[who], left[whom])
        found.append(Transfer(who, whom, amount))
        left[who] += amount
        left[whom] -= amount
        left = {one: rest for one, rest in left.items() if rest}
    return found


def merge_household_debts(owed: Debts, homes: Collection[Household]) -> dict[tuple[Household, Household], int]:
    """Return the net debts between households, as `(debtor, creditor) -> amount`.

    The debts of a household's members are added up, and debts within a household are left out.

    homes: the sets of members who pay together. Everyone else is a household of one.
    """
    home = {who: one for one in homes for who in one}
    found = Counter[tuple[Household, Household]]()
    for (who, whom), amount in (*owed.fixed.items(), *owed.pairs.items()):
        found[home.get(who, frozenset({who})), home.get(whom, frozenset({whom}))] += amount
    rest = {pair: amount - found[pair[::-1]] for pair, amount in found.items()}
    return {pair: amount for pair, amount in rest.items() if amount > 0}


def list_fewest_payments(owed: Debts, gone: Collection[bytes] = ()) -> list[Transfer]:
    """Return a short list of payments that settle all debts between members.

    The unpaid part of a settlement plan that members recorded earlier is kept, and payments for all other debts are
    added.

    gone: members who have left. Debts to and from them stay as they are, so that no one else depends on whether they
        are ever paid.
    """
    found, here = Counter[Pair](owed.fixed), dict[Pair, int]()
    for pair, amount in owed.pairs.items():
        if pair[0] in gone or pair[1] in gone:
            found[pair] += amount
        else:
            here[pair] = amount
    for one in settle_balances(sum_balances(Transfer(whom, who, amount) for (who, whom), amount in here.items())):
        found[one[:2]] += one.amount
    back = {pair: found.get(pair[::-1], 0) for pair in found}
    return [Transfer(*pair, amount - back[pair]) for pair, amount in found.items() if amount > back[pair]]


class _Tally:
    """Running totals of the money or hours that people gave each other.

    pairs: (receiver, giver) -> amount.
    stands: person -> balance, without balances of 0.
    """

    def __init__(self, pairs: Mapping[Pair, int], stands: Mapping[bytes, int]) -> None:
        self.pairs, self.stands = Counter(pairs), dict(stands)

    def copy(self) -> "_Tally":
        return _Tally(self.pairs, self.stands)

    def add(self, some: Iterable[Transfer]) -> None:
        """Add transfers to the totals.

        Once all balances are 0, no one owes anything, even if money went round in a circle. Then `pairs` is emptied.
        """
        pairs, stands = self.pairs, self.stands
        for who, whom, amount, *_ in some:
            pairs[whom, who] += amount
            for one, change in ((who, amount), (whom, -amount)):
                now = stands.get(one, 0) + change
                if now:
                    stands[one] = now
                else:
                    stands.pop(one, None)
            if not stands:
                pairs.clear()


class TallyCache:
    """Caches the running totals of a growing list of transfers between people.

    If the list changes, only the transfers from the first changed block on are added up again.
    """

    def __init__(self) -> None:
        self._seen: list[Transfer] = []
        self._sums = [_Tally({}, {})]  # totals before each block of `_BLOCK_SIZE` transfers

    def get_tally(self, given: list[Transfer]) -> _Tally:
        """Return the totals of the transfers in `given`, as a copy that the caller may change."""
        same, whole = 0, min(len(self._sums) - 1, len(given) // _BLOCK_SIZE)
        while same < whole and given[_get_block(same)] == self._seen[_get_block(same)]:
            same += 1
        del self._sums[same + 1 :]
        self._seen, tally = given, self._sums[-1].copy()
        for step in range(same, len(given) // _BLOCK_SIZE):
            tally.add(given[_get_block(step)])
            self._sums.append(tally.copy())
        tally.add(given[_get_block(len(given) // _BLOCK_SIZE)])
        return tally


def _get_block(step: int) -> slice:
    return slice(step * _BLOCK_SIZE, (step + 1) * _BLOCK_SIZE)


def compute_debts(
    given: Sequence[Transfer],
    fixed: Sequence[Transfer] = (),
    since: Iterable[Transfer] = (),
    tallies: TallyCache | None = None,
) -> Debts:
    """Return who owes whom after a sequence of transfers between people.

    People only owe those from whom they received something.

    given: the transfers, in order.
    fixed: a plan of payments that members recorded to settle all debts from `given`. These payments are owed in place
        of the earlier debts until they are made (see `count_for_fixed`).
    since: the transfers after that plan.
    tallies: cached totals of `given`, used if `fixed` is empty.
    """
    left = Counter[Pair]()
    for one in fixed:
        left[one[:2]] += one.amount
    if fixed:
        # Keep the debts from transfers that began to count after the plan was recorded, or were unknown then.
        given = [Transfer(one.whom, one.who, one.amount) for one in settle_balances(sum_balances([*given, *fixed]))]
    tally = (tallies or TallyCache()).get_tally(list(given))
    pairs = tally.pairs
    for one in since:
        pair = one[:2]
        counts = count_for_fixed(one, left[pair], pairs[pair] - pairs[pair[::-1]])
        left[pair] -= counts
        if one.amount > counts:
            tally.add([one._replace(amount=one.amount - counts)])
    rest = {pair: amount - pairs.get(pair[::-1], 0) for pair, amount in sorted(pairs.items())}
    return Debts({pair: amount for pair, amount in rest.items() if amount > 0}, dict(+left))


def count_for_fixed(given: Transfer, fixed: int, other: int) -> int:
    """Return how much of a transfer pays off a planned settlement payment between the same two people.

    A share of a bill pays off nothing. Nor does money without a stated purpose if it is exactly the amount `other`,
    since it settles that debt. All other money pays off the planned payment first (see `compute_debts`).

    given: the transfer.
    fixed: the part of the planned payment that is still owed.
    other: what the giver owes the same person apart from the plan.
    """
    if given.is_bill_share or (given.is_unassigned and given.amount == other):
        return 0
    return min(given.amount, fixed)
