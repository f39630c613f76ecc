"""Provide a council's assemblies as events for members' calendars."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.assembly import queries
from folkmoot.features.assembly.notice_queries import describe_notice_problem
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web.notifications import hooks
from folkmoot.web.notifications.hooks import CalendarEvent
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id


@hooks.list_events.implement
def list_events(
    service: CouncilSource, council: Council, me: Membership, language: Language
) -> Iterator[CalendarEvent]:
    """Yield a calendar event for each upcoming assembly, and for one in progress."""
    reader = Reader(service.clock(), format_operation_id(me), language)
    for assembly in queries.list_assemblies(council):
        if queries.get_stage(assembly, reader.now) in ("called", "on"):
            place = queries.load_place(service, council, assembly)
            label = language.gettext("General assembly")
            title = f"{label}: {place}" if place else label
            if problem := describe_notice_problem(council, assembly, reader.now, language):
                title = f"{problem} {title}"
            yield CalendarEvent(assembly.id, "assembly", title, at=assembly.body.begins)
