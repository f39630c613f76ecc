"""Publish a teller's regular statements (`teller.entries`) that it has seen accounting entries and no objection to
them.

Under the rules `folkmoot/5`, an entry counts without confirmation after three days of these statements. No other node
can check whether a teller signs them at the right times.

Times such as `now` are in ms.
"""

from collections import Counter
from dataclasses import dataclass, field
from typing import ClassVar, Final, Protocol

from ...time_units import DAY_MS
from ..charter import Charter
from ..epoch.record import EpochState
from ..teller_tasks.base import TellerAction
from .book import Book
from .objection_period import OBJECTION_PERIOD, SilentTime

__all__ = ["EntryTasks"]

_MINUTE: Final = 60_000
_MAX_COUNTED: Final = DAY_MS
"""The highest amount of time that counts between two of a teller's statements about an entry, ms."""
_INTERVAL: Final = _MAX_COUNTED // 2
"""How long a teller waits between two statements about an entry, ms."""
_WAIT_AFTER_PAUSE: Final = 5 * _MINUTE
"""The time after this computer was off or asleep in which no entry begins to count, ms.

Members' phones can submit their objections first. A hosted council stays awake for as long
(`node/folkmoot/runtime/hosting/`).
"""
_MAX_LISTED: Final = 30
"""The most entries in one statement. An operation can name 64 others, and needs room for the newest ones in the log
(heads).
"""
_MAX_MEMBER_ENTRIES: Final = 300
"""The most entries of one author that are timed at once, so that no one can fill the log with statements."""


class _Council(Protocol):
    """The parts of a `Council` that this task reads."""

    @property
    def head(self) -> EpochState: ...
    @property
    def charter(self) -> Charter: ...
    @property
    def book(self) -> Book: ...


@dataclass(slots=True)
class EntryTasks:
    """Determines when one teller has to state (`teller.entries`) that no one has objected to accounting entries.

    Under the rules `folkmoot/5`, after three days of such statements an entry counts without being confirmed.

    key: the teller's public key.
    """

    precedes_epoch: ClassVar[bool] = False
    council: _Council
    key: bytes
    wake: int | None = None
    _checked_state: tuple[int, int] | None = None
    """The state of the accounts when this teller last read them: the number of their changes, and that of the latest
    epoch.
    """
    _next_check: int | None = None
    """When to read the accounts again, ms."""
    _due: list[bytes] = field(default_factory=list)
    _polled_at: int = 0
    _online_since: int = 0

    def deed(self, now: int) -> TellerAction | None:
        """Return this teller's next statement that no one has objected to some accounting entries, or None.

        The statement is a `teller.entries` operation to publish now. One is due about a minute after an unconfirmed
        entry arrives, and then every 12 hours until the time for objections is over.

        now: the teller's clock, ms.
        """
        council = self.council
        if not council.charter.behaviour.silence_confirms_entries or self.key not in {
            teller.key for teller in council.head.tellers
        }:
            return None
        state = (council.book.changes, council.head.number)
        if abs(now - self._polled_at) > _WAIT_AFTER_PAUSE:
            self._online_since = now
            self._next_check = now + _MINUTE
        elif state != self._checked_state:
            # Entries that arrive together, such as the shares of a bill, need only one statement.
            self._next_check = now + _MINUTE if self._next_check is None else min(self._next_check, now + _MINUTE)
        self._checked_state = state
        self._polled_at = now
        if not self._due and self._next_check is not None and now >= self._next_check:
            self._due, self._next_check = self._list_due(now)
        if self._due:
            listed = tuple(sorted(self._due[:_MAX_LISTED]))
            self._due = self._due[_MAX_LISTED:]
            return TellerAction("teller.entries", {"entries": list(listed), "at": now}, listed, about=listed)
        self.wake = self._next_check
        return None

    def _list_due(self, now: int) -> tuple[list[bytes], int | None]:
        """Return `(ids, time)`: the accounting entries to report as undisputed now, or else when to check again (ms).

        An unconfirmed entry is due if this teller has not reported it yet, 12 hours after the last report, and when the
        time for objections ends. If one is due, all others are included, so that they share later reports.
        """
        book = self.council.book
        counts = Counter[bytes]()
        times = dict[bytes, int]()
        for entry in book.waiting():
            silent = book.silent_times(entry.id) if book.needs_no_answer(entry.id) else None
            if silent is None or counts[entry.author] == _MAX_MEMBER_ENTRIES:
                continue
            counts[entry.author] += 1
            own_time = silent.get(self.key)
            if own_time is None:
                times[entry.id] = now
            elif own_time.completed is None:
                times[entry.id] = self._get_next_time(own_time, now)
        earliest = min(times.values(), default=None)
        return (list(times), None) if earliest is not None and earliest <= now else ([], earliest)

    def _get_next_time(self, own_time: SilentTime, now: int) -> int:
        """Return when this teller should next state that an accounting entry is still undisputed, ms.

        own_time: this teller's latest such statement, and how much of the objection period its statements cover so far.
        now: the teller's clock, ms.
        """
        latest = own_time.latest.body.at
        remaining = OBJECTION_PERIOD - own_time.elapsed
        if now < latest:
            return now  # the clock was set back
        due = latest + min(remaining, _INTERVAL)
        completes = remaining <= min(max(now, due) - latest, _MAX_COUNTED)
        return max(due, self._online_since + _WAIT_AFTER_PAUSE) if completes else due
