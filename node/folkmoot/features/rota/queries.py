"""Query the rota (the plan of who does which task when), and draft its next weeks.

This lists the shifts in force, the proposed plans, and the shifts that a member has or could take over.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from datetime import date, timedelta, tzinfo
from typing import Final, Literal

import trio

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.rota import messages
from folkmoot.features.rota.pledged_hours_queries import find_pledged_hours, list_hours_ballots
from folkmoot.features.rota.schemas import (
    DidAnswer,
    FaultAnswer,
    ListAnswer,
    NextShiftsAnswer,
    RotaAnswer,
    ShiftAnswer,
    TaskAnswer,
)
from folkmoot.features.rota.task_durations_queries import get_usual_minutes, list_common_hours
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.motions.charter_sentences import quote_words
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.cache import cached_by_subject
from folkmoot_protocol.council.accounting.accounts import normalize_name
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.rota import RotaOperation, RotaPreferences, Shift
from folkmoot_protocol.council.household.rota_draft import (
    DEFAULT_TASK_MINUTES,
    PromisedWork,
    RotaDraft,
    find_shift_list_issues,
    list_task_days,
    prepare_rota_draft,
)
from folkmoot_protocol.council.household.rota_lists import get_shift_list_period, list_active_shift_lists, list_shifts
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.operations.rota import ShiftList
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

MAX_WEEKS: Final = 12
_WEEK: Final = 7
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
"""The number of days before an unassigned shift at which members are first asked to take it."""
_LAST_DAY: Final = date.max - timedelta(weeks=MAX_WEEKS + 2)
"""The last day on which a list of shifts can start. Later ones could end after the last date that calendars support."""


def build_rota(
    service: CouncilSource, council: Council, names: PeopleNames, me: bytes, zone: tzinfo | None = None
) -> RotaAnswer:
    """Return the rota (the plan of who does which task when) for the API: tasks, coming shifts and proposed plans.

    me: the membership of the reader. The result includes their preferences, their absences, and their recent shifts for
        which they have recorded no hours.
    zone: the time zone in which days begin, by default that of this computer.
    """
    day = today(service.clock(), zone)
    member = Membership(me)
    preferences = council.rota.wishes().get(member, RotaPreferences())
    finished = find_finished_shifts(service, council, day)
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
                can=preferences.can.get(name, "yes"),  # type: ignore[arg-type]  # An operation allows only these values.
            )
            for name, task in council.rota.tasks().items()
        ],
        shifts=[
            build_shift(council, names, shift, member, finished) for shift in list_shifts(council) if shift.day >= day
        ],
        done=[
            build_shift(council, names, shift, member)
            for shift in list_unrecorded_shifts(service, council, member, day)
        ],
        quarters=preferences.quarters,
        away=[(first.isoformat(), last.isoformat()) for first, last in preferences.away if last >= day],
        proposed=[
            _build_proposed_list(service, council, names, operation, body)
            for operation, body in [
                pair for pair in list_proposed_lists(council) if get_shift_list_period(pair[1])[1] >= day
            ][-_MAX_PROPOSED:]
        ],
        next=find_next_start(council, service.clock(), zone).isoformat(),
        never=sorted(preferences.never),
    )


def build_shift(
    council: Council, names: PeopleNames, shift: Shift, me: bytes, finished: Container[tuple[bytes, int]] = ()
) -> ShiftAnswer:
    """Convert a shift (one person's task on one day) into its API type.

    me: the membership of the reader. The result says whether someone else took the shift over from the reader
        (`instead`), or was first when the reader tried to take it (`late`).
    finished: the result of `find_finished_shifts`.
    """
    return ShiftAnswer(
        of=format_operation_id(shift.of),
        number=shift.number,
        day=shift.day.isoformat(),
        task=shift.task,
        who=names.person(shift.who) if shift.who in council.head.members else None,
        offer=None if shift.offer is None else format_operation_id(shift.offer.id),
        late=any(attempt.author == me for attempt in shift.late) and shift.who != me,
        instead=_is_taken_over(shift, me),
        finished=(shift.of, shift.number) in finished,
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
    changes = list[tuple[Literal["taken", "late"], Membership, Shift, RotaOperation]]()
    for shift in upcoming:
        if shift.who not in council.head.members:
            continue
        if shift.taken is not None and _is_taken_over(shift, shift.taken[0].author):
            changes.append(("taken", shift.taken[0].author, shift, shift.taken[1]))
        late = {attempt.author: attempt for attempt in shift.late if attempt.author != shift.who}
        changes += [("late", member, shift, attempt) for member, attempt in late.items()]
    return changes


def find_finished_shifts(
    service: CouncilSource, council: Council, day: date, since: date | None = None
) -> set[tuple[bytes, int]]:
    """Return the shifts of a day whose hours are recorded under their task, each as (list, number).

    The hours are those of the member who has the shift, or of the one who gave it away and has no other like it.

    since: an earlier day from which to include shifts too.
    """
    shifts = [shift for shift in list_shifts(council) if (since or day) <= shift.day <= day]
    days = {shift.day.isoformat() for shift in shifts}
    recorded = {
        (entry.author, entry.body.day, _read_task_name(service, council, entry))
        for entry in (list_common_hours(council) if shifts else ())
        if entry.body.day in days
    }
    held = {(shift.who, shift.day.isoformat(), normalize_name(shift.task)) for shift in shifts}
    given_away = recorded - held
    finished = set[tuple[bytes, int]]()
    for shift in shifts:
        work = (shift.day.isoformat(), normalize_name(shift.task))
        if (shift.who, *work) in recorded or (shift.taken and (shift.taken[0].author, *work) in given_away):
            finished.add((shift.of, shift.number))
    return finished


def list_open_shifts(service: CouncilSource, council: Council, day: date) -> list[Shift]:
    """Return the shifts from `day` on that are not finished. Only these can be given away or taken."""
    finished = find_finished_shifts(service, council, day)
    return [shift for shift in list_shifts(council) if shift.day >= day and (shift.of, shift.number) not in finished]


def _read_task_name(service: CouncilSource, council: Council, entry: SignedEntry[Entry]) -> str:
    return normalize_name((attachment_text(service, council, entry.id, entry.body.text) or "").strip())


def list_unrecorded_shifts(service: CouncilSource, council: Council, me: bytes, day: date) -> list[Shift]:
    """Return the member's shifts of the last weeks, up to `day`, for which they have not recorded any hours yet.

    Shifts that the member offered to others are left out, and so are days on which the member was away. An entry about
    hours that names no task covers all shifts of its day.
    """
    preferences = council.rota.wishes().get(Membership(me), RotaPreferences())
    worked = [
        shift
        for shift in list_shifts(council)
        if day - _RECENT <= shift.day <= day
        and shift.who == me
        and shift.offer is None
        and not preferences.is_away(shift.day)
    ]
    if any(shift.taken for shift in worked):
        finished = find_finished_shifts(service, council, day, day - _RECENT)
        worked = [shift for shift in worked if (shift.of, shift.number) not in finished]
    recorded = set[tuple[str, str]]()
    tasks = {normalize_name(shift.task) for shift in worked}
    days = {shift.day.isoformat() for shift in worked}
    for entry in list_common_hours(council) if worked else ():
        if entry.author == me and entry.body.day in days:
            name = _read_task_name(service, council, entry)
            recorded |= {(entry.body.day, task) for task in ([name] if name in tasks else tasks)}
    return [shift for shift in worked if (shift.day.isoformat(), normalize_name(shift.task)) not in recorded]


def find_next_start(council: Council, now: int, zone: tzinfo | None = None) -> date:
    """Return the day on which the next list of shifts starts by default: the first one that no list in force covers.

    That is today at the earliest, or tomorrow in the second half of the day, when it is too late for today's shifts.

    now: ms.
    zone: the time zone in which days begin, by default that of this computer.
    """
    earliest = today(now + DAY_MS // 2, zone)
    starts = [active.last + timedelta(days=1) for active in list_active_shift_lists(council) if active.last < _LAST_DAY]
    return min(_LAST_DAY, max([earliest, *starts]))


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
    needed = count_needed_shifts(council, first, days)
    return len(needed) <= _MAX_TASKS and sum(needed.values()) <= _MAX_SHIFTS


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
        raise Refused("rota-long", "There are too many shifts for one rota. Remove some tasks first.")
    return build_next_shifts(names, await draft_shift_list(council, first, _WEEK * max(fitting, default=1)), reader)


async def draft_shift_list(council: Council, first: date, days: int, promised: PromisedWork | None = None) -> RotaDraft:
    """Assign members to the shifts of all tasks for `days` days from `first` on, and return that as an unsaved draft.

    This happens in a thread, while the node answers other requests. Only one list is drafted at a time.

    promised: the hours that members have promised, if the list is a month's plan.
    """
    return await trio.to_thread.run_sync(prepare_rota_draft(council, first, days, promised), limiter=_DRAFT_LIMITER)


def build_next_shifts(names: PeopleNames, draft: RotaDraft, reader: Reader) -> NextShiftsAnswer:
    """Convert a draft of a list of shifts into an API type, with the text in which it would be proposed."""
    first = draft.first
    last = first + timedelta(days=draft.days - 1)
    body = draft.body(b"")
    labels = [names.person(member).name for member, _ in draft.people]
    rows = [(day, draft.tasks[task][0], None if who is None else labels[who]) for day, task, who in draft.shifts]
    return NextShiftsAnswer(
        day=body["day"],
        days=draft.days,
        tasks=list(draft.tasks),
        people=[(format_operation_id(member), part) for member, part in draft.people],
        shifts=body["shifts"],
        title=messages.build_list_title(first, last, reader),
        text=messages.build_list_text(first, rows, reader),
    )


def list_proposed_lists(council: Council) -> list[tuple[RotaOperation, ShiftList]]:
    """Return the proposed lists of shifts that are still open.

    A list is left out if its proposal was decided or withdrawn, or if another version is its text.
    """
    proposed = {}
    for operation, body in council.rota.lists():
        proposal = council.discussion.proposals[council.discussion.proposal_of[body.on]]
        is_open = council.adopted(proposal.id) is None and not proposal.withdrawn
        if is_open and body.on == find_current_text(council, proposal).version.id:
            proposed[body.on] = operation, body
    return list(proposed.values())


@hooks.find_carried_data.implement
def find_carried_data(service: CouncilSource, council: Council, version: bytes) -> bool | None:
    """Return True if a list of shifts belongs to this version of a proposal, otherwise None."""
    return version in _list_rota_versions(council) or None


@hooks.list_riders.implement
def list_riders(council: Council, version: bytes, can_apply: Callable[[bytes], bool]) -> list[hooks.Rider]:
    """List a version's lists of shifts, of which the latest applies."""
    lists = reversed(council.rota.lists())
    return [hooks.Rider(body, author=one.author) for one, body in lists if body.on == version and can_apply(one.id)]


@hooks.list_adoption_effects.implement
def list_adoption_effects(service: CouncilSource, council: Council, version: bytes) -> Iterator[str]:
    """Describe each list of shifts that belongs to a version, from the list itself."""
    for _, body in council.rota.lists() if version in _list_rota_versions(council) else ():
        if body.on == version:
            names = PeopleNames(service, council)
            reader = Reader(0, None, names.language)
            (first, last) = get_shift_list_period(body)
            people = [(format_operation_id(who), part) for who, part in body.people]
            yield names.language.gettext(
                "Deciding this sets the rota for %(span)s. Shifts: %(counts)s. Tasks: %(tasks)s.",
                span=messages.format_span(first.isoformat(), last.isoformat(), reader),
                counts=messages.describe_shift_counts(people, body.shifts, names, reader),
                tasks=names.language.join_parts([quote_words(task, names.language) for task, _ in body.tasks]),
            )


@cached_by_subject(lambda council: council.rota)
def _list_rota_versions(council: Council) -> set[bytes]:
    return {body.on for _, body in council.rota.lists()}


def _build_proposed_list(
    service: CouncilSource, council: Council, names: PeopleNames, operation: RotaOperation, body: ShiftList
) -> ListAnswer:
    first, last = get_shift_list_period(body)
    return ListAnswer(
        id=format_operation_id(operation.id),
        proposal=format_operation_id(council.discussion.proposal_of[body.on]),
        by=names.person(operation.author),
        first=first.isoformat(),
        last=last.isoformat(),
        faults=list(_list_faults(service, council, names, operation, body)),
    )


def _list_faults(
    service: CouncilSource, council: Council, names: PeopleNames, operation: RotaOperation, body: ShiftList
) -> Iterator[FaultAnswer]:
    first, last = get_shift_list_period(body)
    issues = find_shift_list_issues(council, operation, body, find_pledged_hours(service, council, first, last))
    for kind, numbers in (("cannot", issues.cannot), ("away", issues.away), ("twice", issues.twice)):
        for number in numbers:
            day, task, who = body.shifts[number]
            yield FaultAnswer(
                kind=kind,  # type: ignore[arg-type]  # All three kinds are valid.
                who=names.person(Membership(body.people[who][0])),
                day=(first + timedelta(days=day)).isoformat(),
                task=body.tasks[task][0],
            )
    for member in issues.parts:
        yield FaultAnswer(kind="part", who=names.person(member), day=None, task=None)
    if issues.uneven:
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


def select_requested_shifts(council: Council, me: Membership, upcoming: Iterable[Shift], day: date) -> list[Shift]:
    """Return those of the `upcoming` shifts that the member `me` is asked on `day` to take over.

    These are the shifts that others have offered, and unassigned ones within a week, if the member could do them.
    """
    return list_possible_shifts(council, me, list_unfilled_shifts(council, upcoming, day + _ASK_BEFORE))


def list_unfilled_shifts(council: Council, upcoming: Iterable[Shift], until: date) -> list[Shift]:
    """Return those of the `upcoming` shifts that need someone.

    These are the shifts whose members look for a replacement or whose replacement has dropped out, and, up to the day
    `until`, all that no current member has.
    """
    members = council.head.members
    return [
        shift for shift in upcoming if shift.offer or (shift.who not in members and (shift.taken or shift.day <= until))
    ]


def list_possible_shifts(council: Council, me: Membership, needed: Sequence[Shift]) -> list[Shift]:
    """Return those of the `needed` shifts that the member `me` could take over.

    Shifts are left out if the member does that task on that day already, is away then, or has ruled out the task or
    the weekday.
    """
    candidates = [shift for shift in needed if me not in shift.team]
    preferences = council.rota.wishes().get(me, RotaPreferences()) if candidates else RotaPreferences()
    return [shift for shift in candidates if preferences.can.get(shift.task) != "no" and preferences.is_free(shift.day)]


def find_planned_title(service: CouncilSource, council: Council, current_day: date) -> str | None:
    """Return the title of the latest monthly work plan whose month is not over yet, or None if there is none.

    current_day: today's date.
    """
    current = [ballot for ballot, _, (_, last) in list_hours_ballots(council) if last >= current_day]
    return ballots.find_ballot_title(service, council, current[-1]) if current else None


def list_done_tasks(service: CouncilSource, council: Council, me: bytes, day: date) -> list[DidAnswer]:
    """Return the shifts that the member `me` worked up to `day` and has not recorded in the time bank yet.

    Each comes with the usual duration of its task, in minutes.
    """
    shifts = list_unrecorded_shifts(service, council, me, day)
    minutes = get_usual_minutes(service, council) if shifts else {}
    return [
        DidAnswer(shift.day.isoformat(), shift.task, minutes.get(shift.task, DEFAULT_TASK_MINUTES)) for shift in shifts
    ]


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have used the rota."""
    return True if council.rota.changes else None
