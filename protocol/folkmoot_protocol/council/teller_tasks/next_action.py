"""Determine what one teller does for one council, from the log and the times that are passed in.

This publishes nothing by itself. `poll` returns the next action. The node signs it as an operation that builds on all
heads of the log (its newest operations) and on what the action needs, stores it durably, inserts it into the council,
and only then sends it. After a restart, the log shows what was done.
"""

from collections.abc import Callable, Set
from hashlib import sha256
from typing import Any, Final

from ...keys import derive_public_key
from ...log.operation import MAX_DEPS
from ...tellers.agreement_steps import Timeouts
from ...tellers.deferred_work import DeferredWork
from ..core import CoreCouncil
from ..voting.ballot import Ballot
from .ballots import BallotTasks
from .base import TellerAction, TellerEnvironment
from .epochs import EpochTasks
from .lead_pause import FindClosingTime, LeadPause
from .opening_secret_votes import BallotKeys
from .ordering_budget import OrderingBudget

__all__ = ["TellerAction", "TellerEnvironment", "TellerTasks"]

MAX_LOOSE_HEADS: Final = 32
"""The highest number of heads that stay separate. These are the newest operations in the log, to which no other refers.

If there are more, they are merged first, since an operation can name at most 64.
"""


class TellerTasks:
    """Determines the next operation that one teller has to publish in one council, such as an epoch or a list of votes.

    keys: its node's store of keys for secret ballots. Without one, the teller counts no secret ballots.
    check_connection: given a ballot that has ended, returns None until votes could reach the node for long enough,
        and then whether to count it rather than to extend it. The node polls again once it knows.
    is_watched: whether `check_connection` also notices when the teller did not run. Otherwise a sole teller that closes
        late takes that to mean that it was off.
    stopwatch: returns the ms since some moment, by a clock that cannot be set. With it, an epoch that admits someone
        waits a few seconds for assents to other admissions, and the teller keeps to its `OrderingBudget`.
    check_relay: returns whether a relay, or a ballot in which councils' answers to a question from above count, states
        that question truly and ends in time. None while the node lacks that question or a text.
    has_synced: given the keys of some nodes, returns whether the node is one of them, or has fetched all that one of
        them has within the last `ATTENDANCE_PERIOD`. The node keeps syncing while it is asked, and polls again
        afterwards. Without it, the teller never attends a deadline that it has missed.
    find_closing_time: see `FindClosingTime`. Without it, the teller makes no pause between leads.
    astray: set by the node while its clock differs by more than a minute from those of the tellers to which it is
        connected. Nothing that depends on the time is published then.
    holds_receipts: set by the node while it may still have to correct the arrival times. No vote is confirmed then,
        and closes wait where that is safe.
    certain: a time that has certainly passed, ms, if the node's clock may be wrong. Keys of secret ballots are only
        deleted once they have expired by this time.
    """

    def __init__(
        self,
        council: CoreCouncil,
        seed: bytes,
        surroundings: TellerEnvironment,
        timeouts: Timeouts | None = None,
        keys: BallotKeys | None = None,
        check_connection: Callable[[Ballot], bool | None] | None = None,
        stopwatch: Callable[[], int] | None = None,
        *,
        is_watched: bool = False,
        check_relay: Callable[[Ballot], bool | None] | None = None,
        has_synced: Callable[[Set[bytes]], bool] | None = None,
        find_closing_time: FindClosingTime | None = None,
    ) -> None:
        self.council = council
        self.seed = seed
        self.key = derive_public_key(seed)
        self.astray = False
        self.holds_receipts = False
        self.certain: int | None = None
        self.wake: int | None = None
        """The time at which to call `poll` again if nothing arrives before, ms."""
        self.stuck: set[tuple[Any, ...]] = set()
        """The keys (`TellerAction.place`) of actions that had no effect.

        Something is wrong with them, and they are not repeated.
        """
        wait = timeouts or Timeouts()
        secret = sha256(b"folkmoot nonce 1\n" + seed).digest()
        self._ballots = BallotTasks(
            council,
            seed,
            self.key,
            surroundings,
            wait,
            secret,
            keys=keys,
            check_connection=check_connection,
            is_watched=is_watched,
            check_relay=check_relay,
            has_synced=has_synced,
        )
        lead_pause = LeadPause(council, find_closing_time)
        self._epochs = EpochTasks(council, seed, self.key, wait, lead_pause, stopwatch=stopwatch)
        self._subjects = council.create_teller_tasks(self.key)
        self._failures_by_action: dict[tuple[Any, ...], int] = {}
        self._epoch = -1
        self._is_merging = False
        self._stopwatch = stopwatch
        self._budget = OrderingBudget()

    def poll(self, now: int) -> TellerAction | None:
        """Return the next operation that this teller has to publish, or None.

        Call this again once the operation is in the log. Raises `UnknownRules` if a charter that is to be adopted
        requires rules that this program does not know.

        now: the teller's clock, ms.
        """
        action = self._find_next(now, defer_work=False)
        assert not isinstance(action, DeferredWork)
        return action

    def look(self, now: int) -> TellerAction | DeferredWork | None:
        """Like `poll`, but return slow work that the next action depends on (`DeferredWork`) instead of doing it.

        The caller can then do other things while that work runs, and calls this method again afterwards.

        now: the teller's clock, ms.
        """
        return self._find_next(now, defer_work=True)

    def _find_next(self, now: int, *, defer_work: bool) -> TellerAction | DeferredWork | None:
        if self._epoch != self.council.head.number:
            self._epoch = self.council.head.number
            self._budget = OrderingBudget()
            self._is_merging = False
            self._failures_by_action.clear()
        # The action that needed a merge needs further ones. Looking for it again each time could order the whole log.
        if self._is_merging and len(self.council.heads()) > MAX_DEPS:
            return TellerAction("merge", {})
        action = self._find_within_budget(now, defer_work=defer_work)
        if isinstance(action, TellerAction):
            if not action.alone and len(self.council.heads()) > MAX_LOOSE_HEADS:
                action = TellerAction("merge", {})
            else:
                self._failures_by_action.setdefault(action.place, self._count_failures())
        self._is_merging = isinstance(action, TellerAction) and action.kind == "merge"
        return action

    def _find_within_budget(self, now: int, *, defer_work: bool) -> TellerAction | DeferredWork | None:
        unabsorbed = self.council.fold.unabsorbed
        ordered_before = unabsorbed.ordered_count
        rest = 0 if self._stopwatch is None else self._budget.find_rest(self._stopwatch())
        self._ballots.is_resting = self._epochs.is_resting = rest > 0
        action = self._find_due(now, defer_work=defer_work)
        self._budget.owe(unabsorbed.ordered_count - ordered_before)
        if action is None and self._stopwatch is not None and not rest:  # No one can prolong a rest.
            self._budget.settle(self._stopwatch())
        times = [self._ballots.wake, self._epochs.wake, self._ballots.opening.wake, now + rest if rest else None]
        times += [task.wake for task in self._subjects]
        self.wake = min([time for time in times if time is not None], default=None)
        return action

    def _find_due(self, now: int, *, defer_work: bool) -> TellerAction | DeferredWork | None:
        self._ballots.wake = self._epochs.wake = self._ballots.opening.wake = None
        for task in self._subjects:
            task.wake = None
        self._ballots.astray = self.astray
        self._ballots.holds_receipts = self.holds_receipts
        self._ballots.certain = self.certain
        for due in self._ballots.deeds(now):
            if not isinstance(due, DeferredWork):
                if not self._is_repeated_failure(due):
                    return due
            elif defer_work:
                return due
            else:
                due.do()
        if (action := self._find_subject_action(now, precedes_epoch=True)) is not None:
            return action
        action = self._epochs.deed(now)
        if action is not None and not self._is_repeated_failure(action):
            return action
        if self.astray:
            return None
        action = self._ballots.assemblies.deed(now, self._ballots.sleep_until)
        if action is not None and not self._is_repeated_failure(action):
            return action
        return self._find_subject_action(now, precedes_epoch=False)

    def _find_subject_action(self, now: int, *, precedes_epoch: bool) -> TellerAction | None:
        actions = (task.deed(now) for task in self._subjects if task.precedes_epoch == precedes_epoch)
        return next((one for one in actions if one is not None and not self._is_repeated_failure(one)), None)

    def _is_repeated_failure(self, action: TellerAction) -> bool:
        """Return whether to give up an action: `poll` has returned it before, and since then an operation of this
        teller has entered the log without effect. If so, add it to `stuck`.

        Otherwise a teller with a fault would publish the same useless operation again and again, and the log would grow
        without end.
        """
        if (
            action.place not in self._failures_by_action
            or self._count_failures() == self._failures_by_action[action.place]
        ):
            return False
        self.stuck.add(action.place)
        return True

    def _count_failures(self) -> int:
        """Count this teller's operations that were stored in the log but had no effect on the council.

        If the number rises after the teller has published an action, that action is not tried again.
        """
        dag = self.council.dag
        standings = self.council.standings.all
        failed_rows = [dag.rows[id] for id in self.council.without_effect if id in dag.rows]
        return sum(1 for row in failed_rows if standings[dag.standing[row]].key == self.key)
