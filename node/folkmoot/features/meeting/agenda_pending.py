"""Build a meeting's agenda from the council's open questions and the points that members have added."""

from collections.abc import Iterator
from typing import Final, cast

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.meeting.current_pending import build_closed_point
from folkmoot.features.meeting.numbering_pending import INACTIVE_AFTER, MeetingStart
from folkmoot.features.meeting.queries import find_running_hold, find_topic_title
from folkmoot.features.meeting.schemas import PointAnswer, Sort
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.discussion.attachments import title_text
from folkmoot.views.messages.motions.motion_status import SHARES_NOTE
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.feature import PendingItem
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.meetings import Call, Note, Point
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_PROPOSALS: Final = 40
"""The maximum number of proposals on an agenda."""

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
    """Return the agenda of a meeting, as far as it is known now. An item's number is its position.

    It has the open questions that do not end before `at` (ms), and the points that people added and no meeting has
    discussed yet. While the meeting is in progress, items that have closed keep their places, and new ones come last.

    meeting_id: added points that this meeting itself has discussed stay on its agenda, and so do open votes that it
        would have discussed before it was put off.
    """
    names = PeopleNames(service, council)
    hold = find_running_hold(council, meeting_id, service.clock())
    start = None if hold is None else MeetingStart(service, council, hold, reader.language.zone)
    at = at if start is None else start.time
    earliest = min([at, *_list_planned_times(council, meeting_id)])
    pending = list_pending_items(service, council, reader.language.zone)
    points = list[PointAnswer]()
    for item in pending:
        kind = next((_POINT_KINDS[request.kind] for request in item.requests if request.kind in _POINT_KINDS), None)
        if (
            kind is not None
            and (item.until is None or item.until > earliest)
            and not (kind == "text" and (item.needed is None or _is_inactive(item, at, start)))
        ):
            point = _build_point(service, council, names, item, kind, reader)
            if kind == "vote" and item.until is not None and item.until <= at:
                warning = reader.language.gettext("This vote ends before we meet.")
                point = replace(point, words=f"{warning} {point.words}")
            points.append(point)
    points += _list_added_points(service, council, names, meeting_id, start)
    if start is not None:
        points += _list_closed_points(service, council, names, start, pending, points, reader)
    points.sort(key=lambda point: _get_position(council, start, point))
    texts = [point for point in points if point.sort == "text" and _find_late_cause(start, point) is None]
    # Those closest to adoption are kept. A closed one makes no room, since another would take its number.
    texts.sort(key=lambda point: (not point.closed, (point.needed or 0) - (point.agree or 0)))
    surplus = {_get_key(point) for point in texts[_MAX_PROPOSALS:]}
    shown = {} if start is None else {key: position for position, key in enumerate(start.shown)}
    for key in map(_get_key, points):
        if key not in surplus:
            shown.setdefault(key, len(shown))
    if start is not None:
        start.save_shown(list(shown))
    return sorted((point for point in points if _get_key(point) in shown), key=lambda point: shown[_get_key(point)])


def _get_key(point: PointAnswer) -> tuple[bytes, Sort]:
    return parse_operation_id(point.id), point.sort


def _list_planned_times(council: Council, meeting_id: bytes) -> list[int]:
    """List the times for which a meeting was ever called, in ms."""
    return [
        operation.body.at
        for operation in council.meetings.operations.values()
        if isinstance(operation.body, Call)
        and operation.body.at is not None
        and meeting_id in (operation.id, operation.body.on)
    ]


def _find_late_cause(start: MeetingStart | None, point: PointAnswer) -> bytes | None:
    return None if start is None else start.find_late_cause(*_get_key(point))


def _get_position(council: Council, start: MeetingStart | None, point: PointAnswer) -> tuple[int, int, bytes]:
    """Return the sort key of an item. It depends on nothing that changes while people discuss, such as agreement."""
    cause = _find_late_cause(start, point)
    id = cause or parse_operation_id(point.id)
    row = council.dag.rows.get(id)
    if row is None:  # A council's application is not in the log, and comes and goes without a trace.
        return len(_POINT_ORDER) + 1, 0, id
    if cause is not None:  # In the order of arrival, since what was written offline can be early in the log.
        return len(_POINT_ORDER), row, id
    return _POINT_ORDER.index(point.sort), council.dag.depth[row], id


def _list_closed_points(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    start: MeetingStart,
    pending: tuple[PendingItem, ...],
    open_points: list[PointAnswer],
    reader: Reader,
) -> list[PointAnswer]:
    """List the items that have left the agenda since the meeting began."""
    decisions = list_decisions(service, council, start.time)
    still_open = set(map(_get_key, open_points))
    points = list[PointAnswer]()
    for key, sort in {*start.list_closable(pending, decisions), *start.shown} - still_open:
        id = format_operation_id(key)
        decision = next((one for one in decisions if one.id == id), None)
        item = build_closed_point(service, council, names, id, decision, reader)
        title = item.title or reader.language.gettext("This was deleted.")
        points.append(
            PointAnswer(id=id, sort=sort, title=title, words=item.words, page=item.page, about=item.about, closed=True)
        )
    return points


def _is_inactive(item: PendingItem, now: int, start: MeetingStart | None) -> bool:
    if item.agree or max(request.time for request in item.requests) >= now - INACTIVE_AFTER:
        return False
    return start is None or not start.has_lost_support(parse_operation_id(item.id))


def _build_point(
    service: CouncilSource, council: Council, names: PeopleNames, item: PendingItem, kind: Sort, reader: Reader
) -> PointAnswer:
    id = parse_operation_id(item.id)
    language = reader.language
    about = item.id
    page = f"{'b' if id in council.ballot_box.ballots else 'm'}/{item.id}"
    author = None
    if (proposal := council.discussion.proposals.get(id)) is not None:
        # A decision that is looked at again is the text in force, even if someone proposes another.
        statuses = ProposalStatuses(service, council, names)
        version = (statuses.arrange(proposal).text if kind == "again" else statuses.find_asked(proposal)).version
        about = format_operation_id(version.id)
        author = names.person(version.author)
        page = f"p/{item.id}?text={about}"
    if kind == "vote":
        until = describe_until(find_standing(service, council, council.ballot_box.ballots[id]), language, reader.now)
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
    service: CouncilSource, council: Council, names: PeopleNames, meeting_id: bytes, start: MeetingStart | None
) -> Iterator[PointAnswer]:
    """Yield the points that members added. Those that were erased or discussed elsewhere since `start` are closed."""
    language = names.language
    late = set[bytes]() if start is None else start.late
    noted = council.meetings.noted()
    for operation in council.meetings.points():
        others = noted.get(operation.id, set()) - {meeting_id}
        notes = (note for other in others for note in council.meetings.meeting(other).notes)
        ended_by = {note.id for note in notes if cast("Note", note.body).about == operation.id}
        if not isinstance(operation.body, Point) or not ended_by <= late or (others and not ended_by):
            continue
        title = title_text(service, council, operation.id, operation.body.title)
        if title is None:  # It was erased, or has not arrived.
            ended_by.update(council.discussion.erasures.get(operation.id, ()))
            if not ended_by or not ended_by <= late:
                continue
        author = names.person(operation.author)
        words = language.gettext("%(name)s wants to talk about this.", name=author.name)
        yield PointAnswer(
            id=format_operation_id(operation.id),
            sort="point",
            title=language.gettext("This was deleted.") if title is None else collapse_spaces(title),
            words=language.gettext("This is no longer open.") if ended_by else words,
            page="",
            about=format_operation_id(operation.id),
            by=author,
            closed=bool(ended_by),
        )
