"""Serve the live pages of a meeting in progress, for members' phones and for the big screen in the room.

They show the current agenda item and who is speaking, and accept actions such as raising a hand.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Annotated, Any, Final, NamedTuple, TypeVar
from weakref import WeakKeyDictionary

import msgspec
import trio
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody
from litestar.response import ServerSentEvent

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.errors import Refused
from folkmoot.features.meeting import queries
from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.current_pending import CurrentAgendaItem, build_current_point
from folkmoot.features.meeting.gestures import MAX_WORDS_LENGTH, Gesture, GestureKind
from folkmoot.features.meeting.minutes_queries import build_minutes
from folkmoot.features.meeting.room import MeetingRoom
from folkmoot.features.meeting.room_registry import get_rooms
from folkmoot.features.meeting.schemas import MeetingLine, MinutesAnswer, NoteAnswer, PointAnswer
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.motions.motion_details import describe_open_motion
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.schemas import Accepted
from folkmoot.web import hooks
from folkmoot.web.auth.local_users import has_pass
from folkmoot.web.components.ballots.voted_texts import add_subject, make_impersonal
from folkmoot.web.components.discussion.change import ChangeView, build_quick_change
from folkmoot.web.components.qr_codes import render_address_code
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.page_stream import PageStream
from folkmoot.web.previews import Preview, Values
from folkmoot.web.rendering import render_page, render_public_page
from folkmoot.web.visits import AccessDenied, Hall, HallDependency, Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.meetings import Meeting
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, parse_operation_id
from folkmoot_protocol.time_units import HOUR_MS

T = TypeVar("T")
_BASE: Final = "/c/{council:str}/meet/{meeting:str}"
_MAX_NAMED: Final = 5
"""The maximum number of people waiting to speak who are shown by name. The others are only counted."""
_CLOSING_TIME: Final = HOUR_MS
"""The time for which the screen of the computer that serves the pages shows that a meeting is over, in ms."""
_MINUTE: Final = 60_000
_SHARED_RESULTS: "WeakKeyDictionary[trio.Event, dict[object, Any]]" = WeakKeyDictionary()
"""Cached results for everyone who follows a meeting, since all phones ask at once.

