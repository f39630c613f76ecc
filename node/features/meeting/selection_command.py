"""Find the meeting that someone names at a terminal."""

from collections.abc import Sequence
from typing import Final

from node.cli.terminal.formatting import clean_text, now_ms, one_line, short_id
from node.cli.terminal.reader_language import terminal_reader
from node.client import Client
from node.errors import Refused
from node.features.meeting.messages import format_time_and_place
from node.features.meeting.schemas import MeetingLine
from node.parsing.dates import today

_MIN_ID_LENGTH: Final = 12
"""The shortest prefix that identifies a meeting. All ids begin with the same characters."""


def format_meeting(one: MeetingLine) -> str:
    """Format the time and place of a meeting on one line."""
    return clean_text(one_line(format_time_and_place(one, now_ms(), terminal_reader().language), 300))


def list_meetings(client: Client, council: str) -> Sequence[MeetingLine]:
    """Return a council's meetings: first the one in progress, then the upcoming ones, then the rest, newest first."""
    every = client.get(f"/v1/councils/{council}/meetings", list[MeetingLine])
    ahead = [one for one in every if one.stage in ("called", "on")]
    return [*sorted(ahead, key=lambda one: one.stage != "on"), *(one for one in reversed(every) if one not in ahead)]


def find_meeting(client: Client, council: str, given: str) -> MeetingLine | None:
    """Return the meeting that `given` names by its day, such as `2027-01-12`, or by the beginning of its id.

    None if there is none. If there are several meetings on that day, return the one that took place.
    """
    found = [
        one
        for one in list_meetings(client, council)
        if given in (short_id(one.meeting), today(one.begun or one.at).isoformat())
        or (len(given) >= _MIN_ID_LENGTH and one.meeting.startswith(given))
    ]
    held = [one for one in found if one.stage in ("on", "held")] or found
    return held[0] if held else None


def pick_meeting(client: Client, council: str, given: str | None) -> MeetingLine:
    """Return the named meeting, or by default the current or next one. Raises `Refused` if there is none.

    given: its day or id, or None.
    """
    if given is not None:
        one = find_meeting(client, council, given)
        if one is None:
            raise Refused("meeting", f"There is no meeting {given!r}. To see them all: moot meeting list")
        return one
    ahead = [one for one in list_meetings(client, council) if one.stage in ("called", "on")]
    if not ahead:
        raise Refused("meeting", 'There is no upcoming meeting. To call one: moot meeting call "Tuesday 7pm"')
    return ahead[0]
