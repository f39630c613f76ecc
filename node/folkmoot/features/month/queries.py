"""Build a month's work plan from the council's log, and find the next step in making it.

The plan has the hours that members pledged, the list of shifts made from them, and the work that was done.
"""

import re
from calendar import monthrange
from collections import Counter, defaultdict
from collections.abc import Iterator
from datetime import date, timedelta, tzinfo
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.month import messages
from folkmoot.features.month.schemas import GivesAnswer, MonthPlanAnswer, OthersAnswer
from folkmoot.features.rota.pledged_hours_queries import count_pledged_hours, list_hours_ballots
from folkmoot.features.rota.queries import (
    build_next_shifts,
    can_fit_one_list,
    count_needed_shifts,
    draft_shift_list,
    list_done_tasks,
    list_proposed_lists,
)
from folkmoot.features.rota.schemas import DidAnswer
from folkmoot.features.rota.task_durations_queries import get_usual_minutes, get_worked_minutes, list_common_hours
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.rota_draft import DEFAULT_TASK_MINUTES, PromisedWork
from folkmoot_protocol.council.household.rota_lists import get_shift_list_period, list_active_shift_lists
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.rota import ShiftList
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id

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
    match = re.fullmatch(r"([1-9]\d{3})-(0[1-9]|1[0-2])", text, re.ASCII)
    if match is None:
        raise Refused("month", f"{text!r} is not a month. Write it like 2027-05.")
    return int(match[1]), int(match[2])


def _name_month(service: CouncilSource, council: Council, first: date, language: Language) -> str:
    """Return a title for a month's work plan, based on that of the previous plan, such as `Kitchen rota for May`.

    first: the first day of the planned work.
    """
    previous = [
        (ballots.find_ballot_title(service, council, ballot), days[0].month)
        for ballot, _, days in list_hours_ballots(council)
    ]
    titled = [(title, month) for title, month in previous if title is not None]
    return messages.name_month(first.month, titled[-1] if titled else None, language)


def _get_next_month(day: date) -> tuple[int, int]:
    return (day.year + 1, 1) if day.month == 12 else (day.year, day.month + 1)


