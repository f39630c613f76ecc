"""A month of work that a council plans together.

This covers the hours that members pledged, the list of shifts made from them, and the work that was done.
"""

import re
from calendar import monthrange
from collections import Counter, defaultdict
from collections.abc import Iterator
from datetime import date, timedelta, tzinfo
from typing import Final

from msgspec.structs import replace

from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import Reader
from node.api.queries import ballots
from node.api.queries.pledged_hours import count_pledged_hours, list_hours_ballots
from node.api.queries.task_durations import get_usual_minutes, get_worked_minutes, list_common_hours
from node.api.schemas.ballots import BallotLine
from node.councils.council_service import CouncilService
from node.errors import Refused
from node.features.month import messages
from node.features.month.schemas import GivesAnswer, MonthPlanAnswer, OthersAnswer
from node.features.rota.queries import (
    build_next_shifts,
    can_fit_one_list,
    count_needed_shifts,
    draft_shift_list,
    list_done_tasks,
    list_proposed_lists,
)
from node.features.rota.schemas import DidAnswer
from node.i18n.languages import Language
from node.parsing.dates import today
from protocol.council.accounting.accounts import COMMON_ACCOUNT
from protocol.council.accounting.signed_entry import SignedEntry
from protocol.council.accounting.units import MINUTES
from protocol.council.council import Council
from protocol.council.household.rota_draft import DEFAULT_TASK_MINUTES, PromisedWork
from protocol.council.household.rota_lists import get_shift_list_period, list_active_shift_lists
from protocol.council.operations.accounts import Entry
from protocol.council.operations.kinds import Adopt
from protocol.council.operations.rota import ShiftList
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership, format_operation_id

_HOUR: Final = 60
_SHOWN_AFTER_END: Final = timedelta(days=14)
_MAX_CONFIRMED: Final = 60
"""The maximum number of entries that one operation (`book.sign`) can confirm."""


def _get_plannable_days(year: int, month: int, current_day: date) -> tuple[date, date]:
    """Return the first and the last day for which a month can be planned.

    The first day is tomorrow if the month has begun.
    """
    last = date(year, month, monthrange(year, month)[1])
    if last <= current_day:
        raise Refused("month", "That month is over. Plan a later one.")
    return max(date(year, month, 1), current_day + timedelta(days=1)), last


def parse_month(text: str) -> tuple[int, int] | None:
    """Parse a text such as `2027-05` into `(year, month)`. Return None if it is empty; raise `Refused` if invalid."""
    if not text:
        return None
    found = re.fullmatch(r"([1-9]\d{3})-(0[1-9]|1[0-2])", text, re.ASCII)
    if found is None:
        raise Refused("month", f"{text!r} is not a month. Write it like 2027-05.")
    return int(found[1]), int(found[2])


def _name_month(service: CouncilService, council: Council, first: date, language: Language) -> str:
    """Return a title for a month's work plan, based on that of the previous plan, such as `Kitchen rota for May`.

    first: the first day of the planned work.
    """
    before = [
        (ballots.find_ballot_title(service, council, ballot), days[0].month)
        for ballot, _, days in list_hours_ballots(council)
    ]
    kept = [(title, month) for title, month in before if title is not None]
    return messages.name_month(first.month, kept[-1] if kept else None, language)


def _get_next_month(here: date) -> tuple[int, int]:
    return (here.year + 1, 1) if here.month == 12 else (here.year, here.month + 1)


