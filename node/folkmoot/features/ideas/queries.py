"""Questions to which every member can add ideas, as the API shows them.

This covers the order of the ideas, who likes which, and who has not answered yet.
"""

from collections import Counter
from collections.abc import Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.ideas.copies import find_copies, merge_marks, normalize_title
from folkmoot.features.ideas.order import IdeaRanking, count_exclusive_likes, order_ideas
from folkmoot.features.ideas.schemas import IdeaAnswer, IdeaMarks, IdeaPlace, IdeaQuestionAnswer
from folkmoot.views.messages.discussion.attachments import attachment_text, list_attached_files, title_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer
from folkmoot.views.queries.hooks import HideRequest, QuestionFilter
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.idea_questions import Idea, IdeaQuestion
from folkmoot_protocol.council.operations.idea_questions import TopicHide
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice
from folkmoot_protocol.ids import Membership, format_operation_id

_MAX_TO_MARK: Final = 12
"""The maximum number of ideas that a page asks about at once, so that "Done" never covers more than someone has read.
"""
_LAST_PART_DIVISOR: Final = 4
"""The divisor that gives the last part of a question's time: a quarter of it.

In this part, members who have not answered some of the ideas on display are asked once more.
"""


class QuestionState(NamedTuple):
    """The ideas that members suggested for one question, with their ratings and ranking. Only current members count.

    successors: a replaced idea -> the ideas that replace it.
    copies: a duplicate idea -> the original, for which its ratings count.
    places: an idea -> its position among the ideas of its author, from 0.
    entered: the ideas that are ranked, by id.
    marks: an idea in `entered` -> member -> rating; the question's own id stands for leaving everything as it is.
    people: the members who can take part, except those who are away and have not answered.
    answered: the members who added or rated an idea.
    """

    question: IdeaQuestion
    erased: frozenset[bytes]
    successors: Mapping[bytes, list[bytes]]
    copies: Mapping[bytes, bytes]
    places: Mapping[bytes, int]
    entered: Mapping[bytes, Idea]
    marks: Mapping[bytes, Mapping[Membership, AnswerChoice]]
    order: IdeaRanking
    people: frozenset[Membership]
    answered: frozenset[Membership]

    def get_place(self, idea: bytes) -> IdeaPlace:
        """Return whether an idea is on display (`shown`) or among the other ranked ideas (`more`).

        Otherwise return why it is not ranked: it was `erased`, is a `copy` of another, was `replaced` by a new wording,
        or is `surplus` because its author has added too many.
        """
        if idea in self.entered:
            return "shown" if idea in self.order.shown else "more"
        if idea in self.erased:
            return "erased"
        if idea in self.copies:
            return "copy"
        return "replaced" if idea in self.successors else "surplus"

    def list_unmarked(self, member: Membership) -> list[bytes]:
        """Return the ideas that a member has not rated, in the order in which to ask about them.

        Displayed ideas come first. Among the rest, every author's first idea comes before anyone's second, so that no
        one can crowd out other ideas by adding many. Within that, ideas with the fewest ratings come first. The
        member's own ideas are left out.
        """
        displayed = [idea for idea in self.order.shown if member not in self.marks[idea]]
        others = [idea for idea in self.order.more if member not in self.marks[idea]]
        others.sort(key=lambda idea: (self.places[idea], len(self.marks[idea]), idea))
        return displayed + others

    def list_waiting(self, *, is_last_part: bool) -> frozenset[Membership]:
        """Return the members who are still asked to answer the question.

        A member is asked until they have rated an idea. In the last quarter of the question's time (`is_last_part`),
        they are asked once more if they have not rated some displayed idea, and have rated nothing in that quarter.
        """
        return frozenset(member for member in self.people if self.waits_for(member, is_last_part=is_last_part))

    def waits_for(self, member: Membership, *, is_last_part: bool) -> bool:
        """Return whether `member` should still be prompted to rate this question's ideas.

        member: one of `people`.
        is_last_part: whether the last quarter of the answering period has begun. Members who rated only some of the
            displayed ideas before that are then prompted again.
        """
        times = self.question.times.get(member)
        unmarked = self.list_unmarked(member)
        if times is None or not unmarked:
            return bool(unmarked)
        return is_last_part and unmarked[0] in self.order.shown and max(times.values()) < get_last_part(self.question)


