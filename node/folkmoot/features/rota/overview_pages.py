"""Show shifts on other pages: who does what on each day, the reader's next shift, and those that need someone."""

from collections.abc import Iterator
from datetime import date, timedelta
from itertools import groupby

from folkmoot.features.rota import queries
from folkmoot.formats.parsing.dates import today
from folkmoot.web import hooks
from folkmoot.web.hooks import AnswerForm, Beginning, DayEntry, DayEntryDetail, SharedItem
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.household.rota import Shift
from folkmoot_protocol.council.household.rota_lists import get_shift_list_period, list_shifts
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


@hooks.list_day_entries.implement
def list_day_entries(visit: Visit, first: date, days: int) -> Iterator[DayEntry]:
    """Yield who does which task on each of a number of `days`, from the day `first` on."""
    council = visit.council
    reader = get_reader(visit)
    if not council.rota.operations:
        return
    current_day = today(reader.now, reader.language.zone)
    end = first + timedelta(days=days)
    unrecorded = {
        (shift.of, shift.number)
        for shift in queries.list_unrecorded_shifts(visit.service, council, visit.me, current_day)
        if shift.day == current_day
    }
    upcoming = (shift for shift in list_shifts(council) if first <= shift.day < end)
    for (day, task), group in groupby(upcoming, lambda shift: (shift.day, shift.task)):
        shifts = sorted(group, key=lambda shift: shift.who != visit.me)
        is_mine = shifts[0].who == visit.me
        is_due = any((shift.of, shift.number) in unrecorded for shift in shifts)
        yield DayEntry(
            day, "mine" if is_mine else "others", task, [_build_part(visit, shift) for shift in shifts], is_due
        )


def _build_part(visit: Visit, shift: Shift) -> DayEntryDetail:
    gettext = get_reader(visit).language.gettext
    if shift.who == visit.me:
        return DayEntryDetail(gettext("You"), "rota")
    if shift.who not in visit.council.head.members:
        return DayEntryDetail(gettext("No one yet"), "rota")
    return DayEntryDetail(visit.names.person(shift.who).name)


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the row for the rota on the page "Us", with the day of the reader's next shift."""
    reader = get_reader(visit)
    language = reader.language
    current_day = today(reader.now, reader.language.zone)
    own = queries.list_own_shifts(visit.council, visit.me, current_day)
    summary = language.gettext("You have no shifts")
    if own:
        name = language.format_near_day(own[0].day.isoformat(), reader.now)
        summary = language.gettext("Your turn: %(day)s", day=name)
    purpose = language.gettext("Take turns at regular tasks")
    yield SharedItem(3, "rota", language.gettext("Rota"), summary, bool(visit.council.rota.operations), purpose)


@hooks.list_beginnings.implement
def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield the "New" menu entry for finding a replacement for the reader's next shift, if that is within a week."""
    reader = get_reader(visit)
    current_day = today(reader.now, reader.language.zone)
    upcoming = queries.list_open_shifts(visit.service, visit.council, current_day)
    own = [shift for shift in upcoming if shift.who == visit.me and shift.offer is None]
    if own and own[0].day < current_day + timedelta(days=7):
        day = reader.language.format_weekday_date(own[0].day.isoformat(), reader.now)
        label = reader.language.gettext("I can’t do this: %(task)s, %(day)s", task=own[0].task, day=day)
        shift = {"of": format_operation_id(own[0].of), "number": own[0].number}
        yield Beginning(9, "rota", label, act="askForCover", data=shift, icon="us")


@hooks.find_effect_link.implement
def find_effect_link(visit: Visit, version: bytes) -> tuple[str, str] | None:
    """Return a link to the rota as (label, path) if this version of a proposal has a list of shifts, else None."""
    if all(plan.on != version for _, plan in visit.council.rota.lists()):
        return None
    return get_reader(visit).language.gettext("Rota"), "rota"


@hooks.find_repetition_link.implement
def find_repetition_link(visit: Visit, version: bytes) -> tuple[str, str] | None:
    """Return the link "Make the next rota" as (label, path), if this version of a proposal has a list of shifts.

    It opens a draft for the same number of weeks. The draft starts from the tasks, so that people who have joined or
    left since are considered. None for all other versions.
    """
    plan = next((plan for _, plan in visit.council.rota.lists() if plan.on == version), None)
    if plan is None:
        return None
    first, last = get_shift_list_period(plan)
    weeks = min(queries.MAX_WEEKS, max(1, round(((last - first).days + 1) / 7)))
    return get_reader(visit).language.gettext("Make the next rota"), f"rota/next?weeks={weeks}"


@hooks.build_answer_form.implement
def build_answer_form(visit: Visit, id: str) -> AnswerForm | None:
    """Return the home page's form for taking over a shift. Once the reader has taken one, the form shows that shift.

    Returns None if `id` does not belong to the rota.

    id: the operation that last offered the shifts to others or, for unassigned shifts, the list that contains them.
    """
    operation_id = parse_operation_id(id)
    council = visit.council
    reader = get_reader(visit)
    if operation_id not in council.rota.operations:
        return None
    current_day = today(reader.now, reader.language.zone)
    upcoming = queries.list_open_shifts(visit.service, council, current_day)
    requested = queries.select_requested_shifts(council, visit.me, upcoming, current_day)
    shifts = [shift for shift in requested if (shift.offer is None) == (shift.of == operation_id)]
    taken: list[Shift] = []
    for shift in queries.list_own_shifts(council, visit.me, current_day):
        if shift.taken is None:
            continue
        offer = shift.taken[0]
        if offer.id == operation_id or (shift.of == operation_id and offer.author == visit.me):
            taken.append(shift)
    last = max(taken, key=lambda shift: shift.taken[1].time, default=None)  # type: ignore[index]  # `taken` is set for all of these.
    context = {
        "shifts": shifts,
        "taken": last,
        "dated": lambda day: reader.language.format_weekday_date(day.isoformat(), reader.now),
        "text_id": format_operation_id,
    }
    return AnswerForm("rota_answer.html", context, None if last is None else last.task)
