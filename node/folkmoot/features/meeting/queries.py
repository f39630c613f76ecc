"""Look up a council's past and upcoming meetings in its log: their time, place and stage, and who is coming."""

from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import replace
from datetime import tzinfo
from functools import partial
from typing import Final, Literal, NamedTuple, cast

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.meeting.schemas import MeetingLine, RepliesAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, proposal_title, title_text
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.cache import cached_by_subject, share_among_visitors
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot.views.schemas.news import NewsAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.meetings import Meeting, MeetingOperation
from folkmoot_protocol.council.operations.meetings import Call, Hold, Point, Reply
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import HOUR_MS

MAX_DURATION: Final = 12 * HOUR_MS
"""The time in ms after which a meeting is over if no one ends it."""
MAX_DELAY: Final = 3 * HOUR_MS
"""The time in ms after which a meeting that has not begun counts as missed."""
_MAX_CLOCK_DIFFERENCE: Final = HOUR_MS
"""How far the recorded end of a meeting can be in the future, in ms, since the clocks of two computers may differ."""


def list_meetings(council: Council) -> list[Meeting]:
    """List all meetings, the earliest first.

    Meetings that are planned for a year that calendars do not support are left out, unless someone has begun them.
    """
    meetings = council.meetings.all()
    if not meetings or meetings[-1].at <= LAST_CALENDAR_TIME:
        return meetings
    return [
        meeting for meeting in meetings if meeting.at <= LAST_CALENDAR_TIME or meeting.begun or meeting.held is not None
    ]


def ignore_mistaken_start(meeting: Meeting, now: int) -> Meeting:
    """Return a meeting as if it had not been started, if one member started it alone at a time that no longer applied.

    This happens when the member missed that the meeting was rescheduled. It still takes place at its new time. Any
    other meeting is returned unchanged.
    """
    cutoff = meeting.at - MAX_DURATION
    ends = [operation for operation in (meeting.held, *meeting.others) if operation is not None]
    early = [
        operation
        for operation in (*meeting.begun, *ends)
        if meeting.last_call.time < cast("Hold", operation.body).begun < cutoff
    ]
    head_counts = [
        sum(operation.body.people or (2,))
        for operation in early
        if isinstance(operation.body, Hold) and operation.body.ended
    ]
    is_running = not head_counts and any(cast("Hold", operation.body).begun + MAX_DURATION > now for operation in early)
    if (
        not early
        or is_running
        or max(head_counts, default=1) > 1
        or any(operation.time < cutoff for operation in meeting.notes)
    ):
        return meeting
    valid_ends = [operation for operation in ends if operation not in early]
    return replace(
        meeting,
        begun=tuple(operation for operation in meeting.begun if operation not in early),
        held=next(iter(valid_ends), None),
        others=tuple(valid_ends[1:]),
    )


def get_stage(meeting: Meeting, now: int) -> Literal["called", "on", "held", "off", "missed"]:
    """Return the current stage of a meeting.

    `called` means that it is still to come, `on` that it is in progress, `held` that it is over, `off` that it was
    cancelled, and `missed` that its time has passed and no one began it.
    """
    meeting = ignore_mistaken_start(meeting, now)
    if (hold := _find_hold(meeting)) is not None and (hold.ended or 0) < now + _MAX_CLOCK_DIFFERENCE:
        return "held"
    if any(abs(begun - now) < MAX_DURATION for begun in _list_start_times(meeting)):
        return "on"
    if _list_start_times(meeting) and _list_start_times(meeting)[0] < now:
        return "held"  # No one recorded its end.
    if meeting.off:
        return "off"
    return "called" if meeting.at + MAX_DELAY > now else "missed"


def find_running_hold(council: Council, id: bytes, now: int) -> MeetingOperation | None:
    """Return the first operation to arrive that began the meeting `id`. None if no such meeting is in progress."""
    if id not in council.meetings.operations:
        return None
    meeting = ignore_mistaken_start(council.meetings.meeting(id), now)
    if get_stage(meeting, now) != "on":
        return None
    holds = (one for one in meeting.begun if abs(cast("Hold", one.body).begun - now) < MAX_DURATION)
    return min(holds, key=lambda one: council.dag.rows[one.id])


def _find_hold(meeting: Meeting) -> Hold | None:
    return None if meeting.held is None else cast("Hold", meeting.held.body)


def _list_start_times(meeting: Meeting) -> list[int]:
    return [cast("Hold", operation.body).begun for operation in meeting.begun]


