"""Show meetings on pages other than their own.

The home page lists upcoming meetings, the page "Decided" lists minutes, and the form for a new ballot offers a deadline
shortly after each meeting.
"""

from collections.abc import Iterator
from datetime import date
from typing import Final

from folkmoot.features.meeting import queries
from folkmoot.features.meeting.messages import (
    describe_replies,
    describe_turnout,
    find_own_reply,
    format_meeting_time,
    format_time_and_place,
    list_reply_texts,
)
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.overview import describe_minutes
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.hooks import (
    AnsweredQuestion,
    AnswerForm,
    Beginning,
    DayEntry,
    DayEntryDetail,
    Gathering,
    Link,
    LinkPlace,
    PastEvent,
)
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.meetings import Call, Point
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import HOUR_MS

_VOTE_END_DELAY: Final = 2 * HOUR_MS
"""The time in ms from the start of a meeting to the end of a ballot for it. By then, everyone has heard the others."""


@hooks.list_day_entries.implement
def list_day_entries(visit: Visit, first: date, days: int) -> Iterator[DayEntry]:
    """Yield a calendar entry for each upcoming meeting in the `days` days that start at `first`.

    A meeting in progress is listed under today, even if it began earlier.
    """
    reader = get_reader(visit)
    language = reader.language
    current_day = today(reader.now, reader.language.zone)
    for line in queries.build_upcoming_lines(visit.service, visit.council, reader.now):
        day = current_day if line.stage == "on" else today(line.at, language.zone)
        if 0 <= (day - first).days < days:
            hour = language.gettext("now") if line.stage == "on" else language.hour(line.at)
            page = f"meet/{line.meeting}"
            parts = [DayEntryDetail(hour, page), *([DayEntryDetail(line.where)] if line.where else [])]
            yield DayEntry(day, "ours", language.gettext("Meeting"), parts)


@hooks.build_answer_form.implement
def build_answer_form(visit: Visit, id: str) -> AnswerForm | None:
    """Return the form "Are you coming to the meeting?" for the meeting with this id.

    None if the meeting has begun or was cancelled, or if the id is not a meeting's.
    """
    operation = visit.council.meetings.operations.get(parse_operation_id(id))
    reader = get_reader(visit)
    if operation is None or not isinstance(operation.body, Call):
        return None
    meeting = queries.get_meeting(visit.council, operation.id)
    line = queries.build_meeting_line(visit.service, visit.council, meeting, reader.now)
    if line.stage != "called" or line.at <= reader.now:
        return None
    replies = queries.build_replies(visit.service, visit.council, meeting, reader.language.zone)
    texts = list_reply_texts(reader.language)
    context = {"it": line, "mine": find_own_reply(replies, reader.me), "reply_texts": texts}
    title = reader.language.gettext("Are you coming to the meeting?")
    return AnswerForm("meeting_answer.html", context, title, line.at)


@hooks.list_answered_questions.implement
def list_answered_questions(visit: Visit) -> Iterator[AnsweredQuestion]:
    """Yield a home page row for each upcoming meeting to which the reader has replied whether they will attend.

    The row also says how many people have replied, out of how many.
    """
    reader = get_reader(visit)
    council = visit.council
    for meeting in queries.list_upcoming_meetings(council, reader.now):
        line = queries.build_meeting_line(visit.service, council, meeting, reader.now)
        replies = queries.build_replies(visit.service, council, meeting, reader.language.zone)
        if line.stage == "called" and line.at > reader.now and find_own_reply(replies, reader.me) is not None:
            title = format_time_and_place(line, reader.now, reader.language)
            summary = describe_replies(replies, reader)
            address = f"{visit.path}/meet/{format_operation_id(meeting.last_call.id)}"
            answered = len(replies.yes) + len(replies.from_home) + len(replies.no)
            yield AnsweredQuestion(line.at, title, summary, address, answered, answered + len(replies.missing))


