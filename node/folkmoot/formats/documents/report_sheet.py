"""Format a report on one or more decisions, as text or HTML. All its texts are plain text."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from folkmoot.formats.documents.minutes import draw_rule, render_sheet, wrap_text


class ReportLine(NamedTuple):
    """A paragraph of an entry.

    sort: `quote` is a member's text, `item` belongs to the line before it, `note` is small print, and `reference` is
        small print with ids.
    """

    text: str
    sort: Literal["outcome", "plain", "quote", "item", "note", "reference"] = "plain"


class SheetEntry(NamedTuple):
    """One decision. heading: empty if the sheet's title names it."""

    heading: str
    lines: Sequence[ReportLine]


@dataclass(frozen=True, slots=True)
class ReportSheet:
    """A printable report. notes: sentences above the entries."""

    council: str
    title: str
    notes: Sequence[str]
    entries: Sequence[SheetEntry]
    purpose: str = ""
    language: str = "en"
    direction: str = "ltr"


def list_entry_lines(entry: SheetEntry) -> list[str]:
    """Return an entry unwrapped. Each line of a member's text has a mark, so that none can fake a result."""
    lines = [entry.heading] if entry.heading else []
    for text, sort in entry.lines:
        if sort == "quote":
            lines += [f"  > {line}".rstrip() for line in text.splitlines()]
        else:
            lines.append(f"{'    ' if sort == 'item' else '  '}{' '.join(text.split())}")
    return lines


def format_report_text(sheet: ReportSheet) -> str:
    """Format a report as plain text, 78 columns wide. A member's text is indented further than anything else."""
    lines = [sheet.council.upper(), *([wrap_text(sheet.purpose, "", "")] if sheet.purpose else [])]
    lines += ["", draw_rule(), *(wrap_text(line, "", "") for line in (sheet.title, *sheet.notes)), draw_rule()]
    for entry in sheet.entries:
        lines += ["", wrap_text(entry.heading, "", "")] if entry.heading else [""]
        for text, sort in entry.lines:
            indent = {"quote": " " * 8, "item": " " * 4}.get(sort, "  ")
            paragraphs = text.splitlines() if sort == "quote" else [" ".join(text.split())]
            lines += [wrap_text(line, indent, indent) if line.strip() else "" for line in paragraphs]
    return "\n".join(lines) + "\n"


def format_report_html(sheet: ReportSheet) -> str:
    """Format a report as an HTML page for A4 paper that loads nothing from elsewhere."""
    return render_sheet("report.html", sheet)


def format_report_body(sheet: ReportSheet) -> str:
    """Format the notes and entries of a report as HTML, for a page that has its own frame and styles."""
    return render_sheet("report_body.html", sheet)
