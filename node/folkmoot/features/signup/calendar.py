"""Provide a calendar event for each upcoming activity in which a member has a place on the sign-up list."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.signup.messages import name_slot
from folkmoot.features.signup.queries import list_coming_offers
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
    """Yield a calendar event for each place that the member `me` holds on a sign-up list, from today on."""
    for offer in list_coming_offers(service, council, today(service.clock(), language.zone)):
        for signup in offer.list_signups(me):
            if signup.status == "place":
                name = name_slot(offer, signup.slot, language)
                yield CalendarEvent(offer.source.id, f"place-{signup.slot}", name, day=offer.day)