@hooks.list_beginnings.implement
def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield what meetings add to the menu behind the button "New": calling a meeting."""
    gettext = get_reader(visit).language.gettext
    hint = "" if visit.council.charter.assembly is None else gettext("A meeting or an assembly")
    yield Beginning(4, "meet", gettext("Let’s meet"), hint, icon="calendar")


@hooks.list_past_events.implement
def list_past_events(visit: Visit) -> Iterator[PastEvent]:
    """Yield a link to the minutes of each past meeting, for the page "Decided", which lists the council's history."""
    reader = get_reader(visit)
    for begun, line in queries.list_past_lines(visit.service, visit.council):
        title = describe_minutes(begun, reader)
        yield PastEvent(begun, title, line.where or "", f"{visit.path}/meet/{line.meeting}")


@hooks.list_coming_gatherings.implement
def list_coming_gatherings(visit: Visit) -> Iterator[Gathering]:
    """Yield the meetings that are in progress, and those to come with how many people are coming."""
    reader = get_reader(visit)
    council = visit.council
    language = reader.language
    for meeting in queries.list_upcoming_meetings(council, reader.now):
        line = queries.build_meeting_line(visit.service, council, meeting, reader.now)
        words = format_meeting_time(line.begun or line.at, reader.now, language)
        state = language.gettext("Now")
        if line.stage != "on":
            replies = queries.build_replies(visit.service, council, meeting, language.zone)
            words = f"{words} · {describe_turnout(replies, language)}"
            state = ""
        title = _format_title(line.where, language)
        yield Gathering(line.begun or line.at, title, words, f"meet/{line.meeting}", state, is_on=line.stage == "on")


@hooks.list_past_gatherings.implement
def list_past_gatherings(visit: Visit) -> Iterator[Gathering]:
    """Yield the meetings that have minutes, the latest first."""
    reader = get_reader(visit)
    language = reader.language
    for begun, line in queries.list_past_lines(visit.service, visit.council):
        title = _format_title(line.where, language)
        day = language.date(begun, reader.now)
        yield Gathering(begun, title, day, f"meet/{line.meeting}", language.gettext("Minutes"))


def _format_title(place: str | None, language: Language) -> str:
    # A member's words never stand alone, so that no meeting can pose as an assembly.
    return " · ".join(filter(None, (language.gettext("Meeting"), place)))


@hooks.list_links.implement
def list_links(visit: Visit, place: LinkPlace) -> Iterator[Link]:
    """Offer a new meeting below the list of meetings."""
    if place == "new meeting":
        yield Link("meet", get_reader(visit).language.gettext("New meeting"))


@hooks.list_vote_ends.implement
def list_vote_ends(visit: Visit, notice: int) -> Iterator[tuple[int, str]]:
    """Yield the deadlines that the form for a new ballot suggests: two hours after each upcoming meeting begins.

    Each is `(time in ms, label)`, with a label such as `Until 8 this evening, when we meet`.

    notice: the minimum voting period under the council's rules, in seconds. Deadlines that are too soon are left out.
    """
    reader = get_reader(visit)
    for line in queries.build_upcoming_lines(visit.service, visit.council, reader.now):
        end = line.at + _VOTE_END_DELAY
        if line.stage == "called" and end > reader.now + 1000 * notice + HOUR_MS // 4:
            until = capitalize(reader.language.until(end, reader.now), reader.language)
            yield end, reader.language.gettext("%(until)s, when we meet", until=until)


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the path of the page of the meeting that an operation belongs to, or None if it belongs to no meeting.

    For a point that was added to the agenda, it is the path of the list of meetings.
    """
    operation = council.meetings.operations.get(id)
    if operation is None:
        return None
    return "meetings" if isinstance(operation.body, Point) else f"meet/{format_operation_id(council.meetings.of(id))}"


@hooks.find_comment_template.implement
def find_comment_template(council: Council, id: bytes) -> str | None:
    """Give notes and items on the agenda the page of a comment."""
    return "meeting_comment.html" if id in council.meetings.operations else None
