"""Build a meeting's agenda from the council's open questions and the points that members have added."""

from collections.abc import Iterator
from typing import Final, Literal

from node.api.messages.attachments import attachment_text, list_latest_versions
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import Reader
from node.councils.council_service import CouncilService
from node.features.meeting.queries import find_topic_title
from node.features.meeting.schemas import PointAnswer
from node.pending.feature import PendingItem
from node.pending.registry import list_pending_items
from protocol.council.council import Council
from protocol.council.operations.meetings import Point
from protocol.ids import format_operation_id, parse_operation_id

_INACTIVE_AFTER: Final = 90 * 86_400_000
"""The time in ms after which a text that no one has agreed with is left out of the agenda."""
_MAX_PROPOSALS: Final = 40
"""The maximum number of proposals on an agenda."""

Sort = Literal["vote", "join", "motion", "text", "again", "point"]
_POINT_KINDS: Final[dict[str, Sort]] = {
    "vote": "vote",
    "join": "join",
    "seat": "motion",
    "keys": "motion",
    "motion": "motion",
    "proposal": "text",
    "changed": "text",
    "again": "again",
}
"""Maps the kind of an open matter, such as a vote or a request to join, to the kind of point that it is on the agenda
of a meeting.
"""
_POINT_ORDER: Final = ("vote", "join", "motion", "text", "again", "point")


def build_agenda(
    service: CouncilService, council: Council, at: int, reader: Reader, on: bytes = b""
) -> list[PointAnswer]:
    """Return the agenda of a meeting, as far as it is known now.

    It has the open questions that do not end before `at` (ms), and the points that people added and no meeting has
    discussed yet.

    on: the meeting's id. Added points that this meeting has discussed itself stay on its agenda.
    """
    names, found = PeopleNames(service, council), list[PointAnswer]()
    for one in list_pending_items(service, council, reader.language.zone):
        sort = next((_POINT_KINDS[ask.kind] for ask in one.requests if ask.kind in _POINT_KINDS), None)
        if (
            sort is not None
            and (one.until is None or one.until > at)
            and not (sort == "text" and _is_inactive(one, at))
        ):
            found.append(_build_point(service, council, names, one, sort, reader))
    texts = sorted((one for one in found if one.sort == "text"), key=lambda one: (one.needed or 0) - (one.agree or 0))
    found = (
        [one for one in found if one.sort != "text"]
        + texts[:_MAX_PROPOSALS]
        + list(_list_added_points(service, council, names, on))
    )
    return sorted(found, key=lambda one: _POINT_ORDER.index(one.sort))


def _is_inactive(one: PendingItem, now: int) -> bool:
    return not one.agree and max(ask.time for ask in one.requests) < now - _INACTIVE_AFTER


def _build_point(
    service: CouncilService, council: Council, names: PeopleNames, one: PendingItem, sort: Sort, reader: Reader
) -> PointAnswer:
    id, language = parse_operation_id(one.id), reader.language
    page = "b" if id in council.box.ballots else "p" if id in council.talk.proposals else "m"
    about = (
        format_operation_id(list_latest_versions(council, council.talk.proposals[id])[-1].id) if page == "p" else one.id
    )
    if sort == "vote":
        assert one.until is not None
        words = language.gettext("You can vote %(until)s.", until=language.until(one.until, reader.now))
    elif sort == "again":
        words = language.gettext("We wanted to look at this again. Is it still right?")
    elif one.needed is not None and (one.agree or 0) >= one.needed and not one.idle:
        words = language.gettext(
            "Enough of us agree. It is decided as soon as the counting computer has received this."
        )
    elif one.needed is None or not one.agree:
        words = language.gettext("No one has agreed yet.")
    else:
        words = language.ngettext(
            "%(agree)s of us agrees. It is decided once %(needed)s agree.",
            "%(agree)s of us agree. It is decided once %(needed)s agree.",
            one.agree,
            agree=language.number(one.agree),
            needed=language.number(one.needed),
        )
    return PointAnswer(
        id=one.id,
        sort=sort,
        title=find_topic_title(service, council, names, parse_operation_id(about)) or one.title or "",
        words=words,
        page=f"{page}/{one.id}" if one.requests[0].kind != "seat" else "communes",
        about=about,
        agree=one.agree,
        needed=one.needed,
    )


def _list_added_points(
    service: CouncilService, council: Council, names: PeopleNames, on: bytes
) -> Iterator[PointAnswer]:
    noted = council.meetings.noted()
    for operation in council.meetings.points():
        if not isinstance(operation.body, Point) or noted.get(operation.id, set()) - {on}:
            continue
        written, who = (
            attachment_text(service, council, operation.id, operation.body.title),
            names.person(operation.author),
        )
        if written is not None:  # otherwise its author has erased it
            yield PointAnswer(
                id=format_operation_id(operation.id),
                sort="point",
                title=" ".join(written.split()),
                words=names.language.gettext("%(name)s wants to talk about this.", name=who.name),
                page="",
                about=format_operation_id(operation.id),
                by=who,
            )