The key is the event that the service sets at its next change. A new event follows, so the old results are dropped.
"""


class GestureRequest(msgspec.Struct, frozen=True):
    """A request to perform an action (gesture) in a live meeting, such as raising a hand.

    It is signed, and is passed on to other computers where people follow the meeting.

    does: the kind of action.
    who: the member whom it concerns, if the chair or a helper acts for someone else.
    words: what the member wants to say.
    what: the id of an agenda item, or `home` for a member who takes part remotely.
    """

    does: GestureKind
    nonce: Annotated[str, msgspec.Meta(max_length=32)]
    device: Annotated[str, msgspec.Meta(max_length=64)]
    signature: Annotated[str, msgspec.Meta(max_length=128)]
    who: str | None = None
    words: Annotated[str, msgspec.Meta(max_length=MAX_WORDS_LENGTH)] = ""
    what: Annotated[str, msgspec.Meta(max_length=64)] | None = None


class _MeetingView(NamedTuple):
    """The parts of a meeting's page that are the same for everyone who reads the same language.

    line: the meeting's summary, such as its time and place.
    points: its agenda.
    minutes: the minutes so far; None if it has not begun.
    """

    line: MeetingLine
    points: list[PointAnswer]
    minutes: MinutesAnswer | None


def _get_shared_result(visit: Visit, key: object, compute: Callable[[], T]) -> T:
    results = _SHARED_RESULTS.setdefault(visit.hall.service.changed, {})
    if key not in results:
        results[key] = compute()
    result: T = results[key]
    return result


def _get_room(visit: Visit, meeting: Meeting) -> MeetingRoom:
    """Return the state of a meeting in progress (who wants to speak, who chairs it), without former members."""
    room = get_rooms(visit.hall.local.service).get_room(visit.council.id, meeting.id)
    room.refresh(visit.council.head.members)
    return room


def _build_public_reader(visit: Visit) -> Reader:
    """Return the `Reader` for the sentences on the big screen, which are for everyone in the room.

    They say "9 of us agree", and not "you and 8 others".
    """
    return Reader(visit.hall.local.clock(), None, visit.hall.get_language(visit.browser))


def _build_meeting_view(visit: Visit, meeting: Meeting) -> _MeetingView:
    reader = _build_public_reader(visit)
    council = visit.council
    service = VisitorView(visit.hall.local.service, reader.language, home=visit.council.id)

    def compute() -> _MeetingView:
        line = queries.build_meeting_line(service, council, meeting, reader.now)
        return _MeetingView(
            line,
            build_agenda(service, council, line.at, reader, meeting.id),
            build_minutes(service, council, meeting, reader.now),
        )

    return _get_shared_result(visit, (meeting.id, reader.language.code, reader.now // _MINUTE), compute)


def _build_current_point(visit: Visit, view: _MeetingView, point: str | None) -> CurrentAgendaItem | None:
    """Return the agenda item under discussion. None if there is none, or if it has not reached this node yet.

    point: the id of the item.
    """
    if point is None or not _is_in_log(visit.council, point):
        return None
    reader = _build_public_reader(visit)
    service = VisitorView(visit.hall.local.service, reader.language, home=visit.council.id)
    decided = [] if view.minutes is None else view.minutes.decided
    key = (view.line.meeting, point, reader.language.code, reader.now // _MINUTE)
    return _get_shared_result(
        visit, key, lambda: build_current_point(service, visit.council, point, view.points, decided, reader)
    )


def _is_in_log(council: Council, id: str) -> bool:
    try:
        return parse_operation_id(id) in council.dag.rows
    except Malformed:
        return False


def _list_current_notes(view: _MeetingView, point: CurrentAgendaItem | None) -> list[NoteAnswer]:
    """Return the notes about the agenda item under discussion."""
    topics = [] if view.minutes is None else view.minutes.topics
    about = None if point is None else point.about
    return [note for topic in topics if topic.about == about for note in topic.notes]


def _find_change(visit: Visit, point: CurrentAgendaItem | None) -> ChangeView | None:
    """Return the change that the text or vote under discussion would make, the same for everyone in the room."""
    if point is None or point.decided or point.over or point.sort not in ("text", "vote"):
        return None
    ballot = visit.council.ballot_box.ballots.get(id := parse_operation_id(point.about))
    text = (ballot and ballot.adopts) or id
    if text not in visit.council.discussion.proposal_of:
        return None
    change = make_impersonal(build_quick_change(visit, text, ballot))
    return change if ballot else add_subject(visit, change)


def _get_state_version(visit: Visit, room: MeetingRoom) -> str:
    return f"{visit.hall.service.state_id}-{room.version}"


def render_meeting_room(visit: Visit, meeting: Meeting) -> Response[str]:
    """Render the page of a meeting in progress, for a member who attends in person or remotely.

    Phones do not cache this page for offline use.
    """
    view = _build_meeting_view(visit, meeting)
    room = _get_room(visit, meeting)
    point = _build_current_point(visit, view, room.point)
    noted = {topic.about for topic in view.minutes.topics} if view.minutes is not None else set()
    response = render_page(
        visit,
        "meeting_room.html",
        "now",
        **_build_item_values(visit, view, room),
        **_build_speaker_values(visit, room),
        **_build_own_item_values(visit, room, point),
        place=_find_place(visit, room),
        moment=_get_state_version(visit, room),
        events=f"{visit.path}/meet/{view.line.meeting}/events",
        points=view.points,
        noted=point is None or point.about in noted,
        done={*room.discussed_points} - {room.point},
        here=room.count_places(),
        roll=len(visit.council.head.members),
        everybody=visit.people,
        screen=f"{visit.hall.sign_in_links.origin}/wall",
    )
    response.headers.pop("whose", None)
    return response


def _build_item_values(visit: Visit, view: _MeetingView, room: MeetingRoom) -> Values:
    point = _build_current_point(visit, view, room.point)
    return {
        "line": view.line,
        "shown": point,
        "changed": _find_change(visit, point),
        "consequences": describe_open_motion(visit.council, visit.names, parse_operation_id(point.id)) if point else [],
        "ring": None if point is None or point.needed is None else (len(point.yes), point.needed),
        "leads": None if room.leader is None else visit.names.person(room.leader),
        "notes": _list_current_notes(view, point),
    }


def _build_own_item_values(visit: Visit, room: MeetingRoom, point: CurrentAgendaItem | None) -> Values:
    member = visit.council.head.members[visit.me]
    return {
        "at": room.places.get(visit.me),
        "agreed": point is not None and visit.me in point.yes,
        "has_no_shares": not (member.seat or member.has_vote),
    }


def _build_speaker_values(visit: Visit, room: MeetingRoom) -> Values:
    return {
        "hands": [visit.names.person(hand.who) for hand in room.list_raised_hands()],
        "speaks": None if room.speaker is None else visit.names.person(room.speaker.who),
        "words": "" if room.speaker is None else room.speaker.words,
    }


def _find_place(visit: Visit, room: MeetingRoom) -> int | None:
    """Return the reader's place among those who want to speak, from 1."""
    return next((place for place, hand in enumerate(room.list_raised_hands(), start=1) if hand.who == visit.me), None)


