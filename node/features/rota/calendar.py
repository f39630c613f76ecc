"""Export a member's shifts as calendar events."""

from collections.abc import Iterator

from node.engine.councils.visitor_view import CouncilSource
from node.features.rota.queries import list_own_shifts
from node.formats.i18n.languages import Language
from node.formats.parsing.dates import today
from node.web.notifications import hooks
from node.web.notifications.hooks import CalendarEvent
from protocol.council.council import Council
from protocol.ids import Membership


@hooks.list_events.implement
def list_events(
    service: CouncilSource, council: Council, me: Membership, language: Language
) -> Iterator[CalendarEvent]:
    """Yield a member's shifts from today on."""
    for shift in list_own_shifts(council, me, today(service.clock(), language.zone)):
        yield CalendarEvent(shift.of, f"shift-{shift.number}", shift.task, day=shift.day.isoformat())