def _get_start_time(meeting: Meeting) -> int:
    """Return when a past meeting began, in ms."""
    hold = _find_hold(meeting)
    return _list_start_times(meeting)[0] if hold is None else hold.begun


def build_meeting_line(service: CouncilSource, council: Council, meeting: Meeting, now: int) -> MeetingLine:
    """Summarize a meeting for a list: its time and place, who called it, and its stage, such as cancelled.

    now: the current time, ms.
    """
    meeting = ignore_mistaken_start(meeting, now)
    stage = get_stage(meeting, now)
    names = PeopleNames(service, council)
    hold = _find_hold(meeting)
    starts = _list_start_times(meeting)
    begun = ended = None
    if stage == "held":
        begun = _get_start_time(meeting)
        ended = None if hold is None else hold.ended
    elif stage == "on":
        begun = next(start for start in starts if abs(start - now) < MAX_DURATION)
    return MeetingLine(
        meeting=format_operation_id(meeting.id),
        at=meeting.at,
        where=load_place(service, council, meeting),
        by=names.person(meeting.last_call.author),
        called=meeting.called,
        stage=stage,
        begun=begun,
        ended=ended,
    )


class Replies(NamedTuple):
    """The members of a council, grouped by their reply to whether they take part in a meeting.

    yes: those who come.
    from_home: those who take part from home.
    no: those who do not take part.
    missing: those who have not replied, except members who are away.
    """

    yes: frozenset[Membership]
    from_home: frozenset[Membership]
    no: frozenset[Membership]
    missing: frozenset[Membership]


def collect_replies(council: Council, meeting: Meeting, zone: tzinfo | None = None) -> Replies:
    """Return who is coming to a meeting, who is not, and who has not replied, for its currently scheduled time.

    The member who set that time counts as coming unless they say otherwise.

    zone: the time zone in which days begin, by default that of this computer.
    """
    members = frozenset(council.head.members)
    day = today(meeting.at, zone)
    answers = {meeting.last_call.author: "yes"} | {
        reply.author: cast("Reply", reply.body).says for reply in meeting.replies
    }
    away = list_absent_members(council) | {
        member for member, wishes in council.rota.wishes().items() if wishes.is_away(day)
    }
    yes, from_home, no = (
        frozenset(member for member, choice in answers.items() if choice == answer) & members
        for answer in ("yes", "from home", "no")
    )
    return Replies(yes, from_home, no, members - answers.keys() - away)


def build_replies(
    service: CouncilSource, council: Council, meeting: Meeting, zone: tzinfo | None = None
) -> RepliesAnswer:
    """Return who comes to a meeting, joins from home, has declined or has not replied, each list sorted by name.

    The answer also says how many members have to agree to a proposal.

    zone: the time zone in which days begin.
    """
    build = partial(_build_replies, service, council, meeting, zone)
    return share_among_visitors(service, (RepliesAnswer, meeting.id, zone), build)


def _build_replies(service: CouncilSource, council: Council, meeting: Meeting, zone: tzinfo | None) -> RepliesAnswer:
    names = PeopleNames(service, council)
    yes, from_home, no, missing = (
        sorted(map(names.person, members), key=lambda person: person.name.casefold())
        for members in collect_replies(council, meeting, zone)
    )
    return RepliesAnswer(yes, from_home, no, missing, ProposalStatuses(service, council, names).needed)


def load_place(service: CouncilSource, council: Council, meeting: Meeting) -> str | None:
    """Return the place of a meeting on one line, or None if it is not known."""
    text = None if meeting.where is None else attachment_text(service, council, *meeting.where)
    return collapse_spaces(text or "") or None


def list_held_meetings(council: Council, now: int) -> list[Meeting]:
    """Return the meetings that are over, sorted by start time, the latest first."""
    held = [meeting for meeting in list_meetings(council) if get_stage(meeting, now) == "held"]
    return sorted(held, key=lambda meeting: _get_start_time(ignore_mistaken_start(meeting, now)), reverse=True)


def list_past_lines(service: CouncilSource, council: Council, since: int = 0) -> Iterator[tuple[int, MeetingLine]]:
    """Yield (start time, summary) for each meeting that ended after `since`, the latest first. Times are in ms."""
    now = service.clock()
    for meeting in list_held_meetings(council, now):
        line = build_meeting_line(service, council, meeting, now)
        assert line.begun is not None
        if (line.ended or line.begun) <= since:
            return  # All remaining meetings began earlier.
        yield line.begun, line


