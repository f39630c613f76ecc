"""The three days in which members can object to an accounting entry, under the rules `folkmoot/5`.

If no one objects, the entry then counts towards the balances without a confirmation.

Tellers sign which entries they had at which time. Only the differences between the times of one teller count, so it
does not matter which date a clock shows. A clock that jumps, or a computer that was off, adds one day at most.
"""

from collections.abc import Callable, Collection, Iterator
from itertools import groupby, pairwise
from typing import Final, NamedTuple

from ...time_units import DAY_MS
from ..operations.accounts import EntriesSeen, Entry
from .accounts import MEMBER_ACCOUNT
from .permissions import AccountingRights
from .signed_entry import SignedEntry, get_log_position

__all__ = [
    "OBJECTION_PERIOD",
    "EntryResponses",
    "SilentTime",
    "is_objection_period_over",
    "list_debtors",
    "measure_silence",
]

OBJECTION_PERIOD: Final = 3 * DAY_MS
"""The time in which members can object to an entry, ms."""


class EntryResponses(NamedTuple):
    """The acknowledgements by tellers and the objections by members for one accounting entry.

    seen: the operations in which tellers state that they have received the entry. Their `author` is the teller's key.
    objections: the operations by which members object to it.
    """

    seen: Collection[SignedEntry[EntriesSeen]] = ()
    objections: Collection[bytes] = ()

    def select(self, twin: bytes) -> "EntryResponses":
        """Return the responses for one of several twins, which share their objections, but not their three days."""
        return self._replace(seen=[statement for statement in self.seen if twin in statement.body.entries])


class SilentTime(NamedTuple):
    """The time for which one teller has had an accounting entry without seeing an objection to it.

    An entry can count without confirmation after three days of this.

    elapsed: that time, ms.
    latest: the teller's last `teller.entries` operation that lists the entry.
    completed: the id of the `teller.entries` operation that completed the three days, or None.
    """

    elapsed: int
    latest: SignedEntry[EntriesSeen]
    completed: bytes | None

    @property
    def end(self) -> int:
        """The end of the three-day period for objecting to an accounting entry, in ms by one teller's clock.

        This assumes that the teller stays online.
        """
        return self.latest.body.at + OBJECTION_PERIOD - self.elapsed


def list_debtors(body: Entry) -> list[bytes]:
    """Return the membership ids of the members from whose accounts an accounting entry deducts hours or money."""
    return [name for kind, name, amount in body.lines if kind == MEMBER_ACCOUNT and amount < 0]


def is_objection_period_over(
    entry: SignedEntry[Entry],
    responses: EntryResponses,
    rights: AccountingRights,
    at: int | None = None,
    there: Callable[[bytes], bool] = lambda operation: True,
) -> bool:
    """Return whether a quorum of tellers has signed that no one objected to an accounting entry for three days.

    responses: the tellers' statements and members' objections.
    rights: who had the right to sign these.
    at: the number of the epoch as of which this is judged, or None for the latest.
    there: a filter: operations for whose id it returns False are ignored.
    """
    if not responses.seen:
        return False  # Under older rules, tellers sign no such statements.
    times = measure_silence(entry, responses, rights, at, there)
    return rights.are_enough_tellers(
        {time.latest.author: time.completed for time in times if time.completed is not None}
    )


def measure_silence(
    entry: SignedEntry[Entry],
    responses: EntryResponses,
    rights: AccountingRights,
    at: int | None = None,
    there: Callable[[bytes], bool] = lambda operation: True,
) -> Iterator[SilentTime]:
    """Yield how long each teller has had an accounting entry without an objection, going by its valid statements.

    responses: the tellers' statements and members' objections.
    rights: who had the right to sign these.
    at: the number of the epoch as of which this is judged, or None for the latest.
    there: a filter: operations for whose id it returns False are ignored.
    """
    if not rights.lets_silence_count(entry.id):
        return
    debtors = list_debtors(entry.body)
    valid = [
        statement
        for statement in responses.seen
        if there(statement.id)
        and rights.lets_silence_count(statement.id)
        and rights.holds(statement.id, at=at)
        and all(rights.can_object(name, rights.epoch_of(statement.id)) for name in debtors)
        and not rights.builds_on_any(statement.id, responses.objections)
    ]
    valid.sort(key=lambda statement: (statement.author, *get_log_position(statement)))
    for _, group in groupby(valid, key=lambda statement: statement.author):
        statements = list(group)
        elapsed = 0
        completed = None
        for before, after in pairwise(statements):
            elapsed += min(max(after.body.at - before.body.at, 0), DAY_MS)
            if completed is None and elapsed >= OBJECTION_PERIOD:
                completed = after.id
        yield SilentTime(elapsed, statements[-1], completed)