def _list_room_previews(public: Visit, meeting: Meeting, room: MeetingRoom) -> list[Preview]:
    """List the previews of the current item, its answers and the speakers. Empty unless the meeting is in progress."""
    view = _build_meeting_view(public, meeting)
    if view.line.stage != "on":
        return []
    point = _build_current_point(public, view, room.point)

    async def build_item() -> Values:
        return _build_item_values(public, view, room)

    async def build_speaker() -> Values:
        return {"line": view.line, "leads": None, **_build_speaker_values(public, room)}

    def personalize_item(visit: Visit, shared: Values) -> Values:
        return _build_own_item_values(visit, room, shared["shown"])

    def personalize_speaker(visit: Visit, shared: Values) -> Values:
        return {"at": room.places.get(visit.me), "place": _find_place(visit, room)}

    item = (room.leader, point and (point.about, point.sort, point.decided, point.what))
    speakers = (room.speaker and room.speaker.who, *(hand.who for hand in room.list_raised_hands()))
    return [
        Preview("item", item, public, "meeting_room.html", build_item, personalize_item),
        Preview("count", point and point.words, public, "meeting_room.html", build_item),
        Preview("speaker", speakers, public, "meeting_room.html", build_speaker, personalize_speaker),
    ]


@get(f"{_BASE}/wall", sync_to_thread=False)
def wall(visit: VisitDependency, meeting: FromPath[str]) -> Response[str]:
    """Show a meeting's big-screen page: the current agenda item, how many agree, who is speaking and who is next."""
    stored = queries.get_meeting(visit.council, parse_operation_id(meeting))
    events = f"{visit.path}/meet/{meeting}/events?wall=true"
    response = render_page(visit, "wall.html", events=events, **_build_wall_context(visit, stored))
    response.headers.pop("whose", None)
    return response


