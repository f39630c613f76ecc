"""Who answered a quick question in which way, who is missing, and whether it has ended. Times are in ms."""

import re
from bisect import bisect_right
from itertools import islice
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.quick.schemas import ChoiceAnswer, QuickAnswer
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.cache import cached_by_subject
from folkmoot.views.queries.hooks import QuestionFilter
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.quick_questions import QuickQuestion
from folkmoot_protocol.ids import Membership, format_operation_id

_WORD: Final = re.compile(r"[^\W\d_]+(?:-[^\W\d_]+)*")


def list_questions(
    service: CouncilSource,
    council: Council,
    me: Membership,
    now: int,
    *,
    since: int = 0,
    most: int | None = None,
    only: QuestionFilter | None = None,
) -> list[QuickAnswer]:
    """Return up to `most` questions as `me` sees them, the latest first.

    Withdrawn questions are left out, and so are those that ended before `since`.
    """
    questions = council.quick.all()
    ends = _sort_by_end(council)
    indexes = sorted((index for _, index in ends[bisect_right(ends, (since, len(questions))) :]), reverse=True)
    visible = (question for question in map(questions.__getitem__, indexes) if not question.back)
    if only is not None:
        visible = (question for question in visible if only(question.id, question.asked.title, question.until))
    return [_build_question(service, council, question, me, now) for question in islice(visible, most)]


@cached_by_subject(lambda council: council.quick)
def _sort_by_end(council: Council) -> list[tuple[int, int]]:
    """Return `(end, index in council.quick.all())` for each question, the earliest first."""
    return sorted((question.until, index) for index, question in enumerate(council.quick.all()))


def build_question(service: CouncilSource, council: Council, id: bytes, me: Membership, now: int) -> QuickAnswer:
    """Return a question as `me` sees it. Raise `Refused` if there is none with this id."""
    return _build_question(service, council, get_question(council, id), me, now)


def get_question(council: Council, id: bytes) -> QuickQuestion:
    """Return the question with this id. Raise `Refused` if there is none."""
    question = council.quick.question(id)
    if question is None:
        raise Refused("unknown-operation", "That is not a quick question in this council.")
    return question


def list_asked_members(
    council: Council, question: QuickQuestion
) -> tuple[frozenset[Membership], frozenset[Membership]]:
    """Return the members whom a question asks, and those who have not finished answering it.

    It asks all members except member councils, and except people who are away and have not answered. In a question
    about dates, a member has finished only after answering for every date.
    """
    away = list_absent_members(council)
    persons = [who for who, member in council.head.members.items() if member.seat is None]
    # If the answers are days, members say for each one whether it suits them. Otherwise one response is enough.
    required = len(question.asked.answers) if question.asked.days else 1
    people = frozenset(who for who in persons if who not in away or who in question.says)
    return people, frozenset(who for who in people if len(question.says.get(who, ())) < required)


def _build_question(
    service: CouncilSource, council: Council, question: QuickQuestion, me: Membership, now: int
) -> QuickAnswer:
    names = PeopleNames(service, council)
    persons = {who for who, member in council.head.members.items() if member.seat is None}
    responses = {who: own for who, own in question.says.items() if who in persons and not question.back}
    people, missing = list_asked_members(council, question)
    choices = []
    for index, text in enumerate(question.asked.answers or [""]):
        people_by_response = {
            response: [names.person(who) for who, own in responses.items() if own.get(index) == response]
            for response in ("yes", "if need be", "no")
        }
        choices.append(
            ChoiceAnswer(
                answer=text,
                yes=people_by_response["yes"],
                if_need_be=people_by_response["if need be"],
                no=people_by_response["no"],
                mine=responses.get(me, {}).get(index),
            )
        )
    title = None if question.back else title_text(service, council, question.id, question.asked.title)
    return QuickAnswer(
        ask=format_operation_id(question.id),
        title=title,
        by=names.person(question.by),
        time=question.time,
        until=question.until,
        days=question.asked.days,
        several=question.several,
        of_people=_is_about_people(
            question.asked.answers or _split_words(title), [names.person(who).name for who in persons]
        ),
        back=question.back,
        choices=choices,
        people=len(people),
        missing=sorted((names.person(who) for who in missing), key=lambda person: person.name.casefold()),
        said=max(question.times.get(me, {}).values(), default=None),
        over=question.back or now >= question.until or not missing,
    )


def _split_words(title: str | None) -> list[str]:
    return _WORD.findall(title or "")


def _is_about_people(texts: list[str], names: list[str]) -> bool:
    """Return whether a question is about members, meaning that one of `texts` is a member's full or first name.

    texts: the options to choose from or, for a yes/no question, the words of the question.
    """
    known_names = {part.casefold() for name in names for part in (name, *name.split()[:1])}
    return any(text.casefold() in known_names for text in texts)


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have asked a quick question."""
    return True if council.quick.changes else None


@hooks.find_withdrawal.implement
def find_withdrawal(council: Council, operation: bytes) -> bool | None:
    """Return whether a quick question was withdrawn or erased."""
    question = council.quick.question(operation)
    return None if question is None else question.back or question.asked.title in council.erased(operation)