def get_last_part(question: IdeaQuestion) -> int:
    """Return when the last quarter of the period for answering an idea question begins, in ms."""
    return question.until - (question.until - question.time) // _LAST_PART_DIVISOR


def is_withdrawn(council: Council, question: IdeaQuestion) -> bool:
    """Return whether the author of an idea question has withdrawn it, or erased its title."""
    return question.back or question.asked.title in council.erased(question.id)


def list_people(council: Council) -> frozenset[Membership]:
    """Return the members who can add and rate ideas: all individuals, but no member councils."""
    return frozenset(id for id, member in council.head.members.items() if member.seat is None)


def read_state(service: CouncilSource, council: Council, question: IdeaQuestion) -> QuestionState:
    """Compute the state of an idea question: its ideas, their ratings and their order. Only current members count."""
    erased = frozenset(id for id, idea in question.ideas.items() if idea.body.title in council.erased(id))
    members = list_people(council)
    entered = {idea.id: idea for idea in question.list_entered(erased)}
    marks = question.collect_marks(entered.values(), members)
    answered = frozenset(members & (question.marks.keys() | {idea.by for idea in entered.values()}))
    if copies := find_copies(_read_texts(service, council, entered), marks):
        marks = merge_marks(marks, copies)
        entered = {id: idea for id, idea in entered.items() if id not in copies}
    order = order_ideas({idea: marks[idea] for idea in entered}, answered)
    people = frozenset(members - (list_absent_members(council) - answered))
    counts = Counter[Membership]()
    places = dict[bytes, int]()
    for id, idea in entered.items():
        places[id] = counts[idea.by]
        counts[idea.by] += 1
    successors = question.find_successors(erased)
    return QuestionState(question, erased, successors, copies, places, entered, marks, order, people, answered)


def _read_texts(service: CouncilSource, council: Council, ideas: Mapping[bytes, Idea]) -> dict[bytes, str]:
    """Map the id of each idea to its normalized title and text, for finding duplicates.

    Ideas with attached files, and ideas whose text has not arrived yet, are left out.
    """
    texts = dict[bytes, str]()
    for id, idea in ideas.items():
        title = title_text(service, council, id, idea.body.title)
        text = attachment_text(service, council, id, idea.body.text)
        if title is not None and not idea.body.files and (text is not None or idea.body.text is None):
            texts[id] = f"{normalize_title(title)}\n{text or ''}"
    return texts


def list_questions(
    service: CouncilSource,
    council: Council,
    me: Membership,
    now: int,
    *,
    since: int = 0,
    most: int | None = None,
    only: QuestionFilter | None = None,
) -> list[IdeaQuestionAnswer]:
    """Return the questions for members' ideas, the latest first, as the membership `me` sees them.

    Withdrawn questions are left out.

    now: the current time, ms.
    since: questions that ended before this time are left out (ms).
    most: the maximum number.
    """
    questions = [
        question
        for question in reversed(council.ideas.all())
        if question.until >= since
        and not is_withdrawn(council, question)
        and (only is None or only(question.id, question.asked.title, question.until))
    ]
    return [_build_question(service, council, question, me, now) for question in questions[:most]]


def get_question(council: Council, id: bytes) -> IdeaQuestion:
    """Return the question for members' ideas with this id. Raises `Refused` if there is none."""
    question = council.ideas.question(id)
    if question is None:
        raise Refused("unknown-operation", "That is not a question for ideas in this council.")
    return question


def build_question(service: CouncilSource, council: Council, id: bytes, me: Membership, now: int) -> IdeaQuestionAnswer:
    """Return a brainstorming question with its ranked ideas and their ratings, as the member `me` sees it.

    Raises `Refused` if there is no question with this id.

    now: the current time, ms.
    """
    return _build_question(service, council, get_question(council, id), me, now)


