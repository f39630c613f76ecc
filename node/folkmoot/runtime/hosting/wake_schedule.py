"""Plan when a server starts its hosted councils, so that each is running when one of its votes ends."""

from typing import Final, NamedTuple

from folkmoot.runtime.hosting.wake_record import WakeRecord
from folkmoot.support.clock_limits import MAX_OFFSET_MS

MAX_LEAD_SECONDS: Final = 300.0
"""The longest time, in seconds, before the end of a vote at which the council's process is started to count it."""
_MARGIN_SECONDS: Final = 20.0
"""The shortest time, in seconds, between the start of a hosted council's process and the end of a vote there."""
_START_SECONDS: Final = 0.7
"""The time, in seconds, that each start takes if many hosted councils start one after the other."""
_OVERDUE_SECONDS: Final = 120.0
_FAILURES_FOR_ALARM: Final = 4
_MAX_PAUSE_SECONDS: Final = 3600.0
"""The longest pause before a hosted council whose process was killed is started again, in seconds."""


class _Plan(NamedTuple):
    """When the process of a hosted council has to be started, in s since 1970.

    awake_by: when a vote ends; the process has to run by then.
    not_before: when something else is due, which cannot be done earlier.
    made: when this was planned.
    """

    awake_by: float
    not_before: float
    made: float


class WakeSchedule:
    """Plans when to start the processes of hosted councils that are not running. Times are in s since 1970."""

    def __init__(self) -> None:
        self._plans: dict[str, _Plan] = {}
        self._failures: dict[str, int] = {}

    def add_room(self, label: str, record: WakeRecord | None, now: float) -> None:
        """Plan when to start a hosted council whose process is not running.

        It is started at once if `record` is missing, or if its process was killed. If that happens repeatedly, the
        pause before the next start becomes longer each time.

        label: the council's subdomain.
        record: when it has something to do.
        """
        vote_end = float("inf") if record is None or record.count is None else record.count / 1000
        if record is not None and not record.running:
            self._failures.pop(label, None)
            later = float("inf") if record.later is None else record.later / 1000
            self._plans[label] = _Plan(vote_end, later, now if record.planned is None else record.planned / 1000)
            return
        failures = self._failures[label] = self._failures.get(label, 0) + 1
        # The power is an integer, since a float would overflow after a thousand failures.
        pause = 0.0 if failures == 1 else min(1 << failures, _MAX_PAUSE_SECONDS)
        if failures > 1 and vote_end - now <= MAX_LEAD_SECONDS:
            # Otherwise the vote would make it due again at once, however often it fails.
            if vote_end > now:
                pause = min(pause, _MARGIN_SECONDS)
            vote_end = float("inf")
        self._plans[label] = _Plan(vote_end, now + pause, now)

    def follow_clock(self, now: float) -> None:
        """If the clock has gone back, start the councils whose plans are from the future, so that they plan anew."""
        outdated = [label for label, plan in self._plans.items() if plan.made > now + MAX_OFFSET_MS / 1000]
        for position, label in enumerate(outdated):
            plan = self._plans[label]
            self._plans[label] = _Plan(plan.awake_by, min(plan.not_before, now + position * _START_SECONDS), now)

    def list_failing(self) -> list[str]:
        """Return the labels of the hosted councils whose processes have failed several times in a row."""
        return [label for label, failures in self._failures.items() if failures >= _FAILURES_FOR_ALARM]

    def remove_room(self, label: str) -> None:
        """Forget the plan for a hosted council that is running or was deleted.

        label: the council's subdomain.
        """
        self._plans.pop(label, None)

    def find_next_time(self) -> float:
        """Return when the next hosted council has to start. Infinite if none has to."""
        return min((at for at, _ in self._list_starts()), default=float("inf"))

    def list_due(self, now: float) -> list[str]:
        """Return the labels (subdomains) of the hosted councils to start now, the most urgent first."""
        return [label for at, label in self._list_starts() if at <= now]

    def list_overdue(self, now: float) -> list[str]:
        """Return the labels (subdomains) of the hosted councils whose start is more than two minutes overdue."""
        return [
            label for label, plan in self._plans.items() if min(plan.awake_by, plan.not_before) < now - _OVERDUE_SECONDS
        ]

    def _list_starts(self) -> list[tuple[float, str]]:
        """Return when each hosted council has to start, as (time, subdomain), the earliest first.

        If many votes end at once, the processes start one after the other.
        """
        starts = {label: plan.not_before for label, plan in self._plans.items()}
        latest = float("inf")
        for label, plan in sorted(self._plans.items(), key=lambda item: -item[1].awake_by):
            latest = min(plan.awake_by - _MARGIN_SECONDS, latest - _START_SECONDS)
            starts[label] = min(starts[label], max(latest, plan.awake_by - MAX_LEAD_SECONDS))
        return sorted((at, label) for label, at in starts.items())
