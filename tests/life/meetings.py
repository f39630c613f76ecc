"""Meetings of simulated communes in a room."""

from collections.abc import Iterator

from folkmoot.features.meeting import queries
from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot_protocol.council.household.meetings import compute_minutes_digest
from folkmoot_protocol.council.operations.meetings import Hold
from tests.life.commune import DAY, Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import ExpectedItem, Feature, OfferedAction, PlannedMember

__all__ = ["MeetingsFeature"]


def call_us(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """calls a meeting in a few days"""
    return c.say(who, "meet.call", {"at": c.world.clock + (1 + how % 4) * DAY, "title": 0}, texts=("In the hall",))


def put_off(c: Commune, who: str, on: bytes, how: int) -> None:
    """postpones the meeting"""
    c.say(who, "meet.call", {"on": on, "at": c.world.clock + (2 + how % 4) * DAY}, on)


def cancel(c: Commune, who: str, on: bytes, _: int) -> None:
    """cancels the meeting"""
    c.say(who, "meet.call", {"on": on}, on)


def come(c: Commune, who: str, on: bytes, how: int) -> None:
    """says whether they come to the meeting"""
    at = c.council.meetings.meeting(on).at
    if at <= c.world.clock:
        raise ImpossibleAction("it has begun")
    c.say(who, "meet.say", {"on": on, "at": at, "says": ("yes", "from home", "no")[how % 3]}, on)


def bring_up(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """puts the noise on the agenda"""
    return c.say(who, "meet.point", {"title": 0}, texts=("The noise",))


def begin(c: Commune, who: str, on: bytes, _: int) -> None:
    """begins the meeting"""
    c.say(who, "meet.hold", {"on": on, "begun": c.world.clock}, on)


def note(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """adds a note to the minutes"""
    points = [one.id for one in c.council.meetings.points()]
    about = points[how % len(points)] if points else None
    body = {"on": on, "text": 0} | ({} if about is None else {"about": about})
    return c.say(
        who,
        "meet.note",
        body,
        on,
        *([] if about is None else [about]),
        texts=(prefix_with_markup("Quiet after ten.", how),),
    )


def end(c: Commune, who: str, on: bytes, how: int) -> None:
    """ends the meeting"""
    begun = c.council.meetings.meeting(on).begun
    if not begun or not isinstance(begun[0].body, Hold):
        raise ImpossibleAction("it has not begun")
    people = [1, how % len(c.here())]
    c.say(who, "meet.hold", {"on": on, "begun": begun[0].body.begun, "ended": c.world.clock, "people": people}, on)


def write_minutes(c: Commune, who: str, on: bytes, how: int) -> None:
    """records afterwards that they met"""
    at = c.council.meetings.meeting(on).at
    c.say(who, "meet.hold", {"on": on, "begun": at, "ended": at + DAY // 12, "people": [len(c.here()), 0]}, on)


def so_it_was(c: Commune, who: str, on: bytes, _: int) -> None:
    """attended, and confirms the minutes"""
    meeting = c.council.meetings.meeting(on)
    if meeting.held is None:
        raise ImpossibleAction("nobody has ended it")
    c.say(
        who,
        "meet.attest",
        {"on": on, "held": meeting.held.id, "saw": compute_minutes_digest(meeting.notes)},
        on,
        meeting.held.id,
    )


class MeetingsFeature(Feature):
    """The simulated meetings: members call, postpone, hold and cancel them, and confirm the minutes."""

    of = ("folkmoot.features.meeting.pending",)
    usual = (
        "Ada call_us; Ben bring_up; Ada a_day - 0; Ben begin 1; Cyd note 1; Ada end 1 1; Ben so_it_was 1",
        "Ada call_us - 2; Ben come 1; Cyd come 1 1; Ada put_off 1 1; Ben come 1 2; Ada cancel 1",
    )

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(call_us)
        yield OfferedAction(bring_up)
        for meeting in c.council.meetings.all():
            stage = queries.get_stage(meeting, c.world.clock)
            if stage in ("called", "off") and (meeting.by == c.member(who) or meeting.by not in c.council.head.members):
                yield OfferedAction(put_off, meeting.id)
                yield OfferedAction(cancel, meeting.id)
            if stage == "called":
                yield OfferedAction(begin, meeting.id, 3)
                yield OfferedAction(come, meeting.id, 3)
            elif stage == "missed":
                yield OfferedAction(write_minutes, meeting.id)
            elif stage == "on":
                yield OfferedAction(note, meeting.id, 2)
                yield OfferedAction(end, meeting.id, 2)
            elif stage == "held":
                yield OfferedAction(so_it_was, meeting.id)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for meeting in c.council.meetings.all():
            if queries.get_stage(meeting, c.world.clock) in ("called", "on"):
                yield ExpectedItem(
                    frozenset({meeting.id, meeting.last_call.id}), f"the meeting that {c.called(meeting.by)} called"
                )

    def waits(self, c: Commune, who: str) -> Iterator[ExpectedItem]:
        me = c.member(who)
        if me in list_absent_members(c.council):
            return
        for meeting in c.council.meetings.all():
            is_ahead = queries.get_stage(meeting, c.world.clock) == "called" and meeting.at > c.world.clock
            day, wishes = today(meeting.at, None), c.council.rota.wishes().get(me)
            if wishes is not None and any(first <= day <= last for first, last in wishes.away):
                continue  # she has said that she is not there on that day
            if is_ahead and me != meeting.last_call.author and me not in {reply.author for reply in meeting.replies}:
                yield ExpectedItem(frozenset({meeting.id, meeting.last_call.id}), "whether they come to a meeting")

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for meeting in queries.list_upcoming_meetings(c.council, c.world.clock):
            for who in frozenset().union(*queries.collect_replies(c.council, meeting)):
                yield PlannedMember(who, "a meeting expects them, or asks whether they come")

    def shows(self, c: Commune) -> Iterator[str]:
        for point in build_agenda(c.shelf, c.council, c.world.clock, Reader(c.world.clock)):
            yield f"to talk about: {point.title} ({point.words})"
