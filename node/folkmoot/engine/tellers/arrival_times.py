"""When each operation reached a teller, in ms since 1970. Its author's own time proves nothing, since she chooses it.

The database has the time of each operation that arrived while this node was a teller and trusted its clock. A time is
missing if it was not, and too late if a restored node has fetched the operation again. Two bounds make up for that:
an operation arrived no later than now, and no later than this teller's first receipt or close that builds on it.
If its clock is right, neither is earlier than the true time, so neither lets a late vote count.
"""

from collections.abc import Iterable, Mapping
from typing import Final

from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.support.clock_limits import MAX_OFFSET_MS
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.time_units import DAY_MS

_DATED_FACT_PREFIX: Final = "teller-dated:"
"""Stores the id of the operation up to which a council's log was searched for missing times."""
_SAVING_MS: Final = 1_000
"""How much later than its own time an operation can arrive that was signed on this node."""
_LONGEST_OVERLAP_MS: Final = 31 * DAY_MS
"""How far back ended ballots are read at a start. A ballot that is stuck would otherwise add years of them."""


class ArrivalTimes:
    """The arrival times of the teller with the public key `key`."""

    def __init__(self, store: Store, key: bytes) -> None:
        self._store = store
        self._key = key
        self._times: dict[bytes, int] = {}  # Those that were read from the database, or corrected.
        self._latest = store.find_latest_receipt()  # The latest time that the clock has shown.
        self._read_changes: dict[bytes, int] = {}  # Council without a gap -> how much of `ballot_box.changed` was read.

    def find(self, operation: bytes) -> int | None:
        """Return when an operation arrived, or None if it has no time."""
        if operation not in self._times and (at := self._store.find_receipt(operation)) is not None:
            self._times[operation] = at
        return self._times.get(operation)

    def note_gap(self, council: bytes) -> None:
        """Record that some operations of a council may have no time."""
        self._read_changes.pop(council, None)

    def correct(self, times: Mapping[bytes, int]) -> None:
        """Replace the recorded times of these operations."""
        self._store.replace_receipts(times)
        for operation in times:
            self._times.pop(operation, None)
        self._read_changes.clear()  # Receipts that were signed meanwhile still bound them.

    def forget_order(self, council: bytes) -> None:
        """Search a council's whole log again, since it was replaced."""
        self.note_gap(council)
        self._store.save_fact(_DATED_FACT_PREFIX + council.hex(), None)

    def follow_clock(self, now: int) -> bool:
        """Return whether the clock was set back. If so, times in the future become `now`."""
        was_set_back = now < self._latest - MAX_OFFSET_MS
        self._latest = now
        if was_set_back:
            # The database keeps the original times, since it may be the new time that is wrong.
            for operation in self._store.load_receipts(after=now):
                self._times[operation] = min(now, self._times.get(operation, now))
        return was_set_back

    def complete(self, council: Council, now: int) -> None:
        """Apply both bounds to what is new in a council. Call this only while the clock is trusted."""
        ballot_box = council.ballot_box
        if council.id in self._read_changes:
            changed = set(ballot_box.changed[self._read_changes[council.id] :])
            ballots = [ballot_box.ballots[id] for id in changed if id in ballot_box.ballots]
        else:
            self._fill_gaps(council, now)
            # A ballot that ended before the open ones began says nothing about their deadlines.
            since = max(now - _LONGEST_OVERLAP_MS, min(map(council.time_of, ballot_box.running), default=now))
            ballots = [
                one
                for one in ballot_box.ballots.values()
                if one.id in ballot_box.running or one.current.deadline >= since
            ]
        self._read_changes[council.id] = len(ballot_box.changed)
        self._apply_own_times(council, ballots)

    def _fill_gaps(self, council: Council, now: int) -> None:
        """Save a time for each operation without one, except for proposals, whose discussion would begin again."""
        dag = council.dag
        fact = _DATED_FACT_PREFIX + council.id.hex()
        rows = range(dag.rows.get(self._store.load_fact(fact) or b"", -1) + 1, len(dag.ids))
        bounds: dict[int, int] = {}  # Row -> the earliest arrival of an operation that builds on it.
        receipts: list[tuple[bytes, int]] = []
        for row in reversed(rows):
            id = dag.ids[row]
            bound = bounds.pop(row, now)
            at = self._store.find_receipt(id)
            if at is None:
                at = bound
                if id not in council.discussion.proposal_of:
                    receipts.append((id, at))
            for dep in dag.deps(row):
                bounds[dep] = min(at, bounds.get(dep, now))
        if receipts:
            self._store.save(StoreBatch(receipts=receipts))
        # An operation that the log does not keep may be stored later, and so in another position.
        last = next(filter(dag.is_kept, reversed(rows)), None)
        if last is not None:
            self._store.save_facts({fact: dag.ids[last]}, wait_for_disk=False)

    def _apply_own_times(self, council: Council, ballots: Iterable[Ballot]) -> None:
        """Bound the times by this teller's receipts and closes. It signs other kinds even while it is astray."""
        own: list[bytes] = []
        for ballot in ballots:
            own += ballot.list_receipts(self._key)
            own += [id for one in ballot.instances for id, close in one.closes.items() if close.teller == self._key]
        late = [(at, id) for id in own if (at := council.time_of(id)) + _SAVING_MS < (self.find(id) or 0)]
        for at, id in sorted(late):
            self._bound_past(council, id, at)

    def _bound_past(self, council: Council, operation: bytes, bound: int) -> None:
        dag = council.dag
        waiting = [dag.rows[operation]]
        visited = set(waiting)
        while waiting:
            row = waiting.pop()
            at = self.find(dag.ids[row])
            if at is not None and at <= bound:
                continue  # Its past arrived before it.
            if at is not None:
                self._times[dag.ids[row]] = bound
            deps = set(dag.deps(row)) - visited
            visited |= deps
            waiting += deps
