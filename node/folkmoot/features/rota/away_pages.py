"""What the rota adds to absences: the periods that members entered, and the shifts that others could take over."""

import json
from collections.abc import Iterator
from datetime import date
from typing import NamedTuple

from folkmoot.formats.parsing.dates import today
from folkmoot.views.pending.registry import list_responsibilities
from folkmoot.web import hooks
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import Membership, format_operation_id


class _OwnShift(NamedTuple):
    """One of the reader's shifts in the rota, which someone else could take over while the reader is away.

    value: the id of the rota's list and the number of the shift, as the form sends them.
    day: its ISO date.
    words: that date as the page shows it, with the weekday.
    """

    value: str
    day: str
    task: str
    words: str


@hooks.list_absences.implement
def list_absences(visit: Visit) -> Iterator[tuple[Membership, date, date]]:
    """Yield the periods in which members asked for no shifts."""
    rota = visit.council.rota
    for membership, wishes in rota.wishes().items() if rota.operations else ():
        yield from ((membership, first, last) for first, last in wishes.away)


@hooks.list_absence_fields.implement
def list_absence_fields(visit: Visit) -> Iterator[AnswerForm]:
    """Yield the fields with the reader's periods of absence and their shifts."""
    reader = get_reader(visit)
    wishes = visit.council.rota.wishes().get(visit.me)
    current_day = today(reader.now, reader.language.zone)
    periods = [
        (str(first), str(last)) for first, last in (() if wishes is None else wishes.away) if last >= current_day
    ]
    shifts = _list_own_shifts(visit, current_day.isoformat())
    yield AnswerForm("rota_away.html", {"periods": json.dumps(periods), "shifts": shifts})


def _list_own_shifts(visit: Visit, first_day: str) -> list[_OwnShift]:
    """List the reader's shifts that others could take over.

    first_day: today, as an ISO date.
    """
    reader = get_reader(visit)
    shifts: list[_OwnShift] = []
    for duty in list_responsibilities(visit.service, visit.council, reader.language.zone):
        if duty.who != visit.me:
            continue
        for answer in duty.answers:
            if answer.kind != "rota.swap":
                continue
            list_id = format_operation_id(answer.body["list"])  # type: ignore[arg-type]  # the id of a list
            shift = _OwnShift(
                value=f"{list_id},{answer.body['shift']}",
                day=duty.day or "",
                task=duty.words,
                words=reader.language.format_weekday_date(duty.day or first_day, reader.now),
            )
            shifts.append(shift)
    return sorted(shifts, key=lambda shift: shift.day)
