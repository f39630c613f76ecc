"""Quick questions (polls that decide nothing) as the API shows them.

This covers who answered what, who is missing, and whether a question has ended.
"""

import re
from bisect import bisect_right
from itertools import islice
from typing import Final

from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.queries.cache import cached_by_subject
from node.api.queries.redundant_actions import list_absent_members
from node.councils.council_service import CouncilService
from node.errors import Refused
from node.features.quick.schemas import ChoiceAnswer, QuickAnswer
from protocol.council.council import Council
from protocol.council.household.quick_questions import QuickQuestion
from protocol.ids import Membership, format_operation_id

_WORD: Final = re.compile(r"[^\W\d_]+(?:-[^\W\d_]+)*")


def list_questions(
    service: CouncilService, council: Council, me: Membership, now: int, *, since: int = 0, most: int | None = None
) -> list[QuickAnswer]:
    """Return the quick questions (polls that decide nothing), the latest first, as the membership `me` sees them.

    Withdrawn questions are left out.

    now: the current time, ms.
    since: questions that ended before this time are left out (ms).
    most: the maximum number.
    """
    every, ends = council.quick.all(), _sort_by_end(council)
    places = sorted((place for _, place in ends[bisect_right(ends, (since, len(every))) :]), reverse=True)
    found = (one for one in map(every.__getitem__, places) if not one.back)
    return [_build_question(service, council, one, me, now) for one in islice(found, most)]


@cached_by_subject(lambda council: council.quick)
def _sort_by_end(council: Council) -> list[tuple[int, int]]:
    """Return `(end in ms, index in council.quick.all())` for each informal poll (quick question), earliest first."""
    return sorted((one.until, place) for place, one in enumerate(council.quick.all()))


def build_question(service: CouncilService, council: Council, id: bytes, me: Membership, now: int) -> QuickAnswer:
    """Return the data that the member `me` sees on the page of a quick question (a poll that decides nothing).

    Raise `Refused` if no such poll has this id.

    now: the current time, ms.
    """
    return _build_question(service, council, get_question(council, id), me, now)


def get_question(council: Council, id: bytes) -> QuickQuestion:
    """Return the quick question (a poll that decides nothing) with this id. Raise `Refused` if there is none."""
    found = council.quick.question(id)
    if found is None:
        raise Refused("unknown-operation", "That is not a quick question in this council.")
    return found


def list_asked_members(council: Council, one: QuickQuestion) -> tuple[frozenset[Membership], frozenset[Membership]]:
    """Return the members whom an informal poll (quick question) asks, and those who have not finished answering it.

    It asks all members except member councils, and except people who are away and have not answered. In a poll about
    dates, a member has finished only after answering for every date.
    """
    away = list_absent_members(council)
    here = [who for who, member in council.head.members.items() if member.seat is None]
    # If the answers are days, members say for each one whether it suits them. Otherwise one response is enough.
    whole = len(one.asked.answers) if one.asked.days else 1
    people = frozenset(who for who in here if who not in away or who in one.says)
    return people, frozenset(who for who in people if len(one.says.get(who, ())) < whole)


def _build_question(
    service: CouncilService, council: Council, one: QuickQuestion, me: Membership, now: int
) -> QuickAnswer:
    names = PeopleNames(service, council)
    here = {who for who, member in council.head.members.items() if member.seat is None}
    says = {who: said for who, said in one.says.items() if who in here and not one.back}
    people, missing = list_asked_members(council, one)
    choices = []
    for place, words in enumerate(one.asked.answers or [""]):
        told = {
            what: [names.person(who) for who, said in says.items() if said.get(place) == what]
            for what in ("yes", "if need be", "no")
        }
        choices.append(
            ChoiceAnswer(
                answer=words,
                yes=told["yes"],
                if_need_be=told["if need be"],
                no=told["no"],
                mine=says.get(me, {}).get(place),
            )
        )
    title = None if one.back else attachment_text(service, council, one.id, one.asked.title)
    return QuickAnswer(
        ask=format_operation_id(one.id),
        title=title,
        by=names.person(one.by),
        time=one.time,
        until=one.until,
        days=one.asked.days,
        several=one.several,
        of_people=_is_about_people(one.asked.answers or _split_words(title), [names.person(who).name for who in here]),
        back=one.back,
        choices=choices,
        people=len(people),
        missing=sorted((names.person(who) for who in missing), key=lambda one: one.name.casefold()),
        said=max(one.times.get(me, {}).values(), default=None),
        over=one.back or now >= one.until or not missing,
    )


def _split_words(title: str | None) -> list[str]:
    return _WORD.findall(title or "")


def _is_about_people(texts: list[str], names: list[str]) -> bool:
    """Return whether a question is about members, meaning that one of `texts` is a member's full or first name.

    texts: the options to choose from or, for a yes/no question, the words of the question.
    """
    called = {part.casefold() for name in names for part in (name, *name.split()[:1])}
    return any(one.casefold() in called for one in texts)
