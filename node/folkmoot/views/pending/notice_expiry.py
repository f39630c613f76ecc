"""Keep a notice until its reader can have seen it.

A node does not know what a member has read. But if she signed something that builds on an event, she was here after it.
"""

from collections.abc import Collection
from functools import cached_property
from typing import Final

from folkmoot.views.pending.feature import CouncilSnapshot
from folkmoot.views.queries.motions.assent_history import LONGEST_NOTICE_MS
from folkmoot.views.queries.news_times import get_notice_start
from folkmoot_protocol.time_units import DAY_MS

_READING_MS: Final = 3 * DAY_MS
"""For how long a notice stays after its reader was here."""
_SEARCHED_ROWS: Final = 3000
"""How many of the newest operations are searched for her signature, so that a long log costs no more."""


class NoticeExpiry:
    """Decides which of one member's notices have expired."""

    def __init__(self, snapshot: CouncilSnapshot, member: bytes) -> None:
        self._snapshot = snapshot
        self._member = member

    def has_expired(self, time: int, operations: Collection[bytes] = ()) -> bool:
        """Return whether she signed something after an event, and has had three days since. True after 90 days anyway.

        time: when it happened, in ms. For an event in another council, when it arrived.
        operations: those in this council's log that show it. The 90 days begin when the last of them arrives.
        """
        arrivals = (get_notice_start(self._snapshot.service, self._snapshot.council, id) for id in operations)
        if self._snapshot.has_passed(max([time, *arrivals]) + LONGEST_NOTICE_MS):
            return True
        dag = self._snapshot.council.dag
        signed = self._signed_row
        if signed is None or dag.time[signed] < time:
            return False
        # What her epoch includes needs no search.
        rows = [row for row in map(dag.rows.__getitem__, operations) if dag.absorbed[row] > dag.epoch[signed]]
        return dag.past_holds([signed], rows)

    @cached_property
    def _signed_row(self) -> int | None:
        """The row of her latest operation that is three days old. Those of her programs do not count."""
        dag = self._snapshot.council.dag
        standings = self._snapshot.council.standings.all
        for row in reversed(range(len(dag.ids))[-_SEARCHED_ROWS:]):
            author = standings[dag.standing[row]]
            is_hers = author.membership == self._member and author.role == "device"
            if is_hers and self._snapshot.has_passed(dag.time[row] + _READING_MS):
                return row
        return None
