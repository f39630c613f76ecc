"""The pause between two epochs that only record leads of the members. Times are in ms.

In a close count, one member can change the lead with each press, and each change makes an epoch in the parent too.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Final, TypeAlias

from ..core import CoreCouncil
from ..epoch.leading_answers import is_lead_of_members
from ..epoch.record import ComposedEpoch

__all__ = ["DEADLINE_MARGIN", "LEAD_PAUSE", "FindClosingTime", "LeadPause"]

LEAD_PAUSE: Final = 60_000
"""How long after an epoch with a lead the next one waits if it has nothing else."""
DEADLINE_MARGIN: Final = 600_000
"""How long before a parent's ballot can close leads stop waiting.

Several tellers can need rounds for an epoch here and another in the parent, whose clocks may also be ahead.
"""

FindClosingTime: TypeAlias = Callable[[bytes, bytes], int | None]
"""Given the ids of a parent and of a question, returns from when on a ballot that counts a lead on it can close.

That time stays in the past until the ballot has closed. It is 0 if it is not known, and None once all have closed.
"""


@dataclass(slots=True)
class LeadPause:
    """Determines how long one teller lets leads wait.

    find_closing_time: None if the teller has no parent's log.
    """

    council: CoreCouncil
    find_closing_time: FindClosingTime | None
    _epoch: int | None = field(default=None, init=False)
    """The number of the latest epoch with a lead."""
    _began_at: int | None = field(default=None, init=False)

    def note_head(self, now: int) -> None:
        """Begin a pause if the council's latest epoch is new to this teller, and has a lead."""
        number = self.council.head.number
        if number != self._epoch and any(map(is_lead_of_members, self.council.branch.links[-1].effects)):
            self._epoch = number
            self._began_at = now

    def find_end(self, record: ComposedEpoch, now: int) -> int | None:
        """Return until when the next epoch waits, or None if it does not."""
        began_at = self._began_at
        if began_at is None or not began_at <= now < began_at + LEAD_PAUSE:
            return None
        if record.state.history.waiting:
            return None  # A flood of answers would otherwise hold up the decisions behind it.
        if not record.effects or not all(map(is_lead_of_members, record.effects)):
            return None
        end = min([began_at + LEAD_PAUSE, *self._list_limits(record)])
        return end if now < end else None

    def has_urgent_lead(self, record: ComposedEpoch, now: int) -> bool:
        """Return whether the next epoch has a lead that could reach its parent too late if it waited."""
        return any(limit <= now for limit in self._list_limits(record))

    def _list_limits(self, record: ComposedEpoch) -> list[int]:
        """List the times at which the leads in an epoch stop waiting."""
        leads = (one for one in record.effects if one["kind"] == "lead" and is_lead_of_members(one))
        questions = {(one["parent"], one["ballot"]) for one in leads}
        find = self.find_closing_time
        times = [0 if find is None else find(*question) for question in sorted(questions)]
        return [time - DEADLINE_MARGIN for time in times if time is not None]
