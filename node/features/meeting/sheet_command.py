"""Print a meeting: its agenda for the notice board, and afterwards its minutes, with two lines for signatures."""

from typing import TYPE_CHECKING, Any

from node.api.messages import status
from node.api.messages.assignments import describe_assignment
from node.api.schemas import CouncilLine
from node.client import Client
from node.errors import Refused
from node.features.meeting.messages import build_paper_reader, describe_attendance, list_confirming_members
from node.features.meeting.schemas import MeetingAnswer, MinutesAnswer, TopicAnswer
from node.features.meeting.selection_command import find_meeting
from node.i18n.languages import Language

if TYPE_CHECKING:
    from node.documents.meeting_sheet import MeetingSheet, SheetEntry


def build_sheet(client: Client, line: CouncilLine, given: str) -> tuple[str, str, dict[str, Any]] | None:
    """Return a meeting's minutes as HTML, as text, and as the object that `moot minutes --json` prints.

    Return None if there is no such meeting. Raise `Refused` if it has not begun.

    line: the meeting's council.
    given: the meeting's day or id, as the user typed it.
    """
    one = find_meeting(client, line.council, given)
    if one is None:
        return None
    found = client.get(f"/v1/councils/{line.council}/meetings/{one.meeting}", MeetingAnswer)
    if found.minutes is None:
        raise Refused(
            "minutes", "This meeting has not begun, so it has no minutes yet. To see its agenda: moot meeting show"
        )
    made = _build_minutes_paper(line, found, found.minutes)
    return *_render_paper(made), {"title": made.title, "outcome": made.headline, "meeting": found}


def build_agenda_sheet(line: CouncilLine, found: MeetingAnswer) -> tuple[str, str]:
    """Return the agenda of the meeting `found` as HTML and as text, headed with the name of the council `line`."""
    from node.documents.meeting_sheet import MeetingSheet as Paper
    from node.documents.meeting_sheet import SheetEntry as Entry
    from node.documents.meeting_sheet import SheetPart
    from node.documents.minutes import format_long_time

    points = tuple(Entry(_join_lines(one.title), (one.words,)) for one in found.points)
    where = (found.line.where,) if found.line.where else ()
    return _render_paper(
        Paper(
            council=_join_lines(line.name),
            purpose=_join_lines(line.purpose),
            title="Meeting",
            headline=format_long_time(found.line.at),
            words=where,
            parts=(SheetPart("Up for discussion", points, numbered=True),) if points else (),
        )
    )


def _render_paper(made: "MeetingSheet") -> tuple[str, str]:
    from node.documents.meeting_sheet import format_sheet_html, format_sheet_text

    return format_sheet_html(made), format_sheet_text(made)


def _build_minutes_paper(line: CouncilLine, found: MeetingAnswer, it: MinutesAnswer) -> "MeetingSheet":
    from node.documents.meeting_sheet import MeetingSheet as Paper
    from node.documents.meeting_sheet import SheetEntry as Entry
    from node.documents.meeting_sheet import SheetPart as Part
    from node.documents.minutes import format_long_time as when

    # The text is the same on every computer, no matter when it is created.
    reader = build_paper_reader(it.begun, Language())
    ended = "" if it.ended is None else f" It ended on {when(it.ended)}."
    counted = "No end time was recorded." if it.held is None else describe_attendance(it.held, it.roll, reader.language)
    called = f"{found.line.by.name} called the meeting on {when(found.line.called)}."
    settled = tuple(
        Entry(
            _join_lines(status.format_decision_title(one)),
            (
                status.describe_decision(one, reader).words,
                *([describe_assignment(one.deed, reader)] if one.deed else []),
            ),
        )
        for one in it.decided
    )
    parts = [
        Part("What we decided", settled or (Entry("", ("Nothing was decided during the meeting.",)),)),
        Part("What was said", tuple(map(_build_topic_entry, it.topics)) or (Entry("", ("No notes were taken.",)),)),
    ]
    if it.attests:
        parts.append(Part("Confirmed by", (Entry("", tuple(list_confirming_members(it, reader))),)))
    return Paper(
        council=_join_lines(line.name),
        purpose=_join_lines(line.purpose),
        title="Minutes",
        headline=f"We met on {when(it.begun)}.",
        words=(*([found.line.where] if found.line.where else []), f"{counted}{ended}", called),
        parts=tuple(parts),
        signed=("Minutes taken by", "Also present"),
    )


def _build_topic_entry(one: TopicAnswer) -> "SheetEntry":
    from node.documents.meeting_sheet import SheetEntry as Entry

    folded = "Hidden, as most of us agreed. It can still be read in the log."
    notes = [
        f"{folded if note.folding and note.folding.folded else note.text or 'This was deleted.'} ({note.by.name})"
        for note in one.notes
    ]
    return Entry(_join_lines(one.title or "") if one.about else "", tuple(notes) or ("We talked about it.",))


def _join_lines(text: str) -> str:
    return " ".join(text.split())
