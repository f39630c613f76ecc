"""Export a member's shifts as calendar events."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.rota.queries import list_own_shifts
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.web.notifications import hooks
from folkmoot.web.notifications.hooks import CalendarEvent
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership


@hooks.list_events.implement
def list_events(
    service: CouncilSource, council: Council, me: Membership, language: Language
) -> Iterator[CalendarEvent]:
    """Yield a member's shifts from today on."""
    for shift in list_own_shifts(council, me, today(service.clock(), language.zone)):
        yield CalendarEvent(shift.of, f"shift-{shift.number}", shift.task, day=shift.day.isoformat())
