"""Pending items for meetings: members are asked whether they are coming, until the meeting begins."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.meeting.messages import format_time_and_place
from folkmoot.features.meeting.queries import (
    MAX_DELAY,
    MAX_DURATION,
    Replies,
    build_meeting_line,
    collect_replies,
    get_stage,
    ignore_mistaken_start,
    list_meetings,
    list_upcoming_meetings,
)
from folkmoot.features.meeting.schemas import MeetingLine
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
    Responsibility,
)
from folkmoot.views.queries.news_times import get_notice_start
from folkmoot_protocol.council.household.meetings import Meeting
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import HOUR_MS

_ASK_DURATION: Final = 48 * HOUR_MS
"""How long members are asked whether a meeting took place if no start was recorded, in ms.

This computer may have been off that evening.
"""
_MOVED_TEXT: Final = gettext_noop("The meeting has been moved to %(words)s.")
_SENTENCE_ENDS: Final = ".!?؟ "
"""Characters that are removed from the end of a place, since it is inserted into another sentence."""


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    in_progress = [meeting for meeting in list_meetings(snapshot.council) if get_stage(meeting, snapshot.now) == "on"]
    last = max(in_progress, key=lambda meeting: meeting.begun[-1].time, default=None)
    for meeting in list_meetings(snapshot.council):
        base_kind = _find_item_kind(snapshot, meeting)
        if base_kind is None or ignore_mistaken_start(meeting, snapshot.now).held is not None:
            continue
        line = build_meeting_line(snapshot.service, snapshot.council, meeting, snapshot.now)
        # This call makes the snapshot expire when the meeting times out, even if no one records its end.
        snapshot.has_passed((line.begun or snapshot.now) + MAX_DURATION)
        when = format_time_and_place(line, snapshot.now, snapshot.names.language).rstrip(_SENTENCE_ENDS)
        is_ahead = line.stage == "called" and not snapshot.has_passed(meeting.at)
        can = {
            "meet.say": snapshot.members if is_ahead else NO_MEMBERS,
            "meet.call": (snapshot.members & {meeting.by} or snapshot.members)
            if line.stage == "called"
            else NO_MEMBERS,
            "meet.hold": snapshot.members if base_kind in ("meeting", "unheld") else NO_MEMBERS,
            "meet.note": snapshot.members if line.begun else NO_MEMBERS,
        }
        yield PendingItem(format_operation_id(meeting.id), can=can, is_optional=True)
        recipients = snapshot.members - ({meeting.last_call.author} if base_kind == "uncalled" else NO_MEMBERS)
        asked = NO_MEMBERS
        if is_ahead:
            replies = collect_replies(snapshot.council, meeting, snapshot.zone)
            yield _build_invitation(snapshot, meeting, when, replies)
            asked = replies.missing
            recipients = replies.yes | replies.from_home
        if line.stage == "called" and meeting.last_call.id != meeting.id:
            yield _build_change_notice(snapshot, meeting, when, asked)
        if base_kind != "called":
            # Of several meetings in progress, the one that began last is listed first.
            kind = "today" if meeting in in_progress and meeting is not last else base_kind
            time = meeting.last_call.time
            if base_kind == "unheld":
                time = max(
                    meeting.at + MAX_DELAY, get_notice_start(snapshot.service, snapshot.council, meeting.last_call.id)
                )
            fresh = base_kind in ("uncalled", "unheld")
            request = ActionRequest(kind, recipients, time, meeting.last_call.author, when, fresh=fresh)
            if meeting.off and _is_today(snapshot, meeting.before):
                request = request._replace(urgency=2)
            title = _build_title(snapshot, meeting, line) if base_kind == "meeting" else None
            yield PendingItem(format_operation_id(meeting.last_call.id), (request,), title, is_optional=True)


def _build_invitation(snapshot: CouncilSnapshot, meeting: Meeting, when: str, replies: Replies) -> PendingItem:
    """Build the pending item that asks members whether they are coming to a meeting.

    Its id changes if the meeting is rescheduled, so that everyone is notified again.

    when: the time and the place, as text.
    replies: the answers so far.
    """
    is_moved = meeting.last_call.id != meeting.id
    # Members who are already on their way have to learn at once that a meeting was moved.
    request = ActionRequest(
        "called",
        replies.missing,
        meeting.last_call.time,
        meeting.last_call.author,
        when,
        says=_MOVED_TEXT if is_moved else None,
        urgency=2 if is_moved and _is_today(snapshot, meeting.before) else None,
    )
    return PendingItem(
        format_operation_id(meeting.last_call.id),
        (request,),
        snapshot.names.language.gettext("Are you coming to the meeting?"),
        until=meeting.at,
        answered=replies.yes | replies.from_home | replies.no,
        is_optional=not replies.missing,
        how=f"yes|from-home|no {today(meeting.at, snapshot.zone).isoformat()}",
    )


def _build_change_notice(snapshot: CouncilSnapshot, meeting: Meeting, when: str, asked: MemberSet) -> PendingItem:
    """Build the news of a meeting's new time or place. An answer outlasts a change of place, so no one asks again.

    when: the time and the place, as text.
    asked: the members who learn of it from the invitation.
    """
    dag = snapshot.council.dag
    change = dag.rows[meeting.last_call.id]
    later = [reply for reply in meeting.replies if reply.depth > meeting.last_call.depth]
    pasts = dag.map_pasts([dag.rows[reply.id] for reply in later], [change])
    informed = {meeting.last_call.author, *(reply.author for reply in later if pasts[dag.rows[reply.id]])}
    is_urgent = _is_today(snapshot, meeting.before) or _is_today(snapshot, meeting.at)
    request = ActionRequest(
        "meeting-moved",
        snapshot.members - asked - informed,
        meeting.last_call.time,
        meeting.last_call.author,
        when,
        fresh=True,
        urgency=2 if is_urgent else None,
    )
    return PendingItem(format_operation_id(meeting.last_call.id), (request,), is_optional=True)


def _build_title(snapshot: CouncilSnapshot, meeting: Meeting, line: MeetingLine) -> str:
    language = snapshot.names.language
    if line.begun:
        return language.gettext("We are meeting now")
    return language.gettext("We meet at %(hour)s", hour=language.hour(meeting.at))


def _is_today(snapshot: CouncilSnapshot, at: int) -> bool:
    return snapshot.has_passed(
        day_start(today(at, snapshot.zone).isoformat(), snapshot.zone)
    ) and not snapshot.has_passed(at + MAX_DELAY)


def _find_item_kind(snapshot: CouncilSnapshot, meeting: Meeting) -> str | None:
    """Return the kind of pending item that a meeting is at the moment, such as "called" or "today", or None.

    As a side effect, `snapshot` records when this result expires.
    """
    stage = get_stage(meeting, snapshot.now)
    if stage == "on":
        return "meeting"
    if stage == "missed":
        known = max(meeting.at, get_notice_start(snapshot.service, snapshot.council, meeting.last_call.id))
        return None if snapshot.has_passed(known + _ASK_DURATION) else "unheld"
    if stage not in ("called", "off") or snapshot.has_passed(meeting.at + MAX_DELAY):
        return None
    if meeting.off:
        return "uncalled"
    if snapshot.has_passed(meeting.at - HOUR_MS):
        return "meeting"
    return (
        "today"
        if snapshot.has_passed(day_start(today(meeting.at, snapshot.zone).isoformat(), snapshot.zone))
        else "called"
    )


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    for meeting in list_upcoming_meetings(snapshot.council, snapshot.now):
        if get_stage(meeting, snapshot.now) == "called" and not snapshot.has_passed(meeting.at):
            line = build_meeting_line(snapshot.service, snapshot.council, meeting, snapshot.now)
            day = today(meeting.at, snapshot.zone).isoformat()
            yield Responsibility(
                meeting.by,
                gettext_noop("You called a meeting: %(words)s"),
                f"meet/{format_operation_id(meeting.id)}",
                format_time_and_place(line, snapshot.now, snapshot.names.language).rstrip(_SENTENCE_ENDS),
                day,
                dated=True,
            )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        item_kinds={
            "meeting": ItemKind(
                1,
                gettext_noop("Join us in the room, or follow from where you are."),
                ("look",),
                "meet/{id}",
                "moot meeting show {id}",
                section="day",
            ),
            "today": ItemKind(
                6,
                gettext_noop("We meet today: %(words)s."),
                ("look",),
                "meet/{id}",
                "moot meeting show {id}",
                section="day",
            ),
            "called": ItemKind(
                6,
                gettext_noop("%(name)s has called a meeting: %(words)s."),
                ("look",),
                "meet/{id}",
                "moot meeting answer {how}",
                is_question=True,
            ),
            "meeting-moved": ItemKind(6, _MOVED_TEXT, ("look",), "meet/{id}", "moot meeting show {id}"),
            "unheld": ItemKind(
                7,
                gettext_noop("Did we meet? %(words)s."),
                ("look",),
                "meet/{id}",
                "moot meeting show {id}",
                falls_due=True,
            ),
            "uncalled": ItemKind(
                6,
                gettext_noop("This meeting is cancelled: %(words)s."),
                ("look",),
                "meet/{id}",
                "moot meeting show {id}",
            ),
        },
        undo_operations={
            "meet.call": "meet.call",
            "meet.say": "meet.say",
            "meet.point": "talk.erase",
            "meet.note": "meet.note",
            "meet.hold": "",
            "meet.attest": "meet.attest",
        },
    )
)
