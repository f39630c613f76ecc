"""The minutes of a public council's meetings for people who are not members: without names, and without the place."""

from collections.abc import Iterator
from typing import Any

from litestar import Response

from folkmoot.features.meeting import queries
from folkmoot.features.meeting.minutes_queries import build_minutes
from folkmoot.views.messages.overview import describe_minutes
from folkmoot.views.queries.impersonal_items import is_impersonal_item, list_impersonal_decisions
from folkmoot.web.components import guest_hooks
from folkmoot.web.components.guests import Guest, GuestLine, build_decision_line
from folkmoot_protocol.ids import parse_operation_id


@guest_hooks.list_guest_minutes.implement
def list_guest_minutes(guest: Guest) -> Iterator[GuestLine]:
    """Yield the minutes of past meetings, the latest first. The place may be a member's home, so it is left out."""
    for begun, line in queries.list_past_lines(guest.service, guest.council):
        yield GuestLine(describe_minutes(begun, guest.reader), "", f"{guest.path}/meet/{line.meeting}")


@guest_hooks.show_guest_page.implement
def show_guest_page(guest: Guest, page: str, id: bytes) -> Response[Any] | None:
    """Show the minutes of a past meeting to someone who is not a member.

    None unless `page` is `meet` and `id` belongs to a meeting that is over.

    page: the part of the address before the id.
    """
    if page != "meet" or id not in guest.council.meetings.operations:
        return None
    meeting = queries.get_meeting(guest.council, id)
    if queries.get_stage(meeting, guest.reader.now) != "held":
        return None
    minutes = build_minutes(guest.service, guest.council, meeting, guest.reader.now)
    if minutes is None:
        return None
    decided = {decision.id for decision in minutes.decided}
    attendance = (
        None if minutes.held is None or minutes.held.room is None else minutes.held.room + (minutes.held.elsewhere or 0)
    )
    return guest.render(
        "guest_minutes.html",
        it=minutes,
        there=attendance,
        rows=[
            build_decision_line(guest, decision)
            for decision in list_impersonal_decisions(guest.service, guest.council, minutes.begun)
            if decision.id in decided
        ],
        topics=[
            topic
            for topic in minutes.topics
            if topic.about is None or _is_impersonal(guest, parse_operation_id(topic.about))
        ],
    )


def _is_impersonal(guest: Guest, about: bytes) -> bool:
    """Return whether guests may see a topic in a meeting's minutes, because it is not about an individual member.

    Items that members added to the agenda always qualify.

    about: the id of the topic.
    """
    return about in guest.council.meetings.operations or is_impersonal_item(guest.council, guest.names, about)
