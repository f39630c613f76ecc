"""Surveys, in which a council asks the people in all its member councils what they think of some statements.

Each member council collects its own members' answers and reports the totals. Surveys decide nothing. The totals are not
verified here, but by the code that reads them (`light_client/survey_sums.py`).
"""

from dataclasses import dataclass, field

from ...errors import Refusal
from ...ids import Membership
from ..discussion.threads import Threads
from ..operations.surveys import SURVEY_BODIES, SurveyAsk, SurveyEnd, SurveySum

__all__ = ["Survey", "SurveyBody", "SurveyOperation", "Surveys"]

SurveyBody = SurveyAsk | SurveyEnd | SurveySum


@dataclass(frozen=True, slots=True)
class SurveyOperation:
    """A signed operation that begins a survey of the member councils, reports one council's answers, or ends the
    survey. `time` is by its author's clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: SurveyBody


@dataclass(frozen=True, slots=True)
class Survey:
    """A survey that asks the members of all member councils what they think of some statements.

    asked: the fields of the operation that started it.
    ended: when its author ended it, ms, or None if it was not ended.
    back: whether its author withdrew it.
    sums: a member council's seat -> the ids of the operations that report its totals, in the order of the log. The
        first valid one counts.
    """

    id: bytes
    by: Membership
    time: int
    asked: SurveyAsk
    ended: int | None = None
    back: bool = False
    sums: dict[bytes, list[bytes]] = field(default_factory=dict)

    @property
    def until(self) -> int:
        """The end of the survey, ms: its deadline, or an earlier time if its author ended it."""
        return self.asked.until if self.ended is None else min(self.ended, self.asked.until)


class Surveys(Threads[SurveyBody, SurveyOperation, Survey]):
    """A council's surveys, which ask the members of its member councils what they think of some statements."""

    sorts = SURVEY_BODIES
    record = SurveyOperation

    def judge(
        self, body: SurveyBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation about a survey would have no effect, or None if it is valid.

        For example, only the member who started a survey can end it.

        deps: the ids of the operations on which it directly builds.
        owner: ignored, since only shift lists need it (`Rota.judge`).
        """
        if isinstance(body, SurveyAsk):
            if len(set(body.statements)) < len(body.statements):
                return Refusal("survey-statements", "it names a statement twice.")
            return None
        survey = self.operations.get(body.ask) if body.ask in deps else None
        if survey is None or not isinstance(survey.body, SurveyAsk):
            return Refusal("survey", "it does not refer to a survey among its deps.")
        if isinstance(body, SurveyEnd) and survey.author != author:
            return Refusal("survey-by", "only the person who asked can end a survey.")
        return None

    def all(self) -> list[Survey]:
        """Return the state of every survey, in the order of the log. Do not change the result."""
        return self._every.of((self.changes,), self._list_results)

    def survey(self, id: bytes) -> Survey | None:
        """Return a survey by its id, or None if there is none."""
        operation = self.operations.get(id)
        return None if operation is None or not isinstance(operation.body, SurveyAsk) else self._get_result(id)

    def _get_thread_id(self, operation: SurveyOperation) -> bytes:
        return operation.id if isinstance(operation.body, SurveyAsk) else operation.body.ask

    def _build_result(self, words: list[SurveyOperation]) -> Survey:
        first, *others = words
        assert isinstance(first.body, SurveyAsk)
        ends = [(operation.time, operation.body.back) for operation in others if isinstance(operation.body, SurveyEnd)]
        ended = ends[0][0] if ends else None
        survey = Survey(first.id, first.author, first.time, first.body, ended, any(back for _, back in ends))
        for operation in others:
            if isinstance(operation.body, SurveySum):
                survey.sums.setdefault(operation.body.seat, []).append(operation.id)
        return survey
