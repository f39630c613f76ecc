"""A council's book: the hours and money that members give each other.

The order in which operations arrive does not matter, and nothing that nodes have to agree on follows from the book. An
entry counts once those who received something have confirmed it. A confirmation is final. Someone who disputes an entry
is no longer asked to confirm it. Under the rules `folkmoot/5`, an entry also counts if no one disputes it for three
days.

Under the rules `folkmoot/9`, an entry or a bill can have twins (`twin_entries.py`). The book shows only the one that
stands, answers for it whichever id is given, and puts its id into the entries that refer to any of them.

Arguments of type `bytes` are the ids of operations, such as entries.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from typing import Any, Final, TypeGuard, TypeVar

from msgspec.structs import replace

from ...ids import Membership
from ...log.dag import Dag
from ..operations.accounts import AccountingBody, Bill, Close, EntriesSeen, Entry, Even, Gift, Mark, Receipt, Sign
from ..units import MINUTES, is_money
from .accounts import MEMBER_ACCOUNT, Account, is_supported_entry
from .changed_entries import ChangedEntries
from .closed_periods import BookContents, ClosedPeriod, ClosedPeriods
from .entry_status import (
    Confirmation,
    can_confirm,
    can_treasurer_confirm,
    is_household_credited,
    is_recipient,
    is_reversal,
)
from .ledger import Ledger
from .objection_period import EntryResponses, SilentTime, list_debtors, measure_silence
from .permissions import AccountingRights
from .repeated_entries import RepeatedEntries
from .signed_entry import SignedEntry, get_log_position, list_attachment_keys
from .twin_entries import TwinEntries

__all__ = ["Book", "SignedEntry"]

C = TypeVar("C", bound=AccountingBody)
_NO_IDS: Final = frozenset[bytes]()


class Book:
    """A council's bookkeeping: its records of hours or money (entries), their confirmations, and the balances."""

    def __init__(self, dag: Dag, rights: AccountingRights, periods: ClosedPeriods) -> None:
        self._rights = rights
        self._periods = periods
        self.changes = 0
        """A counter of operations that were added or removed."""
        self._operations: dict[bytes, SignedEntry[AccountingBody]] = {}
        self._entries: dict[bytes, SignedEntry[Entry]] = {}  # Only those that this program can read.
        self._unsupported: set[bytes] = set()
        self._closes: dict[bytes, SignedEntry[Close]] = {}
        self._bills: dict[bytes, SignedEntry[Bill]] = {}
        self._settlement_plans: dict[bytes, SignedEntry[Even]] = {}
        # Maps an operation to the entries that it marks, each with the hash of its line in a bank statement.
        self._marked: dict[bytes, list[tuple[bytes, bytes]]] = {}
        # Maps an operation to the operations that refer to it.
        self._referrers: defaultdict[bytes, set[bytes]] = defaultdict(set)
        self._holders: dict[bytes, set[bytes]] = {}  # Maps an attachment's key to the operations that have it.
        self._entry_list: list[SignedEntry[Entry]] = []
        self._is_sorted = True
        self._twins = TwinEntries(dag, rights, self._operations)
        self.repeats = RepeatedEntries(self)
        """Finds the entries that may record the same."""
        self._shown: tuple[tuple[int, int], list[SignedEntry[Entry]]] = ((0, 0), [])
        self._settled: tuple[tuple[int, int], dict[bytes, SignedEntry[Any]]] = ((0, 0), {})
        self._reversals: tuple[tuple[int, int], dict[bytes, list[SignedEntry[Entry]]]] = ((0, 0), {})
        self._contents = BookContents(
            self._entries,
            self._list_confirmations,
            self._list_references_to,
            self._list_responses_in_time,
            self._twins.groups,
        )
        self._changed = ChangedEntries(rights)
        self._ledger = Ledger(self._contents, self._closes, rights, periods, self._changed.touch)

    # --- adding operations ----------------------------------------------------------------------

    def add(self, written: SignedEntry[AccountingBody]) -> None:
        """Add an accounting operation, such as an entry or a confirmation, that the caller has validated."""
        self.changes += 1
        self._operations[written.id] = written
        references = _list_references(written.body)
        for target in references:
            self._referrers[target].add(written.id)
        self._changed.record_change(written.id, references)
        for key in list_attachment_keys(written):
            self._holders.setdefault(key, set()).add(written.id)
        if _has_body_type(written, Entry):
            if written.body.mark is not None:
                self._marked[written.id] = [(written.id, written.body.mark)]
            if is_supported_entry(written.body):
                self._entries[written.id] = written
                self._twins.add(written)
                self.repeats.add(written)
                if self._entry_list and get_log_position(written) < get_log_position(self._entry_list[-1]):
                    self._is_sorted = False  # This is rare, unless the author was offline.
                self._entry_list.append(written)
                self._note_changes(
                    (written.id,) if not is_household_credited(written.body) else (written.id, written.body.on or b"")
                )
            else:
                self._unsupported.add(written.id)
        elif isinstance(written.body, Sign | EntriesSeen):
            self._note_changes(written.body.entries)
        elif _has_body_type(written, Bill):
            self._bills[written.id] = written
            if is_money(written.body.unit):
                self._twins.add(written)
            self._ledger.touch((written.id,))
        elif _has_body_type(written, Close):
            self._closes[written.id] = written
        elif _has_body_type(written, Even):
            self._settlement_plans[written.id] = written
        elif _has_body_type(written, Mark):
            self._marked[written.id] = written.body.marks

    def finish_batch(self) -> None:
        """Find the twins of the operations that were added before the log had them."""
        self._twins.catch_up()

    def discard(self, operation: bytes) -> SignedEntry[AccountingBody]:
        """Remove an accounting operation that the log has dropped, and return it so that it can be added again."""
        self.changes += 1
        removed = self._operations.pop(operation)
        if operation in self._entries or operation in self._bills:
            self._ledger.touch([operation, *(twin.id for twin in self._twins.discard(removed))])
        references = _list_references(removed.body)
        for target in references:
            self._referrers[target].discard(operation)
        self._changed.record_change(operation, references)
        for key in list_attachment_keys(removed):
            self._holders[key].discard(operation)
        if self._entries.pop(operation, None) is not None:
            self._entry_list = [entry for entry in self._entry_list if entry.id != operation]
            self._note_changes((operation, getattr(removed.body, "on", None) or b""))
        elif isinstance(removed.body, Sign | EntriesSeen):
            self._note_changes(removed.body.entries)
        self._unsupported.discard(operation)
        self._bills.pop(operation, None)
        self._closes.pop(operation, None)
        self._settlement_plans.pop(operation, None)
        self._marked.pop(operation, None)
        return removed

    def _note_changes(self, entries: Iterable[bytes]) -> None:
        """Make the ledger check again whether these records of hours or money (entries) belong in the balances.

        The same goes for all operations that refer to them.
        """
        for id in entries:
            self._ledger.touch((id, *self._referrers.get(id, ())))

    def begin(self) -> int:
        """Start tracking changes to accounting operations, and return the initial cursor to pass to `moved`.

        Call this when reading all entries once; `moved` then reports which ones have to be read again.
        """
        self._ledger.closed()
        return self._changed.begin(self._operations)

    def moved(self, number: int) -> tuple[int, set[bytes]]:
        """Return a new cursor, and the ids of the accounting operations that may have changed since cursor `number`.

        A change is anything that a program shows with an operation: whether it counts, who still has to confirm it, its
        bill and its receipts. So an operation is also returned if it refers to a changed one, or the reverse. Added and
        removed operations are included.

        number: a value that `begin` or an earlier call returned.
        """
        self._ledger.closed()
        number, moved = self._changed.since(number)
        affected = set(moved)
        for id in moved:
            affected |= self._referrers.get(id, _NO_IDS)
            for target in self._list_references_from(id):
                # A member who disputes a share also disputes its bill.
                affected |= {target, *self._list_references_from(target)}
        standing = self._ledger.map_standing()
        return number, affected | {standing[id] for id in affected & standing.keys()}

    def _list_references_from(self, id: bytes) -> Collection[bytes]:
        return _list_references(self._operations[id].body) if id in self._operations else ()

    def word(self, id: bytes) -> SignedEntry[AccountingBody]:
        """Return the accounting operation with this id. It must have been added with `add`."""
        return self._operations[id]

    # --- entries and bills ----------------------------------------------------------------------

    def entries(self) -> list[SignedEntry[Entry]]:
        """Return all records of hours or money (entries) in log order, including those that are not in the balances.

        Entries that only a newer program can read are left out. Do not change the result.
        """
        if not self._is_sorted:
            self._entry_list.sort(key=get_log_position)
            self._is_sorted = True
        if not self._twins.groups:
            return self._entry_list
        state = (self.changes, self._rights.epoch)
        if self._shown[0] != state:
            self._shown = (state, self._show_all(self._entry_list))
        return self._shown[1]

    def _show_all(self, operations: Iterable[SignedEntry[Any]]) -> list[SignedEntry[Any]]:
        """Return those of these entries or bills that stand, as `_show` presents them."""
        standing = self._ledger.map_standing()
        return [_rename(self._settle(one), standing) for one in operations if standing.get(one.id, one.id) == one.id]

    def _show(self, operations: Mapping[bytes, SignedEntry[C]], id: bytes) -> SignedEntry[C] | None:
        """Return the entry or bill that stands for `id`, with the standing ids of those that it refers to."""
        if not self._twins.groups:
            return operations.get(id)
        standing = self._ledger.map_standing()
        written = operations.get(standing.get(id, id))
        return None if written is None else _rename(self._settle(written), standing)

    def _settle(self, written: SignedEntry[Any]) -> SignedEntry[Any]:
        """Return an entry or a bill that stands, with the `on` and `mark` that a later twin cannot replace."""
        if written.body.on is None or written.id not in self._twins.groups:
            return written
        state = (self.changes, self._rights.epoch)
        if self._settled[0] != state:
            self._settled = (state, {})
        known = self._settled[1]
        if written.id not in known:
            known[written.id] = replace(written, body=self._twins.find_settled(written).body)
        return known[written.id]

    def list_twins(self, id: bytes, limit: int | None = None) -> list[bytes]:
        """Return all ids of an entry or a bill: `id` itself, and then those of its twins in the order of the log.

        limit: only consider so many twins, those that were added first.
        """
        twins = sorted(self._twins.groups.get(id, [])[:limit], key=get_log_position)
        return [id, *(twin.id for twin in twins if twin.id != id)]

    def _show_ids(self, ids: frozenset[bytes]) -> frozenset[bytes]:
        standing = self._ledger.map_standing()
        twins = standing.keys() & ids
        return ids - twins | {standing[id] for id in twins} if twins else ids

    def entry(self, id: bytes) -> SignedEntry[Entry] | None:
        """Return the record of hours or money (entry) with this id.

        Return None if there is none, or if only a newer program can read it.
        """
        return self._show(self._entries, id)

    def list_holders(self, key: bytes) -> list[bytes]:
        """Return the ids of the operations with an attachment that has this key (`list_attachment_keys`)."""
        return list(self._holders[key])

    def can_have_twins(self, id: bytes) -> bool:
        """Return whether an entry was written under rules that recognize it if it is signed again."""
        return self._rights.can_have_twins(id)

    def is_gift(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether a time bank entry records that members gave away hours from their own balances.

        Their balances then go down, and the receivers' go up. An entry for work raises the worker's balance instead.
        """
        target = self._operations.get(entry.body.on or b"")
        return target is not None and isinstance(target.body, Gift)

    def list_reversals(self, entry: SignedEntry[Entry]) -> list[SignedEntry[Entry]]:
        """Return the entries that name `entry` in `on` and move the same amounts back, whether or not they count.

        They are in log order. Do not change the result. It is cached, since any number of entries can name this one.
        """
        state = (self.changes, self._rights.epoch)
        if self._reversals[0] != state:
            self._reversals = (state, {})
        known = self._reversals[1]
        if entry.id not in known:
            others = filter(None, map(self.entry, self._list_references_to(entry.id)))
            known[entry.id] = sorted((one for one in others if is_reversal(one.body, entry.body)), key=get_log_position)
        return known[entry.id]

    def unread(self) -> int:
        """Return how many records of hours or money (entries) are left out of the balances as unreadable.

        A newer program wrote them with accounts or units that this one does not know.
        """
        return len(self._unsupported)

    def bills(self) -> list[SignedEntry[Bill]]:
        """Return the bills in money that someone paid for several people, in the order of the log."""
        bills = self._show_all(bill for bill in self._bills.values() if is_money(bill.body.unit))
        return sorted(bills, key=get_log_position)

    def parts(self, bill: SignedEntry[Bill]) -> list[SignedEntry[Entry]]:
        """Return the entries that record members' shares of a bill (an expense that one member paid), in log order.

        Such an entry names the bill in `on`, has the same unit, and credits the payer. Each counts on its own, once the
        member who owes it has confirmed it. As soon as one counts, the amount paid is the bill's `paid`. The payer's
        own share is the remainder. The entries can add up to more than the bill, which the web pages then point out.
        """
        candidates = self._show_all(filter(None, map(self._entries.get, self._list_references_to(bill.id))))
        return sorted((entry for entry in candidates if _is_bill_share(entry.body, bill.body)), key=get_log_position)

    def bill(self, id: bytes) -> SignedEntry[Bill] | None:
        """Return the bill (an expense in money or hours that several people share) with this id, or None."""
        return self._show(self._bills, id)

    def list_purposes(self, bill: SignedEntry[Bill]) -> set[bytes]:
        """Return the ids of what a bill belongs to. There are several if its order was signed again with it."""
        return {twin.body.on for twin in self._twins.groups.get(bill.id, [bill]) if twin.body.on is not None}

    def bill_of(self, entry: SignedEntry[Entry]) -> SignedEntry[Bill] | None:
        """Return the bill (a shared expense that one member paid) of which `entry` is someone's share, or None."""
        bill = self.bill(entry.body.on or b"")
        return bill if bill is not None and _is_bill_share(entry.body, bill.body) else None

    def receipts(self, id: bytes) -> list[tuple[bytes, int]]:
        """Return the receipt files attached to an entry or a bill, as `(operation id, attachment index)`.

        The receipts of the entry itself are first, followed by those that people added later, in the order of the log.
        Some of them may have been erased.
        """
        later = [
            operation
            for operation in map(self._operations.__getitem__, self._list_references_to(id))
            if isinstance(operation.body, Receipt)
        ]
        operations = [self._operations[id], *sorted(later, key=get_log_position)]
        return [
            (operation.id, index) for operation in operations for index in getattr(operation.body, "files", None) or ()
        ]

    def marks(self) -> dict[bytes, set[bytes]]:
        """Map the hash of each imported line of a bank statement to the ids of the accounting entries that record it.

        A line has several entries if two people imported it independently. Only imports by treasurers are included, and
        no entry that its author has withdrawn.
        """
        standing = self._ledger.map_standing()
        marked = {
            (standing.get(entry, entry), standing.get(mark, mark))
            for operation, marks in self._marked.items()
            if self._rights.holds(operation, keeper=True)
            for entry, mark in marks
        }
        entries = defaultdict[bytes, set[bytes]](set)
        for entry, mark in marked:
            if self.counts(entry) or self._operations[entry].author not in self.list_responders(entry, no=True):
                entries[mark].add(entry)
        return dict(entries)

    # --- confirmations --------------------------------------------------------------------------

    def counts(self, id: bytes) -> bool:
        """Return whether a record of hours or money (an entry) is included in the balances.

        It usually is once those who received something have confirmed it.
        """
        return self._ledger.counts(id)

    def missing(self, id: bytes) -> frozenset[Account]:
        """Return the accounts that still need a confirmation before a record of hours or money enters the balances.

        There are none if it is already included. A `member` account is confirmed by that member. Hours for the whole
        council (`ours`) are confirmed by anyone who did not do the work, and all other accounts by a treasurer. See
        `may_say`.
        """
        return self._ledger.missing(id)

    def waiting(self) -> list[SignedEntry[Entry]]:
        """Return the records of hours or money (entries) that still need a confirmation to enter the balances.

        They are in log order, and include disputed ones.
        """
        return sorted(self._show_all(self._entries[id] for id in self._ledger.waiting()), key=get_log_position)

    def list_responders(self, id: bytes, no: bool = False) -> set[Membership]:
        """Return the members who have confirmed a record of hours or money (an entry), its author included.

        With `no`, return those who dispute it. A member may have done both. An author withdraws an entry by
        disputing it.
        """
        return {response.author for response in self._list_responses(id, no) if self._rights.holds(response.id)}

    def list_objectors(self, id: bytes) -> set[Membership]:
        """Return the members who have disputed an entry, and have not confirmed it later in the log."""
        objectors = set[Membership]()
        responses = [*self._list_responses(id), *self._list_responses(id, no=True)]
        for response in sorted((one for one in responses if self._rights.holds(one.id)), key=get_log_position):
            if not _has_body_type(response, Sign):
                continue  # Signing an entry again after a restore is no answer.
            if response.body.no:
                objectors.add(response.author)
            else:
                objectors.discard(response.author)
        return objectors

    def is_signed_by_treasurer(self, id: bytes) -> bool:
        """Return whether someone wrote or confirmed an entry while they were a treasurer."""
        signers = [one for one in self._list_responses(id) if self._rights.holds(one.id, keeper=True)]
        return bool(signers)

    def confirmed_at(self, id: bytes) -> int:
        """Return when a treasurer whom an entry does not pay first signed it, or else when it was written, in ms."""
        return min((one.time for one in self.list_treasurer_signatures(id)), default=self._entries[id].time)

    def list_treasurer_signatures(self, id: bytes) -> list[SignedEntry[AccountingBody]]:
        """Return the operations with which treasurers whom an entry does not pay wrote or confirmed it."""
        body = self._entries[id].body
        return [
            one
            for one in self._list_responses(id)
            if self._rights.holds(one.id, keeper=True) and not is_recipient(one.author, body)
        ]

    def may_say(self, who: Membership, id: bytes) -> frozenset[Account]:
        """Return the accounts on whose behalf the member `who` could now confirm a record of hours or money (an entry).

        Examples are the member's own account or, for a treasurer, the council's. Accounts that need no further
        confirmation are left out.
        """
        body = self._entries[id].body
        is_treasurer = who in self.keepers()
        accounts = set()
        for account in self.missing(id):
            needs_treasurer = account.sort != MEMBER_ACCOUNT and body.unit != MINUTES
            may_confirm = can_confirm(who, account, body) and (is_treasurer or not needs_treasurer)
            if not may_confirm and is_treasurer and not is_recipient(who, body):
                may_confirm = can_treasurer_confirm(account, body, self._rights, None)
            if may_confirm:
                accounts.add(account)
        return frozenset(accounts)

    def asked(self, who: Membership) -> list[SignedEntry[Entry]]:
        """Return the records of hours or money (entries) that a member is asked to confirm, the oldest first.

        Members are asked for their own account or as treasurers. Entries that will enter the balances without an answer
        (`needs_no_answer`) are included. Entries that the member has disputed are left out, as are withdrawn ones and
        hours for the whole council, which anyone may confirm.
        """
        entries = []
        for entry in self.waiting():
            accounts = self.may_say(who, entry.id)
            if entry.body.unit == MINUTES:
                accounts = frozenset(account for account in accounts if account.sort == MEMBER_ACCOUNT)
            if accounts and not self.list_responders(entry.id, no=True) & {who, entry.author}:
                entries.append(entry)
        return entries

    # --- silence --------------------------------------------------------------------------------

    def needs_no_answer(self, id: bytes) -> bool:
        """Return whether a record of hours or money can enter the balances without its debtors' confirmation.

        The debtors are the members whose balances it lowers. Under the rules `folkmoot/5` they are taken to agree after
        three days, unless someone objects by then. This does not replace the confirmations of others, such as a
        treasurer. Honest tellers do not time an entry that may repeat another, so that one needs an answer.
        """
        entry = self._entries[id]
        debtors = list_debtors(entry.body)
        return (
            bool(debtors)
            and self._rights.can_time_silence(entry.id)
            and all(self._rights.is_member(name) for name in debtors)
            and not self._list_objections(id)
            and self.repeats.find_prevailing(self.entry(id) or entry) is None
        )

    def silent_times(self, id: bytes) -> dict[bytes, SilentTime] | None:
        """Return, by teller key, how long each teller has known of an accounting entry without seeing an objection.

        Returns None while the three-day objection period is suspended, because someone who received something is absent
        or has no device.
        """
        entry = self._entries[id]
        rights = self._rights
        if not all(rights.can_object(name, rights.epoch) for name in list_debtors(entry.body)):
            return None
        responses = self._list_responses_in_time(id).select(id)
        return {time.latest.author: time for time in measure_silence(entry, responses, rights)}

    def objection_end(self, id: bytes) -> int | None:
        """Return the deadline (ms) for objecting to a record of hours or money, or None if it is not known yet.

        This is for records that enter the balances unconfirmed once the deadline passes (see `needs_no_answer`). The
        deadline is postponed if the tellers are offline for more than a day.
        """
        times = self.silent_times(id) or {}
        return self._rights.choose_teller_time({teller: time.end for teller, time in times.items()})

    def is_unconfirmed(self, id: bytes) -> bool:
        """Return whether a record of hours or money is in the balances only because no one objected to it in time.

        At least one member whose balance it lowers has then not confirmed it.
        """
        if not self.counts(id) or not self._contents.is_unopposed(id, self._rights):
            return False
        return not self.list_responders(id).issuperset(list_debtors(self._entries[id].body))

    # --- treasurers -----------------------------------------------------------------------------

    def keepers(self) -> frozenset[Membership]:
        """Return the treasurers: those who hold the office `treasurer` or, if no one has ever held it, the founder."""
        return self._rights.keepers(self._rights.epoch)

    # --- balances -------------------------------------------------------------------------------

    def units(self) -> list[str]:
        """Return the units that occur in the balances, such as `min` and `EUR`, sorted."""
        return self._ledger.units()

    def balances(self, unit: str = MINUTES) -> Mapping[Account, int]:
        """Return each account's balance in a unit, from all entries that count. Omitted accounts have the balance 0.

        All balances add up to 0. A member with a positive balance has given more than they received, and a positive
        balance of the council is what it can spend. For a `place` where money is kept, the amount there is the negative
        of the balance. Money in transit, which someone still has to confirm, is in accounts of the type `way`.
        """
        return self._ledger.balances(unit)

    def between(self, unit: str) -> Mapping[tuple[Account, Account], int]:
        """Return the net debts between members in a unit, such as `EUR`: `(creditor, debtor)` -> the amount.

        Only what members gave each other is considered. Each pair is included once, with an amount above 0.
        """
        return self._ledger.between(unit)

    def evens(self) -> list[SignedEntry[Even]]:
        """Return the settlement plans (lists of payments that would clear all debts) that members saved, in log order.

        They are not accounting entries, so they change no balance.
        """
        return sorted(self._settlement_plans.values(), key=get_log_position)

    def settled(self, even: SignedEntry[Even], among: frozenset[bytes] | None = None) -> frozenset[bytes]:
        """Return the ids of the entries that a settlement plan (`even`, a saved list of payments) covers.

        These are the entries that counted towards the balances when the plan was saved.

        among: the only entries to consider. The result is then not cached.
        """
        if among is None:
            return self.counted_before(even.id)
        self._ledger.closed()
        twins = self._contents.map_standing(among, self._periods.has_booked)
        return self._show_ids(self._periods.select_counted(even.id, self._contents, among.union(twins)))

    def counted_before(self, operation: bytes) -> frozenset[bytes]:
        """Return the ids of the entries that count if only the past of an operation is considered."""
        self._ledger.closed()
        return self._show_ids(self._periods.counted_before(operation, self._contents))

    # --- closed periods -------------------------------------------------------------------------

    def periods(self) -> list[ClosedPeriod]:
        """Return the accounting periods that the council closed by adopting a financial report, the earliest first.

        They never change.
        """
        return self._ledger.closed()

    def closing(self, entries: Iterable[bytes] = ()) -> ClosedPeriod:
        """Return the accounting period that a `book.close` operation would close if someone signed it now.

        It has all entries that count and are in no closed period yet. The operation's `balances` has to be
        `compute_balances_digest(period.balances)`, and its `after` the `close` of the last period in `periods()`.

        entries: the ids of entries that the operation itself would make count, without another confirmation.
        """
        forced = list(entries)
        current = self._ledger.closing()
        return self._periods.sum_up(self._contents, forced) if forced else current

    def would_close(self, id: bytes) -> ClosedPeriod | None:
        """Return the period that a `book.close` operation would close if its text were adopted now, or None.

        It closes nothing if it is outdated: another period was closed since, or its balances are not those of the
        entries on which it builds, for example because someone else wrote at the same moment. It then has to be signed
        again, before anyone agrees to it.

        id: the id of the `book.close` operation.
        """
        self._ledger.closed()
        return self._periods.close(self._closes[id], self._contents, self._rights.epoch)

    def closes(self, version: bytes) -> list[SignedEntry[Close]]:
        """Return the `book.close` operations that end an accounting period if a proposal is adopted, in log order.

        version: the id of the version of the proposal, which is a financial report.
        """
        return sorted((close for close in self._closes.values() if close.body.on == version), key=get_log_position)

    # --- helpers --------------------------------------------------------------------------------

    def _list_responses(self, id: bytes, no: bool = False) -> list[SignedEntry[AccountingBody]]:
        operations = [self._operations[other_id] for other_id in self._list_references_to(id)]
        responses: list[SignedEntry[AccountingBody]] = [
            operation for operation in operations if _has_body_type(operation, Sign) and operation.body.no == no
        ]
        return responses if no else [*self._twins.groups.get(id, [self._operations[id]]), *responses]

    def _list_objections(self, id: bytes) -> list[bytes]:
        return [objection.id for objection in self._list_responses(id, no=True)]

    def _list_responses_in_time(self, id: bytes) -> EntryResponses:
        operations = [self._operations[other_id] for other_id in self._list_references_to(id)]
        seen = [operation for operation in operations if _has_body_type(operation, EntriesSeen)]
        return EntryResponses(seen, self._list_objections(id) if seen else ())

    def _list_references_to(self, id: bytes) -> Collection[bytes]:
        """Return the ids of the operations that refer to the operation `id`, or to a twin of it.

        This is a method and not a lambda, because the whole `Book` is pickled.
        """
        twins = self._twins.groups.get(id)
        if twins is None:
            return self._referrers.get(id, ())
        return {other for twin in twins for other in self._referrers.get(twin.id, ())}

    def _list_confirmations(self, id: bytes) -> list[Confirmation]:
        return [(response.id, response.author) for response in self._list_responses(id)]


def _has_body_type(operation: SignedEntry[AccountingBody], body_type: type[C]) -> TypeGuard[SignedEntry[C]]:
    # `isinstance` takes ten times as long for a Struct, and this runs for each operation in a book.
    return type(operation.body) is body_type


def _rename(written: SignedEntry[Any], standing: Mapping[bytes, bytes]) -> SignedEntry[Any]:
    """Return an entry or a bill whose fields name the twins that stand. It is only for showing."""
    body = written.body
    if body.on in standing:
        body = replace(body, on=standing[body.on])
    if type(body) is Entry and body.mark is not None and body.mark in standing:
        body = replace(body, mark=standing[body.mark])
    return written if body is written.body else replace(written, body=body)


def _is_bill_share(body: Entry, bill: Bill) -> bool:
    credits_payer = any(name == bill.by and amount > 0 and kind == MEMBER_ACCOUNT for kind, name, amount in body.lines)
    return body.unit == bill.unit and credits_payer


def _list_references(body: AccountingBody) -> Collection[bytes]:
    """Return the ids of the operations to which an accounting operation refers."""
    if type(body) is Entry:  # This is by far the most common case.
        return () if body.on is None else (body.on,)
    if type(body) is Sign or type(body) is EntriesSeen:
        return body.entries
    entries = body.entries if isinstance(body, Close) else None
    marked = [entry for entry, _ in body.marks] if isinstance(body, Mark) else []
    on = getattr(body, "on", None)
    return {*(entries or ()), *marked, *([] if on is None else [on])}
