"""The pages for calling a meeting, and for its agenda and minutes."""

from datetime import date, timedelta, tzinfo
from functools import partial
from typing import Final

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from folkmoot.features.meeting import queries
from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.messages import (
    describe_attendance,
    describe_confirmations,
    describe_sufficiency,
    describe_turnout,
    find_own_reply,
    format_meeting_time,
    format_time_and_place,
    list_reply_texts,
    list_vote_warnings,
)
from folkmoot.features.meeting.minutes_queries import build_minutes
from folkmoot.features.meeting.room_pages import render_meeting_room
from folkmoot.features.meeting.schemas import MeetingLine, MinutesAnswer
from folkmoot.features.quick.messages import list_best_answers
from folkmoot.features.quick.queries import build_question
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.motions.effect_lines import format_decided_title, list_decided_lines
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.household.meetings import Meeting
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import HOUR_MS

_BEGINS_SOON: Final = HOUR_MS
"""The time before a meeting, in ms, in which the page for new meetings does not offer to start another one at once."""
_USUAL_DURATION: Final = 2 * HOUR_MS
"""The usual length of a meeting, in ms."""
_DAYS_AHEAD: Final = 60
_NOON: Final = 12 * HOUR_MS
_HOURS: Final = range(7 * HOUR_MS, 23 * HOUR_MS, HOUR_MS // 2)
_DEFAULT_START: Final = (14, 19 * HOUR_MS)
"""The default if there has been no meeting yet: in how many days, and at which time of day (ms since midnight)."""
_Choice = tuple[int, str, bool]
"""An option of a form: a time in ms, its label, and whether it is selected."""


def _format_time(visit: Visit, at: int) -> str:
    reader = get_reader(visit)
    return format_meeting_time(at, reader.now, reader.language)


@get("/c/{council:str}/meet", sync_to_thread=False)
def show_call_form(visit: VisitDependency, quick: FromQuery[str] = "", move: FromQuery[str] = "") -> Response[str]:
    """Show the form for calling a meeting.

    quick: the id of a quick question about days, whose best answer becomes the form's default.
    move: the id of a meeting to reschedule.
    """
    reader = get_reader(visit)
    service = visit.service
    council = visit.council
    moved = queries.get_meeting(council, parse_operation_id(move)) if move else None
    last = moved or next(iter(queries.list_held_meetings(council, reader.now)), None)
    start = _suggest_start(visit, quick, moved, reader)
    day_choices, hour_choices = _list_start_choices(start, reader)
    upcoming = queries.build_upcoming_lines(service, council, reader.now)
    points = [] if moved is None else build_agenda(service, council, moved.at, reader, moved.id)
    return render_page(
        visit,
        "new_meeting.html",
        "proposals",
        later=None if moved is None else queries.build_meeting_line(service, council, moved, reader.now),
        days=day_choices,
        hours=hour_choices,
        votes=list_vote_warnings(points, reader.language),
        place=(last and queries.load_place(service, council, last)) or "",
        coming=upcoming,
        planned=[line.at for line in upcoming if moved is None or line.meeting != format_operation_id(moved.id)],
        has_assemblies=council.charter.assembly is not None,
        # If a meeting begins soon, members should start that one instead of a new one.
        free=all(line.at > reader.now + _BEGINS_SOON for line in upcoming),
        met=partial(_format_time, visit),
    )


def _list_start_choices(start: int, reader: Reader) -> tuple[list[_Choice], list[_Choice]]:
    """Return the form's days, each as its noon, and its times of day, each as an offset from noon.

    start: the time to select, in ms. It is added if it is not among the usual choices. No day is selected if its day
        has passed.
    """
    language = reader.language
    first = today(reader.now, language.zone)
    wanted = today(start, language.zone)
    days = {first + timedelta(days=number) for number in range(_DAYS_AHEAD)} | {max(first, wanted)}
    day_choices = [
        (_get_noon(day, language.zone), language.format_weekday_date(day.isoformat(), reader.now), day == wanted)
        for day in sorted(days)
    ]
    # Daylight saving time changes at night, so the usual hours have the same offset from noon on every day.
    noon = _get_noon(wanted, language.zone)
    offsets = {hour - _NOON for hour in _HOURS} | {start - noon}
    return day_choices, [(offset, language.hour(noon + offset), noon + offset == start) for offset in sorted(offsets)]


def _get_noon(day: date, zone: tzinfo | None) -> int:
    return day_start(f"{day.isoformat()} 12:00", zone)


def _suggest_start(visit: Visit, quick: str, moved: Meeting | None, reader: Reader) -> int:
    """Return the time that the form for a meeting shows at first, in ms.

    That is what suits most people according to the quick question `quick`, if it is not empty. Otherwise it is the
    weekday and time of the last meeting, so that a weekly meeting takes one press.

    moved: the meeting to be changed, if any. It keeps its time, unless that has passed.
    """
    zone = reader.language.zone
    first = today(reader.now, zone)
    if quick:
        question = build_question(visit.service, visit.council, parse_operation_id(quick), visit.me, reader.now)
        if question.days and (best := list_best_answers(question)):
            day, _, hour = best[0].answer.partition(" ")
            return day_start(f"{day} {hour or '19:00'}", zone)
    if moved is not None and moved.at > reader.now:
        return moved.at
    last = moved or next(
        (meeting for meeting in reversed(queries.list_meetings(visit.council)) if not meeting.off), None
    )
    if last is None:
        return _get_noon(first + timedelta(days=_DEFAULT_START[0]), zone) + _DEFAULT_START[1] - _NOON
    last_day = today(last.at, zone)
    weeks = max(1, (first - last_day).days // 7 + 1)
    # A meeting that began without notice has an odd time, which no one chose.
    last_hour = last.at - _get_noon(last_day, zone) + _NOON
    usual_hour = min(_HOURS, key=lambda option: abs(option - last_hour))
    return _get_noon(last_day + timedelta(weeks=weeks), zone) + usual_hour - _NOON


@get("/c/{council:str}/meet/{meeting:str}", sync_to_thread=False)
def meeting(visit: VisitDependency, meeting: FromPath[str]) -> Response[str]:
    """Show the page of a meeting: when it is and what is on its agenda, what happens in it now, or its minutes."""
    reader = get_reader(visit)
    stored = queries.get_meeting(visit.council, parse_operation_id(meeting))
    line = queries.build_meeting_line(visit.service, visit.council, stored, reader.now)
    if line.stage in ("on", "held"):
        return _render_begun_meeting(visit, stored, line, reader)
    is_ahead = line.stage == "called" and line.at > reader.now
    replies = queries.build_replies(visit.service, visit.council, stored, reader.language.zone) if is_ahead else None
    points = build_agenda(visit.service, visit.council, line.at, reader, stored.id)
    return render_page(
        visit,
        "meeting.html",
        "now",
        it=line,
        replies=replies,
        mine=None if replies is None else find_own_reply(replies, reader.me),
        reply_texts=list_reply_texts(reader.language),
        turnout="" if replies is None else describe_turnout(replies, reader.language),
        enough=describe_sufficiency(replies, reader.language) if replies and line.by.membership == reader.me else None,
        where=format_time_and_place(line, reader.now, reader.language),
        points=points,
        votes=list_vote_warnings(points, reader.language),
        met=partial(_format_time, visit),
        roll=len(visit.council.head.members),
        ends=_list_end_times(line.at, 0, reader) if line.stage == "missed" else [],
    )


def _render_begun_meeting(visit: Visit, meeting: Meeting, line: MeetingLine, reader: Reader) -> Response[str]:
    """Render the page of a meeting in progress, or the minutes of one that is over.

    line: the meeting as lists show it.
    """
    service = visit.service
    council = visit.council
    if line.stage == "on":
        return render_meeting_room(visit, meeting)
    minutes = build_minutes(service, council, meeting, reader.now)
    assert minutes is not None
    me = format_operation_id(visit.me)
    return render_page(
        visit,
        "meeting_minutes.html",
        "decided",
        line=line,
        it=minutes,
        there=None if minutes.held is None else describe_attendance(minutes.held, minutes.roll, reader.language),
        rows=[
            (
                format_decided_title(decision, reader.language),
                describe_decision(decision, reader).words,
                None if decision.deed is None else describe_assignment(decision.deed, reader),
                f"{visit.path}/{decision.page}",
                list_decided_lines(decision, reader.language),
            )
            for decision in minutes.decided
        ],
        # A ballot that was opened that evening may have ended since.
        open={
            topic.about: visit.get_page_path(parse_operation_id(topic.about))
            for topic in minutes.topics
            if topic.about and topic.title and parse_operation_id(topic.about) not in council.meetings.operations
        },
        ends=_list_end_times(minutes.begun, _get_last_note_time(minutes), reader) if minutes.held is None else [],
        topics=[(topic.about, topic.title or "") for topic in minutes.topics if topic.about],
        confirmed=describe_confirmations(minutes, reader),
        mine=any(attest.who.membership == me and not attest.since for attest in minutes.attests),
        others=[(other, describe_attendance(other, minutes.roll, reader.language)) for other in minutes.others],
        comments=list_comments(service, council, visit.names, meeting.id),
    )


def _get_last_note_time(minutes: MinutesAnswer) -> int:
    """Return when the last note was written during the meeting itself, in ms."""
    times = (note.time for topic in minutes.topics for note in topic.notes)
    return max((time for time in times if time < minutes.begun + queries.MAX_DURATION), default=0)


def _list_end_times(begun: int, last_note: int, reader: Reader) -> list[_Choice]:
    """Return the choices for a meeting's end time, one for each half hour that has passed.

    The selected choice is the first that follows both the last note and the usual length of a meeting.

    begun, last_note: when the meeting began, and when the last note was written, in ms.
    """
    half_hour = HOUR_MS // 2
    first = begun // half_hour * half_hour + half_hour
    times = range(first, min(begun + queries.MAX_DURATION, reader.now) + 1, half_hour)
    default = next((at for at in times if at >= max(last_note, begun + _USUAL_DURATION)), max(times, default=0))
    return [(at, reader.language.hour(at), at == default) for at in times]


ROUTES = hooks.page_routes.provide([show_call_form, meeting])
