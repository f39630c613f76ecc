"""Quick questions: informal polls among the members, such as "Who is home for dinner?".

They decide nothing, and the order in which responses arrive does not matter.
"""

import re
from dataclasses import dataclass, field
from typing import Final

from ...errors import Refusal
from ...ids import Membership
from ..discussion.threads import Threads
from ..operations.annotations import is_valid_date
from ..operations.quick_questions import QUICK_BODIES, AnswerChoice, QuickAsk, QuickEnd, QuickSay

__all__ = ["QuickBody", "QuickOperation", "QuickQuestion", "QuickQuestions"]

QuickBody = QuickAsk | QuickSay | QuickEnd

_DAY_PATTERN: Final = re.compile("[1-9][0-9-]{9}( ([01][0-9]|2[0-3]):[0-5][0-9])?")


@dataclass(frozen=True, slots=True)
class QuickOperation:
    """A signed operation that asks a quick question, responds to it or ends it. `time` is by its author's clock, ms."""

    id: bytes
    depth: int
    time: int
    author: Membership
    body: QuickBody


@dataclass(frozen=True, slots=True)
class QuickQuestion:
    """An informal poll among the members (a quick question), with the responses so far.

    asked: the fields of the operation that asked it.
    ended: when its author ended it, ms, or None if the author has not.
    back: whether its author withdrew it.
    says: member -> the index of an offered answer -> the member's response to it: `yes`, `if need be` or `no`.
    times: member -> the index of an offered answer -> the time of that response, ms.
    """

    id: bytes
    by: Membership
    time: int
    asked: QuickAsk
    ended: int | None = None
    back: bool = False
    says: dict[Membership, dict[int, AnswerChoice]] = field(default_factory=dict)
    times: dict[Membership, dict[int, int]] = field(default_factory=dict)

    @property
    def several(self) -> bool:
        """True if members respond to each offered answer separately, as in a poll to find a date.

        Otherwise each member picks one answer, and a new response replaces the earlier one.
        """
        return self.asked.several or self.asked.days

    @property
    def until(self) -> int:
        """When this informal poll ends, in ms since 1970: at its deadline, or earlier if its author ended it."""
        return self.asked.until if self.ended is None else min(self.ended, self.asked.until)


class QuickQuestions(Threads[QuickBody, QuickOperation, QuickQuestion]):
    """A council's quick questions: informal polls that members answer with one press, and that decide nothing."""

    sorts = QUICK_BODIES
    record = QuickOperation

    def judge(
        self, body: QuickBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation about a quick question would have no effect, or None if it is valid.

        For example, it chooses two answers where only one is allowed. The deadline is not checked, so that a phone that
        was offline can still send what its owner entered.

        deps: the ids of the operations on which it directly builds.
        owner: ignored, since only shift lists need it (`Rota.judge`).
        """
        if isinstance(body, QuickAsk):
            if body.days and not all(map(_is_day, body.answers)):
                return Refusal("quick-day", "that date does not exist.")
            if len(set(body.answers)) < len(body.answers) or (body.days and not body.answers):
                return Refusal("quick-answers", "an answer is listed twice, or a question about days lists no days.")
            return None
        question = self.operations.get(body.ask) if body.ask in deps else None
        if question is None or not isinstance(question.body, QuickAsk):
            return Refusal("quick", "it does not refer to a question among its deps.")
        if isinstance(body, QuickEnd):
            return (
                None
                if question.author == author
                else Refusal("quick-by", "only the person who asked a question can end it.")
            )
        indexes = [index for index, _ in body.says]
        if indexes != sorted(set(indexes)) or indexes[-1] >= max(1, len(question.body.answers)):
            return Refusal("quick-says", "it has to list answers to this question in ascending order, each once.")
        allows_several = question.body.several or question.body.days
        if not allows_several and sum(choice != "no" for _, choice in body.says) > 1:
            return Refusal("quick-one", "this question takes only one answer.")
        return None

    def all(self) -> list[QuickQuestion]:
        """Return all of the council's quick questions (informal polls) with their responses, in the order of the log.

        Do not change the result.
        """
        return self._every.of((self.changes,), self._list_results)

    def question(self, id: bytes) -> QuickQuestion | None:
        """Return the quick question (informal poll) that the operation `id` asked, with its responses, or None."""
        operation = self.operations.get(id)
        return None if operation is None or not isinstance(operation.body, QuickAsk) else self._get_result(id)

    def _get_thread_id(self, operation: QuickOperation) -> bytes:
        return operation.id if isinstance(operation.body, QuickAsk) else operation.body.ask

    def _build_result(self, words: list[QuickOperation]) -> QuickQuestion:
        first, *others = words
        assert isinstance(first.body, QuickAsk)
        ends = [operation for operation in others if isinstance(operation.body, QuickEnd)]
        is_withdrawn = any(operation.body.back for operation in ends if isinstance(operation.body, QuickEnd))
        question = QuickQuestion(
            first.id, first.author, first.time, first.body, ends[0].time if ends else None, is_withdrawn
        )
        for operation in others:
            if isinstance(operation.body, QuickSay):
                if not question.several:
                    question.says.pop(operation.author, None)
                    question.times.pop(operation.author, None)
                question.says.setdefault(operation.author, {}).update(operation.body.says)
                question.times.setdefault(operation.author, {}).update(
                    (index, operation.time) for index, _ in operation.body.says
                )
        return question


def _is_day(text: str) -> bool:
    return _DAY_PATTERN.fullmatch(text) is not None and is_valid_date(text[:10])
