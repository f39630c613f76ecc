"""Read-only API routes that list a council's meetings, and return one meeting with its agenda and minutes."""

from litestar import get
from litestar.params import FromPath

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.features.meeting import queries
from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.minutes_queries import build_minutes
from folkmoot.features.meeting.schemas import MeetingAnswer, MeetingLine
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.ids import parse_operation_id


@get("/v1/councils/{council:str}/meetings", sync_to_thread=False)
def meetings(local: NodeDependency, council: FromPath[str]) -> list[MeetingLine]:
    """Return all meetings, the earliest first."""
    loaded_council = local.get_council(council)
    return [
        queries.build_meeting_line(local.service, loaded_council, meeting, local.clock())
        for meeting in queries.list_meetings(loaded_council)
    ]


@get("/v1/councils/{council:str}/meetings/{meeting:str}", sync_to_thread=False)
def meeting(local: NodeDependency, council: FromPath[str], meeting: FromPath[str]) -> MeetingAnswer:
    """Return one meeting with its agenda and its minutes."""
    loaded_council = local.get_council(council)
    now = local.clock()
    stored = queries.get_meeting(loaded_council, parse_operation_id(meeting))
    line = queries.build_meeting_line(local.service, loaded_council, stored, now)
    is_open = line.stage in ("called", "on")
    reader = Reader(now, None, TERMINAL_LANGUAGE)
    # Minutes are identical on all computers, so they do not use the names that this home gives people.
    service = VisitorView(local.service, TERMINAL_LANGUAGE, home=loaded_council.id)
    return MeetingAnswer(
        line=line,
        points=build_agenda(local.service, loaded_council, line.at, reader, stored.id) if is_open else [],
        minutes=build_minutes(service, loaded_council, stored, now),
        replies=queries.build_replies(local.service, loaded_council, stored) if line.stage == "called" else None,
    )


ROUTES = hooks.api_routes.provide([meetings, meeting])
