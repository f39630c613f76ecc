"""The accounting periods that a council has closed by adopting a text.

They never change, even if members leave or lose a phone later. Entries that arrive late, or whose authors did not know
that the period was closed, belong to the next period.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...codec import encode
from ...ids import Digest, digest
from ...log.dag import Dag
from ..epoch.branch import Branch
from ..operations.accounts import Close, Entry
from ..riders import list_deciding_operations
from ..voting.ballot import Ballot
from .accounts import Account
from .entry_status import Confirmation, EntryStatus, compute_entry_status, is_household_credited, is_reversal
from .objection_period import EntryResponses, is_objection_period_over
from .permissions import AccountingRights
from .signed_entry import SignedEntry, get_log_position

__all__ = ["Balances", "BookContents", "ClosedPeriod", "ClosedPeriods", "compute_balances_digest"]

Balances = Mapping[str, Counter[Account]]
"""The balances of all accounts: unit -> account -> balance. An account that is left out has the balance 0."""


def _include_all(operation: bytes) -> bool:
    return True


@dataclass(frozen=True, slots=True)
class BookContents:
    """The contents of a council's accounts: the entries that this program can read, and the confirmations of each.

    yes: returns the confirmations of the entry with a given id.
    """

    entries: Mapping[bytes, SignedEntry[Entry]]
    yes: Callable[[bytes], Collection[Confirmation]]
    on: Callable[[bytes], Iterable[bytes]]
    """A function that returns the ids of all operations that refer to the operation with a given id."""
    responses: Callable[[bytes], EntryResponses]
    """A function that returns the objections to an entry, and the tellers' statements that they have the entry."""
    twins: Mapping[bytes, Sequence[SignedEntry[Any]]]
    """Maps the id of each twin to all of them. The three functions answer for all twins together."""

    def map_standing(
        self, ids: Iterable[bytes], is_closed: Callable[[bytes], bool], there: Callable[[bytes], bool] = _include_all
    ) -> dict[bytes, bytes]:
        """Map the twins of these operations to the one under whose id they are booked. Others are left out.

        is_closed: whether a closed period has booked this id.
        there: a filter: operations for whose id it returns False come last.
        """
        standing = dict[bytes, bytes]()
        for id in ids:
            if id in self.twins and id not in standing:
                twins = self.twins[id]
                first = min(twins, key=lambda one: (not is_closed(one.id), not there(one.id), get_log_position(one)))
                standing |= {one.id: first.id for one in twins}
        return standing

    def compute_status(
        self,
        id: bytes,
        rights: AccountingRights,
        at: int | None = None,
        there: Callable[[bytes], bool] = _include_all,
        *,
        ruled: bool = False,
        placed: bool = False,
        closed: Container[bytes] = (),
    ) -> EntryStatus:
        """Return which lines of an accounting entry are included in the balances, and who has yet to confirm it.

        id: the entry's id.
        rights: who may confirm entries.
        at: the number of the epoch whose members and treasurers can confirm it, or None for the latest.
        there: a filter: operations for whose id it returns False are ignored.
        ruled: whether the council decided that the entry needs no further confirmation.
        placed: whether a closed period already includes the entry's lines about cash boxes and bank accounts.
        closed: the entries of the closed periods.
        """
        return compute_entry_status(
            id,
            self.entries[id].body,
            [confirmation for confirmation in self.yes(id) if there(confirmation[0])],
            rights,
            at,
            ruled=ruled,
            there=placed,
            back=self.takes_back(id, rights, at, there, closed),
            unopposed=lambda: self.is_unopposed(id, rights, at, there),
        )

    def is_unopposed(
        self, id: bytes, rights: AccountingRights, at: int | None = None, there: Callable[[bytes], bool] = _include_all
    ) -> bool:
        """Return whether a quorum of tellers has signed that no one objected to an accounting entry for three days.

        rights: who had the right to sign these statements and objections.
        at: the number of the epoch as of which this is judged, or None for the latest.
        there: a filter: operations for whose id it returns False are ignored.
        """
        responses = self.responses(id)
        if id not in self.twins:
            return is_objection_period_over(self.entries[id], responses, rights, at, there)
        stated = {entry for statement in responses.seen for entry in statement.body.entries}
        twins = (twin for twin in self.twins[id] if twin.id in stated)
        return any(is_objection_period_over(twin, responses.select(twin.id), rights, at, there) for twin in twins)

    def takes_back(
        self,
        id: bytes,
        rights: AccountingRights,
        at: int | None = None,
        there: Callable[[bytes], bool] = _include_all,
        closed: Container[bytes] = (),
    ) -> bool:
        """Return whether the accounting entry `id` is the first by which a treasurer reverses a charge to households.

        Under the rules `folkmoot/4` such a reversal needs no one else's confirmation, since the charge needed none.

        rights: who may sign and confirm entries.
        at: the number of the epoch as of which this is judged, or None for the latest.
        there: a filter: operations for whose id it returns False are ignored.
        closed: the entries of the closed periods. Under the rules `folkmoot/9`, a reversal among them stays the first.
        """
        body = self.entries[id].body
        charge = self.entries.get(body.on or b"")
        if charge is None or not (is_household_credited(body) and is_reversal(body, charge.body) and there(charge.id)):
            return False
        if not rights.lets_take_back(at) or is_household_credited(charge.body):
            return False
        twins = self.twins.get(id, [self.entries[id]])
        # The author is checked first, since any member can write thousands of reversals, and each reads all others.
        is_by_treasurer = any(rights.holds(twin.id, keeper=True, at=at) for twin in twins)
        if not is_by_treasurer or self.compute_status(charge.id, rights, at, there).missing:
            return False
        settled = (self.entries[other] for other in self.on(charge.id) if other in closed)
        if rights.can_have_twins(charge.id) and any(is_reversal(entry.body, charge.body) for entry in settled):
            return False
        referring = [self.entries[other] for other in self.on(charge.id) if other in self.entries and there(other)]
        reversals = [
            entry
            for entry in referring
            if is_reversal(entry.body, charge.body) and rights.holds(entry.id, keeper=True, at=at)
        ]
        return bool(reversals) and min(reversals, key=get_log_position) in twins


