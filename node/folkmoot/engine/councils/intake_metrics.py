"""Count incoming operations, for monitoring."""

from collections import Counter
from collections.abc import Sequence
from typing import Final

from folkmoot.engine.councils.operation_observers import OperationObserver, StoredOperation
from folkmoot.engine.councils.submission_result import Outcome, WaitingForDependencies
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council

_MAX_WAITING: Final = 4096


class ArrivalCounts(OperationObserver):
    """Counters for monitoring: how many operations were saved, or arrived incomplete, since the node started."""

    def __init__(self) -> None:
        self.saved_from: Counter[str] = Counter()
        """Saved operations by source: `here` or `peer`."""
        self.faults = FaultCounter()
        """Counts errors that ended a single task while the node went on."""
        self.missing_count = 0
        """The number of arrivals whose dependencies or attachments were missing."""
        self.synced_at: dict[bytes, int] = {}
        """Council -> when its last complete sync with a peer ended, in ms since 1970."""
        self._waiting_operations: dict[bytes, bytes] = {}  # operation -> council

    def note_submitted(self, outcomes: Sequence[Outcome]) -> None:
        """Remember which operations that a local user submitted are waiting for missing ones.

        This happens, for example, with operations from a memory stick. For operations from peers, the sync fetches what
        is missing.

        outcomes: the result for each submitted operation.
        """
        for outcome in outcomes:
            if (
                isinstance(outcome, WaitingForDependencies)
                and outcome.missing
                and len(self._waiting_operations) < _MAX_WAITING
            ):
                self._waiting_operations[outcome.id] = outcome.council

    def count_waiting(self, council: Council) -> int:
        """Return how many locally submitted operations of a council are waiting for their dependencies to arrive."""
        # Some may have been inserted before their submitter was informed that they are waiting.
        return sum(
            council_id == council.id and operation not in council
            for operation, council_id in self._waiting_operations.items()
        )

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Count newly stored operations for monitoring, separately for those from this node and those from peers."""
        for arrival in arrivals:
            self.saved_from["here" if arrival.source is None else "peer"] += 1
            self._waiting_operations.pop(arrival.id, None)

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        """Count, for monitoring, that operations arrived without their attachments or the operations they build on."""
        self.missing_count += 1
