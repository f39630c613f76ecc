"""Have the members' answers to questions from above counted again, and their lists tallied at the closing time."""

import logging
import math
from collections.abc import Iterator
from typing import Final, NamedTuple

from node.engine.councils.submission_result import Accepted
from node.engine.councils.visitor_view import VisitorView
from node.engine.federation.questions_above import QuestionAbove, list_questions_above
from node.engine.federation.teller_messages import TellerTask
from protocol.council.council import Council
from protocol.council.operation_outcomes import EpochEntered
from protocol.council.operations.seats import Recount
from protocol.council.teller_tasks.recounts import compute_recount_delay, is_recount_due, is_tally_due

log = logging.getLogger("folkmoot.asking")

_CLOCK_INTERVAL: Final = 60.0
"""How often the time is read while a closing time lies ahead, seconds. Trio's clock stands while a laptop sleeps."""


class _Errand(NamedTuple):
    council: bytes
    body: Recount
    deadline: int

    @property
    def subject(self) -> bytes:
        return self.body.ballot


class Recounts(TellerTask[_Errand]):
    """Signs each `teller.recount` that is due, in the councils in which this node is a teller."""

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

    _next_closing: float = math.inf

    def _list_errands(self, council: Council) -> Iterator[_Errand]:
        if not council.head.parents or not council.charter.behaviour.tellers_recount:
            return
        now = self._service.clock()
        for above in list_questions_above(VisitorView(self._service).councils, council):
            if now < above.ballot.current.deadline and (body := self._find_recount(council, above, now)) is not None:
                yield _Errand(council.id, body, above.ballot.current.deadline)

    def _find_recount(self, council: Council, above: QuestionAbove, now: int) -> Recount | None:
        parent, question, closing, _ = above
        if closing is not None and now < closing:
            self._next_closing = min(self._next_closing, closing)
        elif closing is not None and is_tally_due(council, parent, question, self._key):
            return Recount(parent, question, tally=True)
        return Recount(parent, question) if is_recount_due(council, parent, question) else None

    def _compute_due_time(self, council: Council, errand: _Errand) -> float:
        delay = compute_recount_delay(errand.deadline, self._service.clock())
        return super()._compute_due_time(council, errand) + delay / 1000

    def _compute_sleep(self) -> float:
        if self._next_closing == math.inf:
            return super()._compute_sleep()
        until_closing = max(0.0, (self._next_closing - self._service.clock()) / 1000)
        return min(super()._compute_sleep(), until_closing, _CLOCK_INTERVAL)

    async def _run_due_errands(self) -> None:
        if self._service.clock() >= self._next_closing:
            self._next_closing = math.inf
            self._update_errands()
        await super()._run_due_errands()

    async def _run_errand(self, council: Council, errand: _Errand) -> None:
        if errand not in self._list_errands(council):
            return
        draft = self._build_draft(council, self._service.get_heads(council.id, ()), "teller.recount", errand.body, ())
        (outcome,) = await self._service.submit([draft.signed(self._seed).encode()])
        if not isinstance(outcome, Accepted):
            log.error("The answers of %s could not be counted: %s", council.charter.name, outcome)
