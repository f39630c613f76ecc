"""Turn a council's meetings into events for members' calendar apps.

Only scheduled meetings are included, not polls about which evening suits people.
"""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.meeting.messages import describe_replies
from folkmoot.features.meeting.queries import build_replies, build_upcoming_lines, get_meeting
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web.notifications import hooks
from folkmoot.web.notifications.hooks import CalendarEvent
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


@hooks.list_events.implement
def list_events(
    service: CouncilSource, council: Council, me: Membership, language: Language
) -> Iterator[CalendarEvent]:
    """Yield a calendar event for each running or upcoming meeting. For an upcoming one, add the members' replies."""
    reader = Reader(service.clock(), format_operation_id(me), language)
    for line in build_upcoming_lines(service, council, reader.now):
        title = language.gettext("Meeting: %(title)s", title=line.where) if line.where else language.gettext("Meeting")
        meeting = get_meeting(council, parse_operation_id(line.meeting))
        note = ""
        if line.stage == "called":
            note = describe_replies(build_replies(service, council, meeting, language.zone), reader)
        yield CalendarEvent(meeting.id, "meet", title, at=line.at, note=note)
