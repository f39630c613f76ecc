"""Show idea questions (questions to which every member can add ideas) on other pages, such as the home page.

This module also prefills the forms for new ballots and proposals with the ideas.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from folkmoot.features.ideas.follow_up_queries import list_follow_ups
from folkmoot.features.ideas.messages import describe_marks, describe_result, is_readable
from folkmoot.features.ideas.pages import (
    MAX_TITLE,
    build_text_functions,
    find_best,
    has_marked,
    list_next_rows,
    list_objections,
)
from folkmoot.features.ideas.queries import build_question, list_questions
from folkmoot.features.ideas.schemas import IdeaAnswer, IdeaQuestionAnswer
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.hooks import QuestionFilter
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.hooks import AnsweredQuestion, AnswerForm, FormDefaults, PastEvent
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_IDEAS: Final = 4
_MAX_IDEA_LENGTH: Final = 60
"""The longest idea that can be answered on the home page, in characters."""
_MAX_REASONS: Final = 3
_MAX_QUOTE: Final = 300


@hooks.build_answer_form.implement
def build_answer_form(visit: Visit, id: str) -> AnswerForm | None:
    """Return the form on the home page with which members rate the ideas for an open question.

    If the ideas are many or long, the form only links to the question's own page. None if the question has ended, or if
    the id belongs to something else.
    """
    question = _find_question(visit, parse_operation_id(id))
    if question is None or question.back or question.over:
        return None
    rows = list_next_rows(question)
    ideas = [row.idea for row in rows if row.idea is not None]
    context = {
        "it": question,
        "rows": rows,
        "fits": _fits_on_card(ideas),
        "best": find_best(question),
        "follow_ups": list_follow_ups(visit.service, visit.council, parse_operation_id(id)),
        **build_text_functions(get_reader(visit)),
    }
    return AnswerForm("ideas_answer.html", context, question.title, question.until)


def _fits_on_card(ideas: Sequence[IdeaAnswer]) -> bool:
    return len(ideas) <= _MAX_IDEAS and all(
        len(idea.title or "") <= _MAX_IDEA_LENGTH and not idea.text and not idea.files and idea.folding is None
        for idea in ideas
    )


def _find_question(visit: Visit, id: bytes) -> IdeaQuestionAnswer | None:
    """Return a question to which members add ideas by its id, or None if the id belongs to something else."""
    if visit.council.ideas.question(id) is None:
        return None
    return build_question(visit.service, visit.council, id, visit.me, get_reader(visit).now)


@hooks.list_answered_questions.implement
def list_answered_questions(visit: Visit) -> Iterator[AnsweredQuestion]:
    """Yield the open questions for ideas that the reader has answered, with the number of ideas that are new since.

    Questions without any ideas are included, so that everyone can add the first one.
    """
    reader = get_reader(visit)
    for question in list_questions(visit.service, visit.council, visit.me, reader.now, since=reader.now):
        if question.back or question.over or question.waits or question.title is None:
            continue
        new_count = len(question.to_mark) if has_marked(visit, parse_operation_id(question.ask)) else 0
        summary = _describe_new_ideas(question, reader.language) if new_count else _describe_state(question, reader)
        address = f"{visit.path}/ideas/{question.ask}"
        answered = question.people - len(question.missing)
        yield AnsweredQuestion(
            question.until, question.title, summary, address, answered, question.people, has_news=new_count > 0
        )


def _describe_new_ideas(question: IdeaQuestionAnswer, language: Language) -> str:
    """Name the idea that the reader has not answered (yes, OK or no) yet. If there are several, say how many."""
    new = [idea for idea in question.ideas if idea.idea in question.to_mark]
    if len(new) == 1 and is_readable(new[0]):
        return language.gettext("New idea: %(title)s", title=collapse_spaces(new[0].title or ""))
    return language.ngettext("%(number)s new idea", "%(number)s new ideas", len(new), number=language.number(len(new)))


def _describe_state(question: IdeaQuestionAnswer, reader: Reader) -> str:
    return describe_result(question, reader) if question.ideas else reader.language.gettext("What do you suggest?")


@hooks.list_question_results.implement
def list_question_results(visit: Visit, since: int, only: QuestionFilter | None = None) -> Iterator[PastEvent]:
    """Yield a news item, with title, outcome and link, for each ended question to which members could add ideas.

    since: questions that ended before this time are left out (ms).
    """
    reader = get_reader(visit)
    for question in list_questions(visit.service, visit.council, visit.me, reader.now, since=since, only=only):
        if question.over and not question.back and question.title is not None:
            yield PastEvent(
                question.until,
                question.title,
                describe_result(question, reader),
                f"{visit.path}/ideas/{question.ask}",
                question.time,
            )


@hooks.prefill_form.implement
def prefill_form(visit: Visit, id: str, what: str) -> FormDefaults | None:
    """Return the initial values of a ballot or proposal that is based on an idea question, or on one of its ideas.

    None if `id` is neither. A ballot asks the same question, with the displayed ideas as its options. A proposal
    contains one idea. Both quote the ratings of the ideas, and the reasons of those who said no.

    what: `vote` for the form of a ballot; anything else for the form of a proposal.
    """
    reader = get_reader(visit)
    operation_id = parse_operation_id(id)
    idea = visit.council.ideas.idea(operation_id)
    question = _find_question(visit, operation_id if idea is None else idea.body.ask)
    if question is None or question.back:
        return None
    readable = list(filter(is_readable, question.ideas))
    shown = [other for other in readable if other.state == "shown"]
    if what == "vote":
        return _prefill_vote(question, shown, [other for other in readable if other.state != "shown"], reader)
    chosen = next((other for other in readable if other.idea == id), next(iter(shown), None))
    if chosen is None:
        return FormDefaults(question.title or "", "", "")
    # The text names the idea, so that these numbers are not taken for those of a proposal whose title has changed.
    origin = reader.language.gettext(
        "“%(idea)s” was an idea for “%(title)s”", idea=collapse_spaces(chosen.title or ""), title=question.title or ""
    )
    text = "\n\n".join(filter(None, (chosen.text, f"{origin}: {_describe_idea(chosen, reader)}")))
    return FormDefaults((chosen.title or "")[:MAX_TITLE], text, sources=(question.ask, chosen.idea))


def _prefill_vote(
    question: IdeaQuestionAnswer, shown: Sequence[IdeaAnswer], others: Sequence[IdeaAnswer], reader: Reader
) -> FormDefaults:
    """Return the initial values of the form for a ballot that puts the ideas for a question to a vote.

    shown: the ideas that become the ballot's options.
    others: the ideas that are left out.
    """
    language: Language = reader.language
    titles = [collapse_spaces(idea.title or "")[:MAX_TITLE] for idea in shown]
    options = list(dict.fromkeys([*titles, language.gettext("Leave it as it is")]))
    text = [f"{title}: {_describe_idea(idea, reader)}" for title, idea in zip(titles, shown, strict=True)]
    if others:
        omitted = language.format_list([(idea.title or "")[:MAX_TITLE] for idea in others])
        text.append(language.gettext("Not among the answers: %(ideas)s", ideas=omitted))
    if not shown:
        return FormDefaults(question.title or "", "\n\n".join(text))
    sources = (question.ask, shown[0].idea)
    return FormDefaults(question.title or "", "\n\n".join(text), "\n".join(options), sources=sources)


def _describe_idea(idea: IdeaAnswer, reader: Reader) -> str:
    """Describe what people think of an idea, with the reasons of those who said no, each on a line of its own."""
    reasons = set(list_objections(idea)[:_MAX_REASONS])
    quotes = [
        reader.language.gettext(
            "%(name)s said no: “%(text)s”", name=comment.author.name, text=_shorten(comment.text or "")
        )
        for comment in idea.comments
        if comment.comment in reasons
    ]
    return "\n".join([describe_marks(idea.marks, reader), *quotes])


def _shorten(text: str) -> str:
    line = collapse_spaces(text)
    return line if len(line) <= _MAX_QUOTE else f"{line[:_MAX_QUOTE]}…"


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the path of the page on which a question or an idea is shown, or None if the id belongs to neither."""
    idea = council.ideas.idea(id)
    ask = id if idea is None else idea.body.ask
    return None if council.ideas.question(ask) is None else f"ideas/{format_operation_id(ask)}"
