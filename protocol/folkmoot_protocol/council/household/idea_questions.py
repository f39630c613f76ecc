"""Idea questions: informal questions for which members suggest ideas, and mark the ones that they could accept.

They decide nothing, and the order in which operations arrive does not matter.
"""

from collections import Counter
from collections.abc import Collection, Container, Iterable
from dataclasses import dataclass, field
from typing import Final

from ...errors import Refusal
from ...ids import Membership
from ..discussion.annotations import tally_hides
from ..discussion.threads import Threads
from ..operations.idea_questions import TOPIC_BODIES, TopicAsk, TopicEnd, TopicHide, TopicIdea, TopicMark
from ..operations.quick_questions import AnswerChoice

__all__ = ["MAX_OWN_IDEAS", "Idea", "IdeaQuestion", "IdeaQuestions", "TopicBody", "TopicOperation"]

TopicBody = TopicAsk | TopicIdea | TopicMark | TopicEnd | TopicHide

MAX_OWN_IDEAS: Final = 5
"""The highest number of ideas by one member that take part in a question at the same time."""


@dataclass(frozen=True, slots=True)
class TopicOperation:
    """A signed operation about an idea question: for example, it asks the question, adds an idea, or says which ideas a
    member could accept. `time` is by its author's clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: TopicBody


@dataclass(frozen=True, slots=True)
class Idea:
    """An idea that a member suggested as an answer to an open question, such as where to go on a trip.

    hides: each member's latest request to hide the idea's text or to show it again, in the order of the log.
    """

    id: bytes
    by: Membership
    time: int
    body: TopicIdea
    hides: dict[Membership, TopicOperation] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class IdeaQuestion:
    """A question for which members suggest ideas, with the ideas so far and the members' opinions of them.

    asked: the fields of the operation that asked it.
    ended: when its author ended it, ms, or None if it was not ended.
    back: whether its author withdrew it.
    ideas: all ideas by id, in the order of the log.
    marks: member -> idea id -> whether they could accept the idea. The question's own id, in place of an idea's,
        stands for leaving everything as it is.
    times: member -> idea id -> when they gave that answer, ms.
    """

    id: bytes
    by: Membership
    time: int
    asked: TopicAsk
    ended: int | None = None
    back: bool = False
    ideas: dict[bytes, Idea] = field(default_factory=dict)
    marks: dict[Membership, dict[bytes, AnswerChoice]] = field(default_factory=dict)
    times: dict[Membership, dict[bytes, int]] = field(default_factory=dict)

    @property
    def until(self) -> int:
        """The end of the question, ms: its deadline, or an earlier time if its author ended it."""
        return self.asked.until if self.ended is None else min(self.ended, self.asked.until)

    def find_successors(self, erased: Container[bytes]) -> dict[bytes, list[bytes]]:
        """Return the ideas that were replaced: the id of each -> the ids of the ideas that replace it.

        A member can name earlier ideas as the sources of a new one, which then replaces those by the same member.
        An erased idea replaces nothing, unless it has been replaced in turn.

        erased: the ideas whose titles are erased.
        """
        successors = dict[bytes, list[bytes]]()
        for idea in reversed(self.ideas.values()):  # An idea comes after its sources in the log.
            if idea.id in successors or idea.id not in erased:
                for source in idea.body.sources or ():
                    if self.ideas[source].by == idea.by:
                        successors.setdefault(source, []).append(idea.id)
        return successors

    def list_entered(self, erased: Container[bytes]) -> list[Idea]:
        """Return the ideas that members can choose from, in the order of the log.

        Erased and replaced ideas are left out. Of the rest, only each member's first `MAX_OWN_IDEAS` are included.

        erased: the ids of the ideas whose titles are erased.
        """
        replaced = self.find_successors(erased)
        counts = Counter[Membership]()
        entered = list[Idea]()
        for idea in self.ideas.values():
            if idea.id not in erased and idea.id not in replaced:
                counts[idea.by] += 1
                if counts[idea.by] <= MAX_OWN_IDEAS:
                    entered.append(idea)
        return entered

    def collect_marks(
        self, ideas: Iterable[Idea], people: Collection[Membership]
    ) -> dict[bytes, dict[Membership, AnswerChoice]]:
        """Return whether these people could accept these ideas: idea id -> member -> answer.

        The question's own id, in place of an idea's, stands for leaving everything as it is. The author of an idea
        counts as saying `yes` to it until they answer.
        """
        answers: dict[bytes, dict[Membership, AnswerChoice]] = {
            idea.id: {idea.by: "yes"} if idea.by in people else {} for idea in ideas
        }
        answers[self.id] = {}
        for member, marks in self.marks.items():
            for idea_id in marks.keys() & answers.keys() if member in people else ():
                answers[idea_id][member] = marks[idea_id]
        return answers


class IdeaQuestions(Threads[TopicBody, TopicOperation, IdeaQuestion]):
    """A council's idea questions: informal questions for which members suggest ideas and mark the acceptable ones."""

    sorts = TOPIC_BODIES
    record = TopicOperation

    def judge(
        self, body: TopicBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation about an idea question would have no effect, or None if it is valid.

        For example, only the member who asked a question can end it. The deadline is not checked, so that a phone that
        was offline can still send what its owner entered.

        deps: the ids of the operations on which it directly builds.
        owner: ignored, since only shift lists need it (`Rota.judge`).
        """
        match body:
            case TopicAsk(origin=None):
                return None
            case TopicAsk():
                return (
                    None
                    if body.origin in deps
                    else Refusal("ideas-from", "the operation from which it resulted is not among its deps.")
                )
            case TopicHide():
                return self._judge_hide(body, deps)
        question = self.operations.get(body.ask) if body.ask in deps else None
        if question is None or not isinstance(question.body, TopicAsk):
            return Refusal("ideas", "it does not refer to a question among its deps.")
        match body:
            case TopicEnd() if question.author != author:
                return Refusal("ideas-by", "only the person who asked a question can end it.")
            case TopicIdea(sources=list(sources)) if not self._are_ideas(sources, body.ask, deps):
                return Refusal(
                    "ideas-from", "it has to list the ideas from which it was made in ascending order, each once."
                )
            case TopicMark(marks=marks) if not self._are_ideas([id for id, _ in marks], body.ask, deps, (body.ask,)):
                return Refusal("ideas-marks", "it has to list ideas for this question in ascending order, each once.")
        return None

    def _judge_hide(self, body: TopicHide, deps: tuple[bytes, ...]) -> Refusal | None:
        idea = self.operations.get(body.on) if body.on in deps else None
        if idea is None or not isinstance(idea.body, TopicIdea):
            return Refusal("ideas-hide", "it does not refer to an idea among its deps.")
        return Refusal("hide-reason", "give a reason for hiding this.") if body.hidden and body.reason is None else None

    def _are_ideas(
        self, ids: list[bytes], question: bytes, deps: tuple[bytes, ...], allowed_ids: Container[bytes] = ()
    ) -> bool:
        """Return whether `ids` are sorted, unique, and all ids of ideas that were suggested for one question.

        question: the id of the question.
        deps: the ids of the operations on which the checked operation directly builds. Each idea must be among them.
        allowed_ids: other ids that are accepted too.
        """
        return ids == sorted(set(ids)) and all(
            id in allowed_ids or (id in deps and id in self.operations and _is_idea_for(self.operations[id], question))
            for id in ids
        )

    def all(self) -> list[IdeaQuestion]:
        """Return all questions for which members suggest ideas, each with its ideas and their ratings, in log order.

        Do not change the result.
        """
        return self._every.of((self.changes,), self._list_results)

    def question(self, id: bytes) -> IdeaQuestion | None:
        """Return the question with this id, with the ideas that members suggested for it and their ratings, or None."""
        operation = self.operations.get(id)
        return None if operation is None or not isinstance(operation.body, TopicAsk) else self._get_result(id)

    def idea(self, id: bytes) -> Idea | None:
        """Return the idea (a member's suggested answer to an open question) with this id, or None if there is none."""
        operation = self.operations.get(id)
        return (
            None
            if operation is None or not isinstance(operation.body, TopicIdea)
            else self._get_result(operation.body.ask).ideas[id]
        )

    def folding(
        self, on: bytes, author: Membership | None, roll: Collection[Membership]
    ) -> tuple[list[TopicOperation], bool]:
        """Return `(each member's latest request to hide or show an idea, whether most requests are to hide it)`.

        on: the id of the idea.
        author: the idea's author, whose own request is returned but not counted.
        roll: the council's present members. The requests of other people are ignored.
        """
        idea = self.idea(on)
        return tally_hides(() if idea is None else idea.hides.values(), author, roll)

    def _get_thread_id(self, operation: TopicOperation) -> bytes:
        match operation.body:
            case TopicAsk():
                return operation.id
            case TopicHide(on=idea):
                return self._get_thread_id(self.operations[idea])
        return operation.body.ask

    def _build_result(self, words: list[TopicOperation]) -> IdeaQuestion:
        first, *others = words
        assert isinstance(first.body, TopicAsk)
        ends = [operation.body for operation in others if isinstance(operation.body, TopicEnd)]
        ended = next((operation.time for operation in others if isinstance(operation.body, TopicEnd)), None)
        question = IdeaQuestion(first.id, first.author, first.time, first.body, ended, any(end.back for end in ends))
        for operation in others:
            match operation.body:
                case TopicIdea():
                    question.ideas[operation.id] = Idea(operation.id, operation.author, operation.time, operation.body)
                case TopicMark(marks=marks):
                    question.marks.setdefault(operation.author, {}).update(marks)
                    question.times.setdefault(operation.author, {}).update((idea, operation.time) for idea, _ in marks)
                case TopicHide(on=idea):
                    question.ideas[idea].hides.pop(operation.author, None)
                    question.ideas[idea].hides[operation.author] = operation
        return question


def _is_idea_for(operation: TopicOperation, question: bytes) -> bool:
    return isinstance(operation.body, TopicIdea) and operation.body.ask == question
