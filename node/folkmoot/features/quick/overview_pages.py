"""Show quick questions, which members answer with one press, on the council's home page.

A question's result can also prefill the form for a new ballot or proposal.
"""

from collections.abc import Iterator
from typing import Final
from urllib.parse import quote

from folkmoot.features.quick.messages import describe_own_answers, describe_result, format_answer, list_best_answers
from folkmoot.features.quick.pages import build_text_functions
from folkmoot.features.quick.queries import build_question, list_questions
from folkmoot.features.quick.schemas import QuickAnswer
from folkmoot.views.queries.hooks import QuestionFilter
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.hooks import AnsweredQuestion, AnswerForm, FormDefaults, Link, LinkPlace, PastEvent
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_ANSWERS: Final = 4
_MAX_ANSWER_LENGTH: Final = 24
"""The longest answer that has a button on the home page, in characters."""
_MAX_DAYS: Final = 3


@hooks.build_answer_form.implement
def build_answer_form(visit: Visit, id: str) -> AnswerForm | None:
    """Return a question's form for the home page. None if it has ended, or if the id belongs to something else.

    If it has many or long answers, the form only has a link to the question's own page.
    """
    if parse_operation_id(id) not in visit.council.quick.operations:
        return None
    reader = get_reader(visit)
    question = build_question(visit.service, visit.council, parse_operation_id(id), visit.me, reader.now)
    if question.over:
        return None
    context = {"it": question, "fits": _fits_on_card(question), **build_text_functions(reader)}
    return AnswerForm("quick_answer.html", context, question.title, question.until)


def _fits_on_card(question: QuickAnswer) -> bool:
    if question.days:
        return len(question.choices) <= _MAX_DAYS
    return len(question.choices) <= _MAX_ANSWERS and all(
        len(one.answer) <= _MAX_ANSWER_LENGTH for one in question.choices
    )


@hooks.list_answered_questions.implement
def list_answered_questions(visit: Visit) -> Iterator[AnsweredQuestion]:
    """Yield the open questions that the reader has answered."""
    reader = get_reader(visit)
    for question in list_questions(visit.service, visit.council, visit.me, reader.now, since=reader.now):
        if question.over or question.said is None or any(one.membership == reader.me for one in question.missing):
            continue
        own_answer = reader.language.gettext("Your answer: %(answer)s", answer=describe_own_answers(question, reader))
        summary = own_answer if question.of_people else f"{describe_result(question, reader)}. {own_answer}"
        address = f"{visit.path}/quick/{question.ask}"
        missing = len(question.missing)
        yield AnsweredQuestion(
            question.until, question.title or "", summary, address, question.people - missing, question.people
        )


@hooks.list_question_results.implement
def list_question_results(visit: Visit, since: int, only: QuestionFilter | None = None) -> Iterator[PastEvent]:
    """Yield the result of each question that has ended at or after `since` (ms)."""
    reader = get_reader(visit)
    for question in list_questions(visit.service, visit.council, visit.me, reader.now, since=since, only=only):
        if question.over and question.title is not None:
            times = visit.council.quick.question(parse_operation_id(question.ask)).times.values()  # type: ignore[union-attr]  # A listed question exists.
            last = max((time for by_option in times for time in by_option.values()), default=question.until)
            ended = question.until if question.missing else min(last, question.until)
            yield PastEvent(
                ended,
                question.title,
                describe_result(question, reader),
                f"{visit.path}/quick/{question.ask}",
                question.time,
            )


@hooks.prefill_form.implement
def prefill_form(visit: Visit, id: str, what: str) -> FormDefaults | None:
    """Return the initial values of a ballot or proposal that is based on a question. None if `id` is not one.

    A ballot asks the same question with the same answers. A proposal contains the best answer, and the result.

    what: `vote` for the form of a ballot; anything else for the form of a proposal.
    """
    if parse_operation_id(id) not in visit.council.quick.operations:
        return None
    reader = get_reader(visit)
    question = build_question(visit.service, visit.council, parse_operation_id(id), visit.me, reader.now)
    title = question.title or ""
    best = list_best_answers(question)
    if what == "vote":
        return FormDefaults(
            title,
            "",
            "\n".join(format_answer(question, choice, reader) for choice in question.choices)
            if len(question.choices) > 1
            else "",
        )
    chosen = f"{title} {format_answer(question, best[0], reader)}" if len(best) == 1 and best[0].answer else title
    return FormDefaults(chosen, f"{title} {describe_result(question, reader)}.", "")


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the path of the page of a quick question (an informal poll), or None if `id` is not one."""
    return f"quick/{format_operation_id(id)}" if id in council.quick.operations else None


@hooks.list_links.implement
def list_links(visit: Visit, place: LinkPlace) -> Iterator[Link]:
    """Suggest first questions to a new group."""
    if place == "first question":
        language = get_reader(visit).language
        meet = language.gettext("When do we meet?")
        cook = language.gettext("Who cooks tomorrow?")
        yield Link(f"quick?sort=days&title={quote(meet)}", meet)
        yield Link(f"quick?title={quote(cook)}", cook)
        yield Link("quick", language.gettext("Something else"))