@dataclass(frozen=True, slots=True)
class ClosedPeriod:
    """A period of a council's accounts that can no longer change.

    close: the `book.close` operation that closed it.
    version: the text whose adoption closed it.
    epoch: the number of the epoch that adopted the text.
    entries: those that began to count in this period; each entry is in exactly one period.
    balances: the balances at its end.
    """

    close: bytes | None = None
    version: bytes = b""
    epoch: int = 0
    entries: frozenset[bytes] = frozenset()
    balances: Balances = field(default_factory=dict)
    there: frozenset[bytes] = frozenset()
    """Entries that were not confirmed yet at the end of the period. Only their lines about places where money is kept
    counted by then.
    """


def compute_balances_digest(balances: Balances) -> Digest:
    """Return the hash of all account balances, which a `book.close` operation states when it closes a period.

    The hash covers a sorted list with one `[currency or unit, account type, account name, amount]` for each balance.
    """
    rows = [[unit, *account, amount] for unit, amounts in balances.items() for account, amount in amounts.items()]
    return digest(encode(sorted(rows)))


class ClosedPeriods:
    """The periods of one council's accounts that it has closed, in order."""

    def __init__(
        self, dag: Dag, branch: Branch, rights: AccountingRights, ballots: Mapping[bytes, Ballot] | None = None
    ) -> None:
        self._dag = dag
        self._branch = branch
        self._rights = rights
        self._ballots = {} if ballots is None else ballots
        self._next_epoch = 0
        self._referred: dict[bytes, list[bytes]] = {}  # A version that waits for endorsement -> what decided it.
        self.closed: list[ClosedPeriod] = []
        self.counted: set[bytes] = set()
        """The entries of all closed periods."""
        self._counted_before: dict[bytes, frozenset[bytes]] = {}

    @property
    def last(self) -> ClosedPeriod:
        """The last closed period, or an empty one if there is none."""
        return self.closed[-1] if self.closed else ClosedPeriod()

    def has_booked(self, id: bytes) -> bool:
        """Return whether the closed periods include an entry, or its lines about places."""
        return id in self.counted or id in self.last.there

    def follow(self, closes: Mapping[bytes, SignedEntry[Close]], contents: BookContents) -> set[bytes]:
        """Close the accounting periods that the council has decided to close since the last call.

        It decides this by adopting a text to which a `book.close` operation belongs. Return the ids of the entries
        whose status may change as a result.

        closes: all `book.close` operations, by id.
        contents: the entries and confirmations in the accounts.
        """
        affected = set[bytes]()
        for number in range(self._next_epoch, len(self._branch.links)):
            adopted = list(self._follow_adoptions(number))
            # Newer rules close periods in the order of the decisions, older ones in the log order of the closes.
            steps = [[adoption] for adoption in adopted] if self._rights.adopts_in_order(number) else [adopted]
            for adoptions, close in (
                (step, close) for step in steps for close in sorted(closes.values(), key=get_log_position)
            ):
                if any(
                    close.body.on == version and all(self._dag.builds_on(id, [close.id]) for id in deciding)
                    for version, deciding in adoptions
                ):
                    period = self.close(close, contents, number)
                    if period is not None:
                        self.closed.append(period)
                        self.counted |= period.entries
                        affected |= period.entries | period.there
        self._next_epoch = len(self._branch.links)
        return affected

    def _follow_adoptions(self, number: int) -> Iterator[tuple[bytes, list[bytes]]]:
        """Yield the versions that can close a period in an epoch, each with the operations that decided it."""
        for effect in self._branch.links[number].effects:
            if effect["kind"] == "adopt":
                rules = self._rights.get_deciding_rules(number)
                deciding = list_deciding_operations(effect, rules, self._ballots)
                if "referred" in effect and rules.delegates_only_propose:
                    self._referred[effect["version"]] = deciding
                else:
                    yield effect["version"], deciding
            elif effect["kind"] == "in-force" and effect["version"] in self._referred:
                yield effect["version"], self._referred.pop(effect["version"])

    def close(self, close: SignedEntry[Close], contents: BookContents, number: int) -> ClosedPeriod | None:
        """Return the accounting period that the `book.close` operation `close` would close.

        None if the operation does not follow the last closed period, or if its digest of the balances is wrong.

        contents: the entries and confirmations in the accounts.
        number: the number of the epoch in which the period would be closed. The council closes it by adopting the text
            to which `close` is attached.
        """
        body = close.body
        if body.after != self.last.close:
            return None
        period = self.sum_up(contents, body.entries or (), close.id)
        if compute_balances_digest(period.balances) != body.balances:
            return None
        return ClosedPeriod(close.id, body.on, number, period.entries, period.balances, period.there)

    def sum_up(self, contents: BookContents, ruled: Iterable[bytes] = (), of: bytes | None = None) -> ClosedPeriod:
        """Compute the entries and final balances of the accounting period that would be closed next.

        Its entries are those that need no further confirmation and are in no closed period yet.

        contents: the entries and confirmations in the accounts.
        ruled: the ids of entries to include even if confirmations are missing.
        of: an operation from whose point of view to compute this, or None for everything that is known here. Only its
            causal past is included, and the rights to confirm entries are those of the epoch on which it builds.
        """
        last = self.last
        epoch = self._rights.epoch if of is None else self._dag.epoch[self._dag.rows[of]]
        is_in_past = self._build_ancestor_test(of, epoch)
        balances = defaultdict[str, Counter[Account]](Counter)
        for unit, amounts in last.balances.items():
            balances[unit].update(amounts)
        counted = set[bytes]()
        partly_counted = set[bytes]()
        standing = contents.map_standing(contents.twins, self.has_booked, is_in_past)
        ruled = {standing.get(id, id) for id in ruled}
        for id in contents.entries.keys() - self.counted:
            was_partly_counted = id in last.there
            # A closing need not build on the last one. If it dropped such an entry, the next would add its lines again.
            is_carried_over = was_partly_counted and self._rights.can_have_twins(id)
            if not (is_in_past(id) or is_carried_over) or standing.get(id, id) != id:
                continue
            status = contents.compute_status(
                id, self._rights, epoch, is_in_past, ruled=id in ruled, placed=was_partly_counted, closed=self.counted
            )
            if was_partly_counted:
                _add_balances(
                    balances,
                    compute_entry_status(id, contents.entries[id].body, (), self._rights, epoch, there=True),
                    -1,
                )
            _add_balances(balances, status, 1)
            if not status.missing:
                counted.add(id)
            elif status.lines:
                partly_counted.add(id)
        nonzero = {
            unit: Counter({account: amount for account, amount in amounts.items() if amount})
            for unit, amounts in balances.items()
        }
        return ClosedPeriod(
            entries=frozenset(counted),
            balances={unit: amounts for unit, amounts in nonzero.items() if amounts},
            there=frozenset(partly_counted),
        )

    def counted_before(self, of: bytes, contents: BookContents) -> frozenset[bytes]:
        """Return the ids of the accounting entries that were included in the balances when operation `of` was signed.

        These are the entries of the periods closed by then, and those for which its author knew of all necessary
        confirmations. The result never changes.

        contents: the entries and confirmations in the accounts.
        """
        if of not in self._counted_before:
            self._counted_before[of] = self.select_counted(
                of, contents, frozenset(contents.entries).union(self.counted)
            )
        return self._counted_before[of]

    def select_counted(self, of: bytes, contents: BookContents, among: frozenset[bytes]) -> frozenset[bytes]:
        """Return the part of `counted_before` that is `among` these entries. It reads no others, and caches nothing."""
        epoch = self._dag.epoch[self._dag.rows[of]]
        is_in_past = self._build_ancestor_test(of, epoch)
        periods = [period.entries for period in self.closed if period.epoch <= epoch]
        counted = {id for entries in periods for id in entries & among}
        standing = contents.map_standing(among, counted.__contains__, is_in_past)
        closed = self.counted if len(periods) == len(self.closed) else frozenset[bytes]().union(*periods)
        for id in among - counted:
            is_known = id in contents.entries and is_in_past(id) and standing.get(id, id) == id
            if is_known and not contents.compute_status(id, self._rights, epoch, is_in_past, closed=closed).missing:
                counted.add(id)
        return frozenset(counted)

    def _build_ancestor_test(self, operation: bytes | None, epoch: int) -> Callable[[bytes], bool]:
        """Return a function that takes an operation's id, and returns whether that is an ancestor of `operation`.

        If `operation` is None, the function always returns True.

        epoch: the number of the epoch on which `operation` builds. Everything in that epoch or an earlier one is an
            ancestor.
        """
        rows = self._dag.rows
        absorbed = self._dag.absorbed
        if operation is None:
            return lambda id: True
        stack = [rows[operation]]
        later = set[int]()
        while stack:
            for dep in self._dag.deps(stack.pop()):
                if absorbed[dep] > epoch and dep not in later:
                    later.add(dep)
                    stack.append(dep)
        return lambda id: absorbed[rows[id]] <= epoch or rows[id] in later


def _add_balances(balances: Mapping[str, Counter[Account]], status: EntryStatus, sign: int) -> None:
    for account, amount in status.lines:
        balances[status.unit][account] += sign * amount
