"""Open a middle tier's answer ballots, so that its member councils' answers count without any delegate's help."""

import logging
import math
from collections.abc import Callable, Iterator
from functools import cached_property
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.passed_questions import (
    TIER_RULE,
    TIER_TITLE,
    DueAnswer,
    compute_last_opening,
    list_due_answers,
    list_tellers_answers,
    read_instruction,
)
from folkmoot.engine.councils.question_words import FoundWords, adds_words, can_gain_words, find_due_words, format_words
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from folkmoot_protocol.time_units import HOUR_MS

log = logging.getLogger("folkmoot.asking")

_RETRY_INTERVAL: Final = 3600.0
"""The longest time before a ballot that the tellers declined is opened again, seconds."""
_SHORTEST_RETRY: Final = 60.0
_TEXT_PATIENCE: Final = HOUR_MS
"""The longest time that a ballot waits for a long text, which travels apart from its operation, ms."""
_TEXT_INTERVAL: Final = 2.0
"""How often a teller checks meanwhile whether the text has arrived, seconds."""


class _Errand(NamedTuple):
    """An answer ballot to open. length: that of the question's text so far, or None without its words."""

    due: DueAnswer
    length: int | None

    @property
    def council(self) -> bytes:
        return self.due.council

    @property
    def subject(self) -> bytes:
        return self.due.question


def _build_errand(due: DueAnswer, found: FoundWords) -> _Errand:
    return _Errand(due, None if found.words is None else len(found.words.text))


class AnswerBallots(TellerTask[_Errand]):
    """Opens a ballot for each choice of each yes-or-no vote above, in the councils in which this node is a teller."""

    triggers = frozenset({EpochEntered, "ballot.open", "teller.accept", "teller.decline"})

    write_sheet: Callable[[Council, Ballot], str] | None = None
    """Returns the sheet for the effect of a council's ballot."""

    @cached_property
    def _text_deadlines(self) -> dict[_Errand, int]:
        """Errands whose words had not arrived -> until when they wait, ms."""
        return {}

    def _compute_due_time(self, council: Council, errand: _Errand) -> float:
        # A decline must not use up the time in which the ballot can still be opened.
        left = (compute_last_opening(council, errand.due.deadline) - self._service.clock()) / 1000
        pause = min(_RETRY_INTERVAL, max(_SHORTEST_RETRY, left / 2))
        return max(super()._compute_due_time(council, errand), self._attempt_times.get(errand, -math.inf) + pause)

    def _list_errands(self, council: Council) -> Iterator[_Errand]:
        if council.head.parents:
            due = list_due_answers(VisitorView(self._service).councils, council)
            yield from filter(None, (self._find_errand(council, one) for one in due))

    def _find_errand(self, council: Council, due: DueAnswer) -> _Errand | None:
        """Return the errand for an answer ballot. None if it is too late, or if one is open that lacks nothing."""
        if council.head.forming or self._service.clock() >= compute_last_opening(council, due.deadline):
            return None
        if not all(can_gain_words(self._service, one) for one in self._list_opened(council, due)):
            return None
        found = find_due_words(self._service, due)
        return _build_errand(due, found) if found.is_arriving or self._is_needed(council, due, found) else None

    def _list_opened(self, council: Council, due: DueAnswer) -> list[Ballot]:
        return [one for one in list_tellers_answers(council, due.question) if self._serves(one, due)]

    def _is_needed(self, council: Council, due: DueAnswer, found: FoundWords) -> bool:
        """Return whether no ballot is open for `due`, or only ones that lack some of these words."""
        return all(adds_words(self._service, found.words, one) for one in self._list_opened(council, due))

    def _serves(self, ballot: Ballot, due: DueAnswer) -> bool:
        """Return whether a ballot can stand for `due`. Another teller's has to be accepted first."""
        if (read_instruction(ballot), ballot.body.deadline) != (due.effect, due.deadline):
            return False
        envelope = self._service.find_envelope(ballot.council, ballot.id)
        is_own = envelope is not None and envelope.operation.author == self._key
        return is_own or ballot.accepted() or any(teller == self._key for teller, _ in ballot.accepts.values())

    async def _run_errand(self, council: Council, errand: _Errand) -> None:
        due = errand.due
        if due not in list_due_answers(VisitorView(self._service).councils, council, due.question):
            return
        if self._find_errand(council, due) is None:
            return
        found = find_due_words(self._service, due)
        if found.is_arriving and self._awaits_text(council, errand, found):
            # The arrival of a text is no event.
            self._due_times[errand] = trio.current_time() + _TEXT_INTERVAL
            return
        errand = _build_errand(due, found)
        self._attempt_times[errand] = trio.current_time()
        # Schedule a retry, which is dropped if the ballot has been opened by then.
        self._due_times[errand] = self._compute_due_time(council, errand)
        await self._open_ballot(council, due, found)

    def _awaits_text(self, council: Council, errand: _Errand, found: FoundWords) -> bool:
        """Return whether to wait for missing words: a tenth of the spare time, or for ever if a ballot has the rest."""
        due = errand.due
        if not self._is_needed(council, due, found):
            return True
        now = self._service.clock()
        patience = min(_TEXT_PATIENCE, (compute_last_opening(council, due.deadline) - now) // 10)
        return now < self._text_deadlines.setdefault(errand, now + patience)

    async def _open_ballot(self, council: Council, due: DueAnswer, found: FoundWords) -> None:
        texts = [TIER_TITLE]
        if (words := found.words) is not None:
            parent = self._service.councils[due.parent]
            source = parent.ballot_box.ballots[due.source]
            if due.source == due.question and source.body.effect is not None and self.write_sheet is not None:
                words = words._replace(sheet=self.write_sheet(parent, source))
            texts.append(format_words(words))
        heads = self._service.get_heads(council.id, ())
        body = OpenBallot(
            epoch=council.branch.links[heads.epoch].digest,
            question=BallotQuestion(TIER_RULE),
            title=0,
            deadline=due.deadline,
            text=None if words is None else 1,
            effect=due.effect.data(),
        )
        outcome = await self._sign_opening(council, heads, body, texts)
        if not isinstance(outcome, Accepted):
            log.error(
                "A question could not be passed on to the member councils of %s: %s", council.charter.name, outcome
            )
