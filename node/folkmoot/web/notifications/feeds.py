"""Build calendars (RFC 5545) and feeds (RFC 4287), in which members' words never become links.

Programs that read them turn everything that looks like an address into a link. So members' words are changed until
nothing looks like one.
"""

import re
from collections.abc import Iterable
from datetime import date, timedelta
from typing import Final, NamedTuple
from xml.etree import ElementTree

from folkmoot.formats.texts.direction_marks import reveal_marks
from folkmoot.support.calendar_time import to_datetime
from folkmoot.support.white_space import collapse_spaces
from folkmoot.web.notifications.hooks import CalendarEvent

_ATOM_NAMESPACE: Final = "http://www.w3.org/2005/Atom"
_MAX_LINE_BYTES: Final = 75
"""The longest line of a calendar, in bytes. The rest continues on the next line, after a space."""
_EMPTY_CALENDAR: Final = [
    "BEGIN:VTIMEZONE", "TZID:UTC", "BEGIN:STANDARD", "DTSTART:19700101T000000", "TZOFFSETFROM:+0000", "TZOFFSETTO:+0000", "END:STANDARD",
    "END:VTIMEZONE",
]  # fmt: skip
_CONTROL_CHARS: Final = re.compile("[\x00-\x1f\x7f-\x9f\u2028\u2029\ufffe\uffff\ud800-\udfff]+")
_LINK_CHARS: Final = re.compile(r"(?<=\w)([.:@])(?=[\w/])")
"""Characters by which programs recognize an address, as in `evil.example`, `https://` and `ana@example`."""


class FeedEntry(NamedTuple):
    """One entry of an Atom feed, such as a decision of the council.

    id: its permanent id, such as `urn:folkmoot:ID`.
    address: the URL of the page to which it links.
    time: in ms since 1970.
    summary: a line below the title, such as the result of a vote.
    """

    id: str
    title: str
    address: str
    time: int
    summary: str = ""


def plain_line(text: str) -> str:
    """Return a member's text on one line, with zero-width spaces that stop programs from turning it into links."""
    line = collapse_spaces(_CONTROL_CHARS.sub(" ", text))
    line = reveal_marks(line, "rtl")  # It may be one of our sentences in any language, so Arabic ones keep their marks.
    return _LINK_CHARS.sub("\\1\u200b", line)


def build_calendar(name: str, events: Iterable[CalendarEvent], address: str, now: int) -> bytes:
    """Return the contents of an iCalendar file (RFC 5545) with these events.

    name: the calendar's title.
    address: the URL of the council's pages, to which each event links.
    now: the current time, in ms since 1970.
    """
    stamp = _format_calendar_time(now)
    lines = ["BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//Folkmoot//Hall//EN", f"X-WR-CALNAME:{_escape_text(name)}"]
    for event in events:
        lines += ["BEGIN:VEVENT", f"UID:{event.id.hex()}-{event.sort}@folkmoot", f"DTSTAMP:{stamp}"]
        if event.day is not None:
            day = date.fromisoformat(event.day)
            # Someone who has promised something for a day is not busy all day (RFC 5545, 3.8.2.7).
            lines += [f"DTSTART;VALUE=DATE:{day:%Y%m%d}", "TRANSP:TRANSPARENT"]
            if day < date.max:  # An event without DTEND also lasts one day.
                lines.append(f"DTEND;VALUE=DATE:{day + timedelta(days=1):%Y%m%d}")
        else:
            lines += [f"DTSTART:{_format_calendar_time(event.at or now)}"]
        note = [f"DESCRIPTION:{_escape_text(event.note)}"] if event.note else []
        lines += [f"SUMMARY:{_escape_text(event.words)}", *note, f"URL:{address}", "END:VEVENT"]
    if lines[-1] != "END:VEVENT":
        lines += _EMPTY_CALENDAR  # A calendar needs at least one component (RFC 5545, 3.6).
    lines.append("END:VCALENDAR")
    return b"".join(_fold_line(line) + b"\r\n" for line in lines)


def _format_calendar_time(time_ms: int) -> str:
    return f"{to_datetime(time_ms):%Y%m%dT%H%M%SZ}"


def _escape_text(text: str) -> str:
    return re.sub(r"([\\;,])", r"\\\1", plain_line(text))


def _fold_line(line: str) -> bytes:
    """Wrap a line of an iCalendar file at 75 bytes, as RFC 5545 requires, without splitting a character.

    Each continuation line begins with a space.
    """
    pieces = [b""]
    for char in line:
        data = char.encode()
        if len(pieces[-1]) + len(data) > _MAX_LINE_BYTES:
            pieces.append(b" ")
        pieces[-1] += data
    return b"\r\n".join(pieces)


def build_atom_feed(
    name: str, entries: Iterable[FeedEntry], address: str, id: str, now: int, feed_address: str = ""
) -> bytes:
    """Return a feed as a file. Its time is that of the latest entry (RFC 4287, 4.2.15).

    name: its title.
    address: the pages that the feed is about.
    id: the permanent id of the feed.
    now: ms, used if there are no entries.
    feed_address: the URL of the feed itself, which it should name (RFC 4287, 4.1.1).
    """
    entries = list(entries)
    ElementTree.register_namespace("", _ATOM_NAMESPACE)
    feed = ElementTree.Element(f"{{{_ATOM_NAMESPACE}}}feed")

    def add(parent: ElementTree.Element, tag: str, text: str = "", **attributes: str) -> ElementTree.Element:
        element = ElementTree.SubElement(parent, f"{{{_ATOM_NAMESPACE}}}{tag}", attributes)
        element.text = text or None
        return element

    add(feed, "id", id)
    add(feed, "title", plain_line(name))
    add(feed, "updated", _format_atom_time(max((entry.time for entry in entries), default=now)))
    add(add(feed, "author"), "name", plain_line(name))
    add(feed, "link", href=address)
    if feed_address:
        add(feed, "link", rel="self", type="application/atom+xml", href=feed_address)
    for entry in entries:
        element = add(feed, "entry")
        add(element, "id", entry.id)
        add(element, "title", plain_line(entry.title))
        if entry.summary:
            add(element, "summary", plain_line(entry.summary))
        add(element, "updated", _format_atom_time(entry.time))
        add(element, "link", href=entry.address)
    return bytes(ElementTree.tostring(feed, encoding="utf-8", xml_declaration=True))


def _format_atom_time(time_ms: int) -> str:
    return f"{to_datetime(time_ms):%Y-%m-%dT%H:%M:%SZ}"
