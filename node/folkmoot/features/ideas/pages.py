"""The page of a question to which every member can add ideas.

Everyone presses Yes or No beside the ideas, and sees which one suits most.
"""

from collections.abc import Sequence
from functools import partial
from typing import Any, Final, NamedTuple

from litestar import Response, get
from litestar.params import FromPath
from msgspec import Struct

from folkmoot.features.ideas import messages, queries
from folkmoot.features.ideas.follow_up_queries import list_follow_ups
from folkmoot.features.ideas.schemas import IdeaAnswer, IdeaQuestionAnswer
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.web import hooks
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

MAX_TITLE: Final = 200
"""The length to which pages cut the title of an idea, in characters, since an option of a vote cannot be longer."""


class IdeaRow(NamedTuple):
    """A row on the page of an idea question, with one idea and the buttons "Yes" and "No".

    id: the id of the idea. For the row "Leave it as it is", it is the id of the question, and `idea` is None.
    mark: the reader's current rating.
    """

    id: str
    idea: IdeaAnswer | None
    mark: AnswerChoice | None = None


def build_text_functions(reader: Reader) -> dict[str, Any]:
    """Return the helper functions for the templates that show ideas, by the names that the templates call.

    They describe an idea's ratings in words, explain how unrated ideas count, and list the objections to an idea.
    """
    return {
        "marks_in_words": partial(messages.describe_marks, reader=reader),
        "silence": partial(_list_unrated_hints, language=reader.language),
        "reasons": list_objections,
    }


def list_next_rows(question: IdeaQuestionAnswer) -> list[IdeaRow]:
    """List the next ideas for the reader to rate, twelve at most. Empty if the question has ended.

    The row "Leave it as it is" is appended until the reader has rated that too.
    """
    ideas = {idea.idea: idea for idea in question.ideas}
    rows = [] if question.over else [IdeaRow(id, ideas[id]) for id in question.to_mark]
    return [*rows, IdeaRow(question.ask, None)] if rows and question.unchanged.marked is None else rows


def list_marked_rows(question: IdeaQuestionAnswer) -> list[IdeaRow]:
    """List the ideas that the reader has answered with yes, OK or no, each with the answer.

    The reader can change these answers. Empty if the time of the question is over.
    """
    if question.over:
        return []
    rows = [IdeaRow(idea.idea, idea, idea.marks.mine) for idea in question.ideas if idea.marks.mine is not None]
    return (
        [*rows, IdeaRow(question.ask, None, question.unchanged.mine)] if question.unchanged.mine is not None else rows
    )


def list_objections(idea: IdeaAnswer) -> list[str]:
    """List the ids of the top-level comments on an idea by members who rated it "No", except hidden or erased ones."""
    objectors = {member.membership for member in idea.marks.no}
    return [
        comment.comment
        for comment in idea.comments
        if comment.level == 0
        and comment.author.membership in objectors
        and comment.text is not None
        and not (comment.folding and comment.folding.folded)
    ]


def find_best(question: IdeaQuestionAnswer) -> IdeaAnswer | None:
    """Return the idea to suggest as a proposal: the best-ranked one that at least half of the participants rated.

    With fewer ratings, an idea may rank high just because only its supporters have seen it. An idea that most of its
    ratings reject is never suggested, even if all better ones are hidden. None if no idea qualifies.
    """
    half = (question.people - len(question.missing)) / 2
    for idea in filter(messages.is_readable, question.ideas):
        accepted = len(idea.marks.yes + idea.marks.if_need_be)
        rejected = len(idea.marks.no)
        if accepted + rejected >= half and accepted >= rejected:
            return idea
    return None


def _list_unrated_hints(rows: Sequence[IdeaRow], language: Language) -> list[str]:
    """Return the hints beside the "Done" button, which say that unrated ideas will count as OK for the reader.

    The list is indexed by the number of unrated ideas, from 0 to `len(rows)`.
    """
    hints = [
        language.ngettext(
            "The one without an answer is OK for you.", "The ideas without an answer are OK for you.", number
        )
        for number in range(1, len(rows))
    ]
    if len(rows) == 1:
        return ["", language.gettext("If it is OK for you, press nothing else.")]
    return ["", *hints, language.gettext("If all of them are OK for you, press nothing else.")]


@get("/c/{council:str}/ideas/{ask:str}", sync_to_thread=False)
def show_idea_question(visit: VisitDependency, ask: FromPath[str]) -> Response[str]:
    """Show a question with the ideas that members have added. Others' ratings appear once the reader has rated.

    ask: the id of the question.
    """
    reader = get_reader(visit)
    id = parse_operation_id(ask)
    question = queries.build_question(visit.service, visit.council, id, visit.me, reader.now)
    rows = list_next_rows(question)
    answered = has_marked(visit, id)
    return render_page(
        visit,
        "ideas.html",
        "now",
        it=question,
        rows=rows,
        answered=answered,
        asks_first=bool(rows) and not answered,
        marked=list_marked_rows(question),
        best=find_best(question),
        follow_ups=list_follow_ups(visit.service, visit.council, id),
        may_vote=not visit.council.head.forming and visit.me in list_allowed_openers(visit.council),
        discussion=build_discussion(visit, id, id),
        **build_text_functions(reader),
    )


def has_marked(visit: Visit, ask: bytes) -> bool:
    """Return whether the reader has rated (yes, OK or no) any of the ideas for the question `ask`.

    A rating counts even if the idea's author has since replaced that idea.
    """
    return visit.me in queries.get_question(visit.council, ask).marks


class _MarksState(Struct, frozen=True):
    """The state of an idea question, which a phone checks before it submits the reader's ideas and ratings.

    now: the server's time, in ms.
    until: 0 if the question was withdrawn, otherwise a time after `now`, since late ratings still count.
    said: the id of each idea -> when the reader rated it, in ms.
    titles: the titles of the existing ideas.
    """

    now: int
    until: int
    said: dict[str, int]
    titles: list[str]


@get("/c/{council:str}/ideas/{ask:str}/stands", sync_to_thread=False)
def get_marks_state(visit: VisitDependency, ask: FromPath[str]) -> _MarksState:
    """Return what a phone checks before it submits the reader's ideas and ratings for the question `ask`.

    That is whether the question was withdrawn, when the reader rated each idea, and the titles of all ideas.
    """
    now = get_reader(visit).now
    id = parse_operation_id(ask)
    question = queries.build_question(visit.service, visit.council, id, visit.me, now)
    times = queries.get_question(visit.council, id).times.get(visit.me, {})
    return _MarksState(
        now=now,
        until=0 if question.back else now + 1,
        said={format_operation_id(idea): time for idea, time in times.items()},
        titles=[idea.title for idea in question.ideas if idea.title],
    )


ROUTES = hooks.page_routes.provide([show_idea_question, get_marks_state])
