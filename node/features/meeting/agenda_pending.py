"""Build a meeting's agenda from the council's open questions and the points that members have added."""

from collections.abc import Iterator
from typing import Final, Literal

from node.engine.councils.visitor_view import CouncilSource
from node.features.meeting.queries import find_topic_title
from node.features.meeting.schemas import PointAnswer
from node.support.white_space import collapse_spaces
from node.views.messages.ballots.ballot_ends import describe_until
from node.views.messages.discussion.attachments import title_text
from node.views.messages.people import PeopleNames
from node.views.messages.reader_context import Reader
from node.views.messages.status import SHARES_NOTE
from node.views.pending.feature import PendingItem
from node.views.pending.registry import list_pending_items
from node.views.queries.ballots.ballot_states import find_standing
from node.views.queries.discussion.proposal_status import ProposalStatuses
from protocol.council.council import Council
from protocol.council.operations.meetings import Point
from protocol.ids import format_operation_id, parse_operation_id
from protocol.time_units import DAY_MS

_INACTIVE_AFTER: Final = 90 * DAY_MS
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
    "alternative": "text",
    "new-alternative": "text",
    "again": "again",
}
"""Maps the kind of an open matter, such as a vote or a request to join, to the kind of point that it is on the agenda
of a meeting.
"""
_POINT_ORDER: Final = ("vote", "join", "motion", "text", "again", "point")


def build_agenda(
    service: CouncilSource, council: Council, at: int, reader: Reader, meeting_id: bytes = b""
) -> list[PointAnswer]:
    """Return the agenda of a meeting, as far as it is known now.

    It has the open questions that do not end before `at` (ms), and the points that people added and no meeting has
    discussed yet.

    meeting_id: added points that this meeting itself has discussed stay on its agenda.
    """
    names = PeopleNames(service, council)
    points = list[PointAnswer]()
    for item in list_pending_items(service, council, reader.language.zone):
        kind = next((_POINT_KINDS[request.kind] for request in item.requests if request.kind in _POINT_KINDS), None)
        if (
            kind is not None
            and (item.until is None or item.until > at)
            and not (kind == "text" and (item.needed is None or _is_inactive(item, at)))
        ):
            points.append(_build_point(service, council, names, item, kind, reader))
    texts = [point for point in points if point.sort == "text"]
    texts.sort(key=lambda point: (point.needed or 0) - (point.agree or 0))  # The closest to adoption come first.
    points = (
        [point for point in points if point.sort != "text"]
        + texts[:_MAX_PROPOSALS]
        + list(_list_added_points(service, council, names, meeting_id))
    )
    return sorted(points, key=lambda point: _POINT_ORDER.index(point.sort))


def _is_inactive(item: PendingItem, now: int) -> bool:
    return not item.agree and max(request.time for request in item.requests) < now - _INACTIVE_AFTER


def _build_point(
    service: CouncilSource, council: Council, names: PeopleNames, item: PendingItem, kind: Sort, reader: Reader
) -> PointAnswer:
    id = parse_operation_id(item.id)
    language = reader.language
    about = item.id
    page = f"{'b' if id in council.box.ballots else 'm'}/{item.id}"
    author = None
    if (proposal := council.talk.proposals.get(id)) is not None:
        # A decision that is looked at again is the text in force, even if someone proposes another.
        statuses = ProposalStatuses(service, council, names)
        version = (statuses.arrange(proposal).text if kind == "again" else statuses.find_asked(proposal)).version
        about = format_operation_id(version.id)
        author = names.person(version.author)
        page = f"p/{item.id}?text={about}"
    if kind == "vote":
        until = describe_until(find_standing(service, council, council.box.ballots[id]), language, reader.now)
        status = language.gettext("You can vote %(until)s.", until=until)
    elif kind == "again":
        status = language.gettext("We wanted to look at this again. Is it still right?")
    elif item.needed is not None and (item.agree or 0) >= item.needed and not item.idle:
        status = language.gettext(
            "Enough of us agree. It is decided as soon as the counting computer has received this."
        )
    elif item.needed is None or not item.agree:
        status = language.gettext("No one has agreed yet.")
    elif item.lacks_shares:
        status = language.gettext(SHARES_NOTE)
    else:
        status = language.ngettext(
            "%(agree)s of us agrees. It is decided once %(needed)s agree.",
            "%(agree)s of us agree. It is decided once %(needed)s agree.",
            item.agree,
            agree=language.number(item.agree),
            needed=language.number(item.needed),
        )
    return PointAnswer(
        id=item.id,
        sort=kind,
        title=find_topic_title(service, council, names, parse_operation_id(about))
        or (item.title if proposal is None else None)
        or "",
        words=status,
        page=page if item.requests[0].kind != "seat" else "communes",
        about=about,
        agree=item.agree,
        needed=item.needed,
        author=author,
    )


def _list_added_points(
    service: CouncilSource, council: Council, names: PeopleNames, meeting_id: bytes
) -> Iterator[PointAnswer]:
    noted = council.meetings.noted()
    for operation in council.meetings.points():
        if not isinstance(operation.body, Point) or noted.get(operation.id, set()) - {meeting_id}:
            continue
        title = title_text(service, council, operation.id, operation.body.title)
        author = names.person(operation.author)
        if title is not None:  # The title is None if its author has erased it.
            yield PointAnswer(
                id=format_operation_id(operation.id),
                sort="point",
                title=collapse_spaces(title),
                words=names.language.gettext("%(name)s wants to talk about this.", name=author.name),
                page="",
                about=format_operation_id(operation.id),
                by=author,
            )