def _build_wall_context(visit: Visit, meeting: Meeting) -> dict[str, Any]:
    view = _build_meeting_view(visit, meeting)
    room = _get_room(visit, meeting)
    hands = room.list_raised_hands()
    point = _build_current_point(visit, view, room.point)
    gateway = visit.hall.local.gate_client
    return {
        "line": view.line,
        "moment": _get_state_version(visit, room),
        "points": view.points,
        "shown": point,
        "changed": _find_change(visit, point),
        "speaks": None if room.speaker is None else visit.names.person(room.speaker.who),
        "words": "" if room.speaker is None else room.speaker.words,
        "seconds": round(room.now() - room.speaking_since),
        "hands": [(visit.names.person(hand.who), room.places.get(hand.who)) for hand in hands[:_MAX_NAMED]],
        "waiting": max(0, len(hands) - _MAX_NAMED),
        "leads": None if room.leader is None else visit.names.person(room.leader),
        "here": room.count_places(),
        "notes": _list_current_notes(view, point),
        "host": visit.hall.public_address.host,
        # Phones cannot open `localhost`.
        "code": render_address_code(visit.hall.public_address.origin) if visit.hall.public_address.secure else None,
        # If the Wi-Fi has no internet access, phones switch to mobile data, and can then reach the hall only through a
        # gateway.
        "stays": gateway is None or not gateway.is_led,
    }


def _find_screen_meeting(hall: Hall, browser: BrowserRequest) -> tuple[Visit, Meeting] | None:
    """Return a `Visit` and the meeting to show on the server's own screen, or None if no meeting allows that.

    The `Visit` is in the name of the member who gave the permission. Of several meetings, the one that began last is
    chosen.
    """
    candidates = []
    for (council_id, id), room in get_rooms(hall.local.service).open.items():
        council = hall.service.councils.get(council_id)
        member = room.screen_allowed_by
        if (
            member is None
            or council is None
            or id not in council.meetings.operations
            or member not in council.head.members
        ):
            continue
        meeting = council.meetings.meeting(id)
        line = queries.build_meeting_line(hall.service, council, meeting, hall.local.clock())
        if line.stage == "on" or (line.ended or 0) > hall.local.clock() - _CLOSING_TIME:
            candidates.append((meeting.begun[0].time, Visit(hall, browser, council, member, b""), meeting))
    return max(candidates, key=lambda candidate: candidate[0])[1:] if candidates else None


def _check_own_screen(hall: Hall, request: BrowserRequest) -> None:
    """Raise `AccessDenied` unless a request comes from a browser on this computer.

    Any local user is allowed, because a screen often runs under an account of its own.
    """
    if hall.address.secure or not has_pass(request.scope):
        raise AccessDenied


