"""Have the members' answers to questions from above counted again, and their lists tallied at the closing time."""

import logging
from collections.abc import Callable, Iterator, Mapping
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation.questions_above import QuestionAbove, list_questions_above
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import Merge
from folkmoot_protocol.council.operations.seats import Recount
from folkmoot_protocol.council.teller_tasks.recounts import (
    can_still_count,
    compute_recount_delay,
    is_recount_due,
    is_tally_due,
)
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.log.operation import MAX_DEPS

log = logging.getLogger("folkmoot.asking")

_CLOCK_MS: Final = 20_000
"""How often the time is read while a closing time lies ahead. Trio's clock stands while a laptop sleeps."""
_LOOKS_PER_DELAY: Final = 4


class DueRecount(NamedTuple):
    """A recount that one of the tellers of `council` has to sign. start: from when on, ms."""

    council: bytes
    body: Recount
    above: QuestionAbove
    start: int = 0

    @property
    def subject(self) -> bytes:
        """The id of the question."""
        return self.body.ballot


def list_due_recounts(
    councils: Mapping[bytes, Council], council: Council, teller: bytes, now: int
) -> Iterator[DueRecount]:
    """Yield the recounts that a council needs, and the tallies whose closing time lies ahead.

    teller: the key of the teller that would sign them.
    """
    for above in list_questions_above(councils, council):
        parent, question, closing, ballot = above
        if not can_still_count(ballot, now):
            continue
        if is_recount_due(council, parent, question):
            yield DueRecount(council.id, Recount(parent, question), above)
        if closing is not None and (now < closing or is_tally_due(council, parent, question, teller)):
            # Answers from the last moment are still on their way, to this teller and to the others.
            start = closing + compute_recount_delay(ballot.body.deadline, closing)
            yield DueRecount(council.id, Recount(parent, question, tally=True), above, start)


class Recounts(TellerTask[DueRecount]):
    """Signs each `teller.recount` that is due, in the councils in which this node is a teller.

    find_time: `Teller.find_trusted_time`.
    has_listened: `LastMinute.has_listened_for_answers`.
    """

    triggers = frozenset(
        {
            EpochEntered,
            "motion.move",
            "motion.assent",
            "motion.withdraw",
            "teller.accept",
            "teller.precommit",  # It can extend a ballot.
            "teller.recount",
        }
    )

    def __init__(
        self,
        service: CouncilService,
        teller_seed: bytes,
        patience: float,
        faults: FaultCounter | None = None,
        *,
        waits: Callable[[bytes], bool] = lambda council: False,
        find_time: Callable[[Council], int | None],
        has_listened: Callable[[Council, Council, Ballot, int], bool],
    ) -> None:
        super().__init__(service, teller_seed, patience, faults, waits=waits)
        self._find_time = find_time
        self._has_listened = has_listened
        self._queued: set[DueRecount] = set()  # Tallies that only wait for the turns of other tellers.

    @property
    def next_wake(self) -> int | None:
        """From when on this node has to run for a recount (ms since 1970, possibly past), or None if none is ahead."""
        return min((errand.start for errand in self._due_times), default=None)

    def _list_errands(self, council: Council) -> Iterator[DueRecount]:
        if council.head.parents and council.charter.behaviour.tellers_recount:
            # A clock that is in doubt may be ahead, and must not make the teller forget a tally.
            now = self._find_time(council) or 0
            yield from list_due_recounts(VisitorView(self._service).councils, council, self._key, now)

    def _update_errands(self) -> None:
        super()._update_errands()
        self._queued &= self._due_times.keys()

    def _compute_due_time(self, council: Council, errand: DueRecount) -> float:
        # The pause lets several departures, or the tallies of several seats, share one epoch.
        return super()._compute_due_time(council, errand) + self._compute_pause(errand)

    def _compute_pause(self, errand: DueRecount) -> float:
        """Return the seconds until the next look at a recount, which are fewer in a short vote."""
        now = self._service.clock()
        if now < errand.start:
            return min(_CLOCK_MS, errand.start - now) / 1000
        return compute_recount_delay(errand.above.ballot.current.deadline, now) / _LOOKS_PER_DELAY / 1000

    async def _run_errand(self, council: Council, errand: DueRecount) -> None:
        has_queued = errand in self._queued
        self._queued.discard(errand)
        now = self._find_time(council)
        if now is None or now < errand.start:
            self._postpone(errand)
        elif errand not in self._list_errands(council):
            return
        elif errand.body.tally and not self._has_every_answer(council, errand.above):
            self._postpone(errand)
        elif errand.body.tally and not has_queued and (turn := self._find_turn(council, errand)):
            # All tellers have waited for the same moment, so their turns only begin now.
            self._queued.add(errand)
            self._postpone(errand, turn)
        else:
            for _ in range((len(council.heads()) - 2) // (MAX_DEPS - 1)):  # The recount has to build on every answer.
                await self._sign(council, "merge", Merge())
            await self._sign(council, "teller.recount", errand.body)

    def _postpone(self, errand: DueRecount, pauses: int = 1) -> None:
        self._due_times[errand] = trio.current_time() + pauses * self._compute_pause(errand)

    def _has_every_answer(self, council: Council, above: QuestionAbove) -> bool:
        """Return whether the waiting answers have had time to arrive. A council with seats can count again instead."""
        assert above.closing is not None
        parent = self._service.councils[above.parent]
        return bool(council.head.seats) or self._has_listened(council, parent, above.ballot, above.closing)

    async def _sign(self, council: Council, kind: str, body: Body) -> None:
        draft = self._build_draft(council, self._service.get_heads(council.id, ()), kind, body, ())
        (outcome,) = await self._service.submit([draft.signed(self._seed).encode()])
        if not isinstance(outcome, Accepted):
            log.error("The answers of %s could not be counted: %s", council.charter.name, outcome)