def _build_question(
    service: CouncilSource, council: Council, question: IdeaQuestion, me: Membership, now: int
) -> IdeaQuestionAnswer:
    state = read_state(service, council, question)
    names = PeopleNames(service, council)
    exclusive_likes = count_exclusive_likes(state.marks, state.order.shown)
    withdrawn = is_withdrawn(council, question)

    def build_marks(idea: bytes) -> IdeaMarks:
        ratings = state.marks.get(idea, {})
        by_rating = {
            rating: [names.person(member) for member, mark in ratings.items() if mark == rating]
            for rating in ("yes", "if need be", "no")
        }
        return IdeaMarks(
            yes=by_rating["yes"],
            if_need_be=by_rating["if need be"],
            no=by_rating["no"],
            mine=ratings.get(me),
            marked=question.times.get(me, {}).get(idea),
        )

    def build_idea(id: bytes) -> IdeaAnswer:
        idea = question.ideas[id]
        return IdeaAnswer(
            idea=format_operation_id(id),
            title=title_text(service, council, id, idea.body.title),
            text=attachment_text(service, council, id, idea.body.text),
            text_erased=idea.body.text in council.erased(id),
            files=list_attached_files(service, council, id, idea.body.files or ()),
            by=names.person(idea.by),
            time=idea.time,
            state=state.get_place(id),
            made_from=[format_operation_id(source) for source in idea.body.sources or ()],
            replaced_by=[format_operation_id(later) for later in state.successors.get(id, ())],
            marks=build_marks(id),
            only=exclusive_likes.get(id, 0),
            comments=list_comments(service, council, names, id),
            folding=build_hiding_answer(service, council, names, id),
        )

    asked = state.list_unmarked(me)[:_MAX_TO_MARK] if me in list_people(council) else []
    missing = [names.person(member) for member in state.people - state.answered]
    is_over = withdrawn or now >= question.until
    late = [
        names.person(member)
        for member in state.answered
        if max(question.times.get(member, {}).values(), default=0) > question.until
    ]
    return IdeaQuestionAnswer(
        ask=format_operation_id(question.id),
        title=None if withdrawn else title_text(service, council, question.id, question.asked.title),
        text=None if withdrawn else attachment_text(service, council, question.id, question.asked.text),
        files=[] if withdrawn else list_attached_files(service, council, question.id, question.asked.files or ()),
        by=names.person(question.by),
        time=question.time,
        until=question.until,
        grew_from=None if question.asked.origin is None else format_operation_id(question.asked.origin),
        back=withdrawn,
        over=is_over,
        ideas=[build_idea(id) for order in state.order for id in order if not withdrawn],
        others=[build_idea(id) for id in question.ideas if id not in state.entered and not withdrawn],
        unchanged=build_marks(question.id),
        # The first idea attracts ratings just for being first, so each reader gets a different, stable order.
        to_mark=[format_operation_id(id) for id in sorted(asked, key=lambda id: sha256(id + me).digest())],
        people=len(state.people),
        missing=sorted(missing, key=lambda person: person.name.casefold()),
        late=sorted(late, key=lambda person: person.name.casefold()) if is_over else [],
        enough=is_over or 2 * len(state.answered & state.people) >= len(state.people),
        waits=not is_over and me in state.people and state.waits_for(me, is_last_part=now >= get_last_part(question)),
    )


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have asked for ideas."""
    return True if council.ideas.changes else None


@hooks.find_withdrawal.implement
def find_withdrawal(council: Council, operation: bytes) -> bool | None:
    """Return whether an idea question was withdrawn or erased."""
    question = council.ideas.question(operation)
    return None if question is None else question.back or question.asked.title in council.erased(operation)


@hooks.find_question.implement
def find_question(council: Council, operation: bytes) -> bytes | None:
    """Return the question that an idea answers."""
    idea = council.ideas.idea(operation)
    return None if idea is None else idea.body.ask


@hooks.find_hide_requests.implement
def find_hide_requests(council: Council, operation: bytes) -> tuple[list[HideRequest], bool] | None:
    """Return each member's latest request to hide or show an idea, and whether it is hidden."""
    if operation not in council.ideas.operations:
        return None
    latest, folded = council.ideas.folding(operation, council.membership_of(operation), council.head.members)
    return [
        HideRequest(one.id, one.author, one.time, one.body.hidden, one.body.reason)
        for one in latest
        if isinstance(one.body, TopicHide)
    ], folded
