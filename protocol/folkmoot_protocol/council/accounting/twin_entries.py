"""Find twin entries: entries, or bills, that one key has signed more than once (5, *Twin entries*).

After a restore, a phone signs a lost entry again, with the same time and attachments. The original can still arrive.
Twins are one entry with several ids: whatever refers to one of them refers to all. They have nothing to do with the
twins of a motion.

A copy never builds on its original. So an entry that builds on an equal one is a further payment, even if the clock
stood still. Such entries are numbered, and only those with the same number are twins.
"""

from collections.abc import Hashable, Mapping, Sequence
from typing import Any

from ...log.dag import Dag
from ...log.past_index import RowSet
from ..operations.accounts import AccountingBody, Bill, Entry
from .permissions import AccountingRights
from .signed_entry import SignedEntry, get_log_position

__all__ = ["TwinEntries"]


class _Signing(RowSet):
    """The alike operations that have one number.

    name: the id of the one that arrived first. It is only compared, so the order of arrival changes no result.
    """

    __slots__ = ("name", "twins")

    def __init__(self, name: bytes) -> None:
        super().__init__()
        self.name = name
        self.twins: list[SignedEntry[Any]] = []


class TwinEntries:
    """An index of a book's twins. An operation has to be added after those that it builds on.

    operations: all accounting operations, by id. The caller keeps it up to date.
    """

    def __init__(
        self, dag: Dag, rights: AccountingRights, operations: Mapping[bytes, SignedEntry[AccountingBody]]
    ) -> None:
        self._dag = dag
        self._rights = rights
        self._operations = operations
        self._unplaced: list[SignedEntry[Any]] = []
        # Nearly every operation has a time of its own, and is only described once another one shares it.
        self._alone: dict[int, SignedEntry[Any] | None] = {}
        self._alike: dict[Hashable, list[_Signing]] = {}  # In the order of their numbers.
        self._signings: dict[bytes, _Signing] = {}
        self.groups: dict[bytes, list[SignedEntry[Any]]] = {}
        """Maps the id of each twin to all of them, in no order. They share the list."""

    def add(self, written: SignedEntry[Entry] | SignedEntry[Bill]) -> None:
        """Add an entry or a bill. One that arrives in a batch is not in the log yet, and waits for `catch_up`."""
        self._unplaced.append(written)
        if written.id in self._dag:
            self.catch_up()

    def catch_up(self) -> None:
        """Find the twins of the operations that were added, all of which have to be in the log by now."""
        for written in self._unplaced:
            if self._rights.can_have_twins(written.id):
                self._place(written)
        self._unplaced.clear()

    def _place(self, written: SignedEntry[Any]) -> None:
        first = self._alone.setdefault(written.time, written)
        if first is not written:
            self._alone[written.time] = None
            for one in (written,) if first is None else (first, written):
                self._index(one)

    def _index(self, written: SignedEntry[Any]) -> None:
        alike = self._alike.setdefault(self._describe(written), [])
        row = self._dag.rows[written.id]
        number = self._dag.count_in_past(row, alike)
        if number == len(alike):
            alike.append(_Signing(written.id))
        signing = alike[number]
        signing.twins.append(written)
        signing.toggle(row)
        self._signings[written.id] = signing
        if len(signing.twins) > 1:
            self.groups[signing.twins[0].id] = signing.twins
            self.groups[written.id] = signing.twins

    def discard(self, written: SignedEntry[Any]) -> Sequence[SignedEntry[Any]]:
        """Forget an operation that the log has stopped keeping, and return its twins."""
        if self._alone.get(written.time) is written:
            del self._alone[written.time]
        signing = self._signings.pop(written.id, None)
        if signing is None:
            return ()
        signing.twins.remove(written)
        signing.toggle(self._dag.rows[written.id])
        self.groups.pop(written.id, None)
        return signing.twins

    def find_settled(self, standing: SignedEntry[Any]) -> SignedEntry[Any]:
        """Return the twin whose `on` and `mark` are shown, given one that stands and has an `on`.

        An author can put a new twin first in the log, and name something else in it. She cannot backdate an epoch, so
        the twin that an epoch included first is taken, and then the one whose `on` was.
        """
        rows = self._dag.rows
        absorbed = self._dag.absorbed

        def rank(twin: SignedEntry[Any]) -> tuple[object, ...]:
            return absorbed[rows[twin.id]], absorbed[rows[twin.body.on]], twin.id != standing.id, get_log_position(twin)

        return min(self.groups[standing.id], key=rank)

    def _describe(self, written: SignedEntry[Any]) -> Hashable:
        """Return what twins have in common."""
        body = written.body
        signer, _ = self._rights.get_signing(written.id)
        files = tuple(body.files or ())
        shared = (signer, written.time, written.attached, body.day, body.unit, body.heading, body.text, files)
        if isinstance(body, Bill):
            return *shared, self._name_target(body.on), body.paid, body.by
        # An entry that assigns a cash payment has that payment's id as its mark, which a phone renames too.
        mark = body.mark if body.on is None else None
        return *shared, self._name_target(body.on), mark, *body.lines

    def _name_target(self, on: bytes | None) -> Hashable:
        if on is None:
            return None
        target = self._operations.get(on)
        if target is not None and isinstance(target.body, Entry | Bill):
            return self._signings[on].name if on in self._signings else on
        return self._rights.get_signing(on)  # An order or a text can be signed again too.
