"""The balances of a council's accounts, updated on demand and only for the entries that have changed."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from types import MappingProxyType
from typing import Any, Final

from ..operations.accounts import Close, Entry
from .accounts import MEMBER_ACCOUNT, Account, is_between_members
from .closed_periods import BookContents, ClosedPeriod, ClosedPeriods
from .entry_status import EntryStatus, can_treasurer_confirm, is_recipient, is_reversal
from .permissions import AccountingRights
from .signed_entry import SignedEntry

__all__ = ["Ledger"]

_NO_BALANCES: Final[Mapping[Any, int]] = MappingProxyType(Counter())
_NO_ACCOUNTS: Final = frozenset[Account]()


class Ledger:
    """The balances of one council's accounts, and which accounting entries count.

    contents: the entries and their confirmations.
    closes: the `book.close` operations, which close periods. The caller may change this mapping and `contents` later.
    tell: called with the ids of the entries whose status may have changed.
    """

    def __init__(
        self,
        contents: BookContents,
        closes: Mapping[bytes, SignedEntry[Close]],
        rights: AccountingRights,
        periods: ClosedPeriods,
        tell: Callable[[Iterable[bytes]], None],
    ) -> None:
        self._contents = contents
        self._closes = closes
        self._rights = rights
        self._periods = periods
        self._on_change = tell
        self._counting: dict[bytes, Entry] = {}
        self._unconfirmed: dict[bytes, EntryStatus] = {}
        self._balances: defaultdict[str, Counter[Account]] = defaultdict(Counter)
        self._between: defaultdict[str, Counter[tuple[Account, Account]]] = defaultdict(Counter)
        # These entries are updated on demand, in order of arrival, which is also their order in memory.
        self._outdated: dict[bytes, None] = {}
        # These entries have a confirmation that no epoch has absorbed yet, so it may still lose its effect.
        self._provisional: set[bytes] = set()
        self._standing: dict[bytes, bytes] = {}
        self._epoch = 0

    def touch(self, entries: Iterable[bytes]) -> None:
        """Invalidate the cached status of the accounting entries with these ids."""
        touched = dict.fromkeys(entries)
        self._outdated.update(touched)
        self._on_change(touched)

    def map_standing(self) -> Mapping[bytes, bytes]:
        """Map the id of each twin to the one under which they are all booked and shown."""
        if self._contents.twins or self._standing:
            self._update()
        return self._standing

    def counts(self, id: bytes) -> bool:
        """Return whether an accounting entry has taken effect, usually because everyone concerned has confirmed it."""
        self._update()
        return self._standing.get(id, id) in self._counting

    def missing(self, id: bytes) -> frozenset[Account]:
        """Return the accounts for which the accounting entry `id` still lacks a confirmation. Empty if it counts.

        For example, members confirm for their own accounts, and a treasurer for the bank account.
        """
        self._update()
        id = self._standing.get(id, id)
        return _NO_ACCOUNTS if id in self._counting else self._unconfirmed[id].missing

    def waiting(self) -> Iterable[bytes]:
        """Return the ids of the accounting entries that still lack a confirmation, and so do not count yet."""
        self._update()
        return self._unconfirmed

    def units(self) -> list[str]:
        """Return the units that occur in the balances, such as `min` and `EUR`, sorted."""
        self._update()
        return sorted(unit for unit, accounts in self._balances.items() if accounts)

    def balances(self, unit: str) -> Mapping[Account, int]:
        """Map each account to its balance in `unit`, such as `EUR`: what it has given minus what it has received.

        An account that is not included has a balance of 0.
        """
        self._update()
        return self._balances.get(unit, _NO_BALANCES)

    def between(self, unit: str) -> Mapping[tuple[Account, Account], int]:
        """Return the net debt between each pair of members in `unit`, as `(creditor, debtor)` -> amount above 0.

        Only entries among members count for this.
        """
        self._update()
        debts: Mapping[tuple[Account, Account], int] = self._between.get(unit, {})
        return {(a, b) if amount > 0 else (b, a): abs(amount) for (a, b), amount in debts.items()}

    def closing(self) -> ClosedPeriod:
        """Return the entries and balances of the current accounting period, as `book.close` would close it now.

        The result equals that of `ClosedPeriods.sum_up`, but comes from the running totals.
        """
        self._update()
        return ClosedPeriod(
            entries=frozenset(self._counting.keys() - self._periods.counted),
            balances={unit: Counter(amounts) for unit, amounts in self._balances.items() if amounts},
            there=frozenset(id for id, status in self._unconfirmed.items() if status.lines),
        )

    def closed(self) -> list[ClosedPeriod]:
        """Return the accounting periods that the council ended with a `book.close` operation, the earliest first."""
        self._update()
        return self._periods.closed

    # --- computing the balances -----------------------------------------------------------------

    def _update(self) -> None:
        if self._epoch != self._rights.epoch:
            if self._rights.have_rules_changed(self._epoch):
                self.touch(self._contents.entries)
            self._epoch = self._rights.epoch
            self.touch(self._provisional)
            self._provisional.clear()
            # Members who have left cannot confirm anything any more, so others may do it for them.
            self.touch(id for id, status in self._unconfirmed.items() if any(map(self._has_owner_left, status.missing)))
            self.touch(self._periods.follow(self._closes, self._contents))
        if self._outdated:
            if self._contents.twins or self._standing:
                self._update_twins()
            outdated = self._outdated
            self._outdated = {}
            for id in outdated:
                self._remove_entry(id)
                entry = self._contents.entries.get(id)
                if entry is not None and self._standing.get(id, id) == id:
                    (self._add_pair_entry if is_between_members(entry.body) else self._add_entry)(entry)

    def _update_twins(self) -> None:
        """Choose again which of the outdated twins stand, and invalidate the others and all that refers to them."""
        for id in self._outdated:
            self._standing.pop(id, None)
        standing = self._contents.map_standing(self._outdated, self._periods.has_booked)
        self._standing |= standing
        self.touch(standing)
        for id in set(standing.values()):
            self.touch(self._contents.on(id))

    def _has_owner_left(self, account: Account) -> bool:
        return account.sort == MEMBER_ACCOUNT and self._rights.away(account.name, None)

    def _remove_entry(self, id: bytes) -> None:
        body = self._counting.pop(id, None)
        if body is None:
            status = self._unconfirmed.pop(id, None)
            if status is not None:
                self._add_lines(status.unit, status.lines, -1)
        elif is_between_members(body):
            self._add_pair_amounts(body, -1)
        else:
            self._add_lines(body.unit, _list_lines(body), -1)

    def _add_entry(self, entry: SignedEntry[Entry]) -> None:
        id = entry.id
        body = entry.body
        periods = self._periods
        status = self._contents.compute_status(
            id, self._rights, ruled=id in periods.counted, placed=id in periods.last.there, closed=periods.counted
        )
        charge = self._contents.entries.get(body.on or b"")
        # Whether a reversal counts also depends on the rights behind its charge, and behind other reversals of it.
        reverses = charge is not None and id not in periods.counted and is_reversal(body, charge.body)
        if reverses or not all(map(self._rights.taken, self._list_confirming_operations(id))):
            self._provisional.add(id)
        if status.missing:
            self._unconfirmed[id] = status
        else:
            self._counting[id] = body
        self._add_lines(status.unit, status.lines, 1)

    def _list_confirming_operations(self, id: bytes) -> Iterator[bytes]:
        """Yield the ids of the operations that can make the entry `id` count.

        These are confirmations, and tellers' statements that no one has objected.
        """
        yield from (operation for operation, _ in self._contents.yes(id))
        yield from (statement.id for statement in self._contents.responses(id).seen)

    def _add_pair_entry(self, entry: SignedEntry[Entry]) -> None:
        """Add an entry between two members to the balances.

        The result is the same as that of `_add_entry`, in a fraction of the time. Nearly all entries are between two
        members.
        """
        id = entry.id
        body = entry.body
        rights = self._rights
        (_, first, amount), (_, second, _) = body.lines
        debtor = first if amount < 0 else second
        if entry.author == debtor and rights.holds(id):
            is_final = rights.taken(id)
        else:
            account = Account.of(MEMBER_ACCOUNT, debtor)
            confirming = [
                operation
                for operation, member in self._contents.yes(id)
                if member == debtor and rights.holds(operation)
            ]
            if not confirming and can_treasurer_confirm(account, body, rights, None):
                confirmations = self._contents.yes(id)
                confirming = [
                    operation
                    for operation, member in confirmations
                    if not is_recipient(member, body) and rights.holds(operation, keeper=True)
                ]
            is_final = id in self._periods.counted or any(map(rights.taken, confirming))
            if not (is_final or confirming):
                if not self._contents.is_unopposed(id, rights):
                    self._unconfirmed[id] = EntryStatus(body.unit, frozenset({account}), ())
                    return
                is_final = all(rights.taken(statement.id) for statement in self._contents.responses(id).seen)
        if not is_final:
            self._provisional.add(id)
        self._counting[id] = body
        self._add_pair_amounts(body, 1)

    def _add_pair_amounts(self, body: Entry, sign: int) -> None:
        """Add the amounts of an entry between two members to the balances, or subtract them.

        sign: 1 to add them, -1 to subtract them.
        """
        (_, first_id, amount), (_, second_id, _) = body.lines
        first = Account.of(MEMBER_ACCOUNT, first_id)
        second = Account.of(MEMBER_ACCOUNT, second_id)
        balances = self._balances[body.unit]
        amount = sign * amount
        _add_amount(balances, first, amount)
        _add_amount(balances, second, -amount)
        _add_amount(self._between[body.unit], (first, second), amount)

    def _add_lines(self, unit: str, lines: Collection[tuple[Account, int]], sign: int) -> None:
        balances = self._balances[unit]
        for account, amount in lines:
            _add_amount(balances, account, sign * amount)
        if all(account.sort == MEMBER_ACCOUNT for account, _ in lines):
            between = self._between[unit]
            debtors = [account for account, amount in lines if amount < 0]
            for creditor, amount in lines:
                if amount > 0:
                    pair, direction = (
                        ((creditor, debtors[0]), 1) if creditor < debtors[0] else ((debtors[0], creditor), -1)
                    )
                    _add_amount(between, pair, sign * direction * amount)


def _list_lines(body: Entry) -> list[tuple[Account, int]]:
    return [(Account.of(kind, name), amount) for kind, name, amount in body.lines]


def _add_amount(counts: Counter[Any], key: object, amount: int) -> None:
    total = counts.get(key, 0) + amount
    if total:
        counts[key] = total
    else:
        counts.pop(key, None)