async def build_month_plan(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    me: bytes,
    reader: Reader,
    wanted: tuple[int, int] | None = None,
    zone: tzinfo | None = None,
) -> MonthPlanAnswer:
    """Return a month's work plan as the member `me` sees it: the hours needed and pledged, and the shifts.

    It also names the next step in planning, such as asking members for their hours or agreeing to the shifts.

    wanted: (year, month); by default the month of the latest plan, or otherwise the next month.
    zone: the time zone in which days begin.
    """
    current_day = today(reader.now, zone)
    candidates = [row for row in list_hours_ballots(council) if row[2][1] >= current_day - _SHOWN_AFTER_END]
    if wanted is not None:
        candidates = [row for row in candidates if (row[2][0].year, row[2][0].month) == wanted]
    usable = [
        row for row in candidates if not row[0].certified or count_pledged_hours(council, row[0], row[1]) is not None
    ]
    latest = next(reversed(usable or candidates), None)
    first, last = (
        _get_plannable_days(*(wanted or _get_next_month(current_day)), current_day) if latest is None else latest[2]
    )
    days = (last - first).days + 1
    needed = count_needed_shifts(council, first, days)
    task_minutes = get_usual_minutes(service, council)
    line = None if latest is None else ballots.build_ballot_line(service, council, names, latest[0])
    promised = None if latest is None else count_pledged_hours(council, latest[0], latest[1], task_minutes)
    answer = MonthPlanAnswer(
        step="ask" if sum(needed.values()) else "tasks",
        first=first.isoformat(),
        last=last.isoformat(),
        times=[(task, count) for task, count in needed.items() if count],
        hours=-(-sum(count * task_minutes.get(task, DEFAULT_TASK_MINUTES) for task, count in needed.items()) // _HOUR),
        title=(None if line is None else line.title) or _name_month(service, council, first, reader.language),
        ballot=line,
        gives=[],
        next=None,
        proposal=None,
        done=list_done_tasks(service, council, me, current_day),
        written=_sum_recorded_minutes(council, first, last),
        others=_list_work_to_confirm(service, council, names, Membership(me), first, last),
    )
    if latest is None or line is None:
        return answer
    answer = replace(answer, hours=latest[1].needs[0].whole)
    if line.is_undecided:
        has_answered = bool(latest[0].own(Membership(me)))
        return replace(answer, step="answered" if has_answered else "answer")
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
    first = date.fromisoformat(answer.first)
    last = date.fromisoformat(answer.last)
    adopted = [
        active.body
        for active in list_active_shift_lists(council)
        if get_shift_list_period(active.body) == (first, last)
    ]
    proposed = [body for _, body in list_proposed_lists(council) if get_shift_list_period(body) == (first, last)]
    for step, lists in (("do", adopted), ("agree", proposed)):
        if lists:
            body = lists[-1]
            shift_counts = Counter(member for member in _list_assignees(body) if member in council.head.members)
            return replace(
                answer,
                step="agreed" if step == "agree" and _has_agreed(council, me, body.on) else step,
                gives=_build_pledges(names, promised, shift_counts),
                proposal=format_operation_id(council.discussion.proposal_of[body.on]),
            )
    days = (last - first).days + 1
    if not answer.times:
        return answer  # The tasks have been removed in the meantime, so new ones have to be listed first.
    if not can_fit_one_list(council, first, days):
        raise Refused("rota-long", "There are too many shifts for one rota. Remove some tasks first.")
    draft = await draft_shift_list(council, first, days, promised)
    shift_counts = Counter(draft.people[who][0] for _, _, who in draft.shifts if who is not None)
    pledges = _build_pledges(names, promised, shift_counts)
    next_shifts = build_next_shifts(names, draft, reader)
    assert line.brief is not None
    totals = line.brief.given[0]
    total_hours = sum(promised.parts.values())
    # Some people may have left since the hours were counted.
    current_totals = replace(
        totals,
        sums=[total_hours],
        enough=0 if total_hours >= totals.need else None,
        short=max(totals.need - total_hours, 0),
    )
    summary = messages.describe_plan(current_totals, pledges, reader.language)
    proposal = replace(next_shifts, title=line.title or next_shifts.title, text=f"{summary}\n\n{next_shifts.text}")
    return replace(answer, step="list", gives=pledges, next=proposal)


def _list_assignees(body: ShiftList) -> Iterator[Membership]:
    """Yield who is assigned to each shift of a list."""
    return (Membership(body.people[who[0]][0]) for _, _, *who in body.shifts if who)


def _has_agreed(council: Council, me: bytes, version_id: bytes) -> bool:
    """Return whether the member `me` supports an open motion to adopt a text, such as a proposed list of shifts.

    version_id: the id of the text's version.
    """
    motions = (motion for motion in council.pending().motions.values() if isinstance(motion.effect, Adopt))
    return any(
        me in council.count(motion).yes for motion in motions if getattr(motion.effect, "version", None) == version_id
    )


def _build_pledges(names: PeopleNames, promised: PromisedWork, shift_counts: Counter[Membership]) -> list[GivesAnswer]:
    hours_by_member = {**dict.fromkeys(shift_counts, 0), **promised.parts}
    pledges = [
        GivesAnswer(names.person(member), hours, shift_counts[member])
        for member, hours in hours_by_member.items()
        if hours or shift_counts[member]
    ]
    return sorted(pledges, key=lambda pledge: (-pledge.hours, pledge.who.name.casefold(), pledge.who.membership or ""))


def find_ballot_without_list(council: Council, current_day: date) -> Ballot | None:
    """Return the latest ballot that asked members for their hours, if a list of shifts is still to be made from it.

    None if the ballot has not been counted yet, or if such a list was already proposed or adopted.
    """
    candidates = [row for row in list_hours_ballots(council) if row[2][1] >= current_day]
    if not candidates:
        return None
    ballot, question, days = candidates[-1]
    pledged = count_pledged_hours(council, ballot, question)
    if pledged is None or not any(pledged.parts.values()):
        return None
    if not any(count_needed_shifts(council, days[0], (days[1] - days[0]).days + 1).values()):
        return None  # The tasks have been removed in the meantime.
    lists = [
        *(active.body for active in list_active_shift_lists(council)),
        *(body for _, body in list_proposed_lists(council)),
    ]
    return None if any(get_shift_list_period(body) == days for body in lists) else ballot


# --- recorded work ----------------------------------------------------------------------------


def _sum_recorded_minutes(council: Council, first: date, last: date) -> int:
    within = [entry for entry in list_common_hours(council) if first.isoformat() <= entry.body.day <= last.isoformat()]
    return sum(get_worked_minutes(entry) for entry in within if council.book.counts(entry.id))


def _list_work_to_confirm(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, first: date, last: date
) -> list[OthersAnswer]:
    by_worker = defaultdict[bytes, list[SignedEntry[Entry]]](list)
    for entry in council.book.waiting():
        body = entry.body
        if body.unit == MINUTES and first.isoformat() <= body.day <= last.isoformat():
            account = next(iter(council.book.may_say(me, entry.id)), None)
            if (
                account is not None
                and account.sort == COMMON_ACCOUNT
                and not council.book.list_responders(entry.id, no=True)
            ):
                by_worker[next(name for _, name, minutes in body.lines if minutes > 0)].append(entry)
    answers: list[OthersAnswer] = []
    for worker in sorted(by_worker, key=lambda member: names.person(member).name.casefold()):
        entry_ids: list[str] = []
        work: list[DidAnswer] = []
        for entry in by_worker[worker][:_MAX_CONFIRMED]:
            task = attachment_text(service, council, entry.id, entry.body.text) or ""
            entry_ids.append(format_operation_id(entry.id))
            work.append(DidAnswer(entry.body.day, task, get_worked_minutes(entry)))
        answers.append(OthersAnswer(names.person(worker), entry_ids, work))
    return answers
