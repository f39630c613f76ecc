"""Format a sheet with headings and entries as text or HTML, for documents that are not decisions, such as a meeting."""

from dataclasses import dataclass
from typing import NamedTuple

from folkmoot.formats.documents.minutes import draw_rule, format_heading, render_sheet, wrap_text


class SheetEntry(NamedTuple):
    """One item in a section of a printable document, such as a topic on an agenda: its title and the lines below it."""

    title: str = ""
    words: tuple[str, ...] = ()


class SheetPart(NamedTuple):
    """A section of a printable document such as a meeting's agenda: a heading and the items (`entries`) below it.

    numbered: whether the items are printed with numbers, by which people can refer to them.
    """

    heading: str
    entries: tuple[SheetEntry, ...]
    numbered: bool = False


@dataclass(frozen=True, slots=True)
class MeetingSheet:
    """The content of a printable sheet, such as a meeting's agenda or minutes. All texts are plain text.

    council, purpose: the council's name and its stated purpose.
    headline: the most important line, such as the time of the meeting.
    words: the lines of text above the parts.
    signed: the people who sign the sheet by hand, each on a separate line.
    """

    council: str
    purpose: str
    title: str
    headline: str
    words: tuple[str, ...]
    parts: tuple[SheetPart, ...]
    signed: tuple[str, ...] = ()

    @property
    def adopted(self) -> bool:
        """Always True. The shared style sheet reads this to choose green (adopted) instead of red (rejected)."""
        return True


def format_sheet_text(sheet: MeetingSheet) -> str:
    """Format a printable document, such as a meeting's agenda or minutes, as plain text, 78 columns wide."""
    lines = [sheet.council.upper(), *([wrap_text(sheet.purpose, "", "")] if sheet.purpose else [])]
    lines += ["", draw_rule(), wrap_text(sheet.title, "", "")]
    lines += [*([wrap_text(sheet.headline, "", "")] if sheet.headline else []), draw_rule(), ""]
    lines += [*(wrap_text(line, "", "") for line in sheet.words), *([""] if sheet.words else [])]
    for part in sheet.parts:
        lines += [format_heading(part.heading)]
        for number, entry in enumerate(part.entries, 1):
            prefix = f"{number}. " if part.numbered else ""
            if entry.title:
                lines += [wrap_text(f"{prefix}{entry.title}", "", " " * len(prefix))]
            lines += [wrap_text(line, "    ", "    ") for text in entry.words for line in text.splitlines() or [""]]
        lines += [""]
    for signer in sheet.signed:
        lines += ["", "_" * 40, signer]
    return "\n".join(lines) + "\n"


def format_sheet_html(sheet: MeetingSheet) -> str:
    """Format a document such as a meeting's agenda as an HTML page for A4 paper that loads nothing from elsewhere."""
    return render_sheet("meeting_sheet.html", sheet)