@get("/wall", sync_to_thread=False)
def show_screen_wall(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show a meeting's big-screen page in a browser on the server itself, if the chair has allowed it.

    This needs no sign-in, so the page is not served to other computers.
    """
    _check_own_screen(hall, request)
    screen = _find_screen_meeting(hall, request)
    if screen is None:
        response = render_public_page(hall, request, "wall_off.html")
        response.headers["refresh"] = "5"
        return response
    visit, meeting = screen
    context: dict[str, Any] = {
        "council": collapse_spaces(visit.council.charter.name),
        "people": count_voters(visit.council),
    }
    return render_public_page(
        hall,
        request,
        "wall.html",
        script="wall_screen",
        events="/wall/events",
        **context,
        **_build_wall_context(visit, meeting),
    )


@get("/wall/events", sync_to_thread=False, media_type="text/event-stream")
def serve_screen_events(
    hall: HallDependency, request: BrowserRequest, behind: FromQuery[bool] = False
) -> ServerSentEvent:
    """Send an event to the big-screen page on this computer for each change in the council's log or in the meeting."""
    _check_own_screen(hall, request)
    screen = _find_screen_meeting(hall, request)
    if screen is None:
        raise AccessDenied
    visit, meeting = screen
    return _ScreenStream(visit, meeting, is_wall=True).build_response(behind=behind)


@post(f"{_BASE}/live", status_code=200, sync_to_thread=False)
def submit_gesture(visit: VisitDependency, meeting: FromPath[str], data: JSONBody[GestureRequest]) -> Accepted:
    """Apply a gesture in a meeting room, such as raising a hand. It is not stored."""
    stored = queries.get_meeting(visit.council, parse_operation_id(meeting))
    if queries.get_stage(stored, visit.hall.local.clock()) != "on":
        raise Refused("meeting-over", "This meeting is not in progress.")
    room = _get_room(visit, stored)
    target = None if data.who is None else Membership(parse_operation_id(data.who))
    if target is not None and target not in visit.council.head.members:
        raise AccessDenied
    gesture = Gesture(stored.id, data.does, _parse_hex(data.nonce), target, data.words, data.what)
    if not room.is_allowed(visit.me, gesture):
        raise Refused("meeting-lead", "Only the person who leads the meeting can do that.")
    if gesture.does == "point" and gesture.what not in {
        point.id for point in _build_meeting_view(visit, stored).points if not point.closed
    }:
        raise Refused("meeting-point", "That is not on the agenda.")
    device = _parse_hex(data.device)
    signature = _parse_hex(data.signature)
    if not (
        device in visit.council.head.members[visit.me].devices and gesture.is_by(device, visit.council.id, signature)
    ):
        raise AccessDenied
    room.perform_gesture(visit.me, gesture, device, signature)
    get_rooms(visit.hall.local.service).notify()
    return Accepted()


def _parse_hex(digits: str) -> bytes:
    """Decode hexadecimal digits. Raises `AccessDenied` if they are invalid."""
    try:
        return bytes.fromhex(digits)
    except ValueError:
        raise AccessDenied from None


@get(f"{_BASE}/events", sync_to_thread=False, media_type="text/event-stream")
def events(
    visit: VisitDependency, meeting: FromPath[str], wall: FromQuery[bool] = False, behind: FromQuery[bool] = False
) -> ServerSentEvent:
    """Send an event to a page for each change in the council's log or in the meeting room.

    wall: whether the page is the one that everyone in the room looks at, which is updated first.
    behind: whether the page has lost its earlier stream, and asks for a turn to reload.
    """
    stored = queries.get_meeting(visit.council, parse_operation_id(meeting))
    return _RoomStream(visit, stored, is_wall=wall).build_response(behind=behind)


class _RoomStream(PageStream):
    """The changes of a council and of its meeting. The wall, the chair and the speaker do not wait for a turn."""

    def __init__(self, visit: Visit, meeting: Meeting, *, is_wall: bool) -> None:
        super().__init__(visit, meeting.id)
        self._room = _get_room(visit, meeting)
        self._is_wall = is_wall

    @property
    def changed(self) -> trio.Event:
        return self._room.changed

    @property
    def moment(self) -> str:
        return _get_state_version(self.visit, self._room)

    def open(self) -> AbstractContextManager[None]:
        return self._room.open_page(self.visit.me if self.visit.device else Membership(b""))

    def refresh(self) -> float | None:
        return self._room.refresh(self.visit.council.head.members)

    def list_previews(self, public: Visit) -> list[Preview]:
        return _list_room_previews(public, queries.get_meeting(public.council, self.subject), self._room)

    async def wait_in_queue(self, since: float, patience: float) -> bool:
        if self._skips_queue():
            return True
        is_turn = True
        async with trio.open_nursery() as nursery:

            async def wait_until_called() -> None:
                while not self._skips_queue():
                    await self._room.changed.wait()
                nursery.cancel_scope.cancel()

            nursery.start_soon(wait_until_called)
            is_turn = await super().wait_in_queue(since, patience)
            nursery.cancel_scope.cancel()
        return is_turn

    def _skips_queue(self) -> bool:
        return self._is_wall or self._room.is_leading_or_speaking(self.visit.me)


class _ScreenStream(_RoomStream):
    """The stream of the server's own screen, on which no one is signed in."""

    def can_read(self) -> bool:
        return _find_screen_meeting(self.visit.hall, self.visit.browser) is not None


ROUTES = hooks.page_routes.provide([events, submit_gesture, show_screen_wall, serve_screen_events, wall])