@hooks.list_news.implement
def list_news(service: CouncilSource, council: Council, since: int, times: NewsTimes | None) -> Iterator[NewsAnswer]:
    """Yield a news item about the minutes of each meeting that ended after `since` (ms), or whose end is new."""
    recorded = dict[str, int]()
    if times is not None:
        recorded = {
            format_operation_id(one.id): _get_start_time(one)
            for one in list_meetings(council)
            if _has_new_end(one, times)
        }
        since = min([since, *recorded.values()]) - 1  # A meeting's end can be signed days later.
    for begun, line in list_past_lines(service, council, since):
        if times is None or line.meeting in recorded or times.is_new(line.ended or begun):
            yield NewsAnswer(kind="minutes", time=begun, people=[], on=line.meeting, text=line.where)


def _has_new_end(meeting: Meeting, times: NewsTimes) -> bool:
    """Return whether a meeting's recorded end is news. Without one, it ends by itself once its start is here."""
    if meeting.held is not None:
        return meeting.held.time > times.start and times.is_new(meeting.held.time)
    if not meeting.begun:
        return False
    end = max(_list_start_times(meeting)) + MAX_DURATION
    signed = meeting.begun[0].time
    return max(end, signed) > times.start and (times.is_new(end, falls_due=True) or times.is_new(signed))


@cached_by_subject(lambda council: council.meetings)
def _sort_by_end(council: Council) -> list[tuple[int, int]]:
    """Return sorted `(latest possible end in ms, index in list_meetings)` pairs, one for each meeting.

    After that time, the meeting can neither begin nor still be in progress.
    """
    return sorted(
        (max([meeting.at + MAX_DELAY, *(begun + MAX_DURATION for begun in _list_start_times(meeting))]), index)
        for index, meeting in enumerate(list_meetings(council))
    )


def list_upcoming_meetings(council: Council, now: int) -> list[Meeting]:
    """Return the current meeting and those to come, the earliest first."""
    by_end = _sort_by_end(council)
    indexes = sorted(index for _, index in by_end[bisect_right(by_end, (now, len(by_end))) :])
    return [
        meeting
        for meeting in map(list_meetings(council).__getitem__, indexes)
        if get_stage(meeting, now) in ("called", "on")
    ]


def build_upcoming_lines(service: CouncilSource, council: Council, now: int) -> list[MeetingLine]:
    """Return a summary (time, place, stage) of each current or upcoming meeting.

    Meetings in progress come first, starting with the one that began last. The others follow, the earliest first.
    """
    meetings = list_upcoming_meetings(council, now)
    lines = [build_meeting_line(service, council, meeting, now) for meeting in meetings]
    return sorted(lines, key=lambda line: (line.stage != "on", -(line.begun or 0), line.at))


def get_meeting(council: Council, id: bytes) -> Meeting:
    """Return a meeting by the id of any operation that called or moved it. Raises `Refused` if there is none."""
    operation = council.meetings.operations.get(id)
    if operation is None or not isinstance(operation.body, Call):
        raise Refused("unknown-operation", "That is not a meeting of this council.")
    return council.meetings.meeting(operation.body.on or id)


def find_topic_title(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> str | None:
    """Return the title of a topic that a meeting discusses, or None if this node does not have it.

    id: the id of a ballot, a motion, an agenda item, a request to join, or a version of a proposal, which may have a
        title of its own.
    """
    language = names.language
    discussion = council.discussion
    proposal = discussion.proposals.get(discussion.proposal_of.get(id, b""))
    if proposal is not None:
        return proposal_title(service, council, proposal, proposal.versions[id])
    if id in council.ballot_box.ballots:
        return find_ballot_title(service, council, council.ballot_box.ballots[id])
    operation = council.meetings.operations.get(id)
    if operation is not None and isinstance(operation.body, Point):
        return collapse_spaces(title_text(service, council, id, operation.body.title) or "") or None
    if id in council.motions:
        effect = getattr(council.motions[id].body, "effect", None)
        if effect is None:
            return None
        return word_line(service, council, names, effect, id)
    applicant = council.pending().requests.get(id)
    if applicant is not None or id in council.head.members:
        name = names.applicant(id, applicant[2].person) if applicant else names.own_name(id)
        return language.gettext("%(name)s wants to join. Do you agree?", name=name)
    return None


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have called a meeting."""
    return True if council.meetings.changes else None
