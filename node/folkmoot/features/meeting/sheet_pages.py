"""A printable sheet for a meeting.

It has the agenda for the notice board, and afterwards the minutes, with lines for signatures.
"""

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.features.meeting import queries
from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.messages import (
    build_paper_reader,
    describe_attendance,
    format_meeting_time,
    list_confirming_members,
)
from folkmoot.features.meeting.minutes_queries import build_minutes
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.motions.effect_lines import format_decided_title, list_decided_lines
from folkmoot.views.messages.overview import describe_decision
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import parse_operation_id


@get("/c/{council:str}/meet/{meeting:str}/sheet", sync_to_thread=False)
def show_meeting_sheet(visit: VisitDependency, meeting: FromPath[str]) -> Response[str]:
    """Show a future meeting's agenda or a past one's minutes on a sheet for printing."""
    viewer = get_reader(visit)
    stored = queries.get_meeting(visit.council, parse_operation_id(meeting))
    line = queries.build_meeting_line(visit.service, visit.council, stored, viewer.now)
    reader = build_paper_reader(line.at, viewer.language)
    minutes = build_minutes(visit.service, visit.council, stored, viewer.now) if line.stage == "held" else None
    attendance: str | None = None
    decided: list[tuple[str, str, str | None, list[str]]] = []
    if minutes is not None:
        if minutes.held is not None:
            attendance = describe_attendance(minutes.held, minutes.roll, reader.language)
        for decision in minutes.decided:
            title = format_decided_title(decision, reader.language)
            outcome = describe_decision(decision, reader).words
            assignment = describe_assignment(decision.deed, reader) if decision.deed else None
            decided.append((title, outcome, assignment, list_decided_lines(decision, reader.language)))
    return render_page(
        visit,
        "paper_meeting.html",
        "now" if minutes is None else "decided",
        line=line,
        it=minutes,
        when=format_meeting_time(line.at, reader.now, reader.language),
        dated=lambda at: reader.language.date(at, reader.now),
        points=build_agenda(visit.service, visit.council, line.at, reader, stored.id) if minutes is None else [],
        there=attendance,
        decided=decided,
        confirmed=[] if minutes is None else list_confirming_members(minutes, reader),
    )


ROUTES = hooks.page_routes.provide([show_meeting_sheet])