async def build_month_plan(
    service: CouncilService,
    council: Council,
    names: PeopleNames,
    me: bytes,
    reader: Reader,
    wanted: tuple[int, int] | None = None,
    zone: tzinfo | None = None,
) -> MonthPlanAnswer:
    """Return a month's work plan and the next step in making it, as the member `me` sees them.

    wanted: (year, month); by default the month of the latest plan, or otherwise the next month.
    zone: the time zone in which days begin.
    """
    here = today(reader.now, zone)
    found = [one for one in list_hours_ballots(council) if one[2][1] >= here - _SHOWN_AFTER_END]
    if wanted is not None:
        found = [one for one in found if (one[2][0].year, one[2][0].month) == wanted]
    good = [one for one in found if not one[0].certified or count_pledged_hours(council, one[0], one[1]) is not None]
    asked = next(reversed(good or found), None)
    first, last = _get_plannable_days(*(wanted or _get_next_month(here)), here) if asked is None else asked[2]
    days = (last - first).days + 1
    needed, known = count_needed_shifts(council, first, days), get_usual_minutes(service, council)
    line = None if asked is None else ballots.build_ballot_line(service, council, names, asked[0])
    promised = None if asked is None else count_pledged_hours(council, asked[0], asked[1], known)
    answer = MonthPlanAnswer(
        step="ask" if sum(needed.values()) else "tasks",
        first=first.isoformat(),
        last=last.isoformat(),
        times=[(task, often) for task, often in needed.items() if often],
        hours=-(-sum(often * known.get(task, DEFAULT_TASK_MINUTES) for task, often in needed.items()) // _HOUR),
        title=(None if line is None else line.title) or _name_month(service, council, first, reader.language),
        ballot=line,
        gives=[],
        next=None,
        proposal=None,
        done=list_done_tasks(service, council, me, here),
        written=_sum_recorded_minutes(council, first, last),
        others=_list_work_to_confirm(service, council, names, Membership(me), first, last),
    )
    if asked is None or line is None:
        return answer
    answer = replace(answer, hours=asked[1].needs[0].whole)
    if line.state in ("waiting", "open", "closed") and line.void is None:
        said = bool(asked[0].own(Membership(me)))
        return replace(answer, step="answered" if said else "answer")
    if promised is None:
        return answer
    return await _add_shift_list(council, names, me, reader, answer, line, promised)


async def _add_shift_list(
    council: Council,
    names: PeopleNames,
    me: bytes,
    reader: Reader,
    answer: MonthPlanAnswer,
    line: BallotLine,
    promised: PromisedWork,
) -> MonthPlanAnswer:
    """Return a month's plan with its list of shifts added: the adopted list, or else a proposed one, or a new draft.

    answer: the plan without a list.
    line: the ballot that asked members for their hours.
    promised: the hours that they pledged in it.
    """
    first, last = date.fromisoformat(answer.first), date.fromisoformat(answer.last)
    holds = [one.body for one in list_active_shift_lists(council) if get_shift_list_period(one.body) == (first, last)]
    waits = [body for _, body in list_proposed_lists(council) if get_shift_list_period(body) == (first, last)]
    for step, lists in (("do", holds), ("agree", waits)):
        if lists:
            body = lists[-1]
            has = Counter(member for member in _list_assignees(body) if member in council.head.members)
            return replace(
                answer,
                step="agreed" if step == "agree" and _has_agreed(council, me, body.on) else step,
                gives=_build_given_hours(names, promised, has),
                proposal=format_operation_id(council.talk.proposal_of[body.on]),
            )
    days = (last - first).days + 1
    if not answer.times:
        return answer  # the tasks were removed since, so new ones have to be listed first
    if not can_fit_one_list(council, first, days):
        raise Refused("rota-long", "There are more shifts than one list can have. Remove some tasks first.")
    found = await draft_shift_list(council, first, days, promised)
    has = Counter(found.people[who][0] for _, _, who in found.shifts if who is not None)
    gives, following = _build_given_hours(names, promised, has), build_next_shifts(names, found, reader)
    assert line.brief is not None
    given, sum_ = line.brief.given[0], sum(promised.parts.values())
    here = replace(
        given, sums=[sum_], enough=0 if sum_ >= given.need else None, short=max(given.need - sum_, 0)
    )  # some people may have left since the hours were counted
    told = messages.describe_plan(here, gives, reader.language)
    listed = replace(following, title=line.title or following.title, text=f"{told}\n\n{following.text}")
    return replace(answer, step="list", gives=gives, next=listed)


def _list_assignees(body: ShiftList) -> Iterator[Membership]:
    """Yield who is assigned to each shift of a list."""
    return (Membership(body.people[who[0]][0]) for _, _, *who in body.shifts if who)


def _has_agreed(council: Council, me: bytes, text: bytes) -> bool:
    """Return whether the member `me` supports an open motion to adopt a text, such as a proposed list of shifts.

    text: the id of the text's version.
    """
    moved = (one for one in council.pending().motions.values() if isinstance(one.effect, Adopt))
    return any(me in council.count(one).yes for one in moved if getattr(one.effect, "version", None) == text)


def _build_given_hours(names: PeopleNames, promised: PromisedWork, has: Counter[Membership]) -> list[GivesAnswer]:
    parts = {**dict.fromkeys(has, 0), **promised.parts}
    found = [
        GivesAnswer(names.person(member), hours, has[member]) for member, hours in parts.items() if hours or has[member]
    ]
    return sorted(found, key=lambda one: (-one.hours, one.who.name.casefold(), one.who.membership or ""))


def find_ballot_without_list(council: Council, current_day: date) -> Ballot | None:
    """Return the latest ballot that asked members for their hours, if a list of shifts is still to be made from it.

    None if the ballot has not been counted yet, or if such a list was already proposed or adopted.
    """
    found = [one for one in list_hours_ballots(council) if one[2][1] >= current_day]
    if not found:
        return None
    ballot, asked, days = found[-1]
    given = count_pledged_hours(council, ballot, asked)
    if given is None or not any(given.parts.values()):
        return None
    if not any(count_needed_shifts(council, days[0], (days[1] - days[0]).days + 1).values()):
        return None  # the tasks were removed since
    lists = [
        *(one.body for one in list_active_shift_lists(council)),
        *(body for _, body in list_proposed_lists(council)),
    ]
    return None if any(get_shift_list_period(one) == days for one in lists) else ballot


# --- what was done ----------------------------------------------------------------------------


def _sum_recorded_minutes(council: Council, first: date, last: date) -> int:
    within = [entry for entry in list_common_hours(council) if first.isoformat() <= entry.body.day <= last.isoformat()]
    return sum(get_worked_minutes(entry) for entry in within if council.book.counts(entry.id))


def _list_work_to_confirm(
    service: CouncilService, council: Council, names: PeopleNames, me: Membership, first: date, last: date
) -> list[OthersAnswer]:
    found = defaultdict[bytes, list[SignedEntry[Entry]]](list)
    for entry in council.book.waiting():
        body = entry.body
        if body.unit == MINUTES and first.isoformat() <= body.day <= last.isoformat():
            account = next(iter(council.book.may_say(me, entry.id)), None)
            if account is not None and account.sort == COMMON_ACCOUNT and not council.book.said(entry.id, no=True):
                found[next(name for _, name, minutes in body.lines if minutes > 0)].append(entry)
    return [
        OthersAnswer(
            names.person(who),
            [format_operation_id(entry.id) for entry in some[:_MAX_CONFIRMED]],
            [
                DidAnswer(
                    entry.body.day,
                    attachment_text(service, council, entry.id, entry.body.text) or "",
                    get_worked_minutes(entry),
                )
                for entry in some[:_MAX_CONFIRMED]
            ],
        )
        for who, some in sorted(found.items(), key=lambda one: names.person(one[0]).name.casefold())
    ]
