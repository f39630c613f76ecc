"""The rota: the lists of shifts in force, the proposed ones, and the shifts that need someone."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, timedelta, tzinfo
from typing import Final, Literal

import trio

from node.api.messages.attachments import attachment_text, list_latest_versions
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import Reader
from node.api.queries import ballots
from node.api.queries.pledged_hours import find_pledged_hours, list_hours_ballots
from node.api.queries.task_durations import get_usual_minutes, list_common_hours
from node.councils.council_service import CouncilService
from node.errors import Refused
from node.features.rota import messages
from node.features.rota.schemas import (
    DidAnswer,
    FaultAnswer,
    ListAnswer,
    NextShiftsAnswer,
    RotaAnswer,
    ShiftAnswer,
    TaskAnswer,
)
from node.parsing.dates import today
from protocol.council.accounting.accounts import normalize_name
from protocol.council.council import Council
from protocol.council.household.rota import RotaOperation, RotaPreferences, Shift
from protocol.council.household.rota_draft import (
    DEFAULT_TASK_MINUTES,
    PromisedWork,
    RotaDraft,
    find_shift_list_issues,
    list_task_days,
    prepare_rota_draft,
)
from protocol.council.household.rota_lists import get_shift_list_period, list_active_shift_lists, list_shifts
from protocol.council.operations.rota import ShiftList
from protocol.ids import Membership, format_operation_id

MAX_WEEKS: Final = 12
_WEEK: Final = 7
_DAY_MS: Final = 86_400_000
_MAX_TASKS: Final = 100
_MAX_SHIFTS: Final = 1800
"""The maximum number of shifts in one list of shifts. More do not fit into one operation, together with the people who
do them.
"""
_MAX_PROPOSED: Final = 3
"""The maximum number of proposed lists of shifts that are checked for problems and shown on the page. These are the
latest ones.
"""
_DRAFT_LIMITER: Final = trio.CapacityLimiter(1)
_RECENT: Final = timedelta(days=14)
_ASK_BEFORE: Final = timedelta(days=7)
"""How long before a shift that no one has the other members are first asked to take it."""
_LAST_DAY: Final = date.max - timedelta(weeks=MAX_WEEKS + 2)
"""The last day on which a list of shifts can start. Later ones could end after the last date that calendars support."""


def build_rota(
    service: CouncilService, council: Council, names: PeopleNames, me: bytes, zone: tzinfo | None = None
) -> RotaAnswer:
    """Return the rota (the plan of who does which task when) for the API: tasks, coming shifts and proposed plans.

    me: the membership of the reader. The result includes their preferences, their absences, and their recent shifts for
        which they have recorded no hours.
    zone: the time zone in which days begin, by default that of this computer.
    """
    day, member = today(service.clock(), zone), Membership(me)
    own = council.rota.wishes().get(member, RotaPreferences())
    return RotaAnswer(
        tasks=[
            TaskAnswer(
                task=name,
                days=sorted(set(task.days)),
                people=task.people,
                weeks=task.weeks,
                since=task.since,
                sort=council.rota.sort_of(name),
                was=council.rota.was(name).get(member),
                can=own.can.get(name, "yes"),  # type: ignore[arg-type]  # what a body can say
            )
            for name, task in council.rota.tasks().items()
        ],
        shifts=[build_shift(council, names, shift, member) for shift in list_shifts(council) if shift.day >= day],
        done=[
            build_shift(council, names, shift, member)
            for shift in list_unrecorded_shifts(service, council, member, day)
        ],
        quarters=own.quarters,
        away=[(first.isoformat(), last.isoformat()) for first, last in own.away if last >= day],
        proposed=[
            _build_proposed_list(service, council, names, said, body)
            for said, body in [one for one in list_proposed_lists(council) if get_shift_list_period(one[1])[1] >= day][
                -_MAX_PROPOSED:
            ]
        ],
        next=find_next_start(council, service.clock(), zone).isoformat(),
        never=sorted(own.never),
    )


def build_shift(council: Council, names: PeopleNames, shift: Shift, me: bytes) -> ShiftAnswer:
    """Convert a shift (one person's task on one day) into its API type.

    me: the membership of the reader. The result says whether someone else took the shift over from the reader
        (`instead`), or was first when the reader tried to take it (`late`).
    """
    return ShiftAnswer(
        of=format_operation_id(shift.of),
        number=shift.number,
        day=shift.day.isoformat(),
        task=shift.task,
        who=names.person(shift.who) if shift.who in council.head.members else None,
        offer=None if shift.offer is None else format_operation_id(shift.offer.id),
        late=any(said.author == me for said in shift.late) and shift.who != me,
        instead=_is_taken_over(shift, me),
    )


def _is_taken_over(shift: Shift, me: bytes) -> bool:
    return shift.taken is not None and shift.taken[0].author == me != shift.who


def list_changed_shifts(
    council: Council, upcoming: Iterable[Shift]
) -> list[tuple[Literal["taken", "late"], Membership, Shift, RotaOperation]]:
    """List the changes to upcoming shifts that a member should hear about, as (change, member, shift, operation).

    The change is `taken` if someone took over the member's shift, with the operation that did so. It is `late` if the
    member tried to take the shift but someone else was first, with the member's own operation.
    """
    found = list[tuple[Literal["taken", "late"], Membership, Shift, RotaOperation]]()
    for shift in upcoming:
        if shift.who not in council.head.members:
            continue
        if shift.taken is not None and _is_taken_over(shift, shift.taken[0].author):
            found.append(("taken", shift.taken[0].author, shift, shift.taken[1]))
        late = {said.author: said for said in shift.late if said.author != shift.who}
        found += [("late", member, shift, said) for member, said in late.items()]
    return found


def list_unrecorded_shifts(service: CouncilService, council: Council, me: bytes, day: date) -> list[Shift]:
    """Return the member's shifts of the last weeks, up to `day`, for which they have not recorded any hours yet.

    Shifts that the member offered to others are left out, and so are days on which the member was away. An entry about
    hours that names no task covers all shifts of its day.
    """
    own = council.rota.wishes().get(Membership(me), RotaPreferences())
    did = [
        shift
        for shift in list_shifts(council)
        if day - _RECENT <= shift.day <= day and shift.who == me and shift.offer is None and not own.is_away(shift.day)
    ]
    written, tasks, days = (
        set[tuple[str, str]](),
        {normalize_name(shift.task) for shift in did},
        {shift.day.isoformat() for shift in did},
    )
    for entry in list_common_hours(council) if did else ():
        if entry.author == me and entry.body.day in days:
            called = normalize_name((attachment_text(service, council, entry.id, entry.body.text) or "").strip())
            written |= {(entry.body.day, task) for task in ([called] if called in tasks else tasks)}
    return [shift for shift in did if (shift.day.isoformat(), normalize_name(shift.task)) not in written]


def find_next_start(council: Council, now: int, zone: tzinfo | None = None) -> date:
    """Return the day on which the next list of shifts starts by default: the first one that no list in force covers.

    That is today at the earliest, or tomorrow in the second half of the day, when it is too late for today's shifts.

    now: ms.
    zone: the time zone in which days begin, by default that of this computer.
    """
    soon = today(now + _DAY_MS // 2, zone)
    after = [one.last + timedelta(days=1) for one in list_active_shift_lists(council) if one.last < _LAST_DAY]
    return min(_LAST_DAY, max([soon, *after]))


def count_needed_shifts(council: Council, first: date, days: int) -> dict[str, int]:
    """Return how many shifts each task needs within a number of `days`, from the day `first` on."""
    return {
        name: task.people * len(list(list_task_days(task, first, days))) for name, task in council.rota.tasks().items()
    }


def can_fit_one_list(council: Council, first: date, days: int) -> bool:
    """Return whether all shifts in a period fit into one list of shifts, which has to fit into a single operation.

    A list can have at most `_MAX_TASKS` tasks and `_MAX_SHIFTS` shifts.

    first: the first day of the period.
    days: its length.
    """
    found = count_needed_shifts(council, first, days)
    return len(found) <= _MAX_TASKS and sum(found.values()) <= _MAX_SHIFTS


async def draft_next_shifts(
    council: Council, names: PeopleNames, first: date, weeks: int, reader: Reader
) -> NextShiftsAnswer:
    """Draft who does which task on which day for `weeks` weeks from the day `first` on, ready to be proposed.

    The shifts are divided in proportion to each member's share of the work, taking past shifts into account. The draft
    covers at most `MAX_WEEKS` weeks, and fewer if there are too many shifts for one list.

    Raises `Refused` if not even one week fits, or if `first` is too far in the future.
    """
    if first > _LAST_DAY:
        raise Refused("rota-day", "That day is too far in the future. Choose an earlier one.")
    fitting = [
        number for number in range(1, min(weeks, MAX_WEEKS) + 1) if can_fit_one_list(council, first, _WEEK * number)
    ]
    if not fitting and (weeks > 0 or not can_fit_one_list(council, first, 0)):
        raise Refused("rota-long", "There are more shifts than one list can have. Remove some tasks first.")
    return build_next_shifts(names, await draft_shift_list(council, first, _WEEK * max(fitting, default=1)), reader)


async def draft_shift_list(council: Council, first: date, days: int, promised: PromisedWork | None = None) -> RotaDraft:
    """Assign members to the shifts of all tasks for `days` days from `first` on, and return that as an unsaved draft.

    This happens in a thread, while the node answers other requests. Only one list is drafted at a time.

    promised: the hours that members have promised, if the list is a month's plan.
    """
    return await trio.to_thread.run_sync(prepare_rota_draft(council, first, days, promised), limiter=_DRAFT_LIMITER)


def build_next_shifts(names: PeopleNames, found: RotaDraft, reader: Reader) -> NextShiftsAnswer:
    """Convert a draft of a list of shifts into an API type, with the text in which it would be proposed."""
    first = found.first
    last = first + timedelta(days=found.days - 1)
    body = found.body(b"")
    called = [names.person(member).name for member, _ in found.people]
    told = [(day, found.tasks[task][0], None if who is None else called[who]) for day, task, who in found.shifts]
    return NextShiftsAnswer(
        day=body["day"],
        days=found.days,
        tasks=list(found.tasks),
        people=[(format_operation_id(member), part) for member, part in found.people],
        shifts=body["shifts"],
        title=messages.build_list_title(first, last, reader),
        text=messages.build_list_text(first, told, reader),
    )


def list_proposed_lists(council: Council) -> list[tuple[RotaOperation, ShiftList]]:
    """Return the proposed lists of shifts that are still open.

    A list is left out if its proposal was decided or withdrawn, or has a newer version.
    """
    found = {}
    for said, body in council.rota.lists():
        proposal = council.talk.proposals[council.talk.proposal_of[body.on]]
        latest = {one.id for one in list_latest_versions(council, proposal)}
        if council.adopted(proposal.id) is None and not proposal.withdrawn and body.on in latest:
            found[body.on] = said, body
    return list(found.values())


def _build_proposed_list(
    service: CouncilService, council: Council, names: PeopleNames, said: RotaOperation, body: ShiftList
) -> ListAnswer:
    first, last = get_shift_list_period(body)
    return ListAnswer(
        id=format_operation_id(said.id),
        proposal=format_operation_id(council.talk.proposal_of[body.on]),
        by=names.person(said.author),
        first=first.isoformat(),
        last=last.isoformat(),
        faults=list(_list_faults(service, council, names, said, body)),
    )


def _list_faults(
    service: CouncilService, council: Council, names: PeopleNames, said: RotaOperation, body: ShiftList
) -> Iterator[FaultAnswer]:
    first, last = get_shift_list_period(body)
    found = find_shift_list_issues(council, said, body, find_pledged_hours(service, council, first, last))
    for kind, numbers in (("cannot", found.cannot), ("away", found.away), ("twice", found.twice)):
        for number in numbers:
            day, task, who = body.shifts[number]
            yield FaultAnswer(
                kind=kind,  # type: ignore[arg-type]  # one of these three
                who=names.person(Membership(body.people[who][0])),
                day=(first + timedelta(days=day)).isoformat(),
                task=body.tasks[task][0],
            )
    for one in found.parts:
        yield FaultAnswer(kind="part", who=names.person(one), day=None, task=None)
    if found.uneven:
        yield FaultAnswer(kind="uneven", who=None, day=None, task=None)


def list_own_shifts(council: Council, me: bytes, day: date) -> list[Shift]:
    """Return a member's shifts from a day on."""
    return [shift for shift in list_shifts(council) if shift.day >= day and shift.who == me]


def list_shifts_to_take(council: Council, me: bytes, day: date) -> list[Shift]:
    """Return the shifts that the member `me` could take: others' offers from `day` on, and unassigned ones on `day`.

    Shifts are left out if the member is away then, or has ruled out the task or the weekday.
    """
    return list_possible_shifts(
        council,
        Membership(me),
        list_unfilled_shifts(council, (shift for shift in list_shifts(council) if shift.day >= day), day),
    )


def list_requested_shifts(council: Council, me: Membership, day: date) -> list[Shift]:
    """Return the shifts from `day` on that the member `me` is asked to take over.

    These are the shifts that others have offered, and unassigned ones within a week, if the member could do them.
    """
    coming = (shift for shift in list_shifts(council) if shift.day >= day)
    return list_possible_shifts(council, me, list_unfilled_shifts(council, coming, day + _ASK_BEFORE))


def list_unfilled_shifts(council: Council, coming: Iterable[Shift], until: date) -> list[Shift]:
    """Return those of the `coming` shifts that need someone.

    These are the shifts whose members look for a replacement, and, up to the day `until`, those that no current member
    has.
    """
    return [shift for shift in coming if shift.offer or (shift.who not in council.head.members and shift.day <= until)]


def list_possible_shifts(council: Council, me: Membership, needed: Sequence[Shift]) -> list[Shift]:
    """Return those of the `needed` shifts that the member `me` could take over.

    Shifts are left out if the member already has them, is away then, or has ruled out the task or the weekday.
    """
    found = [shift for shift in needed if shift.who != me]
    own = council.rota.wishes().get(me, RotaPreferences()) if found else RotaPreferences()
    return [shift for shift in found if own.can.get(shift.task) != "no" and own.is_free(shift.day)]


def find_planned_title(service: CouncilService, council: Council, here: date) -> str | None:
    """Return the title of the latest monthly work plan whose month is not over yet, or None if there is none.

    here: today's date.
    """
    found = [ballot for ballot, _, (_, last) in list_hours_ballots(council) if last >= here]
    return ballots.find_ballot_title(service, council, found[-1]) if found else None


def list_done_tasks(service: CouncilService, council: Council, me: bytes, day: date) -> list[DidAnswer]:
    """Return the shifts that the member `me` worked up to `day` and has not recorded in the time bank yet.

    Each comes with the usual duration of its task, in minutes.
    """
    found = list_unrecorded_shifts(service, council, me, day)
    known = get_usual_minutes(service, council) if found else {}
    return [
        DidAnswer(shift.day.isoformat(), shift.task, known.get(shift.task, DEFAULT_TASK_MINUTES)) for shift in found
    ]
