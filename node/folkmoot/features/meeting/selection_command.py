"""Find the meeting that someone names at a terminal."""

from collections.abc import Sequence
from typing import Final

from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, short_id
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.meeting.messages import format_time_and_place
from folkmoot.features.meeting.schemas import MeetingLine
from folkmoot.formats.parsing.dates import today

_MIN_ID_LENGTH: Final = 12
"""The shortest prefix that identifies a meeting. All ids begin with the same characters."""


def format_meeting(meeting: MeetingLine) -> str:
    """Format the time and place of a meeting on one line."""
    return clean_text(one_line(format_time_and_place(meeting, now_ms(), terminal_reader().language), 300))


def list_meetings(client: Client, council: str) -> Sequence[MeetingLine]:
    """Return a council's meetings: first the one in progress, then the upcoming ones, then the rest, newest first."""
    meetings = client.get(f"/v1/councils/{council}/meetings", list[MeetingLine])
    upcoming = [meeting for meeting in meetings if meeting.stage in ("called", "on")]
    return [
        *sorted(upcoming, key=lambda meeting: meeting.stage != "on"),
        *(meeting for meeting in reversed(meetings) if meeting not in upcoming),
    ]


def find_meeting(client: Client, council: str, query: str) -> MeetingLine | None:
    """Return the meeting that `query` names by its day, such as `2027-01-12`, or by the beginning of its id.

    None if there is none. If there are several meetings on that day, return the one that took place.
    """
    matches: list[MeetingLine] = []
    for meeting in list_meetings(client, council):
        day = today(meeting.begun or meeting.at).isoformat()
        is_id_prefix = len(query) >= _MIN_ID_LENGTH and meeting.meeting.startswith(query)
        if query in (short_id(meeting.meeting), day) or is_id_prefix:
            matches.append(meeting)
    held = [meeting for meeting in matches if meeting.stage in ("on", "held")] or matches
    return held[0] if held else None


def pick_meeting(client: Client, council: str, query: str | None) -> MeetingLine:
    """Return the named meeting, or by default the current or next one. Raises `Refused` if there is none.

    query: its day or id, or None.
    """
    if query is not None:
        meeting = find_meeting(client, council, query)
        if meeting is None:
            raise Refused("meeting", f"There is no meeting {query!r}. To see them all: moot meeting list")
        return meeting
    upcoming = [meeting for meeting in list_meetings(client, council) if meeting.stage in ("called", "on")]
    if not upcoming:
        raise Refused("meeting", 'There is no upcoming meeting. To call one: moot meeting call "Tuesday 7pm"')
    return upcoming[0]
