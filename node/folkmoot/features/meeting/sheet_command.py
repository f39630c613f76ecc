"""Print a meeting: its agenda for the notice board, and afterwards its minutes, with two lines for signatures."""

import sys
from typing import TYPE_CHECKING, Any

from folkmoot.cli.actions import hooks
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.meeting.messages import build_paper_reader, describe_attendance, list_confirming_members
from folkmoot.features.meeting.schemas import MeetingAnswer, MinutesAnswer, TopicAnswer
from folkmoot.features.meeting.selection_command import find_meeting
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.motions.effect_lines import format_decided_title, list_decided_lines
from folkmoot.views.messages.overview import describe_decision, format_decision_title
from folkmoot.views.schemas import CouncilLine

if TYPE_CHECKING:
    from folkmoot.formats.documents.meeting_sheet import MeetingSheet, SheetEntry


@hooks.build_sheet.implement
def build_sheet(client: Client, line: CouncilLine, query: str) -> tuple[str, str, dict[str, Any]] | None:
    """Return a meeting's minutes as HTML, as text, and as the object that `moot minutes --json` prints.

    Return None if there is no such meeting. Raise `Refused` if it has not begun.

    line: the meeting's council.
    query: the meeting's day or id, as the user typed it.
    """
    match = find_meeting(client, line.council, query)
    if match is None:
        return None
    meeting = client.get(f"/v1/councils/{line.council}/meetings/{match.meeting}", MeetingAnswer)
    if meeting.minutes is None:
        raise Refused(
            "minutes", "This meeting has not begun, so it has no minutes yet. To see its agenda: moot meeting show"
        )
    sheet = _build_minutes_sheet(line, meeting, meeting.minutes)
    html, text = _render_sheet(sheet)
    if not sys.stdout.isatty():
        _, text = _render_sheet(_build_minutes_sheet(line, meeting, meeting.minutes, is_piped=True))
    return html, text, {"title": sheet.title, "outcome": sheet.headline, "meeting": meeting}


def build_agenda_sheet(line: CouncilLine, meeting: MeetingAnswer) -> tuple[str, str]:
    """Return the agenda of a meeting as HTML and as text, headed with the name of the council `line`."""
    from folkmoot.formats.documents.meeting_sheet import MeetingSheet as Paper
    from folkmoot.formats.documents.meeting_sheet import SheetEntry as Entry
    from folkmoot.formats.documents.meeting_sheet import SheetPart
    from folkmoot.formats.documents.minutes import format_long_time

    points = tuple(Entry(_join_lines(point.title), (point.words,)) for point in meeting.points)
    where = (meeting.line.where,) if meeting.line.where else ()
    return _render_sheet(
        Paper(
            council=_join_lines(line.name),
            purpose=_join_lines(line.purpose),
            title="Meeting",
            headline=format_long_time(meeting.line.at),
            words=where,
            parts=(SheetPart("Up for discussion", points, numbered=True),) if points else (),
        )
    )


def _render_sheet(sheet: "MeetingSheet") -> tuple[str, str]:
    from folkmoot.formats.documents.meeting_sheet import format_sheet_html, format_sheet_text

    return format_sheet_html(sheet), format_sheet_text(sheet)


def _build_minutes_sheet(
    line: CouncilLine, meeting: MeetingAnswer, minutes: MinutesAnswer, *, is_piped: bool = False
) -> "MeetingSheet":
    from folkmoot.formats.documents.meeting_sheet import MeetingSheet as Paper
    from folkmoot.formats.documents.meeting_sheet import SheetEntry as Entry
    from folkmoot.formats.documents.meeting_sheet import SheetPart as Part
    from folkmoot.formats.documents.minutes import format_long_time as when

    # The text is the same on every computer, no matter when it is created.
    reader = build_paper_reader(minutes.begun, PRINTED_LANGUAGE)
    ended = "" if minutes.ended is None else f" It ended on {when(minutes.ended)}."
    attendance = (
        "No end time was recorded."
        if minutes.held is None
        else describe_attendance(minutes.held, minutes.roll, reader.language)
    )
    called = f"{meeting.line.by.name} called the meeting on {when(meeting.line.called)}."
    decisions: list[Entry] = []
    for decision in minutes.decided:
        title = format_decision_title(decision) if is_piped else format_decided_title(decision, reader.language)
        details = [describe_decision(decision, reader).words]
        if decision.deed:
            details.append(describe_assignment(decision.deed, reader))
        details += list_decided_lines(decision, reader.language)
        decisions.append(Entry(_join_lines(title), tuple(details)))
    topics = tuple(_build_topic_entry(topic, is_alone=len(minutes.topics) == 1) for topic in minutes.topics)
    parts = [
        Part("What we decided", tuple(decisions) or (Entry("", ("Nothing was decided during the meeting.",)),)),
        Part("What was said", topics or (Entry("", ("No notes were taken.",)),)),
    ]
    if minutes.attests:
        parts.append(Part("Confirmed by", (Entry("", tuple(list_confirming_members(minutes, reader))),)))
    return Paper(
        council=_join_lines(line.name),
        purpose=_join_lines(line.purpose),
        title="Minutes",
        headline=f"We met on {when(minutes.begun)}.",
        words=(*([meeting.line.where] if meeting.line.where else []), f"{attendance}{ended}", called),
        parts=tuple(parts),
        signed=("Minutes taken by", "Also present"),
    )


def _build_topic_entry(topic: TopicAnswer, *, is_alone: bool) -> "SheetEntry":
    """Build a topic's entry. It always has a title if there are others, or its notes would continue the one above."""
    from folkmoot.formats.documents.meeting_sheet import SheetEntry as Entry

    notes: list[str] = []
    for note in topic.notes:
        if note.folding and note.folding.folded:
            text = "Hidden, as most of us agreed. It can still be read in the log."
        else:
            text = note.text or ("This was deleted." if note.erased else "This has not arrived yet.")
        notes.append(f"{text} ({note.by.name})")
    title = "" if is_alone else "Something else"
    if topic.about:
        title = _join_lines(topic.title or "") or "An item whose title is not available"
    return Entry(title, tuple(notes) or ("We talked about it.",))


def _join_lines(text: str) -> str:
    return collapse_spaces(text)
